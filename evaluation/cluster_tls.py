"""What TLS between machines costs: real bids with CLUSTER_TLS=require beside the same with off."""

from __future__ import annotations

import contextlib
import functools
import os
import secrets
import statistics
import urllib.request
from typing import Callable

import servers
from bench import Bench, Result, median, table
from real_bids import house
from servers import Server, ServerError

HOST = "127.0.0.2"  # Gavel takes it for another machine's address
BIDS = 60_000


def calls_in_plain(machine: Server, secret: str) -> bool:
    request = urllib.request.Request(f"{machine.url}/metrics",
                                     headers={"Gavel-Cluster-Token": secret})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return b"\ngavel_plain_peers 0\n" not in answer.read()


def on_three_machines(bench: Bench, mode: str, loaded: int) -> Result:
    """`loaded`: the machine that gets the bids. Number 0 leads; another one forwards each bid."""
    secret = secrets.token_urlsafe(32)
    settings = house.SETTINGS | {"CLUSTER_TOKEN": secret, "CLUSTER_TLS": mode}
    with contextlib.ExitStack() as stack:
        machines = servers.joined_machines(stack, bench.program, settings, bench.data, HOST)
        prepared, lots = house.prepare(bench, machines[0])
        result = bench.load(machines[loaded], "--real-bids", prepared.write(lots), "--requests",
                            bench.size(BIDS))
        if any(calls_in_plain(machine, secret) for machine in machines) != (mode == "off"):
            raise ServerError(f"the connections do not fit CLUSTER_TLS={mode}")
    return result


def on_one_machine(bench: Bench, mode: str) -> Result:
    with bench.gavel(settings=house.SETTINGS | {"CLUSTER_TLS": mode}) as server:
        prepared, lots = house.prepare(bench, server)
        return bench.load(server, "--real-bids", prepared.write(lots), "--requests",
                          bench.size(2 * BIDS))


def measure(bench: Bench) -> None:
    """With --baseline, the single machine without TLS runs that executable."""
    os.environ["no_proxy"] = f"{os.environ.get('no_proxy', '')},{HOST}"
    cases: dict[tuple[str, bool], Callable[[], Result]] = {}
    for loaded, role in enumerate(("the leader", "a follower")):
        name = f"three machines, at {role}"
        cases[name, True] = functools.partial(on_three_machines, bench, "require", loaded)
        cases[name, False] = functools.partial(on_three_machines, bench, "off", loaded)
    cases["one machine", True] = functools.partial(on_one_machine, bench, "outgoing")
    cases["one machine", False] = functools.partial(on_one_machine, bench.baseline or bench, "off")
    results = bench.in_turns(cases)
    if any(one["failed"] for rounds in results.values() for one in rounds):
        raise ServerError("some bids failed")
    rows = []
    for name in dict.fromkeys(name for name, _ in cases):
        with_tls, without = results[name, True], results[name, False]
        # The two runs of a round are neighbours in time, so a drift of the machine cancels out.
        ratios = [one["accepted_per_second"] / other["accepted_per_second"]
                  for one, other in zip(with_tls, without)]
        rows.append((name, median(with_tls, "accepted_per_second"),
                     median(without, "accepted_per_second"), statistics.median(ratios),
                     min(ratios), max(ratios)))
    table("real bids, 64 connections|with TLS, bids/s|without, bids/s|median ratio|lowest|highest",
          rows)
