#!/usr/bin/env python3
"""An operation whose `x-route` is incomplete stops the build (scripts/api_routes.py)."""

import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))

import api_document  # noqa: E402
import api_routes  # noqa: E402


class Declarations(unittest.TestCase):
    def setUp(self):
        self.document = api_document.joined()
        self.route = self.document["paths"]["/api/sales"]["post"]["x-route"]

    def assert_stops_build(self, reason):
        with self.assertRaisesRegex(SystemExit, f"x-route of POST /api/sales: {reason}"):
            api_routes.source(self.document)

    def test_no_decision_has_a_default(self):
        for name in ("callers", "checked_by", "service", "limit", "audit"):
            with self.subTest(name):
                value = self.route.pop(name)
                self.assert_stops_build(name)
                self.route[name] = value

    def test_a_misspelt_member_is_refused(self):
        self.route["audits"] = ["name"]
        self.assert_stops_build("audits is not a known member")

    def test_callers_agree_with_the_security_that_clients_read(self):
        self.route["callers"] = "anybody"
        self.assert_stops_build("callers and the operation's security disagree")

    def test_an_operation_can_share_the_audited_fields_of_another(self):
        self.route["audited"] = ["zebra"]
        self.assertEqual(api_routes.source(self.document).count('"zebra"'), 2)
        self.route["audited"] = "noOperation"
        self.assert_stops_build("audited refers to noOperation")


if __name__ == "__main__":
    unittest.main()
