#!/usr/bin/env python3
"""Repeated writes about accounts, webhooks and mails. test_api_properties.py repeats each write
once; these tests repeat after something else has happened."""

from __future__ import annotations

import base64
import hashlib
import hmac
import runpy
import time
from concurrent.futures import ThreadPoolExecutor

from harness.accounts import ACCOUNTS, Person, change, people, sign_in, with_token
from harness.gavel_process import OPERATOR, ROOT
from harness.machines import MachinesTest, files_with, leader_of
from harness.program import extended, main
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

clock_at = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))["clock_at"]
ANN = "ann@example.org"
SECRETS = ("/api/accounts", "/api/links", "/api/tokens", "/api/me/device_link",
           "/api/me/recovery_link")


def keyed(gavel, person, path, body=None, method="POST", key="k", service="gateway"):
    return gavel.call(method, path, body or {}, {**person.headers, "Idempotency-Key": key}, service)


class RepetitionTest(MachinesTest):
    def assert_replay(self, answer, first):
        self.assert_answer(answer, first.status, first.json if first.body else None)
        self.assertEqual([one.headers.get("idempotent-replayed") for one in (first, answer)],
                         [None, "true"])

    def listed(self, gavel, name):
        return gavel.call("GET", f"/api/{name}", None, OPERATOR).json[name]

    def receiver(self):
        receiver = Receiver()
        self.addCleanup(receiver.close)
        return receiver


