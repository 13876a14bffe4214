#!/usr/bin/env python3
"""Raft nodes with full, outdated or damaged disks."""

from __future__ import annotations

import re
import time
import unittest
from pathlib import Path

from harness.ledger import Ledger
from harness.program import extended, main
from harness.raft_cluster import RaftCluster, RaftNode
from harness.raft_test import RaftTest
from harness.small_disk import fill, small_disk, why_no_mounts
from harness.waiting import wait_for

SMALL_DISK_BYTES = 24 * 1024 * 1024
SNAPSHOT_ENTRIES = 200
OFTEN = {"RAFT_SNAPSHOT_ENTRIES": str(SNAPSHOT_ENTRIES)}
APPLICATION_ID_AT = 68  # offset in the header of an SQLite database; 0 if not set
NO_MOUNTS = why_no_mounts()


def files_of(node: RaftNode) -> list[Path]:
    """The files of its log."""
    return [path for path in node.data_dir.iterdir() if path.name.startswith("raft.db") and
            "events" not in path.name and not path.name.endswith(".lock")]


class SlowFollowers(RaftTest):
    """The others create several snapshots, and delete older entries, while one node is away."""

    def fall_behind_and_return(self, leave, come_back) -> None:
        cluster, ledger = self.cluster(3, environment=OFTEN), Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress(SNAPSHOT_ENTRIES // 2)
        leader = cluster.wait_leader()
        slow = cluster.others(leader)[0]
        leave(slow)
        there = cluster.others(slow)

        def snapshots_at() -> int:
            return min(node.status().get("snapshot_index", 0) for node in there)

        def unsent_entries() -> int:
            return max((status["last_index"] - peer["next_index"]
                        for status in (node.status() for node in there)
                        for peer in status.get("peers", []) if peer["id"] == slow.id), default=0)

        # A paused node still receives the batches that were sent to it meanwhile.
        wait_for(lambda: unsent_entries() > SNAPSHOT_ENTRIES // 2, 60, "the leader stops sending")
        for _ in range(3):
            before = snapshots_at()
            load.wait_progress(SNAPSHOT_ENTRIES)
            wait_for(lambda: snapshots_at() > before, 20, "there is another snapshot")
        come_back(slow)
        load.wait_progress(50)
        self.check_cluster(cluster, ledger, load)
        self.assertIn("restored the state at entry", slow.log(), "a snapshot was installed")
        cluster.kill()
        cluster.start()
        self.check_cluster(cluster, ledger)

    def test_a_stopped_node_catches_up_from_a_snapshot(self):
        self.fall_behind_and_return(RaftNode.kill, RaftNode.start)

    @extended
    def test_a_paused_node_catches_up_from_a_snapshot(self):
        self.fall_behind_and_return(RaftNode.pause, RaftNode.resume)

    @extended
    def test_crashes_of_a_node_that_catches_up_lose_no_bid(self):
        cluster, ledger = self.cluster(3, environment=OFTEN), Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress()
        slow = cluster.others(cluster.wait_leader())[0]
        for round_ms in (0, 5, 20, 50, 100, 200, 400):
            slow.kill()
            load.wait_progress(2 * SNAPSHOT_ENTRIES)
            slow.start()
            time.sleep(round_ms / 1000)
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_crashes_of_all_nodes_during_snapshots_lose_no_bid(self):
        cluster, ledger = self.cluster(3, environment=OFTEN), Ledger()
        load = self.load(cluster, ledger)
        for _ in range(4):
            load.wait_progress(2 * SNAPSHOT_ENTRIES)
            cluster.kill()
            cluster.start()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)


@unittest.skipIf(NO_MOUNTS, NO_MOUNTS)
@extended
class FullDisks(RaftTest):
    def with_small_disk(self, number: int) -> tuple[RaftCluster, RaftNode, Path]:
        disk = small_disk(self, SMALL_DISK_BYTES)
        cluster = self.cluster(3, data_dirs={number: disk})
        return cluster, cluster.nodes[number], disk

    def wait_full(self, node: RaftNode) -> None:
        wait_for(lambda: node.status().get("disk_full"), 60, "the node reports a full disk")

    def test_a_follower_with_a_full_disk_delays_no_bid_and_catches_up(self):
        cluster, full, disk = self.with_small_disk(1)
        ledger = Ledger()
        load = self.load(cluster, ledger)
        if cluster.wait_leader() is full:
            full.call("POST", "/raft/transfer_leadership", {})
            wait_for(lambda: cluster.leader_now() not in (None, full), 10, "another one leads")
        for _ in range(2):
            filler = fill(disk, 100_000)
            self.wait_full(full)
            load.wait_progress(100)
            self.assertTrue(full.process.running)
            filler.unlink()
            wait_for(lambda: full.status().get("disk_full") is False, 10, "it has space again")
            load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    def test_a_leader_with_a_full_disk_transfers_leadership(self):
        cluster, full, disk = self.with_small_disk(2)
        ledger = Ledger()
        load = self.load(cluster, ledger)
        for _ in range(2):
            load.wait_progress()

            def leads() -> bool:
                leader = cluster.wait_leader()
                if leader is not full:
                    leader.call("POST", "/raft/transfer_leadership", {"target": full.id})
                return leader is full

            wait_for(leads, 20, "the node with the small disk leads")
            filler = fill(disk, 100_000)
            wait_for(lambda: cluster.leader_now() not in (None, full), 30, "another one leads")
            load.wait_progress(100)
            self.assertTrue(full.process.running)
            filler.unlink()
            wait_for(lambda: full.status().get("disk_full") is False, 10, "it has space again")
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    def test_a_crash_on_a_full_disk_loses_no_bid(self):
        cluster, full, disk = self.with_small_disk(3)
        ledger = Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress()
        filler = fill(disk, 100_000)
        self.wait_full(full)
        full.kill()
        load.wait_progress()
        filler.unlink()
        full.start()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)


