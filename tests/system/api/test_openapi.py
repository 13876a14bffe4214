#!/usr/bin/env python3
"""Every route answers as /openapi.json describes it."""

from __future__ import annotations

import hmac
import json
import re
import time
import unittest
from urllib.parse import urlsplit

import jsonschema

from harness.accounts import Person, people, sign_in
from harness.fake_stripe import start_fake_stripe
from harness.gavel_process import OPERATOR, Platform, free_port
from harness.health import wait_verdict
from harness.http_client import Answer, call
from harness.openapi import ACCEPT, Description
from harness.images import image_file
from harness.invoices import FEES
from harness.participant import Participant, add_participant
from harness.raft_test import RaftTest
from harness.setup import setup_session, wait_for_restart
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

STREAMED = {"snapshot": "Snapshot", "auction": "Auction", "history": "HistoryEvent",
            "notice": "StreamNotice", "totals": "SaleTotals", "ping": "Ping"}
# Properties without an example in these tests: no webhook is off, there are few auctions, no day is over,
# and no item of a bulk request has a code that old clients do not know. Cluster has the others. Nobody
# uses a mailed link or a browser, and no peer has a public address.
UNANSWERED = {"Webhook.reason", "Snapshot.truncated", "DailyHead", "RefusedBid.code",
              "RefusedBid.left", "Cluster.leader_id", "Cluster.term", "Delivery.next_attempt",
              "Node", "Transaction", "Account.email", "Account.for_bidding", "Account.language",
              "PostedEvent", "Passkey", "Status.bidder_tokens", "SettlementPage.winners.email",
              "Cluster.public_peers", "Cluster.plain_peers", "Cluster.without_stripe_key"}
# test_bidder_tokens.py has a key.
UNANSWERED |= {"Me.bidder"}
# No mail arrives here; test_sign_in.py signs in with a code.
UNANSWERED |= {"Account.from_code"}
# One process has none of these parts, and no failures.
UNANSWERED |= {"Cluster.coordinators", "Cluster.coordinators.url", "Cluster.coordinators.reachable",
               "Cluster.backup_service", "Cluster.log", "HealthEvent", "HealthProblem", "LogEntry"}
# Stripe always answers in time here; paying.test.mjs has a slow one.
UNANSWERED |= {"OwnCard.result_unknown"}
# No bid exceeds a limit here, and no bulk request goes to a live lot.
UNANSWERED |= {"Problem.left", "RefusedBid.live"}
# No second server has this house; test_two_servers.py has one.
UNANSWERED |= {"CardStatus.superseded", "CardStatus.newer_copy", "Restore.superseded",
               "Restore.listing", "Restore.newer_copy",
               *(f"Restore.newer_copy.{name}" for name in ("time", "entries", "snapshot"))}
# Bidding is never paused here, and no poll falls behind.
UNANSWERED |= {"Ping"}
# The notifier is never down here.
UNANSWERED |= {"OpenWork.incomplete"}
# test_outages.py has an outage, and test_publish.py an address in a Wi-Fi.
UNANSWERED |= {"Setup.outage.from", "Setup.outage.until", "Setup.outage.extended",
               "Setup.outage.overdue", "SetupAddress.choices.url",
               "SetupAddress.choices.interface"}
# The fake of Stripe has no faults and no disputes here; tests/clients/cards.test.mjs has them.
UNANSWERED |= {
    "Statement.lots.disputed",
    *(f"{schema}.{name}" for schema in ("CardCase", "ListedCardCase")
      for name in ("given_up", "inquiry", "amount_currency")),
    *(f"CardStatus.problems.{name}" for name in ("call", "code", "message", "request_id", "since")),
    *(f"CardStatus.unassigned.{name}" for name in ("payment", "amount", "currency", "time"))}
# Nor is the house restored; tests/clients/saved_cards.test.mjs does that, and gives up a charge.
UNANSWERED |= {"RestoreState", "GivenUpCount",
               *(f"{schema}.restore" for schema in ("CardStatus", "ChargeList", "ChargePreview"))}
# tests/browser/checkout/found_payments.test.mjs finds payments after a restore.
UNANSWERED |= {"FoundMoney", "Payer", "CardStatus.unassigned.found"}
# test_restore_wait.py has the wait after a restore.
UNANSWERED |= {"CardStatus.restore_waiting", "Sales.restore_waiting"}


