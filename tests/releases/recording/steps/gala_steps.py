"""The part of the scenario with live lots, items, paddles, complete documents and cards."""

from __future__ import annotations

from typing import Any

from harness.invoices import FEES
from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from ..stripe import submit_page
from .sale_steps import SaleSteps


class GalaSteps(SaleSteps):
    def _settled_sale(self) -> None:
        """Its ledger follows its lot to the archive, and a later write brings it back."""
        sale = self._sale("Settled sale")
        self._lots_of(sale, "settled sale lot")
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("settled sale lot", ann=100)
        self._with_key(sale + "/close", None, ADMIN)
        self._with_key(sale + "/invoices/issue", {}, ADMIN)
        payment = {"amount": 100, "method": "transfer", "provider_id": "bank-1"}
        self._with_key(sale + "/invoices/ann/payments", payment, ADMIN)
        self._read_papers(sale)
        self.writes += [request("POST", sale + "/invoices/ann/payments", one, ADMIN)
                        for one in (payment, {"amount": -10, "method": "cash",
                                              "reduce_price": False})]

    def _gala(self) -> None:
        self._live_lots()
        self._items()
        self._paddles_and_documents()
        self._cards()
        self._do("PUT", "/api/invoice_numbers", {"last": 500}, ADMIN)
        self.reads += [request("GET", path, None, ADMIN)
                       for path in ("/api/invoice_numbers", "/api/credits")]

    def _sequence(self, lot: str) -> int:
        return self._do("GET", self._path(lot)).json["auction"]["live"]["sequence"]

    def _act(self, lot: str, act: str, **fields: Any) -> None:
        self._with_key(self._path(lot, "live"),
                       {"act": act, "sequence": self._sequence(lot), **fields}, ADMIN)

    def _live_lots(self) -> None:
        sale = self._sale("Live sale", fees=FEES, video_url="https://video.example.org/1",
                          defaults={"live": True, "increments": 10})
        self._lots_of(sale, "live sold", "live unnamed", "live on block", "live upcoming")
        self._lots_of(sale, "live passed", reserve=500)
        self._lots_of(sale, "live units", units=6)
        self._with_key(sale + "/open", None, ADMIN)
        for lot in ("live sold", "live on block", "live upcoming"):
            self._bids(lot, "max_amount", ann=35)
        self._act("live sold", "open")
        self._act("live sold", "floor", amount=40)
        self._bids("live sold", bob=50)
        self._act("live sold", "overrule", bidder="cid")
        self._act("live sold", "call", level="last_call")
        self._act("live sold", "sell")
        self._act("live sold", "undo")
        self._act("live sold", "sell")
        self._act("live sold", "finish")
        self._act("live sold", "pass_out", bidder="bob")
        self._act("live passed", "open", ask=5)
        self._act("live passed", "ask", amount=4, step=2)
        self._act("live passed", "pass")
        self._act("live upcoming", "open")
        self._act("live upcoming", "park")
        for lot, winner in (("live units", {"bidder": "dan"}), ("live unnamed", {})):
            self._act(lot, "open")
            self._act(lot, "floor", amount=20)
            self._act(lot, "sell", **winner)
        self._act("live on block", "open")
        self._read_papers(sale)
        self._later("live unnamed", "live", {"act": "finish", "bidder": "ann",
                                             "sequence": self._sequence("live unnamed")}, ADMIN)
        sequence = self._sequence("live on block")
        for act in ({"act": "floor", "amount": 20, "sequence": sequence},
                    {"act": "sell", "sequence": sequence},
                    {"act": "undo", "sequence": sequence + 1}):
            self._later("live on block", "live", act, ADMIN)
        self._later("live upcoming", "bid", {"bidder": "bob", "max_amount": 30})

    def _items(self) -> None:
        sale = self._sale("Dinner")
        self._lots_of(sale, "valued", value=15)
        seats = self._item(sale, name="Seat", price=100, stock=5, max_per_buyer=3, value=60,
                           tax_percent=7)
        appeal = self._item(sale, name="A new roof", levels=[500, 100], goal=20_000)
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("valued", ann=40)
        self._end("valued")
        self._with_key(seats + "/orders", {"bidder": "ann", "quantity": 2})
        voided = self._with_key(seats + "/orders", {"bidder": "bob"}).json["order"]["id"]
        self._do("DELETE", f"{seats}/orders/{voided}", None, ADMIN)
        self._with_key(appeal + "/orders", {"bidder": "ann", "amount": 500, "show_name": True})
        kept = self._with_key(appeal + "/orders", {"paddle": "77", "amount": 100, "once": True},
                              ADMIN).json["order"]["id"]
        self._with_key(sale + "/invoices/ann/payments",
                       {"amount": 800, "method": "cash", "credit": True}, ADMIN)
        self._read_papers(sale)
        self.reads += [request("GET", path, None, ADMIN) for path in (
            sale + "/items", seats + "/orders", appeal + "/orders",
            sale + "/invoices/ann/gift_receipt")]
        self.writes += [request("POST", seats + "/orders", {"bidder": name, "quantity": count})
                        for name, count in (("ann", 2), ("bob", 3), ("cid", 1))]
        self.writes.append(request("POST", appeal + "/orders",
                                   {"bidder": "bob", "amount": 100, "replaces": kept}, ADMIN))

    def _paddles_and_documents(self) -> None:
        (staying, _), (merged, second_card) = (
            self._sign_in(self._card("bidder", 1_000), name) for name in ("Twice", "Twice again"))
        number = staying.rpartition("/")[2]
        self._do("PATCH", staying, {"paddle": "A7"}, ADMIN)
        sale = self._sale("Merged", fees=FEES)
        self._lots_of(sale, "merged win", seller="sam")
        self._with_key(sale + "/open", None, ADMIN)
        self._with_key(self._path("merged win", "bid"), {"amount": 200}, second_card)
        self._with_key(sale + "/close", None, ADMIN)
        self._with_key(sale + "/invoices/issue", {}, ADMIN)
        self._do("POST", merged + "/merge", {"into": int(number)}, ADMIN)
        invoice, statement = f"{sale}/invoices/{number}", sale + "/statements/sam"
        self._do("PUT", staying + "/address", {"address": "4 Other Road\nHull"}, ADMIN)
        self._with_key(invoice + "/replace", {}, ADMIN)
        self._with_key(statement + "/lines", {"amount": 10, "tax_percent": 20, "text": "Transport"},
                       ADMIN)
        self._with_key(statement + "/payouts", {"amount": 500, "method": "cash", "advance": True},
                       ADMIN)
        self._with_key(statement + "/issue", {}, ADMIN)
        self._read_papers(sale)
        self.reads += [request("GET", path, None, ADMIN)
                       for path in (invoice, statement, "/api/accounts?paddle=a07")]

    def _cards(self) -> None:
        """A paid page with a refund. The folder is opened without Stripe."""
        sale = self._sale("Cards")
        invoice = sale + "/invoices/ann"
        self._lots_of(sale, "paid by card")
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("paid by card", ann=120)
        self._with_key(sale + "/close", None, ADMIN)
        submit_page(self._do("POST", invoice + "/checkout", {}, ADMIN).json["url"])
        check = invoice + "/checkout/check"
        paid = wait_for(lambda: self._do("POST", check, {}, ADMIN).json["invoice"]["payments"], 30,
                        "the card has paid")
        self._do("POST", invoice + "/refunds", {"amount": 20, "reduce_price": True}, ADMIN)
        wait_for(lambda: self._do("GET", invoice, None, ADMIN).json["invoice"]["paid"] == 100, 30,
                 "the refund is recorded")
        self.reads.append(request("GET", invoice, None, ADMIN))
        self.writes.append(request("POST", invoice + "/payments", {
            "amount": 1, "method": "card", "provider_id": paid[0]["provider_id"]}, ADMIN))
