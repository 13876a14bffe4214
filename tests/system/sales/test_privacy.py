#!/usr/bin/env python3
"""Totals, payments and unlisted sales stay private, and a rehearsal leaves nothing behind."""

from __future__ import annotations

import json
import sqlite3
from contextlib import closing
from pathlib import Path

from harness.command import verified
from harness.gala import GalaTest
from harness.invoices import invoice_path
from harness.machines import files_with
from harness.program import main
from harness.sse import StreamReader
from harness.waiting import wait_for


class PrivacyTest(GalaTest):
    def public(self, path: str) -> dict:
        return self.ask("GET", path, headers={})

    def first_event(self, kind: str, query: str = "") -> dict:
        with StreamReader(self.gavel.ports["gateway"], "/api/updates/stream" + query) as reader:
            return wait_for(lambda: [one.json for one in reader.events if one.type == kind], 10,
                            f"the stream has {kind}")[0]


class Totals(PrivacyTest):
    def seen_by_visitors(self) -> list[dict]:
        return [self.public(f"/sales/{self.gala}")["sale"], self.public("/sales")["sales"][0],
                self.first_event("totals", f"?lots=&sale_id={self.gala}")]

    def test_totals_are_public_only_if_the_house_shows_them(self) -> None:
        appeal = self.item(name="Roof")
        self.sold(self.gala, self.ann, 100)
        self.assertNotIn("total", self.order(appeal, self.bob, amount=234)["item"])
        self.ask("POST", invoice_path(self.gala, self.ann) + "/lines",
                 {"kind": "discount", "amount": 77})
        for sale in self.seen_by_visitors():
            self.assertNotIn("raised", sale)
        self.assertNotIn("234", json.dumps(self.public(f"/sales/{self.gala}/items")))
        self.assertNotIn("total", self.public(appeal)["item"])
        self.assert_has(self.ask("GET", f"/sales/{self.gala}", headers=self.clerk.headers)["sale"],
                        raised={"total": 257, "lots": 23, "gifts": 234, "tickets": 0})
        for choice in {"show_total": True}, {"show_total": None, "goal": 500}:
            self.ask("PATCH", f"/sales/{self.gala}", choice)
            wait_for(lambda: "raised" in self.seen_by_visitors()[-1], 10, "the stream has a total")
            for sale in self.seen_by_visitors():
                self.assert_has(sale, raised={"total": 257})
            self.assert_has(self.public(appeal)["item"], total=234)


class Settlements(PrivacyTest):
    def test_only_the_desk_and_the_winner_see_the_marks_of_a_lot_without_a_sale(self) -> None:
        lot = self.ask("POST", "/auctions", {"name": "Vase", "starting_bid": 5},
                       201)["auction"]["id"]
        self.bid(lot, self.bob, 10)
        self.bid(lot, self.ann, 20)
        self.ask("POST", f"/auctions/{lot}/close")
        self.ask("POST", f"/auctions/{lot}/offer", {"bidder": self.bob.name})

        def seen() -> list:
            return [self.public(f"/auctions/{lot}"), self.public("/history"), self.proof(lot),
                    self.first_event("snapshot")["auctions"]]

        before = seen()
        marks = {"auctions": [lot], "paid": True, "collected": True}
        self.assertEqual(self.ask("POST", "/settlement", marks), {"changed": 1})
        for _ in range(2):
            self.assertEqual(seen(), before)
            for path, reader in ("/settlement", self.clerk), ("/settlement/me", self.ann):
                [row] = self.ask("GET", path, headers=reader.headers)["winners"]
                self.assertLessEqual({"paid_at", "collected_at"},
                                     row["lots"][0]["settlement"].keys())
            self.gavel.restart()
        self.assertEqual(self.ask("GET", "/settlement/me", headers=self.bob.headers)["offers"], [])
        self.ask("POST", f"/auctions/{lot}/offer/accept", {}, 409, self.bob.headers)
        self.ask("POST", "/settlement", {**marks, "paid": False, "collected": False})
        self.ask("POST", f"/auctions/{lot}/offer/accept", {}, 200, self.bob.headers)
        verified(self.proof(lot))


