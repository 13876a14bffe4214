#!/usr/bin/env python3
"""An issued document has all that an invoice needs, and keeps it."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone

from harness.accounts import ACCOUNTS, people
from harness.gavel_process import OPERATOR
from harness.invoices import InvoicesTest, invoice_path, statement_path
from harness.machines import files_with
from harness.program import main
from harness.waiting import wait_for

BANK = {"iban": "DE89370400440532013000", "bic": "COBADEFFXXX", "account_holder": "Friends e.V.",
        "payment": "Within a week."}
HOUSE = {"name": "Riverside", "address": "1 Quay", "tax_number": "GB 123", **BANK}


def amended_by(document: dict) -> list:
    return [earlier["number"] for earlier in document["amends"]]


class Documents(InvoicesTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment=ACCOUNTS)
        self.ann, self.cy = people(self.gavel, 2)
        self.gala = self.sale(time_zone="Pacific/Kiritimati")
        self.anns, self.cys = invoice_path(self.gala, self.ann), statement_path(self.gala, self.cy)
        self.lamp = self.sold(self.gala, self.ann, 100, seller=self.cy.name)

    def move(self, address: str, **more: str) -> None:
        self.ask("PUT", f"/accounts/{self.ann.number}/address", {"address": address, **more}, 204)

    def test_a_document_is_complete_and_no_later_change_reaches_it(self) -> None:
        self.ask("PUT", "/house", HOUSE)
        self.move("2 Rue Haute", tax_number="FR 9")
        self.ask("PATCH", self.anns, {"tax_exempt": True, "exemption": "Export"})
        self.ask("POST", self.anns + "/lines", {"kind": "charge", "amount": 5, "text": "A\nframe"})
        invoice = self.issue(self.anns)
        self.assert_has(invoice, warnings=[], addressee_changed=False)
        [document] = invoice["documents"]
        day = f"{datetime.fromtimestamp(document['issued_at'], timezone(timedelta(hours=14))):%F}"
        self.assert_has(document, date=day, supplied_from=day, sale_name="Gala", pay_to=BANK,
                        tax_number="FR 9", tax_exempt=True, exemption="Export", amends=[])
        self.assert_has(document["lines"][-1], text="A frame")
        self.ask("PATCH", f"/sales/{self.gala}", {"name": "Fair", "time_zone": "Pacific/Pago_Pago"})
        self.ask("PUT", "/house", {"tax_exemption": "Small business"})
        self.ask("PATCH", self.anns, {"tax_exempt": False})
        self.move("2 Rue Haute", tax_number="")
        self.gavel.restart()
        first, second = self.issue(self.anns)["documents"]
        self.assertEqual(first, document)
        self.assert_has(second, sale_name="Fair", tax_number=None, exemption="Small business")

    def test_issuing_warns_of_missing_details(self) -> None:
        self.ask("PUT", "/house", {"name": "Riverside", "address": " ", "tax_number": None,
                                   "tax_exemption": None})
        answer = self.gavel.call("POST", f"/api/sales/{self.gala}/invoices/issue", {}, OPERATOR)
        self.assertEqual(answer.headers.get("gavel-warning"),
                         "house_address is missing; house_tax_number is missing")
        self.ask("PATCH", self.anns, {"tax_exempt": True})
        self.assert_has(self.issue(self.anns),
                        warnings=["house_address", "house_tax_number", "address", "exemption"])

    def test_a_credit_note_names_the_invoice_of_its_lot(self) -> None:
        self.ask("PUT", "/house", HOUSE)
        self.issue(self.anns)
        self.sold(self.gala, self.ann, 10)
        self.issue(self.anns)
        self.correct(self.lamp, "void_result")
        self.assertEqual([amended_by(one) for one in self.issue(self.anns)["documents"]],
                         [[], [], [1]])
        self.assert_has(self.invoice(self.anns)["documents"][2], pay_to=BANK)

    def test_a_rehearsals_invoice_keeps_no_address_from_being_erased(self) -> None:
        trial = self.sale(rehearsal=True)
        self.move("7 Forgotten Lane")
        self.sold(trial, self.ann, 10)
        [document] = self.issue(invoice_path(trial, self.ann))["documents"]
        self.assert_has(document, address="7 Forgotten Lane", pay_to=None)
        self.ask("DELETE", f"/sales/{trial}", status=204)
        self.correct(self.lamp, "void_result")
        self.ask("DELETE", f"/accounts/{self.ann.number}", status=204)
        wait_for(lambda: not files_with("Forgotten", self.gavel.folder), 30, "it is erased")

    def test_a_replacement_moves_the_debt_to_another_address(self) -> None:
        self.ask("POST", self.anns + "/replace", {}, 409)
        self.issue(self.anns)
        self.pay(self.anns, 24)
        for address in ("Leds", "Leeds"):
            self.move(address)
            self.assert_has(self.invoice(self.anns), addressee_changed=True)
            invoice = self.ask("POST", self.anns + "/replace", {})["invoice"]
        self.assert_has(invoice, number=5, balance=100, needs_issue=False, addressee_changed=False)
        self.assertEqual([(one["total"], one["address"], amended_by(one))
                          for one in invoice["documents"]],
                         [(124, None, []), (-124, None, [1]), (124, "Leds", [1]),
                          (-124, "Leds", [3]), (124, "Leeds", [3])])

    def test_a_statement_with_tax_gets_a_number_of_its_own_series_at_the_payout(self) -> None:
        self.pay(self.anns, 124)
        paid = self.ask("POST", self.cys + "/payouts", {"amount": 85.6, "method": "cash"})
        [first] = paid["statement"]["documents"]
        self.assert_has(first, number="S1", hammer=100, commission=12, total=85.6,
                        taxes=[{"percent": 20, "net": 12, "tax": 2.4}])
        self.assert_has(self.issue(self.anns), number=1)
        self.ask("PATCH", self.cys, {"commission": []})
        self.gavel.restart()
        kept, second = self.ask("POST", self.cys + "/issue", {})["statement"]["documents"]
        self.assertEqual((kept, amended_by(second)), (first, ["S1"]))
        self.assert_has(second, number="S2", hammer=0, commission=-10, total=12)


if __name__ == "__main__":
    main()
