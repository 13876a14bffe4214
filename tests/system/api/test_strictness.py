#!/usr/bin/env python3
"""A request is checked strictly, unless it may come from a client of an earlier platform."""

import time

from harness.accounts import people
from harness.program import main
from harness.system_test import SystemTest

LAMP = {"name": "Lamp", "starting_bid": 50}
GO = "/auction.AuctionGateway/Execute"
ARRANGEMENTS = ({}, {"separate": True}, {"separate": True, "coordinators": 1})
# A field of a create, and what the warning says about it.
MISTAKES = (
    ("duration", 60, "use duration_seconds"),
    ("durationSeconds", 60, "use duration_seconds"),
    ("ends_at", "2030-01-01", "use closes_at"),
    ("closing_time", 8e9, "use closes_at"),
    ("reserve_price", 80, "use reserve"),
    ("Buy-Now-Price", 90, "use buy_now_price"),
    ("colour", "red", "it is not a known field"),
    ("hammer_tax_percent", 7, "only a lot of a sale has it"),
    ("lot_number", "7", "only a lot of a sale has it"),
    ("value", 7, "only a lot of a sale has it"),
    ("live", True, "only a lot of a sale has it"),
    ("units", 6, "only a lot of a sale has it"),
    ("category", 5, "category must be text"),
    ("category", "x" * 61, "category is longer than 60 characters"),
    ("images", ["a.png"], "images[0] must be an object"),
    ("images", "a.png", "images must be a list of at most 8 entries"),
    ("donor", 5, "donor must be text"),
    ("estimate_low", "cheap", "estimate_low must be a number"))


def ways_to_create(create):
    go = {"command": "create", "auction": create}
    return (("gateway", "/api/auctions", create), ("frontend", "/api/auctions/", create),
            ("auction_service", "/auctions", create), ("gateway", GO, go), ("go_gateway", GO, go))


def token_of(gavel, role):
    [person] = people(gavel, 1, role)
    return {"Authorization": "Bearer " + gavel.call("POST", "/api/tokens", {},
                                                    person.headers).json["token"]}


class AnonymousClients(SystemTest):
    def warning(self, gavel, fields):
        """Of a create, whose auction must be one without these fields."""
        answer = gavel.call("POST", "/api/auctions", {**LAMP, **fields})
        self.assert_answer(answer, 201)
        auction = answer.json["auction"]
        self.assertEqual({**auction, "id": ""}, {**gavel.create(**LAMP), "id": ""})
        return answer.headers.get("gavel-warning")

    def test_a_mistaken_or_unusable_field_is_ignored_with_a_warning(self):
        gavel = self.platform()
        for name, value, advice in MISTAKES:
            with self.subTest(name=name, value=value):
                self.assertEqual(self.warning(gavel, {name: value}), f"{name} is ignored: {advice}")
        for fields in ({}, {"category": None, "images": []}):
            self.assertIsNone(self.warning(gavel, fields))

    def test_the_warning_is_short_and_has_no_raw_text_of_the_request(self):
        gavel = self.platform()
        self.assertEqual(self.warning(gavel, {"duration\r\nX-Other: 1": 1, "endé": 1}),
                         "duration??X-Other??1 is ignored: use duration_seconds; "
                         "end?? is ignored: it is not a known field")
        many = {"_" * before + "end" + "-" * (40 + after): 1
                for before in range(14) for after in range(14)}
        self.assertIn(len(self.warning(gavel, many)), range(900, 1001))

    def test_every_way_to_create_has_the_warning_also_for_a_repeated_key(self):
        ways = ways_to_create({**LAMP, "category": 5, "reserve_price": 80, "currency": "EUR"})
        for arrangement in ARRANGEMENTS:
            gavel = self.platform(go_port=True, **arrangement)
            for _ in range(2):
                for service, path, body in ways:
                    with self.subTest(arrangement, service=service, path=path):
                        answer = gavel.call("POST", path, body,
                                            {"Idempotency-Key": service + path}, service)
                        self.assertIn("auction", answer.json)
                        self.assertEqual(answer.headers["gavel-warning"].replace("auction.", ""),
                                         "category is ignored: category must be text; "
                                         "reserve_price is ignored: use reserve")
                self.assertEqual(len(gavel.settled_history()), len(ways))
                gavel.restart()
            gavel.stop()

    def test_a_client_may_send_members_and_a_bearer_token_of_its_own_to_each_port(self):
        gavel = self.platform(separate=True)
        own, headers = {"shop": {"id": 7}}, {"Authorization": "Bearer eyJhbGci.eyJzdWIi.SflKxw"}

        def call(service, method, path, body=None):
            answer = gavel.call(method, path + "?_=1", body and {**body, **own}, headers, service)
            self.assertLess(answer.status, 300, f"{service} {method} {path}: {answer}")
            return answer.json

        for service, prefix in (("gateway", "/api"), ("frontend", "/api"), ("auction_service", "")):
            lots = prefix + "/auctions"
            lot = f"{lots}/{call(service, 'POST', lots, LAMP)['auction']['id']}"
            call(service, "POST", lot + "/bid", {"bidder": "ann", "amount": 60})
            call(service, "POST", lot + "/bids/bulk",
                 {"bids": [{"bidder": "bob", "amount": 70, **own}]})
            closed = call(service, "POST", lot + "/close", own)["auction"]
            self.assertEqual(closed["current_bid"], 70)
            call(service, "GET", lots)
        call("gateway", "GET", "/api/history")
        call("bidding_service", "POST", "/validate", {"amount": 2, "current_bid": 1, "bidder": "a"})
        call("history_service", "POST", "/events", {"auction_id": "1", "event_type": "note"})

    def test_a_page_of_another_site_can_read_the_warning(self):
        origin = "https://shop.example"
        gavel = self.platform(environment={"CORS_ORIGINS": origin})
        answer = gavel.call("GET", "/api/auctions?limt=1", None, {"Origin": origin})
        self.assertEqual([answer.headers.get(name) for name in (
            "gavel-warning", "access-control-allow-origin", "access-control-expose-headers")],
            ["limt is ignored: use limit", origin, "*"])


