#!/usr/bin/env python3
"""The routes, fields, schemas, settings, commands and options of every release are still there."""

from __future__ import annotations

import re
import unittest

from deliberate_differences import DELIBERATE, accidental
from recording.clock import clock_at, remove_shared_memory
from recording.comparison import Difference, OpenAPI, differences, lost_metrics
from recording.folder import RELEASES, read_json, recorded_releases
from recording.interface import commands_in, settings_in

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, ROOT
from harness.http_client import HOST
from harness.program import main
from harness.system_test import SystemTest


class Interface(SystemTest):
    needs_log_file = True

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gavel = cls.shared_platform()

    def assert_for_each_release(self, find):
        self.assertGreaterEqual(len(recorded_releases()), 2)
        lines = [f"{release.name}: {line}" for release in recorded_releases()
                 for line in accidental(release.name, find(release))]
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

        self.assert_for_each_release(find)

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

        self.assert_for_each_release(find)

    def test_every_setting_is_explained_and_accepted(self):
        now = settings_in(run_gavel("--help").stdout)
        recorded = {release: settings_in((release / "help.txt").read_text())
                    for release in recorded_releases()}
        for names in recorded.values():
            self.assertLessEqual({"SERVICE", "DATA_DIR", "RATE_LIMIT_BURST"}, names)
        self.assert_for_each_release(lambda release: (
            Difference(f"setting {name}", "is missing") for name in recorded[release] - now))
        file = self.folder / "gavel.conf"  # an unknown name in it ends the start
        file.write_text("".join(f"{name}=\n" for name in
                                set().union(*recorded.values()) - {"SETTINGS_FILE"}))
        self.platform(environment={"SETTINGS_FILE": str(file)})

    def test_every_command_has_its_options(self):
        arguments = {"--probe": [f"http://{HOST}:{self.gavel.ports['gateway']}/livez"],
                     "--replay": [self.gavel.log_url]}

        def find(release):
            commands = commands_in((release / "help.txt").read_text())
            self.assertIn("--public", commands["export"])
            for option in commands.pop(""):
                ended = run_gavel(option, *arguments.get(option, []))
                if ended.status != 0:
                    yield Difference(f"option {option}", ended.stderr)
            for command, options in commands.items():
                now = commands_in(run_gavel(command, "--help").stdout)
                if command not in now:
                    yield Difference(f"command {command}", "is missing")
                for option in options - now.get(command, options):
                    yield Difference(f"option {option} of {command}", "is missing")

        self.assert_for_each_release(find)

    def test_a_bidder_token_of_0_1_proves_its_name(self):
        minted_s, key, name, token = (RELEASES / "0.1/bidder_token.txt").read_text().splitlines()
        gavel = self.platform(environment={"BIDDER_TOKEN_KEY": key, **clock_at(int(minted_s))})
        self.addCleanup(remove_shared_memory, gavel.one.pid)
        path = f"/api/auctions/{gavel.create(proxy=True, increments=1)['id']}/bid"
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

    def test_a_metric_keeps_its_port_type_and_labels(self):
        metric = {"type": "counter", "labels": ["route"]}
        for actual, place in (({}, "metric m at a"), ({"b": {"m": metric}}, "metric m at a moved"),
                              ({"a": {"m": metric | {"labels": []}}}, "metric m at a changed"),
                              ({"a": {"m": metric | {"type": "gauge"}}}, "metric m at a changed")):
            self.assertEqual([lost.place for lost in lost_metrics({"a": {"m": metric}}, actual)],
                             [place])

    def test_the_manual_explains_each_deliberate_difference(self):
        manual = (ROOT / "CHANGELOG.md").read_text()
        self.assertEqual([title for _, title, _ in DELIBERATE if title not in manual], [])


if __name__ == "__main__":
    main()
