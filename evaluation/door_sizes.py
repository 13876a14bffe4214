#!/usr/bin/env python3
"""Measures how an arrival and a restart grow with the seats of a sale.

    evaluation/door_sizes.py build/release/gavel

It starts a server for each size, and sells named seats to couples. The couples of both servers then
arrive in turns. Last, it restarts each server, which replays its log. Exits with 1 if a ratio is
above its limit.
"""

from __future__ import annotations

import argparse
import statistics
import sys
import tempfile
from contextlib import ExitStack
from functools import partial
from pathlib import Path

import servers
from ended_auctions import Connection
from large_sales import milliseconds, print_results
from long_reads import ADMIN_TOKEN
from many_guests import sell_seats
from many_invoices import new_buyers

SEATS = (300, 3_000)
RESTARTS = 5


def start(executable: str, folder: Path) -> servers.Server:
    return servers.gavel(executable, folder, settings={"ADMIN_TOKEN": ADMIN_TOKEN})


def arrivals_ms(urls: list[str]) -> list[float]:
    """The median time of an arrival at each server."""
    doors = []
    for url, seats in zip(urls, SEATS):
        buyers = [int(name[1:]) for name in new_buyers(url, seats // 2)]
        path = sell_seats(url, buyers).removeprefix(url) + "/arrivals"
        doors.append((partial(Connection(url, ADMIN_TOKEN).post, path), buyers))
    times: list[list[float]] = [[] for _ in doors]
    turns = SEATS[0] // 2
    for turn in range(turns):
        for (arrive, buyers), own in zip(doors, times):
            own += [milliseconds(partial(arrive, {"account": one})) for one in buyers[turn::turns]]
    return [statistics.median(own) for own in times]


def restart_ms(executable: str, folder: Path) -> float:
    with ExitStack() as running:
        took = milliseconds(lambda: running.enter_context(start(executable, folder)))
    return took


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    executable = parser.parse_args().executable
    with ExitStack() as stack:
        folders = [Path(stack.enter_context(tempfile.TemporaryDirectory())) for _ in SEATS]
        with start(executable, folders[0]) as small, start(executable, folders[1]) as large:
            arrivals = arrivals_ms([small.url, large.url])
        rounds = [[restart_ms(executable, one) for one in folders] for _ in range(RESTARTS)]
    restarts = [statistics.median(times) for times in zip(*rounds)]
    for seats, arrival, restart in zip(SEATS, arrivals, restarts):
        print(f"{seats} seats: an arrival takes {arrival:.2f} ms, and a restart {restart:.0f} ms")
    return print_results([("an arrival, ratio", arrivals[1] / arrivals[0], 2),
                          ("a restart, ratio", restarts[1] / restarts[0], SEATS[1] / SEATS[0])])


if __name__ == "__main__":
    sys.exit(main())
