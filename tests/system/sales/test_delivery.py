#!/usr/bin/env python3
"""Delivery through the API: rights, open work, mails, erasure and a restore. The rules themselves
are in tests/auction/invoices/delivery_test.cpp."""

from __future__ import annotations

from harness.accounts import ACCOUNTS, Person, people
from harness.gavel_process import OPERATOR
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import PUBLIC_URL, MachinesTest, files_with
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for
from test_restore import RestoreTest

ADDRESS = "2 Quarry Lane\nLeeds"
ABROAD = "7 Wattle Street\nPerth\nAustralia"
DELIVER = {"method": "deliver"}


class DeliveryTest(InvoicesTest):
    def win(self, buyer: Person) -> None:
        """She wins a lamp for 50 in a new sale with delivery."""
        self.week = self.sale(fees={}, delivery=True)
        self.lamp = self.sold(self.week, buyer, 50)
        self.bill = invoice_path(self.week, buyer)
        self.delivery = self.bill + "/delivery"

    def choose_delivery(self, buyer: Person) -> None:
        self.ask("PUT", f"/accounts/{buyer.number}/address", {"address": ADDRESS}, 204,
                 buyer.headers)
        self.ask("PUT", self.delivery, DELIVER, 200, buyer.headers)

    def work(self) -> list[str]:
        entries = self.ask("GET", f"/sales/{self.week}/open_work")["open_work"]
        return [one["kind"] for one in entries]


