"""People with accounts, and all ports that accept writes."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any, Mapping

from .command import run_gavel
from .gavel_process import OPERATOR, Platform
from .http_client import Answer
from .mail_server import MailServer, text_of

ACCOUNTS = {"ACCESS": "accounts"}

PATHS = {"create": "/auctions", "bid": "/auctions/{}/bid", "bulk": "/auctions/{}/bids/bulk",
         "buy_now": "/auctions/{}/buy_now", "retract": "/auctions/{}/retract",
         "close": "/auctions/{}/close", "cancel": "/auctions/{}/cancel"}
GO_COMMANDS = {"create": "create", "bid": "place_bid", "close": "close"}


@dataclass(frozen=True)
class Person:
    """An account, and the headers that prove it."""

    number: int
    headers: Mapping[str, str]

    @property
    def name(self) -> str:
        """In the place of a bidder's name."""
        return f"#{self.number}"


def sign_in(gavel: Platform, link: str, name: str | None = None,
            service: str = "gateway") -> Person:
    answer = gavel.call("POST", "/api/sign_in", {"link": link} | ({"name": name} if name else {}),
                        service=service)
    return _signed_in(answer)


def sign_in_by_code(gavel: Platform, mails: MailServer, email: str, name: str) -> Person:
    """REQUIRES: the address has had no mail yet"""
    asked = gavel.call("POST", "/api/sign_in", {"email": email, "with_code": True})
    assert "challenge" in asked.json, str(asked)
    [code] = re.findall(r"Your code is:?\s+(\d{8})", text_of(mails.mail_to(email)))
    return _signed_in(gavel.call(
        "POST", "/api/sign_in", {"challenge": asked.json["challenge"], "code": code, "name": name}))


def _signed_in(answer: Answer) -> Person:
    assert answer.status == 201, str(answer)
    cookie = answer.headers["set-cookie"].split(";")[0]
    return Person(answer.json["account"]["number"], {"Cookie": cookie})


def operators_link(gavel: Platform) -> str:
    """What `gavel link` prints."""
    ended = run_gavel("link", environment=gavel.environment)
    assert ended.status == 0, ended
    return next(word for word in ended.stdout.split() if "/#/in/" in word)


def cards(gavel: Platform, count: int, role: str = "bidder",
          limit: float | None = None) -> list[dict]:
    """New accounts: the `number` and the `link` of each."""
    answer = gavel.call("POST", "/api/accounts", {"count": count, "role": role, "limit": limit},
                        OPERATOR)
    assert answer.status == 201, str(answer)
    return answer.json["accounts"]


def people(gavel: Platform, count: int, role: str = "bidder",
           limit: float | None = None) -> list[Person]:
    """New accounts whose owners are signed in."""
    return [sign_in(gavel, card["link"]) for card in cards(gavel, count, role, limit)]


def with_token(gavel: Platform, person: Person) -> Person:
    """The same account, with an API token instead of its cookie."""
    answer = gavel.call("POST", "/api/tokens", {}, person.headers)
    assert answer.status == 201, str(answer)
    return Person(person.number, {"Authorization": f"Bearer {answer.json['token']}"})


def change(gavel: Platform, person: Person, **fields: Any) -> None:
    """An operator changes the role, state or limit of the account."""
    answer = gavel.call("PATCH", f"/api/accounts/{person.number}", fields, OPERATOR)
    assert answer.status == 200, str(answer)


def public_ports(action: str) -> list[str]:
    """The ports for clients that accept this write."""
    return ["gateway", "frontend"] + ["go_gateway"] * (action in GO_COMMANDS)


def internal_ports(action: str) -> list[str]:
    """The ports for other services that accept this write."""
    return ["auction_service"] + ["bidding_service"] * (action in ("bid", "bulk"))


def write(gavel: Platform, port: str, action: str, auction: str, body: Mapping[str, Any],
          headers: Mapping[str, str] | None = None) -> Answer:
    """Sends a write to one of these ports, in its dialect. `body` is that of the REST API."""
    if port == "go_gateway":
        command = {"command": GO_COMMANDS[action],
                   "auction": body if action == "create" else {"id": auction}}
        if action == "bid":
            command |= {"bid_amount": body["amount"]}
            command |= {"bidder": body["bidder"]} if "bidder" in body else {}
        return gavel.call("POST", "/auction.AuctionGateway/Execute", command, headers, port)
    prefix = "/api" if port in ("gateway", "frontend") else ""
    return gavel.call("POST", prefix + PATHS[action].format(auction), body, headers, port)
