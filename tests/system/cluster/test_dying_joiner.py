#!/usr/bin/env python3
"""A machine dies while another one joins, and the other two continue."""

from __future__ import annotations

import shutil

from harness.command import run_gavel
from harness.gavel_process import Platform
from harness.http_client import HOST
from harness.machines import ask_node, wait_voters
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for

# The leader takes long to notice that a machine is silent.
PATIENT = {"RAFT_HEARTBEAT_MS": "300", "RAFT_ELECTION_TIMEOUT_MS": "60000-62000"}


class DyingJoiner(SystemTest):
    needs_log_file = True

    def setUp(self) -> None:
        self.first = self.platform(environment=PATIENT)
        self.lot = self.first.create()["id"]
        self.price = 100
        self.second = self.join()
        self.bid(self.first)
        self.second.kill()
        self.third = self.join()

    def join(self) -> Platform:
        url = f"http://{HOST}:{self.first.ports['auction_service']}"
        return self.platform(environment={**PATIENT, "JOIN": url})

    def bid(self, machine: Platform) -> None:
        self.price += 10
        self.assert_answer(machine.bid(self.lot, f"bidder{self.price}", self.price), 200)

    def roles(self) -> list[str]:
        return [one["role"] for one in ask_node(self.first, "GET", "/raft/members").json["members"]]

    def test_bidding_continues_and_the_dead_machine_gets_no_vote(self):
        for machine in (self.first, self.third) * 10:
            self.bid(machine)
        self.join()
        wait_for(lambda: self.roles().count("voter") == 3, 30, "three machines vote")
        self.assertEqual(self.roles(), ["voter", "learner", "voter", "voter"])
        self.bid(self.third)

    def test_the_dead_machine_can_be_removed_and_join_with_an_empty_folder(self):
        ended = run_gavel("members", "--remove", "2", seconds=30,
                          environment=self.first.environment)
        self.assertEqual(ended.status, 0, ended)
        self.first.restart()
        self.bid(self.first)
        second = self.join()
        wait_voters([self.first, second, self.third])
        self.bid(second)

    def test_a_machine_that_returns_with_an_empty_folder_replaces_its_learner(self):
        shutil.rmtree(self.second.data_dir)
        self.second.start()
        wait_for(lambda: self.roles() == ["voter"] * 3, 30, "exactly three machines vote")
        self.bid(self.second)

    def test_the_removal_of_a_dead_voter_does_not_stop_its_successor_at_the_same_address(self):
        wait_voters([self.first, self.second.start(), self.third])
        self.second.kill()
        shutil.rmtree(self.second.data_dir)
        self.allow_fault("not from its caller to this node", "two members have one address")
        self.second.start()
        ended = run_gavel("members", "--remove", "2", seconds=30,
                          environment=self.first.environment)
        self.assertEqual(ended.status, 0, ended)
        wait_voters([self.first, self.second, self.third])
        self.bid(self.second)
        self.assertNotIn("was removed from its cluster", self.second.one.log())


if __name__ == "__main__":
    main()
