"""An SMTP server from Debian (python3-aiosmtpd) that keeps all mails."""

from __future__ import annotations

import email
import email.policy
import json
import re
import shutil
import socket
import subprocess
import tempfile
import threading
from collections import Counter
from email.message import EmailMessage
from pathlib import Path
from typing import Literal, Sequence

from .faults import watch
from .gavel_process import die_with_the_test, free_port
from .http_client import HOST
from .waiting import wait_for

PYTHON = "/usr/bin/python3"  # the one that has the package
Tls = Literal["offered", "required", "implicit"]


class MailServer:
    """Runs until close()."""

    def __init__(self, tls: Tls | None = None) -> None:
        """With `tls`, it has a self-signed certificate for relay.localhost. It offers or requires
        STARTTLS, or begins each connection with TLS. In the last two cases it requires a login."""
        self._scheme = "smtps" if tls == "implicit" else "smtp"
        self._port = free_port()
        self._folder = Path(tempfile.mkdtemp(prefix="gavel-mails-"))
        self._read: dict[str, tuple[int, str, EmailMessage]] = {}  # by file: number, recipient
        self._reading = threading.Lock()
        self._checked = 0  # the number of the last mail that new_lines() has seen
        self.set_rules()
        if tls:
            subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                            "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=relay.localhost",
                            "-keyout", "key.pem", "-out", "certificate.pem"],
                           cwd=self._folder, check=True, capture_output=True)
        self._process = subprocess.Popen(
            [PYTHON, "-I", Path(__file__).with_name("smtp_program.py"), str(self._port),
             self._folder, tls or "none"], preexec_fn=die_with_the_test)
        wait_for(self._listens, 10, "the mail server listens")
        watch(self)

    def _listens(self) -> bool:
        try:
            socket.create_connection((HOST, self._port), 1).close()
        except OSError:
            return False
        return True

    def close(self) -> None:
        self._process.kill()
        self._process.wait()
        self._received()  # new_lines() still needs them
        shutil.rmtree(self._folder, ignore_errors=True)

    @property
    def running(self) -> bool:
        return self._process.poll() is None

    def new_lines(self) -> list[str]:
        """One for each repeated mail since the last call; see faults.py."""
        lines, copies, checked = [], Counter[tuple[str, str]](), self._checked
        for number, recipient, mail in self._received():
            key = (recipient, str(mail["Message-ID"]))
            copies[key] += 1
            if copies[key] > 1 and number > checked:
                lines.append(f"the mail server has received copy {copies[key]} of "
                             f"{mail['Message-ID']} for {recipient}: {mail['Subject']}")
            self._checked = number
        return lines

    @property
    def url(self) -> str:
        return f"{self._scheme}://{HOST}:{self._port}?from=auction@example.org"

    @property
    def certificate(self) -> Path:
        return self._folder / "certificate.pem"

    def set_rules(self, quota: int | None = None, password: str | None = None,
                  unknown: Sequence[str] = (), **others: str) -> None:
        """Replaces all rules. After `quota` mails in all, the server answers 421; a login with
        another password gets 535, and an `unknown` recipient 550. The others are `mechanisms` to
        offer, the `token` of XOAUTH2, the `token_error` that another token gets in a challenge as
        at Gmail, a `refusal` after the final dot, and `silent_after`: the reply to this command,
        DATA or QUIT, waits for other rules."""
        new = self._folder / "rules.new"
        new.write_text(json.dumps({"quota": quota, "password": password, "unknown": unknown,
                                   **others}))
        new.replace(self._folder / "rules.json")

    def _received(self) -> list[tuple[int, str, EmailMessage]]:
        with self._reading:
            for file in (self._folder / "mails/new").glob("*"):
                if file.name not in self._read:
                    mail = email.message_from_bytes(file.read_bytes(), policy=email.policy.default)
                    self._read[file.name] = (int(mail["X-Number"]), str(mail["X-RcptTo"]), mail)
            return sorted(self._read.values())

    def mails(self) -> list[EmailMessage]:
        """In the order in which they came."""
        return [mail for _, _, mail in self._received()]

    def mails_to(self, address: str) -> list[EmailMessage]:
        """In the order in which they came."""
        return [mail for _, recipient, mail in self._received() if recipient == address]

    def mail_to(self, address: str, number: int = 1) -> EmailMessage:
        """The first, second, … mail to this address."""
        return wait_for(lambda: self.mails_to(address)[number - 1:], 15,
                        f"{number} mails to {address}")[0]


def text_of(mail: EmailMessage) -> str:
    body = mail.get_body(("plain",))
    assert body is not None, mail
    return body.get_content()


def link_in(mail: EmailMessage) -> str:
    """The first link that signs in."""
    found = re.search(r"https?://\S+/#/in/\S+", text_of(mail))
    assert found, text_of(mail)
    return found[0]
