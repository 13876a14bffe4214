#!/usr/bin/env python3
"""The filters of the list of auctions, and the references of lots."""

from __future__ import annotations

import sqlite3
import time
from contextlib import closing
from urllib.parse import urlencode

from harness.accounts import people
from harness.gavel_process import OPERATOR, Platform
from harness.movable_clock import CLOCK
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

BIDDERS, SELLERS, REFERENCES = ("ann", "bob", "Çem", "dee"), ("sam", "sue"), ("a", "b c", "é&")


class FiltersTest(SystemTest):
    gavel: Platform

    def found(self, headers=None, **query) -> list[dict]:
        """The lots on all pages."""
        lots: list[dict] = []
        while True:
            answer = self.gavel.call("GET", "/api/auctions?" + urlencode(query), None, headers)
            self.assert_answer(answer, 200)
            lots += answer.json["auctions"]
            if "next" not in answer.json:
                return lots
            query["after"] = answer.json["next"]

    def ids(self, headers=None, **query) -> list[str]:
        return [lot["id"] for lot in self.found(headers, **query)]

    def post(self, lot: str, action: str, body=None, headers=OPERATOR) -> None:
        self.assert_answer(self.gavel.call("POST", f"/api/auctions/{lot}/{action}", body or {},
                                           headers), 200)


def expected(lots: list[dict], query: dict) -> list[str]:
    """What the description of the API promises."""
    def fits(lot: dict) -> bool:
        names = {bid["bidder"] for bid in lot["bids"]} | {lot.get("winner")}
        return (all(lot.get(name) == query[name]
                    for name in ("seller", "reference", "outcome", "status") if name in query) and
                ("bidder" not in query or query["bidder"] in names) and
                ("ended_after" not in query or
                 (lot["status"] != "OPEN" and lot["closing_time"] > query["ended_after"])))

    chosen = [lot for lot in lots if fits(lot)]
    if "order" in query or "ended_after" in query:
        chosen.sort(key=lambda lot: (lot["closing_time"] or float("inf"), int(lot["id"])),
                    reverse=query.get("order") == "-end")
    return [lot["id"] for lot in chosen]


class RandomLots(FiltersTest):
    needs_log_file = True

    def add_lots(self, random, count: int) -> None:
        for _ in range(count):
            self.open.append(self.gavel.create(
                headers=OPERATOR, seller=random.choice(SELLERS),
                reference=random.choice(REFERENCES),
                reserve=random.choice((None, 55)),
                duration_seconds=random.choice((0, random.randrange(10**7, 2 * 10**7))))["id"])
            for bidder in random.sample(BIDDERS, random.randrange(3)):
                self.price += 1
                self.gavel.bid(random.choice(self.open), bidder, self.price)
            if random.random() < 0.7:
                self.post(self.open.pop(random.randrange(len(self.open))),
                          random.choice(("close", "close", "cancel")))

    def check_queries(self, random) -> None:
        lots = self.found(OPERATOR, limit=1_000)
        ends = [lot["closing_time"] for lot in lots if lot["status"] != "OPEN"]
        choices = {"bidder": BIDDERS, "seller": SELLERS, "reference": REFERENCES,
                   "outcome": ("SOLD", "UNSOLD", "CANCELLED"), "status": ("OPEN", "CLOSED"),
                   "ended_after": ends, "order": ("end", "-end")}
        counts = []
        for _ in range(40):
            query = {name: random.choice(choices[name])
                     for name in random.sample(sorted(choices), random.randint(1, 3))}
            found = self.ids(OPERATOR, limit=random.choice((1, 4, 100)), **query)
            self.assertEqual(found, expected(lots, query), query)
            counts.append(len(found))
        self.assertGreater(max(counts), 4)

    def archived(self) -> int:
        with closing(sqlite3.connect(self.gavel.data_dir / "auction.db.events")) as events:
            return events.execute("SELECT count(*) FROM archive WHERE number > 0").fetchone()[0]

    def test_filters_combine_and_page_in_the_book_and_in_the_archive(self):
        random, self.open, self.price = self.seeded(), [], 50
        self.gavel = self.platform()
        for _ in range(2):  # the second time, the index follows the changes
            self.add_lots(random, 25)
            self.check_queries(random)
        ended = self.ids(ended_after=0)
        self.gavel.stop()
        self.gavel = self.platform(environment=CLOCK["clock_at"](time.time() + 9 * 86_400),
                                   data_dir=str(self.gavel.data_dir))
        self.check_queries(random)
        self.add_lots(random, 15)
        wait_for(lambda: self.archived() == len(ended), 20, "the ended lots are archived")
        self.check_queries(random)
        # A correction recalls the lot, and changes its result.
        self.post(self.ids(outcome="SOLD")[0], "corrections",
                  {"kind": "void_result", "reason": "other"})
        self.check_queries(random)
        # The archive of an earlier release has no index.
        self.gavel.stop()
        with closing(sqlite3.connect(self.gavel.data_dir / "auction.db.events")) as events:
            events.executescript("DROP TABLE archive_terms; DROP TABLE archive_ends;"
                                 "PRAGMA user_version = 3")
        self.gavel.start()
        self.check_queries(random)


