#!/usr/bin/env python3
"""Large catalogues: long texts, an import in random order, and pages from the archive."""

from __future__ import annotations

import runpy
import time

from harness.gavel_process import ROOT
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
        self.gavel.restart()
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
