#!/usr/bin/env python3
"""A buyer gets the invoice by mail and pays from a phone; a program records the payment."""

from __future__ import annotations

import hmac
import itertools
import json
import re
import shutil
import subprocess
from datetime import date
from typing import Mapping

from harness.accounts import ACCOUNTS, people, sign_in, with_token
from harness.fake_stripe import fake_stripe
from harness.gala import GalaTest
from harness.gavel_process import OPERATOR, ROOT, clean_environment, die_with_the_test, free_port
from harness.health import wait_verdict
from harness.http_client import HOST, call
from harness.invoices import InvoicesTest, ItemsTest, invoice_path, statement_path
from harness.machines import MachinesTest
from harness.mail_server import link_in, text_of
from harness.openapi import Description
from harness.program import main
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

IBAN = "DE89370400440532013000"
LINK = "https://pay.example.org/{amount}?c={cents}&u={currency}&r={reference}"


class Mails(InvoicesTest, MachinesTest):
    def mail(self, address: str, subject: str) -> str:
        return text_of(wait_for(lambda: [mail for mail in self.server.mails_to(address)
                                         if mail["Subject"] == subject], 40, subject)[0])

    def test_documents_are_mailed_in_the_buyers_language_and_reminders_have_the_balance(self):
        gavel = self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Riverside"})
        ann = self.guest(gavel, "ann@example.org")
        bob = self.guest(gavel, "bob@example.org", language="de")
        trial, gala = self.sale(rehearsal=True), self.sale()
        self.sold(trial, ann, 5)
        self.issue(invoice_path(trial, ann))
        self.ask("DELETE", f"/sales/{trial}", status=204)
        self.sold(gala, ann, 100)
        vase = self.sold(gala, bob, 50, name="Vase")
        self.pay(invoice_path(gala, ann), 24)
        self.ask("POST", f"/sales/{gala}/invoices/issue", {})
        self.assertIn("Lot 1, Lamp: £100.00 (tax 0 %)\nPremium on lot 1: £20.00 (tax 20 %)\n"
                      "Tax 0 % on £100.00: £0.00\nTax 20 % on £20.00: £4.00\n"
                      "Total: £124.00\n\nPaid in this sale: £24.00\n"
                      f"Open balance: £100.00\nReference: {gala}-{ann.number}\n",
                      self.mail("ann@example.org", "Invoice 1 from Riverside"))
        self.assertIn("Summe: 62,00\u00a0£",
                      self.mail("bob@example.org", "Rechnung 2 von Riverside"))
        self.correct(vase, "void_result")
        self.issue(invoice_path(gala, bob))
        self.assertIn("Summe: -62,00\u00a0£",
                      self.mail("bob@example.org", "Rechnungskorrektur 3 von Riverside"))
        self.assert_has(self.ask("POST", "/settlement/reminders", {}, 202), reminded=1)
        self.mail("ann@example.org", "Please pay £100.00")
        [invoice] = [mail for mail in self.server.mails_to("ann@example.org")
                     if mail["Subject"].startswith("Invoice")]
        self.assertEqual(sign_in(gavel, link_in(invoice)).number, ann.number)

    def test_a_guest_gets_the_sign_in_link_and_the_invoice_in_their_language(self) -> None:
        # The subject of the sign-in mail, that of the invoice, and a line of the invoice.
        expected = {
            "es-ES": ("Inicie sesión en Hill", "Factura 1 de Hill",
                      "Comisión del comprador, lote 1: 20,00\u00a0GBP"),
            "fr-FR": ("Connexion à Hill", "Facture 2 de Hill",
                      "Frais acheteur, lot 2\u00a0: 20,00\u00a0£GB"),
            "it-IT": ("Accesso a Hill", "Fattura 3 da Hill",
                      "Diritti d\u2019asta, lotto 3: 20,00\u00a0£"),
            "nl-NL": ("Inloggen bij Hill", "Factuur 4 van Hill", "Opgeld, kavel 4: £\u00a020,00"),
        }
        gavel = self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Hill"})
        sale = self.sale()
        for tag, (sign_in_subject, subject, line) in expected.items():
            with self.subTest(tag):
                address = f"{tag.lower()}@example.org"
                guest = self.guest(gavel, address, language=tag)
                self.assertEqual(self.server.mail_to(address)["Subject"], sign_in_subject)
                self.sold(sale, guest, 100)
                self.issue(invoice_path(sale, guest))
                self.assertIn(line, self.mail(address, subject))

    def test_each_document_is_mailed_whole_after_the_mail_server_was_away(self) -> None:
        gavel = self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Riverside", "address": "1 Quay", "tax_number": "GB 1",
                                   "iban": IBAN, "time_zone": "Pacific/Pago_Pago"})
        ann = self.guest(gavel, "ann@example.org")
        path = invoice_path(self.sale(time_zone="Pacific/Kiritimati"), ann)  # 25 hours ahead
        self.server.set_rules(quota=0)
        for text in ("Frame", "Storage"):
            self.ask("POST", path + "/lines", {"kind": "charge", "amount": 5, "text": text})
            self.issue(path)
        self.ask("PUT", f"/accounts/{ann.number}/address",
                 {"address": "2 Old Road", "tax_number": "FR 2"}, 204)
        documents = self.ask("POST", path + "/replace", {})["invoice"]["documents"]
        wait_for(lambda: self.ask("GET", "/outbox")["waiting"] == 4, 10, "four mails wait")
        self.server.set_rules()
        self.ask("POST", "/outbox/retry", {})
        day = f"{date.fromisoformat(documents[0]['date']):%b %-d, %Y}"
        for title, parts in {
                "Invoice 1": [f"Gala, {day}\nDate of supply: {day}", "Charge, Frame: £5.00"],
                "Invoice 2": ["Storage", "Riverside\n1 Quay\nTax number: GB 1", f"IBAN: {IBAN}"],
                "Credit note 3": [f"Cancels: Invoice 1 of {day}", "Total: -£10.00"],
                "Invoice 4": ["Replaces: Invoice 2", "2 Old Road\nTax number: FR 2"]}.items():
            for part in parts:
                self.assertIn(part, self.mail("ann@example.org", f"{title} from Riverside"))

    def test_wins_are_summed_with_their_fees_and_a_donor_is_reminded(self) -> None:
        gavel = self.gavel = self.machine()
        ann, bob = (self.guest(gavel, f"{name}@example.org") for name in ("ann", "bob"))
        gala = self.sale()
        for lot in [self.open_lot(gala) for _ in range(3)][:2]:
            self.ask("POST", f"/auctions/{lot}/bid", {"bidder": ann.name, "amount": 33.33})
        self.correct(self.sold(gala, bob, 5), "void_result")
        self.ask("POST", f"/sales/{gala}/close")
        self.ask("POST", invoice_path(gala, bob) + "/lines", {"kind": "donation", "amount": 25})
        self.assertEqual(self.ask("POST", "/settlement/reminders", {}, 202), {"reminded": 2})
        self.assertIn('Your bill for "Gala"', self.mail("bob@example.org", "Please pay £25.00"))
        self.assertIn("In all: £82.67", self.mail("ann@example.org", "Won: 2 lots"))

    def test_a_request_for_reminders_is_refused_if_its_body_is_unreadable(self) -> None:
        self.gavel = self.machine()
        for body in ("no JSON", "[7]", '{"accounts": ' + "[" * 100 + "]" * 100 + "}"):
            self.ask("POST", "/settlement/reminders", body, 400)
        self.assertEqual(self.ask("POST", "/settlement/reminders", None, 202), {"reminded": 0})


