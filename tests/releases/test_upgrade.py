#!/usr/bin/env python3
"""Processes of the previous release and of this one run together while clients bid."""

from __future__ import annotations

import itertools
import re
import shutil
import subprocess

import recording  # noqa: F401 (it puts the harness on the path)
from previous_release import previous_executable

from harness.five_services import FiveServicesTest
from harness.gavel_process import EXECUTABLE, OPERATOR, clean_environment
from harness.images import image_file
from harness.ledger import Ledger
from harness.participant import Participant
from harness.postgres import PostgresServer
from harness.program import main
from harness.raft_test import RaftTest
from harness.waiting import wait_for

NEEDED_FIELDS = {"auction": {"starting_bid": 1}, "sale": {"currency": "EUR"}}


def upgrade(process):
    assert process.stop() == 0, process.last_log_lines()
    process.executable = EXECUTABLE
    process.start()


def version_of(executable):
    return subprocess.check_output([executable, "--version"], text=True)


def format_of(executable):
    return int(re.search(r"format (\d+)", version_of(executable))[1])


def post_as_house(node, path, body, headers=()):
    token = node.process.environment["CLUSTER_TOKEN"]
    return node.call("POST", path, body,
                     {"Gavel-Cluster-Token": token, "Gavel-Caller": "house", **dict(headers)})


