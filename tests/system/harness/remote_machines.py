"""Machines with all services and the default ports, each in its own network namespace, and a
capture of the traffic between them.

REQUIRES: NamespaceNetwork.why_not() has returned "".
"""

from __future__ import annotations

import socket
import struct
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Mapping, TypeVar

from .gavel_process import GavelProcess
from .http_client import Answer, call
from .network import SUBNET, NamespaceNetwork
from .raft_cluster import DEFAULTS, RaftCluster, RaftNode
from .raft_test import RaftTest
from .waiting import wait_for

AUCTION_PORT, GATEWAY_PORT = 8001, 8000
ALL_PROTOCOLS, IPV4, TCP = 0x0003, b"\x08\x00", 6
ETHERNET_HEADER_BYTES = 14

Value = TypeVar("Value")


def run_at(network: NamespaceNetwork, place: int, function: Callable[[], Value]) -> Value:
    """The sockets and programs that the function opens belong to that machine."""
    with ThreadPoolExecutor(1, initializer=network.enter(place)) as thread:
        return thread.submit(function).result()


class RemoteMachine(RaftNode):
    """call() runs on the machine itself, so it works with CLUSTER_TLS=require. client() is a public
    client of its gateway."""

    def __init__(self, cluster: RaftCluster, network: NamespaceNetwork, number: int,
                 settings: Mapping[str, str]):
        host, _ = network.place(number)
        data_dir = cluster.folder / f"machine{number}.data"
        process = GavelProcess(
            {"DATA_DIR": str(data_dir), "BIND_ADDRESS": "0.0.0.0", **DEFAULTS, **settings},
            cluster.folder / f"machine{number}.log", f"machine{number}", network.enter(number))
        super().__init__(number, host, AUCTION_PORT, process, data_dir)
        self.client_port, self.auctions_path = GATEWAY_PORT, "/api/auctions"
        self._network = network

    def call(self, method: str, path: str, body: Any = None,
             headers: Mapping[str, str] | None = None, timeout_s: float = 10) -> Answer:
        """Without `headers`, the house calls. Paths below /api go to the gateway."""
        if headers is None:
            headers = {"Gavel-Cluster-Token": self.process.environment["CLUSTER_TOKEN"],
                       "Gavel-Caller": "house"}
        port = GATEWAY_PORT if path.startswith("/api/") else self.port
        return run_at(self._network, self.id,
                      lambda: call(port, method, path, body, headers, timeout_s))

    def wait_ready(self) -> None:
        wait_for(lambda: self.ask("/readyz"), 30, f"machine {self.id} is ready")

    def restart_with(self, **settings: str) -> None:
        assert self.stop() == 0, self.process.last_log_lines()
        self.process.environment |= settings
        self.start()
        self.wait_ready()

    def plain_peers(self) -> list[str]:
        """As its status page shows them."""
        return self.call("GET", "/api/cluster").json.get("plain_peers", [])


class RemoteMachinesTest(RaftTest):
    """`all` has the machines of a test."""

    def setUp(self) -> None:
        self.network = NamespaceNetwork()
        self.all = self.unstarted_cluster(0, network=self.network)

    def unstarted_machine(self, number: int, **settings: str) -> RemoteMachine:
        machine = RemoteMachine(self.all, self.network, number, settings)
        self.all.nodes[number] = machine
        return machine

    def machines(self, count: int, **settings: str) -> list[RemoteMachine]:
        """The others JOIN the first one."""
        machines: list[RemoteMachine] = []
        for number in range(1, count + 1):
            join = {"JOIN": machines[0].url} if machines else {}
            machines.append(self.unstarted_machine(number, **settings, **join))
            machines[-1].start()
            machines[-1].wait_ready()
        if count % 2 == 1:
            self.all.wait_voters()
        return machines


class Capture:
    """Records the TCP payload that machines send to each other, but not that of the test's own
    clients. A context manager."""

    def __init__(self) -> None:
        self._socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ALL_PROTOCOLS))
        self._socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 24)
        self._socket.settimeout(0.05)
        self._flows: dict[tuple[str, str, bytes], bytearray] = {}
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self) -> Capture:
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        self._thread.join()
        self._socket.close()

    def contains(self, text: str) -> bool:
        return any(text.encode() in flow for flow in self._flows.values())

    def senders(self) -> set[str]:
        return {sender for (sender, _, _), flow in self._flows.items() if flow}

    def _run(self) -> None:
        while not self._stop.is_set():
            try:
                self._note(*self._socket.recvfrom(1 << 17))
            except TimeoutError:
                pass
        self._socket.setblocking(False)
        try:
            for _ in range(100_000):  # the frames that have arrived before the end
                self._note(*self._socket.recvfrom(1 << 17))
        except BlockingIOError:
            pass

    def _note(self, frame: bytes, origin: tuple) -> None:
        # A frame passes the bridge twice: in from its sender, and out to its receiver.
        if origin[2] == socket.PACKET_OUTGOING or frame[12:ETHERNET_HEADER_BYTES] != IPV4:
            return
        packet = frame[ETHERNET_HEADER_BYTES:]
        protocol, *addresses = struct.unpack_from("!9xB2x4s4s", packet)
        sender, receiver = map(socket.inet_ntoa, addresses)
        if protocol != TCP or not sender.startswith(SUBNET):
            return
        if NamespaceNetwork.HUB_ADDRESS not in (sender, receiver):
            segment = packet[(packet[0] & 15) * 4:]
            flow = self._flows.setdefault((sender, receiver, segment[:4]), bytearray())
            flow += segment[(segment[12] >> 4) * 4:]
