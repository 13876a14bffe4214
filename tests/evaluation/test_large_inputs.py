#!/usr/bin/env python3
"""large_inputs.py reaches the fields of an operation, and its exit status follows its limit."""

import csv
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
GAVEL = os.environ.get("GAVEL_BIN", str(ROOT / "build/release/gavel"))


def run(only: str, limit_ms: str, *options: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, ROOT / "evaluation/large_inputs.py", GAVEL, "--only", only, "--limit-ms",
         limit_ms, "--suspects=1", "--repeats=1", *options],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


class LargeInputs(unittest.TestCase):
    def test_nested_fields_and_parameters_get_values_within_the_limits_of_http(self) -> None:
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as file:
            done = run("/guests$", "inf", "--csv", file.name)
            statuses = {row["input"]: row["status"] for row in csv.DictReader(file)}
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertEqual(statuses["guests.*.table: marks"], "400")
        self.assertEqual(statuses["query paddle: marks"], "200")
        self.assertFalse({"413", "414", "431"} & set(statuses.values()))

    def test_a_result_above_the_limit_fails(self) -> None:
        done = run("GET /api/codes", "0")
        self.assertEqual(done.returncode, 1, done.stdout)
        self.assertIn("limit: 0 ms", done.stdout)


if __name__ == "__main__":
    unittest.main()
