#!/usr/bin/env python3
"""Gavel gives the recorded answers and events of the original platform, also over HTTP."""

from __future__ import annotations

import json
import re
import unittest
from pathlib import Path

from harness.gavel_process import ROOT
from harness.http_client import Answer
from harness.program import main
from harness.sse import StreamReader, id_position
from harness.system_test import SystemTest
from harness.waiting import wait_until

EXAMPLES = json.loads((Path(ROOT) / "tests/contract/examples.json").read_text())["scenarios"]
AUCTION_KEYS = ["id", "name", "description", "starting_bid", "current_bid", "highest_bidder",
                "duration_seconds", "status", "status_reason", "closing_time", "bids"]


def with_defects_mended(step: dict) -> dict:
    """The step with the answer of Gavel where the original had a defect."""
    mended = dict(step)
    if step["status"] == 500:
        mended["status"] = 400
    if step["status"] == 404 and step["method"] in ("PUT", "DELETE"):
        mended["status"] = 405
    if isinstance(step["response"], str):
        mended["response"] = {"error": "$text"}
    return mended


class Scenario:
    """Replays the steps of one scenario. `names` has the ids for its placeholders."""

    def __init__(self, test: unittest.TestCase, platform):
        self.test = test
        self.platform = platform
        self.names: dict[str, str] = {}
        self.creates = 0

    def filled(self, text: str) -> str:
        return re.sub(r"\$auction\d+", lambda found: self.names[found.group()], text)

    def run(self, step: dict) -> Answer:
        step = with_defects_mended(step)
        if step.get("wait_seconds_before"):
            # Log time does not follow small corrections of the wall clock.
            wait_until(self.latest_closing_time() + 0.2)
        body = step["raw_body"] if "raw_body" in step else step.get("body")
        answer = self.platform.call(step["method"], self.filled(step["path"]), body,
                                    service=step["service"])
        what = f"{step['method']} {step['path']} {body}: {answer}"
        self.test.assertEqual(answer.status, step["status"], what)
        self.test.assertEqual(answer.headers["content-type"], "application/json", what)
        if step["status"] == 201 and "auction" in answer.json:
            self.creates += 1
            self.names[f"$auction{self.creates}"] = answer.json["auction"]["id"]
        self.compare(step["response"], answer.json, what)
        if answer.json.get("auction", {}).get("status") == "CLOSED":
            self.check_closing_time(answer.json["auction"])
        if answer.status == 405:
            self.test.assertIn("POST", answer.headers["allow"], what)
        return answer

    def latest_closing_time(self) -> float:
        return max(auction["closing_time"] for auction in self.platform.auctions()
                   if auction["id"] in self.names.values())

    def check_closing_time(self, auction: dict) -> None:
        """The closing time of a closed auction is the time of its event."""
        closed = [event["timestamp"] for event in self.platform.settled_history()
                  if (event["auction_id"], event["event_type"]) == (auction["id"], "closed")]
        self.test.assertEqual([auction["closing_time"]], closed, auction)

    def compare(self, expected, actual, where: str) -> None:
        """Compares values, the order of keys, and the types of numbers."""
        check = self.test
        if expected == "$time":
            check.assertIsInstance(actual, float, where)
            check.assertGreater(actual, 1.6e9, where)
        elif expected == "$text":
            check.assertIsInstance(actual, str, where)
            check.assertTrue(actual, where)
        elif isinstance(expected, dict):
            check.assertIsInstance(actual, dict, where)
            check.assertEqual(list(expected), list(actual), where)
            for key, value in expected.items():
                self.compare(value, actual[key], f"{key} of {where}")
        elif isinstance(expected, list):
            check.assertIsInstance(actual, list, where)
            check.assertEqual(len(expected), len(actual), where)
            for one, other in zip(expected, actual):
                self.compare(one, other, where)
        else:
            if isinstance(expected, str):
                expected = self.filled(expected)
            check.assertEqual(expected, actual, where)
            check.assertIs(type(expected), type(actual), where)


