#!/usr/bin/env python3
"""An error names its field in `param`, and a person may be written as 5 or as "#5"."""

from __future__ import annotations

import re
from typing import Any, Iterator, Mapping
from urllib.parse import quote

from harness.accounts import Person, people
from harness.fake_stripe import start_fake_stripe
from harness.gavel_process import OPERATOR, free_port
from harness.http_client import Answer
from harness.invoices import InvoicesTest
from harness.openapi import ACCEPT, Description
from harness.program import main
from harness.waiting import wait_for

NOT_WALKED = {
    "/auction.AuctionGateway/Execute": "the Go dialect has no problem details",
    "/api/stripe/webhook": "the signature is checked before the fields",
    "/api/setup": "Setup needs a session of its own",
    "/api/setup/test": "likewise",
    "/api/setup/dismiss": "likewise",
}
# Bodies that reach more fields than the document's first example.
BODIES = {
    "POST /api/accounts": {"count": 1},
    "PATCH /api/accounts/{account}": {},
    "POST /api/auctions/{auction_id}/corrections": {"kind": "amend", "reason": "other"},
}
# A browser makes these objects, so an error names them as a whole.
OPAQUE = ("passkey", "keys")
# The response refuses these entries one by one.
NOT_REFUSED = r"/api/accounts accounts\[0\]\.\w+"
# At the auction service, these paths take other bodies than at the gateway, or do not exist.
OTHER_BODIES = r"/api/accounts(/\{account\})?$|/api/images$|/api/setup|/auction\."
# Valid values for the required members of nested objects, by name.
SIBLINGS = {"amount": 5, "percent": 5, "step": 1, "floor": 1, "interval_seconds": 5, "name": "Ann",
            "window_seconds": 5, "extension_seconds": 5, "starting_bid": 5, "bidder": "#1",
            "account": 1, "large": "0" * 64, "small": "0" * 64, "text": "Meal"}


