#!/usr/bin/env python3
"""The mails about a bill say what has happened, and the desk sees whether they have left."""

from __future__ import annotations

from typing import Any
from urllib.parse import urlsplit

from harness.accounts import people
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR
from harness.http_client import call
from harness.invoices import ItemsTest, invoice_path
from harness.machines import MachinesTest
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for

ANN = "ann@example.org"
THANKS = "Thank you for your payment for Gala"


class BillMails(ItemsTest, MachinesTest):
    def begin(self, takes_cards: bool = False, **fields: Any) -> None:
        self.gavel = self.machine(self.enterContext(fake_stripe()) if takes_cards else {})
        self.ask("PUT", "/house", {"name": "Friends"})
        self.gala = self.sale(**{"fees": {}, **fields})
        self.path = f"/sales/{self.gala}"
        self.ann = self.guest(self.gavel, ANN, "Ann")
        self.bill = invoice_path(self.gala, self.ann)
        self.seen = 1  # the mail of her sign-up

    def new_mails(self) -> list[tuple[str, str]]:
        """The subjects and words of Ann's mails since the last call, once all are sent."""
        written = self.gavel.call("PATCH", "/api" + self.path, {"listed": True}, OPERATOR)
        outbox = f"/outbox?min_index={written.headers['gavel-index']}"
        wait_for(lambda: self.ask("GET", outbox)["waiting"] == 0, 30, "the outbox is empty")
        mails = self.server.mails_to(ANN)[self.seen:]
        self.seen += len(mails)
        return [(mail["Subject"], " ".join(text_of(mail).split())) for mail in mails]

    def pay_on_card_page(self, url: str) -> None:
        page = urlsplit(url)
        call(page.port, "POST", page.path)
        self.ask("POST", self.bill + "/checkout/check", {}, headers=self.ann.headers)
        wait_for(lambda: self.invoice(self.bill)["paid"] > 0, 30, "her payment arrives")

    def was_asked(self) -> bool:
        [bill] = self.ask("GET", self.path + "/invoices?lines=0")["invoices"]
        return "asked_at" in bill["overview"]

    def wait_unsent(self, **wanted: str) -> None:
        wait_for(lambda: wanted == {mail["about"]: mail["status"] for mail in
                                    self.ask("GET", self.path + "/unsent_mails")["mails"]},
                 30, f"the unsent mails are {wanted}")

    def test_a_card_payment_after_the_close_has_one_mail_with_invoice_and_receipt(self) -> None:
        self.begin(takes_cards=True, fees={"premium": [{"percent": 10}]})
        for price in 165, 130:
            self.sold(self.gala, self.ann, price, value=100)
        self.order(self.item(name="Roof"), self.ann, amount=100)
        self.ask("POST", self.path + "/close")
        self.new_mails()
        self.pay_on_card_page(
            self.ask("POST", self.bill + "/checkout", {}, headers=self.ann.headers)["url"])
        [(subject, text)] = self.new_mails()
        self.assertEqual(subject, "Invoice 1 from Friends")
        self.assertRegex(text, r"^Friends has received £424.50 by card .* Invoice 1, .* Total: "
                               r"£424.50 .* Open balance: £0.00 Gift receipt G1.* Your gift: £195")
        invoice = self.invoice(self.bill)
        self.assertFalse(invoice["needs_issue"])
        self.assert_has(invoice["gift_receipts"][0], amount=395, gift=195)

    def test_each_part_is_confirmed_and_an_undo_is_corrected_and_asks_for_nothing(self) -> None:
        self.begin()
        self.sold(self.gala, self.ann, 200)
        self.new_mails()
        self.issue(self.bill)
        self.assertTrue(self.was_asked())
        self.new_mails()

        [first] = self.pay(self.bill, 60)["payments"]
        self.assertFalse(self.was_asked())
        [(subject, text)] = self.new_mails()
        self.assertEqual(subject, THANKS)
        self.assertIn("has received £60.00 in cash", text)
        self.assertNotIn("balance", text)

        self.pay(self.bill, 140, "transfer")
        [(_, text)] = self.new_mails()
        self.assertRegex(text, "received £140.00 by bank transfer .* Open balance: £0.00")

        self.ask("POST", f"{self.path}/payments/{first['id']}/undo", {})
        [(subject, text)] = self.new_mails()
        self.assertEqual(subject, "Correction: payment for Gala taken back")
        self.assertRegex(text, "payment of £60.00 .* Open balance: £60.00")
        self.assertFalse(self.was_asked())
        self.ask("POST", "/settlement/reminders", {}, 202)
        self.assertTrue(self.was_asked())

    def test_tickets_whose_price_includes_tax_name_it(self) -> None:
        self.begin(takes_cards=True)
        self.item(price=75, value=40, tax_percent=19, price_includes_tax=True, admits=True)
        purchase = {"lines": [{"item_id": "1", "quantity": 2}], "pay_now": True}
        placed = self.ask("POST", self.path + "/purchases", purchase, 201, self.ann.headers)
        self.pay_on_card_page(placed["url"])
        [(_, text)] = self.new_mails()
        self.assertRegex(text, "paid £150.00 by card: 2 × Seat Tax 19 % on £126.05: £23.95 "
                               "Total: £150.00 .* Price without tax: £126.05")
        self.assertNotIn("Paid", text)

    def test_the_desk_sees_which_bills_and_invitations_wait_or_were_refused(self) -> None:
        self.allow_fault("takes no mails: 421|refuses a mail: 550", "the test sets these rules")
        self.begin()
        self.sold(self.gala, self.ann, 200)
        self.new_mails()
        self.server.set_rules(quota=0)
        self.issue(self.bill)
        self.ask("PATCH", self.path + "/guests",
                 {"guests": [{"account": self.ann.number, "invite": True}]})
        self.wait_unsent(bill="pending", invitation="pending")
        self.server.set_rules(unknown=[ANN])
        self.wait_unsent(bill="failed", invitation="failed")
        [clerk] = people(self.gavel, 1, "clerk")
        for reader, status in (clerk, 200), (self.ann, 403):
            self.ask("GET", self.path + "/unsent_mails", None, status, reader.headers)
        self.server.set_rules()
        self.ask("POST", "/settlement/reminders", {}, 202)
        self.wait_unsent(invitation="failed")

    def test_an_undo_is_mailed_only_to_a_guest_who_has_bid_herself(self) -> None:
        def act(name: str, **fields: Any) -> None:
            sequence = self.ask("GET", f"/auctions/{lot}")["auction"]["live"]["sequence"]
            self.ask("POST", f"/auctions/{lot}/live", {"act": name, "sequence": sequence, **fields})

        self.begin(defaults={"live": True})
        lot = self.open_lot(self.gala, starting_bid=100)
        act("open")
        act("floor", amount=100, bidder=self.ann.name)
        for name in "sell", "undo", "undo":
            act(name)
        act("floor", amount=100)
        act("sell", bidder=self.ann.name)
        act("undo")
        act("sell")
        act("name", bidder=self.ann.name)
        act("name", bidder="#room")
        act("undo")
        self.assertEqual(self.new_mails(), [])
        self.ask("POST", f"/auctions/{lot}/bid", {"amount": 200}, headers=self.ann.headers)
        act("undo")
        self.assertEqual([subject for subject, _ in self.new_mails()], ["Corrected: Lamp"])


if __name__ == "__main__":
    main()
