#!/usr/bin/env python3
"""Webhooks get every notice, and do not delay each other."""

from __future__ import annotations

import json

from harness.gavel_process import OPERATOR, STOP_WITHIN_S
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver


class Webhooks(SystemTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})

    def receiver(self) -> Receiver:
        """Is registered, and ends with the test."""
        receiver = Receiver()
        self.addCleanup(receiver.close)
        self.assert_answer(self.gavel.call("POST", "/api/webhooks", {"url": receiver.url}, OPERATOR),
                           201)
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
        # The data is the same, except for the event's id.
        self.assertCountEqual(
            [json.loads(message["body"])["data"] for message in receiver.messages],
            [{name: value for name, value in notice.items() if name != "event_id"}
             for notice in notices(stream.events)])
        extended = notices(stream.events)[0]
        self.assertEqual(extended["closing_time"] - extended["time"], 3600)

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