class CashBoxes(GalaTest):
    def payments(self, query: str = "") -> list[tuple]:
        rows = self.ask("GET", f"/sales/{self.gala}/payments?{query}")["payments"]
        return [(row["kind"], row["amount"], row["bidder"]) for row in rows]

    def clerks(self) -> list[dict]:
        return self.ask("GET", f"/sales/{self.gala}/report")["report"]["clerks"]

    def test_each_clerks_payments_add_up_to_her_sum_in_the_report(self) -> None:
        self.sold(self.gala, self.ann, 100, seller=self.cy.name)
        self.sold(self.gala, self.bob, 30)
        for buyer, amount, method in ((self.ann, 100, "cash"), (self.ann, -100, "cash"),
                                      (self.ann, 100, "card"), (self.bob, 20, "cash")):
            self.ask("POST", invoice_path(self.gala, buyer) + "/payments",
                     {"amount": amount, "method": method, "reduce_price": False}, 200,
                     self.clerk.headers)
        self.pay(invoice_path(self.gala, self.bob), 10)
        self.ask("POST", statement_path(self.gala, self.cy) + "/payouts",
                 {"amount": 25, "method": "cash"})
        of_house, of_clerk, by_card = self.clerks()
        self.assert_has(of_house, method="cash", by="#0", received=10, paid_out=25, net=-15)
        self.assert_has(of_clerk, by=self.clerk.name, count=3, received=120, refunded=100, net=20)
        self.assert_has(by_card, method="card", channel="terminal", net=100)
        self.assertEqual(self.payments("by=0"), [("payment", 10, "#2"), ("payout", -25, "#3")])
        self.assertEqual(self.payments("channel=terminal"), [("payment", 100, "#1")])
        self.assertEqual(self.payments("by=none"), [])

        self.ask("POST", "/accounts/2/merge", {"into": 1})
        self.ask("DELETE", f"/accounts/{self.clerk.number}", status=204)
        self.assertEqual(self.payments(f"method=cash&by={self.clerk.number}"),
                         [("payment", 100, "#1"), ("refund", -100, "#1"), ("payment", 20, "#1")])
        self.assertEqual(self.clerks()[1], {**of_clerk, "by_name": None})

    def test_an_undo_is_no_refund_and_lowers_the_sum_of_its_entry(self) -> None:
        self.sold(self.gala, self.ann, 100, seller=self.cy.name)
        for paper, entries, option in (
                (invoice_path(self.gala, self.ann), "/payments", {}),
                (statement_path(self.gala, self.cy), "/payouts", {"advance": True})):
            self.ask("POST", paper + entries, {"amount": 100, "method": "cash", **option})
            by_amount = {"amount": -100, "method": "cash", "undo": True}
            self.assertIn("undo", self.ask("POST", paper + entries, by_amount, 400)["error"])
            self.undo_last(paper)
            self.undo_last(paper, 409)
        rows = self.ask("GET", f"/sales/{self.gala}/payments")["payments"]
        self.assertEqual([(row["kind"], "undone" in row, "undo" in row) for row in rows],
                         [("payment", True, False), ("payment", False, True),
                          ("payout", True, False), ("payout", False, True)])
        self.assert_has(self.clerks()[0], count=4, received=0, refunded=0, paid_out=0)

    def test_an_undo_corrects_the_cash_box_of_the_clerk_who_made_the_entry(self) -> None:
        self.sold(self.gala, self.ann, 100)
        path = invoice_path(self.gala, self.ann) + "/payments"
        self.ask("POST", path, {"amount": 25, "method": "cash"})
        self.ask("POST", path, {"amount": 25, "method": "cash"}, 200, self.clerk.headers)
        self.undo_last(invoice_path(self.gala, self.ann))
        self.assertEqual([(row["by"], row["net"]) for row in self.clerks()],
                         [("#0", 25), (self.clerk.name, 0)])

    def test_the_list_is_for_the_staff_and_names_a_wrong_filter(self) -> None:
        path = f"/sales/{self.gala}/payments"
        self.ask("GET", path, None, 403, self.ann.headers)
        for name in "method", "channel", "by":
            self.assertIn(name, self.ask("GET", f"{path}?{name}=x", None, 400)["error"])


