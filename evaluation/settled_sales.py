#!/usr/bin/env python3
"""Measures the memory that settled sales keep.

    evaluation/settled_sales.py build/release/gavel

It runs one sale after the other, each with its invoices issued and paid. After each tenth of them
it starts the server nine days later, so that they leave for the archive. It prints the memory
after each tenth, and exits with 1 if it grows above the limit. Needs libfaketime.
"""

from __future__ import annotations

import argparse
import json
import runpy
import statistics
import sys
import tempfile
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import servers
from ended_auctions import Catalogue, Connection
from growing_sales import CLOCK, GUESTS, LOTS_AT_ONCE
from large_sales import WRITERS, print_results, write
from long_reads import ADMIN_TOKEN

PERIODS = 10


def settle_sale(url: str, lots: int) -> None:
    sale = write(f"{url}/api/sales", {"name": "Gala", "currency": "EUR"})["sale"]["id"]
    catalogue = Catalogue(0)
    ids: list[str] = []
    while len(ids) < lots:
        some = [{**catalogue.auction(), "sale_id": sale}
                for _ in range(min(LOTS_AT_ONCE, lots - len(ids)))]
        results = write(f"{url}/api/auctions/bulk", {"auctions": some})["results"]
        ids += [result["response"]["auction"]["id"] for result in results]
    write(f"{url}/api/sales/{sale}/open", {})

    def bid(first: int) -> None:
        connection = Connection(url, ADMIN_TOKEN)
        for place in range(first, lots, WRITERS):
            connection.post(f"/api/auctions/{ids[place]}/bid",
                            {"bidder": f"#{place % GUESTS + 1}", "amount": 90_000})
        connection.close()

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(bid, range(WRITERS)))
    write(f"{url}/api/sales/{sale}/close", {})
    write(f"{url}/api/sales/{sale}/invoices/issue", {})
    invoices = f"{url}/api/sales/{sale}/invoices"
    listing = urllib.request.Request(invoices + "?lines=0",
                                     headers={"Authorization": f"Bearer {ADMIN_TOKEN}"})
    with urllib.request.urlopen(listing, timeout=60) as answer:
        bills = json.load(answer)["invoices"]
    for bill in bills:
        write(f"{invoices}/{bill['account']}/payments",
              {"amount": bill["balance"], "method": "transfer"})


def memory_mb(server: servers.Server) -> float:
    status = Path(f"/proc/{server.pid}/status").read_text(encoding="ascii")
    return int(status.partition("RssAnon:")[2].split()[0]) * 1024 / 1e6


def measure(executable: str, sales: int, lots: int) -> list[float]:
    """The memory of the server at the end of each period."""
    clock_at = runpy.run_path(str(CLOCK))["clock_at"]
    sizes = []
    with tempfile.TemporaryDirectory() as folder:
        for period in range(PERIODS):
            settings = {"ADMIN_TOKEN": ADMIN_TOKEN, **clock_at(time.time() + period * 9 * 86_400)}
            with servers.gavel(executable, Path(folder), settings=settings) as server:
                if period == 0:
                    write(f"{server.url}/api/accounts", {"count": GUESTS, "limit": 100_000_000})
                for _ in range(sales // PERIODS):
                    settle_sale(server.url, lots)
                sizes.append(memory_mb(server))
                print(f"{(period + 1) * (sales // PERIODS)} sales: {sizes[-1]:.0f} MB", flush=True)
    return sizes


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--sales", type=int, default=100, help="a multiple of ten (100)")
    parser.add_argument("--lots", type=int, default=1_000, help="of each sale, up to 1000 (1000)")
    options = parser.parse_args()
    sizes = measure(options.executable, options.sales, options.lots)
    # The median leaves out the second period, which fills caches, and those with a snapshot.
    growth_mb = statistics.median(after - before for before, after in zip(sizes, sizes[1:]))
    return print_results([("memory that a settled sale adds, MB",
                           growth_mb / (options.sales // PERIODS), 0.4)])


if __name__ == "__main__":
    sys.exit(main())
