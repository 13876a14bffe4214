#!/usr/bin/env python3
"""Every operation of /openapi.json checks its names, takes effect once, and pages its lists.

An operation that lacks one of these properties must state its reason in the document."""

from __future__ import annotations

import copy
import json
import unittest
import uuid
from typing import Callable, Iterator

from harness.http_client import Answer
from harness.sse import StreamReader
from harness.waiting import wait_for
from test_openapi import Walk

STRICT = {"Prefer": "handling=strict"}
LENIENT = {
    ("GET", "/api/auctions"), ("GET", "/api/history"), ("GET", "/api/updates/stream"),
    ("POST", "/api/auctions"), ("POST", "/api/auctions/{auction_id}/bid"),
    ("POST", "/api/auctions/{auction_id}/bids/bulk"), ("POST", "/api/auctions/{auction_id}/close"),
    ("POST", "/auction.AuctionGateway/Execute"), ("POST", "/auction.AuctionGateway/GetHistory"),
}
SECRETS = ("link", "token", "secret")
UNKNOWN = "unheard_of"  # for a place that knows no names
# Background work can coincide with a request, but not with each of these attempts.
ATTEMPTS = 5
QUIET_READINGS = 10
# The walk cannot make these writes succeed, so it cannot repeat them.
NEVER_SUCCEED = {
    ("POST", "/api/cards/found/{payment}/assign"): "it needs a payment that a restore has lost",
    ("POST", "/api/sales/{sale_id}/charges/give_up"): "it needs a charge that Stripe never answers",
    ("POST", "/api/sales/{sale_id}/invoices/{account}/refunds/give_up"):
        "it needs a refund that Stripe never answers",
}

Route = tuple[str, str]


def misspelling(known: list[str]) -> tuple[str, str | None]:
    """An unknown name, and the known one that is nearest to it."""
    nearest = max(known, key=len, default=None)
    return (UNKNOWN, None) if nearest is None else (nearest + nearest[-1], nearest)


def with_parameter(target: str, name: str) -> str:
    return f"{target}{'&' if '?' in target else '?'}{name}=1"


def secrets_in(value: object) -> list[object]:
    if isinstance(value, list):
        return [secret for item in value for secret in secrets_in(item)]
    if not isinstance(value, dict):
        return []
    return [value[name] for name in SECRETS if name in value] + secrets_in(list(value.values()))


