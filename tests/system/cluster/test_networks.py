#!/usr/bin/env python3
"""Clusters on ordinary networks: host names, IPv6, a failing name server, ports behind a firewall,
lost responses, and cloned machines.

Each machine has its own network namespace. Without namespaces the test is skipped (status 77).
"""

from __future__ import annotations

import contextlib
import shutil
import socket
import socketserver
import threading
import time
import unittest
from pathlib import Path

from harness.accounts import ACCOUNTS, people
from harness.command import run_gavel
from harness.gavel_process import CLUSTER_TOKEN, GavelProcess
from harness.health import problems_of, wait_verdict
from harness.http_client import HOST, Answer
from harness.name_server import NameServer
from harness.network import IPV6_PREFIX, NODE_PORT, SUBNET, NamespaceNetwork
from harness.participant import Participant, add_participant
from harness.postgres import PostgresServer
from harness.program import extended, main
from harness.raft_cluster import ELECTION_MS, RaftCluster, RaftNode
from harness.remote_machines import AUCTION_PORT, RemoteMachine, RemoteMachinesTest
from harness.slow_link import slow_link
from harness.waiting import limit_s, wait_for, wait_until

NO_NAMESPACES = NamespaceNetwork.why_not()
NO_IPV6 = "" if Path("/proc/net/if_inet6").exists() else "this machine has no IPv6"
ADDRESS_LIFETIME_S = 5  # name_cache.cpp
CONNECT_TIMEOUT_S = 1.0
GATEWAY = 9  # the place of a machine that has no node


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class NetworkTest(RemoteMachinesTest):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(self.network.heal)
        self.names = NameServer()
        self.addCleanup(self.names.close)
        self.amount = 50

    def started(self, number: int, **settings: str) -> RemoteMachine:
        machine = self.unstarted_machine(number, **settings)
        machine.start()
        machine.wait_ready()
        return machine

    def named_nodes(self, name: str) -> RaftCluster:
        """Three separate nodes. `name` has a place for the id."""
        self.names.addresses |= {name.format(node): [f"{SUBNET}.{node}"] for node in (1, 2, 3)}
        peers = ",".join(f"{node}=http://{name.format(node)}:{NODE_PORT}" for node in (1, 2, 3))
        cluster = self.unstarted_cluster(3, network=self.network)
        for node in cluster.nodes.values():
            node.process.environment["RAFT_PEERS"] = peers
        return cluster.start()

    def gateway_of(self, urls: list[str], services_place: int = GATEWAY) -> RemoteMachine:
        """A gateway for separate nodes, with a bidding service and a history service."""
        host, _ = self.network.place(services_place)
        settings = {"AUCTION_SERVICE_URL": ",".join(urls),
                    "BIDDING_SERVICE_URL": f"http://{host}:8002",
                    "HISTORY_SERVICE_URL": f"http://{host}:8003"}
        for name in ("bidding_service", "history_service"):
            service = GavelProcess({**settings, "SERVICE": name, "BIND_ADDRESS": host,
                                    "DATA_DIR": str(self.all.folder / f"{name}.data")},
                                   self.all.folder / f"{name}.log", name,
                                   self.network.enter(services_place))
            self.addCleanup(service.kill)
            service.start()
        gateway = self.unstarted_machine(GATEWAY, SERVICE="gateway", **settings)
        gateway.port = gateway.client_port
        gateway.start()
        gateway.wait_ready()
        return gateway

    def lot(self, machine: RemoteMachine) -> str:
        answer = machine.call("POST", "/api/auctions",
                              {"name": "Lamp", "starting_bid": 50, "duration_seconds": 3600})
        self.assert_answer(answer, 201)
        return answer.json["auction"]["id"]

    def bid(self, machine: RemoteMachine, lot: str) -> Answer:
        self.amount += 1
        return machine.call("POST", f"/api/auctions/{lot}/bid",
                            {"bidder": "ann", "amount": self.amount}, {}, limit_s(15))

    def member_urls(self, machine: RaftNode) -> list[str]:
        return [member["url"] for member in machine.ask("/raft/members")["members"]]

    def assert_lists_members(self, url: str) -> None:
        ended = run_gavel("members", url, environment={"CLUSTER_TOKEN": CLUSTER_TOKEN})
        self.assertEqual(ended.status, 0, ended)


