"""The part of the scenario with lots that move after an outage or with their sale, and with a
server that was superseded."""

from __future__ import annotations

from harness.gavel_process import CLUSTER

from ..installation import ADMIN
from . import DAY_S
from .sale_steps import SaleSteps


class ScheduleSteps(SaleSteps):
    def _lots_in_outage(self) -> None:
        """These should end between the two days, so the next start gives them another day."""
        self._create("overdue", duration_seconds=2 * DAY_S)
        sale = self._sale("Overdue", closes_at=round(self.gavel.now()) + 3 * DAY_S)
        self._lots_of(sale, "overdue in a sale")
        self._with_key(sale + "/open", None, ADMIN)
        for lot in ("overdue", "overdue in a sale"):
            self._bids(lot, ann=20)
            self._later(lot, "bid", {"bidder": "bob", "amount": 30})

    def _postponed_sale(self) -> None:
        """A lot with an end of its own follows its sale."""
        def schedule(days: int) -> dict[str, int]:
            return {"opens_at": now_s + days * DAY_S, "closes_at": now_s + (days + 2) * DAY_S}

        now_s = round(self.gavel.now())
        sale = self._sale("Postponed", **schedule(5))
        self._lots_of(sale, "postponed", closes_at=now_s + 6 * DAY_S)
        self._do("PATCH", sale, schedule(12), ADMIN)

    def _continued_server(self) -> None:
        """The setting is the one that a server writes when it finds a successor in its off-site
        repository. The operator lets this server continue."""
        since_us = round(self.gavel.now() * 1e6)
        self._do("PUT", "/settings/superseded", {"value": str(since_us)}, CLUSTER,
                 "auction_service")
        self._with_key("/api/restore/confirm", {"extend_seconds": 60}, ADMIN)

    def _lot_that_left_a_rehearsal(self) -> None:
        """The history remembers its sale. No response shows this; see WithRemovedLot."""
        sale = self._sale("Lost a lot", rehearsal=True)
        self._lots_of(sale, "left the rehearsal", "stays in the rehearsal")
        self._do("DELETE", f"{sale}/lots/{self.lots['left the rehearsal']}", None, ADMIN)
