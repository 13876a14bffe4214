#!/usr/bin/env python3
"""A lot goes to another bidder or is sold again: everybody is told, and nothing is sold twice."""

from __future__ import annotations

from typing import Any

from harness.accounts import people
from harness.command import verified
from harness.gala import GalaTest
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import MachinesTest
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for

ANN, BOB = "ann@example.org", "bob@example.org"


class Mails(InvoicesTest, MachinesTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.machine()
        self.ann, self.bob = self.guest(self.gavel, ANN), self.guest(self.gavel, BOB)
        self.gala = self.sale(time_zone="Asia/Tokyo")
        self.bobs = invoice_path(self.gala, self.bob)
        self.lamp = self.open_lot(self.gala)
        self.act(self.gavel, self.lamp, "bid", self.ann, amount=60)
        self.act(self.gavel, self.lamp, "bid", self.bob, amount=100)
        self.act(self.gavel, self.lamp, "close")

    def mail(self, address: str, subject: str) -> str:
        [mail] = wait_for(lambda: [one for one in self.server.mails_to(address)
                                   if one["Subject"] == subject], 40, f"the mail {subject}")
        return " ".join(text_of(mail).split())

    def test_an_offer_states_its_cost_and_end_and_the_loser_learns_of_his_credit(self) -> None:
        self.pay(self.bobs, 110)
        [row] = self.ask("GET", "/settlement")["winners"]
        self.assert_has(row["lots"][0], part_paid=110, owed=14)
        self.act(self.gavel, self.lamp, "offer", bidder=self.ann.name)
        self.assertRegex(self.mail(ANN, "For you: Lamp"),
                         r"for £60\.00\. With premium and tax, you would pay £74\.40\. "
                         r"Please answer by \w+.* at \d+:\d\d.* JST\.")
        [offer] = self.ask("GET", "/settlement/me", headers=self.ann.headers)["offers"]
        self.act(self.gavel, self.lamp, "offer/accept", self.ann)
        self.assertEqual([offer["cost"], self.invoice(invoice_path(self.gala, self.ann))["total"]],
                         [74.4, 74.4])
        self.assertIn('"Lamp" has gone to another bidder. You have not won it, and owe nothing '
                      'for it. You have a credit of £110.00 on your bill for "Gala".',
                      self.mail(BOB, "No longer yours: Lamp"))

    def test_an_unpaid_winner_is_told_and_an_exempt_bidder_is_quoted_no_tax(self) -> None:
        self.ask("PATCH", invoice_path(self.gala, self.ann), {"tax_exempt": True})
        self.act(self.gavel, self.lamp, "offer", bidder=self.ann.name)
        self.assertIn("you would pay £72.00.", self.mail(ANN, "For you: Lamp"))
        self.act(self.gavel, self.lamp, "offer/accept", self.ann)
        self.assertNotIn("credit", self.mail(BOB, "No longer yours: Lamp"))

    def test_a_void_and_an_award_to_another_state_the_credit(self) -> None:
        self.pay(self.bobs, 124)
        self.correct(self.lamp, "award", bidder=self.ann.name, price=100)
        self.assertIn("You have a credit of £124.00", self.mail(BOB, "Corrected: Lamp"))
        self.pay(invoice_path(self.gala, self.ann), 20)
        self.correct(self.lamp, "void_result")
        self.assertIn("You have a credit of £20.00", self.mail(ANN, "Corrected: Lamp"))


class SellingAgain(GalaTest):
    def setUp(self) -> None:
        super().setUp()
        self.old = self.open_lot(self.gala, starting_bid=50, reserve=400, seller=self.cy.name)
        self.bid(self.old, self.ann, 200)
        self.end(self.old)

    def end(self, lot: str) -> None:
        self.ask("POST", f"/auctions/{lot}/close")

    def relist(self, lot: str, status: int = 201, **fields: Any) -> Any:
        answer = self.ask("POST", f"/auctions/{lot}/relist",
                          {"name": "Barometer", "starting_bid": 50, **fields}, status)
        return answer["auction"]["id"] if status == 201 else answer

    def reserve(self, lot: str) -> float | None:
        return self.ask("GET", f"/auctions/{lot}/reserve")["reserve"]

    def second_sales(self, lot: str) -> list[tuple[str, dict]]:
        buyer = {"bidder": self.ann.name, "price": 200, "force": True}
        return [(f"/auctions/{lot}/offer", buyer),
                (f"/auctions/{lot}/corrections", {"kind": "award", "reason": "other", **buyer}),
                (f"/auctions/{lot}/relist", {"name": "Barometer", "starting_bid": 50})]

    def assert_refused(self, lot: str) -> None:
        for path, body in self.second_sales(lot):
            self.assert_has(self.ask("POST", path, body, 409), code="sold_twice")

    def test_the_new_lot_keeps_the_reserve_and_the_consignor_and_both_are_linked(self) -> None:
        new = self.relist(self.old, sale_id=self.gala)
        for _ in range(2):
            self.assert_has(self.lot(new), relists=self.old, seller=self.cy.name)
            self.assertEqual(self.lot(self.old)["settlement"], {"relisted_as": [new]})
            self.assertEqual(self.reserve(new), 400)
            self.gavel.restart()
        self.assert_has(self.relist(new, 409), code="not_over")
        self.end(new)
        self.assertIn("reserve cannot be kept", self.relist(new, 400, currency="EUR")["error"])
        self.assertIsNone(self.reserve(self.relist(new, reserve=None)))
        for lot in self.old, new:
            verified(self.proof(lot))

    def test_an_object_is_sold_twice_only_on_purpose(self) -> None:
        new = self.relist(self.old)
        self.assert_refused(self.old)
        self.bid(new, self.bob, 400)
        self.end(new)
        self.assert_refused(self.old)
        for path, body in self.second_sales(self.old):
            self.assertIsNone(self.warning("POST", path, {**body, "sell_twice": True}))
        verified(self.proof(self.old))

    def test_the_object_is_free_again_when_the_new_lot_stays_unsold(self) -> None:
        new = self.relist(self.old)
        self.bid(new, self.ann, 200)
        self.end(new)
        self.correct(self.old, "award", bidder=self.ann.name, price=200, force=True)
        self.assert_refused(new)

    def test_a_repeated_request_makes_one_lot_and_only_the_owner_may_send_it(self) -> None:
        [stranger, owner] = people(self.gavel, 2, "seller")
        own = self.ask("POST", "/auctions", {"name": "Vase", "starting_bid": 5, "reserve": 9}, 201,
                       owner.headers)["auction"]["id"]
        self.end(own)
        path, body = f"/auctions/{own}/relist", {"name": "Vase", "starting_bid": 5}
        self.ask("POST", path, body, 403, stranger.headers)
        keyed = {**owner.headers, "Idempotency-Key": "k"}
        [new] = {self.ask("POST", path, body, 201, keyed)["auction"]["id"] for _ in range(2)}
        self.assertEqual(self.reserve(new), 9)

    def test_a_rehearsal_gets_neither_the_reserve_nor_the_object(self) -> None:
        self.assertIsNone(self.reserve(self.relist(self.old, sale_id=self.sale(rehearsal=True))))
        self.relist(self.old)


if __name__ == "__main__":
    main()
