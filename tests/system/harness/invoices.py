"""Sales with fees and sold lots, and their invoices."""

from __future__ import annotations

from typing import Any, Mapping

from .accounts import Person
from .gavel_process import OPERATOR, Platform
from .system_test import SystemTest

FEES = {"premium": [{"below": 1000, "percent": 20}, {"percent": 15}], "premium_tax_percent": 20,
        "commission": [{"percent": 10}], "lot_fee": 2, "commission_tax_percent": 20}


def invoice_path(sale: str, buyer: Person) -> str:
    return f"/sales/{sale}/invoices/{buyer.number}"


def statement_path(sale: str, consignor: Person) -> str:
    return f"/sales/{sale}/statements/{consignor.number}"


class InvoicesTest(SystemTest):
    """Paths are those after /api. The operator acts unless there are other headers."""

    gavel: Platform

    def ask(self, method: str, path: str, body: Any = None, status: int = 200,
            headers: Mapping[str, str] = OPERATOR) -> Any:
        answer = self.gavel.call(method, "/api" + path, body, headers)
        self.assertEqual(answer.status, status, f"{method} {path} {body}: {answer}")
        return answer.json if answer.body else None

    def assert_has(self, found: Mapping[str, Any], **expected: Any) -> None:
        self.assertEqual({name: found.get(name) for name in expected}, expected)

    def sale(self, **fields: Any) -> str:
        """An open sale in GBP, with FEES."""
        body = {"name": "Gala", "currency": "GBP", "fees": FEES, **fields}
        sale = self.ask("POST", "/sales", body, 201)["sale"]["id"]
        self.ask("POST", f"/sales/{sale}/open")
        return sale

    def open_lot(self, sale: str, **fields: Any) -> str:
        body = {"sale_id": sale, "name": "Lamp", "starting_bid": 1, **fields}
        return self.ask("POST", "/auctions", body, 201)["auction"]["id"]

    def sold(self, sale: str, buyer: Person, price: float, **fields: Any) -> str:
        lot = self.open_lot(sale, **fields)
        self.ask("POST", f"/auctions/{lot}/bid", {"bidder": buyer.name, "amount": price})
        self.ask("POST", f"/auctions/{lot}/close")
        return lot

    def correct(self, lot: str, kind: str, **fields: Any) -> None:
        self.ask("POST", f"/auctions/{lot}/corrections",
                 {"kind": kind, "reason": "other", **fields})

    def invoice(self, path: str) -> dict:
        return self.ask("GET", path)["invoice"]

    def issue(self, path: str) -> dict:
        return self.ask("POST", path + "/issue", {})["invoice"]

    def pay(self, path: str, amount: float, method: str = "cash") -> dict:
        """A negative amount is a refund that the buyer owes again."""
        decision = {"reduce_price": False} if amount < 0 else {}
        body = {"amount": amount, "method": method, **decision}
        return self.ask("POST", path + "/payments", body)["invoice"]

    def undo_last(self, path: str, status: int = 200) -> dict:
        """Undoes the newest entry of an invoice or statement."""
        answer = self.ask("GET", path)
        entries = answer["invoice"]["payments"] if "invoice" in answer else \
            answer["statement"]["payouts"]
        sale = path.rsplit("/", 2)[0]
        return self.ask("POST", f"{sale}/payments/{entries[-1]['id']}/undo", {}, status)

    def papers(self, sale: str) -> list[dict]:
        """All invoices, all statements, and the report."""
        return [self.ask("GET", f"/sales/{sale}/{name}")
                for name in ("invoices", "statements", "report")]


class ItemsTest(InvoicesTest):
    """`gala` is the id of the sale that gets the items."""

    gala: str

    def item(self, **fields: Any) -> str:
        """Its path."""
        path = f"/sales/{self.gala}/items"
        return path + "/" + self.ask("POST", path, {"name": "Seat", **fields}, 201)["item"]["id"]

    def order(self, item: str, buyer: Person | None = None, status: int = 201,
              **body: Any) -> dict:
        return self.ask("POST", item + "/orders", body, status,
                        buyer.headers if buyer else OPERATOR)

    def refund(self, path: str, amount: float, status: int = 200, **fields: Any) -> dict:
        return self.ask("POST", path + "/payments", {"amount": -amount, "method": "cash", **fields},
                        status)
