"""The part of the scenario with prices that include tax, the end of ticket sales, guests who are
coming, and mails about changed seats."""

from __future__ import annotations

from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S
from .act_steps import ActSteps
from .purchase_steps import PurchaseSteps
from .seat_steps import CHILD, TABLE


class TicketSteps(ActSteps, PurchaseSteps):
    def _prices_with_tax(self) -> None:
        """The table is worth more than its price, which lowers the gift of the same purchase."""
        sale = self._hall("Prices with tax")
        self._item(sale, name="A new stage", levels=[50])
        table = sale + "/items/1"
        self._do("PATCH", table, {"tax_percent": 19, "price_includes_tax": True, "value": 205},
                 ADMIN)
        invoice, _ = self._paid_purchase(sale, "Pays the tax within")
        self._hold(sale, self._guest("Holds a table", 0)[1])
        self._with_key(table + "/orders", {"bidder": "ann", "quantity": 3}, ADMIN)
        self._with_key(sale + "/invoices/ann/issue", {}, ADMIN)
        self._do("PATCH", table, {"tax_percent": 7}, ADMIN)  # the orders keep their rate
        self.reads += [request("GET", path, None, ADMIN) for path in (
            invoice + "/gift_receipt", sale + "/givers", sale + "/invoices/ann")]
        self.writes += [
            request("POST", sale + "/invoices/ann/lines",
                    {"kind": "discount", "line": 1, "quantity": 1}, ADMIN),
            request("POST", table + "/orders", {"bidder": "bob"}, ADMIN),
            request("POST", invoice + "/gift_receipt/replace", {}, ADMIN)]

    def _ends_of_ticket_sales(self) -> None:
        """One event is over. At the other, only the early ticket is no longer on sale."""
        now_s = round(self.gavel.now())
        _, guest = self._guest("Too late", 1_000)
        over = self._hall("Over", starts_at=now_s - 7_200)
        self._do("PATCH", over, {"ends_at": now_s - 60}, ADMIN)
        coming = self._hall("Early tickets", starts_at=now_s + DAY_S, ends_at=now_s + 2 * DAY_S)
        self._item(coming, name="Early ticket", price=20, admits=True, on_sale_until=now_s - 60)
        self._do("PATCH", coming + "/items/1", {"on_sale_until": now_s + DAY_S}, ADMIN)
        self.reads.append(request("GET", coming + "/calendar.ics", None, guest))
        self.writes += [request("POST", f"{sale}/items/{item}/orders", {}, guest)
                        for sale, item in ((over, 1), (coming, 3), (coming, 1))]

    def _coming_guests(self) -> None:
        """A party without tickets counts against the capacity. The door finds its guest by the name
        of her merged account, too."""
        sale = self._hall("Coming", capacity=6)
        (host, _), (spare, _), (unsure, _) = (
            self._guest(name, 100) for name in ("Brings two", "Former name", "Unsure"))
        self._do("PATCH", sale + "/guests", {"guests": [
            {"account": host, "coming": True, "party_size": 3},
            {"account": unsure, "party_size": 2}]}, ADMIN)
        self._with_key(f"/api/accounts/{spare}/merge", {"into": host}, ADMIN)
        self.reads.append(request("GET", sale + "/door?q=former", None, ADMIN))
        table = request("POST", sale + "/purchases", {"bidder": "ann", "lines": [TABLE]})
        self.writes += [table, request("PATCH", sale + "/guests",
                                       {"guests": [{"account": host, "coming": False}]}, ADMIN),
                        table]

    def _changed_seats(self) -> None:
        """The desk sells without a mail, and asks for one with each change of the seats."""
        sale = self._hall("Changed seats")
        number, _ = self._guest("Loses her seats", 1_000)
        buyer, lines, notify = f"#{number}", f"{sale}/invoices/{number}/lines", {"notify": True}
        self._with_key(sale + "/purchases", {
            "bidder": buyer, "lines": [TABLE | {"quantity": 2}, CHILD], "notify": False}, ADMIN)
        returned = self._with_key(lines, {"kind": "discount", "line": 1, "quantity": 1, **notify},
                                  ADMIN).json["invoice"]["lines"]
        [discount] = [line["id"] for line in returned if line["kind"] == "discount"]
        self._do("DELETE", f"{lines}/{discount}", notify, ADMIN)
        self._do("DELETE", sale + "/items/2/orders/2", notify, ADMIN)
        self._with_key(sale + "/tickets/release",
                       {"kinds": ["unpaid"], "buyers": [buyer], **notify}, ADMIN)

    def _waiting_ticket_mails(self, sale: str) -> None:
        """For the time after the mail server has gone. The sale's guest was told of a refund. Now
        she is owed its correction, the news of another refund, and her ticket."""
        [invoice] = self._do("GET", sale + "/invoices", None, ADMIN).json["invoices"]
        number = int(invoice["bidder"].removeprefix("#"))
        path = f"{sale}/invoices/{number}"
        refund = self._do("GET", path, None, ADMIN).json["invoice"]["payments"][-1]
        before = len(self._waiting_mails())
        self._undo(f"{sale}/payments/{refund['id']}/undo")
        self._undo_later(
            self._enter_cash(sale, path + "/payments", -200, line=1, quantity=1), path)
        self._do("PATCH", sale + "/guests", {"guests": [{"account": number, "send_ticket": True}]},
                 ADMIN)
        wait_for(lambda: len(self._waiting_mails()) == before + 3, 30, "the three mails wait")
