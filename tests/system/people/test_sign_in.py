#!/usr/bin/env python3
"""Accounts get e-mail addresses, guests sign in with codes, and bidders get messages."""

from __future__ import annotations

import re

from harness.accounts import ACCOUNTS, Person, change, people, sign_in, with_token
from harness.gavel_process import OPERATOR, Platform
from harness.http_client import Answer
from harness.machines import MachinesTest, ask_node, leader_of, wait_voters
from harness.mail_server import MailServer, link_in, text_of
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for


class Mails(SystemTest):
    def setUp(self) -> None:
        self.server = MailServer()
        self.addCleanup(self.server.close)

    def gavel(self, separate: bool = False) -> Platform:
        return self.platform(separate=separate,
                             environment={**ACCOUNTS, "MAIL_URL": self.server.url})

    def request(self, gavel: Platform, email: str) -> None:
        answer = gavel.call("POST", "/api/sign_in", {"email": email}, service="frontend")
        self.assert_answer(answer, 202, {})

    def register(self, gavel: Platform, email: str) -> Person:
        self.request(gavel, email)
        return sign_in(gavel, link_in(self.server.mail_to(email)))

    def me(self, gavel: Platform, person: Person) -> dict:
        return gavel.call("GET", "/api/me", headers=person.headers).json["account"]

    def test_an_account_gets_an_address_when_its_link_is_used(self):
        gavel = self.gavel()
        ann = self.register(gavel, "ann@example.org")
        path = f"/api/accounts/{ann.number}"
        accepted = gavel.call("PATCH", path, {"email": "work@example.org"}, ann.headers)
        self.assert_answer(accepted, 202)
        link = link_in(self.server.mail_to("work@example.org"))
        self.assertEqual(self.me(gavel, ann)["email"], "ann@example.org")
        self.assertEqual(sign_in(gavel, link).number, ann.number)
        self.assertEqual(self.me(gavel, ann)["email"], "work@example.org")
        by_token = gavel.call("PATCH", path, {"email": "x@example.org"},
                              with_token(gavel, ann).headers)
        self.assertEqual(by_token.status, 403)
        other = gavel.call("PATCH", "/api/accounts/999", {"email": "x@example.org"}, ann.headers)
        self.assertEqual((other.status, other.code), (403, "other_account"))

    def test_without_a_mail_server_nobody_signs_in_by_mail(self):
        gavel = self.platform(environment=ACCOUNTS)
        self.assertNotIn("email", gavel.call("GET", "/api/me").json["sign_in"])
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"email": "ann@example.org"}), 404)

    def outbid(self, gavel: Platform, loser: Person, winner: Person, name: str = "Vase") -> str:
        auction = gavel.create(name, headers=OPERATOR)["id"]
        for number, person in enumerate((loser, winner)):
            self.assert_answer(gavel.call("POST", f"/api/auctions/{auction}/bid",
                                          {"amount": 60 + number}, person.headers), 200)
        return auction

    def people(self, gavel: Platform) -> tuple[Person, Person]:
        ann = self.register(gavel, "ann@example.org")
        change(gavel, ann, limit=1000)
        [bob] = people(gavel, 1)
        return ann, bob

    def test_an_outbid_person_gets_a_mail_that_leads_to_the_lot_each_time(self):
        gavel = self.gavel(separate=True)
        ann, bob = self.people(gavel)
        auction = self.outbid(gavel, ann, bob, "Vase \N{EM DASH} blue")
        mail = self.server.mail_to("ann@example.org", 2)
        self.assertEqual(mail["Subject"], "Outbid: Vase \N{EM DASH} blue")
        self.assertIn("Somebody has bid $61.00", text_of(mail))
        link = link_in(mail)
        self.assertEqual(link.split("/#/in/")[1].split("/")[0], auction)
        self.assertEqual(sign_in(gavel, link).number, ann.number)
        for amount, person in ((70, ann), (71, bob)):
            gavel.call("POST", f"/api/auctions/{auction}/bid", {"amount": amount}, person.headers)
        self.assertIn("Somebody has bid $71.00",
                      text_of(self.server.mail_to("ann@example.org", 3)))

    def test_the_winner_gets_a_mail(self):
        gavel = self.gavel()
        ann, bob = self.people(gavel)
        auction = self.outbid(gavel, bob, ann)
        self.assert_answer(gavel.call("POST", f"/api/auctions/{auction}/close", {}, OPERATOR), 200)
        mail = self.server.mail_to("ann@example.org", 2)
        self.assertEqual(mail["Subject"], "Won: Vase")
        self.assertIn('You have won "Vase" for $61.00.', text_of(mail))
        metrics = gavel.call("GET", "/metrics", headers=OPERATOR, service="accounts_service").text
        self.assertRegex(metrics, r'gavel_mail_attempts_total{result="sent"} [1-9]')

    def test_a_winner_who_has_not_paid_gets_a_reminder(self):
        gavel = self.gavel()
        ann, bob = self.people(gavel)
        auctions = [self.outbid(gavel, bob, ann, name) for name in ("Vase", "Lamp")]
        for auction in auctions:
            gavel.call("POST", f"/api/auctions/{auction}/close", {}, OPERATOR)
        reminders = "/api/settlement/reminders"
        self.assertEqual(gavel.call("POST", reminders, {}, ann.headers).status, 403)
        self.assert_answer(gavel.call("POST", reminders, {}, OPERATOR), 202, {"reminded": 1})
        # Those about the wins can come before and after it.
        mail = wait_for(lambda: next((one for one in self.server.mails_to("ann@example.org")
                                      if one["Subject"] == "Please pay $122.00"), None),
                        10, "the reminder has arrived")
        self.assertIn("/#/in/purchases/", link_in(mail))
        self.assertEqual(sign_in(gavel, link_in(mail)).number, ann.number)
        paid = {"auctions": auctions, "paid": True}
        self.assert_answer(gavel.call("POST", "/api/settlement", paid, OPERATOR), 200)
        self.assert_answer(gavel.call("POST", reminders, {}, OPERATOR), 202, {"reminded": 0})

    def test_one_request_of_a_mail_program_ends_the_messages(self):
        gavel = self.gavel()
        ann, bob = self.people(gavel)
        self.outbid(gavel, ann, bob)
        mail = self.server.mail_to("ann@example.org", 2)
        self.assertEqual(mail["List-Unsubscribe-Post"], "List-Unsubscribe=One-Click")
        path = mail["List-Unsubscribe"].strip("<>").split("/api/")[1]
        opened = gavel.call("GET", f"/api/{path}", service="frontend")
        self.assertEqual(opened.status, 302)
        self.assertTrue(opened.headers["location"].endswith(f"/#/{path}"))
        self.assertTrue(self.me(gavel, ann)["messages"], "the page asks first")
        answer = gavel.call("POST", f"/api/{path}", b"List-Unsubscribe=One-Click",
                            {"Content-Type": "application/x-www-form-urlencoded"}, "frontend")
        self.assert_answer(answer, 204)
        self.assertFalse(self.me(gavel, ann)["messages"])
        carol = self.register(gavel, "carol@example.org")
        change(gavel, carol, limit=1000)
        auction = self.outbid(gavel, ann, carol, "Lamp")
        gavel.call("POST", f"/api/auctions/{auction}/bid", {"amount": 70}, ann.headers)
        self.server.mail_to("carol@example.org", 2)
        self.assertEqual([mail["Subject"] for mail in self.server.mails_to("ann@example.org")][1:],
                         ["Outbid: Vase"])
        self.assert_answer(gavel.call("PATCH", f"/api/accounts/{ann.number}", {"messages": True},
                                      ann.headers), 204)
        self.assertTrue(self.me(gavel, ann)["messages"])
        unknown = gavel.call("POST", "/api/unsubscribe/guess", {})
        self.assertEqual(unknown.status, 404)


