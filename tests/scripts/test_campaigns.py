#!/usr/bin/env python3
"""`.ci/run campaigns` chooses the campaigns from the changed paths."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TIERS = "tests/tiers/tiers.txt"
TABLE = """[basic]
quick 1

[campaign logs]
paths: log :!log/list.txt
paths: tests/log_*.py
slow 100

[campaign logs_again]
paths: other

[campaign pages]
# A comment.
paths: page
"""
# Stands for scripts/test.
RUNNER = """#!/bin/sh
echo "$2" >>build/ran
test "$2" != pages
"""


class Paths(unittest.TestCase):
    def test_each_path_of_a_campaign_exists(self):
        paths = " ".join(re.findall(r"^paths:(.*)", (ROOT / TIERS).read_text(), re.MULTILINE))
        self.assertIn("consensus", paths.split())
        self.assertEqual([path for path in paths.split()
                          if not any(ROOT.glob(path.removeprefix(":!")))], [])


class Choice(unittest.TestCase):
    def setUp(self):
        self.tree = Path(tempfile.mkdtemp(prefix="gavel-test-campaigns-"))
        self.addCleanup(shutil.rmtree, self.tree)
        for name in ("log/node.cpp", "log/list.txt", "page/app.js", "tests/log_a.py"):
            self.write(name, f"the file {name}\n")
        self.write(TIERS, TABLE)
        self.write(".gitignore", "build\n*.pyc\n")
        self.write("scripts/test", RUNNER).chmod(0o755)
        for name in (".ci/run", "scripts/common.bash", "scripts/test_results.py"):
            shutil.copy(ROOT / name, self.write(name, ""))
        self.git("init")
        self.commit()

    def write(self, name, text="changed\n"):
        path = self.tree / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org",
                        *arguments], cwd=self.tree, capture_output=True, check=True)

    def commit(self):
        self.git("add", "--all")
        self.git("commit", "--no-gpg-sign", "--message", "A change")

    def campaigns(self, *arguments):
        return subprocess.run(
            ["../.ci/run", "campaigns", *arguments], cwd=self.tree / "scripts",
            capture_output=True, text=True, check=False)

    def listed(self, *arguments):
        done = self.campaigns("--list", *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertFalse((self.tree / "build").exists())
        return done.stdout.splitlines()

    def test_without_a_commit_all_campaigns_are_listed(self):
        self.assertEqual(self.listed(), ["logs", "logs_again", "pages"])

    def test_committed_uncommitted_and_new_files_count(self):
        self.write("page/app.js")
        self.assertEqual(self.listed("--since", "HEAD"), ["pages"])
        self.commit()
        self.assertEqual(self.listed("--since", "HEAD"), [])
        self.write("tests/log_b.py")
        self.assertEqual(self.listed("--since", "HEAD"), ["logs"])
        self.assertEqual(self.listed("--since", "HEAD~"), ["logs", "pages"])
        self.assertEqual(self.listed("pages", "--since", "HEAD~"), ["pages"])

    def test_a_moved_file_counts_at_both_places(self):
        self.git("mv", "tests/log_a.py", "page")
        self.assertEqual(self.listed("--since", "HEAD"), ["logs", "pages"])

    def test_documents_and_ignored_or_excluded_files_do_not_count(self):
        for name in ("log/README.md", "log/node.pyc", "log/list.txt", "logger/main.cpp"):
            self.write(name)
        self.assertEqual(self.listed("--since", "HEAD"), [])

    def test_a_campaign_without_paths_runs_after_any_change(self):
        self.write(TIERS, TABLE + "[campaign anything]\n")
        self.assertEqual(self.listed("--since", "HEAD"), ["anything"])

    def test_only_the_chosen_campaigns_run_and_a_failed_one_fails_the_run(self):
        self.assertEqual(self.campaigns("--since", "HEAD").returncode, 0)
        self.assertFalse((self.tree / "build/ci").exists())
        self.write("log/node.cpp")
        passed = self.campaigns("--since", "HEAD")
        self.assertEqual(passed.returncode, 0, passed.stdout + passed.stderr)
        self.assertRegex(passed.stdout, r"\nlogs +\d+\.\d +30 +passed\n")
        self.write("page/app.js")
        self.assertNotEqual(self.campaigns("--since", "HEAD").returncode, 0)
        self.assertEqual((self.tree / "build/ran").read_text().split(), ["logs", "logs", "pages"])

    def test_wrong_arguments_are_refused_with_the_reason(self):
        for arguments, reason in ((["--since"], "--since needs a commit"),
                                  (["--since", "absent"], "this clone has no commit absent"),
                                  (["--since", "--list"], "this clone has no commit --list"),
                                  (["--lsit"], "unknown option --lsit"),
                                  (["absent"], "there is no campaign absent")):
            done = self.campaigns(*arguments)
            self.assertEqual((done.returncode, done.stdout), (2, ""))
            self.assertIn(reason, done.stderr)


if __name__ == "__main__":
    unittest.main()
