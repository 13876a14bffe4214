"""The part of the scenario with saved cards, their charges, and orders that are paid at once.
The folder is opened without Stripe, so later requests show only what the log contains. Charges and
refunds are not among the repeats, because a server without Stripe refuses them."""

from __future__ import annotations

from typing import Any, Callable, NamedTuple

from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from ..stripe import submit_page
from .sale_steps import SaleSteps

GOOD_CARD = "4242424242424242"
DECLINED_CARD = "4000000000000341"
STOLEN_CARD = "4000000000009979"
PRICE = 100  # of each card holder's lot


class Holder(NamedTuple):
    number: int
    cookie: dict[str, str]


class SavedCardSteps(SaleSteps):
    def _saved_cards(self, stop_stripe: Callable[[], None]) -> None:
        sale = self._sale("Saved cards", card_limit=500)
        self._lots_of(sale, "card limit")
        self._with_key(sale + "/open", None, ADMIN)
        charged = self._charges(sale)
        self._changed_cards(sale)
        self._orders_paid_at_once(sale)
        waiting = [self._winner(sale, lot) for lot in ("charge given up", "charge pending")]
        stop_stripe()
        self._unanswered_charges(sale, *waiting)
        self._unanswered_refunds(f"{sale}/invoices/{charged.number}")
        self._read_papers(sale)
        self.reads += [request("GET", sale + path, None, ADMIN) for path in (
            "/charges", "/charges/preview", "/card_payments", "/guests", "/open_work", "/items")]
        self.reads.append(request("GET", "/api/cards", None, ADMIN))

    # ---- Orders that a restore loses ----

    def sale_of_lost_orders(self) -> str:
        sale = self._sale("Found at Stripe")
        self._item(sale, name="Seat", price=25, stock=4)
        self._with_key(sale + "/open", None, ADMIN)
        return sale

    def lost_orders(self, sale: str) -> None:
        """Two new guests pay for two seats each, and return one."""
        def buy(number: int) -> None:
            def paid() -> float:
                return self._do("POST", bill + "/checkout/check", {}, ADMIN).json["invoice"]["paid"]

            bill = f"{sale}/invoices/{number}"
            self._do("POST", sale + "/items/1/orders", {"bidder": f"#{number}", "quantity": 2},
                     ADMIN)
            submit_page(self._do("POST", bill + "/checkout", {}, ADMIN).json["url"])
            wait_for(lambda: paid() == 50, 30, "the seats are paid")
            self._do("POST", bill + "/refunds", {"amount": 25, "line": 1, "quantity": 1}, ADMIN)
            wait_for(lambda: paid() == 25, 30, "a seat is refunded")

        for account in self._do("POST", "/api/accounts", {"count": 2}, ADMIN).json["accounts"]:
            buy(account["number"])

    def found_orders(self, sale: str) -> None:
        """One payment is assigned, and the other waits for a later release."""
        def search() -> dict[str, Any]:
            return self._do("GET", "/api/cards/found", None, ADMIN).json

        wait_for(lambda: search()["state"] == "done", 30, "the payments at Stripe are read")
        first, second = (f"/api/cards/found/{one['id']}/assign" for one in search()["found"])
        buyer = {"sale_id": sale.rpartition("/")[2], "bidder": "ann"}
        self._with_key(first, buyer, ADMIN)
        self._with_key("/api/restore/confirm", {"next_number": 40, "desk_payments_entered": True},
                       ADMIN)
        self.reads += [request("GET", path, None, ADMIN)
                       for path in ("/api/cards/found", sale + "/items", sale + "/invoices")]
        self.writes.append(request("POST", second, buyer, ADMIN))

    # ---- Cards and consents ----

    def _save_card(self, cookie: dict[str, str], card: str) -> None:
        def last_digits() -> str | None:
            self._do("POST", "/api/me/card/check", {}, cookie)
            saved = self._do("GET", "/api/me", None, cookie).json["account"].get("card")
            return saved and saved["last4"]

        submit_page(self._do("POST", "/api/me/card", {}, cookie).json["url"], f"card={card}")
        wait_for(lambda: last_digits() == card[-4:], 30, "the card is saved")

    def _holder(self, sale: str, name: str, card: str = GOOD_CARD, up_to: float = 500) -> Holder:
        """Only her card allows her to bid."""
        holder = Holder(*self._guest(name, 0))
        self._save_card(holder.cookie, card)
        self._do("PUT", sale + "/card_consent", {"up_to": up_to}, holder.cookie)
        return holder

    def _winner(self, sale: str, lot: str, **card_and_consent: Any) -> Holder:
        winner = self._holder(sale, f"Winner of {lot}", **card_and_consent)
        self._lots_of(sale, lot)
        self._with_key(self._path(lot, "bid"), {"amount": PRICE}, winner.cookie)
        self._end(lot)
        self.reads.append(request("GET", f"{sale}/invoices/{winner.number}", None, ADMIN))
        return winner

    def _changed_cards(self, sale: str) -> None:
        replaced = self._holder(sale, "Replaced card", DECLINED_CARD)
        self._save_card(replaced.cookie, GOOD_CARD)
        self._do("DELETE", "/api/me/card", None, self._holder(sale, "Removed card").cookie)
        _, undecided = self._guest("Open card page", 0)
        self._do("POST", "/api/me/card", {}, undecided)
        for amount in (501, 500):
            self._later("card limit", "bid", {"amount": amount}, replaced.cookie)
        self.writes += [request("DELETE", "/api/me/card", None, holder.cookie)
                        for holder in (replaced, self._holder(sale, "No bids"))]

    # ---- Charges ----

    def _charge(self, sale: str, *holders: Holder) -> None:
        charges = [{"account": holder.number, "amount": PRICE} for holder in holders]
        self._do("POST", sale + "/charges", {"charges": charges}, ADMIN)

    def _refund(self, invoice: str, amount: float) -> None:
        self._do("POST", invoice + "/refunds",
                 {"amount": amount, "auction_id": self.lots["charged"]}, ADMIN)

    def _progress(self, sale: str) -> dict[str, int]:
        return self._do("GET", sale + "/charges", None, ADMIN).json["progress"]

    def _charges(self, sale: str) -> Holder:
        """One charge succeeds, three fail, and one is skipped. Returns the guest who has paid."""
        charged = self._winner(sale, "charged")
        declined = self._winner(sale, "charge declined", card=DECLINED_CARD)
        stolen = self._winner(sale, "card stolen", card=STOLEN_CARD)
        self._later("card limit", "bid", {"amount": 20}, stolen.cookie)
        above = self._winner(sale, "above consent", up_to=PRICE / 2)
        withdrawn = self._winner(sale, "consent withdrawn")
        self._do("PUT", sale + "/card_consent", {"up_to": 0}, withdrawn.cookie)
        self._charge(sale, charged, declined, stolen, above, withdrawn)
        expected = {"succeeded": 1, "failed": 3, "skipped": 1, "pending": 0, "given_up": 0}
        wait_for(lambda: self._progress(sale) == expected, 30, "each charge has its result")
        self.unlisted_notices += expected["succeeded"] + expected["failed"]
        invoice = f"{sale}/invoices/{charged.number}"
        self._refund(invoice, 10)
        wait_for(lambda: self._do("GET", invoice, None, ADMIN).json["invoice"]["paid"] < PRICE, 30,
                 "the refund is recorded")
        return charged

    def _charged_part(self) -> None:
        """The winner has agreed to less than her bill, and that part is charged."""
        sale = self._sale("Charged part", card_limit=500)
        self._with_key(sale + "/open", None, ADMIN)
        winner = self._winner(sale, "charged in part", up_to=60)
        self._do("POST", sale + "/charges",
                 {"charges": [{"account": winner.number, "amount": 60, "balance": PRICE}]}, ADMIN)
        wait_for(lambda: self._progress(sale)["succeeded"] == 1, 30, "the part is charged")
        self.unlisted_notices += 1
        self.reads += [request("GET", sale + path, None, ADMIN)
                       for path in ("/charges", "/charges/preview", "/card_payments")]

    def _unanswered_charges(self, sale: str, given_up: Holder, pending: Holder) -> None:
        self._charge(sale, given_up, pending)
        self._with_key(sale + "/charges/give_up", {"account": given_up.number, "force": True},
                       ADMIN)
        cash = request("POST", f"{sale}/invoices/{pending.number}/payments",
                       {"amount": PRICE, "method": "cash"}, ADMIN)
        self.writes += [cash, request("POST", sale + "/charges/give_up", {"force": True}, ADMIN),
                        cash]

    def _unanswered_refunds(self, invoice: str) -> None:
        """One is given up, and one stays pending."""
        for amount in (5, 6):
            self._refund(invoice, amount)
        cases = self._do("GET", invoice, None, ADMIN).json["invoice"]["card_cases"]
        first, second = ({"refund": case["id"], "force": True}
                         for case in cases if case["status"] == "pending")
        self._with_key(invoice + "/refunds/give_up", first, ADMIN)
        self.writes.append(request("POST", invoice + "/refunds/give_up", second, ADMIN))

    # ---- Orders that are paid at once ----

    def _orders_paid_at_once(self, sale: str) -> None:
        """One order is paid, one is released, and one stays held."""
        orders = self._item(sale, name="Ticket", price=25, stock=4, admits=True) + "/orders"
        _, buyer = self._guest("Pays at once", 0)

        def hold() -> dict[str, Any]:
            return self._do("POST", orders, {"quantity": 2, "pay_now": True}, buyer).json

        def is_paid() -> bool:
            self._do("POST", "/api/me/card/check", {}, buyer)
            return not self._do("GET", "/api/me", None, buyer).json["account"].get("held_order")

        submit_page(hold()["url"])
        wait_for(is_paid, 30, "the order is paid")
        self._with_key(f"{orders}/{hold()['order']['id']}/release", {}, buyer)
        held = hold()["order"]["id"]
        self.reads.append(request("GET", orders, None, ADMIN))
        last_units = request("POST", orders, {"bidder": "ann", "quantity": 2})
        self.writes += [last_units, request("POST", f"{orders}/{held}/release", {}, buyer),
                        last_units]