class Upgrade:
    """The tests of every release. Its subclass names the `new_fields` that the previous release
    does not know. They belong to the `resource`, which is an auction or a sale."""

    needs_log_file = True
    resource = "auction"
    is_in_sale = False

    @classmethod
    def setUpClass(cls):
        cls.previous = previous_executable()
        super().setUpClass()

    def body(self, name, fields):
        return {"name": name, **NEEDED_FIELDS[self.resource], **fields}

    def create_at(self, node, name, fields, headers=()):
        return post_as_house(node, f"/{self.resource}s", self.body(name, fields), headers)

    def place_of_lot(self, post):
        """The fields that a lot needs beside the new ones."""
        if not self.is_in_sale:
            return {}
        answer = post("/sales", {"name": "Gala", "currency": "EUR"})
        self.assert_answer(answer, 201)
        return {"sale_id": answer.json["sale"]["id"]}

    def lead(self, cluster, node):
        def leads():
            leader = cluster.wait_leader()
            if leader is not node:
                leader.call("POST", "/raft/transfer_leadership", {"target": node.id})
            return leader is node

        wait_for(leads, 30, f"node {node.id} leads")

    def cluster_with_an_old_follower(self):
        """Also returns its leader, that follower, and a function for writes that must succeed."""
        cluster = self.unstarted_cluster(3, environment={"RAFT_ELECTION_TIMEOUT_MS": "2000-3000"})
        leader, _, old = cluster.nodes.values()
        old.process.executable = self.previous
        self.lead(cluster.start(), leader)

        def post(path, **body):
            answer = post_as_house(leader, path, body)
            self.assertLess(answer.status, 300, answer.text)
            return answer.json

        return cluster, leader, old, post

    def assert_waits_for_the_upgrade(self, node, fields):
        def is_refused():
            answer = self.create_at(node, "too early", fields)
            self.assert_answer(answer, 503)  # during an election with another text
            return "until all nodes of the cluster are upgraded" in answer.text

        wait_for(is_refused, 10, f"node {node.id} refuses {fields}")

    def test_a_cluster_is_upgraded_node_by_node_and_loses_no_bid(self):
        # The test chooses the leaders, so a busy machine must not cause an election.
        cluster = self.unstarted_cluster(3, environment={"RAFT_ELECTION_TIMEOUT_MS": "2000-3000",
                                                         "RAFT_SNAPSHOT_ENTRIES": "100"})
        for node in cluster.nodes.values():
            node.process.executable = self.previous
        first, second, last = cluster.start().nodes.values()
        ledger = Ledger()
        load = self.load(cluster, ledger)
        self.lead(cluster, second)
        load.wait_progress(120)
        place = self.place_of_lot(lambda path, body: post_as_house(second, path, body))

        upgrade(first.process)  # a new follower of an old leader
        wait_for(lambda: first.ask("/readyz"), 30, "the first node is ready")
        load.wait_progress()
        upgrade(second.process)
        wait_for(lambda: second.ask("/readyz"), 30, "the second node is ready")
        self.lead(cluster, last)  # an old leader of a new majority
        load.wait_progress()
        self.lead(cluster, first)
        load.wait_progress(120)
        for name, value in self.new_fields.items():
            for node in (first, second, last):
                self.assert_waits_for_the_upgrade(node, place | {name: value})

        last.kill()  # it may return with the old version
        load.wait_progress(120)
        if self.new_fields:
            self.assert_waits_for_the_upgrade(first, place | self.new_fields)
        last.start()
        wait_for(lambda: last.ask("/readyz"), 30, "the old node has caught up")
        load.wait_progress()

        upgrade(last.process)
        wait_for(lambda: last.ask("/readyz"), 30, "the last node is ready")
        load.wait_progress()

        def created():
            answer = self.create_at(first, "donated", place | self.new_fields,
                                    {"Idempotency-Key": "donated"})
            return answer.status != 503 and answer

        answer = wait_for(created, 10, "all nodes know the new fields")
        self.assert_answer(answer, 201)
        new_id = answer.json[self.resource]["id"]
        if self.resource == "auction":
            ledger.note_created(new_id, "donated")
        load.wait_progress(120)
        self.check_cluster(cluster, ledger, load)

        cluster.kill()
        self.check_cluster(cluster.start(), ledger)
        for node in cluster.nodes.values():
            listed = node.ask(f"/{self.resource}s")[f"{self.resource}s"]
            self.assertNotIn("too early", [one["name"] for one in listed])
            stored = node.ask(f"/{self.resource}s/{new_id}")[self.resource]
            self.assertEqual({name: stored[name] for name in self.new_fields}, self.new_fields)

    def test_the_previous_release_restores_its_backup_after_this_one_has_continued_it(self):
        self.go_back(self.unstarted_platform(), self.unstarted_platform())

    def test_the_previous_release_restores_its_backup_of_a_log_in_postgresql(self):
        if not PostgresServer.is_installed():
            self.skipTest("the package postgresql is not installed")
        server = PostgresServer()
        self.addCleanup(server.remove)
        settings = {"AUCTION_LOG": server.start().new_database()}
        # The previous release restores a log only to a file.
        self.go_back(self.unstarted_platform(environment=settings), self.unstarted_platform())

    def go_back(self, gavel, restored):
        def run(platform, *arguments):
            return subprocess.check_output([platform.one.executable, *arguments], text=True,
                                           cwd=self.folder,
                                           env=clean_environment() | platform.environment)

        gavel.one.executable = restored.one.executable = self.previous
        picture = gavel.start().call("POST", "/api/images", image_file(1)).json["hash"]
        gavel.create(images=[{"large": picture, "small": picture}])
        before = gavel.auctions()
        run(gavel, "backup", "saved")
        upgrade(gavel.one)
        gavel.wait_ready()
        place = self.place_of_lot(
            lambda path, body: gavel.call("POST", "/api" + path, body, OPERATOR))
        self.assert_answer(gavel.call("POST", f"/api/{self.resource}s",
                                      self.body("donated", place | self.new_fields), OPERATOR), 201)
        self.assert_answer(gavel.call("DELETE", f"/api/images/{picture}", None, OPERATOR), 204)
        if version_of(self.previous) == version_of(EXECUTABLE):
            # Until the version is raised, the release must read everything that this build adds.
            self.assertNotIn("before-upgrade", run(gavel, "backup", "saved"))
            run(restored, "restore", "saved")
            self.assertEqual(restored.start().auctions(), gavel.auctions())
            return
        self.assertIn("saved/before-upgrade-1", run(gavel, "backup", "saved"))
        self.assertNotIn("before-upgrade", run(gavel, "backup", "saved"))

        run(restored, "restore", "saved/before-upgrade-1", "--wait")
        self.assertEqual(restored.start().auctions(), before)
        self.assertIs(restored.call("GET", "/api/sales").json["restore_waiting"], True)
        self.assertEqual(restored.call("GET", f"/api/images/{picture}").body, image_file(1))
        shutil.rmtree(self.folder / "saved/before-upgrade-1")
        run(gavel, "backup", "saved")
        run(gavel, "backup", "saved", "--verify")

    def test_services_are_upgraded_one_after_the_other_in_either_order(self):
        for order in (list, reversed):
            with self.subTest(order.__name__):
                self.upgrade_services(order)

    def upgrade_services(self, order):
        gavel = self.unstarted_platform(separate=True)
        for process in gavel.processes.values():
            process.executable = self.previous
        gavel.start()
        sold = []
        for name in order(list(gavel.processes)):
            upgrade(gavel.processes[name])
            gavel.wait_ready()
            lot = gavel.create(f"beside a new {name}", 1)["id"]
            path = f"/api/auctions/{lot}"
            self.assert_answer(gavel.bid(lot, "ann", 2), 200)
            self.assert_answer(gavel.call("POST", path + "/close", service="frontend"), 200)
            paid = gavel.call("POST", "/api/settlement", {"auctions": [lot], "paid": True},
                              OPERATOR)
            self.assert_answer(paid, 200)
            sold.append(lot)
            auctions = gavel.auctions()
            self.assertEqual([auction["id"] for auction in auctions], sold)
            self.assertTrue(all("paid_at" in auction["settlement"] for auction in auctions))
            self.assertEqual([notice["auction_id"] for notice in gavel.notices()], sold)
            self.assertEqual([event["auction_id"] for event in gavel.settled_history()
                              if event["event_type"] == "created"], sold)
        gavel.stop()


