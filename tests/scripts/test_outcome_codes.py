#!/usr/bin/env python3
"""Each outcome of a command is asserted by a test."""

from __future__ import annotations

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COMMENT = re.compile(r"//.*")
ASSERTION = re.compile(r"\b(?:CHECK|REQUIRE)\w*\([^;]*;")


def declared_codes(table: str) -> set[str]:
    return set(re.findall(r"^GAVEL_OUTCOME\((\w+),", table, re.M))


def asserted_codes(source: str) -> set[str]:
    assertions = " ".join(ASSERTION.findall(COMMENT.sub("", source)))
    return set(re.findall(r"OutcomeCode::(\w+)", assertions))


class OutcomeCodes(unittest.TestCase):
    def test_each_code_is_asserted_by_a_unit_test(self) -> None:
        table = ROOT / "services/auction/book/outcome.def"
        untested = declared_codes(table.read_text(encoding="utf-8"))
        self.assertIn("too_low", untested)
        for source in (ROOT / "tests").glob("*/**/*_test.cpp"):
            untested -= asserted_codes(source.read_text(encoding="utf-8"))
        self.assertEqual(sorted(untested), [])

    def test_a_code_in_a_comment_or_outside_an_assertion_does_not_count(self) -> None:
        source = """// CHECK(code == OutcomeCode::stale);
            const auto code = OutcomeCode::sealed;
            CHECK(book.apply(bid) ==
                  OutcomeCode::too_low);"""
        self.assertEqual(asserted_codes(source), {"too_low"})


if __name__ == "__main__":
    unittest.main()
