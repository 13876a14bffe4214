"""Server-sent events: a parser, and a reader that collects a stream in the background."""

from __future__ import annotations

import contextlib
import http.client
import json
import socket
import ssl
import threading
import time
import zlib
from dataclasses import dataclass, field
from typing import Any, Callable, Mapping

from .http_client import host_of
from .waiting import limit_s


@dataclass
class Event:
    """`arrived_s` is Unix time."""

    type: str
    data: str
    id: str
    arrived_s: float

    @property
    def json(self) -> Any:
        return json.loads(self.data)


@dataclass
class SSEParser:
    """Parses pieces of text/event-stream, as the WHATWG's standard defines it."""

    retry_ms: int | None = None
    last_id: str = ""
    _buffer: bytes = b""
    _fields: list[tuple[str, str]] = field(default_factory=list)

    def feed(self, piece: bytes) -> list[Event]:
        events: list[Event] = []
        now_s = time.time()
        lines = (self._buffer + piece).split(b"\n")
        self._buffer = lines.pop()
        for line in lines:
            self._take(line.decode("utf-8").removesuffix("\r"), now_s, events)
        return events

    def _take(self, line: str, now_s: float, events: list[Event]) -> None:
        if line:
            name, _, value = line.partition(":")
            self._fields.append((name, value.removeprefix(" ")))
            return
        fields, self._fields = self._fields, []
        data = [value for name, value in fields if name == "data"]
        kind = "message"
        for name, value in fields:
            if name == "event":
                kind = value
            elif name == "id":
                self.last_id = value
            elif name == "retry":
                self.retry_ms = int(value)
        if data:
            events.append(Event(kind, "\n".join(data), self.last_id, now_s))


def id_position(event_id: str) -> tuple[str, int, int]:
    """Log id, index and number of an event's id."""
    log_id, _, place = event_id.rpartition("-")
    index, _, number = place.partition(".")
    return log_id, int(index), int(number)


class StreamReader:
    """Reads one stream in its own thread, until close() or until the server ends it."""

    def __init__(self, port: int, path: str = "/api/updates/stream",
                 headers: Mapping[str, str] | None = None, host: str | None = None,
                 tls: ssl.SSLContext | None = None):
        self.events: list[Event] = []
        self.ended = False
        self.parser = SSEParser()
        self._changed = threading.Condition()
        timeout_s = limit_s(120)
        host = host or host_of(port)
        connection = (http.client.HTTPConnection(host, port, timeout_s) if tls is None else
                      http.client.HTTPSConnection(host, port, timeout=timeout_s, context=tls))
        connection.request("GET", path, None, {"Accept": "text/event-stream", **(headers or {})})
        self._socket = connection.sock
        self._response = connection.getresponse()
        self.status = self._response.status
        self.headers = {name.lower(): value for name, value in self._response.getheaders()}
        is_gzip = self.headers.get("content-encoding") == "gzip"
        self._decode = zlib.decompressobj(zlib.MAX_WBITS + 16).decompress if is_gzip else bytes
        self._thread = threading.Thread(target=self._read, daemon=True)
        self._thread.start()

    def __enter__(self) -> StreamReader:
        return self

    def __exit__(self, *_) -> None:
        self.close()

    def _read(self) -> None:
        with contextlib.suppress(OSError, http.client.HTTPException):
            while piece := self._response.read1(65536):
                events = self.parser.feed(self._decode(piece))
                with self._changed:
                    self.events += events
                    self._changed.notify_all()
        with self._changed:
            self.ended = True
            self._changed.notify_all()

    def close(self) -> None:
        with contextlib.suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)
        self._thread.join(10)
        self._response.close()
        self._socket.close()

    def wait(self, condition: Callable[[list[Event]], Any], seconds: float, what: str) -> Any:
        """The first true value of the condition on the events so far."""
        with self._changed:
            self._changed.wait_for(lambda: condition(self.events) or self.ended, limit_s(seconds))
            value = condition(self.events)
            if not value:
                why = "the stream ended" if self.ended else f"not in {limit_s(seconds):g} s"
                last = [(e.type, e.id, e.data[:200]) for e in self.events[-5:]]
                raise AssertionError(f"{why}: {what}; {len(self.events)} events, the last: {last}")
        return value

    def wait_ended(self, seconds: float) -> None:
        with self._changed:
            ended = self._changed.wait_for(lambda: self.ended, limit_s(seconds))
        assert ended, f"the stream has not ended after {limit_s(seconds):g} s"

    def of_type(self, *types: str) -> list[Event]:
        with self._changed:
            return [event for event in self.events if event.type in types]

    def snapshot(self) -> Event:
        """The first event, which must be a snapshot."""
        event = self.wait(lambda events: events[:1], 10, "the first event")[0]
        if event.type != "snapshot":
            raise AssertionError(f"the stream begins with {event}")
        return event

    def shown(self) -> dict:
        """The content of the snapshot without its time."""
        return {name: value for name, value in self.snapshot().json.items() if name != "time"}

    def changes(self, count: int, seconds: float = 10) -> list[Event]:
        """The first `count` auction and history events."""
        self.wait(lambda events: sum(e.type in ("auction", "history") for e in events) >= count,
                  seconds, f"{count} changes")
        return self.of_type("auction", "history")[:count]
