#!/usr/bin/env python3
"""Machines return after the cluster, their addresses, their disks or their clocks have changed.
The steps are those of docs/operators/cluster.md."""

from __future__ import annotations

import runpy
import time

from harness.command import run_gavel
from harness.gavel_process import CLUSTER, CLUSTER_TOKEN, OPERATOR, ROOT, Platform, free_port
from harness.http_client import HOST
from harness.machines import MachinesTest, ask_node, leader_of, wait_voters
from harness.postgres import PostgresServer
from harness.program import extended, main
from harness.waiting import wait_for

CLOCK = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))


def url_of(machine: Platform) -> str:
    return f"http://{HOST}:{machine.ports['auction_service']}"


def start_together(*machines: Platform) -> None:
    for machine in machines:
        machine.one.start()
    for machine in machines:
        machine.wait_ready()


def wait_logged(machine: Platform, text: str) -> None:
    wait_for(lambda: text in machine.one.log(), 30, f"the log has: {text}")


class Members(MachinesTest):
    @extended
    def test_a_voter_follows_a_leader_that_joined_while_it_was_down(self):
        # The leader's call back must come before its next heartbeat.
        slow = {"RAFT_HEARTBEAT_MS": "1000", "RAFT_ELECTION_TIMEOUT_MS": "2000-3000"}
        first = self.machine(slow)
        slow["JOIN"] = url_of(first)
        second, third = self.machine(slow), self.machine(slow)
        wait_voters([first, second, third])
        third.stop()
        machines = [first, second, self.machine(slow), self.machine(slow)]
        wait_for(lambda: first.call("POST", "/raft/transfer_leadership", {"target": 5}, CLUSTER,
                                    "auction_service").status == 200, 30, "node 5 leads")
        for _ in range(2):
            third.restart()
            self.lot(third, "Lamp")
        wait_voters([*machines, third])
        self.assertNotIn("BIND_ADDRESS", third.one.log())

    def test_a_member_goes_on_when_it_cannot_be_called_back(self):
        third = self.machines(3)[2]
        third.one.environment["ADVERTISE_URL"] = f"http://{HOST}:{free_port()}"
        third.restart()
        wait_logged(third, "cannot be called back")
        self.lot(third, "Lamp")
        self.assertEqual(ask_node(third, "GET", "/raft/members").json["members"][2]["url"],
                         url_of(third))

    @extended
    def test_machines_with_their_disks_at_new_addresses_elect_a_leader(self):
        machines = self.machines(3)
        self.lot(machines[0], "Lamp")
        for _ in range(2):
            for machine in machines:
                machine.kill()
                machine.ports["auction_service"] = free_port()
                machine.one.environment |= {
                    "AUCTION_SERVICE_PORT": str(machine.ports["auction_service"]),
                    "AUCTION_SERVICE_URL": url_of(machine), "ADVERTISE_URL": url_of(machine)}
            for machine in machines[1:]:
                machine.one.environment["JOIN"] = url_of(machines[0])
            start_together(*machines)
            wait_for(lambda: all(self.urls_at(one) == list(map(url_of, machines))
                                 for one in machines), 30, "the log has the new addresses")
        machines[0].kill()
        self.lot(leader_of(machines[1:]), "Chair")
        wait_for(lambda: len(machines[2].auctions()) == 2, 10, "both lots are there")

    @staticmethod
    def urls_at(machine: Platform) -> list[str]:
        return [one["url"] for one in ask_node(machine, "GET", "/raft/members").json["members"]]


class FirstMachine(MachinesTest):
    ADVICE = "a running cluster has a member at its address"

    def start_empty(self, machine: Platform, folder: str, **settings: str) -> None:
        machine.kill()
        machine.one.environment |= {"DATA_DIR": str(self.folder / folder), **settings}
        machine.one.start()

    def assert_out_of_service(self, machine: Platform, times: int = 1) -> None:
        wait_for(lambda: machine.one.log().count(self.ADVICE) >= times, 30, "it logs the advice")
        wait_for(lambda: machine.call("GET", "/readyz").status == 503, 10, "it is not ready")
        self.assertIn(self.ADVICE, ask_node(machine, "GET", "/readyz").text)
        house = {**OPERATOR, "Gavel-Cluster-Token": machine.one.environment["CLUSTER_TOKEN"]}
        refused = machine.call("POST", "/api/auctions", {"name": "Vase", "starting_bid": 1}, house)
        self.assert_answer(refused, 503)
        self.assertIn(self.ADVICE, refused.text)

    @staticmethod
    def call_as_member(machine: Platform, secret: dict[str, str]) -> None:
        machine.call("POST", "/raft/hello", {}, {"Gavel-Cluster": "r1", **secret},
                     "auction_service")

    def test_on_an_empty_folder_it_serves_nobody_until_it_returns_with_join(self):
        self.allow_fault("has a new data folder", "the first machine has lost its own")
        first, second, third = self.machines(3)
        self.lot(first, "Lamp")
        new_secret = "the secret of a new folder"
        for times, (folder, secret) in enumerate(
                (("a", CLUSTER_TOKEN), ("b", new_secret), ("b", new_secret)), 1):
            self.start_empty(first, folder, CLUSTER_TOKEN=secret)
            self.assert_out_of_service(first, times)
        first.stop()
        leader_of([second, third])
        self.assert_answer(ask_node(second, "DELETE", "/raft/members/1"), 200)
        self.start_empty(first, "c", CLUSTER_TOKEN=CLUSTER_TOKEN, JOIN=url_of(second))
        first.wait_ready()
        wait_voters([first, second, third])
        self.assertEqual([lot["name"] for lot in first.auctions()], ["Lamp"])

    @extended
    def test_the_operator_can_begin_another_house(self):
        self.allow_fault("has a new data folder", "the first machine has lost its own")
        machine = self.machine()
        self.call_as_member(machine, {})
        self.assert_out_of_service(machine)
        machine.one.environment["NEW_HOUSE"] = "1"
        machine.restart()
        self.call_as_member(machine, CLUSTER)
        self.lot(machine, "Lamp")

    @extended
    def test_a_house_with_data_stops_only_for_the_secret_and_while_it_is_new(self):
        self.allow_fault("has a new data folder", "the first machine has lost its own")
        machine = self.machine()
        self.lot(machine, "Lamp")
        self.call_as_member(machine, {})
        self.lot(machine, "Chair")
        self.call_as_member(machine, CLUSTER)
        self.assert_out_of_service(machine)
        machine.restart()
        self.call_as_member(machine, CLUSTER)
        self.lot(machine, "Table")
        self.assertEqual(len(machine.auctions()), 3)


