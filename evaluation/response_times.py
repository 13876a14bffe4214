#!/usr/bin/env python3
"""Prints the response times and memory of the dashboard, and of the server under faults.

The scenarios are those of system and browser tests, which check their outcomes on any machine and
only print what depends on its speed. Run this on an idle machine, after scripts/test has built
Gavel and installed the packages of the browser tests. The exit status is 1 if a figure misses its
goal or a scenario fails.
"""

from __future__ import annotations

import argparse
import os
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
SKIPPED = 77
# tests/system/harness/figures.py and tests/browser/harness/figures.mjs print these lines.
FIGURE = re.compile(r"figure: (.+) \| (\S+) \| (\S+) \| (\S+)$", re.MULTILINE)


def system_test(name: str, *cases: str) -> list[str]:
    [file] = ROOT.glob(f"tests/system/*/test_{name}.py")
    return [sys.executable, str(file), *cases]


def browser_test(name: str, pattern: str = ".") -> list[str]:
    [file] = ROOT.glob(f"tests/browser/*/{name}.test.mjs")
    return ["node", "--test", f"--test-name-pattern={pattern}", str(file)]


GROUPS = {
    "page": [browser_test("heavy_use"), browser_test("images", "photograph of 8 MB"),
             browser_test("accounts", "code on a card"), browser_test("operators", "latency")],
    "failover": [system_test("raft_elections"), system_test("postgres", "-k", "gives_up_the_log")],
    "clients": [system_test("bad_clients")],
    "faults": [system_test("services_down"), system_test("full_disk"),
               system_test("two_phase", "-k", "for_a_lock")],
    "expiry": [system_test("expiry", "-k", "never_early")],
}


@dataclass
class Figure:
    value: float
    goal: float
    unit: str

    def is_missed(self) -> bool:
        return self.value > self.goal


def figures_in(output: str) -> dict[str, Figure]:
    """By name; the highest value of a figure that was noted several times."""
    figures: dict[str, Figure] = {}
    for name, value, goal, unit in FIGURE.findall(output):
        if name not in figures or float(value) > figures[name].value:
            figures[name] = Figure(float(value), float(goal), unit)
    return figures


def measure(command: list[str], executable: Path) -> bool:
    """Prints the figures of a test. False if the test failed or a figure missed its goal."""
    environment = {**os.environ, "GAVEL_BIN": str(executable), "GAVEL_MEASURE": "1"}
    done = subprocess.run(command, cwd=ROOT, env=environment, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)
    figures = figures_in(done.stdout)
    for name, figure in figures.items():
        verdict = "  missed" if figure.is_missed() else ""
        print(f"{name:<76}{figure.value:>9.1f}{figure.goal:>7g} {figure.unit}{verdict}", flush=True)
    if done.returncode == SKIPPED:
        print(*re.findall(r"^skipped: .*", done.stdout, re.MULTILINE), sep="\n", flush=True)
    elif done.returncode != 0:
        print(f"{' '.join(command)} failed:\n{done.stdout}", file=sys.stderr, flush=True)
    return done.returncode in (0, SKIPPED) and not any(map(Figure.is_missed, figures.values()))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", choices=GROUPS, action="append", help="default: all groups")
    parser.add_argument("--gavel", type=Path, default=ROOT / "build/release/gavel",
                        help="the executable; default: build/release/gavel")
    options = parser.parse_args()
    if not os.access(options.gavel, os.X_OK):
        parser.error(f"no executable at {options.gavel}; build it or give --gavel")
    print(f"{'figure':<76}{'measured':>9}{'goal':>7}", flush=True)
    passed = [measure(command, options.gavel.resolve())
              for group in options.only or GROUPS for command in GROUPS[group]]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