class OneMachine(RepetitionTest):
    def setUp(self):
        super().setUp()
        self.gavel = self.machine()
        [self.operator] = people(self.gavel, 1, "operator")

    def send(self, path, body=None, method="POST", key="k"):
        return keyed(self.gavel, self.operator, path, body, method, key)

    def test_secrets_return_after_a_crash_and_no_file_has_them(self):
        first = {path: self.send(path) for path in SECRETS}
        self.gavel.kill()
        self.gavel.start()
        index = self.gavel.settled_log_index()
        for path in SECRETS:
            with self.subTest(path):
                self.assert_replay(self.send(path), first[path])
        self.assertEqual(self.gavel.log_index(), index)
        token = first["/api/tokens"].json["token"]
        link = first["/api/links"].json["link"]
        self.assert_answer(self.gavel.call("GET", "/api/tokens", None,
                                           {"Authorization": f"Bearer {token}"}), 200)
        sign_in(self.gavel, link)
        for secret in (token.removeprefix("gavel_"), link.rpartition("/")[2]):
            self.assertEqual(files_with(secret, self.gavel.folder), [])

    def test_simultaneous_requests_with_one_key_create_one_set_of_accounts_and_one_webhook(self):
        for path, body, count in (("accounts", {"count": 3}, 4),
                                  ("webhooks", {"url": self.receiver().url}, 1)):
            with ThreadPoolExecutor(6) as pool:
                answers = list(pool.map(self.send, [f"/api/{path}"] * 6, [body] * 6))
            for answer in answers:
                self.assert_answer(answer, 201, answers[0].json)
            self.assertEqual(len(self.listed(self.gavel, path)), count)

    def test_another_body_or_account_is_a_new_request_but_another_spelling_is_not(self):
        first = self.send("/api/links", {"uses": 2, "limit": 5})
        self.assert_replay(self.send("/api/links/", {"limit": 5, "uses": 2}), first)
        [colleague] = people(self.gavel, 1, "operator")
        others = [self.send("/api/links", {"uses": 3, "limit": 5}),
                  keyed(self.gavel, colleague, "/api/links", {"uses": 2, "limit": 5})]
        self.assertEqual(len({one.json["link"] for one in [first, *others]}), 3)

    def test_a_secret_returns_only_to_its_credential_and_only_while_it_has_the_right(self):
        [clerk] = people(self.gavel, 1, "clerk")
        token = with_token(self.gavel, clerk)
        first = keyed(self.gavel, clerk, "/api/accounts")
        other = keyed(self.gavel, token, "/api/accounts")
        self.assertEqual((other.status, other.code), (422, "key_reused"))
        change(self.gavel, clerk, role="bidder")
        self.assert_answer(keyed(self.gavel, clerk, "/api/accounts"), 403)
        change(self.gavel, clerk, role="clerk")
        self.assert_replay(keyed(self.gavel, clerk, "/api/accounts"), first)
        self.assertEqual(len(self.listed(self.gavel, "accounts")), 3)

    def test_a_key_takes_no_right_away_from_a_guest_who_links_to_her_own_account(self):
        [guest] = people(self.gavel, 1)
        own = {"account": guest.number, "keep_others": True}
        first = keyed(self.gavel, guest, "/api/links", own)
        self.assert_answer(first, 201)
        self.assert_replay(keyed(self.gavel, guest, "/api/links", own), first)
        self.assert_answer(keyed(self.gavel, guest, "/api/links"), 403)

    def test_a_clerk_does_not_get_the_link_for_staff_that_she_made_as_an_operator(self):
        [demoted] = people(self.gavel, 1, "operator")
        self.assert_answer(keyed(self.gavel, demoted, "/api/links", {"role": "operator"}), 201)
        change(self.gavel, demoted, role="clerk")
        self.assert_answer(keyed(self.gavel, demoted, "/api/links", {"role": "operator"}), 403)

    def test_a_used_link_and_a_revoked_token_stay_invalid_also_when_the_key_has_expired(self):
        gavel = self.gavel
        [guest] = people(gavel, 1)
        makers = {"/api/links": Person(0, OPERATOR), "/api/tokens": guest}
        link, token = (keyed(gavel, maker, path) for path, maker in makers.items())
        sign_in(gavel, link.json["link"])
        self.assert_answer(keyed(gavel, guest, f"/api/tokens/{token.json['id']}", None, "DELETE"),
                           204)
        for is_expired in (False, True):
            if is_expired:
                gavel.stop()
                gavel.one.environment |= clock_at(time.time() + 26 * 3600)
                gavel.start()
                gavel.create(headers=OPERATOR)  # the book learns the time from a command
            for (path, maker), first in zip(makers.items(), (link, token)):
                again = keyed(gavel, maker, path)
                self.assert_answer(again, 201)
                self.assertEqual(again.json["id"] != first.json["id"], is_expired)
            self.assert_answer(gavel.call("POST", "/api/sign_in", {"link": link.json["link"]}), 410)
            self.assert_answer(gavel.call("GET", "/api/tokens", None, {
                "Authorization": f"Bearer {token.json['token']}"}), 401)

    def test_a_late_repetition_does_not_undo_a_later_change(self):
        gavel = self.gavel
        [guest] = people(gavel, 1)
        path = f"/api/accounts/{guest.number}"
        first = {"name": "Annabel Example", "limit": 10}
        self.assert_answer(self.send(path, first, "PATCH"), 200)
        change(gavel, guest, name="Ann", limit=20)
        account = self.send(path, first, "PATCH").json["account"]
        self.assertEqual((account["name"], account["limit"]), ("Ann", 20))
        for trace in (first["name"], hashlib.sha256(first["name"].encode()).hexdigest()):
            wait_for(lambda: not files_with(trace, gavel.folder), 30, "no file has the old name")

        self.assert_answer(self.send(f"{path}/sign_out"), 204)
        again = sign_in(gavel, self.send("/api/links", {"account": guest.number}).json["link"])
        self.assert_answer(self.send(f"{path}/sign_out"), 204)
        self.assertEqual(self.me(gavel, again)["number"], guest.number)

    def test_a_repetition_brings_back_no_webhook_and_no_replaced_secret(self):
        receiver = self.receiver()
        created = self.send("/api/webhooks", {"url": receiver.url})
        path = f"/api/webhooks/{created.json['webhook']['id']}"
        second = self.send(f"{path}/secret", {"overlap_seconds": 0})
        third = self.send(f"{path}/secret", {"overlap_seconds": 0}, key="other")
        self.assert_replay(self.send(f"{path}/secret", {"overlap_seconds": 0}), second)
        tests = [self.send(f"{path}/test") for _ in range(2)]
        self.assertEqual([one.json["delivered"] for one in tests], [True, True])
        [message] = receiver.messages
        self.assertEqual(message["headers"]["webhook-signature"],
                         signature(message, third.json["webhook"]["secret"]))
        self.assertEqual([self.send(path, method="DELETE").status for _ in range(2)], [200, 204])
        self.assert_answer(self.send("/api/webhooks", {"url": receiver.url}), 404)
        self.assertEqual(self.listed(self.gavel, "webhooks"), [])

    def test_a_repeated_reminder_reaches_nobody_again_and_no_new_debtor(self):
        gavel = self.gavel
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, "bob@example.org")
        self.act(gavel, self.lot(gavel, "Vase", ann), "close")
        first = self.send("/api/settlement/reminders")
        self.assert_answer(first, 202, {"reminded": 1})
        wait_for(lambda: reminders(self.server), 20, "Ann is reminded")
        self.act(gavel, self.lot(gavel, "Lamp", bob), "close")
        self.assert_replay(self.send("/api/settlement/reminders"), first)
        self.assert_answer(self.send("/api/settlement/reminders", key="next"), 202, {"reminded": 2})
        wait_for(lambda: reminders(self.server) >= 3
                 and gavel.call("GET", "/api/outbox", None, OPERATOR).json["waiting"] == 0,
                 30, "all reminders are sent")
        self.assertEqual(reminders(self.server), 3)

    def test_a_key_that_other_routes_refuse_as_too_long_is_accepted_as_before(self):
        [guest] = people(self.gavel, 1)
        token = self.gavel.call("POST", "/api/tokens", {}, guest.headers).json["id"]
        first, again = (
            keyed(self.gavel, guest, f"/api/tokens/{token}", method="DELETE", key="k" * 300)
            for _ in range(2))
        self.assert_answer(first, 204)
        self.assert_replay(again, first)


