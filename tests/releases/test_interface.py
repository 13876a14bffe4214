#!/usr/bin/env python3
"""The routes, fields, schemas, settings, commands and options of the latest release remain."""

from __future__ import annotations

import re
import unittest

from deliberate_differences import DELIBERATE, Deliberate, accidental
from recording.clock import clock_at, remove_shared_memory
from recording.comparison import Difference, OpenAPI, as_seen_by_house, differences, lost_metrics
from recording.folder import RELEASES, latest_release, read_json
from recording.interface import commands_in, settings_in

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, ROOT
from harness.program import main
from harness.system_test import SystemTest


class Interface(SystemTest):
    needs_log_file = True

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gavel = cls.shared_platform()

    def assert_no_differences(self, find):
        lines = accidental(latest_release().name, find(latest_release()))
        self.assertFalse(bool(lines), "\n" + "\n".join(lines))

    def test_the_openapi_document_loses_nothing_and_demands_nothing_new(self):
        now = OpenAPI(self.gavel.call("GET", "/openapi.json").json)

        def find(release):
            then = OpenAPI(read_json(release / "openapi.json.xz"))
            self.assertIn("schemas Auction .bids[].amount", then.promises())
            for lost in sorted(then.promises() - now.promises()):
                yield Difference(f"OpenAPI {lost}", "is missing")
            demands = now.demands()
            for route, names in then.demands().items():
                for name in demands.get(route, set()) - names:
                    yield Difference(f"OpenAPI {route} {name}", "is required now")

        self.assert_no_differences(find)

    def test_every_documented_route_is_served(self):
        unknown = self.gavel.call("GET", "/api/no_such_route", None, OPERATOR)

        def find(release):
            for method, path, _ in OpenAPI(read_json(release / "openapi.json.xz")).operations():
                with self.gavel.client() as client:
                    # A bad position ends a stream at once.
                    answer = client.request(method, re.sub(r"{\w+}", "1", path) + "?lean=wrong",
                                            None if method == "GET" else {}, OPERATOR)
                if answer.status == 405 or (answer.status, answer.body) == (404, unknown.body):
                    yield Difference(f"route {method} {path}", str(answer))

        self.assert_no_differences(find)

    def test_every_setting_is_explained_and_accepted(self):
        now = settings_in(run_gavel("--help").stdout)
        recorded = settings_in((latest_release() / "help.txt").read_text())
        self.assertLessEqual({"SERVICE", "DATA_DIR", "RATE_LIMIT_BURST"}, recorded)
        self.assert_no_differences(lambda _: (
            Difference(f"setting {name}", "is missing") for name in recorded - now))
        for name in recorded - now:
            ended = run_gavel("status", environment={name: "1"}, cwd=self.folder)
            self.assertIn(f"{name} is no longer accepted: ", ended.stderr)
        file = self.folder / "gavel.conf"  # an unknown name in it ends the start
        file.write_text("".join(f"{name}=\n" for name in (recorded & now) - {"SETTINGS_FILE"}))
        self.platform(environment={"SETTINGS_FILE": str(file)})

    def test_every_command_has_its_options(self):
        def find(release):
            commands = commands_in((release / "help.txt").read_text())
            self.assertIn("--public", commands["export"])
            for option in commands.pop(""):
                ended = run_gavel(option)
                if ended.status != 0:
                    yield Difference(f"option {option}", ended.stderr)
            for command, options in commands.items():
                now = commands_in(run_gavel(command, "--help").stdout)
                if command not in now:
                    yield Difference(f"command {command}", "is missing")
                for option in options - now.get(command, options):
                    yield Difference(f"option {option} of {command}", "is missing")

        self.assert_no_differences(find)

    def test_a_bidder_token_of_0_1_proves_its_name(self):
        minted_s, key, name, token = (RELEASES / "0.1/bidder_token.txt").read_text().splitlines()
        gavel = self.platform(environment={"BIDDER_TOKEN_KEY": key, **clock_at(int(minted_s))})
        self.addCleanup(remove_shared_memory, gavel.one.pid)
        path = f"/api/auctions/{gavel.create(headers=OPERATOR, proxy=True, increments=1)['id']}/bid"
        bid = {"bidder": name, "max_amount": 99}
        self.assert_answer(gavel.call("POST", path, bid), 401)
        self.assert_answer(gavel.call("POST", path, bid, {"Authorization": f"Bearer {token}"}), 200)


