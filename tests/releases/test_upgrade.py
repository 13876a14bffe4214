#!/usr/bin/env python3
"""Processes of an earlier release and of this one run together while clients bid."""

from __future__ import annotations

import json
import re
import shutil
import subprocess

import recording  # noqa: F401 (it puts the harness on the path)
from previous_release import previous_executable

from harness.accounts import people, sign_in
from harness.five_services import FiveServicesTest
from harness.gavel_process import CLUSTER, EXECUTABLE, OPERATOR, Platform, clean_environment
from harness.images import image_file
from harness.invoices import InvoicesTest, invoice_path
from harness.ledger import Ledger
from harness.machines import MachinesTest, ask_node, leader_of, wait_voters
from harness.postgres import PostgresServer
from harness.program import main
from harness.raft_test import RaftTest
from harness.setup import change_settings, read_setup, setup_session
from harness.waiting import wait_for

NEEDED_FIELDS = {"auction": {"starting_bid": 1}, "sale": {"currency": "EUR"}}
REFUND_RECORDED = 18  # the number of this Notice::Kind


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


def lead(machines: list[Platform], wanted: Platform) -> None:
    def leads() -> bool:
        leader = leader_of(machines)
        if leader is not wanted:
            target = ask_node(wanted, "GET", "/raft/status").json["node_id"]
            leader.call("POST", "/raft/transfer_leadership", {"target": target}, CLUSTER,
                        service="auction_service")
        return leader is wanted

    wait_for(leads, 30, "the chosen machine leads")


class Upgrade:
    """A subclass names the `release`, and the `new_fields` that it does not know. They belong to
    the `resource`, which is an auction or a sale."""

    needs_log_file = True
    resource = "auction"
    is_in_sale = False

    @classmethod
    def setUpClass(cls):
        cls.previous = previous_executable(cls.release)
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
        # Earlier releases restore a log only to a file.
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

        can_wait = "--wait" in run(restored, "restore", "--help")
        run(restored, "restore", "saved/before-upgrade-1", *["--wait"] * can_wait)
        self.assertEqual(restored.start().auctions(), before)
        if can_wait:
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
        lacks_tls = self.release in ("0.2", "0.3", "0.4")
        gavel = self.unstarted_platform(separate=True,
                                        environment={"CLUSTER_TLS": "prefer"} if lacks_tls else {})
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


class From02(Upgrade, RaftTest):
    release = "0.2"
    new_fields = {"donor": "The Lamp Society", "estimate_low": 40, "estimate_high": 60}


class From03(Upgrade, RaftTest):
    release = "0.3"
    new_fields = {"value": 40}
    is_in_sale = True


class From04(Upgrade, RaftTest):
    release = "0.4"
    resource = "sale"
    new_fields = {"description": "An evening for the new roof", "place": "Town hall"}


