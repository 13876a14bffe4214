"""The instructions and allocations of a real bid in all threads, counted by callgrind. The server
is much slower there, so the work that its timers start is divided among fewer bids."""

from __future__ import annotations

import collections
import functools
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

import servers
from bench import TOOL_LIMIT_S, Bench, Result, median
from real_bids import house
from servers import Server, ServerError

CONNECTIONS = 64
PROFILE = "callgrind.out"
# tcmalloc replaces both, and has these names for them too.
ALLOCATORS = re.compile(r"(operator new(\[\])?\(|(tc_)?(malloc|calloc|realloc|new|newarray)$)")


def counted_gavel(program: str, folder: Path) -> Server:
    server = servers.gavel(program, folder, settings=house.SETTINGS)
    (_, environment), = server.commands.values()
    command = ["valgrind", "--tool=callgrind", "--instr-atstart=no", "--compress-strings=no",
               f"--callgrind-out-file={folder / PROFILE}", program]
    server.commands["gavel"] = (command, environment)
    return server


def control(server: Server, option: str) -> None:
    subprocess.run(["callgrind_control", option, str(server.pid)], check=True, capture_output=True,
                   timeout=TOOL_LIMIT_S)


def read_profile(path: Path) -> tuple[int, int]:
    """The numbers of instructions and of allocations."""
    instructions, caller, callee = 0, "", ""
    calls: collections.Counter[tuple[str, str]] = collections.Counter()
    for line in path.read_text(errors="replace").splitlines():
        name, _, value = line.partition("=")
        if line.startswith("totals:"):
            instructions = int(line.split()[1])
        elif name == "fn":
            caller = value
        elif name == "cfn":
            callee = value
        elif name == "calls":
            calls[caller, callee] += int(value.split()[0])
    return instructions, sum(count for (one, other), count in calls.items()
                             if ALLOCATORS.match(other) and not ALLOCATORS.match(one))


def wait_for_audit_log(of: house.House) -> None:
    """The rows about the sign-ins are no work for bids."""
    deadline = time.monotonic() + TOOL_LIMIT_S
    while not of.exchange(f"/api/audit?account={of.guests[-1].number}")["rows"]:
        if time.monotonic() > deadline:
            raise ServerError("the audit log lacks the last sign-in")
        time.sleep(0.1)


def count(bench: Bench, kept_as: str) -> Result:
    bids = bench.size(20_000)
    with bench.start(counted_gavel, bench.program) as server:
        (_, environment), = server.commands.values()
        server.commands["gavel"] = ([bench.program], environment)  # for `gavel link`
        guests, lots = house.prepare(bench, server)
        wait_for_audit_log(guests)
        control(server, "--instr=on")
        load = bench.load(server, "--real-bids", guests.write(lots), "--connections", CONNECTIONS,
                          "--requests", bids, "--timeout", 60)
        servers.wait_for_followers(server, TOOL_LIMIT_S)
        control(server, "--dump")
        profile = Path(shutil.copy(server.folder / f"{PROFILE}.1", bench.results / kept_as))
    if load["failed"]:
        raise ServerError("some bids failed")
    instructions, allocations = read_profile(profile)
    return {"instructions": instructions / bids, "allocations": allocations / bids}


def measure(bench: Bench) -> None:
    """Leaves the profiles among the results, for callgrind_annotate."""
    if not shutil.which("valgrind"):
        print("valgrind is missing; as root: apt-get install valgrind", file=sys.stderr)
        return
    bench.results.mkdir(parents=True, exist_ok=True)
    cases = {"gavel": functools.partial(count, bench, "real-bids.callgrind")}
    if bench.baseline:
        cases["baseline"] = functools.partial(count, bench.baseline, "baseline.callgrind")
    results = bench.in_turns(cases)
    for name in ("instructions", "allocations"):
        bench.compare(f"{name} for a real bid, all threads", median(results["gavel"], name), "",
                      "baseline" if bench.baseline else "",
                      median(results.get("baseline", []), name))
