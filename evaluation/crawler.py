#!/usr/bin/env python3
"""Measures what a crawler costs the bidders.

    evaluation/crawler.py build/release/gavel

It starts a server with one large sale. Then one client sends bids without a pause, while another
process reads the sitemap, every page of the sale, and the page of every lot, also without a pause.
The log is in memory, so that the times are those of the server. Exits with 1 if a result is above
its limit.
"""

from __future__ import annotations

import argparse
import http.client
import itertools
import re
import statistics
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

import servers
from ended_auctions import Connection
from large_sales import new_sale, print_results
from long_reads import ADMIN_TOKEN, read, slowest_ms

REPEATS = 5
LIMIT_MS = 20.0
LINK = re.compile(r'href="((?:sales|lots)/[^"]*)"')


def crawl(port: int) -> int:
    """Follows the links from the front page. Returns the number of lots that it has read."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    waiting = ["", "sitemap.xml"]
    seen = set(waiting)
    while waiting:
        path = waiting.pop()
        connection.request("GET", f"/{path}")
        answer = connection.getresponse()
        links = set(LINK.findall(answer.read().decode())) - seen
        if answer.status != 200:
            raise servers.ServerError(f"/{path} has the status {answer.status}")
        seen |= links
        waiting += links
    return sum(path.startswith("lots/") for path in seen)


def measure(url: str, port: int, lots: int) -> list[tuple[str, float, float]]:
    """The name, the result and the limit of each measure."""
    new_sale(url, lots)
    read(f"{url}/api/history?limit=1", None)  # waits until the history has all events
    connection, amounts = Connection(url), itertools.count(2)
    lot = connection.post("/api/auctions", {"name": "Measured", "starting_bid": 1})["auction"]["id"]

    def bid() -> None:
        connection.post(f"/api/auctions/{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})

    times_ms = []
    with ProcessPoolExecutor(1) as crawler:
        crawler.submit(int).result()
        for _ in range(REPEATS):
            crawling = crawler.submit(crawl, port)
            times_ms.append(slowest_ms(bid, crawling.done))
            if crawling.result() != lots + 1:
                raise servers.ServerError(f"the crawler has found {crawling.result()} lots")
    return [("the slowest bid during a whole crawl, median, ms", statistics.median(times_ms),
             LIMIT_MS)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--lots", type=int, default=10_000, help="(10000)")
    options = parser.parse_args()
    settings = {"ADMIN_TOKEN": ADMIN_TOKEN, "AUCTION_LOG": "memory:"}
    with tempfile.TemporaryDirectory() as folder:
        with servers.gavel(options.executable, Path(folder), settings=settings) as server:
            port = int(server.commands["gavel"][1]["FRONTEND_PORT"])
            return print_results(measure(server.url, port, options.lots))


if __name__ == "__main__":
    sys.exit(main())
