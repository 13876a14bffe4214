"""The part of the scenario with purchases that are paid by card, lapse, or are disputed."""

from __future__ import annotations

from typing import Any

from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from ..stripe import expire_page, set_dispute, submit_page
from .seat_steps import CHILD, TABLE, SeatSteps

LINES = [TABLE, CHILD, {"item_id": "3", "amount": 50}]
LAPSES_A_DAY = 3  # after these, an account cannot hold another order
DISPUTE_STATES = {"warning_needs_response": "open", "needs_response": "open", "won": "won",
                  "lost": "lost"}  # Gavel's by Stripe's


class PurchaseSteps(SeatSteps):
    def _purchases(self) -> None:
        sale = self._hall("Purchases", capacity=100, tickets_approve=True, guest_limit=150)
        self._item(sale, name="A new stage", levels=[50])
        self._lots_of(sale, "ticket limit")
        _, approved = self._paid_purchase(sale, "Approved by her ticket")
        for amount in (151, 150):
            self._later("ticket limit", "bid", {"amount": amount}, approved)
        _, keeper = self._paid_purchase(sale, "Keeps her card", keep_card={"up_to": 550})
        wait_for(lambda: self._checked_account(keeper).get("card"), 30, "the card is saved")
        self._lapsed_purchases(sale)
        self._dispute(sale, "Inquiry", "warning_needs_response")
        self._dispute(sale, "Open dispute", "needs_response")
        self._dispute(sale, "Won dispute", "needs_response", "won")
        self._dispute(sale, "Lost dispute", "needs_response", "lost")
        self._hold(sale, self._guest("Has not paid yet", 0)[1], keep_card={"up_to": 300})
        self.reads += [request("GET", sale + path, None, ADMIN)
                       for path in ("/card_payments", "/givers", "/items/3/orders")]
        self.writes.append(request("POST", sale + "/tickets/release", {"kinds": ["held"]}, ADMIN))

    def _hold(self, sale: str, buyer: dict[str, str], **fields: Any) -> str:
        """Returns the URL of the card page."""
        return self._do("POST", sale + "/purchases", {"lines": LINES, "pay_now": True, **fields},
                        buyer).json["url"]

    def _checked_account(self, buyer: dict[str, str]) -> dict[str, Any]:
        self._do("POST", "/api/me/card/check", {}, buyer)
        return self._do("GET", "/api/me", None, buyer).json["account"]

    def _wait_for_end_of_hold(self, buyer: dict[str, str]) -> None:
        wait_for(lambda: not self._checked_account(buyer).get("held_order"), 30,
                 "the purchase is no longer held")

    def _paid_purchase(self, sale: str, name: str, **fields: Any) -> tuple[str, dict[str, str]]:
        """Returns the path of the new buyer's invoice, and her cookie."""
        number, buyer = self._guest(name, 0)
        submit_page(self._hold(sale, buyer, **fields))
        self._wait_for_end_of_hold(buyer)
        invoice = f"{sale}/invoices/{number}"
        self.reads.append(request("GET", invoice, None, ADMIN))
        return invoice, buyer

    def _lapsed_purchases(self, sale: str) -> None:
        """No list shows lapsed orders, but they keep their ids, and count against their buyer."""
        _, buyer = self._guest("Lets orders lapse", 0)
        for _ in range(LAPSES_A_DAY):
            expire_page(self.gavel, self._hold(sale, buyer))
            self._wait_for_end_of_hold(buyer)
        self._do("POST", sale + "/purchases", {"lines": LINES, "pay_now": True}, buyer,
                 refused=True)
        self.writes.append(request("POST", sale + "/purchases", {"lines": [CHILD]}, buyer))

    def _dispute(self, sale: str, name: str, *states_at_stripe: str) -> None:
        path, _ = self._paid_purchase(sale, name)

        def invoice() -> dict[str, Any]:
            return self._do("GET", path, None, ADMIN).json["invoice"]

        def wait_until(state: str) -> None:
            wait_for(lambda: [one["status"] for one in invoice().get("card_cases", [])] == [state],
                     30, f"the dispute is {state}")

        for state in states_at_stripe:
            set_dispute(self.gavel, invoice()["payments"][0]["provider_id"], state)
            wait_until(DISPUTE_STATES[state])
            self.unlisted_notices += 1
