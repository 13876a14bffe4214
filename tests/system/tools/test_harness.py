#!/usr/bin/env python3
"""The harness reports skipped tests and the faults of servers, and finds PostgreSQL."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness.postgres import newest_programs
from harness.program import main

PROGRAM = """
import unittest
from harness.program import extended, main

class Mixed(unittest.TestCase):
    def test_plain(self): print("plain")
    @extended
    def test_marked(self): print("marked")

@extended
class Marked(unittest.TestCase):
    def test_plain(self): print("class")

class Cases(unittest.TestCase):
    def test_passes(self): pass
    def test_fails(self): self.fail()
    def test_skips(self): self.skipTest("no teapot")
    def test_skips_a_part(self):
        with self.subTest("part"): self.skipTest("no teapot")

class Unprepared(unittest.TestCase):
    @classmethod
    def setUpClass(cls): raise unittest.SkipTest("no teapot")
    def test_passes(self): pass

main()
"""


# Its cases cause the faults in a real server, so a reworded line of the log is noticed.
FAULTY_PROGRAM = """
import smtplib, sqlite3, unittest
from urllib.parse import urlsplit
from harness import shapes
from harness.gavel_process import OPERATOR, Platform, free_port
from harness.machines import MachinesTest
from harness.program import main
from harness.waiting import wait_for

class Cases(MachinesTest):
    def wait_line(self, gavel, text):
        wait_for(lambda: text in gavel.one.log(), 20, text)

    def test_healthy(self):
        gavel = self.machine()
        gavel.restart()
        self.guest(gavel, "ann@example.org")

    def test_damaged_file(self, **settings):
        gavel = self.machine(settings)
        gavel.stop()
        with sqlite3.connect(gavel.data_dir / "history.db") as database:
            database.execute("CREATE TRIGGER broken BEFORE INSERT ON posted_events "
                             "BEGIN SELECT raise(FAIL, 'broken'); END")
        gavel.start()
        gavel.call("POST", "/events", {"auction_id": "1", "event_type": "note", "payload": ""},
                   OPERATOR, "history_service")
        self.wait_line(gavel, "-> 500")
        gavel.restart()
        gavel.remove_files()

    def test_damaged_file_with_json(self):
        self.test_damaged_file(LOG_FORMAT="json")

    def test_refused_mail(self):
        self.server.set_rules(unknown=["ann@example.org"])
        self.machine().call("POST", "/api/mails/test", {"email": "ann@example.org"}, OPERATOR)

    def test_absent_webhook(self):
        gavel = self.machine()
        gavel.call("POST", "/api/webhooks", {"url": f"http://127.0.0.1:{free_port()}/"}, OPERATOR)
        self.act(gavel, self.lot(gavel, "Vase", self.guest(gavel, "ann@example.org")), "close")
        self.wait_line(gavel, "to webhook")

    def test_repeated_mail(self):
        with smtplib.SMTP("127.0.0.1", urlsplit(self.server.url).port, "localhost") as client:
            for _ in range(2):
                client.sendmail("a@example.org", "b@example.org", "Message-ID: <1@example.org>")

    def test_undescribed_member(self):
        del shapes._api()._closed["components"]["schemas"]["Auction"]["properties"]["description"]
        gavel = self.machine()
        for name in ("Lamp", "Vase"):
            gavel.create(name, headers=OPERATOR)

    def test_undeclared_status(self):
        del shapes._api().operations["GET", "/api/auctions/{auction_id}"]["responses"]["404"]
        self.machine().call("GET", "/api/auctions/999")

    def test_allowed(self):
        self.allow_fault("refuses a mail: 550", "the mailbox does not exist")
        self.test_refused_mail()

    def test_other_fault_allowed(self):
        self.allow_fault("refuses a mail: 552", "the mailbox is full")
        self.test_refused_mail()

class Unchecked(unittest.TestCase):
    def test_server(self):
        gavel = Platform().start()
        gavel.stop()
        gavel.remove_files()