class Secrets(FiltersTest):
    def setUp(self) -> None:
        self.gavel = self.platform()

    def test_only_the_bidder_finds_her_sealed_bid_before_the_end(self):
        ann, bob = people(self.gavel, 2)
        lots = [self.gavel.create(format="vickrey")["id"] for _ in range(2)]
        self.assertEqual(self.ids(ann.headers, bidder=ann.name), [])
        for lot in lots:
            self.post(lot, "bid", {"amount": 60}, ann.headers)
        self.assertEqual(self.ids(ann.headers, bidder=ann.name), lots)
        for headers in (None, bob.headers, OPERATOR):
            page = self.gavel.call("GET", f"/api/auctions?limit=1&bidder=%23{ann.number}", None,
                                   headers)
            self.assert_answer(page, 200, {"auctions": []})
        self.post(lots[0], "close")
        self.assertEqual(self.ids(bidder=ann.name), lots[:1])

    def test_only_the_account_and_the_staff_find_the_bids_of_a_merged_account(self):
        old, new = people(self.gavel, 2)
        lot = self.gavel.create()["id"]
        self.post(lot, "bid", {"amount": 60}, old.headers)
        self.assert_answer(self.gavel.call("POST", f"/api/accounts/{old.number}/merge",
                                           {"into": new.number}, OPERATOR), 200)
        self.assertEqual([self.ids(headers, bidder=new.name)
                          for headers in (new.headers, OPERATOR, None)],
                         [[lot], [lot], []])

    def test_only_the_seller_and_operators_read_a_reference(self):
        gavel = self.gavel
        seller, rival = people(gavel, 2, "seller")
        [clerk] = people(gavel, 1, "clerk")
        stream = self.enterContext(StreamReader(gavel.ports["gateway"],
                                                "/api/updates/stream?notices=1"))
        stream.snapshot()
        lot = gavel.create(headers=seller.headers, reference="a-secret")
        path = f"/api/auctions/{lot['id']}"
        self.assertEqual(lot["reference"], "a-secret")
        self.assert_answer(gavel.call("PATCH", path, {"reference": "x"}, seller.headers), 400)
        self.assertNotIn("a-secret", gavel.bid(lot["id"], "ann", 60).text)
        self.post(lot["id"], "close")
        lists = [path, "/api/auctions", "/api/auctions?bidder=ann", "/api/auctions?q=laptop"]
        for target in lists:
            readers = (seller.headers, OPERATOR, rival.headers, clerk.headers, None)
            self.assertEqual(["a-secret" in gavel.call("GET", target, None, one).text
                              for one in readers],
                             [True, True, False, False, False], target)
        self.assertIn("private",
                      gavel.call("GET", path, None, seller.headers).headers["cache-control"])
        for target, service in ((path + "/proof", "gateway"),
                                ("/api/history?shape=full", "gateway"),
                                ("/api/notifications?kinds=won", "gateway"),
                                ("/api/updates", "gateway"),
                                ("/feed", "auction_service"), ("/auctions", "auction_service")):
            answer = gavel.call("GET", target, service=service)
            self.assertIn("ann", answer.text, target)
            self.assertNotIn("a-secret", answer.text, target)
        stream.wait(lambda events: any(event.type == "notice" for event in events), 10, "the end")
        self.assertNotIn("a-secret",
                         str([event.json for event in stream.of_type("auction", "notice")]))
        self.assertEqual([self.ids(one, reference="a-secret")
                          for one in (seller.headers, OPERATOR, rival.headers)],
                         [[lot["id"]], [lot["id"]], []])
        self.assert_answer(gavel.call("GET", "/api/auctions?reference=a-secret"), 401)
        self.assert_answer(gavel.call("GET",
                                      f"/api/auctions?reference=a-secret&seller=%23{seller.number}",
                                      None, rival.headers), 403)

    def test_a_relisted_lot_keeps_its_reference_and_a_seller_without_an_account(self):
        lot = self.gavel.create(headers=OPERATOR, seller="sam", reference="r")["id"]
        self.post(lot, "close")
        again = self.gavel.call("POST", f"/api/auctions/{lot}/relist",
                                {"name": "Laptop", "starting_bid": 40}, OPERATOR)
        self.assertEqual((again.json["auction"]["reference"], again.json["auction"]["seller"]),
                         ("r", "sam"))

    def test_an_unusable_filter_is_refused_instead_of_selecting_all_lots(self):
        self.gavel.create()
        for query in ("bidder=", "seller=%20", "reference=", "outcome=sold", "order=newest",
                      "ended_after=yesterday", "ended_after=1800000000000", "after=5&order=end"):
            answer = self.gavel.call("GET", "/api/auctions?" + query)
            self.assertEqual((answer.status, answer.headers.get("gavel-param")),
                             (400, query.partition("=")[0]), query)


if __name__ == "__main__":
    main()
