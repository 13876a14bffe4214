#!/usr/bin/env python3
"""The pages of every list add up to the list, also while it changes."""

from __future__ import annotations

import json
import shutil
from dataclasses import dataclass, field
from typing import Any, Mapping
from urllib.parse import urlsplit

from harness.accounts import ACCOUNTS, Person, people, sign_in, with_token
from harness.command import run_gavel
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR, Platform
from harness.http_client import call
from harness.invoices import ItemsTest, invoice_path
from harness.openapi import Description
from harness.program import main
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver
from test_proofs import set_back

SALE = "/api/sales/{sale_id}"
# Their pages have another order than the whole list, whose order can change.
REORDERED = {"/api/links", "/api/cards/found", SALE + "/report"}
# Their other members describe the page or the moment, and not the whole list.
WITHOUT_SUMS = {"/api/settlement", "/api/settlement/me", "/api/transactions"}


@dataclass(frozen=True)
class Filled:
    """A request for a list with several entries."""

    gavel: Platform
    lists: str  # the members that pages divide, such as "report.lots", separated by spaces
    query: str = ""
    headers: Mapping[str, str] = field(default_factory=lambda: OPERATOR)


def take(answer: Any, names: list[str]) -> list:
    """Removes a list from the answer, and returns its entries."""
    if isinstance(answer, list):
        return [entry for one in answer for entry in take(one, names)]
    if len(names) > 1:
        return take(answer[names[0]], names[1:])
    entries = answer.pop(names[0])
    return list(entries.items()) if isinstance(entries, dict) else entries


class PagingTest(ItemsTest):
    def donate(self, guest: Person, amount: float = 10) -> None:
        self.ask("POST", invoice_path(self.gala, guest) + "/lines",
                 {"kind": "donation", "amount": amount})


