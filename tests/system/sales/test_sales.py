#!/usr/bin/env python3
"""A house runs several sales on one installation, and corrects slips in public."""

from __future__ import annotations

import time

from harness.accounts import ACCOUNTS, people
from harness.command import run_gavel
from harness.gavel_process import OPERATOR
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver


class Sales(SystemTest):

    def ask(self, method, path, body=None, status=200, headers=OPERATOR):
        answer = self.gavel.call(method, "/api" + path, body, headers)
        self.assert_answer(answer, status)
        return answer.json if status != 204 else None

    def sale(self, **fields):
        return self.ask("POST", "/sales", {"name": "Gala", "currency": "GBP", **fields},
                        201)["sale"]["id"]

    def lot(self, sale, name="Lamp", **fields):
        body = {"sale_id": sale, "name": name, "starting_bid": 10, **fields}
        return self.ask("POST", "/auctions", body, 201)["auction"]["id"]

    def correct(self, lot, kind, status=200, headers=OPERATOR, **fields):
        body = {"kind": kind, "reason": "typing_error", **fields}
        return self.ask("POST", f"/auctions/{lot}/corrections", body, status, headers)

    def numbers(self, query):
        return [lot["lot_number"] for lot in self.ask("GET", "/auctions?" + query)["auctions"]]

    def test_only_the_house_gives_a_lot_its_value_and_calls_it(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        [consignor] = people(self.gavel, 1, "seller")
        row = {"sale_id": self.sale(), "name": "Rug", "starting_bid": 10}
        for field in {"value": 0}, {"live": True}, {"hammer_tax_percent": 0}, {"units": 2}:
            self.ask("POST", "/auctions", row | {"live": "units" in field} | field, 403,
                     consignor.headers)
        own = self.ask("POST", "/auctions", row | {"live": False, "value": None, "reserve": 20},
                       201, consignor.headers)["auction"]["id"]
        for value in 5, None:
            refusal = self.ask("PATCH", f"/auctions/{own}", {"value": value}, 403,
                               consignor.headers)
            self.assertIn("value", refusal["error"])
        self.ask("PATCH", f"/auctions/{own}", {"estimate_low": 30}, 200, consignor.headers)
        row["sale_id"] = self.sale(defaults={"live": True})
        self.assertIn("live", self.ask("POST", "/auctions", row, 201, consignor.headers)["auction"])
        for field in {"live": False}, {"format": "vickrey"}:
            self.ask("POST", "/auctions", row | field, 403, consignor.headers)

    def test_a_consignor_moves_no_lot_of_the_house(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        [consignor] = people(self.gavel, 1, "seller")
        sale = self.sale(closes_at=time.time() + 3600, interval_seconds=60)
        houses = f"/auctions/{self.lot(sale, lot_number='A9')}"
        before = self.ask("GET", houses)
        row = {"sale_id": sale, "name": "Rug", "starting_bid": 10}
        own = self.ask("POST", "/auctions", row, 201, consignor.headers)["auction"]["id"]
        places = [{"lot_number": "0"}, {"closes_at": time.time() + 60}, {"duration_seconds": 60}]
        rows = [row | place for place in places]
        for placed in rows:
            self.ask("POST", "/auctions", placed, 403, consignor.headers)
        bulk = self.ask("POST", "/auctions/bulk", {"auctions": [*rows, row]}, 200,
                        consignor.headers)
        self.assertEqual([result["status"] for result in bulk["results"]], [403, 403, 403, 201])
        for place in places[:2]:
            self.ask("PATCH", f"/auctions/{own}", place, 403, consignor.headers)
        for act in ("close", "cancel"):
            self.ask("POST", f"/auctions/{own}/{act}", {}, 403, consignor.headers)
        self.assertEqual(self.numbers(f"sale_id={sale}"), ["A9", "A10", "A11"])
        self.assertEqual(self.ask("GET", houses), before)

    def test_an_outbid_guest_cannot_delete_the_account_while_the_lot_is_open(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        ann, bob = people(self.gavel, 2)
        lot = self.gavel.create(headers=OPERATOR, duration_seconds=3600)["id"]
        for amount, guest in ((60, ann), (70, bob)):
            self.ask("POST", f"/auctions/{lot}/bid", {"amount": amount}, 200, guest.headers)
        self.ask("DELETE", f"/accounts/{ann.number}", None, 409, ann.headers)
        self.ask("POST", f"/auctions/{lot}/close")
        self.ask("DELETE", f"/accounts/{ann.number}", None, 204, ann.headers)

    def test_voiding_all_bids_of_a_free_name_finds_every_spelling(self):
        self.gavel = self.platform()
        bids = [{"bidder": name, "amount": 60 + n}
                for n, name in enumerate(("Bob", "Ann", "BOB", "ANN"))]
        for route, bodies in (("bid", bids), ("bids/bulk", [{"bids": bids}])):
            lot = self.gavel.create(duration_seconds=3600)["id"]
            for body in bodies:
                self.ask("POST", f"/auctions/{lot}/{route}", body)
            for name, leader in (("ann", "Bob"), ("bob", "")):
                after = self.correct(lot, "void_bid", bidder=name, all=True)["auction"]
                self.assertEqual(after["highest_bidder"], leader)

    def test_a_rehearsal_and_two_sales_have_their_own_numbers_totals_and_limits(self):
        gavel = self.gavel = self.platform(environment=ACCOUNTS)
        ann, bob = people(gavel, 2, limit=100)
        lots = []
        for rehearsal in (True, False, False):
            sale = self.sale(rehearsal=rehearsal, closes_at=time.time() + 3600,
                             defaults={"increments": 5, "proxy": True})
            lamp, vase = self.lot(sale), self.lot(sale, "Vsae")
            self.assertEqual(self.numbers(f"sale_id={sale}"), ["1", "2"])
            self.ask("POST", f"/auctions/{lamp}/bid", {"amount": 20}, 409, ann.headers)
            self.assertEqual(self.ask("POST", f"/sales/{sale}/open")["sale"]["total"], 0)
            self.ask("POST", f"/auctions/{lamp}/bid", {"max_amount": 80}, 200, ann.headers)
            self.ask("POST", f"/auctions/{vase}/bid", {"amount": 25}, 409, ann.headers)
            self.ask("POST", f"/auctions/{lamp}/bid", {"amount": 95}, 200, bob.headers)
            self.correct(lamp, "void_bid", bidder=bob.name)
            self.correct(vase, "amend", name="Vase")
            self.ask("POST", f"/sales/{sale}/close")
            self.correct(vase, "award", bidder=bob.name, price=75)
            self.assertEqual(self.ask("GET", f"/sales/{sale}")["sale"]["total"], 85)
            lots += [lamp, vase]
            if rehearsal:
                self.ask("DELETE", f"/sales/{sale}", status=204)
                self.assertEqual(self.ask("GET", "/settlement")["winners"], [])
        shown = gavel.auctions()
        gavel.kill()
        gavel.start()
        self.assertEqual(gavel.auctions(), shown)
        sales = [sale["id"] for sale in self.ask("GET", "/sales")["sales"]]
        self.assertEqual(
            self.ask("GET", "/me", headers=bob.headers)["account"]["commitments"],
            [{"sale_id": sale, "committed": 75} for sale in sales])
        winners = self.ask("GET", f"/settlement?sale_id={sales[1]}")["winners"]
        self.assertEqual([(row["bidder"], row["sums"][0]["owed"]) for row in winners],
                         [(ann.name, 10), (bob.name, 75)])
        for lot in lots:
            ended = run_gavel("verify", "-", stdin=gavel.call("GET",
                                                              f"/api/auctions/{lot}/proof").text)
            self.assertEqual((ended.status, ended.stdout.count("corrected by") > 0), (0, True),
                             ended)

    def test_a_sale_opens_and_ends_by_itself_and_its_stream_has_only_its_lots(self):
        gavel = self.gavel = self.platform()
        sale = self.sale()
        lamp = self.lot(sale)
        gavel.create("Other")
        with StreamReader(gavel.ports["gateway"], f"/api/updates/stream?sale_id={sale}") as stream:
            self.assertEqual([lot["id"] for lot in stream.snapshot().json["auctions"]], [lamp])
            gavel.create("Another")
            self.ask("PATCH", f"/sales/{sale}", {"opens_at": time.time() + 0.2})
            wait_for(lambda: self.ask("GET", f"/sales/{sale}")["sale"]["state"] == "OPEN", 10,
                     "it opens")
            self.ask("POST", f"/sales/{sale}/pause")
            self.assertEqual(gavel.bid(lamp, "ann", 20).headers["gavel-error"], "sale_paused")
            self.ask("POST", f"/sales/{sale}/resume")
            self.ask("PATCH", f"/sales/{sale}", {"closes_at": time.time() + 3})
            stream.wait(lambda _: len(stream.of_type("history")) == 5, 15, "the lot ends")
            self.assertEqual([event.json["state"] for event in stream.of_type("auction")],
                             ["OPEN", "PAUSED", "OPEN", "OPEN", "ENDED"])
        wait_for(lambda: self.ask("GET", f"/sales/{sale}")["sale"]["state"] == "CLOSED", 10,
                 "it closes")

    def test_lots_are_found_by_number_and_words_without_case_and_accents(self):
        self.gavel = self.platform()
        sale, other = self.sale(), self.sale()
        self.lot(other, "Café table")
        self.lot(sale, "Stuhl", lot_number="12A", category="Möbel")
        first = self.lot(sale, "CAFÉ chair", lot_number="10", description="Red\nwood")
        self.lot(sale, "Cafe sign", lot_number=2)
        for query, numbers in (("", ["2", "10", "12A"]), ("q=cafe", ["2", "10"]),
                               ("q=12a", ["12A"]), ("q=wood+caf%C3%A9", ["10"]),
                               ("category=mobel", ["12A"]), (f"after={first}", ["12A"]),
                               ("limit=1", ["2"])):
            self.assertEqual(self.numbers(f"sale_id={sale}&{query}"), numbers, query)
        known = {"If-None-Match": self.gavel.call("GET", "/api/auctions?q=cafe").headers["etag"]}
        self.assertEqual(self.gavel.call("GET", "/api/auctions?q=cafe", None, known).status, 304)
        self.correct(first, "amend", name="Stool")
        self.ask("GET", "/auctions?q=cafe", headers=known)
        self.assertEqual(self.numbers("q=cafe"), ["1", "2"])
        self.ask("GET", "/auctions?sale_id=5", status=404)

    def test_unknown_fields_are_refused_with_a_hint(self):
        self.gavel = self.platform()
        sale = self.sale()
        lot = self.lot(sale)
        for path, body, hint in (("/sales", {"name": "x", "currency": "EUR",
                                             "close_at": 5}, "did you mean closes_at?"),
                                 ("/sales",
                                  {"name": "x", "currency": "EUR",
                                   "defaults": {"reserve": 5}}, "The fields are"), ("/auctions", {
                                       "sale_id": sale, "name": "x", "starting_bid": 5,
                                       "reserve_price": 9
                                   }, "did you mean reserve?"),
                                 (f"/auctions/{lot}/corrections",
                                  {"kind": "void_result", "reason": "oops"}, "typing_error"),
                                 (f"/auctions/{lot}/corrections",
                                  {"kind": "award", "reason": "other", "amount": 5}, "price")):
            self.assertIn(hint, self.ask("POST", path, body, 400)["error"])

    def test_a_consignor_reads_the_reserve_but_only_the_house_ends_or_corrects_a_lot(self):
        gavel = self.gavel = self.platform()
        consignor, stranger = people(gavel, 2, "seller")
        sale = self.sale()
        lot, own = self.lot(sale, seller=consignor.name, reserve=50), self.lot(sale)
        self.assertEqual(self.ask("GET", f"/auctions/{lot}/reserve", headers=consignor.headers),
                         {"reserve": 50})
        self.ask("GET", f"/auctions/{lot}/reserve", None, 403, stranger.headers)
        self.ask("POST", f"/auctions/{lot}/close", None, 403, consignor.headers)
        self.ask("PATCH", f"/auctions/{lot}", {"closes_at": time.time() + 60}, 403,
                 consignor.headers)
        self.correct(lot, "amend", 403, consignor.headers, name="x")
        self.ask("PATCH", f"/auctions/{own}", {"name": "x"}, 401, {})
        self.ask("POST", "/auctions", {"sale_id": sale, "name": "x", "starting_bid": 5}, 401, {})

    def test_corrections_of_a_plain_lot_reach_readers_bidders_and_webhooks(self):
        gavel = self.gavel = self.platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})
        receiver = Receiver()
        self.addCleanup(receiver.close)
        self.ask("POST", "/webhooks", {"url": receiver.url, "kinds": ["corrected", "won"]}, 201)
        lot = gavel.create("Lamp", 10)["id"]
        seen = gavel.call("GET", f"/api/auctions/{lot}").headers["etag"]
        self.assert_answer(gavel.bid(lot, "Ann", 500), 200)
        self.correct(lot, "void_bid", 412, {**OPERATOR, "If-Match": seen}, bidder="ann")
        key = {**OPERATOR, "Idempotency-Key": "once"}
        self.correct(lot, "void_bid", 200, key, bidder="ann")
        self.assert_answer(gavel.bid(lot, "Ann", 50), 200)
        self.correct(lot, "void_bid", 200, key, bidder="ann")
        self.ask("POST", f"/auctions/{lot}/close")
        now = self.correct(lot, "award", bidder="bob", price=60)["auction"]
        self.assertEqual(
            [now[name] for name in ("highest_bidder", "current_bid", "winner", "price")],
            ["bob", 60, "bob", 60])
        self.assertEqual(gavel.auctions(), [now])
        wait_for(lambda: len(receiver.events()) == 4, 10, "four messages")
        self.assertEqual(
            sorted((notice["kind"], notice["recipient"])
                   for notice in gavel.notices(kinds="won,corrected")), [("corrected", "Ann"),
                                                                         ("corrected", "Ann"),
                                                                         ("won", "Ann"),
                                                                         ("won", "bob")])
        self.assertEqual([
            event["payload"]
            for event in gavel.settled_history() if event["event_type"] == "corrected"
        ], ["void_bid (typing_error): Ann", "award (typing_error): bob for $60.0"])


if __name__ == "__main__":
    main()