class Calls(InvoicesTest):
    """Separate services with a coordinator, so that `param` must travel between them."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform(separate=True, coordinators=1, environment={
            "MAIL_URL": f"smtp://127.0.0.1:{free_port()}?from=auction@example.org",
            **start_fake_stripe(cls)})

    def send(self, method: str, path: str, body: Any = None,
             headers: Mapping[str, str] = OPERATOR) -> Answer:
        return self.gavel.call(method, "/api" + path, body, {**ACCEPT, **headers},
                               service="frontend")

    def assert_names(self, param: str, method: str, path: str, body: Any = None,
                     status: int = 400) -> None:
        answer = self.send(method, path, body)
        self.assertEqual((answer.status, answer.json.get("param")), (status, param), answer)


def variants_of(api: Description, schema: dict) -> Iterator[dict]:
    schema = api.resolve(schema)
    yield schema
    for variant in schema.get("anyOf", []) + schema.get("oneOf", []):
        yield from variants_of(api, variant)


def wrong_values(api: Description, schema: dict, value: Any = None,
                 path: str = "") -> Iterator[tuple[str, Any]]:
    """The path of each field, with a copy of `value` in which only that field has a wrong type."""
    variants = list(variants_of(api, schema))
    if path:
        yield path, True if any("items" in variant for variant in variants) else [[]]
    for variant in variants:
        if "items" in variant:
            first = value[0] if isinstance(value, list) and value else None
            for inner, wrong in wrong_values(api, variant["items"], first, path + "[0]"):
                yield inner, [wrong]
        if not isinstance(value, dict):
            known = {name: SIBLINGS.get(name) for name in variant.get("required", [])}
        else:
            known = value
        for name, member in variant.get("properties", {}).items():
            for inner, wrong in wrong_values(api, member, known.get(name),
                                             f"{path}.{name}".lstrip(".")):
                yield inner, {**known, name: wrong}


class FieldErrors(Calls):
    def test_a_value_of_the_wrong_type_is_refused_with_its_path(self) -> None:
        self.allow_fault("the mail server takes no mails", "nothing listens at MAIL_URL")
        api = Description(self.gavel)
        [guest] = people(self.gavel, 1)
        [operator] = people(self.gavel, 1, "operator")
        sale = self.sale()
        self.sold(sale, guest, 500)
        self.sold(sale, operator, 500, seller=guest.name)
        item = self.ask("POST", f"/sales/{sale}/items", {"name": "Seat", "price": 5}, 201)["item"]
        hook = self.ask("POST", "/webhooks", {"url": "https://hooks.invalid/", "kinds": ["won"]},
                        201)["webhook"]
        ids = {"sale_id": sale, "account": guest.number, "item_id": item["id"],
               "webhook_id": hook["id"], "payment": "pi_1", "line_id": 1, "order_id": 1}
        refused, misnamed = 0, []
        for (method, path), operation in api.operations.items():
            content = operation.get("requestBody", {}).get("content", {}).get("application/json")
            if content is None or path in NOT_WALKED:
                continue
            example = next(iter(content.get("examples", {}).values()), {}).get("value", {})
            lot = self.open_lot(sale) if "{auction_id}" in path else ""
            target = path.format(auction_id=lot, **ids).removeprefix("/api")
            valid = BODIES.get(f"{method} {path}", example)
            for field, body in wrong_values(api, content["schema"], valid):
                answer = self.send(method, target, body, operator.headers)
                if answer.status < 400 and not re.fullmatch(NOT_REFUSED, f"{path} {field}"):
                    misnamed.append(f"{method} {path}: {field} is accepted")
                if answer.status != 400:
                    continue
                refused += 1
                named = answer.json.get("param") or answer.headers.get("gavel-param")
                outermost = field.split(".")[0]
                if named != (outermost if outermost in OPAQUE else field):
                    misnamed.append(f"{method} {path}: {field} as {named}: {answer.text[:230]}")
        self.assertEqual(len(misnamed), 0, "\n" + "\n".join(misnamed))
        self.assertGreater(refused, 300)

    def test_the_auction_service_refuses_unknown_fields_without_a_gateway_too(self) -> None:
        for (method, path), operation in Description(self.gavel).operations.items():
            if method == "GET" or "x-foreign-request" in operation or re.match(OTHER_BODIES, path):
                continue
            target = re.sub(r"\{\w+\}", "1", path).removeprefix("/api")
            with self.subTest(f"{method} {target}"):
                answer = self.gavel.call(method, target, {"zebra": 1}, OPERATOR, "auction_service")
                if answer.headers.get("gavel-error") == "not_found" or answer.status == 405:
                    continue  # the route ends in the gateway, or at another service
                self.assertEqual((answer.status, answer.headers.get("gavel-param")), (400, "zebra"))

    def test_a_later_entry_of_a_list_is_named_by_its_position(self) -> None:
        ann, bob = people(self.gavel, 2)
        guests = f"/sales/{self.sale()}/guests"
        for paddle, status in (("#7", 400), ("A1", 409)):
            self.assert_names("guests[1].paddle", "PATCH", guests, {"guests": [
                {"account": ann.number, "paddle": "A1"}, {"account": bob.number, "paddle": paddle}]
            }, status)
        self.assert_names("fees.premium[1].percent", "POST", "/sales", {
            "name": "Gala", "currency": "GBP",
            "fees": {"premium": [{"below": 100, "percent": 20}, {"percent": 101}]}})
        lamp = {"name": "Lamp", "starting_bid": 5}
        results = self.ask("POST", "/auctions/bulk", {"auctions": [lamp, {**lamp, "name": [1]}]})
        self.assertEqual([one.get("param") for one in results["results"]],
                         [None, "auctions[1].name"])

    def test_a_broken_rule_and_a_refusal_by_the_book_name_their_field(self) -> None:
        lamp = {"name": "Lamp", "starting_bid": 5}
        self.assert_names("reserve", "POST", "/auctions", {**lamp, "reserve": 4})
        self.assert_names("closes_at", "POST", "/auctions", {**lamp, "closes_at": 1000})
        sale = self.sale()
        self.open_lot(sale, lot_number="7")
        self.assert_names("lot_number", "POST", "/auctions",
                          {**lamp, "sale_id": sale, "lot_number": "7"}, 409)

    def test_a_misspelt_field_is_named_although_a_required_one_is_missing(self) -> None:
        [ann] = people(self.gavel, 1)
        path = f"/accounts/{ann.number}"
        strict = self.send("PATCH", path, {"limt": 5})
        self.assertEqual((strict.status, strict.json["param"]), (400, "limt"))

    def test_a_query_parameter_is_named(self) -> None:
        for path, name in (("/auctions", "limit"), ("/auctions", "status"), ("/history", "shape"),
                           ("/accounts", "numbers"), ("/audit", "account")):
            self.assert_names(name, "GET", f"{path}?{name}=x")

    def test_an_unusable_value_of_a_query_parameter_is_refused(self) -> None:
        api = Description(self.gavel)
        [guest] = people(self.gavel, 1)
        [operator] = people(self.gavel, 1, "operator")
        sale = self.sale()
        ids = {"sale_id": sale, "account": guest.number, "auction_id": self.open_lot(sale)}
        accepted = []
        for (method, path), operation in api.operations.items():
            if method != "GET" or "x-foreign-request" in operation:
                continue
            target = re.sub(r"\{(\w+)\}", lambda name: str(ids.get(name[1], 1)), path)
            for one in map(api.resolve, operation.get("parameters", [])):
                schema = api.resolve(one["schema"])
                is_text = "enum" not in schema and schema.get("type") not in ("integer", "number")
                # The leader answers some reads, and needs no index to be current.
                if one["in"] != "query" or is_text or one["name"] == "min_index":
                    continue
                if self.gavel.call("HEAD", f"{target}?{one['name']}=x", None,
                                   operator.headers).status < 400:
                    accepted.append(f"{path}?{one['name']}")
        self.assertFalse(accepted, "\n".join(accepted))

    def test_a_plain_error_names_its_field_only_in_the_header(self) -> None:
        answer = self.gavel.call("POST", "/api/auctions", {"starting_bid": 5})
        self.assertEqual(answer.json, {"error": "name is required"})
        self.assertEqual(answer.headers["gavel-param"], "name")
        self.assertNotIn("param", self.send("GET", "/auctions/1").json)


class Persons(Calls):
    def test_a_body_takes_both_forms(self) -> None:
        for form in ("number", "name"):
            with self.subTest(form):
                self.walk_bodies(form)

    def walk_bodies(self, form: str) -> None:
        ann, bob, cleo, twin = people(self.gavel, 4)
        as_ann, as_bob, as_cleo = (getattr(person, form) for person in (ann, bob, cleo))
        sale = self.sale(fees={}, terms="Pay tonight.")
        in_sale = f"/sales/{sale}"
        entered = self.ask("PATCH", in_sale + "/guests", {"guests": [{"account": as_ann}]})
        self.assert_has(entered["guests"][0], account=ann.number)
        for person in (as_ann, as_bob):
            self.ask("POST", in_sale + "/terms/accept", {"bidder": person})

        edited = self.ask("PATCH", f"/auctions/{self.open_lot(sale)}", {"seller": as_cleo})
        self.assert_has(edited["auction"], seller=cleo.name)
        lot = "/auctions/" + self.open_lot(sale, seller=as_cleo, retractions=True, buy_now_price=90,
                                           buy_now_policy="always")
        self.assert_has(self.ask("POST", lot + "/bid", {"bidder": as_ann, "amount": 5})["auction"],
                        highest_bidder=ann.name)
        self.ask("POST", lot + "/retract", {"bidder": as_ann})
        self.assert_has(self.ask("POST", lot + "/bids/bulk", {
            "bids": [{"bidder": as_bob, "amount": 20}]}), accepted=1)
        self.assert_has(self.ask("POST", lot + "/buy_now", {"bidder": as_ann})["auction"],
                        highest_bidder=ann.name)
        self.ask("POST", lot + "/copies", {"bidder": as_bob, "price": 20}, 201)
        self.ask("POST", in_sale + f"/invoices/{ann.number}/payments", {
            "amount": 10, "method": "cash", "other_invoices": [{"bidder": as_bob, "amount": 3}]})
        self.assert_has(self.invoice(f"{in_sale}/invoices/{bob.number}"), paid=3)
        self.ask("POST", "/settlement",
                 {"auctions": [lot.split("/")[-1]], "bidder": as_ann, "collected": True})

        for answer in ("accept", "decline"):
            unsold = self.open_lot(sale, reserve=50)
            self.ask("POST", f"/auctions/{unsold}/bid", {"bidder": as_bob, "amount": 5})
            self.ask("POST", f"/auctions/{unsold}/close")
            self.ask("POST", f"/auctions/{unsold}/offer", {"bidder": as_bob, "force": True})
            self.ask("POST", f"/auctions/{unsold}/offer/{answer}", {"bidder": as_bob})
        self.correct(unsold, "award", bidder=as_ann, price=60, force=True)
        live = f"/auctions/{self.open_lot(sale, live=True)}/live"
        sequence = self.ask("POST", live, {"act": "open"})["auction"]["live"]["sequence"]
        self.assert_has(self.ask("POST", live, {
            "act": "floor", "sequence": sequence, "amount": 5, "bidder": as_ann})["auction"],
            highest_bidder=ann.name)
        item = self.ask("POST", in_sale + "/items", {"name": "Seat", "price": 5}, 201)["item"]
        order = self.ask("POST", f"{in_sale}/items/{item['id']}/orders", {"bidder": as_ann}, 201)
        self.assert_has(order["order"], bidder=ann.name)

        # There is no saved card and no found payment, but the person is read before that matters.
        for path, body in (
                (in_sale + "/charges", {"charges": [{"account": as_ann, "amount": 5}]}),
                (in_sale + "/charges/give_up", {"account": as_ann, "force": True}),
                ("/cards/found/pi_1/assign", {"sale_id": sale, "bidder": as_ann})):
            self.assertNotEqual(self.send("POST", path, body).status, 400, path)
        link = self.ask("POST", "/links", {"account": as_ann}, 201)["link"]
        self.assert_has(self.ask("POST", "/sign_in", {"link": link}, 201, {})["account"],
                        number=ann.number)
        merged = self.ask("POST", f"/accounts/{twin.number}/merge", {"into": as_ann})
        self.assert_has(merged["account"], number=ann.number)

    def test_a_path_and_a_query_take_both_forms(self) -> None:
        [ann] = people(self.gavel, 1)
        sale = self.sale()
        self.sold(sale, ann, 10)
        self.ask("PATCH", f"/sales/{sale}/guests", {"guests": [{"account": ann.number}]})
        wait_for(lambda: self.ask("GET", f"/audit?account={ann.number}")["rows"], 10,
                 "her sign-in is in the audit log")
        for path in ("/accounts/{}", "/accounts/{}/unsettled", "/accounts?numbers={}",
                     "/sessions?account={}", "/audit?account={}", f"/sales/{sale}/invoices/{{}}",
                     f"/sales/{sale}/paddles?accounts={{}}",
                     f"/sales/{sale}/open_work?account={{}}"):
            self.assertEqual(self.ask("GET", path.format(quote(ann.name))),
                             self.ask("GET", path.format(ann.number)), path)
        self.assert_has(self.ask("PATCH", f"/accounts/{quote(ann.name)}", {"limit": 70})["account"],
                        number=ann.number, limit=70)
        self.ask("DELETE", f"/sales/{sale}/guests/{quote(ann.name)}", None, 204)

    def test_a_number_is_an_account_only_with_a_credential(self) -> None:
        [ann, bob] = people(self.gavel, 2)
        bid = f"/auctions/{self.gavel.create(starting_bid=1)['id']}/bid"
        placed = self.ask("POST", bid, {"bidder": str(ann.number), "amount": 5}, 200, {})
        self.assert_has(placed["auction"], highest_bidder=str(ann.number))
        placed = self.ask("POST", bid, {"bidder": bob.number, "amount": 6}, 200, {})
        self.assert_has(placed["auction"], highest_bidder=str(bob.number))
        refusal = self.send("POST", bid, {"bidder": ann.number, "amount": 7}, bob.headers)
        self.assertEqual((refusal.status, refusal.code), (403, "other_account"))

    def test_a_bid_for_an_account_given_as_a_number_is_audited(self) -> None:
        [ann], [clerk] = people(self.gavel, 1), people(self.gavel, 1, "clerk")
        lot = self.open_lot(self.sale())
        self.ask("POST", f"/auctions/{lot}/bid", {"bidder": ann.number, "amount": 5}, 200,
                 clerk.headers)
        wait_for(lambda: f'"{ann.name}"' in self.send("GET", f"/audit?account={clerk.number}").text,
                 10, "the audit log names the account")

    def test_the_desk_reads_any_account_and_others_only_their_own(self) -> None:
        ann, twin, gone = people(self.gavel, 3)
        [clerk], [auditor] = people(self.gavel, 1, "clerk"), people(self.gavel, 1, "auditor")
        self.ask("PUT", f"/accounts/{ann.number}/email", {"email": "ann@example.org"}, 204)
        self.ask("POST", f"/accounts/{twin.number}/merge", {"into": ann.number})
        self.ask("DELETE", f"/accounts/{gone.number}", None, 204)

        def read(person: Person, reader: Person, status: int = 200) -> Any:
            answer = self.ask("GET", f"/accounts/{person.number}", None, status, reader.headers)
            return answer.get("account")

        for person in (ann, twin, gone):
            listed = self.ask("GET", f"/accounts?numbers={person.number}", None, 200, clerk.headers)
            self.assertEqual([read(person, clerk)], listed["accounts"])
        self.assert_has(read(ann, clerk), email="ann@example.org")
        self.assert_has(read(ann, ann), number=ann.number, role="bidder", email=None)
        read(clerk, ann, 403)
        read(ann, auditor, 403)
        for number in (0, 999_999):
            read(Person(number, {}), clerk, 404)


if __name__ == "__main__":
    main()
