"""An added participant of two-phase commit in the test's own process."""

from __future__ import annotations

import json
import os
import socket
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Callable

from .gavel_process import ROOT, Platform

FRAUD_CHECK = os.environ.get("FRAUD_CHECK_BIN") or str(ROOT / "build/release/services/fraud_check")
COMMIT = {"vote": "commit"}
_held: list[socket.socket] = []


def port_of_fraud_check() -> int:
    """Like free_port(), for cpp-httplib, which sets SO_REUSEPORT instead of SO_REUSEADDR."""
    _held.append(socket.socket())
    _held[-1].setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
    _held[-1].bind(("127.0.0.1", 0))
    return _held[-1].getsockname()[1]


class Participant:
    """Votes with `decide`, which gets the action. `acknowledge` gets the name of a decision, and
    returns the status. While `is_silent`, it closes each connection without a response. `requests`
    has the path, headers and body of all others."""

    def __init__(self, tls: ssl.SSLContext | None = None):
        self.decide: Callable[[dict], dict] = lambda action: COMMIT
        self.acknowledge: Callable[[str], int] = lambda decision: 200
        self.is_silent = False
        self.requests: list[tuple[str, dict, dict]] = []
        participant = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                if not participant.is_silent:
                    self.send_error(404)

            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                if participant.is_silent:
                    return
                participant.requests.append((self.path, dict(self.headers), body))
                is_vote = "transaction" in body
                answer = participant.decide(body["transaction"]["action"]) if is_vote else {}
                text = json.dumps(answer).encode()
                status = 200 if is_vote else participant.acknowledge(self.path.rpartition("/")[2])
                try:
                    self.send_response(status)
                    self.send_header("Content-Length", str(len(text)))
                    self.end_headers()
                    self.wfile.write(text)
                except OSError:
                    pass  # the test has killed the coordinator

            def log_message(self, *arguments) -> None:
                pass

        class Server(ThreadingHTTPServer):
            request_queue_size = 64

        self._server = Server(("127.0.0.1", 0), Handler)
        if tls:
            self._server.socket = tls.wrap_socket(self._server.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()

    def votes(self) -> list[dict]:
        """The `transaction` of each vote_request."""
        return [body["transaction"] for _, _, body in self.requests if "transaction" in body]

    def decisions(self, transaction: str) -> set[str]:
        return {path.rpartition("/")[2] for path, _, body in self.requests
                if body.get("transaction_id") == transaction}


def add_participant(gavel: Platform, entry: str, **settings: str) -> None:
    """Restarts the coordinators with this further entry of PARTICIPANTS."""
    for name in gavel.coordinators:
        process = gavel.processes[name]
        process.kill()
        process.environment["PARTICIPANTS"] += f",{entry}"
        process.environment |= settings
        process.start()
    gavel.wait_ready()
