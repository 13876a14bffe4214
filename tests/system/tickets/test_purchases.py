#!/usr/bin/env python3
"""Purchases and the release of tickets through the API. purchases_test.cpp has their rules."""

from __future__ import annotations

from typing import Any

from harness.accounts import ACCOUNTS, people
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR
from harness.invoices import ItemsTest
from harness.program import main

TABLE, CHILD = {"item_id": "1"}, {"item_id": "2"}


class Purchases(ItemsTest):
    def open_hall(self, **settings: str) -> None:
        self.gavel = self.platform(environment={**ACCOUNTS, **settings})
        [self.ann] = people(self.gavel, 1, limit=0)
        self.gala = self.sale(capacity=12, pay_at_door=True)
        self.hall = f"/sales/{self.gala}"
        self.item(price=100, tax_percent=19, admits=True, seats=8)
        self.item(price=0, admits=True)

    def buy(self, *lines: Any, status: int = 201, **fields: Any) -> dict:
        return self.ask("POST", self.hall + "/purchases", {"lines": lines, **fields}, status,
                        self.ann.headers)

    def seats_left(self) -> int:
        return self.ask("GET", self.hall, None, 200, {})["sale"]["seats_left"]

    def test_a_guest_buys_at_a_raised_price_only_with_its_amount(self) -> None:
        self.open_hall()
        self.ask("PATCH", self.hall + "/items/1", {"tax_percent": 25})
        self.ask("PATCH", self.hall + "/items/2", {"price": 30})
        for line in TABLE, CHILD, {**CHILD, "amount": 0}:
            self.assert_has(self.buy(line, status=409), code="price_changed")
        self.assert_has(self.buy({**CHILD, "amount": 30}), total=30)
        self.order(self.hall + "/items/2", bidder=f"#{self.ann.number}")  # the desk needs none

    def test_a_lot_that_is_offered_again_for_more_is_accepted_only_with_its_amount(self) -> None:
        self.gavel = self.platform()
        lot = "/auctions/" + self.open_lot(self.sale())
        self.ask("POST", lot + "/close")
        self.ask("POST", lot + "/offer", {"bidder": "ann", "price": 10})
        self.ask("POST", lot + "/offer/decline", {"bidder": "ann"})
        self.ask("POST", lot + "/offer", {"bidder": "ann", "price": 90})
        for seen in {}, {"amount": 10}:
            refused = self.ask("POST", lot + "/offer/accept", {"bidder": "ann", **seen}, 409)
            self.assert_has(refused, code="price_changed")
        self.ask("POST", lot + "/offer/accept", {"bidder": "ann", "amount": 90})

    def test_only_the_desk_exceeds_the_capacity_and_releases_tickets(self) -> None:
        self.open_hall()
        bought = self.buy(TABLE, CHILD)
        self.assertEqual([order["seats"] for order in bought["orders"]], [8, 1])
        self.assertEqual((bought["total"], bought["items"][0]["price_with_tax"]), (119, 119))
        self.assert_has(bought["items"][1], price=0)
        self.assertNotIn("url", self.buy(CHILD, pay_now=True))
        self.assert_has(self.buy(CHILD, status=409), code="too_many_seats")
        self.assert_has(self.buy(TABLE, status=409), code="over_capacity")
        self.buy(TABLE, status=403, over_capacity=True)
        self.order(self.hall + "/items/1", bidder=f"#{self.ann.number}", over_capacity=True)
        release, kinds = self.hall + "/tickets/release", {"kinds": ["unpaid", "free"]}
        for preview, left in (True, 0), (False, 4):
            self.ask("POST", release, {**kinds, "preview": preview}, 403, self.ann.headers)
            self.assert_has(self.ask("POST", release, {**kinds, "preview": preview}), seats=10)
            self.assertEqual(self.seats_left(), left)
        self.gavel.restart()
        self.assertEqual(self.seats_left(), 4)

    def test_a_held_purchase_has_one_page_and_is_cancelled_as_a_whole(self) -> None:
        self.open_hall(**self.enterContext(fake_stripe()))
        held = self.buy(TABLE, CHILD, pay_now=True)
        self.assert_has(self.buy(TABLE, CHILD, pay_now=True), url=held["url"], total=119)
        own = self.ask("GET", "/me", None, 200, self.ann.headers)["account"]["held_order"]
        self.assertEqual([line["amount"] for line in own["lines"]], [100, 0])
        self.assertEqual(self.seats_left(), 3)
        self.ask("POST", self.hall + "/items/2/orders/2/release", {}, 200, self.ann.headers)
        self.assertEqual(self.seats_left(), 12)

    def test_a_refusal_names_the_unusable_field(self) -> None:
        self.open_hall()
        for path, body, param in (
                ("/purchases", {"lines": []}, "lines"),
                ("/purchases", {"lines": [TABLE] * 11}, "lines"),
                ("/purchases", {"lines": [TABLE, TABLE]}, "lines[1]"),
                ("/purchases", {"lines": [{**TABLE, "quantity": 0}]}, "lines[0].quantity"),
                ("/purchases", {"lines": [TABLE], "keep_card": {"up_to": 5}}, "keep_card"),
                ("/tickets/release", {"kinds": ["paid"]}, "kinds[0]"),
                ("/tickets/release", {"kinds": ["free"], "buyers": []}, "buyers"),
                ("/items", {"name": "Bus", "admits": True, "seats": 101}, "seats"),
                ("", {"capacity": 0}, "capacity"),
                ("", {"seat_question": {"text": "Meal", "choices": ["Fish", "Fish"]}},
                 "seat_question.choices[1]")):
            refusal = self.ask("POST" if path else "PATCH", self.hall + path, body, 400,
                               {**OPERATOR, "Accept": "application/problem+json"})
            self.assert_has(refusal, param=param)


if __name__ == "__main__":
    main()
