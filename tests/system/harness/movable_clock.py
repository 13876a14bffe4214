"""Lets a test advance the time of a server from outside, with libfaketime."""

from __future__ import annotations

import runpy
from pathlib import Path

from .gavel_process import ROOT

CLOCK = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))


class MovableClock:
    """With `is_steady_too`, time passes. Otherwise only the wall clock steps, as by a fault."""

    def __init__(self, folder: Path, is_steady_too: bool) -> None:
        self._file = folder / "clock-offset"
        self.ahead_s = 0
        self.environment: dict[str, str] = CLOCK["clock_at"](0) | {
            "FAKETIME_TIMESTAMP_FILE": str(self._file), "FAKETIME_NO_CACHE": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "0" if is_steady_too else "1"}
        del self.environment["FAKETIME"]  # it would win over the file
        self.advance(0)

    def advance(self, seconds: int) -> None:
        self.ahead_s += seconds
        # The server reads the file at any moment, so it must never be half written.
        draft = self._file.with_suffix(".draft")
        draft.write_text(f"{self.ahead_s:+d}\n")
        draft.replace(self._file)
