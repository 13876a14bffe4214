#!/usr/bin/env python3
"""What every port demands of a request: its host, its site, its proxies, and secrets."""

from __future__ import annotations

import json
import socket
import stat
from pathlib import Path

from harness.accounts import ACCOUNTS, operators_link, people, sign_in
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, Platform, free_port
from harness.http_client import Answer, call, is_ready
from harness.program import extended, main
from harness.reverse_proxy import start_nginx
from harness.system_test import SystemTest
from harness.waiting import wait_for

MODES = ({}, ACCOUNTS)
WEBHOOK = {"url": "https://example.com/", "kinds": ["extended"]}  # no lot is, so it gets no call


class Access(SystemTest):
    def proxy(self, gavel: Platform, service: str, more: str = "") -> int:
        """The port of an nginx in front of the service."""
        port = free_port()
        start_nginx(self, f"server {{ listen 127.0.0.1:{port}; location / {{ "
                          f"proxy_pass http://127.0.0.1:{gavel.ports[service]}; {more} }} }}")
        wait_for(lambda: is_ready(port), 10, "nginx answers")
        return port

    def assert_no_operator(self, port: int, auction: str) -> None:
        for headers in ({}, {"Host": "localhost"}, {"Authorization": "Bearer wrong"}):
            for method, path, body in (("POST", f"/api/auctions/{auction}/cancel", {}),
                                       ("POST", "/api/auctions/extend", {"seconds": 1}),
                                       ("POST", "/api/webhooks", WEBHOOK),
                                       ("GET", "/api/webhooks", None), ("GET", "/metrics", None)):
                answer = call(port, method, path, body, headers)
                self.assertEqual(answer.status, 401, f"{method} {path} {headers}: {answer}")

    @extended
    def test_neither_loopback_nor_a_proxy_gives_rights_of_an_operator(self):
        for mode in MODES:
            gavel = self.platform(environment=mode)
            auction = gavel.create(headers=OPERATOR)["id"]
            [ann] = people(gavel, 1)
            self.assert_no_operator(gavel.ports["gateway"], auction)
            for amount, service in enumerate(("gateway", "frontend"), start=60):
                port = self.proxy(gavel, service)
                self.assert_no_operator(port, auction)
                # Other requests work as without a proxy.
                self.assert_answer(call(port, "POST", f"/api/auctions/{auction}/bid",
                                        {"amount": amount}, ann.headers), 200)

    @extended
    def test_x_forwarded_for_is_accepted_only_from_trusted_proxies(self):
        forwarding = "proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;"
        for mode in MODES:
            gavel = self.platform(environment=mode)
            for service in ("gateway", "frontend"):
                refused = call(self.proxy(gavel, service, forwarding), "GET", "/api/auctions")
                self.assert_answer(refused, 400)
                self.assertIn("TRUSTED_PROXIES", refused.error)
        knowing = self.platform(environment={"TRUSTED_PROXIES": "127.0.0.1"})
        port = self.proxy(knowing, "gateway", forwarding)
        self.assert_answer(call(port, "GET", "/api/auctions"), 200)
        far = call(port, "GET", "/api/auctions", headers={"X-Forwarded-For": "8.8.8.8"})
        self.assert_answer(far, 403)  # the proxy is trusted, so the address of its client counts

    def test_no_port_accepts_writes_from_other_sites_or_for_unknown_hosts(self):
        for mode in MODES:
            gavel = self.platform(separate=True, environment=mode)
            operator = sign_in(gavel, operators_link(gavel)).headers  # a browser sends the cookie
            create = json.dumps({"name": "Forged", "starting_bid": 1})
            for service, path in (("gateway", "/api/auctions"), ("frontend", "/api/auctions"),
                                  ("auction_service", "/auctions"),
                                  ("bidding_service", "/auctions/1/bid"),
                                  ("history_service", "/events"),
                                  ("notifier_service", "/webhooks"),
                                  ("accounts_service", "/audit")):
                for page in ({"Sec-Fetch-Site": "cross-site"}, {"Sec-Fetch-Site": "same-site"},
                             {"Origin": "http://evil.example"}, {"Origin": "null"}):
                    headers = {"Content-Type": "text/plain", **operator, **page}
                    answer = gavel.call("POST", path, create, headers, service)
                    self.assertEqual(answer.status, 403, f"{service} {page}: {answer}")
                answer = gavel.call("GET", path, headers={"Host": "evil.example", **operator},
                                    service=service)
                self.assertEqual(answer.status, 421, f"{service}: {answer}")
            self.assertEqual(gavel.auctions(), [])

    def test_services_refuse_requests_of_operators_without_the_cluster_secret(self):
        for mode in MODES:
            gavel = self.platform(separate=True, environment=mode)
            auction = gavel.create(headers=OPERATOR)["id"]
            forged = {"auction_id": auction, "event_type": "bid", "payload": "eve bid $1.0"}
            for service, method, path, body, status in (
                    ("auction_service", "POST", f"/auctions/{auction}/cancel", {}, 200),
                    ("auction_service", "GET", "/raft/members", None, 200),
                    ("auction_service", "GET", "/accounts", None, 200),
                    ("notifier_service", "POST", "/webhooks", WEBHOOK, 201),
                    ("history_service", "POST", "/events", forged, 201),
                    ("accounts_service", "GET", "/audit", None, 200)):
                with self.subTest(f"{service}: {method} {path}", mode=mode):
                    answers = [gavel.call(method, path, body, headers, service)
                               for headers in ({}, OPERATOR)]
                    self.assertEqual([answer.status for answer in answers], [401, status])

    def test_with_accounts_services_answer_only_health_checks_without_the_cluster_secret(self):
        gavel = self.platform(separate=True, environment=ACCOUNTS)
        for service, path in (("auction_service", "/auctions"), ("auction_service", "/feed"),
                              ("bidding_service", "/validate"), ("history_service", "/events"),
                              ("notifier_service", "/notices"), ("accounts_service", "/names")):
            with self.subTest(f"{service}{path}"):
                self.assertEqual([gavel.call("GET", target, service=service).status
                                  for target in (path, "/livez", "/readyz")], [401, 200, 200])

    def test_the_first_start_makes_secrets_that_all_processes_share(self):
        gavel = self.platform(separate=True, environment={"CLUSTER_TOKEN": ""})
        link_file = gavel.data_dir / "operator-link"
        wait_for(link_file.exists, 10, "there is a link for the first operator")
        for name in ("cluster.token", "operator-link"):
            mode = stat.S_IMODE((gavel.data_dir / name).stat().st_mode)
            self.assertEqual(oct(mode), "0o600", name)
        link = link_file.read_text().strip()
        wait_for(lambda: link in gavel.processes["gateway"].log(), 10, "the link is logged")
        log = "".join(process.log() for process in gavel.processes.values())
        self.assertEqual([word for word in log.split() if "/#/in/" in word], [link])
        self.assertTrue(link.startswith(f"http://localhost:{gavel.ports['frontend']}/#/in/"), link)
        for fresh in (link, operators_link(gavel)):
            operator = sign_in(gavel, fresh, service="frontend").headers
            self.assert_answer(gavel.call("POST", "/api/sign_in", {"link": fresh}), 410)
            auction = gavel.create()["id"]
            # The gateway passes the operator's rights on to the other services.
            self.assert_answer(gavel.call("POST", "/api/webhooks", WEBHOOK, operator), 201)
            self.assert_answer(gavel.call("POST", f"/api/auctions/{auction}/cancel", {}, operator,
                                          "frontend"), 200)
        self.assertFalse(link_file.exists())
        elsewhere = {**gavel.environment, "CLUSTER_TOKEN": "the secret of another server"}
        refused = run_gavel("link", environment=elsewhere)
        self.assertIn("the server's DATA_DIR or CLUSTER_TOKEN", refused.stderr)

    def test_each_visitor_of_a_frontend_has_its_own_rate_limit(self):
        gavel = self.platform(separate=True, environment={
            "RATE_LIMIT_PER_SECOND": "1", "RATE_LIMIT_BURST": "2"})

        def ask(visitor: str) -> Answer:
            with socket.create_connection(("127.0.0.1", gavel.ports["frontend"]),
                                          source_address=(visitor, 0)) as connection:
                connection.sendall(b"GET /api/auctions HTTP/1.0\r\n\r\n")
                head = b"".join(iter(lambda: connection.recv(65536), b""))
            return Answer(int(head.split()[1]), {}, head)

        wait_for(lambda: ask("127.0.0.2").status == 429, 10, "one visitor is refused")
        self.assertEqual([ask(f"127.0.0.{n}").status for n in range(3, 8)], [200] * 5)
        metrics = gavel.call("GET", "/metrics", headers=OPERATOR, service="frontend").text
        self.assertRegex(metrics, r"gavel_rate_limited_total\S* [1-9]")

    @extended
    def test_localhost_works_with_ipv4_and_ipv6(self):
        if not Path("/proc/net/if_inet6").exists() or not Path("/proc/net/if_inet6").read_text():
            self.skipTest("this machine has no IPv6")
        gavel = self.platform()
        for service in ("gateway", "frontend"):
            for host in ("127.0.0.1", "::1"):
                self.assert_answer(call(gavel.ports[service], "GET", "/livez", host=host), 200)


if __name__ == "__main__":
    main()
