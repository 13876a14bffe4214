#!/usr/bin/env python3
"""While syncs hang, only writes wait. Reads are answered, and the verdict names the disk."""

import tempfile
import time
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

from harness.gavel_process import OPERATOR, Platform
from harness.hanging_disk import HangingDisk
from harness.health import problems_of, wait_verdict
from harness.program import extended, main
from harness.raft_test import RaftTest
from harness.waiting import wait_for, wait_until

LEAST_OUTAGE_S = 10


class HungDisk(RaftTest):
    def setUp(self) -> None:
        super().setUp()
        self.disk = HangingDisk(Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.pool = self.enterContext(ThreadPoolExecutor())

    def bid_into_hang(self, gavel: Platform, lot: str) -> Future:
        wait_verdict(gavel, "ok")
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        self.addCleanup(self.disk.recover)
        self.disk.hang()
        return self.pool.submit(gavel.bid, lot, "bob", 70)

    def read_until_verdict(self, gavel: Platform, lot: str, *problems: str) -> None:
        """The disks are the only problem of the nodes at any time."""
        def has_verdict() -> bool:
            self.assert_answer(gavel.call("GET", "/api/updates", timeout_s=2), 200)
            self.assert_answer(gavel.call("GET", f"/api/auctions/{lot}", timeout_s=2), 200)
            state, found = problems_of(gavel)
            self.assertFalse({one.split(":")[0] for one in found} & {"node_lost", "no_majority"})
            return state == "down" and found >= set(problems)

        wait_for(has_verdict, 15, f"the verdict has {problems}")

    def assert_recovers(self, gavel: Platform, lot: str, bid: Future) -> None:
        self.disk.recover()
        self.assertIn(bid.result().status, (200, 504))
        wait_verdict(gavel, "ok")
        self.assert_answer(gavel.bid(lot, "ann", 80), 200)

    def test_a_single_server_answers_reads_and_logs_the_slow_sync(self) -> None:
        gavel = self.platform(environment=self.disk.environment)
        lot = gavel.create()["id"]
        bid = self.bid_into_hang(gavel, lot)
        self.read_until_verdict(gavel, lot, "disk_hangs")
        self.assertEqual(problems_of(gavel), ("down", {"disk_hangs"}))
        self.assert_recovers(gavel, lot, bid)
        self.assertRegex(gavel.one.log(), r"is slow: syncing a write took \d{4,} ms")
        self.assertEqual(gavel.one.log().count("the disk of the log has not responded"), 1)

    def test_two_nodes_of_three_are_named_and_not_lost(self) -> None:
        cluster = self.unstarted_cluster(3)
        for node in (1, 2):
            cluster.nodes[node].process.environment |= self.disk.environment
        gavel = self.platform(separate=True, auctions=cluster.start().urls)
        lot = gavel.create()["id"]
        bid = self.bid_into_hang(gavel, lot)
        self.read_until_verdict(gavel, lot, "disk_hangs", "node_disk_hangs: 1",
                                "node_disk_hangs: 2")
        self.assert_recovers(gavel, lot, bid)

    def test_a_change_of_the_setup_file_waits_alone(self) -> None:
        gavel = self.platform(environment=self.disk.environment)
        wait_verdict(gavel, "ok")
        wait_for((gavel.data_dir / "setup.json").exists, 10, "the start has noted its address")
        (gavel.data_dir / "setup.json").write_text('{"settings": {}, "failure": "an earlier one"}')
        self.addCleanup(self.disk.recover)
        self.disk.hang()
        dismissed = self.pool.submit(gavel.call, "POST", "/api/setup/dismiss",
                                     {"notice": "failure"}, OPERATOR)
        wait_for(lambda: dismissed.done() or list(gavel.data_dir.glob("setup.json?*")), 10,
                 "the file is being written")
        self.assert_answer(gavel.call("GET", "/api/updates", timeout_s=2), 200)
        self.assertFalse(dismissed.done(), dismissed.done() and dismissed.result())
        self.disk.recover()
        self.assert_answer(dismissed.result(), 204)

    @extended
    def test_a_lot_whose_end_falls_into_a_long_hang_gets_its_time_back(self) -> None:
        gavel = self.platform(environment=self.disk.environment)
        wait_verdict(gavel, "ok")
        lot = gavel.create(duration_seconds=8)["id"]
        bid = self.bid_into_hang(gavel, lot)
        wait_until(time.time() + LEAST_OUTAGE_S + 3)
        self.assert_recovers(gavel, lot, bid)
        self.assertIn("1 lots got more time", gavel.one.log())


if __name__ == "__main__":
    main()
