#!/usr/bin/env python3
"""Bidder tokens, which prove a name without an account."""

import gzip
import hashlib
import hmac
import json
import re
import time
import unittest

from harness.accounts import ACCOUNTS, internal_ports, people, public_ports, write
from harness.command import run_gavel, verified
from harness.gavel_process import OPERATOR
from harness.openapi import Description
from harness.raft_test import RaftTest
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

LAMP = {"name": "Lamp", "starting_bid": 50}
KEY = "the key for the bidders of a test"
ADMIN = "the secret of the operators"
# Printed by `gavel token ann 315360000` of release 0.1 with KEY.
TOKEN_OF_0_1 = ("616e6e.2113584461."
                "efcbd926025ea593745b94c4650ec6a6464af88564a3b61410275f84c6717a12")
ARRANGEMENTS = ({}, {"separate": True}, {"separate": True, "coordinators": 1})


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def token_of(name, seconds=3600, key=KEY):
    """As other programs make them."""
    text = f"{name.encode().hex()}.{int(time.time()) + seconds}"
    signature = hmac.new(key.encode(), f"gavel bidder {text}".encode(), hashlib.sha256)
    return f"{text}.{signature.hexdigest()}"


ANN, BOB, SAM, MALLORY = (bearer(token_of(name)) for name in ("ann", "bob", "sam", "mallory"))


class TokensTest(SystemTest):
    RULES = {"proxy": True, "increments": 5, "retractions": True}

    def keyed(self, environment=None, **arrangement):
        return self.platform(environment={"BIDDER_TOKEN_KEY": KEY, "ADMIN_TOKEN": ADMIN,
                                          **(environment or {})}, **arrangement)


