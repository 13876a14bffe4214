#!/usr/bin/env python3
"""scripts/lint finds faults in the texts, in a copy of the tree's dashboard and mails."""

import json
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from test_lint import ROOT, has_linters
from test_page_types import copy_page

GUESTS = "frontend/static/texts"
MAILS = "services/contract/texts"

# A file, a key, its message, and a pattern of the fault.
FAULTY = (
    (f"{GUESTS}/pl.json", "lot.numbr", "Nr {id}", "unknown key"),
    (f"{GUESTS}/pl.json", "lot.number", "Nr {numer}", "arguments are numer, but id in English"),
    (f"{GUESTS}/pl.json", "lot.donor", "d'{name}", "a brace is not part of an argument"),
    (f"{GUESTS}/pl.json", "lot.value", "{amount, number}", "only plain arguments"),
    (f"{GUESTS}/pl.json", "lot.estimate", "{range, plural, other {#}}", "cannot choose a plural"),
    (f"{GUESTS}/pl.json", "list.newLots", "{count, plural, one {#}}", "MISSING_OTHER_CLAUSE"),
    (f"{GUESTS}/pl.json", "lot.bids", "{count, plural, um {#} other {#}}", "um is not a plural"),
    (f"{MAILS}/pl.json", "lot.won", "{name}", "arguments are name, but name, price in English"),
    (f"{GUESTS}/staff/en.json", "desk.spare", "Spare", "unused key"),
    (f"{MAILS}/en.json", "lot.spare", "Spare", "unused key"),
)
VALID = (
    (f"{GUESTS}/pl.json", "list.bidCount", "{count, plural, few {# oferty} other {# ofert}}"),
    (f"{GUESTS}/pl.json", "lot.image", ""),
    (f"{GUESTS}/pl.json", "shell.languageName", "Polski"),
)
# A file, its bytes, and a pattern of the fault.
FILES = (
    (f"{GUESTS}/fr.json", b'{"lot": {"open": "Ouvert\xe9"}}', ".* saved as UTF-8"),
    (f"{GUESTS}/it.json", b'{\n"lot": {},\n}', "invalid JSON near line 3"),
    (f"{GUESTS}/nl.json", b"\xef\xbb\xbf{}", "shell.languageName is missing"),
)
# A file, a line that is added to it, and a pattern of the fault.
USES = (
    ("frontend/static/app.js", "texts.lot.mising;", "unknown key lot.mising"),
    ("frontend/static/app.js", "texts.desk.title;", "desk.title needs staff_texts.js"),
    ("frontend/static/app.js", "texts.lot.number(7);", "lot.number gets none, but .* are id"),
    ("services/accounts/mails/mails.cpp", 'head.say("lot.wun");', "unknown key lot.wun"),
)


class Texts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        with tempfile.TemporaryDirectory(prefix="gavel-test-texts-") as folder:
            tree = Path(folder)
            copy_page(tree)
            for copied in (MAILS, "services/accounts"):
                shutil.copytree(ROOT / copied, tree / copied)
            for path, key, message, *_ in FAULTY + VALID:
                file = tree / path
                sections = json.loads(file.read_text()) if file.exists() else {}
                section, name = key.split(".")
                sections.setdefault(section, {})[name] = message
                file.write_text(json.dumps(sections))
            for path, content, _ in FILES:
                (tree / path).write_bytes(content)
            for path, line, _ in USES:
                (tree / path).write_text((tree / path).read_text() + line + "\n")
            cls.lint = subprocess.run(["scripts/lint", "--fast", f"{GUESTS}/pl.json"], cwd=tree,
                                      capture_output=True, text=True, check=False)

    def test_a_faulty_message_is_reported_with_its_file_and_key(self):
        self.assertIn("lint: failed: texts", self.lint.stderr)
        for path, key, _, fault in FAULTY:
            with self.subTest(key):
                self.assertRegex(self.lint.stdout, f"{path}: {key}: error: .*{fault}")

    def test_a_faulty_file_and_a_wrong_use_in_the_code_are_reported(self):
        for path, line, fault in FILES + USES:
            with self.subTest(line):
                self.assertRegex(self.lint.stdout, f"{path}.*: error: {fault}")

    def test_an_incomplete_translation_has_no_other_fault(self):
        self.assertEqual(self.lint.stdout.count("error:"), len(FAULTY + FILES + USES),
                         self.lint.stdout)


if __name__ == "__main__":
    if not has_linters():
        print("skipped: the linters are not installed; scripts/lint installs them")
        sys.exit(77)
    unittest.main()