class From07(Upgrade, RaftTest):
    new_fields = {}
    tested_format = 36  # by `new_fields`, or by a test of a new effect

    def test_this_class_tests_the_newest_format(self):
        self.assertEqual(format_of(EXECUTABLE), self.tested_format)

    def test_transactions_take_two_rounds_until_the_nodes_and_the_coordinator_are_upgraded(self):
        for coordinator_is_first in (True, False):
            cluster = self.unstarted_cluster(3)
            for node in cluster.nodes.values():
                node.process.executable = self.previous
            gavel = self.unstarted_platform(separate=True, coordinators=1, auctions=cluster.urls)
            coordinator = gavel.processes["coordinator_1"]
            coordinator.executable = self.previous
            cluster.start()
            gavel.start()
            keys = (f"key {number}" for number in itertools.count())
            created = []

            def entries_of(path, body, key):
                """1 if the entry that carries out the transaction is its first one, else 2."""
                answer = wait_for(lambda: (one := gavel.call(
                    "POST", path, body, {"Idempotency-Key": key})).status < 500 and one, 30, path)
                self.assertLess(answer.status, 300, answer.text)
                newest = next(one for one in gavel.transactions() if one["state"] == "COMMIT")
                is_first = newest["position"] == int(answer.headers["gavel-index"])
                return answer.json["auction"]["id"], 1 if is_first else 2

            def rounds():
                key = next(keys)
                lot, of_create = entries_of("/api/auctions", self.body(key, {}), key)
                created.append((key, lot))
                return {of_create, entries_of(f"/api/auctions/{lot}/close", {}, key)[1]}

            nodes = [node.process for node in cluster.nodes.values()]
            for process in [coordinator, *nodes] if coordinator_is_first else [*nodes, coordinator]:
                self.assertEqual(rounds(), {2})
                upgrade(process)
                cluster.wait_leader()
                gavel.wait_ready()
            wait_for(lambda: rounds() == {1}, 30, "one round is enough")
            for key, lot in created:
                self.assertEqual(entries_of("/api/auctions", self.body(key, {}), key)[0], lot)
            self.assertEqual([one["status"] for one in gavel.auctions()], ["CLOSED"] * len(created))
            wait_for(lambda: all(one["finished"] for one in gavel.transactions()), 15, "all finish")
            cluster.wait_equal_books()
            gavel.stop()

    def test_an_added_participant_votes_only_when_all_nodes_are_upgraded(self):
        cluster, _, old, _ = self.cluster_with_an_old_follower()
        fraud = Participant()
        self.addCleanup(fraud.close)
        gavel = self.platform(separate=True, coordinators=1, auctions=cluster.urls)
        coordinator = gavel.processes["coordinator_1"]
        coordinator.environment["PARTICIPANTS"] += f",fraud={fraud.url}"
        upgrade(coordinator)
        self.assert_answer(gavel.call("POST", "/api/auctions", self.body("Lamp", {})), 503)
        upgrade(old.process)
        gavel.wait_ready(40)
        gavel.create()
        self.assertEqual([vote["action"]["kind"] for vote in fraud.votes()], ["create"])

    def test_ceilings_and_cover_entries_work_beside_an_old_node(self):
        cluster, leader, _, post = self.cluster_with_an_old_follower()
        lot = post("/auctions", name="Vase", starting_bid=1, buy_now_price=100)["auction"]
        purchase = f"/auctions/{lot['id']}/buy_now"
        self.assert_answer(post_as_house(leader, purchase, {"bidder": "ann", "amount": 99}), 409)
        post(purchase, bidder="ann", amount=100)
        lot = post("/auctions", name="Box", starting_bid=1, format="vickrey")["auction"]
        indexes = [int(post_as_house(leader, f"/auctions/{lot['id']}/bid", {
            "bidder": "ann", "amount": 5}).headers["gavel-index"]) for _ in range(20)]
        self.assertGreater(indexes[-1] - indexes[0], 19)
        post(f"/auctions/{lot['id']}/close")
        cluster.wait_equal_books()

    def test_a_mark_that_has_paid_the_lot_of_a_sale_stays_until_it_is_taken_back(self):
        gavel = self.unstarted_platform()
        gavel.one.executable = self.previous
        gavel.start()

        def post(path, body=None, **headers):
            return gavel.call("POST", "/api" + path, body or {}, {**OPERATOR, **headers})

        def invoice():
            return gavel.call("GET", f"/api/sales/{sale}/invoices/ann", None,
                              OPERATOR).json["invoice"]

        sale = post("/sales", {"name": "Gala", "currency": "EUR"}).json["sale"]["id"]
        post(f"/sales/{sale}/open")
        marks = []
        for price in (20, 30):
            lot = post("/auctions", {"sale_id": sale, "name": "Vase", "starting_bid": 1})
            lot = lot.json["auction"]["id"]
            gavel.bid(lot, "ann", price)
            post(f"/auctions/{lot}/close")
            marks.append({"auctions": [lot], "paid": True})
            self.assert_answer(post("/settlement", marks[-1], **{"Idempotency-Key": str(price)}),
                               200)

        upgrade(gavel.one)
        gavel.wait_ready()
        self.assert_answer(post("/settlement", marks[0], **{"Idempotency-Key": "20"}), 200,
                           {"changed": 1})
        self.assert_answer(post("/settlement", marks[0]), 400)
        self.assertEqual(invoice()["balance"], 0)
        self.assert_answer(post(f"/sales/{sale}/payments/{invoice()['payments'][1]['id']}/undo"),
                           200)
        self.assertEqual(invoice()["balance"], 30)
        self.assert_answer(post("/settlement", marks[0] | {"paid": False}), 200)
        self.assertEqual(invoice()["balance"], 50)

    def test_a_superseded_cluster_continues_only_after_the_upgrade(self):
        cluster, leader, old, post = self.cluster_with_an_old_follower()
        lot = post("/auctions", name="Vase", starting_bid=1, duration_seconds=3600)["auction"]
        token = {"Gavel-Cluster-Token": leader.process.environment["CLUSTER_TOKEN"]}
        self.assert_answer(leader.call("PUT", "/settings/superseded", {"value": "1"}, token), 200)
        confirmation = ("/restore/confirm", {"extend_seconds": 600})
        refusal = post_as_house(leader, *confirmation)
        self.assert_answer(refusal, 503)
        self.assertEqual(refusal.json["code"], "not_upgraded")
        cluster.wait_equal_books()

        upgrade(old.process)
        wait_for(lambda: post_as_house(leader, *confirmation).status == 200, 30, "it continues")
        after = post(f"/auctions/{lot['id']}/bid", bidder="ann", amount=5)["auction"]
        self.assertAlmostEqual(after["closing_time"], lot["closing_time"] + 600, delta=1)
        cluster.wait_equal_books()

    def test_a_member_that_was_added_by_its_id_returns_without_raft_join(self):
        cluster = self.unstarted_cluster(1)
        cluster.nodes[1].process.executable = self.previous
        [first] = cluster.start().nodes.values()
        added = cluster.new_node(6, first)
        added.process.executable = self.previous
        added.process.environment |= {"JOIN": "", "RAFT_JOIN": "1", "RAFT_NODE_ID": "6",
                                      "RAFT_PEERS": f"{cluster.peers},6={added.url}"}
        added.start()
        wait_for(lambda: first.call("POST", "/raft/members", {"id": 6, "url": added.url}).status
                 == 200, 30, "the node is added")
        wait_for(lambda: added.ask("/readyz"), 30, "the node is ready")
        del added.process.environment["RAFT_JOIN"]
        for node in (added, first):
            upgrade(node.process)
            wait_for(lambda: node.ask("/readyz"), 30, f"node {node.id} is ready")
        wait_for(lambda: self.create_at(added, "Vase", {}).status == 201, 30, "it passes writes on")
        cluster.wait_equal_books()


class FiveServices(FiveServicesTest):
    def upgrade_in(self, order):
        self.start_services(previous_executable())
        sold = [self.check_dashboard_and_benchmark()]
        for process in order(self.processes.values()):
            upgrade(process)
            self.wait_ready()
            sold.append(self.check_dashboard_and_benchmark())
        for lot in sold:
            self.assertEqual(self.history_of(lot), ["created", "bid", "closed"])

    def test_they_need_no_new_setting_if_the_auction_service_is_upgraded_first(self):
        self.upgrade_in(list)

    def test_they_need_no_new_setting_if_the_frontend_is_upgraded_first(self):
        self.upgrade_in(reversed)


if __name__ == "__main__":
    main()