class Properties(Walk):
    def setUp(self) -> None:
        super().setUp()
        self.called: set[Route] = set()
        self.probed: set[tuple[Route, str]] = set()  # with the path of an object in the body
        self.repeated: set[Route] = set()

    def test_only_operations_of_the_earlier_platforms_may_ignore_unknown_fields(self) -> None:
        self.assertEqual({route for route, one in self.api.operations.items()
                          if "x-ignores-unknown-fields" in one}, LENIENT)

    def test_each_exception_states_a_reason(self) -> None:
        for route, operation in self.api.operations.items():
            for marker in ("x-foreign-request", "x-ignores-idempotency-key", "x-unpaged"):
                if marker in operation:
                    self.assertRegex(str(operation[marker]), r"\w+ \w+", f"{route} {marker}")

    def test_each_list_has_pages(self) -> None:
        for (method, path), operation in self.api.operations.items():
            content = self.api.resolve(operation["responses"].get("200", {})).get("content", {})
            schema = content.get("application/json", {}).get("schema", {})
            if method == "GET" and self.has_list(schema) and "x-unpaged" not in operation:
                with self.subTest(path):
                    self.assertLessEqual({"limit", "after"}, set(self.query_names(operation)))
                    self.assertIn("next", self.api.resolve(schema)["properties"])

    def test_each_operation_checks_its_names_and_each_write_takes_effect_once(self) -> None:
        self.walk_all()
        self.check_stream()
        self.assertEqual(set(self.api.operations) - self.called, set())
        with_keys = {route for route in self.api.operations if self.takes_key(route)}
        self.assertEqual(with_keys - self.repeated, set(NEVER_SUCCEED))

    def check_stream(self) -> None:
        route = ("GET", "/api/updates/stream")
        self.called.add(route)
        name, nearest = misspelling(self.query_names(self.api.operations[route]))
        target = with_parameter(route[1], name)
        self.assert_refused(lambda: self.ask("GET", target, **STRICT), name, nearest)
        with StreamReader(self.gavel.ports["gateway"], target) as stream:
            stream.wait(bool, 10, "the snapshot")
            self.assert_warned(stream.headers, name, nearest)

    def send(self, route: Route, target: str, body: object, headers: dict[str, str]) -> Answer:
        """Sends a request of the walk, after its misspellings and before its repetition."""
        def ask(target: str, body: object, **more: str) -> Answer:
            return self.ask(route[0], target, body, **headers, **more)

        operation = self.api.operations[route]
        is_first = route not in self.called
        self.called.add(route)
        if "x-foreign-request" not in operation:
            is_anonymous = not {"Authorization", "Cookie"} & set(headers)
            wish = STRICT if route in LENIENT and is_anonymous else {}
            with self.subTest("unknown names", route=route):
                self.probe_body(route, body, lambda wrong: ask(target, wrong, **wish))
                if is_first:
                    name, nearest = misspelling(self.query_names(operation))
                    self.assert_refused(lambda: ask(with_parameter(target, name), body, **wish),
                                        name, nearest)

        key = {"Idempotency-Key": str(uuid.uuid4())} if self.takes_key(route) else {}
        answer = ask(target, body, **key)
        # The Go dialect also reads and refuses with POST and status 200.
        is_write = not route[1].startswith("/auction.") or "auction" in answer.json
        if key and answer.status < 400 and is_write:
            self.repeated.add(route)
            with self.subTest("repetition", route=route, body=body):
                self.assert_replayed(route, answer, lambda: ask(target, body, **key))
            with self.subTest("withdrawal", route=route):
                self.assert_received(route, target, body, key["Idempotency-Key"], headers)
        return answer

    def assert_received(self, route: Route, target: str, body: object, key: str,
                        headers: dict[str, str]) -> None:
        """A withdrawal finds the key of a write that has succeeded."""
        if not target.startswith("/api/"):
            return
        write = {"method": route[0], "path": target, "key": key,
                 "body": None if body is None else json.dumps(body)}
        answer = self.ask("POST", "/api/writes/withdraw", write, **headers)
        has_one_key = route[1] != "/api/auctions/bulk"
        self.assertEqual(answer.json, {"result": "received" if has_one_key else "unknown"})

    def probe_body(self, route: Route, body: object, ask: Callable[[object], Answer]) -> None:
        """Adds a misspelt field to each object of the body, once for each place of an operation."""
        for position, (path, _, forms) in enumerate(self.objects_of(route, body)):
            if (route, path) in self.probed:
                continue
            self.probed.add((route, path))
            name, nearest = misspelling(self.field_names(forms))
            wrong = copy.deepcopy(body or {})
            list(self.objects_of(route, wrong))[position][1][name] = 1
            self.assert_refused(lambda: ask(wrong), path + name, nearest)

    def objects_of(self, route: Route, body: object) -> Iterator[tuple[str, dict, list[dict]]]:
        """The objects of a write's body, each with the prefix of its `param` and its schemas."""
        if route[0] == "GET" or isinstance(body, bytes):
            return
        content = self.api.operations[route].get("requestBody", {}).get("content")
        schema = content["application/json"]["schema"] if content else {"properties": {}}
        yield from self.objects_in("", {} if body is None else body, [schema])

    def objects_in(self, path: str, value: object,
                   schemas: list[dict]) -> Iterator[tuple[str, dict, list[dict]]]:
        forms = [form for schema in schemas for form in self.forms_of(schema)]
        if isinstance(value, list) and value:
            items = [form["items"] for form in forms if "items" in form]
            yield from self.objects_in(f"{path[:-1]}[0].", value[0], items)
        elif isinstance(value, dict):
            forms = [form for form in forms if "properties" in form]
            self.assertTrue(forms, f"the document lists no fields of {path or 'the body'}")
            yield path, value, forms
            for name, member in value.items():
                inner = [form["properties"][name] for form in forms if name in form["properties"]]
                if inner:
                    yield from self.objects_in(f"{path}{name}.", member, inner)

    def forms_of(self, schema: dict) -> Iterator[dict]:
        schema = self.api.resolve(schema)
        yield schema
        for variant in schema.get("anyOf", []) + schema.get("oneOf", []):
            yield from self.forms_of(variant)

    def has_list(self, schema: dict) -> bool:
        return any("items" in form or any(map(self.has_list, form.get("properties", {}).values()))
                   for form in self.forms_of(schema))

    def field_names(self, forms: list[dict]) -> list[str]:
        return [name for form in forms for name in form["properties"]]

    def query_names(self, operation: dict) -> list[str]:
        parameters = map(self.api.resolve, operation.get("parameters", []))
        return [one["name"] for one in parameters if one["in"] == "query"]

    def takes_key(self, route: Route) -> bool:
        return route[0] != "GET" and "x-ignores-idempotency-key" not in self.api.operations[route]

    def effects(self) -> tuple[int, int, int]:
        """The entries of the log, the calls of a webhook, and the attempts to send a mail."""
        return (self.gavel.log_index(), len(self.receiver.messages),
                self.gavel.one.log().count("takes no mails"))

    def without_effect(self, ask: Callable[[], Answer]) -> list[Answer]:
        """Sends the request until nothing has changed meanwhile. Returns all responses."""
        answers = []
        for _ in range(ATTEMPTS):
            before = self.effects()
            answers.append(ask())
            if self.effects() == before:
                return answers
            self.wait_for_deliveries()
        self.fail(f"the request has an effect: {answers[0]}")

    def wait_for_deliveries(self) -> None:
        """A retry of a webhook queues more deliveries than there are attempts."""
        readings: list[tuple[int, int, int]] = []

        def is_quiet() -> bool:
            readings.append(self.effects())
            return readings[-QUIET_READINGS:].count(readings[-1]) == QUIET_READINGS

        wait_for(is_quiet, 30, "the background work has ended")

    def assert_refused(self, ask: Callable[[], Answer], param: str, nearest: str | None) -> None:
        for answer in self.without_effect(ask):
            self.assert_answer(answer, 400)
            self.assertEqual(answer.json.get("param"), param, str(answer))
            if nearest is not None:
                self.assertRegex(answer.json["detail"], rf"\b{nearest}\b")

    def assert_warned(self, headers: dict[str, str], name: str, nearest: str | None) -> None:
        advice = f"use {nearest}" if nearest else "it is not a known"
        self.assertIn(f"{name} is ignored: {advice}", headers.get("gavel-warning", ""))

    def assert_replayed(self, route: Route, first: Answer, ask: Callable[[], Answer]) -> None:
        self.assertNotIn("idempotent-replayed", first.headers)
        for again in self.without_effect(ask):
            self.api.check(*route, again)
            # A repeated deletion cannot show what it has deleted.
            if (route[0], again.status) != ("DELETE", 204):
                self.assertEqual(again.status, first.status, str(again))
            self.assertEqual(again.headers.get("idempotent-replayed"), "true")
            if again.body:
                self.assertEqual(secrets_in(again.json), secrets_in(first.json))


if __name__ == "__main__":
    unittest.main()
