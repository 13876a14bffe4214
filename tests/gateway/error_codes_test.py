#!/usr/bin/env python3
"""The description of the API lists exactly the error codes that the services use."""

from __future__ import annotations

import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
JOIN_DOCUMENT = ROOT / "scripts/api_document.py"

# The general code of each status, and where a code stands beside a status, in the header or in a
# constant.
GENERAL = re.compile(r'(?:case \d{3}|default): return "([a-z_]+)";')
SPECIFIC = re.compile(r'\b[45]\d\d,\s*"([a-z_]+)"|(?:\berror_header,|_code =)\s*"([a-z_]+)"')


def used_codes() -> set[str]:
    codes = set(GENERAL.findall((ROOT / "common/http/response.cpp").read_text()))
    for folder in ("common", "consensus", "frontend", "services"):
        for source in (ROOT / folder).rglob("*"):
            if source.suffix not in (".cpp", ".def", ".h"):
                continue
            text = re.sub(r"//[^\n]*", "", source.read_text())
            codes |= {first or second for first, second in SPECIFIC.findall(text)}
    return codes


class ErrorCodes(unittest.TestCase):
    def test_the_description_lists_each_code_with_its_meaning(self) -> None:
        document = json.loads(subprocess.check_output([sys.executable, JOIN_DOCUMENT]))
        listed = document["components"]["schemas"]["ErrorCode"]["oneOf"]
        self.assertTrue(all(code["description"] for code in listed))
        self.assertEqual({code["const"] for code in listed}, used_codes())


if __name__ == "__main__":
    unittest.main()
