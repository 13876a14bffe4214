#!/usr/bin/env python3
"""Nodes join and leave a cluster under load. Nodes with wrong settings end with the reason."""

from __future__ import annotations

import itertools
import shutil

from harness.gavel_process import free_port
from harness.http_client import Answer
from harness.ledger import Ledger
from harness.program import extended, main
from harness.raft_cluster import RaftCluster, RaftNode
from harness.raft_test import RaftTest
from harness.waiting import wait_for


class Membership(RaftTest):
    def join(self, cluster: RaftCluster, number: int, asked: RaftNode) -> RaftNode:
        node = cluster.new_node(number, asked)
        node.start()
        wait_for(lambda: node.status().get("applied_index"), 30, f"node {number} has the log")
        self.assertEqual(node.status()["node_id"], number)
        return node

    def remove(self, cluster: RaftCluster, node: RaftNode, asked: RaftNode) -> None:
        def answers() -> list[Answer]:
            answer = asked.call("DELETE", f"/raft/members/{node.id}")
            return [] if b"is still copying the log" in answer.body else [answer]

        self.assert_answer(wait_for(answers, 60, "the successor is ready")[0], 200)
        if node.process.running:
            self.assertEqual(node.process.wait(10), 0)
            self.assertRegex(node.log(), "was removed from (this|its) cluster")
        del cluster.nodes[node.id]

    @extended
    def test_all_nodes_of_a_cluster_can_be_replaced(self):
        cluster, ledger = self.cluster(3), Ledger()
        load = self.load(cluster, ledger)
        for number in (4, 5, 6):
            load.wait_progress()
            newcomer = self.join(cluster, number, cluster.nodes[number - 3])
            load.add_node(newcomer)
            load.wait_progress()
            leaving = cluster.nodes[number - 3]
            load.remove_node(leaving)
            self.remove(cluster, leaving, newcomer)
            cluster.wait_voters()
        self.assertEqual(sorted(cluster.nodes), [4, 5, 6])
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)
        cluster.kill()
        cluster.start()
        self.check_cluster(cluster, ledger)

    @extended
    def test_a_new_node_follows_a_leader_that_its_snapshot_does_not_know(self):
        cluster = self.cluster(1)
        second = self.join(cluster, 2, cluster.nodes[1])  # this makes the only snapshot
        third, _, _ = (self.join(cluster, number, second) for number in (3, 4, 5))
        cluster.wait_voters()
        for number in (1, 2):
            self.remove(cluster, cluster.nodes[number], third)
        cluster.wait_leader()
        newcomer = self.join(cluster, 6, third)
        cluster.wait_equal_books()
        self.assertIn("restored the state at entry", newcomer.log())
        self.assertNotIn("is not a member", newcomer.log())

    @extended
    def test_a_node_can_crash_while_it_joins(self):
        cluster, ledger = self.cluster(3, environment={"RAFT_SNAPSHOT_ENTRIES": "200"}), Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress(500)
        node = cluster.new_node(4, cluster.wait_leader())
        node.start()
        wait_for(lambda: 4 in cluster.roles(), 20, "the node is a member")
        node.kill()
        load.wait_progress()
        node.start()
        leaving = cluster.others(cluster.wait_leader(), node)[0]
        load.remove_node(leaving)
        self.remove(cluster, leaving, cluster.wait_leader())
        cluster.wait_voters()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    def test_a_change_that_would_leave_no_majority_is_refused(self):
        cluster, ledger = self.cluster(3), Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress()
        leader = cluster.wait_leader()
        dead, living = cluster.others(leader)
        load.remove_node(dead)
        dead.kill()
        answer = leader.call("DELETE", f"/raft/members/{living.id}")
        self.assert_answer(answer, 409)
        self.assertRegex(answer.json["error"], f"no majority .* do not answer: {dead.id}; start "
                         "them, or remove them first")
        answer = leader.call("POST", "/raft/transfer_leadership", {"target": dead.id})
        self.assert_answer(answer, 409)
        load.wait_progress()
        self.remove(cluster, dead, living)
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_a_removed_node_returns_only_with_an_empty_folder(self):
        self.allow_fault("stopping after .*was removed from", "the node is refused")
        cluster = self.cluster(3)
        node = self.join(cluster, 4, cluster.wait_leader())
        self.remove(cluster, node, cluster.wait_leader())
        node.start()
        self.assertRegex(node.wait_refused(), "was removed from this cluster; move its data "
                         "folder away and keep it, and the node can join again")
        shutil.rmtree(node.data_dir)
        node.start()
        wait_for(lambda: node.status().get("node_id") == 5, 20, "the node has a new id")
        node.kill()

    def test_a_member_that_starts_with_join_again_keeps_its_id(self):
        cluster = self.cluster(3)
        node = cluster.new_node(4, cluster.wait_leader())
        for _ in range(2):
            node.start()
            wait_for(lambda: node.status().get("applied_index"), 30, "the node has the log")
            self.assertEqual(sorted(cluster.roles()), [1, 2, 3, 4])
            node.stop()
        node.start()