class UnlistedSales(PrivacyTest):
    def test_only_the_staff_and_those_who_take_part_find_an_unlisted_sale(self) -> None:
        hidden = self.sale(listed=False)

        def finders() -> list[bool]:
            readers = [{}, *(one.headers for one in (self.clerk, self.ann, self.bob, self.cy))]
            return [hidden in json.dumps(self.ask("GET", "/sales", headers=headers))
                    for headers in readers]

        self.assertEqual(finders(), [False, True, False, False, False])
        self.enter({"account": self.ann.number}, sale=hidden)
        lot = self.open_lot(hidden, seller=self.cy.name)
        self.bid(lot, self.bob, 10)
        self.bid(lot, self.ann, 20)
        self.assertEqual(finders(), [False, True, True, True, True])
        self.assert_has(self.public(f"/sales/{hidden}")["sale"], listed=False)


class Rehearsals(PrivacyTest):
    needs_log_file = True

    def test_the_history_forgets_a_discarded_rehearsal(self) -> None:
        rehearsal = self.sale(rehearsal=True)
        real = self.open_lot(self.gala)
        practice = self.sold(rehearsal, self.ann, 60)
        self.open_lot(rehearsal)
        self.ask("DELETE", f"/sales/{rehearsal}", status=204)
        self.bid(real, self.bob, 10)
        self.assertEqual([one["auction_id"] for one in self.first_event("snapshot")["events"]],
                         [real, real])

        def check() -> None:
            events = self.public("/history?shape=full")["events"]
            self.assertEqual([one["auction_id"] for one in events], [real, real])
            self.assertEqual(self.public("/history?shape=full&after=1&limit=1")["events"],
                             events[1:])
            self.assertEqual(self.public(f"/history?auction_id={practice}")["events"], [])

        check()
        self.gavel.stop()
        # Release 0.7 had no such table.
        with closing(sqlite3.connect(Path(self.gavel.data_dir) / "history.db")) as history:
            history.execute("DROP TABLE discarded_lots")
        self.gavel.start()
        check()

    def test_the_history_also_forgets_a_lot_that_was_removed_from_the_rehearsal(self) -> None:
        fields = {"name": "Trial", "currency": "GBP", "rehearsal": True}
        rehearsal = self.ask("POST", "/sales", fields, 201)["sale"]["id"]
        removed, _ = self.open_lot(rehearsal), self.open_lot(rehearsal)
        self.ask("DELETE", f"/sales/{rehearsal}/lots/{removed}")
        self.ask("DELETE", f"/sales/{rehearsal}", status=204)
        self.assertEqual(self.public("/history")["events"], [])

    def test_an_address_on_the_bill_of_a_rehearsal_ends_with_it(self) -> None:
        rehearsal = self.sale(rehearsal=True, delivery=True)
        for sale in rehearsal, self.gala:
            self.sold(sale, self.ann, 60)
        practice, real = invoice_path(rehearsal, self.ann), invoice_path(self.gala, self.ann)
        path = f"/accounts/{self.ann.number}/address"
        self.ask("PUT", path, {"address": "1 Elm Road", "sale_id": self.gala}, 204)
        made_up = {"address": "9 Pretend Street", "tax_number": "X1", "sale_id": rehearsal}
        self.ask("PUT", path, made_up, 204, self.clerk.headers)
        self.ask("PUT", practice + "/delivery", {"method": "deliver"})
        self.ask("PUT", practice + "/delivery/postage", {"amount": 5})
        self.assert_has(self.issue(practice), address="9 Pretend Street", tax_number="X1")
        self.assert_has(self.invoice(practice)["delivery"], postage_address="9 Pretend Street")
        self.assert_has(self.invoice(real), address="1 Elm Road", tax_number=None)
        self.ask("DELETE", f"/sales/{rehearsal}", status=204)
        self.ask("PUT", path, made_up, 404)
        self.assert_has(self.issue(real), address="1 Elm Road", tax_number=None)
        wait_for(lambda: not files_with("Pretend", Path(self.gavel.data_dir)), 60,
                 "the address is erased")


if __name__ == "__main__":
    main()
