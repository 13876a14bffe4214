#!/usr/bin/env python3
"""200 strangers want single seats and tables in a hall of 120."""

from __future__ import annotations

import runpy
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from urllib.parse import urlsplit

from harness.accounts import Person, sign_in_by_code
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR, ROOT
from harness.http_client import call
from harness.invoices import ItemsTest
from harness.machines import MachinesTest
from harness.program import main
from harness.waiting import wait_for

CLOCK = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))
STRANGERS, CAPACITY, TABLE_SEATS = 200, 120, 8
HOLD_S = 30 * 60


@dataclass
class Stranger:
    person: Person
    seats: int
    page: str = ""  # at Stripe, once her seats are held


def seats_of(strangers: list[Stranger]) -> int:
    return sum(one.seats for one in strangers)


class TicketRush(ItemsTest, MachinesTest):
    def setUp(self) -> None:
        super().setUp()
        self.allow_mails_at_least_once()
        self.gavel = self.machine(self.enterContext(fake_stripe()))
        self.pool = self.enterContext(ThreadPoolExecutor(20))
        self.gala = self.sale(fees={}, capacity=CAPACITY)
        self.hall = f"/sales/{self.gala}"
        self.item(price=10, admits=True)
        self.item(price=10 * TABLE_SEATS, admits=True, seats=TABLE_SEATS)

    def sign_up(self, number: int) -> Stranger:
        person = sign_in_by_code(self.gavel, self.server, f"guest{number}@example.org", "Guest")
        return Stranger(person, TABLE_SEATS if number % 5 == 0 else 1)

    def try_to_buy(self, stranger: Stranger) -> None:
        body = {"lines": [{"item_id": "1" if stranger.seats == 1 else "2"}], "pay_now": True}
        answer = self.gavel.call("POST", f"/api{self.hall}/purchases", body,
                                 stranger.person.headers)
        if answer.status == 201:
            stranger.page = answer.json["url"]
        else:
            self.assertEqual((answer.status, answer.code), (409, "over_capacity"), answer)

    def rush(self, strangers: list[Stranger]) -> list[Stranger]:
        """All who have no card page try at once. Returns those who get one."""
        hopeful = [one for one in strangers if not one.page]
        list(self.pool.map(self.try_to_buy, hopeful))
        return [one for one in hopeful if one.page]

    def pay(self, stranger: Stranger) -> None:
        page = urlsplit(stranger.page)
        call(page.port or 0, "POST", page.path)
        self.ask("POST", "/me/card/check", {}, 200, stranger.person.headers)

    def let_the_holds_lapse(self) -> None:
        self.gavel.one.environment |= CLOCK["clock_at"](time.time() + HOLD_S + 60)
        self.gavel.restart()
        self.addCleanup(CLOCK["remove_shared_memory"], self.gavel.one.pid)

    def arrive(self, stranger: Stranger) -> int:
        return self.gavel.call("POST", f"/api{self.hall}/arrivals",
                               {"account": stranger.person.number}, OPERATOR).status

    def test_the_hall_is_never_oversold_and_abandoned_seats_return(self) -> None:
        strangers = list(self.pool.map(self.sign_up, range(STRANGERS)))
        holders = self.rush(strangers)
        self.assertEqual(seats_of(holders), CAPACITY)
        holders.sort(key=lambda one: one.seats)
        payers, leavers = holders[::2], holders[1::2]
        self.assertEqual({one.seats for one in leavers}, {1, TABLE_SEATS})
        list(self.pool.map(self.pay, payers))

        self.let_the_holds_lapse()
        wait_for(lambda: self.ask("GET", self.hall)["sale"]["seats_left"] == seats_of(leavers), 60,
                 "the abandoned seats return")
        latecomers = self.rush(strangers)
        self.assertEqual(seats_of(latecomers), seats_of(leavers))
        list(self.pool.map(self.pay, latecomers + leavers))  # the leavers' pages have expired
        wait_for(lambda: self.ask("GET", self.hall + "/seats")["counts"]["paid"] == CAPACITY, 30,
                 "all seats are paid")
        payments = self.ask("GET", self.hall + "/payments")["payments"]
        self.assertEqual(sum(one["amount"] for one in payments), 10 * CAPACITY)

        for party in payers + latecomers:  # each tries three doors at once
            self.assertCountEqual(self.pool.map(self.arrive, [party] * 3), [200, 409, 409])
        self.assertEqual(self.ask("GET", self.hall + "/door")["counts"],
                         dict.fromkeys(("arrived", "coming", "here"), CAPACITY))


if __name__ == "__main__":
    main()
