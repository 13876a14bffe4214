#!/usr/bin/env python3
"""All places that state a sum agree: the data of the pages, mails, files and webhooks."""

from __future__ import annotations

import csv
import io
import json
import re
from collections import Counter
from decimal import Decimal
from typing import Any, Iterable

from harness.accounts import Person, people
from harness.gavel_process import OPERATOR
from harness.invoices import ItemsTest, invoice_path, statement_path
from harness.machines import MachinesTest
from harness.mail_server import text_of
from harness.program import main
from harness.sse import StreamReader
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

RAISED_AS = {"hammer": "lots", "gift": "gifts", "donation": "gifts", "item": "tickets"}
CENT = Decimal("0.01")


def exact(amount: Any) -> Decimal:
    return Decimal(str(amount).replace(",", ""))


def total(rows: Iterable[dict], member: str = "amount") -> Decimal:
    return sum((exact(row[member]) for row in rows), Decimal())


def reductions(invoice: dict, line: dict) -> list[dict]:
    def names_line(named: dict) -> bool:
        if "line" in named:
            return named["line"] == line.get("id")
        kind = "premium" if named.get("premium") else "hammer"
        return (named["auction_id"], kind) == (line.get("auction_id"), line["kind"])

    return [one for one in invoice["lines"] if "reduces" in one and names_line(one["reduces"])]


def raised_on(invoice: dict) -> Counter:
    """By part. A discount on the whole bill is divided in proportion, without rounding."""
    lines = [(line["kind"], total([line, *reductions(invoice, line)]))
             for line in invoice["lines"] if line["kind"] != "discount"]
    whole = sum(amount for _, amount in lines)
    left = max(total(invoice["lines"]), 0)
    parts: Counter = Counter()
    for kind, amount in lines:
        if kind in RAISED_AS and amount:
            parts[RAISED_AS[kind]] += amount * left / whole
    return parts


