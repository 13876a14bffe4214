#!/usr/bin/env python3
"""Auction rules after a crash. No answer and no log contains a secret."""

from __future__ import annotations

import json
import time

from harness.gavel_process import OPERATOR
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

RULES = {"proxy": True, "increments": 5, "duration_seconds": 86_400}


class Rules(SystemTest):
    def post(self, gavel, auction: dict, action: str, status: int = 200, **fields) -> dict:
        answer = gavel.call("POST", f"/api/auctions/{auction['id']}/{action}", fields)
        self.assertEqual(answer.status, status, str(answer))
        return answer.json.get("auction", answer.json)

    def test_a_crash_keeps_maximum_and_sealed_bids(self):
        gavel = self.platform()
        english = gavel.create("Proxy", reserve=80, retractions=True, **RULES)
        sealed = gavel.create("Sealed", format="vickrey")
        dutch = gavel.create("Tulips", format="dutch",
                             dutch={"floor": 20, "step": 10, "interval_seconds": 3_600})
        later = gavel.create("Later", opens_at=time.time() + 3_600)
        self.post(gavel, english, "bid", bidder="ann", max_amount=100)
        self.post(gavel, sealed, "bid", bidder="ann", amount=90)
        self.post(gavel, sealed, "bid", bidder="bob", amount=70)
        before = gavel.auctions()
        gavel.kill()
        gavel.start()
        self.assertEqual(gavel.auctions(), before)
        # The maximum and the hidden bids are still there.
        bid = self.post(gavel, english, "bid", bidder="bob", amount=85)
        self.assertEqual((bid["highest_bidder"], bid["current_bid"]), ("ann", 90.0))
        back = gavel.call("POST", f"/api/auctions/{english['id']}/retract", {"bidder": "ann"},
                          OPERATOR).json["auction"]
        self.assertEqual((back["highest_bidder"], back["current_bid"]), ("bob", 85.0))
        opened = self.post(gavel, sealed, "close")
        self.assertEqual((opened["winner"], opened["price"]), ("ann", 70.0))
        self.assertEqual(self.post(gavel, dutch, "buy_now", bidder="cy")["price"], 50.0)
        cancelled = gavel.call("POST", f"/api/auctions/{later['id']}/cancel",
                               headers=OPERATOR).json["auction"]
        self.assertEqual((cancelled["outcome"], cancelled["status"]), ("CANCELLED", "CLOSED"))
        # Each winner has one notice, and a cancelled auction has none.
        self.assertEqual([(n["winner"], n["amount"], n["reason"]) for n in gavel.notices(after=0)],
                         [("ann", 70.0, "Closed manually"), ("cy", 50.0, "Sold")])

    def test_with_bids_on_steps_a_penny_does_not_beat_an_earlier_maximum(self) -> None:
        gavel = self.platform()
        lot = gavel.create("Clock", starting_bid=100, increments=10, proxy=True, reserve=125,
                           bids_on_steps=True)
        self.assertEqual(self.post(gavel, lot, "bid", bidder="ann", max_amount=200)["current_bid"],
                         130)
        path, penny = f"/api/auctions/{lot['id']}/bid", {"bidder": "bob", "max_amount": 200.01}
        for _ in range(2):
            refusal = gavel.call("POST", path, penny, {"Idempotency-Key": "penny"})
            self.assertEqual(refusal.status, 409)
            self.assertEqual(refusal.headers["gavel-error"], "off_step")
            self.assertEqual((refusal.json["step_below"], refusal.json["step_above"]), (200, 210))
            gavel.kill()
            gavel.start()
        lot = self.post(gavel, lot, "bid", bidder="bob", max_amount=200)
        self.assertEqual((lot["highest_bidder"], lot["current_bid"], lot["min_next_bid"]),
                         ("ann", 200, 210))

    def test_a_refused_edit_names_the_rule_that_it_breaks(self) -> None:
        gavel = self.platform()
        for rules, change, name in (({"reserve": 80}, {"starting_bid": 80}, "reserve"),
                                    ({"buy_now_price": 90}, {"starting_bid": 95}, "buy_now_price"),
                                    ({}, {"bids_on_steps": True}, "bids_on_steps")):
            path = "/api/auctions/" + gavel.create("Lamp", **rules)["id"]
            refusal = gavel.call("PATCH", path, change, OPERATOR)
            self.assertEqual(refusal.status, 400)
            self.assertEqual((refusal.json["code"], refusal.headers["gavel-param"]),
                             ("breaks_rules", name))

    def test_no_log_line_and_no_answer_contains_a_secret(self):
        secrets = ["91827364.5", "77123.45", "66778.89", "918273.64"]
        gavel = self.platform(separate=True, environment={"LOG_LEVEL": "debug"})
        english = gavel.create("Proxy", reserve=918273.64, **RULES)
        sealed = gavel.create("Sealed", format="vickrey", duration_seconds=86_400)
        self.post(gavel, english, "bid", bidder="ann", max_amount=77123.45)
        self.post(gavel, english, "bid", bidder="ann", max_amount=91827364.5)
        self.post(gavel, sealed, "bid", bidder="ann", amount=66778.89)
        refused = self.post(gavel, sealed, "bid", 409, bidder="ann", max_amount=66778.89)
        self.assertEqual(refused["error"], "this auction takes no maximum bids")
        history = gavel.settled_history()
        self.assertEqual([event["event_type"] for event in history],
                         ["created", "created", "bid", "bid"])  # at the reserve
        texts = [gavel.call("GET", path, service=service).text for path, service in (
            ("/api/auctions", "gateway"), ("/api/history", "gateway"),
            ("/api/status", "gateway"), ("/api/notifications", "gateway"),
            ("/auctions", "auction_service"), ("/feed", "auction_service"),
            ("/readyz", "auction_service"), ("/readyz", "bidding_service"))]
        with StreamReader(gavel.ports["frontend"]) as stream:
            texts.append(stream.snapshot().data)
        gavel.stop()
        texts += [process.log() for process in gavel.processes.values()]
        self.assertTrue(all(texts))
        for secret in secrets[:3]:
            for text in texts:
                self.assertNotIn(secret, text)

    def test_nobody_buys_above_her_amount_or_at_a_raised_price_without_one(self):
        gavel = self.platform(separate=True)
        lots = [gavel.create("Vase", buy_now_price=100) for _ in range(3)]
        raised, lowered_again, removed = lots
        for lot, price in ((raised, 900), (lowered_again, 900), (lowered_again, 80),
                           (removed, None), (removed, 900)):
            self.assert_answer(
                gavel.call("PATCH", f"/api/auctions/{lot['id']}", {"buy_now_price": price}), 200)
        gavel.restart()

        def buy(lot, **fields):
            def decided():
                answer = gavel.call("POST", f"/api/auctions/{lot['id']}/buy_now",
                                    {"bidder": "ann", **fields})
                return answer if answer.json.get("code") != "edited" and answer.status < 500 else None
            answer = wait_for(decided, 20, "the pause after the edit ends").json
            return answer["auction"]["price"] if "auction" in answer else answer["code"]

        for lot in raised, removed:
            self.assertEqual([buy(lot, amount=100), buy(lot), buy(lot, amount=1000)],
                             ["price_changed", "price_changed", 900])
        self.post(gavel, lowered_again, "buy_now", 400, bidder="ann", amount="much")
        self.assertEqual(buy(lowered_again), 80)

    def test_a_falling_price_that_has_gone_back_needs_an_amount(self):
        gavel = self.platform()
        lot = gavel.create("Tulips", format="dutch",
                           dutch={"floor": 20, "step": 10, "interval_seconds": 1})
        wait_for(lambda: time.time() > lot["opens_at"] + 1.1, 5, "the price has fallen")
        self.assert_answer(
            gavel.call("POST", "/api/auctions/extend", {"seconds": 600}, OPERATOR), 200)
        for seen in {}, {"amount": 40}:
            refused = self.post(gavel, lot, "buy_now", 409, bidder="ann", **seen)
            self.assertEqual(refused["code"], "price_changed")
        self.assertEqual(self.post(gavel, lot, "buy_now", bidder="ann", amount=50)["price"], 50)

    def test_a_visitor_cannot_count_sealed_bids_or_see_that_there_are_none(self):
        gavel = self.platform()
        sealed = gavel.create("Sealed", format="vickrey")

        def last_command():
            head = json.loads(gavel.call("GET", "/api/log/head").text.splitlines()[0])
            return head["index"], head["time_us"]

        index, time_us = last_command()
        wait_for(lambda: last_command()[1] > time_us, 15, "the log grows without a bid")
        growth = []
        for number in range(20):
            index = last_command()[0]
            self.post(gavel, sealed, "bid", bidder=f"guest {number}", amount=60 + number)
            growth.append(last_command()[0] - index)
        self.assertGreater(len(set(growth)), 3, growth)
        self.assertEqual(len(self.post(gavel, sealed, "close")["bids"]), 20)

    def test_a_free_name_finds_its_maximums_but_not_its_sealed_bids(self):
        gavel = self.platform(separate=True)
        lot, sealed = gavel.create("Proxy", **RULES), gavel.create("Sealed", format="vickrey")
        self.post(gavel, lot, "bid", bidder="Änn", max_amount=200)
        self.post(gavel, sealed, "bid", bidder="Änn", amount=200)
        [found] = gavel.call("GET", "/api/me?bidder=%C3%A4nn").json["secret_bids"]
        self.assertEqual((found["auction_id"], len(found["times_us"])), (lot["id"], 1))
        self.assertNotIn("secret_bids", gavel.call("GET", "/api/me?bidder=bob").json)
        self.assert_answer(gavel.call("GET", "/api/me?bidder=%231"), 400)


if __name__ == "__main__":
    main()
