#!/usr/bin/env python3
"""No lot ends while nobody can bid: after an outage, a step of the clock, or a new schedule."""

from __future__ import annotations

import shutil
import time
import unittest

from harness.command import run_gavel
from harness.gavel_process import CLUSTER, OPERATOR, Platform
from harness.machines import MachinesTest, ask_node, leader_of
from harness.movable_clock import MovableClock
from harness.openapi import Description
from harness.postgres import PostgresServer
from harness.program import main
from harness.setup import read_setup, setup_session
from harness.system_test import SystemTest
from harness.waiting import SLOW, wait_for

DAY_S = 86_400
SLACK_S = 5 * SLOW  # for a start, which belongs to the outage


def read_lot(gavel: Platform, lot: str) -> dict:
    return gavel.call("GET", f"/api/auctions/{lot}").json["auction"]


class Timed(SystemTest):
    """The time of all processes passes as the test says."""

    is_steady_too = True

    def setUp(self) -> None:
        super().setUp()
        self.clock = MovableClock(self.folder, self.is_steady_too)

    def now(self) -> float:
        return time.time() + self.clock.ahead_s

    def serve_for(self, seconds: int, *machines: Platform) -> None:
        """In leaps that are too short for an outage."""
        for _ in range(seconds // 5):
            self.clock.advance(5)
            for machine in machines * 2:  # it wakes up, and then has run its timers
                ask_node(machine, "GET", "/livez")

    def switch_off_for(self, seconds: int, gavel: Platform) -> None:
        gavel.kill()
        self.clock.advance(seconds)
        gavel.start()

    def assert_left(self, gavel: Platform, lot: str, seconds: int) -> None:
        def left_s() -> float:
            return read_lot(gavel, lot)["closing_time"] - self.now()

        wait_for(lambda: left_s() > seconds - SLACK_S, 5, f"the lot has {seconds} s left")
        self.assertLess(left_s(), seconds + SLACK_S)

    def ask(self, gavel: Platform, method: str, path: str, body: dict | None = None) -> dict:
        answer = gavel.call(method, "/api" + path, body, OPERATOR)
        self.assertIn(answer.status, (200, 201), str(answer))
        return answer.json

    def sale(self, gavel: Platform, **times: float) -> tuple[str, str]:
        """A sale, and its lot."""
        sale = self.ask(gavel, "POST", "/sales", {"name": "Gala", "currency": "EUR", **times})
        return sale["sale"]["id"], gavel.create(headers=OPERATOR, sale_id=sale["sale"]["id"])["id"]


class Outages(Timed):
    needs_log_file = True

    def test_a_server_that_was_off_gives_the_time_back(self):
        for left_s, off_s, given_s in (615, 600, 600), (20, 40, 120), (300, 600, 600):
            with self.subTest(left_s=left_s, off_s=off_s):
                gavel = self.platform(environment=self.clock.environment)
                lot = gavel.create(duration_seconds=900)["id"]
                self.assert_answer(gavel.bid(lot, "ann", 60), 200)
                self.serve_for(900 - left_s, gavel)
                gavel.stop()
                self.switch_off_for(off_s, gavel)
                self.assert_answer(gavel.bid(lot, "bob", 70), 200)
                self.assert_left(gavel, lot, given_s)
                gavel.stop()

    def test_a_restart_of_a_quiet_house_is_no_outage(self):
        gavel = self.platform(environment=self.clock.environment)
        lot = gavel.create(duration_seconds=900)
        self.serve_for(600, gavel)
        gavel.restart()
        self.assert_answer(gavel.bid(lot["id"], "ann", 60), 200)
        self.assertEqual(read_lot(gavel, lot["id"])["closing_time"], lot["closing_time"])

    def test_a_laptop_takes_bids_after_a_month_of_sleep_and_tells_the_operator(self):
        gavel = self.platform(environment=self.clock.environment)
        sale, lot = self.sale(gavel, closes_at=self.now() + 2 * DAY_S)
        self.ask(gavel, "POST", f"/sales/{sale}/open")
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        self.clock.advance(30 * DAY_S)
        gavel.wait_ready()
        self.assert_answer(gavel.bid(lot, "bob", 70), 200)
        self.assert_left(gavel, lot, DAY_S)
        self.assertAlmostEqual(self.ask(gavel, "GET", f"/sales/{sale}")["sale"]["closes_at"],
                               read_lot(gavel, lot)["closing_time"], 3)
        self.assertEqual([one["auction_id"] for one in gavel.notices(kinds="extended")], [lot])
        self.assertIn("so 1 lots got more time", gavel.one.log())

        owner = setup_session(gavel)
        answer = gavel.call("GET", "/api/setup", None, owner.headers)
        Description(gavel).check("GET", "/api/setup", answer)
        outage = answer.json["outage"]
        self.assertAlmostEqual(outage["until"] - outage["from"], 30 * DAY_S, delta=SLACK_S)
        self.assertEqual((outage["extended"], outage["overdue"]), (1, [lot]))
        gavel.call("POST", "/api/setup/dismiss", {"notice": "outage"}, owner.headers)
        self.assertIsNone(read_setup(gavel, owner)["outage"])

        self.ask(gavel, "POST", f"/auctions/{lot}/close")
        proof = self.folder / "proof.jsonl"
        proof.write_text(gavel.call("GET", f"/api/auctions/{lot}/proof").text)
        self.assertEqual(run_gavel("verify", str(proof)).status, 0)

    def test_a_copied_data_folder_still_shows_when_the_outage_began(self):
        gavel = self.platform(environment=self.clock.environment)
        lot = gavel.create(duration_seconds=900)["id"]
        self.serve_for(600, gavel)
        gavel.stop()
        shutil.copytree(gavel.data_dir, self.folder / "copy", copy_function=shutil.copy)
        self.clock.advance(400)
        copy = self.platform(environment=self.clock.environment, data_dir=str(self.folder / "copy"))
        self.assert_left(copy, lot, 400)

    def test_the_outage_of_a_house_that_was_restored_without_the_wait_begins_with_its_backup(self):
        gavel = self.platform(environment=self.clock.environment)
        lot = gavel.create(duration_seconds=900)["id"]
        self.serve_for(600, gavel)
        saved, restored = str(self.folder / "saved"), str(self.folder / "restored")
        self.assertEqual(run_gavel("backup", saved, environment=gavel.environment).status, 0)
        self.clock.advance(400)
        ended = run_gavel("restore", "--no-wait", saved, environment={"DATA_DIR": restored})
        self.assertEqual(ended.status, 0, ended)
        self.assert_left(self.platform(environment=self.clock.environment, data_dir=restored), lot,
                         400)

    def test_without_any_gateway_only_anonymous_lots_without_rules_end(self):
        gavel = self.platform(separate=True, environment=self.clock.environment)
        plain = gavel.create(duration_seconds=60)["id"]
        ruled = gavel.create(duration_seconds=60, increments=5)["id"]
        self.assert_answer(gavel.bid(ruled, "ann", 60), 200)
        gateway = gavel.processes.pop("gateway")
        self.addCleanup(gateway.kill)
        gateway.kill()
        self.serve_for(40, gavel)
        gavel.processes["auction_service"].stop()  # it must not forget the gateway
        gavel.awaited.remove("frontend")
        gavel.start()
        self.serve_for(35, gavel)
        bid = {"bidder": "bob", "amount": 70}
        self.assert_answer(gavel.call("POST", f"/auctions/{ruled}/bid", bid,
                                      service="auction_service"), 503)
        gavel.processes["gateway"] = gateway
        gavel.start()
        self.assert_left(gavel, ruled, 60)
        self.assert_answer(gavel.bid(ruled, "bob", 70), 200)
        self.assertEqual(read_lot(gavel, plain)["status"], "ENDED")


class Cluster(MachinesTest, Timed):
    def setUp(self) -> None:
        MachinesTest.setUp(self)
        self.clock = MovableClock(self.folder, is_steady_too=True)

    def unstarted_machine(self, settings=None) -> Platform:
        return super().unstarted_machine({**self.clock.environment, **(settings or {})})

    def test_only_a_time_without_a_majority_is_an_outage(self):
        first, second, third = machines = self.machines(3)
        ann = self.guest(first, "ann@example.org")
        lot = self.lot(first, "Lamp", duration_seconds=100)
        end = read_lot(first, lot)["closing_time"]
        second.stop()
        self.serve_for(20, first, third)
        node = ask_node(second.start(), "GET", "/raft/status").json["node_id"]

        def leads() -> bool:
            first.call("POST", "/raft/transfer_leadership", {"target": node}, CLUSTER,
                       "auction_service")
            return leader_of(machines) is second

        wait_for(leads, 30, "the machine that was away leads")
        self.act(second, lot, "bid", ann, amount=60)
        self.assertEqual(read_lot(second, lot)["closing_time"], end)

        first.kill()
        third.kill()
        wait_for(lambda: ask_node(second, "GET", "/raft/status").json["role"] != "leader", 10,
                 "it has stepped down")
        self.serve_for(120, second)
        third.start()
        self.assert_left(third, lot, 100)
        self.assertEqual(read_lot(third, lot)["status"], "OPEN")


class InPostgreSQL(Timed):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        if not PostgresServer.is_installed():
            raise unittest.SkipTest("the package postgresql is not installed")
        server = PostgresServer()
        cls.addClassCleanup(server.remove)
        cls.postgres = server.start()

    def test_the_next_owner_gives_the_time_back_also_from_an_empty_folder(self):
        first = self.platform(environment=self.clock.environment)
        lot = first.create(duration_seconds=900)["id"]
        first.stop()
        self.clock.advance(600)
        second = self.platform(environment=self.clock.environment | {
            "AUCTION_LOG": first.environment["AUCTION_LOG"]})
        self.assert_answer(second.bid(lot, "ann", 60), 200)
        self.assert_left(second, lot, 600)

    def test_a_quiet_house_notices_that_its_database_is_away(self):
        self.allow_fault("database", "the test stops it")
        gavel = self.platform(environment=self.clock.environment)
        lot = gavel.create(duration_seconds=60)["id"]
        self.postgres.kill()
        try:
            wait_for(lambda: ask_node(gavel, "GET", "/raft/status").json["role"] != "leader", 5,
                     "it no longer leads")
            self.serve_for(75, gavel)
        finally:
            self.postgres.start()
        self.assert_left(gavel, lot, 60)


class SteppedClock(Timed):
    is_steady_too = False

    def test_a_clock_that_jumps_ahead_and_returns_changes_nothing(self):
        gavel = self.platform(environment=self.clock.environment)
        today, lot = self.sale(gavel, closes_at=self.now() + 3_000)
        self.ask(gavel, "POST", f"/sales/{today}/open")
        next_week, _ = self.sale(gavel, opens_at=self.now() + 7 * DAY_S)
        end = read_lot(gavel, lot)["closing_time"]
        self.clock.advance(30 * DAY_S)
        wait_for(lambda: "the clock was" in gavel.one.log(), 20, "the step has lasted")
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        self.clock.advance(-30 * DAY_S)
        self.assert_answer(gavel.bid(lot, "bob", 70), 200)
        self.assertEqual(read_lot(gavel, lot)["closing_time"], end)
        self.assertEqual(self.ask(gavel, "GET", f"/sales/{next_week}")["sale"]["state"], "PREVIEW")

        self.switch_off_for(2_900, gavel)
        self.assert_left(gavel, lot, 2_900)

    def test_a_start_with_a_clock_that_is_ahead_is_undone_when_the_clock_returns(self):
        gavel = self.platform(environment=self.clock.environment)
        lot = gavel.create(duration_seconds=3_000)
        self.switch_off_for(30 * DAY_S, gavel)
        self.assert_answer(gavel.bid(lot["id"], "ann", 60), 200)
        self.clock.advance(-30 * DAY_S)
        end = lot["closing_time"]
        wait_for(lambda: abs(read_lot(gavel, lot["id"])["closing_time"] - end) < 0.01, 20,
                 "the lot has its first end again")
        self.assert_answer(gavel.bid(lot["id"], "bob", 70), 200)


class Schedules(Timed):
    def test_more_time_for_a_sale_does_not_shorten_a_lot(self):
        gavel = self.platform()
        closes_at = int(self.now()) + 120
        sale, _ = self.sale(gavel, closes_at=closes_at)
        lot = gavel.create(headers=OPERATOR, sale_id=sale, soft_close={
            "window_seconds": 600, "extension_seconds": 600})["id"]
        self.ask(gavel, "POST", f"/sales/{sale}/open")
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        self.ask(gavel, "PATCH", f"/sales/{sale}", {"closes_at": closes_at + 300})
        self.assert_left(gavel, lot, 600)

    def test_a_lot_with_its_own_end_moves_with_the_sale_or_is_named(self):
        gavel, now = self.platform(), int(self.now())
        sale, _ = self.sale(gavel, opens_at=now + 600, closes_at=now + 7_200)
        lot = gavel.create(headers=OPERATOR, sale_id=sale, closes_at=now + 3_600, lot_number="7A")
        refused = gavel.call("PATCH", f"/api/sales/{sale}", {"opens_at": now + 4_000}, OPERATOR)
        self.assert_answer(refused, 409)
        self.assertTrue(refused.json["error"].endswith("can bid on them: lot 7A"), refused)
        self.ask(gavel, "PATCH", f"/sales/{sale}",
                 {"opens_at": now + 7 * DAY_S + 600, "closes_at": now + 7 * DAY_S + 7_200})
        self.assertEqual(read_lot(gavel, lot["id"])["closing_time"], now + 7 * DAY_S + 3_600)


if __name__ == "__main__":
    main()
