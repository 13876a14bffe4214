"""The part of the scenario with signed bid receipts and the keys that sign them."""

from __future__ import annotations

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S, Steps


class ReceiptSteps(Steps):
    def _signed_receipts(self) -> None:
        """The bidder keeps receipts of both keys, for open and for ended lots."""
        _, bidder = self._guest("Careful", 5_000)
        sealed, proxy = {"format": "vickrey"}, {"proxy": True, "increments": 5}
        lots = {"signed sealed": (sealed, "amount"), "signed sealed closed": (sealed, "amount"),
                "signed proxy": (proxy, "max_amount"), "signed proxy closed": (proxy, "max_amount")}
        salts = {}
        for lot, (rules, field) in lots.items():
            self._create(lot, duration_seconds=30 * DAY_S, **rules)
            self._bids(lot, field, bob=30)
            bid = self._with_key(self._path(lot, "bid"), {field: 80}, bidder)
            salts[lot] = bid.headers["gavel-salt"]
            self.reads.append(request("GET", self._path(lot, "receipt"), None, bidder))

        def keep_receipts() -> None:
            for lot, salt in salts.items():
                receipt = self._do("GET", self._path(lot, "receipt"), None, bidder).json
                self.receipts.setdefault(self.lots[lot], []).append(
                    receipt | {"openings": [{"salt": salt, "value": 80}]})

        keep_receipts()
        self._with_key("/api/log/keys", None, ADMIN)
        self._end("signed sealed closed")
        self._end("signed proxy closed")
        keep_receipts()
        self.reads.append(request("GET", "/api/log/keys"))
        self._later("signed proxy", "bid", {"max_amount": 90}, bidder)
        self._later("signed sealed", "close", None, ADMIN)
        self.writes.append(request("POST", "/api/log/keys", None, ADMIN))
