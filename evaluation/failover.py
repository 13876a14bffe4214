"""Measures the pauses after a failure of the leader or a coordinator, and whether a healthy leader
stays. The services of docker-compose.yml run as processes, with the default timeouts."""

from __future__ import annotations

import contextlib
import functools
import itertools
import json
import random
import shutil
import signal
import statistics
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import servers
from bench import Bench, Result, table
from servers import Server, ServerError, exchange, wait_for

ROUNDS = 20
NODES = 5
COORDINATORS = 2
PAUSE_S = 0.02  # of each client, between two requests
ETCD_TRY_S = 0.1  # its client then sends the write again
STEADY_S = 600
RESET_PAUSE_S = 1
BUSY_LOOP = "import sys, time\nend = time.time() + int(sys.argv[1])\nwhile time.time() < end: pass"

Step = Callable[[], object]


def compose_as_processes(executable: str, folder: Path) -> Server:
    """`urls` has the gateway, and then the nodes."""
    names = (*servers.FOLLOWERS, "accounts_service")
    urls = dict(zip(names, servers.free_urls(len(names)), strict=True))
    nodes, coordinators = servers.free_urls(NODES), servers.free_urls(COORDINATORS)
    voters = {"auction_service": "|".join(nodes)} | {
        name: urls[name] for name in servers.PARTICIPANTS[1:]}
    common = {"BIND_ADDRESS": servers.LOCALHOST, "LOG_LEVEL": "warning", "SECRETS_DIR": str(folder),
              "CLUSTER_TOKEN": "the secret of the failover benchmark",
              "AUCTION_SERVICE_URL": ",".join(nodes), "COORDINATOR_URL": ",".join(coordinators)}
    for name, url in urls.items():
        common |= {f"{name.upper()}_URL": url, f"{name.upper()}_PORT": servers.port_of(url)}
    own = {name: {"SERVICE": name} for name in names}
    for number, url in enumerate(nodes, 1):
        own[f"node-{number}"] = {
            "SERVICE": "raft_node", "RAFT_NODE_ID": str(number),
            "RAFT_NODE_PORT": servers.port_of(url),
            "RAFT_PEERS": ",".join(f"{one}={at}" for one, at in enumerate(nodes, 1))}
    for number, url in enumerate(coordinators, 1):
        own[f"coordinator-{number}"] = {
            "SERVICE": "two_phase_coordinator", "COORDINATOR_NAME": f"coordinator_{number}",
            "COORDINATOR_PORT": servers.port_of(url),
            "PARTICIPANTS": ",".join(f"{name}={at}" for name, at in voters.items())}
    commands = {name: ([executable], common | its | {"DATA_DIR": str(folder / name)})
                for name, its in own.items()}
    return Server(folder, commands, [urls["gateway"], *nodes],
                  lambda url: url == urls["gateway"] and bool(exchange(f"{url}/api/health")))


def leader_and_term(gavel: Server) -> tuple[int, int]:
    """Waits until all nodes follow one leader, and the verdict is `ok`."""
    def views() -> set[tuple[int, int]]:
        statuses = [exchange(f"{url}/raft/status") for url in gavel.urls[1:]]
        return {(one.get("leader_id") or 0, one.get("term", 0)) for one in statuses}

    wait_for(lambda: len(seen := views()) == 1 and min(seen)[0] != 0, "all nodes follow a leader")
    wait_for(lambda: bool(exchange(f"{gavel.url}/api/health")), "all processes work")
    return min(views())


@contextlib.contextmanager
def killed(server: Server, name: str) -> Iterator[None]:
    server.processes[name].kill()
    server.processes[name].wait()
    yield
    server.start(name)


@contextlib.contextmanager
def silent(server: Server, *names: str) -> Iterator[None]:
    try:
        for name in names:
            server.processes[name].send_signal(signal.SIGSTOP)
        yield
    finally:
        for name in names:
            server.processes[name].send_signal(signal.SIGCONT)


def pauses(steps: dict[str, Step], fault: contextlib.AbstractContextManager[None]) -> Result:
    """Repeats each step in a thread of its own. Returns the longest time between two of its
    successes, from before the fault until each step has succeeded three times after it."""
    ends: dict[str, list[float]] = {name: [] for name in steps}
    is_over = threading.Event()

    def repeat(name: str) -> None:
        while not is_over.is_set():
            with contextlib.suppress(OSError):
                steps[name]()
                ends[name].append(time.monotonic())

    def wait_for_successes(count: int) -> None:
        since = time.monotonic()
        wait_for(lambda: all(sum(end > since for end in its) >= count for its in ends.values()),
                 "all clients are served")

    with ThreadPoolExecutor(len(steps)) as pool:
        threads = [pool.submit(repeat, name) for name in steps]
        try:
            wait_for_successes(3)
            time.sleep(random.random())  # anywhere between two heartbeats
            with fault:
                wait_for_successes(3)
                is_over.set()
                for thread in threads:
                    thread.result()
        finally:
            is_over.set()
    return {name: max(b - a for a, b in itertools.pairwise(its)) for name, its in ends.items()}


def paced(step: Step) -> Step:
    def after_pause() -> None:
        time.sleep(PAUSE_S)
        step()

    return after_pause