class Contract:
    """The tests, for one process and for separate ones."""

    separate = False

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform(separate=cls.separate)

    def test_every_recorded_scenario_is_answered_the_same(self):
        for scenario in EXAMPLES:
            with self.subTest(scenario["scenario"]):
                replay = Scenario(self, self.gavel)
                for step in scenario["steps"]:
                    replay.run(step)

    def test_the_results_of_a_list_repeat_bidder_and_amount_as_they_were_sent(self):
        gavel = self.platform(separate=self.separate)
        bids = [{"bidder": None, "amount": 5}, {"bidder": 7, "amount": None},
                {"bidder": ["ann"], "amount": "60"}, {"bidder": " bob ", "amount": 60}]
        answer = gavel.call("POST", f"/api/auctions/{gavel.create()['id']}/bids/bulk",
                            {"bids": [*bids, {}]})
        self.assertEqual([{name: result[name] for name in ("bidder", "amount")}
                          for result in answer.json["results"]],
                         [*bids, {"bidder": "", "amount": None}])

    def test_a_number_is_a_name_and_the_base_url_may_end_with_a_slash(self):
        gavel = self.platform(separate=self.separate)
        for service in ("gateway", "frontend"):
            created = gavel.call("POST", "//api/auctions", {"name": 1984, "starting_bid": 5},
                                 service=service)
            self.assert_answer(created, 201)
            lot = f"//api/auctions/{created.json['auction']['id']}"
            gavel.call("POST", f"{lot}/bid", {"bidder": 7, "amount": 6}, service=service)
            gavel.call("POST", f"{lot}/bids/bulk", {"bids": [{"bidder": 8, "amount": 7}]},
                       service=service)
            auction = gavel.call("POST", f"{lot}/close", {}, service=service).json["auction"]
            self.assertEqual((auction["name"], [bid["bidder"] for bid in auction["bids"]]),
                             ("1984", ["7", "8"]))

    def test_a_doubled_slash_gives_no_right(self):
        gavel = self.platform(separate=self.separate)
        proxied = {"X-Forwarded-For": "192.168.1.5"}
        for service, method, path in (
                ("gateway", "GET", "/api/accounts"), ("frontend", "POST", "/api/links"),
                ("auction_service", "POST", "/two_phase/vote_request"),
                ("history_service", "GET", "/backup")):
            with self.subTest(path):
                self.assertEqual([gavel.call(method, spelling, service=service).status
                                  for spelling in (path, "/" + path)], [401, 401])
        other_site = {"Origin": "https://other.example", "Sec-Fetch-Site": "cross-site"}
        self.assert_answer(gavel.call("POST", "//api/auctions", {}, other_site), 403)
        gavel = self.platform(separate=self.separate, environment={"TRUSTED_PROXIES": "127.0.0.1"})
        self.assertEqual([gavel.call("GET", path, None, proxied, "frontend").status
                          for path in ("/api/auctions", "//api/auctions")], [200, 404])

    def test_every_stream_has_two_events_for_each_change(self):
        gavel = self.platform(separate=self.separate)
        with StreamReader(gavel.ports["gateway"]) as direct, \
                StreamReader(gavel.ports["frontend"]) as through_frontend:
            for stream in (direct, through_frontend):
                self.assertEqual(stream.status, 200)
                self.assertIn("text/event-stream", stream.headers["content-type"])
                self.assertEqual(stream.shown(), {"auctions": [], "events": []})
            replay = Scenario(self, gavel)
            answers = [replay.run(step).json["auction"] for step in EXAMPLES[0]["steps"]]
            events = [(event["event_type"], event["payload"]) for event in gavel.history()]
            self.assertEqual(events, [("created", "Laptop"), ("bid", "alice bid $60.0"),
                                      ("closed", "alice")])
            for event in gavel.history():
                self.assertEqual(list(event), ["auction_id", "event_type", "payload", "timestamp"])
                self.assertEqual(event["auction_id"], answers[0]["id"])
            for stream in (direct, through_frontend):
                changes = stream.changes(6)
                self.assertEqual([event.type for event in changes], ["auction", "history"] * 3)
                self.assertEqual([event.json for event in changes[0::2]], answers)
                self.assertEqual([event.json for event in changes[1::2]], gavel.history())
                ids = [id_position(event.id) for event in [stream.snapshot(), *changes]]
                self.assertEqual(ids, sorted(set(ids)))
                self.assertTrue(all(list(e.json) == AUCTION_KEYS for e in changes[0::2]))
            self.assertEqual([e.id for e in direct.changes(6)],
                             [e.id for e in through_frontend.changes(6)])


class InOneProcess(Contract, SystemTest):
    pass


class InSeparateProcesses(Contract, SystemTest):
    separate = True


class GoDialect(SystemTest):
    def test_the_go_dialect_has_its_own_port(self):
        gavel = self.platform(go_port=True)
        auction = gavel.create("Shared")["id"]
        listed = gavel.call("POST", "/auction.AuctionGateway/Execute", {"command": "list"},
                            service="go_gateway")
        self.assertEqual([one["id"] for one in listed.json["auctions"]], [auction])
        self.assert_answer(gavel.call("GET", "/api/auctions", service="go_gateway"), 404)


if __name__ == "__main__":
    main()
