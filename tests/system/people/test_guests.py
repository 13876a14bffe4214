#!/usr/bin/env python3
"""Paddles and limits belong to a sale."""

from __future__ import annotations

from urllib.parse import quote

from harness.accounts import Person, cards, change, people, sign_in
from harness.gala import GalaTest
from harness.gavel_process import OPERATOR
from harness.invoices import invoice_path
from harness.program import main
from harness.waiting import wait_for


class Guests(GalaTest):
    def page(self, query="", sale=""):
        return self.ask("GET", f"/sales/{sale or self.gala}/guests?{query}")

    def found(self, query="", sale=""):
        return [guest["account"] for guest in self.page(query, sale)["guests"]]

    def paddles(self, headers=None):
        path = f"/sales/{self.gala}/paddles?accounts=1,2,3"
        return self.ask("GET", path, headers=headers or {})["paddles"]

    def test_the_same_paddle_bills_another_guest_a_year_later(self):
        later = self.sale(fees={})
        self.enter({"account": 1, "paddle": 104})
        self.enter({"account": 2, "paddle": "0104"}, {"account": 1}, sale=later)
        self.gavel.restart()
        self.assertEqual([self.found("paddle=104"), self.found("paddle=104", later)], [[1], [2]])
        for sale in self.gala, later:
            self.sold(sale, self.ann, 10)
        self.assertEqual(self.issue(invoice_path(self.gala, self.ann))["documents"][0]["paddle"],
                         "104")
        self.assertIsNone(self.invoice(invoice_path(later, self.ann))["paddle"])
        table = self.gavel.call("GET", "/api/settlement?format=csv", None, OPERATOR).text
        self.assertEqual([line.split(",")[10] for line in table.splitlines()],
                         ["paddle", "104", ""])

    def test_a_change_takes_effect_whole_or_not_at_all(self):
        self.enter({"account": 1, "paddle": "A1"}, {"account": 2, "paddle": "A2"})
        self.enter({"account": 1, "paddle": "A2"}, {"account": 2, "paddle": "A1"})
        before = self.page()
        refused = self.enter({"account": 1, "table": 6}, {"account": 3, "paddle": "a01"},
                             status=409)
        self.assertEqual(refused["error"], "paddle a01 belongs to another guest")
        self.enter({"account": 1, "paddle": "9"}, {"account": 3, "paddle": "9"}, status=409)
        self.enter({"account": 1, "table": 6}, {"account": 99}, status=404)
        self.assertEqual(self.page(), before)
        self.assertEqual([guest["paddle"] for guest in before["guests"]], ["A2", "A1"])

    def test_a_wrong_entry_is_named_by_its_position(self):
        for wrong in ({"account": 1}, {"account": "Bob"}, {"account": 2, "paddle": "#7"},
                      {"account": 2, "limit": -1}, {"account": 2, "table": "x" * 41},
                      {"account": 2, "checked_in": 1}, {"account": 2, "name": "Bob"}, 2):
            self.assertRegex(self.enter({"account": 1}, wrong, status=400)["error"],
                             r"^guests\[1\][:. ]")
        self.enter(status=400)
        self.enter(*({"account": number} for number in range(1, 1002)), status=400)

    def test_an_entrys_limit_replaces_the_accounts_in_its_sale_only(self):
        [stranger] = people(self.gavel, 1, limit=0)
        lot, elsewhere = self.open_lot(self.gala), self.open_lot(self.sale())
        appeal = self.item()
        self.enter({"account": stranger.number, "limit": 300}, {"account": 1, "limit": 20})
        self.bid(lot, self.ann, 21, 409)
        self.bid(elsewhere, self.ann, 21)
        self.bid(elsewhere, stranger, 30, 409)
        self.bid(lot, stranger, 50)
        self.order(appeal, stranger, 409, amount=251)
        self.order(appeal, stranger, amount=250)
        self.assertEqual(self.ask("GET", "/me", headers=stranger.headers)["account"]["guest_of"],
                         [{"sale_id": self.gala, "paddle": "5", "limit": 300, "table": None}])
        self.enter({"account": 1, "limit": "account"}, {"account": 2, "limit": None})
        self.bid(lot, self.ann, 1001, 409)
        self.bid(lot, self.ann, 1000)
        self.bid(lot, self.bob, 5000)

    def test_an_own_paddle_counts_until_the_list_has_paddles(self):
        self.ask("PATCH", "/accounts/3", {"paddle": "77"})
        self.assertEqual([self.found("paddle=2"), self.found("paddle=77")], [[2], [3]])
        self.enter({"account": 1, "paddle": "101"}, {"account": 2})
        for paddle, owner in ("2", 2), ("77", 3):
            page = self.page(f"paddle={paddle}")
            self.assertEqual((page["guests"], page["off_list"]["account"]), ([], owner))
        self.assertNotIn("off_list", self.page("paddle=1"))
        self.enter({"account": 3})
        self.assertEqual(self.found("paddle=77"), [3])
        self.enter({"account": 2, "paddle": "77"})
        self.assertEqual([guest["paddle"] for guest in self.page()["guests"]], ["101", "77", None])

    def test_a_search_finds_paddles_names_and_addresses(self):
        self.ask("PATCH", "/accounts/1", {"name": "Zoë O’Hart"})
        self.ask("PUT", "/accounts/1/email", {"email": "zoe12@example.org"}, 204)
        self.ask("PATCH", "/accounts/2", {"name": "Bob Hartley"})
        self.ask("PATCH", "/accounts/3", {"name": "Cy Hart"})
        self.enter({"account": 1, "paddle": "T5"}, {"account": 2, "paddle": "120"})
        for typed, guests in (("hart", [1, 2]), ("O'Hart, zoe", [1]), ("12@EXAMPLE", [1]),
                              ("12", [2]), ("t05", [1]), ("#2", [2]), ("nobody", [])):
            self.assertEqual(self.found(f"q={quote(typed)}"), guests, typed)
        self.assertEqual(self.found("q=hart&all=1"), [1, 2, 3])
        self.assertEqual([self.found("q=hart&paddle=hart"), self.found("q=hart&paddle=t5")],
                         [[1, 2], [1]])
        self.ask("PATCH", "/accounts/2", {"name": "Bob Stone"})
        self.ask("DELETE", "/accounts/1", status=204)
        self.assertEqual(self.found("q=hart&all=1"), [3])
        self.enter({"account": 3, "paddle": "T5"})

    def test_pages_have_each_guest_once(self):
        numbers = [card["number"] for card in cards(self.gavel, 250)]
        self.enter(*({"account": number, "checked_in": number % 2 == 0} for number in numbers))
        self.bid(self.open_lot(self.gala), self.bob, 5)
        seen, after = [], 0
        while after is not None:
            page = self.page(f"after={after}")
            seen += [guest["account"] for guest in page["guests"]]
            after = page["next"]
        self.assertEqual(seen, [2, *numbers])
        self.assertEqual(page["counts"], {
            "guests": 251, "checked_in": 125, "with_bids": 1, "coming": 250, "here": 125})

    def test_nothing_reveals_a_sealed_bid_on_an_open_lot(self):
        self.enter({"account": 1, "paddle": "101"})
        lot = self.open_lot(self.gala, format="vickrey")

        def known():
            return [self.page(), self.paddles(), self.ask("GET", f"/sales/{self.gala}/open_work")]

        before = known()
        self.bid(lot, self.ann, 50)
        self.bid(lot, self.bob, 40)
        self.assertEqual(known(), before)
        self.ask("POST", f"/auctions/{lot}/close")
        self.assertEqual((self.found(), self.paddles()), ([1, 2], {"1": "101"}))

    def test_only_the_paddles_of_public_bids_are_public(self):
        self.enter(*({"account": number, "paddle": 100 + number} for number in (1, 2, 3)))
        self.bid(self.open_lot(self.gala), self.ann, 5)
        self.order(self.item(), self.bob, amount=10)
        self.assertEqual(self.paddles(), {"1": "101"})
        self.assertEqual(self.paddles(self.cy.headers), {"1": "101", "3": "103"})
        self.assertEqual(len(self.paddles(self.clerk.headers)), 3)

    def test_a_merge_joins_two_entries_and_both_paddles_find_the_guest(self):
        self.enter({"account": 1, "paddle": "101", "limit": 50},
                   {"account": 2, "paddle": "102", "limit": 80, "table": "6", "checked_in": True})
        self.ask("POST", "/accounts/2/merge", {"into": 1})
        self.enter({"account": 1, "paddle": "101"})
        [guest] = self.page("paddle=102")["guests"]
        self.assert_has(guest, account=1, paddle="101", other_paddles=["102"], limit=80, table="6",
                        checked_in=True)
        self.assertEqual(self.found(), [1])
        self.enter({"account": 2}, status=409)
        self.enter({"account": 3, "paddle": "102"}, status=409)

    def test_only_the_staff_see_the_usual_limit_of_a_sale(self):
        path = f"/sales/{self.gala}"
        self.assertNotIn("guest_limit", self.ask("GET", path)["sale"])
        for limit in None, 500:
            self.ask("PATCH", path, {"guest_limit": limit})
            self.assertEqual(self.ask("GET", path)["sale"]["guest_limit"], limit)
        self.assertNotIn("guest_limit", self.ask("GET", path, headers=self.ann.headers)["sale"])

    def test_a_removed_guest_keeps_her_bill(self):
        self.enter({"account": 1, "paddle": "101"})
        self.sold(self.gala, self.ann, 10)
        self.ask("DELETE", f"/sales/{self.gala}/guests/1", status=204)
        self.ask("DELETE", f"/sales/{self.gala}/guests/1", status=404)
        self.assert_has(self.page()["guests"][0], account=1, listed=False, has_bid=True)
        self.assertEqual(self.invoice(invoice_path(self.gala, self.ann))["balance"], 10)

    def test_the_list_is_the_desks_and_clerks_change_only_guests(self):
        path = f"/sales/{self.gala}/guests"
        [auditor] = people(self.gavel, 1, "auditor")
        for caller in self.ann, auditor:
            self.ask("GET", path, None, 403, caller.headers)
            self.ask("PATCH", path, {"guests": [{"account": 1}]}, 403, caller.headers)
        self.ask("GET", path, None, 401, {})
        self.enter({"account": self.clerk.number, "limit": None}, status=403)
        self.ask("PATCH", path, {"guests": [{"account": self.clerk.number}]})
        self.ask("DELETE", f"{path}/{self.clerk.number}", None, 403, self.clerk.headers)
        self.ask("GET", "/sales/1/guests", status=404)

    def joined(self, path: str, **fields: object) -> Person:
        made = self.ask("POST", path, fields, 201)
        return sign_in(self.gavel, made.get("link") or made["accounts"][0]["link"], "Dee")

    def test_the_sales_limit_caps_everybody_who_was_given_no_other(self) -> None:
        capped = [self.joined("/accounts"), self.joined("/links"), self.joined("/links", uses=200)]
        self.ask("PATCH", f"/sales/{self.gala}", {"guest_limit": 500})
        self.ask("POST", f"/accounts/{self.joined('/accounts').number}/merge",
                 {"into": capped[1].number})
        self.gavel.restart()
        for guest in capped:
            lot = self.open_lot(self.gala)
            self.bid(lot, guest, 501, 409)
            self.bid(lot, guest, 500)
        self.assert_has(self.ask("GET", "/me", None, 200, capped[0].headers)["account"],
                        limit=None, sale_limits=[{"sale_id": self.gala, "limit": 500}])
        change(self.gavel, capped[0], limit=None)
        for guest in capped[0], self.joined("/accounts", limit=None):
            self.bid(self.open_lot(self.gala), guest, 1_000_000)

    def test_a_posters_limit_counts_only_in_its_sale(self) -> None:
        dee, twin = (self.joined("/links", uses=9, limit=4000) for _ in range(2))
        later = self.sale(guest_limit=200, tickets_approve=True)
        self.ask("POST", f"/accounts/{twin.number}/merge", {"into": self.ann.number})
        self.bid(self.open_lot(later), dee, 4000, 409)
        slip = self.joined("/accounts", limit=4000, sale_id=self.gala)
        self.ask("POST", "/links", {"uses": 9, "sale_id": "99"}, 400)
        self.gavel.restart()
        for guest in dee, slip, twin:
            self.bid(self.open_lot(self.gala), guest, 4000)
            self.bid(self.open_lot(later), guest, 4000, 409)
        self.bid(self.open_lot(self.gala), self.joined("/links", uses=9, limit=900), 900, 409)
        self.bid(self.open_lot(later), dee, 1, 409)
        self.ask("POST", "/sign_out", {}, 204, slip.headers)
        self.assertEqual(self.found("waiting=1", later), [dee.number])
        self.bid(self.open_lot(later), self.joined("/links", uses=9, limit=900, sale_id=None), 900)

    def test_a_paid_lot_outside_sales_frees_the_limit_in_its_currency(self) -> None:
        def lot(currency: str = "EUR") -> str:
            body = {"name": "Lamp", "starting_bid": 1, "currency": currency}
            return self.ask("POST", "/auctions", body, 201)["auction"]["id"]

        won, wanted = lot(), lot()
        self.bid(won, self.ann, 600)
        self.ask("POST", f"/auctions/{won}/close")
        self.bid(lot("USD"), self.ann, 1000)
        self.bid(wanted, self.ann, 401, 409)
        self.ask("POST", "/settlement", {"auctions": [won], "paid": True})
        self.gavel.restart()
        self.assertEqual(self.ask("GET", "/accounts/1")["account"]["commitments"],
                         [{"currency": "USD", "committed": 1000}])
        self.bid(wanted, self.ann, 1001, 409)
        self.bid(wanted, self.ann, 900)
        self.ask("POST", "/settlement", {"auctions": [won], "paid": False})
        self.bid(lot(), self.ann, 1, 409)

    def test_a_helper_whose_role_is_taken_does_not_wait_for_approval(self) -> None:
        helper = self.joined("/accounts", role="clerk", limit=0)
        change(self.gavel, helper, role="bidder")
        self.gavel.restart()
        self.assertEqual(self.found("waiting=1"), [])
        self.assertEqual(self.ask("GET", f"/sales/{self.gala}/open_work")["open_work"], [])

    def test_the_audit_log_has_long_lists_whole(self) -> None:
        made = {"count": 200, "paddles": [f"P{number}" for number in range(200)]}
        guests = [{"account": account["number"], "limit": 5000}
                  for account in self.ask("POST", "/accounts", made, 201)["accounts"][:40]]
        self.enter(*guests)

        def changes() -> list[dict]:
            return [row.get("change", {}) for row in self.ask("GET", "/audit")["rows"]]

        wait_for(lambda: any("guests" in one for one in changes()), 10, "the row is stored")
        self.assertIn({"guests": guests}, changes())
        self.assertIn(made, changes())

    def test_deleting_an_account_with_balances_or_tickets_needs_force(self) -> None:
        self.sold(self.gala, self.ann, 80, seller=self.cy.name)
        self.sold(self.sale(rehearsal=True), self.ann, 5)
        lamp = self.ask("POST", "/auctions", {"name": "Lamp", "starting_bid": 1}, 201)["auction"]
        self.bid(lamp["id"], self.ann, 5)
        self.ask("POST", f"/auctions/{lamp['id']}/close")
        self.order(self.item(price=25, admits=True), self.bob, quantity=2)
        self.pay(invoice_path(self.gala, self.bob), 50)
        self.ask("DELETE", "/accounts/1", None, 409, self.ann.headers)
        self.ask("DELETE", "/accounts/3", None, 403, self.clerk.headers)
        for person, headers, expected in (
                (self.ann, OPERATOR, "has 1 unpaid lot, owes 80.00 GBP"),
                (self.bob, self.bob.headers, "holds 2 tickets"),
                (self.cy, OPERATOR, "is owed 80.00 GBP")):
            path = f"/accounts/{person.number}"
            refusal = self.ask("DELETE", path, None, 409, headers)
            self.assertIn(f"the account {expected} in sale {self.gala}", refusal["error"])
            self.assert_has(self.ask("GET", path)["account"], state="active")
            self.ask("DELETE", path, {"force": True}, 204, headers)
            self.ask("DELETE", path, None, 204)
        self.ask("DELETE", f"/accounts/{self.clerk.number}", None, 204)

    def test_a_consignor_with_a_lot_on_sale_is_deleted_only_with_force(self) -> None:
        self.open_lot(self.gala, seller=self.cy.name)
        path = f"/accounts/{self.cy.number}"
        self.assert_has(self.ask("GET", path + "/unsettled")["sales"][0], open_lots=1)
        self.assertIn("sells 1 lot", self.ask("DELETE", path, None, 409)["error"])
        self.ask("DELETE", path, {"force": True}, 204)

    def test_only_its_owner_and_operators_read_what_an_account_has_not_settled(self) -> None:
        self.order(self.item(price=25, admits=True), self.bob, quantity=2)
        self.ask("POST", "/accounts/2/merge", {"into": 1})
        path = "/accounts/1/unsettled"
        self.assertEqual(self.ask("GET", path, headers=self.ann.headers), {
            "unpaid_lots": 0,
            "sales": [{"sale_id": self.gala, "sale_name": "Gala", "currency": "GBP",
                       "invoice_balance": 50, "statement_balance": 0, "tickets": 2,
                       "waiting_receipts": 0}]})
        for other in self.cy, self.clerk:
            self.ask("GET", path, None, 403, other.headers)
        self.pay(invoice_path(self.gala, self.ann), 50)
        self.ask("POST", f"/sales/{self.gala}/close")
        self.assertEqual(self.ask("GET", path)["sales"], [])


if __name__ == "__main__":
    main()