@contextlib.contextmanager
def clients_of(url: str) -> Iterator[dict[str, Step]]:
    """A bidder, a seller, and a viewer who waits for the bidder's next event."""
    api = f"{url}/api"
    new_lot = {"name": "Lamp", "starting_bid": 1}
    lot = exchange(f"{api}/auctions", new_lot)["auction"]["id"]
    amounts = itertools.count(2)
    lean = {"Prefer": "return=minimal"}
    with urllib.request.urlopen(f"{api}/updates/stream?lean=1", timeout=30) as stream:
        def next_event() -> None:
            for line in stream:
                if line.startswith(b"data:"):
                    return
            raise ServerError("the event stream has ended")

        yield {"bid": paced(lambda: exchange(f"{api}/auctions/{lot}/bid",
                                             {"bidder": "ann", "amount": next(amounts)}, lean)),
               "create": paced(lambda: exchange(f"{api}/auctions", new_lot, lean)),
               "event stream": next_event}


def gavel_round(gavel: Server, fault: str) -> Result:
    leader, _ = leader_and_term(gavel)
    follower = random.choice([one for one in range(1, NODES + 1) if one != leader])
    witness = next(one for one in range(1, NODES + 1) if one not in (leader, follower))
    began_s = 0.0

    @contextlib.contextmanager
    def timed(inner: contextlib.AbstractContextManager[None]) -> Iterator[None]:
        nonlocal began_s
        began_s = time.time()
        with inner:
            yield

    with clients_of(gavel.url) as steps:
        if fault == "coordinator":
            # The gateway uses one of them until that fails, so the longer pause is the real one.
            return max((pauses({"create": steps["create"]}, silent(gavel, f"coordinator-{number}"))
                        for number in range(1, COORDINATORS + 1)), key=lambda one: one["create"])
        faults = {"killed": killed(gavel, f"node-{leader}"),
                  "silent": silent(gavel, f"node-{leader}"),
                  "two silent": silent(gavel, f"node-{leader}", f"node-{follower}")}
        result = pauses(steps, timed(faults[fault]))
    elected_s = exchange(f"{gavel.urls[witness]}/raft/status")["last_election_ms"] / 1000
    return result | {"election": elected_s - began_s,
                     "beyond the election": max(result.values()) - (elected_s - began_s)}


def etcd_round(etcd: Server, fault: str) -> Result:
    def put(url: str) -> bool:
        body = json.dumps({"key": "bG90", "value": "Ymlk"}).encode()
        urllib.request.urlopen(f"{url}/v3/kv/put", body, timeout=ETCD_TRY_S).close()
        return True

    for url in etcd.urls:
        wait_for(functools.partial(put, url), "all nodes of etcd work")
    leader = [etcd.is_ready(url) for url in etcd.urls].index(True)
    writing = paced(functools.partial(put, etcd.urls[leader - 1]))
    name = f"etcd-{leader}"
    faults = {"killed": killed(etcd, name), "silent": silent(etcd, name)}
    return pauses({"write": writing}, faults[fault])


def measure(bench: Bench) -> None:
    """Gavel and etcd run side by side, and take turns."""
    titles = {"killed": "the leader is killed", "silent": "the leader falls silent",
              "two silent": "it and a follower fall silent",
              "coordinator": "a coordinator falls silent"}
    rows = []
    with contextlib.ExitStack() as stack:
        gavel = stack.enter_context(bench.start(compose_as_processes, bench.program))
        has_etcd = shutil.which("etcd") is not None
        etcd = stack.enter_context(bench.start(servers.etcd_cluster)) if has_etcd else None
        for fault, title in titles.items():
            cases = {"Gavel": functools.partial(gavel_round, gavel, fault)}
            if etcd and fault in ("killed", "silent"):
                cases["etcd"] = functools.partial(etcd_round, etcd, fault)
            for name, rounds in bench.in_turns(cases, ROUNDS).items():
                for what in rounds[0]:
                    values = sorted(one[what] for one in rounds)
                    rows.append((title, f"{name}: {what}", statistics.median(values),
                                 values[(len(values) * 19 - 1) // 20], values[-1]))
    table("fault|pause, s|median|19 of 20 rounds|highest", rows)


def measure_steady_leader(bench: Bench) -> None:
    """Full load beside two programs that use all CPU time, while all connections to the leader are
    reset every second. It needs root, for `ss --kill`."""
    seconds = 2 if bench.quick else STEADY_S
    with bench.start(compose_as_processes, bench.program) as gavel, contextlib.ExitStack() as stack:
        leader, term = leader_and_term(gavel)
        for _ in range(2):
            busy = subprocess.Popen([sys.executable, "-c", BUSY_LOOP, str(seconds)])
            stack.callback(busy.wait)
            stack.callback(busy.kill)
        load = stack.enter_context(ThreadPoolExecutor(1)).submit(
            bench.run, "load_generator", gavel, "--lean", "--seconds", seconds)
        resets = 0
        while not load.done():
            time.sleep(RESET_PAUSE_S)
            closed = subprocess.run(
                ["ss", "--kill", "--tcp", "--no-header", "dst", servers.LOCALHOST, "dport", "=",
                 f":{servers.port_of(gavel.urls[leader])}"],
                capture_output=True, text=True, check=True)
            resets += len(closed.stdout.splitlines())
        elections = leader_and_term(gavel)[1] - term
    table("seconds|accepted bids/s|failed bids|connections reset|elections",
          [(seconds, load.result()["accepted_per_second"], load.result()["failed"], resets,
            elections)])
    if resets == 0 or elections != 0:
        raise ServerError("the leader was replaced" if elections else "no connection was reset")
