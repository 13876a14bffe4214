#!/usr/bin/env python3
"""Each kind of process stops in turn. Within ten seconds the verdict on health agrees with what a
create, a bid and a close then do."""

import shutil
import signal
from concurrent.futures import ThreadPoolExecutor

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, Platform
from harness.health import VERDICT_WITHIN_S, wait_verdict
from harness.http_client import url_of
from harness.machines import MachinesTest, ask_node, leader_of
from harness.program import main
from harness.raft_test import RaftTest
from harness.system_test import SystemTest
from harness.waiting import wait_for
from test_postgres import PostgresTest

STATES = ("ok", "degraded", "down")
ALL = ("create", "bid", "close")
# A write that cannot succeed is repeated for eight seconds, for which the test does not wait.
FAILS_AFTER_S = 1


class HealthTest(SystemTest):
    def watch(self, gavel: Platform) -> None:
        self.gavel = gavel
        self.amount = 100
        wait_verdict(gavel, "ok")
        self.lots = [gavel.create(duration_seconds=3_600)["id"] for _ in range(16)]

    def succeeds(self, act: str, timeout_s: float) -> bool:
        path, body = {
            "create": ("", {"name": "Lamp", "starting_bid": 1}),
            "bid": (f"/{self.lots[0]}/bid", {"bidder": "ann", "amount": self.amount}),
            "close": (f"/{self.lots[-1]}/close", {})}[act]
        try:
            answer = self.gavel.call("POST", "/api/auctions" + path, body, timeout_s=timeout_s)
        except OSError:
            return False
        self.assertIn(answer.status, (200, 201, 502, 503, 504), answer)
        return answer.status < 300

    def expect(self, *problems: str, failing: tuple[str, ...] = ()) -> None:
        state = "down" if failing else "degraded" if problems else "ok"
        wait_verdict(self.gavel, state, *problems)
        with ThreadPoolExecutor() as pool:
            done = list(pool.map(
                lambda act: self.succeeds(act, FAILS_AFTER_S if act in failing else 40), ALL))
        self.assertEqual(done, [act not in failing for act in ALL], problems)
        self.amount += 10
        self.lots.pop()

        def command_agrees() -> bool:
            ended = run_gavel("status", environment=self.gavel.environment)
            lines = {line.strip() for line in ended.stdout.splitlines()}
            return ended.status == STATES.index(state) and lines >= {state, *problems}

        wait_for(command_agrees, VERDICT_WITHIN_S, f"gavel status says {state}")
        self.wait_metric(state)

    def wait_metric(self, state: str) -> None:
        wait_for(lambda: f"\ngavel_health_state {STATES.index(state)}\n" in
                 self.gavel.call("GET", "/metrics", None, OPERATOR).text,
                 VERDICT_WITHIN_S, f"the metric says {state}")


class OneProcess(HealthTest):
    def test_it_is_ok_while_it_runs_with_a_log_on_disk_or_in_memory(self) -> None:
        for settings in ({}, {"AUCTION_LOG": "memory:"}):
            self.watch(self.platform(environment=settings))
            self.expect()
            self.gavel.kill()
            ended = run_gavel("status", environment=self.gavel.environment)
            self.assertEqual(ended.status, 2)
            self.assertIn("no gateway", ended.stderr)


class SeparateServices(HealthTest, RaftTest):
    def test_each_kind_of_process_stops_in_turn(self) -> None:
        cluster = self.cluster(3)
        gavel = self.platform(separate=True, coordinators=2, auctions=cluster.urls)
        self.watch(gavel)
        for name in ("history", "notifier", "accounts", "bidding"):
            process = gavel.processes[f"{name}_service"]
            process.kill()
            self.expect(f"service_lost: {name} service")
            process.start()

        first, second = ("coordinator_lost: " + url_of(port).removeprefix("http://")
                         for port in gavel.coordinators.values())
        gavel.processes["coordinator_1"].kill()
        self.expect(first)
        gavel.processes["coordinator_2"].signal(signal.SIGSTOP)  # it still accepts connections
        self.wait_metric("down")  # although nobody asks for the verdict
        gavel.processes["coordinator_2"].kill()
        self.expect("no_coordinator", first, second, failing=("create", "close"))
        gavel.start()

        leader = cluster.wait_leader()
        leader.kill()
        self.expect(f"node_lost: {leader.id}")
        self.assertIn("an election begins early", cluster.wait_leader().process.log())
        [follower] = cluster.others(leader, cluster.wait_leader())
        follower.kill()
        self.expect("no_majority", f"node_lost: {leader.id}", f"node_lost: {follower.id}",
                    failing=ALL)
        leader.start()
        follower.start()
        self.expect()

        gavel.processes["frontend"].kill()  # the API does not need it
        self.expect()
        gavel.processes["gateway"].kill()
        self.assertEqual(run_gavel("status", environment=gavel.environment).status, 2)


def lose(machine: Platform) -> str:
    """Kills the machine, and returns the problem that this causes."""
    node = ask_node(machine, "GET", "/raft/status").json["node_id"]
    machine.kill()
    return f"node_lost: {node}"


class RaftMachines(HealthTest, MachinesTest):
    def unstarted_machine(self, settings=None) -> Platform:
        return super().unstarted_machine({**(settings or {}), "ACCESS": "open"})

    def test_two_of_three_machines_stop(self) -> None:
        first, second, third = self.machines(3)
        self.watch(third)
        lost = lose(first)
        self.expect(lost)
        self.allow_fault("NEW_HOUSE", "an empty house takes the address of the lost machine")
        shutil.rmtree(first.data_dir)
        first.one.start()
        wait_for(lambda: "NEW_HOUSE" in first.one.log(), 20, "the others call the empty house")
        self.expect(lost)
        self.expect("no_majority", lost, lose(second), failing=ALL)


class PostgresMachines(HealthTest, PostgresTest):
    def test_the_database_and_then_the_owner_stop(self) -> None:
        first = self.platform()
        machines = [first, self.platform(environment={"AUCTION_LOG": first.log_url})]
        self.watch(machines[1])
        self.postgres.kill()
        self.expect("no_database", failing=ALL)
        wait_verdict(first, "down", "no_database")
        self.postgres.start()
        self.expect()
        owner = leader_of(machines)
        [self.gavel] = [machine for machine in machines if machine is not owner]
        lost = lose(owner)
        self.expect(lost)

        self.postgres.query("UPDATE gavel.members SET seen_at = seen_at - interval '2 minutes' "
                            f"WHERE id = {lost.split()[-1]}", first.log_url)
        wait_for(lambda: not self.gavel.call("GET", "/api/cluster").json["nodes"], 10,
                 "the machine is no node any more")
        self.expect(lost)
        removed = run_gavel("members", "--remove", lost.split()[-1],
                            environment=self.gavel.environment)
        self.assertEqual(removed.status, 0, removed)
        self.expect()
        owner.start()
        owner.stop()  # as a standby
        self.assertEqual(self.postgres.query("SELECT count(*) FROM gavel.members", first.log_url),
                         [["1"]])


if __name__ == "__main__":
    main()
