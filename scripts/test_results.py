#!/usr/bin/env python3
"""Reads the results that `ctest --output-junit` has written."""

from __future__ import annotations

import argparse
import re
import shlex
import sys
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

SKIPPED = 77
MAY_SKIP_IN_CI = {"compose", "plain_build"}  # they need a Docker engine
# The summaries of unittest and node --test, which exit with 0 although a case was skipped.
SKIPPED_CASES = re.compile(r"^(OK \(skipped=|ℹ skipped [1-9])", re.MULTILINE)
REASON = re.compile(r"^skipped: (.+)|\.\.\. skipped (.+)|^ *﹣ .*?ms\) # (.+)", re.MULTILINE)
SEED = re.compile(r"GAVEL_TEST_SEED=\d+")
# The numbers of cases in the summaries of doctest, unittest and node --test.
CASES = re.compile(r"^(?:\[doctest\] test cases: +|Ran |ℹ tests )(\d+)", re.MULTILINE)
SLOWEST_LISTED = 10

# The budgets of .ci/run, in minutes on two cores with warm caches.
WHOLE_BUDGET = 35
CAMPAIGN_BUDGET = 30
STAGE_BUDGETS = {"lint": 4, "tests": 25, "address, undefined": 6}
# The groups of the stage "tests". A test belongs to the first one whose pattern begins its name.
GROUPS = (
    ("browser", r"browser_", 8),
    ("system", r"system_|client_", 11),
    ("releases", r"releases_", 1),
    ("simulations", r"server_|raft_(simulation|seed)", 2),
    ("unit and scripts", r"", 2),
)
BUILD_BUDGET = 1  # the rest of that stage


@dataclass(frozen=True)
class Result:
    name: str
    status: int  # 0, 1 or SKIPPED
    output: str
    seconds: float

    def cases(self) -> int:
        """A program without a summary, such as a simulator, counts as one case."""
        counts = CASES.findall(self.output)
        return int(counts[-1]) if counts else int(self.status != SKIPPED)

    def reasons(self) -> list[str]:
        found = dict.fromkeys("".join(groups) for groups in REASON.findall(self.output))
        return list(found) or self.output.strip().splitlines()[-1:] or ["no reason was given"]


def read_results(file: Path) -> list[Result]:
    results = []
    for case in ElementTree.parse(file).iter("testcase"):
        output = case.findtext("system-out", "")
        if case.get("status") == "run":
            status = SKIPPED if SKIPPED_CASES.search(output) else 0
        else:
            # ctest also calls a test skipped whose program is missing or whose fixture failed.
            skip = case.find("skipped")
            status = SKIPPED if skip is not None and skip.get("message", "")[:5] == "SKIP_" else 1
        results.append(Result(case.get("name", ""), status, output, float(case.get("time", 0))))
    return results


def list_slowest(file: Path) -> int:
    print("\nThe slowest tests:")
    for result in sorted(read_results(file), key=lambda one: -one.seconds)[:SLOWEST_LISTED]:
        print(f"{result.seconds:6.0f} s  {result.name}")
    return 0


def list_skipped(file: Path, fail: bool) -> int:
    skipped = [result for result in read_results(file) if result.status == SKIPPED]
    if skipped:
        print("\nSkipped, as a whole or in part:")
    for result in skipped:
        print(f"  {result.name}")
        for reason in result.reasons():
            print(f"      {reason}")
    forbidden = [result.name for result in skipped if result.name not in MAY_SKIP_IN_CI]
    if fail and forbidden:
        print(f"FAILED: CI may not skip {', '.join(forbidden)}")
        return 1
    return 0