class Desk(DeliveryTest, RestoreTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.platform(environment=ACCOUNTS)
        self.ann, self.bob = people(self.gavel, 2)
        self.win(self.ann)

    def test_each_step_is_open_work_and_only_the_choice_is_the_buyers(self) -> None:
        self.assertEqual(self.work(), ["delivery_unchosen", "unpaid"])
        self.assertIn("postal address", self.ask("PUT", self.delivery, DELIVER, 409)["error"])
        self.ask("PUT", self.delivery, {"method": "collect"}, 403, self.bob.headers)
        self.ask("PUT", self.delivery, {"method": "collect"}, 200, self.ann.headers)
        self.assertEqual(self.work(), ["unpaid", "uncollected"])
        self.choose_delivery(self.ann)
        self.assertEqual(self.work(), ["postage", "unpaid"])
        self.ask("PUT", self.delivery + "/postage", {"amount": 0}, 403, self.ann.headers)
        self.ask("PUT", self.delivery + "/postage", {"amount": 5, "tax_percent": 20})
        self.assertEqual(self.work(), ["unpaid"])
        self.pay(self.bill, 56, "transfer")
        self.assertEqual(self.work(), ["unsent_parcel"])
        self.ask("POST", self.delivery + "/parcels", {}, 403, self.ann.headers)
        self.ask("POST", self.delivery + "/parcels", {})
        self.assertEqual(self.work(), [])

    def test_the_address_cannot_be_removed_while_a_parcel_is_due(self) -> None:
        path = f"/accounts/{self.ann.number}/address"
        self.choose_delivery(self.ann)
        self.ask("PUT", self.delivery + "/postage", {"amount": 0})
        for caller in (self.ann.headers, OPERATOR, people(self.gavel, 1, "clerk")[0].headers):
            for address in ("", " \n"):
                refusal = self.ask("PUT", path, {"address": address}, 409, caller)
                self.assert_has(refusal, code="address_needed")
        self.ask("PUT", path, {"tax_number": "GB 1"}, 204, self.ann.headers)
        self.assert_has(self.pay(self.bill, 50), address=ADDRESS, tax_number="GB 1")
        self.ask("POST", self.delivery + "/parcels", {})
        self.ask("PUT", path, {"address": ""}, 204, self.ann.headers)

    def test_a_corrected_postage_keeps_its_tax_rate(self) -> None:
        self.choose_delivery(self.ann)
        for postage, percent in (({"amount": 5, "tax_percent": 19}, 19), ({"amount": 6}, 19),
                                 ({"amount": 6, "tax_percent": 0}, 0)):
            invoice = self.ask("PUT", self.delivery + "/postage", postage)["invoice"]
            self.assert_has(invoice["delivery"], tax_percent=percent)

    def test_a_postage_without_a_rate_is_replayed_after_the_rate_has_changed(self) -> None:
        self.choose_delivery(self.ann)
        path, key = self.delivery + "/postage", {**OPERATOR, "Idempotency-Key": "postage"}
        self.ask("PUT", path, {"amount": 5}, 200, key)
        self.ask("PUT", path, {"amount": 6, "tax_percent": 19})
        invoice = self.ask("PUT", path, {"amount": 5}, 200, key)["invoice"]
        self.assert_has(invoice["delivery"], tax_percent=19)
        self.ask("PUT", path, {"amount": 5, "tax_percent": 7}, 422, key)

    def test_bad_input_and_an_outdated_postage_change_nothing(self) -> None:
        self.choose_delivery(self.ann)
        seen = self.gavel.call("GET", "/api" + self.bill, None, OPERATOR).headers["etag"]
        self.sold(self.week, self.ann, 20)
        before = self.invoice(self.bill)
        self.ask("PUT", self.delivery + "/postage", {"amount": 5}, 412,
                 {**OPERATOR, "If-Match": seen})
        for slip in ({}, {"amount": -1}, {"amount": "x"}, {"amount": 0.001},
                     {"amount": 1, "tax_percent": 101}):
            self.ask("PUT", self.delivery + "/postage", slip, 400)
        self.ask("PUT", self.delivery, {"method": "pigeon"}, 400)
        self.ask("POST", self.delivery + "/parcels", {"tracking": "x" * 201}, 400)
        self.assertEqual(self.invoice(self.bill), before)

    def test_an_address_that_changes_after_the_postage_is_open_work_until_it_is_priced(self):
        self.choose_delivery(self.ann)
        self.ask("PUT", self.delivery + "/postage", {"amount": 5})
        self.pay(self.bill, 55)
        seen = self.gavel.call("GET", "/api" + self.bill, None, OPERATOR).headers["etag"]
        address = f"/accounts/{self.ann.number}/address"
        self.ask("PUT", address, {"address": ABROAD}, 204, self.ann.headers)
        self.assertEqual(self.work(), ["address_changed", "unsent_parcel"])
        self.assert_has(self.invoice(self.bill)["delivery"], address=ABROAD,
                        postage_address=ADDRESS, address_changed=True)
        self.ask("POST", self.delivery + "/parcels", {}, 412, {**OPERATOR, "If-Match": seen})
        self.ask("PUT", self.delivery + "/postage", {"amount": 40})
        self.assertEqual(self.work(), ["unpaid"])
        self.pay(self.bill, 35)
        self.ask("POST", self.delivery + "/parcels", {})
        self.ask("PUT", address, {"address": ADDRESS}, 204, self.ann.headers)
        [parcel] = self.invoice(self.bill)["delivery"]["parcels"]
        self.assertEqual((parcel["sent_to"], self.work()), (ABROAD, []))

    def test_a_parcel_survives_a_restore_and_its_address_is_erased_with_the_account(self) -> None:
        self.choose_delivery(self.ann)
        self.ask("PUT", self.delivery + "/postage", {"amount": 0})
        before = self.pay(self.bill, 50)["delivery"]
        self.assert_has(before, state="to_send", address=ADDRESS, postage=0)
        self.back_up(self.gavel)
        self.gavel = self.restored(environment=ACCOUNTS)
        self.assertEqual(self.invoice(self.bill)["delivery"], before)
        account = f"/accounts/{self.ann.number}"
        self.assert_has(self.ask("GET", account + "/unsettled")["sales"][0], unsent_parcels=1)
        self.ask("POST", self.delivery + "/parcels", {"tracking": "AB 1"})
        self.ask("DELETE", account, status=204)
        wait_for(lambda: not files_with("Quarry", self.gavel.folder), 30, "no file has the address")
        erased = self.invoice(self.bill)["delivery"]
        self.assert_has(erased, state="done", address=None)
        self.assertIsNone(erased["parcels"][0]["sent_to"])

    def test_a_paid_parcel_of_a_merged_account_goes_to_the_address_of_its_holder(self) -> None:
        self.choose_delivery(self.ann)
        self.ask("PUT", self.delivery + "/postage", {"amount": 0})
        self.issue(self.bill)
        self.pay(self.bill, 50)
        self.ask("POST", f"/sales/{self.week}/close")
        self.ask("PUT", f"/accounts/{self.bob.number}/address", {"address": "3 New Road"}, 204)
        self.ask("POST", f"/accounts/{self.ann.number}/merge", {"into": self.bob.number})
        sent = self.ask("POST", self.delivery + "/parcels", {})["invoice"]
        self.assert_has(sent["delivery"], state="done", address="3 New Road")


class WithoutAccounts(DeliveryTest):
    def test_the_desk_chooses_for_a_buyer_who_has_only_a_name(self) -> None:
        self.gavel = self.platform()
        [operator] = people(self.gavel, 1, "operator")
        week = self.sale(fees={}, delivery=True)
        self.correct(self.open_lot(week), "award", bidder="ann", price=50)
        delivery = f"/sales/{week}/invoices/ann/delivery"
        self.ask("PUT", delivery, DELIVER, 401, {})
        self.ask("PUT", delivery, DELIVER, 200, operator.headers)
        self.ask("PUT", delivery + "/postage", {"amount": 4})
        sent = self.ask("POST", delivery + "/parcels", {})["invoice"]
        self.assertEqual((sent["total"], sent["delivery"]["state"]), (54, "done"))


class Mails(DeliveryTest, MachinesTest):
    def test_no_mail_asks_to_pay_before_the_postage_and_the_parcel_is_mailed(self) -> None:
        self.gavel = self.platform(separate=True, environment={
            **ACCOUNTS, "PUBLIC_URL": PUBLIC_URL, "MAIL_URL": self.server.url})
        self.ask("PUT", "/house", {"name": "Riverside", "payment": "Pay to our account."})
        ann = self.guest(self.gavel, "ann@example.org", "Ann", language="de")
        self.win(ann)
        won = self.server.mail_to("ann@example.org", 2)
        self.assertIn("ob Sie Ihre Lose abholen", text_of(won))
        self.choose_delivery(ann)
        self.assert_has(self.ask("POST", "/settlement/reminders", {}, 202), reminded=0)
        self.ask("PUT", self.delivery + "/postage", {"amount": 0})
        self.ask("POST", self.delivery + "/parcels", {"tracking": "<b>DHL</b> {1}"})
        mail = self.server.mail_to("ann@example.org", 3)
        self.assertEqual(mail["Subject"], "Riverside hat Ihr Paket verschickt")
        self.assertIn("Los 1, Lamp\n\nSendungsverfolgung: <b>DHL</b> {1}", text_of(mail))
        self.assertNotIn("<b>DHL", mail.get_body(("html",)).get_content())


if __name__ == "__main__":
    main()
