"""HTTP/1.1 over kept-alive sockets, at little cost.

`http.client` spends several times as long on a request as a fast server does, so the benchmark
would measure itself. Here a request is one `bytes` object and one send.
"""

from __future__ import annotations

import json
import os
import re
import socket
from dataclasses import dataclass
from typing import Mapping
from urllib.parse import urlsplit

DEFAULT_URL = "http://localhost:8000"
HEADER_LIMIT_BYTES = 64 * 1024
BODY_LIMIT_BYTES = 2 * 1024 * 1024 * 1024
RECEIVE_BYTES = 64 * 1024  # more is a mapping of its own each time, which costs 60 us


class TargetError(ValueError):
    """The given text names no server. The message says what to do."""


class ExchangeError(Exception):
    """A request has no usable answer. Errors are counted by `kind`, a short label."""

    def __init__(self, kind: str, detail: str = ""):
        super().__init__(detail or kind)
        self.kind = kind


class NotHTTP(ExchangeError):
    """The peer answers in another protocol."""


@dataclass(frozen=True)
class Target:
    """The server to measure. `path` is a prefix before `/api`, empty or beginning with a slash."""

    url: str
    host: str
    port: int
    path: str = ""

    def request(self, method: str, path: str, body: bytes | None = None,
                headers: str = "") -> bytes:
        """Header and body in one piece. `headers` are further lines, each with its CRLF."""
        host = f"[{self.host}]" if ":" in self.host else self.host  # RFC 9110, section 7.2
        content = "" if body is None else (f"Content-Type: application/json\r\n"
                                           f"Content-Length: {len(body)}\r\n")
        return (f"{method} {self.path}{path} HTTP/1.1\r\nHost: {host}:{self.port}\r\n"
                f"Accept: application/json\r\n{headers}{content}\r\n").encode() + (body or b"")


def parse_target(url: str) -> Target:
    """The parts of an `http://` URL; `TargetError` for anything that cannot be one. The URL of
    the API or of its documentation stands for the server."""
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError as error:
        raise TargetError(
            f"'{url}' is not a URL ({error}); give one such as {DEFAULT_URL}") from None
    if parts.scheme == "https":
        raise TargetError(f"'{url}': https is not supported; give the plain http:// address")
    if parts.scheme != "http" or not parts.hostname or re.search(r"[\s\x00-\x1f]", url):
        raise TargetError(f"'{url}' is not a URL; give one such as {DEFAULT_URL}")
    if parts.query or parts.fragment or parts.username is not None:
        raise TargetError(
            f"'{url}' has more than host, port and path; give one such as {DEFAULT_URL}")
    path = re.sub(r"(/api(/auctions)?|/docs)?/*$", "", parts.path, count=1)
    return Target(f"http://{parts.netloc}{path}", parts.hostname, 80 if port is None else port, path)


def resolve_target(argument: str | None, environment: Mapping[str, str] = os.environ) -> Target:
    """The server that a command-line argument names: a URL, `host:port`, or the name of an
    environment variable that holds one of these. Without an argument: `BASE_URL`, else the
    gateway's default address."""
    if argument is None:
        argument = "BASE_URL" if environment.get("BASE_URL") else DEFAULT_URL
    text = environment.get(argument, argument).strip()
    if text == argument and re.fullmatch(r"[A-Za-z_][A-Za-z0-9_]*", text) and text != "localhost":
        raise TargetError(
            f"no environment variable '{text}' is set; "
            f"set it to the server's URL, or give the URL itself, such as {DEFAULT_URL}")
    if not text:
        raise TargetError(f"'{argument}' is empty; it should hold a URL such as {DEFAULT_URL}")
    return parse_target(text if "://" in text else f"http://{text}")


@dataclass
class Response:
    status: int
    headers: dict[str, str]
    body: bytes = b""
    keep_alive: bool = True

    def json(self):
        """The decoded body; `ExchangeError` when it is not JSON."""
        try:
            return json.loads(self.body)
        except ValueError as error:
            raise ExchangeError("broken JSON", f"the answer is not JSON: {error}") from None


