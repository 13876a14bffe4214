"""Servers on this machine that `run_benchmarks` measures: Gavel, and others to compare it with."""

from __future__ import annotations

import collections
import contextlib
import json
import os
import resource
import socket
import subprocess
import tempfile
import time
import urllib.error
import urllib.request
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable

SERVICES = ("auction_service", "bidding_service", "history_service", "notifier_service", "gateway",
            "frontend")
FOLLOWERS = SERVICES[1:5]  # of the feed
PARTICIPANTS = SERVICES[:4]  # of two-phase commit
NODES = 3  # of a cluster
LOCALHOST = "127.0.0.1"  # Gavel calls any other address on loopback with TLS
START_LIMIT_S, END_LIMIT_S = 120.0, 30.0
NCHAN_MODULE = Path("/usr/lib/nginx/modules/ngx_nchan_module.so")
NCHAN_CONFIGURATION = """\
load_module {module};
daemon off;
{user}
worker_processes 1;
worker_rlimit_nofile {files};
pid {folder}/nginx.pid;
error_log {folder}/error.log warn;
events {{ worker_connections {connections}; }}
http {{
    access_log off;
    client_body_temp_path {folder}/body;
    proxy_temp_path {folder}/proxy;
    fastcgi_temp_path {folder}/fastcgi;
    uwsgi_temp_path {folder}/uwsgi;
    scgi_temp_path {folder}/scgi;
    keepalive_requests 1000000;
    nchan_shared_memory_size 128m;
    server {{
        listen 127.0.0.1:{port} backlog=4096;
        location = /publish {{
            nchan_publisher;
            nchan_channel_id benchmark;
            nchan_message_buffer_length 10;
        }}
        location = /subscribe {{
            nchan_subscriber eventsource;
            nchan_channel_id benchmark;
            nchan_subscriber_first_message newest;
        }}
    }}
}}
"""


class ServerError(Exception):
    """A server cannot be used. The text says what to do."""


# The sockets that reserve the newest ports. Their servers have started before they are closed.
_reserved: collections.deque[socket.socket] = collections.deque()
RESERVED_PORTS = 100


def free_urls(count: int, host: str = LOCALHOST) -> list[str]:
    """Addresses on loopback. A bound socket keeps the kernel from giving each port to a later call
    or to a connection. A server with SO_REUSEADDR can bind it too, since it does not listen."""
    urls = []
    for _ in range(count):
        held = socket.socket()
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        held.bind((host, 0))
        held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)  # cpp-httplib sets only this one
        urls.append(f"http://{host}:{held.getsockname()[1]}")
        _reserved.append(held)
        if len(_reserved) > RESERVED_PORTS:
            _reserved.popleft().close()
    return urls


def port_of(url: str) -> str:
    return url.rpartition(":")[2]


def exchange(url: str, value: dict | None = None, headers: dict[str, str] | None = None) -> dict:
    """The JSON answer to a GET, or to a POST of the value. OSError when it is no success."""
    body = None if value is None else json.dumps(value).encode()
    request = urllib.request.Request(url, body,
                                     {"Content-Type": "application/json", **(headers or {})})
    with urllib.request.urlopen(request, timeout=60) as answer:
        return json.load(answer)


@dataclass
class Server:
    """One or more processes that are measured as one server. A context manager that owns them."""

    folder: Path  # for logs
    commands: dict[str, tuple[list[str], dict[str, str]]]  # by name: command and environment
    urls: list[str]
    # Whether the server at this URL is ready for load, as a single one or as the leader.
    is_ready: Callable[[str], bool]
    start_limit_s: float = START_LIMIT_S
    url: str = ""  # of the one that is ready
    processes: dict[str, subprocess.Popen] = field(default_factory=dict)

    def __enter__(self) -> Server:
        try:
            for name in self.commands:
                self.start(name)
            self._wait_until_ready()
        except BaseException:
            self.__exit__()
            raise
        return self

    def start(self, name: str) -> None:
        """Starts one of the processes, perhaps again."""
        command, environment = self.commands[name]
        with open(self.folder / f"{name}.log", "ab") as log:
            self.processes[name] = subprocess.Popen(
                command, env={**os.environ, **environment}, stdin=subprocess.DEVNULL, stdout=log,
                stderr=log)

    def __exit__(self, *_) -> None:
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            try:
                process.wait(END_LIMIT_S)
            except subprocess.TimeoutExpired:
                process.kill()
                process.wait()

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + self.start_limit_s
        while time.monotonic() < deadline:
            for url in self.urls:
                with contextlib.suppress(OSError, ValueError):
                    if self.is_ready(url):
                        self.url = url
                        return
            for name, process in self.processes.items():
                if process.poll() is not None:
                    log = (self.folder / f"{name}.log").read_text(errors="replace")
                    raise ServerError(f"{name} ended at its start:\n{log[-2_000:]}")
            time.sleep(0.005)
        raise ServerError(f"{', '.join(self.processes)} did not become ready")

    @property
    def pid(self) -> int:
        """Of the process that serves the URL: of several services, the gateway."""
        return self.processes.get("gateway", next(iter(self.processes.values()))).pid


