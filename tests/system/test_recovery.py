#!/usr/bin/env python3
"""After a loss, the steps of the manual keep everything that a disk still has."""

from __future__ import annotations

from harness.accounts import ACCOUNTS, people
from harness.invoices import InvoicesTest, invoice_path
from harness.program import main
from test_restore import RestoreTest


class RecoveryTest(RestoreTest, InvoicesTest):
    def paid_invoice(self) -> str:
        """Its path."""
        sale, [buyer] = self.sale(), people(self.gavel, 1)
        self.sold(sale, buyer, 100)
        path = invoice_path(sale, buyer)
        self.issue(path)
        self.pay(path, 124)
        return path


class InvoiceNumbers(RecoveryTest):
    needs_log_file = False

    def test_a_restore_names_its_last_invoice_number_and_warns_of_later_ones(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        for last in ("has no invoice number", "last invoice number of this state is 1"):
            self.back_up(self.gavel)
            self.paid_invoice()
            self.assertRegex(self.command("restore", self.saved, on=self.unstarted_platform()),
                             rf"\nwarning: .*{last}\. Later .*Numbers after a restore")


if __name__ == "__main__":
    main()
