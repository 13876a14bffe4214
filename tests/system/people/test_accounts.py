#!/usr/bin/env python3
"""Attacks on the rights of accounts. test_access.py has those on the ports themselves."""

from __future__ import annotations

import signal
import time
from typing import Any, Callable, Mapping

from harness.accounts import (ACCOUNTS, cards, change, internal_ports, people, public_ports,
                              sign_in, with_token, write)
from harness.command import verified
from harness.gavel_process import (HANGS_AFTER_S, OPERATOR, PORT_VARIABLES, SERVICES_HOST,
                                   Platform, free_port)
from harness.http_client import Answer, call, is_ready
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for

LAMP = {"name": "Lamp", "starting_bid": 50}


def offers(**bidder: str) -> dict[str, dict[str, Any]]:
    """The body of each write that has a bidder."""
    return {"bid": {"amount": 60, **bidder}, "bulk": {"bids": [{"amount": 60, **bidder}]},
            "buy_now": bidder}


class AccountsTest(SystemTest):
    gavel: Platform

    @staticmethod
    def add_operator(gavel: Platform) -> None:
        """Without an operator, the gateway adds a link for the first one to the log."""
        people(gavel, 1, "operator")

    def assert_refusal(self, port: str, answer: Answer, status: int, code: str) -> None:
        if port == "go_gateway":
            self.assertEqual((answer.status, list(answer.json)), (200, ["message"]), str(answer))
        else:
            self.assertEqual((answer.status, answer.code), (status, code), str(answer))

    def assert_refused(self, action: str, auction: str, body: Mapping[str, Any],
                       headers: Mapping[str, str], status: int, code: str) -> None:
        """Sends the write to every port. All refuse it, and the log does not grow."""
        before = self.gavel.log_index()
        for port in public_ports(action):
            with self.subTest(action, port=port):
                self.assert_refusal(port, write(self.gavel, port, action, auction, body, headers),
                                    status, code)
        for port in internal_ports(action):
            with self.subTest(action, port=port):
                self.assert_answer(write(self.gavel, port, action, auction, body, headers), 401)
        self.assertEqual(self.gavel.log_index(), before, "the log does not grow")