class From05(Upgrade, RaftTest):
    release = "0.5"
    resource = "sale"
    new_fields = {"delivery": True, "capacity": 120, "pay_at_door": True,
                  "seat_question": {"text": "Meal", "choices": ["Fish", "Beans"]}}

    def test_payments_go_on_beside_the_release_and_their_new_fields_wait_for_the_upgrade(self):
        cluster, leader, old, post = self.cluster_with_an_old_follower()

        def refund_messages(query="?last_kind=255"):
            queued = leader.call("GET", "/messages" + query).json["messages"]
            return [one for one in queued if one["kind"] == REFUND_RECORDED]

        sale = post("/sales", name="Gala", currency="EUR")["sale"]["id"]
        post(f"/sales/{sale}/items", name="Roof")
        post(f"/sales/{sale}/open")
        bill = f"/sales/{sale}/invoices/ann"
        post(f"/sales/{sale}/items/1/orders", bidder="ann", amount=90)
        post(bill + "/lines", kind="donation", amount=10)
        post(bill + "/payments", amount=100, method="cash")
        post(bill + "/payments", amount=-20, method="cash", line=1)
        round_up = {"amount": 5, "donation": 5, "method": "cash"}
        self.assert_answer(post_as_house(leader, bill + "/payments", round_up), 503)
        post("/cards/confirm_restore")
        assignment = ("/cards/found/pi_1/assign", {"sale_id": sale, "bidder": "ann"})
        self.assert_answer(post_as_house(leader, *assignment), 503)
        self.assert_answer(post_as_house(leader, "/restore/confirm", {}), 503)
        self.assert_answer(post_as_house(leader, f"/sales/{sale}/end_timed_lots", {}), 503)
        undo = {"amount": 20, "method": "cash", "undo": True}
        late_appeal = {"name": "Library", "available_after_close": True}
        self.assert_answer(post_as_house(leader, bill + "/payments", undo), 503)
        self.assert_answer(post_as_house(leader, f"/sales/{sale}/items", late_appeal), 503)
        self.assertEqual(refund_messages(), [])
        cluster.wait_equal_books()

        upgrade(old.process)
        wait_for(lambda: post_as_house(leader, bill + "/payments", round_up).status < 300, 30,
                 "all nodes know the new field")
        self.assertIs(post("/restore/confirm")["waiting"], False)
        self.assertEqual(post(f"/sales/{sale}/end_timed_lots")["sale"]["state"], "OPEN")
        self.assert_answer(post_as_house(leader, *assignment), 404)
        self.assertIs(post(bill + "/payments", **undo)["invoice"]["payments"][1]["undone"], True)
        post(f"/sales/{sale}/items", **late_appeal)
        post(bill + "/payments", amount=-5, method="cash")
        self.assertEqual(len(refund_messages()), 1)
        self.assertEqual(refund_messages(query=""), [], "a notifier of 0.5 cannot read this kind")
        cluster.wait_equal_books()


class From06(Upgrade, RaftTest):
    release = "0.6"
    resource = "sale"
    new_fields = {"ends_at": 1_940_695_200}

    def test_bills_go_on_beside_the_release_and_acts_wait_for_the_upgrade(self):
        cluster, leader, old, post = self.cluster_with_an_old_follower()

        def is_lot_paid():
            [winner] = leader.call("GET", "/settlement", None, {
                "Gavel-Cluster-Token": leader.process.environment["CLUSTER_TOKEN"],
                "Gavel-Caller": "house"}).json["winners"]
            return "paid_at" in winner["lots"][0].get("settlement", {})

        sale = post("/sales", name="Gala", currency="EUR")["sale"]["id"]
        post(f"/sales/{sale}/open")
        lot = post("/auctions", sale_id=sale, name="Vase", starting_bid=1)["auction"]["id"]
        post(f"/auctions/{lot}/bid", bidder="ann", amount=500)
        post(f"/auctions/{lot}/close")
        bill = f"/sales/{sale}/invoices/ann"
        paid = post(bill + "/payments", amount=510, donation=10, method="cash")
        post(bill + "/lines", kind="donation", amount=20)
        self.assertEqual(("has_acts" in paid, is_lot_paid()), (False, False))
        undo = f"/sales/{sale}/payments/{paid['invoice']['payments'][0]['id']}/undo"
        book = {"name": "Book", "price": 15, "tax_percent": 19, "price_includes_tax": True}
        hand_over = {"amount": 1, "method": "cash", "collected": [lot]}
        for path, body in ((undo, {}), (f"/sales/{sale}/items", book),
                           (bill + "/payments", hand_over)):
            self.assert_answer(post_as_house(leader, path, body), 503)
        cluster.wait_equal_books()

        upgrade(old.process)
        wait_for(lambda: post_as_house(leader, f"/sales/{sale}/items", book).status < 300, 30,
                 "all nodes know the new field")
        self.assertTrue(is_lot_paid())
        self.assertEqual(post(undo)["invoice"]["balance"], 530)
        cluster.wait_equal_books()


