"""The part of the scenario with joint and undone payments, delivery, and the end of an evening."""

from __future__ import annotations

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S
from .sale_steps import SaleSteps


class CheckoutSteps(SaleSteps):
    def _checkout(self) -> None:
        sale = self._sale("Checkout")
        self._lots_of(sale, "paid jointly", "paid by a friend", seller="sam")
        appeal = self._item(sale, name="A late gift", levels=[20], available_after_close=True)
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("paid jointly", ann=92)
        self._bids("paid by a friend", bob=50)
        self._merged_bidder(sale)
        self._with_key(sale + "/close", None, ADMIN)
        self._payments(sale)
        self._nameless_giver(sale, appeal)
        self._read_papers(sale)
        self.reads += [request("GET", sale + path, None, ADMIN) for path in (
            "/payments", "/items", "/givers", "/open_work", "/invoices/ann", "/invoices/bob",
            "/statements/sam")]
        self.writes.append(request("POST", appeal + "/orders", {"bidder": "cid", "amount": 20}))

    def _payments(self, sale: str) -> None:
        self._with_key(sale + "/invoices/ann/payments", {
            "amount": 100, "donation": 8, "method": "cheque", "received_on": "2025-12-30",
            "other_invoices": [{"bidder": "bob", "amount": 40, "balance": 50}]}, ADMIN)
        for path in (sale + "/invoices/bob/payments", sale + "/statements/sam/payouts"):
            self._with_key(path, {"amount": 5, "method": "cash"}, ADMIN)

    def _merged_bidder(self, sale: str) -> None:
        """A merge moves a line and a gift receipt, and an offer passes over the merged account."""
        lot = "passed over"
        self._lots_of(sale, lot)
        self._bids(lot, cid=20)
        spare, staying = (self._guest(name, 500) for name in ("Spare", "Staying"))
        for (number, cookie), amount in ((spare, 30), (staying, 40)):
            invoice = f"{sale}/invoices/{number}"
            self._with_key(self._path(lot, "bid"), {"amount": amount}, cookie)
            self._with_key(invoice + "/lines", {"kind": "donation", "amount": amount}, ADMIN)
            self._with_key(invoice + "/payments", {"amount": amount, "method": "cash"}, ADMIN)
        self._end(lot)
        self._with_key(f"/api/accounts/{spare[0]}/merge", {"into": staying[0]}, ADMIN)
        self._with_key(self._path(lot, "offer"), {"bidder": "cid"}, ADMIN)
        self.reads += [request("GET", path, None, ADMIN) for path in (
            f"{sale}/invoices/{staying[0]}", f"/api/accounts/{staying[0]}/unsettled")]
        self.writes.append(request("POST", f"{sale}/invoices/{spare[0]}/payments",
                                   {"amount": -10, "method": "cash", "line": 1}, ADMIN))

    def _nameless_giver(self, sale: str, appeal: str) -> None:
        """Her gift receipt waits for her name."""
        [giver] = self._do("POST", "/api/accounts", {"count": 1}, ADMIN).json["accounts"]
        number = giver["number"]
        account, invoice = f"/api/accounts/{number}", f"{sale}/invoices/{number}"
        self._do("PUT", account + "/address", {"address": "6 Hill Road\nYork"}, ADMIN)
        self._with_key(appeal + "/orders", {"bidder": f"#{number}", "amount": 20}, ADMIN)
        self._with_key(invoice + "/payments", {"amount": 20, "method": "cash"}, ADMIN)
        read = request("GET", invoice, None, ADMIN)
        self.reads.append(read)
        self.writes += [request("PATCH", account, {"name": "Named at last"}, ADMIN), read]

    def _end_of_timed_lots(self) -> None:
        """The live lot stays open. A copy of the timed lot remembers the original's reserve."""
        sale = self._sale("Timed and live", closes_at=round(self.gavel.now()) + 20 * DAY_S)
        self._lots_of(sale, "timed", reserve=35, seller="sam")
        self._lots_of(sale, "live after timed", live=True, increments=10)
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("timed", ann=36, bob=40)
        self._with_key(sale + "/end_timed_lots", {}, ADMIN)
        self.lots["timed copy"] = self._with_key(
            self._path("timed", "copies"), {"bidder": "ann"}, ADMIN).json["auction"]["id"]
        self._read_papers(sale)
        self.reads.append(request("GET", self._path("timed copy", "reserve_warning?price=30"),
                                  None, ADMIN))

    def _deliveries(self) -> None:
        sale = self._sale("Delivery", delivery=True)
        self._with_key(sale + "/open", None, ADMIN)
        self._choose_delivery(sale, "to collect", "collect")
        unpriced, packed, sent = (self._choose_delivery(sale, lot, "deliver")
                                  for lot in ("postage open", "to send", "sent"))
        self._with_key(sale + "/close", None, ADMIN)
        postage = {"amount": 5, "tax_percent": 20}
        for invoice in (packed, sent):
            self._do("PUT", invoice + "/delivery/postage", postage, ADMIN)
            self._pay_balance(invoice)
        self._with_key(sent + "/delivery/parcels", {"tracking": "DHL 00340434"}, ADMIN)
        self._read_papers(sale)
        self.reads.append(request("GET", sale + "/open_work", None, ADMIN))
        self.writes += [request("PUT", unpriced + "/delivery/postage", postage, ADMIN),
                        request("POST", packed + "/delivery/parcels", {}, ADMIN)]

    def _changed_addresses(self) -> None:
        """Three buyers move: after the postage is set, after a line for shipping is added, and
        after the parcel is sent. Their records keep the former address."""
        sale = self._sale("Changed addresses", delivery=True)
        self._with_key(sale + "/open", None, ADMIN)
        invoices = priced, shipped, sent = [
            self._choose_delivery(sale, f"moved after {step}", "deliver")
            for step in ("postage", "shipping", "parcel")]
        self._with_key(sale + "/close", None, ADMIN)
        self._with_key(shipped + "/lines", {"kind": "shipping", "amount": 5}, ADMIN)
        for invoice in (priced, sent):
            self._do("PUT", invoice + "/delivery/postage", {"amount": 5}, ADMIN)
        for invoice in invoices:
            self._pay_balance(invoice)
        self._with_key(sent + "/delivery/parcels", {}, ADMIN)
        moves = [{"account": int(invoice.rpartition("/")[2]), "address": "7 Far Lane\nTruro"}
                 for invoice in invoices]
        refused = self._do("PATCH", "/api/accounts", {"accounts": moves}, ADMIN).json["refused"]
        assert not refused, refused
        self.reads.append(request("GET", sale + "/open_work", None, ADMIN))
        self.writes.append(request("POST", priced + "/delivery/parcels", {}, ADMIN))

    def _choose_delivery(self, sale: str, lot: str, method: str) -> str:
        """A new guest wins the lot. Returns the path of her invoice."""
        number, winner = self._guest(f"Winner of {lot}", 500)
        invoice = f"{sale}/invoices/{number}"
        self._lots_of(sale, lot)
        self._with_key(self._path(lot, "bid"), {"amount": 100}, winner)
        self._end(lot)
        self._do("PUT", f"/api/accounts/{number}/address", {"address": "2 Old Road\nLeeds"}, winner)
        self._do("PUT", invoice + "/delivery", {"method": method}, winner)
        self.reads.append(request("GET", invoice, None, ADMIN))
        return invoice