class Names(NetworkTest):
    def test_nodes_with_a_domain_in_their_names_elect_a_leader_and_take_bids(self):
        self.named_nodes("node-{}.gavel")
        gateway = self.gateway_of([f"http://node-{node}.gavel:{NODE_PORT}" for node in (1, 2, 3)])
        self.assert_answer(self.bid(gateway, self.lot(gateway)), 200)

    def test_machines_and_commands_use_a_public_name_that_a_browser_cannot(self):
        settings = {**ACCOUNTS, "PUBLIC_URL": "https://auctions.example.org"}
        first = self.started(1, **settings)
        self.names.addresses["first.example.org"] = [first.host]
        url = f"http://first.example.org:{AUCTION_PORT}"
        second = self.started(2, JOIN=url, **settings)
        self.assertEqual(self.member_urls(first), [url, second.url])
        self.assert_lists_members(url)
        for path in ("/api/auctions", "/raft/status"):
            self.assert_answer(first.call("GET", path, headers={"Host": "first.example.org"}), 421)

    def test_the_last_addresses_stay_in_use_while_the_name_server_fails(self):
        cluster = self.named_nodes("node{}.lan")
        gateway = self.gateway_of([f"http://node{node}.lan:{NODE_PORT}" for node in (1, 2, 3)])
        lot = self.lot(gateway)
        wait_verdict(gateway, "ok")
        self.names.fails = True
        wait_until(time.time() + ADDRESS_LIFETIME_S)
        # Idle connections are closed only after half a minute, so the test ends them itself.
        for place in (1, 2, 3, GATEWAY):
            self.network.reset_connections(place)
        leader = cluster.wait_leader()
        leader.kill()
        successor = cluster.wait_leader()
        self.assert_answer(self.bid(gateway, lot), 200)
        self.assertIn(f"cannot resolve the name node{leader.id}.lan", successor.log())
        wait_verdict(gateway, "degraded", f"node_lost: {leader.id}")

    def test_followers_that_have_never_called_each_other_elect_a_leader_without_names(self):
        urls = {node: f"http://node{node}.lan:{AUCTION_PORT}" for node in (1, 2, 3)}
        self.names.addresses |= {f"node{node}.lan": [f"{SUBNET}.{node}"] for node in urls}
        first = self.started(1)
        second, _ = (self.started(node, JOIN=urls[1], ADVERTISE_URL=urls[node]) for node in (2, 3))
        self.all.wait_voters()
        lot = self.lot(first)
        self.names.fails = True
        wait_until(time.time() + ADDRESS_LIFETIME_S)
        for place in urls:
            self.network.reset_connections(place)
        first.kill()
        self.all.wait_leader()
        self.assert_answer(self.bid(second, lot), 200)


