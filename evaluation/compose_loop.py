"""The loop of benchmark.py against docker-compose.yml: five Raft nodes and two-phase commit.

The image is the last stage of the Dockerfile with the measured executable, which therefore must
have been built on the same release of Debian."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Iterator

import servers
from bench import TOOL_LIMIT_S, Bench, Result, median
from servers import ServerError

ROOT = Path(__file__).resolve().parent.parent
BUILT_EXECUTABLE = "--from=build /gavel/build/run/gavel"
PROXY = "services/runner/deploy/internet"  # docker-compose demands the folders of all profiles
LOOPS_OF_A_ROUND = 6


def compose_command() -> list[str]:
    for command in (["docker", "compose"], ["docker-compose"]):
        if shutil.which(command[0]) and subprocess.run(
                [*command, "version"], capture_output=True, check=False).returncode == 0:
            return command
    raise ServerError("there is neither `docker compose` nor docker-compose")


def write_project(executable: str, folder: Path) -> None:
    stage = "FROM " + (ROOT / "Dockerfile").read_text(encoding="utf-8").rpartition("\nFROM ")[2]
    (folder / "Dockerfile").write_text(stage.replace(BUILT_EXECUTABLE, "gavel"), encoding="utf-8")
    shutil.copy(executable, folder / "gavel")
    shutil.copy(ROOT / "docker-compose.yml", folder)
    shutil.copytree(ROOT / PROXY, folder / PROXY)


def loop(url: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, str(ROOT / "evaluation/benchmark.py"), url, "--json"],
                          capture_output=True, text=True, timeout=TOOL_LIMIT_S, check=False)


@contextlib.contextmanager
def running(executable: str, folder: Path) -> Iterator[str]:
    """The URL of the API, once a loop has passed. Containers, volumes and images end with it."""
    write_project(executable, folder)
    gateway, frontend = servers.free_urls(2)
    ports = {"GATEWAY_PORT": servers.port_of(gateway), "FRONTEND_PORT": servers.port_of(frontend)}
    command = [*compose_command(), "--project-name", f"gavel_benchmark_{ports['GATEWAY_PORT']}"]

    def compose(*arguments: str) -> None:
        done = subprocess.run([*command, *arguments], cwd=folder, env=os.environ | ports,
                              capture_output=True, text=True, timeout=TOOL_LIMIT_S, check=False)
        if done.returncode != 0:
            raise ServerError(f"compose {arguments[0]}: {done.stderr.strip()[-2000:]}")

    try:
        compose("up", "--build", "--detach")
        deadline = time.monotonic() + servers.START_LIMIT_S
        while (done := loop(gateway)).returncode != 0:
            if time.monotonic() > deadline:
                raise ServerError(f"the containers do not serve: {done.stderr.strip()}")
            time.sleep(1)
        yield gateway
    finally:
        compose("down", "--volumes", "--rmi", "local")


def timed_loop(url: str) -> Result:
    done = loop(url)
    if done.returncode != 0:
        raise ServerError(f"benchmark.py failed: {done.stdout[-2000:]}{done.stderr}")
    report = json.loads(done.stdout)
    return {"per_second": report["settings"]["iterations"] / report["window_s"]}


def one_round(bench: Bench, programs: list[tuple[str, str]]) -> Iterator[tuple[str, Result]]:
    """Fresh installations run side by side. Their histories, which a loop reads, grow alike."""
    with contextlib.ExitStack() as stack:
        urls = []
        for name, program in programs:
            folder = stack.enter_context(tempfile.TemporaryDirectory(dir=bench.data))
            urls.append((name, stack.enter_context(running(program, Path(folder)))))
        for _ in range(LOOPS_OF_A_ROUND):
            urls.reverse()
            yield from ((name, timed_loop(url)) for name, url in urls)


def measure(bench: Bench) -> None:
    """Equal installations differ by several percent, so each round has new ones, which start in the
    other order."""
    programs = [("Gavel", bench.program)]
    if bench.baseline:
        programs.append(("baseline", bench.baseline.program))
    results: list[tuple[str, Result]] = []
    for number in range(bench.rounds):
        print(f"round {number + 1}", file=sys.stderr)
        results += one_round(bench, programs)
        programs.reverse()
    rate = {wanted: median([one for name, one in results if name == wanted], "per_second")
            for wanted in ("Gavel", "baseline")}
    bench.compare("iterations of benchmark.py in compose", rate["Gavel"], "/s",
                  "baseline" if bench.baseline else "", rate["baseline"])
