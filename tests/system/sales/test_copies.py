#!/usr/bin/env python3
"""The desk sells or offers copies of a sold lot to its other bidders."""

from __future__ import annotations

from harness.command import verified
from harness.gala import GalaTest
from harness.invoices import invoice_path, statement_path
from harness.program import main


class Copies(GalaTest):
    def original(self, **fields):
        lot = self.open_lot(self.gala, lot_number="12", **fields)
        self.bid(lot, self.bob, 60)
        self.bid(lot, self.ann, 80)
        self.ask("POST", f"/auctions/{lot}/close")
        return lot

    def copy(self, lot, bidder, status=201, headers=None, **fields):
        return self.ask("POST", f"/auctions/{lot}/copies", {"bidder": bidder.name, **fields},
                        status, {**self.clerk.headers, **(headers or {})})

    def balance(self, buyer):
        return self.invoice(invoice_path(self.gala, buyer))["balance"]

    def test_a_copy_is_sold_once_at_the_bidders_own_bid(self):
        lot = self.original(seller=self.cy.name)
        self.ask("POST", f"/sales/{self.gala}/close")
        [first, again] = [self.copy(lot, self.bob, headers={"Idempotency-Key": "k"})["auction"]
                          for _ in range(2)]
        self.assertEqual((first["id"], first["lot_number"]), (again["id"], "12A"))
        self.gavel.restart()
        self.assertEqual([self.balance(self.ann), self.balance(self.bob)], [80, 60])
        self.assertEqual(
            self.ask("GET", statement_path(self.gala, self.cy))["statement"]["balance"], 140)
        verified(self.proof(first["id"]))
        verified(self.proof(lot))

    def test_an_offered_copy_is_billed_only_when_it_is_accepted(self):
        lot = self.original(format="vickrey")
        accepted = self.copy(lot, self.bob, offer=True)["auction"]["id"]
        declined = self.copy(lot, self.cy, offer=True, price=55, seconds=600)["auction"]["id"]
        self.assertEqual(self.balance(self.bob), 0)
        [offer] = self.ask("GET", "/settlement/me", headers=self.bob.headers)["offers"]
        self.assertEqual((offer["auction_id"], offer["price"]), (accepted, 60))
        self.ask("POST", f"/auctions/{accepted}/offer/accept", {}, 409, self.cy.headers)
        self.ask("POST", f"/auctions/{accepted}/offer/accept", {}, 200, self.bob.headers)
        self.ask("POST", f"/auctions/{declined}/offer/decline", {}, 200, self.cy.headers)
        self.assertEqual([self.balance(self.bob), self.balance(self.cy)], [60, 0])
        for copy in accepted, declined:
            verified(self.proof(copy))

    def test_a_live_lot_has_such_copies_too(self):
        lot = self.open_lot(self.gala, live=True, starting_bid=10, units=2)
        self.act(lot, "open")
        self.bid(lot, self.bob, 60)
        self.bid(lot, self.ann, 80)
        self.act(lot, "sell")
        self.copy(lot, self.bob, 409)
        self.act(lot, "finish")
        offered = self.copy(lot, self.cy, offer=True, price=70)["auction"]["id"]
        self.ask("POST", f"/auctions/{offered}/offer/accept", {}, 200, self.cy.headers)
        verified(self.proof(offered))
        verified(self.proof(self.copy(lot, self.bob)["auction"]["id"]))
        self.assertEqual([self.balance(self.bob), self.balance(self.cy)], [120, 140])

    def test_a_refused_copy_adds_no_lot(self):
        lot = self.original(seller=self.cy.name)
        self.enter({"account": 2, "limit": 50})
        self.copy(lot, self.bob, 409)
        self.copy(lot, self.cy, 409, price=10)
        self.copy(lot, self.bob, 400, price=10.001)
        self.copy(lot, self.bob, 400, seconds=60)
        self.copy(lot, self.clerk, 403, price=10)
        self.copy(lot, self.ann, 403, headers=self.ann.headers)
        self.copy(self.sold(self.gala, self.ann, 5), self.bob, 400)
        self.copy(self.open_lot(self.gala), self.bob, 409, price=10)
        self.assertEqual(self.ask("GET", f"/sales/{self.gala}")["sale"]["lot_count"], 3)
        self.copy(lot, self.bob, force=True)

    def test_each_way_to_sell_below_the_reserve_needs_force(self) -> None:
        lot = self.original(seller=self.cy.name, reserve=70)
        sold = self.copy(lot, self.bob, force=True)["auction"]["id"]
        declined = self.copy(lot, self.bob, offer=True, force=True)["auction"]["id"]
        self.ask("POST", f"/auctions/{declined}/offer/decline", {}, 200, self.bob.headers)
        award = {"kind": "award", "reason": "other"}
        for path, fields in (
                (f"{lot}/copies", {}), (f"{lot}/copies", {"offer": True}),
                (f"{sold}/copies", {"price": 69}), (f"{declined}/offer", {"price": 69}),
                (f"{lot}/offer", {}), (f"{sold}/corrections", {**award, "price": 69})):
            body = {"bidder": self.bob.name, **fields}
            self.assert_has(self.ask("POST", "/auctions/" + path, body, 409),
                            code="reserve_not_met")
            self.assertIsNone(self.warning("POST", "/auctions/" + path, {**body, "force": True}))
        self.ask("POST", f"/auctions/{lot}/copies", {"bidder": self.bob.name, "price": 70}, 201)
        verified(self.proof(lot))
        verified(self.proof(declined))
        self.assertEqual(self.ask("GET", f"/auctions/{sold}/reserve_warning?price=69.5"),
                         {"warning": "below_reserve", "reserve": 70})
        verified(self.proof(sold))

        live = self.open_lot(self.gala, live=True, starting_bid=10, reserve=70)
        self.act(live, "open")
        self.bid(live, self.ann, 60)
        sequence = self.act(live, "sell", force=True)["auction"]["live"]["sequence"]
        act = {"act": "pass_out", "bidder": self.bob.name, "sequence": sequence}
        self.assert_has(self.ask("POST", f"/auctions/{live}/live", act, 409),
                        code="reserve_not_met")
        self.assertIsNone(self.warning("POST", f"/auctions/{live}/live", {**act, "force": True}))

    def test_a_clerk_cannot_find_the_reserve_by_trying_prices(self) -> None:
        lot = self.original(reserve=70)
        running = self.open_lot(self.gala, reserve=70)
        for price, warns in (69, True), (70, True), (79, True), (80, False):
            self.copy(lot, self.bob, 409 if warns else 201, price=price)
            for asked, is_unknown in (lot, warns), (running, True):
                path = f"/auctions/{asked}/reserve_warning?price={price}"
                self.assertEqual(self.ask("GET", path, headers=self.clerk.headers),
                                 {"warning": "may_be_below_reserve" if is_unknown else None})
        self.ask("GET", f"/auctions/{lot}/reserve_warning?price=5", None, 403, self.bob.headers)
        for query in "", "?price=x", "?price=1.2.3", "?price=" + "9" * 400:
            self.ask("GET", f"/auctions/{lot}/reserve_warning{query}", status=400)

    def test_a_declined_copy_is_on_no_statement_and_a_deleted_consignor_gets_none(self) -> None:
        lot = self.original(seller=self.cy.name)
        declined = self.copy(lot, self.bob, offer=True)["auction"]["id"]
        self.ask("POST", f"/auctions/{declined}/offer/decline", {}, 200, self.bob.headers)
        voided = self.copy(lot, self.bob)["auction"]["id"]
        path = statement_path(self.gala, self.cy)
        self.ask("POST", path + "/issue", {})
        self.correct(voided, "void_result")
        statement = self.ask("POST", path + "/issue", {})["statement"]
        self.assertEqual([one["lot_number"] for one in statement["lots"]], ["12"])
        self.assertEqual((statement["balance"], len(statement["documents"])), (80, 2))
        self.ask("DELETE", f"/accounts/{self.cy.number}", {"force": True}, 204)
        self.assertIn("consignor's account is deleted", self.copy(lot, self.bob, 409)["error"])


if __name__ == "__main__":
    main()
