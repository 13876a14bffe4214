#!/usr/bin/env python3
"""Gifts and fixed prices: orders, their limits, the paddle raise, and gift receipts."""

from __future__ import annotations

import json
import random
import runpy
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from decimal import Decimal

from harness.accounts import ACCOUNTS, people
from harness.gavel_process import ROOT
from harness.invoices import ItemsTest, invoice_path
from harness.machines import MachinesTest, leader_of
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

clock_at = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))["clock_at"]


class Orders(ItemsTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment={**ACCOUNTS, "WEBHOOK_ALLOW_PRIVATE": "1"})
        self.ann, self.bob = people(self.gavel, 2, limit=500)
        self.gala = self.sale()
        self.anns = invoice_path(self.gala, self.ann)

    def test_an_order_gets_all_units_or_none_and_a_voided_one_returns_them(self) -> None:
        seats = self.item(price=40, stock=5, max_per_buyer=3, tax_percent=10)
        placed = self.order(seats, self.ann, quantity=3)
        self.assert_has(placed["item"], count=3, total=None, left=2, givers=[])
        self.assert_has(self.order(seats, self.bob, 409, quantity=3), code="sold_out")
        self.assert_has(self.order(seats, self.ann, 409), code="over_limit")
        self.assert_has(self.order(seats, self.bob, 409, amount=35), code="price_changed")
        for method, body in (("DELETE", None), ("PATCH", {"stock": 2}), ("PATCH", {"price": None})):
            self.assert_has(self.ask(method, seats, body, 409), code="has_orders")
        self.gavel.restart()
        self.assert_has(self.issue(self.anns), premium=0, tax=12, total=132)
        sale = self.ask("GET", f"/sales/{self.gala}")["sale"]
        self.assert_has(sale, total=0, items_total=None)
        self.assert_has(sale["raised"], total=120)
        order = f"{seats}/orders/{placed['order']['id']}"
        self.ask("DELETE", order, None, 403, self.ann.headers)
        self.assert_has(self.ask("DELETE", order)["item"], left=5, total=0)
        self.ask("DELETE", order, None, 404)
        self.ask("DELETE", seats, None, 204)
        self.assert_has(self.issue(self.anns)["documents"][-1]["lines"][0],
                        kind="item", text="3 × Seat", amount=-120)

    def test_orders_and_bids_share_the_limit_about_which_the_desk_is_only_warned(self) -> None:
        appeal, lot = self.item(), self.open_lot(self.gala)
        self.order(appeal, self.ann, amount=300)
        self.ask("POST", f"/auctions/{lot}/bid", {"amount": 201}, 409, self.ann.headers)
        self.ask("POST", f"/auctions/{lot}/bid", {"amount": 150}, 200, self.ann.headers)
        self.assert_has(self.order(appeal, self.ann, 409, amount=51), code="over_limit")
        self.assert_has(self.order(appeal, bidder=self.ann.name, amount=51), warning="over_limit")
        self.ask("DELETE", self.anns + "/lines/1")
        self.order(appeal, self.ann, amount=299)
        self.assert_has(self.ask("GET", appeal)["item"], count=2, total=350)
        self.ask("POST", f"/sales/{self.gala}/close")
        self.assert_has(self.order(appeal, self.bob, 409, amount=5), code="sale_state")
        self.assert_has(self.order(appeal, bidder=self.bob.name, amount=5), warning=None)

    def test_a_paddle_counts_once_at_a_level_and_an_unknown_one_is_kept(self) -> None:
        appeal = self.item(levels=[100, 50], goal=1000)
        for giver in {"bidder": self.ann.name}, {"paddle": "77"}:
            last = self.order(appeal, **giver, amount=100, once=True)
            self.assert_has(self.order(appeal, None, 409, **giver, amount=100, once=True),
                            code="duplicate")
        self.assert_has(last["item"], count=1, total=100)
        self.order(appeal, bidder=self.ann.name, amount=100)
        for status in 201, 404:
            self.order(appeal, None, status, bidder=self.bob.name, amount=100, show_name=True,
                       replaces=last["order"]["id"])
        self.assertEqual([one["bidder"] for one in self.ask("GET", appeal + "/orders")["orders"]],
                         [self.ann.name, self.ann.name, self.bob.name])
        self.assert_has(self.ask("GET", appeal, headers={})["item"],
                        total=300, givers=[self.bob.name])
        self.ask("GET", appeal + "/orders", None, 403, self.ann.headers)

    def test_slips_are_refused(self) -> None:
        for slip in ({"name": " "}, {"price": 0}, {"price": 1.001}, {"stock": -1}, {"levels": 5},
                     {"price": 5, "levels": [5]}, {"prize": 5}, {"name": "x" * 181}):
            self.ask("POST", f"/sales/{self.gala}/items", {"name": "Seat", **slip}, 400)
        appeal, seats = self.item(), self.item(price=100_000_000_000)
        for item, slip in ((appeal, {}), (appeal, {"amount": 5, "quantity": 2}),
                           (appeal, {"amount": 0.001}), (seats, {"quantity": 0}),
                           (seats, {"quantity": 1_000_000})):
            self.order(item, self.ann, 400, **slip)
        for of_desk in {"bidder": self.bob.name}, {"paddle": "7"}:
            self.order(appeal, self.ann, 403, amount=5, **of_desk)
        self.assert_has(self.invoice(self.anns), total=0)

    def test_webhooks_that_request_them_get_orders(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.close)
        self.ask("POST", "/webhooks",
                 {"url": receiver.url, "kinds": ["order_placed", "order_voided"]}, 201)
        appeal = self.item()
        self.order(appeal, self.ann, amount=25)
        self.ask("DELETE", appeal + "/orders/1")
        wait_for(lambda: len(receiver.messages) == 2, 10, "both messages")
        messages = [json.loads(message["body"]) for message in receiver.messages]
        self.assertCountEqual([(one["type"], one["data"]["amount"]) for one in messages],
                              [("order.placed", 25), ("order.voided", 25)])

    def test_many_gifts_of_one_guest_leave_the_names_of_the_others(self) -> None:
        appeal = self.item()
        self.order(appeal, self.bob, amount=100, show_name=True)
        for _ in range(20):
            item = self.order(appeal, self.ann, amount=0.01, show_name=True)["item"]
        self.assertEqual(item["givers"], [self.ann.name, self.bob.name])

    def test_refusals_of_an_account_without_a_limit_stay_out_of_the_log(self) -> None:
        appeal, lot = self.item(), self.open_lot(self.gala)
        [stranger] = people(self.gavel, 1, limit=0)
        before = self.gavel.log_index()
        for key in {}, {"Idempotency-Key": "first"}:
            headers = {**stranger.headers, **key}
            refusal = self.ask("POST", appeal + "/orders", {"amount": 5}, 409, headers)
            self.assert_has(refusal, code="over_limit")
            self.ask("POST", f"/sales/{self.gala}/items/9/orders", {"amount": 5}, 404, headers)
            self.ask("POST", "/sales/9/items/1/orders", {"amount": 5}, 404, headers)
            self.ask("POST", f"/auctions/{lot}/offer/accept", {}, 409, headers)
        self.assertEqual(self.gavel.log_index(), before)
        self.order(appeal, bidder=stranger.name, amount=5)

    def test_a_guest_with_a_deposit_cannot_delete_the_account(self) -> None:
        self.ask("POST", self.anns + "/payments", {"amount": 50, "method": "cash", "credit": True})
        own = f"/accounts/{self.ann.number}"
        self.assert_has(self.ask("DELETE", own, None, 409, self.ann.headers), code="account_bound")
        self.refund(self.anns, 50)
        self.ask("DELETE", own, None, 204, self.ann.headers)

    def test_an_order_needs_no_accepted_terms(self) -> None:
        self.ask("PATCH", f"/sales/{self.gala}", {"terms": "The highest bidder buys."})
        self.assert_has(self.order(self.item(), self.ann, amount=5)["order"], amount=5)

    def test_a_receipt_has_the_day_of_the_payment_that_has_settled_its_invoice(self) -> None:
        def on_day(days: int) -> str:
            noon = datetime.now(timezone.utc).replace(hour=12) + timedelta(days=days)
            self.gavel.stop()
            self.gavel.one.environment |= clock_at(noon.timestamp())
            self.gavel.start()
            return noon.date().isoformat()

        def date() -> str:
            return self.ask("GET", self.anns + "/gift_receipt")["gift_receipt"]["date"]

        appeal = self.item()
        for amount in 100, 20:
            self.order(appeal, self.ann, amount=amount)
        self.pay(self.anns, 50)
        settled = on_day(2)
        self.pay(self.anns, 70)
        later = on_day(4)
        self.ask("DELETE", appeal + "/orders/2")
        self.pay(self.anns, -20)
        self.assertEqual(date(), settled)
        for amount in -70, 70:
            self.pay(self.anns, amount)
        self.assertEqual(date(), later)

    def test_random_receipts_agree_with_a_calculation_in_decimals(self) -> None:
        chance = random.Random(1)

        def amount() -> Decimal:
            return Decimal(chance.randint(200, 20_000)) / 100

        def add_line(buyer) -> Decimal:
            """Its part of the gift."""
            kind = chance.choice(["lot", "item", "gift", "donation", "shipping"])
            price, value = amount(), chance.choice([None, Decimal(0), amount(), amount()])
            valued = {} if value is None else {"value": float(value)}
            units = chance.randint(1, 4)
            if kind == "lot":
                lot = self.open_lot(self.gala, live=True, units=units, **valued)
                self.correct(lot, "award", bidder=buyer.name, price=float(price))
            elif kind == "item":
                self.order(self.item(price=float(price), tax_percent=7, **valued),
                           bidder=buyer.name, quantity=units)
            elif kind == "gift":
                self.order(self.item(**valued), bidder=buyer.name, amount=float(price))
                return price
            else:
                self.ask("POST", path + "/lines", {"kind": kind, "amount": float(price)})
                return price if kind == "donation" else Decimal(0)
            return Decimal(0) if value is None else max(Decimal(0), (price - value) * units)

        for buyer in people(self.gavel, 60, limit=100_000):
            path = invoice_path(self.gala, buyer)
            gift = sum(add_line(buyer) for _ in range(chance.randint(1, 5)))
            discount = amount()
            before = self.invoice(path)
            if discount < before["total"] and chance.random() < 0.5:
                self.ask("POST", path + "/lines", {"kind": "discount", "amount": float(discount)})
                tax = Decimal(str(before["tax"])) - Decimal(str(self.invoice(path)["tax"]))
                gift = max(gift - (discount - tax), 0)
            self.assert_has(self.ask("GET", path + "/gift_receipt", None, 409), code="not_settled")
            self.pay(path, self.invoice(path)["balance"])
            receipt = self.ask("GET", path + "/gift_receipt", headers=buyer.headers)["gift_receipt"]
            self.assertEqual(Decimal(str(receipt["gift"])), gift, receipt)