class Walk(SystemTest):
    """Calls every operation. test_api_properties.py makes the same calls."""

    gavel: Platform
    operator: Person  # sends all requests
    api: Description

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        nowhere = f"127.0.0.1:{free_port()}"
        cls.stripe = start_fake_stripe(cls)
        cls.gavel = cls.shared_platform(environment={
            "WEBHOOK_ALLOW_PRIVATE": "1", "MAIL_URL": f"smtp://{nowhere}?from=auction@example.org",
            "OIDC_ISSUER": f"http://{nowhere}", "OIDC_CLIENT_ID": "gavel",
            "OIDC_CLIENT_SECRET": "a secret", **cls.stripe})
        cls.api = Description(cls.gavel)

    def setUp(self) -> None:
        [self.operator] = people(self.gavel, 1, "operator")

    def ask(self, method: str, path: str, body=None, **headers: str) -> Answer:
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        return self.gavel.call(method, path, body, {**ACCEPT, **self.operator.headers, **named})

    def send(self, route: tuple[str, str], target: str, body, headers: dict[str, str]) -> Answer:
        return self.ask(route[0], target, body, **headers)

    def walk(self, method: str, path: str, status: int, body=None, query: str = "",
             headers: dict[str, str] | None = None, **values) -> Answer:
        """Sends the request, and checks its answer."""
        answer = self.send((method, path), path.format(**values) + query, body, headers or {})
        self.assert_answer(answer, status)
        self.api.check(method, path, answer)
        parameters = map(self.api.resolve, self.api.operations[method, path].get("parameters", []))
        is_paged = any(one["name"] == "after" for one in parameters)
        if is_paged and status == 200 and "limit=" not in query:
            self.walk(method, path, status, query=f"{query or '?'}&limit=1", headers=headers,
                      **values)
        return answer

    def walk_all(self) -> None:
        self.allow_fault("takes no mails: Failed to connect", "no mail server listens")
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        made = self.walk("POST", "/api/webhooks", 201, {"url": self.receiver.url})
        self.treasurer = Receiver()
        self.addCleanup(self.treasurer.close)
        self.walk("POST", "/api/webhooks", 201,
                  {"url": self.treasurer.url, "kinds": ["invoice_issued", "invoice_paid"]})
        wait_verdict(self.gavel, "ok")  # until the first mail fails
        self.walk("GET", "/api/health", 200)
        # Before any restart, after which only links work for a while.
        self.walk("POST", "/api/sign_in", 202, {"email": "bea@example.org", "with_code": True})
        port = self.gavel.ports["gateway"]
        with (StreamReader(port, "/api/updates/stream?notices=1") as stream,
              StreamReader(port, "/api/updates/stream?lean=1") as lean):
            one = self.walk_auctions()
            self.walk_bids(one)
            self.walk_ends(one)
            self.walk_reads(one)
            self.walk_settlement(one)
            self.walk_sales()
            self.walk_gala()
            self.walk_invoices()
            self.walk_delivery()
            self.walk_images()
            stream.wait(lambda events: any(event.type == "notice" for event in events), 10,
                        "a notice")
            sale = self.walk("GET", "/api/sales", 200).json["sales"][0]["id"]
            self.walk("PATCH", "/api/sales/{sale_id}", 200, {"show_total": True}, sale_id=sale)
            with StreamReader(self.gavel.ports["gateway"],
                              f"/api/updates/stream?lots=&sale_id={sale}") as viewer:
                viewer.wait(lambda events: any(event.type == "totals" for event in events), 10,
                            "the totals")
            lean.wait(lambda events: any("pass_out" in event.data for event in events), 10,
                      "the last live act")
            for event in stream.events + lean.events + viewer.events:
                self.api.validate({"$ref": f"#/components/schemas/{STREAMED[event.type]}"},
                                  event.json)
        self.api.checked.add(("GET", "/api/updates/stream"))
        self.walk("GET", "/api/updates", 200)
        self.walk("POST", "/api/writes/withdraw", 200,
                  {"method": "POST", "path": "/api/sales", "key": "lost", "body": "{}"})
        self.walk_webhooks(str(made.json["webhook"]["id"]))
        self.walk_invoice_messages()
        self.walk_cards()
        self.walk_saved_cards()
        self.walk_tickets()
        self.walk_mails()
        self.walk_accounts()
        self.walk_signed_receipts()
        self.walk_setup()

    def walk_signed_receipts(self) -> None:
        [self.operator] = people(self.gavel, 1, "operator")
        [ann] = people(self.gavel, 1)
        lot = {"auction_id": self.gavel.create(format="vickrey")["id"]}
        path = "/api/auctions/{auction_id}"
        self.walk("GET", path + "/receipt", 404, headers=ann.headers, **lot)
        bid = self.walk("POST", path + "/bid", 200, {"amount": 70}, headers=ann.headers, **lot)
        self.assertRegex(bid.headers["gavel-salt"], "^[0-9a-f]{32}$")
        self.walk("GET", path + "/receipt", 200, headers=ann.headers, **lot)
        self.walk("GET", "/api/me", 200, headers=ann.headers)
        self.walk("GET", "/api/me", 200, query="?bidder=ann")
        self.walk("POST", "/api/log/keys", 201)
        self.walk("GET", "/api/log/keys", 200)

    def walk_auctions(self) -> dict[str, str]:
        """Creates auctions with all rules. Returns the path parameter of one without rules."""
        create = "/api/auctions"
        plain = self.walk("POST", create, 201, {"name": "Lamp", "starting_bid": 50,
                                                "description": None}).json["auction"]
        self.ruled = self.walk("POST", create, 201, {
            "name": "Desk", "starting_bid": 50, "duration_seconds": 3600, "proxy": True,
            "increments": [{"below": 100, "step": 1}, {"step": 5}], "reserve": 80,
            "currency": "EUR", "buy_now_price": 200, "buy_now_policy": "always",
            "retractions": True, "seller": self.operator.name,
            "estimate_low": 80, "estimate_high": 120.5, "donor": "The bakery",
            "reference": "listing-17",
            "soft_close": {"window_seconds": 60, "extension_seconds": 60, "max_times": 3,
                           "hard_end": 8e9}}).json["auction"]["id"]
        self.dutch = self.walk("POST", create, 201, {
            "name": "Tulips", "starting_bid": 50, "format": "dutch",
            "dutch": {"floor": 20, "step": 10, "interval_seconds": 60}}).json["auction"]["id"]
        rug = self.walk("POST", create, 201, {"name": "Rug", "starting_bid": 50,
                                              "opens_at": 8e9}).json["auction"]["id"]
        self.soft = self.walk("POST", create, 201, {
            "name": "Vase", "starting_bid": 50, "duration_seconds": 60, "soft_close": {
                "window_seconds": 3600, "extension_seconds": 3600}}).json["auction"]["id"]
        self.walk("POST", create, 400, {"name": "", "starting_bid": 50})
        stored = self.walk("POST", "/api/images", 201, image_file(0)).json["hash"]
        image = {"large": stored, "small": stored}
        self.walk("PATCH", "/api/auctions/{auction_id}", 200,
                  {"category": "Rugs", "images": [image], "closes_at": 8.1e9}, auction_id=rug)
        self.walk("PATCH", "/api/auctions/{auction_id}", 400, {}, auction_id=rug)
        return {"auction_id": plain["id"]}

    def walk_bids(self, one: dict[str, str]) -> None:
        bid, bulk = "/api/auctions/{auction_id}/bid", "/api/auctions/{auction_id}/bids/bulk"
        rules = {"auction_id": self.ruled}
        self.walk("POST", bid, 200, {"bidder": "ann", "amount": 60}, auction_id=self.soft)
        self.walk("POST", bid, 200, {"bidder": "ann", "amount": 60}, **one)
        self.walk("POST", bid, 200, {"bidder": "bob", "amount": "61.5"}, **one)
        self.walk("POST", bid, 409, {"bidder": "cem", "amount": 60}, **one)
        self.walk("POST", bid, 400, {"bidder": "ann"}, **one)
        self.walk("POST", bid, 404, {"bidder": "cem", "amount": 60}, auction_id="999")
        self.walk("POST", bid, 200, {"bidder": "ann", "max_amount": 120}, **rules)
        self.walk("POST", bid, 200, {"bidder": "bob", "amount": 90}, **rules)
        self.walk("POST", bid, 409, {"bidder": "cem", "amount": 60}, **rules)
        bids = {"bids": [{"bidder": "ann", "amount": 70}, {"bidder": "bob", "amount": "x"}, {},
                         {"bidder": None, "amount": 5}]}
        self.walk("POST", bulk, 200, bids, **one)
        self.walk("POST", bulk, 409, bids, **one)
        self.walk("POST", bulk, 409, bids, **rules)
        stepped = self.walk("POST", "/api/auctions", 201, {
            "name": "Clock", "starting_bid": 10, "increments": 5, "bids_on_steps": True})
        between = {"bidder": "ann", "amount": 17}
        for route, body in ((bid, between), (bulk, {"bids": [between]})):
            self.walk("POST", route, 409, body, auction_id=stepped.json["auction"]["id"])
        for refused in ({}, {"bids": [{}] * 1001}):
            self.walk("POST", bulk, 400, refused, **one)
        self.walk("POST", "/api/auctions/{auction_id}/retract", 200, {"bidder": "bob"}, **rules)
        self.walk("POST", bid, 409, {"bidder": "cem", "amount": 1}, **rules)
        self.walk("POST", "/api/auctions/{auction_id}/retract", 409, {"bidder": "bob"}, **one)

    def walk_ends(self, one: dict[str, str]) -> None:
        auction = "/api/auctions/{auction_id}"
        self.walk("POST", auction + "/buy_now", 200, {"bidder": "ann", "amount": 1000},
                  auction_id=self.dutch)
        self.walk("POST", auction + "/buy_now", 409, {"bidder": "ann"}, **one)
        self.walk("POST", "/api/auctions/extend", 200, {"seconds": 600})
        self.walk("POST", "/api/auctions/extend", 400, {"seconds": 0})
        self.walk("POST", auction + "/cancel", 200, {}, auction_id=self.ruled)
        self.walk("POST", auction + "/close", 200, {}, **one)
        unsold = self.gavel.create(reserve=500)["id"]
        self.walk("POST", auction + "/bid", 200, {"bidder": "ann", "amount": 60}, auction_id=unsold)
        self.walk("POST", auction + "/close", 200, {}, auction_id=unsold)
        self.walk("POST", auction + "/close", 404, {}, auction_id="999")
        self.walk("POST", auction + "/close", 412, {}, headers={"If-Match": '"L-1.1"'}, **one)

    def walk_reads(self, one: dict[str, str]) -> None:
        auctions, auction = "/api/auctions", "/api/auctions/{auction_id}"
        for query in ("", "?bids=0", "?limit=1&status=CLOSED"):
            self.walk("GET", auctions, 200, query=query)
        seen = self.walk("GET", auction, 200, **one)
        self.walk("GET", auction, 304, headers={"If-None-Match": seen.headers["etag"]}, **one)
        self.walk("GET", auction, 200, query="?bids=0", **one)
        self.walk("GET", auction, 404, auction_id="x")
        self.walk("GET", auction + "/proof", 200, **one)
        self.walk("GET", auction + "/proof", 404, auction_id="999")
        self.walk("GET", "/api/log/head", 200)
        self.walk("GET", "/api/log/heads", 200)
        self.walk("GET", "/api/log/heads/{day}", 404, day="1999-12-31")
        self.walk("GET", "/api/log/heads/{day}", 400, day="today")
        for query in ("", "?limit=2", "?shape=full"):
            self.walk("GET", "/api/history", 200, query=query)
        for query in ("", "?kinds=won,outbid,lost,unsold,extended&after=0"):
            self.walk("GET", "/api/notifications", 200, query=query)
        for query in ("?limit=0", "?kinds=x"):
            self.walk("GET", "/api/notifications", 400, query=query)
        self.walk("PUT", "/api/house", 200, {
            "name": "Riverside", "currency": "EUR", "time_zone": "Europe/Berlin", "language": "de",
            "bidder_names": "shown", "staff_sign_in": "any", "address": "1 Quay",
            "gift_receipt_text": "We are a charity.", "contact": "At the quay",
            "legal_notice": "Riverside Ltd", "privacy_notice": "We keep names.",
            "tax_number": "DE 123", "payment_link": "https://pay.example.org/{amount}",
            "iban": "DE89370400440532013000", "bic": "COBADEFF", "account_holder": "Friends",
            "tax_exemption": "Small business"})
        self.walk("PUT", "/api/house", 400, {"currency": "euro"})
        self.walk("GET", "/api/house", 200)
        for path in ("/api/me", "/api/cluster", "/api/status", "/api/transactions", "/livez",
                     "/readyz", "/metrics", "/openapi.json"):
            self.walk("GET", path, 200)
        wait_for(lambda: self.ask("GET", "/api/activity").json["samples"], 10, "the first sample")
        lot = self.ask("POST", "/api/auctions", {"name": "Mug", "starting_bid": 5}).json["auction"]
        self.ask("POST", f"/api/auctions/{lot['id']}/bid", {"bidder": "ann", "amount": 6})
        self.walk("GET", "/api/activity", 200)
        self.walk("POST", "/api/settlement/reminders", 202)
        self.walk("GET", "/api/codes", 200, query="?paths=/lots/1,/")
        self.walk("GET", "/api/codes", 400, query="?paths=lots")
        go = "/auction.AuctionGateway/"
        create = {"command": "create", "auction": {"name": "Vase", "starting_bid": 5,
                                                   "description": "blue"}}
        for command in (create, {"command": "list"}, {"command": "fly"}):
            self.walk("POST", go + "Execute", 200, command)
        self.walk("POST", go + "GetHistory", 200, {})

    def walk_settlement(self, one: dict[str, str]) -> None:
        offer, settlement = "/api/auctions/{auction_id}/offer", "/api/settlement"
        self.walk("PATCH", "/api/accounts/{account}", 200, {"name": "Desk"},
                  account=str(self.operator.number))
        sold = {"auction_id": self.gavel.create(currency="EUR")["id"]}
        for bidder, amount in (("ann", 60), (self.operator.name, 70), ("bob", 80)):
            self.walk("POST", "/api/auctions/{auction_id}/bid", 200,
                      {"bidder": bidder, "amount": amount}, **sold)
        self.walk("POST", "/api/auctions/{auction_id}/close", 200, {}, **sold)
        self.walk("GET", settlement, 200)
        self.walk("POST", offer, 200, {"bidder": self.operator.name}, **sold)
        self.walk("POST", offer, 409, {"bidder": "ann"}, **sold)
        self.walk("GET", settlement + "/me", 200)
        self.walk("POST", offer + "/accept", 200, {}, **sold)
        self.walk("POST", offer + "/accept", 409, {}, **sold)
        self.walk("POST", offer, 200, {"bidder": "bob", "seconds": 60}, **one)
        self.walk("POST", offer + "/decline", 200, {"bidder": "bob"}, **one)
        again = {"name": "Lamp", "starting_bid": 5}
        self.walk("POST", "/api/auctions/{auction_id}/relist", 409, again, **sold)
        self.walk("POST", "/api/auctions/{auction_id}/relist", 201, {**again, "sell_twice": True},
                  **sold)
        marks = {"auctions": [sold["auction_id"]], "paid": True, "collected": True}
        self.walk("POST", settlement, 200, marks)
        self.walk("POST", settlement, 400, {})
        self.walk("POST", settlement, 404, {"auctions": ["999"], "paid": True})
        for query in ("", "?limit=1", "?format=csv"):
            self.walk("GET", settlement, 200, query=query)

    def walk_sales(self) -> None:
        one, lot = "/api/sales/{sale_id}", "/api/auctions/{auction_id}"
        defaults = {"format": "english", "increments": 5, "proxy": True, "retractions": False,
                    "buy_now_policy": "always", "bids_on_steps": True,
                    "soft_close": {"window_seconds": 5, "extension_seconds": 5}}
        made = self.walk("POST", "/api/sales", 201, {
            "name": "Trial", "currency": "GBP", "rehearsal": True, "terms": "Pay.", "defaults": defaults})
        sale = {"sale_id": made.json["sale"]["id"]}
        created = self.walk("POST", "/api/auctions", 201,
                            {**sale, "name": "Vase", "starting_bid": 10, "reserve": 20})
        vase = {"auction_id": created.json["auction"]["id"]}
        self.walk("PATCH", one, 200, {
            "name": "Rehearsal", "description": "A story.", "place": "The hall", "goal": 500,
            "starts_at": 2_000_000_000, "cover": None,
            "sponsors": [{"name": "Bakery", "url": "https://bakery.example"}]}, **sale)
        spare = self.ask("POST", "/api/auctions", {**sale, "name": "Jug", "starting_bid": 10})
        jug = {"auction_id": spare.json["auction"]["id"]}
        self.walk("PATCH", lot, 200, {"live": True}, **jug)
        self.walk("DELETE", one + "/lots/{auction_id}", 200, **sale, **jug)
        self.walk("PUT", one + "/screen", 200, {"show": "sponsors"}, **sale)
        self.walk("GET", one, 200, query="?lot_ids=1", **sale)
        for step in ("open", "pause", "resume"):
            self.walk("POST", f"{one}/{step}", 200, {}, **sale)
        self.walk("POST", one + "/terms/accept", 200, {}, **sale)
        self.walk("POST", lot + "/bid", 200, {"max_amount": 50}, **vase)
        self.walk("POST", lot + "/bid", 200, {"bidder": "bob", "amount": 500}, **vase)
        for correction in ({"kind": "void_bid", "bidder": "bob", "all": True},
                           {"kind": "amend", "name": "Blue vase"},
                           {"kind": "award", "bidder": self.operator.name, "price": 60}):
            self.walk("POST", lot + "/corrections", 200, {**correction, "reason": "other"}, **vase)
        self.walk("GET", lot + "/reserve", 200, **vase)
        self.walk("POST", one + "/end_timed_lots", 200, {}, **sale)
        self.walk("POST", one + "/close", 200, {}, **sale)
        for path in ("/api/sales", one, "/api/me"):
            self.walk("GET", path, 200, **sale)
        for path in ("/api/auctions", "/api/settlement"):
            self.walk("GET", path, 200, query="?sale_id=" + sale["sale_id"])
        self.walk("DELETE", one, 204, **sale)
        self.walk("GET", lot, 200, **vase)

    def walk_gala(self) -> None:
        one, account = "/api/sales/{sale_id}", "/api/accounts/{account}"
        made = self.walk("POST", "/api/sales", 201, {
            "name": "Ball", "currency": "GBP", "rehearsal": True, "defaults": {"live": True}})
        sale = {"sale_id": made.json["sale"]["id"]}
        self.walk("POST", one + "/open", 200, {}, **sale)
        guest, twin = people(self.gavel, 2)
        self.walk("PATCH", account, 200, {"paddle": "G1", "limit": 100}, account=guest.number)
        self.walk("GET", account, 200, account=guest.number)
        self.walk_live_lot(sale, guest)
        self.walk_items(sale, guest)
        self.walk("GET", "/api/settlement", 200, query="?sale_id=" + sale["sale_id"])
        charge = {"kind": "charge", "amount": 5, "text": "Transport"}
        for papers in ("invoices", "statements"):
            paper = f"{one}/{papers}/{{account}}"
            self.walk("POST", paper + "/lines", 200, charge, account=twin.number, **sale)
            self.walk("POST", paper + "/issue", 200, {}, account=twin.number, **sale)
        self.walk("POST", account + "/merge", 200, {"into": guest.number}, account=twin.number)
        for papers in ("invoices", "statements"):
            self.walk("GET", f"{one}/{papers}", 200, **sale)

    def walk_live_lot(self, sale: dict[str, str], guest: Person) -> None:
        def act(name, status=200, headers=None, **fields):
            sequence = self.walk("GET", lot, 200, **wine).json["auction"]["live"]["sequence"]
            self.walk("POST", lot + "/live", status, {"act": name, "sequence": sequence, **fields},
                      headers=headers, **wine)

        lot = "/api/auctions/{auction_id}"
        created = self.walk("POST", "/api/auctions", 201,
                            {**sale, "name": "Wine", "starting_bid": 10, "units": 6, "value": 5})
        wine = {"auction_id": created.json["auction"]["id"]}
        act("open")
        act("sell", 409)
        act("sell", 409, {"Accept": "application/json"})
        act("ask", amount=12)
        act("undo")
        act("floor", amount=10)
        self.walk("POST", lot + "/bid", 409, {"bidder": "cy", "amount": 10}, **wine)
        act("call", level="last_call")
        act("sell", bidder=guest.name)
        self.walk("POST", lot + "/bid", 409, {"bidder": "cy", "amount": 20}, **wine)
        self.walk("GET", lot + "/live", 200, **wine)
        act("name", bidder=guest.name)
        self.walk("GET", "/api/sales/{sale_id}/open_work", 200, **sale)
        act("finish")
        act("pass_out", bidder="cy")
        self.walk("POST", lot + "/copies", 201, {"bidder": "dee", "price": 5, "offer": True},
                  **wine)
        self.walk_guests(sale, guest)

    def walk_guests(self, sale: dict[str, str], guest: Person) -> None:
        guests = "/api/sales/{sale_id}/guests"
        twin, stranger = people(self.gavel, 2, limit=1)
        self.walk("PATCH", "/api/sales/{sale_id}", 200, {"guest_limit": 500}, **sale)
        entries = [{"account": guest.number, "paddle": "A7", "limit": None, "checked_in": True},
                   {"account": twin.number, "paddle": "A8"}]
        self.walk("PATCH", guests, 200, {"guests": entries}, **sale)
        self.walk("POST", "/api/accounts/{account}/merge", 200, {"into": guest.number},
                  account=twin.number)
        for query in ("", "?q=a", "?paddle=A8", f"?paddle={stranger.number}"):
            self.walk("GET", guests, 200, query=query, **sale)
        self.walk("GET", "/api/me", 200, headers=guest.headers)
        self.walk("GET", "/api/sales/{sale_id}/paddles", 200, query=f"?accounts={guest.number}",
                  **sale)
        self.walk("GET", "/api/settlement", 200)
        self.walk("DELETE", guests + "/{account}", 204, account=guest.number, **sale)

    def walk_items(self, sale: dict[str, str], guest: Person) -> None:
        one = "/api/sales/{sale_id}"
        item, seat = one + "/items/{item_id}", {**sale, "item_id": "1"}
        for fields in ({"name": "Seat", "price": 50, "stock": 5, "max_per_buyer": 2},
                       {"name": "Roof", "levels": [100], "goal": 900, "tax_percent": 5}):
            self.walk("POST", one + "/items", 201, fields, **sale)
        image = self.walk("POST", "/api/images", 201, image_file(2)).json["hash"]
        self.walk("PATCH", item, 200, {"value": 30, "admits": True, "available_in_preview": True,
                                       "description": "At dinner.", "image": image}, **seat)
        self.walk("PATCH", item, 200, {"level_texts": ["a tile"], "available_after_close": True},
                  item_id=2, **sale)
        self.walk("PUT", one + "/screen", 200, {"show": "item", "item": "2", "level": 100}, **sale)
        self.walk("POST", item + "/orders", 201, {"bidder": guest.name, "show_name": True}, **seat)
        self.walk("POST", item + "/orders", 201, {"paddle": "X9", "amount": 5}, item_id=2, **sale)
        for path in (one + "/items", item, item + "/orders", one + "/open_work", one + "/guests"):
            self.walk("GET", path, 200, **seat)
        paper, own = one + "/invoices/{account}", {**sale, "account": guest.number}
        for method in "cash", "card":
            entry = self.walk("POST", paper + "/payments", 200, {"amount": 6, "method": method},
                              **own).json["invoice"]["payments"][-1]
            for status in 200, 409:
                self.walk("POST", one + "/payments/{payment_id}/undo", status, {},
                          payment_id=entry["id"], **sale)
        self.walk("GET", one + "/card_payments", 200, **sale)
        self.walk("POST", paper + "/payments", 200,
                  {"amount": 111, "method": "cash", "donation": 1,
                   "received_on": time.strftime("%Y-%m-%d", time.gmtime(time.time() - 86_400))},
                  **own)
        self.walk("GET", one + "/payments", 200, query="?method=cash", **sale)
        self.walk("POST", paper + "/payments", 200, {"amount": -1, "method": "cash", "line": 1},
                  **own)
        self.walk("GET", one + "/open_work", 200, **sale)
        self.walk("PATCH", "/api/accounts/{account}", 200, {"name": "Ann"}, account=guest.number)
        self.walk("POST", paper + "/gift_receipt/replace", 200, {}, **own)
        self.walk("GET", paper + "/gift_receipt", 200, **own)
        self.walk("GET", one + "/givers", 200, **sale)
        self.walk("POST", paper + "/lines", 200, {"kind": "discount", "line": 1, "quantity": 1},
                  **own)
        self.walk("GET", item + "/orders", 200, **seat)
        self.walk("DELETE", item + "/orders/{order_id}", 200, order_id=1, **seat)
        self.walk("DELETE", item, 204, **seat)

    def walk_invoices(self) -> None:
        [consignor] = people(self.gavel, 1, "seller")
        for is_rehearsal in (True, False):
            sale = self.walk("POST", "/api/sales", 201, {
                "name": "Gala", "currency": "EUR", "rehearsal": is_rehearsal,
                "fees": {**FEES, "hammer_tax_percent": 7}}).json["sale"]["id"]
            self.walk("POST", "/api/sales/{sale_id}/open", 200, {}, sale_id=sale)
            row = {"sale_id": sale, "name": "Vase", "starting_bid": 10, "reserve": 20,
                   "seller": consignor.name, "hammer_tax_percent": 5}
            made = self.walk("POST", "/api/auctions/bulk", 200, {"auctions": [row, {}]})
            for refused in ([{}], []):
                self.walk("POST", "/api/auctions/bulk", 400, {"auctions": refused})
            self.walk("POST", "/api/auctions/bulk", 409, {"auctions": [{**row, "lot_number": "1"}]},
                      headers={"Accept": "application/json"})
            self.walk("GET", "/api/reserves", 200, query=f"?sale_id={sale}")
            lot = made.json["results"][0]["response"]["auction"]["id"]
            self.walk("GET", "/api/auctions/{auction_id}/reserve_warning", 200, query="?price=15",
                      auction_id=lot)
            self.walk("POST", "/api/auctions/{auction_id}/bid", 200, {"amount": 100},
                      auction_id=lot)
            self.walk("POST", "/api/auctions/{auction_id}/close", 200, {}, auction_id=lot)
            self.walk("POST", "/api/settlement", 200,
                      {"auctions": [lot], "collected": True, "bidder": self.operator.name})
            led = self.walk("POST", "/api/auctions", 201, row).json["auction"]["id"]
            self.walk("POST", "/api/auctions/{auction_id}/bid", 200, {"amount": 15}, auction_id=led)
            self.walk_papers(sale, consignor)
            for discount in ({"premium": True, "amount": 1}, {"amount": 50}):
                self.walk("POST", "/api/sales/{sale_id}/invoices/{account}/lines", 200,
                          {"kind": "discount", "auction_id": lot, **discount},
                          sale_id=sale, account=self.operator.number)
            self.walk("GET", "/api/sales/{sale_id}/statements", 200, sale_id=sale)
            self.walk("GET", "/api/sales/{sale_id}/report", 200, query="?lots=1", sale_id=sale)

    def walk_delivery(self) -> None:
        made = self.walk("POST", "/api/sales", 201,
                         {"name": "Week", "currency": "GBP", "delivery": True})
        sale = {"sale_id": made.json["sale"]["id"]}
        [buyer] = people(self.gavel, 1)
        self.walk("POST", "/api/sales/{sale_id}/open", 200, {}, **sale)
        lot = self.walk("POST", "/api/auctions", 201, {**sale, "name": "Clock", "starting_bid": 10})
        self.walk("POST", "/api/auctions/{auction_id}/corrections", 200,
                  {"kind": "award", "reason": "other", "bidder": buyer.name, "price": 10},
                  auction_id=lot.json["auction"]["id"])
        account = "/api/accounts/{account}"
        delivery = "/api/sales/{sale_id}/invoices/{account}/delivery"
        for method, path, status, body in (
                ("PUT", account + "/address", 204, {"address": "2 Old Road"}),
                ("PATCH", account, 200, {"name": "Dee"}),
                ("PUT", delivery, 200, {"method": "deliver"}),
                ("PUT", delivery + "/postage", 200, {"amount": 5, "tax_percent": 20}),
                ("PUT", account + "/address", 204, {"address": "3 New Road"}),
                ("GET", "/api/sales/{sale_id}/invoices/{account}", 200, None),
                ("GET", account + "/unsettled", 200, None),
                ("POST", delivery + "/parcels", 200, {"tracking": "AB 1"})):
            self.walk(method, path, status, body, account=buyer.number, **sale)
        self.walk("GET", "/api/settlement", 200, query="?sale_id=" + sale["sale_id"])

    def walk_limits_of_sales(self) -> None:
        body = {"name": "Fair", "currency": "EUR", "guest_limit": 50}
        sale = self.walk("POST", "/api/sales", 201, body).json["sale"]["id"]
        self.walk("POST", "/api/links", 201, {"uses": 2, "sale_id": sale})
        for fields in {"sale_id": sale}, {"role": "clerk"}:
            [slip] = self.walk("POST", "/api/accounts", 201, fields).json["accounts"]
            self.walk("PATCH", "/api/accounts/{account}", 200, {"role": "bidder"},
                      account=slip["number"])
        self.walk("GET", "/api/me", 200, headers=sign_in(self.gavel, slip["link"]).headers)
        self.walk("POST", "/api/auctions", 201, {"name": "Lamp", "starting_bid": 5, "sale_id": sale,
                                                 "seller": slip["number"]})
        self.walk("GET", "/api/accounts/{account}/unsettled", 200, account=slip["number"])

    def walk_papers(self, sale_id: str, consignor: Person) -> None:
        sale = "/api/sales/{sale_id}"
        invoice, statement = sale + "/invoices/{account}", sale + "/statements/{account}"
        cash = {"amount": 1, "method": "cash"}
        for method, path, status, body in (
                ("PUT", "/api/accounts/{account}/address", 204, {"address": "2 Old Road"}),
                ("POST", invoice + "/lines", 200, {"kind": "shipping", "amount": 5}),
                ("GET", "/api/accounts/{account}/unsettled", 200, None),
                ("POST", sale + "/invoices/issue", 200, {}),
                ("DELETE", invoice + "/lines/{line_id}", 200, None),
                ("PATCH", invoice, 200, {"tax_exempt": True}),
                ("POST", invoice + "/issue", 200, {}),
                ("GET", invoice + "/payment_codes", 200, None),
                ("POST", invoice + "/payments", 200, cash),
                ("GET", "/api/settlement", 200, None),
                ("POST", invoice + "/payments", 200, {**cash, "amount": 119}),
                ("POST", invoice + "/payments", 409, cash),
                ("PATCH", statement, 200, {"commission": [{"percent": 5}]}),
                ("POST", invoice + "/replace", 200, {}),
                ("POST", statement + "/lines", 200, {"amount": 5, "text": "Transport"}),
                ("POST", sale + "/statements/issue", 200, {}),
                ("DELETE", statement + "/lines/{line_id}", 200, None),
                ("POST", statement + "/issue", 200, {}),
                ("POST", statement + "/replace", 200, {}),
                ("POST", statement + "/payouts", 200, {**cash, "advance": True}),
                ("POST", statement + "/payouts", 200, cash),
                *(("GET", path, 200, None)
                  for path in (invoice, statement, sale + "/report", "/api/me/invoices"))):
            party = consignor if path.startswith(statement) else self.operator
            self.walk(method, path, status, body, sale_id=sale_id, account=party.number, line_id=1)
        for path in (sale + "/invoices", sale + "/statements"):
            for query in ("", "?lines=0"):
                self.walk("GET", path, 200, query=query, sale_id=sale_id)
        self.walk("GET", "/api/me/invoices", 200, headers=dict(consignor.headers))
        self.walk("GET", sale + "/report", 200, query="?lots=1", sale_id=sale_id)
        self.walk("PUT", "/api/invoice_numbers", 200, {"last": 500})
        self.walk("GET", "/api/invoice_numbers", 200)

    def walk_cards(self) -> None:
        def post(action, body, status=200):
            return self.walk("POST", "/api/sales/{sale_id}/invoices/{account}/" + action, status,
                             body, sale_id=sale["id"], account=guest.number).json

        [guest] = people(self.gavel, 1)
        for rehearsal in True, False:
            sale = self.ask("POST", "/api/sales", {"name": "Fair", "currency": "EUR",
                                                   "rehearsal": rehearsal}).json["sale"]
            post("payments", {"amount": 1, "method": "cash", "credit": True})
        post("lines", {"kind": "charge", "amount": 10})
        page = urlsplit(post("checkout", {})["url"])
        post("checkout/check", {})
        call(page.port, "POST", page.path)
        post("checkout/check", {})
        post("refunds", {"amount": 2, "reduce_price": True})
        post("refunds/give_up", {"refund": "re_0"}, 409)
        lot = self.ask("POST", "/api/auctions", {"sale_id": sale["id"], "name": "Jam",
                                                 "starting_bid": 1}).json["auction"]["id"]
        self.ask("POST", f"/api/sales/{sale['id']}/open", {})
        self.ask("POST", f"/api/auctions/{lot}/bid", {"bidder": guest.name, "amount": 2})
        self.ask("POST", f"/api/auctions/{lot}/close", {})
        post("payments", {"amount": -1, "method": "card", "provider_id": "re_of_the_desk"})
        self.walk("GET", "/api/sales/{sale_id}/open_work", 200, sale_id=sale["id"])
        self.walk("GET", "/api/settlement", 200)
        post("refunds/decide", {"reduce_price": True})
        self.walk("GET", "/api/sales/{sale_id}/card_payments", 200, sale_id=sale["id"])
        for name in "payments", "report":
            self.walk("GET", "/api/sales/{sale_id}/" + name, 200, sale_id=sale["id"])
        self.walk("GET", "/api/credits", 200)
        self.walk("GET", "/api/cards", 200)
        self.walk("GET", "/api/cards/found", 200)
        self.walk("GET", "/api/cards/found/{payment}/payer", 404, payment="pi_0")
        self.walk("POST", "/api/cards/found/{payment}/assign", 404,
                  {"sale_id": sale["id"], "bidder": guest.name}, payment="pi_0")
        self.walk("POST", "/api/cards/test", 200, {})
        body, now = b'{"data": {"object": {}}}', int(time.time())
        signed = hmac.new(self.stripe["STRIPE_WEBHOOK_SECRET"].encode(), b"%d.%b" % (now, body),
                          "sha256").hexdigest()
        self.walk("POST", "/api/stripe/webhook", 200, body,
                  headers={"Stripe-Signature": f"t={now},v1={signed}"})

    def walk_saved_cards(self) -> None:
        def finish(url, form=None):
            page = urlsplit(url)
            call(page.port, "POST", page.path, form)

        def own(method, path, status, body=None, **parameters):
            return self.walk(method, path, status, body, headers=guest.headers, **parameters)

        [guest] = people(self.gavel, 1, limit=0)
        sale = {"sale_id": self.walk("POST", "/api/sales", 201, {
            "name": "Online", "currency": "EUR", "card_limit": 500}).json["sale"]["id"]}
        ticket = {**sale, "item_id": "1"}
        orders = "/api/sales/{sale_id}/items/{item_id}/orders"
        charges = "/api/sales/{sale_id}/charges"
        invoice = "/api/sales/{sale_id}/invoices/{account}"
        self.walk("POST", "/api/sales/{sale_id}/items", 201, {"name": "Seat", "price": 5}, **sale)
        self.walk("POST", "/api/sales/{sale_id}/open", 200, {}, **sale)
        self.walk("PATCH", "/api/sales/{sale_id}/guests", 200,
                  {"guests": [{"account": guest.number}]}, **sale)
        own("DELETE", "/api/me/card", 204)
        finish(own("POST", "/api/me/card", 200, {"return_to": "/"}).json["url"])
        own("POST", orders, 201, {"pay_now": True, "return_to": "/"}, **ticket)
        wait_for(lambda: "card" in own("POST", "/api/me/card/check", 200).json, 10, "the card")
        own("PUT", "/api/sales/{sale_id}/card_consent", 200, {"up_to": 8}, **sale)
        own("GET", "/api/me", 200)
        own("POST", orders + "/{order_id}/release", 200, order_id="1", **ticket)
        self.walk("GET", "/api/sales/{sale_id}/guests", 200, **sale)
        for _ in "within", "above":
            self.walk("POST", invoice + "/lines", 200, {"kind": "charge", "amount": 5},
                      account=guest.number, **sale)
            self.walk("GET", charges + "/preview", 200, **sale)
            self.walk("POST", charges, 202, {"charges": [{"account": guest.number, "amount": 5}]},
                      **sale)
            wait_for(lambda: not self.walk("GET", charges, 200, **sale).json["progress"]["pending"],
                     10, "the result of the charge")
        self.walk("GET", invoice, 200, account=guest.number, **sale)
        self.walk("GET", "/api/sales/{sale_id}/card_payments", 200, **sale)
        self.walk("GET", "/api/sales/{sale_id}/payments", 200, **sale)
        finish(own("POST", "/api/me/card", 200, {}).json["url"], b"card=4000000000009979")
        wait_for(lambda: own("POST", "/api/me/card/check", 200).json["card"]["last4"] == "9979",
                 10, "the stolen card")
        own("PUT", "/api/sales/{sale_id}/card_consent", 200, {"up_to": 10}, **sale)
        self.walk("POST", charges, 202, {"charges": [{"account": guest.number, "amount": 5}]},
                  **sale)
        wait_for(lambda: not self.walk("GET", charges, 200, **sale).json["progress"]["pending"],
                 10, "the decline")
        self.walk("GET", charges + "/preview", 200, **sale)
        self.walk("POST", charges + "/give_up", 409, {"force": True}, **sale)
        self.walk("GET", "/api/restore", 200)
        self.walk("POST", "/api/restore/confirm", 200, {})
        self.walk("POST", "/api/restore/list", 200)

    def walk_tickets(self) -> None:
        def step(method: str, path: str, status: int, body=None, **more) -> Answer:
            return self.walk(method, "/api/sales/{sale_id}" + path, status, body, **sale, **more)

        buyer, companion = people(self.gavel, 2, limit=0)
        sale = {"sale_id": self.walk("POST", "/api/sales", 201, {
            "name": "Dinner", "currency": "EUR", "starts_at": 4_000_000_000, "capacity": 20,
            "ends_at": 4_000_009_000,
            "seat_question": {"text": "Meal", "choices": ["Fish"]}, "guest_limit": 100,
            "tickets_approve": True, "pay_at_door": True}).json["sale"]["id"]}
        step("POST", "/items", 201,
             {"name": "Couple", "price": 55, "tax_percent": 10, "price_includes_tax": True,
              "admits": True, "seats": 2, "on_sale_until": 4_000_000_000})
        step("POST", "/items", 201, {"name": "Roof"})
        step("POST", "/open", 200, {})
        tickets = {"lines": [{"item_id": "1", "quantity": 2}]}
        step("POST", "/purchases", 201, {**tickets, "pay_now": True, "keep_card": {"up_to": 100}},
             headers=buyer.headers)
        self.walk("GET", "/api/me", 200, headers=buyer.headers)
        step("POST", "/tickets/release", 200, {"kinds": ["held"], "buyers": [buyer.name]})
        step("POST", "/purchases", 201, {
            "lines": [*tickets["lines"], {"item_id": "2", "amount": 5}], "bidder": buyer.name})
        step("POST", "/invoices/{account}/payments", 200, {"amount": 115, "method": "cash"},
             account=buyer.number)
        step("PATCH", "/seats", 200, {"seats": [
            {"id": "2-2", "name": "Priya", "answer": "Fish", "account": companion.number}]})
        step("POST", "/invoices/{account}/lines", 200,
             {"kind": "discount", "line": 1, "quantity": 1, "seats": ["2-3", "2-4"]},
             account=buyer.number)
        step("PATCH", "/guests", 200, {"guests": [
            {"account": buyer.number, "table": "3"},
            {"account": self.operator.number, "coming": True, "party_size": 2}]})
        self.walk("GET", "/api/me", 200, headers=buyer.headers)
        [twin] = people(self.gavel, 1)
        self.walk("PATCH", "/api/accounts", 200, {"accounts": [
            {"account": buyer.number, "name": "Sam"}, {"account": twin.number, "name": "Sami"},
            {"account": self.operator.number, "name": "Olga"}]})
        self.walk("POST", "/api/accounts/{account}/merge", 200, {"into": buyer.number},
                  account=twin.number)
        for status in 200, 409:
            step("POST", "/arrivals", status, {"account": buyer.number})
        step("POST", "/announcements", 200, {"to": "guests", "subject": "Late", "text": "At 8."})
        for path in "", "/seats", "/door", "/guests", "/calendar.ics":
            step("GET", path, 200)
        self.walk("GET", "/api/me", 200, headers=buyer.headers)

    def walk_invoice_messages(self) -> None:
        wait_for(lambda: len(self.treasurer.messages) == 5, 10, "four documents and a payment")
        described = self.api.document["webhooks"]["invoice"]["post"]["requestBody"]["content"]
        for message in self.treasurer.messages:
            self.api.validate(described["application/json"]["schema"], json.loads(message["body"]))

    def walk_images(self) -> None:
        images, image = "/api/images", "/api/images/{sha256}"
        stored = self.walk("POST", images, 201, image_file(1)).json["hash"]
        self.walk("POST", images, 415, b"GIF89a")
        self.walk("GET", image, 200, sha256=stored)
        self.walk("DELETE", image, 204, sha256=stored)
        self.walk("GET", image, 410, sha256=stored)

    def walk_webhooks(self, hook: str) -> None:
        wait_for(lambda: self.receiver.messages, 10, "a message has arrived")
        described = self.api.document["webhooks"]["notice"]["post"]["requestBody"]["content"]
        for message in self.receiver.messages:
            self.api.validate(described["application/json"]["schema"], json.loads(message["body"]))
        self.walk("POST", "/api/webhooks", 400, {"url": "x"})
        self.walk("GET", "/api/webhooks", 200)
        self.walk_deliveries(hook)
        self.walk("DELETE", "/api/webhooks/{webhook_id}", 200, webhook_id=hook)
        self.walk("DELETE", "/api/webhooks/{webhook_id}", 404, webhook_id=hook)

    def walk_deliveries(self, hook: str) -> None:
        path = "/api/webhooks/{webhook_id}"
        self.walk("PATCH", path, 200, {"status": "off"}, webhook_id=hook)
        self.walk("PATCH", path, 200, {"status": "on", "kinds": ["won"]}, webhook_id=hook)
        self.walk("PATCH", path, 400, {"status": "maybe"}, webhook_id=hook)
        self.walk("POST", path + "/secret", 200, {"overlap_seconds": 60}, webhook_id=hook)
        self.walk("POST", path + "/test", 200, webhook_id=hook)
        self.walk("POST", path + "/retry", 200, {"all": True}, webhook_id=hook)
        [delivery, *_] = self.walk("GET", path + "/deliveries", 200,
                                   webhook_id=hook).json["deliveries"]
        self.walk("POST", path + "/deliveries/{delivery_id}/retry", 200, webhook_id=hook,
                  delivery_id=str(delivery["id"]))
        self.walk("POST", path + "/deliveries/{delivery_id}/retry", 404, webhook_id=hook,
                  delivery_id="999999")

    def walk_mails(self) -> None:
        self.walk("POST", "/api/mails/test", 200, {"email": "desk@example.org"})
        self.walk("GET", "/api/mails/server", 200)
        self.walk("PATCH", "/api/outbox", 200, {"status": "on"})
        # Only a mail with an address stays in the outbox: the server of this test is down.
        [winner] = people(self.gavel, 1)
        self.walk("PUT", "/api/accounts/{account}/email", 204, {"email": "winner@example.org"},
                  account=winner.number)
        lot = f"/api/auctions/{self.gavel.create()['id']}"
        self.assert_answer(self.ask("POST", lot + "/bid", {"bidder": winner.name, "amount": 60}), 200)
        self.assert_answer(self.ask("POST", lot + "/close", {}), 200)
        wait_for(lambda: any(mail["account"] == winner.number
                             for mail in self.walk("GET", "/api/outbox", 200).json["mails"]),
                 10, "the winner's mail waits")
        self.walk("POST", "/api/outbox/retry", 200)
        sale = self.ask("POST", "/api/sales", {"name": "Mailed", "currency": "EUR"}).json["sale"]["id"]
        bill = f"/api/sales/{sale}/invoices/{winner.number}"
        self.assert_answer(self.ask("POST", bill + "/lines", {"kind": "donation", "amount": 5}), 200)
        self.assert_answer(self.ask("POST", bill + "/issue", {}), 200)
        wait_for(lambda: self.walk("GET", "/api/sales/{sale_id}/unsent_mails", 200,
                                   sale_id=sale).json["mails"], 10, "her invoice waits")
        self.walk("GET", "/api/sales/{sale_id}/invoices", 200, query="?lines=0", sale_id=sale)
        self.walk("PATCH", "/api/accounts/{account}", 204, {"messages": False},
                  headers=winner.headers, account=winner.number)
        self.walk("PATCH", "/api/sales/{sale_id}/guests", 200,
                  {"guests": [{"account": winner.number}]}, sale_id=sale)

    def walk_setup(self) -> None:
        self.operator = setup_session(self.gavel)
        self.walk("POST", "/api/setup/test", 200, {"part": "cards"})
        self.walk("GET", "/api/setup/backup", 200)
        self.walk("POST", "/api/setup/phone", 204)
        self.walk("POST", "/api/setup/dismiss", 204, {"notice": "outage"})
        before = self.walk("GET", "/api/setup", 200).json
        self.walk("PATCH", "/api/setup", 200, {"BACKUP_DIR": str(self.gavel.folder / "saved")})
        wait_for_restart(self.gavel, self.operator, before)
        self.walk("POST", "/api/setup/backup", 204)
        self.allow_fault("the off-site copy has failed", "this test has no storage")
        self.walk("PATCH", "/api/setup", 200, {
            "BACKUP_REPOSITORY": f"s3:https://127.0.0.1:{self.gavel.ports['frontend']}/house",
            "BACKUP_PASSWORD": "sixteen characters", "BACKUP_REGION": "here",
            "BACKUP_ACCESS_KEY_ID": "id", "BACKUP_SECRET_ACCESS_KEY": "key"})
        self.walk("GET", "/api/setup", 200)
        self.walk("PATCH", "/api/setup", 200, {"BACKUP_REPOSITORY": None})

    def walk_accounts(self) -> None:
        key = self.walk("GET", "/api/push", 200).json["public_key"]
        self.walk("PUT", "/api/me/push", 204,
                  {"endpoint": self.receiver.url, "keys": {"p256dh": key, "auth": "A" * 22}})
        self.walk("DELETE", "/api/me/push", 204)
        link = self.walk("POST", "/api/me/device_link", 201, {"state": "a"}).json["link"]
        secret = {"link": link.split("/")[-1].split("?")[0]}
        self.walk("POST", "/api/sign_in/check", 204, secret)
        self.walk("POST", "/api/sign_in/check", 200, {**secret, "with_name": True})
        self.walk("POST", "/api/me/recovery_link", 201, {})
        self.walk("POST", "/api/sign_in/check", 410, secret)
        accounts, account = "/api/accounts", "/api/accounts/{account}"
        ann, bob = (str(made["number"]) for made in
                    self.walk("POST", accounts, 201, {"count": 2, "limit": 100}).json["accounts"])
        self.walk("POST", accounts, 400, {"count": 0})
        self.walk("PATCH", account, 200, {"name": "Ann", "limit": None}, account=ann)
        self.walk("PATCH", account, 200, {"state": "suspended"}, account=bob)
        self.walk("PATCH", account, 404, {"state": "suspended"}, account="999")
        [twin] = self.walk("POST", accounts, 201, {"paddle": "A7"}).json["accounts"]
        self.walk("POST", account + "/merge", 200, {"into": int(ann)}, account=str(twin["number"]))
        self.walk("GET", accounts, 200)
        self.walk("GET", accounts, 200, query=f"?numbers={ann},{bob}&as_guest=1")
        some = self.walk("GET", accounts, 200, query=f"?numbers={ann},{bob}")
        self.assertEqual(len(some.json["accounts"]), 2)
        self.walk("PUT", account + "/email", 204, {"email": "first@example.org"}, account=ann)
        for status, present in (409, None), (204, "first@example.org"):
            self.walk("PUT", account + "/email", status,
                      {"email": "second@example.org", "replaces": present}, account=ann)
        self.walk("GET", account, 200, account=ann)
        self.walk("DELETE", account, 204, account=ann)
        poster = self.walk("POST", "/api/links", 201, {"uses": 10, "limit": 50}).json["id"]
        self.walk_limits_of_sales()
        self.walk("POST", "/api/links", 201, {"account": self.operator.number})
        self.walk("GET", "/api/links", 200)
        self.walk("DELETE", "/api/links/{link_id}", 204, link_id=poster)
        link = self.walk("POST", "/api/links", 201, {"account": int(bob)}).json["link"]
        self.walk("POST", "/api/sign_in", 201, {"link": link, "name": "Bob"})
        self.walk("POST", "/api/sign_in", 410, {"link": link})
        [session] = self.walk("GET", "/api/sessions", 200, query=f"?account={bob}").json["sessions"]
        self.walk("DELETE", "/api/sessions/{session_id}", 204, session_id=session["id"])
        self.walk("POST", account + "/sign_out", 204, account=bob)
        self.walk("POST", "/api/sign_in", 202, {"email": "ann@example.org"})
        self.walk("GET", "/api/sign_in/provider", 502)
        self.walk("GET", "/api/sign_in/provider/callback", 302)
        self.walk("POST", "/api/sign_in/provider/callback", 303)
        self.walk("GET", "/api/unsubscribe/{key}", 302, key="guess")
        self.walk("POST", "/api/unsubscribe/{key}", 404, key="guess")
        token = self.walk("POST", "/api/tokens", 201, {}).json["id"]
        self.walk("GET", "/api/tokens", 200)
        self.walk("DELETE", "/api/tokens/{token_id}", 204, token_id=token)
        wait_for(lambda: self.ask("GET", "/api/audit").json["rows"], 10, "the audit log has rows")
        self.walk("GET", "/api/audit", 200)
        self.walk("POST", "/api/sign_out", 204, {})