def feed_indexes(server: Server) -> list[int]:
    """The last entry of the log that each service of a Gavel in one process has read."""
    token = (server.folder / "cluster.token").read_text(encoding="ascii").strip()
    (_, environment), = server.commands.values()
    lines = []
    for service in FOLLOWERS:
        port = environment[f"{service.upper()}_PORT"]
        request = urllib.request.Request(f"http://127.0.0.1:{port}/metrics",
                                         headers={"Gavel-Cluster-Token": token})
        with urllib.request.urlopen(request, timeout=60) as answer:
            lines += answer.read().decode().splitlines()
    return [int(float(line.split()[-1])) for line in lines if line.startswith("gavel_feed_index{")]


def wait_for(condition: Callable[[], bool], what: str) -> None:
    """A request of the condition that fails counts as "not yet"."""
    deadline = time.monotonic() + START_LIMIT_S
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if condition():
                return
        time.sleep(0.2)
    raise ServerError(f"not within {START_LIMIT_S:.0f} s: {what}")


def wait_for_followers(server: Server, limit_s: float) -> None:
    """Returns when all services of a Gavel in one process have the same events. Unlike wait_for(),
    it asks only once a second, because its requests fall into the count of instructions."""
    deadline = time.monotonic() + limit_s
    while len(set(feed_indexes(server))) != 1:
        if time.monotonic() > deadline:
            raise ServerError("the services did not get all events in time")
        time.sleep(1)


def gavel(executable: str, folder: Path, apart: bool = False, coordinated: bool = False,
          more_gateways: int = 0, start_limit_s: float = START_LIMIT_S,
          settings: dict[str, str] | None = None, host: str = LOCALHOST) -> Server:
    """One process, or one for each service and for each further gateway. Coordinated: creates and
    closes go through two-phase commit, with a process for each service and one for the coordinator.
    """
    others = ("coordinator", "accounts_service")
    urls = dict(zip((*SERVICES, *others), free_urls(len(SERVICES) + len(others), host)))
    environment = {"DATA_DIR": str(folder), "LOG_LEVEL": "warning", "BIND_ADDRESS": host}
    if host != LOCALHOST:
        environment["ADVERTISE_URL"] = urls["auction_service"]
    environment |= settings or {}
    for service, url in urls.items():
        environment[f"{service.upper()}_PORT"] = port_of(url)
        if service in SERVICES or (service == "coordinator" and coordinated):
            environment[f"{service.upper()}_URL"] = url
    names = list(SERVICES) if apart or coordinated else ["gavel"]
    if coordinated:
        names.append("two_phase_coordinator")
        environment["PARTICIPANTS"] = ",".join(f"{one}={urls[one]}" for one in PARTICIPANTS)
    commands = {name: ([executable], environment | ({"SERVICE": name} if name != "gavel" else {}))
                for name in names}
    gateways = [urls["gateway"], *free_urls(more_gateways, host)]
    for number, url in enumerate(gateways[1:], 2):
        commands[f"gateway_{number}"] = (
            [executable], environment | {"SERVICE": "gateway", "GATEWAY_PORT": port_of(url)})
    return Server(folder, commands, gateways, lambda url: url == gateways[0] and all(
        exchange(f"{gateway}/readyz") for gateway in gateways), start_limit_s)


def node_url(machine: Server) -> str:
    """Of the Raft node of a Gavel in one process."""
    return machine.commands["gavel"][1]["AUCTION_SERVICE_URL"]


