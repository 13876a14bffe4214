#!/usr/bin/env python3
"""Measures how long the longest reads of both dialects hold up bids.

    evaluation/long_reads.py build/release/gavel

It starts a server and fills it. Then one client sends bids without a pause, while another process
repeats one read. The slowest bid during a read is the time for which that read has held the event
loop, plus the bid's own. The log is in memory, unless --disk adds the delays of the disk. Exits
with 1 if the median of these bids is above the limit for any read.
"""

from __future__ import annotations

import argparse
import itertools
import statistics
import sys
import tempfile
import time
import urllib.request
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Callable

import servers
from ended_auctions import Catalogue, Connection

ADMIN_TOKEN = "the operator of this benchmark"
BULK = 1_000
GO = "/auction.AuctionGateway"
CATALOGUE = Catalogue(1)  # equal bids on all lots would compress to almost nothing


def read(url: str, body: bytes | None) -> int:
    """The length of the answer."""
    request = urllib.request.Request(url, body, {"Authorization": f"Bearer {ADMIN_TOKEN}"})
    with urllib.request.urlopen(request, timeout=600) as answer:
        return sum(map(len, iter(lambda: answer.read(1 << 16), b"")))


def create(connection: Connection, lot: dict, bids: int) -> str:
    """The path of a new auction with so many bids."""
    path = f"/api/auctions/{connection.post('/api/auctions', lot)['auction']['id']}"
    offers = CATALOGUE.bids(lot["starting_bid"], bids)
    while batch := list(itertools.islice(offers, BULK)):
        connection.post(f"{path}/bids/bulk", {"bids": batch})
    return path


def fill(connection: Connection, lots: int, bids: int) -> str:
    """Ended lots with ten bids each. Returns the path of an open one with `bids`."""
    for _ in range(lots):
        connection.post(f"{create(connection, CATALOGUE.auction(), 10)}/close", {})
    return create(connection, CATALOGUE.auction(), bids)


def reads(busy_lot: str) -> list[tuple[str, bytes | None]]:
    """The path and the body of each read, with the largest page that it allows."""
    paths = ["/api/auctions", "/api/auctions?limit=10000", "/api/auctions?limit=10000&bids=0",
             busy_lot, f"{busy_lot}/proof", "/api/history", "/api/history?limit=10000&shape=full",
             "/api/notifications?limit=10000", "/api/transactions?limit=100", "/api/log/head",
             "/api/log/heads?limit=10000", "/api/settlement?limit=1000",
             "/api/settlement?format=csv", "/api/accounts?limit=1000", "/api/audit?limit=10000",
             "/api/codes?paths=" + ",".join(["/lots/1"] * 100), "/api/activity", "/metrics"]
    return [("/livez", None), (f"{GO}/GetHistory", b"{}"),
            (f"{GO}/Execute", b'{"command":"list"}'), *((path, None) for path in paths)]


def slowest_ms(bid: Callable[[], object], is_done: Callable[[], bool]) -> float:
    slowest = 0.0
    while True:
        began = time.perf_counter()
        bid()
        slowest = max(slowest, time.perf_counter() - began)
        if is_done():
            return slowest * 1000


def measure(url: str, options: argparse.Namespace) -> bool:
    """Prints a table. Returns whether all reads kept the limit."""
    connection = Connection(url)
    busy_lot = fill(connection, options.lots, options.bids)
    lot = create(connection, {"name": "Measured", "starting_bid": 1}, 0)
    amounts = itertools.count(2)
    read(f"{url}/api/history?limit=1", None)  # waits until the history has all events

    def bid() -> None:
        connection.post(f"{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})

    print("| read | MB | slowest bid, ms: median | highest |\n|---|---:|---:|---:|")
    worst_ms = 0.0
    with ProcessPoolExecutor(1) as reader:
        for path, body in reads(busy_lot):
            times_ms = []
            for _ in range(options.repeats):
                reading = reader.submit(read, url + path, body)
                times_ms.append(slowest_ms(bid, reading.done))
                size = reading.result()
            median_ms = statistics.median(times_ms)
            worst_ms = max(worst_ms, median_ms)
            print(f"| `{path[:48]}` | {size / 1e6:.1f} | {median_ms:.1f} | {max(times_ms):.1f} |",
                  flush=True)
    return worst_ms <= options.limit_ms


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--lots", type=int, default=12_000, help="ended lots (12000)")
    parser.add_argument("--bids", type=int, default=100_000, help="of one lot (100000)")
    parser.add_argument("--repeats", type=int, default=5, choices=range(1, 101), metavar="N",
                        help="of each read (5)")
    parser.add_argument("--limit-ms", type=float, default=20.0, help="(20)")
    parser.add_argument("--disk", action="store_true", help="keep the log on the disk")
    options = parser.parse_args()
    settings = {"ADMIN_TOKEN": ADMIN_TOKEN} | ({} if options.disk else {"AUCTION_LOG": "memory:"})
    with tempfile.TemporaryDirectory() as folder:
        with servers.gavel(options.executable, Path(folder), settings=settings) as server:
            return 0 if measure(server.url, options) else 1


if __name__ == "__main__":
    sys.exit(main())
