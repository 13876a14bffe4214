"""Millions of real bids in a row, then kill -9: on one machine, or on three with Raft. The speed
of a shared machine drifts, so the last slices alternate with the first one of fresh servers."""

from __future__ import annotations

import collections
import contextlib
import itertools
import json
import math
import secrets
import statistics
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
import uuid
from pathlib import Path
from typing import Callable, ContextManager, Iterator, NamedTuple, Sequence, TypeVar

import servers
from bench import Bench, Result, median, number, table
from real_bids import house, plot
from real_bids.house import House
from servers import Server, ServerError

SLICE_BIDS = 200_000
MIN_SLICES = 10
MIN_BIDS, QUICK_BIDS = 100, 2_000
SLICE_LIMIT_S = RESTART_LIMIT_S = 600
HIGHEST_AMOUNT = house.ACCOUNT_LIMIT // 2  # above all bids of a run
COLUMNS = {"accepted_per_second": "accepted/s", "p50_ms": "p50 ms", "p99_ms": "p99 ms",
           "max_ms": "max ms", "refused": "refused", "failed": "failed", "rss_mb": "RSS MB"}

Value = TypeVar("Value")
Start = Callable[[], ContextManager[Sequence[Server]]]


class Response(NamedTuple):
    status: int
    body: bytes
    is_replayed: bool


def figures(slices: Sequence[Result]) -> Result:
    """Of consecutive slices together. The memory is that of the largest process at their end."""
    histogram: collections.Counter[int] = collections.Counter()
    for one in slices:
        for bound_us, count in one["histogram_us"]:
            histogram[bound_us] += count
    bounds_us = sorted(histogram)
    ranks = list(itertools.accumulate(histogram[bound] for bound in bounds_us))
    max_us = max(one["max_us"] for one in slices)

    def percentile_ms(share: float) -> float | None:
        return next((min(bound, max_us) / 1e3 for bound, rank in zip(bounds_us, ranks)
                     if rank >= share * ranks[-1]), None)

    total = {name: sum(one[name] for one in slices)
             for name in ("seconds", "accepted", "refused", "failed")}
    return total | {"accepted_per_second": total["accepted"] / total["seconds"],
                    "p50_ms": percentile_ms(0.5), "p99_ms": percentile_ms(0.99),
                    "max_ms": max_us / 1e3, "rss_mb": max(slices[-1]["resident_bytes"]) / 1e6}


def cells(result: Result) -> list[float]:
    """A slice without any response has no percentiles."""
    return [math.nan if result[name] is None else result[name] for name in COLUMNS]


def lines_of(command: list[str]) -> Iterator[Result]:
    """The JSON lines of a tool, as they are printed."""
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as tool:
        assert tool.stdout
        try:
            while True:
                limit = threading.Timer(SLICE_LIMIT_S, tool.kill)
                limit.daemon = True
                limit.start()
                line = tool.stdout.readline()
                limit.cancel()
                if not line:
                    break
                yield json.loads(line)
            if tool.wait() != 0:
                raise ServerError(f"the load has failed, or a slice took {SLICE_LIMIT_S} s")
        finally:
            tool.kill()


def slices_of(bench: Bench, machines: Sequence[Server], file: Path, bids: int,
              slice_bids: int) -> Iterator[Result]:
    """The first machine gets the bids."""
    for line in lines_of(bench.command(
            "load_generator", machines[0], "--real-bids", file, "--requests", bids,
            "--slice", slice_bids, *(word for one in machines for word in ("--observe", one.pid)))):
        if "histogram_us" in line:
            yield figures([line]) | line
        elif line["failed"]:  # the tool's summary
            print(f"{line['failed']} requests failed: {line['errors']}", file=sys.stderr)


def first_slice(bench: Bench, start: Start, bids: int) -> Result:
    with start() as machines:
        prepared, lots = house.prepare(bench, machines[0])
        return list(slices_of(bench, machines, prepared.write(lots), bids, bids))[0]