class EveryOperation(TokensTest):
    # They need no token, and change nothing that belongs to a user.
    FOR_ANYBODY = {"/api/sign_in", "/api/sign_in/check", "/api/sign_out", "/api/setup/phone",
                   "/api/sign_in/provider/callback", "/api/stripe/webhook",
                   "/api/unsubscribe/{key}",
                   "/auction.AuctionGateway/GetHistory"}
    # The holder of any token may do this.
    FOR_ANY_TOKEN = {"/api/images"}

    def setUp(self):
        self.gavel = gavel = self.keyed()
        self.lot = gavel.create(headers=SAM, reference="sams-secret", reserve=777,
                                buy_now_price=900,
                                buy_now_policy="always", **self.RULES)["id"]
        self.assert_answer(gavel.call("POST", f"/api/auctions/{self.lot}/bid",
                                      {"max_amount": 88}, ANN), 200)
        self.sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "EUR"},
                               OPERATOR).json["sale"]["id"]
        self.item = gavel.call("POST", f"/api/sales/{self.sale}/items",
                               {"name": "Seat", "price": 20}, OPERATOR).json["item"]["id"]
        self.assert_answer(gavel.call("POST", f"/api/sales/{self.sale}/open", {}, OPERATOR), 200)

    def body_for(self, path, operation):
        """A valid request in the name of Ann or Sam."""
        bid, lot = {"bidder": "ann", "amount": 99}, {**LAMP, "seller": "sam"}
        content = operation.get("requestBody", {}).get("content", {}).get("application/json", {})
        example = next(iter(content.get("examples", {"": {"value": {}}}).values()))["value"]
        by_end = {"/auctions": lot, "/auctions/bulk": {"auctions": [lot]}, "/relist": lot,
                  "/bid": bid, "/bids/bulk": {"bids": [bid]}, "/{auction_id}": {"name": "Mine"},
                  "/purchases": {"bidder": "ann", "lines": [{"item_id": self.item, "quantity": 1}]},
                  "/Execute": {"command": "place_bid", "auction": {"id": self.lot},
                               "bidder": "ann", "bid_amount": 99},
                  "/withdraw": {"method": "POST", "path": f"/api/auctions/{self.lot}/bid",
                                "key": "k", "body": json.dumps(bid)},
                  "/terms/accept": {**example, "bidder": "ann"}}
        by_end |= {end: {"bidder": "ann"} for end in (
            "/buy_now", "/retract", "/offer/accept", "/offer/decline", "/orders")}
        return next((body for end, body in by_end.items() if path.endswith(end)), example)

    def target_of(self, path):
        known = {"auction_id": self.lot, "sale_id": self.sale, "item_id": self.item,
                 "sha256": "0" * 64, "day": "2026-01-31"}
        return re.sub(r"{(\w+)}", lambda name: str(known.get(name[1], 1)), path)

    def test_no_write_takes_effect_without_a_token_or_with_another_users(self):
        before = self.gavel.log_index()
        writes = {key: one for key, one in Description(self.gavel).operations.items()
                  if key[0] != "GET" and key[1] not in self.FOR_ANYBODY}
        self.assertGreater(len(writes), 100)
        for (method, path), operation in writes.items():
            is_for_names = operation["x-route"]["callers"] in (
                "bidders", "sellers", "anybody_for_herself")
            for headers in (None,) if path in self.FOR_ANY_TOKEN else (None, MALLORY):
                with self.subTest(f"{method} {path}", has_token=bool(headers)):
                    answer = self.gavel.call(method, self.target_of(path),
                                             self.body_for(path, operation), headers)
                    if path.endswith("/Execute"):
                        self.assertRegex(answer.text, "needs a bidder's token|another bidder's")
                    elif not headers:
                        self.assertEqual(answer.status, 401, answer)
                    else:  # the auction service checks the fields of the staff's requests first
                        self.assertIn(answer.status,
                                      (403,) if is_for_names else (400, 401, 403, 404),
                                      answer)
        self.assertEqual(self.gavel.log_index(), before)

    def test_no_read_shows_a_secret_without_a_token_or_with_another_users(self):
        for (method, path), operation in Description(self.gavel).operations.items():
            if method != "GET" or path == "/api/updates/stream":
                continue
            for headers in (None, MALLORY):
                with self.subTest(path, has_token=bool(headers)):
                    answer = self.gavel.call("GET", self.target_of(path), None, headers)
                    self.assertNotRegex(answer.body,
                                        rb'sams-secret|"reserve": ?777|secret_bids":\[')
                    is_public = operation["x-route"].get("callers", "anybody") == "anybody"
                    if not is_public and path != "/api/settlement/me":
                        self.assertIn(answer.status, (400, 401, 403, 404) if headers else (401,))

    def test_a_private_read_needs_the_token_of_its_user(self):
        lot = f"/api/auctions/{self.lot}"
        for path, own in (("/api/notifications?recipient=ann", ANN), ("/api/me?bidder=ann", ANN),
                          ("/api/settlement/me?bidder=ann", ANN), (lot + "/reserve", SAM)):
            with self.subTest(path):
                statuses = [self.gavel.call("GET", path, None, headers).status
                            for headers in (None, MALLORY, own, bearer(ADMIN))]
                self.assertEqual(statuses, [401, 403, 200, 200])
        statuses = [self.gavel.call("GET", lot + "/receipt", None, headers).status
                    for headers in (None, MALLORY, ANN)]
        self.assertEqual(statuses, [401, 404, 200])
        [guest] = people(self.gavel, 1)
        for path, status in (("?recipient=ann", 403), ("", 403), ("?recipient=", 403),
                             (f"?recipient=%23{guest.number}", 200)):
            self.assert_answer(self.gavel.call("GET", "/api/notifications" + path, None,
                                               guest.headers), status)


class Notices(TokensTest):
    def test_each_user_gets_only_her_own(self):
        gavel = self.keyed()
        lot = gavel.create(headers=SAM)["id"]
        own = f"/api/updates/stream?lots={lot}"

        def stream(path, headers=None):
            return self.enterContext(StreamReader(gavel.ports["gateway"], path, headers))

        self.assertEqual([stream(own + "&bidder=ann", headers).status for headers in (None, BOB)],
                         [401, 403])
        streams = [stream(own, ANN), stream(own, bearer(token_of("ANN"))), stream(own),
                   stream("/api/updates/stream?notices=1")]
        for one in streams:
            one.snapshot()
        self.assert_answer(gavel.bid(lot, "ann", 60, ANN), 200)
        self.assert_answer(gavel.bid(lot, "bob", 70, BOB), 200)
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/close", {}, SAM), 200)
        for one in streams:
            one.wait(lambda events: any(event.type == "auction" and event.json["status"] == "CLOSED"
                                        for event in events), 10, "the end")
        self.assertEqual([[event.json["kind"] for event in one.of_type("notice")]
                          for one in streams],
                         [["outbid", "lost"], [], [], []])
        for headers, kinds in ((ANN, ["lost"]), (BOB, ["won"]), (bearer(ADMIN), ["won", "lost"])):
            notices = gavel.call("GET", "/api/notifications?kinds=won,lost", None, headers)
            self.assertEqual([one["kind"] for one in notices.json["notifications"]], kinds)
        self.assert_answer(gavel.call("GET", "/api/notifications"), 401)
        self.assert_answer(gavel.call("GET", "/notifications", service="notifier_service"), 401)
        self.assert_answer(gavel.call("POST", "/events", {"event_type": "note"},
                                      service="history_service"), 401)


