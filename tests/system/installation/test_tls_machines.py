#!/usr/bin/env python3
"""TLS between machines that have their own addresses, as docs/operators/cluster.md describes it."""

from __future__ import annotations

import secrets
import unittest

from harness.command import run_gavel
from harness.gavel_process import CLUSTER, CLUSTER_TOKEN, OPERATOR, SERVICES_HOST
from harness.http_client import call
from harness.ledger import Ledger
from harness.machines import files_with
from harness.network import NamespaceNetwork
from harness.program import main
from harness.remote_machines import (AUCTION_PORT, GATEWAY_PORT, Capture, RemoteMachine,
                                     RemoteMachinesTest, run_at)
from harness.sse import StreamReader
from harness.waiting import wait_for

NO_NAMESPACES = NamespaceNetwork.why_not()
BIDDER, PERSON, AMOUNT = "Ann Undisclosed", "Bea Unlisted", 987654.25
PRIVATE = {CLUSTER_TOKEN, BIDDER, PERSON, str(AMOUNT)}
LAPTOP = 9  # the place of a machine without a server


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class Traffic(RemoteMachinesTest):
    def readable_on_the_network(self, mode: str) -> set[str]:
        """Three machines join, take sealed bids and a person, and serve commands of a fourth."""
        laptop, _ = self.network.place(LAPTOP)
        with Capture() as capture:
            machines = self.machines(3, CLUSTER_TLS=mode)
            self.bid_at_each(machines)
            link = self.command_at_laptop(machines[1], mode, "link").strip()
            with machines[2].client() as client:
                self.assert_answer(client.post("/api/sign_in", {"link": link, "name": PERSON}), 201)
            wait_for(lambda: all(files_with(PERSON, one.data_dir) for one in machines), 20,
                     "each machine has the person")
            self.command_at_laptop(machines[0], mode, "backup", str(self.folder / "saved"))
            self.assertTrue(files_with(PERSON, self.folder / "saved"))
            self.all.wait_equal_books()
        self.assertEqual(capture.senders(), {laptop, *(machine.host for machine in machines)})
        return {text for text in PRIVATE if capture.contains(text)}

    def bid_at_each(self, machines: list[RemoteMachine]) -> None:
        created = machines[0].call("POST", "/api/auctions",
                                   {"name": "Lamp", "starting_bid": 1, "format": "vickrey"})
        self.assert_answer(created, 201)
        for machine in machines:
            with machine.client() as client:
                self.assert_answer(client.post(
                    f"/api/auctions/{created.json['auction']['id']}/bid",
                    {"bidder": f"{BIDDER} {machine.id}", "amount": AMOUNT}), 200)

    def command_at_laptop(self, machine: RemoteMachine, mode: str, *arguments: str) -> str:
        settings = {"SERVICE": "frontend", "CLUSTER_TOKEN": CLUSTER_TOKEN, "CLUSTER_TLS": mode,
                    "GATEWAY_URL": f"http://{machine.host}:8000",
                    "AUCTION_SERVICE_URL": machine.url,
                    "HISTORY_SERVICE_URL": f"http://{machine.host}:8003",
                    "ACCOUNTS_SERVICE_URL": f"http://{machine.host}:8005"}
        ended = run_at(self.network, LAPTOP,
                       lambda: run_gavel(*arguments, environment=settings, cwd=self.folder))
        self.assertEqual(ended.status, 0, ended)
        return ended.stdout

    def test_by_default_the_network_shows_no_secret_name_or_sealed_amount(self):
        self.assertEqual(self.readable_on_the_network(""), set())

    def test_with_require_the_network_shows_no_secret_name_or_sealed_amount(self):
        self.assertEqual(self.readable_on_the_network("require"), set())

    def test_with_off_the_network_shows_all_of_them(self):
        self.assertEqual(self.readable_on_the_network("off"), PRIVATE)


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class Modes(RemoteMachinesTest):
    def test_require_takes_plain_requests_only_for_health_metrics_and_public_clients(self):
        machine, = self.machines(1, CLUSTER_TLS="require")

        def get(port: int, path: str, headers: dict[str, str] | None = None):
            return call(port, "GET", path, None, headers, host=machine.host)

        for port in range(8001, 8006):
            wait_for(lambda: get(port, "/readyz").status == 200, 10, f"port {port} is ready")
            self.assert_answer(get(port, "/metrics", CLUSTER), 200)
            for headers in ({}, OPERATOR):
                refused = get(port, "/backup", headers)
                self.assertEqual((refused.status, refused.code), (403, "tls_required"))
        for port in (GATEWAY_PORT, 8080):
            self.assertEqual(get(port, "/api/auctions", CLUSTER).code, "tls_required")
            self.assert_answer(get(port, "/api/auctions"), 200)
        self.assert_answer(machine.call("GET", "/raft/members"), 200)  # from localhost

    def test_prefer_works_beside_off_and_the_status_page_names_that_machine(self):
        first, second, third = self.machines(3, CLUSTER_TLS="prefer")
        self.assertEqual(first.plain_peers(), [])
        third.restart_with(CLUSTER_TLS="off")
        for machine in (first, second):
            wait_for(lambda: machine.plain_peers() == [f"{third.host}:{AUCTION_PORT}"], 10,
                     f"machine {machine.id} names the third")
        metrics = call(GATEWAY_PORT, "GET", "/metrics", None, CLUSTER, host=first.host)
        self.assertIn("\ngavel_plain_peers 1\n", metrics.text)
        third.restart_with(CLUSTER_TLS="prefer")
        wait_for(lambda: first.plain_peers() == [], 10, "the first machine names none")

    def test_a_machine_with_another_secret_or_without_tls_cannot_join(self):
        first, = self.machines(1, CLUSTER_TLS="require")
        other = "the secret of another cluster"
        for number, settings, advice in ((2, {"CLUSTER_TOKEN": other}, "the same CLUSTER_TOKEN"),
                                         (3, {"CLUSTER_TLS": "off"}, "CLUSTER_TLS=require")):
            machine = self.unstarted_machine(number, JOIN=first.url, **settings)
            self.allow_fault("refuses this node", "it has the wrong settings")
            with Capture() as capture:
                machine.start()
                self.assertIn(advice, machine.wait_refused())
            self.assertEqual(capture.senders(), {first.host, machine.host})
            self.assertFalse(capture.contains(other))
        self.assertIn(f"the TLS handshake with {self.all.nodes[2].host} has failed", first.log())
        self.assertEqual(len(first.ask("/raft/members")["members"]), 1)

    def test_a_first_machine_on_an_empty_folder_is_told_without_the_secret_in_each_mode(self):
        self.allow_fault("has a new data folder", "the first machine has lost its own")
        first, *_ = self.machines(3, CLUSTER_TLS="require")
        advice = "a running cluster has a member at its address"
        with Capture() as capture:
            for mode in ("require", "outgoing", "off"):
                first.kill()
                first.process.environment |= {"DATA_DIR": str(self.folder / mode),
                                              "CLUSTER_TOKEN": "", "CLUSTER_TLS": mode}
                first.start()
                wait_for(lambda: self.is_refusing(first, advice),
                         30, f"with {mode} it serves nobody")
        self.assertTrue(capture.contains("Gavel-Cluster: "))
        self.assertFalse(capture.contains(CLUSTER_TOKEN))

    @staticmethod
    def is_refusing(machine: RemoteMachine, advice: str) -> bool:
        try:
            return advice in machine.call("GET", "/readyz").text
        except ConnectionError:
            return False


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class UnderLoad(RemoteMachinesTest):
    def test_a_cluster_without_tls_reaches_require_and_a_new_secret_and_loses_no_bid(self):
        machines = self.machines(3, CLUSTER_TLS="off")
        ledger = Ledger()
        load = self.load(self.all, ledger)
        load.wait_progress()

        for number, machine in enumerate(machines, 1):
            machine.restart_with(CLUSTER_TLS="prefer")
            load.wait_progress()
            plain = [f"{other.host}:{AUCTION_PORT}" for other in machines[number:]]
            wait_for(lambda: machines[0].plain_peers() == plain, 10,
                     f"the status page names {plain}")

        def restart_each_with(**settings: str) -> None:
            for machine in machines:
                machine.restart_with(**settings)
                load.wait_progress()

        new = secrets.token_urlsafe(32)
        with Capture() as capture:
            restart_each_with(CLUSTER_TLS="require")
            restart_each_with(OTHER_CLUSTER_TOKEN=new)
            restart_each_with(CLUSTER_TOKEN=new, OTHER_CLUSTER_TOKEN=CLUSTER_TOKEN)
            restart_each_with(OTHER_CLUSTER_TOKEN="")
        self.check_cluster(self.all, ledger, load)
        self.assertEqual(capture.senders(), {machine.host for machine in machines})
        self.assertEqual([text for text in (CLUSTER_TOKEN, new, '"bidder"')
                          if capture.contains(text)], [])
        for machine in machines:
            self.assertNotIn("the TLS handshake", machine.log())


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class SeparateServices(RemoteMachinesTest):
    def test_the_processes_of_docker_compose_work_with_require(self):
        require = {"CLUSTER_TLS": "require", "BIND_ADDRESS": "0.0.0.0"}
        hosts = {number: self.network.place(number)[0] for number in range(1, 6)}
        peers = ",".join(f"{number}=http://{host}:{AUCTION_PORT}" for number, host in hosts.items())
        for number in hosts:
            self.unstarted_machine(number, SERVICE="raft_node", RAFT_NODE_ID=str(number),
                                   RAFT_NODE_PORT=str(AUCTION_PORT), RAFT_PEERS=peers, **require)
        gavel = self.unstarted_platform(separate=True, coordinators=2, environment=require,
                                        auctions=self.all.start().urls)
        for process in gavel.processes.values():  # they call each other as other machines
            process.environment = {name: value.replace(SERVICES_HOST, NamespaceNetwork.HUB_ADDRESS)
                                   for name, value in process.environment.items()}
        gavel.start()

        with StreamReader(gavel.ports["frontend"], "/api/updates/stream?lean=1") as stream:
            lot = gavel.create("Lamp")["id"]
            for action, body in (("bid", {"bidder": "ann", "amount": 60}), ("close", {})):
                self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/{action}", body,
                                              service="frontend"), 200)
            stream.wait(lambda _: len(stream.of_type("history")) == 3, 10, "all events arrive")
        self.assertEqual([one["event_type"] for one in gavel.settled_history()],
                         ["created", "bid", "closed"])
        self.assertEqual(len(gavel.notices()), 1)
        self.assertEqual(len(gavel.transactions()), 2)
        self.assertNotIn("plain_peers", gavel.call("GET", "/api/cluster", None, OPERATOR).json)
        accounts = gavel.processes["accounts_service"].environment
        for arguments in (["link"], ["backup", str(self.folder / "saved")]):
            ended = run_gavel(*arguments, environment=accounts)
            self.assertEqual(ended.status, 0, ended)


if __name__ == "__main__":
    main()
