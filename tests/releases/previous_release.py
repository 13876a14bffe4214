#!/usr/bin/env python3
"""Builds the executable of the previous release from the history, and prints its path.

All clones share the executable, which is kept by commit in ~/.cache/gavel/releases, or in the
folder GAVEL_PREVIOUS_BUILD. CXX is the compiler."""

from __future__ import annotations

import fcntl
import os
import shutil
import subprocess
from pathlib import Path

RELEASE, COMMIT = "0.8", "e056711882012d42c81e8a910039fe721f622de0"
ROOT = Path(__file__).resolve().parents[2]


def _run(reason: str, *command: str | Path) -> None:
    """Fails with this reason if the command fails."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False)
    assert done.returncode == 0, f"{reason}:\n{done.stdout[-4000:]}"


def _works(executable: Path) -> bool:
    """False also if an upgrade of the system has removed a library that it needs."""
    return executable.exists() and subprocess.run(
        [executable, "--version"], capture_output=True, check=False).returncode == 0


def _extract(source: Path) -> None:
    unfinished, archive = source.with_suffix(".new"), source.with_suffix(".tar")
    _run(f"release {RELEASE} is not in the history; in a shallow clone, run git fetch --unshallow",
         "git", "-C", ROOT, "archive", f"--output={archive}", COMMIT)
    unfinished.mkdir(exist_ok=True)
    subprocess.run(["tar", "--extract", "--no-same-owner", "--file", archive,
                    "--directory", unfinished], check=True)
    archive.unlink()
    unfinished.rename(source)


def previous_executable() -> str:
    caches = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    folder = Path(os.environ.get("GAVEL_PREVIOUS_BUILD") or caches / "gavel/releases").resolve()
    folder.mkdir(parents=True, exist_ok=True)
    source, executable = folder / COMMIT, folder / f"gavel-{COMMIT}"
    with open(folder / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not _works(executable):
            if not source.exists():
                _extract(source)
            reason = f"release {RELEASE} does not compile on this system"
            # Its own CMakeLists.txt uses ccache. -w: a newer compiler has more warnings.
            _run(reason, "cmake", "-S", source, "-B", source / "build", "-G", "Ninja",
                 "-DGAVEL_TESTS=OFF", "-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_CXX_FLAGS_DEBUG=-O0 -w")
            _run(reason, "cmake", "--build", source / "build", "--target", "gavel",
                 "--parallel", str(len(os.sched_getaffinity(0))))
            (source / "build/gavel").rename(executable)
            shutil.rmtree(source)
    return str(executable)


if __name__ == "__main__":
    os.nice(10)  # other tests run meanwhile, and they have time limits
    print(previous_executable())
