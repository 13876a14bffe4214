#!/usr/bin/env python3
"""Processes of the previous release and of this one run together while clients bid."""

from __future__ import annotations

import re
import shutil
import subprocess

import recording  # noqa: F401 (it puts the harness on the path)
from previous_release import previous_executable

from harness.five_services import FiveServicesTest
from harness.gavel_process import EXECUTABLE, OPERATOR, clean_environment
from harness.images import image_file
from harness.ledger import Ledger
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

        run(restored, "restore", "saved/before-upgrade-1")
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


class From08(Upgrade, RaftTest):
    new_fields = {}
    tested_format = 37  # by `new_fields`, or by a test of a new effect

    def test_two_learners_become_voters_only_when_no_node_of_the_release_is_left(self):
        cluster = self.unstarted_cluster(3)
        for node in cluster.nodes.values():
            node.process.executable = self.previous
        old, *others = cluster.start().nodes.values()
        ledger = Ledger()
        load = self.load(cluster, ledger)
        for node in others:
            upgrade(node.process)
            wait_for(lambda: node.ask("/readyz"), 30, f"node {node.id} is ready")
        self.lead(cluster, others[0])
        for number in (4, 5):
            learner = cluster.new_node(number, others[0])
            learner.start()
            wait_for(lambda: learner.ask("/readyz"), 30, f"node {number} has caught up")
        # The old node would end if it met a joint membership in the log.
        load.wait_progress(500)
        self.assertEqual([cluster.roles()[number] for number in (4, 5)], ["learner"] * 2)
        self.assertTrue(old.alive)

        upgrade(old.process)
        cluster.wait_voters()
        load.wait_progress()
        self.check_cluster(cluster, ledger, load)

    def test_this_class_tests_the_newest_format(self):
        self.assertEqual(format_of(EXECUTABLE), self.tested_format)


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
