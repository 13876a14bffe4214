#!/usr/bin/env python3
"""One house on two servers: the old one returns after a restore, or goes on during a move."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness.accounts import ACCOUNTS, people
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, Platform
from harness.health import problems_of
from harness.mail_server import MailServer, link_in
from harness.program import extended, main
from harness.waiting import wait_for
from test_off_site import (DAY_S, QUICK, WITHIN_S, OffSiteTest, wait_copied, wait_problem,
                           wait_state)


def restore_of(gavel: Platform) -> dict[str, Any]:
    return gavel.call("GET", "/api/restore", None, OPERATOR).json


def listed(gavel: Platform) -> dict[str, Any]:
    """The state of the restore after a new listing."""
    wait_for(lambda: "listing" in restore_of(gavel), WITHIN_S, "the first listing")

    def after_listing() -> dict[str, Any]:
        gavel.call("POST", "/api/restore/list", None, OPERATOR)
        wait_for(lambda: restore_of(gavel)["listing"] != "running", WITHIN_S, "the listing ends")
        state = restore_of(gavel)
        return state if state["listing"] == "done" else {}

    return wait_for(after_listing, WITHIN_S, "a listing succeeds")


class TwoServers(OffSiteTest):
    def test_the_old_server_waits_when_it_returns_after_a_restore(self) -> None:
        mails = MailServer()
        self.addCleanup(mails.close)
        old = self.house(MAIL_URL=mails.url, **ACCOUNTS)
        ann, bob = people(old, 2)
        old.call("PATCH", f"/api/accounts/{ann.number}", {"email": "ann@example.org"}, ann.headers)
        old.call("POST", "/api/sign_in", {"link": link_in(mails.mail_to("ann@example.org"))})
        lot = f"/api/auctions/{old.create(headers=OPERATOR, duration_seconds=DAY_S)['id']}"
        self.assert_answer(old.call("POST", f"{lot}/bid", {"amount": 60}, ann.headers), 200)
        running = old.create(headers=OPERATOR, duration_seconds=DAY_S)
        wait_copied(old)
        old.kill()

        new = self.restore(self.unstarted_platform(environment=QUICK))
        self.assertEqual(new.call("GET", "/api/me").json["access"], "accounts")
        self.confirm(new)
        self.assert_answer(new.call("POST", f"{lot}/bid", {"amount": 500}, bob.headers), 200)
        wait_copied(new)

        # Its storage returns later than the server does.
        self.allow_fault("the off-site copy has failed", "the repository is missing for a while")
        new.stop()
        (self.folder / "repository").rename(self.folder / "away")
        wait_state(old.start(), lambda state: state["failure"], "the storage is missing")
        (self.folder / "away").rename(self.folder / "repository")
        wait_problem(old, "superseded")
        refused = old.call("POST", f"{lot}/bid", {"amount": 70}, bob.headers)
        self.assertEqual((refused.status, refused.headers["gavel-error"]), (409, "restore_waiting"))
        self.assert_answer(old.call("POST", f"{lot}/close", {}, OPERATOR), 200)
        wait_for(lambda: restore_of(old).get("waiting_mails"), 30, "the winner's mail is queued")
        old.restart()
        state = listed(old)
        self.assertEqual((state["superseded"], state["waiting"], state["confirmed"]),
                         (True, True, False))
        self.assertEqual(len(mails.mails()), 1)

        # Simultaneous confirmations extend the running lots once.
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(self.confirm, [old] * 8))
        extended = old.call("GET", f"/api/auctions/{running['id']}").json["auction"]
        self.assertAlmostEqual(extended["closing_time"],
                               running["closing_time"] + state["lots"]["proposed_seconds"], delta=1)
        self.assertEqual(restore_of(old)["numbers"]["proposed_next"], 1)
        self.assertIn("Won", mails.mail_to("ann@example.org", 2)["Subject"])
        wait_copied(old)
        old.restart()
        self.assertFalse(listed(old)["waiting"])
        wait_problem(old, "off_site_forked")
        wait_problem(new.start(), "off_site_forked")

    def test_a_repeated_confirmation_of_a_superseded_server_is_one_command(self) -> None:
        first = self.platform()
        lot = first.create(duration_seconds=DAY_S)
        saved = str(self.folder / "saved")
        old = self.unstarted_platform(environment=self.repository.settings | QUICK)
        for machine, command in ((first, ["backup"]), (old, ["restore", "--no-wait"])):
            self.assertEqual(run_gavel(*command, saved, environment=machine.environment).status, 0)
        first.stop()
        wait_copied(old.start())
        listed(old)
        old.kill()
        new = self.restore(self.unstarted_platform(environment=QUICK))
        self.confirm(new)
        wait_copied(new)
        new.stop()
        wait_problem(old.start(), "superseded")
        refused = run_gavel("confirm-restore", environment=old.environment)
        [before] = old.auctions()

        answers = [old.call("POST", "/api/restore/confirm", {"extend_seconds": 600},
                            {**OPERATOR, "Idempotency-Key": "continue"}) for _ in range(2)]
        after = old.bid(lot["id"], "ann", 60).json["auction"]
        self.assertAlmostEqual(after["closing_time"], before["closing_time"] + 600, delta=1)
        self.assertEqual([(one.status, one.json["waiting"], one.headers.get("idempotent-replayed"))
                          for one in answers], [(200, False, None), (200, False, "true")])
        self.assertIs(restore_of(old)["numbers"]["confirmed"], False)
        self.assertIn("restored on another server, so nothing was confirmed", refused.stderr)

    def test_a_move_reports_the_bids_that_it_would_drop(self) -> None:
        old = self.house()
        lot = old.create(duration_seconds=DAY_S)["id"]
        wait_copied(old)
        new = self.restore(self.unstarted_platform(environment=QUICK))
        self.assertNotIn("newer_copy", listed(new))
        for amount in range(60, 90):
            self.assert_answer(old.bid(lot, "ann", amount), 200)
        wait_copied(old)
        newer = listed(new)["newer_copy"]
        self.assertEqual(newer["entries"], old.log_index())
        self.assertIn(newer["snapshot"], {one[:8] for one in self.repository.ids()})
        refused = run_gavel("confirm-restore", environment=new.environment)
        self.assertIn("newer off-site copy, so nothing was confirmed", refused.stderr)

        self.confirm(new)
        wait_copied(new)
        self.assertIn("newer_copy", problems_of(new)[1])
        passed = new.call("POST", "/api/restore/confirm", {"without_newer_copy": True}, OPERATOR)
        self.assertNotIn("newer_copy", passed.json)
        wait_problem(new, "newer_copy", False)

        # The old server was running all the time, so this successor never stops it.
        self.assertFalse(listed(old)["waiting"])
        wait_problem(old, "off_site_forked")
        old.restart()
        self.assertFalse(listed(old)["waiting"])

    @extended
    def test_a_copy_that_the_operator_has_passed_over_is_not_reported(self) -> None:
        old = self.house()
        self.add_lot(old)
        wait_copied(old)
        earlier = min(self.repository.ids())
        self.add_lot(old)
        wait_copied(old)
        old.kill()
        new = self.unstarted_platform(environment=QUICK)
        ended = run_gavel("restore", "--off-site", "--snapshot", earlier, seconds=WITHIN_S,
                          environment=new.environment | self.repository.settings)
        self.assertEqual(ended.status, 0, ended)
        self.assertNotIn("newer_copy", listed(new.start()))

    @extended
    def test_without_a_listing_a_start_takes_bids_and_ends_lots_after_30_seconds(self) -> None:
        self.allow_fault("the off-site copy has failed", "the test changes the password")
        gavel = self.house()
        wait_copied(gavel)
        gavel.one.environment["BACKUP_PASSWORD"] = "not the right password"
        gavel.restart()
        lot = gavel.create(duration_seconds=2)["id"]
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        wait_for(gavel.notices, WITHIN_S, "the lot ends")
        self.assertEqual(restore_of(gavel)["listing"], "failed")


if __name__ == "__main__":
    main()
