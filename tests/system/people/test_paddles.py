#!/usr/bin/env python3
"""A house gives its guests paddles of its own."""

from __future__ import annotations

from itertools import permutations

from harness.accounts import ACCOUNTS, people
from harness.invoices import InvoicesTest, invoice_path
from harness.program import main


class Paddles(InvoicesTest):
    def setUp(self):
        self.gavel = self.unstarted_platform(environment=ACCOUNTS).start()
        self.guests = people(self.gavel, 4)

    def give(self, number, paddle, status=200, **options):
        return self.ask("PATCH", f"/accounts/{number}", {"paddle": paddle}, status, **options)

    def paddles(self):
        return [account["paddle"] for account in self.ask("GET", "/accounts")["accounts"]]

    def owners(self, paddle):
        return [one["number"] for one in self.ask("GET", f"/accounts?paddle={paddle}")["accounts"]]

    def test_chosen_paddles_displace_defaults_in_any_order_and_twice(self):
        for order in permutations((2, 3, 4)):
            self.assertEqual(self.paddles(), ["1", "2", "3", "4"])
            for number in order * 2:
                self.give(number, str(number - 1))
            self.assertEqual(self.paddles(), [None, "1", "2", "3"])
            self.assertEqual(list(map(self.owners, ("1", "003", "4", ""))), [[2], [4], [], []])
            for number in order:
                self.give(number, None)

    def test_a_paddle_has_one_owner(self):
        self.give(1, "Ä7")
        self.give(2, 5)
        self.ask("PATCH", "/accounts/3", {"paddle": " ä07", "name": "Cy"}, 409)
        for taken in (["8", "05"], ["8", "8"]):
            self.ask("POST", "/accounts", {"paddles": taken}, 409)
        made = self.ask("POST", "/accounts", {"paddles": [None, "100"]}, 201)["accounts"]
        self.assertEqual([(one["number"], one["paddle"]) for one in made], [(5, None), (6, "100")])
        self.ask("DELETE", "/accounts/1", status=204)
        self.ask("POST", "/accounts", {"paddle": "Ä7"}, 201)
        self.gavel.restart()
        self.assertEqual(self.paddles(), [None, "5", "3", "4", None, "100", "Ä7"])

    def test_only_the_desk_gives_paddles_and_only_usable_ones(self):
        for paddle in ("", " ", "#2", "＃2", "x" * 21, 1.5, -1, ["1"]):
            self.give(1, paddle, 400)
        for body in ({"count": 2, "paddle": "9"}, {"count": 2, "paddles": ["9"]}, {"paddles": "9"}):
            self.ask("POST", "/accounts", body, 400)
        self.give(1, "9", 403, headers=self.guests[0].headers)
        self.ask("GET", "/accounts?paddle=2", None, 403, self.guests[0].headers)
        self.give(1, "9", headers=people(self.gavel, 1, "clerk")[0].headers)

    def test_a_document_keeps_its_paddle_and_the_reference_has_the_account(self):
        ann, sale = self.guests[0], self.sale()
        self.give(1, "2")
        self.sold(sale, ann, 10)
        self.issue(invoice_path(sale, ann))
        self.give(1, "77")
        invoice = self.invoice(invoice_path(sale, ann))
        self.assert_has(invoice, paddle="77", bidder="#1", reference=f"{sale}-1")
        self.assertEqual(invoice["documents"][0]["paddle"], "2")
        self.assert_has(self.ask("GET", "/settlement")["winners"][0], bidder="#1", paddle="77")
        self.assert_has(self.ask("GET", "/me", headers=ann.headers)["account"], paddle="77")


if __name__ == "__main__":
    main()
