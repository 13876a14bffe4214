#!/usr/bin/env python3
"""What the scripts derive from the API's description is current, and leaves out no rule."""

from __future__ import annotations

import subprocess
import sys
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
# Translates a document with one operation, whose body has the member that the argument describes.
TRANSLATE = """
import json, sys, api_requests
schema = {"type": "object", "properties": {"size": json.loads(sys.argv[1])}}
body = {"content": {"application/json": {"schema": schema}}}
print(api_requests.Tables({"paths": {"/hats": {"post": {"requestBody": body}}}}).source())
"""


def run_python(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([sys.executable, "-B", *arguments], cwd=SCRIPTS, capture_output=True,
                          text=True, check=False)


class Generators(unittest.TestCase):
    def test_the_constants_of_the_server_and_the_page_are_current(self) -> None:
        ended = run_python("api_limits.py", "--check")
        self.assertEqual(ended.returncode, 0, ended.stderr)

    def test_a_known_keyword_is_translated(self) -> None:
        ended = run_python("-c", TRANSLATE, '{"type": "integer", "maximum": 7}')
        self.assertIn(".maximum = 7.0", ended.stdout, ended.stderr)

    def test_a_rule_that_the_checker_lacks_stops_the_build(self) -> None:
        for schema, reason in (
                ('{"type": "integer", "multipleOf": 2}', "multipleOf"),
                ('{"type": "integer", "maxLength": 2}', "maxLength"),
                ('{"allOf": [{"type": "integer"}]}', "allOf"),
                ('{"type": "string", "minLength": 2}', "minLength"),
                ('{"type": "string", "pattern": "^\\\\d$", "x-expected": "a digit"}', "POSIX"),
                ('{"type": "string", "pattern": "^a"}', "x-expected"),
                ('{"enum": [1, 3]}', "gaps"),
                ('{"type": "object", "additionalProperties": {"type": "string"}}', "a schema"),
                ('{"anyOf": [{"type": "number", "maximum": 1}, {"type": "number", "minimum": 5}]}',
                 "two variants")):
            with self.subTest(schema):
                ended = run_python("-c", TRANSLATE, schema)
                self.assertEqual(ended.returncode, 1)
                self.assertRegex(ended.stderr, f"POST /hats: size: .*{reason}")


if __name__ == "__main__":
    unittest.main()
