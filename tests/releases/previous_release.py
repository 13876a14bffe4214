#!/usr/bin/env python3
"""Builds the executables of earlier releases from the history, and prints their paths.

All clones share the executables, which are kept by commit in ~/.cache/gavel/releases, or in the
folder GAVEL_PREVIOUS_BUILD. CXX is the compiler."""

from __future__ import annotations

import fcntl
import os
import shutil
import subprocess
from pathlib import Path

COMMITS = {"0.2": "8ec7af0c9b97bdb323e14c24ed7b0acce3bfdb94",
           "0.3": "cda562352a334ea39c4244f1d9c45e5c4ed90637",
           "0.4": "b17866d875bff4492e953ee94e6942e8efa9da24",
           "0.5": "c0769b0502724477e31cff98e7668bafc6df2bd0",
           "0.6": "05a567707c570dcb6a4cca80876c698fd013af80",
           "0.7": "b85579b11ffa1f1d89e67aa675fd05357f353485"}
ROOT = Path(__file__).resolve().parents[2]
# These releases have spdlog in their headers. The function instantiates the formatting.
LOGGING = """
#define SPDLOG_COMPILED_LIB 1
#define SPDLOG_FMT_EXTERNAL 1
#include <spdlog/spdlog.h>
inline void use_logging(spdlog::logger& logger) { logger.info("{}", 1); }
"""


def _run(reason: str, *command: str | Path) -> None:
    """Fails with this reason if the command fails."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False)
    assert done.returncode == 0, f"{reason}:\n{done.stdout[-4000:]}"


def _works(executable: Path) -> bool:
    """False also if an upgrade of the system has removed a library that it needs."""
    return executable.exists() and subprocess.run(
        [executable, "--version"], capture_output=True, check=False).returncode == 0


def _extract(release: str, source: Path) -> None:
    unfinished, archive = source.with_suffix(".new"), source.with_suffix(".tar")
    _run(f"release {release} is not in the history; in a shallow clone, run git fetch --unshallow",
         "git", "-C", ROOT, "archive", f"--output={archive}", COMMITS[release])
    unfinished.mkdir(exist_ok=True)
    subprocess.run(["tar", "--extract", "--no-same-owner", "--file", archive,
                    "--directory", unfinished], check=True)
    archive.unlink()
    unfinished.rename(source)


def _precompile(reason: str, build: Path) -> str:
    """With clang: compiles the headers of other libraries once. Returns the flag that uses them."""
    compiler = os.environ.get("CXX", "")
    if "clang" not in Path(compiler).name:
        return ""
    build.mkdir(exist_ok=True)
    header, result = build / "libraries.h", build / "libraries.pch"
    text = (ROOT / "scripts/cmake/precompiled.h").read_text(encoding="utf-8") + LOGGING
    header.write_text(text, encoding="utf-8")
    Path(f"{result}.sum").write_text(text, encoding="utf-8")  # see precompiled.cmake
    _run(reason, compiler, "-std=c++20", "-w", "-fpch-instantiate-templates", "-x", "c++-header",
         header, "-o", result)
    return f"-include-pch {result.name}"


def previous_executable(release: str) -> str:
    caches = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    folder = Path(os.environ.get("GAVEL_PREVIOUS_BUILD") or caches / "gavel/releases").resolve()
    folder.mkdir(parents=True, exist_ok=True)
    source, executable = folder / COMMITS[release], folder / f"gavel-{COMMITS[release]}"
    with open(folder / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not _works(executable):
            if not source.exists():
                _extract(release, source)
            reason = f"release {release} does not compile on this system"
            # Its own CMakeLists.txt uses ccache. -w: a newer compiler has more warnings.
            flags = "-O0 -w "
            if not (source / "scripts/cmake/precompiled.cmake").exists():  # since 0.4
                flags += _precompile(reason, source / "build")
            # A release build of 0.3 has hardening flags, which the precompiled header lacks.
            kind = "Release" if release == "0.2" else "Debug"
            _run(reason, "cmake", "-S", source, "-B", source / "build", "-G", "Ninja",
                 "-DGAVEL_TESTS=OFF", f"-DCMAKE_BUILD_TYPE={kind}",
                 f"-DCMAKE_CXX_FLAGS_{kind.upper()}={flags}")
            _run(reason, "cmake", "--build", source / "build", "--target", "gavel",
                 "--parallel", str(len(os.sched_getaffinity(0))))
            (source / "build/gavel").rename(executable)
            shutil.rmtree(source)
    return str(executable)


if __name__ == "__main__":
    os.nice(10)  # other tests run meanwhile, and they have time limits
    for known in COMMITS:
        print(previous_executable(known))
