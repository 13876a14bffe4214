#!/usr/bin/env python3
"""Changes of lots before the first bid, their payment after the end, and the profile of the house."""

from __future__ import annotations

import csv
import io
import time
from concurrent.futures import ThreadPoolExecutor

from harness.accounts import ACCOUNTS, cards, change, people, sign_in
from harness.command import verified
from harness.gavel_process import OPERATOR, Platform
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest


def path_of(auction: dict) -> str:
    return f"/api/auctions/{auction['id']}"


def rows_of(answer) -> list[dict]:
    return list(csv.DictReader(io.StringIO(answer.text.removeprefix("\ufeff"))))


class Lots(SystemTest):
    def edit(self, gavel, auction: dict, changes: dict, headers=None, status: int = 200):
        answer = gavel.call("PATCH", path_of(auction), changes, headers)
        self.assertEqual(answer.status, status, str(answer))
        return answer

    def test_a_change_reaches_readers_history_stream_and_proof(self):
        gavel = self.platform()
        with StreamReader(gavel.ports["gateway"]) as stream:
            lamp = gavel.create("Lamp", 50, category="Light")
            self.assertEqual(lamp["category"], "Light")
            ends = round(time.time() + 3600) + 0.25
            key = {"Idempotency-Key": "new texts"}
            edited = self.edit(gavel, lamp, {"name": "Old lamp", "category": "", "starting_bid": 40,
                                             "closes_at": ends}, key)
            again = self.edit(gavel, lamp, {"name": "Old lamp", "category": "", "starting_bid": 40,
                                            "closes_at": ends}, key)
            self.assertEqual(again.headers["idempotent-replayed"], "true")
            self.assertEqual(again.headers["gavel-receipt"], edited.headers["gavel-receipt"])
            now = edited.json["auction"]
            self.assertEqual((now["name"], now["starting_bid"], now["closing_time"]),
                             ("Old lamp", 40, ends))
            self.assertNotIn("category", now)
            shown, noted = stream.changes(4)[2:]
        self.assertEqual(shown.json, now)
        self.assertEqual((noted.json["event_type"], noted.json["payload"]), ("edited", "Old lamp"))
        self.assertEqual([(event["event_type"], event["payload"])
                          for event in gavel.settled_history()],
                         [("created", "Lamp"), ("edited", "Old lamp")])
        self.assertEqual(gavel.auctions(), [now])
        gavel.kill()
        gavel.start()
        self.assertEqual(gavel.auctions(), [now])
        verified(gavel.call("GET", path_of(lamp) + "/proof").text)

    def test_a_bid_soon_after_a_change_must_name_it(self):
        gavel = self.platform()
        lamp = gavel.create("Lamp", 50)
        before = gavel.call("GET", path_of(lamp)).headers["etag"]
        now = self.edit(gavel, lamp, {"starting_bid": 40}, {"If-Match": before}).headers["etag"]
        refused = gavel.bid(lamp["id"], "ann", 60)
        self.assert_answer(refused, 409)
        self.assertEqual(refused.headers["gavel-error"], "edited")
        self.assert_answer(gavel.bid(lamp["id"], "ann", 60, {"If-Match": before}), 412)
        self.assert_answer(gavel.bid(lamp["id"], "ann", 45, {"If-Match": now}), 200)
        self.edit(gavel, lamp, {"name": "x"}, {"If-Match": now}, status=412)
        late = self.edit(gavel, lamp, {"name": "x"}, status=409)
        self.assertEqual(late.headers["gavel-error"], "has_bids")

    def test_invalid_fields_are_refused_with_the_reason(self):
        gavel = self.platform()
        lamp = gavel.create("Lamp", 50)
        image = {"large": "a" * 64, "small": "b" * 64}
        for changes, reason in (
                ({}, "the body must have at least one field"),
                ({"donor": 5}, "donor must be text"),
                ({"estimate_low": 9, "estimate_high": 8},
                 "estimate_low must not be above estimate_high"),
                ({"category": "x" * 61}, "category is longer than 60 characters"),
                ({"images": [image] * 9}, "images must be a list of at most 8 entries"),
                ({"images": [{**image, "small": "B" * 64}]},
                 "images[0].small must be a SHA-256 of 64 lower-case hexadecimal digits"),
                ({"images": [{"large": "a" * 64}]}, "images[0].small is required"),
                ({"closes_at": 5}, "closes_at must be in the future, and after the opening")):
            with self.subTest(changes=changes):
                self.assertEqual(self.edit(gavel, lamp, changes, status=400).json["error"], reason)
        self.assertRegex(self.edit(gavel, lamp, {"proxy": True}, status=400).json["error"],
                         "^proxy is not a known field: The fields are name, starting_bid, ")
        both = gavel.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 5,
                                                    "duration_seconds": 60, "closes_at": 8e9})
        self.assert_answer(both, 400, {"error": "give closes_at or duration_seconds, not both"})

    def test_estimates_and_donor_survive_an_edit_and_a_restart(self):
        gavel = self.platform()
        given = {"estimate_low": 80, "estimate_high": 120.5, "donor": "Corner Bakery"}
        cake = gavel.call("POST", "/api/auctions", {"name": "Cake", "starting_bid": 5, **given})
        cake = cake.json["auction"]
        self.assertEqual({name: cake[name] for name in given}, given)
        self.edit(gavel, cake, {"estimate_low": None, "donor": "The Inn"})
        gavel.restart()
        shown = gavel.call("GET", path_of(cake)).json["auction"]
        self.assertEqual([shown.get(name) for name in given], [None, 120.5, "The Inn"])

    def test_only_the_seller_and_operators_change_an_auction(self):
        gavel = self.platform(environment=ACCOUNTS)
        seller, other = people(gavel, 2, "seller")
        lamp = gavel.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 50},
                          seller.headers).json["auction"]
        self.edit(gavel, lamp, {"name": "x"}, status=401)
        self.edit(gavel, lamp, {"name": "x"}, other.headers, status=403)
        self.edit(gavel, lamp, {"name": "Desk"}, seller.headers)
        self.edit(gavel, lamp, {"name": "Vase"}, OPERATOR)