def print_verdict(file: Path, command: list[str]) -> int:
    results = read_results(file)
    failed = [result for result in results if result.status == 1]
    skipped = sum(result.status == SKIPPED for result in results)
    passed = len(results) - len(failed) - skipped
    print(f"\nTest files and programs: {len(results)}. "
          f"Cases in them: {sum(result.cases() for result in results):,}.")
    print(f"{passed} passed, {len(failed)} failed, {skipped} skipped")
    if failed:
        print("To repeat a failure:")
    for result in failed:
        print(" ", *SEED.findall(result.output)[:1], shlex.join([*command, result.name]))
    return 1 if failed else 0


def print_replay(files: list[Path]) -> int:
    for file in files:
        for result in read_results(file):
            name = f"[=[{file.parent.name}: {result.name}]=]"
            print(f'add_test({name} sh -c "exit {result.status}")')
            print(f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE {SKIPPED})")
    return 0


def print_time(name: str, seconds: float, budget: int | None, verdict: str = "") -> None:
    excess = "over budget" if budget and seconds > budget * 60 else ""
    print(f"{name:24}{seconds / 60:8.1f}{budget or '':8}  {verdict:12}{excess}".rstrip())


def print_groups(file: Path, stage_seconds: float) -> None:
    """Tests run in parallel, so the elapsed time is divided in proportion to their durations."""
    elapsed = float(ElementTree.parse(file).getroot().get("time", 0))
    durations = {name: 0.0 for name, _, _ in GROUPS}
    for result in read_results(file):
        group = next(name for name, pattern, _ in GROUPS if re.match(pattern, result.name))
        durations[group] += result.seconds
    print_time("  build", stage_seconds - elapsed, BUILD_BUDGET)
    for name, _, budget in GROUPS:
        print_time(f"  {name}", elapsed * durations[name] / (sum(durations.values()) or 1), budget)


def print_budgets(folder: Path, total_seconds: int, campaigns: list[str]) -> int:
    print(f"{'':24}{'minutes':>8}{'budget':>8}")
    for line in (folder / "stages.tsv").read_text().splitlines():
        name, seconds, status = line.split("\t")
        file = folder / f"{name}.xml"
        budget = CAMPAIGN_BUDGET if name in campaigns else STAGE_BUDGETS.get(name)
        print_time(name, int(seconds), budget, "passed" if status == "0" else f"FAILED ({status})")
        if name == "tests" and file.exists():
            print_groups(file, int(seconds))
    print_time("total", total_seconds, None if campaigns else WHOLE_BUDGET)
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("slowest", help="list the slowest tests").add_argument("file", type=Path)
    skipped = commands.add_parser("skipped", help="list the skipped tests with their reasons")
    skipped.add_argument("--fail", action="store_true", help="fail if CI may not skip one of them")
    skipped.add_argument("file", type=Path)
    verdict = commands.add_parser("verdict", help="count the results, and name each failure")
    verdict.add_argument("file", type=Path)
    verdict.add_argument("repeat", nargs=argparse.REMAINDER,
                         help="the command that runs the test whose name follows it")
    replay = commands.add_parser(
        "replay", help="print a CTestTestfile.cmake that repeats the results, for one summary")
    replay.add_argument("files", type=Path, nargs="*")
    budgets = commands.add_parser("budgets", help="print the times of .ci/run beside their budgets")
    budgets.add_argument("--total", type=int, required=True, help="the seconds of the whole run")
    budgets.add_argument("folder", type=Path, help="contains stages.tsv and each stage's results")
    budgets.add_argument("campaigns", nargs="*", help="the stages that are campaigns")
    options = parser.parse_args()
    try:
        if options.command == "slowest":
            return list_slowest(options.file)
        if options.command == "skipped":
            return list_skipped(options.file, options.fail)
        if options.command == "verdict":
            return print_verdict(options.file, options.repeat)
        if options.command == "budgets":
            return print_budgets(options.folder, options.total, options.campaigns)
        return print_replay(options.files)
    except (OSError, ElementTree.ParseError) as error:
        sys.exit(f"cannot read the results of the tests: {error}")


if __name__ == "__main__":
    sys.exit(main())
