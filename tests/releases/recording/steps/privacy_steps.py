"""The part of the scenario with limits that belong to a sale, addresses that the desk has entered,
private marks and totals, and the addresses of a rehearsal."""

from __future__ import annotations

from harness.mail_server import MailServer, link_in
from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S
from .saved_card_steps import GOOD_CARD, SavedCardSteps
from .seat_steps import CHILD, SeatSteps


class PrivacySteps(SavedCardSteps, SeatSteps):
    def _paid_lot(self, lot: str) -> dict[str, str]:
        """The marks are private, and the lot frees its winner's limit. Returns her cookie."""
        _, winner = self._guest(f"Winner of {lot}", 100)
        self._create(lot, self._sign_in(self._card("seller"), f"Seller of {lot}")[1])
        self._with_key(self._path(lot, "bid"), {"amount": 80}, winner)
        self._end(lot)
        self._with_key("/api/settlement", {"auctions": [self.lots[lot]], "paid": True}, ADMIN)
        self.reads.append(request("GET", "/api/settlement/me", None, winner))
        return winner

    def _privacy(self, mail: MailServer) -> None:
        self._create("freed limit", duration_seconds=30 * DAY_S)
        self._later("freed limit", "bid", {"amount": 100}, self._paid_lot("privately paid"))
        self._limits_of_sales()
        self._former_helper()
        self._address_from_desk(mail)
        self._address_in_rehearsal()
        self._shown_totals()

    def _limits_of_sales(self) -> None:
        """A slip and a poster each have a limit for one sale, or leave the limit to each sale."""
        own, other = (self._sale(name, guest_limit=60) for name in ("Own limit", "Other limit"))
        for sale, lot in ((own, "own limit"), (other, "other limit")):
            self._lots_of(sale, lot)
            self._with_key(sale + "/open", None, ADMIN)
        for rights, amount in (({}, 60), ({"limit": 90, "sale_id": own.rpartition("/")[2]}, 90)):
            slip = self._with_key("/api/accounts", {"count": 1, **rights}, ADMIN).json
            poster = self._with_key("/api/links", {"uses": 3, "role": "bidder", **rights},
                                    ADMIN).json
            self._sign_in(poster["link"], f"Poster for {amount}")
            _, guest = self._sign_in(slip["accounts"][0]["link"], f"Slip for {amount}")
            self._later("own limit", "bid", {"amount": amount + 1}, guest)
            self._later("own limit", "bid", {"amount": amount}, guest)
            self._later("other limit", "bid", {"amount": amount}, guest)
            self.writes.append(request("POST", "/api/sign_in",
                                       {"link": poster["link"], "name": "Late"}))

    def _former_helper(self) -> None:
        path, _ = self._sign_in(self._card("clerk"), "Former helper")
        self._do("PATCH", path, {"role": "bidder", "limit": 0}, ADMIN)
        self.reads.append(request("GET", path, None, ADMIN))

    def _address_from_desk(self, mail: MailServer) -> None:
        """The session from such an address sees its own card, but not the postal address that the
        guest has entered with her slip. Its token, device link and mailed link inherit that. The
        link that the slip's session requests confirms the address."""
        def mailed_link(address: str, number: int) -> str:
            return link_in(mail.mail_to(address, number))

        address = "typed@example.org"
        path, slip = self._sign_in(self._card("bidder", 100), "Typed by the desk")
        self._do("PUT", path + "/address", {"address": "7 Hidden Lane\nKew"}, slip)
        self._do("PUT", path + "/email", {"email": address}, ADMIN)
        self._do("POST", "/api/sign_in", {"email": address})
        _, reader = self._sign_in_with(link=mailed_link(address, 1))
        self._save_card(reader, GOOD_CARD)
        token = {"Authorization": "Bearer " + self._do("POST", "/api/tokens", {},
                                                       reader).json["token"]}
        device = self._do("POST", "/api/me/device_link", {}, reader).json["link"]
        sale = self._sale("Hidden address")
        self._with_key(sale + "/open", None, ADMIN)
        invoice = f"{sale}/invoices/{path.rpartition('/')[2]}"
        self._with_key(invoice + "/lines", {"kind": "donation", "amount": 5}, ADMIN)
        self._do("PATCH", path, {"email": address}, slip)
        reads = [request("GET", one, None, caller) for one in ("/api/me", invoice)
                 for caller in (slip, reader, token)]
        self.reads += reads
        self.writes += [request("POST", "/api/sign_in", {"link": link})
                        for link in (device, mailed_link(address, 2))]
        self.writes += reads

    def _address_in_rehearsal(self) -> None:
        """It replaces the guest's real address in that rehearsal only."""
        number, guest = self._guest("Rehearses", 100)
        path = f"/api/accounts/{number}/address"
        self._do("PUT", path, {"address": "8 Real Road\nEly"}, guest)
        sale = self._sale("Rehearsed address", rehearsal=True)
        self._with_key(sale + "/open", None, ADMIN)
        invoice = f"{sale}/invoices/{number}"
        self._with_key(invoice + "/lines", {"kind": "donation", "amount": 5}, ADMIN)
        self._do("PUT", path, {"address": "9 Made-up Street", "sale_id": sale.rpartition("/")[2]},
                 guest)
        self.reads.append(request("GET", invoice, None, guest))

    def _shown_totals(self) -> None:
        """One sale shows its total from the beginning, and one after an edit. The close of that one
        takes its appeal off the screen."""
        sales = self._sale("Shown total", show_total=True), self._sale("Total shown later")
        for sale in sales:
            appeal = self._item(sale, name="A piano", levels=[50])
            self._with_key(sale + "/open", None, ADMIN)
            self._with_key(appeal + "/orders", {"bidder": "ann", "amount": 50})
            self._do("PUT", sale + "/screen", {"show": "item", "item": "1"}, ADMIN)
        self._do("PATCH", sales[1], {"show_total": True}, ADMIN)
        self._with_key(sales[1] + "/close", None, ADMIN)

    def _waiting_mails_to_buyers(self) -> None:
        """For the time after the mail server has gone. One invitation comes with the ticket, and
        one without. A payment is confirmed."""
        sale = self._hall("Unsent mails")
        before = len(self._waiting_mails())
        for name, fields in (("with", {}), ("without", {"send_ticket": False})):
            number, _ = self._guest(f"Invited {name} her ticket", 100)
            self._with_key(sale + "/purchases",
                           {"bidder": f"#{number}", "lines": [CHILD], "notify": False}, ADMIN)
            self._do("PUT", f"/api/accounts/{number}/email", {"email": f"{name}@example.org"},
                     ADMIN)
            self._do("PATCH", sale + "/guests",
                     {"guests": [{"account": number, "invite": True, **fields}]}, ADMIN)
        invoice = f"{sale}/invoices/{number}"
        self._with_key(invoice + "/lines", {"kind": "shipping", "amount": 5}, ADMIN)
        self._pay_balance(invoice)
        wait_for(lambda: len(self._waiting_mails()) == before + 4, 30, "the four mails wait")
        self.reads.append(request("GET", sale + "/unsent_mails", None, ADMIN))
