#!/usr/bin/env python3
"""The settings of the house among several processes: whose count, how the files of release 0.5
move to the log, and what happens without the secret."""

from __future__ import annotations

import json
import threading

from harness.gavel_process import Platform
from harness.health import wait_verdict
from harness.machines import ask_node, files_with
from harness.program import main
from harness.raft_cluster import DEFAULTS
from harness.setup import change_settings, read_setup, setup_session
from harness.system_test import SystemTest
from harness.waiting import wait_for

ADMIN_TOKEN = "the token of the administrator"


def mail_url(sender: str) -> str:
    return f"smtp://127.0.0.1:1?from={sender}@example.org"


def saved_in_file(machine: Platform) -> dict:
    return json.loads((machine.data_dir / "setup.json").read_text())["settings"]


def write_file_of_0_5(machine: Platform, **settings: str) -> None:
    (machine.data_dir / "setup.json").write_text(json.dumps({"settings": settings}))


def sender_of(machine: Platform) -> str | None:
    mail = ask_node(machine, "GET", "/setup/report").json["mail"]
    return mail and mail["from"].partition("@")[0]


class OneMachine(SystemTest):
    needs_log_file = True

    def test_the_move_of_a_file_survives_a_kill_at_any_point(self):
        gavel, rng = self.platform(), self.seeded()
        owner = setup_session(gavel)
        gavel.stop()
        write_file_of_0_5(gavel, ACCESS="accounts", MAIL_URL=mail_url("desk"),
                          FRONTEND_BIND_ADDRESS="127.0.0.1")
        delay_s = 0.05
        while "MAIL_URL" in saved_in_file(gavel) and delay_s < 20:
            delay_s *= rng.uniform(1, 1.3)
            gavel.one.start()
            killer = threading.Timer(delay_s, gavel.one.kill)
            killer.start()
            killer.join()
        self.assertEqual(saved_in_file(gavel), {"FRONTEND_BIND_ADDRESS": "127.0.0.1"})
        self.assertEqual(read_setup(gavel.start(), owner)["mail"]["from"], "desk@example.org")
        self.assertEqual(files_with(mail_url("desk"), gavel.folder), [])
        gavel.stop()
        for name in ("setup.json", "house.json"):
            (gavel.data_dir / name).unlink()
        self.assertEqual(gavel.start().call("GET", "/api/me").json["access"], "accounts")

    def test_with_another_secret_it_starts_and_asks_for_the_secrets_again(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        change_settings(gavel, owner, MAIL_URL=mail_url("desk"), BACKUP_INTERVAL_SECONDS="60")
        right = dict(gavel.one.environment)
        gavel.one.environment["CLUSTER_TOKEN"] = "a secret that was set by mistake"
        gavel.restart()
        setup = change_settings(gavel, owner, BACKUP_INTERVAL_SECONDS="120")
        self.assertEqual((setup["mail"], setup["to_enter"]), (None, ["MAIL_URL"]))
        wait_for(lambda: gavel.call("GET", "/api/cluster", None, owner.headers).json["health"]
                 ["problems"] == [{"code": "secrets_unreadable", "subject": ""}], 10, "the problem")
        gavel.one.environment = right
        gavel.restart()
        self.assertEqual(sender_of(gavel), "desk")

    def test_backups_and_mail_can_be_turned_off_again(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        change_settings(gavel, owner, MAIL_URL=mail_url("desk"), BACKUP_DIR=str(self.folder))
        self.assertIn("email", gavel.call("GET", "/api/me").json["sign_in"])
        self.assertIsNone(change_settings(gavel, owner, MAIL_URL=None, BACKUP_DIR="off")["backup"])
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"email": "a@example.org"}), 404)
        gavel.restart()
        setup = read_setup(gavel, owner)
        self.assertEqual((setup["mail"], setup["backup"], setup["to_enter"]), (None, None, []))

    def test_only_services_reach_the_routes_behind_the_page(self):
        gavel = self.platform(environment={"ADMIN_TOKEN": ADMIN_TOKEN})
        session = "/house_setup/sessions/" + "0" * 64
        for headers in ({}, {"Authorization": f"Bearer {ADMIN_TOKEN}"},
                        setup_session(gavel).headers):
            for method, path in (("GET", "/house_setup"), ("PUT", "/house_setup"), ("PUT", session),
                                 ("GET", "/setup/report"), ("POST", "/setup/test"),
                                 ("GET", "/setup/backup")):
                self.assert_answer(gavel.call(method, path, None, headers, "auction_service"), 401)


class SeveralProcesses(SystemTest):
    needs_log_file = True

    def machines(self, count: int) -> list[Platform]:
        first = self.platform(environment=DEFAULTS)
        joining = {**DEFAULTS, "JOIN": first.environment["AUCTION_SERVICE_URL"]}
        return [first, *(self.platform(environment=joining) for _ in range(count - 1))]

    def test_the_page_shows_and_locks_what_the_responsible_service_uses(self):
        gavel = self.unstarted_platform(separate=True)
        gavel.processes["accounts_service"].environment["MAIL_URL"] = mail_url("desk")
        owner = setup_session(gavel.start())
        wait_for(lambda: read_setup(gavel, owner)["unknown_parts"] == [], 10, "all answer")
        setup = read_setup(gavel, owner)
        self.assertEqual((setup["mail"]["from"], setup["settings"]["MAIL_URL"]["source"]),
                         ("desk@example.org", "environment"))
        for name, code in (("MAIL_URL", "setting_locked"), ("PUBLIC_URL", "setup_read_only"),
                           ("BACKUP_DIR", "setup_read_only")):
            answer = gavel.call("PATCH", "/api/setup", {name: None}, owner.headers)
            self.assertEqual((answer.status, answer.code), (409, code))
        gavel.processes["accounts_service"].kill()
        wait_for(lambda: read_setup(gavel, owner)["unknown_parts"] == ["mail"], 10, "it is unknown")
        answer = gavel.call("PATCH", "/api/setup", {"MAIL_URL": None}, owner.headers)
        self.assert_answer(answer, 503)

    def test_files_that_disagree_stay_in_force_until_an_operator_chooses(self):
        first, second = machines = self.machines(2)
        owner = setup_session(first)
        for machine, sender in ((first, "first"), (second, "second")):
            machine.stop()
            write_file_of_0_5(machine, MAIL_URL=mail_url(sender))
            machine.start()
            wait_for(lambda: saved_in_file(first) == {}, 10, "the first file has moved")
        address = second.environment["AUCTION_SERVICE_URL"].removeprefix("http://")
        wait_verdict(first, "degraded", f"setup_files_differ: {address}")
        self.assertEqual([sender_of(one) for one in machines], ["first", "second"])
        self.assertEqual(read_setup(first, owner)["disputed_parts"], ["mail"])
        change_settings(first, owner, MAIL_URL=mail_url("first"))
        wait_verdict(second, "ok")
        self.assertEqual((sender_of(second), saved_in_file(second)), ("first", {}))


if __name__ == "__main__":
    main()