class FromPage(InvoicesTest):
    """A page sends its cookie, an Origin and a key. These are the requests of a checkout that
    records a donation or a second bill apart from the payment, as that of release 0.7 does."""

    def setUp(self) -> None:
        self.gavel = self.platform()
        self.ann, self.bob = people(self.gavel, 2)
        [self.clerk] = people(self.gavel, 1, "clerk")
        self.gala = self.sale(fees={})
        self.sold(self.gala, self.ann, 92, seller=self.bob.name)
        self.anns = invoice_path(self.gala, self.ann)
        self.keys = itertools.count()

    def tag(self, paper: str) -> str:
        return self.gavel.call("GET", "/api" + paper, None, self.clerk.headers).headers["etag"]

    def send(self, path: str, body: dict, tag: str | None = None, service: str = "frontend",
             credential: Mapping[str, str] | None = None) -> tuple[int, str | None]:
        headers = {**(credential or self.clerk.headers), **({"If-Match": tag} if tag else {}),
                   "Origin": f"http://{HOST}:{self.gavel.ports[service]}",
                   "Idempotency-Key": f"key-{next(self.keys)}"}
        answer = self.gavel.call("POST", "/api" + path, body, headers, service=service)
        return answer.status, answer.headers.get("gavel-error")

    def test_two_desks_cannot_take_the_same_rounded_payment(self) -> None:
        donation, payment = {"kind": "donation", "amount": 8}, {"amount": 100, "method": "cash"}
        seen = self.tag(self.anns)
        self.assertEqual(self.send(self.anns + "/lines", donation, seen), (200, None))
        self.assertEqual(self.send(self.anns + "/lines", donation, seen), (412, "changed"))
        self.assertEqual(self.send(self.anns + "/payments", payment, self.tag(self.anns)),
                         (200, None))
        self.sold(self.gala, self.ann, 150)  # now the balance alone would admit the payment again
        for service in "frontend", "gateway":
            self.assertEqual(self.send(self.anns + "/payments", payment, service=service),
                             (428, "needs_if_match"))
        self.assert_has(self.invoice(self.anns), total=250, paid=100)

    def test_each_part_of_a_payment_for_two_bills_needs_the_state_that_was_seen(self) -> None:
        self.sold(self.gala, self.bob, 50)
        for paper, amount in ((invoice_path(self.gala, self.bob), 50), (self.anns, 92)):
            seen, payment = self.tag(paper), {"amount": amount, "method": "cash"}
            self.assertEqual(self.send(paper + "/payments", payment, seen), (200, None))
            self.ask("POST", paper + "/lines", {"kind": "charge", "amount": 100})
            self.assertEqual(self.send(paper + "/payments", payment, seen), (412, "changed"))
            self.assert_has(self.invoice(paper), paid=amount)

    def test_refunds_and_payouts_need_it_too_but_a_program_does_not(self) -> None:
        [operator] = people(self.gavel, 1, "operator")
        cash = {"amount": 5, "method": "cash"}
        for path, body in ((self.anns + "/payments", {**cash, "amount": -5}),
                           (self.anns + "/refunds", {"amount": 5}),
                           (statement_path(self.gala, self.bob) + "/payouts", cash)):
            self.assertEqual(self.send(path, body, credential=operator.headers),
                             (428, "needs_if_match"))
        self.ask("POST", self.anns + "/payments", cash, 200, self.clerk.headers)
        token = with_token(self.gavel, operator).headers
        self.assertEqual(self.send(self.anns + "/payments", cash, credential=token), (200, None))


