#!/usr/bin/env python3
"""Machines return after the cluster, their addresses, their disks or their clocks have changed.
The steps are those of docs/cluster.md."""

from __future__ import annotations

from harness.gavel_process import CLUSTER, Platform, free_port
from harness.http_client import HOST
from harness.machines import MachinesTest, ask_node, leader_of, wait_voters
from harness.program import main
from harness.waiting import wait_for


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

    def test_machines_with_their_disks_at_new_addresses_elect_a_leader(self):
        machines = self.machines(3)
        self.lot(machines[0], "Lamp")
        for _ in range(2):
            for machine in machines:
                machine.kill()
                machine.ports["auction_service"] = free_port()
                machine.one.environment |= {
                    "AUCTION_SERVICE_PORT": str(machine.ports["auction_service"]),
                    "ADVERTISE_URL": url_of(machine)}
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


if __name__ == "__main__":
    main()
