#!/usr/bin/env python3
"""The invoices of settled sales leave memory, and clients notice nothing."""

from __future__ import annotations

import runpy
import time
from concurrent.futures import ThreadPoolExecutor

from harness.accounts import ACCOUNTS, people, with_token
from harness.gavel_process import OPERATOR, ROOT
from harness.invoices import InvoicesTest, invoice_path
from harness.program import main
from harness.waiting import wait_for
import test_postgres
from test_conventions import metrics
from test_restore import RestoreTest

clock_at = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))["clock_at"]


class ArchiveTest(InvoicesTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment=ACCOUNTS)
        self.ann, self.bob = people(self.gavel, 2)

    def settled(self, unsold: int = 0) -> str:
        sale = self.sale(fees={})
        for buyer in self.ann, self.bob:
            self.lot = self.sold(sale, buyer, 50)
            self.issue(invoice_path(sale, buyer))
            self.pay(invoice_path(sale, buyer), 50)
        lot = {"sale_id": sale, "name": "x" * 200, "starting_bid": 1, "seller": self.bob.name}
        for _ in range(unsold // 200):
            self.ask("POST", "/auctions/bulk", {"auctions": [lot] * 200})
        self.ask("POST", f"/sales/{sale}/close")
        return sale

    def archived(self) -> float:
        return metrics(self.gavel.ports["auction_service"])["gavel_archived_ledgers"]

    def wait_days(self, days: int, archived: int) -> None:
        self.gavel.stop()
        self.clock = clock_at(time.time() + days * 86_400)
        self.gavel.one.environment |= self.clock
        self.gavel.start()
        wait_for(lambda: self.sale() and self.archived() == archived, 20, "the ledgers have left")


class Archived(ArchiveTest, RestoreTest):
    def test_a_parcel_lists_a_lot_that_came_back(self) -> None:
        sale = self.sale(fees={}, delivery=True)
        lot, bill = self.sold(sale, self.ann, 50), invoice_path(sale, self.ann)
        self.ask("PUT", f"/accounts/{self.ann.number}/address", {"address": "2 Quarry Lane"}, 204)
        self.ask("PUT", bill + "/delivery", {"method": "deliver"})
        self.ask("PUT", bill + "/delivery/postage", {"amount": 5})
        self.ask("POST", bill + "/delivery/parcels", {})
        self.correct(lot, "void_result")
        self.issue(bill)
        self.pay(bill, 5)
        self.ask("POST", f"/sales/{sale}/close")
        for _ in range(5):  # of so many ledgers, a read keeps only the caller's part
            self.settled()
        as_ann = with_token(self.gavel, self.ann).headers  # her session would expire
        before = self.ask("GET", "/me/invoices", headers=as_ann)
        self.wait_days(31, 6)
        self.assertEqual(self.ask("GET", "/me/invoices", headers=as_ann), before)

    def test_a_gift_to_an_appeal_that_stays_open_brings_the_ledger_back(self) -> None:
        sale, as_ann = self.settled(), with_token(self.gavel, self.ann).headers
        items = f"/sales/{sale}/items"
        self.ask("POST", items, {"name": "Roof", "available_after_close": True}, 201)
        self.wait_days(9, archived=1)
        self.ask("POST", items + "/1/orders", {"amount": 20}, 201, as_ann)
        self.assert_has(self.invoice(invoice_path(sale, self.ann)), total=70, balance=20)

    def test_all_reads_stay_the_same_also_after_a_restore(self) -> None:
        sales = [self.settled() for _ in range(6)]  # more than stay in memory after a read

        def everything() -> list:
            return [self.ask("GET", "/me/invoices", headers=self.ann.headers),
                    self.ask("GET", "/settlement"),
                    *(self.invoice(invoice_path(sale, self.bob)) for sale in sales),
                    self.ask("GET", f"/sales/{sales[0]}/payments"), *map(self.papers, sales)]

        before = everything()
        self.assertEqual(len(before[0]["invoices"]), 6)
        self.wait_days(9, archived=6)
        self.assertEqual(everything(), before)
        self.back_up(self.gavel)
        self.gavel = self.restored(environment={**ACCOUNTS, **self.clock})
        self.assertEqual(everything(), before)
        self.assertEqual(self.archived(), 6)

    def test_tickets_losing_bidders_and_reserves_outlast_the_archive(self) -> None:
        sale = self.sale(fees={})
        path = f"/sales/{sale}"
        self.ask("POST", path + "/items", {"name": "Seat", "price": 25, "admits": True}, 201)
        self.ask("POST", path + "/items/1/orders", {"quantity": 2, "show_name": True}, 201,
                 self.ann.headers)
        lot = self.open_lot(sale, reserve=40)
        for bidder, amount in (self.bob, 30), (self.ann, 50):
            self.ask("POST", f"/auctions/{lot}/bid", {"bidder": bidder.name, "amount": amount})
        self.ask("POST", path + "/close")
        self.pay(invoice_path(sale, self.ann), 100)

        def everything() -> dict[str, dict]:
            return {
                "paddles": self.ask("GET", path + "/paddles?accounts=1,2", headers={}),
                "reserves": self.ask("GET", f"/reserves?sale_id={sale}"),
                "warning": self.gavel.call("GET", f"/api/auctions/{lot}/reserve_warning?price=5",
                                           None, OPERATOR).json,
                **{name: self.ask("GET", f"{path}/{name}") for name in (
                    "guests", "guests?paddle=1", "items", "items/1/orders", "givers", "open_work")},
                "entry": self.ask("PATCH", path + "/guests", {"guests": [{"account": 1}]})}

        before = everything()
        self.assertEqual([guest.get("tickets") for guest in before["guests"]["guests"]], [2, None])
        self.wait_days(9, archived=1)
        for name, after in everything().items():
            with self.subTest(name):
                self.assertEqual(after, before[name])

    def test_a_provider_id_outlasts_its_ledger_and_a_restore(self) -> None:
        sale = self.settled()

        def report(of_sale, buyer, amount, name, status=200):
            self.ask("POST", invoice_path(of_sale, buyer) + "/payments",
                     {"amount": amount, "method": "card", "provider_id": name}, status)

        report(sale, self.ann, -51, "in", 409)
        report(sale, self.ann, 5, "in")
        report(sale, self.ann, -5, "out")
        self.wait_days(9, archived=1)
        self.back_up(self.gavel)
        self.gavel = self.restored(environment={**ACCOUNTS, **self.clock})
        for other in (self.sale(), self.ann, 5), (sale, self.bob, 5), (sale, self.ann, 6):
            report(*other, "in", 409)
        report(sale, self.ann, 5, "in")
        self.assert_has(self.invoice(invoice_path(sale, self.ann)), paid=50)

    def test_refunds_and_corrections_bring_back_a_ledger_that_exceeds_a_record(self) -> None:
        sale = self.settled(unsold=3_000)
        anns = invoice_path(sale, self.ann)
        self.wait_days(9, archived=1)
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(lambda _: self.pay(anns, -5), range(4)))
        self.assert_has(self.invoice(anns), paid=30, balance=20)
        paid = self.pay(anns, 20)
        self.wait_days(18, archived=1)
        self.assertEqual(self.invoice(anns), paid)
        self.correct(self.lot, "void_result")
        self.gavel.kill()
        self.gavel.start()
        self.assert_has(self.issue(invoice_path(sale, self.bob))["documents"][-1],
                        number=3, total=-50)


class Treasury(ArchiveTest, test_postgres.PostgresTest):
    def test_a_database_without_the_invoices_gets_them_from_the_archive(self) -> None:
        self.settled()
        self.wait_days(9, archived=1)
        self.gavel.stop()
        self.postgres.query("DELETE FROM gavel.ledgers", self.gavel.log_url)
        self.gavel.start()
        query = "SELECT sum(paid) FROM gavel.treasury_invoices"
        wait_for(lambda: "100.00" in str(self.postgres.query(query, self.gavel.log_url)), 10,
                 "both invoices are in the database")


if __name__ == "__main__":
    main()
