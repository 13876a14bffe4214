#!/usr/bin/env python3
"""The routes with which a spreadsheet of lots or guests is imported, and imported again."""

from __future__ import annotations

from harness.accounts import people, sign_in
from harness.gavel_process import OPERATOR
from harness.invoices import InvoicesTest
from harness.machines import MachinesTest
from harness.program import main


class Lots(InvoicesTest):
    def setUp(self) -> None:
        self.gavel = self.platform()
        self.gala = self.sale()

    def rows(self, count: int) -> list:
        return [{"sale_id": self.gala, "name": f"Row {number}", "starting_bid": 5}
                for number in range(1, count + 1)]

    def catalogue(self) -> list[tuple[str, str]]:
        return [(lot["lot_number"], lot["name"])
                for lot in self.ask("GET", f"/auctions?sale_id={self.gala}")["auctions"]]

    def test_200_lots_keep_their_order_and_a_repeated_request_adds_none(self) -> None:
        body, key = {"auctions": self.rows(200)}, {**OPERATOR, "Idempotency-Key": "first"}
        for _ in range(2):
            self.assert_has(self.ask("POST", "/auctions/bulk", body, 200, key),
                            submitted=200, created=200)
            self.assertEqual(self.catalogue(), [(str(n), f"Row {n}") for n in range(1, 201)])
        for wrong in ([], self.rows(201), "all"):
            self.assertIn("auctions",
                          self.ask("POST", "/auctions/bulk", {"auctions": wrong}, 400)["error"])

    def test_each_lot_gets_the_answer_that_it_would_get_alone(self) -> None:
        [row] = self.rows(1)
        rows = [{**row, "lot_number": "7"}, {**row, "lot_number": "7"}, {**row, "name": ""}, 5,
                {**row, "hammer_tax_percent": 101}, row]
        answer = self.ask("POST", "/auctions/bulk", {"auctions": rows})
        self.assertEqual([result["status"] for result in answer["results"]],
                         [201, 409, 400, 400, 400, 201])
        self.assertIn("hammer_tax_percent", answer["results"][4]["response"]["error"])
        self.assertEqual(self.catalogue(), [("7", "Row 1"), ("8", "Row 1")])
        for status, headers in ((401, {}), (403, people(self.gavel, 1)[0].headers)):
            self.ask("POST", "/auctions/bulk", {"auctions": [row]}, status, headers)
        self.assertEqual(len(self.catalogue()), 2)

    def test_an_edit_sets_and_removes_the_rules_that_a_row_can_have(self) -> None:
        path = f"/auctions/{self.open_lot(self.gala)}"
        rules = {"increments": 5, "buy_now_price": 90, "buy_now_policy": "always",
                 "hammer_tax_percent": 7.5}
        created = self.ask("GET", f"/auctions/{self.open_lot(self.gala, **rules)}")["auction"]
        self.assert_has(created, buy_now_price=90, hammer_tax_percent=7.5)
        self.assert_has(self.ask("PATCH", path, rules)["auction"],
                        **{name: created[name] for name in rules})
        none = dict.fromkeys(rules)
        self.assert_has(self.ask("PATCH", path, none)["auction"], **none)

    def test_operators_read_all_reserves_of_a_sale_and_consignors_their_own(self) -> None:
        consignor, other = people(self.gavel, 2, "seller")
        own = self.open_lot(self.gala, seller=consignor.name, reserve=50)
        houses = self.open_lot(self.gala, reserve=60.5)
        self.open_lot(self.gala)
        single = self.gavel.create(reserve=70, duration_seconds=3600)["id"]
        path = f"/reserves?sale_id={self.gala}"
        for headers, reserves in ((OPERATOR, {own: 50, houses: 60.5}),
                                  (consignor.headers, {own: 50}), (other.headers, {})):
            self.assertEqual(self.ask("GET", path, headers=headers), {"reserves": reserves})
        self.assertEqual(self.ask("GET", "/reserves"), {"reserves": {single: 70}})
        self.ask("GET", path, None, 401, {})
        self.ask("GET", "/reserves?sale_id=5", None, 404)


class Guests(InvoicesTest, MachinesTest):
    def test_the_desk_gives_a_bidder_a_first_address_which_signs_in(self) -> None:
        gavel = self.gavel = self.machine()
        (ann, bob), (clerk, colleague) = people(gavel, 2), people(gavel, 2, "clerk")
        for account, email, caller, status in (
                (ann, "ann@example.org", bob, 403), (ann, "ann", clerk, 400),
                (ann, "ann@example.org", clerk, 204), (ann, "Ann@example.org", clerk, 204),
                (ann, "other@example.org", clerk, 409), (bob, "ann@example.org", clerk, 409),
                (colleague, "desk@example.org", clerk, 403)):
            self.ask("PUT", f"/accounts/{account.number}/email", {"email": email}, status,
                     caller.headers)
        self.assertEqual(sign_in(gavel, self.mailed_link(gavel, "ann@example.org")).number,
                         ann.number)
        self.assertIsNone(self.me(gavel, bob).get("email"))


if __name__ == "__main__":
    main()
