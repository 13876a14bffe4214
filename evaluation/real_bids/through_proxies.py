"""Real bids on the path that guests on the Internet take: through a proxy with HTTPS."""

from __future__ import annotations

import functools

from bench import Bench, Result, median
from real_bids import house, proxies
from servers import ServerError

CONNECTIONS = 64
DIRECT = "direct, without TLS"


def bids(bench: Bench, proxy: str | None) -> Result:
    with bench.gavel(settings=house.SETTINGS | proxies.SETTINGS) as server:
        prepared, lots = house.prepare(bench, server)
        with proxies.in_front_of(server, proxy) as entrance:
            return bench.load(entrance, "--real-bids", prepared.write(lots), "--connections",
                              CONNECTIONS)


def measure(bench: Bench) -> None:
    names = proxies.installed()
    results = bench.in_turns({proxy or DIRECT: functools.partial(bids, bench, proxy)
                              for proxy in (None, *names)})
    rate = {name: median(rounds, "accepted_per_second") for name, rounds in results.items()}
    house.print_rounds(results)
    for name in names:
        bench.compare(f"real bids through {name} with HTTPS", rate[name], "/s", DIRECT,
                      rate[DIRECT])
    if any(one["failed"] for rounds in results.values() for one in rounds):
        raise ServerError("some bids failed")
