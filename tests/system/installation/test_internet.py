#!/usr/bin/env python3
"""A house behind a proxy: who counts as outside, the cluster's secret, and HTTPS."""

from __future__ import annotations

import http.client
import json
import re
import shutil
import socket
import ssl

from harness.accounts import cards, operators_link
from harness.gavel_process import CLUSTER, CLUSTER_TOKEN, OPERATOR, ROOT, free_port
from harness.http_client import HOST, Answer, call, open_socket, read_answer
from harness.program import main
from harness.reverse_proxy import start_program
from harness.system_test import SystemTest
from harness.waiting import limit_s, wait_for

NAME = "auctions.example.org"  # never resolved: all connections go to HOST
ADMIN_TOKEN = "the token of an old program"
NEW_TOKEN = "the next secret of the cluster"
FORWARDED = {"X-Forwarded-For": "203.0.113.9"}


class Proxies(SystemTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gavel = cls.shared_platform(environment={"TRUSTED_PROXIES": HOST})

    def test_a_client_is_private_only_if_its_address_is_readable_and_private(self):
        statuses = {"192.168.1.5": 200, "192.168.1.5:4711": 200, "[fd00::1]:4711": 200,
                    "8.8.8.8:4711": 403, "[2600::1]:4711": 403, "[2600::1]": 403, "unknown": 403,
                    "192.168.1.5:x": 403, "127.0.0.1.example": 403, "192.168.1.5,": 403, "": 403}
        for client, status in statuses.items():
            with self.subTest(client):
                answer = self.gavel.call("GET", "/api/auctions", None, {"X-Forwarded-For": client})
                self.assert_answer(answer, status)

    def test_control_characters_in_chunk_extensions_and_trailers_are_refused(self):
        body = '{"name":"Lamp","starting_bid":5}'
        for extension, trailer, status in ((";a=b", "T: v\r\n", 201), (";a\rb", "", 400),
                                           (";a\0b", "", 400), ("", "T: a\rb\r\n", 400),
                                           ("", "T: a\0b\r\n", 400)):
            with self.subTest(extension=extension, trailer=trailer):
                with open_socket(self.gavel.ports["gateway"]) as connection:
                    connection.sendall(
                        "POST /api/auctions HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n"
                        f"\r\n{len(body):x}{extension}\r\n{body}\r\n0\r\n{trailer}\r\n".encode())
                    self.assert_answer(read_answer(connection), status)

    def test_plain_http_gets_no_strict_transport_security(self):
        self.assertNotIn("strict-transport-security", self.gavel.call("GET", "/api/me").headers)


class BelowAPath(SystemTest):
    """With separate services, so that the frontend itself needs the secret."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.gavel = cls.shared_platform(separate=True, environment={
            "PUBLIC_URL": f"https://{NAME}/gavel", "TRUSTED_PROXIES": HOST,
            "ADMIN_TOKEN": ADMIN_TOKEN})

    def make_operator(self, service, headers):
        return self.gavel.call("POST", "/api/accounts", {"count": 1, "role": "operator"}, headers,
                               service)

    def test_the_secret_gives_no_rights_from_outside(self):
        for service in ("frontend", "gateway"):
            self.assert_answer(self.make_operator(service, OPERATOR), 201)
            for outside in (FORWARDED, {"X-Forwarded-For": HOST}, {"Forwarded": "for=_hidden"},
                            {"X-Real-IP": "203.0.113.9"}, {"Host": NAME}):
                with self.subTest(service=service, outside=outside):
                    self.assert_answer(self.make_operator(service, OPERATOR | outside), 401)
        metrics = self.gavel.call("GET", "/metrics", None, CLUSTER | FORWARDED, "frontend")
        self.assert_answer(metrics, 401)
        self.assertIn("/#/in/", operators_link(self.gavel))

    def test_the_admin_token_works_through_a_proxy_and_is_audited_with_its_address(self):
        headers = {"Authorization": f"Bearer {ADMIN_TOKEN}", "X-Forwarded-For": "203.0.113.77",
                   "X-Real-IP": "203.0.113.77", "Host": NAME}
        self.assert_answer(self.make_operator("frontend", headers), 201)

        def addresses():
            rows = self.gavel.call("GET", "/api/audit", None, OPERATOR).json["rows"]
            return {row["address"] for row in rows}

        wait_for(lambda: "203.0.113.77" in addresses(), 10, "the audit log has the address")

    def test_responses_demand_https_and_private_ones_are_not_stored(self):
        caching = {"/api/me": "no-store", "/api/accounts": "no-store", "/api/tokens": "no-store",
                   "/api/auctions": "no-cache", "/": "no-cache"}
        for path, expected in caching.items():
            with self.subTest(path):
                headers = self.gavel.call("GET", "/gavel" + path, service="frontend").headers
                self.assertEqual(headers.get("strict-transport-security"), "max-age=31536000")
                self.assertEqual(headers.get("x-content-type-options"), "nosniff")
                self.assertEqual(headers.get("cache-control"), expected)

    def test_the_cookie_has_a_prefix_and_one_without_it_does_not_count_at_the_public_name(self):
        card, = cards(self.gavel, 1)
        answer = self.gavel.call("POST", "/api/sign_in", {"link": card["link"]}, service="frontend")
        name, secret = answer.headers["set-cookie"].split(";")[0].split("=")
        self.assertEqual(name, "__Secure-gavel")
        for cookie, host, number in ((name, NAME, card["number"]), ("gavel", NAME, None),
                                     ("gavel", "localhost", card["number"])):
            for service in ("frontend", "gateway"):
                me = self.gavel.call("GET", "/api/me", None,
                                     {"Cookie": f"{cookie}={secret}", "Host": host}, service)
                self.assertEqual((me.json["account"] or {}).get("number"), number)


class Secret(SystemTest):
    def test_it_is_replaced_one_process_at_a_time(self):
        gavel = self.platform(separate=True, environment={"ACCESS": "accounts",
                                                          "ADMIN_TOKEN": ADMIN_TOKEN})
        admin = {"Authorization": f"Bearer {ADMIN_TOKEN}"}
        steps = ((CLUSTER_TOKEN, NEW_TOKEN), (NEW_TOKEN, CLUSTER_TOKEN), (NEW_TOKEN, ""))
        for sent, other in steps:
            for process in gavel.processes.values():
                process.stop()
                process.environment |= {"CLUSTER_TOKEN": sent, "OTHER_CLUSTER_TOKEN": other}
                gavel.start()
                created = gavel.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 5},
                                     admin, "frontend")
                self.assert_answer(created, 201)
        self.assert_answer(gavel.call("GET", "/api/accounts", None, OPERATOR), 401)

    def test_a_peer_with_a_public_name_causes_a_warning_if_it_may_be_called_without_tls(self):
        # This frontend gets no request for the gateway, so it never looks the name up.
        gavel = self.unstarted_platform(environment={
            "SERVICE": "frontend", "GATEWAY_URL": "http://gateway.invalid:8000",
            "CLUSTER_TLS": "prefer"})
        gavel.one.start()
        wait_for(lambda: "gateway.invalid has a public address or name" in gavel.one.log(), 10,
                 "the log has the warning")


class CaddyConfigurations(SystemTest):
    def test_publish_and_compose_use_the_transport_that_the_benchmark_measures(self):
        measured, *others = (
            re.findall(r"transport http \{[^}]*\}", (ROOT / "services/runner" / file).read_text())
            for file in ("deploy/Caddyfile", "deploy/internet/Caddyfile", "package/publish.cpp"))
        self.assertEqual(len(measured), 1)
        self.assertEqual(others, [measured, measured])


class ComposeProfile(SystemTest):
    def test_caddy_gets_a_certificate_and_serves_a_house_with_accounts(self):
        url = f"https://{NAME}"
        gavel = self.platform(environment={"PUBLIC_URL": url + "/", "TRUSTED_PROXIES": HOST})
        if shutil.which("caddy") is None:
            self.skipTest("caddy is not installed")
        image = (ROOT / "services/runner/deploy/internet/Dockerfile").read_text()
        command = json.loads(image.split("\nCMD ")[1].replace("/etc/caddy/", ""))
        http_port, https_port = free_port(), free_port()
        folder = start_program(
            self, *command,
            files={"Caddyfile": (ROOT / "services/runner/deploy/internet/Caddyfile").read_text()},
            environment={"PUBLIC_URL": url + "/", "FRONTEND": f"{HOST}:{gavel.ports['frontend']}",
                         "CADDY_HTTP_PORT": str(http_port), "CADDY_HTTPS_PORT": str(https_port),
                         "CADDY_OPTIONS": f"local_certs\ndefault_bind {HOST}",
                         "XDG_DATA_HOME": "data", "XDG_CONFIG_HOME": "data"})

        def ask(method, path, body="", headers={}):
            tls = ssl.create_default_context(
                cafile=folder / "data/caddy/pki/authorities/local/root.crt")
            with socket.create_connection((HOST, https_port), limit_s(10)) as plain:
                connection = http.client.HTTPConnection(NAME)
                connection.sock = tls.wrap_socket(plain, server_hostname=NAME)
            self.addCleanup(connection.close)
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            return Answer(response.status, {name.lower(): value for name, value
                                            in response.getheaders()}, response.read())

        def is_ready():
            try:
                return ask("GET", "/readyz").status == 200
            except OSError:
                return False

        wait_for(is_ready, 20, "Caddy has a certificate")
        me = ask("GET", "/api/me")
        self.assertEqual(me.json["access"], "accounts")
        self.assertIn("strict-transport-security", me.headers)
        self.assertEqual(call(http_port, "GET", "/", None, {"Host": NAME}).headers["location"],
                         url + "/")
        self.assert_answer(ask("POST", "/api/accounts", '{"count":1}', OPERATOR), 401)
        signed_in = ask("POST", "/api/sign_in", f'{{"link":"{operators_link(gavel)}"}}')
        self.assertTrue(signed_in.headers["set-cookie"].startswith("__Host-gavel="))
        gavel.stop()
        self.assertEqual(ask("GET", "/api/updates/stream").text, "retry: 3000\n\n")


if __name__ == "__main__":
    main()