class Attacks:
    """The tests, for one process and for separate ones. Each test has people of its own, because
    an account can send only 50 requests a second."""

    separate = False

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform(separate=cls.separate, go_port=True, environment=ACCOUNTS)
        cls.add_operator(cls.gavel)
        [cls.seller] = people(cls.gavel, 1, "seller")

    def auction(self, **rules: Any) -> str:
        return self.gavel.create(headers=self.seller.headers, **rules)["id"]

    def test_an_account_bids_on_every_port_for_clients(self):
        auction = self.auction()
        [ann] = people(self.gavel, 1)
        amount = 60
        for person in (ann, with_token(self.gavel, ann)):
            for port in public_ports("bid"):
                for bidder in ({}, {"bidder": ann.name}):
                    amount += 1
                    answer = write(self.gavel, port, "bid", auction, {"amount": amount, **bidder},
                                   person.headers)
                    self.assert_answer(answer, 200)
                    shown = answer.json["auction"]
                    self.assertEqual((shown["highest_bidder"], shown["current_bid"]),
                                     (ann.name, amount))

    def test_nothing_is_written_without_a_valid_credential(self):
        auction = self.auction(buy_now_price=500)
        for action, body in {**offers(bidder="ann"), "create": LAMP, "close": {},
                             "cancel": {}}.items():
            self.assert_refused(action, auction, body, {}, 401, "no_credential")
        for headers, code in (
                ({"Gavel-Caller": "house"}, "no_credential"),
                ({"Gavel-Caller": "house", "Gavel-Cluster-Token": "a guess"}, "no_credential"),
                ({"Authorization": "Bearer gavel_" + "A" * 22}, "unknown_credential"),
                ({"Cookie": "gavel=" + "A" * 22}, "unknown_credential")):
            self.assert_refused("bid", auction, {"bidder": "ann", "amount": 60}, headers, 401, code)

    def test_without_a_valid_credential_a_bid_that_cannot_win_gets_401_too(self):
        auction = self.auction()
        closed = write(self.gavel, "gateway", "close", auction, {}, self.seller.headers)
        self.assert_answer(closed, 200)
        unknown = {"Authorization": "Bearer gavel_" + "A" * 22}
        for headers, code in (({}, "no_credential"), (unknown, "unknown_credential")):
            self.assert_refused("bid", auction, {"bidder": "ann", "amount": 1}, headers, 401, code)

    def test_signing_in_with_unknown_links_does_not_fill_the_log(self):
        before = self.gavel.log_index()
        for port in ("gateway", "frontend"):
            answer = self.gavel.call("POST", "/api/sign_in", {"link": "A" * 22}, service=port)
            self.assertEqual((answer.status, answer.code), (410, "link_used"))
        self.assertEqual(self.gavel.log_index(), before)

    def test_an_account_cannot_bid_under_another_name(self):
        auction = self.auction(buy_now_price=500)
        ann, bob = people(self.gavel, 2)
        for name in (bob.name, "bob"):
            for action, body in offers(bidder=name).items():
                self.assert_refused(action, auction, body, ann.headers, 403, "other_account")
        self.assert_refused("bid", auction, {"bidder": bob.name, "amount": 60},
                            with_token(self.gavel, ann).headers, 403, "other_account")

    def test_only_the_owner_closes_an_auction(self):
        auction = self.auction()
        [ann], [sam] = people(self.gavel, 1), people(self.gavel, 1, "seller")
        for person in (ann, with_token(self.gavel, ann), sam):
            self.assert_refused("close", auction, {}, person.headers, 403, "not_owner")
        closed = write(self.gavel, "go_gateway", "close", auction, {}, self.seller.headers)
        self.assertEqual(closed.json["auction"]["status"], "CLOSED")

    def test_a_suspended_account_can_only_read(self):
        auction = self.auction()
        [ann] = people(self.gavel, 1)
        token = with_token(self.gavel, ann)
        change(self.gavel, ann, state="suspended")
        self.assert_refused("bid", auction, {"amount": 60}, ann.headers, 401, "unknown_credential")
        link = self.gavel.call("POST", "/api/links", {"account": ann.number}, OPERATOR).json["link"]
        for person in (sign_in(self.gavel, link), token):
            self.assert_refused("bid", auction, {"amount": 60}, person.headers, 403, "suspended")
            account = self.gavel.call("GET", "/api/me", headers=person.headers).json["account"]
            self.assertEqual(account["number"], ann.number)
        change(self.gavel, ann, state="active")
        answer = write(self.gavel, "gateway", "bid", auction, {"amount": 60}, token.headers)
        self.assert_answer(answer, 200)

    def test_a_bidder_has_no_rights_of_an_operator(self):
        [ann] = people(self.gavel, 1, limit=10)
        token = with_token(self.gavel, ann)
        own, auction = f"/api/accounts/{ann.number}", self.auction()
        before = self.gavel.log_index()
        for method, path, body in (
                ("POST", "/api/accounts", {"count": 1, "role": "operator", "limit": None}),
                ("PATCH", own, {"role": "operator"}), ("PATCH", own, {"limit": None}),
                ("POST", "/api/links", {"account": self.seller.number}),
                ("DELETE", f"/api/accounts/{self.seller.number}", None),
                ("POST", f"/api/auctions/{auction}/cancel", {}),
                ("GET", "/api/audit", None), ("GET", "/api/webhooks", None),
                ("POST", "/api/webhooks", {"url": "https://example.com/"}),
                ("GET", "/metrics", None)):
            for headers, status in (({}, 401), (ann.headers, 403), (token.headers, 403)):
                with self.subTest(f"{method} {path} {body}", status=status):
                    self.assert_answer(self.gavel.call(method, path, body, headers), status)
        self.assert_answer(self.gavel.call("POST", "/api/tokens", {}, token.headers), 403)
        self.assertEqual(self.gavel.log_index(), before, "the log does not grow")


class InOneProcess(Attacks, AccountsTest):
    pass


class InSeparateProcesses(Attacks, AccountsTest):
    separate = True

    def other_gateway(self) -> int:
        """The port of a second gateway."""
        port = free_port(SERVICES_HOST)
        process = self.gavel.add_process(
            f"gateway_{port}", {"SERVICE": "gateway", PORT_VARIABLES["gateway"]: str(port),
                                PORT_VARIABLES["go_gateway"]: ""})
        self.addCleanup(self.gavel.processes.pop, process.name)
        self.addCleanup(process.kill)
        process.start()
        wait_for(lambda: is_ready(port), 10, "the second gateway is ready")
        return port

    def test_every_gateway_refuses_a_revoked_credential(self):
        path = f"/api/auctions/{self.auction()}/bid"
        [ann] = people(self.gavel, 1)
        token = with_token(self.gavel, ann)
        other = self.other_gateway()
        for amount, person in ((60, ann), (61, token)):
            self.assert_answer(call(other, "POST", path, {"amount": amount}, person.headers), 200)
        [listed] = self.gavel.call("GET", "/api/tokens", headers=ann.headers).json["tokens"]
        self.assert_answer(self.gavel.call("DELETE", f"/api/tokens/{listed['id']}",
                                           headers=ann.headers), 204)
        before = self.gavel.log_index()
        refused = call(other, "POST", path, {"amount": 70}, token.headers)
        self.assertEqual((refused.status, refused.code), (401, "unknown_credential"))
        self.assertEqual(self.gavel.log_index(), before, "the log does not grow")
        self.assert_answer(call(other, "POST", path, {"amount": 70}, ann.headers), 200)
        self.assert_answer(self.gavel.call("POST", "/api/sign_out", {}, ann.headers), 204)
        self.assert_answer(call(other, "POST", path, {"amount": 80}, ann.headers), 401)

    def test_without_the_accounts_service_everybody_signed_in_continues_to_bid(self):
        auction = self.auction()
        [ann] = people(self.gavel, 1)
        accounts = self.gavel.processes["accounts_service"]
        accounts.kill()
        try:
            for amount, port in enumerate(("gateway", "frontend"), start=60):
                answer = write(self.gavel, port, "bid", auction, {"amount": amount}, ann.headers)
                self.assert_answer(answer, 200)
            answer = write(self.gavel, "gateway", "close", auction, {}, self.seller.headers)
            self.assert_answer(answer, 200)
        finally:
            accounts.start()
            self.gavel.wait_ready()


