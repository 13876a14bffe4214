"""PostgreSQL servers of their own, in temporary folders: a single one, and three under Patroni."""

from __future__ import annotations

import contextlib
import json
import os
import pwd
import shutil
import signal
import subprocess
import tempfile
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Sequence

from .gavel_process import die_with_the_test, free_port
from .http_client import HOST
from .waiting import limit_s, wait_for


def newest_programs(versions: Path) -> Path:
    """The programs of the newest version that has a server; without one, a folder that has none."""
    folders = [server.parent for server in versions.glob("[0-9]*/bin/postgres")]
    return max(folders, key=lambda folder: float(folder.parent.name), default=versions)


PROGRAMS = newest_programs(Path("/usr/lib/postgresql"))  # Debian has a folder for each version
TRUST = [f"{kind} all {HOST}/32 trust" for kind in ("host all", "host replication")]


class UnprivilegedUser:
    """PostgreSQL refuses to run as root, so it runs as `nobody` then, in a folder of that user."""

    def __init__(self) -> None:
        self.folder = Path(tempfile.mkdtemp(prefix="gavel-postgres-"))
        self._user = pwd.getpwnam("nobody") if os.getuid() == 0 else None
        if self._user is not None:
            os.chown(self.folder, self._user.pw_uid, self._user.pw_gid)

    def _enter(self) -> None:
        if self._user is not None:
            os.setgroups([])
            os.setgid(self._user.pw_gid)
            os.setuid(self._user.pw_uid)
        die_with_the_test()

    def start(self, command: Sequence[str | Path], output: str) -> subprocess.Popen:
        with open(self.folder / output, "ab") as file:
            return subprocess.Popen(command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=file,
                                    stderr=file, preexec_fn=self._enter,
                                    env={"PATH": os.environ["PATH"], "HOME": str(self.folder)})

    def run(self, command: Sequence[str | Path]) -> None:
        process = self.start(command, "commands.log")
        assert process.wait() == 0, (self.folder / "commands.log").read_text()

    def remove_files(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)


def children_of(parent: int) -> list[int]:
    """Processes that have ended do not count."""
    children = []
    for folder in Path("/proc").iterdir():
        with contextlib.suppress(OSError, ValueError):
            state, its_parent = (folder / "stat").read_text().rpartition(")")[2].split()[:2]
            if int(its_parent) == parent and state != "Z":
                children.append(int(folder.name))
    return children


def is_running(process: int) -> bool:
    with contextlib.suppress(OSError):
        return Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    return False


def kill_postgres(postmaster: int) -> None:
    """SIGKILL for all processes of a server, as if its machine had failed."""
    with contextlib.suppress(ProcessLookupError):
        os.kill(postmaster, signal.SIGSTOP)  # it starts no more
    processes = [postmaster, *children_of(postmaster)]
    for process in processes:
        with contextlib.suppress(ProcessLookupError):
            os.kill(process, signal.SIGKILL)
    wait_for(lambda: not any(map(is_running, processes)), 30, "PostgreSQL has ended")


class Database:
    """What tests need of any server. `url` has all of its addresses."""

    def __init__(self, ports: Sequence[int]):
        self._hosts = ",".join(f"{HOST}:{port}" for port in ports)
        self.url = f"postgresql://gavel@{self._hosts}/postgres"
        self._databases = 0

    def new_database(self) -> str:
        """The URL of a new database."""
        self._databases += 1
        self.query(f"CREATE DATABASE test_{self._databases}")
        return f"postgresql://gavel@{self._hosts}/test_{self._databases}"

    def query(self, sql: str, url: str = "") -> list[list[str]]:
        """The rows, with all values as text."""
        answer = subprocess.run(
            [PROGRAMS / "psql", (url or self.url) + "?target_session_attrs=read-write",
             "--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--field-separator=\x1f",
             "--command", sql], check=True, capture_output=True, text=True)
        return [line.split("\x1f") for line in answer.stdout.splitlines()]


