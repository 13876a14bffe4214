"""A sale with guests and a clerk, for the tests of the guest list, open work and copies."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from harness.accounts import ACCOUNTS, Person, people
from harness.gavel_process import OPERATOR
from harness.invoices import ItemsTest


class GalaTest(ItemsTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.unstarted_platform(environment=ACCOUNTS).start()
        self.ann, self.bob, self.cy = people(self.gavel, 3, limit=1000)
        [self.clerk] = people(self.gavel, 1, "clerk")
        self.gala = self.sale(fees={})

    def enter(self, *guests: dict, status: int = 200, sale: str = "") -> Any:
        return self.ask("PATCH", f"/sales/{sale or self.gala}/guests", {"guests": list(guests)},
                        status, self.clerk.headers)

    def bid(self, lot: str, bidder: Person, amount: float, status: int = 200) -> Any:
        return self.ask("POST", f"/auctions/{lot}/bid", {"amount": amount}, status, bidder.headers)

    def lot(self, lot: str) -> dict:
        return self.ask("GET", f"/auctions/{lot}")["auction"]

    def act(self, lot: str, act: str, status: int = 200, **fields: Any) -> dict:
        body = {"act": act, "sequence": self.lot(lot)["live"]["sequence"], **fields}
        return self.ask("POST", f"/auctions/{lot}/live", body, status, self.clerk.headers)

    def warning(self, method: str, path: str, body: Any = None,
                headers: Mapping[str, str] = OPERATOR) -> str | None:
        """The Gavel-Warning of a request that must succeed."""
        answer = self.gavel.call(method, "/api" + path, body, headers)
        self.assertLess(answer.status, 300, answer)
        return answer.headers.get("gavel-warning")

    def proof(self, lot: str) -> str:
        return self.gavel.call("GET", f"/api/auctions/{lot}/proof").body.decode()
