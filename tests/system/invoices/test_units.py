#!/usr/bin/env python3
"""What somebody owes for a lot of several units, in the settlement, its CSV, mails and history."""

from __future__ import annotations

from harness.gavel_process import OPERATOR
from harness.invoices import InvoicesTest
from harness.machines import MachinesTest
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for


class Units(InvoicesTest, MachinesTest):
    def mail(self, address: str, subject: str) -> str:
        return text_of(wait_for(lambda: [one for one in self.server.mails_to(address)
                                         if subject in one["Subject"]], 40, subject)[0])

    def test_an_offer_a_win_and_the_settlement_state_the_amount_for_all_units(self) -> None:
        self.gavel = self.machine()
        ann, bob = (self.guest(self.gavel, f"{name}@example.org") for name in ("ann", "bob"))
        lot = self.open_lot(self.sale(currency="EUR", fees={}), live=True, units=6,
                            starting_bid=100, increments=10)
        self.act(self.gavel, lot, "live", act="open")
        self.act(self.gavel, lot, "bid", ann, amount=100)
        self.correct(lot, "award", bidder=bob.name, price=110)
        self.assertIn("for 6 × €110.00 = €660.00", self.mail("bob@example.org", "Won"))
        [row] = self.ask("GET", "/settlement")["winners"]
        self.assert_has(row["lots"][0], price=110, units=6, amount=660)
        table = self.gavel.call("GET", "/api/settlement?format=csv", headers=OPERATOR)
        self.assertIn(b",660.0,EUR,", table.body)

        self.act(self.gavel, lot, "offer", bidder=ann.name)
        self.assertIn("for 6 × €100.00 = €600.00", self.mail("ann@example.org", "For you"))
        [offer] = self.ask("GET", "/settlement/me", headers=ann.headers)["offers"]
        self.assert_has(offer, price=100, units=6, amount=600)

    def test_the_history_states_an_award_and_an_offer_in_the_currency_of_the_lot(self) -> None:
        self.gavel = self.machine()
        ann, bob = (self.guest(self.gavel, f"{name}@example.org") for name in ("ann", "bob"))
        lot = self.open_lot(self.sale(currency="EUR"))
        self.act(self.gavel, lot, "bid", ann, amount=50)
        self.act(self.gavel, lot, "bid", bob, amount=55)
        self.correct(lot, "award", bidder=bob.name, price=60)
        self.act(self.gavel, lot, "offer", bidder=ann.name)

        def payloads() -> dict[str, str]:
            events = self.ask("GET", "/history?shape=full")["events"]
            found = {one["event_type"]: one["payload"] for one in events}
            return found if "settled" in found else {}

        self.assert_has(wait_for(payloads, 10, "the offer in the history"),
                        corrected=f"award (other): {bob.name} for EUR 60.0",
                        settled=f"{ann.name}: offered at EUR 50.0")


if __name__ == "__main__":
    main()
