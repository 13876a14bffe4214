#!/usr/bin/env python3
"""Every test file runs in a tier, and the documents list all campaigns and test files."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(os.environ.get("GAVEL_BUILD") or ROOT / "build/release")
TABLE = (ROOT / "tests/tiers/tiers.txt").read_text()


def test_files(folder):
    return sorted(path for pattern in ("test_*.py", "*_test.py", "*.test.mjs")
                  for path in folder.rglob(pattern)
                  if not {"node_modules", "harness"} & set(path.relative_to(ROOT).parts))


def listed_tests(*options):
    # In the build folder itself, a second ctest would replace the log of the running one.
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "CTestTestfile.cmake").write_text(f'subdirs("{BUILD}")')
        listed = subprocess.check_output(["ctest", "--show-only=json-v1", *options], cwd=folder)
    return [test | {one["name"]: one["value"] for one in test["properties"]}
            for test in json.loads(listed)["tests"]]


class Tiers(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.tests = listed_tests("-C", "all")

    def test_a_plain_ctest_runs_the_basic_tier_or_says_what_it_leaves_out(self):
        plain = {test["name"] for test in listed_tests()}
        basic = {test["name"] for test in self.tests if "basic" in test["LABELS"]}
        self.assertEqual(plain - basic, set())
        warned = "left_out.cmake" in (BUILD / "tests/CTestTestfile.cmake").read_text()
        self.assertEqual(plain != basic, warned)

    def test_each_test_is_in_exactly_one_tier(self):
        self.assertEqual([test["name"] for test in self.tests
                          if len({"basic", "full", "campaign"} & set(test.get("LABELS", []))) != 1],
                         [], "add these to tests/tiers/tiers.txt")

    def test_the_table_lists_each_test_once_and_nothing_else(self):
        self.assertCountEqual(re.findall(r"^\w+(?= )", TABLE, re.MULTILINE),
                              [test["name"] for test in self.tests])

    def test_each_test_file_belongs_to_a_test(self):
        run = {Path(test["WORKING_DIRECTORY"], argument).resolve()
               for test in self.tests for argument in test.get("command", [])}
        self.assertEqual([path for path in test_files(ROOT / "tests") if path not in run], [])

    def test_the_basic_tier_needs_only_the_programs_that_are_built_for_it(self):
        if not (BUILD / "build.ninja").exists():
            return  # scripts/test uses Ninja
        commands = subprocess.check_output(
            ["ninja", "-C", BUILD, "-t", "commands", "basic_programs", "unit_tests"], text=True)
        built = set(re.findall(r" -o (\S+)", commands))
        needed = {path for test in self.tests if "basic" in test["LABELS"]
                  for word in test.get("command", []) + test.get("ENVIRONMENT", [])
                  for path in re.findall(re.escape(f"{BUILD}/") + "(.+)", word)}
        self.assertIn("gavel", needed)
        self.assertEqual(needed - built, set(), "add these to basic_programs")

    def test_ci_opens_one_folder_of_each_release_and_the_newest_cluster_and_backup(self):
        releases = sorted(([int(part) for part in path.parent.name.split(".")]
                           for path in ROOT.glob("tests/releases/*/machine.tar.xz")))
        names = [f"releases_{major}_{minor}" for major, minor in releases]
        self.assertCountEqual(
            [test["name"] for test in self.tests
             if re.match(r"releases_\d", test["name"]) and "formats" not in test["LABELS"]],
            [f"{name}_machine" for name in names] + [f"{names[-1]}_cluster", f"{names[-1]}_backup"])

    def test_the_manual_says_when_to_run_each_campaign(self):
        manual = (ROOT / "docs/contributors/development.md").read_text()
        section = manual.split("### Campaigns\n")[1].split("\n#")[0]
        self.assertCountEqual(re.findall(r"^\| `(\w+)` \|", section, re.MULTILINE),
                              re.findall(r"^\[campaign (\w+)\]", TABLE, re.MULTILINE))

    def test_the_maps_name_each_system_and_browser_test(self):
        for folder in (ROOT / "tests/system", ROOT / "tests/browser"):
            named = re.findall(r"`(test_\w+\.py|\w+\.test\.mjs)`",
                               (folder / "README.md").read_text())
            self.assertEqual(set(named), {path.name for path in test_files(folder)})


if __name__ == "__main__":
    unittest.main()
