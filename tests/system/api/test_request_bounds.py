#!/usr/bin/env python3
"""The server agrees with the types and limits that /openapi.json states for each request.

The tests follow the document, so they cover a new field without a change. The seed selects the
wrong types, the characters, and the distances from a bound."""

from __future__ import annotations

import json
import random
import re
from dataclasses import dataclass
from typing import Iterator
from urllib.parse import urlencode

from harness.accounts import people
from harness.fake_stripe import start_fake_stripe
from harness.gavel_process import free_port
from harness.http_client import Answer
from harness.invoices import InvoicesTest
from harness.openapi import ACCEPT, Description
from harness.program import main
from harness.setup import setup_session
from harness.system_test import SEED

BY_HANDLER = "x-checked-by-handler"
LETTERS = "aé語𠮷"  # of one to four bytes
OF_TYPE: dict[str, object] = {"boolean": True, "integer": 7, "number": 7.5, "string": "zebra",
                              "array": [], "object": {}}
# What the Python platform converts (docs/api/python-platform.md).
COERCED = {("POST /api/auctions", "name"): ("integer", "number"),
           ("POST /api/auctions", "duration_seconds"): ("number",)}
# A value at a bound has the right type and size, but can break a rule about other fields, the state
# or its content. These are parts of such messages.
OTHER_RULES = re.compile("|".join((
    "is not a known field", "only for a lot of a sale", "allowed only", "not allowed in a link",
    r" needs \w+", "not both", "give paddle for one", "is a part of amount", "only for a ticket",
    "must have the field below", "one text for each level", "must be after starts_at",
    "within ten years", "must be in the future", "sale not found", "number of another account",
    "there is no write", "after must be the id of", "must be an address like", "or a time zone")))


@dataclass(frozen=True)
class Case:
    path: str  # as in `Gavel-Param`
    value: object
    is_allowed: bool


