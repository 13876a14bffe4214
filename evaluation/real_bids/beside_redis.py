"""Real bids beside Redis, which syncs each write and runs a script with the core of a bid."""

from __future__ import annotations

import csv
import shutil
import subprocess
import sys
from pathlib import Path

import servers
from bench import TOOL_LIMIT_S, Bench, Result, median
from real_bids import house
from servers import Server, ServerError

CONNECTIONS = 64
PROGRAMS = ("redis-server", "redis-cli", "redis-benchmark")
# The key is the idempotency key. The arguments are random numbers for the lot and the account.
SCRIPT = f"""
local first = redis.call('GET', KEYS[1])
if first then return first end
local lot = tonumber(ARGV[1]) % {house.LOTS}
local price = redis.call('INCRBY', 'price:' .. lot, 4)
redis.call('XADD', 'bids:' .. lot, '*', 'bidder', tonumber(ARGV[2]) % {house.ACCOUNTS},
           'amount', price)
redis.call('SET', KEYS[1], price, 'EX', 86400)
return price
"""
RANDOM = "__rand_int__"  # redis-benchmark replaces it by twelve digits


def call(program: str, url: str, *arguments: object) -> str:
    command = [program, "-h", "127.0.0.1", "-p", servers.port_of(url), *map(str, arguments)]
    done = subprocess.run(command, capture_output=True, text=True, timeout=TOOL_LIMIT_S,
                          check=False)
    if done.returncode != 0:
        raise OSError(f"{program}: {done.stderr.strip()}")
    return done.stdout.strip()


def redis(folder: Path) -> Server:
    url, = servers.free_urls(1)
    command = ["redis-server", "--bind", "127.0.0.1", "--port", servers.port_of(url), "--dir",
               str(folder), "--appendonly", "yes", "--appendfsync", "always", "--save", ""]
    return Server(folder, {"redis": (command, {})}, [url],
                  lambda one: call("redis-cli", one, "PING") == "PONG")


def redis_bids(bench: Bench, bids: int) -> Result:
    """The fields are those of load_generator."""
    with bench.start(redis) as server:
        script = call("redis-cli", server.url, "SCRIPT", "LOAD", SCRIPT)
        report = call("redis-benchmark", server.url, "--csv", "-c", CONNECTIONS, "-n", bids, "-r",
                      2_000_000_000, "EVALSHA", script, 1, f"{RANDOM}{RANDOM}{RANDOM}", RANDOM,
                      RANDOM)
        keys = int(call("redis-cli", server.url, "DBSIZE"))
    if keys < bids:
        raise ServerError(f"Redis has only {keys} keys after {bids} bids")
    row, = csv.DictReader(report.splitlines())
    return {"accepted_per_second": float(row["rps"]), "refused": 0, "failed": 0,
            "latency": {f"{one}_us": 1e3 * float(row[f"{one}_latency_ms"])
                        for one in ("p50", "p99", "max")}}


def measure(bench: Bench) -> None:
    bids = bench.size(250_000)
    cases = {"Gavel": lambda: house.bids(bench, "--connections", CONNECTIONS, "--requests", bids)}
    if all(map(shutil.which, PROGRAMS)):
        cases["Redis"] = lambda: redis_bids(bench, bids)
    else:
        print("Redis is missing; as root: apt-get install redis-server", file=sys.stderr)
    results = bench.in_turns(cases)
    rate = {name: median(results.get(name, []), "accepted_per_second")
            for name in ("Gavel", "Redis")}
    house.print_rounds(results)
    bench.compare(f"real bids, {CONNECTIONS} connections", rate["Gavel"], "/s",
                  "Redis with a script", rate["Redis"])
    if any(one["failed"] for one in results["Gavel"]):
        raise ServerError("some bids failed")