class Comparison(unittest.TestCase):
    def places(self, recorded, actual):
        return [place for place, _ in differences(recorded, actual, "x")]

    def test_a_release_may_add_a_field_and_not_lose_or_change_one(self):
        recorded = {"bids": [{"amount": 1, "time": {"$varies": "number"}}]}
        self.assertEqual(self.places(recorded, {"bids": [{"amount": 1, "time": 2, "new": 3}]}), [])
        for bids, place in (([{"time": 2}], "x.bids[].amount"),
                            ([{"amount": 2, "time": 2}], "x.bids[].amount"),
                            ([{"amount": True, "time": 2}], "x.bids[].amount"),
                            ([{"amount": 1, "time": "2"}], "x.bids[].time"),
                            ([], "x.bids"), ([{"amount": 1, "time": 2}] * 2, "x.bids")):
            self.assertEqual(self.places(recorded, {"bids": bids}), [place])

    def test_a_history_that_lacks_a_lot_is_still_compared(self):
        vase, box = ({"auction_id": name, "payload": name} for name in ("Vase", "Box"))
        found = differences([vase, box], [box | {"payload": "Bag"}], "snapshot.events")
        self.assertEqual([detail for _, detail in found],
                         ["lacks the events of the lot 'Vase'", "was 'Box', is 'Bag'"])

    def test_only_others_than_the_house_may_lose_a_private_total(self):
        lost = Difference("gateway GET /api/sales/ID json.sale.raised", "is missing; it was {}")
        self.assertEqual(accidental("0.7", [lost]), [])
        self.assertEqual(len(accidental("0.7", [as_seen_by_house(lost)])), 1)

    def test_a_metric_keeps_its_port_type_and_labels(self):
        metric = {"type": "counter", "labels": ["route"]}
        for actual, place in (({}, "metric m at a"), ({"b": {"m": metric}}, "metric m at a moved"),
                              ({"a": {"m": metric | {"labels": []}}}, "metric m at a changed"),
                              ({"a": {"m": metric | {"type": "gauge"}}}, "metric m at a changed")):
            self.assertEqual([lost.place for lost in lost_metrics({"a": {"m": metric}}, actual)],
                             [place])


class DeliberateDifferences(unittest.TestCase):
    def test_each_has_its_step_in_the_changelog_under_its_release(self):
        sections = re.split(r"(?m)^## ([\d.]+)\n", (ROOT / "CHANGELOG.md").read_text())
        steps = {release: text.partition("\n### From ")[2]
                 for release, text in zip(sections[1::2], sections[2::2])}
        self.assertEqual([one for one in DELIBERATE if not re.search(
            rf"(\*\*|\| ){re.escape(one.step)}", steps.get(one.release, ""))], [])

    def test_one_applies_only_to_its_recordings_and_after_its_time(self):
        listed = Deliberate("0.10", "A step", "a place", oldest="0.8", after_s=60)
        self.assertEqual([release for release in ("0.7", "0.8", "0.9", "0.10")
                          if listed.applies(release, 60)], ["0.8", "0.9"])
        self.assertFalse(listed.applies("0.9", 59))

    def test_data_is_compared_with_every_release_and_the_interface_with_the_latest(self):
        data = [Difference(f"gateway POST /api/auctions/ID/bid {part}", "is missing")
                for part in ("status", "json.auction.bids[].type", "headers.gavel-receipt")]
        interface = [Difference(place, "is missing") for place in (
            "metric gavel_bids_total at gateway", "gateway GET /api/me json.error",
            "frontend GET / headers.content-security-policy")]
        self.assertEqual(len(accidental(latest_release().name, data + interface)), 6)
        self.assertEqual(accidental("0.1", data + interface),
                         [f"{place}: is missing" for place, _ in data])


if __name__ == "__main__":
    main()
