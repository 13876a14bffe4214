"""Raft nodes as real processes, each with its own data folder."""

from __future__ import annotations

import http.client
import os
import shutil
import signal
import tempfile
from pathlib import Path
from typing import Any, Collection, Mapping

from .gavel_process import LOG_LINES_SHOWN, GavelProcess
from .http_client import Answer, Client, call
from .network import LoopbackNetwork, NamespaceNetwork
from .waiting import wait_for

NO_ANSWER = (OSError, http.client.HTTPException)
ASK_TIMEOUT_S = 1.0
# Short, to keep the tests fast, but above the pauses of a process on a busy machine: each of those
# would replace the leader. With sanitizers, a node may need longer for a heartbeat.
SLOW = float(os.environ.get("GAVEL_TEST_RAFT_SLOW") or 1)
HEARTBEAT_MS = round(100 * SLOW)
ELECTION_MS = (round(500 * SLOW), round(1000 * SLOW))
DEFAULTS: Mapping[str, str] = {"RAFT_HEARTBEAT_MS": str(HEARTBEAT_MS),
                               "RAFT_ELECTION_TIMEOUT_MS": f"{ELECTION_MS[0]}-{ELECTION_MS[1]}"}


class RaftNode:
    """One node. Its address and folder stay the same through kill() and start()."""

    def __init__(self, node_id: int, host: str, port: int, process: GavelProcess, data_dir: Path):
        self.id = node_id
        self.host = host
        self.port = port
        self.process = process
        self.data_dir = data_dir
        self.paused = False
        # Where clients write: the node itself, or the gateway beside it.
        self.client_port = port
        self.auctions_path = "/auctions"

    @property
    def url(self) -> str:
        return f"http://{self.host}:{self.port}"

    @property
    def alive(self) -> bool:
        return self.process.running and not self.paused

    def start(self) -> None:
        self.process.start()

    def kill(self) -> None:
        """SIGKILL: the node completes nothing."""
        self.process.kill()
        self.paused = False

    def stop(self) -> int:
        self.resume()
        return self.process.stop()

    def pause(self) -> None:
        self.process.signal(signal.SIGSTOP)
        self.paused = True

    def resume(self) -> None:
        if self.paused:
            self.paused = False
            self.process.signal(signal.SIGCONT)

    def restart(self) -> None:
        self.stop()
        self.start()

    def client(self, timeout_s: float = 10) -> Client:
        return Client(self.client_port, timeout_s, self.host)

    def call(self, method: str, path: str, body: Any = None,
             headers: Mapping[str, str] | None = None, timeout_s: float = 10) -> Answer:
        """Without `headers`, the request has the token of the cluster."""
        if headers is None:
            headers = {"Gavel-Cluster-Token": self.process.environment["CLUSTER_TOKEN"]}
        return call(self.port, method, path, body, headers, timeout_s, self.host)

    def ask(self, path: str) -> dict | None:
        """The JSON answer to a GET, or None without an answer of status 200."""
        if not self.alive:
            return None
        try:
            answer = self.call("GET", path, timeout_s=ASK_TIMEOUT_S)
        except NO_ANSWER:
            return None
        return answer.json if answer.status == 200 else None

    def status(self) -> dict:
        return self.ask("/raft/status") or {}

    def wait_snapshot(self, index: int) -> None:
        """Waits for a snapshot at this entry or a later one. A node stores it in the background,
        and until then a follower that is behind gets the entries instead."""
        wait_for(lambda: self.status().get("snapshot_index", 0) >= index, 30,
                 f"node {self.id} has a snapshot at entry {index}")

    def log(self) -> str:
        return self.process.log()

    def wait_refused(self, seconds: float = 10) -> str:
        """For a node that refuses to serve: waits until it ends, and returns its log."""
        status = self.process.wait(seconds)
        if status == 0:
            raise AssertionError(f"node {self.id} ended with 0:\n{self.process.last_log_lines()}")
        return self.log()