class Parties(ItemsTest):
    def setUp(self) -> None:
        self.gavel = self.platform()
        self.ann, self.bob = people(self.gavel, 2)
        self.gala = self.sale(fees={})
        self.appeal = self.item()

    def test_each_reference_leads_to_its_own_invoice_although_names_are_numbers(self) -> None:
        bills = f"/sales/{self.gala}/invoices"
        keys = {"#1": "1", "1": "name:1", "name:1": "name:name:1", "77": "77", "name:x": "name:x"}
        for bidder in keys:
            self.order(self.appeal, bidder=bidder, amount=10)
        for bidder, key in keys.items():
            self.assert_has(self.pay(f"{bills}/{key.upper()}", 4), bidder=bidder, paid=4,
                            reference=f"{self.gala}-{key}")
        self.ask("POST", bills + "/name:77/payments",
                 {"amount": 6, "method": "cash", "other_invoices": [{"bidder": "1", "amount": 6}]})
        self.assertEqual([self.invoice(f"{bills}/{key}")["balance"] for key in keys.values()],
                         [6, 0, 6, 0, 6])
        self.ask("GET", bills + "/name:2", None, 404)
        self.ask("GET", bills + "/name:1", None, 403, self.ann.headers)

    def test_the_number_of_a_merged_account_leads_to_the_gift_receipt(self) -> None:
        former = invoice_path(self.gala, self.bob)
        self.order(self.appeal, bidder=self.bob.name, amount=10)
        self.pay(former, 10)
        self.ask("POST", f"/accounts/{self.bob.number}/merge", {"into": self.ann.number})
        receipt = self.ask("GET", former + "/gift_receipt", headers=self.ann.headers)
        self.assert_has(receipt["gift_receipt"], account=self.ann.number, gift=10)