def add_slice(path: Path, slices: list[Result], new: Result) -> None:
    """Writes the file and the plot each time, so that a run that breaks off leaves both."""
    bids = (slices[-1]["bids"] if slices else 0) + new["accepted"] + new["refused"] + new["failed"]
    slices.append({"bids": bids} | new)
    print(f"{number(bids)} bids: " + ", ".join(
        f"{title} {number(value)}" for title, value in zip(COLUMNS.values(), cells(new))
    ), file=sys.stderr, flush=True)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps({"name": path.stem, "slices": slices}), encoding="utf-8")
    plot.draw(path)


def report(bench: Bench, name: str, slices: list[Result], fresh: list[Result]) -> None:
    """The last slices have alternated with the `fresh` ones."""
    last = slices[-len(fresh):]
    first_name = f"the first {number(slices[0]['bids'])} of fresh servers"
    last_name = f"the last {number(slices[-1]['bids'] - slices[-len(last) - 1]['bids'])}"
    table(f"{name}, bids so far|" + "|".join(COLUMNS.values()),
          [*((one["bids"], *cells(one)) for one in slices), (first_name, *cells(figures(fresh))),
           (last_name, *cells(figures(last))), ("all", *cells(figures(slices)))])
    bench.compare(f"{name}: {last_name} of {number(slices[-1]['bids'])} real bids",
                  median(last, "accepted_per_second"), "/s", first_name,
                  median(fresh, "accepted_per_second"))
    bench.compare(f"{name}: their p99", figures(last)["p99_ms"] or math.nan, "ms", first_name,
                  figures(fresh)["p99_ms"] or math.nan)
    accepted = list(itertools.accumulate(one["accepted"] for one in slices))
    slope = math.nan
    if accepted[0] < accepted[-1]:
        slope, _ = statistics.linear_regression(accepted, [one["rss_mb"] * 1e6 for one in slices])
    bench.compare(f"{name}: memory for each accepted bid (slope of RSS)", slope, "bytes")


def bid(of: House, lot: str, amount: int, key: uuid.UUID) -> Response:
    """Of the first guest. OSError unless it is accepted."""
    request = urllib.request.Request(
        f"{of.server.url}/api/auctions/{lot}/bid", json.dumps({"amount": amount}).encode(),
        {"Cookie": of.guests[0].cookie, "Idempotency-Key": str(key), "Prefer": "return=minimal"})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return Response(answer.status, answer.read(),
                        answer.headers["Idempotent-Replayed"] == "true")


def when_available(request: Callable[[], Value]) -> Value:
    """Repeats the request while it gets 503 or 504."""
    deadline = time.monotonic() + RESTART_LIMIT_S
    while True:
        try:
            return request()
        except urllib.error.HTTPError as error:
            if error.code not in (503, 504) or time.monotonic() > deadline:
                raise
        time.sleep(0.02)


def bid_counts(of: House) -> dict[str, int]:
    """By lot, with automatic bids."""
    lots = when_available(lambda: of.exchange("/api/auctions?bids=0"))["auctions"]
    return {lot["id"]: lot["bid_count"] for lot in lots}


def kill(server: Server) -> None:
    for process in server.processes.values():
        process.kill()
        process.wait()


def kill_and_start(server: Server) -> float:
    """Returns the monotonic time of the start, once the server is ready. The context that has
    started the server first also ends the new process."""
    kill(server)
    server.start_limit_s = RESTART_LIMIT_S
    began = time.monotonic()
    server.__enter__()
    return began


def terms(machines: Sequence[Server]) -> list[int]:
    statuses = (servers.exchange(
        f"{servers.node_url(one)}/raft/status",
        headers={"Gavel-Cluster-Token": one.commands["gavel"][1]["CLUSTER_TOKEN"]})
        for one in machines)
    return [status["term"] for status in statuses]


