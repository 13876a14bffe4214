#!/usr/bin/env python3
"""Gift receipts as issued documents: their numbers, names, dates, corrections and mails."""

from __future__ import annotations

import runpy
from datetime import datetime, timezone

from harness.accounts import people
from harness.gavel_process import ROOT
from harness.invoices import ItemsTest, invoice_path
from harness.machines import MachinesTest
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for

clock_at = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))["clock_at"]


class ReceiptsTest(ItemsTest, MachinesTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Riverside"})
        self.gala = self.sale(fees={"commission": [{"percent": 10}]})
        self.appeal, self.seat = self.item(name="Roof"), self.item(price=100, value=60)
        self.ann = self.guest(self.gavel, "ann@example.org", "Ann")
        self.anns = invoice_path(self.gala, self.ann)

    def give(self, amount: float) -> None:
        self.order(self.appeal, bidder=self.ann.name, amount=amount)
        self.pay(self.anns, amount)

    def summary(self, path: str | None = None) -> dict:
        return self.ask("GET", (path or self.anns) + "/gift_receipt")["gift_receipt"]

    def mailed(self, count: int) -> list[str]:
        def texts() -> list[str]:
            found = [text_of(one) for one in self.server.mails_to("ann@example.org")
                     if "Gift receipt G" in text_of(one)]
            return found if len(found) >= count else []

        return wait_for(texts, 40, f"{count} receipts")


class Receipts(ReceiptsTest):
    def test_a_receipt_keeps_its_names_until_the_desk_replaces_it(self) -> None:
        self.give(500)
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"name": "Bea"})
        self.ask("PUT", "/house", {"name": "Hillside"})
        self.assert_has(self.summary(), name="Ann", number="G1", gift=500)
        self.assertEqual(self.summary()["house"]["name"], "Riverside")
        self.ask("POST", self.anns + "/gift_receipt/replace", {}, 403, self.ann.headers)
        first, second = self.ask("POST", self.anns + "/gift_receipt/replace",
                                 {})["invoice"]["gift_receipts"]
        self.assert_has(first, name="Ann", replaced_by="G2")
        self.assert_has(second, name="Bea", replaces=[{"number": "G1", "date": first["date"]}])
        self.ask("DELETE", f"/accounts/{self.ann.number}", None, 204)
        self.ask("POST", self.anns + "/gift_receipt/replace", {})
        self.assertEqual([one["name"] for one in self.invoice(self.anns)["gift_receipts"]],
                         ["Ann", "Bea", "Bea"])
        self.assert_has(self.ask("GET", "/invoice_numbers"), last_issued=0, last_gift_receipt=3)

    def test_an_unsubscribed_guest_still_gets_her_invoice_and_her_receipt(self) -> None:
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"messages": False}, 204,
                 self.ann.headers)
        self.order(self.seat, bidder=self.ann.name)
        self.issue(self.anns)
        invoice = self.server.mail_to("ann@example.org", 2)
        self.pay(self.anns, 100)
        receipt = self.server.mail_to("ann@example.org", 3)
        for mail, line in (invoice, "Total: £100.00"), (receipt, "Your gift: £40.00"):
            self.assertIn(line, text_of(mail))
            self.assertNotIn("unsubscribe", text_of(mail))
            self.assertNotIn("List-Unsubscribe", mail)

    def test_a_refund_mails_a_correction_that_names_the_receipt(self) -> None:
        self.give(1000)
        [first] = self.mailed(1)
        self.assertIn("No goods or services were given in return", first)
        self.refund(self.anns, 900, reduce_price=True)
        correction = self.mailed(2)[1]
        self.assertRegex(correction, r"Gift receipt G2, Gala, .*\nReplaces: Gift receipt G1 of ")
        self.assertIn("Your gift: £100.00", correction)
        self.refund(self.anns, 100, reduce_price=False)
        self.assertRegex(self.mailed(3)[2], r"(?s)Replaces: Gift receipt G2.*certifies no gift")

    def test_a_receipt_with_an_item_without_a_value_is_mailed(self) -> None:
        self.order(self.item(name="Raffle", price=75), bidder=self.ann.name)
        self.order(self.appeal, bidder=self.ann.name, amount=50)
        self.pay(self.anns, 125)
        self.assertRegex(self.mailed(1)[0],
                         r"(?s)Raffle\n  Price without tax: £75\.00\n  Gift: £0\.00\n"
                         r".*Your gift: £50\.00")

    def test_the_money_of_a_consignor_is_no_gift(self) -> None:
        [consignor] = people(self.gavel, 1, "seller")
        self.sold(self.gala, self.ann, 1000, value=200, seller=consignor.name)
        self.pay(self.anns, 1000)
        self.assert_has(self.summary(), gift=100, goods_or_services=True)
        self.assertIn("In return you have received", self.mailed(1)[0])

    def test_a_merge_that_settles_an_invoice_mails_its_receipt(self) -> None:
        [twin] = people(self.gavel, 1)
        self.ask("POST", invoice_path(self.gala, twin) + "/payments",
                 {"amount": 70, "method": "cash", "credit": True})
        self.order(self.appeal, self.ann, amount=70)
        self.ask("POST", f"/accounts/{twin.number}/merge", {"into": self.ann.number})
        self.assertIn("Your gift: £70.00", self.mailed(1)[0])

    def test_the_receipt_of_a_past_sale_keeps_its_name_after_a_merge(self) -> None:
        self.give(70)
        self.issue(self.anns)
        self.ask("POST", f"/sales/{self.gala}/close")
        holder = self.guest(self.gavel, "other@example.org", "Ann Lee")
        self.ask("POST", f"/accounts/{self.ann.number}/merge", {"into": holder.number})
        self.assert_has(self.summary(), name="Ann", gift=70)

    def test_a_kept_fee_is_not_mailed_as_a_gift(self) -> None:
        self.order(self.seat, bidder=self.ann.name, quantity=2)
        self.pay(self.anns, 200)
        self.refund(self.anns, 160, line=1, quantity=2)
        self.assertIn("certifies no gift", "".join(self.mailed(2)))
        self.assertEqual(self.ask("GET", f"/sales/{self.gala}/givers")["givers"], [])

    def test_deleting_a_nameless_giver_warns_of_her_waiting_receipt(self) -> None:
        [guest] = people(self.gavel, 1)
        self.order(self.appeal, guest, amount=70)
        self.pay(invoice_path(self.gala, guest), 70)
        path = f"/accounts/{guest.number}"
        self.assert_has(self.ask("GET", path + "/unsettled")["sales"][0], waiting_receipts=1)
        self.assertIn("waits for 1 gift receipt", self.ask("DELETE", path, None, 409)["error"])

    def test_a_receipt_waits_as_open_work_until_its_giver_has_a_name(self) -> None:
        [guest] = people(self.gavel, 1)
        bill, work = invoice_path(self.gala, guest), f"/sales/{self.gala}/open_work"
        self.order(self.appeal, guest, amount=70)
        self.assertNotIn("gift_receipts", self.pay(bill, 70))
        self.ask("PUT", f"/accounts/{guest.number}/address", {"address": "1 Quay"}, 204)
        self.assert_has(self.invoice(bill), waiting_gift=70)
        [entry] = self.ask("GET", work)["open_work"]
        self.assert_has(entry, kind="unnamed_giver", count=1, amount=70)
        self.assert_has(entry["givers"][0], account=guest.number)

        # The name arrives with Ann's record, in the entry after the merge.
        self.ask("POST", f"/accounts/{self.ann.number}/merge", {"into": guest.number})
        self.assert_has(self.summary(bill), number="G1", name="Ann", address="1 Quay")
        self.assertIn("Your gift: £70.00", self.mailed(1)[0])
        self.assertEqual(self.ask("GET", work)["open_work"], [])

    def test_the_desk_lists_the_givers_with_their_addresses(self) -> None:
        self.ask("PUT", f"/accounts/{self.ann.number}/address", {"address": "1 Quay"}, 204)
        self.give(500)
        self.order(self.seat, self.ann)
        [buyer], [auditor] = people(self.gavel, 1), people(self.gavel, 1, "auditor")
        self.sold(self.gala, buyer, 30)
        [giver] = self.ask("GET", f"/sales/{self.gala}/givers")["givers"]
        self.assert_has(giver, name="Ann", address="1 Quay", email="ann@example.org", gift=540,
                        without_goods=500, certified=500, balance=100)
        for other in self.ann, auditor:
            self.ask("GET", f"/sales/{self.gala}/givers", None, 403, other.headers)
        self.ask("POST", self.anns + "/lines", {"kind": "discount", "amount": 50})
        [giver] = self.ask("GET", f"/sales/{self.gala}/givers")["givers"]
        self.assert_has(giver, gift=490, without_goods=450)


class TaxYears(ReceiptsTest):
    def move_to(self, year: int, month: int, day: int) -> None:
        self.gavel.stop()
        noon = datetime(year, month, day, 12, tzinfo=timezone.utc)
        self.gavel.one.environment |= clock_at(noon.timestamp())
        self.gavel.start()

    def test_a_gift_is_certified_in_one_year_only(self) -> None:
        year = datetime.now(timezone.utc).year + 1
        self.move_to(year, 12, 29)
        self.give(500)
        self.mailed(1)
        self.move_to(year + 1, 1, 2)
        self.order(self.seat, bidder=self.ann.name)
        self.pay(self.anns, 100)
        december, january = self.mailed(2)
        self.assertIn(f"Dec 29, {year}, Gift, Roof\n  Gift: £500.00", december)
        self.assertIn("Your gift: £40.00", january)
        self.assertNotIn("500", january.split("Your gift")[0].split("Gift receipt")[1])
        summary = self.summary()
        self.assert_has(summary, gift=540, paid=600, number=None)
        self.assertEqual([line["date"] for line in summary["lines"]],
                         [f"{year}-12-29", f"{year + 1}-01-02"])


if __name__ == "__main__":
    main()