class Refusals(SystemTest):
    def assert_refuses(self, answer, param):
        self.assertEqual((answer.status, answer.headers.get("gavel-param", "").split("[")[0]),
                         (400, param), answer)

    def test_each_mistake_is_refused_with_a_credential_a_rule_or_the_wish(self):
        gavel = self.platform()
        seller = token_of(gavel, "seller")
        for name, value, _ in MISTAKES:
            for rule, headers in (({}, seller), ({"increments": 5}, {}),
                                  ({}, {"Prefer": "return=minimal, handling=strict"}),
                                  ({}, {**seller, "Prefer": "handling=lenient"})):
                with self.subTest(name=name, rule=rule, headers=list(headers)):
                    self.assert_refuses(gavel.call("POST", "/api/auctions",
                                                   {**LAMP, **rule, name: value}, headers), name)
        self.assertEqual(gavel.auctions(), [])
        refusal = gavel.call("POST", "/api/auctions", {**LAMP, "reserve_price": 5000}, seller)
        self.assertIn("did you mean reserve?", refusal.json["error"])

    def test_no_way_to_create_takes_a_mistake_of_a_seller(self):
        for arrangement in ARRANGEMENTS:
            gavel = self.platform(go_port=True, **arrangement)
            seller = token_of(gavel, "seller")
            for name, value in (("category", 5), ("reserve_price", 80)):
                for service, path, body in ways_to_create({**LAMP, name: value}):
                    with self.subTest(arrangement, service=service, path=path):
                        answer = gavel.call("POST", path, body, seller, service).json
                        self.assertIn(name, answer.get("error") or answer["message"])
                answer = gavel.call("POST", "/api/auctions/bulk",
                                    {"auctions": [{**LAMP, name: value}]})
                self.assertEqual((answer.status, answer.headers["gavel-param"]),
                                 (400, "auctions[0]." + name))
            self.assertEqual(gavel.auctions(), [])
            gavel.stop()

    def test_an_unusable_end_is_refused_for_everybody(self):
        gavel = self.platform()
        for fields in ({"closes_at": "2030-01-01"}, {"closes_at": 8e9, "duration_seconds": 5}):
            self.assert_refuses(gavel.call("POST", "/api/auctions", {**LAMP, **fields}),
                                "closes_at")
        end = int(time.time()) + 600
        answer = gavel.call("POST", GO,
                            {"command": "create", "auction": {**LAMP, "closes_at": end}})
        self.assertAlmostEqual(answer.json["auction"]["closing_time"], end, delta=1)

    def test_a_bid_with_a_credential_or_a_maximum_is_strict_at_each_port(self):
        gavel = self.platform(separate=True)
        lot = gavel.create(**LAMP, proxy=True, increments=5)["id"]
        bidder = token_of(gavel, "bidder")
        for service, prefix in (("gateway", "/api"), ("bidding_service", ""),
                                ("auction_service", "")):
            for body, headers in (({"amount": 60}, bidder),
                                  ({"bidder": "a", "max_amount": 60}, {})):
                with self.subTest(service=service, body=body):
                    answer = gavel.call("POST", f"{prefix}/auctions/{lot}/bid",
                                        {**body, "up_to": 90}, headers, service)
                    self.assert_refuses(answer, "up_to")
        self.assert_refuses(gavel.call("GET", "/auctions?limt=1", None, bidder, "auction_service"),
                            "limt")
        self.assertEqual(gavel.auctions()[0]["bids"], [])

    def test_reminders_for_a_misspelt_list_of_accounts_go_to_nobody(self):
        gavel = self.platform()
        self.assert_refuses(gavel.call("POST", "/api/settlement/reminders", {"account": 1},
                                       token_of(gavel, "operator")), "account")


if __name__ == "__main__":
    main()