class Machines(ItemsTest, MachinesTest):
    def test_a_receipt_is_mailed_when_the_invoice_is_paid(self) -> None:
        self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Riverside", "gift_receipt_text": "Thank you."})
        ann, self.gala = self.guest(self.gavel, "ann@example.org", "Ann"), self.sale()
        self.order(self.item(price=100, value=60), bidder=ann.name, quantity=2)
        self.pay(invoice_path(self.gala, ann), 200)
        [mail] = wait_for(lambda: [one for one in self.server.mails_to("ann@example.org")
                                   if "Gift receipt" in text_of(one)], 40, "the receipt")
        self.assertIn("Order, 2 × Seat\n  Price without tax: £200.00; Value: £120.00\n"
                      "  Gift: £80.00\nYour gift: £80.00\n\nThank you.", text_of(mail))
        wait_for(lambda: self.ask("GET", "/outbox")["mails"] == [], 10, "the mail counts as sent")

    def test_a_receipt_that_a_deposit_has_paid_is_mailed_once(self) -> None:
        self.gavel = self.machine()
        self.gala = self.sale(fees={})
        appeal = self.item()
        ann, bob, cy = guests = [self.guest(self.gavel, f"{name}@example.org", name)
                                 for name in ("ann", "bob", "cy")]

        def receipts(name: str) -> list[str]:
            return [text_of(one) for one in self.server.mails_to(f"{name}@example.org")
                    if "Gift receipt G" in text_of(one)]

        self.order(appeal, ann, amount=10)
        for guest in guests:
            self.ask("POST", invoice_path(self.gala, guest) + "/payments",
                     {"amount": 100, "method": "cash", "credit": True})
        wait_for(lambda: receipts("ann"), 40, "the receipt of the payment")
        self.order(appeal, bob, amount=30)
        self.sold(self.gala, cy, 50, value=10)
        self.ask("POST", f"/sales/{self.gala}/invoices/issue", {})
        for name, gift in ("bob", 30), ("cy", 40):
            [text] = wait_for(lambda: receipts(name), 40, "the receipt of a deposit")
            self.assertIn(f"Your gift: £{gift}.00", text)
        self.assertEqual(len(receipts("ann")), 1)

    def test_200_guests_get_exactly_50_seats_through_a_change_of_leader(self) -> None:
        machines = self.machines(3)
        leader = leader_of(machines)
        self.gavel = next(one for one in machines if one is not leader)
        guests, self.gala = people(self.gavel, 200, limit=100), self.sale()
        seats = self.item(price=40, stock=50)
        has_begun, is_killed = threading.Event(), threading.Event()

        def status_of(guest) -> int:
            def attempt() -> int:
                answer = self.gavel.call("POST", f"/api{seats}/orders", {},
                                         {**guest.headers, "Idempotency-Key": "seat"})
                return answer.status if answer.status in (201, 409) else 0

            if guest not in guests[:30]:  # so the new leader has seats to sell, too
                is_killed.wait(60)
            status = wait_for(attempt, 30, "an outcome")
            has_begun.set()
            return status

        with ThreadPoolExecutor(200) as pool:
            statuses = pool.map(status_of, guests[::-1])
            has_begun.wait(60)
            leader.kill()
            is_killed.set()
            seated = [one.name for one, status in zip(guests[::-1], statuses) if status == 201]
        self.assertEqual(len(seated), 50)
        self.assertCountEqual(
            [one["bidder"] for one in self.ask("GET", seats + "/orders")["orders"]], seated)


if __name__ == "__main__":
    main()