@extended
class DamagedLogs(RaftTest):
    """A node with a damaged log does not start, because votes or entries may be missing."""

    def test_changed_bytes_are_detected_or_have_no_effect(self):
        self.allow_fault(r"logged error: .*raft\.db", "the damage may be noticed late")
        cluster = self.cluster(3)
        load = self.load(cluster, Ledger())
        load.wait_progress(600)
        load.end()
        cluster.wait_equal_books()
        node = cluster.others(cluster.wait_leader())[0]
        node.stop()
        sound = {path: path.read_bytes() for path in files_of(node)}
        log = node.data_dir / "raft.db"
        self.assertNotEqual(sound[log][APPLICATION_ID_AT:APPLICATION_ID_AT + 4], b"\0\0\0\0",
                            "a new log has checksums")
        detected = 0
        for part in range(1, 10):
            place = len(sound[log]) * part // 10
            if part % 2:  # much of such a small file is padding
                place = re.compile(rb"[^\0]{8}").search(sound[log], place).start()
            with self.subTest(f"byte {place} of {len(sound[log])}"):
                changed = bytearray(sound[log])
                for i in range(8):
                    changed[place + i] ^= 0xff
                log.write_bytes(changed)
                node.start()
                wait_for(lambda: not node.process.running or node.ask("/readyz"), 20,
                         "the node is ready or has ended")
                if node.process.running:  # these bytes were not in use
                    cluster.wait_equal_books()
                    shown = {one.call("GET", "/auctions").body for one in cluster.alive()}
                    self.assertEqual(len(shown), 1)
                else:
                    detected += 1
                    self.assertRegex(node.wait_refused().splitlines()[-1],
                                     r"gavel: .*raft\.db.*new id.*away and keep it")
            node.kill()
            for path in files_of(node):
                path.unlink()
            for path, content in sound.items():
                path.write_bytes(content)
        self.assertGreaterEqual(detected, 4)
        node.start()
        cluster.wait_equal_books(cluster.nodes.values())


if __name__ == "__main__":
    main()
