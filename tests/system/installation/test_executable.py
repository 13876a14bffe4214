#!/usr/bin/env python3
"""The release build has the hardening that Debian asks of a server."""

import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.gavel_process import EXECUTABLE
from harness.program import main


def read_elf(option):
    return subprocess.check_output(["readelf", "--wide", option, EXECUTABLE], text=True)


class Executable(unittest.TestCase):
    def test_it_is_hardened(self):
        self.assertRegex(read_elf("--dynamic"), r"Flags: NOW PIE")
        segments = read_elf("--segments")
        self.assertIn("GNU_RELRO", segments)
        self.assertRegex(segments, r"GNU_STACK .* RW ")
        self.assertIn("__stack_chk_fail", read_elf("--dyn-syms"))

    def test_it_loads_no_library_from_the_working_directory(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "libsqlite3.so.0").write_text("not a library")
            done = subprocess.run([Path(EXECUTABLE).resolve(), "--version"], cwd=folder,
                                  capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    main()
