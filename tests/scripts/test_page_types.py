#!/usr/bin/env python3
"""scripts/lint finds mistakes that are planted in a copy of the dashboard."""

import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from test_lint import EXEMPT, NODE_MODULES, ROOT, has_linters

API = "services/contract/api"
PANEL = "frontend/static/views/staff/checkout/bill/party_panel.js"
FEES = "frontend/static/state/fees.js"
BUTTON = "frontend/static/parts/button.js"

# A file, a text in it, its replacement, and a pattern of the message.
MISSPELLINGS = (
    (PANEL, "paper.balance", "paper.balanse", "party_panel.js.*'balanse' does not exist"),
    (PANEL, "summaryOf(listed)", "summaryOf(listed.totl)", "party_panel.js.*'totl' does not exist"),
    (PANEL, "checkout.undo", "checkout.und", "party_panel.js.*'und' does not exist"),
    (PANEL, "this.#model = model;", "this.#model = model; model.identty.listen(() => {});",
     "party_panel.js.*'identty' does not exist"),
    (PANEL, "submit.focus()", "submit.fokus()", "party_panel.js.*'fokus' does not exist"),
)
RENAMED = (
    (f"{API}/sales.json", '"premium_tax_percent"', '"tax"',
     "fees.js.*'premium_tax_percent' does not exist"),
    ("frontend/static/parts/element.js", "setText", "putText", "element.js has no setText"),
    ("frontend/static/state/store.js", "clear()", "empty()", "store.js has no Store.clear"),
)
UNTYPED = (
    (BUTTON, "{string}", "{any}", r"button.js\(\d\).*'any'"),
    (BUTTON, "type: 'button'", "type: JSON.parse('{}').type", r"button.js\(\d\d\).*'any'"),
)


def copy_page(tree):
    for folder in ("scripts", "frontend", API):
        shutil.copytree(ROOT / folder, tree / folder,
                        ignore=shutil.ignore_patterns("node_modules", "__pycache__"))
    (tree / NODE_MODULES).symlink_to(ROOT / NODE_MODULES)
    title, *exempt = (ROOT / EXEMPT).read_text().splitlines()
    copied = [path for path in exempt if (tree / path).exists()]
    (tree / EXEMPT).write_text("\n".join([title, *copied]) + "\n")
    subprocess.run(["git", "init"], cwd=tree, capture_output=True, check=True)


class PageTypes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        with tempfile.TemporaryDirectory(prefix="gavel-test-page-types-") as folder:
            tree = Path(folder)
            copy_page(tree)
            for path, right, wrong, _ in MISSPELLINGS + RENAMED + UNTYPED:
                text = (tree / path).read_text()
                assert right in text, f"{path} has no {right}"
                (tree / path).write_text(text.replace(right, wrong))
            cls.lint = subprocess.run(["scripts/lint", "--fast", PANEL, FEES, BUTTON], cwd=tree,
                                      capture_output=True, text=True, check=False)

    def assert_found(self, planted):
        self.assertEqual(self.lint.returncode, 1)
        self.assertIn("lint: failed: tsc", self.lint.stderr)
        for _, _, wrong, message in planted:
            with self.subTest(wrong):
                self.assertRegex(self.lint.stdout, message)

    def test_each_misspelling_fails(self):
        self.assert_found(MISSPELLINGS)

    def test_declarations_follow_the_api_and_the_modules(self):
        self.assert_found(RENAMED)

    def test_a_value_without_a_type_fails(self):
        self.assert_found(UNTYPED)


if __name__ == "__main__":
    if not has_linters():
        print("skipped: the linters are not installed; scripts/lint installs them")
        sys.exit(77)
    unittest.main()
