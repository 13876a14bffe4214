#!/usr/bin/env python3
"""Random sales through the book (invoice_sums.cpp) agree with a calculation in `decimal`."""

from __future__ import annotations

import decimal
import json
import os
import random
import subprocess
from collections import Counter, defaultdict
from decimal import Decimal
from typing import Any

from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import limit_s

SALES = 10_000
MINOR_UNITS = {"JPY": Decimal(1), "GBP": Decimal("0.01"), "KWD": Decimal("0.001")}
STARTING_BID, LIMIT = Decimal(1), Decimal(100_000_000_000)
BUYERS, CONSIGNORS = ("ann", "bob"), ("cy", "dee")
FREE_LINES = ("donation", "shipping", "charge", "discount")
ZERO = Decimal(0)

decimal.getcontext().prec = 60  # no product is rounded


def nonzero(amounts: dict) -> dict:
    return {key: amount for key, amount in amounts.items() if amount}


class Books:
    """The rules of invoices, as the manual states them. Nothing is kept that can be computed."""

    def __init__(self, unit: Decimal, fees: dict):
        self.unit, self.fees = unit, fees
        self.lots: list[dict] = []
        self.lines: dict[str, list[dict]] = defaultdict(list)
        self.exempt: dict[str, bool] = {}
        self.tiers: dict[str, list[dict]] = {}
        self.paid: dict[str, Decimal] = defaultdict(Decimal)  # by buyers, and to consignors
        self.last_paid: dict[str, Decimal] = defaultdict(Decimal)
        self.issued: dict[str, dict] = defaultdict(dict)
        self.documents: dict[str, list[tuple]] = defaultdict(list)
        self.last_number = 0

    def rounded(self, amount: Decimal) -> Decimal:
        return amount.quantize(self.unit, decimal.ROUND_HALF_UP)  # away from zero

    def by_tiers(self, price: Decimal, tiers: list[dict]) -> Decimal:
        ends = [min(price, tier.get("below", price)) for tier in tiers]
        return self.rounded(sum(((end - start) * tier["percent"] / 100 for start, end, tier
                                 in zip([ZERO, *ends], ends, tiers)), ZERO))

    def charged(self, buyer: str) -> list[tuple]:
        """Kind, origin, rate and amount of each line, as without an exemption."""
        lines = []
        for number, lot in enumerate(self.lots):
            if lot.get("buyer") == buyer:
                rate = lot.get("hammer_tax_percent", self.fees.get("hammer_tax_percent", 0))
                premium = self.by_tiers(lot["lot"], self.fees.get("premium", []))
                lines += [("hammer", number, rate, lot["lot"]),
                          ("premium", number, self.fees.get("premium_tax_percent", 0), premium)]
        for number, line in enumerate(self.lines[buyer]):
            sign = -1 if line["line"] == "discount" else 1
            kind = line.get("reduces", line["line"])
            lines.append((kind, number, line["tax_percent"], sign * line["amount"]))
        return lines

    def position(self, buyer: str) -> dict[tuple, Decimal]:
        """The amounts of the lines and taxes, by kind, origin and rate."""
        position = {(kind, number, 0 if self.exempt.get(buyer) else rate): amount
                    for kind, number, rate, amount in self.charged(buyer)}
        nets: dict[Decimal, Decimal] = defaultdict(Decimal)
        for (_, _, rate), amount in position.items():
            nets[rate] += amount
        taxes = {("tax", 0, rate): self.rounded(net * rate / 100) for rate, net in nets.items()}
        return nonzero(position | taxes)

    @staticmethod
    def sums(position: dict[tuple, Decimal], kinds: tuple = ("hammer", "premium", "tax")) -> dict:
        sums = {kind: sum(amount for key, amount in position.items() if key[0] == kind)
                for kind in kinds}
        return sums | {"total": sum(position.values())}

    def with_balance(self, party: str, sums: dict) -> dict:
        return sums | {"paid": self.paid[party], "balance": sums["total"] - self.paid[party]}

    def invoice(self, buyer: str) -> dict:
        return self.with_balance(buyer, self.sums(self.position(buyer)))

    def statement(self, consignor: str) -> dict:
        prices = [lot["lot"] for lot in self.lots
                  if lot.get("consignor") == consignor and "buyer" in lot]
        tiers = self.tiers.get(consignor, self.fees.get("commission", []))
        commission = sum((self.by_tiers(price, tiers) + self.fees.get("lot_fee", 0)
                          for price in prices), ZERO)
        nets = defaultdict(Decimal, {self.fees.get("commission_tax_percent", 0): commission})
        for line in self.lines[consignor]:
            nets[line["tax_percent"]] += line["charge"]
        fees = sum(nets.values())
        tax = sum(self.rounded(net * rate / 100) for rate, net in nets.items())
        return self.with_balance(consignor, {
            "hammer": sum(prices), "commission": commission, "charges": fees - commission,
            "tax": tax, "total": sum(prices) - fees - tax})

    def issue(self, buyer: str, cancels: bool = False) -> None:
        now, before = {} if cancels else self.position(buyer), self.issued[buyer]
        if now != before:
            sums = self.sums({key: now.get(key, 0) - before.get(key, 0) for key in now | before})
            self.last_number += 1
            kind = "credit_note" if sums["total"] < 0 or cancels else "invoice"
            self.documents[buyer].append((self.last_number, kind, *sums.values()))
            self.issued[buyer] = now

    def fit(self, buyer: str, discount: dict, least_total: Decimal) -> None:
        """Lowers the discount until the total is reached: from an estimate, unit by unit."""
        most, discount["amount"] = discount["amount"], ZERO
        rate = ZERO if self.exempt.get(buyer) else discount["tax_percent"]
        estimate = (self.invoice(buyer)["total"] - least_total) * 100 / (100 + rate)
        discount["amount"] = max(ZERO, min(most, self.rounded(estimate) + 2 * self.unit))
        while discount["amount"] and self.invoice(buyer)["total"] < least_total:
            discount["amount"] -= self.unit

    def discounts_of_bill(self, buyer: str) -> list[dict]:
        return [line for line in self.lines[buyer]
                if line["line"] == "discount" and line["amount"] and "reduces" not in line]

    def move_discounts(self, buyer: str) -> None:
        """The part that exceeds the lines of its rate is divided among the other rates."""
        discounts = self.discounts_of_bill(buyer)
        for discount in discounts[::-1]:
            nets: dict[Decimal, Decimal] = defaultdict(Decimal)
            for _, _, rate, amount in self.charged(buyer):
                nets[rate] += amount
            excess = min(-nets[discount["tax_percent"]], discount["amount"])
            if excess <= 0 or not discount["tax_percent"]:
                continue
            discount["amount"] -= excess
            room = sum(net for net in nets.values() if net > 0)
            excess = min(excess, room)
            for rate in sorted(rate for rate in nets if nets[rate] > 0):
                share = self.rounded(excess * nets[rate] / room)
                excess, room = excess - share, room - nets[rate]
                if same := [one for one in discounts if one["tax_percent"] == rate]:
                    same[0]["amount"] += share
                elif share:
                    discounts.append({"line": "discount", "tax_percent": rate, "amount": share})
                    self.lines[buyer].append(discounts[-1])

    def shrink_discounts(self, buyer: str) -> None:
        self.move_discounts(buyer)
        for line in reversed(self.discounts_of_bill(buyer)):
            if self.invoice(buyer)["total"] < 0:
                self.fit(buyer, line, ZERO)

    def reduce_only_line(self, buyer: str, amount: Decimal) -> bool:
        """False unless the invoice charges one free line, which can give the amount."""
        lines, goal = self.lines[buyer], self.invoice(buyer)["total"] - amount
        charged = [line for line in lines if line["line"] != "discount"]
        if len(charged) != 1 or any(lot.get("buyer") == buyer for lot in self.lots):
            return False
        [only] = charged
        rate = ZERO if self.exempt.get(buyer) else only["tax_percent"]
        most = only["amount"] - sum(line["amount"] for line in lines if "reduces" in line)
        if rate:
            most = min(most, sum(net for _, _, at, net in self.charged(buyer) if at == rate))
        lines.append({"line": "discount", "reduces": only["line"], "amount": most,
                      "tax_percent": only["tax_percent"]})
        self.fit(buyer, lines[-1], goal)
        rest = self.invoice(buyer)["total"] - goal
        if rest and not (rest == self.unit and rate and lines[-1]["amount"]):
            lines.pop()
            return False
        lines.append({"line": "discount", "tax_percent": ZERO, "amount": rest})
        return True

    def reduce_price(self, buyer: str, amount: Decimal) -> None:
        if self.reduce_only_line(buyer, amount):
            return
        position, goal = self.position(buyer), self.invoice(buyer)["total"] - amount
        gross: dict[Decimal, Decimal] = defaultdict(Decimal)
        for (_, _, rate), part in position.items():
            gross[rate] += part
        for rate in sorted((rate for rate in gross if rate and gross[rate] > 0), reverse=True):
            total = self.invoice(buyer)["total"]
            share = (total - goal) * gross[rate] / sum(max(ZERO, part) for other, part
                                                       in gross.items() if other <= rate)
            self.lines[buyer].append({"line": "discount", "tax_percent": rate,
                                      "amount": gross[rate] - position.get(("tax", 0, rate), 0)})
            self.fit(buyer, self.lines[buyer][-1], total - share)
        self.lines[buyer].append({"line": "discount", "tax_percent": ZERO,
                                  "amount": self.invoice(buyer)["total"] - goal})

    def settle(self, step: dict, amount: Decimal, balance: Decimal, returnable: Decimal) -> bool:
        party = step["party"]
        undoes = amount == -self.last_paid[party] or amount <= -self.paid[party]
        if amount > 0 and amount > balance and not undoes and not step.get("advance"):
            return False
        if amount < 0 and -amount > returnable:
            return False
        self.paid[party] += amount
        self.last_paid[party] = amount
        if step.get("reduce_price") and balance > amount:
            self.reduce_price(party, min(balance, ZERO) - amount)
            self.shrink_discounts(party)
        return True

    def apply(self, step: dict) -> bool:
        """Whether it is accepted."""
        party = step.get("party", "")
        if "lot" in step:
            self.lots.append(dict(step))
        elif "void" in step:
            self.shrink_discounts(self.lots[step["void"]].pop("buyer"))
        elif "charge" in step:
            self.lines[party].append(dict(step))
        elif "replace" in step:
            if not self.issued[party]:
                return False
            self.issue(party, cancels=True)
            self.issue(party)
        elif "line" in step:
            self.lines[party].append(dict(step))
            if step["line"] == "discount" and self.invoice(party)["total"] < 0:
                self.lines[party].pop()
                return False
            if step["line"] == "discount":
                self.shrink_discounts(party)
        elif "exempt" in step:
            self.exempt[party] = step["exempt"]
            self.shrink_discounts(party)
        elif "commission" in step:
            self.tiers[party] = step["commission"]
        elif "issue" in step:
            for buyer in [step["issue"]] if step["issue"] else BUYERS:
                self.issue(buyer)
        elif "pay" in step:
            return self.settle(step, step["pay"], self.invoice(party)["balance"], self.paid[party])
        else:  # a consignor whose fees exceed the prices pays the house
            balance = self.statement(party)["balance"]
            return self.settle(step, step["pay_out"], balance, max(self.paid[party], -balance))
        return True