def run(bench: Bench, name: str, machines: Sequence[Server], start: Start,
        full_bids: int) -> None:
    """The first machine gets the bids, and is killed after them."""
    bids = bench.long_run_bids or (QUICK_BIDS if bench.quick else full_bids)
    server, is_cluster = machines[0], len(machines) > 1
    prepared, lots = house.prepare(bench, server)
    early_key = uuid.uuid4()
    early = bid(prepared, lots[0], 1, early_key)
    first_term = max(terms(machines)) if is_cluster else 0
    path = bench.results / f"{name}.json"
    slice_bids = min(SLICE_BIDS, bids // max(MIN_SLICES, bench.rounds + 1))
    slices: list[Result] = []

    def go_on(further: int) -> Result:
        turn = slices[-1]["bids"] // len(lots) + len(slices) if slices else 0
        file = prepared.write(lots, first_turn=turn)
        for one in slices_of(bench, machines, file, further, slice_bids):
            add_slice(path, slices, one)
        return slices[-1]

    go_on(bids - bench.rounds * slice_bids)
    rounds = bench.in_turns({"old": lambda: go_on(slice_bids),
                             "fresh": lambda: first_slice(bench, start, slice_bids)})
    print(f"slices and plot: {path}, {path.with_suffix('.svg')}", file=sys.stderr)
    report(bench, name, slices, rounds["fresh"])
    if is_cluster:
        bench.compare(f"{name}: elections (terms after term {first_term})",
                      max(terms(machines)) - first_term, "")
    whole = figures(slices)
    if whole["failed"]:
        raise ServerError(f"{whole['failed']} bids failed")
    counts = bid_counts(prepared)
    bench.compare(f"{name}: bids in the lots, with automatic ones", sum(counts.values()), "",
                  "accepted", whole["accepted"] + 1)
    stored = sum(file.stat().st_size for file in server.folder.glob("*.db*"))
    bench.compare(f"{name}: disk for each accepted bid", stored / whole["accepted"], "bytes")

    began = kill_and_start(server)
    ready_s = time.monotonic() - began
    new_key = uuid.uuid4()
    when_available(lambda: bid(prepared, lots[1], HIGHEST_AMOUNT, new_key))
    accepted_s = time.monotonic() - began
    bench.compare(f"{name}: start after kill -9, until /readyz is 200", ready_s, "s")
    bench.compare(f"{name}: the same until a bid is accepted", accepted_s, "s")
    repeated = when_available(lambda: bid(prepared, lots[0], 1, early_key))
    if repeated != early._replace(is_replayed=True):
        raise ServerError(f"the first key got {early} at first, and {repeated} after the start")
    if any(count < counts[lot] for lot, count in bid_counts(prepared).items()):
        raise ServerError("bids are missing after the start")
    print("\nAfter kill -9 the lots have all their bids, and the first key returns its first "
          "response.", flush=True)


@contextlib.contextmanager
def one_machine(bench: Bench) -> Iterator[Sequence[Server]]:
    with bench.gavel(settings=house.SETTINGS) as server:
        yield [server]


@contextlib.contextmanager
def three_machines(bench: Bench) -> Iterator[Sequence[Server]]:
    settings = house.SETTINGS | {"CLUSTER_TOKEN": secrets.token_urlsafe()}
    if bench.quick:
        settings["RAFT_HEARTBEAT_MS"] = "100"  # the machines join sooner
    with contextlib.ExitStack() as stack:
        machines = servers.joined_machines(stack, bench.program, settings, bench.data)
        yield machines
        for machine in machines:  # an orderly stop of the last ones would wait for a majority
            kill(machine)


def measure_one(bench: Bench) -> None:
    with one_machine(bench) as machines:
        run(bench, "long-run", machines, lambda: one_machine(bench), 10_000_000)


def measure_cluster(bench: Bench) -> None:
    with three_machines(bench) as machines:
        run(bench, "long-run-raft", machines, lambda: three_machines(bench), 3_000_000)
