#!/usr/bin/env python3
"""While Raft nodes crash, hang and restart under load, a majority accepts bids, and no acknowledged
bid is lost or doubled."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor

from harness.http_client import Answer
from harness.ledger import Ledger
from harness.program import extended, main
from harness.raft_cluster import NO_ANSWER, RaftNode
from harness.raft_load import create_auction
from harness.raft_test import RaftTest
from harness.waiting import wait_for


def call_late(node: RaftNode, method: str, path: str, body=None) -> Answer | None:
    """For a paused node, which reads the request after it was resumed. None without an answer."""
    try:
        return node.call(method, path, body, timeout_s=20)
    except NO_ANSWER:
        return None


class RaftCrashes(RaftTest):
    def test_killed_leaders_lose_no_bid(self):
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        for _ in range(3):
            load.wait_progress()
            leader = cluster.wait_leader()
            leader.kill()
            successor = cluster.wait_leader()
            self.assertNotEqual(successor, leader)
            load.wait_progress()
            leader.start()
        self.check_cluster(cluster, ledger, load)

    def test_five_nodes_accept_bids_without_two_followers(self):
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        leader = cluster.wait_leader()
        gone = cluster.others(leader)[:2]
        for node in gone:
            load.wait_progress()
            node.kill()
        load.wait_progress(100)
        self.assertEqual(cluster.wait_leader(), leader, "the leader is the same")
        for node in gone:
            node.start()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    def test_without_a_majority_no_bid_is_accepted(self):
        cluster, ledger = self.cluster(3), Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress()
        load.end()
        leader = cluster.wait_leader()
        for node in cluster.others(leader):
            node.kill()
        wait_for(lambda: leader.status().get("role") != "leader", 10,
                 "a leader without followers steps down")
        auction = next(iter(ledger.created))
        answer = leader.call("POST", f"/auctions/{auction}/bid", {"bidder": "lone", "amount": 1e6})
        self.assert_answer(answer, 503)
        self.assertIn("retry-after", answer.headers)
        ledger.note_refused("lone")
        self.assert_answer(leader.call("GET", "/auctions"), 200)
        self.assert_answer(leader.call("GET", "/auctions?level=linearizable"), 503)
        for node in cluster.others(leader):
            node.start()
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_a_paused_leader_steps_down_and_acknowledges_no_outdated_bid(self):
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        uncertain = []
        clients = ThreadPoolExecutor()
        self.addCleanup(clients.shutdown)
        for number in range(2):
            load.wait_progress()
            old = cluster.wait_leader()
            term = old.status()["term"]
            apart = create_auction(old, f"apart{number}")
            ledger.note_created(apart, f"apart{number}")
            old.pause()
            stale = f"stale{number}"
            bid = clients.submit(call_late, old, "POST", f"/auctions/{apart}/bid",
                                 {"bidder": stale, "amount": 5})
            successor = cluster.wait_leader()
            load.wait_progress()
            read = clients.submit(call_late, old, "GET", "/auctions?level=linearizable")
            newest = max(load.indexes.values())
            old.resume()
            wait_for(lambda: old.status().get("term", 0) > term, 10, "it has the new term")
            self.assertEqual(old.status()["role"], "follower")
            answer = bid.result()
            if answer is None or answer.status == 504:
                uncertain.append(stale)
            elif answer.status == 200:  # forwarded or committed: the bid must be there
                ledger.note_accepted(apart, stale, 5)
            else:
                self.assert_answer(answer, 503)
                ledger.note_refused(stale)
            seen = read.result()
            if seen is not None and seen.status == 200:
                self.assertGreaterEqual(int(seen.headers["gavel-index"]), newest,
                                        "a linearizable read has all acknowledged bids")
            self.assertNotEqual(successor, old)
            load.wait_progress()
        self.check_cluster(cluster, ledger, load, uncertain=uncertain)

    @extended
    def test_paused_followers_do_not_delay_the_others(self):
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        leader = cluster.wait_leader()
        hung = cluster.others(leader)[:2]
        for node in hung:
            node.pause()
        load.wait_progress(100)
        for node in hung:
            node.resume()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_a_rolling_restart_loses_no_bid(self):
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        for node in cluster.nodes.values():
            load.wait_progress(20)
            self.assertEqual(node.stop(), 0)
            load.wait_progress(20)
            node.start()
            wait_for(lambda: node.ask("/readyz"), 20, "the node is ready")
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_leadership_transfers_lose_no_bid(self):
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        for number in (1, 2, 3, 4, 5, 1):
            load.wait_progress(20)
            asked = cluster.nodes[number % 5 + 1]  # which forwards the request to the leader
            self.assertIn(asked.call("POST", "/raft/transfer_leadership",
                                     {"target": number}).status, (200, 400, 409, 503))
            cluster.wait_leader()
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_random_crashes_lose_no_bid(self):
        rng = self.seeded()
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        for _ in range(10):
            node = rng.choice(list(cluster.nodes.values()))
            load.wait_progress(rng.randrange(1, 40))
            node.kill()
            time.sleep(rng.uniform(0, 0.3))
            node.start()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    @extended
    def test_a_linearizable_read_has_every_acknowledged_bid(self):
        cluster, ledger = self.cluster(3), Ledger()
        load = self.load(cluster, ledger)
        leader = cluster.wait_leader()
        for number in range(40):
            load.wait_progress(5)
            if number == 20:
                leader.kill()
                cluster.wait_leader()
            newest = max(list(load.indexes.values()))
            node = cluster.alive()[number % len(cluster.alive())]
            answer = node.call("GET", "/auctions?level=linearizable", headers={
                "Prefer": "return=minimal"})
            if answer.status == 200:
                self.assertGreaterEqual(int(answer.headers["gavel-index"]), newest)
            else:
                self.assert_answer(answer, 503)
        leader.start()
        self.check_cluster(cluster, ledger, load)


if __name__ == "__main__":
    main()
