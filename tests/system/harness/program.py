"""Runs the tests of a file as a program whose status distinguishes skipped from passed."""

from __future__ import annotations

import os
import sys
import unittest
from typing import NoReturn

from .faults import has_unchecked_sources

SKIPPED = 77  # ctest's SKIP_RETURN_CODE


def extended(case_or_class):
    """Marks cases that run in a later tier than the rest of their file (tests/tiers/tiers.txt)."""
    case_or_class.is_extended = True
    return case_or_class


class PartLoader(unittest.TestLoader):
    """GAVEL_TEST_PART=extended selects the marked cases, and `main` the others. Unset: all."""

    def getTestCaseNames(self, cases):
        def part_of(name):
            is_marked = any(hasattr(one, "is_extended") for one in (cases, getattr(cases, name)))
            return "extended" if is_marked else "main"

        wanted = os.environ.get("GAVEL_TEST_PART")
        return [name for name in super().getTestCaseNames(cases) if wanted in (None, part_of(name))]


def main() -> NoReturn:
    """Exits with 1 after a failure, else with SKIPPED if any case was skipped, else with 0.

    A case skips only for something that the machine lacks, and names it. A case that does not apply
    to a configuration returns instead."""
    result = unittest.main(exit=False, testLoader=PartLoader()).result
    for case, reason in result.skipped:
        print(f"skipped: {case.id()}: {reason}", flush=True)
    if not result.wasSuccessful():
        sys.exit(1)
    if has_unchecked_sources():
        sys.exit("a test that starts a server must derive from CheckedTest, and stop the server")
    if result.skipped:
        sys.exit(SKIPPED)
    sys.exit(0 if result.testsRun > 0 else "no test has run")
