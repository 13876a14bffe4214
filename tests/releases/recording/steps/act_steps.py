"""The part of the scenario with the desk's acts, their undo, and the lines that a payment pays.
An act is all that one request has entered, and an undo takes it back as a whole."""

from __future__ import annotations

from typing import Any

from ..exchange import request
from ..installation import ADMIN
from .sale_steps import SaleSteps


class ActSteps(SaleSteps):
    def _enter_cash(self, sale: str, path: str, amount: float, **fields: Any) -> str:
        """`path` is that of payments or payouts. Returns the path that undoes the new entry."""
        answer = self._with_key(path, {"amount": amount, "method": "cash", **fields}, ADMIN).json
        entries = (answer["invoice"]["payments"] if "invoice" in answer else
                   answer["statement"]["payouts"])
        return f"{sale}/payments/{entries[-1]['id']}/undo"

    def _undo(self, path: str) -> None:
        self._with_key(path, None, ADMIN)
        self.unlisted_notices += 1

    def _undo_later(self, path: str, *invoices: str) -> None:
        """The invoices are read before and after it."""
        reads = [request("GET", invoice, None, ADMIN) for invoice in invoices]
        self.reads += reads
        self.writes += [request("POST", path, None, ADMIN), *reads]

    def _old_act(self) -> None:
        """It leaves for the archive with the ledger, and the sale keeps the sums that it raised."""
        sale = self._sale("Old act")
        self._lots_of(sale, "old hand-over")
        ticket = self._item(sale, name="Seat", price=25, tax_percent=19, price_includes_tax=True,
                            admits=True)
        self._with_key(sale + "/open", None, ADMIN)
        self._bids("old hand-over", ann=70)
        self._with_key(ticket + "/orders", {"bidder": "ann"}, ADMIN)
        self._with_key(sale + "/close", None, ADMIN)
        invoice = sale + "/invoices/ann"
        undo = self._enter_cash(sale, invoice + "/payments", 100, donation=5,
                                collected=[self.lots["old hand-over"]])
        self._with_key(sale + "/invoices/issue", {}, ADMIN)
        self._undo_later(undo, invoice)

    def _acts(self) -> None:
        sale = self._sale("Acts")
        self._with_key(sale + "/open", None, ADMIN)
        self._joint_acts(sale)
        self._undone_payout(sale)
        self._displaced_discount(sale)
        self._moved_payment(sale)
        self._lines_behind_paid_ones(sale)
        self._read_papers(sale)
        self.reads += [request("GET", sale + path, None, ADMIN)
                       for path in ("/payments", "/givers", "/open_work")]

    def _sell(self, sale: str, lot: str, bidder: str, price: float) -> str:
        """Returns the id of the new lot."""
        self._lots_of(sale, lot, seller="sam")
        self._with_key(self._path(lot, "bid"), {"bidder": bidder, "amount": price}, ADMIN)
        self._end(lot)
        return self.lots[lot]

    def _joint_acts(self, sale: str) -> None:
        """Each act pays two bills, rounds up, and hands both lots over. The first one is undone."""
        lots = [self._sell(sale, "handed over", "ann", 92),
                self._sell(sale, "handed to a friend", "bob", 50)]
        ann, bob = sale + "/invoices/ann", sale + "/invoices/bob"

        def pay() -> str:
            return self._enter_cash(sale, ann + "/payments", 100, donation=8, collected=lots,
                                    other_invoices=[{"bidder": "bob", "amount": 50}])

        undone = pay()
        self._undo(undone)
        self.unlisted_notices += 1  # for the second bill
        self.writes.append(request("POST", undone, None, ADMIN))
        self._undo_later(pay(), ann, bob)

    def _undone_payout(self, sale: str) -> None:
        statement = sale + "/statements/sam"
        self._undo(self._enter_cash(sale, statement + "/payouts", 20))
        self._undo_later(self._enter_cash(sale, statement + "/payouts", 30), statement)

    def _displaced_discount(self, sale: str) -> None:
        """A refund takes the place of a discount on the whole bill, which its undo brings back."""
        invoice = sale + "/invoices/cid"
        lot = self._sell(sale, "discount displaced", "cid", 100)
        self._enter_cash(sale, invoice + "/payments", 100)
        self._with_key(invoice + "/lines", {"kind": "discount", "amount": 30}, ADMIN)
        self._undo_later(self._enter_cash(sale, invoice + "/payments", -90, auction_id=lot),
                         invoice)

    def _moved_payment(self, sale: str) -> None:
        """A payment keeps its id when a merge moves it. The other account's unpaid lot and
        shipping join the bill behind the paid lot."""
        (spare, _), (staying, _) = (self._guest(name, 500) for name in ("Maiden name", "Married"))
        invoice = f"{sale}/invoices/{staying}"
        self._sell(sale, "unpaid at the merge", f"#{staying}", 40)
        self._with_key(invoice + "/lines", {"kind": "shipping", "amount": 5}, ADMIN)
        self._sell(sale, "paid at the merge", f"#{spare}", 60)
        undo = self._enter_cash(sale, f"{sale}/invoices/{spare}/payments", 60)
        self._with_key(f"/api/accounts/{spare}/merge", {"into": staying}, ADMIN)
        self._undo_later(undo, invoice)

    def _lines_behind_paid_ones(self, sale: str) -> None:
        """Neither a higher price nor the award of an older lot makes the paid lot unpaid. The
        settlement shows this."""
        invoice = sale + "/invoices/dan"
        self._lots_of(sale, "awarded later")
        self._bids("awarded later", dan=20, eve=30)
        self._end("awarded later")
        self._sell(sale, "price raised", "dan", 40)
        self._sell(sale, "stays paid", "dan", 50)
        self._pay_balance(invoice)
        self._correct("price raised", "award", bidder="dan", price=70, force=True)
        self._correct("awarded later", "award", bidder="dan", price=20, force=True)
        self.reads.append(request("GET", invoice, None, ADMIN))
