"""Runs the executable: all services in one process, or one process for each service."""

from __future__ import annotations

import ctypes
import os
import shutil
import signal
import socket
import subprocess
import tempfile
from pathlib import Path
from typing import Callable, Mapping, Sequence

from . import shapes
from .faults import watch
from .http_client import HOST, HOSTS, Answer, Client, call, url_of
from .log_reader import LogReader
from .waiting import limit_s, wait_for

ROOT = Path(__file__).resolve().parents[3]
EXECUTABLE = os.environ.get("GAVEL_BIN") or str(ROOT / "build/release/gavel")
LOG_LINES_SHOWN = 40
STOP_WITHIN_S = 5.0  # the promise for SIGTERM and SIGINT
# A stop waits for threads of low priority, which get little time beside other tests.
HANGS_AFTER_S = 30.0
PR_SET_PDEATHSIG = 1
# Separate services listen here, because calls to 127.0.0.1 skip TLS.
SERVICES_HOST = "127.0.2.1"

PORT_VARIABLES = {
    "gateway": "GATEWAY_PORT",
    "auction_service": "AUCTION_SERVICE_PORT",
    "bidding_service": "BIDDING_SERVICE_PORT",
    "history_service": "HISTORY_SERVICE_PORT",
    "notifier_service": "NOTIFIER_SERVICE_PORT",
    "accounts_service": "ACCOUNTS_SERVICE_PORT",
    "frontend": "FRONTEND_PORT",
    "go_gateway": "GO_GATEWAY_PORT",
}
URL_VARIABLES = {
    "gateway": "GATEWAY_URL",
    "auction_service": "AUCTION_SERVICE_URL",
    "bidding_service": "BIDDING_SERVICE_URL",
    "history_service": "HISTORY_SERVICE_URL",
    "notifier_service": "NOTIFIER_SERVICE_URL",
    "accounts_service": "ACCOUNTS_SERVICE_URL",
}
SERVICES = ("auction_service", "bidding_service", "history_service", "notifier_service",
            "accounts_service", "gateway", "frontend")

# The secret of every installation in the tests. A request with CLUSTER comes from a service; with
# OPERATOR, that service acts for the house, which may do everything.
CLUSTER_TOKEN = "the cluster of the tests"
CLUSTER = {"Gavel-Cluster-Token": CLUSTER_TOKEN}
OPERATOR = {**CLUSTER, "Gavel-Caller": "house"}

_libc = ctypes.CDLL(None)
_held_ports: list[socket.socket] = []


def die_with_the_test() -> None:
    _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def free_port(host: str = HOST) -> int:
    """A port that no other process gets, because its bound socket stays open. The server can
    bind it, too: the socket does not listen, and both set SO_REUSEADDR. The harness's clients
    call the port at `host`."""
    held = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
    held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    held.bind(("", 0))  # all addresses, since some servers use another one than HOST
    _held_ports.append(held)
    port = held.getsockname()[1]
    HOSTS[port] = host
    return port


def clean_environment() -> dict[str, str]:
    """What programs need of this process's environment, without settings for Gavel."""
    return {"SETTINGS_FILE": "/dev/null",  # not those of an installed package
            **{name: value for name, value in os.environ.items()
               if name in ("PATH", "HOME", "TMPDIR") or name.startswith("LD_") or
               name.endswith("SAN_OPTIONS")}}


class GavelProcess:
    """One process with its output in a file. Start it from the main thread: the kernel kills it
    when the thread that started it ends, so that no test leaves one behind."""

    def __init__(self, environment: Mapping[str, str], output: Path, name: str = "gavel",
                 enter: Callable[[], None] | None = None):
        """`enter` runs in the new process before the executable does."""
        self.environment = {**clean_environment(), "CLUSTER_TOKEN": CLUSTER_TOKEN,
                            **environment}
        self._enter = enter
        self.executable = EXECUTABLE
        self.output = output
        self.name = name
        self._process: subprocess.Popen | None = None
        self._reader: LogReader | None = None

    def start(self) -> None:
        if self.running:
            raise AssertionError(f"{self.name} runs already")
        if not os.access(self.executable, os.X_OK):
            raise AssertionError(f"no executable at {self.executable}; build it or set GAVEL_BIN")
        with open(self.output, "ab") as output:
            if self._reader is not None:
                self._reader.end_here()
            self._reader = LogReader(self.output, lambda: self.running)
            watch(self._reader)
            self._process = subprocess.Popen(
                [self.executable], env=self.environment, stdin=subprocess.DEVNULL, stdout=output,
                stderr=output, cwd=self.output.parent, preexec_fn=self._before)
        if self.executable != EXECUTABLE:
            shapes.ignore_while(self._process)

    def _before(self) -> None:
        die_with_the_test()
        if self._enter is not None:
            self._enter()

    @property
    def pid(self) -> int:
        assert self._process is not None
        return self._process.pid

    @property
    def running(self) -> bool:
        return self._process is not None and self._process.poll() is None

    def signal(self, number: int) -> None:
        assert self._process is not None
        self._process.send_signal(number)

    def wait(self, seconds: float) -> int:
        assert self._process is not None
        return self._process.wait(limit_s(seconds))

    def kill(self) -> None:
        """SIGKILL: the process completes nothing."""
        if self._process is not None:
            self._process.kill()
            self._process.wait()

    def stop(self, within_s: float = HANGS_AFTER_S) -> int:
        """SIGTERM; the exit status. A process that takes too long is killed and reported."""
        assert self._process is not None
        if self.running:
            self._process.terminate()
            try:
                self.wait(within_s)
            except subprocess.TimeoutExpired:
                self.kill()
                raise AssertionError(f"{self.name} did not stop within {within_s} s")
        return self._process.returncode

    def log(self) -> str:
        return self.output.read_text(errors="replace") if self.output.exists() else ""

    def last_log_lines(self) -> str:
        return "\n".join(f"  {self.name}| {line}"
                         for line in self.log().splitlines()[-LOG_LINES_SHOWN:])


