#!/usr/bin/env python3
"""Measures a house with many sales, and one large sale among them.

    evaluation/large_sales.py build/release/gavel

It starts a server and fills it. Then it compares the requests of a sale's first view with those
on a server with only 30 lots, searches the large sale, and sends bids on another lot while the
large sale opens, moves and closes. Exits with 1 if a result is above its limit.
"""

from __future__ import annotations

import argparse
import itertools
import json
import statistics
import sys
import tempfile
import time
import urllib.parse
import urllib.request
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import Callable

import servers
from ended_auctions import Catalogue, Connection
from long_reads import ADMIN_TOKEN, read, slowest_ms

WRITERS = 16
AFTERMATH_S = 1.0  # the gateway reads the events of a change after its response


def write(url: str, body: dict, method: str = "POST") -> dict:
    headers = {"Authorization": f"Bearer {ADMIN_TOKEN}", "Prefer": "return=minimal"}
    request = urllib.request.Request(url, json.dumps(body).encode(), headers, method=method)
    with urllib.request.urlopen(request, timeout=60) as answer:
        return json.load(answer)


def new_sale(url: str, lots: int) -> str:
    """Its id. The lots get the next numbers."""
    sale = write(
        f"{url}/api/sales", {
            "name": "Gala", "currency": "EUR", "closes_at": time.time() + 86_400,
            "interval_seconds": 10, "defaults": {"increments": 5, "proxy": True}
        })["sale"]["id"]

    def add(seed: int) -> None:
        catalogue, connection = Catalogue(seed), Connection(url, ADMIN_TOKEN)
        for _ in range(seed, lots, WRITERS):
            connection.post("/api/auctions", {**catalogue.auction(), "sale_id": sale})
        connection.close()

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(add, range(WRITERS)))
    return sale


def milliseconds(work: Callable[[], object]) -> float:
    began = time.perf_counter()
    work()
    return (time.perf_counter() - began) * 1000


def first_view(url: str, sale: str) -> None:
    read(f"{url}/api/sales", None)
    with urllib.request.urlopen(f"{url}/api/updates/stream?lean=1&sale_id={sale}",
                                timeout=60) as stream:
        next(line for line in stream if line.startswith(b"data:"))


def first_view_ratio(url: str, sale: str, small_url: str) -> float:
    small = new_sale(small_url, 30)
    return statistics.median(
        milliseconds(lambda: first_view(url, sale)) /
        milliseconds(lambda: first_view(small_url, small)) for _ in range(200))


def search_p99_ms(url: str, sale: str) -> float:
    catalogue = Catalogue(0)

    def search(number: int) -> float:
        words = [catalogue.auction()["name"], str(number), "nothing has this word"][number % 3]
        query = urllib.parse.urlencode({"sale_id": sale, "q": words, "limit": 100, "bids": 0})
        return milliseconds(lambda: read(f"{url}/api/auctions?{query}", None))

    return statistics.quantiles([search(number) for number in range(1_000)], n=100)[-1]


def change(url: str, body: dict, method: str) -> None:
    write(url, body, method)
    time.sleep(AFTERMATH_S)


def measure(url: str, small_url: str,
            options: argparse.Namespace) -> list[tuple[str, float, float]]:
    """The name, the result and the limit of each measure."""
    for _ in range(options.sales):
        new_sale(url, options.lots)
    large = new_sale(url, options.large)
    read(f"{url}/api/history?limit=1", None)  # waits until the history has all events
    results = [("first view, as a multiple of that with 30 lots",
                first_view_ratio(url, large, small_url), 1.5),
               ("search, p99 ms", search_p99_ms(url, large), 20.0)]
    connection, amounts = Connection(url), itertools.count(2)
    lot = connection.post("/api/auctions", {"name": "Measured", "starting_bid": 1})["auction"]["id"]

    def bid() -> None:
        connection.post(f"/api/auctions/{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})

    later = {"closes_at": time.time() + 3_600}
    steps: list[tuple[str, str, dict]] = [("opens", "/open", {}), ("moves", "", later),
                                          ("closes", "/close", {})]
    slowest: dict[str, list[float]] = {name: [] for name, _, _ in steps}
    with ProcessPoolExecutor(1) as operator:
        for number in range(options.rounds):
            sale = new_sale(url, options.large) if number else large
            read(f"{url}/api/history?limit=1", None)
            for name, step, body in steps:
                done = operator.submit(change, f"{url}/api/sales/{sale}{step}", body,
                                       "POST" if step else "PATCH")
                slowest[name].append(slowest_ms(bid, done.done))
                done.result()
    return results + [(f"slowest bid while it {name}, ms", statistics.median(rounds), 50.0)
                      for name, rounds in slowest.items()]


def print_results(results: list[tuple[str, float, float]]) -> int:
    """Returns the exit status."""
    print("| measure | result | limit |\n|---|--:|--:|")
    for name, result, limit in results:
        print(f"| {name} | {result:.1f} | {limit:g} |")
    return 0 if all(result <= limit for _, result, limit in results) else 1


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--sales", type=int, default=100, help="other sales (100)")
    parser.add_argument("--lots", type=int, default=1_000, help="of each of them (1000)")
    parser.add_argument("--large", type=int, default=10_000, help="lots of the large sale (10000)")
    parser.add_argument("--rounds", type=int, default=7,
                        help="large sales that open, move and close; the median counts (7)")
    options = parser.parse_args()
    with ExitStack() as stack:

        def start() -> str:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            settings = {"ADMIN_TOKEN": ADMIN_TOKEN}
            return stack.enter_context(servers.gavel(options.executable, folder,
                                                     settings=settings)).url

        results = measure(start(), start(), options)
    return print_results(results)


if __name__ == "__main__":
    sys.exit(main())
