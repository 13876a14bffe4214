#!/usr/bin/env python3
"""Invoices outlast restarts, restores, the archive and their buyers' accounts."""

from __future__ import annotations

import runpy
import subprocess
import time

from harness.accounts import ACCOUNTS, cards, people, sign_in
from harness.gavel_process import ROOT
from harness.invoices import InvoicesTest, invoice_path, statement_path
from harness.machines import files_with
from harness.program import main
from harness.waiting import wait_for
import test_postgres
from test_restore import RestoreTest

HOUSE = {"name": "Riverside", "address": "1 Quay", "tax_number": "GB 123"}


class RecordsTest(InvoicesTest):
    def setUp(self) -> None:
        """Ann has an invoice, a credit note and a part payment; her consignor has a payout."""
        gavel = self.gavel = self.platform(environment=ACCOUNTS)
        self.ask("PUT", "/house", HOUSE)
        self.ann = sign_in(gavel, cards(gavel, 1)[0]["link"], "Ann First")
        self.account = f"/accounts/{self.ann.number}"
        self.ask("PUT", self.account + "/address", {"address": "2 Old Road\nLeeds"}, 204,
                 self.ann.headers)
        [self.consignor] = people(gavel, 1, "seller")
        self.gala = self.sale()
        self.anns = invoice_path(self.gala, self.ann)
        self.lamp = self.sold(self.gala, self.ann, 1250, seller=self.consignor.name)
        second = self.sold(self.gala, self.ann, 33.33)
        self.ask("POST", self.anns + "/lines", {"kind": "donation", "amount": 25})
        self.issue(self.anns)
        self.pay(self.anns, 1000)
        self.correct(second, "void_result")
        self.issue(self.anns)
        self.ask("POST", statement_path(self.gala, self.consignor) + "/payouts",
                 {"amount": 97.6, "method": "transfer", "advance": True})
        self.ask("POST", f"/sales/{self.gala}/close")


class Restarts(RecordsTest, RestoreTest):
    def addressees(self) -> list[tuple[str, str]]:
        invoice = self.invoice(self.anns)
        return [(paper["name"], paper["address"]) for paper in (*invoice["documents"], invoice)]

    def charge(self) -> dict:
        """The new document."""
        self.ask("POST", self.anns + "/lines", {"kind": "charge", "amount": 1})
        return self.issue(self.anns)["documents"][-1]

    def test_invoices_and_their_numbering_survive_a_crash_and_a_restore(self) -> None:
        before = self.papers(self.gala)
        self.gavel.kill()
        self.gavel.start()
        self.assertEqual(self.papers(self.gala), before)
        self.back_up(self.gavel)
        self.gavel = self.restored(environment=ACCOUNTS)
        self.assertEqual(self.papers(self.gala), before)
        self.assert_has(self.charge(), number=3, total=1)

    def test_a_restored_house_continues_above_the_number_of_a_lost_document(self) -> None:
        self.back_up(self.gavel)
        self.assert_has(self.charge(), number=3)
        self.gavel = self.restored(environment=ACCOUNTS)
        self.assert_has(self.ask("GET", "/invoice_numbers"), last_issued=2, next=3)
        for slip in ({}, {"last": -1}, {"last": "3"}, {"last": 3.5}, {"last": 10**12}, {"next": 4}):
            self.ask("PUT", "/invoice_numbers", slip, 400)
        for last in (3_000, 3, 3):
            self.assert_has(self.ask("PUT", "/invoice_numbers", {"last": last}), next=last + 1)
        self.gavel.restart()
        self.assert_has(self.charge(), number=4)

    def test_a_document_keeps_both_parties_after_a_change_and_after_a_deletion(self) -> None:
        first, second = ("Ann First", "2 Old Road\nLeeds"), ("Ann Second", "3 New Road")
        self.ask("PATCH", self.account, {"name": second[0]})
        self.ask("PUT", self.account + "/address", {"address": second[1]}, 204)
        self.ask("PUT", "/house", {**HOUSE, "address": "9 Hill"})
        self.charge()
        self.ask("PATCH", self.account, {"name": "Ann Uninvoiced"})
        self.ask("PUT", self.account + "/email", {"email": "ann@example.org"}, 204)
        self.assertEqual(self.addressees(), [first, first, second, ("Ann Uninvoiced", second[1])])
        documents = self.invoice(self.anns)["documents"]
        self.assertEqual([document["house"] for document in documents],
                         [HOUSE, HOUSE, {**HOUSE, "address": "9 Hill"}])
        self.ask("DELETE", self.account, {"force": True}, 204)
        for text in ("Uninvoiced", "ann@example"):
            wait_for(lambda: not files_with(text, self.gavel.folder), 30, f"no file has {text}")
        self.assertEqual(self.addressees(), [first, first, second, (None, None)])
        self.gavel.restart()
        self.assertEqual(self.invoice(self.anns)["documents"], documents)
        self.back_up(self.gavel)
        self.gavel = self.restored(environment=ACCOUNTS)
        self.assertEqual(self.invoice(self.anns)["documents"], documents)

    def test_a_postal_address_has_a_limit_and_an_owner(self) -> None:
        path = self.account + "/address"
        self.assertIn("address", self.ask("PUT", path, {"address": "x" * 501}, 400)["error"])
        self.ask("PUT", path, {"address": "x"}, 403, self.consignor.headers)
        self.ask("PUT", path, {"address": "x"}, 401, {})
        self.assert_has(self.invoice(self.anns), address="2 Old Road\nLeeds")
        self.ask("PUT", path, {"address": ""}, 204, people(self.gavel, 1, "clerk")[0].headers)
        self.assert_has(self.invoice(self.anns), address=None)


