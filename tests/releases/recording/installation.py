"""The processes that work on one recorded folder."""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path
from typing import Any, Mapping

from harness.gavel_process import (CLUSTER_TOKEN, PORT_VARIABLES, URL_VARIABLES, GavelProcess,
                                   clean_environment, free_port)
from harness.http_client import HOST, Answer, call, is_ready
from harness.raft_cluster import DEFAULTS as RAFT_TIMES
from harness.waiting import limit_s, wait_for

from .clock import clock_at, remove_shared_memory

ADMIN_TOKEN = "the-operators-of-the-recordings"
ADMIN = {"Authorization": f"Bearer {ADMIN_TOKEN}"}
PUBLIC_URL = "http://localhost:8080"
NODES = (1, 2, 3)
VIEWS = ("bidding_service", "history_service", "notifier_service")


class StoredPorts:
    """The log has the URLs of nodes and webhooks, so a folder needs the same ports for ever. Only
    one test at a time has them: the lock is an abstract socket, which ends with its process."""

    COUNT = 10

    def __init__(self, first: int) -> None:
        self.nodes = {number: first + number for number in NODES}
        self.working_webhook = first + 4
        self.failing_webhook = first + 5
        self._lock = socket.socket(socket.AF_UNIX)
        wait_for(lambda: _binds(self._lock, f"\0gavel-recorded-ports-{first}"), 300,
                 f"no other test uses the ports from {first}")
        for port in range(first, first + self.COUNT):
            with socket.socket() as probe:
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                if not _binds(probe, (HOST, port)):
                    self.release()
                    raise unittest.SkipTest(f"another program uses port {port}")

    def release(self) -> None:
        self._lock.close()


def _binds(unbound: socket.socket, address: Any) -> bool:
    try:
        unbound.bind(address)
    except OSError:
        return False
    return True


def _url(port: int) -> str:
    return f"http://{HOST}:{port}"


