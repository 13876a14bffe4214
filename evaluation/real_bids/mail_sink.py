"""An SMTP server on loopback that accepts all mails, and keeps those about wins.

It shares the CPU with the measured server, so it parses no other mail. It needs only the standard
library, like the rest of `run_benchmarks`.
"""

from __future__ import annotations

import contextlib
import email
import email.policy
import re
import socketserver
import threading
from typing import Any, Iterator

POLL_S = 0.05


class MailSink(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Session)
        self.url = f"smtp://127.0.0.1:{self.server_address[1]}?from=auction@example.org"
        self.mails = 0
        self._lock = threading.Lock()
        self._unparsed: list[bytes] = []
        self._wins: set[tuple[str, str]] = set()

    def add(self, mail: bytes) -> None:
        with self._lock:
            self.mails += 1
            if b"\r\nSubject: Won: " in mail:
                self._unparsed.append(mail)

    def wins(self) -> set[tuple[str, str]]:
        """The addresses and the names of the lots, from all mails so far. One caller at a time."""
        with self._lock:
            unparsed, self._unparsed = self._unparsed, []
        for content in unparsed:
            mail: Any = email.message_from_bytes(content, policy=email.policy.default)
            names = re.findall(r'You have won "(.*?)"', mail.get_body(("plain",)).get_content())
            self._wins.update((mail["To"].addresses[0].addr_spec, name) for name in names)
        return self._wins


class Session(socketserver.StreamRequestHandler):
    """The commands of RFC 5321 that a client needs to send mails."""

    server: MailSink
    disable_nagle_algorithm = True

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            self.wfile.write(b"220 localhost\r\n")
            for line in self.rfile:
                command = line[:4].upper()
                if command == b"QUIT":
                    self.wfile.write(b"221 bye\r\n")
                    return
                if command == b"DATA":
                    self.wfile.write(b"354 go on\r\n")
                    self.read_mail()
                self.wfile.write(b"250 ok\r\n")

    def read_mail(self) -> None:
        lines: list[bytes] = []
        for line in self.rfile:
            if line == b".\r\n":
                self.server.add(b"".join(lines))
                return
            lines.append(line.removeprefix(b"."))


@contextlib.contextmanager
def running() -> Iterator[MailSink]:
    with MailSink() as sink:
        threading.Thread(target=sink.serve_forever, args=(POLL_S,), daemon=True).start()
        try:
            yield sink
        finally:
            sink.shutdown()
