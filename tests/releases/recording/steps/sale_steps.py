"""The part of the scenario with sales, corrections and invoices."""

from __future__ import annotations

from typing import Any

from harness.invoices import FEES

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S, Steps


class SaleSteps(Steps):
    def _sale(self, name: str, **fields: Any) -> str:
        """Returns its path."""
        body = {"name": name, "currency": "EUR", **fields}
        path = "/api/sales/" + self._with_key("/api/sales", body, ADMIN).json["sale"]["id"]
        self.reads.append(request("GET", path))
        return path

    def _lots_of(self, sale: str, *names: str, **fields: Any) -> None:
        for name in names:
            self._create(name, ADMIN, sale_id=sale.rpartition("/")[2], **fields)

    def _item(self, sale: str, **fields: Any) -> str:
        """Returns its path."""
        return f"{sale}/items/" + self._with_key(sale + "/items", fields, ADMIN).json["item"]["id"]

    def _correct(self, lot: str, kind: str, **fields: Any) -> None:
        self._with_key(self._path(lot, "corrections"),
                       {"kind": kind, "reason": "typing_error", **fields}, ADMIN)

    def _pay_balance(self, invoice: str) -> None:
        balance = self._do("GET", invoice, None, ADMIN).json["invoice"]["balance"]
        self._with_key(invoice + "/payments", {"amount": balance, "method": "cash"}, ADMIN)

    def _read_papers(self, sale: str) -> None:
        self.reads += [request("GET", f"{sale}/{name}", None, ADMIN)
                       for name in ("invoices", "statements", "report")]

    def _old_sale(self) -> None:
        """Its lot leaves for the archive, and its invoice stays open."""
        sale = self._sale("Old sale", fees=FEES)
        self._lots_of(sale, "old sale lot", seller="sam")
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("old sale lot", ann=100)
        self._with_key(sale + "/close", None, ADMIN)
        self._with_key(sale + "/invoices/issue", {}, ADMIN)
        self._read_papers(sale)
        self.writes.append(request("POST", sale + "/invoices/ann/payments",
                                   {"amount": 124, "method": "transfer"}, ADMIN))

    def _sales(self) -> None:
        self._states_of_sales()
        self._corrections()
        self._invoices()
        self.reads += [request("GET", path, None, ADMIN)
                       for path in ("/api/sales", "/api/reserves")]

    def _states_of_sales(self) -> None:
        ends = {"closes_at": round(self.gavel.now()) + 20 * DAY_S, "interval_seconds": 30}
        preview = self._sale("Preview", listed=False, time_zone="Europe/Berlin", **ends, defaults={
            "proxy": True, "increments": 5,
            "soft_close": {"window_seconds": 60, "extension_seconds": 60}})
        lots = [{"sale_id": preview.rpartition("/")[2], "name": f"Lot {number}",
                 "lot_number": number, "starting_bid": 10} for number in ("12A", "2", "12")]
        self._with_key("/api/auctions/bulk", {"auctions": lots}, ADMIN)
        self._lots_of(preview, "own end", closes_at=ends["closes_at"] + DAY_S)
        self._do("PATCH", self._path("own end"), {"reserve": 40, "seller": "sam"}, ADMIN)
        self._later("own end", "bid", {"bidder": "ann", "amount": 20})

        with_terms = self._sale("With terms", terms="Collect within a week.", **ends)
        self._lots_of(with_terms, "terms")
        self._with_key(with_terms + "/open", None, ADMIN)
        self._with_key(with_terms + "/terms/accept", {"bidder": "ann"})
        self._later("terms", "bid", {"bidder": "bob", "amount": 20})
        self._later("terms", "bid", {"bidder": "ann", "amount": 20})

        paused = self._sale("Paused", **ends)
        rehearsal = self._sale("Rehearsal", rehearsal=True)
        for sale, lot in ((paused, "paused"), (rehearsal, "rehearsed")):
            self._lots_of(sale, lot)
            self._with_key(sale + "/open", None, ADMIN)
            self._bids(lot, ann=20)
            self._later(lot, "bid", {"bidder": "bob", "amount": 30})
        self._with_key(paused + "/pause", None, ADMIN)
        self._do("DELETE", rehearsal, None, ADMIN)

    def _rearranged_lots(self) -> None:
        """Before the sale opens, two lots change their kind, and one leaves the catalogue."""
        sale = self._sale("Rearranged", closes_at=round(self.gavel.now()) + 20 * DAY_S, defaults={
            "proxy": True, "increments": 5,
            "soft_close": {"window_seconds": 60, "extension_seconds": 60}})
        self._lots_of(sale, "made live", reserve=30)
        self._lots_of(sale, "made timed", live=True, increments=10)
        self._lots_of(sale, "removed", lot_number="7")
        for lot, is_live in (("made live", True), ("made timed", False)):
            self._do("PATCH", self._path(lot), {"live": is_live}, ADMIN)
        self._do("DELETE", f"{sale}/lots/{self.lots['removed']}", None, ADMIN)
        self.reads.append(request("GET", sale + "?lot_ids=1", None, ADMIN))
        self.writes += [request("PATCH", self._path("made timed"), {"lot_number": "7"}, ADMIN),
                        request("POST", sale + "/open", None, ADMIN)]
        for lot in ("made live", "removed"):
            self._later(lot, "bid", {"bidder": "ann", "max_amount": 50})

    def _corrections(self) -> None:
        sale = self._sale("Slips", closes_at=round(self.gavel.now()) + 20 * DAY_S)
        lots = ("voided bid", "amended", "awarded", "voided result", "second chance")
        self._lots_of(sale, *lots, proxy=True, increments=5, reserve=45)
        self._with_key(sale + "/open", None, ADMIN)
        for lot in lots:
            self._bids(lot, "max_amount", ann=30, bob=50, cid=500)
        self._correct("voided bid", "void_bid", bidder="cid")
        self._later("voided bid", "bid", {"bidder": "dan", "amount": 60})
        self._correct("amended", "amend", name="amended twice", category="Art", reserve=20,
                      closes_at=round(self.gavel.now()) + 21 * DAY_S)
        for lot in lots[2:]:
            self._end(lot)
        self._correct("awarded", "award", bidder="bob", price=50, force=True)
        self._correct("voided result", "void_result")
        self._with_key(self._path("second chance", "offer"), {"bidder": "bob", "price": 48}, ADMIN)
        self._later("second chance", "offer/accept", {"bidder": "bob"})

    def _invoices(self) -> None:
        path, buyer = self._sign_in(self._card("bidder", 5_000), "Buyer")
        _, clerk = self._sign_in(self._card("clerk"), "Clerk")
        number = path.rpartition("/")[2]
        self._do("PUT", path + "/address", {"address": "2 Old Road\nLeeds"}, buyer)
        sale = self._sale("Gala", fees=FEES)
        self._lots_of(sale, "invoiced", "credited", "exempt", "not sold", seller="sam")
        self._lots_of(sale, "taxed", hammer_tax_percent=7)
        self._with_key(sale + "/open", None, ADMIN)
        self._with_key(self._path("invoiced", "bid"), {"amount": 1_250}, buyer)
        self._with_key(self._path("credited", "bid"), {"amount": 33.33}, buyer)
        self._with_key(self._path("taxed", "bid"), {"bidder": f"#{number}", "amount": 75}, clerk)
        self._bids("exempt", ann=40)
        self._with_key(sale + "/close", None, ADMIN)

        invoice, statement = f"{sale}/invoices/{number}", sale + "/statements/sam"
        self._do("PATCH", sale + "/invoices/ann", {"tax_exempt": True}, ADMIN)
        self._with_key(invoice + "/lines", {"kind": "donation", "amount": 10}, buyer)
        self._with_key(invoice + "/lines", {"kind": "shipping", "amount": 5, "tax_percent": 20},
                       clerk)
        self._with_key(sale + "/invoices/issue", {}, ADMIN)
        self._with_key(invoice + "/payments", {"amount": 1_000, "method": "card"}, clerk)
        self._with_key(invoice + "/payments",
                       {"amount": -50, "method": "cash", "reduce_price": False}, ADMIN)
        self._do("PUT", path + "/address", {"address": "3 New Road\nYork"}, buyer)
        self._correct("credited", "void_result")
        self._with_key(invoice + "/issue", {}, ADMIN)  # a credit note, to the new address
        self._do("PATCH", statement, {"commission": [{"percent": 5}]}, ADMIN)
        self._with_key(statement + "/payouts",
                       {"amount": 500, "method": "transfer", "advance": True}, ADMIN)
        self._with_key(statement + "/issue", {}, ADMIN)

        self._read_papers(sale)
        self.reads += [request("GET", one, None, buyer)
                       for one in (invoice, invoice + "/payment_codes", "/api/me/invoices")]
        self.reads.append(request("GET", statement, None, ADMIN))
        self.writes += [
            request("POST", invoice + "/payments", {"amount": amount, "method": "cash"}, clerk)
            for amount in (5_000, 100)]
        self.writes += [
            request("POST", invoice + "/lines", {"kind": "discount", "amount": 1}, ADMIN),
            request("POST", invoice + "/issue", {}, ADMIN)]