class Settlement(SystemTest):
    def sold(self, gavel: Platform, name: str, bids: list[tuple[str, float]], **rules) -> dict:
        lot = gavel.create(name, 50, **rules)
        for bidder, amount in bids:
            self.assert_answer(gavel.bid(lot["id"], bidder, amount), 200)
        self.assert_answer(gavel.call("POST", path_of(lot) + "/close"), 200)
        return lot

    def write(self, gavel: Platform, path: str, body: dict, headers=OPERATOR, status: int = 200):
        answer = gavel.call("POST", path, body, headers)
        self.assertEqual(answer.status, status, str(answer))
        return answer

    def proof(self, gavel: Platform, lot: dict) -> str:
        return verified(gavel.call("GET", path_of(lot) + "/proof").text)

    def test_the_next_bidder_gets_the_lot_of_a_winner_who_does_not_pay(self):
        gavel = self.platform()
        with StreamReader(gavel.ports["gateway"]) as stream:
            lamp = self.sold(gavel, "Lamp", [("cy", 60), ("bob", 70), ("ann", 80)])
            offer = path_of(lamp) + "/offer"
            [ann] = gavel.call("GET", "/api/settlement", headers=OPERATOR).json["winners"]
            self.assertEqual(ann["lots"][0]["next_offer"], {"bidder": "bob", "price": 70})
            refused = self.write(gavel, offer, {"bidder": "cy"}, status=409)
            self.assertEqual(refused.headers["gavel-error"], "not_next_bidder")
            self.write(gavel, offer, {"bidder": "bob"})
            self.assertEqual(
                [lot["name"] for lot in
                 gavel.call("GET", "/api/settlement/me?bidder=bob").json["offers"]], ["Lamp"])
            self.write(gavel, offer + "/decline", {"bidder": "bob"}, headers={})
            self.write(gavel, offer, {"bidder": "cy", "seconds": 60})
            accepted = self.write(gavel, offer + "/accept", {"bidder": "cy"}, headers={})
            self.assertIn("gavel-receipt", accepted.headers)
            settlement = accepted.json["auction"]["settlement"]
            self.assertEqual((settlement["winner"], settlement["price"]), ("cy", 60))
            shown = stream.changes(18)
        self.assertEqual([event.json["payload"] for event in shown[11::2]],
                         ["bob: offered at $70.0", "bob: declined the lot",
                          "cy: offered at $60.0", "cy: accepted the lot"])
        self.assertEqual(shown[-2].json, accepted.json["auction"])
        self.assertEqual([event["event_type"] for event in gavel.settled_history()],
                         ["created", "bid", "bid", "bid", "closed"] + ["settled"] * 4)
        self.assertIn('"act":"accept_lot","bidder":"cy","amount":60', self.proof(gavel, lamp))

    def test_only_operators_settle_and_only_the_bidder_accepts(self):
        gavel = self.platform(environment=ACCOUNTS)
        seller, = people(gavel, 1, "seller")
        ann, bob = (sign_in(gavel, card["link"], name)
                    for card, name in zip(cards(gavel, 2, limit=100), ("Ann", "Bob")))
        desk, = people(gavel, 1, "operator")
        lamp = gavel.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 50,
                                                    "reserve": 90},
                          seller.headers).json["auction"]
        for person, amount in ((bob, 60), (ann, 70)):
            self.write(gavel, path_of(lamp) + "/bid", {"amount": amount}, person.headers)
        self.write(gavel, path_of(lamp) + "/close", {}, seller.headers)
        offer, marks = path_of(lamp) + "/offer", {"auctions": [lamp["id"]], "paid": True}
        for headers, status in (({}, 401), (seller.headers, 403), (ann.headers, 403)):
            self.write(gavel, offer, {"bidder": ann.name}, headers, status)
            self.write(gavel, "/api/settlement", marks, headers, status)
            self.assertEqual(gavel.call("GET", "/api/settlement", headers=headers).status, status)
        self.assertEqual(gavel.call("GET", "/api/settlement/me").status, 401)
        [unsold] = gavel.call("GET", "/api/settlement", headers=desk.headers).json["winners"]
        self.assertNotIn("bidder", unsold)
        self.assertEqual(unsold["lots"][0]["next_offer"], {"bidder": ann.name, "price": 70})
        self.write(gavel, "/api/settlement", marks, desk.headers, 409)
        self.write(gavel, offer, {"bidder": ann.name, "force": True}, desk.headers)
        self.write(gavel, offer + "/accept", {}, bob.headers, 409)
        self.write(gavel, offer + "/accept", {"bidder": ann.name}, bob.headers, 403)
        change(gavel, ann, limit=69)
        refused = self.write(gavel, offer + "/accept", {}, ann.headers, 409)
        self.assertEqual(refused.headers["gavel-error"], "over_limit")
        change(gavel, ann, limit=70)
        sold = self.write(gavel, offer + "/accept", {}, ann.headers).json["auction"]
        self.assertEqual((sold["outcome"], sold["winner"], sold["price"]), ("SOLD", ann.name, 70))
        self.assertEqual(gavel.call("GET", "/api/me", headers=ann.headers).json["account"]
                         ["commitments"][0]["committed"], 70)
        self.write(gavel, "/api/settlement", marks, desk.headers)
        own = gavel.call("GET", "/api/settlement/me", headers=ann.headers).json["winners"][0]
        self.assertEqual((own["bidder"], own["name"], own["sums"]),
                         (ann.name, "Ann", [{"total": 70, "owed": 0}]))
        [row] = rows_of(gavel.call("GET", "/api/settlement",
                                   headers={**desk.headers, "Accept": "text/csv"}))
        self.assertEqual((row["winner"], row["name"], row["amount"]), (ann.name, "Ann", "70.0"))
        self.proof(gavel, lamp)

    def test_invalid_requests_are_refused_with_the_reason(self):
        gavel = self.platform()
        lamp = self.sold(gavel, "Lamp", [("bob", 60), ("ann", 70)])
        for body, reason in (
                ({"paid": True}, "auctions is required"),
                ({"auctions": ["x"], "paid": True}, "auctions[0] must be an id"),
                ({"auctions": [lamp["id"]]}, "give paid or collected"),
                ({"auctions": [lamp["id"]], "paid": 1}, "paid must be true or false")):
            with self.subTest(body=body):
                answer = self.write(gavel, "/api/settlement", body, status=400)
                self.assertEqual(answer.json["error"], reason)
        self.write(gavel, path_of(lamp) + "/offer", {"bidder": "bob", "seconds": 0}, status=400)
        self.write(gavel, path_of(lamp) + "/offer", {}, status=400)


