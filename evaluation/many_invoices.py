#!/usr/bin/env python3
"""Measures how long a house needs to issue all invoices of a large sale.

    evaluation/many_invoices.py build/release/gavel

It starts a server, and sells the lots of a sale with premium and tax to accounts. Then it sends
bids on another lot while an operator issues all invoices, and reads them and the report. Exits
with 1 if a result is above its limit.
"""

from __future__ import annotations

import argparse
import itertools
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from functools import partial
from pathlib import Path

import servers
from ended_auctions import Catalogue, Connection
from large_sales import AFTERMATH_S, WRITERS, milliseconds, print_results, write
from long_reads import ADMIN_TOKEN, read, slowest_ms

FEES = {"premium": [{"below": 250, "percent": 20}, {"percent": 15}], "premium_tax_percent": 20,
        "hammer_tax_percent": 7}
ACCOUNTS_AT_ONCE = 200


def new_buyers(url: str, count: int) -> list[str]:
    return [f"#{account['number']}" for made in range(0, count, ACCOUNTS_AT_ONCE)
            for account in write(f"{url}/api/accounts", {
                "count": min(ACCOUNTS_AT_ONCE, count - made), "limit": None})["accounts"]]


def ended_sale(url: str, lots: int, buyers: list[str]) -> str:
    """Its URL. The buyers take turns."""
    details = {"name": "Gala", "currency": "EUR", "fees": FEES}
    sale = write(f"{url}/api/sales", details)["sale"]["id"]
    write(f"{url}/api/sales/{sale}/open", {})

    def sell(seed: int) -> None:
        catalogue, connection = Catalogue(seed), Connection(url, ADMIN_TOKEN)
        for number in range(seed, lots, WRITERS):
            lot = {**catalogue.auction(), "sale_id": sale}
            path = f"/api/auctions/{connection.post('/api/auctions', lot)['auction']['id']}"
            connection.post(f"{path}/bid", {"bidder": buyers[number % len(buyers)],
                                            "amount": lot["starting_bid"] + 5})
        connection.close()

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(sell, range(WRITERS)))
    write(f"{url}/api/sales/{sale}/close", {})
    read(f"{url}/api/history?limit=1", None)  # waits until the history has all events
    return f"{url}/api/sales/{sale}"


def issue_ms(sale_url: str, expected: int) -> float:
    began = time.perf_counter()
    issued = write(f"{sale_url}/invoices/issue", {})["issued"]
    took_ms = (time.perf_counter() - began) * 1000
    if issued != expected:
        raise RuntimeError(f"{issued} invoices were issued instead of {expected}")
    time.sleep(AFTERMATH_S)
    return took_ms


def read_ms(url: str) -> float:
    return milliseconds(lambda: read(url, None))


def measure(url: str, lots: int, buyers: int) -> list[tuple[str, float, float]]:
    """The name, the result and the limit of each measure."""
    sale_url = ended_sale(url, lots, new_buyers(url, buyers))
    connection, amounts = Connection(url), itertools.count(2)
    lot = connection.post("/api/auctions", {"name": "Measured", "starting_bid": 1})["auction"]["id"]

    def bid() -> None:
        connection.post(f"/api/auctions/{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})

    steps = {"issuing all invoices": partial(issue_ms, sale_url, min(lots, buyers)),
             "reading all invoices": partial(read_ms, f"{sale_url}/invoices"),
             "reading the report": partial(read_ms, f"{sale_url}/report")}
    results = []
    with ProcessPoolExecutor(1) as operator:
        for name, step in steps.items():
            done = operator.submit(step)
            held_ms = slowest_ms(bid, done.done)
            results += [(f"{name}, ms", done.result(), 2_000.0),
                        ("slowest bid meanwhile, ms", held_ms, 100.0)]
    return results


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--lots", type=int, default=10_000, help="of the sale (10000)")
    parser.add_argument("--buyers", type=int, default=2_000, help="each gets an invoice (2000)")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, servers.gavel(
            options.executable, Path(folder), settings={"ADMIN_TOKEN": ADMIN_TOKEN}) as server:
        return print_results(measure(server.url, options.lots, options.buyers))


if __name__ == "__main__":
    sys.exit(main())
