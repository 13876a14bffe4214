#!/usr/bin/env python3
"""Measures the charge of many saved cards, against the tests' fake of Stripe.

    evaluation/card_charges.py build/release/gavel

The fake has the rate limits of test mode, and takes 0.5 s for each call. 1,000 guests save a card
and agree to charges, which is not timed. Then one request charges them all. It needs Node.js, and
exits with 1 above a limit.
"""

from __future__ import annotations

import argparse
import json
import sys
import tempfile
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import servers
from card_crowd import OPERATOR, fake_stripe, finish_page
from large_sales import print_results, write
from long_reads import ADMIN_TOKEN

AMOUNT = 50
WITHIN_S = 120
ATTEMPTS = 10


def sign_in(url: str, link: str) -> dict[str, str]:
    request = urllib.request.Request(f"{url}/api/sign_in", json.dumps({"link": link}).encode())
    with urllib.request.urlopen(request, timeout=60) as response:
        return {"Cookie": response.headers["Set-Cookie"].split(";")[0]}


def save_card(url: str, sale: str, number: int, link: str) -> None:
    guest = sign_in(url, link)
    consent = urllib.request.Request(f"{sale}/card_consent", json.dumps({"up_to": AMOUNT}).encode(),
                                     guest, method="PUT")
    urllib.request.urlopen(consent, timeout=60).close()
    write(f"{sale}/invoices/{number}/lines", {"kind": "charge", "amount": AMOUNT})
    for _ in range(ATTEMPTS):
        try:
            return finish_page(servers.exchange(f"{url}/api/me/card", {}, guest)["url"])
        except urllib.error.HTTPError as error:
            if error.code != 503:
                raise
    raise TimeoutError("Stripe opens no page")


def make_debtors(url: str, count: int) -> tuple[str, list[dict[str, int]]]:
    """Returns the URL of the sale, and the charges of its preview."""
    sale_id = write(f"{url}/api/sales", {"name": "Gala", "currency": "EUR"})["sale"]["id"]
    sale = f"{url}/api/sales/{sale_id}"
    with ThreadPoolExecutor(24) as pool:
        for first in range(0, count, 100):
            made = write(f"{url}/api/accounts", {"count": min(100, count - first)})["accounts"]
            list(pool.map(lambda one: save_card(url, sale, one["number"], one["link"]), made))
    for _ in range(600):
        due = servers.exchange(f"{sale}/charges/preview", None, OPERATOR)["due"]
        if len(due) == count:
            return sale, [{"account": one["account"], "amount": one["amount"]} for one in due]
        time.sleep(1)
    raise TimeoutError("not all cards are saved")


def charge_all(sale: str, charges: list[dict[str, int]]) -> list[tuple[str, float, float]]:
    began = time.perf_counter()
    progress = write(f"{sale}/charges", {"charges": charges})["progress"]
    answered_s = time.perf_counter() - began
    while progress["pending"] and time.perf_counter() - began < 5 * WITHIN_S:
        time.sleep(1)
        progress = servers.exchange(f"{sale}/charges", None, OPERATOR)["progress"]
    return [("until the request is answered, s", answered_s, 2),
            ("until the last result, s", time.perf_counter() - began, WITHIN_S),
            ("cards that are not charged", len(charges) - progress["succeeded"], 0)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--cards", type=int, default=1_000, help="at most 1000 (1000)")
    options = parser.parse_args()
    statuses: list[int] = []
    with tempfile.TemporaryDirectory() as folder, fake_stripe(statuses) as stripe:
        settings = {"ADMIN_TOKEN": ADMIN_TOKEN, "RATE_LIMIT_BURST": "100000", **stripe}
        with servers.gavel(options.executable, Path(folder), settings=settings) as server:
            results = charge_all(*make_debtors(server.url, options.cards))
    results.append((f"of {len(statuses)} calls, % with 429",
                    100 * statuses.count(429) / len(statuses), 1))
    return print_results(results)


if __name__ == "__main__":
    sys.exit(main())
