#!/usr/bin/env python3
"""Auctions end on time, and subscribers get an event."""

from __future__ import annotations

from harness.command import run_gavel
from harness.figures import note_figure
from harness.gavel_process import OPERATOR
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import SLOW, wait_for, wait_until

OPEN_S = round(4 * SLOW)  # for the few requests that must come before the end
# The platform read the wall clock at its start. Later corrections affect only this process.
CLOCKS_DIFFER_S = 0.003 * SLOW


class Expiry(SystemTest):
    def assert_announced(self, auction: dict, changes: list, bidder: str) -> None:
        """`changes`: the two events of the end."""
        shown, noted = changes
        self.assertEqual((shown.type, noted.type), ("auction", "history"))
        self.assertEqual((shown.json["status"], shown.json["status_reason"]),
                         ("ENDED", "Bid time ended"))
        self.assertEqual(shown.json["id"], auction["id"])
        self.assertEqual((noted.json["event_type"], noted.json["payload"]), ("ended", bidder))
        for event in changes:
            self.assertGreaterEqual(event.arrived_s, auction["closing_time"] - CLOCKS_DIFFER_S)
        note_figure("from the end of an auction to its event",
                    (noted.arrived_s - auction["closing_time"]) * 1000, "ms", 100)
        self.assertGreaterEqual(noted.json["timestamp"], auction["closing_time"])

    def test_the_end_is_announced_and_never_early(self):
        gavel = self.platform(separate=True)
        with StreamReader(gavel.ports["gateway"]) as direct, \
                StreamReader(gavel.ports["frontend"]) as through_frontend:
            one = gavel.create("One", duration_seconds=OPEN_S)
            two = gavel.create("Two", duration_seconds=OPEN_S + 1)
            endless = gavel.create("Endless")
            self.assert_answer(gavel.bid(two["id"], "alice", 60), 200)
            self.assert_answer(gavel.bid(two["id"], "bob", 70), 200)
            for stream in (direct, through_frontend):
                changes = stream.changes(14, 20)
                self.assert_announced(one, changes[10:12], "")
                self.assert_announced(two, changes[12:14], "bob")
        self.assertEqual([a["status"] for a in gavel.auctions()],
                         ["ENDED", "ENDED", "OPEN"])
        self.assertEqual(endless["closing_time"], 0)
        types = [e["event_type"] for e in gavel.history()]
        self.assertEqual(types, ["created"] * 3 + ["bid"] * 2 + ["ended"] * 2)

    def test_an_end_during_a_short_downtime_is_announced_at_the_start(self):
        gavel = self.platform()
        auction = gavel.create(duration_seconds=OPEN_S)
        self.assert_answer(gavel.bid(auction["id"], "alice", 60), 200)
        with StreamReader(gavel.ports["gateway"]) as stream:
            seen = stream.snapshot().id
        wait_until(auction["closing_time"] - 1)  # ten seconds would be an outage
        gavel.kill()
        wait_until(auction["closing_time"] + 0.2)
        gavel.start()
        with StreamReader(gavel.ports["gateway"],
                          headers={"Last-Event-ID": seen}) as stream:
            shown, noted = stream.changes(2)
        self.assertEqual(shown.json["status"], "ENDED")
        self.assertEqual((noted.json["event_type"], noted.json["payload"]),
                         ("ended", "alice"))
        wait_for(lambda: [e["event_type"] for e in gavel.history()] ==
                 ["created", "bid", "ended"], 5, "the history has the end once")
        gavel.restart()
        self.assertEqual(gavel.auctions()[0]["status"], "ENDED")
        self.assertEqual([e["event_type"] for e in gavel.settled_history()],
                         ["created", "bid", "ended"])

    def test_an_operator_ends_all_open_auctions_later_and_everybody_is_informed(self):
        gavel = self.platform()
        lamp = gavel.create("Lamp", duration_seconds=3600)
        endless = gavel.create("Endless")
        path = "/api/updates/stream?notices=1"
        with StreamReader(gavel.ports["gateway"], path) as stream:
            stream.snapshot()
            self.assertEqual(run_gavel("extend", "10x", environment=gavel.environment).status, 2)
            ended = run_gavel("extend", "10m", environment=gavel.environment)
            self.assertEqual((ended.status, ended.stdout), (0, "1 auctions end 600 s later\n"))
            stream.wait(lambda events: any(event.type == "notice" for event in events), 5,
                        "bidders get a notice")
        [notice] = [event.json for event in stream.events if event.type == "notice"]
        end = lamp["closing_time"] + 600
        self.assertEqual((notice["kind"], notice["auction_id"]), ("extended", lamp["id"]))
        self.assertAlmostEqual(notice["closing_time"], end, 3)
        [shown] = [event.json for event in stream.events if event.type == "auction"]
        self.assertAlmostEqual(shown["closing_time"], end, 3)
        for _ in range(2):
            answer = gavel.call("POST", "/api/auctions/extend", {"seconds": 60},
                                {**OPERATOR, "Idempotency-Key": "again"})
            self.assert_answer(answer, 200, {"extended": 1})
        ends = [auction["closing_time"] for auction in gavel.auctions()]
        self.assertAlmostEqual(ends[0], end + 60, 3)
        self.assertEqual(ends[1], endless["closing_time"])


if __name__ == "__main__":
    main()
