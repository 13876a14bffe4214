#!/usr/bin/env python3
"""Clusters in a network that drops packets in one or both directions.

Each node has its own network namespace. Without namespaces the test is skipped (status 77).
"""

from __future__ import annotations

import time
import unittest

from harness.ledger import Ledger
from harness.network import NamespaceNetwork
from harness.program import extended, main
from harness.raft_cluster import NO_ANSWER, RaftCluster, RaftNode
from harness.raft_load import create_auction
from harness.raft_test import RaftTest
from harness.waiting import wait_for

NO_NAMESPACES = NamespaceNetwork.why_not()


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class RaftPartitions(RaftTest):
    def setUp(self) -> None:
        self.network = NamespaceNetwork()
        self.addCleanup(self.network.heal)

    def five(self) -> RaftCluster:
        return self.cluster(5, network=self.network)

    def assert_accepts_nothing(self, node: RaftNode, auction: str, bidder: str) -> bool:
        """Checks that a node without a majority acknowledges no bid. True when it refused the bid,
        false when the outcome is unknown."""
        try:
            answer = node.call("POST", f"/auctions/{auction}/bid", {"bidder": bidder, "amount": 5},
                               timeout_s=5)
        except NO_ANSWER:
            return False
        self.assertIn(answer.status, (503, 504), str(answer))
        return answer.status == 503

    def test_a_leader_in_the_minority_acknowledges_nothing(self):
        cluster, ledger, uncertain = self.five(), Ledger(), []
        load = self.load(cluster, ledger)
        for number in range(2):
            load.wait_progress()
            old = cluster.wait_leader()
            companion, *majority = cluster.others(old)
            title = f"apart{number}"
            apart = create_auction(old, title)
            ledger.note_created(apart, title)
            self.network.partition({old.id, companion.id}, {node.id for node in majority})
            bidders = [f"cut{number}.{old.id}", f"cut{number}.{companion.id}"]
            for node, bidder in zip((old, companion), bidders):
                if self.assert_accepts_nothing(node, apart, bidder):
                    ledger.note_refused(bidder)
                else:
                    uncertain.append(bidder)
            successor = cluster.wait_leader(majority)
            wait_for(lambda: old.status().get("role") not in (None, "leader"), 10,
                     "the old leader steps down")
            for node in (old, companion):
                answer = node.call("GET", "/auctions?level=linearizable")
                self.assert_answer(answer, 503)
                self.assert_answer(node.call("GET", "/auctions"), 200)
            load.wait_progress(50)
            term = successor.status()["term"]
            self.network.heal()
            load.wait_progress()
            self.assertEqual(cluster.wait_leader().status()["term"], term,
                             "a node that returns starts no election (pre-vote)")
        self.check_cluster(cluster, ledger, load, uncertain=uncertain)

    @extended
    def test_an_isolated_follower_causes_no_election_and_catches_up(self):
        cluster, ledger = self.five(), Ledger()
        load = self.load(cluster, ledger)
        leader = cluster.wait_leader()
        term = leader.status()["term"]
        follower, *others = cluster.others(leader)
        for unreachable in ([leader], [leader, *others]):
            self.network.partition({follower.id}, {node.id for node in unreachable})
            if others[0] in unreachable:
                wait_for(lambda: follower.status().get("role") == "pre-candidate", 10,
                         "the follower has lost the leader")
            load.wait_progress(100)
            self.network.heal()
            load.wait_progress()
        self.check_cluster(cluster, ledger, load)
        self.assertEqual(cluster.wait_leader().status()["term"], term)

    @extended
    def test_a_leader_with_links_in_one_direction_is_replaced(self):
        cluster, ledger = self.five(), Ledger()
        load = self.load(cluster, ledger)
        for lost in ("sent", "received"):
            with self.subTest(lost):
                load.wait_progress()
                old = cluster.wait_leader()
                others = cluster.others(old)
                for node in others:
                    link = (old.id, node.id) if lost == "sent" else (node.id, old.id)
                    self.network.cut(*link)
                wait_for(lambda: old.status().get("role") != "leader", 10, "it steps down")
                cluster.wait_leader(others)
                load.wait_progress(50)
                self.network.heal()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_without_a_majority_no_bid_is_accepted(self):
        cluster, ledger, uncertain = self.five(), Ledger(), []
        load = self.load(cluster, ledger)
        load.wait_progress()
        apart = create_auction(cluster.wait_leader(), "apart")
        ledger.note_created(apart, "apart")
        self.network.partition({1, 2}, {3, 4}, {5})
        wait_for(lambda: not any(node.status().get("role") == "leader"
                                 for node in cluster.nodes.values()), 10, "there is no leader")
        for node in cluster.nodes.values():
            if self.assert_accepts_nothing(node, apart, f"cut{node.id}"):
                ledger.note_refused(f"cut{node.id}")
            else:
                uncertain.append(f"cut{node.id}")
        self.network.heal()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load, uncertain=uncertain)

    @extended
    def test_random_partitions_lose_no_bid(self):
        rng = self.seeded()
        cluster, ledger = self.five(), Ledger()
        load = self.load(cluster, ledger)
        for _ in range(6):
            load.wait_progress(rng.randrange(1, 40))
            for sender in cluster.nodes:
                for receiver in cluster.nodes:
                    if sender != receiver and rng.random() < 0.25:
                        self.network.cut(sender, receiver)
            time.sleep(rng.uniform(0.1, 1.0))
            self.network.heal()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)


if __name__ == "__main__":
    main()