class From07(Upgrade, RaftTest):
    release = "0.7"
    new_fields = {}
    tested_format = 36  # by `new_fields`, or by a test of a new effect

    def test_this_class_tests_the_newest_format(self):
        self.assertEqual(format_of(EXECUTABLE), self.tested_format)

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

    def test_a_superseded_cluster_continues_only_after_the_upgrade(self):
        cluster, leader, old, post = self.cluster_with_an_old_follower()
        lot = post("/auctions", name="Vase", starting_bid=1, duration_seconds=3600)["auction"]
        token = {"Gavel-Cluster-Token": leader.process.environment["CLUSTER_TOKEN"]}
        self.assert_answer(leader.call("PUT", "/settings/superseded", {"value": "1"}, token), 200)
        confirmation = ("/restore/confirm", {"extend_seconds": 600})
        self.assert_answer(post_as_house(leader, *confirmation), 503)
        cluster.wait_equal_books()

        upgrade(old.process)
        wait_for(lambda: post_as_house(leader, *confirmation).status == 200, 30, "it continues")
        after = post(f"/auctions/{lot['id']}/bid", bidder="ann", amount=5)["auction"]
        self.assertAlmostEqual(after["closing_time"], lot["closing_time"] + 600, delta=1)
        cluster.wait_equal_books()


class SetupOfMachines(MachinesTest):
    def unstarted_machine(self, settings=None):
        machine = super().unstarted_machine({**(settings or {}), "ACCESS": "", "MAIL_URL": "",
                                             "PUBLIC_URL": ""})
        machine.one.executable = previous_executable("0.5")
        return machine

    def test_the_settings_of_the_first_machine_move_once_all_are_upgraded_and_outlive_it(self):
        first = self.machine()
        owner = setup_session(first)
        change_settings(first, owner, ACCESS="accounts", MAIL_URL=self.server.url)
        machines = [first, self.join(first), self.join(first)]
        wait_voters(machines)
        file = first.data_dir / "setup.json"
        for machine in machines[:2]:
            upgrade(machine.one)
            machine.wait_ready()
            setup = wait_for(lambda: read_setup(first, owner), 30, "the setup")
            self.assertEqual((setup["read_only"], setup["refusal"]), ("several_processes", None))
        self.assertIn("MAIL_URL", file.read_text())
        self.guest(first, "ann@example.org")

        def links_of_a_repeated_request(*gateways):
            headers = {**OPERATOR, "Idempotency-Key": "k"}
            return len({one.call("POST", "/api/links", {}, headers).json["id"] for one in gateways})

        self.assertEqual(links_of_a_repeated_request(first, first), 2, "0.5 cannot store the notes")

        last = machines[2]
        upgrade(last.one)
        wait_for(lambda: "MAIL_URL" not in file.read_text() and
                 not (first.data_dir / "setup-sessions").exists(), 30, "the files have moved")
        wait_for(lambda: all("starting again" in one.one.log() for one in machines), 30,
                 "the others have taken ACCESS")
        first.kill()
        wait_for(lambda: read_setup(last, owner).get("mail"), 30, "the others serve")
        self.assertIsNone(read_setup(last, owner)["refusal"])
        self.assertEqual(last.call("GET", "/api/me").json["access"], "accounts")
        self.guest(last, "bob@example.org")
        self.assertEqual(links_of_a_repeated_request(*machines[1:]), 1)


class GiversOf05(InvoicesTest, MachinesTest):
    def test_the_receipt_of_an_older_account_without_a_name_waits(self) -> None:
        self.gavel = self.unstarted_machine()
        self.gavel.one.executable = previous_executable("0.5")
        self.gavel.start()
        guest = self.guest(self.gavel, "ann@example.org")
        upgrade(self.gavel.one)
        self.gavel.wait_ready()
        bill = invoice_path(self.sale(), guest)

        def gift_waits() -> bool:
            self.ask("POST", bill + "/lines", {"kind": "donation", "amount": 5})
            return "waiting_gift" in self.pay(bill, 5)

        wait_for(gift_waits, 30, "the book knows that the account has no name")
        self.ask("PATCH", f"/accounts/{guest.number}", {"name": "Ann"})
        self.assert_has(self.invoice(bill)["gift_receipts"][-1], name="Ann", gift=5)


