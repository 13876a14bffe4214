"""The part of the scenario with seats, the door, and announcements."""

from __future__ import annotations

from typing import Any

from harness.mail_server import MailServer
from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S
from .sale_steps import SaleSteps

MEAL = {"text": "Meal", "choices": ["Fish", "Gemüse"]}
TABLE, CHILD = {"item_id": "1"}, {"item_id": "2"}


class SeatSteps(SaleSteps):
    def _hall(self, name: str, **fields: Any) -> str:
        """Returns the path of an open sale with the tickets TABLE and CHILD."""
        sale = self._sale(name, seat_question=MEAL, **fields)
        self._item(sale, name="Table", price=200, seats=4, admits=True)
        self._item(sale, name="Child", price=0, admits=True)
        self._with_key(sale + "/open", None, ADMIN)
        self._read_papers(sale)
        self.reads += [request("GET", sale + path, None, ADMIN) for path in (
            "/seats", "/door", "/guests", "/payments", "/open_work", "/items", "/items/1/orders",
            "/items/2/orders")]
        return sale

    def _party(self, sale: str) -> tuple[int, dict[str, str]]:
        """The first buyer of a sale pays for a table and two children, names some of the seats,
        returns one, and arrives with a companion. Returns her number and her cookie."""
        number, host = self._guest("Host", 1_000)
        invoice = f"{sale}/invoices/{number}"
        self._with_key(sale + "/purchases", {"lines": [TABLE, CHILD | {"quantity": 2}]}, host)
        self._with_key(invoice + "/payments", {"amount": 200, "method": "cash"}, ADMIN)
        self._do("PATCH", sale + "/seats", {"seats": [
            {"id": "1-1", "answer": "Fish"}, {"id": "1-2", "name": "Zoë 灯", "answer": "Gemüse"},
            {"id": "2-1", "name": "Tim"}]}, host)
        self._with_key(invoice + "/lines",
                       {"kind": "discount", "line": 2, "quantity": 1, "seats": ["2-1"]}, ADMIN)
        self._with_key(sale + "/arrivals", {"account": number, "seats": ["1-1", "1-2"]}, ADMIN)
        self.reads += [request("GET", path, None, ADMIN)
                       for path in (invoice, sale + "/door?q=zoe")]
        self.writes += [request("POST", sale + "/arrivals", {"account": number, "seats": [seat]},
                                ADMIN) for seat in ("1-2", "2-1", "1-4")]
        return number, host

    def _old_seats(self) -> None:
        """They leave for the archive with the ledger."""
        sale = self._hall("Old dinner")
        self._party(sale)
        self._with_key(sale + "/close", None, ADMIN)
        self._with_key(sale + "/invoices/issue", {}, ADMIN)

    def _seats(self) -> None:
        sale = self._hall("Seats", capacity=12, pay_at_door=True, place="The Hall",
                          starts_at=round(self.gavel.now()) + DAY_S)
        number, host = self._party(sale)
        for undo in (False, True):
            self._with_key(sale + "/arrivals",
                           {"account": number, "seats": ["2-2"], "undo": undo}, ADMIN)
        companion, _ = self._guest("Companion", 0)
        self._do("PATCH", sale + "/seats", {"seats": [
            {"id": "1-3", "account": companion}, {"id": "2-2", "arrived": True}]}, ADMIN)
        self._with_key(sale + "/arrivals", {"account": companion, "limit": 300}, ADMIN)
        self._unpaid_tickets(sale)
        self.reads += [request("GET", sale + path, None, host)
                       for path in ("/seats", "/calendar.ics")]
        self.writes += [request("PATCH", sale + "/seats", {"seats": [{"id": "1-2", "answer": one}]},
                                host) for one in ("Beef", "Fish")]

    def _unpaid_tickets(self, sale: str) -> None:
        """One purchase is released, one is due at the door, and one exceeds the capacity."""
        purchases, release = sale + "/purchases", sale + "/tickets/release"
        absent, cookie = self._guest("Stays away", 0)
        self._with_key(purchases, {"lines": [TABLE, CHILD]}, cookie)
        self._with_key(release, {"kinds": ["held", "unpaid", "free"], "buyers": [f"#{absent}"]},
                       ADMIN)
        self._with_key(purchases, {"lines": [TABLE]}, self._guest("Pays at the door", 0)[1])
        self._with_key(purchases, {"bidder": "ann", "lines": [TABLE], "over_capacity": True}, ADMIN)
        one_more = request("POST", purchases, {"bidder": "bob", "lines": [CHILD]})
        self.writes += [one_more, request("POST", release, {"kinds": ["unpaid"]}, ADMIN), one_more]

    def _announce(self, sale: str, to: str, subject: str) -> None:
        self._with_key(sale + "/announcements",
                       {"to": to, "subject": subject, "text": "We begin at 8.\n\nZoë"}, ADMIN)

    def _mails_about_tickets(self, mail: MailServer) -> str:
        """A guest is told of her purchase, an announcement and a refund. Returns the sale."""
        address = "holder@example.org"
        sale = self._hall("Announcements")
        number, holder = self._guest("Ticket holder", 1_000)
        payments = f"{sale}/invoices/{number}/payments"
        self._do("PUT", f"/api/accounts/{number}/email", {"email": address}, ADMIN)
        self._with_key(sale + "/purchases", {"lines": [TABLE | {"quantity": 2}]}, holder)
        mail.mail_to(address)
        self._announce(sale, "ticket_holders", "A later start")
        mail.mail_to(address, 2)
        self._with_key(payments, {"amount": 400, "method": "cash"}, ADMIN)
        self._with_key(payments, {"amount": -200, "method": "cash", "line": 1, "quantity": 1,
                                  "seats": ["1-2", "1-4", "1-6", "1-8"]}, ADMIN)
        mail.mail_to(address, 3)
        return sale

    def _waiting_announcement(self, sale: str) -> None:
        """For the time after the mail server has gone. One of its two readers has no ticket."""
        number, _ = self._guest("Without a ticket", 100)
        self._do("PUT", f"/api/accounts/{number}/email", {"email": "listed@example.org"}, ADMIN)
        self._do("PATCH", sale + "/guests", {"guests": [{"account": number}]}, ADMIN)
        before = len(self._waiting_mails())
        self._announce(sale, "guests", "Another entrance")
        wait_for(lambda: len(self._waiting_mails()) == before + 2, 30, "both mails wait")