class TwoPhaseCommit(AccountsTest):
    def test_only_the_owner_closes_an_auction(self):
        self.gavel = self.platform(separate=True, coordinators=1, go_port=True,
                                   environment=ACCOUNTS)
        sue, sam = people(self.gavel, 2, "seller")
        auction = self.gavel.create(headers=sue.headers)["id"]
        for port in public_ports("close"):
            with self.subTest(port=port):
                answer = write(self.gavel, port, "close", auction, {}, sam.headers)
                self.assert_refusal(port, answer, 403, "not_owner")
        forged = {"transaction": {"id": "forged", "kind": "close", "auction_id": auction,
                                  "vote_time_ms": 1_000, "participants": []}}
        self.assert_answer(self.gavel.call("POST", "/two_phase/vote_request", forged, sue.headers,
                                           "auction_service"), 401)
        self.assertEqual(self.gavel.auctions()[0]["status"], "OPEN")
        answer = write(self.gavel, "gateway", "close", auction, {}, sue.headers)
        self.assert_answer(answer, 200)


class WholeLinks(AccountsTest):
    def test_each_kind_of_link_is_checked_and_signs_in_as_the_api_has_returned_it(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        [operator] = people(self.gavel, 1, "operator")
        for path, body in (("/api/me/device_link", {"state": "watched=1/2?"}),
                           ("/api/me/recovery_link", {}), ("/api/links", {"uses": 1})):
            with self.subTest(path):
                made = self.gavel.call("POST", path, body, operator.headers)
                link = {"link": made.json["link"]}
                self.assert_answer(self.gavel.call("POST", "/api/sign_in/check", link), 204)
                self.assert_answer(self.gavel.call("POST", "/api/sign_in", link), 201)
                self.assert_answer(self.gavel.call("POST", "/api/sign_in/check", link), 410)

    def test_the_check_of_a_link_names_the_role_with_which_it_signs_in(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        [operator] = people(self.gavel, 1, "operator")
        for path, body, role in (("/api/links", {}, "bidder"),
                                 ("/api/links", {"role": "clerk"}, "clerk"),
                                 ("/api/me/recovery_link", {}, "operator")):
            with self.subTest(role):
                link = self.gavel.call("POST", path, body, operator.headers).json["link"]
                check = {"link": link, "with_name": True}
                checked = self.gavel.call("POST", "/api/sign_in/check", check)
                self.assertEqual(checked.json["role"], role)

    def test_only_the_slip_of_a_bidder_lasts_longer_than_30_days(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        [ann], [clerk] = people(self.gavel, 1), people(self.gavel, 1, "clerk")
        for path, body, days, status in (
                ("/api/links", {"account": ann.number}, 367, 400),
                ("/api/links", {"account": clerk.number}, 31, 400), ("/api/links", {}, 31, 400),
                ("/api/accounts", {"count": 1, "role": "clerk"}, 31, 400),
                ("/api/links", {"account": ann.number}, 300, 201),
                ("/api/accounts", {"count": 1}, 100, 201)):
            body = {**body, "expires_at": time.time() + days * 86_400}
            answer = self.gavel.call("POST", path, body, OPERATOR)
            self.assertEqual(answer.status, status, body)
            if status == 400:
                self.assertRegex(answer.json["error"], "^expires_at must be .*at most")
        change(self.gavel, ann, role="clerk")
        links = self.gavel.call("GET", "/api/links", None, OPERATOR).json["links"]
        [link] = [one for one in links if one.get("account") == ann.number]
        self.assertAlmostEqual(link["expires_at"], time.time() + 30 * 86_400, delta=600)


class OrderlyStop(AccountsTest):
    def assert_audited(self, gavel: Platform, stop: Callable[[], object]) -> None:
        [ann] = people(gavel, 1)
        change(gavel, ann, state="suspended")
        stop()
        gavel.stop()
        gavel.start()
        rows = gavel.call("GET", "/api/audit", None, OPERATOR).json["rows"]
        self.assertEqual([row["count"] for row in rows if row["action"] == "PATCH" and
                          row["target"] == f"/api/accounts/{ann.number}"], [1])

    def test_one_process_stores_the_audit_row_of_the_last_change(self) -> None:
        gavel = self.platform(environment=ACCOUNTS)
        self.assert_audited(gavel, gavel.one.stop)

    def test_separate_services_store_it_in_whichever_order_they_stop(self) -> None:
        gavel = self.platform(separate=True, environment=ACCOUNTS)

        def stop_together() -> None:
            both = [gavel.processes[name] for name in ("accounts_service", "gateway")]
            for process in both:
                process.signal(signal.SIGTERM)
            for process in both:
                self.assertEqual(process.wait(HANGS_AFTER_S), 0)

        for order, stop in (("gateway first", gavel.processes["gateway"].stop),
                            ("accounts first", gavel.processes["accounts_service"].stop),
                            ("together", stop_together)):
            with self.subTest(order):
                self.assert_audited(gavel, stop)


class OpenMode(AccountsTest):
    def test_a_caller_without_a_credential_cannot_act_for_an_account(self):
        for separate in (False, True):
            self.gavel = self.platform(separate=separate, go_port=True)
            self.add_operator(self.gavel)
            [sue] = people(self.gavel, 1, "seller")
            owned = self.gavel.create(headers=sue.headers)["id"]
            free = self.gavel.create(retractions=True)["id"]
            self.assert_answer(self.gavel.bid(free, "ann", 60), 200)
            before = self.gavel.log_index()
            for action, auction, body, status, code in (
                    ("close", owned, {}, 401, "no_credential"),
                    ("retract", free, {"bidder": "ann"}, 401, "no_credential"),
                    ("cancel", free, {}, 401, "no_credential"),
                    ("create", "", {**LAMP, "seller": "ann"}, 403, "reserved_name"),
                    ("bid", free, {"bidder": sue.name, "amount": 70}, 403, "reserved_name")):
                for port in public_ports(action) + internal_ports(action):
                    with self.subTest(f"{action} {body}", port=port, separate=separate):
                        answer = write(self.gavel, port, action, auction, body)
                        self.assert_refusal(port, answer, status, code)
            self.assertEqual(self.gavel.log_index(), before, "the log does not grow")
            self.assert_answer(write(self.gavel, "gateway", "close", free, {}), 200)


class Deletion(AccountsTest):
    NAME = "Zenobia Quartermain"

    def files_with_the_name(self) -> list[str]:
        """Databases and logs."""
        return [path.name for path in self.gavel.folder.rglob("*")
                if path.is_file() and self.NAME.lower().encode() in path.read_bytes().lower()]

    def test_a_deleted_name_is_in_no_file_and_the_proof_is_still_valid(self):
        # A scheduled backup would keep the name until the next one.
        self.gavel = self.platform(environment={**ACCOUNTS, "BACKUP_DIR": "off"})
        [sue], [card] = people(self.gavel, 1, "seller"), cards(self.gavel, 1)
        guest = sign_in(self.gavel, card["link"], self.NAME)
        auction = self.gavel.create(headers=sue.headers)["id"]
        for action, person, body in (("bid", guest, {"amount": 60}), ("close", sue, {})):
            answer = write(self.gavel, "gateway", action, auction, body, person.headers)
            self.assert_answer(answer, 200)
        self.assertTrue(self.files_with_the_name(), "the name was stored")
        path = f"/api/accounts/{guest.number}"
        refused = self.gavel.call("DELETE", path, headers=guest.headers)
        self.assert_answer(refused, 409)  # the guest has just won
        self.assert_answer(self.gavel.call("DELETE", path, {"force": True}, OPERATOR), 204)
        self.assertEqual(self.files_with_the_name(), [])
        self.assert_answer(self.gavel.call("GET", "/api/accounts", headers=guest.headers), 401)
        proof = self.gavel.call("GET", f"/api/auctions/{auction}/proof").text
        self.assertIn(f'"{guest.name}"', proof)
        verified(proof)
        self.gavel.stop()
        self.assertEqual(self.files_with_the_name(), [])


if __name__ == "__main__":
    main()