class Codes(MachinesTest):
    def request(self, gavel: Platform, email: str, **fields: str) -> tuple[dict | None, str]:
        """The right challenge and code, unless only the link works, and the link."""
        before = {link_in(mail) for mail in self.server.mails_to(email)}
        answer = self.send(gavel, {"email": email, "with_code": True, **fields})
        self.assert_answer(answer, 202)
        mail = wait_for(lambda: [mail for mail in self.server.mails_to(email)
                                 if link_in(mail) not in before], 15, "the mail arrives")[0]
        code = re.match(r"Your code is:\s+(\d{8})\s", text_of(mail))
        self.assertEqual(answer.json["link_only"], code is None)
        proof = {"challenge": answer.json["challenge"], "code": code[1]} if code else None
        return proof, link_in(mail)

    def send(self, gavel: Platform, body: dict, key: str | None = None) -> Answer:
        def decided() -> list[Answer]:
            answer = gavel.call("POST", "/api/sign_in", body,
                                {"Idempotency-Key": key} if key else {})
            return [answer] if answer.status < 500 else []

        return wait_for(decided, 30, "a leader answers")[0]

    def guesses(self, machines: list[Platform], email: str) -> int:
        """How many wrong codes a new challenge takes, each at another gateway."""
        proof, _ = self.request(machines[0], email)
        if proof is None:
            return 0
        for count in range(1, 7):
            wrong = {**proof, "code": f"{(int(proof['code']) + count) % 10**8:08}"}
            if self.send(machines[count % len(machines)], wrong).code != "wrong_code":
                break
        self.assertEqual(self.send(machines[0], proof).code, "link_only")
        return count

    def test_a_code_signs_in_once_and_its_session_adds_no_other_way_in(self) -> None:
        gavel = self.platform(separate=True, environment={**ACCOUNTS, "MAIL_URL": self.server.url})
        email = {"email": "ann@example.org"}
        proof, link = self.request(gavel, email["email"], page="#/sales/7/give?n=2")
        assert proof is not None
        self.assertTrue(link.endswith("?page=%23%2Fsales%2F7%2Fgive%3Fn%3D2"), link)
        bodies: list[dict] = [
            {**email, "page": "https://example.org/#/"}, {**email, "page": "#/a\nb"},
            {**email, "page": "#/" + "a" * 499}, {**email, "with_code": "yes"},
            {**proof, "code": 12345678}, {**proof, "code": "1234567"}, {"code": "12345678"}]
        for body in bodies:
            self.assert_answer(self.send(gavel, body), 400)

        typed = {**proof, "code": f" {proof['code']} ", "name": "Ann"}
        first, again = (self.send(gavel, typed, "a key that nobody guesses") for _ in range(2))
        self.assert_answer(first, 201)
        self.assertEqual(again.headers["set-cookie"], first.headers["set-cookie"])
        for body in (proof, {"link": link}):
            self.assertEqual(self.send(gavel, body).code, "link_used")
        ann = Person(first.json["account"]["number"],
                     {"Cookie": first.headers["set-cookie"].split(";")[0]})
        device = gavel.call("POST", "/api/me/device_link", {}, ann.headers).json["link"]
        for session in (ann, sign_in(gavel, device)):
            account = self.me(gavel, session)
            self.assertEqual((account["name"], account["from_code"]), ("Ann", True))
            for wish in ({"email": "other@example.org"}, {"passkeys": {"id": None}}):
                answer = gavel.call("PATCH", f"/api/accounts/{ann.number}", wish, session.headers)
                self.assertEqual((answer.status, answer.code), (403, "code_session"))

    def test_a_restart_gives_no_new_guesses_and_the_link_still_works(self) -> None:
        self.allow_mails_at_least_once()
        gavel = self.machine()
        self.assertEqual([self.guesses([gavel], "ann@example.org") for _ in range(3)], [5, 5, 0])
        proof, link = self.request(gavel, "bob@example.org", page="#/mine")
        assert proof is not None
        gavel.restart()
        self.assertEqual(self.guesses([gavel], "ann@example.org"), 0)
        self.assertEqual(self.send(gavel, proof).code, "link_only")
        self.assertNotIn("from_code", self.me(gavel, sign_in(gavel, link)))

    def test_all_gateways_share_the_counts_and_a_new_leader_gives_no_new_guesses(self) -> None:
        first = self.machine()
        term = ask_node(first, "GET", "/raft/status").json["term"]
        proof, link = self.request(first, "bob@example.org")
        assert proof is not None
        machines = [first, self.join(first), self.join(first)]
        wait_voters(machines)
        counts = [self.guesses(machines[i:] + machines[:i], f"Ann+{i}@example.org")
                  for i in range(3)]
        leader = leader_of(machines)
        # On a busy machine, an unplanned election can end the guessing earlier.
        self.assertLessEqual(sum(counts), 10)
        if ask_node(leader, "GET", "/raft/status").json["term"] == term:
            self.assertEqual(counts, [5, 5, 0])

        leader.kill()
        machines.remove(leader)
        self.assertEqual(self.send(machines[0], proof).code, "link_only")
        self.assertEqual(self.guesses(machines, "ann@example.org"), 0)
        self.assert_answer(self.send(machines[1], {"link": link}, "a key that nobody guesses"), 201)


if __name__ == "__main__":
    main()
