"""The part of the scenario with refunds of single lines, and numbered gift receipts."""

from __future__ import annotations

from harness.invoices import FEES

from ..exchange import request
from ..installation import ADMIN
from .sale_steps import SaleSteps


class RefundSteps(SaleSteps):
    def _old_gift(self) -> None:
        """Its gift receipt leaves for the archive with the ledger. A later refund corrects it."""
        sale = self._sale("Old appeal")
        appeal = self._item(sale, name="A well", levels=[100])
        self._with_key(sale + "/open", None, ADMIN)
        self._with_key(appeal + "/orders", {"bidder": "ann", "amount": 100})
        self._with_key(sale + "/close", None, ADMIN)
        self._with_key(sale + "/invoices/issue", {}, ADMIN)
        invoice = sale + "/invoices/ann"
        self._with_key(invoice + "/payments", {"amount": 100, "method": "cash"}, ADMIN)
        self.reads += [request("GET", path, None, ADMIN)
                       for path in (invoice + "/gift_receipt", sale + "/givers")]
        self.writes.append(request("POST", invoice + "/payments",
                                   {"amount": -40, "method": "cash", "line": 1}, ADMIN))

    def _refunds(self) -> None:
        sale = self._sale("Refunds", fees=FEES)
        self._lots_of(sale, "reduced", value=50)
        seats = self._item(sale, name="Seat", price=100, stock=5, value=60, tax_percent=7)
        appeal = self._item(sale, name="A new roof", levels=[500])
        number, giver = self._guest("Giver", 5_000)
        self._with_key(sale + "/open", None, ADMIN)
        self._with_key(self._path("reduced", "bid"), {"amount": 200}, giver)
        self._end("reduced")
        self._with_key(seats + "/orders", {"quantity": 5}, giver)
        self._with_key(appeal + "/orders", {"amount": 500, "show_name": True}, giver)

        invoice = f"{sale}/invoices/{number}"
        self._reduce_lines(invoice)
        self._do("PUT", f"/api/accounts/{number}/address", {"address": "5 Mill Lane\nBath"}, giver)
        self._with_key(invoice + "/gift_receipt/replace", {}, ADMIN)
        self._with_key(appeal + "/orders", {"amount": 50}, giver)  # it gets a further receipt
        self._pay_balance(invoice)

        self._read_papers(sale)
        self.reads += [request("GET", path, None, ADMIN) for path in (
            invoice, invoice + "/gift_receipt", sale + "/givers", sale + "/items",
            seats + "/orders", appeal + "/orders")]
        self.writes += [request("POST", invoice + "/lines",
                                {"kind": "discount", "line": 1, "quantity": count}, ADMIN)
                        for count in (4, 1)]
        self.writes.append(request("POST", invoice + "/gift_receipt/replace", {}, ADMIN))

    def _reduce_lines(self, invoice: str) -> None:
        """Line 1 has the seats, and line 2 the gift. Each refund corrects the gift receipt."""
        lot = self.lots["reduced"]
        for discount in ({"amount": 10}, {"amount": 5, "auction_id": lot, "premium": True}):
            self._with_key(invoice + "/lines", {"kind": "discount", **discount}, ADMIN)
        self._with_key(invoice + "/issue", {}, ADMIN)
        self._pay_balance(invoice)
        for refund in ({"amount": -200, "line": 1, "quantity": 2}, {"amount": -100, "line": 2},
                       {"amount": -20, "auction_id": lot}):
            self._with_key(invoice + "/payments", {"method": "cash", **refund}, ADMIN)
