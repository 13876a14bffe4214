#!/usr/bin/env python3
"""Invoices, payments and statements are right to the cent, and private."""

from __future__ import annotations

import csv
import json
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from urllib.parse import quote

from harness.accounts import ACCOUNTS, Person, cards, people, sign_in
from harness.gavel_process import OPERATOR
from harness.invoices import FEES, InvoicesTest, invoice_path, statement_path
from harness.program import main
from harness.sse import StreamReader


class OneHouseTest(InvoicesTest):
    """The tests of a class share a server. Each has its own sale and two guests."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform(environment=ACCOUNTS)

    def setUp(self) -> None:
        self.ann, self.bob = people(self.gavel, 2)
        self.gala = self.sale()
        self.anns, self.bobs = (invoice_path(self.gala, one) for one in (self.ann, self.bob))


class Payments(OneHouseTest):
    def test_a_cheque_dates_its_gift_in_the_time_zone_of_the_sale(self) -> None:
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"name": "Ann"})
        # At any time, one of these zones has another day than UTC.
        for zone, hours in (("Pacific/Kiritimati", 14), ("Pacific/Pago_Pago", -11)):
            path = invoice_path(self.sale(time_zone=zone), self.ann)
            now = datetime.now(timezone(timedelta(hours=hours)))
            today, earlier, too_old, future = (
                str((now + timedelta(days=days)).date()) for days in (0, -9, -365, 1.1))
            self.ask("POST", path + "/lines", {"kind": "donation", "amount": 500})
            cheque = {"amount": 500, "method": "cheque"}
            for day in (future, too_old, f"{now.year}-02-30", f" {today}", f"{today}T10:00", "", 5):
                self.ask("POST", path + "/payments", {**cheque, "received_on": day}, 400)
            # The desk corrects a wrong day by reversing the payment.
            for day in (today, earlier):
                paid = self.ask("POST", path + "/payments", {**cheque, "received_on": day})
                self.assert_has(paid["invoice"]["payments"][-1], received_on=day)
                self.assert_has(paid["invoice"]["gift_receipts"][-1]["lines"][0], date=day)
                self.assert_has(self.ask("GET", path + "/gift_receipt")["gift_receipt"], date=day)
                self.pay(path, -500, "cheque")

    def test_one_request_pays_two_invoices_and_a_donation_or_nothing(self) -> None:
        for path in (self.anns, self.bobs):
            self.ask("POST", path + "/lines", {"kind": "charge", "amount": 92})
        bobs = {"bidder": self.bob.name, "amount": 92, "balance": 92}
        whole = {"amount": 100, "method": "cash", "donation": 8, "other_invoices": [bobs]}
        before, path = self.papers(self.gala), self.anns + "/payments"
        for change, status in (({"amount": 93}, 409), ({"balance": 95}, 412), ({"amount": -1}, 400),
                               ({"bidder": self.ann.name}, 409), ({"bidder": "nobody"}, 404)):
            body = {**whole, "other_invoices": [{**bobs, **change}]}
            self.assertIn("other_invoices[0]", self.ask("POST", path, body, status)["error"])
        for unfit in ({"donation": 101}, {"amount": -5}, {"provider_id": "bank-1"},
                      {"other_invoices": [bobs] * 11}):
            self.ask("POST", path, {**whole, **unfit}, 400)
        self.ask("POST", path, whole, 403, self.ann.headers)
        self.assertEqual(self.papers(self.gala), before)
        for _ in range(2):
            self.ask("POST", path, whole, 200, {**OPERATOR, "Idempotency-Key": "both"})
        self.assert_has(self.invoice(self.anns), total=100, paid=100, round_up_line=2)
        self.assert_has(self.invoice(self.bobs), total=92, paid=92, round_up_line=None)


class Sums(OneHouseTest):
    def test_a_sale_from_the_hammer_to_a_report_without_open_balances(self) -> None:
        gala, anns, bobs = self.gala, self.anns, statement_path(self.gala, self.bob)
        self.sold(gala, self.ann, 1250, seller=self.bob.name)
        second = self.sold(gala, self.ann, 33.33)
        self.ask("POST", f"/auctions/{self.open_lot(gala, seller=self.bob.name)}/close")
        self.ask("POST", anns + "/lines", {"kind": "donation", "amount": 25}, 200, self.ann.headers)
        self.assert_has(self.invoice(anns), number=None, needs_issue=True, hammer=1283.33,
                        premium=244.17, tax=48.83, total=1601.33, paid=0, balance=1601.33)
        [first] = self.issue(anns)["documents"]
        self.assertCountEqual([(line["kind"], line["amount"]) for line in first["lines"]],
                              [("hammer", 1250), ("premium", 237.5), ("hammer", 33.33),
                               ("premium", 6.67), ("donation", 25)])
        self.assert_has(self.pay(anns, 1000), needs_issue=False, paid=1000, balance=601.33)
        self.correct(second, "void_result")
        invoice = self.issue(anns)
        self.assert_has(invoice, number=first["number"], total=1560, balance=560)
        self.assertEqual(invoice["documents"][0], first)
        self.assert_has(invoice["documents"][1], kind="credit_note", number=first["number"] + 1,
                        hammer=-33.33, premium=-6.67, tax=-1.33, total=-41.33)
        statement = self.ask("GET", bobs)["statement"]
        self.assert_has(statement, hammer=1250, commission=127, tax=25.4, total=1097.6)
        self.assertEqual([(lot["sold"], lot["commission"]) for lot in statement["lots"]],
                         [(True, 127), (False, 0)])
        report = self.ask("GET", f"/sales/{gala}/report")["report"]
        self.assertCountEqual([(row["as"], row["balance"]) for row in report["open_balances"]],
                              [("buyer", 560), ("consignor", 1097.6)])
        self.pay(anns, -100)
        self.pay(anns, 660, "card")
        self.ask("POST", bobs + "/payouts", {"amount": 1097.6, "method": "transfer"})
        report = self.ask("GET", f"/sales/{gala}/report")["report"]
        self.assert_has(report, total=1560, balance=0, whole_income=389.5, cash=900,
                        open_balances=[])
        self.assertIn({"percent": 20, "net": 364.5, "tax": 72.9}, report["taxes"])
        self.assertEqual([list(row.values()) for row in report["methods"][:3]],
                         [["cash", 1000, 100, 0, 900], ["card", 660, 0, 0, 660],
                          ["transfer", 0, 0, 1097.6, -1097.6]])

    def test_yen_have_no_decimals(self) -> None:
        sale = self.sale(currency="JPY", fees={
            "premium": [{"percent": 10}], "premium_tax_percent": 10, "hammer_tax_percent": 10})
        self.sold(sale, self.ann, 1005)
        path = invoice_path(sale, self.ann)
        self.assert_has(self.invoice(path), premium=101, tax=111, total=1217)
        self.ask("POST", path + "/payments", {"amount": 0.5, "method": "cash"}, 400)

    def test_a_lot_a_buyer_and_a_consignor_can_have_their_own_terms(self) -> None:
        self.sold(self.gala, self.ann, 10, seller=self.bob.name, hammer_tax_percent=7)
        self.ask("POST", self.anns + "/lines", {"kind": "shipping", "amount": 5, "tax_percent": 20})
        invoice = self.ask("POST", self.anns + "/lines",
                           {"kind": "discount", "amount": 1, "tax_percent": 0})
        self.assert_has(invoice["invoice"], tax=2.1, total=18.1)
        self.assert_has(self.ask("DELETE", self.anns + "/lines/1")["invoice"], tax=1.1, total=12.1)
        self.assert_has(self.ask("PATCH", self.anns, {"tax_exempt": True})["invoice"],
                        tax=0, total=11)
        path = statement_path(self.gala, self.bob)
        own = self.ask("PATCH", path, {"commission": [{"percent": 100}]})["statement"]
        self.assert_has(own, has_own_commission=True, commission=12, total=-4.4)
        self.assert_has(self.ask("POST", path + "/payouts", {"amount": -4.4, "method": "cash"})
                        ["statement"], balance=0)
        self.assert_has(self.ask("PATCH", path, {"commission": None})["statement"],
                        has_own_commission=False, total=6.4, balance=10.8)

    def test_numbers_have_no_gaps_across_sales_and_a_rehearsal_takes_none(self) -> None:
        trial, later = self.sale(rehearsal=True), self.sale()
        numbers = []
        for sale in (self.gala, trial, later):
            for buyer in (self.ann, self.bob):
                self.sold(sale, buyer, 10)
            for count in (2, 0):
                self.assertEqual(self.ask("POST", f"/sales/{sale}/invoices/issue", {}),
                                 {"issued": count})
            self.assertEqual(len(self.issue(invoice_path(sale, self.ann))["documents"]), 1)
            numbers += [invoice["number"] for invoice in
                        self.ask("GET", f"/sales/{sale}/invoices?lines=0")["invoices"]]
        first = numbers[0]
        self.assertEqual(numbers, [first, first + 1, "R1", "R2", first + 2, first + 3])
        self.sold(self.gala, self.ann, 20)
        self.assert_has(self.issue(self.anns)["documents"][1], kind="invoice", number=first + 4,
                        total=24.8)
        self.ask("DELETE", f"/sales/{trial}", status=204)
        own = self.ask("GET", "/me/invoices", headers=self.ann.headers)["invoices"]
        self.assertEqual([invoice["sale_id"] for invoice in own], [later, self.gala])

    def test_a_wrong_value_is_named_and_changes_nothing(self) -> None:
        self.sold(self.gala, self.ann, 100, seller=self.bob.name)
        self.pay(self.anns, 24)
        sale, bobs = f"/sales/{self.gala}", statement_path(self.gala, self.bob)
        payments, lines = self.anns + "/payments", self.anns + "/lines"
        wrong: list[tuple[str, str, dict, int, str]] = [
            ("POST", path, {"amount": amount, **more}, 400, "amount")
            for path, more in ((payments, {"method": "cash"}), (lines, {"kind": "charge"}))
            for amount in (0, None, "many", True, 0.001, 1e12, -1e12)]
        wrong += [
            ("POST", payments, {"amount": 100.01, "method": "cash"}, 409, "amount"),
            ("POST", payments, {"amount": -24.01, "method": "cash"}, 409, "amount"),
            ("POST", payments, {"amount": 1, "method": "gold"}, 400, "method"),
            ("POST", lines, {"kind": "discount", "amount": 124.01}, 409, "amount"),
            ("POST", lines, {"kind": "discount", "amount": -1}, 400, "amount"),
            ("POST", lines, {"kind": "hammer", "amount": 1}, 400, "kind"),
            ("POST", bobs + "/payouts", {"amount": 85.61, "method": "cash"}, 409, "amount"),
            ("POST", bobs + "/payouts", {"amount": -1, "method": "cash"}, 409, "amount"),
            ("PATCH", self.anns, {"tax_exempt": 1}, 400, "tax_exempt"),
            ("PATCH", sale, {"fees": {"lot_fee": 0.001}}, 400, "lot_fee"),
            ("PATCH", sale, {"fees": {"premium": [{"below": 5, "percent": 1}]}}, 400, "premium"),
            ("PATCH", sale, {"fees": {**FEES, "premium": [{"percent": 20}]}}, 409, "premium")]
        for percent in (-1, 100.001, 0.0001, "5"):
            wrong += [
                ("POST", lines, {"kind": "charge", "amount": 1, "tax_percent": percent}, 400,
                 "tax_percent"),
                ("PATCH", sale, {"fees": {"hammer_tax_percent": percent}}, 400, "hammer_tax"),
                ("PATCH", sale, {"fees": {"premium": [{"percent": percent}]}}, 400, "percent"),
                ("PATCH", bobs, {"commission": [{"percent": percent}]}, 400, "percent")]
        before = self.papers(self.gala), self.ask("GET", sale)
        for method, path, body, status, field in wrong:
            with self.subTest(path=path, body=body):
                self.assertIn(field, self.ask(method, path, body, status)["error"])
        self.assertEqual((self.papers(self.gala), self.ask("GET", sale)), before)
        self.ask("PATCH", sale, {"fees": {**FEES, "premium": [{"percent": 15}]}})
        self.assert_has(self.invoice(self.anns), total=118, balance=94)

    def test_a_discount_lowers_the_income_and_goes_with_its_lot(self) -> None:
        lot = self.sold(self.gala, self.ann, 100)
        self.ask("POST", self.anns + "/lines", {"kind": "discount", "amount": 30, "tax_percent": 0})
        report = self.ask("GET", f"/sales/{self.gala}/report")["report"]
        self.issue(self.anns)
        self.correct(lot, "void_result")
        self.assert_has(self.invoice(self.anns), total=0, balance=0, lines=[])
        self.assert_has(self.issue(self.anns)["documents"][1], total=-94)
        self.assert_has(report, whole_income=90, income=None, net_income=None)

    def test_a_refund_can_reduce_the_price_and_its_tax(self) -> None:
        self.sold(self.gala, self.ann, 100)
        self.pay(self.anns, 124)
        refund = {"amount": -31, "method": "cash", "reduce_price": True}
        self.ask("POST", self.anns + "/payments", {**refund, "amount": 31}, 400)
        for tax, total in ((3, 93), (2, 62)):
            self.assert_has(self.ask("POST", self.anns + "/payments", refund)["invoice"],
                            tax=tax, total=total, balance=0)

    def test_a_free_name_has_one_invoice_in_any_case_and_a_link_at_any_length(self) -> None:
        self.gavel = self.platform()
        self.ask("PUT", "/house", {"payment_link": "https://example.org/" + "{reference}" * 4})
        sale, long = self.sale(), "ü" * 127
        for name in ("Özil", "özil", long):
            self.assert_answer(self.gavel.bid(self.open_lot(sale), name, 100), 200)
        self.ask("POST", f"/sales/{sale}/close")
        path = f"/sales/{sale}/invoices/"
        self.assert_has(self.pay(path + quote("öZIL"), 48), bidder="Özil", balance=200)
        [code] = self.ask("GET", path + quote(long) + "/payment_codes")["codes"]
        self.assertEqual((code["text"].count(quote(long)), code["qr"]), (4, []))


class Consignors(OneHouseTest):
    def test_both_papers_name_the_lots_that_are_open_or_unpaid(self) -> None:
        self.sold(self.gala, self.ann, 100, seller=self.bob.name)
        own = self.open_lot(self.gala, seller=self.bob.name)
        led = self.open_lot(self.gala, proxy=True)
        self.ask("POST", f"/auctions/{led}/bid", {"max_amount": 70}, 200, self.bob.headers)
        self.assert_has(self.invoice(self.bobs), consignor_balance=85.6, consigned_open_lots=1,
                        leading_lots=[{"auction_id": led, "lot_number": "3", "name": "Lamp",
                                       "price": 1.01}])
        for amount, is_unpaid in ((123, True), (1, False)):
            self.pay(self.anns, amount)
            [statement] = self.ask("GET", f"/sales/{self.gala}/statements")["statements"]
            self.assertEqual([lot["auction_id"] for lot in statement["open_lots"]], [own])
            self.assert_has(statement["lots"][0], unpaid=is_unpaid)
            self.assertEqual([code for code in statement["warnings"] if "lots" in code],
                             ["open_lots"] + ["unpaid_lots"] * is_unpaid)
        [row] = self.ask("GET", f"/sales/{self.gala}/report?lots=1")["report"]["lots"]
        self.assert_has(row, hammer=100, premium=20, commission=12, consignor=self.bob.name)

    def test_an_advance_and_a_charge_come_off_the_payout(self) -> None:
        path, cash = statement_path(self.gala, self.bob), {"amount": 50, "method": "cash"}
        self.ask("POST", path + "/payouts", cash, 409)
        self.ask("POST", path + "/payouts", {**cash, "advance": True})
        for slip in ({"kind": "discount"}, {"text": "x" * 201}, {"text": 1}):
            self.ask("POST", path + "/lines", {"amount": 10, **slip}, 400)
        self.ask("POST", path + "/lines", {"amount": 10, "tax_percent": 7, "text": "Transport"})
        self.sold(self.gala, self.ann, 100, seller=self.bob.name)
        self.assert_has(self.ask("GET", path)["statement"], charges=10, tax=3.1, balance=24.9)
        self.ask("DELETE", self.bobs + "/lines/1", None, 404)
        self.assert_has(self.ask("DELETE", path + "/lines/1")["statement"], balance=35.6)


class Desk(OneHouseTest):
    def test_of_two_clerks_who_take_the_same_payment_one_is_refused(self) -> None:
        self.sold(self.gala, self.ann, 100)
        clerks = people(self.gavel, 2, "clerk")
        for paid in (10, 20, 30):
            seen = self.gavel.call("GET", "/api" + self.anns, None, OPERATOR).headers["etag"]
            self.sold(self.gala, self.bob, 5)  # another buyer's change is no conflict

            def take(clerk: Person, seen: str = seen) -> int:
                return self.gavel.call("POST", f"/api{self.anns}/payments",
                                       {"amount": 10, "method": "cash"},
                                       {**clerk.headers, "If-Match": seen}).status

            with ThreadPoolExecutor(2) as pool:
                statuses = list(pool.map(take, clerks))
            self.assertCountEqual(statuses, [200, 412])
            invoice = self.invoice(self.anns)
            self.assertEqual((invoice["paid"], invoice["payments"][-1]["by"]),
                             (paid, clerks[statuses.index(200)].name))

    def test_a_payment_is_refused_after_a_win_that_the_clerk_has_not_seen(self) -> None:
        seen = self.gavel.call("GET", "/api" + self.anns, None, OPERATOR).headers["etag"]
        self.sold(self.gala, self.ann, 100)
        self.ask("POST", self.anns + "/payments", {"amount": 1, "method": "cash"}, 412,
                 {**OPERATOR, "If-Match": seen})

    def test_a_repeated_request_has_one_effect(self) -> None:
        self.sold(self.gala, self.ann, 100, seller=self.bob.name)
        for path, body in ((self.anns + "/lines", {"kind": "charge", "amount": 6}),
                           (self.anns + "/payments", {"amount": 130, "method": "card"}),
                           (self.anns + "/payments", {"amount": -5, "method": "card",
                                                      "reduce_price": False}),
                           (f"/sales/{self.gala}/invoices/issue", {}),
                           (statement_path(self.gala, self.bob) + "/payouts",
                            {"amount": 5, "method": "cash", "advance": True})):
            key = {**OPERATOR, "Idempotency-Key": f"{path} {body}"}
            self.assertEqual(self.ask("POST", path, body, 200, key),
                             self.ask("POST", path, body, 200, key))
        self.assert_has(self.invoice(self.anns), total=130, paid=125)

    def test_the_settlement_shows_the_invoices_and_a_mark_pays_no_lot_of_a_sale(self) -> None:
        lamp, vase = (self.sold(self.gala, self.ann, 100, lot_number=number)
                      for number in ("7", "12A"))
        self.ask("PUT", f"/accounts/{self.ann.number}/email", {"email": "ann@example.org"}, 204)
        plain = self.ask("POST", "/auctions", {"name": "Mug", "starting_bid": 1}, 201)
        plain = plain["auction"]["id"]
        self.ask("POST", f"/auctions/{plain}/bid", {"amount": 5}, 200, self.bob.headers)
        self.ask("POST", f"/auctions/{plain}/close")
        refusal = self.ask("POST", "/settlement", {"auctions": [plain, vase], "paid": True}, 400)
        self.assertIn(f"POST /api/sales/{self.gala}/invoices/<account>/payments", refusal["error"])
        self.assert_has(self.invoice(self.anns), payments=[])
        self.assert_has(self.ask("POST", "/settlement", {"auctions": [plain], "paid": True}),
                        changed=1)
        self.pay(self.anns, 124)
        self.pay(self.anns, 24)
        query = f"/settlement?sale_id={self.gala}"
        [winner] = self.ask("GET", query)["winners"]
        self.assertEqual(winner["sums"], [{"currency": "GBP", "total": 248, "owed": 100}])
        table = self.gavel.call("GET", f"/api{query}&format=csv", None, OPERATOR).body
        head, *rows = csv.reader(table.decode("utf-8-sig").splitlines())
        self.assertEqual(head, ["lot", "title", "winner", "name", "amount", "currency", "paid",
                                "collected", "lot_number", "email", "paddle", "reduction"])
        self.assertEqual([(row[0], bool(row[6]), *row[8:10]) for row in rows],
                         [(lamp, True, "7", "ann@example.org"),
                          (vase, False, "12A", "ann@example.org")])

    def test_a_mark_for_the_first_winner_is_refused_after_an_accepted_offer(self) -> None:
        lot = self.open_lot(self.gala)
        for person, amount in ((self.bob, 50), (self.ann, 100)):
            self.ask("POST", f"/auctions/{lot}/bid", {"amount": amount}, 200, person.headers)
        self.ask("POST", f"/auctions/{lot}/close")
        self.issue(self.anns)
        self.ask("POST", f"/auctions/{lot}/offer", {"bidder": self.bob.name})
        self.ask("POST", f"/auctions/{lot}/offer/accept", {}, 200, self.bob.headers)
        refused = self.gavel.call("POST", "/api/settlement",
                                  {"auctions": [lot], "collected": True, "bidder": self.ann.name},
                                  OPERATOR)
        self.assertEqual((refused.status, refused.code), (409, "other_winner"))
        self.assert_has(self.invoice(self.bobs), total=62, balance=62)
        self.assert_has(self.issue(self.anns)["documents"][1], kind="credit_note", total=-124)


class Privacy(OneHouseTest):
    def test_each_role_has_its_rights(self) -> None:
        consignor, clerk, auditor, operator = (
            people(self.gavel, 1, role)[0] for role in ("seller", "clerk", "auditor", "operator"))
        self.sold(self.gala, self.ann, 100, seller=consignor.name)
        sale, anns, own = f"/sales/{self.gala}", self.anns, statement_path(self.gala, consignor)
        desk, staff = [clerk, operator], [clerk, auditor, operator]
        payment = {"amount": 1, "method": "cash"}
        for method, path, body, allowed in (
                ("GET", sale + "/invoices", None, staff),
                ("GET", sale + "/statements", None, staff),
                ("GET", sale + "/report", None, staff),
                ("GET", anns, None, [self.ann, *staff]),
                ("GET", anns + "/payment_codes", None, [self.ann, *staff]),
                ("GET", own, None, [consignor, *staff]),
                ("POST", anns + "/lines", {"kind": "donation", "amount": 1}, [self.ann, *desk]),
                ("POST", anns + "/lines", {"kind": "discount", "amount": 1}, desk),
                ("DELETE", anns + "/lines/1", None, [clerk]),
                ("PATCH", anns, {"tax_exempt": True}, desk),
                ("POST", anns + "/payments", payment, desk),
                ("POST", anns + "/issue", {}, desk),
                ("POST", sale + "/invoices/issue", {}, desk),
                ("PATCH", own, {"commission": []}, [operator]),
                ("POST", own + "/payouts", {**payment, "advance": True}, [operator])):
            with self.subTest(method=method, path=path, body=body):
                self.ask(method, path, body, 401, {})
                for person in (self.ann, self.bob, consignor, auditor, clerk, operator):
                    if (method, person) != ("DELETE", operator):  # the clerk has removed the line
                        self.ask(method, path, body, 200 if person in allowed else 403,
                                 person.headers)
        self.ask("GET", f"{sale}/invoices/999999", None, 403, self.bob.headers)
        self.assertEqual(self.ask("GET", "/me/invoices", headers=self.bob.headers),
                         {"invoices": [], "statements": []})
        for headers in ({}, self.ann.headers, consignor.headers):
            self.assertEqual(set(self.ask("GET", sale, headers=headers)["sale"]["fees"]),
                             {"premium", "premium_tax_percent"})
        self.assertEqual(self.ask("GET", sale, headers=clerk.headers)["sale"]["fees"], FEES)
        for path in ("/api/sales", "/api" + sale):
            answer = self.gavel.call("GET", path, None, clerk.headers)
            self.assertEqual(answer.headers.get("cache-control"), "no-store")

    def test_only_a_consignor_reads_the_commission(self) -> None:
        path = statement_path(self.gala, self.bob)
        self.assert_has(self.ask("GET", path, headers=self.bob.headers)["statement"],
                        commission_tiers=[], lot_fee=0, tax_percent=0)
        self.open_lot(self.gala, seller=self.bob.name)
        self.assert_has(self.ask("GET", path, headers=self.bob.headers)["statement"], lot_fee=2)

    def test_a_guest_donates_up_to_the_limit_also_after_the_close(self) -> None:
        stranger, guest = (people(self.gavel, 1, limit=limit)[0] for limit in (0, 100))
        self.sold(self.gala, guest, 100)
        self.ask("POST", f"/sales/{self.gala}/close")
        for donor, amount, status in ((stranger, 1, 403), (guest, 1e11, 409), (guest, 100, 200),
                                      (guest, 1, 409)):
            self.ask("POST", invoice_path(self.gala, donor) + "/lines",
                     {"kind": "donation", "amount": amount}, status, donor.headers)
        self.ask("POST", invoice_path(self.gala, guest) + "/lines",
                 {"kind": "donation", "amount": 500})

    def test_a_clerk_changes_nothing_on_the_own_papers(self) -> None:
        [clerk] = people(self.gavel, 1, "clerk")
        own, won = invoice_path(self.gala, clerk), self.sold(self.gala, clerk, 100)
        consigned = self.sold(self.gala, self.ann, 10, seller=clerk.name)
        self.ask("POST", own + "/lines", {"kind": "shipping", "amount": 5})
        award = {"kind": "award", "reason": "other", "bidder": self.bob.name, "price": 500}
        before = self.papers(self.gala)
        for method, path, body in (
                ("POST", own + "/lines", {"kind": "discount", "amount": 124}),
                ("DELETE", own + "/lines/1", None), ("PATCH", own, {"tax_exempt": True}),
                ("POST", own + "/payments", {"amount": 124, "method": "cash"}),
                ("POST", own + "/issue", {}), ("POST", own + "/replace", {}),
                ("POST", statement_path(self.gala, clerk) + "/issue", {}),
                ("POST", "/settlement", {"auctions": [consigned, won], "collected": True}),
                *(("POST", f"/auctions/{lot}/corrections", award) for lot in (won, consigned))):
            answer = self.gavel.call(method, "/api" + path, body, clerk.headers)
            self.assertEqual((answer.status, answer.code), (403, "own_invoice"), path)
        self.assertEqual(self.papers(self.gala), before)
        self.assertEqual(self.ask("POST", f"/sales/{self.gala}/invoices/issue", {}, 200,
                                  clerk.headers), {"issued": 1})

    def test_no_public_answer_event_or_proof_changes_with_an_invoice(self) -> None:
        gavel = self.gavel = self.platform()  # without accounts, more is public
        sale = self.sale()
        lot = self.open_lot(sale)
        self.assert_answer(gavel.bid(lot, "Ann Lee", 100), 200)
        self.ask("POST", f"/auctions/{lot}/close")

        def public() -> list:
            paths = ("/auctions", f"/auctions/{lot}", f"/auctions/{lot}/proof", "/sales",
                     f"/sales/{sale}", "/settlement/me?bidder=Ann%20Lee")
            answers = [gavel.call("GET", "/api" + path) for path in paths]
            self.assertEqual({answer.status for answer in answers}, {200})
            return [*(answer.text for answer in answers), answers[1].headers["etag"],
                    gavel.settled_history(), gavel.notices(kinds="won,lost,corrected,offered")]

        path = f"/sales/{sale}/invoices/Ann%20Lee"
        # Only the sale's sum `raised` shows a donation.
        before = [text.replace('"total":100.00,"lots":100.00,"gifts":0.00',
                               '"total":107.00,"lots":100.00,"gifts":7.00')
                  if isinstance(text, str) else text for text in public()]
        with StreamReader(gavel.ports["gateway"], "/api/updates/stream?notices=1") as stream:
            stream.snapshot()
            self.ask("POST", path + "/lines", {"kind": "donation", "amount": 7})
            self.issue(path)
            self.pay(path, 131)
            self.ask("POST", "/settlement", {"auctions": [lot], "collected": True})
            self.assert_has(self.invoice(path), account=None, paid=131, balance=0)
            self.assertEqual(public(), before)
            self.ask("GET", path, None, 401, {})
            self.ask("GET", "/notifications?kinds=invoice_paid", None, 400, {})
            later = gavel.create()["id"]
            stream.wait(lambda _: stream.of_type("auction"), 10, "the later lot")
            self.assertEqual([event.json["id"] for event in stream.of_type("auction", "notice")],
                             [later])

    def test_buyers_and_consignors_do_not_see_each_others_names(self) -> None:
        buyer, consignor = (sign_in(self.gavel, cards(self.gavel, 1, role)[0]["link"], name)
                            for role, name in (("bidder", "Bea Buyer"), ("seller", "Con Signor")))
        lot = self.sold(self.gala, buyer, 100, seller=consignor.name)
        self.issue(invoice_path(self.gala, buyer))
        numbers = f"/accounts?numbers={buyer.number},{consignor.number}"

        def names_for(headers: dict) -> list[str]:
            paths = (numbers, "/me/invoices", "/settlement/me", f"/auctions/{lot}")
            text = json.dumps([self.ask("GET", path, headers=headers) for path in paths])
            return [name for name in ("Bea Buyer", "Con Signor") if name in text]

        self.assertEqual(names_for(dict(buyer.headers)), ["Bea Buyer"])
        self.assertEqual(names_for(dict(consignor.headers)), ["Con Signor"])
        self.assertEqual([row["name"] for row in self.ask("GET", numbers)["accounts"]],
                         ["Bea Buyer", "Con Signor"])


if __name__ == "__main__":
    main()