class ResponseParser:
    """Frames HTTP/1.1 answers (RFC 9112, section 6.3), however their bytes are split. No I/O.

    Call `feed` with each piece until it returns the answer, `finish` when the peer closes. The
    parser is then ready for the next answer.
    """

    def __init__(self) -> None:
        self._reset()

    def _reset(self) -> None:
        self._buffer = bytearray()
        self._response: Response | None = None  # its header has arrived
        self._length: int | None = None  # None: the body ends with the connection
        self._chunks: bytearray | None = None  # the decoded body of a chunked answer

    @property
    def is_empty(self) -> bool:
        """True as long as nothing of the next answer has arrived."""
        return not self._buffer and self._response is None

    def feed(self, data: bytes) -> Response | None:
        self._buffer += data
        while self._response is None:
            if not self._read_header():
                return None
        if self._chunks is not None:
            return self._complete(self._chunks) if self._read_chunks() else None
        if len(self._buffer) > BODY_LIMIT_BYTES:
            raise ExchangeError("answer too large")
        if self._length is None or len(self._buffer) < self._length:
            return None
        if len(self._buffer) > self._length:
            raise ExchangeError("malformed answer", "more bytes than Content-Length says")
        return self._complete(self._buffer)

    def finish(self) -> Response | None:
        """The answer that ended with the connection; None if it was cut short."""
        whole = self._response is not None and self._length is None and self._chunks is None
        return self._complete(self._buffer) if whole else None

    def _complete(self, body: bytearray) -> Response:
        response = self._response
        response.body = bytes(body)
        self._reset()
        return response

    def _read_header(self) -> bool:
        """Reads a header that has arrived as a whole. Skips interim answers (1xx)."""
        if not b"HTTP/1.".startswith(self._buffer[:7]):
            raise NotHTTP("not HTTP", "the peer does not answer in HTTP/1.1")
        end = self._buffer.find(b"\r\n\r\n")
        if end < 0:
            if len(self._buffer) > HEADER_LIMIT_BYTES:
                raise ExchangeError("malformed answer", "the answer's header does not end")
            return False
        status_line, *lines = self._buffer[:end].decode("latin-1").split("\r\n")
        del self._buffer[:end + 4]
        version, _, rest = status_line.partition(" ")
        if not re.match(r"[1-9][0-9][0-9]( |$)", rest):
            raise NotHTTP("not HTTP", f"the status line is '{status_line[:80]}'")
        status = int(rest[:3])
        if status < 200:
            return bool(self._buffer)
        fields = (line.partition(":") for line in lines)
        headers = {name.lower(): value.strip() for name, _, value in fields}
        connection = headers.get("connection", "").lower()
        keep_alive = "close" not in connection and (
            version != "HTTP/1.0" or "keep-alive" in connection)
        length = headers.get("content-length")
        if status in (204, 304):
            self._length = 0
        elif "chunked" in headers.get("transfer-encoding", "").lower():
            self._chunks = bytearray()
        elif length is None:
            keep_alive = False
        elif re.fullmatch(r"[0-9]{1,10}", length):
            self._length = int(length)
        else:
            raise ExchangeError("malformed answer", f"Content-Length is '{length[:40]}'")
        self._response = Response(status, headers, keep_alive=keep_alive)
        return True

    def _read_chunks(self) -> bool:
        """Moves whole chunks from the buffer to the body; True after the last one."""
        while (line_end := self._buffer.find(b"\r\n")) >= 0:
            size_text = self._buffer[:line_end].split(b";", 1)[0].strip()
            if not re.fullmatch(rb"[0-9A-Fa-f]{1,16}", size_text):
                raise ExchangeError("malformed answer", "a chunk has no size")
            size = int(size_text, 16)
            if size == 0:  # an empty line follows, at once or after trailers
                return self._buffer.find(b"\r\n\r\n", line_end) >= 0
            chunk_end = line_end + 2 + size
            if len(self._chunks) + size > BODY_LIMIT_BYTES:
                raise ExchangeError("answer too large")
            if len(self._buffer) < chunk_end + 2:
                return False
            self._chunks += self._buffer[line_end + 2:chunk_end]
            del self._buffer[:chunk_end + 2]
        return False


def error_kind(error: OSError) -> str:
    """A short, stable label for a failure of the network."""
    if isinstance(error, TimeoutError):
        return "timeout"
    if isinstance(error, ConnectionRefusedError):
        return "connection refused"
    if isinstance(error, ConnectionError):
        return "connection lost"
    if isinstance(error, socket.gaierror):
        return "unknown host"
    return (error.strerror or type(error).__name__).lower()


class Client:
    """A blocking client that keeps one connection alive. Not thread-safe.

    The constructor connects to the first of the host's addresses that accepts ("localhost" is often
    `::1` and 127.0.0.1, and servers often listen on one of them only). It raises `OSError`.
    """

    def __init__(self, target: Target, timeout_s: float = 10.0):
        self.target = target
        self.timeout_s = timeout_s
        self.retries = 0
        self.received_bytes = 0
        self._parser = ResponseParser()
        self._socket: socket.socket | None = None
        self._connect((target.host, target.port))
        self.address = self._socket.getpeername()  # resolved once: no name lookup is measured

    def _connect(self, address: tuple) -> None:
        self._parser = ResponseParser()
        self._socket = socket.create_connection(address[:2], self.timeout_s)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def close(self) -> None:
        if self._socket is not None:
            self._socket.close()
            self._socket = None

    def get(self, path: str) -> Response:
        return self._request(self.target.request("GET", path))

    def post(self, path: str, body: dict, idempotency_key: str, lean: bool = False) -> Response:
        headers = f"Idempotency-Key: {idempotency_key}\r\n"
        if lean:
            headers += "Prefer: return=minimal\r\n"
        data = self.target.request("POST", path, json.dumps(body).encode(), headers)
        return self._request(data)

    def _request(self, data: bytes) -> Response:
        """One exchange. `ExchangeError` if there is no answer.

        A server may close an idle connection just as a request is on its way. So when a kept
        connection ends before the first byte of an answer, the request is sent once more over a new
        one. That is safe: every POST has an idempotency key.
        """
        kept = self._socket is not None
        try:
            if not kept:
                self._connect(self.address)
            response = self._exchange(data)
        except ExchangeError as error:
            self.close()
            if not kept or error.kind != "connection closed":
                raise
            self.retries += 1
            return self._request(data)
        except OSError as error:
            self.close()
            raise ExchangeError(error_kind(error), str(error)) from None
        except BaseException:  # Ctrl-C amid an answer: its rest must not look like the next one
            self.close()
            raise
        if not response.keep_alive:
            self.close()
        return response

    def _exchange(self, data: bytes) -> Response:
        """Sends and receives. The kind "connection closed" means: no byte of an answer came."""
        try:
            self._socket.sendall(data)
            while piece := self._socket.recv(RECEIVE_BYTES):
                self.received_bytes += len(piece)
                if response := self._parser.feed(piece):
                    return response
        except ConnectionError:
            pass
        nothing_came = self._parser.is_empty
        if response := self._parser.finish():
            return response
        raise ExchangeError("connection closed" if nothing_came else "answer cut short")