class FiveServicesOf04(FiveServicesTest):
    def upgrade_in(self, order):
        self.allow_fault("no link for an operator", "the gateway of 0.4 logs this as an error")
        self.start_services(previous_executable("0.4"))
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


class EmailsOf05(InvoicesTest, MachinesTest):
    def test_a_correction_waits_for_the_upgrade_and_spares_an_older_address(self) -> None:
        self.gavel = older = self.unstarted_machine()
        older.one.executable = previous_executable("0.5")
        older.start()
        ann, bob = people(older, 2)
        self.ask("PUT", f"/accounts/{ann.number}/email", {"email": "ann@example.org"}, 204)
        self.gavel = self.join(older)
        machines = [older, self.gavel, self.join(older)]
        wait_voters(machines)
        path, right = f"/accounts/{bob.number}/email", {"email": "bob@example.org"}
        self.ask("PUT", path, {"email": "bop@example.org"}, 204)
        for leader in (older, self.gavel):
            lead(machines, leader)
            self.ask("PUT", path, right, 503)
            wait_for(lambda: self.gavel.call("GET", "/api/me", headers=bob.headers).json.get(
                "account", {}).get("email") == "bop@example.org", 30, "nothing has changed")

        upgrade(older.one)
        older.wait_ready()
        wait_for(lambda: older.call("PUT", "/api" + path, right, OPERATOR).status == 204, 30,
                 "the address is corrected")
        self.assertIsNone(self.me(self.gavel, bob))
        self.ask("PUT", f"/accounts/{ann.number}/email", {"email": "anne@example.org"}, 409)


class TicketsOf05(InvoicesTest, MachinesTest):
    def test_old_tickets_go_on_and_seats_wait_for_the_upgrade(self) -> None:
        self.gavel = older = self.unstarted_machine()
        older.one.executable = previous_executable("0.5")
        older.start()
        ann = self.guest(older, "ann@example.org", "Ann")
        sale = "/sales/" + self.sale()
        ticket = {"name": "Dinner", "price": 10, "admits": True}
        for _ in range(2):
            self.ask("POST", sale + "/items", ticket, 201)
        self.ask("POST", sale + "/items/1/orders", {"quantity": 4}, 201, ann.headers)
        self.gavel = self.join(older)
        machines = [older, self.gavel, self.join(older)]
        wait_voters(machines)
        lead(machines, self.gavel)

        lines = f"/invoices/{ann.number}/lines"
        one_back = {"kind": "discount", "line": 1, "quantity": 1}
        self.ask("POST", sale + lines, one_back)
        self.ask("POST", sale + "/purchases", {"lines": [{"item_id": "2"}]}, 201, ann.headers)
        new_writes = [
            ("PATCH", "", {"tickets_approve": True, "guest_limit": 100}, 200),
            ("POST", "/items", {**ticket, "seats": 8}, 201),
            ("POST", "/items", {**ticket, "price": 0}, 201),
            ("POST", "/purchases",
             {"bidder": ann.name, "lines": [{"item_id": "1"}, {"item_id": "2"}]}, 201),
            ("POST", "/tickets/release", {"kinds": ["held"]}, 200),
            ("PATCH", "/seats", {"seats": [{"id": "1-3", "name": "Priya"}]}, 200),
            ("POST", lines, {**one_back, "seats": ["1-2"]}, 200),
            ("POST", "/arrivals", {"account": ann.number}, 200),
            ("POST", "/announcements", {"to": "guests", "subject": "Late", "text": "At 8."}, 200)]
        for method, path, body, _ in new_writes:
            self.assertIn("are upgraded", self.ask(method, sale + path, body, 503)["error"])
        self.assertEqual(self.ask("GET", sale + "/door?q=priya")["parties"], [])

        upgrade(older.one)
        older.wait_ready()
        self.gavel = older
        new_field = ("PATCH", "/api" + sale, {"capacity": 9}, OPERATOR)
        wait_for(lambda: older.call(*new_field).status == 200, 30, "all nodes know seats")
        for method, path, body, status in new_writes:
            self.ask(method, sale + path, body, status)
        [party] = self.ask("GET", sale + "/door?q=priya")["parties"]
        self.assertEqual([seat["id"] for seat in party["seats"] if seat["arrived"]],
                         ["1-1", "1-3", "2-1", "3-1", "4-1"])
        wait_for(lambda: len({str(ask_node(one, "GET", "/book").json) for one in machines}) == 1,
                 30, "the books are equal")