class EveryList(PagingTest):
    def run_command(self, *arguments: str) -> None:
        ended = run_gavel(*arguments, environment=self.gavel.environment)
        self.assertEqual(ended.status, 0, ended)

    def house_with_past_days(self) -> Platform:
        """It has the heads of three days, and three transactions."""
        first = self.unstarted_platform(separate=True)
        for name in ("gateway", "frontend"):  # a gateway would add commands to the log
            del first.processes[name]
        first.start()
        lot = first.call("POST", "/auctions", {"name": "Lamp", "starting_bid": 1},
                         service="auction_service").json["auction"]["id"]
        for amount in (2, 3):
            first.call("POST", f"/auctions/{lot}/bid", {"bidder": "ann", "amount": amount},
                       service="auction_service")
        first.stop()
        export = self.folder / "export.jsonl"
        run_gavel("export", first.log_url, str(export))
        export.write_text(set_back(export.read_text(), (3, 2, 1), int(lot)))
        past = self.unstarted_platform(coordinators=1)
        self.assertEqual(run_gavel("import", "--no-wait", str(export), past.log_url).status, 0)
        past.start()
        for _ in range(3):
            past.create()
        return past

    def lose_charges(self, guests: list[Person]) -> None:
        """Charges the guests' cards after a backup, and restores that backup."""
        for guest in guests:
            page = urlsplit(self.ask("POST", "/me/card", {}, headers=guest.headers)["url"])
            call(page.port or 0, "POST", page.path, "card=4242424242424242")
            wait_for(lambda own=guest.headers: "card" in self.ask("POST", "/me/card/check", {}, 200,
                                                                  own), 20, "the card is saved")
            self.ask("PUT", f"/sales/{self.gala}/card_consent", {"up_to": 500}, 200, guest.headers)
            self.donate(guest)
        self.run_command("backup", str(self.folder / "saved"))
        self.charge(guests, 10)
        self.gavel.stop()
        shutil.rmtree(self.gavel.data_dir)
        self.run_command("restore", "--no-wait", str(self.folder / "saved"))
        self.gavel.start()
        wait_for(lambda: self.ask("GET", "/cards/found")["state"] == "done", 40, "the search")
        self.ask("POST", "/restore/confirm", {"desk_payments_entered": True})

    def charge(self, guests: list[Person], amount: float) -> None:
        path = f"/sales/{self.gala}/charges"
        self.ask("POST", path,
                 {"charges": [{"account": one.number, "amount": amount} for one in guests]}, 202)
        wait_for(lambda: not self.ask("GET", path)["progress"]["pending"], 30, "the charges")

    def fill(self) -> tuple[dict[str, Filled], dict[str, Any]]:
        """Returns the lists by their paths in the document, and the parameters of these paths."""
        past = self.house_with_past_days()
        gavel = self.gavel = self.platform(environment={
            **ACCOUNTS, "WEBHOOK_ALLOW_PRIVATE": "1", **self.enterContext(fake_stripe())})
        guests = people(gavel, 3, limit=1000)
        ann = guests[0]
        self.gala = self.sale()
        self.lose_charges(guests)
        receiver = Receiver()
        self.addCleanup(receiver.close)
        hook = self.ask("POST", "/webhooks", {"url": receiver.url}, 201)["webhook"]["id"]
        self.charge(guests, 1)  # skipped, since nothing is due
        seat = self.item(price=5, admits=True)
        for number, guest in zip(("10", "9", "2"), guests):
            self.order(seat, guest)
            self.sold(self.gala, guest, 20, lot_number=number, reserve=5,
                      seller=guests[guests.index(guest) - 1].name)
            self.ask("POST", invoice_path(self.gala, guest) + "/refunds",
                     {"amount": 1, "reduce_price": False})
            self.ask("POST", "/links", {}, 201)
            with_token(gavel, ann)
            sign_in(gavel, self.ask("POST", "/me/device_link", {}, 201, ann.headers)["link"])
            other = self.sale(fees={})
            lot = self.sold(other, ann, 7)
            self.sold(other, ann, 3)
            self.pay(invoice_path(other, ann), 10)
            self.correct(lot, "void_result")
        wait_for(lambda: all(one["status"] == "succeeded"
                             for one in self.ask("GET", "/credits")["card_cases"]), 30, "refunds")
        wait_for(lambda: f"{lot}/corrections" in str(self.ask("GET", "/audit")), 30, "the audit")
        deliveries = f"/webhooks/{hook}/deliveries"
        wait_for(lambda: lot in str(self.ask("GET", deliveries))
                 and not self.ask("GET", deliveries + "?status=pending")["deliveries"],
                 30, "the deliveries")
        return {
            "/api/accounts": Filled(gavel, "accounts"),
            "/api/auctions": Filled(gavel, "auctions"),
            "/api/audit": Filled(gavel, "rows", f"account={ann.number}"),
            "/api/cards/found": Filled(gavel, "found"),
            "/api/credits": Filled(gavel, "credits card_cases"),
            "/api/history": Filled(gavel, "events"),
            "/api/links": Filled(gavel, "links"),
            "/api/log/heads": Filled(past, "heads"),
            "/api/me/invoices": Filled(gavel, "invoices statements", headers=ann.headers),
            "/api/notifications": Filled(gavel, "notifications", "after=0"),
            "/api/reserves": Filled(gavel, "reserves", f"sale_id={self.gala}"),
            "/api/sales": Filled(gavel, "sales"),
            "/api/sessions": Filled(gavel, "sessions", headers=ann.headers),
            "/api/settlement": Filled(gavel, "winners.lots"),
            "/api/settlement/me": Filled(gavel, "winners.lots", headers=ann.headers),
            "/api/tokens": Filled(gavel, "tokens", headers=ann.headers),
            "/api/transactions": Filled(past, "transactions"),
            "/api/webhooks/{webhook_id}/deliveries": Filled(gavel, "deliveries"),
            SALE + "/card_payments": Filled(gavel, "card_payments"),
            SALE + "/charges": Filled(gavel, "charges"),
            SALE + "/charges/preview": Filled(gavel, "due"),
            SALE + "/door": Filled(gavel, "parties"),
            SALE + "/givers": Filled(gavel, "givers"),
            SALE + "/guests": Filled(gavel, "guests"),
            SALE + "/invoices": Filled(gavel, "invoices"),
            SALE + "/items/{item_id}/orders": Filled(gavel, "orders"),
            SALE + "/payments": Filled(gavel, "payments"),
            SALE + "/report": Filled(gavel, "report.lots report.open_balances", "lots=1"),
            SALE + "/seats": Filled(gavel, "seats"),
            SALE + "/statements": Filled(gavel, "statements"),
        }, {"sale_id": self.gala, "item_id": seat.rsplit("/", 1)[1], "webhook_id": hook}

    def read(self, filled: Filled, target: str) -> tuple[list[list], dict, str | None]:
        """The lists of a response, its other members, and the target in its `Link`."""
        answer = filled.gavel.call("GET", target, None, filled.headers)
        self.assertEqual(answer.status, 200, answer)
        body = json.loads(answer.body)
        cursor = body.pop("next", None)
        link = answer.headers.get("link", "").partition(">")[0][1:] or None
        self.assertEqual(link and link.rsplit("after=")[-1], cursor and str(cursor), target)
        return [take(body, name.split(".")) for name in filled.lists.split()], body, link

    def check_pages(self, path: str, filled: Filled, target: str, limit: int) -> None:
        whole, sums, _ = self.read(filled, target)
        self.assertTrue(all(whole) and sum(map(len, whole)) >= 3, f"too few entries: {whole}")
        joined: list[list] = [[] for _ in whole]
        link: str | None = f"{target}{'&' if filled.query else ''}limit={limit}"
        while link:
            lists, page_sums, link = self.read(filled, link)
            self.assertLessEqual(sum(map(len, lists)), limit)
            if path not in WITHOUT_SUMS:
                self.assertEqual(page_sums, sums)
            joined = [earlier + entries for earlier, entries in zip(joined, lists)]
            self.assertLessEqual(sum(map(len, joined)), sum(map(len, whole)))
        for found, expected in zip(joined, whole):
            if path in REORDERED or path.startswith("/api/settlement"):
                self.assertCountEqual(found, expected)
            elif path.endswith("payments"):  # those of the same time have no certain order
                self.assertCountEqual(found, expected)
                self.assertEqual(*([one["time"] for one in rows] for rows in (found, expected)))
            else:
                self.assertEqual(found, expected)

    def test_pages_add_up_to_the_list_and_a_bad_parameter_is_named(self) -> None:
        lists, parameters = self.fill()
        api = Description(self.gavel)
        self.assertEqual(set(lists), {
            path for (_, path), operation in api.operations.items()
            if any(api.resolve(one)["name"] == "after" for one in operation.get("parameters", []))})
        for path, filled in lists.items():
            start = path.format(**parameters) + "?"
            for limit in (1, 2):
                with self.subTest(path, limit=limit):
                    self.check_pages(path, filled, start + filled.query, limit)
            for name in ("limit", "after"):
                with self.subTest(path, bad=name):
                    refused = filled.gavel.call("GET", f"{start}{name}=x", None, {
                        **filled.headers, "Accept": "application/problem+json"})
                    self.assertEqual((refused.status, refused.json.get("param")), (400, name))


