#!/usr/bin/env python3
"""Measures how long building and testing take, in a fresh clone of the last commit with empty
caches. Run it on an idle machine that has the packages already, since it would also count their
installation. The exit status is 1 if a step fails or misses its limit.

The limits are for two cores. They grow on a slower machine, in proportion to the time that it needs
to compile a reference source, which contains nothing of Gavel."""

from __future__ import annotations

import argparse
import contextlib
import os
import resource
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Iterator

import servers

ROOT = Path(__file__).resolve().parents[1]
BOOK = "services/auction/book/auction_book.cpp"
SERVICES = (*servers.SERVICES, "accounts_service")
HANGS_AFTER_S = 2 * 3_600
LIMITS_S = {"run": 4 * 60, "compile": 6 * 60, "test": 4 * 60, "edit": 45, "ci": 70 * 60}
BUILDS = ("run", "compile")  # the steps that a baseline repeats
REFERENCE = """#include <nlohmann/json.hpp>
#include <regex>
bool matches(const char* text) {
    return std::regex_match(nlohmann::json::parse(text).dump(), std::regex(text));
}
"""
REFERENCE_S = 3.6  # on the machine for which the limits hold as they are


@dataclass(frozen=True)
class Times:
    elapsed_s: float
    cpu_s: float


def timed(work: Callable[[], object]) -> Times:
    def cpu_s() -> float:
        used = resource.getrusage(resource.RUSAGE_CHILDREN)
        return used.ru_utime + used.ru_stime

    began_s, cpu_before_s = time.monotonic(), cpu_s()
    work()
    return Times(time.monotonic() - began_s, cpu_s() - cpu_before_s)


def slowness() -> float:
    """The factor for the limits on this machine; at least 1."""
    command = '. scripts/common.bash; "$(release_compiler)" -std=c++23 -O2 -c -x c++ -o /dev/null -'

    def compile_reference() -> None:
        subprocess.run(["bash", "-c", command], cwd=ROOT, input=REFERENCE, text=True, check=True,
                       env=os.environ | {"CCACHE_DISABLE": "1"})

    times = min((timed(compile_reference) for _ in range(3)), key=lambda one: one.elapsed_s)
    factor = max(1, times.elapsed_s / REFERENCE_S)
    report("reference", times, f"the limits are multiplied by {factor:.2f}")
    return factor


def answers(url: str) -> bool:
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=5):
            return True
    except OSError:
        return False


class Clone:
    """A revision with caches of its own. The output of its commands goes to standard error."""

    def __init__(self, revision: str, folder: Path):
        self.tree = folder / "tree"
        self.caches = {"CCACHE_DIR": str(folder / "ccache"), "XDG_CACHE_HOME": str(folder)}
        commit = subprocess.check_output(["git", "rev-parse", "--verify", revision], cwd=ROOT,
                                         text=True).strip()
        subprocess.run(["git", "clone", "--quiet", ROOT, self.tree], check=True)
        self.call("git", "checkout", "--quiet", commit)

    @contextlib.contextmanager
    def start(self, *command: str, **settings: str) -> Iterator[subprocess.Popen[bytes]]:
        with subprocess.Popen(command, cwd=self.tree, env=os.environ | self.caches | settings,
                              stdout=sys.stderr, start_new_session=True) as process:
            try:
                yield process
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGTERM)

    def call(self, *command: str) -> None:
        with self.start(*command) as process:
            if process.wait(HANGS_AFTER_S) != 0:
                raise subprocess.CalledProcessError(process.returncode, command)

    def serve(self) -> None:
        """Runs scripts/run until the dashboard answers."""
        urls = dict(zip(SERVICES, servers.free_urls(len(SERVICES))))
        ports = {f"{name.upper()}_PORT": servers.port_of(url) for name, url in urls.items()}
        deadline_s = time.monotonic() + HANGS_AFTER_S
        with self.start("scripts/run", DATA_DIR=str(self.tree / "data"), **ports) as process:
            while not answers(urls["frontend"]):
                if process.poll() is not None or time.monotonic() > deadline_s:
                    raise subprocess.SubprocessError("scripts/run did not serve the dashboard")
                time.sleep(0.5)

    def measure(self, step: str) -> Times:
        if step == "run":
            return timed(self.serve)
        if step == "compile":
            return timed(lambda: self.call("scripts/test", "--build-only"))
        if step == "edit":
            self.call("scripts/test", "--label", "book", "--build-only")
            with open(self.tree / BOOK, "a", encoding="utf-8") as source:
                source.write("int changed_line = 1;\n")
            return timed(lambda: self.call("scripts/test", "--label", "book"))
        return timed(lambda: self.call("scripts/test" if step == "test" else ".ci/run"))


def report(name: str, times: Times, remark: str) -> None:
    print(f"{name:<10}{times.elapsed_s:>6.0f} s {times.cpu_s:>6.0f} s of CPU  {remark}", flush=True)


def measure_all(steps: set[str], baseline: str | None, folder: Path) -> bool:
    """False if a step missed its limit."""
    clone = Clone("HEAD", folder / "head")
    other = Clone(baseline, folder / "baseline") if baseline else None
    factor = slowness()
    reached = True
    for step, usual_limit_s in LIMITS_S.items():
        if step not in steps:
            continue
        limit_s = round(usual_limit_s * factor)
        times = (Clone("HEAD", folder / "ci") if step == "ci" else clone).measure(step)
        is_missed = times.elapsed_s > limit_s
        report(step, times, f"limit {limit_s} s" + (", missed" if is_missed else ""))
        reached = reached and not is_missed
        if other and step in BUILDS:
            before = other.measure(step)
            share = times.cpu_s / before.cpu_s
            report("baseline", before, f"{step} needs {share:.2f} of this CPU time")
    return reached


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=LIMITS_S, default=list(LIMITS_S), help=(
        "run: scripts/run until the dashboard answers; compile: the tests' build after that; test: "
        "scripts/test after that; edit: a changed line of the book until its tests have run; ci: "
        ".ci/run in a second clone"))
    parser.add_argument("--baseline", metavar="REVISION", help="also measure its run and compile")
    options = parser.parse_args()
    steps = set(options.only)
    if "test" in steps:
        steps.add("compile")
    if "compile" in steps or options.baseline:
        steps.add("run")
    with tempfile.TemporaryDirectory(prefix="gavel-build-") as folder:
        os.chmod(folder, 0o755)  # some tests run the executable as another user
        try:
            return 0 if measure_all(steps, options.baseline, Path(folder)) else 1
        except subprocess.SubprocessError as error:
            sys.exit(f"build_times.py: {error}")


if __name__ == "__main__":
    sys.exit(main())
