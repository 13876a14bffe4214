#!/usr/bin/env python3
"""Runs the simulations: production code over simulated disks, network and time.

    scripts/simulate [--seeds N] [--from S] [--jobs J]   N seeds (1000) from S (1) on
    scripts/simulate --seed S [--trace] [--mutant NAME]  one seed, and prints its events
    scripts/simulate --mutants [--seeds N]               plants each known bug; all must be found

These simulate Raft. For two-phase commit, the explorer visits every state of small installations:

    scripts/simulate --two-phase [--mutants] [--mutant NAME]

--server simulates whole production processes: auction nodes, gateways and the services behind them,
with clients, subscribers and faults.

Builds its programs in build/release (or $BUILD_DIR). A failure prints the command that repeats it.
--mutants and --mutant build them in build/mutants, a copy of the tree with the patches of
tests/simulation/mutants. With both options, it searches for that one bug.
"""

import argparse
import os
import subprocess
import sys
from pathlib import Path

import mutants

ROOT = Path(__file__).resolve().parent.parent
BUILD = Path(os.environ.get("BUILD_DIR", ROOT / "build" / "release"))
PATCHED_COPY = ROOT / "build" / "mutants"
PROGRAMS = {"raft": "simulate", "two-phase": "explore_two_phase", "server": "simulate_server"}


def built(target: str, with_bugs: bool) -> str:
    tree, build = ROOT, BUILD
    if with_bugs:
        # Its build folder has the usual place in the tree, so the compiler's cache serves both.
        tree, build = PATCHED_COPY, PATCHED_COPY / "build" / "release"
        mutants.update_copy(tree)
    subprocess.run([tree / "scripts/build", target], check=True, stdout=sys.stderr,
                   env=os.environ | {"BUILD_DIR": str(build)})
    found = [path for path in build.rglob(target) if path.is_file() and os.access(path, os.X_OK)]
    if not found:
        sys.exit(f"{target} was not built")
    return str(found[0])


def finds(program: str, bug: str, seeds: list[str]) -> bool:
    """Prints the start of the failure by which the simulator reports the bug. A crash does not count."""
    run = subprocess.run([program, "--mutant", bug, *seeds], stdout=subprocess.PIPE, text=True)
    failures = [line.removeprefix("FAILED ") for line in run.stdout.splitlines()
                if line.startswith("FAILED ")]
    print(f"{bug:30}", f"found by {failures[0][:200]}" if failures
          else f"NOT FOUND (exit status {run.returncode})", flush=True)
    return bool(failures)


def merged(outputs: list[str]) -> list[str]:
    """The sums of the statistics of all jobs."""
    sums: dict[str, float] = {}
    for output in outputs:
        for line in output.splitlines():
            name, _, value = line.rpartition(" ")
            sums[name] = sums.get(name, 0) + float(value)
    sums["seconds"] = sums.get("seconds", 0) / max(len(outputs), 1)
    lines = [f"{name} {value:.3f}" if name in ("simulated_hours", "seconds")
             else f"{name} {value:.0f}"
             for name, value in sums.items()]
    return [line for line in lines if not line.startswith("fault")] + sorted(
        line for line in lines if line.startswith("fault"))


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/simulate", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int)
    parser.add_argument("--from", dest="first", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=os.cpu_count() or 1)
    parser.add_argument("--seed", type=int)
    parser.add_argument("--trace", action="store_true")
    parser.add_argument("--mutants", action="store_true")
    parser.add_argument("--mutant")
    parser.add_argument("--two-phase", action="store_true")
    parser.add_argument("--server", action="store_true")
    options = parser.parse_args()

    simulator = "two-phase" if options.two_phase else "server" if options.server else "raft"
    bugs = mutants.known_bugs(simulator)
    if options.mutant and options.mutant not in bugs:
        parser.error(f"the bugs of this simulator are: {', '.join(bugs)}")
    program = built(PROGRAMS[simulator], with_bugs=bool(options.mutants or options.mutant))
    mutant = ["--mutant", options.mutant] if options.mutant else []
    if options.mutants:
        most = str(options.seeds or (100 if options.server else 10_000))
        found = [finds(program, bug,
                       [] if options.two_phase else ["--from", str(first), "--seeds", most])
                 for bug, first in bugs.items() if options.mutant in (None, bug)]
        return 0 if all(found) else 1
    if options.two_phase:
        return subprocess.run([program, *mutant]).returncode
    if options.seed is not None:
        trace = ["--trace"] if options.trace else []
        return subprocess.run([program, "--seed", str(options.seed), *trace, *mutant]).returncode

    seeds = options.seeds or 1_000
    jobs = max(1, min(options.jobs, seeds))
    running = [
        subprocess.Popen([program, "--seeds", str((seeds - job + jobs - 1) // jobs),
                          "--from", str(options.first + job), "--step", str(jobs), *mutant],
                         stdout=subprocess.PIPE, text=True)
        for job in range(jobs)]
    outputs = [process.communicate()[0] for process in running]
    failed = [output for output, process in zip(outputs, running) if process.returncode != 0]
    if failed:
        print("".join(failed), end="")
        return 1
    print("\n".join(merged(outputs)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
