"""What the experiments of `run_benchmarks` share: options, tools, rounds and tables."""

from __future__ import annotations

import argparse
import contextlib
import copy
import json
import math
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Callable, ContextManager, Iterator, Mapping, Sequence, TypeVar

import servers
from servers import Server, ServerError

TOOL_LIMIT_S = 900

Result = dict
Case = TypeVar("Case")


class Bench:
    """What the experiments share: options, tools, and a folder for data."""

    def __init__(self, arguments: argparse.Namespace):
        self.quick = arguments.quick
        self.rounds = arguments.rounds or (1 if self.quick else 3)
        self.has_usual_rounds = not (arguments.rounds or self.quick)
        self.seconds = arguments.seconds or (0.3 if self.quick else 5)
        self.build = arguments.build
        self.program = str((arguments.executable or self.build / "gavel").resolve())
        self.data = arguments.data
        self.results = arguments.results or self.build / "evaluation"
        self.long_run_bids = arguments.long_run_bids
        self.comparison: list[tuple[str, str, str, str]] = []  # rows of the main table
        self.baseline: Bench | None = None  # the same with another executable
        if arguments.baseline:
            self.baseline = copy.copy(self)
            self.baseline.program = str(arguments.baseline.resolve())

    def size(self, number: int) -> int:
        """The number, or a small part of it in a quick run."""
        return max(10, number // 100) if self.quick else number

    @contextlib.contextmanager
    def start(self, server: Callable[..., Server], *arguments: object,
              data: Path | None = None) -> Iterator[Server]:
        """A server whose data is gone afterwards."""
        with tempfile.TemporaryDirectory(prefix="gavel-", dir=data or self.data) as folder:
            with server(*arguments, Path(folder)) as started:
                yield started

    def gavel(self, data: Path | None = None, **how: Any) -> ContextManager[Server]:
        return self.start(lambda folder: servers.gavel(self.program, folder, **how), data=data)

    def compare(self, measure: str, value: float, unit: str, other: str = "",
                reference: float = math.nan) -> None:
        """Adds a row: the value, and the name and value of what it is compared with."""
        times = value / reference if reference else math.nan
        self.comparison.append((
            measure, f"{number(value)} {unit}".strip(),
            f"{other}: {number(reference)} {unit}" if other else "",
            f"{number(times)} times" if other else ""))

    def command(self, tool: str, server: Server, *options: object) -> list[str]:
        return [str(self.build / "evaluation" / tool), server.url, *map(str, options)]

    def run(self, tool: str, server: Server, *options: object) -> Result:
        command = self.command(tool, server, *options)
        done = subprocess.run(command, capture_output=True, text=True, timeout=TOOL_LIMIT_S,
                              check=False)
        if done.returncode != 0:
            raise ServerError(f"{' '.join(command)}\n{done.stderr.strip()}")
        result = json.loads(done.stdout)
        if result.get("failed"):
            print(f"{result['failed']} requests failed: {result['errors']}", file=sys.stderr)
        return result

    def load(self, server: Server, *options: object) -> Result:
        warmup = 0.1 if self.quick else 1
        return self.run("load_generator", server, "--seconds", self.seconds, "--warmup", warmup,
                        *options)

    def bids(self, *options: object, data: Path | None = None, **how: bool) -> Result:
        """Load on a fresh Gavel."""
        with self.gavel(data, **how) as server:
            return self.load(server, *options)

    def in_turns(self, cases: Mapping[Case, Callable[[], Result]],
                 usual_rounds: int = 0) -> dict[Case, list[Result]]:
        """The results of all rounds, by case. `usual_rounds` replaces the default of --rounds."""
        results: dict[Case, list[Result]] = {name: [] for name in cases}
        rounds = usual_rounds if usual_rounds and self.has_usual_rounds else self.rounds
        for number in range(rounds):
            for name in list(cases) if number % 2 == 0 else reversed(list(cases)):
                print(f"round {number + 1}: {name}", file=sys.stderr)
                results[name].append(cases[name]())
        return results


def median(results: Sequence[Result], path: str) -> float:
    """Of the values at a path such as "latency.p99_us"; without results, nan."""
    values = []
    for result in results:
        value: Any = result
        for name in path.split("."):
            value = value[name]
        values.append(value)
    return statistics.median(values) if values else float("nan")


def number(value: float) -> str:
    """Whole, or with three digits; "-" without a value."""
    if value != value:
        return "-"
    digits = 0 if abs(value) >= 100 or value == int(value) else 1 if abs(value) >= 10 else 2
    return f"{value:,.{digits}f}"


def table(head: str, rows: Sequence[Sequence[str | float]]) -> None:
    """Prints Markdown; `head` has the titles with bars between."""
    titles = head.split("|")
    print("\n| " + " | ".join(titles) + " |\n|---" + "|--:" * (len(titles) - 1) + "|")
    for row in rows:
        print("| " + " | ".join(one if isinstance(one, str) else number(one) for one in row) + " |",
              flush=True)
