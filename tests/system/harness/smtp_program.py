"""The process of MailServer: smtp_program.py PORT FOLDER TLS. It reads the server's rules from
FOLDER/rules.json for each command. TLS is "none", or as for MailServer."""

from __future__ import annotations

import asyncio
import base64
import hmac
import json
import logging
import ssl
import sys
import warnings
from pathlib import Path

from aiosmtpd.handlers import Mailbox
from aiosmtpd.smtp import SMTP, AuthResult


class Handler(Mailbox):
    def __init__(self, folder: Path, is_implicit: bool) -> None:
        super().__init__(folder / "mails")
        self._folder = folder
        self._is_implicit = is_implicit
        self._accepted = 0

    def _rules(self) -> dict:
        return json.loads((self._folder / "rules.json").read_text())

    def authenticate(self, _server, _session, _envelope, _mechanism, login) -> AuthResult:
        if login.password.decode() == self._rules().get("password"):
            return AuthResult(success=True)
        return AuthResult(success=False, handled=False, message="535 5.7.8 The password is wrong")

    async def handle_EHLO(self, _server, session, _envelope, name, lines) -> list[str]:
        session.host_name = name
        offer = "250-AUTH " + self._rules().get("mechanisms", "LOGIN PLAIN")
        return [offer if line.startswith("250-AUTH") else line for line in lines]

    async def auth_XOAUTH2(self, server, arguments) -> AuthResult:
        sent = base64.b64decode(arguments[1]) if arguments[1:] else await server.challenge_auth("")
        if sent.decode() == f"user=house\1auth=Bearer {self._rules().get('token')}\1\1":
            return AuthResult(success=True)
        if "token_error" in self._rules():
            await server.challenge_auth(self._rules()["token_error"])
        return AuthResult(success=False, handled=False,
                          message=f"535 5.7.3 Unsuccessful: {base64.b64encode(sent).decode()}")

    async def auth_CRAM__MD5(self, server, _arguments) -> AuthResult:
        digest = hmac.new(self._rules()["password"].encode(), b"<1@relay>", "md5").hexdigest()
        sent = await server.challenge_auth("<1@relay>")
        return AuthResult(success=sent.decode().endswith(digest), handled=False)

    async def _hold(self, command: str) -> None:
        while self._rules().get("silent_after") == command:
            await asyncio.sleep(0.05)

    async def handle_DATA(self, server, session, envelope) -> str:
        reply = self._rules().get("refusal") or await super().handle_DATA(server, session, envelope)
        await self._hold("DATA")
        return reply

    async def handle_QUIT(self, _server, _session, _envelope) -> str:
        await self._hold("QUIT")
        return "221 Bye"

    async def handle_MAIL(self, _server, _session, envelope, address, _options) -> str:
        quota = self._rules().get("quota")
        if quota is not None and self._accepted >= quota:
            return "421 4.7.0 Too many mails, slow down"
        envelope.mail_from = address
        return "250 OK"

    async def handle_RCPT(self, _server, _session, envelope, address, _options) -> str:
        if address in self._rules().get("unknown", ()):
            return f"550 5.1.1 <{address}> has no mailbox"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    def prepare_message(self, session, envelope):
        self._accepted += 1
        message = super().prepare_message(session, envelope)
        message["X-Number"] = str(self._accepted)
        message["X-Hello"] = session.host_name
        message["X-Encrypted"] = "yes" if session.ssl or self._is_implicit else "no"
        return message


async def serve(port: int, folder: Path, tls: str) -> None:
    is_implicit = tls == "implicit"
    handler, context = Handler(folder, is_implicit), None
    if tls != "none":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
    server = await asyncio.get_running_loop().create_server(
        lambda: SMTP(handler, hostname="relay.example.org",
                     tls_context=None if is_implicit else context,
                     require_starttls=tls == "required", authenticator=handler.authenticate,
                     auth_required=tls in ("required", "implicit"),
                     auth_require_tls=tls == "required"),
        "127.0.0.1", port, ssl=context if is_implicit else None)
    await server.serve_forever()


if __name__ == "__main__":
    # aiosmtpd logs a deprecation for each login, and an error if Gavel rejects the certificate.
    logging.disable(logging.ERROR)
    warnings.filterwarnings("ignore", "Requiring AUTH")  # it does not notice implicit TLS
    asyncio.run(serve(int(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]))
