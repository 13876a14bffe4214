#!/usr/bin/env python3
"""Every desk sees what is still to be done in a sale."""

from __future__ import annotations

from harness.accounts import cards, people
from harness.command import verified
from harness.gala import GalaTest
from harness.invoices import invoice_path, statement_path
from harness.program import main
from harness.waiting import wait_for


class OpenWork(GalaTest):
    def entries(self, account=None):
        query = "" if account is None else f"?account={account.number}"
        return self.ask("GET", f"/sales/{self.gala}/open_work{query}", None, 200,
                        self.clerk.headers)["open_work"]

    def work(self, account=None):
        return {one["kind"]: (one["count"], one.get("amount")) for one in self.entries(account)}

    def knock_down(self):
        lot = self.open_lot(self.gala, live=True, starting_bid=100)
        self.act(lot, "open")
        self.act(lot, "floor", amount=105)
        self.act(lot, "sell")
        return lot

    def test_a_knocked_down_lot_is_open_until_it_is_finished(self):
        self.enter({"account": 1, "paddle": "101"})
        lot = self.knock_down()
        self.assertEqual((self.work(), self.work(self.ann)), ({"knocked_down": (1, 105)}, {}))
        self.assertIsNone(self.entries()[0]["lots"][0]["bidder"])
        self.act(lot, "name", bidder=self.bob.name)
        self.act(lot, "name", bidder="#room")
        self.act(lot, "finish", 409)
        self.act(lot, "name", bidder=self.ann.name)
        self.gavel.restart()
        self.assert_has(self.entries(self.ann)[0]["lots"][0], auction_id=lot, bidder="#1",
                        paddle="101", amount=105)
        self.assertEqual(self.work(self.bob), {})
        self.act(lot, "finish")
        self.assertEqual([bid["retracted_by"] for bid in self.lot(lot)["bids"]
                          if "retracted_by" in bid], [self.bob.name])
        self.assertEqual(self.work(self.ann), {"unpaid": (1, 105), "uncollected": (1, None)})
        verified(self.proof(lot))

    def offers(self, account=None):
        return {kind: sums for kind, sums in self.work(account).items()
                if kind in ("open_offer", "below_reserve")}

    def test_a_lot_below_its_reserve_is_open_until_its_offer_is_answered(self):
        lot = self.open_lot(self.gala, reserve=100)
        self.open_lot(self.gala, reserve=100)
        self.bid(lot, self.ann, 60)
        self.assertEqual(self.offers(), {})
        self.ask("POST", f"/sales/{self.gala}/end_timed_lots")
        self.assertEqual((self.offers(), self.offers(self.bob)), ({"below_reserve": (1, 60)}, {}))
        self.ask("POST", f"/auctions/{lot}/offer",
                 {"bidder": self.ann.name, "price": 80, "force": True})
        self.assertEqual(self.offers(self.ann), {"open_offer": (1, 80)})
        self.assert_has(self.entries()[0]["offers"][0], auction_id=lot, bidder="#1", amount=80)
        self.ask("POST", f"/auctions/{lot}/offer/decline", {}, 200, self.ann.headers)
        self.assertEqual(self.offers(), {})

    def test_a_second_chance_is_open_until_it_lapses_or_the_winner_pays(self):
        lot = self.open_lot(self.gala)
        for bidder, amount in (self.cy, 30), (self.bob, 40), (self.ann, 50):
            self.bid(lot, bidder, amount)
        self.ask("POST", f"/auctions/{lot}/close")
        self.ask("POST", f"/auctions/{lot}/offer", {"bidder": self.bob.name, "seconds": 1})
        wait_for(lambda: not self.offers(), 10, "the offer has lapsed")
        self.ask("POST", f"/auctions/{lot}/offer", {"bidder": self.cy.name})
        self.assertEqual([self.offers(one) for one in (self.ann, self.bob, self.cy)],
                         [{"open_offer": (1, 30)}, {}, {"open_offer": (1, 30)}])
        self.pay(invoice_path(self.gala, self.ann), 50)
        self.assertEqual(self.offers(), {})

    def test_a_name_needs_the_hammer_and_is_undone_with_it(self):
        lot = self.knock_down()
        self.act(lot, "name", 400)
        self.enter({"account": 1, "limit": 100})
        self.act(lot, "name", 409, bidder=self.ann.name)
        self.act(lot, "name", bidder=self.ann.name, force=True)
        undone = self.act(lot, "undo")["auction"]
        self.assertEqual((undone["live"]["stage"], undone["highest_bidder"]), ("ON_BLOCK", "#room"))
        self.act(lot, "name", 409, bidder=self.ann.name)
        self.bid(lot, self.bob, 200)
        self.act(lot, "sell")
        self.act(lot, "name", 409, bidder=self.cy.name)

    def test_a_pledge_under_an_unknown_paddle_is_open_until_it_is_assigned(self):
        appeal = self.item()
        kept = self.order(appeal, paddle="140", amount=500)["order"]["id"]
        self.order(appeal, paddle="141", amount=250)
        self.assertEqual((self.work(), self.work(self.ann)), ({"unknown_paddle": (2, 750)}, {}))
        self.enter({"account": 1, "paddle": "140"})
        self.assertEqual(self.work(self.ann), {"unknown_paddle": (1, 500)})
        self.order(appeal, bidder=self.ann.name, amount=500, replaces=kept)
        self.assertEqual(self.work(), {"unknown_paddle": (1, 250), "unpaid": (1, 500)})

    def test_a_guest_waits_until_she_has_a_limit(self):
        stranger, _unused_slip = people(self.gavel, 2, limit=0)
        self.ask("PATCH", f"/accounts/{stranger.number}", {"name": "Dee"})
        self.assertEqual((self.work(), self.work(self.ann)), ({"waiting_guest": (1, None)}, {}))
        [waiting] = self.ask("GET", f"/sales/{self.gala}/guests?waiting=1")["guests"]
        self.enter({"account": waiting["account"], "limit": 100})
        self.assertEqual(self.work(), {})

    def test_the_list_is_empty_when_all_is_settled(self):
        lot = self.sold(self.gala, self.ann, 80, seller=self.bob.name)
        self.assertEqual(self.work(), {"unpaid": (1, 80), "uncollected": (1, None),
                                       "unpaid_consignor": (1, 80)})
        bill = invoice_path(self.gala, self.ann)
        self.ask("POST", bill + "/payments", {"amount": 100, "method": "cash", "credit": True})
        self.ask("POST", "/settlement", {"auctions": [lot], "collected": True})
        self.assertEqual((self.work(self.ann), self.work(self.bob)),
                         ({"credit": (1, 20)}, {"unpaid_consignor": (1, 80)}))
        self.refund(bill, 20)
        self.ask("POST", statement_path(self.gala, self.bob) + "/payouts",
                 {"amount": 80, "method": "cash"})
        self.assertEqual(self.entries(), [])

    def test_a_consignor_owes_the_payout_of_a_voided_lot(self):
        lot = self.sold(self.gala, self.ann, 160, seller=self.bob.name)
        self.pay(invoice_path(self.gala, self.ann), 160)
        self.ask("POST", statement_path(self.gala, self.bob) + "/payouts",
                 {"amount": 136, "method": "cash"})
        self.correct(lot, "void_result")
        self.assertEqual(self.work(self.bob), {"owing_consignor": (1, 136)})

    def test_every_bill_of_a_large_sale_counts_once(self):
        appeal = self.item()
        for card in cards(self.gavel, 260):
            self.order(appeal, bidder=f"#{card['number']}", amount=2)
        self.assertEqual(self.work(), {"unpaid": (260, 520)})

    def test_only_the_staff_read_it(self):
        path = f"/sales/{self.gala}/open_work"
        self.ask("GET", path + "?account=1", None, 403, self.ann.headers)
        self.ask("GET", path, None, 200, people(self.gavel, 1, "auditor")[0].headers)
        self.ask("GET", path + "?account=99", status=404)
        self.ask("GET", "/sales/1/open_work", status=404)


if __name__ == "__main__":
    main()