class PostgresServer(Database):
    """Keeps its port and its data through kill() and start()."""

    PACKAGES = "postgresql"

    def __init__(self) -> None:
        port = free_port()
        super().__init__([port])
        self._user = UnprivilegedUser()
        self.folder = self._user.folder
        self._data = self.folder / "data"
        self._user.run([PROGRAMS / "initdb", "--pgdata", self._data, "--username=gavel",
                        "--auth=trust", "--no-sync", "--encoding=UTF8", "--locale=C"])
        with open(self._data / "postgresql.conf", "a", encoding="utf-8") as file:
            file.write(f"listen_addresses = '{HOST}'\nport = {port}\n"
                       f"unix_socket_directories = '{self._user.folder}'\n")
        self._process: subprocess.Popen | None = None

    @staticmethod
    def is_installed() -> bool:
        return (PROGRAMS / "postgres").exists()

    def listen_on_all_addresses(self) -> None:
        """For a server in a network namespace of its test. REQUIRES: it has not started yet"""
        with open(self._data / "postgresql.conf", "a", encoding="utf-8") as file:
            file.write("listen_addresses = '*'\n")
        with open(self._data / "pg_hba.conf", "a", encoding="utf-8") as file:
            file.write("host all all samenet trust\n")

    def start(self) -> PostgresServer:
        self._process = self._user.start([PROGRAMS / "postgres", "-D", self._data], "log")
        wait_for(self._answers, 30, "PostgreSQL answers")
        return self

    def _answers(self) -> bool:
        return subprocess.run([PROGRAMS / "pg_isready", "--quiet", "--dbname", self.url],
                              check=False).returncode == 0

    def kill(self) -> None:
        assert self._process is not None
        kill_postgres(self._process.pid)
        self._process.wait()

    def remove(self) -> None:
        if self._process is not None and self._process.poll() is None:
            self._process.send_signal(signal.SIGINT)  # "fast": ends all connections
            self._process.wait(limit_s(30))
        self._user.remove_files()


class PgBouncer:
    """A pooler in transaction mode for one database. Its sessions take turns."""

    PROGRAM = shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin")

    def __init__(self, url: str) -> None:
        server, port = urllib.parse.urlsplit(url), free_port()
        self.url = f"postgresql://gavel@{HOST}:{port}{server.path}"
        self._user = UnprivilegedUser()
        self._settings = self._user.folder / "pgbouncer.ini"
        self._settings.write_text(
            f"[databases]\n* = host={HOST} port={server.port} user=gavel\n"
            f"[pgbouncer]\nlisten_addr = {HOST}\nlisten_port = {port}\nunix_socket_dir =\n"
            "auth_type = any\npool_mode = transaction\nserver_round_robin = 1\n")
        self._settings.chmod(0o644)
        self._process: subprocess.Popen | None = None

    @classmethod
    def is_installed(cls) -> bool:
        return cls.PROGRAM is not None

    def start(self) -> PgBouncer:
        self._process = self._user.start([str(self.PROGRAM), self._settings], "log")
        wait_for(lambda: subprocess.run([PROGRAMS / "pg_isready", "--quiet", "--dbname", self.url],
                                        check=False).returncode == 0, 30, "PgBouncer answers")
        return self

    def remove(self) -> None:
        if self._process is not None:
            self._process.kill()
            self._process.wait()
        self._user.remove_files()


