#!/usr/bin/env python3
"""Gavel behind nginx, Caddy and HAProxy, with the configurations that operators copy."""

from __future__ import annotations

import ssl
import subprocess
import tempfile
from pathlib import Path
from typing import Callable

from harness.accounts import operators_link
from harness.gavel_process import ROOT, free_port
from harness.http_client import HOST, Client
from harness.program import main
from harness.reverse_proxy import start_nginx, start_program
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

NAME = "localhost"
VISITOR = "127.0.0.2"
STREAM = "/gavel/api/updates/stream"
EVENT_STREAM = {"Accept": "text/event-stream"}


def configuration(file: str, frontend: int, *more: tuple[str, str]) -> str:
    """An operator's configuration, with other names, paths and ports."""
    text = (ROOT / "services/runner/deploy" / file).read_text()
    for old, new in (("/etc/ssl/", ""), ("auctions.example.org", NAME),
                     (f"{HOST}:8080", f"{HOST}:{frontend}"), *more):
        assert old in text or old == "/etc/ssl/", f"{file} has no {old}"
        text = text.replace(old, new)
    return text


class ReverseProxies(SystemTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        with tempfile.TemporaryDirectory() as folder:
            key, certificate = Path(folder) / "key", Path(folder) / "certificate"
            subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2",
                            "-subj", f"/CN={NAME}", "-addext", f"subjectAltName=DNS:{NAME}",
                            "-keyout", key, "-out", certificate], check=True, capture_output=True)
            cls.tls = ssl.create_default_context(cafile=certificate)
            cls.tls.verify_flags |= ssl.VERIFY_X509_STRICT  # the default since Python 3.13
            # HAProxy reads both from one file.
            cls.files = {f"{NAME}.pem": certificate.read_text() + key.read_text(),
                         f"{NAME}.key": key.read_text()}

    def test_nginx(self):
        def start(port: int, frontend: int) -> None:
            start_nginx(self, configuration("nginx.conf", frontend,
                                            ("listen 443", f"listen {HOST}:{port}")), self.files)
        self.check(start)

    def test_caddy(self):
        def start(port: int, frontend: int) -> None:
            site = (f"https://{NAME}:{port} {{\n\tbind {HOST}\n\ttls {NAME}.pem {NAME}.key")
            text = configuration("Caddyfile", frontend, (f"\n{NAME} {{", f"\n{site}"))
            text = "{\n\tadmin off\n\tauto_https disable_redirects\n}\n" + text
            start_program(self, "caddy", "run", "--config", "Caddyfile",
                          files={"Caddyfile": text, **self.files})
        self.check(start)

    def test_haproxy(self):
        def start(port: int, frontend: int) -> None:
            text = configuration("haproxy.cfg", frontend, ("bind :443", f"bind {HOST}:{port}"))
            start_program(self, "haproxy", "-f", "haproxy.cfg",
                          files={"haproxy.cfg": text, **self.files})
        self.check(start)

    def check(self, start_proxy: Callable[[int, int], None]) -> None:
        port = free_port()
        origin = f"https://{NAME}:{port}"
        gavel = self.platform(environment={"ACCESS": "accounts", "PUBLIC_URL": f"{origin}/gavel",
                                           "TRUSTED_PROXIES": HOST})
        start_proxy(port, gavel.ports["frontend"])
        visitor = Client(port, host=NAME, source=VISITOR, tls=self.tls)
        self.addCleanup(visitor.close)

        def is_ready() -> bool:
            try:
                return visitor.get("/gavel/readyz").status == 200
            except OSError:
                return False

        wait_for(is_ready, 10, "the proxy passes requests on")
        self.assertIn("<title>Gavel", visitor.get("/gavel/").text)
        self.assertEqual(visitor.get("/gavel").headers["location"].removeprefix(origin), "/gavel/")
        self.assert_answer(visitor.get("/gavel/api/auctions"), 200, {"auctions": []})

        # As the page sends it.
        own_page = {"Origin": origin, "Sec-Fetch-Site": "same-origin"}
        link = operators_link(gavel)
        self.assertTrue(link.startswith(f"{origin}/gavel/#/in/"), link)
        signed_in = visitor.post("/gavel/api/sign_in", {"link": link}, own_page)
        self.assert_answer(signed_in, 201)
        cookie, *attributes = signed_in.headers["set-cookie"].split("; ")
        self.assertIn("Path=/gavel", attributes)

        stream = StreamReader(port, STREAM, {"Host": f"{NAME}:{port}"}, NAME, self.tls)
        self.addCleanup(stream.close)
        stream.snapshot()
        lamp = {"name": "Lamp", "starting_bid": 5}
        created = visitor.post("/gavel/api/auctions", lamp, {"Cookie": cookie, **own_page})
        self.assert_answer(created, 201)
        stream.changes(2, seconds=1)
        other_page = {"Origin": "https://evil.example", "Sec-Fetch-Site": "cross-site"}
        self.assert_answer(
            visitor.post("/gavel/api/auctions", lamp, {"Cookie": cookie, **other_page}), 403)

        def knows_visitor() -> bool:
            audit = visitor.get("/gavel/api/audit", {"Cookie": cookie}).json["rows"]
            return VISITOR in {row["address"] for row in audit}

        wait_for(knows_visitor, 10, "the audit log has the visitor's address")

        gavel.stop()
        wait_for(lambda: stream.parser.retry_ms >= 2_000, 5, "the browser is asked to return later")
        meanwhile = visitor.get(STREAM, EVENT_STREAM)
        self.assertEqual((meanwhile.status, meanwhile.text), (200, "retry: 3000\n\n"))
        self.assertEqual(meanwhile.headers["content-type"].split(";")[0], "text/event-stream")


if __name__ == "__main__":
    main()
