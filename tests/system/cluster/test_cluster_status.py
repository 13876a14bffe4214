#!/usr/bin/env python3
"""What an operator sees of replication, also while the cluster has no majority."""

from __future__ import annotations

import re

from harness.accounts import people
from harness.gavel_process import OPERATOR, Platform
from harness.program import main
from harness.raft_cluster import NO_ANSWER, RaftNode
from harness.raft_load import create_auction
from harness.raft_test import RaftTest
from harness.waiting import wait_for


def nodes_of(gavel: Platform, headers: dict[str, str] | None = OPERATOR) -> list[dict]:
    return gavel.call("GET", "/api/cluster", None, headers).json["nodes"]


def entry_at(node: RaftNode, index: int) -> dict | None:
    return next((one for one in node.status().get("entries", []) if one["index"] == index), None)


def elections_of(node: RaftNode) -> int:
    metrics = node.call("GET", "/metrics").body.decode()
    return int(re.search(r"^gavel_raft_elections_total (\d+)$", metrics, re.MULTILINE)[1])


class ClusterStatus(RaftTest):
    def test_a_node_shows_how_its_stale_entry_is_replaced(self):
        cluster = self.cluster(3)
        old = cluster.wait_leader()
        others = cluster.others(old)
        lot = create_auction(old, "Lamp")
        index, term = cluster.wait_equal_books()["index"] + 1, old.status()["term"]
        elections = elections_of(old)
        for node in others:
            node.kill()
        try:
            old.call("POST", f"/auctions/{lot}/bid", {"bidder": "ann", "amount": 500}, timeout_s=1)
        except NO_ANSWER:
            pass  # the bid waits for a majority
        self.assertEqual(wait_for(lambda: entry_at(old, index), 10, "the entry"),
                         {"index": index, "term": term, "kind": "command", "command": "PlaceBid"})
        self.assertEqual(old.status()["commit_index"], index - 1)

        old.pause()
        for node in others:
            node.start()
        successor = cluster.wait_leader(others)
        old.resume()
        cluster.wait_equal_books()
        self.assertEqual(entry_at(old, index),
                         {"index": index, "term": successor.status()["term"], "kind": "no_op"})
        self.assertEqual(elections_of(old), elections + 1)
        self.assertNotIn("entries", old.call("GET", "/raft/status", headers={}).json)

    def test_the_lag_of_a_node_that_the_leader_has_never_reached_is_unknown(self):
        cluster = self.cluster(3)
        gavel = self.platform(separate=True, auctions=cluster.urls)
        old = cluster.wait_leader()
        old.kill()
        cluster.wait_leader()
        lags = [None if node is old else 0 for node in cluster.nodes.values()]
        wait_for(lambda: [node["lag"] for node in nodes_of(gavel)] == lags, 10, f"the lags {lags}")

    def test_an_operator_sees_the_last_node_without_a_majority(self):
        cluster = self.cluster(3)
        gavel = self.platform(separate=True, auctions=cluster.urls)
        [operator], [bidder] = people(gavel, 1, "operator"), people(gavel, 1)
        index = cluster.wait_equal_books()["index"]
        kept, *lost = cluster.nodes.values()
        for node in lost:
            node.kill()
        wait_for(lambda: kept.status()["leader_id"] is None, 10, "no node leads")

        def kept_alone() -> dict | None:
            first, *others = nodes_of(gavel, operator.headers)
            return first if first["reachable"] and not any(o["reachable"] for o in others) else None

        shown = wait_for(kept_alone, 20, "one node answers")
        self.assertGreaterEqual(shown["commit_index"], index)
        self.assertEqual(shown["entries"][-1]["index"], shown["last_index"])
        self.assertNotIn("entries", nodes_of(gavel, bidder.headers)[0])
        # Neither port has seen these credentials before.
        self.assert_answer(kept.call("GET", "/metrics", headers=operator.headers), 200)
        for person, status in ((operator, 200), (bidder, 403)):
            self.assert_answer(
                gavel.call("GET", "/metrics", None, person.headers, "history_service"), status)


if __name__ == "__main__":
    main()