class PeopleOfMachines(MachinesTest):
    def unstarted_machine(self, settings=None):
        machine = super().unstarted_machine(settings)
        machine.one.executable = previous_executable("0.2")
        if "JOIN" in machine.environment:  # in 0.2 only the first machine has this service
            machine.awaited.remove("accounts_service")
        return machine

    def test_people_outlive_the_first_machine_if_it_is_upgraded_first(self):
        self.upgrade_machines((0, 1, 2))

    def test_people_outlive_the_first_machine_if_it_is_upgraded_last(self):
        self.upgrade_machines((2, 1, 0))

    def test_a_win_is_mailed_after_each_step_although_the_old_release_leads(self):
        first = self.machine()
        machines = [first, self.join(first), self.join(first)]
        wait_voters(machines)
        guests = self.guests(first, 3)
        for machine, (address, winner) in zip(machines, guests.items()):
            self.upgrade_machine(machine)
            leader = machines[-1]  # has 0.2 until the last step
            lead(machines, leader)
            lot = self.lot(leader, "Vase", winner)
            bid_index = leader.log_index()
            self.act(leader, lot, "close")
            self.assertEqual(self.server.mail_to(address, 2)["Subject"], "Won: Vase")
            wait_for(lambda: self.mailed_index(first) > bid_index, 10, "the log has the progress")

    def mailed_index(self, machine):
        [outbox] = [json.loads(setting["value"])
                    for setting in ask_node(machine, "GET", "/settings").json["settings"]
                    if setting["name"] == "outbox-mail"]
        return outbox.get("done_index", 0)

    def upgrade_machine(self, machine):
        machine.stop()
        machine.one.executable = EXECUTABLE
        machine.start()

    def upgrade_machines(self, order):
        first = self.machine()
        machines = [first, self.join(first), self.join(first)]
        wait_voters(machines)
        guests = {}

        def sign_up_at_each():
            for machine in machines:
                name = f"guest{len(guests)}"
                guests[name] = self.guest(machine, f"{name}@example.org", name)

        def check_guests_at(machine):
            for name, person in guests.items():
                me = self.me(machine, person)
                self.assertEqual((me["name"], me["email"]), (name, f"{name}@example.org"))

        sign_up_at_each()
        unused_link = self.mailed_link(first, "guest0@example.org")
        for place in order:
            self.upgrade_machine(machines[place])
            leader_of(machines)
            sign_up_at_each()
            for machine in machines:
                check_guests_at(machine)
        wait_for(lambda: "are on all nodes now" in first.one.log(), 30, "the people have moved")
        self.assertEqual(sign_in(first, unused_link).number, guests["guest0"].number)
        first.kill()
        leader = leader_of(machines[1:])
        check_guests_at(leader)
        self.assertEqual(self.guest(leader, "guest1@example.org").number, guests["guest1"].number)
        self.act(leader, self.lot(leader, "Vase", guests["guest2"]), "close")
        self.assertEqual(self.server.mail_to("guest2@example.org", 2)["Subject"], "Won: Vase")


if __name__ == "__main__":
    main()
