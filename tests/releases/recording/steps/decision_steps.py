"""The part of the scenario with refunds and payouts that may need a decision, and test payments."""

from __future__ import annotations

from typing import Any

from harness.invoices import FEES
from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from ..stripe import submit_page
from .act_steps import ActSteps


class DecisionSteps(ActSteps):
    def _old_payout(self) -> None:
        """Needs a live key of Stripe, which a payout notes, because test payments are then void."""
        sale = self._sale("Old payout")
        self._with_key(sale + "/open", None, ADMIN)
        self._sell(sale, "old paid out", "ann", 50)
        self._pay_balance(sale + "/invoices/ann")
        self._with_key(sale + "/statements/sam/payouts", {"amount": 30, "method": "cash"}, ADMIN)
        self._read_papers(sale)

    def _decisions(self) -> None:
        sale = self._sale("Decisions", fees=FEES)
        self._with_key(sale + "/open", None, ADMIN)
        self._refunds_of_provider(sale)
        self._refund_with_premium(sale)
        self._card_refund_of_credit(sale)
        self._read_papers(sale)
        self.reads += [request("GET", sale + path, None, ADMIN)
                       for path in ("/payments", "/card_payments", "/open_work")]
        self._test_payments()

    def _invoice(self, path: str) -> dict[str, Any]:
        return self._do("GET", path, None, ADMIN).json["invoice"]

    def _paid_bill(self, sale: str, lot: str, bidder: str, **payment: str) -> str:
        """Returns the path of the invoice, whose total is 124."""
        self._sell(sale, lot, bidder, 100)
        invoice = f"{sale}/invoices/{bidder}"
        self._with_key(invoice + "/payments", {"amount": 124, **payment}, ADMIN)
        self.reads.append(request("GET", invoice, None, ADMIN))
        return invoice

    def _refunds_of_provider(self, sale: str) -> None:
        """One lowers the price, one is owed again, and one waits for a later release. The consignor
        cannot be paid for that lot without an advance."""
        for bidder, reduces in (("ann", True), ("bob", False), ("cid", None)):
            invoice = self._paid_bill(sale, f"refunded to {bidder}", bidder, method="card",
                                      provider_id=f"payment-{bidder}")
            self._with_key(invoice + "/payments", {"amount": -20, "method": "card",
                                                   "provider_id": f"refund-{bidder}"}, ADMIN)
            if reduces is not None:
                self._with_key(invoice + "/refunds/decide", {"reduce_price": reduces}, ADMIN)
            self.writes.append(request("POST", invoice + "/refunds/decide", {"reduce_price": True},
                                       ADMIN))
        self._do("POST", sale + "/statements/sam/payouts", {"amount": 250, "method": "cash"}, ADMIN,
                 refused=True)

    def _refund_with_premium(self, sale: str) -> None:
        invoice = self._paid_bill(sale, "returned with its premium", "dan", method="cash")
        self._enter_cash(sale, invoice + "/payments", -124,
                         auction_id=self.lots["returned with its premium"])

    def _pay_by_card(self, sale: str, lot: str) -> str:
        """Returns the path of the new buyer's invoice."""
        number, _ = self._guest(f"Buyer of {lot}", 500)
        self._sell(sale, lot, f"#{number}", 100)
        invoice = f"{sale}/invoices/{number}"
        submit_page(self._do("POST", invoice + "/checkout", {}, ADMIN).json["url"])
        wait_for(lambda: self._do("POST", invoice + "/checkout/check", {},
                                  ADMIN).json["invoice"]["balance"] == 0, 30, "the card has paid")
        self.reads.append(request("GET", invoice, None, ADMIN))
        return invoice

    def _card_refund_of_credit(self, sale: str) -> None:
        """A discount has left a credit, so the refund needs no `reduce_price`."""
        invoice = self._pay_by_card(sale, "credit refunded")
        self._with_key(invoice + "/lines", {"kind": "discount", "amount": 10}, ADMIN)
        self._do("POST", invoice + "/refunds", {"amount": 10}, ADMIN)
        wait_for(lambda: self._invoice(invoice)["balance"] == 0, 30, "the refund is recorded")

    def _test_payments(self) -> None:
        """Test cards pay in a rehearsal, and the desk undoes one. No webhook is told of that."""
        sale = self._sale("Test cards", rehearsal=True)
        self._with_key(sale + "/open", None, ADMIN)
        invoice = self._pay_by_card(sale, "paid with a test card")
        [payment] = self._invoice(invoice)["payments"]
        self._with_key(f"{sale}/payments/{payment['id']}/undo", None, ADMIN)