class Providers(InvoicesTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment={**ACCOUNTS, "WEBHOOK_ALLOW_PRIVATE": "1"})
        [self.ann] = people(self.gavel, 1)
        self.gala = self.sale(currency="EUR")
        self.anns = invoice_path(self.gala, self.ann)
        self.lamp = self.sold(self.gala, self.ann, 100)

    def codes(self, path: str) -> dict[str, str]:
        codes = self.ask("GET", path + "/payment_codes", headers=self.ann.headers)["codes"]
        for code in codes:
            self.assertEqual(code["qr"][0][:8], "11111110", "a QR code begins with its finder")
        return {code["kind"]: code["text"] for code in codes}

    def receiver(self, **fields: list[str]) -> Receiver:
        receiver = Receiver()
        self.addCleanup(receiver.close)
        self.ask("POST", "/webhooks", {"url": receiver.url, **fields}, 201)
        return receiver

    def test_the_link_and_the_transfer_code_have_the_balance_and_the_reference(self) -> None:
        self.assertEqual(self.codes(self.anns), {})
        for field, wrong in (("iban", IBAN[:-1] + "1"), ("payment_link", "javascript:pay()")):
            self.assertIn(field, self.ask("PUT", "/house", {field: wrong}, 400)["error"])
        self.ask("PUT", "/house", {"name": "Haus Müller", "iban": IBAN, "payment_link": LINK})
        reference = self.pay(self.anns, 123.5)["reference"]
        self.assertEqual(self.codes(self.anns), {
            "link": f"https://pay.example.org/0.50?c=50&u=EUR&r={reference}",
            "epc": f"BCD\n002\n1\nSCT\n\nHaus Müller\n{IBAN}\nEUR0.50\n\n\n{reference}"})
        self.pay(self.anns, 0.5)
        self.assertEqual(self.codes(self.anns), {})
        yen, trial = self.sale(currency="JPY"), self.sale(currency="EUR", rehearsal=True)
        for sale in (yen, trial):
            self.sold(sale, self.ann, 100)
        self.assertEqual(self.codes(invoice_path(trial, self.ann)), {})
        self.assertEqual(self.codes(invoice_path(yen, self.ann)), {
            "link": f"https://pay.example.org/124?c=124&u=JPY&r={yen}-{self.ann.number}"})

    def test_a_transfer_code_needs_a_sepa_account_and_outside_the_eea_its_bic(self) -> None:
        def lines(**house: str) -> list[str]:
            self.ask("PUT", "/house", {"name": "Riverside", "iban": None, "bic": None, **house})
            return self.codes(self.anns).get("epc", "").split("\n")[4:7]

        for iban, bic in (("CH9300762011623852957", "UBSWCHZH80A"),
                          ("GB82WEST12345698765432", "NWBKGB2L")):
            self.assertEqual(lines(iban=iban), [])
            self.assertEqual(lines(iban=iban, bic=bic), [bic, "Riverside", iban])
        self.assertEqual(lines(iban="TR330006100519786457841326", bic="TGBATRIS"), [])
        self.assertEqual(lines(iban=IBAN, account_holder="Ü" * 80), ["", "Ü" * 70, IBAN])
        short = f"DE{98 - int(IBAN[4:-1] + '131400') % 97:02}{IBAN[4:-1]}"
        for field, wrong in (("iban", short), ("bic", "NWBKGB2"), ("bic", "NWBK\nB2L")):
            self.assertIn(field, self.ask("PUT", "/house", {field: wrong}, 400)["error"])

    def test_only_webhooks_that_request_them_get_issued_and_paid_invoices(self) -> None:
        others, receiver = self.receiver(), self.receiver(kinds=["invoice_issued", "invoice_paid"])
        self.issue(self.anns)
        self.pay(self.anns, 24)
        self.pay(self.anns, 100)
        self.correct(self.lamp, "void_result")
        self.issue(self.anns)
        wait_for(lambda: len(receiver.messages) >= 3, 10, "three messages")
        messages = sorted((json.loads(message["body"]) for message in receiver.messages),
                          key=lambda message: message["position"])
        self.assertEqual([(one["type"], one["data"]["number"], one["data"]["amount"])
                          for one in messages], [("invoice.issued", 1, 124),
                                                 ("invoice.paid", 1, 124),
                                                 ("invoice.issued", 2, -124)])
        self.assert_has(messages[0]["data"], sale_id=self.gala, recipient=self.ann.name)
        self.sold(self.gala, self.ann, 5)
        wait_for(lambda: ("auction.won", self.ann.name) in others.events(), 10, "the later win")
        self.assertNotIn("invoice", str(others.events()))

    def test_only_webhooks_that_request_them_get_refunds_and_gift_receipts(self) -> None:
        others = self.receiver()
        receiver = self.receiver(kinds=["refund_recorded", "refund_reversed", "gift_receipt"])
        trial = self.sale(rehearsal=True)
        self.sold(trial, self.ann, 5)
        for amount in (5, -5):
            self.pay(invoice_path(trial, self.ann), amount)
        for amount in (124, -124):
            self.pay(self.anns, amount)
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"name": "Ann"})  # for her receipt
        self.ask("POST", self.anns + "/lines", {"kind": "donation", "amount": 50})
        self.issue(self.anns)
        self.pay(self.anns, 174)
        for amount, name in ((-174, "bank-7"), (-174, "bank-7"), (174, "bank-7:reversed")):
            self.ask("POST", self.anns + "/payments",
                     {"amount": amount, "method": "transfer", "provider_id": name})
        wait_for(lambda: len(receiver.messages) >= 6, 10, "six messages")
        messages = sorted((json.loads(message["body"]) for message in receiver.messages),
                          key=lambda message: (message["position"], message["type"]))
        self.assertEqual(
            [(one["type"], one["data"]["amount"], one["data"]["number"],
              one["data"].get("provider_id", "absent")) for one in messages],
            [("refund.recorded", 124, None, None), ("gift.receipt", 50, 1, "absent"),
             ("gift.receipt", 0, 2, "absent"), ("refund.recorded", 174, 1, "bank-7"),
             ("gift.receipt", 50, 3, "absent"), ("refund.reversed", 174, 1, "bank-7")])
        document = Description(self.gavel)
        for message in messages:
            document.validate({"$ref": "#/components/schemas/InvoiceMessage"}, message)
        self.sold(self.gala, self.ann, 5)
        wait_for(lambda: len(others.messages) >= 2, 10, "the later wins")
        self.assertEqual({name for name, _ in others.events()}, {"auction.won"})

    def test_an_unknown_placeholder_is_refused(self) -> None:
        self.ask("PUT", "/house", {"payment_link": LINK})
        refusal = self.ask("PUT", "/house", {"payment_link": LINK + "&s={summ}"}, 400)
        self.assertIn("{summ}", refusal["error"])
        self.assertEqual(self.ask("GET", "/house")["payment_link"], LINK)

    def test_an_invoice_is_paid_whenever_its_positive_balance_ends(self) -> None:
        receiver = self.receiver(kinds=["invoice_paid"])
        self.ask("POST", self.anns + "/payments", {"amount": 130, "method": "cash"}, 409)
        for amount in (130, 10):
            self.ask("POST", self.anns + "/payments",
                     {"amount": amount, "method": "cash", "credit": True})
        self.assert_has(self.ask("GET", "/credits")["credits"][0], balance=-16)
        self.ask("POST", self.anns + "/lines", {"kind": "charge", "amount": 50})
        self.pay(self.anns, 1)
        self.ask("POST", self.anns + "/lines", {"kind": "discount", "amount": 33})
        vase = self.sold(self.gala, self.ann, 100)
        self.pay(self.anns, 1)
        self.correct(vase, "void_result")
        wait_for(lambda: len(receiver.messages) >= 3, 10, "three messages")
        self.assertEqual(sorted(json.loads(one["body"])["data"]["amount"]
                                for one in receiver.messages), [130, 141, 142])

    def start_example(self) -> int:
        """The program of the manual, with the secret "s". Returns its port."""
        node = shutil.which("node")
        if node is None:
            self.skipTest("the package nodejs is not installed")
        page = (ROOT / "docs/api/invoices.md").read_text()
        source = re.findall(r"# Connecting a payment provider\n.*?```js\n(.*?)```", page, re.S)[0]
        clerk = with_token(self.gavel, people(self.gavel, 1, "clerk")[0])
        port = free_port()
        program = subprocess.Popen(
            [node, "--input-type=module", "--eval", source], preexec_fn=die_with_the_test, env={
                **clean_environment(), "GAVEL_URL": self.gavel.environment["GATEWAY_URL"],
                "GAVEL_TOKEN": clerk.headers["Authorization"].split()[1],
                "PROVIDER_SECRET": "s", "PORT": str(port)})
        self.addCleanup(program.wait)
        self.addCleanup(program.kill)
        return port

    def test_the_example_of_the_manual_records_each_confirmation_once(self) -> None:
        port, reference = self.start_example(), self.invoice(self.anns)["reference"]

        def confirm(number: int, amount: float, secret: bytes = b"s", currency="eur"):
            body = json.dumps({"id": number, "reference": reference, "amount": amount,
                               "currency": currency}).encode()
            signature = {"X-Signature": hmac.new(secret, body, "sha256").hexdigest()}
            try:
                return call(port, "POST", "/", body, signature).status
            except ConnectionRefusedError:
                return None

        self.assertEqual(wait_for(lambda: confirm(1, 24, b"wrong"), 20, "it listens"), 401)
        self.assertEqual([confirm(1, 24), confirm(1, 24), confirm(2, 100, currency="HUF"),
                          confirm(2, 101), confirm(2, 100)], [200, 200, 409, 200, 409])
        self.assertEqual([(payment["amount"], payment["method"]) for payment in
                          self.invoice(self.anns)["payments"]], [(24, "card"), (101, "card")])


class Cards(InvoicesTest):
    def test_a_wrong_key_raises_the_metric_without_a_guest(self) -> None:
        stripe = self.enterContext(fake_stripe())
        gavel = self.platform(environment={**stripe, "STRIPE_SECRET_KEY": "sk_test_expired"})

        def metrics() -> str:
            return gavel.call("GET", "/metrics", headers=OPERATOR, service="auction_service").text

        wait_for(lambda: re.search(r"gavel_cards_failing\S* 1\n", metrics()), 10, "the metric")
        wait_verdict(gavel, "degraded", "cards_failing")


if __name__ == "__main__":
    main()