class PatroniCluster(Database):
    """Three PostgreSQL servers with synchronous replication. Patroni makes one of them the primary,
    and replaces it when it fails."""

    PACKAGES = "postgresql, patroni and etcd-server"
    NODES = 3
    # Seconds. A failed primary is replaced after `ttl`, which newer Patronis raise to 20.
    TIMES = {"ttl": 8, "loop_wait": 1, "retry_timeout": 3}

    def __init__(self) -> None:
        self._ports = [free_port() for _ in range(self.NODES)]
        super().__init__(self._ports)
        self._rest = [free_port() for _ in range(self.NODES)]
        self._etcd_ports = [free_port(), free_port()]
        self._user = UnprivilegedUser()
        self._etcd: subprocess.Popen | None = None
        self._agents: list[subprocess.Popen | None] = [None] * self.NODES

    @staticmethod
    def is_installed() -> bool:
        return (PostgresServer.is_installed() and shutil.which("patroni") is not None and
                shutil.which("etcd") is not None)

    def start(self) -> PatroniCluster:
        clients, peers = (f"http://{HOST}:{port}" for port in self._etcd_ports)
        self._etcd = self._user.start(
            ["etcd", "--name=etcd", f"--data-dir={self._user.folder / 'etcd'}",
             f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}",
             f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}",
             f"--initial-cluster=etcd={peers}"], "etcd.log")
        for node in range(self.NODES):
            self.start_node(node)
        self.wait_until_complete()
        return self

    def start_node(self, node: int) -> None:
        path = self._user.folder / f"node{node}.yml"  # JSON is YAML
        path.write_text(json.dumps(self._settings(node)))
        path.chmod(0o644)
        self._agents[node] = self._user.start(["patroni", path], f"node{node}.log")

    def _settings(self, node: int) -> dict:
        address, rest = f"{HOST}:{self._ports[node]}", f"{HOST}:{self._rest[node]}"
        return {
            "scope": "gavel", "name": f"node{node}",
            "restapi": {"listen": rest, "connect_address": rest},
            "etcd3": {"host": f"{HOST}:{self._etcd_ports[0]}"},
            "bootstrap": {
                "dcs": {**self.TIMES, "synchronous_mode": True, "synchronous_mode_strict": True,
                        "postgresql": {"use_pg_rewind": True}},
                "initdb": [{"encoding": "UTF8"}, {"locale": "C"}, {"auth": "trust"}, "no-sync"]},
            "postgresql": {
                "listen": address, "connect_address": address, "bin_dir": str(PROGRAMS),
                "data_dir": str(self._user.folder / f"data{node}"), "pg_hba": TRUST,
                "pgpass": str(self._user.folder / f"pgpass{node}"),
                "authentication": {name: {"username": "gavel"}
                                   for name in ("superuser", "replication")},
                "parameters": {"unix_socket_directories": str(self._user.folder)}}}

    def members(self) -> list[dict]:
        for port in self._rest:
            with contextlib.suppress(urllib.error.URLError, OSError):
                with urllib.request.urlopen(f"http://{HOST}:{port}/cluster", timeout=3) as answer:
                    return json.load(answer)["members"]
        return []

    def wait_until_complete(self) -> None:
        """There is a primary with a synchronous standby, and a third node to replace either."""
        def is_complete() -> bool:
            members = self.members()
            roles = sorted(member["role"] for member in members
                           if member["state"] in ("running", "streaming"))
            return roles == ["leader", "replica", "sync_standby"]

        wait_for(is_complete, 120, f"all nodes are replicated; see {self._user.folder}")

    def kill(self) -> int:
        """Kills the primary with its agent, and returns its number for start_node()."""
        name = next(member["name"] for member in self.members() if member["role"] == "leader")
        node = int(name.removeprefix("node"))
        self._kill_node(node)
        return node

    def _kill_node(self, node: int) -> None:
        agent = self._agents[node]
        if agent is not None:
            agent.kill()
            agent.wait()
        with contextlib.suppress(OSError, IndexError):
            pid_file = self._user.folder / f"data{node}/postmaster.pid"
            kill_postgres(int(pid_file.read_text().split()[0]))

    def remove(self) -> None:
        for node in range(self.NODES):
            self._kill_node(node)
        if self._etcd is not None:
            self._etcd.kill()
            self._etcd.wait()
        self._user.remove_files()