class Cases:
    """Derives values at and beyond the bounds of a schema."""

    def __init__(self, api: Description, operation: str, nowhere: str) -> None:
        self.api = api
        self.operation = operation
        self.random = random.Random(f"{SEED} {operation}")
        link = f"https://{nowhere}/"
        self.beginnings = {"url": link, "video_url": link, "payment_link": link, "endpoint": link,
                           "return_to": "/", "paths": "/", "page": "#/"}

    def variants(self, schema: dict) -> list[dict]:
        schema = self.api.resolve(schema)
        inner = schema.get("anyOf", []) + schema.get("oneOf", [])
        return [one for variant in inner for one in self.variants(variant)] or [schema]

    @staticmethod
    def types(variant: dict) -> list[str]:
        if "type" in variant:
            return variant["type"] if isinstance(variant["type"], list) else [variant["type"]]
        choices = variant.get("enum", [variant.get("const")])
        return ["integer" if isinstance(choices[0], int) else "string"]

    def sample(self, schema: dict, name: str, position: int = 0) -> object:
        """An allowed value. It differs by `position`, because many lists refuse a repetition."""
        variant = self.variants(schema)[0]
        kind = self.types(variant)[0]
        if "enum" in variant:
            return variant["enum"][position % len(variant["enum"])]
        if kind == "object":
            return {member: self.sample(variant["properties"][member], member, position)
                    for member in variant.get("required", [])}
        if kind == "array":
            return [self.sample(variant["items"], name)]
        if kind != "string":
            return True if kind == "boolean" else position + 1
        number = str(position + 1)
        texts = (self.beginnings.get(name, "") + number, f"{number}-1", number.zfill(64))
        return next(text for text in texts if re.search(variant.get("pattern", ""), text))

    def text(self, variant: dict, name: str, length: int) -> str:
        """A text of this length, in the unit that the schema counts."""
        if name in self.beginnings:
            return self.beginnings[name].ljust(length, "a")
        letter = self.random.choice(LETTERS[1:])
        if "x-max-bytes" not in variant:
            return letter * length
        count, rest = divmod(length, len(letter.encode()))
        return letter * count + LETTERS[0] * rest

    def at_bounds(self, variant: dict, name: str) -> Iterator[tuple[object, bool]]:
        far = self.random.randint(2, 99)
        for keyword, sign in (("minimum", -1), ("maximum", 1)):
            if keyword in variant:
                yield variant[keyword], True
                yield from ((variant[keyword] + sign * step, False) for step in (1, far))
        if "exclusiveMinimum" in variant:
            yield from ((variant["exclusiveMinimum"] - step, False) for step in (0, far))
        if "maxLength" in variant:
            for step in (0, 1):
                yield self.text(variant, name, variant["maxLength"] + step), step == 0
        if variant.get("minLength"):
            yield "", False
        for keyword, sign in (("minItems", -1), ("maxItems", 1)):
            for step in (0, sign) if keyword in variant else ():
                yield [self.sample(variant["items"], name, position)
                       for position in range(variant[keyword] + step)], step == 0

    def of_value(self, schema: dict, path: str, usual: object) -> Iterator[Case]:
        """Each case has a whole value for `schema`, which differs from `usual` in one place."""
        if BY_HANDLER in schema:
            return
        name = re.sub(r".*\.|\[0\]", "", path)
        variants = self.variants(schema)
        taken = {kind for variant in variants for kind in self.types(variant)}
        taken |= {*(["integer"] if "number" in taken else []),
                  *COERCED.get((self.operation, path), ())}
        if path:
            for kind in self.random.sample(sorted(set(OF_TYPE) - taken), 2):
                yield Case(path, OF_TYPE[kind], False)
        texts = [variant for variant in variants if "string" in self.types(variant)]
        if texts and all({"enum", "const", "pattern"} & set(variant) for variant in texts):
            yield Case(path, "no such text", False)
        for variant in variants:
            yield from (Case(path, *bound) for bound in self.at_bounds(variant, name))
            yield from self.of_parts(variant, path, usual)

    def of_parts(self, variant: dict, path: str, usual: object) -> Iterator[Case]:
        if "items" in variant:
            first = usual[0] if isinstance(usual, list) and usual else None
            for case in self.of_value(variant["items"], path + "[0]", first):
                yield Case(case.path, [case.value], case.is_allowed)
        if "properties" not in variant:
            return
        others = usual if isinstance(usual, dict) else self.sample(variant, path)
        assert isinstance(others, dict)
        for name, member in variant["properties"].items():
            inner = f"{path}.{name}".lstrip(".")
            if name in variant.get("required", []):
                yield Case(inner, {key: others[key] for key in others if key != name}, False)
            for case in self.of_value(member, inner, others.get(name)):
                yield Case(case.path, {**others, name: case.value}, case.is_allowed)


def query_text(value: object) -> str:
    return ",".join(map(str, value)) if isinstance(value, list) else str(value)