class Installation:
    """Runs in a temporary folder, with relative paths. The layouts and their data folders:

    machine       all services in one process: data/
    coordinated   the same, and a coordinator of two-phase commit: data/
    cluster       three Raft nodes: node1/ to node3/; a process for each other service and for a
                  coordinator: data/
    joined        a machine (data/) that two others have joined (node2/, node3/)
    """

    def __init__(self, executable: str, layout: str, stored: StoredPorts,
                 settings: Mapping[str, str]) -> None:
        self.executable = executable
        self.layout = layout
        self.stored = stored
        self.folder = Path(tempfile.mkdtemp(prefix="gavel-test-"))
        self.processes: dict[str, GavelProcess] = {}
        self.clock: dict[str, str] = {}
        self.started_with: dict[str, str] = {}  # all settings of the last start()
        self.has_outages = True  # False: the time before a start does not count as one
        self._ahead_s = 0.0
        self._pids: list[int] = []
        help_text = self.run("--help", settings={})
        self.services = [name for name, setting in PORT_VARIABLES.items() if setting in help_text]
        self.ports = {name: free_port() for name in self.services}
        self.environment = {"DATA_DIR": "data", "BIND_ADDRESS": HOST, "PUBLIC_URL": PUBLIC_URL,
                            "CLUSTER_TOKEN": CLUSTER_TOKEN, "ADMIN_TOKEN": ADMIN_TOKEN,
                            "WEBHOOK_ALLOW_PRIVATE": "1", **RAFT_TIMES, **settings}
        {"machine": self._add_machine, "coordinated": self._add_coordinated,
         "cluster": self._add_cluster, "joined": self._add_joined}[layout]()

    # ---- Layouts ----

    def _add(self, name: str, **environment: str) -> None:
        process = GavelProcess({**self.environment, **environment}, self.folder / f"{name}.log",
                               name)
        process.executable = self.executable
        self.processes[name] = process

    def _set_ports(self) -> None:
        self.environment |= {PORT_VARIABLES[name]: str(self.ports[name]) for name in self.services}

    def _urls(self, auction_urls: list[str]) -> dict[str, str]:
        """For a separate process, whose defaults are the host names of Docker Compose."""
        urls = {variable: _url(self.ports[name])
                for name, variable in URL_VARIABLES.items() if name in self.ports}
        return urls | {"AUCTION_SERVICE_URL": ",".join(auction_urls)}

    def _add_machine(self) -> None:
        self._set_ports()
        self._add("gavel")

    def _add_coordinator(self, auction_urls: list[str]) -> None:
        self.ports["coordinator"] = free_port()
        participants = [f"auction_service={'|'.join(auction_urls)}",
                        *(f"{name}={_url(self.ports[name])}" for name in VIEWS)]
        self._add("coordinator", SERVICE="two_phase_coordinator",
                  COORDINATOR_PORT=str(self.ports["coordinator"]),
                  PARTICIPANTS=",".join(participants), TWO_PHASE_TIMEOUT_MS="10000",
                  **self._urls(auction_urls))
        self.environment["COORDINATOR_URL"] = _url(self.ports["coordinator"])

    def _add_coordinated(self) -> None:
        self._add_coordinator([_url(self.ports["auction_service"])])
        self._add_machine()

    def _add_cluster(self) -> None:
        urls = {number: _url(port) for number, port in self.stored.nodes.items()}
        self._add_coordinator(list(urls.values()))
        self.environment |= self._urls(list(urls.values()))
        for number, port in self.stored.nodes.items():
            self.ports[f"node{number}"] = port
            self._add(f"node{number}", SERVICE="raft_node", DATA_DIR=f"node{number}",
                      RAFT_NODE_ID=str(number), RAFT_NODE_PORT=str(port),
                      RAFT_PEERS=",".join(f"{number}={url}" for number, url in urls.items()))
        self._set_ports()
        self.ports["auction_service"] = self.stored.nodes[1]
        for name in self.services:
            if name not in ("auction_service", "go_gateway"):
                self._add(name, SERVICE=name)

    def _add_joined(self) -> None:
        self.ports["auction_service"] = self.ports["node1"] = self.stored.nodes[1]
        self._add_machine()
        for number in NODES[1:]:
            self.ports[f"node{number}"] = port = self.stored.nodes[number]
            own = {PORT_VARIABLES[name]: str(free_port()) for name in self.services}
            self._add(f"node{number}", **own | {"AUCTION_SERVICE_PORT": str(port)},
                      DATA_DIR=f"node{number}", JOIN=_url(self.stored.nodes[1]),
                      ACCOUNTS_SERVICE_URL=_url(self.ports["accounts_service"]))

    # ---- Processes ----

    def set_clock(self, unix_s: float) -> None:
        """For the processes that start from now on."""
        self.clock = clock_at(unix_s)
        self._ahead_s = int(self.clock["FAKETIME"])

    def now(self) -> float:
        """The time that the processes see."""
        return time.time() + self._ahead_s

    def start(self, **settings: str) -> None:
        """`settings` apply to this start only."""
        self.started_with = self.environment | settings
        for name in self.processes:
            self.start_process(name, **settings)
        self.wait_until_ready()

    def start_process(self, name: str, **settings: str) -> GavelProcess:
        """Does not wait until it is ready."""
        process = self.processes[name]
        usual = process.environment
        if not self.has_outages:
            self._mark_as_serving(self.folder / usual["DATA_DIR"])
        process.environment = {**usual, **self.clock, **settings}
        process.start()
        process.environment = usual
        self._pids.append(process.pid)
        return process

    def _mark_as_serving(self, data_dir: Path) -> None:
        """A release has set the time of this file while it served, and archives keep no times."""
        if data_dir.exists():
            (data_dir / "alive").touch()
            os.utime(data_dir / "alive", (self.now() + 60, self.now() + 60))

    def wait_until_ready(self) -> None:
        wait_for(self._is_ready, 60, "all services are ready")
        self.wait_for_views()

    def _is_ready(self) -> bool:
        for process in self.processes.values():
            if not process.running:
                raise AssertionError(f"{process.name} ended:\n{process.last_log_lines()}")
        return (all(is_ready(port) for name, port in self.ports.items() if name != "go_gateway")
                and all(self.call("GET", "/readyz", service=name).json.get("connected")
                        for name in VIEWS))

    def wait_for_views(self) -> None:
        """Until the gateway, the history and the notices have all that the log has now."""
        def have_all() -> bool:
            log = self.call("GET", "/auctions?level=linearizable&limit=1&bids=0",
                            service="auction_service")
            return log.status == 200 and all(
                self.call("GET", f"/api/{view}?limit=1&min_index={log.headers['gavel-index']}",
                          headers=ADMIN).status == 200
                for view in ("auctions", "history", "notifications"))

        wait_for(have_all, 30, "the views have read the log")

    def stop(self) -> None:
        for process in reversed(self.processes.values()):
            if process.running and (status := process.stop()) != 0:
                raise AssertionError(f"{process.name} ended with {status}")

    def kill(self) -> None:
        for process in self.processes.values():
            process.kill()
        while self._pids:
            remove_shared_memory(self._pids.pop())

    def run(self, *arguments: str, stdin: str = "",
            settings: Mapping[str, str] | None = None) -> str:
        """The output of a command that must succeed. By default it has the server's settings."""
        environment = self.environment if settings is None else settings
        done = subprocess.run([self.executable, *arguments], cwd=self.folder, input=stdin,
                              env={**clean_environment(), **self.clock, **environment},
                              capture_output=True, text=True, timeout=limit_s(60), check=False)
        if done.returncode != 0:
            raise AssertionError(f"gavel {' '.join(arguments)}: status {done.returncode}\n"
                                 f"{done.stdout}{done.stderr}")
        return done.stdout

    def call(self, method: str, path: str, body: Any = None,
             headers: Mapping[str, str] | None = None, service: str = "gateway") -> Answer:
        return call(self.ports[service], method, path, body, headers)

    def explain(self) -> str:
        logs = "\n".join(process.last_log_lines() for process in self.processes.values())
        return f"{logs}\n  data and logs kept in {self.folder}"

    def remove_files(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
