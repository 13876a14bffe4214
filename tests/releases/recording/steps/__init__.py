"""The single requests of which a scenario consists. Each module has the steps of one subject."""

from __future__ import annotations

from typing import Any, Mapping

from harness.http_client import Answer

from ..exchange import Request, request, send
from ..installation import ADMIN, Installation

DAY_S = 86_400
UNDO = "/api/sales/{sale_id}/payments/{payment_id}/undo"  # a route of 0.7


class Steps:
    """Writes to a running installation, and collects the requests that show the result."""

    def __init__(self, gavel: Installation) -> None:
        self.gavel = gavel
        self.openapi = gavel.call("GET", "/openapi.json").json
        self.lots: dict[str, str] = {}  # ids by name
        self.repeats: list[Request] = []  # writes of the last day with an idempotency key
        self.reads: list[Request] = []  # besides those of all_reads()
        self.writes: list[Request] = []  # for later: their results depend on stored secrets
        self.passkey: dict[str, Any] | None = None
        self.receipts: dict[str, list[dict]] = {}  # the signed files of a bidder, by lot id
        self.unlisted_notices = 0  # the working webhook gets them, but /api/notifications does not
        self._keys = 0

    def has(self, path: str, method: str = "post") -> bool:
        return method in self.openapi["paths"].get(path, {})

    def _has_lot_field(self, name: str) -> bool:
        return any(name in schema.get("properties", {})
                   for schema in self.openapi["components"]["schemas"].values())

    def _do(self, method: str, path: str, body: Any = None,
            headers: Mapping[str, str] | None = None, service: str = "gateway",
            refused: bool = False) -> Answer:
        answer = send(self.gavel, request(method, path, body, headers, service))
        if (answer.status >= 300) != refused:
            raise AssertionError(f"{method} {path} {body!r:.200}: {answer}")
        return answer

    def _with_key(self, path: str, body: Any = None, headers: Mapping[str, str] | None = None,
                  refused: bool = False) -> Answer:
        self._keys += 1
        headers = {**(headers or {}), "Idempotency-Key": f"recorded-{self._keys}"}
        self.repeats.append(request("POST", path, body, headers))
        return self._do("POST", path, body, headers, refused=refused)

    def _path(self, lot: str, action: str = "") -> str:
        return f"/api/auctions/{self.lots[lot]}" + (f"/{action}" if action else "")

    def _create(self, name: str, headers: Mapping[str, str] | None = None, **fields: Any) -> None:
        body = {"name": name, "starting_bid": 10, **fields}
        self.lots[name] = self._with_key("/api/auctions", body, headers).json["auction"]["id"]

    def _bids(self, lot: str, field: str = "amount", **amounts: float) -> None:
        for bidder, amount in amounts.items():
            self._with_key(self._path(lot, "bid"), {"bidder": bidder, field: amount})

    def _end(self, lot: str, action: str = "close") -> None:
        self._with_key(self._path(lot, action), None, ADMIN)

    def _later(self, lot: str, action: str, body: Any = None,
               headers: Mapping[str, str] | None = None) -> None:
        self.writes.append(request("POST", self._path(lot, action), body, headers))

    def _sign_in(self, link: str, name: str) -> tuple[str, dict[str, str]]:
        """The path of the account, and its cookie."""
        return self._sign_in_with(link=link, name=name)

    def _sign_in_with(self, **body: str) -> tuple[str, dict[str, str]]:
        answer = self._do("POST", "/api/sign_in", body)
        cookie = {"Cookie": answer.headers["set-cookie"].split(";")[0]}
        self.reads.append(request("GET", "/api/me", None, cookie))
        return f"/api/accounts/{answer.json['account']['number']}", cookie

    def _card(self, role: str, limit: float | None = None) -> str:
        body = {"count": 1, "role": role, "limit": limit}
        return self._do("POST", "/api/accounts", body, ADMIN).json["accounts"][0]["link"]

    def _guest(self, name: str, limit: float) -> tuple[int, dict[str, str]]:
        """The number of a new bidder's account, and its cookie."""
        path, cookie = self._sign_in(self._card("bidder", limit), name)
        return int(path.rpartition("/")[2]), cookie

    def _waiting_mails(self) -> list[dict]:
        return self._do("GET", "/api/outbox", None, ADMIN).json["mails"]