class Archive(RecordsTest):
    def test_invoices_read_the_same_and_are_paid_after_their_lots_have_left_memory(self) -> None:
        clock = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))
        before, settlement = self.papers(self.gala), self.ask("GET", "/settlement")
        self.gavel.stop()
        self.gavel.one.environment |= clock["clock_at"](time.time() + 9 * 86_400)
        self.gavel.start()
        self.sale()
        wait_for(lambda: not self.ask("GET", "/auctions?q=lamp")["auctions"], 20,
                 "the lots are archived, so a search outside their sale misses them")
        self.assertEqual(self.papers(self.gala), before)
        self.assertEqual(self.ask("GET", "/settlement"), settlement)
        self.correct(self.lamp, "award", bidder=self.ann.name, price=1350)
        self.assert_has(self.issue(self.anns)["documents"][-1], number=3, total=118)
        self.pay(self.anns, self.invoice(self.anns)["balance"])
        self.assert_has(self.invoice(self.anns), paid=1678, balance=0)


class Treasury(RecordsTest, test_postgres.PostgresTest):
    def rows(self, query: str) -> list[str]:
        return [" ".join(row) for row in self.postgres.query(query, self.gavel.log_url)]

    def test_the_views_have_the_sums_without_names_and_are_closed_to_analysts(self) -> None:
        trial = self.sale(rehearsal=True)
        self.sold(trial, self.ann, 10)
        self.issue(invoice_path(trial, self.ann))
        self.pay(self.anns, -0.5, "card")
        wait_for(lambda: self.rows("SELECT balance FROM gavel.treasury_invoices") == ["560.50"],
                 10, "the last payment is in the database")
        ann, consignor = self.ann.name, self.consignor.name
        for query, rows in (
                ("sale_id, bidder, number, total, paid FROM gavel.treasury_invoices",
                 [f"{self.gala} {ann} 1 1560.00 999.50"]),
                ("number, kind, tax, total FROM gavel.treasury_documents",
                 ["1 invoice 48.83 1601.33", "2 credit_note -1.33 -41.33"]),
                ("bidder, is_payout, amount, method FROM gavel.treasury_payments",
                 [f"{ann} f 1000.00 cash", f"{ann} f -0.50 card", f"{consignor} t 97.60 transfer"]),
                ("bidder, commission, total, balance FROM gavel.treasury_statements",
                 [f"{consignor} 127.00 1097.60 1000.00"])):
            self.assertCountEqual(self.rows("SELECT " + query), rows)
        self.assertNotRegex(str(self.rows("SELECT * FROM gavel.ledgers")), "Ann First|Old Road")
        self.rows(test_postgres.Analysts.GRANTS)
        public = str([self.rows(f"SET ROLE analyst; SELECT to_jsonb(v) FROM gavel.{view} v")
                      for view in ("auctions", "bids", "events")])
        self.assertIn("1250", public)
        self.assertNotRegex(public, r"1601\.33|paid_at|donation|commission")
        for name in ("ledgers", "treasury_invoices", "treasury_documents", "treasury_payments",
                     "treasury_statements"):
            with self.assertRaises(subprocess.CalledProcessError):
                self.rows(f"SET ROLE analyst; SELECT * FROM gavel.{name}")


if __name__ == "__main__":
    main()
