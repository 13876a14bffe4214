"""The part of the scenario with references, steps of bids, raised prices, lots that are sold again,
and withdrawn writes."""

from __future__ import annotations

import json
from typing import Any

from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S
from .sale_steps import SaleSteps

STEPS = {"proxy": True, "increments": 10, "bids_on_steps": True}
MONTH_S = 30 * DAY_S


class ShopSteps(SaleSteps):
    def _old_shop(self) -> None:
        """Both lots leave for the archive, whose index the filters read."""
        self._create("old unsold", ADMIN, reference="order 1", seller="shop", reserve=100,
                     currency="EUR", duration_seconds=MONTH_S, **STEPS)
        self._bids("old unsold", "max_amount", zed=40)
        self._end("old unsold")
        self._relist("old unsold", "old relisted", reference="order 2", reserve=20)
        self._bids("old relisted", yan=30)
        self._end("old relisted")
        self._later("old unsold", "relist", {"name": "third", "starting_bid": 10}, ADMIN)
        self.reads += [request("GET", f"/api/auctions?bids=0&{query}", None, ADMIN) for query in (
            "reference=order%201", "seller=shop", "bidder=zed", "outcome=UNSOLD&order=-end",
            "ended_after=0&limit=8", "seller=shop&outcome=SOLD")]

    def _shop(self) -> None:
        self._steps_of_bids()
        self._raised_prices()
        self._sold_again()
        self._withdrawn_bid()

    def _relist(self, lot: str, name: str, **fields: Any) -> None:
        body = {"name": name, "starting_bid": 10, "duration_seconds": MONTH_S, **fields}
        self.lots[name] = self._with_key(self._path(lot, "relist"), body,
                                         ADMIN).json["auction"]["id"]

    def _steps_of_bids(self) -> None:
        """A lot gets the rule when it is created, by an edit, or from its sale when it changes its
        kind. The keys of refused bids remember the nearest steps."""
        self._create("steps", ADMIN, reference="order 3", duration_seconds=MONTH_S, **STEPS)
        self._with_key(self._path("steps", "bid"), {"bidder": "ann", "max_amount": 50.01},
                       refused=True)
        self._with_key(self._path("steps", "bids/bulk"), {"bids": [
            {"bidder": "ann", "amount": 20}, {"bidder": "bob", "amount": 45}]})
        self._create("edited steps", increments=10, duration_seconds=MONTH_S)
        self._do("PATCH", self._path("edited steps"), {"bids_on_steps": True}, ADMIN)
        sale = self._sale("Steps", closes_at=round(self.gavel.now()) + MONTH_S, defaults=STEPS)
        self._lots_of(sale, "steps of the sale", format="vickrey")
        for is_live in (True, False):
            self._do("PATCH", self._path("steps of the sale"), {"live": is_live}, ADMIN)
        self._with_key(sale + "/open", None, ADMIN)
        for lot in ("steps", "edited steps", "steps of the sale"):
            self._later(lot, "bid", {"bidder": "cid", "amount": 75})
        self.reads.append(request("GET", "/api/auctions?reference=order%203", None, ADMIN))

    def _raised_prices(self) -> None:
        """After a raise, only a buyer who names the new price can buy."""
        for lot in ("raised", "raised and bought"):
            self._create(lot, buy_now_price=80, duration_seconds=MONTH_S)
            self._do("PATCH", self._path(lot), {"buy_now_price": 90}, ADMIN)
        purchase = self._path("raised and bought", "buy_now")
        wait_for(lambda: self._do("POST", purchase, {"bidder": "ann", "amount": 80},
                                  refused=True).code == "price_changed",
                 30, "the pause after the edit is over")
        self._with_key(purchase, {"bidder": "bob", "amount": 90})
        self._later("raised", "buy_now", {"bidder": "ann"})
        self._later("raised", "buy_now", {"bidder": "ann", "amount": 90})

        sale = self._sale("Raised")
        item = self._item(sale, name="Programme", price=5)
        self._with_key(sale + "/open", None, ADMIN)
        self._do("PATCH", item, {"price": 6}, ADMIN)
        _, guest = self._guest("Saw the old price", 100)
        self.writes += [request("POST", item + "/orders", body, guest)
                        for body in ({}, {"amount": 6})]

    def _sold_again(self) -> None:
        """The house has each object several times, and says so with `sell_twice`."""
        self._create("relisted", ADMIN, reserve=100, seller="shop", duration_seconds=MONTH_S)
        self._bids("relisted", ann=20, bob=30)
        self._end("relisted")
        self._relist("relisted", "second listing")
        self._relist("relisted", "third listing", sell_twice=True)
        self._with_key(self._path("relisted", "offer"),
                       {"bidder": "bob", "force": True, "sell_twice": True}, ADMIN)
        accept = self._path("relisted", "offer/accept")
        self._with_key(accept, {"bidder": "bob", "amount": 25}, refused=True)
        self._with_key(accept, {"bidder": "bob", "amount": 30})
        self._later("relisted", "relist", {"name": "fourth", "starting_bid": 10}, ADMIN)

        sale = self._sale("Sold twice")
        self._lots_of(sale, "awarded twice", reserve=100)
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("awarded twice", ann=20)
        self._end("awarded twice")
        self._relist("awarded twice", "outside its sale")
        self._correct("awarded twice", "award", bidder="ann", price=20, force=True, sell_twice=True)

    def _withdrawn_bid(self) -> None:
        """The bid arrives after its withdrawal."""
        self._create("withdrawn", duration_seconds=MONTH_S)
        path, bid = self._path("withdrawn", "bid"), {"bidder": "ann", "amount": 70}
        withdrawal = {"method": "POST", "path": path, "key": "withdrawn", "body": json.dumps(bid)}
        result = self._do("POST", "/api/writes/withdraw", withdrawal).json["result"]
        assert result == "withdrawn", result
        self.repeats += [request("POST", path, bid, {"Idempotency-Key": "withdrawn"}),
                         request("POST", "/api/writes/withdraw", withdrawal)]
