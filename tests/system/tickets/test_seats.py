#!/usr/bin/env python3
"""Seats with their names and answers, and the API of the door."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import quote

from harness.accounts import Person, people
from harness.gala import GalaTest
from harness.invoices import invoice_path
from harness.machines import files_with
from harness.program import main
from harness.waiting import wait_for
from test_conventions import metrics


class Seats(GalaTest):
    """Ann has ordered the seats 1-1 to 1-3, and Bob 2-1."""

    def setUp(self) -> None:
        super().setUp()
        self.ask("PATCH", "/accounts/1", {"name": "Ann Reed"})
        self.ticket = self.item(price=10, admits=True)
        self.order(self.ticket, self.ann, quantity=3)
        self.order(self.ticket, self.bob)

    def change(self, *seats: dict, by: Person | None = None, status: int = 200) -> dict:
        headers = {**(by or self.clerk).headers, "Accept": "application/problem+json"}
        return self.ask("PATCH", f"/sales/{self.gala}/seats", {"seats": seats}, status, headers)

    def column(self, name: str, by: Person | None = None) -> list:
        page = self.ask("GET", f"/sales/{self.gala}/seats", headers=(by or self.clerk).headers)
        return [seat[name] for seat in page["seats"]]

    def door(self, query: str = "") -> dict:
        return self.ask("GET", f"/sales/{self.gala}/door?{query}", headers=self.clerk.headers)

    def found(self, text: str) -> list[int]:
        return [party["account"] for party in self.door("q=" + quote(text))["parties"]]

    def arrive(self, status: int = 200, **body: Any) -> dict:
        return self.ask("POST", f"/sales/{self.gala}/arrivals", body, status, self.clerk.headers)

    def test_a_buyer_names_her_own_seats_all_or_none(self) -> None:
        question = {"text": "Meal", "choices": ["Fish", "Lentils"]}
        self.ask("PATCH", f"/sales/{self.gala}", {"seat_question": question})
        good = {"id": "1-2", "name": " Zoë  Nair", "answer": "Fish"}
        for status, wrong in ((404, {"id": "2-1", "name": "X"}), (404, {"id": "1-4"}),
                              (403, {"id": "1-3", "arrived": True}), (400, {"id": "3"}),
                              (403, {"id": "1-3", "account": 3}), (400, good),
                              (400, {"id": "1-3", "answer": "Beef"}),
                              (400, {"id": "1-3", "name": "x" * 101})):
            self.change(good, wrong, by=self.ann, status=status)
        self.change(good, {"id": "2-1", "account": 99}, status=404)
        self.assertEqual(self.column("name", self.ann), ["Ann Reed", None, None])
        for path in "seats?buyer=2", "door":
            self.ask("GET", f"/sales/{self.gala}/{path}", None, 403, self.ann.headers)
        self.assert_has(self.change(good, by=self.ann)["seats"][0], name="Zoë Nair", own=False)
        self.assertEqual([self.found(text) for text in ("nair zoe", "reed", "zoe reed", "2")],
                         [[1], [1], [], [2]])
        self.change({"id": "1-2", "name": None}, {"id": "2-1", "answer": "Lentils"})
        self.assertEqual(self.column("answer"), [None, "Fish", None, "Lentils"])
        self.assertEqual(self.found("zoe"), [])

    def test_a_name_is_only_in_its_buyers_record_and_follows_merge_and_erasure(self) -> None:
        def send_with_key() -> None:
            body = {"seats": [{"id": "1-2", "name": "Quillfeather", "answer": "Quillfeather"}]}
            self.ask("PATCH", f"/sales/{self.gala}/seats", body, 200,
                     {**self.ann.headers, "Idempotency-Key": "names"})

        send_with_key()
        self.change({"id": "1-2", "name": "Ida Quillfeather"}, {"id": "2-1", "name": "Tom"})
        send_with_key()
        self.ask("POST", "/accounts/1/merge", {"into": 2})
        self.gavel.restart()
        self.assertEqual(self.column("name", self.bob)[1:], ["Ida Quillfeather", None, "Tom"])
        self.assertEqual(self.found("quill"), [2])
        files = files_with("Quillfeather", self.gavel.folder)
        self.assertEqual({file.name.removesuffix("-wal") for file in files
                          if not file.match("scheduled-backup/people-*")}, {"people.db"})
        self.issue(invoice_path(self.gala, self.bob))
        self.pay(invoice_path(self.gala, self.bob), 40)
        self.ask("DELETE", "/accounts/2", {"force": True}, 204)
        self.assertEqual((self.column("name"), self.found("quill")), ([None] * 4, []))
        wait_for(lambda: not files_with("Quillfeather", self.gavel.folder), 30, "it is erased")

    def test_after_a_merge_each_seat_keeps_its_person_and_the_door_finds_both(self) -> None:
        self.ask("PATCH", "/accounts", {"accounts": [
            {"account": 2, "name": "Bob Hale"}, {"account": 3, "name": "Cy Lund"}]})
        self.change({"id": "1-2", "account": 3})
        for merged, into in (3, 1), (1, 2):
            self.ask("POST", f"/accounts/{merged}/merge", {"into": into})
            self.assertEqual(self.column("name"), ["Ann Reed", "Cy Lund", None, "Bob Hale"])
            self.assertEqual([self.found("reed"), self.found("lund")], [[into], [into]])
        self.assertEqual(self.door()["parties"][0]["other_names"], ["Ann Reed", "Cy Lund"])

    def test_a_companions_name_and_answer_are_erased_with_her_own_account(self) -> None:
        self.change({"id": "1-2", "name": "Quillfeather", "answer": "Quillfeather", "account": 3},
                    {"id": "1-3", "name": "Tom"})
        self.ask("DELETE", "/accounts/3", status=204)
        self.assertEqual(self.column("name", self.ann), ["Ann Reed", None, "Tom"])
        wait_for(lambda: not files_with("Quillfeather", self.gavel.folder), 30, "it is erased")
        self.change({"id": "1-2", "name": "Ida"}, by=self.ann)
        self.ask("DELETE", "/accounts/3", status=204)
        self.assertEqual(self.column("name", self.ann), ["Ann Reed", "Ida", "Tom"])

    def test_the_door_and_the_list_find_a_name_as_people_type_it(self) -> None:
        self.ask("PATCH", "/accounts/2", {"name": "Søren Bjørk"})
        self.change({"id": "1-2", "name": "Jörg Müller"})
        self.assertEqual([self.found(text) for text in ("soren", "bjork", "mueller", "muller")],
                         [[2], [2], [1], [1]])
        guests = self.ask("GET", f"/sales/{self.gala}/guests?q=bjoerk")["guests"]
        self.assertEqual([guest["account"] for guest in guests], [2])

    def test_a_sign_between_the_parts_of_a_name_counts_as_a_blank(self) -> None:
        self.ask("PATCH", "/accounts/2", {"name": "Marie Luce Roy"})
        self.change({"id": "1-2", "name": "Jean-Paul Dea"})
        typed = ("marie-luce", "m.roy", "marie–luce", "jean paul", "jean-paul", "-")
        self.assertEqual([self.found(text) for text in typed], [[2], [2], [2], [1], [1], []])
        guests = self.ask("GET", f"/sales/{self.gala}/guests?q=marie-luce")["guests"]
        self.assertEqual([guest["account"] for guest in guests], [2])

    def test_invited_guests_take_no_room_until_they_are_marked_as_coming(self) -> None:
        def counts() -> list[int]:
            door, sale = self.door()["counts"], self.ask("GET", f"/sales/{self.gala}")["sale"]
            self.assert_has(self.ask("GET", f"/sales/{self.gala}/guests")["counts"], **door)
            return [door["coming"], sale["seats_left"]]

        self.ask("PATCH", f"/sales/{self.gala}", {"capacity": 10})
        self.enter(*({"account": one.number} for one in people(self.gavel, 30)))
        self.assertEqual(counts(), [4, 6])
        self.enter({"account": 3, "party_size": 101}, status=400)
        self.enter({"account": 3, "coming": True, "party_size": 4})
        self.gavel.restart()
        self.assertEqual(counts(), [8, 2])

    def test_after_the_event_only_the_desk_sells_tickets(self) -> None:
        def offer() -> list:
            sale = self.ask("GET", path)["sale"]
            return [sale.get("sells_tickets"), sale.get("tickets_until")]

        path, orders = f"/sales/{self.gala}", f"/sales/{self.gala}/items/1/orders"
        self.ask("PATCH", path, {"starts_at": 2000, "ends_at": 1000}, 400)
        self.ask("PATCH", path + "/items/1", {"on_sale_until": 4_000_000_000})
        self.assertEqual(offer(), [True, 4_000_000_000])
        self.ask("PATCH", path, {"starts_at": 1000, "ends_at": 2000})
        self.assertEqual(offer(), [None, None])
        headers = {**self.cy.headers, "Accept": "application/problem+json"}
        self.assertEqual(self.ask("POST", orders, {}, 409, headers)["code"], "offer_over")
        self.ask("POST", orders, {"bidder": self.cy.name}, 201, self.clerk.headers)

    def test_contacts_are_stored_together_and_each_is_refused_by_itself(self) -> None:
        def change(*accounts: dict, status: int = 200, by: Person = self.clerk) -> dict:
            return self.ask("PATCH", "/accounts", {"accounts": accounts}, status, by.headers)

        bob = {"account": 2, "name": "Bob", "email": "bob@example.org", "address": "1 Quay"}
        change(bob, status=403, by=self.bob)
        change(bob, bob, status=400)
        change(*({"account": number} for number in range(1, 52)), status=400)
        for _ in range(2):
            refused = change(bob, {"account": self.clerk.number, "name": "X"}, {"account": 99},
                             {"account": 3, "name": "#1"})["refused"]
            self.assertEqual([one["status"] for one in refused], [403, 404, 400])
        for taken in {"account": 3, "email": "BOB@example.org"}, {**bob, "email": "b@example.org"}:
            self.assertEqual(change(taken)["refused"][0]["status"], 409)
        self.assert_has(self.ask("GET", f"/sales/{self.gala}/guests?q=bob")["guests"][0], **bob)

    def test_three_doors_admit_each_party_once_with_a_paddle_of_its_own(self) -> None:
        self.enter({"account": 3, "paddle": "100"})
        table = self.item(price=80, admits=True, seats=8)
        buyers = people(self.gavel, 12)
        for buyer in buyers:
            self.order(table, buyer)

        def check_in(buyer: Person) -> int:
            return self.gavel.call("POST", f"/api/sales/{self.gala}/arrivals",
                                   {"account": buyer.number}, self.clerk.headers).status

        with ThreadPoolExecutor(3) as doors:
            statuses = sorted(doors.map(check_in, [one for one in buyers for _ in range(2)]))
        self.assertEqual(statuses, [200] * 12 + [409] * 12)
        door = self.door()
        self.assertEqual(door["counts"], {"arrived": 96, "coming": 100, "here": 96})
        self.assertEqual(sorted(int(party["paddle"]) for party in door["parties"][3:]),
                         list(range(101, 113)))

    def test_a_companion_with_her_own_paddle_stays_in_her_party(self) -> None:
        self.enter({"account": 2, "paddle": "100"})
        self.arrive(account=1)
        self.ask("PATCH", "/accounts/3", {"name": "Cy Hale"})
        self.change({"id": "1-2", "account": 3})
        arrived = self.arrive(account=3, again=True)
        self.assert_has(arrived["party"]["seats"][1], name="Cy Hale", paddle="102")
        self.assertEqual(arrived["counts"], {"arrived": 3, "coming": 4, "here": 3})
        self.assertEqual([self.found(text) for text in ("hale", "102", "")], [[1], [1], [1, 2]])
        self.assertEqual(self.arrive(account=1, undo=True)["counts"]["arrived"], 1)

    def test_the_guest_list_shows_unpaid_and_returned_seats(self) -> None:
        bill = invoice_path(self.gala, self.ann)
        self.pay(bill, 30)
        self.refund(bill, 10, 400, line=1, seats=["1-2"])
        self.refund(bill, 10, 409, line=1, quantity=1, seats=["2-1"])
        self.refund(bill, 10, line=1, quantity=1, seats=["1-2"])
        self.order(self.item(price=0, admits=True), self.cy, quantity=2)
        self.ask("POST", invoice_path(self.gala, self.cy) + "/lines",
                 {"kind": "discount", "line": 1, "quantity": 1})
        self.assertEqual(self.column("state"),
                         ["paid", "returned", "paid", "unpaid", "paid", "returned"])
        [ann] = self.enter({"account": 1, "checked_in": True})["guests"]
        self.assertEqual(ann["seats"], {"paid": 2, "unpaid": 0, "returned": 1, "arrived": 2})
        self.assert_has(self.ask("GET", f"/sales/{self.gala}/guests")["counts"],
                        guests=3, checked_in=1, coming=4, arrived=2)

    def test_the_buyers_own_seat_is_not_her_childs(self) -> None:
        self.item(price=0, admits=True)
        lines = [{"item_id": item, "quantity": 1} for item in ("2", "1")]
        self.ask("POST", f"/sales/{self.gala}/purchases", {"lines": lines}, 201, self.cy.headers)
        self.assertEqual(self.column("own", self.cy), [False, True])

    def test_a_buyer_without_an_account_arrives_by_her_seats(self) -> None:
        self.gavel = self.platform()
        [self.clerk] = people(self.gavel, 1, "clerk")
        self.gala = self.sale()
        self.ask("POST", self.item(price=10, admits=True) + "/orders",
                 {"bidder": "Émile", "quantity": 2}, 201, {})
        self.assertEqual(self.found("emile"), [None])
        refused = self.change({"id": "1-2", "name": "Ida"}, status=409)
        self.assertEqual(refused["code"], "buyer_without_account")
        self.assert_has(self.arrive(seats=["1-1", "1-2"])["party"], name="Émile", checked_in=True)
        self.arrive(409, seats=["1-2"])

    def test_a_sponsors_names_stay_in_the_archive_until_a_new_sale_needs_their_room(self) -> None:
        def sponsor() -> list[dict]:
            self.gala = self.sale(fees={})
            self.order(self.item(price=0, admits=True, seats=100), bidder="#1", quantity=2)
            return [{"id": seat, "name": "n" * 100, "answer": "a" * 50}
                    for seat in self.column("id")]

        self.change(*sponsor())
        self.arrive(account=1, seats=["1-7"])
        first = self.gala
        names, second = sponsor(), self.gala
        self.assertEqual(self.change(*names, status=409)["code"], "too_many_names")
        self.ask("POST", f"/sales/{first}/close")
        port = self.gavel.ports["auction_service"]
        wait_for(lambda: self.sale() and metrics(port)["gavel_archived_ledgers"] == 1, 10,
                 "the ledger of a closed sale without lots is archived")
        self.gala = first
        self.assertEqual(set(self.column("name")), {"n" * 100})
        self.assertEqual(self.door()["counts"], {"arrived": 1, "coming": 200, "here": 1})
        self.gala = second
        self.change(*names)
        self.gala = first
        self.assertEqual(set(self.column("name")), {"Ann Reed", None})
        self.change({"id": "1-2", "name": "Ida", "arrived": True})
        self.assertEqual(self.door("q=ida")["counts"]["arrived"], 2)


if __name__ == "__main__":
    main()