class Evening(ItemsTest, MachinesTest):
    def setUp(self) -> None:
        super().setUp()
        self.random = self.seeded()
        self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Riverside"})
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        self.ask("POST", "/webhooks", {"url": self.receiver.url,
                                       "kinds": ["refund_recorded", "payment_undone"]}, 201)
        self.gala = self.sale()
        self.path = f"/sales/{self.gala}"
        self.ticket = self.item(price=100, tax_percent=19, price_includes_tax=True, admits=True)
        self.appeal = self.item(name="Roof")
        [self.consignor] = people(self.gavel, 1, "seller")

    def attempt(self, path: str, body: dict) -> None:
        """The desk's step may be refused, for example as a refund of more than was paid."""
        answer = self.gavel.call("POST", "/api" + path, body, OPERATOR)
        self.assertIn(answer.status, (200, 409), f"{path} {body}: {answer}")

    def undo(self, entry: dict) -> str:
        return f"{self.path}/payments/{entry['id']}/undo"

    def mail(self, address: str, subject: str) -> str:
        def found() -> list:
            return [mail for mail in self.server.mails_to(address) if subject in mail["Subject"]]

        return text_of(wait_for(found, 30, f"{address} has the mail {subject}")[-1])

    def mailed_invoice(self, address: str) -> str:
        """The invoice can follow the text about a purchase, in the same mail."""
        def found() -> list[str]:
            texts = [text_of(mail) for mail in self.server.mails_to(address)]
            return [text[at.start():] for text in texts
                    if (at := re.search(r"^Invoice \d+, ", text, re.MULTILINE))]

        return wait_for(found, 30, f"{address} has the invoice")[-1]

    def hooks(self, kind: str) -> list[dict]:
        bodies = {message["headers"]["webhook-id"]: json.loads(message["body"])
                  for message in list(self.receiver.messages)}
        return [body["data"] for body in bodies.values() if body["data"]["kind"] == kind]

    def buy(self, guest: Person) -> None:
        amount = self.random.randint(500, 90_000) / 100
        kind = self.random.choice(("lot", "consigned", "tickets", "gift", "shipping"))
        if kind == "tickets":
            self.order(self.ticket, guest, quantity=self.random.randint(1, 3))
        elif kind == "gift":
            self.order(self.appeal, guest, amount=amount)
        elif kind == "shipping":
            self.ask("POST", invoice_path(self.gala, guest) + "/lines",
                     {"kind": kind, "amount": 7.5, "tax_percent": 19})
        else:
            seller = {"seller": self.consignor.name} if kind == "consigned" else {}
            self.sold(self.gala, guest, amount, **seller)

    def settle(self, guest: Person) -> None:
        path = invoice_path(self.gala, guest)
        bill = self.invoice(path)
        cash = {"method": self.random.choice(("cash", "cheque")),
                "amount": self.random.randint(1, 5_000) / 100}
        step = self.random.choice(("part", "all", "round up", "discount", "refund", "undo", "undo"))
        if step == "discount":
            self.attempt(path + "/lines", {"kind": "discount", "amount": cash["amount"]})
        elif step == "refund":
            line = self.random.choice([one for one in bill["lines"] if one["kind"] != "discount"])
            named = ({"line": line["id"]} if "auction_id" not in line else
                     {"auction_id": line["auction_id"], "premium": line["kind"] == "premium"})
            self.attempt(path + "/payments", {**cash, "amount": -cash["amount"],
                                              "reduce_price": True, **named})
        elif step == "undo" and bill["payments"]:
            self.attempt(self.undo(self.random.choice(bill["payments"])), {})
        elif step == "part":
            self.attempt(path + "/payments", cash)
        elif bill["balance"] > 0:
            donation = {"donation": 5} if step == "round up" else {}
            amount = float(exact(bill["balance"]) + donation.get("donation", 0))
            self.attempt(path + "/payments", {**cash, "amount": amount, **donation})

    def check_raised(self, bills: list[dict], report: dict) -> None:
        raised = self.ask("GET", self.path)["sale"]["raised"]
        expected: Counter = sum(map(raised_on, bills), Counter())
        rounding = CENT * sum(len(bill["lines"]) for bill in bills)
        for part in ("lots", "gifts", "tickets"):
            self.assertAlmostEqual(exact(raised[part]), expected[part], msg=part, delta=rounding)
        self.assertEqual(sum(map(exact, raised.values())), 2 * exact(raised["total"]))
        self.assert_has(report["raised"], **raised, unbilled=0)
        self.assertEqual(self.ask("GET", "/sales")["sales"][0]["raised"], raised)
        self.ask("PATCH", self.path, {"show_total": True})
        public = {"total": raised["total"]}
        with StreamReader(self.gavel.ports["gateway"],
                          f"/api/updates/stream?lots=&sale_id={self.gala}") as projector:
            projector.wait(lambda events: any(
                event.type == "totals" and event.json.get("raised") == public for event in events),
                10, f"the stream has {raised}")

    def check_balances(self, bills: list[dict], report: dict) -> None:
        for member in ("total", "paid", "balance"):
            self.assertEqual(exact(report[member]), total(bills, member), member)
        unpaid = total((bill for bill in bills if bill["balance"] > 0), "balance")
        work = self.ask("GET", self.path + "/open_work")["open_work"]
        self.assertEqual(total(one for one in work if one["kind"] == "unpaid"), unpaid)
        settlement = self.ask("GET", "/settlement")
        lots = [lot for winner in settlement["winners"] for lot in winner["lots"]]
        of_winners = [bill for bill in bills if bill["balance"] > 0
                      and any(line["kind"] == "hammer" for line in bill["lines"])]
        self.assertEqual(total([*lots, *settlement.get("debts", [])], "owed"),
                         total(of_winners, "balance"))
        is_paid = {lot["auction_id"]: "paid_at" in lot.get("settlement", {}) for lot in lots}
        table = self.gavel.call("GET", "/api/settlement?format=csv", None, OPERATOR).body
        rows = list(csv.DictReader(io.StringIO(table.decode("utf-8-sig"))))
        self.assertEqual({row["lot"]: row["paid"] != "" for row in rows}, is_paid)
        self.assertEqual(total(rows), exact(report["hammer"]))
        for statement in self.ask("GET", self.path + "/statements")["statements"]:
            for lot in statement["lots"]:
                self.assertEqual(lot["unpaid"], not is_paid[lot["auction_id"]], lot)

    def check_payments(self, bills: list[dict], report: dict) -> None:
        entries = {entry["id"]: entry for bill in bills for entry in bill["payments"]}
        listed = self.ask("GET", self.path + "/payments")["payments"]
        self.assertEqual({one["id"]: one["amount"] for one in listed},
                         {id_: entry["amount"] for id_, entry in entries.items()})
        self.assertEqual(total(report["methods"], "net"), exact(report["paid"]))
        undone = {id_: entry["amount"] for id_, entry in entries.items() if entry.get("undone")}
        refunds = [one for one in entries.values() if one["amount"] < 0 and not one.get("undo")]
        wait_for(lambda: len(self.receiver.messages) >= len(undone) + len(refunds), 30, "webhooks")
        undos = self.hooks("payment_undone")
        self.assertEqual({one["payment"]["id"]: one["amount"] for one in undos}, undone)
        taken_back = total(one for one in undos if one["payment"]["kind"] == "refund")
        self.assertEqual(total(self.hooks("refund_recorded")) + taken_back,
                         total(report["methods"], "refunded"))

    def check_mails(self, guests: dict[str, Person]) -> None:
        self.ask("POST", self.path + "/invoices/issue", {})
        self.ask("POST", "/settlement/reminders", {}, 202)
        for address, guest in guests.items():
            bill = self.invoice(invoice_path(self.gala, guest))
            self.assertEqual(total(bill["documents"], "total"), exact(bill["total"]))
            texts = [self.mailed_invoice(address)] if bill["documents"] else []
            if bill["balance"] > 0:
                texts.append(self.mail(address, f"Please pay £{bill['balance']:,.2f}"))
            for text in texts:
                stated = {name: exact(sign + digits) for name, sign, digits in re.findall(
                    r"^(Total|Open balance): (-?)£([\d,.]+)$", text, re.MULTILINE)}
                self.assertEqual(stated, {"Total": exact(bill["total"]),
                                          "Open balance": exact(bill["balance"])}, text)
                self.assertEqual(text.count(" (tax "), len(bill["lines"]), text)

    def test_all_sums_agree_after_a_random_evening(self) -> None:
        guests = self.guests(self.gavel, 4)
        for guest in guests.values():
            self.order(self.ticket, guest, quantity=2)
        for _ in range(120):
            step = self.buy if self.random.random() < 0.3 else self.settle
            step(self.random.choice(list(guests.values())))
        bills = self.ask("GET", self.path + "/invoices")["invoices"]
        report = self.ask("GET", self.path + "/report")["report"]
        self.check_raised(bills, report)
        self.check_balances(bills, report)
        self.check_payments(bills, report)
        self.check_mails(guests)

    def test_a_reminder_names_the_sale_and_shows_the_gifts_beside_the_lot(self) -> None:
        ann = self.guest(self.gavel, "ann@example.org")
        self.sold(self.gala, ann, 50)
        self.order(self.appeal, ann, amount=138)
        self.ask("POST", "/settlement/reminders", {}, 202)
        self.assertRegex(self.mail("ann@example.org", "Please pay £200.00"),
                         r"(?s)Gala.*Lamp: £50\.00.*Roof: £138\.00.*Total: £200\.00")

    def test_the_undo_of_a_refund_returns_the_seats_and_corrects_the_mail(self) -> None:
        ann = self.guest(self.gavel, "ann@example.org")
        path = invoice_path(self.gala, ann)
        self.order(self.ticket, ann, quantity=2)
        [line] = self.pay(path, 200)["lines"]
        self.assert_has(line, unit_price=100, amount=168.07, amount_with_tax=200)
        refund = self.refund(path, 200, reduce_price=True, line=line["id"],
                             quantity=2)["invoice"]["payments"][-1]
        self.assertIn("no longer have a seat", self.mail("ann@example.org", "Your refund"))
        self.ask("POST", self.undo(refund), {}, 403, ann.headers)
        self.assert_has(self.ask("POST", self.undo(refund), {})["invoice"], total=200, balance=0)
        self.assertIn("You still have 2 seats", self.mail("ann@example.org", "Correction"))
        self.ask("POST", self.undo(refund), {}, 409)
        self.ask("POST", self.undo({"id": "1"}), {}, 404)

    def test_a_statement_warns_of_a_refunded_lot_and_only_an_operator_undoes_a_payout(self) -> None:
        ann = self.guest(self.gavel, "ann@example.org")
        [clerk] = people(self.gavel, 1, "clerk")
        path = invoice_path(self.gala, ann)
        lot = self.sold(self.gala, ann, 500, seller=self.consignor.name)
        self.pay(path, 620)
        consigned = statement_path(self.gala, self.consignor)
        [payout] = self.ask("POST", consigned + "/payouts",
                            {"amount": 100, "method": "cash"})["statement"]["payouts"]
        self.refund(path, 500, reduce_price=True, auction_id=lot)
        self.ask("POST", self.undo(payout), {}, 403, clerk.headers)
        statement = self.ask("POST", self.undo(payout), {})["statement"]
        self.assertIn("refunded_lots", statement["warnings"])
        self.assertEqual((statement["lots"][0]["refunded"], statement["paid"]), (True, 0))


if __name__ == "__main__":
    main()
