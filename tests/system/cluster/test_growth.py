#!/usr/bin/env python3
"""A cluster grows from one machine to five, and shrinks to one again, while bids continue.

    test_growth.py               once
    test_growth.py --rounds 10   ten times in a row, with the same auctions

Each machine has its own address. The first one runs `gavel`, the others `JOIN=http://first:8001
gavel`. Without network namespaces the test is skipped (status 77).
"""

from __future__ import annotations

import json
import shutil
import sys
import threading
import unittest

from harness.gavel_process import OPERATOR, GavelProcess
from harness.ledger import Ledger, events_by_auction, expected_events
from harness.network import NamespaceNetwork
from harness.program import main
from harness.raft_cluster import DEFAULTS, NO_ANSWER, RaftCluster, RaftNode
from harness.raft_test import RaftTest
from harness.sse import StreamReader, id_position
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

NO_NAMESPACES = NamespaceNetwork.why_not()
AUCTION_PORT, GATEWAY_PORT, FRONTEND_PORT = 8001, 8000, 8080
STREAM = "/api/updates/stream?lean=1"  # it may skip states of auctions, but no history event
rounds = 1


class Follower:
    """A subscriber that continues after its last event at another machine when its own one ends."""

    def __init__(self, cluster: RaftCluster):
        self._cluster = cluster
        self._stop = threading.Event()
        self.ids: list[str] = []
        self.history: list[dict] = []
        self.snapshots = 0
        self._reader: StreamReader | None = None
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        last = None
        while not self._stop.wait(0.02):
            machine = next(iter(self._cluster.alive()), None)
            if machine is None:
                continue
            try:
                with StreamReader(GATEWAY_PORT, STREAM, host=machine.host,
                                  headers={"Last-Event-ID": last} if last else {}) as reader:
                    self._reader = reader
                    while not reader.ended and not self._stop.wait(0.02):
                        pass
                    self._reader = None
                    last = self._take(reader) or last
            except (*NO_ANSWER, AssertionError):
                continue

    def _take(self, reader: StreamReader) -> str | None:
        for event in reader.events:
            if event.type == "snapshot":
                self.snapshots += 1
                self.history = list(event.json["events"])
            elif event.type == "history":
                self.ids.append(event.id)
                self.history.append(event.json)
        return reader.parser.last_id or None

    def end_at(self, events: int) -> None:
        """Ends after so many history events."""
        wait_for(lambda: len(self.history) + self._unread() >= events, 10,
                 f"the follower has {events} events")
        self.end()

    def _unread(self) -> int:
        return len(self._reader.of_type("history")) if self._reader else 0

    def end(self) -> None:
        self._stop.set()
        self._thread.join(30)


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class Growth(RaftTest):
    def setUp(self) -> None:
        self.network = NamespaceNetwork()
        self.all = self.unstarted_cluster(0, network=self.network)
        self.started = 0

    def machine(self, place: int, environment: dict) -> RaftNode:
        """Not started."""
        host, _ = self.network.place(place)
        self.started += 1
        name = f"machine{self.started}"
        data_dir = self.all.folder / f"{name}.data"
        process = GavelProcess({"DATA_DIR": str(data_dir), "WEBHOOK_ALLOW_PRIVATE": "1",
                                **DEFAULTS, **environment},
                               self.all.folder / f"{name}.log", name, self.network.enter(place))
        machine = RaftNode(self.started, host, AUCTION_PORT, process, data_dir)
        machine.client_port, machine.auctions_path = GATEWAY_PORT, "/api/auctions"
        return machine

    def begin(self) -> RaftNode:
        first = self.machine(1, {"BIND_ADDRESS": "0.0.0.0"})
        first.start()
        self.all.nodes[first.id] = first
        wait_for(lambda: first.ask("/readyz"), 20, "the first machine is ready")
        return first

    def join(self, place: int) -> RaftNode:
        asked = self.all.wait_leader()
        machine = self.machine(place, {"JOIN": f"http://{asked.host}:{AUCTION_PORT}"})
        machine.start()
        wait_for(lambda: machine.ask("/readyz"), 30, f"machine {machine.id} is ready")
        self.assertEqual(machine.status()["node_id"], machine.id)
        self.all.nodes[machine.id] = machine
        return machine

    def remove(self, machine: RaftNode) -> None:
        asked = self.all.others(machine)[0]
        self.assert_answer(asked.call("DELETE", f"/raft/members/{machine.id}"), 200)
        self.assertEqual(machine.process.wait(20), 0)
        del self.all.nodes[machine.id]
        shutil.rmtree(machine.data_dir)

    def sell(self, machine: RaftNode, bidder: str) -> None:
        with machine.client() as client:
            auction = client.post("/api/auctions", {"name": bidder, "starting_bid": 1}).json
            path = f"/api/auctions/{auction['auction']['id']}"
            self.assert_answer(client.post(f"{path}/bid", {"bidder": bidder, "amount": 2}), 200)
            self.assert_answer(client.post(f"{path}/close", {}), 200)

    def test_a_cluster_grows_to_five_and_shrinks_to_one_under_load(self):
        self.begin()
        ledger = Ledger()
        load = self.load(self.all, ledger)
        follower = Follower(self.all)
        self.addCleanup(follower.end)
        free = [2, 3, 4, 5]
        places = {1: 1}
        for number in range(rounds):
            for place in list(free):
                machine = self.join(place)
                places[machine.id] = place
                load.add_node(machine)
                load.wait_progress()
            self.all.wait_voters()
            # The oldest machines leave first, so another one stays in each round.
            for machine in list(self.all.nodes.values())[:4]:
                load.remove_node(machine)
                self.remove(machine)
                load.wait_progress()
            free = [places.pop(number) for number in list(places) if number not in self.all.nodes]
            print(f"round {number + 1}: {load.accepted} bids accepted, {load.retries} repetitions",
                  flush=True)
        self.check_cluster(self.all, ledger, load)
        last = self.all.alive()[0]
        auctions = last.call("GET", "/auctions").json["auctions"]
        with last.client() as client:
            history = client.get("/api/history").json["events"]
        self.assertEqual(events_by_auction(history), expected_events(auctions))
        follower.end_at(len(history))
        self.assertEqual(follower.snapshots, 1)
        positions = [id_position(event) for event in follower.ids]
        self.assertEqual(positions, sorted(set(positions)), "each event comes once, in order")
        self.assertEqual(events_by_auction(follower.history), events_by_auction(history))

    def test_all_services_survive_the_loss_of_the_first_machine(self):
        first = self.begin()
        for place in (2, 3):
            self.join(place)
        self.all.wait_voters()
        ledger = Ledger()
        load = self.load(self.all, ledger)
        receiver = Receiver(host=NamespaceNetwork.HUB_ADDRESS)
        self.addCleanup(receiver.close)
        with first.client() as client:
            made = client.post("/api/webhooks", {"url": receiver.url, "kinds": ["won"]},
                               OPERATOR)
            self.assert_answer(made, 201)
        self.sell(first, "ann")
        wait_for(lambda: receiver.events() == [("auction.won", "ann")], 10, "the first notice")
        others = self.all.others(first)
        # Every machine answers for the leader, which calls webhooks.
        def statuses(machine: RaftNode) -> list[str]:
            with machine.client() as client:
                path = f"/api/webhooks/{made.json['webhook']['id']}/deliveries"
                return [one["status"] for one in client.get(path, OPERATOR).json["deliveries"]]
        wait_for(lambda: all(statuses(machine) == ["delivered"] for machine in others), 10,
                 "the others know the delivery")
        wait_for(lambda: all(self.knows_progress(machine) for machine in others), 10,
                 "the others know the progress of the webhook")
        first.kill()
        load.remove_node(first)
        load.wait_progress()
        self.sell(self.all.alive()[0], "bob")
        wait_for(lambda: ("auction.won", "bob") in receiver.events(), 10, "the next notice")
        self.assertEqual(len(receiver.events()), 2)
        for machine in self.all.alive():
            with machine.client() as client:
                self.assert_answer(client.get("/api/history"), 200)
            machine.client_port = FRONTEND_PORT
            with machine.client() as client:
                self.assert_answer(client.get("/"), 200)
            machine.client_port = GATEWAY_PORT
        load.end()
        self.assertEqual(load.unexpected, [])
        self.all.wait_equal_books(self.all.alive())
        ledger.check(self, self.all.alive()[0].call("GET", "/auctions").json["auctions"])

    @staticmethod
    def knows_progress(machine: RaftNode) -> bool:
        [webhook] = [setting for setting in machine.ask("/settings")["settings"]
                     if setting["name"].startswith("webhook")]
        return json.loads(webhook["value"])["done_index"] > 0


if __name__ == "__main__":
    if "--rounds" in sys.argv:
        at = sys.argv.index("--rounds")
        rounds = int(sys.argv[at + 1])
        del sys.argv[at:at + 2]
    main()
