#!/usr/bin/env python3
"""Idempotency keys that have left the book return their first responses wherever the data goes."""

from harness.command import run_gavel
from harness.gavel_process import CLUSTER
from harness.program import main
from harness.raft_test import RaftTest
from harness.waiting import wait_for

LOT = {"name": "Lamp", "starting_bid": 1, "proxy": True, "increments": 1}


def bid(lot, number):
    body = {"bidder": f"bidder{number % 7}",
            "max_amount" if number % 5 == 0 else "amount": 10 * number + 10}
    return ("POST", f"/auctions/{lot}/bid", body,
            {"Idempotency-Key": f"key {number}", "Prefer": "return=minimal"})


def essence(answer):
    return answer.status, answer.text, answer.headers.get("gavel-receipt")


class OldKeys(RaftTest):
    def place_bids(self, client, count):
        """Returns the lot and the first responses of some bids, by their numbers."""
        for value, status in (("0", 400), ("50", 200)):
            self.assert_answer(
                client.request("PUT", "/settings/key_batch", {"value": value}, CLUSTER), status)
        lot = client.request("POST", "/auctions", LOT).json["auction"]["id"]
        answers = [essence(client.request(*bid(lot, number))) for number in range(count)]
        self.assertEqual({status for status, _, _ in answers}, {200})
        return lot, {number: answers[number] for number in (0, 51, count // 2, count - 1)}

    def assert_repeated(self, client, lot, first):
        for number, expected in first.items():
            again = client.request(*bid(lot, number))
            self.assertEqual(essence(again), expected)
            self.assertEqual(again.headers.get("idempotent-replayed"), "true")

    def test_after_a_crash_a_restore_and_an_import_of_a_pruned_log(self):
        gavel = self.platform(environment={"RAFT_SNAPSHOT_ENTRIES": "1100"})
        with gavel.client("auction_service") as client:
            lot, first = self.place_bids(client, 2_310)
        saved, restored, export = (str(gavel.folder / name) for name in ("saved", "new", "export"))

        def run(*command, **settings):
            done = run_gavel(*command, seconds=60, environment=gavel.environment | settings)
            self.assertEqual(done.status, 0, done)
            return done.stdout

        def check(platform):
            with platform.client("auction_service") as client:
                self.assert_repeated(client, lot, first)

        wait_for(lambda: not run("backup", saved, "--prune").endswith("begins at entry 1\n"), 30,
                 "the log is pruned")
        gavel.kill()
        check(gavel.start())
        gavel.stop()
        run("restore", "--no-wait", saved, DATA_DIR=restored)
        check(self.platform(data_dir=restored))
        run("export", gavel.log_url, export)
        imported = self.unstarted_platform()
        run("import", "--no-wait", export, imported.log_url)
        check(imported.start())

    def test_after_a_failover_at_a_node_that_got_them_with_a_snapshot(self):
        cluster = self.cluster(3, environment={"RAFT_SNAPSHOT_ENTRIES": "100"})
        leader = cluster.wait_leader()
        late = cluster.others(leader)[0]
        late.kill()
        with leader.client() as client:
            lot, first = self.place_bids(client, 410)
        for node in cluster.others(late):
            node.wait_snapshot(300)
        late.start()
        wait_for(lambda: "restored the state at entry" in late.log(), 20, "it has a snapshot")
        wait_for(lambda: late.call("GET", "/readyz").status == 200, 20, "it has the archive")
        leader.kill()
        for node in cluster.others(leader):
            if cluster.wait_leader() is not node:
                moved = cluster.wait_leader().call("POST", "/raft/transfer_leadership",
                                                   {"target": node.id})
                self.assertLess(moved.status, 300, moved)
                wait_for(lambda: cluster.leader_now() is node, 20, "the other node leads")
            with node.client() as client:
                self.assert_repeated(client, lot, first)


if __name__ == "__main__":
    main()
