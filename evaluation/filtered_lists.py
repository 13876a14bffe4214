"""The time of the first page of each filter of `GET /api/auctions`, among few and among many lots.

Nine tenths of each house's lots are archived. Each page has equally many lots in both houses,
because the user, the seller and the reference that are asked for have as many in each. Their lots
lie evenly among the others. Needs libfaketime."""

from __future__ import annotations

import contextlib
import functools
import runpy
import sqlite3
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator

import servers
from bench import TOOL_LIMIT_S, Bench, Result, median, table
from ended_auctions import Catalogue, Connection
from growing_sales import CLOCK
from servers import Server, ServerError

TOKEN = "the token of the site's backend"
SIZES = (1_000, 100_000)
PAGE = 20
OWN_LOTS = 50  # of the user, of the seller, and without a bid
CONNECTIONS = 16
LOTS_IN_TURN = 50  # on one connection
READS = 50


def add_batch(url: str, total: int, are_closed: bool, batch: range) -> None:
    catalogue, connection = Catalogue(batch.start), Connection(url, TOKEN)
    step = max(total // OWN_LOTS, 3)
    for number in batch:
        seller = "sam" if number % step == 0 else f"seller {catalogue.pick(total // 10)}"
        lot = catalogue.auction()
        lot.update(seller=seller, reference=f"listing {number}", currency="EUR",
                   duration_seconds=10**6)
        path = "/api/auctions/" + connection.post("/api/auctions", lot)["auction"]["id"]
        bids = list(catalogue.bids(lot["starting_bid"], 4))
        if number % step == 1:
            bids[0]["bidder"] = "ann"
        if number % step != 2:
            connection.post(path + "/bids/bulk", {"bids": bids})
        if are_closed or number % 2 == 0:
            connection.post(path + "/close", {})
    connection.close()


def add_lots(url: str, numbers: range, total: int, are_closed: bool) -> None:
    batches = [numbers[first:first + LOTS_IN_TURN]
               for first in range(0, len(numbers), LOTS_IN_TURN)]
    with ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(functools.partial(add_batch, url, total, are_closed), batches))


def archived_lots(folder: Path) -> int:
    with contextlib.closing(sqlite3.connect(folder / "auction.db.events")) as events:
        return events.execute("SELECT count(*) FROM archive WHERE number > 0").fetchone()[0]


def archive(server: Server, count: int) -> None:
    """Each log entry archives a part of the old lots."""
    deadline = time.monotonic() + TOOL_LIMIT_S
    with contextlib.closing(Connection(server.url, TOKEN)) as connection:
        while archived_lots(server.folder) < count:
            if time.monotonic() > deadline:
                raise ServerError("the old lots are not archived")
            connection.post("/api/auctions/extend", {"seconds": 1})
            time.sleep(0.05)


@contextlib.contextmanager
def house_of(bench: Bench, total: int) -> Iterator[Server]:
    settings, old = {"ADMIN_TOKEN": TOKEN}, total * 9 // 10
    with tempfile.TemporaryDirectory(prefix="gavel-", dir=bench.data) as name:
        folder = Path(name)
        with servers.gavel(bench.program, folder, settings=settings) as server:
            add_lots(server.url, range(old), total, are_closed=True)
        settings |= runpy.run_path(str(CLOCK))["clock_at"](time.time() + 9 * 86_400)
        with servers.gavel(bench.program, folder, settings=settings) as server:
            archive(server, old)
            add_lots(server.url, range(old, total), total, are_closed=False)
            yield server


def read_page(server: Server, query: str) -> list[dict]:
    return servers.exchange(f"{server.url}/api/auctions?bids=0&limit={PAGE}&{query}",
                            headers={"Authorization": f"Bearer {TOKEN}"})["auctions"]


def time_page(server: Server, query: str) -> Result:
    times_ms = []
    for _ in range(READS):
        began = time.perf_counter()
        if not read_page(server, query):
            raise ServerError(f"no lot fits {query}")
        times_ms.append(1000 * (time.perf_counter() - began))
    return {"ms": statistics.median(times_ms)}


def measure(bench: Bench) -> None:
    sizes = (SIZES[0] // 10, SIZES[1] // 100) if bench.quick else SIZES
    with contextlib.ExitStack() as stack:
        houses = {size: stack.enter_context(house_of(bench, size)) for size in sizes}
        queries = ["bidder=ann", "seller=sam", "reference=listing%207", "outcome=SOLD",
                   "outcome=UNSOLD", "ended_after=0", f"ended_after={time.time() + 86_400:.0f}",
                   "order=end", "order=-end", "bidder=ann&outcome=SOLD&order=-end"]
        rows = []
        for query in queries:
            results = bench.in_turns({size: functools.partial(time_page, server, query)
                                      for size, server in houses.items()})
            few, many = (median(results[size], "ms") for size in sizes)
            rows.append((query, few, many, many / few))
    table(f"first page, ms|{sizes[0]:,} lots|{sizes[1]:,} lots|ratio", rows)
    _, few, many, _ = max(rows, key=lambda row: row[3])
    bench.compare("the first page of the filter that slows most", many, "ms",
                  f"{sizes[0]:,} lots", few)