class Internet(TokensTest):
    VISITOR = {"X-Forwarded-For": "8.8.8.8"}
    PROXY = {"TRUSTED_PROXIES": "127.0.0.1"}

    def test_the_key_alone_serves_private_networks_only(self):
        gavel = self.keyed(self.PROXY)
        self.assert_answer(gavel.call("POST", "/api/auctions", LAMP, {**SAM, **self.VISITOR}), 403)

    def test_each_name_has_a_rate_limit_of_its_own(self):
        gavel = self.keyed({"ACCESS": "tokens", "RATE_LIMIT_PER_SECOND": "1",
                            "RATE_LIMIT_BURST": "3", **self.PROXY})

        def status(headers):
            return gavel.call("GET", "/api/me", None, {**headers, **self.VISITOR}).status

        # A new token of the same name does not help.
        self.assertIn(429, [status(bearer(token_of("ann", 60 + n))) for n in range(60)])
        self.assertEqual([status(BOB), status({}), status(bearer(ADMIN))], [200, 200, 200])
        self.assert_answer(gavel.call("POST", "/auctions", LAMP, SAM, "auction_service"), 401)

    def test_a_page_of_the_site_writes_with_a_token(self):
        gavel = self.keyed({"ACCESS": "tokens", "CORS_ORIGINS": "https://shop.example.com"})
        for origin, status in (("https://shop.example.com", 201), ("https://other.example", 403)):
            page = {"Origin": origin, "Sec-Fetch-Site": "cross-site"}
            self.assert_answer(gavel.call("POST", "/api/auctions", LAMP, {**SAM, **page}), status)


