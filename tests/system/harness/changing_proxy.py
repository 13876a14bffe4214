"""Proxies that change one member of JSON responses, as a faulty process or network device might."""

from __future__ import annotations

import contextlib
import http.client
import json
import random
import re
import select
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Iterator
from urllib.parse import urlsplit

from .http_client import HOST
from .waiting import limit_s

DROP = "no member"
REPLACEMENTS = (None, [], {}, "text", 7, DROP)
OF_ONE_CONNECTION = {"connection", "content-length", "transfer-encoding", "accept-encoding"}
# A node without this member is one of an old release, beside which a new node must not start.
NEEDED = {("POST /raft/hello", "version")}


def members_of(value: Any, path: str = "") -> Iterator[tuple[str, Any, Any]]:
    """The path, the container and the key of each member, and of the first item of each list."""
    keys = list(value) if isinstance(value, dict) else [0] if isinstance(value, list) and value \
        else []
    for key in keys:
        inner = f"{path}.{key}".lstrip(".")
        yield inner, value, key
        yield from members_of(value[key], inner)


class Changes:
    """While `is_on`, it changes about every second response. It makes each change only once: one
    replacement of one member of one route. Members near the top of a response come first."""

    def __init__(self, chance: random.Random) -> None:
        self.is_on = False
        self.made: set[tuple[str, str, str]] = set()
        self._chance = chance
        self._lock = threading.Lock()

    def apply(self, route: str, body: bytes) -> bytes:
        try:
            value = json.loads(body)
        except ValueError:
            return body
        with self._lock:
            if not self.is_on or self._chance.random() < 0.5:
                return body
            untried = [(path, container, key, new)
                       for path, container, key in members_of(value) for new in REPLACEMENTS
                       if self._is_wrong(route, path, container[key], new) and
                       (route, path, repr(new)) not in self.made]
            if not untried:
                return body
            [(path, container, key, new)] = self._chance.choices(
                untried, [1 / (1 + one[0].count(".")) for one in untried])
            self.made.add((route, path, repr(new)))
        if new is DROP:
            del container[key]
        else:
            container[key] = new
        return json.dumps(value, separators=(",", ":")).encode()

    @staticmethod
    def _is_wrong(route: str, path: str, old: Any, new: Any) -> bool:
        """No reader can notice another value of the same type, or a list that lacks an item."""
        if new is DROP:
            return (route, path) not in NEEDED and not path.endswith(".0")
        return not (type(old) is type(new) or (new == 7 and isinstance(old, (float, bool))))


class ChangingProxy(ThreadingHTTPServer):
    """Passes requests on to the server at a URL. A context manager."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def handle(self) -> None:
            self.next = http.client.HTTPConnection(self.server.to, timeout=limit_s(40))
            with contextlib.closing(self.next):
                with contextlib.suppress(OSError, http.client.HTTPException):
                    super().handle()

        def pass_on(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.next.sock and select.select([self.next.sock], [], [], 0)[0]:
                self.next.close()  # the server has closed it while it was idle
            self.next.request(self.command, self.path, body or None,
                              {name: value for name, value in self.headers.items()
                               if name.lower() not in OF_ONE_CONNECTION})
            response = self.next.getresponse()
            route = re.sub(r"/[^/]*\d[^/]*", "/ID", self.path.partition("?")[0])
            content = self.server.changes.apply(f"{self.command} {route}", response.read())
            self.send_response_only(response.status)
            for name, value in response.getheaders():
                if name.lower() not in OF_ONE_CONNECTION:
                    self.send_header(name, value)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = pass_on

    request_queue_size = 128

    def __init__(self, url: str, changes: Changes) -> None:
        super().__init__((HOST, 0), self.Handler)
        self.to, self.changes = urlsplit(url).netloc, changes
        self.url = f"http://{HOST}:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