class Cursors(PagingTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.platform(environment=ACCOUNTS)
        self.gala = self.sale(fees={})
        self.invoices = f"/sales/{self.gala}/invoices"

    def test_entries_that_come_and_go_between_pages_cause_no_skip_and_no_repetition(self) -> None:
        early, ann, bob, cy, dee = people(self.gavel, 5)
        for guest in (ann, bob, cy):
            self.donate(guest)
        first = self.ask("GET", self.invoices + "?limit=2")
        self.assertEqual([one["account"] for one in first["invoices"]], [ann.number, bob.number])
        self.ask("POST", f"/accounts/{bob.number}/merge", {"into": ann.number})
        self.donate(early)
        self.donate(dee)
        rest = self.ask("GET", f"{self.invoices}?after={first['next']}")
        self.assertEqual([one["account"] for one in rest["invoices"]], [cy.number, dee.number])
        self.assertIsNone(rest["next"])

    def test_a_page_that_is_sent_in_pieces_has_its_cursor(self) -> None:
        accounts = self.ask("POST", "/accounts", {"count": 200}, 201)["accounts"]
        for account in accounts:
            self.ask("POST", f"{self.invoices}/{account['number']}/lines",
                     {"kind": "charge", "amount": 1, "text": "x" * 200})
        self.ask("POST", self.invoices + "/issue", {})
        answer = self.gavel.call("GET", f"/api{self.invoices}?limit=199", None, OPERATOR)
        self.assertNotIn("content-length", answer.headers)
        self.assertIn(f"after={answer.json['next']}>", answer.headers["link"])
        rest = self.ask("GET", f"{self.invoices}?after={answer.json['next']}")
        self.assertEqual(self.ask("GET", self.invoices),
                         {"invoices": answer.json["invoices"] + rest["invoices"]})

    def test_an_id_or_the_cursor_of_another_list_is_refused(self) -> None:
        self.sale()
        cursor = self.ask("GET", "/sales?limit=1")["next"]
        for query in (f"after={cursor}", f"after={self.gala}", "after=", "limit=0"):
            self.ask("GET", f"{self.invoices}?{query}", status=400)


if __name__ == "__main__":
    main()