@unittest.skipIf(NO_IPV6, NO_IPV6)
class IPv6(NetworkTest):
    def dual_stack(self, *numbers: int) -> list[str]:
        for number in numbers:
            self.network.place(number)
        self.network.add_ipv6(None)
        return [self.network.add_ipv6(number) for number in numbers]

    def test_a_machine_joins_over_ipv6(self):
        urls = [f"http://[{address}]:{AUCTION_PORT}" for address in self.dual_stack(1, 2)]
        first = self.started(1, BIND_ADDRESS="::")
        second = self.started(2, BIND_ADDRESS="::", JOIN=urls[0])
        self.assertEqual(self.member_urls(first), urls)
        self.assert_answer(self.bid(second, self.lot(second)), 200)

    def test_every_address_of_a_name_is_tried(self):
        [ipv6] = self.dual_stack(1)
        ipv4, silent = f"{SUBNET}.1", f"{SUBNET}.200"
        self.names.addresses["first"] = [ipv6, silent, ipv4]
        for address in (ipv4, ipv6):
            with self.subTest(address):
                first = self.unstarted_machine(1, BIND_ADDRESS=address)
                first.start()
                wait_for(lambda: self.accepts(address), 20, "it listens")
                try:
                    self.assert_lists_members(f"http://first:{AUCTION_PORT}")
                finally:
                    first.stop()

    @staticmethod
    def accepts(address: str) -> bool:
        with contextlib.suppress(OSError), socket.create_connection((address, AUCTION_PORT), 1):
            return True
        return False

    def test_a_machine_that_listens_on_ipv4_joins_a_name_with_both_kinds_of_address(self):
        ipv6, _ = self.dual_stack(1, 2)
        first = self.started(1, BIND_ADDRESS="::")
        self.names.addresses["first"] = [ipv6, first.host]
        second = self.started(2, JOIN=f"http://first:{AUCTION_PORT}")
        self.assertEqual(self.member_urls(first)[1], second.url)

    def test_a_distant_machine_joins_a_name_with_both_kinds_of_address(self):
        ipv6, _ = self.dual_stack(1, 2)
        first = self.started(1)
        self.names.addresses["first"] = [ipv6, first.host]
        with slow_link(2, round_trip_s=0.23):
            second = self.started(2, JOIN=f"http://first:{AUCTION_PORT}")
            self.assertEqual(self.member_urls(first)[1], second.url)

    def test_a_participant_is_reached_past_silent_addresses_and_without_the_name_server(self):
        self.dual_stack()
        fraud = Participant()
        self.addCleanup(fraud.close)
        self.names.addresses["fraud.lan"] = [f"{IPV6_PREFIX}200", f"{SUBNET}.200", HOST]
        gavel = self.platform(coordinators=1)
        add_participant(gavel, "fraud=" + fraud.url.replace(HOST, "fraud.lan"))
        gavel.create()
        self.names.fails = True
        wait_for(lambda: "cannot resolve the name fraud.lan" in
                 gavel.processes["coordinator_1"].log(), 20, "its addresses have expired")
        gavel.create()
        self.assertEqual(len(fraud.votes()), 2)

    @extended
    @unittest.skipUnless(PostgresServer.is_installed(), "the package postgresql is not installed")
    def test_machines_that_reach_postgresql_over_ipv6_publish_addresses_that_listen(self):
        self.dual_stack(1, 2)
        self.names.addresses["database"] = [self.network.add_ipv6(None), self.network.HUB_ADDRESS]
        postgres = PostgresServer()
        self.addCleanup(postgres.remove)
        self.addCleanup(self.all.kill)
        postgres.listen_on_all_addresses()
        url = postgres.start().new_database().replace(HOST, "database")
        owner, standby = (self.started(number, AUCTION_LOG=url) for number in (1, 2))
        self.assertEqual(postgres.query("SELECT DISTINCT family(client_addr) FROM pg_stat_activity "
                                        "WHERE application_name = 'gavel'"), [["6"]])
        self.assertEqual(self.member_urls(standby), [owner.url, standby.url])
        self.assert_answer(self.bid(standby, self.lot(standby)), 200)


class Firewalls(NetworkTest):
    def test_a_leader_that_nobody_can_call_is_replaced_and_every_machine_takes_bids(self):
        machines = self.machines(3)
        old = self.all.wait_leader()
        lot = self.lot(old)
        self.network.block_port(old.id, AUCTION_PORT)
        others = self.all.others(old)
        wait_for(lambda: any(other.status().get("role") == "leader" for other in others),
                 2 * ELECTION_MS[1] / 1000, "another node leads")
        self.all.wait_leader()
        for machine in machines:
            self.assert_answer(self.bid(machine, lot), 200)
        wait_verdict(others[0], "degraded", f"node_lost: {old.id}")
        self.network.heal()
        wait_verdict(others[0], "ok")

    def test_a_gateway_that_cannot_reach_the_leader_keeps_using_a_follower(self):
        cluster = self.cluster(3, network=self.network)
        gateway = self.gateway_of(cluster.urls)
        lot = self.lot(gateway)
        leader = cluster.wait_leader()
        self.network.block_port(leader.id, NODE_PORT, GATEWAY)
        durations_s = []
        for _ in range(10):
            began_s = time.monotonic()
            self.assert_answer(self.bid(gateway, lot), 200)
            durations_s.append(time.monotonic() - began_s)
            self.assertNotEqual(problems_of(gateway)[0], "down")
        slow = [one for one in durations_s if one >= CONNECT_TIMEOUT_S]
        self.assertLessEqual(len(slow), 2, durations_s)
        wait_verdict(gateway, "degraded", f"leader_unreachable: {leader.id}")

    def test_the_missing_link_is_named_if_the_gateway_has_other_addresses_for_the_nodes(self):
        cluster = self.named_nodes("node{}.lan")
        gateway = self.gateway_of(cluster.urls)
        wait_verdict(gateway, "ok")
        leader = cluster.wait_leader()
        self.network.partition({GATEWAY}, {leader.id})
        wait_verdict(gateway, "degraded", f"leader_unreachable: {leader.id}")
        gateway.kill()  # the next process never hears from the leader
        gateway.start()
        gateway.wait_ready()
        wait_verdict(gateway, "degraded", f"leader_unreachable: {leader.id}")
        self.assert_answer(self.bid(gateway, self.lot(gateway)), 200)

    @extended
    def test_the_verdict_is_down_while_bids_fail_on_a_path_that_no_probe_takes(self):
        cluster = self.cluster(1, network=self.network)
        gateway = self.gateway_of(cluster.urls, services_place=GATEWAY + 1)
        lot = self.lot(gateway)
        self.network.block_port(1, NODE_PORT, GATEWAY + 1)

        def has_verdict(status: int, state: str) -> bool:
            is_like = self.bid(gateway, lot).status // 100 == status // 100
            return is_like and problems_of(gateway)[0] == state

        wait_for(lambda: has_verdict(500, "down"), 30, "bids fail, and the verdict says so")
        self.assertIn("bids_failing", problems_of(gateway)[1])
        self.network.heal()
        wait_for(lambda: has_verdict(200, "ok"), 30, "bids are accepted, and the verdict says so")


