#!/usr/bin/env python3
"""The drill of a disaster: a cluster is lost with all of its disks, and restored on another machine.

    GAVEL_BIN=build/release/gavel python3 tests/system/backups/test_drill.py
"""

from __future__ import annotations

import hashlib
import re
import shutil

from harness.accounts import Person, cards, operators_link, sign_in
from harness.command import run_gavel, verified
from harness.gavel_process import HOST, OPERATOR, GavelProcess, Platform, free_port
from harness.http_client import call
from harness.ledger import Ledger
from harness.images import image_file
from harness.program import main
from harness.raft_cluster import RaftCluster
from harness.raft_test import RaftTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver


class Drill(RaftTest):
    def back_up(self, gavel: Platform, name: str = "backup") -> str:
        ended = run_gavel("backup", str(self.folder / name), seconds=60,
                          environment={**gavel.environment, "SERVICE": "gateway"})
        self.assertEqual((ended.status, ended.stderr), (0, ""), ended)
        return ended.stdout

    def restored(self) -> Platform:
        """The platform on another machine: another folder, other ports."""
        gavel = self.unstarted_platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})
        ended = run_gavel("restore", "--no-wait", str(self.folder / "backup"),
                          environment=gavel.environment, seconds=60)
        self.assertEqual((ended.status, ended.stderr), (0, ""), ended)
        return gavel.start()

    def lose(self, *lost: Platform | RaftCluster) -> None:
        for part in lost:
            part.kill()
            shutil.rmtree(part.folder)
            part.folder.mkdir()  # for the logs of a failed test

    def check_proof(self, gavel: Platform, auction: str, receipt: str) -> None:
        """The proof holds, and has the act of a receipt from before the disaster."""
        proof = gavel.call("GET", f"/api/auctions/{auction}/proof").text
        index, line_hash = re.fullmatch(r'index=(\d+), time_us=\d+, hash="([0-9a-f]{64})"',
                                        receipt).groups()
        line = next(line for line in proof.splitlines() if f'"index":{index},' in line)
        self.assertEqual(hashlib.sha256(line.encode()).hexdigest(), line_hash)
        verified(proof)

    def is_in_audit_log(self, gavel: Platform, operator: Person, person: Person) -> bool:
        answer = gavel.call("GET", "/api/audit", headers=operator.headers)
        self.assert_answer(answer, 200)
        return person.number in [row["account"] for row in answer.json["rows"]]

    def check_growth(self, gavel: Platform) -> None:
        """A machine joins the restored one and gets all auctions."""
        port = free_port()
        node = GavelProcess({"SERVICE": "raft_node", "RAFT_NODE_PORT": str(port),
                             "BIND_ADDRESS": HOST, "DATA_DIR": str(self.folder / "second"),
                             "JOIN": f"http://{HOST}:{gavel.ports['auction_service']}"},
                            self.folder / "second.log", "second")
        self.addCleanup(node.kill)
        node.start()

        def has_all() -> bool:
            try:
                return call(port, "GET", "/auctions").json.get("auctions") == gavel.auctions()
            except OSError:
                return False

        wait_for(has_all, 30, "the second machine has all auctions")

    def test_a_lost_cluster_is_restored_on_another_machine(self):
        self.allow_fault("to webhook .*status 500", "the receiver fails until the restore")
        cluster, ledger = self.cluster(3), Ledger()
        gavel = self.platform(separate=True, auctions=cluster.urls,
                              environment={"WEBHOOK_ALLOW_PRIVATE": "1"})
        operator = sign_in(gavel, operators_link(gavel), "Olga")
        ann = sign_in(gavel, cards(gavel, 1)[0]["link"], "Ann")
        receiver = Receiver(status=500)
        self.addCleanup(receiver.close)
        hook = {"url": receiver.url, "kinds": ["won"]}
        self.assert_answer(gavel.call("POST", "/api/webhooks", hook, OPERATOR), 201)
        posted = {"auction_id": "7", "event_type": "inspected", "payload": "in good state"}
        self.assert_answer(gavel.call("POST", "/events", posted, service="history_service"), 201)
        file = image_file(1)
        image = gavel.call("POST", "/api/images", file).json["hash"]
        lot = {"name": "Vase", "starting_bid": 5, "images": [{"large": image, "small": image}]}
        self.assert_answer(gavel.call("POST", "/api/auctions", lot), 201)
        sold = gavel.create("Lamp")["id"]
        bid = gavel.bid(sold, "bob", 60)
        self.assert_answer(gavel.call("POST", f"/api/auctions/{sold}/close", {}), 200)
        wait_for(lambda: receiver.messages, 20, "the message to the webhook has failed")
        # The gateway sends its rows once a second.
        wait_for(lambda: self.is_in_audit_log(gavel, operator, ann), 10, "the sign-in is recorded")

        load = self.load(cluster, ledger)
        load.wait_progress(100)
        self.back_up(gavel)
        load.wait_progress(100)
        answered = dict(ledger.accepted)
        said = self.back_up(gavel)
        load.wait_progress(20)  # bids go on
        load.end()
        self.assertRegex(said, r"^saved \d+ new log entries, \d+ in all")
        self.lose(gavel, cluster)

        restored = self.restored()
        auctions = {auction["id"]: auction for auction in restored.auctions()}
        kept = {bid["bidder"]: (auction["id"], bid["amount"])
                for auction in auctions.values() for bid in auction["bids"]}
        lost = {bidder for bidder, placed in answered.items() if kept.get(bidder) != placed}
        self.assertEqual(lost, set(), "every bid answered before the backup is there")
        self.assertEqual(restored.call("GET", f"/api/images/{image}").body, file)
        self.check_proof(restored, sold, bid.headers["gavel-receipt"])

        receiver.status = 204
        first = receiver.messages[0]
        wait_for(lambda: len({message["headers"]["webhook-id"] for message in receiver.messages
                              if message is not first}) >= 1 and
                 restored.call("GET", "/api/webhooks", headers=OPERATOR).json["webhooks"][0]
                 ["pending"] == 0, 30, "the webhook gets its message")
        self.assertEqual({message["headers"]["webhook-id"] for message in receiver.messages},
                         {first["headers"]["webhook-id"]})
        events = restored.settled_history()
        self.assertIn(("7", "inspected", "in good state"),
                      [(event["auction_id"], event["event_type"], event["payload"])
                       for event in events])
        for person, name in ((operator, "Olga"), (ann, "Ann")):
            me = restored.call("GET", "/api/me", headers=person.headers)
            self.assertEqual(me.json["account"]["name"], name, str(me))
        self.assertTrue(self.is_in_audit_log(restored, operator, ann))
        self.check_growth(restored)

    def test_a_cluster_without_its_first_entries_is_restored_with_all_events(self):
        cluster, ledger = self.cluster(3, environment={"RAFT_SNAPSHOT_ENTRIES": "100"}), Ledger()
        gavel = self.platform(separate=True, auctions=cluster.urls)
        load = self.load(cluster, ledger)
        load.wait_progress(300)
        load.end()
        before = gavel.settled_history()
        # Nodes that join later begin with a snapshot.
        for node in cluster.alive():
            node.wait_snapshot(100)
        for number in (4, 5, 6):
            newcomer = cluster.new_node(number, cluster.wait_leader())
            newcomer.start()
            leaving = cluster.nodes[number - 3]
            wait_for(lambda node=newcomer: node.ask("/readyz"), 30, "the new node is ready")
            if number == 4:
                gavel.environment["AUCTION_SERVICE_URL"] = newcomer.url
                self.back_up(gavel, "complete")
                self.assertEqual(list((self.folder / "complete").glob("state-*.bin")), [],
                                 "the other nodes have entry 1")
            self.assert_answer(newcomer.call("DELETE", f"/raft/members/{leaving.id}"), 200)
            self.assertEqual(leaving.process.wait(10), 0)
            del cluster.nodes[leaving.id]
        gavel.environment["AUCTION_SERVICE_URL"] = cluster.wait_leader().url
        self.back_up(gavel)
        self.assertTrue(list((self.folder / "backup").glob("state-*.bin")), "no node has entry 1")
        self.back_up(gavel)
        self.lose(gavel, cluster)
        restored = self.restored()
        ledger.check(self, restored.auctions())
        self.assertEqual(restored.settled_history(), before)


if __name__ == "__main__":
    main()