class BidderTokens(TokensTest):
    def check_rights(self, gavel, service, prefix="/api/auctions"):
        ruled, sealed, own = ("/" + gavel.create(headers=headers, **rules)["id"] for headers,
                              rules in (
            (SAM, self.RULES), (SAM, {"format": "vickrey"}), (ANN, {})))
        for method, path, body, with_anns in (
                ("POST", ruled + "/bid", {"bidder": "ann", "max_amount": 90}, 200),
                ("POST", ruled + "/bid", {"bidder": "bob", "max_amount": 90}, 403),
                ("POST", ruled + "/bid", {"bidder": "bob", "amount": 95}, 403),
                ("POST", ruled + "/bid", {"bidder": "Ann", "amount": 95}, 403),
                ("POST", ruled + "/bids/bulk", {"bids": [{"bidder": "bob", "amount": 99}]}, 403),
                ("POST", sealed + "/bid", {"bidder": "ann", "amount": 90}, 200),
                ("POST", sealed + "/bid", {"bidder": "bob", "amount": 90}, 403),
                ("POST", ruled + "/retract", {"bidder": "ann"}, 200),
                ("POST", ruled + "/retract", {"bidder": "bob"}, 403),
                ("POST", ruled + "/buy_now", {"bidder": "bob"}, 403),
                ("POST", own + "/bid", {"bidder": "shill", "amount": 60}, 403),
                ("POST", own + "/bid", {"bidder": "ann", "amount": 60}, 409),
                ("PATCH", own, {"name": "Mine"}, 200),
                ("PATCH", sealed, {"name": "Mine"}, 403),
                ("POST", own + "/close", {}, 200),
                ("POST", ruled + "/close", {}, 403),
                ("POST", "", LAMP, 201),
                ("POST", "", {**LAMP, "seller": "ann"}, 201),
                ("POST", "", {**LAMP, "seller": "bob"}, 403)):
            with self.subTest(service=service, path=path, body=body):
                statuses = [gavel.call(method, prefix + path, body, headers, service).status
                            for headers in (bearer("wrong"), ANN, None)]
                self.assertEqual(statuses, [401, with_anns, 401])
        verified(gavel.call("GET", f"/api/auctions{ruled}/proof").text)
        verified(gavel.call("GET", f"/api/auctions{own}/proof").text)

    def test_each_write_needs_the_token_of_its_name(self):
        for arrangement in (*ARRANGEMENTS, {"environment": {"AUCTION_LOG": "memory:"}}):
            with self.subTest(arrangement):
                gavel = self.keyed(**arrangement)
                self.check_rights(gavel, "gateway")
                self.check_rights(gavel, "frontend")
                self.check_rights(gavel, "auction_service", "/auctions")
                gavel.stop()

    def test_no_port_takes_a_bid_without_its_token(self):
        gavel = self.keyed(separate=True, go_port=True)
        ports = public_ports("bid") + internal_ports("bid")
        lot = gavel.create(headers=SAM)["id"]
        for number, port in enumerate(ports):
            forged = {"Gavel-Caller": "name:" + b"ann".hex()}
            for amount, headers in ((900, None), (900, MALLORY), (900, forged), (60 + number, ANN)):
                write(gavel, port, "bid", lot, {"bidder": "ann", "amount": amount}, headers)
        answer = gavel.call("GET", f"/api/auctions/{lot}?min_index={gavel.log_index()}")
        bids = answer.json["auction"]["bids"]
        self.assertEqual([bid["amount"] for bid in bids], list(range(60, 60 + len(ports))))

    def test_the_token_names_the_seller_and_the_bidder_and_case_matters(self):
        gavel = self.keyed()
        lot = gavel.create(headers=SAM, **self.RULES)
        path = f"/api/auctions/{lot['id']}"
        self.assertEqual(lot["seller"], "sam")
        self.assert_answer(gavel.call("POST", path + "/bid", {"max_amount": 90}, ANN), 200)
        other = bearer(token_of("ANN"))
        self.assert_answer(gavel.call("POST", path + "/retract", {}, other), 409)
        self.assertNotIn("secret_bids", gavel.call("GET", "/api/me?bidder=ANN", None, other).json)
        self.assertEqual(gavel.call("GET", "/api/auctions?bidder=ANN").json["auctions"], [])
        after = gavel.call("POST", path + "/bid", {"max_amount": 200}, other).json["auction"]
        self.assertEqual((after["highest_bidder"], after["current_bid"]), ("ANN", 95))
        me = gavel.call("GET", "/api/me", None, ANN).json
        self.assertEqual((me["access"], me["bidder"]), ("tokens", "ann"))

    def test_names_that_differ_in_case_have_separate_wins_and_offers(self):
        gavel = self.keyed()
        other = bearer(token_of("ANN"))
        lots = [gavel.create(headers=SAM)["id"] for _ in range(3)]
        for lot, amount, headers in zip(lots, (60, 70, 80), (ANN, other, ANN)):
            path = f"/api/auctions/{lot}"
            self.assert_answer(gavel.call("POST", path + "/bid", {"amount": amount}, headers), 200)
            self.assert_answer(gavel.call("POST", path + "/close", {}, SAM), 200)

        def totals(path, headers):
            rows = gavel.call("GET", path, None, headers).json["winners"]
            return sorted((row["bidder"], row["sums"][0]["total"]) for row in rows)

        self.assertEqual(totals("/api/settlement", OPERATOR), [("ANN", 70), ("ann", 140)])
        self.assertEqual(totals("/api/settlement/me?bidder=ann", ANN), [("ann", 140)])
        self.assertEqual(totals("/api/settlement/me?bidder=ANN", other), [("ANN", 70)])

        path = f"/api/auctions/{gavel.create(headers=SAM)['id']}"
        for amount, headers in ((60, ANN), (70, BOB)):
            self.assert_answer(gavel.call("POST", path + "/bid", {"amount": amount}, headers), 200)
        self.assert_answer(gavel.call("POST", path + "/close", {}, SAM), 200)
        self.assert_answer(gavel.call("POST", path + "/offer", {"bidder": "ann"}, OPERATOR), 200)
        offers = [len(gavel.call("GET", f"/api/settlement/me?bidder={name}", None,
                                 headers).json["offers"])
                  for name, headers in (("ann", ANN), ("ANN", other))]
        self.assertEqual(offers, [1, 0])

    def test_a_refusal_names_the_credential_that_would_work(self):
        gavel = self.keyed()
        path = f"/api/auctions/{gavel.create(headers=SAM)['id']}"
        for read in ("/receipt", "/reserve"):
            self.assertIn("needs a bidder's token", gavel.call("GET", path + read).text)
        self.assertIn("needs an account", gavel.call("GET", "/api/settlement").text)
        of_house = gavel.create(headers=bearer(ADMIN))["id"]
        refusal = gavel.call("POST", f"/api/auctions/{of_house}/close", {}, SAM)
        self.assertEqual((refusal.status, refusal.json["error"]),
                         (403, "only the seller of this lot or an operator can do this"))

    def test_users_at_one_address_do_not_share_idempotency_keys(self):
        gavel, key = self.keyed(), {"Idempotency-Key": "listing-1"}
        ids = [gavel.create(headers={**user, **key})["id"] for user in (ANN, SAM, ANN)]
        self.assertNotEqual(ids[0], ids[1])
        self.assertEqual(ids[0], ids[2])
        late = {"method": "POST", "path": "/api/auctions", "key": "listing-2"}
        self.assert_answer(gavel.call("POST", "/api/writes/withdraw", late, ANN), 200,
                           {"result": "withdrawn"})
        gavel.create(headers={**SAM, "Idempotency-Key": "listing-2"})

    def test_the_sellers_of_a_site_do_not_share_the_limit_of_one_account(self):
        gavel = self.keyed()
        for number in range(6):
            answer = gavel.call("POST", "/api/auctions/bulk", {"auctions": [LAMP] * 200},
                                bearer(token_of(f"seller{number}")))
            self.assert_answer(answer, 200)
        self.assertEqual(len(gavel.auctions()), 1_200)

    def test_an_order_needs_the_token_of_its_buyer(self):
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
        self.assertEqual(statuses, [401, 403, 201, 401])

    def test_only_a_whole_token_of_this_key_counts_and_only_until_it_expires(self):
        gavel = self.keyed()
        bid = f"/api/auctions/{gavel.create(headers=OPERATOR, **self.RULES)['id']}/bid"
        good = token_of("ann")
        wrong = (token_of("ann", key=KEY + "x"), good[:-1], good + "0", "626f62" + good[6:], "..",
                 ".", "x" * 3000, good.upper())
        for token, reason in (*((one, "token is wrong") for one in wrong),
                              (token_of("ann", -1), "has expired"),
                              (token_of("ann", int(time.time()) * 999), "in whole Unix seconds"),
                              (token_of("ann "), "blanks only"),
                              (token_of("a\u200bnn"), "invisible"),
                              (token_of("#1"), "reserved for accounts")):
            answer = gavel.call("POST", bid, {"bidder": "ann", "max_amount": 90}, bearer(token))
            self.assertEqual(answer.status, 401)
            self.assertIn(reason, answer.error)
        printed = run_gavel("token", "ann", environment=gavel.environment).stdout.strip()
        self.assertAlmostEqual(int(printed.split(".")[1]), time.time() + 86_400, delta=600)
        gavel.restart()
        for amount, token in ((90, TOKEN_OF_0_1), (100, printed)):
            self.assert_answer(gavel.call("POST", bid, {"bidder": "ann", "max_amount": amount},
                                          bearer(token)), 200)

    def test_a_token_gives_no_right_of_an_account_or_an_operator(self):
        gavel = self.keyed()
        [person] = people(gavel, 1)
        lot = f"/api/auctions/{gavel.create(headers=OPERATOR, **self.RULES)['id']}"
        self.assert_answer(gavel.call("POST", lot + "/bid", {"max_amount": 90}, person.headers),
                           200)
        forged = bearer(token_of(person.name))
        for path, body, headers, status in (
                (lot + "/bid", {"bidder": person.name, "max_amount": 99}, forged, 401),
                (lot + "/retract", {"bidder": person.name}, forged, 401),
                ("/api/auctions", {**LAMP, "seller": person.name}, forged, 401),
                (lot + "/bid", {"bidder": "ann", "max_amount": 99}, person.headers, 403),
                (lot + "/cancel", {}, bearer(token_of("ann")), 403),
                ("/api/webhooks", {}, bearer(token_of("ann")), 403)):
            with self.subTest(path=path, body=body):
                self.assert_answer(gavel.call("POST", path, body, headers), status)

    def test_with_admin_token_the_log_has_no_link_that_makes_an_operator(self):
        gavel = self.keyed()
        wait_for(lambda: "operator: " in gavel.one.log(), 10, "the start has ended")
        self.assertNotIn("/#/in/", gavel.one.log())
        self.assertIn("operator: `gavel link` prints", gavel.one.log())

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
