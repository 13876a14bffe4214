#!/usr/bin/env python3
"""Webhooks get every notice, and do not delay each other."""

from __future__ import annotations

import json

from harness.gavel_process import OPERATOR, STOP_WITHIN_S
from harness.openapi import Description
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver


class Webhooks(SystemTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})

    def receiver(self, **fields) -> Receiver:
        """Is registered, and ends with the test."""
        receiver = Receiver()
        self.addCleanup(receiver.close)
        self.assert_answer(
            self.gavel.call("POST", "/api/webhooks", {"url": receiver.url, **fields}, OPERATOR), 201)
        return receiver

    def close(self, auction: str) -> None:
        self.assert_answer(self.gavel.call("POST", f"/api/auctions/{auction}/close", {}), 200)

    def test_webhooks_and_streams_get_every_kind_of_notice(self):
        gavel, receiver = self.gavel, self.receiver()
        stream = StreamReader(gavel.ports["gateway"], "/api/updates/stream?notices=1")
        self.addCleanup(stream.close)
        stream.snapshot()
        soft = gavel.create(duration_seconds=60, soft_close={"window_seconds": 3600,
                                                             "extension_seconds": 3600})["id"]
        reserved = gavel.create(duration_seconds=3600, reserve=500)["id"]
        for auction, bidder, amount in ((soft, "ann", 60), (soft, "bob", 70), (reserved, "cy", 80)):
            self.assert_answer(gavel.bid(auction, bidder, amount), 200)
        for auction in (soft, reserved):
            self.close(auction)
        expected = [("extended", ""), ("extended", ""), ("outbid", "ann"), ("won", "bob"),
                    ("lost", "ann"), ("unsold", ""), ("lost", "cy")]
        wait_for(lambda: len(receiver.messages) >= len(expected), 10, "all notices have arrived")
        def notices(events) -> list[dict]:
            return [event.json for event in list(events) if event.type == "notice"]
        stream.wait(lambda events: len(notices(events)) >= len(expected), 10, "all notices")
        self.assertEqual([(one["kind"], one["recipient"]) for one in notices(stream.events)],
                         expected)
        # The data is the same, except for the event's id, and the terms of a lot that has ended.
        self.assertCountEqual(
            [{name: value for name, value in json.loads(message["body"])["data"].items()
              if name not in ("seller", "currency")} for message in receiver.messages],
            [{name: value for name, value in notice.items() if name != "event_id"}
             for notice in notices(stream.events)])
        extended = notices(stream.events)[0]
        self.assertEqual(extended["closing_time"] - extended["time"], 3600)

    def messages(self, receiver: Receiver, count: int) -> list[dict]:
        wait_for(lambda: len(receiver.messages) >= count, 10, "all messages have arrived")
        api = Description(self.gavel)
        bodies = [json.loads(message["body"]) for message in receiver.messages]
        for body in bodies:
            api.validate({"$ref": "#/components/schemas/WebhookMessage"}, body)
        return [body["data"] for body in bodies]

    def test_messages_repeat_the_reference_and_an_end_names_seller_and_currency(self):
        gavel, receiver = self.gavel, self.receiver()
        terms = {"seller": "sam", "currency": "EUR"}
        sold = gavel.create(headers=OPERATOR, reference='a "b"', **terms)["id"]
        unsold = gavel.create(headers=OPERATOR, reference="c", **terms)["id"]
        plain = gavel.create()["id"]
        gavel.bid(sold, "ann", 60)
        gavel.bid(sold, "bob", 70)
        for lot in (sold, unsold, plain):
            self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/close", {}, OPERATOR), 200)
        names = ("kind", "recipient", "seller", "currency", "reference")
        self.assertCountEqual(
            [tuple(data.get(name, "-") for name in names) for data in self.messages(receiver, 5)],
            [("outbid", "ann", "-", "-", 'a "b"'), ("won", "bob", "sam", "EUR", 'a "b"'),
             ("lost", "ann", "sam", "EUR", 'a "b"'), ("unsold", "sam", "sam", "EUR", "c"),
             ("unsold", "", None, None, "-")])

    def test_only_a_webhook_that_names_them_gets_new_lots_and_bids_but_no_sealed_bid(self):
        gavel, usual = self.gavel, self.receiver()
        named = self.receiver(kinds=["created", "bid", "won"])
        rising = gavel.create(headers=OPERATOR, seller="sam", reference="r", proxy=True,
                              increments=1)["id"]
        sealed = gavel.create(format="vickrey")["id"]
        gavel.call("POST", f"/api/auctions/{rising}/bid", {"bidder": "ann", "max_amount": 90})
        gavel.bid(rising, "bob", 70)
        self.assert_answer(gavel.bid(sealed, "cy", 80), 200)
        self.close(sealed)
        self.assertCountEqual(
            [(data["kind"], data["recipient"], data["amount"], data.get("reference"))
             for data in self.messages(named, 6)],
            [("created", "sam", 50, "r"), ("created", "", 50, None), ("bid", "ann", 50, "r"),
             ("bid", "bob", 70, "r"), ("bid", "ann", 71, "r"), ("won", "cy", 50, None)])
        self.assertCountEqual([data["kind"] for data in self.messages(usual, 2)], ["outbid", "won"])
        hooks = gavel.call("GET", "/api/webhooks", None, OPERATOR).json["webhooks"]
        self.assertEqual(hooks[1]["kinds"], ["won", "created", "bid"])
        deliveries = f"/api/webhooks/{hooks[1]['id']}/deliveries"
        self.assertEqual(len(gavel.call("GET", deliveries, None, OPERATOR).json["deliveries"]), 6)
        self.assert_answer(gavel.call("GET", "/api/notifications?kinds=bid"), 400)

    def test_a_malformed_min_index_is_refused_before_the_request_has_an_effect(self):
        url = self.receiver().url
        before = self.gavel.call("GET", "/api/webhooks", None, OPERATOR).json
        hook = f"/api/webhooks/{before['webhooks'][0]['id']}"
        for method, path in (("POST", "/api/outbox/retry"), ("POST", hook + "/test"),
                             ("POST", hook + "/secret"), ("POST", "/api/webhooks"),
                             ("GET", "/api/webhooks"), ("DELETE", hook)):
            body = {"url": url} if method == "POST" else None
            self.assert_answer(self.gavel.call(method, path + "?min_index=x", body, OPERATOR), 400)
        self.assert_answer(self.gavel.call("GET", "/api/webhooks", None, OPERATOR), 200, before)

    def test_a_slow_server_delays_no_other_webhook_and_no_shutdown(self):
        self.allow_fault("to webhook .* in time", "the slow server may exceed the time limit")
        slow, quick = self.receiver(), self.receiver()
        slow.hold.clear()
        for _ in range(5):
            auction = self.gavel.create()["id"]
            self.assert_answer(self.gavel.bid(auction, "ann", 60), 200)
            self.close(auction)
        wait_for(lambda: len(quick.messages) == 5, 10, "the quick one has all notices")
        self.assertLess(len(slow.messages), 5)
        self.gavel.stop(STOP_WITHIN_S)  # although a call is under way


if __name__ == "__main__":
    main()
