"""Runs a command of the executable, and returns its status and output."""

from __future__ import annotations

import json
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Mapping

from .gavel_process import EXECUTABLE, ROOT, clean_environment
from .waiting import limit_s


@dataclass
class Ended:
    status: int
    stdout: str
    stderr: str


def run_gavel(*arguments: str, environment: Mapping[str, str] | None = None,
              cwd: Path | str | None = None, seconds: float = 20, stdin: str = "") -> Ended:
    done = subprocess.run([EXECUTABLE, *arguments], env={**clean_environment(),
                                                         **(environment or {})},
                          cwd=cwd, input=stdin, capture_output=True, text=True,
                          errors="replace", timeout=limit_s(seconds), check=False)
    return Ended(done.returncode, done.stdout, done.stderr)


def run_benchmark(*arguments: str, environment: Mapping[str, str] | None = None,
                  status: int = 0) -> str:
    """The output of evaluation/benchmark.py, which must end with this status."""
    done = subprocess.run([sys.executable, ROOT / "evaluation/benchmark.py", *arguments],
                          env={**clean_environment(), **(environment or {})}, capture_output=True,
                          text=True, timeout=limit_s(90), check=False)
    assert done.returncode == status, done
    return done.stdout


def verified(proof: str) -> str:
    """The proof of an auction, after `gavel verify` has accepted it."""
    ended = run_gavel("verify", "-", stdin=proof)
    assert ended.status == 0, ended
    return proof


def replayed(log: Path | str) -> dict:
    """The JSON that `gavel replay` prints for an auction log."""
    ended = run_gavel("replay", str(log), seconds=60)
    assert ended.status == 0, ended
    return json.loads(ended.stdout)
