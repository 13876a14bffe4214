#!/usr/bin/env python3
"""Bidder tokens, which prove a name without an account."""

import gzip
import hashlib
import hmac
import json
import time
import unittest

from harness.accounts import ACCOUNTS, people
from harness.command import run_gavel, verified
from harness.gavel_process import OPERATOR
from harness.raft_test import RaftTest
from harness.system_test import SystemTest

LAMP = {"name": "Lamp", "starting_bid": 50}
KEY = "the key for the bidders of a test"
ADMIN = "the secret of the operators"
# Printed by `gavel token ann 315360000` of release 0.1 with KEY.
TOKEN_OF_0_1 = ("616e6e.2113584461."
                "efcbd926025ea593745b94c4650ec6a6464af88564a3b61410275f84c6717a12")
GO = "/auction.AuctionGateway/Execute"
ARRANGEMENTS = ({}, {"separate": True}, {"separate": True, "coordinators": 1})


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def token_of(name, seconds=3600, key=KEY):
    """As other programs make them."""
    text = f"{name.encode().hex()}.{int(time.time()) + seconds}"
    signature = hmac.new(key.encode(), f"gavel bidder {text}".encode(), hashlib.sha256)
    return f"{text}.{signature.hexdigest()}"


class BidderTokens(SystemTest):
    RULES = {"proxy": True, "increments": 5, "retractions": True}

    def keyed(self, environment=None, **arrangement):
        return self.platform(environment={"BIDDER_TOKEN_KEY": KEY, "ADMIN_TOKEN": ADMIN,
                                          **(environment or {})}, **arrangement)

    def check_rights(self, gavel, service, prefix="/api/auctions"):
        ann = bearer(token_of("ann"))
        ruled, sealed, plain, own = (
            "/" + gavel.create(headers=ann, **rules)["id"]
            for rules in (self.RULES, {"format": "vickrey"}, {}, {"seller": "ann"}))
        for path, body, without_token, with_anns in (
                (ruled + "/bid", {"bidder": "ann", "max_amount": 90}, 401, 200),
                (ruled + "/bid", {"bidder": "bob", "max_amount": 90}, 401, 403),
                (ruled + "/bid", {"bidder": "bob", "amount": 95}, 200, 403),
                (ruled + "/bids/bulk", {"bids": [{"bidder": "bob", "max_amount": 99}]}, 401, 403),
                (sealed + "/bid", {"bidder": "ann", "amount": 90}, 401, 200),
                (sealed + "/bid", {"bidder": "bob", "amount": 90}, 401, 403),
                (sealed + "/bids/bulk", {"bids": [{"bidder": "bob", "amount": 99}]}, 401, 403),
                (ruled + "/retract", {"bidder": "ann"}, 401, 200),
                (ruled + "/retract", {"bidder": "bob"}, 401, 403),
                (ruled + "/buy_now", {"bidder": "bob"}, 409, 403),
                (plain + "/bid", {"bidder": "bob", "amount": 60}, 200, 403),
                (own + "/bid", {"bidder": "shill", "amount": 60}, 200, 403),
                (own + "/close", {}, 401, 200),
                (plain + "/close", {}, 200, 200),
                ("", {**LAMP, "seller": "ann"}, 401, 201),
                ("", {**LAMP, "seller": "bob"}, 401, 403)):
            with self.subTest(service=service, path=path, body=body):
                statuses = [gavel.call("POST", prefix + path, body, headers, service).status
                            for headers in (bearer("wrong"), ann, None)]
                self.assertEqual(statuses, [401, with_anns, without_token])
        verified(gavel.call("GET", f"/api/auctions{ruled}/proof").text)
        verified(gavel.call("GET", f"/api/auctions{own}/proof").text)

    def test_what_a_forged_name_could_harm_needs_the_token(self):
        for arrangement in (*ARRANGEMENTS, {"environment": {"AUCTION_LOG": "memory:"}}):
            with self.subTest(arrangement):
                gavel = self.keyed(**arrangement)
                self.check_rights(gavel, "gateway")
                self.check_rights(gavel, "frontend")
                self.check_rights(gavel, "auction_service", "/auctions")
                gavel.stop()

    def test_a_token_that_is_sent_with_an_order_must_be_the_buyers(self):
        gavel = self.keyed()

        def created(path, kind, fields):
            answer = gavel.call("POST", path, fields, bearer(ADMIN))
            self.assert_answer(answer, 201)
            return f"{path}/{answer.json[kind]['id']}"

        sale = created("/api/sales", "sale", {"name": "Gala", "currency": "EUR"})
        seat = created(sale + "/items", "item", {"name": "Seat", "price": 20})
        self.assert_answer(gavel.call("POST", sale + "/open", {}, bearer(ADMIN)), 200)
        statuses = [gavel.call("POST", seat + "/orders", {"bidder": "bob"}, headers).status
                    for headers in (bearer("wrong"), bearer(token_of("ann")),
                                    bearer(token_of("bob")), None)]
        self.assertEqual(statuses, [401, 403, 201, 201])

    def test_only_a_whole_token_of_this_key_counts_and_only_until_it_expires(self):
        gavel = self.keyed()
        bid = f"/api/auctions/{gavel.create(**self.RULES)['id']}/bid"
        good = token_of("ann")
        for token in (token_of("ann", -1), token_of("ann", key=KEY + "x"), good[:-1], good + "0",
                      "626f62" + good[6:], "..", ".", "x" * 3000):
            answer = gavel.call("POST", bid, {"bidder": "ann", "max_amount": 90}, bearer(token))
            self.assertEqual((answer.status, answer.error),
                             (401, "the bidder's token is wrong, or has expired"))
        printed = run_gavel("token", "ann", environment=gavel.environment).stdout.strip()
        self.assertAlmostEqual(int(printed.split(".")[1]), time.time() + 86_400, delta=600)
        gavel.restart()
        for amount, token in ((90, TOKEN_OF_0_1), (100, printed)):
            self.assert_answer(gavel.call("POST", bid, {"bidder": "ann", "max_amount": amount},
                                          bearer(token)), 200)

    def test_a_token_gives_no_right_of_an_account_or_an_operator(self):
        gavel = self.keyed()
        [person] = people(gavel, 1)
        lot = f"/api/auctions/{gavel.create(**self.RULES)['id']}"
        self.assert_answer(gavel.call("POST", lot + "/bid", {"max_amount": 90}, person.headers),
                           200)
        forged = bearer(token_of(person.name))
        for path, body, headers, status in (
                (lot + "/bid", {"bidder": person.name, "max_amount": 99}, forged, 403),
                (lot + "/retract", {"bidder": person.name}, forged, 401),
                ("/api/auctions", {**LAMP, "seller": person.name}, forged, 403),
                (lot + "/bid", {"bidder": "ann", "max_amount": 99}, person.headers, 401),
                (lot + "/cancel", {}, bearer(token_of("ann")), 401)):
            with self.subTest(path=path, body=body):
                self.assert_answer(gavel.call("POST", path, body, headers), status)

    def test_operators_need_no_token_and_admin_token_stays(self):
        gavel = self.keyed()
        own = gavel.create(headers=bearer(ADMIN), seller="ann")["id"]
        self.assert_answer(gavel.call("POST", f"/api/auctions/{own}/close", {}, bearer(ADMIN)), 200)
        self.assertNotIn("ADMIN_TOKEN", gavel.one.log())
        self.assertNotIn("next version", run_gavel("--help").stdout)

    def test_with_accounts_a_token_is_no_account(self):
        gavel = self.keyed(ACCOUNTS)
        lot = gavel.create(headers=OPERATOR)["id"]
        self.assert_answer(gavel.bid(lot, "ann", 60, bearer(token_of("ann"))), 401)

    def test_without_a_key_tokens_mean_nothing(self):
        gavel = self.platform()
        lot = f"/api/auctions/{gavel.create(**self.RULES)['id']}"
        self.assert_answer(gavel.call("POST", lot + "/bid", {"bidder": "ann", "max_amount": 90},
                                      bearer("wrong")), 200)
        self.assert_answer(gavel.call("POST", lot + "/retract", {"bidder": "ann"},
                                      bearer(token_of("ann", key=""))), 401)
        self.assertNotIn("bidder_tokens", gavel.call("GET", "/api/status").json)

    def test_the_status_says_that_tokens_are_needed(self):
        gavel = self.keyed()
        for service in ("gateway", "frontend"):
            answer = gavel.call("GET", "/api/status", None, {"Accept-Encoding": "gzip"}, service)
            is_compressed = "content-encoding" in answer.headers
            body = gzip.decompress(answer.body) if is_compressed else answer.body
            self.assertIs(json.loads(body)["bidder_tokens"], True)

    def test_the_command_refuses_what_makes_no_token(self):
        for key, arguments, reason in (("", ("ann",), "BIDDER_TOKEN_KEY must be set"),
                                       ("short", ("ann",), "at least 16 characters"),
                                       (KEY, ("",), "1 to 255 bytes"),
                                       (KEY, ("x" * 256,), "1 to 255 bytes"),
                                       (KEY, ("#1",), "reserved for accounts"),
                                       (KEY, ("ann", "0"), "lifetime of a token must be 1 to"),
                                       (KEY, ("ann", "1h"), "lifetime of a token must be 1 to")):
            ended = run_gavel("token", *arguments, environment={"BIDDER_TOKEN_KEY": key})
            self.assertEqual((ended.status, ended.stdout), (1, ""))
            self.assertIn(reason, ended.stderr)


class Cluster(RaftTest):
    def test_a_node_passes_a_bidders_token_on_to_the_leader(self):
        cluster = self.cluster(3, environment={"BIDDER_TOKEN_KEY": KEY})
        follower = cluster.others(cluster.wait_leader())[0]
        for headers, status in (({}, 401), (bearer(token_of("ann")), 201)):
            self.assert_answer(follower.call("POST", "/auctions", {**LAMP, "seller": "ann"},
                                             headers), status)


if __name__ == "__main__":
    unittest.main()