class Clocks(MachinesTest):
    def after_power_cut(self, *ahead_s: int) -> tuple[list[Platform], str]:
        """A lot has 50 minutes left. Two of three machines return; the first leads."""
        machines = self.machines(3)
        self.ann = self.guest(machines[0], "ann@example.org", "Ann")
        lot = self.lot(machines[0], "Lamp", duration_seconds=3000)
        leader = leader_of(machines)
        machines.sort(key=lambda machine: machine is not leader)
        for machine, seconds in reversed(list(zip(machines, ahead_s))):
            machine.kill()
            machine.one.environment |= CLOCK["clock_at"](time.time() + seconds)
        for machine in machines[1:]:
            machine.one.environment["RAFT_ELECTION_TIMEOUT_MS"] = "50000-60000"
        start_together(*machines[:2])
        return machines, lot

    @extended
    def test_an_owner_of_a_log_in_postgresql_whose_clock_is_ahead_ends_no_lot(self):
        if not PostgresServer.is_installed():
            self.skipTest("the package postgresql is not installed")
        server = PostgresServer()
        self.addCleanup(server.remove)
        settings = {"AUCTION_LOG": server.start().new_database()}
        owner, other = self.machine(settings), self.machine(settings)
        self.ann = self.guest(owner, "ann@example.org", "Ann")
        lot = self.lot(owner, "Lamp", duration_seconds=3000)
        other.kill()
        owner.kill()
        other.one.start()
        wait_for(lambda: other.one.log().count(" uses log ") == 2, 20, "it has opened the log")
        owner.one.environment |= CLOCK["clock_at"](time.time() + 3600)
        self.assert_waits(owner.start(), lot)
        self.extend(owner)
        self.act(owner, lot, "bid", self.ann, amount=60)

    def assert_waits(self, machine: Platform, lot: str) -> None:
        refused = machine.call("POST", f"/api/auctions/{lot}/bid", {"amount": 60}, self.ann.headers)
        self.assert_answer(refused, 409)
        self.assertIn("on hold until an operator intervenes", refused.text)
        self.assertEqual(machine.auctions()[0]["status"], "OPEN")

    def extend(self, machine: Platform) -> None:
        ended = run_gavel("extend", "10m", environment=machine.environment)
        self.assertEqual(ended.stdout, "1 auctions end 600 s later\n", ended)

    def test_with_a_clock_ahead_lots_wait_until_a_third_clock_decides(self):
        machines, lot = self.after_power_cut(3600, 0, 0)
        self.assert_waits(machines[0], lot)
        self.lot(machines[0], "open by both clocks", self.ann, duration_seconds=7200)
        machines[2].start()
        wait_logged(machines[0], "the clocks decide")
        self.act(machines[0], lot, "bid", self.ann, amount=60)

    @extended
    def test_with_a_clock_behind_lots_wait_for_the_operator_also_under_the_next_leader(self):
        machines, lot = self.after_power_cut(-86_400, 3600, 3600)
        self.assert_waits(machines[0], lot)
        wait_for(lambda: machines[1].call("POST", "/clock", {"log_time_is_guess": True}, CLUSTER,
                                          "auction_service").json["disputed_us"], 10,
                 "the follower has the leader's time")
        self.assert_answer(machines[0].call("POST", "/raft/transfer_leadership", {}, CLUSTER,
                                            "auction_service"), 200)
        wait_logged(machines[1], "the clocks disagree and nothing decides")
        self.assert_waits(machines[1], lot)
        self.extend(machines[0])
        self.act(machines[0], lot, "bid", self.ann, amount=60)

    @extended
    def test_lots_get_their_time_back_when_the_later_clock_was_right(self):
        machines, lot = self.after_power_cut(3600, 0, 3600)
        self.assert_waits(machines[0], lot)
        machines[2].start()
        wait_logged(machines[0], "1 lots got more time")
        self.act(machines[0], lot, "bid", self.ann, amount=70)


if __name__ == "__main__":
    main()