class RandomSale:
    """`script` is the input of the program, and `books` and `accepted` what must come of it."""

    def __init__(self, chance: random.Random):
        self.chance = chance
        currency = chance.choice(list(MINOR_UNITS))
        self.unit = MINOR_UNITS[currency]
        self.digits = chance.choice((2, 4, 7, 15))  # of most amounts, in minor units
        fees = {"premium": self.tiers(), "commission": self.tiers(), "lot_fee": self.amount(),
                **{f"{name}_tax_percent": self.percent()
                   for name in ("premium", "hammer", "commission")}}
        fees = {name: value for name, value in fees.items() if chance.random() < 0.75}
        self.books = Books(self.unit, fees)
        self.script: dict[str, Any] = {"currency": currency, "fees": fees, "steps": []}
        self.accepted = []
        for number in range(chance.randint(3, 20)):
            step = self.lot() if number < 2 else self.step()
            self.script["steps"].append(step)
            self.accepted.append(self.books.apply(step))

    def amount(self) -> Decimal:
        digits = self.chance.randint(self.digits - 2, self.digits)
        return min(LIMIT, self.chance.randint(1, 10 ** digits) * self.unit)

    def percent(self) -> Decimal:
        """Round ones give halves, and equal rates on several lines."""
        if self.chance.random() < 0.3:
            return Decimal(self.chance.randint(0, 100_000)) / 1000
        return Decimal(self.chance.choice(("0", "10", "10", "12.5", "50", "100")))

    def tiers(self) -> list[dict]:
        ends = sorted({self.amount() for _ in range(self.chance.randint(0, 3))})
        return [*({"below": end, "percent": self.percent()} for end in ends),
                {"percent": self.percent()}]

    def lot(self) -> dict:
        optional = (("buyer", self.chance.choice(BUYERS), 0.9),
                    ("consignor", self.chance.choice(CONSIGNORS), 0.7),
                    ("hammer_tax_percent", self.percent(), 0.3))
        return {"lot": min(LIMIT, STARTING_BID - self.unit + self.amount()),
                **{name: value for name, value, odds in optional if self.chance.random() < odds}}

    def payment(self, sums: dict) -> Decimal:
        """Often at a bound, or just beyond it."""
        amount = self.chance.choice((sums["balance"], sums["balance"] + self.unit, self.amount(),
                                     -sums["paid"], -sums["paid"] - self.unit, -self.amount()))
        return max(-LIMIT, min(LIMIT, amount)) or self.unit

    def part_of(self, amount: Decimal) -> Decimal:
        part = self.books.rounded(Decimal(amount) * self.chance.randint(1, 7) / 7)
        return max(self.unit, min(LIMIT, part))

    def step(self) -> dict:
        chance, books = self.chance, self.books
        buyer, consignor = chance.choice(BUYERS), chance.choice(CONSIGNORS)
        sold = [number for number, lot in enumerate(books.lots) if "buyer" in lot]
        return chance.choice((
            self.lot, self.lot,
            lambda: {"void": chance.choice(sold)} if sold else self.lot(),
            lambda: {"line": chance.choice(FREE_LINES), "party": buyer, "amount": self.amount(),
                     "tax_percent": self.percent()},
            lambda: {"exempt": chance.random() < 0.5, "party": buyer},
            lambda: {"commission": self.tiers(), "party": consignor},
            lambda: {"replace": True, "party": buyer},
            lambda: {"line": "discount", "party": buyer, "tax_percent": self.percent(),
                     "amount": self.part_of(books.invoice(buyer)["total"])},
            lambda: {"pay": -self.part_of(books.paid[buyer]), "party": buyer, "reduce_price": True},
            lambda: {"charge": self.amount(), "party": consignor, "tax_percent": self.percent()},
            lambda: {"pay_out": self.amount(), "party": consignor, "advance": True},
            lambda: {"issue": buyer}, lambda: {"issue": ""},
            lambda: {"pay": self.payment(books.invoice(buyer)), "party": buyer},
            lambda: {"pay_out": self.payment(books.statement(consignor)), "party": consignor}))()