class RequestBounds(InvoicesTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.nowhere = f"127.0.0.1:{free_port()}"
        cls.gavel = cls.shared_platform(environment={
            "WEBHOOK_ALLOW_PRIVATE": "1", "MAIL_URL": f"smtp://{cls.nowhere}?from=a@example.org",
            **start_fake_stripe(cls)})
        cls.api = Description(cls.gavel)

    def setUp(self) -> None:
        super().setUp()
        self.allow_fault("the mail server takes no mails", "nothing listens at MAIL_URL")
        self.allow_fault("it cannot be reached", "nothing listens at the webhooks' URLs")
        [guest], [self.operator] = people(self.gavel, 1), people(self.gavel, 1, "operator")
        sale = self.sale()
        self.sold(sale, guest, 500)
        self.sold(sale, self.operator, 500, seller=guest.name)
        item = self.ask("POST", f"/sales/{sale}/items", {"name": "Seat", "price": 5}, 201)["item"]
        hook = self.ask("POST", "/webhooks", {"url": f"http://{self.nowhere}/", "kinds": ["lost"]},
                        201)["webhook"]
        self.ids = {"sale_id": sale, "account": guest.number, "item_id": item["id"],
                    "webhook_id": hook["id"], "auction_id": self.open_lot(sale)}
        self.disagreements: list[str] = []

    def target(self, path: str) -> str:
        return re.sub(r"\{(\w+)\}", lambda name: str(self.ids.get(name[1], 1)), path)

    def read(self, target: str) -> Answer:
        """HEAD ends a stream at once, but only GET has the text of a refusal."""
        answer = self.gavel.call("HEAD", target, None, self.operator.headers)
        if answer.status != 400:
            return answer
        return self.gavel.call("GET", target, None, self.operator.headers)

    def compare(self, operation: str, case: Case, answer: Answer) -> None:
        is_refused = (answer.status, answer.headers.get("gavel-param")) == (400, case.path)
        agrees = is_refused
        if case.is_allowed:
            breaks_other_rule = OTHER_RULES.search(answer.text) is not None
            agrees = answer.status != 500 and (not is_refused or breaks_other_rule)
        if not agrees:
            self.disagreements.append(
                f"{operation}: {case.path} is {'allowed' if case.is_allowed else 'not allowed'} in "
                f"{case.value!r:.150}: {answer.status} {answer.text:.250}")

    def assert_agreement(self, count: int, least: int) -> None:
        self.assertFalse(bool(self.disagreements), "\n" + "\n".join(self.disagreements))
        self.assertGreater(count, least)

    def usual_body(self, operation: str, content: dict) -> object:
        if operation.endswith("/corrections"):  # this kind has the most fields
            return {"kind": "amend", "reason": "other"}
        if operation.endswith(("POST /api/auctions", "/relist")):  # likewise a lot of a sale
            return {"name": "Lamp", "starting_bid": 1, "sale_id": self.ids["sale_id"]}
        if "/api/setup" in operation:  # the examples have usable settings
            return None
        example = next(iter(content.get("examples", {}).values()), {}).get("value")
        return json.loads(re.sub(r"://[^/\"]+", f"://{self.nowhere}", json.dumps(example)))

    def test_a_field_is_refused_beyond_its_bounds_and_not_at_them(self) -> None:
        count, of_setup = 0, setup_session(self.gavel).headers
        for (method, path), described in self.api.operations.items():
            content = described.get("requestBody", {}).get("content", {}).get("application/json")
            # The Go dialect refuses with status 200 and its own texts.
            if content is None or "x-foreign-request" in described or "/auction." in path:
                continue
            operation = f"{method} {path}"
            is_setup = path.startswith("/api/setup")
            headers = of_setup if is_setup else self.operator.headers
            for case in Cases(self.api, operation, self.nowhere).of_value(
                    content["schema"], "", self.usual_body(operation, content)):
                if is_setup and case.is_allowed:
                    continue  # it would change the server's settings
                count += 1
                self.compare(operation, case, self.gavel.call(
                    method, self.target(path), case.value, {**ACCEPT, **headers}))
        self.assert_agreement(count, 1_500)

    def test_a_query_parameter_is_refused_beyond_its_bounds_and_not_at_them(self) -> None:
        count = 0
        for (method, path), described in self.api.operations.items():
            if method != "GET" or "x-foreign-request" in described:
                continue
            operation = f"{method} {path}"
            cases = Cases(self.api, operation, self.nowhere)
            query = [one for one in map(self.api.resolve, described.get("parameters", []))
                     if one["in"] == "query"]
            usual = {one["name"]: query_text(cases.sample(one["schema"], one["name"]))
                     for one in query if one.get("required")}
            for one in query:
                name, [variant] = one["name"], cases.variants(one["schema"])
                values = list(cases.at_bounds(variant, name))
                is_any_text = cases.types(variant) == ["string"] and not (
                    {"enum", "pattern"} & set(variant))
                for value, is_allowed in values + ([] if is_any_text else [("zebra", False)]):
                    count += 1
                    target = f"{self.target(path)}?{urlencode({**usual, name: query_text(value)})}"
                    self.compare(operation, Case(name, value, is_allowed), self.read(target))
        self.assert_agreement(count, 400)

    def test_a_number_as_the_name_at_a_sign_in_does_not_use_up_the_link(self) -> None:
        link = self.ask("POST", "/links", {}, 201)["link"]
        refusal = self.gavel.call("POST", "/api/sign_in", {"link": link, "name": 5})
        self.assertEqual((refusal.status, refusal.headers.get("gavel-param")), (400, "name"))
        self.assert_has(self.ask("POST", "/sign_in", {"link": link, "name": "Ann"}, 201,
                                 {})["account"], name="Ann")


if __name__ == "__main__":
    main()
