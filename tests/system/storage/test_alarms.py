#!/usr/bin/env python3
"""A problem of the verdict on health reaches the operators, and an uptime monitor."""

from __future__ import annotations

import time

from harness.accounts import people
from harness.gavel_process import OPERATOR, Platform
from harness.health import problems_of, wait_verdict
from harness.mail_server import MailServer, link_in, text_of
from harness.movable_clock import MovableClock
from harness.program import main
from harness.raft_test import RaftTest
from harness.setup import read_setup, setup_session
from harness.waiting import wait_for

DESK = "desk@example.org"
STEP_S = 100  # shorter than the five minutes after which an absent problem is forgotten


class Alarms(RaftTest):
    needs_log_file = True

    def setUp(self) -> None:
        super().setUp()
        self.mails = MailServer()
        self.addCleanup(self.mails.close)

    def pass_time(self, gavel: Platform, clock: MovableClock, steps: int, mails: int) -> None:
        """In steps with a verdict each, until that many mails have arrived."""
        for _ in range(steps):
            clock.advance(STEP_S)
            gavel.call("GET", "/livez")  # the server wakes up, and notices the time
            until = time.monotonic() + 1.5
            wait_for(lambda until=until: len(self.mails.mails()) >= mails or
                     time.monotonic() > until, 10, "a verdict")
            if len(self.mails.mails()) >= mails:
                return

    def test_a_lasting_problem_is_mailed_once_and_so_is_its_end(self) -> None:
        self.allow_fault("the backup has failed", "the test takes the folder away")
        clock, folder = MovableClock(self.folder, is_steady_too=True), self.folder / "saved"
        gavel = self.platform(environment=clock.environment | {
            "BACKUP_DIR": str(folder), "MAIL_URL": self.mails.url, "BACKUP_INTERVAL_SECONDS": "1"})
        owner = setup_session(gavel)
        people(gavel, 1, "operator")  # without an address
        self.assertIs(read_setup(gavel, owner)["has_operator_address"], False)
        gavel.call("PATCH", f"/api/accounts/{owner.number}", {"email": DESK}, owner.headers)
        gavel.call("POST", "/api/sign_in", {"link": link_in(self.mails.mail_to(DESK))})
        self.assertIs(read_setup(gavel, owner)["has_operator_address"], True)
        wait_for(lambda: read_setup(gavel, owner)["backup"]["last_good_at"], 60, "a backup")
        wait_verdict(gavel, "ok")
        self.assert_answer(gavel.call("GET", "/api/health", service="frontend"), 200,
                           {"state": "ok"})

        folder.rename(self.folder / "away")
        gavel.create()
        wait_for(lambda: problems_of(gavel)[1] == {"backup_failing"}, 60, "the backup fails")
        self.assert_answer(gavel.call("GET", "/api/health", service="frontend"), 503,
                           {"state": "degraded"})
        self.pass_time(gavel, clock, steps=2, mails=2)
        self.assertEqual(len(self.mails.mails()), 1, "no mail before five minutes have passed")
        self.pass_time(gavel, clock, steps=20, mails=2)
        alarm = self.mails.mail_to(DESK, 2)
        self.assertIn("needs attention", alarm["Subject"])
        self.assertIn("- The last backup has failed", text_of(alarm))

        wait_for(lambda: b"backup_failing" in gavel.settings_of_log(), 20, "the log has the mail")
        gavel.restart()
        wait_for(lambda: problems_of(gavel)[1] == {"backup_failing"}, 60, "it fails again")
        self.pass_time(gavel, clock, steps=5, mails=3)
        self.assertEqual(len(self.mails.mails()), 2, "a restart repeats no mail")

        (self.folder / "away").rename(folder)
        wait_for(lambda: problems_of(gavel)[0] == "ok", 60, "the backup works")
        self.pass_time(gavel, clock, steps=20, mails=3)
        self.assertIn("works again", self.mails.mail_to(DESK, 3)["Subject"])

    def test_a_cluster_that_starts_without_a_majority_mails_the_alarm(self) -> None:
        cluster, clock = self.cluster(3), MovableClock(self.folder, is_steady_too=True)
        gavel = self.unstarted_platform(separate=True, auctions=cluster.urls)
        gavel.processes["accounts_service"].environment |= clock.environment
        gavel.start()
        owner = setup_session(gavel)
        self.assert_answer(gavel.call("PATCH", "/api/setup", {"MAIL_URL": self.mails.url},
                                      owner.headers, "frontend"), 200)
        wait_for(lambda: gavel.call("PATCH", f"/api/accounts/{owner.number}", {"email": DESK},
                                    owner.headers).status < 300, 20, "Gavel can send mails")
        gavel.call("POST", "/api/sign_in", {"link": link_in(self.mails.mail_to(DESK))})
        copy = gavel.data_dir / "alarms.sealed"
        clock.advance(600)  # it reads the addresses again
        wait_for(copy.exists, 30, "the address is copied")
        self.assertNotIn(DESK.encode(), copy.read_bytes())
        gavel.stop()
        cluster.stop()

        cluster.nodes[1].start()
        for process in gavel.processes.values():
            process.start()

        def mailed() -> bool:
            clock.advance(5)
            return len(self.mails.mails()) >= 2

        wait_for(mailed, 60, "the alarm")
        self.assertIn("Too few machines answer", text_of(self.mails.mail_to(DESK, 2)))

    def test_mails_that_wait_for_a_mail_server_are_a_problem(self) -> None:
        gavel = self.platform(environment={"MAIL_URL": self.mails.url, "ACCESS": "accounts"})
        [ann] = people(gavel, 1)
        gavel.call("PATCH", f"/api/accounts/{ann.number}", {"email": "ann@example.org"},
                   ann.headers)
        gavel.call("POST", "/api/sign_in", {"link": link_in(self.mails.mail_to("ann@example.org"))})
        gavel.stop()
        del gavel.one.environment["MAIL_URL"]
        gavel.start()
        wait_verdict(gavel, "ok")
        lot = f"/api/auctions/{gavel.create(headers=OPERATOR)['id']}"
        self.assert_answer(gavel.call("POST", f"{lot}/bid", {"amount": 60}, ann.headers), 200)
        self.assert_answer(gavel.call("POST", f"{lot}/close", {}, OPERATOR), 200)
        wait_for(lambda: problems_of(gavel) == ("degraded", {"mail_failing"}), 60, "the problem")


if __name__ == "__main__":
    main()
