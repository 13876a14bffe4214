#!/usr/bin/env python3
"""Refunds and discounts that name a line, discounts for the whole bill, the decisions that
refunds and payouts need, and the report."""

from __future__ import annotations

import csv

from harness.accounts import ACCOUNTS, OPERATOR, people
from harness.invoices import ItemsTest, invoice_path, statement_path
from harness.program import main


class LineRefunds(ItemsTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment=ACCOUNTS)
        [self.ann] = people(self.gavel, 1)
        self.gala = self.sale(fees={"hammer_tax_percent": 20})
        self.anns = invoice_path(self.gala, self.ann)

    def report(self) -> dict:
        return self.ask("GET", f"/sales/{self.gala}/report?lots=1")["report"]

    def discount(self, status: int = 200, **fields: object) -> dict:
        return self.ask("POST", self.anns + "/lines", {"kind": "discount", **fields}, status)

    def test_the_refund_of_a_gift_lowers_the_projector_and_leaves_no_negative_income(self) -> None:
        appeal = self.item()
        self.order(appeal, self.ann, amount=1000)
        self.pay(self.anns, 1000)
        self.refund(self.anns, 900, reduce_price=True)
        self.assert_has(self.ask("GET", appeal)["item"], total=100, count=1)
        self.assert_has(self.ask("GET", f"/sales/{self.gala}")["sale"]["raised"], gifts=100)
        self.assert_has(self.report(), gift=100, discount=0, whole_income=100)

    def test_two_of_five_seats_are_returned(self) -> None:
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"name": "Ann"})
        seats = self.item(price=100, stock=5, value=60, tax_percent=7)
        self.sold(self.gala, self.ann, 50)
        self.order(seats, self.ann, quantity=5)
        line = self.pay(self.anns, 595)["lines"][1]
        self.assert_has(line, quantity=5, unit_price=100)
        invoice = self.refund(self.anns, 214, line=line["id"], quantity=2)["invoice"]
        self.assert_has(invoice, total=381, tax=31, balance=0)
        self.assert_has(invoice["lines"][2], amount=-200, tax_percent=7, text="2 × Seat",
                        reduces={"line": line["id"], "quantity": 2})
        self.assertEqual([one["gift"] for one in invoice["gift_receipts"]], [200, 120])
        self.assert_has(self.ask("GET", seats)["item"], left=2, total=300)
        self.assert_has(self.ask("GET", seats + "/orders")["orders"][0], quantity=3, amount=300,
                        returned=2, reduced=200)
        self.assert_has(self.report(), item=300, discount=0, whole_income=350)
        self.assert_has(self.discount(line=line["id"], quantity=1)["invoice"], balance=-107)

    def test_a_discount_without_a_rate_lowers_the_tax_of_each_rate(self) -> None:
        self.sold(self.gala, self.ann, 300)
        self.order(self.item(price=100, tax_percent=7), self.ann)
        taxes = self.discount(amount=116.75)["invoice"]["taxes"]
        self.assertEqual(taxes, [{"percent": 7, "net": 75, "tax": 5.25},
                                 {"percent": 20, "net": 225, "tax": 45}])
        self.assertEqual(self.discount(amount=1, tax_percent=0)["invoice"]["tax"], 50.25)

    def sell_with_premium(self) -> str:
        """Sells a lot that costs 167.85 in a new sale, and returns its id."""
        self.gala = self.sale(fees={"premium": [{"percent": 10}], "premium_tax_percent": 19})
        self.anns = invoice_path(self.gala, self.ann)
        return self.sold(self.gala, self.ann, 150)

    def test_a_discount_on_the_whole_bill_lowers_the_total_by_its_amount(self) -> None:
        self.sell_with_premium()
        for amount, total in (10, 157.85), (0.01, 157.84), (33.33, 124.51), (124.51, 0):
            self.assert_has(self.discount(amount=amount)["invoice"], total=total)
        self.assert_has(self.discount(409, amount=0.01), code="above_total")

    def test_one_refund_returns_a_lot_with_its_premium_and_tax(self) -> None:
        lot = self.sell_with_premium()
        self.ask("POST", self.anns + "/lines", {"kind": "charge", "amount": 5})
        before = self.pay(self.anns, 172.85)
        self.assertEqual([line["cost"] for line in before["lines"]], [167.85, 17.85, 5])
        self.assert_has(self.refund(self.anns, 167.87, 409, auction_id=lot), code="above_line")
        self.assert_has(self.refund(self.anns, 150.01, 409, auction_id=lot, premium=False),
                        code="above_line")
        refunded = self.refund(self.anns, 167.85, auction_id=lot)["invoice"]
        self.assert_has(refunded, total=5, tax=0, balance=0)
        self.assert_has(refunded["lines"][0], cost=0)
        self.gavel.restart()
        self.ask("POST", f"/sales/{self.gala}/payments/{refunded['payments'][-1]['id']}/undo", {})
        self.assert_has(self.invoice(self.anns), lines=before["lines"], balance=0)

    def test_the_lists_of_lots_show_refunds_and_discounts(self) -> None:
        refunded, discounted, _ = (self.sold(self.gala, self.ann, 100) for _ in range(3))
        self.discount(auction_id=discounted, amount=25)
        self.pay(self.anns, 330)
        self.refund(self.anns, 120, auction_id=refunded)
        self.assertEqual([lot.get("reduction") for lot in self.report()["lots"]], [100, 25, None])
        table = self.gavel.call("GET", "/api/settlement?format=csv", None, OPERATOR).text
        self.assertEqual([row["reduction"] for row in csv.DictReader(table.splitlines())],
                         ["100.0", "25.0", ""])

    def test_slips_are_refused_and_change_nothing(self) -> None:
        lot = self.sold(self.gala, self.ann, 50)
        self.order(self.item(price=100), self.ann, quantity=2)
        before = self.pay(self.anns, 260)
        for fields in ({"quantity": 1}, {"line": 1, "auction_id": lot}, {"line": "first"},
                       {"line": 1, "quantity": 0}, {"line": 1, "premium": True},
                       {"auction_id": lot, "quantity": 1}, {"line": 1, "reduce_price": False}):
            self.refund(self.anns, 10, 400, **fields)
        self.refund(self.anns, -10, 400, line=1)
        self.discount(400, line=1, tax_percent=7)
        self.discount(400, kind="shipping", amount=5, line=1)
        for without_amount in {}, {"line": 1}, {"auction_id": lot}:
            self.discount(400, **without_amount)
        for named in {"line": 7}, {"auction_id": "7"}, {"auction_id": lot, "premium": True}:
            self.discount(404, amount=1, **named)
        self.assert_has(self.refund(self.anns, 61, 409, auction_id=lot), code="above_line")
        self.assert_has(self.discount(409, line=1, quantity=3), code="above_quantity")
        self.assertEqual(self.invoice(self.anns), before)

    def test_a_refund_beyond_a_credit_must_say_whether_it_is_owed_again(self) -> None:
        self.sold(self.gala, self.ann, 500)
        self.ask("POST", self.anns + "/payments", {"amount": 630, "method": "cash", "credit": True})
        self.assert_has(self.refund(self.anns, 31, 409), code="needs_reduce_price")
        self.assert_has(self.refund(self.anns, 30)["invoice"], total=600, balance=0)
        self.assert_has(self.refund(self.anns, 60, reduce_price=True)["invoice"], balance=0)
        self.assert_has(self.refund(self.anns, 100, reduce_price=False)["invoice"], balance=100,
                        undecided_refund=None)

    def test_a_providers_refund_is_recorded_and_waits_for_a_decision(self) -> None:
        def work() -> dict:
            entries = self.ask("GET", f"/sales/{self.gala}/open_work")["open_work"]
            return {one["kind"]: one["amount"] for one in entries if "amount" in one}

        def decide(status: int = 200, **body: bool) -> dict:
            return self.ask("POST", self.anns + "/refunds/decide", body, status)

        self.sold(self.gala, self.ann, 500)
        self.ask("POST", self.anns + "/payments", {"amount": 650, "method": "card", "credit": True})
        self.assert_has(self.refund(self.anns, 50, provider_id="of a credit")["invoice"],
                        undecided_refund=None)
        self.sold(self.gala, self.ann, 200)
        self.assert_has(self.refund(self.anns, 120, provider_id="first")["invoice"], balance=360,
                        undecided_refund=120)
        self.assertEqual(work(), {"undecided_refund": 120, "unpaid": 240})
        decide(400)
        self.ask("POST", self.anns + "/refunds/decide", {"reduce_price": True}, 403,
                 self.ann.headers)
        self.gavel.restart()
        self.assert_has(decide(reduce_price=True)["invoice"], balance=240, undecided_refund=None)
        self.assert_has(decide(409, reduce_price=True), code="no_undecided_refund")
        self.refund(self.anns, 12, provider_id="second")
        self.assert_has(self.discount(amount=12)["invoice"], balance=240, undecided_refund=None)
        self.refund(self.anns, 30, provider_id="third")
        self.assert_has(decide(reduce_price=False)["invoice"], balance=270, undecided_refund=None)
        self.assertEqual(work(), {"unpaid": 270})

    def test_a_payout_for_an_unpaid_or_refunded_lot_needs_advance(self) -> None:
        def pay_out(amount: float, status: int = 200, **fields: bool) -> dict:
            return self.ask("POST", carls + "/payouts",
                            {"amount": amount, "method": "cash", **fields}, status)

        bob, carl = people(self.gavel, 2)
        sale = self.sale(fees={"commission": [{"percent": 10}]})
        carls, anns = statement_path(sale, carl), invoice_path(sale, self.ann)
        returned = self.sold(sale, self.ann, 500, seller=carl.name)
        self.sold(sale, bob, 100, seller=carl.name)
        self.assert_has(pay_out(1, 409), code="needs_advance")
        self.pay(anns, 500)
        self.pay(invoice_path(sale, bob), 100)
        self.assert_has(self.ask("GET", carls)["statement"], balance=540, payable=540)
        self.refund(anns, 500, auction_id=returned)
        self.assert_has(pay_out(90.01, 409), code="needs_advance")
        self.assert_has(pay_out(90)["statement"], balance=450, payable=0)
        self.assert_has(pay_out(450, 409), code="needs_advance")
        self.assert_has(pay_out(450, advance=True)["statement"], balance=0)

    def test_the_report_names_the_buyer_of_each_lot(self) -> None:
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"name": "Ann", "paddle": "A7"})
        self.sold(self.gala, self.ann, 50)
        self.assert_has(self.report()["lots"][0], buyer_name="Ann", buyer_paddle="A7")


if __name__ == "__main__":
    main()
