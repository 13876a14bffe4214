#!/usr/bin/env python3
"""A first start: `gavel demo` fills an empty installation, and the log says where to go."""

import json
import os
import re
import unittest

from harness.accounts import ACCOUNTS, sign_in
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, ROOT
from harness.system_test import SystemTest
from harness.waiting import wait_for

CATALOGUE = ROOT / "evaluation/catalogue"
LOTS = json.loads((CATALOGUE / "lots.json").read_text())


class Demo(SystemTest):
    def demo(self, gavel, *options, status=0, **environment):
        """Runs outside the checkout."""
        ended = run_gavel("demo", *options, environment=gavel.environment | environment,
                          cwd=self.folder, seconds=60)
        self.assertEqual(ended.status, status, ended)
        self.assertEqual(len((ended.stdout + ended.stderr).splitlines()), 1, ended)
        return ended.stdout + ended.stderr

    def seats(self, gavel):
        [sale] = gavel.call("GET", "/api/sales").json["sales"]
        seats = gavel.call("GET", f"/api/sales/{sale['id']}/seats", None, OPERATOR).json["seats"]
        return [(seat["name"], seat["answer"], seat["state"]) for seat in seats]

    def assert_catalogue(self, gavel, name_of=lambda bidder: bidder):
        auctions = gavel.auctions()
        [sale] = gavel.call("GET", "/api/sales").json["sales"]
        self.assertEqual((sale["state"], sale["rehearsal"], sale["lot_count"]), ("OPEN", True, 30))
        self.assertEqual(
            [(one["name"], one["category"],
              [[name_of(bid["bidder"]), bid["amount"]] for bid in one["bids"]])
             for one in auctions[:-3]],
            [(lot["name"], lot["category"], lot["bids"]) for lot in LOTS[:-3]])
        self.assertEqual(
            [(one["name"], one["live"]["stage"], name_of(one["highest_bidder"]))
             for one in auctions[-3:]],
            [(lot["name"], "UPCOMING", lot["bids"][-1][0]) for lot in LOTS[-3:]])
        self.assertEqual(gavel.call("GET", f"/api/images/{sale['cover']}").body,
                         (CATALOGUE / "lights.webp").read_bytes())
        items = gavel.call("GET", f"/api/sales/{sale['id']}/items").json["items"]
        self.assertEqual([(item.get("admits", False), "levels" in item, item["count"] > 0)
                          for item in items], [(True, False, True)] * 3 + [(False, True, True)])
        self.assertEqual([(item["price"], item["seats"]) for item in items[:3]],
                         [(75, 1), (560, 8), (0, 1)])
        seats = self.seats(gavel)
        self.assertEqual((len(seats), sale["seats_left"]), (14, 106))
        self.assertIn(("Priya Nair", "Vegetarian", "paid"), seats)
        self.assertIn(("Grace Okafor", "Vegetarian", "unpaid"), seats)
        self.assertTrue(auctions[0].get("images"), "the first lot has a picture")
        for auction, lot in zip(auctions, LOTS):
            self.assertEqual(
                [gavel.call("GET", f"/api/images/{image[size]}").body
                 for image in auction.get("images", []) for size in ("large", "small")],
                [(CATALOGUE / f"{name}{end}.webp").read_bytes()
                 for name in lot.get("images", []) for end in ("", "-480")])

    def test_a_running_installation_is_filled_once(self):
        gavel = self.platform()
        self.assertIn("created 30 sample lots with 24 pictures", self.demo(gavel))
        self.assertIn("has lots already", self.demo(gavel, status=1))
        gavel.restart()
        self.assert_catalogue(gavel)

    def test_a_stopped_installation_is_filled_once(self):
        gavel = self.unstarted_platform()
        self.assertIn("start the server", self.demo(gavel))
        self.assertIn("has lots already", self.demo(gavel, status=1))
        self.assert_catalogue(gavel.start())

    def test_the_demo_line_of_the_run_script_succeeds_twice(self):
        [options] = re.findall(r'gavel" demo(.*)', (ROOT / "scripts/run").read_text())
        gavel = self.unstarted_platform()
        self.assertIn("created 30 sample lots", self.demo(gavel, *options.split()))
        self.assertIn("no samples were added", self.demo(gavel, *options.split()))
        self.assert_catalogue(gavel.start())

    def test_another_running_server_must_be_stopped_first(self):
        gavel = self.platform()
        other = {"DATA_DIR": str(gavel.data_dir / "other"), "CLUSTER_TOKEN": ""}
        self.assertIn("stop it first", self.demo(gavel, status=1, **other))

    def test_with_accounts_each_bidder_gets_one(self):
        gavel = self.platform(separate=True, coordinators=1, environment=ACCOUNTS)
        self.demo(gavel, SERVICE="gateway")
        accounts = gavel.call("GET", "/api/accounts", None, OPERATOR).json["accounts"]
        self.assert_catalogue(gavel, {f"#{one['number']}": one["name"] for one in accounts}.get)

    def test_one_closed_lot_is_enough_to_refuse(self):
        gavel = self.platform(environment=ACCOUNTS)
        lot = gavel.create(headers=OPERATOR)["id"]
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/close", {}, OPERATOR), 200)
        self.assertIn("has lots already", self.demo(gavel, status=1))
        self.assertEqual(len(gavel.auctions()), 1)
        self.assertEqual(gavel.call("GET", "/api/accounts", None, OPERATOR).json["accounts"], [])

    def test_count_and_language(self):
        gavel = self.platform()
        self.demo(gavel, "--count", "32", "--language", "de")
        self.assertEqual([one["name"] for one in gavel.auctions()],
                         [lot["german"]["name"] for lot in LOTS + LOTS[:2]])
        self.assertIn(("Ella Lindqvist", "Vegetarisch", "paid"), self.seats(gavel))

    def test_slips_are_explained(self):
        gavel = self.unstarted_platform(environment=ACCOUNTS)
        for options in (("--count", "0"), ("--language", "fr"), ("now",)):
            self.assertIn("see gavel demo --help", self.demo(gavel, *options, status=2))
        for setting in ({"AUCTION_LOG": "memory:"}, {"SERVICE": "gateway"}):
            self.assertIn("no gateway at", self.demo(gavel, status=1, **setting))
        self.assertFalse(gavel.data_dir.exists())
        gavel.start()
        self.assertIn("different secret", self.demo(gavel, status=1, CLUSTER_TOKEN="x" * 16))
        self.assertEqual(gavel.auctions(), [])

    def test_no_file_is_made_in_the_folder_of_another_user(self):
        gavel = self.unstarted_platform()
        folder = "/"
        if os.geteuid() == 0:
            folder = str(self.folder)
            os.chown(folder, 65_534, -1)
        self.assertIn("belongs to another user", self.demo(gavel, status=1, DATA_DIR=folder))

    def test_the_executable_has_the_credits(self):
        self.assertEqual(run_gavel("demo", "--credits", cwd=self.folder).stdout,
                         (CATALOGUE / "CREDITS.md").read_text())


