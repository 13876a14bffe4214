#!/usr/bin/env python3
"""Each documented field of a sale and of an item is read, stored and shown.

The tests follow the OpenAPI document, so they cover a new field without a change."""

from __future__ import annotations

import re
import time
from typing import Iterator

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, ROOT
from harness.images import image_file
from harness.openapi import Description
from harness.program import main
from harness.system_test import SystemTest

Fields = dict[str, object]


class SaleFields(SystemTest):

    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.platform()
        self.description = Description(self.gavel)

    def properties(self, schema: str) -> dict[str, dict]:
        return self.description.document["components"]["schemas"][schema]["properties"]

    def samples(self, schema: str, special: Fields) -> Iterator[tuple[str, object]]:
        """A value for each field. `special` has those for which the type's sample is unusable."""
        of_type = {"string": "zebra", "number": 7, "integer": 7, "boolean": True}
        for name, described in self.properties(schema).items():
            if name in special:
                yield name, special[name]
                continue
            kinds = self.description.resolve(described.get("anyOf", [described])[0]).get("type")
            kind = kinds[0] if isinstance(kinds, list) else kinds
            self.assertIn(kind, of_type, f"this test needs a sample for {name}")
            yield name, of_type[kind]

    def write(self, method: str, path: str, kind: str, fields: Fields) -> dict:
        answer = self.gavel.call(method, path, fields, OPERATOR)
        self.assert_answer(answer, 201 if method == "POST" else 200)
        return answer.json[kind]

    def check_create_and_edit(self, path: str, kind: str, base: Fields, name: str,
                              value: object, is_editable: bool = True) -> None:
        created = self.write("POST", path, kind, {**base, name: value})
        self.assertEqual(created.get(name), value, f"{name} after a create")
        if not is_editable:
            return
        plain = self.write("POST", path, kind, base)
        self.assertNotEqual(plain.get(name), value, f"the sample for {name} is its default")
        edited = self.write("PATCH", f"{path}/{plain['id']}", kind, {name: value})
        self.assertEqual(edited.get(name), value, f"{name} after an edit")

    def image(self) -> str:
        return self.gavel.call("POST", "/api/images", image_file(1), OPERATOR).json["hash"]

    def read(self, path: str) -> dict:
        answer = self.gavel.call("GET", path, headers=OPERATOR)
        self.assert_answer(answer, 200)
        return answer.json

    def test_each_field_of_a_sale_is_kept_after_a_create_an_edit_and_a_restart(self) -> None:
        later, image = int(time.time()) + 3600, self.image()
        for name, value in self.samples("NewSale", {
                "currency": "EUR", "time_zone": "Europe/Berlin", "opens_at": later,
                "closes_at": later, "starts_at": later, "ends_at": later,
                "listed": False, "cover": image,
                "defaults": {"proxy": True}, "fees": {"lot_fee": 2},
                "seat_question": {"text": "Meal", "choices": ["Fish", "Beans"]},
                "video_url": "https://example.org/live",
                "sponsors": [{"name": "Bakery", "logo": image, "url": None}]}):
            base = {"name": "Gala", "currency": "GBP", "guest_limit": 100}
            self.check_create_and_edit("/api/sales", "sale", base, name, value,
                                       name in self.properties("SaleChange"))
        paths = [f"/api/sales/{sale['id']}" for sale in self.read("/api/sales")["sales"]]
        before = [self.read(path) for path in paths]
        self.gavel.restart()
        self.assertEqual([self.read(path) for path in paths], before)

    def test_each_field_of_an_item_is_kept_after_a_create_an_edit_and_a_restart(self) -> None:
        sale = self.write("POST", "/api/sales", "sale", {"name": "Gala", "currency": "GBP"})
        path = f"/api/sales/{sale['id']}/items"
        of_appeal = {"levels": [5], "level_texts": ["A book"], "goal": 7}
        for name, value in self.samples("ItemFields", {
                **of_appeal, "image": self.image(), "on_sale_until": int(time.time()) + 3600}):
            base = {"levels": [10]} if name in of_appeal else {"price": 10}
            base |= {"admits": True} if name in ("seats", "on_sale_until") else {}
            self.check_create_and_edit(path, "item", {"name": "Dinner", **base}, name, value)
        before = self.read(path)
        self.gavel.restart()
        self.assertEqual(self.read(path), before)

    def test_an_edit_keeps_the_fees_and_defaults_that_it_omits(self) -> None:
        commission = [{"below": 100, "percent": 10}, {"percent": 5}]
        sale = self.write("POST", "/api/sales", "sale", {
            "name": "Gala", "currency": "EUR", "defaults": {"increments": 5, "proxy": True},
            "fees": {"premium": [{"percent": 20}], "commission": commission}})

        def edited(**fields: object) -> tuple[dict, dict]:
            after = self.write("PATCH", f"/api/sales/{sale['id']}", "sale", fields)
            return after["fees"], after["defaults"]

        self.assertEqual(edited(fees={"lot_fee": 2}, defaults={"increments": 10}),
                         ({**sale["fees"], "lot_fee": 2}, {"increments": 10, "proxy": True}))
        self.assertEqual(edited(fees={"premium": None}, defaults={"proxy": None}),
                         ({"commission": commission, "lot_fee": 2}, {"increments": 10}))
        self.assertEqual(edited(fees=None, defaults=None), ({}, {}))

    def test_an_edit_of_some_fees_is_replayed_after_the_others_have_changed(self) -> None:
        sale = self.write("POST", "/api/sales", "sale", {"name": "Gala", "currency": "EUR"})
        path, key = f"/api/sales/{sale['id']}", {**OPERATOR, "Idempotency-Key": "edit"}
        edit = {"fees": {"lot_fee": 2}, "defaults": {"increments": 10}}
        self.assert_answer(self.gavel.call("PATCH", path, edit, key), 200)
        later = self.write("PATCH", path, "sale", {
            "fees": {"lot_fee": 3, "hammer_tax_percent": 7}, "defaults": {"proxy": True}})
        again = self.gavel.call("PATCH", path, edit, key)
        self.assert_answer(again, 200)
        self.assertEqual(again.json["sale"]["fees"], later["fees"])
        for other in ({"fees": {"lot_fee": 4}}, {"defaults": {"increments": 20}}):
            self.assert_answer(self.gavel.call("PATCH", path, edit | other, key), 422)

    def test_each_field_of_a_sale_has_a_description(self) -> None:
        self.assertEqual([name for name, field in self.properties("NewSale").items()
                          if not field.get("description")], [])

    def test_the_manual_has_the_present_format(self) -> None:
        [version] = re.findall(r"format (\d+)", run_gavel("--version").stdout)
        manual = (ROOT / "docs/operators/upgrading.md").read_text()
        self.assertTrue(f" | {version} | " in manual,
                        f"no table of upgrading.md has a feature of format {version}")


if __name__ == "__main__":
    main()
