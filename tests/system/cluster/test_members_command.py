#!/usr/bin/env python3
"""`gavel members` lists and changes the members of a cluster."""

from __future__ import annotations

from harness.command import Ended, run_gavel
from harness.gavel_process import CLUSTER_TOKEN, free_port
from harness.http_client import HOST
from harness.program import main
from harness.raft_test import RaftTest
from harness.waiting import wait_for


def members(*arguments: str, **settings: str) -> Ended:
    return run_gavel("members", *arguments,
                     environment={"CLUSTER_TOKEN": CLUSTER_TOKEN, **settings})


def roles_in(ended: Ended) -> list[list[str]]:
    """The id, the role and the URL of each member."""
    return [line.split()[:3] for line in ended.stdout.splitlines()]


class MembersCommand(RaftTest):
    def test_it_chooses_the_leader_and_removes_a_node(self):
        cluster = self.cluster(3)
        first, second, third = cluster.nodes.values()
        chosen = cluster.others(cluster.wait_leader())[0]
        listed = [[str(node.id), "leader" if node is chosen else "voter", node.url]
                  for node in (first, second, third)]
        self.assertEqual(roles_in(members(first.url, "--lead", str(chosen.id))), listed)
        # Without a URL it calls the first node of the settings that runs.
        urls = f"http://{HOST}:{free_port()},{chosen.url}"
        self.assertEqual(roles_in(members(SERVICE="gateway", AUCTION_SERVICE_URL=urls)), listed)

        fourth = cluster.new_node(4, first)
        fourth.start()
        wait_for(lambda: fourth.ask("/readyz"), 20, "the fourth node is ready")
        self.assertIn(["4", "learner", fourth.url], roles_in(members(second.url)))
        self.assertEqual(roles_in(members(fourth.url, "--remove", "4")), listed)
        self.assertEqual(fourth.process.wait(20), 0)

    def test_each_member_reports_its_own_state_also_without_a_majority(self):
        cluster = self.cluster(3)
        kept, *lost = cluster.others(cluster.wait_leader()) + [cluster.wait_leader()]
        index = cluster.wait_equal_books()["index"]
        state = f"reachable term={kept.status()['term']} commit={index} last={index}"

        def states() -> dict[int, str]:
            lines = [line.split(maxsplit=3) for line in members(kept.url).stdout.splitlines()]
            return {int(line[0]): line[3] for line in lines}

        self.assertEqual(states(), dict.fromkeys(cluster.nodes, state))
        lost[0].pause()
        lost[1].kill()
        self.assertEqual(states(), {kept.id: state} | {node.id: "unreachable" for node in lost})

    def test_mistakes_are_explained(self):
        url = self.cluster(1).urls[0]
        for arguments, status, advice in (
                ([url, "--remove", "7"], 1, "404: no such member"),
                ([url, "--remove", "0"], 1, "a number from 1 on"),
                ([url, "--lead", "two"], 1, "a number from 1 on"),
                ([url, "--add", f"4={url}"], 2, "--add"),
                ([url, "--remove", "1", "--lead", "1"], 2, "excludes"),
                (["first"], 1, "http://"),
                ([f"http://{HOST}:{free_port()}"], 1, "no node at")):
            with self.subTest(arguments):
                ended = members(*arguments)
                self.assertEqual((ended.status, ended.stdout), (status, ""))
                self.assertIn(advice, ended.stderr)


if __name__ == "__main__":
    main()
