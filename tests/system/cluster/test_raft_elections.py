#!/usr/bin/env python3
"""Bids are accepted again after the loss of a leader, with default and short timeouts."""

from __future__ import annotations

import itertools
import statistics
import threading
import time
from typing import Callable

from harness.figures import MEASURE, note_figure
from harness.program import main
from harness.raft_cluster import NO_ANSWER, RaftCluster, RaftNode
from harness.raft_load import create_auction
from harness.raft_test import RaftTest
from harness.waiting import limit_s, wait_for

# In addition to an election: messages between nodes, their disks, the client's next attempt.
ROUND_TRIP_S = 0.1


class Pause:
    """The time from the end of a leader until its successor acknowledges a later bid. Each other
    node has a bidder."""

    def __init__(self, old: RaftNode, nodes: list[RaftNode], auction: str,
                 amounts: itertools.count):
        self._old = old
        self._nodes = nodes
        self._auction = auction
        self._amounts = amounts
        self._first_s: float | None = None
        self._done = threading.Event()

    def measure(self, event: Callable[[], object]) -> float:
        began_s = time.monotonic()
        event()
        threads = [threading.Thread(target=self._bid, args=(node,), daemon=True)
                   for node in self._nodes]
        for thread in threads:
            thread.start()
        assert self._done.wait(limit_s(30)), "no bid was acknowledged"
        for thread in threads:
            thread.join(limit_s(10))
        assert self._first_s is not None
        return self._first_s - began_s

    def _bid(self, node: RaftNode) -> None:
        client = node.client(timeout_s=1)
        while not self._done.is_set():
            amount = next(self._amounts)
            try:
                answer = client.post(f"/auctions/{self._auction}/bid",
                                     {"bidder": f"b{amount}", "amount": amount},
                                     {"Prefer": "return=minimal"})
            except NO_ANSWER:
                continue
            if answer.status == 200 and answer.headers.get("gavel-leader") != self._old.url:
                self._first_s = self._first_s or time.monotonic()
                self._done.set()
            else:
                time.sleep(0.005)
        client.close()


class Elections(RaftTest):
    def rounds(self, title: str, count: int, environment: dict[str, str],
               end: Callable[[RaftNode], object], goal_s: float,
               size: int = 5) -> RaftCluster:
        cluster: RaftCluster = self.cluster(size, environment=environment)
        auction = create_auction(cluster.wait_leader(), "measured")
        amounts = itertools.count(10)
        taken_s = []
        for _ in range(count):
            leader = cluster.wait_leader()
            cluster.wait_equal_books()
            pause = Pause(leader, cluster.others(leader), auction, amounts)
            taken_s.append(pause.measure(lambda: end(leader)))
            if leader.process.running:
                leader.process.wait(10)
            leader.start()
            wait_for(lambda: leader.ask("/readyz"), 20, "the old leader is ready")
        for name, seconds in (("median", statistics.median(taken_s)), ("worst", max(taken_s))):
            note_figure(f"no bids after {title}, {size} nodes, {name} of {count}", seconds * 1000,
                        "ms", goal_s * 1000)
        return cluster

    def test_a_killed_leader_is_replaced_with_default_timeouts(self):
        self.rounds("kill -9, elections of 1500-3000 ms", 10 if MEASURE else 2,
                    {"RAFT_HEARTBEAT_MS": "1000", "RAFT_ELECTION_TIMEOUT_MS": "1500-3000"},
                    RaftNode.kill, 3 + ROUND_TRIP_S)

    def test_a_killed_leader_is_replaced_with_short_timeouts(self):
        """A busy machine makes real time too noisy for a limit, so the limit is in
        tests/raft/driver/failover_test.cpp."""
        timeouts = {"RAFT_HEARTBEAT_MS": "50", "RAFT_ELECTION_TIMEOUT_MS": "150-300"}
        for size in (3, 5):
            self.rounds(f"kill -9, elections of {timeouts['RAFT_ELECTION_TIMEOUT_MS']} ms",
                        30 if MEASURE else 5, timeouts, RaftNode.kill, 0.5, size)

    def test_a_leader_transfers_leadership_after_sigterm(self):
        cluster = self.rounds(
            "SIGTERM, elections of 1500-3000 ms", 10 if MEASURE else 3,
            {"RAFT_HEARTBEAT_MS": "1000", "RAFT_ELECTION_TIMEOUT_MS": "1500-3000"},
            lambda node: node.process.signal(15), 0.3)
        logs = "".join(node.log() for node in cluster.nodes.values())
        self.assertGreaterEqual(logs.count("runs RPC TimeoutNow"), 3, "each leader named the next")


if __name__ == "__main__":
    main()