class OpenAPI(Walk):
    def test_the_document_is_valid(self):
        references = re.findall(r'"\$ref": "([^"]+)"', json.dumps(self.api.document))
        self.assertGreater(len(references), 50)
        for reference in references:
            self.api.resolve({"$ref": reference})
        for (method, path), operation in self.api.operations.items():
            parameters = [self.api.resolve(one) for one in operation.get("parameters", [])]
            in_path = {one["name"] for one in parameters if one["in"] == "path"}
            self.assertEqual(in_path, set(re.findall(r"{(\w+)}", path)), f"{method} {path}")

    def test_examples_match_their_schemas(self):
        for name, schema in self.api.document["components"]["schemas"].items():
            jsonschema.Draft202012Validator.check_schema(schema)
            for example in schema.get("examples", []):
                with self.subTest(schema=name):
                    self.api.validate(schema, example)

    def test_examples_of_requests_are_accepted(self):
        self.allow_fault("delivery of notice .* to webhook", "no receiver listens")
        self.allow_fault("takes no mails: Failed to connect", "no mail server listens")
        nowhere = f"https://127.0.0.1:{free_port()}"
        for (method, path), operation in self.api.operations.items():
            if "requestBody" not in operation:
                continue
            media = operation["requestBody"]["content"].get("application/json", {"examples": {}})
            for name, example in media["examples"].items():
                with self.subTest(method=method, path=path, example=name):
                    self.api.validate(media["schema"], example["value"])
                    if "{" not in path:
                        [self.operator] = people(self.gavel, 1, "operator")  # one of them signs out
                        # Gavel would call the outside hosts that the examples name.
                        body = re.sub(r'https://[^/"]+', nowhere, json.dumps(example["value"]))
                        answer = self.ask(method, path, json.loads(body))
                        # The examples have a used link, unknown lots, no signature, or no setup link.
                        expected = {"/api/sign_in": 410, "/api/sign_in/check": 410,
                                    "/api/settlement": 404, "/api/stripe/webhook": 400,
                                    "/api/setup": 403, "/api/setup/test": 403}.get(path)
                        self.assertTrue(answer.status < 400 or answer.status == expected,
                                        str(answer))

    def test_each_answer_matches_the_document(self):
        self.walk_all()
        self.assertEqual(set(self.api.operations) - self.api.checked, set())
        # The type of a property is proven only by a value.
        self.assertEqual({name for name in self.api.properties() - self.api.answered
                          if not {name, name.split(".")[0]} & UNANSWERED}, set())

    def test_errors_without_problem_details_have_the_same_text(self):
        auction = self.gavel.create()["id"]
        for method, path, body in (("POST", "/api/auctions", {}),
                                   ("GET", "/api/auctions/999", None),
                                   ("POST", "/api/auctions/999/bid", {"bidder": "ann", "amount": 1}),
                                   ("POST", f"/api/auctions/{auction}/bid",
                                    {"bidder": "ann", "amount": 1}),
                                   ("GET", "/api/notifications?limit=x", None)):
            with self.subTest(path):
                plain = self.gavel.call(method, path, body)
                self.api.validate({"$ref": "#/components/schemas/RefusedBid"}, plain.json)
                older = "Error" if "error" in plain.json else "BidRefused"
                self.api.validate({"$ref": f"#/components/schemas/{older}"}, plain.json)
                problem = self.ask(method, path, body)
                self.assertEqual(problem.headers["content-type"], "application/problem+json")
                self.assertEqual(problem.json["detail"],
                                 plain.json.get("error") or plain.json["message"])


class Cluster(RaftTest):
    def test_nodes_and_transactions_match_the_document(self):
        gavel = self.platform(separate=True, coordinators=1, auctions=self.cluster(3).urls)
        api = Description(gavel)
        gavel.create()
        absent = Participant()
        add_participant(gavel, f"fraud={absent.url}")
        absent.close()
        gavel.processes["history_service"].kill()
        wait_verdict(gavel, "down", "participant_silent: fraud", "service_lost: history service")
        for path in ("/api/cluster", "/api/transactions"):
            for headers in (None, OPERATOR):
                api.check("GET", path, gavel.call("GET", path, None, headers))
        self.assertEqual({name for name in api.properties() - api.answered
                          if name.startswith(("Cluster.", "HealthEvent.", "HealthProblem.",
                                              "LogEntry.", "Node.", "Transaction."))},
                         {"Cluster.public_peers", "Cluster.plain_peers",
                          "Cluster.without_stripe_key", "Cluster.backup_service", "Cluster.log"})


if __name__ == "__main__":
    unittest.main()
