#!/usr/bin/env python3
"""Notices and their deliveries are the same on another machine, and after a restore."""

from __future__ import annotations

import json

from harness.command import run_gavel
from harness.gavel_process import OPERATOR
from harness.machines import ask_node, leader_of
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver
from test_mails import ANN, BOB, MailsTest


def settings_of(gavel):
    return {setting["name"]: json.loads(setting["value"])
            for setting in ask_node(gavel, "GET", "/settings").json["settings"]}


class RefusedMails(MailsTest):
    needs_log_file = False

    def test_the_next_leader_lists_a_refused_mail_and_can_send_it(self):
        self.allow_mails_at_least_once()
        self.allow_fault("refuses a mail: 550", "the mailbox does not exist")
        if self.postgres is None:
            machines = self.machines(3)
        else:
            machines = [self.machine()]
            machines.append(self.machine({"AUCTION_LOG": machines[0].log_url}))
        first = leader_of(machines)
        guests = [self.guest(first, address) for address in (ANN, BOB)]
        self.server.set_rules(unknown=[ANN])
        for guest in guests:
            self.sell(first, "Vase", guest)
        self.about(BOB, "Won: Vase")
        self.wait_outbox(first, waiting=0, failed=1)
        wait_for(lambda: settings_of(first)["outbox-mail"].get("open") == [], 10,
                 "the log has the progress")
        self.assertNotIn(ANN, str(settings_of(first)))
        self.server.set_rules()
        first.stop()
        machines.remove(first)
        second = leader_of(machines)
        [mail] = self.wait_outbox(second, waiting=0, failed=1)["mails"]
        self.assertEqual((mail["account"], mail["kind"]), (guests[0].number, "won"))
        for queued in (1, 0):
            self.assert_answer(second.call("POST", "/api/outbox/retry", {}, OPERATOR), 200,
                               {"queued": queued})
            self.wait_outbox(second, waiting=0, failed=0)
        self.assertEqual([self.subjects(one) for one in (ANN, BOB)], [["Won: Vase"]] * 2)


class NoticesTest(SystemTest):
    def setUp(self):
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        self.gavel = self.platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})

    def add_webhook(self, kind):
        hook = {"url": self.receiver.url, "kinds": [kind]}
        answer = self.gavel.call("POST", "/api/webhooks", hook, OPERATOR)
        self.assert_answer(answer, 201)
        return f"/api/webhooks/{answer.json['webhook']['id']}"

    def sell(self, winner):
        """Returns the entity tag of the lot."""
        lot = self.gavel.create()["id"]
        for amount, bidder in enumerate(("one", "two", "three", winner), 60):
            self.assert_answer(self.gavel.bid(lot, bidder, amount), 200)
        self.assert_answer(self.gavel.call("POST", f"/api/auctions/{lot}/close", {}), 200)
        return self.gavel.call("GET", f"/api/auctions/{lot}").headers["etag"]

    def winners_after(self, notice):
        return [one["winner"] for one in self.gavel.notices(after=notice["id"])]


class Numbers(NoticesTest):
    def command(self, *words):
        ended = run_gavel(*words, str(self.folder / "saved"), environment=self.gavel.environment)
        self.assertEqual(ended.status, 0, ended)

    def restore(self):
        self.gavel.stop()
        self.gavel = self.unstarted_platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})
        self.command("restore", "--no-wait")
        self.gavel.start()

    def test_notices_keep_their_numbers_whichever_webhooks_came_and_went(self):
        self.sell("ann")
        webhook = self.add_webhook("outbid")
        self.sell("bob")
        self.gavel.notices()
        self.assert_answer(self.gavel.call("DELETE", webhook, None, OPERATOR), 200)
        self.sell("cem")
        seen = self.gavel.notices()
        self.add_webhook("outbid")
        self.command("backup")
        self.restore()
        self.assertEqual(self.gavel.notices(), seen)
        self.sell("dan")
        self.assertEqual(self.winners_after(seen[-1]), ["dan"])

    def test_a_program_that_has_seen_lost_notices_misses_no_later_one(self):
        self.sell("ann")
        self.command("backup")
        self.sell("lost")
        for winner in ("bob", "cem"):
            last = self.gavel.notices()[-1]
            self.restore()
            self.sell(winner)
            self.assertEqual(self.winners_after(last), [winner])


if __name__ == "__main__":
    main()