class Platform:
    """All services, in one process or in separate ones, with one data folder. Ports and data stay
    the same through kill() and start().

    `coordinators`: the number of additional coordinators of two-phase commit. `auctions`: the URLs
    of a cluster's nodes, which replace the auction service."""

    def __init__(self, separate: bool = False, environment: Mapping[str, str] | None = None,
                 go_port: bool = False, data_dir: str | None = None, coordinators: int = 0,
                 auctions: Sequence[str] = ()):
        self.folder = Path(tempfile.mkdtemp(prefix="gavel-test-"))
        self.data_dir = Path(data_dir) if data_dir else self.folder / "data"
        names = SERVICES + (("go_gateway",) if go_port else ())
        host = SERVICES_HOST if separate else HOST
        self.ports = {name: free_port(HOST if name == "frontend" else host) for name in names}
        self.environment = {PORT_VARIABLES[name]: str(port) for name, port in self.ports.items()}
        self.environment |= {variable: url_of(self.ports[name])
                             for name, variable in URL_VARIABLES.items()}
        self.environment |= {"DATA_DIR": str(self.data_dir), "BIND_ADDRESS": host,
                             "CLUSTER_TOKEN": CLUSTER_TOKEN}
        if auctions:
            self.environment["AUCTION_SERVICE_URL"] = ",".join(auctions)
        self.coordinators = {f"coordinator_{number}": free_port(host)
                             for number in range(1, coordinators + 1)}
        if coordinators:
            self.environment["COORDINATOR_URL"] = self.coordinator_urls
        self.environment |= environment or {}
        self.awaited = list(SERVICES)  # by start()
        self.processes: dict[str, GavelProcess] = {}
        for name in (SERVICES if separate else ("gavel",)):
            if name != "auction_service" or not auctions:
                self.add_process(name, {} if name == "gavel" else {"SERVICE": name})
        if self.environment["BIND_ADDRESS"] == SERVICES_HOST:
            self.processes["frontend"].environment["BIND_ADDRESS"] = HOST
        for name, port in self.coordinators.items():
            self.add_process(name, {"SERVICE": "two_phase_coordinator", "COORDINATOR_NAME": name,
                                    "COORDINATOR_PORT": str(port),
                                    "PARTICIPANTS": self._participants(auctions)})

    @property
    def coordinator_urls(self) -> str:
        return ",".join(map(url_of, self.coordinators.values()))

    def _participants(self, auctions: Sequence[str]) -> str:
        urls = {name: self.environment[URL_VARIABLES[name]]
                for name in ("bidding_service", "history_service", "notifier_service")}
        urls["auction_service"] = "|".join(auctions or [self.environment["AUCTION_SERVICE_URL"]])
        return ",".join(f"{name}={url}" for name, url in sorted(urls.items()))

    def add_process(self, name: str, environment: Mapping[str, str]) -> GavelProcess:
        process = GavelProcess({**self.environment, **environment}, self.folder / f"{name}.log",
                               name)
        self.processes[name] = process
        return process

    def start(self) -> Platform:
        for process in self.processes.values():
            if not process.running:
                process.start()
        self.wait_ready()
        return self

    def wait_ready(self, within_s: float = 20) -> None:
        """All services answer and follow the feed."""
        wait_for(self._ready, within_s, "all services are ready")

    def _ready(self) -> bool:
        for process in self.processes.values():
            if not process.running:
                raise AssertionError(f"{process.name} ended at its start:\n"
                                     f"{process.last_log_lines()}")
        try:
            answers = {name: call(self.ports[name], "GET", "/readyz", timeout_s=5)
                       for name in self.awaited
                       if name in self.processes or "gavel" in self.processes}
            answers |= {name: call(port, "GET", "/readyz", timeout_s=5)
                        for name, port in self.coordinators.items()}
        except OSError:
            return False
        followers = (answers["bidding_service"], answers["history_service"],
                     answers["notifier_service"])
        return (all(answer.status == 200 for answer in answers.values()) and
                all(answer.json["connected"] for answer in followers))

    def transactions(self) -> list[dict]:
        """From the gateway, the newest first."""
        answer = self.call("GET", "/api/transactions")
        assert answer.status == 200, str(answer)
        return answer.json["transactions"]

    @property
    def log_url(self) -> str:
        """The log for commands such as `gavel replay`."""
        return self.environment.get("AUCTION_LOG") or str(self.data_dir / "auction.db")

    @property
    def one(self) -> GavelProcess:
        """The process of an all-in-one platform."""
        return self.processes["gavel"]

    def kill(self) -> None:
        for process in self.processes.values():
            process.kill()

    def stop(self, within_s: float = HANGS_AFTER_S) -> None:
        """Stops all processes, each one before the services that it calls."""
        for process in reversed(self.processes.values()):
            if process.running:
                process.signal(signal.SIGCONT)
                status = process.stop(within_s)
                if status != 0:
                    raise AssertionError(f"{process.name} ended with {status}")

    def restart(self) -> None:
        self.stop()
        self.start()

    def client(self, service: str = "gateway", timeout_s: float = 40) -> Client:
        return Client(self.ports[service], timeout_s)

    def call(self, method: str, path: str, body=None, headers: Mapping[str, str] | None = None,
             service: str = "gateway", timeout_s: float = 40) -> Answer:
        return call(self.ports[service], method, path, body, headers, timeout_s)

    def create(self, name: str = "Laptop", starting_bid: float = 50,
               headers: Mapping[str, str] | None = None, **fields) -> dict:
        answer = self.call("POST", "/api/auctions",
                           {"name": name, "starting_bid": starting_bid, **fields}, headers)
        assert answer.status == 201, str(answer)
        return answer.json["auction"]

    def bid(self, auction_id: str, bidder: str, amount: float,
            headers: Mapping[str, str] | None = None) -> Answer:
        return self.call("POST", f"/api/auctions/{auction_id}/bid",
                         {"bidder": bidder, "amount": amount}, headers)

    def auctions(self) -> list[dict]:
        answer = self.call("GET", "/api/auctions")
        assert answer.status == 200, str(answer)
        return answer.json["auctions"]

    def history(self) -> list[dict]:
        answer = self.call("GET", "/api/history")
        assert answer.status == 200, str(answer)
        return answer.json["events"]

    def notices(self, **query) -> list[dict]:
        """The winner notices, after the notifier has read all events that the gateway has."""
        index = self.call("GET", "/api/auctions").headers["gavel-index"]
        query = {"min_index": index, **query}
        text = "&".join(f"{name}={value}" for name, value in query.items())
        answer = self.call("GET", f"/api/notifications?{text}")
        assert answer.status == 200, str(answer)
        return answer.json["notifications"]

    def settled_history(self) -> list[dict]:
        """The history, after its service has read all events that the gateway has. history() does
        not wait if the gateway has just started, and so has acknowledged no write."""
        index = self.call("GET", "/api/auctions").headers["gavel-index"]
        answer = self.call("GET", f"/api/history?min_index={index}")
        assert answer.status == 200, str(answer)
        return answer.json["events"]

    def log_index(self) -> int:
        """The number of entries in the log."""
        answer = self.call("GET", "/auctions", headers=CLUSTER, service="auction_service")
        return int(answer.headers["gavel-index"])

    def settings_of_log(self) -> bytes:
        return self.call("GET", "/settings", headers=CLUSTER, service="auction_service").body

    def settled_log_index(self) -> int:
        """For a test that expects no further entry: the notifier writes one after it is ready.
        REQUIRES: the platform sends mails; without them, that entry is not written."""
        wait_for(lambda: b"timed-notice-numbers" in self.settings_of_log(), 20,
                 "the notifier has written the entry that follows its first start")
        return self.log_index()

    def explain(self) -> str:
        """For failed tests: the last log lines, and the folder of the data."""
        logs = "\n".join(process.last_log_lines() for process in self.processes.values())
        return f"{logs}\n  data and logs kept in {self.folder} (data: {self.data_dir})"

    def remove_files(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
