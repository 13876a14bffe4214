#!/usr/bin/env python3
"""Measures a hall that pays by card at once, against the tests' fake of Stripe.

    evaluation/card_crowd.py build/release/gavel

The fake has the rate limits of test mode, and takes 0.5 s for each call. 300 guests press the
button once within ten seconds; like the dashboard, a press repeats its request after a 503, up to
four times in all. Then further pages are opened until 2,000 are open, and ten of them are paid at
different moments, without a webhook. It needs Node.js, and exits with 1 above a limit.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import random
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator

import servers
from large_sales import print_results, write
from long_reads import ADMIN_TOKEN

SECONDS = 10
ATTEMPTS = 4
PAYMENTS = 10
NOTICED_WITHIN_S = 120
OPERATOR = {"Authorization": f"Bearer {ADMIN_TOKEN}"}
# It prints its settings, and the statuses of all calls when its input ends.
FAKE = """
import { startFakeStripe } from './tests/browser/servers/fake_stripe.mjs';
const fake = Object.assign(await startFakeStripe(), { delayMs: 500, hasRateLimits: true });
fake.managedPayments = false;
console.log(JSON.stringify(fake.env));
await process.stdin.toArray();
console.log(JSON.stringify(fake.calls.map(({ status }) => status)));
await fake.close();
"""


@contextlib.contextmanager
def fake_stripe(statuses: list[int]) -> Iterator[dict[str, str]]:
    """Gives the settings for Gavel, and fills the list at its end."""
    with subprocess.Popen(["node", "--input-type=module", "--eval", FAKE], text=True,
                          cwd=Path(__file__).parent.parent, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as fake:
        assert fake.stdout is not None
        yield json.loads(fake.stdout.readline())
        statuses += json.loads(fake.communicate()[0])


def make_bills(url: str, count: int) -> list[str]:
    sale = write(f"{url}/api/sales", {"name": "Gala", "currency": "EUR"})["sale"]["id"]
    bills: list[str] = []
    while len(bills) < count:
        accounts = write(f"{url}/api/accounts", {"count": min(100, count - len(bills))})["accounts"]
        bills += [f"{url}/api/sales/{sale}/invoices/{one['number']}" for one in accounts]
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(lambda bill: write(f"{bill}/lines", {"kind": "charge", "amount": 50}), bills))
    return bills


def press(bill: str) -> tuple[str, int]:
    """The page, or "" if the guest would have to press again; and the number of 503s."""
    for refusals in range(ATTEMPTS):
        try:
            page = servers.exchange(f"{bill}/checkout", {}, OPERATOR | {"Idempotency-Key": "pay"})
            return page["url"], refusals
        except urllib.error.HTTPError as error:
            if error.code != 503:
                raise
            time.sleep(float(error.headers.get("Retry-After", 1)))
    return "", ATTEMPTS


def crowd(bills: list[str]) -> list[tuple[str, float, float]]:
    chance, began = random.Random(1), time.perf_counter() + 1

    def guest(bill: str, moment: float) -> tuple[str, int, float]:
        time.sleep(max(0.0, moment - time.perf_counter()))
        return *press(bill), time.perf_counter() - moment

    with ThreadPoolExecutor(len(bills)) as pool:
        results = list(pool.map(guest, bills, [began + chance.uniform(0, SECONDS) for _ in bills]))
    return [("guests without a page", sum(not page for page, _, _ in results), 0),
            ("from the first press until the last page, s", time.perf_counter() - began, 20),
            ("the longest wait of a guest, s", max(wait for _, _, wait in results), 20),
            ("guests whose request was repeated", sum(n > 0 for _, n, _ in results), len(bills))]


def finish_page(page: str) -> None:
    # Without a handler for redirects, it does not follow the guest back to the dashboard.
    opener = urllib.request.OpenerDirector()
    opener.add_handler(urllib.request.HTTPHandler())
    opener.open(page, b"", timeout=60).close()


def seconds_until_noticed(bill: str, page: str, delay_s: float) -> float:
    time.sleep(delay_s)
    began = time.perf_counter()
    finish_page(page)
    while time.perf_counter() - began < NOTICED_WITHIN_S:
        if servers.exchange(bill, None, OPERATOR)["invoice"]["balance"] == 0:
            break
        time.sleep(0.1)
    return time.perf_counter() - began


def slowest_notice_s(bills: list[str], quiet_s: float) -> float:
    with ThreadPoolExecutor(16) as pool:
        pages = [(bill, page) for bill, (page, _) in zip(bills, pool.map(press, bills)) if page]
        if len(pages) < PAYMENTS:
            return float("inf")
        paid = random.Random(2).sample(pages, PAYMENTS)
        return max(pool.map(seconds_until_noticed, *zip(*paid),
                            [quiet_s + 1.3 * number for number in range(PAYMENTS)]))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--guests", type=int, default=300, help="who press at once (300)")
    parser.add_argument("--pages", type=int, default=2_000, help="that are open in the end (2000)")
    parser.add_argument("--quiet", type=float, default=90,
                        help="seconds before the first payment, in which polls slow down (90)")
    options = parser.parse_args()
    statuses: list[int] = []
    with tempfile.TemporaryDirectory() as folder, fake_stripe(statuses) as stripe:
        with servers.gavel(options.executable, Path(folder),
                           settings={"ADMIN_TOKEN": ADMIN_TOKEN, **stripe}) as server:
            bills = make_bills(server.url, options.pages)
            results = crowd(bills[:options.guests])
            results.append(("until a payment is noticed, slowest of ten, s",
                            slowest_notice_s(bills[options.guests:], options.quiet), 10))
    results.append((f"of {len(statuses)} calls, % with 429",
                    100 * statuses.count(429) / len(statuses), 1))
    return print_results(results)


if __name__ == "__main__":
    sys.exit(main())
