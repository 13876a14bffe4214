#!/usr/bin/env python3
"""Streams with `lots`: a viewer gets the lots that it names, its notices and the sale's totals."""

from __future__ import annotations

from typing import Mapping

from harness.accounts import ACCOUNTS, people
from harness.invoices import InvoicesTest
from harness.program import main
from harness.sse import StreamReader


def wait_for_event(stream: StreamReader, event_type: str, **members) -> None:
    stream.wait(lambda events: any(
        one.type == event_type and members.items() <= one.json.items() for one in events),
        10, f"{event_type} with {members}")


class Viewers(InvoicesTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment=ACCOUNTS)
        self.ann, self.bob = people(self.gavel, 2)
        self.gala = self.sale(fees={})
        self.lamp, self.desk = self.open_lot(self.gala), self.open_lot(self.gala)

    def view(self, query: str, headers: Mapping[str, str] | None = None,
             service: str = "gateway") -> StreamReader:
        stream = StreamReader(self.gavel.ports[service], f"/api/updates/stream?{query}",
                              {"Accept-Encoding": "gzip", **(headers or {})})
        self.addCleanup(stream.close)
        stream.snapshot()
        return stream

    def bid(self, lot: str, bidder, **body) -> None:
        self.ask("POST", f"/auctions/{lot}/bid", body, 200, bidder.headers)

    def test_a_viewer_gets_the_last_state_of_its_lots_and_the_totals(self) -> None:
        stream = self.view(f"lots={self.lamp},{self.lamp}&sale_id={self.gala}", service="frontend")
        self.assertEqual([lot["id"] for lot in stream.shown()["auctions"]], [self.lamp])
        for amount in range(2, 52):
            self.bid(self.lamp, self.ann, amount=amount)
            self.bid(self.desk, self.bob, amount=amount)
        for lot in self.desk, self.lamp:
            self.ask("POST", f"/auctions/{lot}/close")
        wait_for_event(stream, "auction", status="CLOSED", current_bid=51, bid_count=50)
        wait_for_event(stream, "totals", id=self.gala, lot_count=2, open_lots=0, total=102)
        states = stream.of_type("auction")
        self.assertEqual({one.json["id"] for one in states}, {self.lamp})
        self.assertLessEqual(len(states), states[-1].arrived_s - stream.snapshot().arrived_s + 2)
        self.assertEqual(stream.of_type("history", "notice"), [])

    def test_a_viewer_without_lots_gets_its_own_notices_also_those_of_a_gap(self) -> None:
        ann, bob = self.view("lots=", self.ann.headers), self.view("lots=", self.bob.headers)
        named = self.view(f"lots=&bidder=%23{self.ann.number}")
        self.bid(self.lamp, self.ann, amount=2)
        self.bid(self.lamp, self.bob, amount=3)
        self.ask("POST", f"/auctions/{self.lamp}/close")
        back = self.view(f"lots={self.lamp}",
                         {**self.ann.headers, "Last-Event-ID": ann.snapshot().id})
        self.assert_has(back.shown()["auctions"][0], status="CLOSED", current_bid=3)
        for stream, kinds in ((ann, ["outbid", "lost"]), (named, ["outbid", "lost"]),
                              (back, ["outbid", "lost"]), (bob, ["won"])):
            wait_for_event(stream, "notice", kind=kinds[-1])
            self.assertEqual([one.json["kind"] for one in stream.events[1:]], kinds)

    def test_an_open_stream_gets_the_notices_of_an_account_that_is_merged_later(self) -> None:
        [twin] = people(self.gavel, 1)
        self.bid(self.lamp, twin, amount=2)
        self.bid(self.desk, self.ann, amount=2)
        anns_name = f"lots=&bidder=%23{self.ann.number}"
        own = [self.view("lots=", self.ann.headers), self.view("lots=", twin.headers),
               self.view(anns_name, self.ann.headers)]
        strangers = self.view(anns_name, self.bob.headers)
        self.ask("POST", f"/accounts/{twin.number}/merge", {"into": self.ann.number})
        for lot in self.lamp, self.desk:
            self.bid(lot, self.bob, amount=3)
        for stream in own:
            for lot in self.lamp, self.desk:
                wait_for_event(stream, "notice", kind="outbid", auction_id=lot)
            self.assertEqual(len(stream.of_type("notice")), 2)
        wait_for_event(strangers, "notice", auction_id=self.desk)
        self.assertEqual(len(strangers.of_type("notice")), 1)

    def test_each_state_of_the_lot_on_the_block_comes_without_being_named(self) -> None:
        lot = self.open_lot(self.gala, live=True, starting_bid=100, increments=10)
        self.ask("POST", f"/auctions/{lot}/live", {"act": "open"})
        stream = self.view(f"lots={self.lamp}&sale_id={self.gala}")
        stream.wait(lambda events: any('"stage":"ON_BLOCK"' in one.data for one in events), 10,
                    "the lot, in the snapshot or after it")
        for count, bidder in enumerate([self.ann, self.bob] * 2):
            self.bid(lot, bidder, amount=100 + 10 * count)
            wait_for_event(stream, "auction", id=lot, bid_count=count + 1)
        self.ask("POST", f"/sales/{self.gala}/pause")
        wait_for_event(stream, "auction", id=lot, state="PAUSED")

    def test_a_viewer_sees_no_secret_and_no_sign_of_a_sealed_bid(self) -> None:
        sealed = self.open_lot(self.gala, format="vickrey", duration_seconds=600)
        proxy = self.open_lot(self.gala, proxy=True, increments=1, reserve=77_777)
        stream = self.view(f"lots={sealed},{proxy}&sale_id={self.gala}")
        self.bid(sealed, self.ann, amount=55_555)
        self.bid(proxy, self.bob, max_amount=66_666)
        wait_for_event(stream, "auction", id=proxy, highest_bidder=self.bob.name)
        [state] = stream.of_type("auction")
        with StreamReader(self.gavel.ports["gateway"],
                          f"/api/updates/stream?lean=1&sale_id={self.gala}") as whole:
            public = {lot["id"]: lot for lot in whole.shown()["auctions"]}
        self.assertEqual(state.json, public[proxy])
        self.assertEqual(stream.shown()["auctions"][0], public[sealed])
        self.assertFalse({77_777, 66_666} & {value for value in state.json.values()
                                             if isinstance(value, (int, float))})

    def test_a_wrong_request_is_refused_with_its_reason(self) -> None:
        most = ",".join(map(str, range(10**18, 10**18 + 200)))
        self.assertEqual(self.view(f"lots={most}").shown(), {"auctions": [], "events": []})
        for query, words in ((f"lots={most},1", "at most 200"), ("lots=1,", "lots[1]"),
                             ("lots=,1", "lots[0]"), ("lots=1,,2", "lots[1]"),
                             ("lots=-1", "the id"), ("lots=lamp", "the id"),
                             ("lots=" + "9" * 21, "ids"),
                             ("lots=1&auction_id=1", "not both"), ("lots=1&sale_id=x", "sale_id"),
                             ("lots=1&lean=0", "lean"), ("lots=1&notices=0", "notices"),
                             ("lots=&bidder=", "bidder"), ("lots=&bidder=%ff", "bidder"),
                             ("lots=&bidder=" + "a" * 256, "255 bytes")):
            self.assertIn(words, self.ask("GET", f"/updates/stream?{query}", None, 400)["error"])


if __name__ == "__main__":
    main()
