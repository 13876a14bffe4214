#!/usr/bin/env python3
"""Measures whether the jobs of a sale grow faster than its catalogue.

    evaluation/growing_sales.py build/release/gavel

It imports lots in order and shuffled, and awards the lots of a small sale and of one ten times its
size. Then it starts the server nine days later, when both are in the archive, and sends bids on
another lot during searches and exports. Needs libfaketime. Exits with 1 if a result is above its
limit.
"""

from __future__ import annotations

import argparse
import itertools
import random
import runpy
import statistics
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from pathlib import Path
from typing import Callable

import servers
from ended_auctions import Catalogue, Connection
from large_sales import WRITERS, milliseconds, new_sale, print_results, write
from long_reads import ADMIN_TOKEN, read, slowest_ms

Results = list[tuple[str, float, float]]

ROUNDS = 5
LOTS_AT_ONCE = 200  # the limit of one request
GUESTS = 200
INTERVAL_S = 10  # of new_sale()
CLOCK = Path(__file__).resolve().parents[1] / "tests/releases/recording/clock.py"


def repeat_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("the server did not reach the expected state")
        time.sleep(0.005)


def imported(url: str, numbers: list[int]) -> tuple[str, list[str]]:
    """The ids of a new sale and of its lots, once the lots have their ends."""
    sale, catalogue = new_sale(url, 0), Catalogue(0)
    ids: dict[int, str] = {}
    for first in range(0, len(numbers), LOTS_AT_ONCE):
        some = numbers[first:first + LOTS_AT_ONCE]
        lots = [{**catalogue.auction(), "sale_id": sale, "lot_number": str(n)} for n in some]
        results = write(f"{url}/api/auctions/bulk", {"auctions": lots})["results"]
        ids.update(zip(some, (result["response"]["auction"]["id"] for result in results)))

    def end_of(number: int) -> float:
        return servers.exchange(f"{url}/api/auctions/{ids[number]}")["auction"]["closing_time"]

    # The lot that came first has been displaced most often.
    repeat_until(lambda: round(end_of(numbers[0]) - end_of(1)) == (numbers[0] - 1) * INTERVAL_S)
    return sale, list(ids.values())


def shuffled_ratio(url: str, lots: int) -> float:
    numbers = list(range(1, lots + 1))
    shuffled = random.Random(1).sample(numbers, lots)
    return statistics.median(
        milliseconds(lambda: imported(url, shuffled)) / milliseconds(lambda: imported(url, numbers))
        for _ in range(ROUNDS))


def loop_cpu_ns(server: servers.Server) -> int:
    return int(Path(f"/proc/{server.pid}/schedstat").read_text(encoding="ascii").split()[0])


def awarded(server: servers.Server, lots: int) -> tuple[str, float]:
    """The id of a sale whose lots were all awarded, and the event loop's CPU time for each."""
    url = server.url
    sale, ids = imported(url, list(range(1, lots + 1)))
    write(f"{url}/api/sales/{sale}/open", {})

    def send(first: int, act: str, body: dict) -> None:
        connection = Connection(url, ADMIN_TOKEN)
        for place in range(first, lots, WRITERS):
            connection.post(f"/api/auctions/{ids[place]}/{act}",
                            {"bidder": f"#{place % GUESTS + 1}", **body})
        connection.close()

    award = {"kind": "award", "reason": "paper_bid", "price": 100_000}
    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda first: send(first, "bid", {"max_amount": 90_000}), range(WRITERS)))
        before_ns = loop_cpu_ns(server)
        list(pool.map(lambda first: send(first, "corrections", award), range(WRITERS)))
    return sale, (loop_cpu_ns(server) - before_ns) / lots


def in_archive(url: str, small: str, large: str) -> Results:
    connection, amounts = Connection(url), itertools.count(2)
    lot = connection.post("/api/auctions", {"name": "1", "starting_bid": 1})["auction"]["id"]

    def bid() -> None:
        connection.post(f"/api/auctions/{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})

    def have_left() -> bool:
        bid()  # each entry of the log lets some lots leave, and this search then misses them
        return not servers.exchange(f"{url}/api/auctions?q=e&limit=1")["auctions"]

    repeat_until(have_left)
    table = f"{url}/api/settlement?format=csv&sale_id="
    results = [("archived settlement as CSV, time for each lot: large against small sale",
                statistics.median(
                    milliseconds(lambda: read(table + large, None)) /
                    milliseconds(lambda: read(table + small, None)) / 10 for _ in range(ROUNDS)),
                1.5)]
    search = f"{url}/api/auctions?limit=100&sale_id={large}&q="
    with ProcessPoolExecutor(1) as reader:

        def slowest_beside(target: str) -> float:
            done = reader.submit(read, target, None)
            slowest = slowest_ms(bid, done.done)
            done.result()
            return slowest

        for name, target in (("that CSV", table + large), ("a search with hits", search + "e"),
                             ("a search without", search + "nothing+has+this")):
            results.append((f"slowest bid beside {name}, ms",
                            statistics.median(slowest_beside(target) for _ in range(ROUNDS)), 20.0))
    return results


def measure(executable: str, lots: int, shuffled_lots: int) -> Results:
    settings = {"ADMIN_TOKEN": ADMIN_TOKEN}
    with tempfile.TemporaryDirectory() as folder:
        with servers.gavel(executable, Path(folder), settings=settings) as server:
            results = [("import: shuffled against sorted",
                        shuffled_ratio(server.url, shuffled_lots), 2.0)]
    with tempfile.TemporaryDirectory() as folder:
        with servers.gavel(executable, Path(folder), settings=settings) as server:
            write(f"{server.url}/api/accounts", {"count": GUESTS, "limit": 100_000_000})
            small, small_ns = awarded(server, lots // 10)
            large, large_ns = awarded(server, lots)
            results.append(("CPU time for each award: large against small sale",
                            large_ns / small_ns, 1.5))
        settings |= runpy.run_path(str(CLOCK))["clock_at"](time.time() + 9 * 86_400)
        with servers.gavel(executable, Path(folder), settings=settings) as server:
            return results + in_archive(server.url, small, large)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--lots", type=int, default=5_000, help="of the large sale (5000)")
    parser.add_argument("--shuffled", type=int, default=5_000, help="lots of an import (5000)")
    options = parser.parse_args()
    return print_results(measure(options.executable, options.lots, options.shuffled))


if __name__ == "__main__":
    sys.exit(main())
