#!/usr/bin/env python3
"""Auction rules after a crash. No answer and no log contains a secret."""

from __future__ import annotations

import time

from harness.gavel_process import OPERATOR
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest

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


if __name__ == "__main__":
    main()