class LossyRelay(socketserver.ThreadingTCPServer):
    """Passes connections on to a port. While `losses` has items, it closes a connection instead of
    passing on the response to a DELETE."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            self.loses = False
            with contextlib.suppress(OSError), socket.create_connection(self.server.to) as node:
                threading.Thread(target=self.pass_back, args=(node,), daemon=True).start()
                while data := self.request.recv(65_536):
                    if data.startswith(b"DELETE ") and self.server.losses:
                        self.loses = self.server.losses.pop()
                    node.sendall(data)

        def pass_back(self, node: socket.socket) -> None:
            with contextlib.suppress(OSError):
                while (data := node.recv(65_536)) and not self.loses:
                    self.request.sendall(data)
                self.request.shutdown(socket.SHUT_RDWR)

    daemon_threads = True

    def __init__(self, node: RaftNode, losses: list[bool]) -> None:
        super().__init__((HOST, 0), self.Handler)
        self.to, self.losses = (node.host, node.port), losses
        self.url = f"http://{HOST}:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()


class LostResponses(NetworkTest):
    def test_a_revocation_without_a_key_succeeds_although_its_response_is_lost(self):
        cluster = self.cluster(3, environment=ACCOUNTS)
        losses: list[bool] = []
        relays = [LossyRelay(node, losses) for node in cluster.nodes.values()]
        for relay in relays:
            self.addCleanup(relay.server_close)
            self.addCleanup(relay.shutdown)
        gavel = self.platform(separate=True, environment=ACCOUNTS,
                              auctions=[relay.url for relay in relays])
        [ann] = people(gavel, 1)
        for revokes_itself in (False, True):
            made = gavel.call("POST", "/api/tokens", {}, ann.headers).json
            token = {"Authorization": f"Bearer {made['token']}"}
            losses += [True, True]  # the first repeat may go to the same node
            self.assert_answer(gavel.call("DELETE", f"/api/tokens/{made['id']}", None,
                                          token if revokes_itself else ann.headers), 204)
            self.assertEqual(losses, [])
            self.assert_answer(gavel.call("GET", "/api/tokens", None, token), 401)


class Clones(NetworkTest):
    def test_a_copy_of_a_running_member_is_refused_and_the_member_keeps_its_address(self):
        first, _, third = self.machines(3)
        urls = self.member_urls(first)
        third.stop()
        shutil.copytree(third.data_dir, self.all.folder / "copy")
        third.start()
        third.wait_ready()
        self.allow_fault("its data folder is a copy", "the copy ends with this error")
        for number, settings in ((4, {"JOIN": first.url}), (5, {})):
            with self.subTest(**settings):
                copy = self.unstarted_machine(number, **settings)
                shutil.copytree(self.all.folder / "copy", copy.data_dir)
                copy.start()
                self.assertIn(f"is a copy of that of node 3, which still runs at {third.url}",
                              copy.wait_refused())
                self.assertEqual(self.member_urls(first), urls)
        self.assert_answer(self.bid(third, self.lot(third)), 200)
        wait_verdict(first, "ok")


if __name__ == "__main__":
    main()