main()
"""

FAULTY_SCRIPT = """
import { Faults } from '../../browser/servers/faults.mjs';
const faults = new Faults();
faults.allow(/logged error: .*the disk is full/, 'the test fills it');
faults.read(process.argv[1]);
"""


def run(*cases, program=PROGRAM, **variables):
    with tempfile.TemporaryDirectory() as folder:  # a failed case keeps its files
        return subprocess.run([sys.executable, "-c", program, *cases], cwd=Path(__file__).parent,
                              env={**os.environ, "TMPDIR": folder, **variables},
                              capture_output=True, text=True, check=False)


class Faults(unittest.TestCase):
    def assert_ends(self, case: str, status: int, *patterns: str) -> None:
        ended = run(case, program=FAULTY_PROGRAM)
        self.assertEqual(ended.returncode, status, ended.stderr)
        for pattern in patterns:
            self.assertRegex(ended.stderr, pattern)

    def test_a_healthy_server_passes(self):
        self.assert_ends("Cases.test_healthy", 0)

    def test_an_error_and_a_500_fail_after_a_restart_in_both_formats(self):
        for case in ("Cases.test_damaged_file", "Cases.test_damaged_file_with_json"):
            self.assert_ends(case, 1, "logged error: .*broken", "status 500: .*POST /events")

    def test_a_failed_delivery_fails(self):
        self.assert_ends("Cases.test_refused_mail", 1, "failed delivery: .*550")
        self.assert_ends("Cases.test_absent_webhook", 1, "failed delivery: .*to webhook")

    def test_a_repeated_mail_fails(self):
        self.assert_ends("Cases.test_repeated_mail", 1, "repeated mail: .*<1@example.org>")

    def test_a_response_with_an_undescribed_member_fails_once(self):
        self.assert_ends("Cases.test_undescribed_member", 1, "1 faults",
                         r"response: POST /api/auctions 201: \$.auction: .*'description'")

    def test_a_refusal_that_its_operation_does_not_declare_fails(self):
        self.assert_ends("Cases.test_undeclared_status", 1, "1 faults",
                         "404: .*does not declare this status")

    def test_only_a_matching_exception_allows_a_fault(self):
        self.assert_ends("Cases.test_allowed", 0)
        self.assert_ends("Cases.test_other_fault_allowed", 1, "failed delivery: .*550")

    def test_a_server_outside_a_checked_test_fails(self):
        self.assert_ends("Unchecked", 1, "must derive from CheckedTest")

    def test_the_check_of_the_browser_tests_fails_their_file(self):
        if not shutil.which("node"):
            self.skipTest("it needs node")
        for line, status in (("error [gavel] the queue is full", 1),
                             ("error [gavel] the disk is full", 0),
                             ("warning [gateway] request 1 GET /api/me -> 500 in 9 us", 1),
                             ("warning [gateway] request 1 GET /api/me -> 503 in 9 us", 0)):
            ended = subprocess.run(
                ["node", "--input-type=module", "--eval", FAULTY_SCRIPT,
                 f"2030-01-01T00:00:00.000Z {line}"],
                cwd=Path(__file__).parent, capture_output=True, text=True, check=False)
            self.assertEqual(ended.returncode, status, line + ended.stderr)


class Harness(unittest.TestCase):
    def test_a_program_passes_only_if_all_of_its_cases_ran(self):
        self.assertEqual(run("Cases.test_passes").returncode, 0)
        for skipping in ("Cases.test_skips", "Cases.test_skips_a_part", "Unprepared"):
            with self.subTest(skipping):
                ended = run("Cases.test_passes", skipping)
                self.assertEqual(ended.returncode, 77)
                self.assertRegex(ended.stdout, "skipped: .*: no teapot")

    def test_each_case_is_in_one_part_of_its_file(self):
        self.assertEqual(run("Mixed", "Marked").stdout.split(), ["marked", "plain", "class"])
        for part, printed in (("main", ["plain"]), ("extended", ["marked", "class"])):
            self.assertEqual(run("Mixed", "Marked", GAVEL_TEST_PART=part).stdout.split(), printed)

    def test_a_skip_hides_no_failure(self):
        self.assertEqual(run("Cases.test_skips", "Cases.test_fails").returncode, 1)

    def test_the_newest_postgres_with_a_server_is_used(self):
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder)
            self.assertFalse((newest_programs(root) / "postgres").exists())
            for program in ("9.6/bin/postgres", "15/bin/postgres", "17/bin/postgres",
                            "18/bin/psql"):
                (root / program).parent.mkdir(parents=True)
                (root / program).touch()
            self.assertEqual(newest_programs(root), root / "17/bin")


if __name__ == "__main__":
    main()
