#!/usr/bin/env python3
"""The exit status of response_times.py says whether all goals were reached."""

import contextlib
import io
import sys
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "evaluation"))
import response_times  # noqa: E402


def measure(*scripts):
    groups = {"sample": [["sh", "-c", script] for script in scripts]}
    with (mock.patch.object(response_times, "GROUPS", groups),
          mock.patch.object(sys, "argv", ["response_times.py", "--gavel", sys.executable]),
          contextlib.redirect_stdout(io.StringIO()) as output,
          contextlib.redirect_stderr(output)):
        return response_times.main(), output.getvalue()


def figure(name, value):
    return f"echo 'figure: {name} | {value} | 100 | ms';"


class ExitStatus(unittest.TestCase):
    def test_a_figure_at_its_goal_passes(self):
        status, output = measure(figure("pause", 100))
        self.assertEqual(status, 0, output)
        self.assertNotIn("missed", output)

    def test_a_missed_goal_fails_and_later_figures_are_still_measured(self):
        status, output = measure(figure("pause", 101) + figure("pause", 1), figure("later", 1))
        self.assertEqual(status, 1, output)
        self.assertRegex(output, r"pause +101.0 +100 ms  missed\nlater")

    def test_a_missed_goal_fails_although_another_case_was_skipped(self):
        self.assertEqual(measure(figure("pause", 101) + "exit 77")[0], 1)

    def test_a_failed_scenario_fails(self):
        self.assertEqual(measure(figure("pause", 1) + "exit 1")[0], 1)


if __name__ == "__main__":
    unittest.main()
