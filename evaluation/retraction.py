"""The processor time of a bid on a lot with 10,000 bids, with and without a retraction."""

from __future__ import annotations

import itertools
from typing import Callable

import servers
from bench import Bench, Result, median, table
from ended_auctions import Connection
from servers import Server

TOKEN = "the token of the retraction benchmark"


def lot_with_bids(bench: Bench, server: Server, retracts: bool) -> Callable[[], Result]:
    """Returns a function that places further bids on a new lot, and measures them."""
    connection = Connection(server.url, TOKEN)
    created = connection.post("/api/auctions", {"name": "Lot", "starting_bid": 1,
                                                "retractions": True, "duration_seconds": 86_400})
    path = f"/api/auctions/{created['auction']['id']}"
    amounts = itertools.count(2)

    def place(count: int) -> None:
        for amount in itertools.islice(amounts, count):
            connection.post(path + "/bid", {"bidder": f"bidder{amount % 100}", "amount": amount})

    def measure_bids() -> Result:
        count = bench.size(500)
        before = sum(servers.thread_seconds(server.pid).values())
        place(count)
        return {"us": 1e6 * (sum(servers.thread_seconds(server.pid).values()) - before) / count}

    place(bench.size(10_000))
    connection.post(path + "/bid", {"bidder": "hasty", "amount": next(amounts)})
    if retracts:
        connection.post(path + "/retract", {"bidder": "hasty"})
    return measure_bids


def measure(bench: Bench) -> None:
    rows = []
    for name, one in (("Gavel", bench), ("baseline", bench.baseline)):
        if one is None:
            continue
        with one.gavel(settings={"ADMIN_TOKEN": TOKEN}) as server:
            results = one.in_turns({"without": lot_with_bids(one, server, False),
                                    "with": lot_with_bids(one, server, True)}, usual_rounds=9)
        without, after = median(results["without"], "us"), median(results["with"], "us")
        rows.append((name, without, after, after / without))
    table("CPU time of a bid, µs|without a retraction|after one|ratio", rows)