class RaftCluster:
    """Owns its nodes. All have the same RAFT_PEERS, which names the first `size` nodes."""

    def __init__(self, size: int, network: LoopbackNetwork | NamespaceNetwork | None = None,
                 environment: Mapping[str, str] | None = None,
                 data_dirs: Mapping[int, Path] | None = None):
        self.folder = Path(tempfile.mkdtemp(prefix="gavel-test-"))
        self.size = size
        self.network = network or LoopbackNetwork()
        self.environment = {**DEFAULTS, **(environment or {})}
        self._data_dirs = data_dirs or {}
        self.places = {number: self.network.place(number) for number in range(1, size + 1)}
        self.peers = self._list_of(self.places)
        self.nodes: dict[int, RaftNode] = {}
        for number in self.places:
            self._add(number, {"RAFT_PEERS": self.peers})

    @staticmethod
    def _list_of(places: Mapping[int, tuple[str, int]]) -> str:
        return ",".join(f"{number}=http://{host}:{port}"
                        for number, (host, port) in sorted(places.items()))

    def _add(self, number: int, environment: Mapping[str, str]) -> RaftNode:
        host, port = self.places[number]
        data_dir = self._data_dirs.get(number, self.folder / f"node{number}.data")
        settings = {"SERVICE": "raft_node", "RAFT_NODE_PORT": str(port), "BIND_ADDRESS": host,
                    "DATA_DIR": str(data_dir), **self.environment, **environment}
        if "JOIN" not in settings:
            settings.setdefault("RAFT_NODE_ID", str(number))
        process = GavelProcess(settings, self.folder / f"node{number}.log", f"node{number}",
                               self.network.enter(number))
        self.nodes[number] = RaftNode(number, host, port, process, data_dir)
        return self.nodes[number]

    def new_node(self, number: int, asked: RaftNode) -> RaftNode:
        """A node that joins through the member `asked` when it starts. `number` must be the next
        id that the cluster assigns."""
        self.places[number] = self.network.place(number)
        return self._add(number, {"JOIN": asked.url})

    # ---- All nodes ----

    @property
    def urls(self) -> list[str]:
        return [node.url for node in self.nodes.values()]

    def start(self) -> RaftCluster:
        for node in self.nodes.values():
            if not node.process.running:
                node.start()
        self.wait_leader()
        return self

    def kill(self) -> None:
        for node in self.nodes.values():
            node.kill()

    def stop(self) -> None:
        for node in self.nodes.values():
            if node.process.running:
                status = node.stop()
                if status != 0:
                    raise AssertionError(f"node {node.id} ended with {status}")

    def alive(self) -> list[RaftNode]:
        return [node for node in self.nodes.values() if node.alive]

    def others(self, *but: RaftNode) -> list[RaftNode]:
        return [node for node in self.nodes.values() if node not in but]

    # ---- Agreement ----

    def leader_now(self, among: Collection[RaftNode] | None = None) -> RaftNode | None:
        """The leader that a majority of the cluster follows. None if there is none, or if several
        nodes report that they lead."""
        statuses = {node: node.status() for node in (among or self.alive())}
        leaders = [node for node, status in statuses.items() if status.get("role") == "leader"]
        if len(leaders) != 1:
            return None
        following = [status for status in statuses.values()
                     if status.get("leader_id") == leaders[0].id and
                     status.get("term") == statuses[leaders[0]]["term"]]
        return leaders[0] if 2 * len(following) > len(self.nodes) else None

    def wait_leader(self, among: Collection[RaftNode] | None = None,
                    seconds: float = 20) -> RaftNode:
        def found() -> RaftNode | None:
            for node in self.alive() if among is None else ():
                if not node.process.running:
                    raise AssertionError(f"node {node.id} ended:\n{node.process.last_log_lines()}")
            return self.leader_now(among)

        try:
            return wait_for(found, seconds, "exactly one node leads, and a majority follows it")
        except AssertionError as error:
            statuses = {node.id: node.status() for node in self.nodes.values()}
            raise AssertionError(f"{error}; {statuses}") from error

    def wait_equal_books(self, nodes: Collection[RaftNode] | None = None,
                         seconds: float = 30) -> dict:
        """Waits until all nodes have the same index and hash, and no entry is pending."""
        shown: dict[int, dict | None] = {}

        def equal() -> dict | None:
            chosen = list(nodes or self.alive())
            shown.clear()
            shown.update({node.id: node.ask("/book") for node in chosen})
            books = list(shown.values())
            if books[0] is None or any(book != books[0] for book in books):
                return None
            # After a restart, equal books may all be outdated, so no entry may be pending.
            settled = all(node.status().get(name) == books[0]["index"] for node in chosen
                          for name in ("applied_index", "commit_index", "last_index"))
            return books[0] if settled and all(node.ask("/readyz") for node in chosen) else None

        try:
            return wait_for(equal, seconds, "all nodes have the same book")
        except AssertionError as error:
            raise AssertionError(f"{error}; {shown}") from error

    # ---- Members ----

    def roles(self) -> dict[int, str]:
        """The role of each member of the cluster, by its id."""
        members = self.wait_leader().ask("/raft/members")["members"]
        return {member["id"]: member["role"] for member in members}

    def wait_voters(self) -> None:
        """Waits until exactly the nodes of the test are members, and all have a vote."""
        voters = {number: "voter" for number in self.nodes}
        wait_for(lambda: self.roles() == voters, 30, f"the voters are {sorted(voters)}")

    # ---- Failures ----

    def explain(self) -> str:
        lines = []
        for node in self.nodes.values():
            log = [line for line in node.log().splitlines() if "RPC AppendEntries" not in line]
            lines += [f"  node {node.id}| {line}" for line in log[-LOG_LINES_SHOWN:]]
        return "\n".join(lines) + f"\n  data and logs kept in {self.folder}"

    def remove_files(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
