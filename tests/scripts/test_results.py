#!/usr/bin/env python3
"""Skipped tests are listed and fail CI, and a warning fails CI also when it comes from a cache."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ROOT / "scripts/test_results.py"


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, check=False)


class Results(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="gavel-test-results-")
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.tests = self.folder / "CTestTestfile.cmake"

    def results_of(self, **scripts):
        self.tests.write_text("".join(
            f"add_test({name} sh -c [=[{script}]=])\n"
            f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n"
            for name, script in scripts.items()) + "add_test(absent ./absent)\n")
        file = self.folder / "results.xml"
        run("ctest", "--test-dir", self.folder, "--output-junit", file)
        return file

    def test_a_skipped_test_is_listed_with_its_reason_and_fails_only_ci(self):
        for script in ("echo 'skipped: no database'; echo more; exit 77",
                       "echo 'a ... skipped no database'; echo 'OK (skipped=1)'",
                       "echo '﹣ a (0.1ms) # no database'; echo 'ℹ skipped 1'"):
            with self.subTest(script):
                file = self.results_of(good="echo 'ℹ skipped 0'", storage=script)
                listed = run(RESULTS, "skipped", file)
                self.assertEqual(listed.returncode, 0)
                self.assertEqual(listed.stdout.splitlines()[2:], ["  storage", "      no database"])
                self.assertEqual(run(RESULTS, "skipped", "--fail", file).returncode, 1)

    def test_ci_may_skip_the_compose_test(self):
        listed = run(RESULTS, "skipped", "--fail", self.results_of(compose="exit 77"))
        self.assertEqual(listed.returncode, 0)
        self.assertIn("compose", listed.stdout)

    def test_the_verdict_counts_the_results_and_has_a_command_for_each_failure(self):
        file = self.results_of(good="true", lacking="exit 77", partly="echo 'OK (skipped=1)'",
                               bad="false", seeded="echo 'replay with GAVEL_TEST_SEED=7'; false")
        verdict = run(RESULTS, "verdict", file, "scripts/test", "--quick", "--only")
        self.assertEqual(verdict.returncode, 1)
        self.assertEqual(verdict.stdout.splitlines()[2:], [
            "1 passed, 3 failed, 2 skipped", "To repeat a failure:",
            "  scripts/test --quick --only bad",
            "  GAVEL_TEST_SEED=7 scripts/test --quick --only seeded",
            "  scripts/test --quick --only absent"])

    def test_the_verdict_counts_the_cases_of_each_framework(self):
        file = self.results_of(cpp="echo '[doctest] test cases:  2000 | 2000 passed'",
                               python="echo 'Ran 300 tests in 1.0s'", node="echo 'ℹ tests 40'",
                               simulator="true", lacking="exit 77")
        self.assertIn("Test files and programs: 6. Cases in them: 2,342.",
                      run(RESULTS, "verdict", file).stdout)

    def test_the_ten_slowest_tests_are_listed_with_the_slowest_first(self):
        file = self.folder / "results.xml"
        file.write_text("<testsuite>%s</testsuite>" % "".join(
            f'<testcase name="t{time}" time="{time}" status="run"/>' for time in range(12)))
        self.assertEqual(re.findall(r"(\d+) s  t\1", run(RESULTS, "slowest", file).stdout),
                         [str(time) for time in range(11, 1, -1)])

    def test_the_summary_repeats_each_result(self):
        file = self.results_of(good="true", bad="false", lacking="exit 77")
        self.tests.write_text(run(RESULTS, "replay", file).stdout)
        summary = run("ctest", "--test-dir", self.folder)
        self.assertNotEqual(summary.returncode, 0)
        self.assertEqual(dict(re.findall(r": (\w+) \.+[ *]+(\w+)", summary.stdout)),
                         {"good": "Passed", "bad": "Failed", "lacking": "Skipped",
                          "absent": "Failed"})

    def budgets(self, stages, total, *campaigns):
        (self.folder / "stages.tsv").write_text(stages)
        printed = run(RESULTS, "budgets", "--total", str(total), self.folder, *campaigns)
        self.assertEqual(printed.returncode, 0, printed.stderr)
        return [" ".join(line.split()) for line in printed.stdout.splitlines()[1:]]

    def test_each_group_has_its_share_of_the_time_and_an_exceeded_budget_is_no_failure(self):
        durations = {"browser_a": 1800, "browser_b": 1800, "system_a": 1440, "releases_a": 720,
                     "raft_seed_7": 360, "server_simulation": 360, "raft_test": 720}
        (self.folder / "tests.xml").write_text('<testsuite time="1200">%s</testsuite>' % "".join(
            f'<testcase name="{name}" time="{time}" status="run"/>'
            for name, time in durations.items()))
        self.assertEqual(
            self.budgets("lint\t300\t0\npackages\t6\t0\ntests\t1230\t8\n", 2160),
            ["lint 5.0 4 passed over budget", "packages 0.1 passed", "tests 20.5 25 FAILED (8)",
             "build 0.5 1", "browser 10.0 8 over budget", "system 4.0 11",
             "releases 2.0 1 over budget", "simulations 2.0 2", "unit and scripts 2.0 2",
             "total 36.0 35 over budget"])

    def test_a_stage_that_failed_to_build_has_no_groups(self):
        self.assertEqual(self.budgets("tests\t60\t1\n", 60),
                         ["tests 1.0 25 FAILED (1)", "total 1.0 35"])

    def test_each_campaign_has_a_budget_and_their_sum_has_none(self):
        self.assertEqual(self.budgets("seeds\t2400\t0\n", 2400, "seeds"),
                         ["seeds 40.0 30 passed over budget", "total 40.0"])

    def test_a_warning_fails_although_the_compiler_succeeds(self):
        for script, status in (("true", 0), ("exit 3", 3), ("echo 'note: an ABI' >&2", 0),
                               ("echo 'warning: unused [-Wunused]' >&2", 1)):
            done = run(ROOT / ".ci/fail_on_warning", "sh", "-c", script)
            self.assertEqual(done.returncode, status, script)


if __name__ == "__main__":
    unittest.main()