@extended
class SeveralProcesses(RepetitionTest):
    def test_another_machine_replays_after_the_leader_is_lost(self):
        machines = self.machines(3)
        leader = leader_of(machines)
        [operator] = people(leader, 1, "operator")
        requests = dict.fromkeys(SECRETS) | {"/api/webhooks": {"url": self.receiver().url}}
        first = {path: keyed(leader, operator, path, body) for path, body in requests.items()}
        leader.kill()
        others = [one for one in machines if one is not leader]
        leader_of(others)
        for other in others:
            for path, body in requests.items():
                with self.subTest(path):
                    wait_for(lambda: keyed(other, operator, path, body).status < 500, 30,
                             "the new leader serves")
                    self.assert_replay(keyed(other, operator, path, body), first[path])
        self.assertEqual(len(self.listed(others[0], "accounts")), 2)

    def test_separate_services_replay_through_the_frontend_and_the_gateway(self):
        gavel = self.platform(separate=True, environment=ACCOUNTS | {"WEBHOOK_ALLOW_PRIVATE": "1"})
        [operator] = people(gavel, 1, "operator")
        requests = dict.fromkeys(SECRETS) | {"/api/webhooks": {"url": self.receiver().url}}
        for path, body in requests.items():
            with self.subTest(path):
                first = keyed(gavel, operator, path, body, service="frontend")
                self.assert_replay(keyed(gavel, operator, path, body), first)


def reminders(server):
    return sum(mail["Subject"].startswith("Please pay") for mail in server.mails())


def signature(message, secret):
    signed = "{webhook-id}.{webhook-timestamp}.".format_map(message["headers"]).encode()
    key = base64.b64decode(secret.removeprefix("whsec_"))
    return "v1," + base64.b64encode(hmac.digest(key, signed + message["body"], "sha256")).decode()


if __name__ == "__main__":
    main()
