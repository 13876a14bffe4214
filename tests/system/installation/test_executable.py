#!/usr/bin/env python3
"""The tests share their objects with the server, which stays fit for production."""

import os
import subprocess
import unittest

from harness.gavel_process import EXECUTABLE
from harness.program import main

# The executable of the package has no symbols, and comes from a build without tests.
BUILT_WITH_TESTS = os.environ.get("GAVEL_BUILT_WITH_TESTS", EXECUTABLE)


def read_elf(option, executable=EXECUTABLE):
    return subprocess.check_output(["readelf", "--wide", option, executable], text=True)


class Executable(unittest.TestCase):
    def test_no_bug_can_be_planted(self):
        symbols = read_elf("--syms", BUILT_WITH_TESTS).splitlines()
        [definition] = [line for line in symbols if "gavel7mutated" in line]
        self.assertLessEqual(int(definition.split()[2]), 16, "too many bytes for `return false`")
        self.assertEqual([line for line in symbols if "planted_mutant" in line], [])

    def test_it_is_hardened(self):
        self.assertRegex(read_elf("--dynamic"), r"Flags: NOW PIE")
        segments = read_elf("--segments")
        self.assertIn("GNU_RELRO", segments)
        self.assertRegex(segments, r"GNU_STACK .* RW ")
        self.assertIn("__stack_chk_fail", read_elf("--dyn-syms"))


if __name__ == "__main__":
    main()
