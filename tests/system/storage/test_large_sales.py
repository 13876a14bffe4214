#!/usr/bin/env python3
"""Large catalogues: long texts, an import in random order, and pages from the archive."""

from __future__ import annotations

import runpy
import time

from harness.gavel_process import CLUSTER, ROOT
from harness.http_client import HOST
from harness.invoices import InvoicesTest
from harness.program import main
from harness.waiting import wait_for

INTERVAL_S = 10


class LargeSaleTest(InvoicesTest):
    def setUp(self) -> None:
        self.gavel = self.platform()
        self.end = round(time.time()) + 86_400

    def preview(self) -> str:
        return self.ask("POST", "/sales", {"name": "Gala", "currency": "EUR", "closes_at": self.end,
                                           "interval_seconds": INTERVAL_S}, 201)["sale"]["id"]

    def add(self, sale, numbers, **fields) -> list[str]:
        lots = [{"sale_id": sale, "name": "Lamp" if number % 3 else "Vase", "starting_bid": 1,
                 "lot_number": str(number), **fields} for number in numbers]
        return [result["response"]["auction"]["id"]
                for first in range(0, len(lots), 100)
                for result in self.ask("POST", "/auctions/bulk",
                                       {"auctions": lots[first:first + 100]})["results"]]


class Previews(LargeSaleTest):
    def test_the_server_returns_after_one_request_has_moved_70_mb_of_lots(self):
        sale = self.preview()
        last = self.add(sale, range(1, 7_001), description="x" * 10_000)[-1]
        self.ask("PATCH", f"/sales/{sale}", {"closes_at": self.end + 5})
        self.gavel.stop()
        self.gavel.one.start()
        self.gavel.wait_ready(60)  # each service reads the 70 MB from the feed
        self.assertEqual(self.ask("GET", f"/auctions/{last}")["auction"]["closing_time"],
                         self.end + 5 + 6_999 * INTERVAL_S)
        wait_for(lambda: self.gavel.call("GET", "/api/history?limit=1").status == 200, 60,
                 "the history has all events")
        self.assertNotIn("damaged", self.gavel.one.log())

    def test_lots_in_random_order_get_their_ends_also_after_a_crash(self):
        for crashes in (False, True):
            sale = self.preview()
            self.add(sale, self.seeded().sample(range(1, 301), 300))
            if crashes:
                self.gavel.kill()
                self.gavel.start()
            page = f"/auctions?sale_id={sale}&limit=300"
            wait_for(lambda: [lot["closing_time"] for lot in self.ask("GET", page)["auctions"]]
                     == [self.end + place * INTERVAL_S for place in range(300)], 20,
                     "the ends follow the catalogue")


class LargeEntry(LargeSaleTest):
    lots = 150
    description = '},{"index":9,"n":1,'.ljust(10_000, "\x01")  # 60 kB as JSON

    def setUp(self) -> None:
        self.gavel = self.platform(environment={"RAFT_SNAPSHOT_ENTRIES": "100"})
        self.end = round(time.time()) + 86_400

    def assert_has_all_events(self, machine, last) -> None:
        wait_for(lambda: machine.call("GET", "/api/history?limit=1").status == 200, 60,
                 "the history has all events")
        edited = [event["auction_id"] for event in machine.settled_history()
                  if event["event_type"] == "edited"]
        self.assertEqual((len(edited), len(set(edited))), (self.lots, self.lots))
        lot = machine.call("GET", f"/api/auctions/{last}").json["auction"]
        self.assertEqual((lot["description"], lot["closing_time"]),
                         (self.description, self.end + 5 + (self.lots - 1) * INTERVAL_S))

    def test_all_readers_get_the_events_of_one_entry_in_parts(self):
        def read(target, **headers):
            return gavel.call("GET", target, None, CLUSTER | headers, "auction_service")

        gavel, sale = self.gavel, self.preview()
        for first in range(1, self.lots, 10):
            last = self.add(sale, range(first, first + 10), description=self.description)[-1]
        before = read("/feed?limit=1").json["head"]
        self.ask("PATCH", f"/sales/{sale}", {"closes_at": self.end + 5})
        self.assert_has_all_events(gavel, last)
        part = read(f"/feed?after={before}", **{"Gavel-Feed-From": "0"})
        self.assertLess(len(part.body), 5_000_000)
        self.assertEqual(int(part.headers["gavel-feed-next"]), part.json["events"][-1]["n"] + 2)
        self.assert_answer(read("/feed", **{"Gavel-Feed-From": "x"}), 400)
        self.add(self.preview(), range(1, 301))  # a snapshot follows
        gavel.restart()
        self.assert_has_all_events(gavel, last)
        if self.postgres:
            query = "SELECT count(*) FROM gavel.events WHERE type = 'edited'"
            wait_for(lambda: str(self.lots) in str(self.postgres.query(query, gavel.log_url)), 60,
                     "the database has all events")
        else:
            url = f"http://{HOST}:{gavel.ports['auction_service']}"
            self.assert_has_all_events(self.platform(environment={"JOIN": url}), last)


class Archive(LargeSaleTest):
    needs_log_file = True

    def pages(self, path) -> list[dict]:
        pages = [self.ask("GET", path)]
        while pages[-1].get("next"):
            pages.append(self.ask("GET", f"{path}&after={pages[-1]['next']}"))
        return pages

    def test_searches_and_the_settlement_have_the_same_pages_from_the_archive(self):
        sales = [self.preview(), self.preview()]
        for sale in sales:
            self.ask("POST", f"/sales/{sale}/open")
        for number in range(40, 0, -1):
            [lot] = self.add(sales[number % 2], [number])
            self.correct(lot, "award", bidder=f"guest {number % 7}", price=number)
        paths = [f"{path}sale_id={sales[0]}&limit=4"
                 for path in ("/settlement?", "/auctions?", "/auctions?q=vase&", "/auctions?q=z&")]
        before = [self.pages(path) for path in paths]
        self.assertEqual([len(pages) for pages in before], [5, 5, 2, 1])
        self.gavel.stop()
        clock = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))
        self.gavel.one.environment |= clock["clock_at"](time.time() + 9 * 86_400)
        self.gavel.start()
        self.sale()
        wait_for(lambda: not self.ask("GET", "/auctions?q=a")["auctions"], 20,
                 "the lots are archived, so a search outside their sale misses them")
        self.assertEqual([self.pages(path) for path in paths], before)
        self.gavel.restart()
        self.assertEqual([self.pages(path) for path in paths], before)


if __name__ == "__main__":
    main()