class House(SystemTest):
    def test_operators_describe_the_house_and_everybody_reads_it(self):
        gavel = self.platform()
        empty = {"name": "", "terms": "", "payment": "", "opening_hours": "", "currency": None,
                 "logo": None, "accent": None}
        first = gavel.call("GET", "/api/house")
        self.assert_answer(first, 200, empty)
        known = {"If-None-Match": first.headers["etag"]}
        self.assertEqual(gavel.call("GET", "/api/house", headers=known).status, 304)
        house = {**empty, "name": "Riverside", "currency": "EUR", "accent": "#7a1f2b"}
        self.assertEqual(gavel.call("PUT", "/api/house", house).status, 401)
        self.assert_answer(gavel.call("PUT", "/api/house", house, OPERATOR), 200, house)
        self.assert_answer(gavel.call("GET", "/api/house", headers=known), 200, house)
        for wrong in ({"currency": "euro"}, {"accent": "red"}, {"logo": "x"}, {"names": "x"},
                      {"name": 5}, {"terms": "x" * 8001}):
            with self.subTest(wrong):
                self.assertEqual(gavel.call("PUT", "/api/house", wrong, OPERATOR).status, 400)
        gavel.restart()
        self.assert_answer(gavel.call("GET", "/api/house"), 200, house)

    def test_a_change_of_the_house_keeps_omitted_fields_and_null_clears_one(self) -> None:
        gavel = self.platform()

        def change(fields: dict, **headers: str) -> dict:
            answer = gavel.call("PUT", "/api/house", fields, {**OPERATOR, **headers})
            self.assert_answer(answer, 200)
            return answer.json

        first = change({"bidder_names": "hidden", "staff_sign_in": "passkey", "terms": "Pay.",
                        "iban": "DE02120300000000202051"})
        key = {"Idempotency-Key": "rename"}
        self.assertEqual(change({"name": "Hall"}, **key), {**first, "name": "Hall"})
        cleared = change({"iban": None, "terms": None, "name": "Barn"})
        self.assertEqual((cleared["terms"], "iban" in cleared, cleared["bidder_names"]),
                         ("", False, "hidden"))
        self.assertEqual(change({"name": "Hall"}, **key), cleared, "a repetition has no effect")

    def test_changes_of_the_house_at_the_same_time_are_all_kept(self) -> None:
        gavel = self.platform()
        names = ("name", "terms", "payment", "opening_hours", "contact", "legal_notice", "address")
        with ThreadPoolExecutor(len(names)) as pool:
            list(pool.map(lambda name: gavel.call("PUT", "/api/house", {name: "x"}, OPERATOR),
                          names))
        house = gavel.call("GET", "/api/house").json
        self.assertEqual([name for name in names if house.get(name) != "x"], [])


if __name__ == "__main__":
    main()