def joined_machines(stack: contextlib.ExitStack, executable: str, settings: dict[str, str],
                    data: Path | None = None, host: str = LOCALHOST) -> list[Server]:
    """Three machines with all services, which all vote. The first one leads. `settings` needs a
    CLUSTER_TOKEN. The stack ends the machines and deletes their data."""
    machines: list[Server] = []
    for _ in range(NODES):
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gavel-", dir=data)))
        machines.append(stack.enter_context(gavel(executable, folder, settings=settings, host=host)))
        port = machines[0].commands["gavel"][1]["ACCOUNTS_SERVICE_PORT"]
        settings = settings | {"JOIN": node_url(machines[0]),
                               "ACCOUNTS_SERVICE_URL": f"http://{host}:{port}"}
    deadline = time.monotonic() + START_LIMIT_S
    while time.monotonic() < deadline:
        answer = exchange(f"{node_url(machines[0])}/raft/members",
                          headers={"Gavel-Cluster-Token": settings["CLUSTER_TOKEN"]})
        if [member["role"] for member in answer["members"]] == ["voter"] * NODES:
            return machines
        time.sleep(0.05)
    raise ServerError("not all machines became voters")


def gavel_cluster(executable: str, folder: Path) -> Server:
    """Three Raft nodes."""
    urls = free_urls(NODES)
    peers = ",".join(f"{number}={url}" for number, url in enumerate(urls, 1))
    commands = {f"node-{number}": ([executable], {
        "SERVICE": "raft_node", "RAFT_NODE_ID": str(number), "RAFT_NODE_PORT": port_of(url),
        "RAFT_PEERS": peers, "BIND_ADDRESS": "127.0.0.1", "LOG_LEVEL": "warning",
        "DATA_DIR": str(folder / f"node-{number}"), "SECRETS_DIR": str(folder)})
        for number, url in enumerate(urls, 1)}
    return Server(folder, commands, urls,
                  lambda url: exchange(f"{url}/raft/status").get("role") == "leader")


def etcd_cluster(folder: Path) -> Server:
    """Three nodes of etcd as it comes, with its HTTP gateway, which is on by default."""
    urls, peers = free_urls(NODES), free_urls(NODES)
    everyone = ",".join(f"node{number}={url}" for number, url in enumerate(peers))
    commands = {f"etcd-{number}": ([
        "etcd", f"--name=node{number}", f"--data-dir={folder / f'etcd-{number}'}",
        f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
        f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
        f"--initial-cluster={everyone}", "--logger=zap", "--log-level=error"], {})
        for number, (url, peer) in enumerate(zip(urls, peers))}

    def leads(url: str) -> bool:
        status = exchange(f"{url}/v3/maintenance/status", {})
        return status.get("leader", "0") == status["header"]["member_id"]

    return Server(folder, commands, urls, leads)


def bare_http_server(executable: str, folder: Path) -> Server:
    """cpp-httplib as it comes, echoing JSON."""
    url, = free_urls(1)
    return Server(folder, {"bare_http_server": ([executable, port_of(url)], {})}, [url],
                  lambda one: bool(exchange(f"{one}/livez")))


def nchan(folder: Path) -> Server:
    """nginx with nchan, and one worker."""
    url, = free_urls(1)
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    (folder / "nginx.conf").write_text(NCHAN_CONFIGURATION.format(
        module=NCHAN_MODULE, folder=folder, port=port_of(url), files=files,
        connections=min(files - 100, 100_000), user="user root;" if os.getuid() == 0 else ""))

    def is_ready(one: str) -> bool:
        with contextlib.suppress(urllib.error.HTTPError):  # a worker answers, if with 404
            urllib.request.urlopen(one, timeout=5).close()
        return True

    command = ["nginx", "-p", str(folder), "-c", str(folder / "nginx.conf")]
    return Server(folder, {"nginx": (command, {})}, [url], is_ready)


def thread_seconds(pid: int) -> dict[str, float]:
    """The processor time of a process so far, by the names of its threads."""
    seconds: dict[str, float] = {}
    for thread in Path(f"/proc/{pid}/task").iterdir():
        name = (thread / "comm").read_text(encoding="ascii").strip()
        ran_ns = int((thread / "schedstat").read_text(encoding="ascii").split()[0])
        seconds[name] = seconds.get(name, 0) + ran_ns / 1e9
    return seconds


def worker_of(pid: int) -> int:
    """The first child of a process: of nginx, the worker."""
    return int(Path(f"/proc/{pid}/task/{pid}/children").read_text(encoding="ascii").split()[0])
