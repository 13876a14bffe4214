"""Measures docker-compose.yml, with its five Raft nodes and two-phase commit: the loop of
benchmark.py, the pause when the leader is killed, and the throughput of real bids.

The image is the last stage of the Dockerfile with the measured executable, which therefore must
have been built on the same release of Debian."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable, Iterator

import failover
import servers
from bench import TOOL_LIMIT_S, Bench, Result, median, table
from real_bids import house
from servers import Server, ServerError, wait_for

ROOT = Path(__file__).resolve().parent.parent
BUILT_EXECUTABLE = re.compile(r"--from=build \S+")
DEPLOY = "services/runner/deploy"  # docker-compose demands the folders of all profiles
SETTLE_S = 1.2  # for the delayed messages and writes of the round before

Round = Callable[[], Result]


def compose_command() -> list[str]:
    for command in (["docker", "compose"], ["docker-compose"]):
        if shutil.which(command[0]) and subprocess.run(
                [*command, "version"], capture_output=True, check=False).returncode == 0:
            return command
    raise ServerError("there is neither `docker compose` nor docker-compose")


def write_project(executable: str, folder: Path) -> None:
    stage = "FROM " + (ROOT / "Dockerfile").read_text(encoding="utf-8").rpartition("\nFROM ")[2]
    (folder / "Dockerfile").write_text(BUILT_EXECUTABLE.sub("built", stage), encoding="utf-8")
    subprocess.run(["bash", "-ec", '. "$0"; install_executable "$@"', ROOT / "scripts/common.bash",
                    executable, folder / "built"], check=True)
    # An older executable may lack a service, whose restarts would disturb the measurement.
    project = (ROOT / "docker-compose.yml").read_text(encoding="utf-8")
    project = project.replace(",${ADDED_PARTICIPANTS:-}", "")  # release 0.7 refuses the comma
    (folder / "docker-compose.yml").write_text(
        project.replace("restart: unless-stopped", 'restart: "no"'), encoding="utf-8")
    shutil.copytree(ROOT / DEPLOY, folder / DEPLOY)


class Installation:
    """The containers of one executable."""

    def __init__(self, executable: str, folder: Path):
        write_project(executable, folder)
        self.url, frontend = servers.free_urls(2)
        port = servers.port_of(self.url)
        self.settings = {"GATEWAY_PORT": port, "FRONTEND_PORT": servers.port_of(frontend)}
        self.command = [*compose_command(), "--file", str(folder / "docker-compose.yml"),
                        "--project-name", f"gavel_benchmark_{port}"]
        # For the tools of real bids, which run `gavel link`. It is never entered.
        gavel = [*self.command, "exec", "-T", "accounts_service", "gavel"]
        self.server = Server(folder, {"gavel": (gavel, {})}, [self.url], is_whole, url=self.url)

    def compose(self, *arguments: str) -> None:
        done = subprocess.run([*self.command, *arguments], env=os.environ | self.settings,
                              capture_output=True, text=True, timeout=TOOL_LIMIT_S, check=False)
        if done.returncode != 0:
            raise ServerError(f"compose {arguments[0]}: {done.stderr.strip()[-2000:]}")

    def start_empty(self, settings: dict[str, str]) -> None:
        self.settings |= settings
        self.compose("down", "--volumes", "--timeout", "0")
        self.compose("up", "--detach")
        wait_for(lambda: is_whole(self.url), "the containers serve")


def is_whole(url: str) -> bool:
    """Whether the gateway is ready, one node leads and all others follow."""
    servers.exchange(f"{url}/readyz")
    roles = [node["role"] for node in servers.exchange(f"{url}/api/cluster")["nodes"]]
    return [role for role in roles if role != "follower"] == ["leader"]


def loop(url: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, str(ROOT / "evaluation/benchmark.py"), url, "--json"],
                          capture_output=True, text=True, timeout=TOOL_LIMIT_S, check=False)


def timed_loop(url: str) -> Result:
    time.sleep(SETTLE_S)
    done = loop(url)
    if done.returncode != 0:
        raise ServerError(f"benchmark.py failed: {done.stdout[-2000:]}{done.stderr}")
    report = json.loads(done.stdout)
    return {"value": 1000 * report["window_s"] / report["settings"]["iterations"]}


@contextlib.contextmanager
def killed(installation: Installation, container: str) -> Iterator[None]:
    installation.compose("kill", container)
    yield
    installation.compose("start", container)
    time.sleep(SETTLE_S)
    wait_for(lambda: is_whole(installation.url), "all nodes run")


def pause_without_leader(installation: Installation) -> Result:
    """The longest pause of a bidder, a seller or a viewer when the leader is killed."""
    leader = servers.exchange(f"{installation.url}/api/cluster")["leader_id"]
    with failover.clients_of(installation.url) as steps:
        pauses = failover.pauses(steps, killed(installation, f"raft_node_{leader}"))
    return {"value": 1000 * max(pauses.values())}


def prepare_loop(installation: Installation) -> Round:
    installation.start_empty({})
    wait_for(lambda: loop(installation.url).returncode == 0, "benchmark.py passes")
    return functools.partial(timed_loop, installation.url)


def prepare_real_bids(bench: Bench, installation: Installation) -> Round:
    installation.start_empty(house.SETTINGS)
    people = house.signed_in(installation.server, bench.size(house.ACCOUNTS))

    def one_round() -> Result:
        lots = people.write(house.open_lots(people))  # the amounts start again in each round
        time.sleep(SETTLE_S)
        result = bench.load(installation.server, "--real-bids", lots)
        if result["failed"]:
            raise ServerError("some bids failed")
        return {"value": result["accepted_per_second"]}

    return one_round


def measure(bench: Bench) -> None:
    """The installations run side by side and take turns. Their histories, which the loop reads,
    grow alike."""
    programs = {"Gavel": bench.program}
    if bench.baseline:
        programs["baseline"] = bench.baseline.program
    installations: dict[str, Installation] = {}

    def report(what: str, unit: str, prepare: Callable[[Installation], Round]) -> None:
        results = bench.in_turns({name: prepare(one) for name, one in installations.items()})
        values = {name: [one["value"] for one in rounds] for name, rounds in results.items()}
        table(f"{what}, {unit}|median|lowest|highest",
              [(name, statistics.median(its), min(its), max(its)) for name, its in values.items()])
        bench.compare(f"compose: {what}", median(results["Gavel"], "value"), unit,
                      "baseline" if bench.baseline else "",
                      median(results.get("baseline", []), "value"))

    with contextlib.ExitStack() as stack:
        for name, program in programs.items():
            folder = stack.enter_context(tempfile.TemporaryDirectory(dir=bench.data))
            installations[name] = Installation(program, Path(folder))
            stack.callback(installations[name].compose, "down", "--volumes", "--timeout", "0",
                           "--rmi", "local")
        report("an iteration of benchmark.py", "ms", prepare_loop)
        report("the pause when the leader is killed", "ms",
               lambda one: functools.partial(pause_without_leader, one))
        report("real bids", "/s", functools.partial(prepare_real_bids, bench))
