"""The part of the scenario with guest lists, named winners, copies of lots, and languages."""

from __future__ import annotations

from typing import Any

from harness.mail_server import MailServer, link_in
from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from .gala_steps import GalaSteps

LANGUAGES = ("fr", "es", "it", "nl")


class GuestSteps(GalaSteps):
    def _guests(self, mail: MailServer) -> None:
        sale = self._sale("Guest list")
        self._lots_of(sale, "guest limit", "original")
        self._lots_of(sale, "live named", live=True, increments=10)
        self._with_key(sale + "/open", None, ADMIN)
        self._guest_list(sale)
        self._named_winner()
        self._copies()
        self._read_papers(sale)
        self.reads.append(request("GET", sale + "/open_work", None, ADMIN))
        self._invitation(mail)

    def _enter(self, sale: str, *guests: dict[str, Any]) -> None:
        self._do("PATCH", sale + "/guests", {"guests": guests}, ADMIN)

    def _guest_list(self, sale: str) -> None:
        """Each guest has one of the languages."""
        guests = [self._guest(f"Guest {language}", 100) for language in LANGUAGES]
        for (number, cookie), language in zip(guests, LANGUAGES):
            self._do("PATCH", f"/api/accounts/{number}", {"language": language}, cookie)
        (limited, cookie), (staying, _), (merged, _), (removed, _) = guests
        self._enter(sale,
                    {"account": limited, "paddle": "101", "limit": 300, "table": "6",
                     "checked_in": True},
                    {"account": staying, "paddle": "102", "limit": None},
                    {"account": merged, "paddle": "103"}, {"account": removed, "paddle": "104"})
        self._do("POST", f"/api/accounts/{merged}/merge", {"into": staying}, ADMIN)
        self._do("DELETE", f"{sale}/guests/{removed}", None, ADMIN)
        self._with_key(self._path("guest limit", "bid"), {"amount": 150}, cookie)
        self.reads += [request("GET", sale + path, None, ADMIN) for path in (
            "/guests", "/guests?paddle=103", "/guests?q=guest&all=1",
            f"/paddles?accounts={limited},{staying},{removed}")]
        for amount in (301, 300):
            self._later("guest limit", "bid", {"amount": amount}, cookie)
        self.writes += [request("PATCH", sale + "/guests",
                                {"guests": [{"account": removed, "paddle": paddle}]}, ADMIN)
                        for paddle in ("103", "104")]

    def _named_winner(self) -> None:
        self._act("live named", "open")
        self._act("live named", "floor", amount=20)
        self._act("live named", "sell")
        self._act("live named", "name", bidder="dan")
        self._later("live named", "live",
                    {"act": "finish", "sequence": self._sequence("live named")}, ADMIN)

    def _copies(self) -> None:
        self._bids("original", ann=20, bob=30, cid=40, dan=50)
        self._end("original")
        for lot, copy in (("sold copy", {"bidder": "cid"}),
                          ("offered copy", {"bidder": "bob", "offer": True, "price": 25})):
            self.lots[lot] = self._with_key(self._path("original", "copies"), copy,
                                            ADMIN).json["auction"]["id"]
        self._later("offered copy", "offer/accept", {"bidder": "bob"})
        self._later("original", "copies", {"bidder": "ann"}, ADMIN)

    def _invite(self, address: str) -> None:
        sale = self._sale(f"Invitation for {address.partition('@')[0]}")
        number, _ = self._guest("Invited", 100)
        self._do("PUT", f"/api/accounts/{number}/email", {"email": address}, ADMIN)
        self._enter(sale, {"account": number, "paddle": "7", "invite": True})
        self.reads.append(request("GET", sale + "/guests", None, ADMIN))

    def _invitation(self, mail: MailServer) -> None:
        self._invite("invited@example.org")
        self.writes.append(request("POST", "/api/sign_in",
                                   {"link": link_in(mail.mail_to("invited@example.org"))}))

    def _waiting_invitation(self) -> None:
        """For the time after the mail server has gone."""
        before = len(self._waiting_mails())
        self._invite("unreached@example.org")
        wait_for(lambda: len(self._waiting_mails()) > before, 30, "the invitation waits")