class Mistakes(RaftTest):
    """A node that cannot join prints the reason and a remedy."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.cluster_here = cls.shared_cluster(3)
        cls.numbers = itertools.count(9)

    def refused(self, environment: dict, why: str) -> None:
        self.allow_fault(f"stopping after an error: .*{why}", "the node is refused")
        cluster, number = self.cluster_here, next(self.numbers)
        node = cluster.new_node(number, cluster.wait_leader())
        self.addCleanup(node.kill)
        del cluster.nodes[number]
        node.process.environment |= environment
        node.start()
        self.assertRegex(node.wait_refused(40).splitlines()[-1], f"^gavel: .*{why}")
        self.assertEqual(len(cluster.roles()), 3)

    def test_join_needs_the_address_of_a_running_node(self):
        self.refused({"JOIN": f"http://127.0.0.1:{free_port()}"},
                     "no node answers at http://.*; check JOIN, and that the node there runs with "
                     "BIND_ADDRESS")

    def test_join_needs_the_port_of_an_auction_service(self):
        gavel = self.platform(environment={"CLUSTER_TOKEN": "another cluster secret"})
        self.refused({"JOIN": f"http://127.0.0.1:{gavel.ports['gateway']}"},
                     "there is no auction service at http://.*; JOIN must include the port")

    def test_join_needs_the_token_of_the_cluster(self):
        self.refused({"CLUSTER_TOKEN": "another cluster secret"},
                     "the cluster's token is missing or wrong; all processes need the same")

    def test_a_node_that_joins_must_be_reachable(self):
        self.refused({"ADVERTISE_URL": f"http://127.0.0.1:{free_port()}"},
                     "it cannot be called back at http://.*; start it with BIND_ADDRESS=0.0.0.0, "
                     "and with ADVERTISE_URL")

    def test_a_node_with_other_auctions_cannot_join(self):
        other = self.cluster(1)
        other.stop()
        self.refused({"DATA_DIR": str(other.nodes[1].data_dir)},
                     "has the auctions of another cluster; start it without JOIN to serve them, "
                     "or with another DATA_DIR to join this one")


class Contradictions(RaftTest):
    """A node with settings that contradict the cluster ends with a message."""

    def test_a_member_with_another_peer_list_or_token_is_refused(self):
        self.allow_fault("stopping after .*(token|RAFT_PEERS)", "the node is refused")
        cluster = self.cluster(3)
        node = cluster.nodes[3]
        sound = dict(node.process.environment)
        node.stop()
        for name, value, why in (
                ("RAFT_PEERS", cluster.peers + ",4=http://127.0.0.1:1",
                 "gavel: .*the cluster was begun with RAFT_PEERS="),
                ("CLUSTER_TOKEN", "another cluster secret",
                 "gavel: .*the cluster's token is missing or wrong")):
            with self.subTest(name):
                node.process.environment = {**sound, name: value}
                node.start()
                self.assertRegex(node.wait_refused().splitlines()[-1], why)
        cluster.wait_leader()

    def test_invalid_settings_are_refused(self):
        cluster = self.unstarted_cluster(1)
        node = cluster.nodes[1]
        sound = dict(node.process.environment)
        for name, value, why in (
                ("RAFT_NODE_ID", "0", "RAFT_NODE_ID"), ("RAFT_NODE_ID", "x", "RAFT_NODE_ID"),
                ("RAFT_NODE_ID", "7", "RAFT_PEERS does not name this node"),
                ("RAFT_PEERS", "", "RAFT_PEERS"), ("RAFT_PEERS", "1", "RAFT_PEERS"),
                ("RAFT_PEERS", cluster.peers + "," + cluster.peers, "twice"),
                ("RAFT_PEERS", "1=ftp://x", "RAFT_PEERS"), ("JOIN", "yes", "JOIN"),
                ("SERVICE", "", "RAFT_PEERS needs SERVICE=raft_node"),
                ("AUCTION_LOG", "memory:", "AUCTION_LOG does not apply"),
                ("RAFT_HEARTBEAT_MS", "5", "RAFT_HEARTBEAT_MS"),
                ("RAFT_ELECTION_TIMEOUT_MS", "300", "RAFT_ELECTION_TIMEOUT_MS"),
                ("RAFT_ELECTION_TIMEOUT_MS", "40-60", "RAFT_ELECTION_TIMEOUT_MS"),
                ("RAFT_ELECTION_TIMEOUT_MS", "300-200", "RAFT_ELECTION_TIMEOUT_MS"),
                ("RAFT_SNAPSHOT_ENTRIES", "1", "RAFT_SNAPSHOT_ENTRIES")):
            with self.subTest(f"{name}={value}"):
                node.process.environment = {**sound, name: value}
                node.start()
                last = node.wait_refused().splitlines()[-1]
                self.assertRegex(last, f"^gavel: .*{why}")


if __name__ == "__main__":
    main()