class Start(SystemTest):
    def last_lines(self, gavel, starts=1):
        wait_for(lambda: gavel.one.log().count("operator: ") == starts, 10, "the start has ended")
        # On a busy machine, a service may still find the feed later.
        return [line for line in gavel.one.log().splitlines()
                if "following the feed" not in line][-3:]

    def test_the_start_ends_with_dashboard_api_and_operator(self):
        gavel = self.platform()
        dashboard, api = (f"http://localhost:{gavel.ports[name]}"
                          for name in ("frontend", "gateway"))
        lines = self.last_lines(gavel)
        self.assertRegex(lines[0], f"the dashboard is at {dashboard}/$")
        self.assertRegex(lines[1], f"the API is described at {api}/docs$")
        self.assert_answer(gavel.call("GET", "/docs"), 200)
        self.assertRegex(lines[2], rf"operator: {dashboard}/#/in/\S+ \(works once")
        sign_in(gavel, lines[2].split("operator: ")[1].split()[0], "Ann")
        gavel.restart()
        lines = self.last_lines(gavel, 2)
        self.assertIn("the dashboard is at", lines[0])
        self.assertRegex(lines[2], "operator: has an account; `gavel link` prints")
        self.assertEqual(gavel.one.log().count("/#/in/"), 1)

    def test_the_lines_are_json_and_have_the_public_url(self):
        url = "https://sale.example.org/gavel"
        gavel = self.platform(environment={"LOG_FORMAT": "json", "PUBLIC_URL": url})
        dashboard, api, operator = (json.loads(line)["message"] for line in self.last_lines(gavel))
        self.assertEqual(dashboard, f"the dashboard is at {url}/")
        self.assertEqual(api, f"the API is described at {url}/docs")
        self.assertIn(f"operator: {url}/#/in/", operator)


if __name__ == "__main__":
    unittest.main()
