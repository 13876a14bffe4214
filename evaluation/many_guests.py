#!/usr/bin/env python3
"""Measures the desk's reads in a house with many accounts.

    evaluation/many_guests.py build/release/gavel

It starts a server with named accounts, puts some of them on a sale's guest list, and sells a lot to
each guest. One client sends bids without a pause, while another process reads what the overview
reads. Then it finds guests by paddle and by name. Last, a second sale sells as many seats to
couples, and the door searches their names and paddles. The log is in memory, so that the times are
those of the server. Exits with 1 if a result is above its limit.
"""

from __future__ import annotations

import argparse
import itertools
import random
import statistics
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from functools import partial
from pathlib import Path

import servers
from ended_auctions import Connection
from large_sales import WRITERS, milliseconds, print_results, write
from long_reads import ADMIN_TOKEN, read, slowest_ms
from many_invoices import ended_sale, new_buyers

GUESTS_AT_ONCE = 1_000
SEARCHES = 1_000
REPEATS = 9
LIMIT_MS = 20.0
SYLLABLES = "an bel cor da el fin gar hol is jo ka lin mor ne os pet ri sa tor vi".split()


def surname(number: int) -> str:
    return "".join(random.Random(number).choices(SYLLABLES, k=3)).title()


def fill(url: str, accounts: int, guests: int) -> tuple[str, list[int]]:
    """The URL of the sale, and its guests. The paddle of each is her position among them."""
    numbers = [int(name[1:]) for name in new_buyers(url, accounts)]
    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda number: write(
            f"{url}/api/accounts/{number}", {"name": f"Zoë {surname(number)}"}, "PATCH"), numbers))
    listed = random.Random(1).sample(numbers, guests)
    sale = ended_sale(url, guests, [f"#{number}" for number in listed])
    give_paddles(sale, listed)
    return sale, listed


def give_paddles(sale: str, listed: list[int]) -> None:
    entries = [{"account": number, "paddle": place} for place, number in enumerate(listed)]
    for first in range(0, len(listed), GUESTS_AT_ONCE):
        write(f"{sale}/guests", {"guests": entries[first:first + GUESTS_AT_ONCE]}, "PATCH")


def companion_of(buyer: int) -> str:
    return surname(buyer + 1_000_000)


def sell_seats(url: str, buyers: list[int]) -> str:
    """The URL of a sale in which each buyer has paid for two seats, and has named both."""
    made = write(f"{url}/api/sales", {"name": "Dinner", "currency": "EUR"})
    sale = f"{url}/api/sales/{made['sale']['id']}"
    write(f"{sale}/items", {"name": "Couple", "price": 90, "admits": True, "seats": 2})

    def sell(buyer: int) -> None:
        order = write(f"{sale}/items/1/orders", {"bidder": f"#{buyer}"})["order"]["id"]
        write(f"{sale}/invoices/{buyer}/payments", {"amount": 90, "method": "cash"})
        write(f"{sale}/seats", {"seats": [
            {"id": f"{order}-1", "name": f"Zoë {surname(buyer)}"},
            {"id": f"{order}-2", "name": f"René {companion_of(buyer)}"}]}, "PATCH")

    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(sell, buyers))
    give_paddles(sale, buyers)
    return sale


def p99_ms(urls: list[str]) -> float:
    return statistics.quantiles([milliseconds(partial(read, url, None)) for url in urls], n=100)[-1]


def measure_door(url: str, buyers: list[int]) -> list[tuple[str, float, float]]:
    search = f"{sell_seats(url, buyers)}/door?limit=20&q="
    places = random.Random(3).choices(range(len(buyers)), k=SEARCHES)
    searches = {
        "a paddle": [str(place) for place in places],
        "a companion": [companion_of(buyers[place]) for place in places],
        "the first two letters of a name": [surname(buyers[place])[:2] for place in places],
    }
    results = []
    for name, texts in searches.items():
        if read(search + texts[0], None) <= read(search + "nobody", None):
            raise RuntimeError(f"the door does not find {name}")
        results.append((f"the door's search for {name}, p99, ms",
                        p99_ms([search + text for text in texts]), LIMIT_MS))
    return results


def read_overview(sale: str) -> None:
    for path in ("", "/guests?limit=1", "/open_work"):
        read(sale + path, None)


def measure(url: str, accounts: int, guests: int) -> list[tuple[str, float, float]]:
    """The name, the result and the limit of each measure."""
    sale, listed = fill(url, accounts, guests)
    connection, amounts = Connection(url), itertools.count(2)
    lot = connection.post("/api/auctions", {"name": "Measured", "starting_bid": 1})["auction"]["id"]

    def bid() -> None:
        connection.post(f"/api/auctions/{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})

    with ProcessPoolExecutor(1) as reader:
        reader.submit(int).result()
        first = reader.submit(read, f"{sale}/guests?all=1&q=nobody", None)
        results = [("the slowest bid during the first search of all accounts, ms",
                    slowest_ms(bid, first.done), LIMIT_MS)]
        first.result()
        beside_ms = []
        for _ in range(REPEATS):
            reading = reader.submit(read_overview, sale)
            beside_ms.append(slowest_ms(bid, reading.done))
            reading.result()
    results.append(("the slowest bid beside the overview and open work, median, ms",
                    statistics.median(beside_ms), LIMIT_MS))
    places = random.Random(2).choices(range(guests), k=SEARCHES)
    for name, queries in {
        "by paddle": [f"paddle={place}" for place in places],
        "by name, in the list": [f"q={surname(listed[place])}" for place in places],
        "by name, among all accounts": [f"all=1&q={surname(listed[place])}" for place in places],
    }.items():
        results.append((f"finding a guest {name}, p99, ms",
                        p99_ms([f"{sale}/guests?{query}" for query in queries]), LIMIT_MS))
    return results + measure_door(url, listed[:guests // 2])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--accounts", type=int, default=20_000, help="(20000)")
    parser.add_argument("--guests", type=int, default=3_000, help="(3000)")
    options = parser.parse_args()
    settings = {"ADMIN_TOKEN": ADMIN_TOKEN, "AUCTION_LOG": "memory:"}
    with tempfile.TemporaryDirectory() as folder:
        with servers.gavel(options.executable, Path(folder), settings=settings) as server:
            return print_results(measure(server.url, options.accounts, options.guests))


if __name__ == "__main__":
    sys.exit(main())
