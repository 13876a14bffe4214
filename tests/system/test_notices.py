#!/usr/bin/env python3
"""Notices and their deliveries are the same on another machine, and after a restore."""

from __future__ import annotations

import json

from harness.gavel_process import OPERATOR
from harness.machines import ask_node, leader_of
from harness.program import main
from harness.waiting import wait_for
from test_mails import ANN, BOB, MailsTest


def settings_of(gavel):
    return {setting["name"]: json.loads(setting["value"])
            for setting in ask_node(gavel, "GET", "/settings").json["settings"]}


class RefusedMails(MailsTest):
    needs_log_file = False

    def test_the_next_leader_lists_a_refused_mail_and_can_send_it(self):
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


if __name__ == "__main__":
    main()