class InvoiceSums(SystemTest):
    def assert_sums(self, found: dict, expected: dict) -> None:
        self.assertEqual({name: found.get(name, 0) for name in expected}, expected)

    def check_parties(self, books: Books, result: dict) -> None:
        invoices, statements = ({paper["bidder"]: paper for paper in result[name]}
                                for name in ("invoices", "statements"))
        for buyer in BUYERS:
            invoice = invoices.get(buyer, {"documents": [], "taxes": []})
            self.assert_sums(invoice, books.invoice(buyer))
            self.assertEqual(nonzero({row["percent"]: row["tax"] for row in invoice["taxes"]}),
                             {rate: tax for (kind, _, rate), tax in books.position(buyer).items()
                              if kind == "tax"})
            self.assertEqual([tuple(document[name] for name in ("number", "kind", "hammer",
                                                                "premium", "tax", "total"))
                              for document in invoice["documents"]], books.documents[buyer])
        for consignor in CONSIGNORS:
            self.assert_sums(statements.get(consignor, {}), books.statement(consignor))

    def check_report(self, books: Books, report: dict) -> None:
        sums = books.sums({(*key, buyer): amount for buyer in BUYERS
                           for key, amount in books.position(buyer).items()},
                          ("hammer", "premium", "tax", *FREE_LINES))
        statements = [books.statement(consignor) for consignor in CONSIGNORS]
        consignors = {name: sum(one[name] for one in statements) for name in statements[0]}
        income = sums["premium"] + consignors["commission"] + sums["hammer"] - consignors["hammer"]
        passed_on = ("shipping", "charge")
        income += consignors["charges"] + sum(sums[kind] for kind in FREE_LINES
                                              if kind not in passed_on)
        paid = sum(books.paid[buyer] for buyer in BUYERS)
        self.assert_sums(report, {**sums, "whole_income": income, "paid": paid})
        self.assert_sums(report["consignors"], consignors)
        self.assertEqual(report["total"], report["consignors"]["total"] + report["whole_income"] +
                         sum(row["tax"] for row in report["taxes"]) +
                         sum(report[kind] for kind in passed_on))

    def test_random_sales_agree_with_an_independent_calculation(self) -> None:
        chance = self.seeded()
        sales = [RandomSale(chance) for _ in range(SALES)]
        # An amount has at most 15 digits, which a float keeps.
        scripts = [json.dumps(sale.script, default=float) for sale in sales]
        output = subprocess.run([os.environ["INVOICE_SUMS_BIN"]], input="\n".join(scripts),
                                stdout=subprocess.PIPE, text=True, check=True,
                                timeout=limit_s(300)).stdout.splitlines()
        self.assertEqual(len(output), SALES)
        seen: Counter[str] = Counter()
        for sale, script, line in zip(sales, scripts, output):
            result = json.loads(line, parse_float=Decimal)
            try:
                self.assertEqual(result["accepted"], sale.accepted)
                self.check_parties(sale.books, result)
                self.check_report(sale.books, result["report"])
            except AssertionError as error:
                raise AssertionError(f"{error}\nin the sale {script}") from None
            seen.update({"credit notes": "credit_note" in line, "refusals": not all(sale.accepted),
                         "sums above the limit": result["report"]["total"] > LIMIT,
                         "consignors who owe": result["report"]["consignors"]["total"] < 0})
        self.assertGreater(min(seen.values()), SALES // 20, seen)


if __name__ == "__main__":
    main()
