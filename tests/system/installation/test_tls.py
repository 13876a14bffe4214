#!/usr/bin/env python3
"""The handshake of TLS between machines, against OpenSSL's own client and server, and the log in
PostgreSQL with TLS. Gavel takes an address such as 127.0.0.2 for that of another machine."""

from __future__ import annotations

import hmac
import socket
import socketserver
import ssl
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

from harness.command import Ended, run_gavel
from harness.gavel_process import CLUSTER_TOKEN, OPERATOR, Platform, free_port
from harness.http_client import HOST, call
from harness.postgres import PostgresServer
from harness.program import extended, main
from harness.system_test import SystemTest
from harness.waiting import limit_s, wait_for

OTHER_MACHINE = "127.0.0.2"
STRONG_SECRET = "Zq3v8Kp1Xw6Tn0Rb5Yc9Hd2Lf7Gm4Js8A"
WEAK_WARNING = "too weak for a TLS key"


def derived(secret: str, purpose: str) -> str:
    """Later releases must keep this derivation, or they cannot call earlier ones."""
    return hmac.digest(secret.encode(), f"gavel cluster tls {purpose}".encode(), "sha256").hex()


def members(port: int, secret: str = CLUSTER_TOKEN, mode: str = "") -> Ended:
    return run_gavel("members", f"http://{OTHER_MACHINE}:{port}",
                     environment={"CLUSTER_TOKEN": secret, "CLUSTER_TLS": mode})


class TLSTest(SystemTest):
    needs_log_file = True

    def machine(self, address: str = OTHER_MACHINE, **settings: str) -> Platform:
        gavel = self.unstarted_platform(environment={"BIND_ADDRESS": address, **settings})
        gavel.one.environment.setdefault(
            "ADVERTISE_URL", f"http://{address}:{gavel.ports['auction_service']}")
        gavel.one.start()

        def is_ready() -> bool:
            try:
                return call(gavel.ports["gateway"], "GET", "/readyz", host=address).status == 200
            except ConnectionError:
                return False

        wait_for(is_ready, 20, f"the machine at {address} is ready")
        return gavel


class Handshake(TLSTest):
    @staticmethod
    def openssl_client(port: int, *options: str) -> str:
        """What OpenSSL's client prints for a request to /livez."""
        done = subprocess.run(
            ["openssl", "s_client", "-connect", f"{OTHER_MACHINE}:{port}", "-ign_eof", *options],
            input="GET /livez HTTP/1.1\r\nHost: gavel\r\nConnection: close\r\n\r\n", text=True,
            capture_output=True, timeout=limit_s(20), check=False)
        return done.stdout

    def test_it_is_tls_1_3_with_the_derived_key_and_a_key_exchange(self):
        ports = self.machine().ports
        identity = ("-psk_identity", derived(CLUSTER_TOKEN, "identity"))
        key = ("-psk", derived(CLUSTER_TOKEN, "key"))
        shown = self.openssl_client(ports["auction_service"], *identity, *key)
        self.assertIn("HTTP/1.1 200", shown)
        self.assertIn("Reused, TLSv1.3, Cipher is TLS_CHACHA20_POLY1305_SHA256", shown)
        self.assertRegex(shown, "Temp Key: X25519")
        self.assertNotIn("Session Ticket", shown)  # only a ticket could allow early data
        for port, options in (
                ("auction_service", ()),
                ("auction_service", (*identity, "-psk", derived(STRONG_SECRET, "key"))),
                ("auction_service", (*identity, *key, "-tls1_2")),
                ("frontend", (*identity, *key))):  # only browsers call it
            with self.subTest(port=port, options=options):
                self.assertIn("Cipher is (NONE)", self.openssl_client(ports[port], *options))

    def test_a_server_takes_both_secrets_during_a_replacement_and_no_third(self):
        port = self.machine(OTHER_CLUSTER_TOKEN=STRONG_SECRET).ports["auction_service"]
        for secret in (CLUSTER_TOKEN, STRONG_SECRET):
            self.assertIn(f"1 leader http://{OTHER_MACHINE}:{port} reachable ",
                          members(port, secret, "require").stdout)
        refused = members(port, "the secret of another cluster")
        self.assertEqual(refused.status, 1)
        self.assertIn("uses a different secret", refused.stderr)

    def test_a_server_with_only_a_certificate_gets_no_request(self):
        certificate = self.folder / "server.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj",
                        f"/CN={OTHER_MACHINE}", "-keyout", certificate, "-out", certificate],
                       check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        listener = socket.create_server((OTHER_MACHINE, 0))
        self.addCleanup(listener.close)
        first_bytes, requests = set(), []

        def serve() -> None:
            for _ in range(100):
                try:
                    connection, _address = listener.accept()
                except OSError:
                    return
                with connection:
                    try:
                        first_bytes.add(connection.recv(1, socket.MSG_PEEK))
                        with context.wrap_socket(connection, server_side=True) as encrypted:
                            requests.append(encrypted.recv(1_000))
                    except OSError:
                        pass  # the client has ended the handshake

        server = threading.Thread(target=serve, daemon=True)
        server.start()
        refused = members(listener.getsockname()[1])
        listener.shutdown(socket.SHUT_RDWR)
        server.join()
        self.assertEqual(refused.status, 1)
        self.assertIn("presents a certificate", refused.stderr)
        self.assertEqual((first_bytes, requests), ({b"\x16"}, []))

    def test_a_weak_secret_causes_a_warning_if_it_is_a_key_between_machines(self):
        self.assertIn(WEAK_WARNING, self.machine().one.log())
        for address, settings in ((OTHER_MACHINE, {"CLUSTER_TOKEN": STRONG_SECRET}),
                                  (OTHER_MACHINE, {"CLUSTER_TLS": "off"}), (HOST, {})):
            self.assertNotIn(WEAK_WARNING, self.machine(address, **settings).one.log())


class OrdinaryWebServer(socketserver.ThreadingTCPServer):
    """Answers everything with 400, as nginx answers a handshake. Keeps what it has received."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            self.request.settimeout(limit_s(5))
            self.server.received.append(self.request.recv(65_536))
            self.request.sendall(b"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n")

    daemon_threads = True

    def __init__(self) -> None:
        super().__init__((OTHER_MACHINE, 0), self.Handler)
        self.received: list[bytes] = []
        self.url = f"http://{OTHER_MACHINE}:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()


class MistypedAddress(TLSTest):
    def setUp(self) -> None:
        self.stranger = OrdinaryWebServer()
        self.addCleanup(self.stranger.server_close)
        self.addCleanup(self.stranger.shutdown)

    def assert_gets_no_secret(self, secret: str = CLUSTER_TOKEN) -> None:
        received = self.stranger.received
        wait_for(lambda: len(received) >= 2, 20, "another call follows the first handshake")
        self.assertEqual([one for one in received if secret.encode() in one], [])
        received.clear()

    def test_join_sends_it_no_secret_and_names_the_cause(self):
        process = self.unstarted_platform(environment={"JOIN": self.stranger.url}).one
        self.addCleanup(process.kill)
        process.start()
        wait_for(lambda: self.stranger.url in process.log(), 20, "the node reports its attempt")
        self.assert_gets_no_secret()
        self.assertRegex(process.log(), "has no TLS, so it was not sent .* secret; check .* JOIN")

    def test_no_other_setting_sends_it_the_secret(self):
        url = self.stranger.url
        self.allow_fault("logged error", "the processes cannot reach their peer")
        for settings in (
                {"SERVICE": "raft_node", "RAFT_NODE_ID": "1", "RAFT_NODE_PORT": str(free_port()),
                 "RAFT_PEERS": f"1=http://{HOST}:{free_port()},2={url}"},
                {"SERVICE": "gateway", "AUCTION_SERVICE_URL": url},
                {"SERVICE": "history_service", "AUCTION_SERVICE_URL": url},
                {"SERVICE": "two_phase_coordinator", "COORDINATOR_PORT": str(free_port()),
                 "PARTICIPANTS": f"auction_service={url}"}):
            with self.subTest(settings["SERVICE"]):
                process = self.unstarted_platform(environment=settings).one
                process.start()
                try:
                    self.assert_gets_no_secret()
                finally:
                    process.stop()

    def test_no_command_sends_it_the_secret(self):
        url = self.stranger.url
        settings = {"SERVICE": "frontend", "CLUSTER_TOKEN": CLUSTER_TOKEN, "GATEWAY_URL": url,
                    "AUCTION_SERVICE_URL": url, "HISTORY_SERVICE_URL": url,
                    "ACCOUNTS_SERVICE_URL": url}
        commands = (["members", url], ["status"], ["link"], ["backup", str(self.folder / "saved")])
        with ThreadPoolExecutor() as pool:
            results = list(pool.map(
                lambda one: run_gavel(*one, environment=settings, cwd=self.folder), commands))
        self.assert_gets_no_secret()
        for ended in results:
            self.assertIn("has no TLS", ended.stderr)

    def test_a_service_with_the_python_platforms_settings_calls_it_without_its_own_secret(self):
        gavel = self.unstarted_platform(environment={
            "SERVICE": "history_service", "AUCTION_SERVICE_URL": self.stranger.url})
        del gavel.one.environment["CLUSTER_TOKEN"]
        gavel.one.start()
        wait_for(lambda: any(b" HTTP/1.1" in one for one in self.stranger.received), 20,
                 "it falls back to plain HTTP")
        self.assert_gets_no_secret((gavel.data_dir / "cluster.token").read_text().strip())


@extended
class Standbys(TLSTest):
    def test_a_standby_on_postgresql_forwards_bids_and_takes_over_with_require(self):
        if not PostgresServer.is_installed():
            self.skipTest("the package postgresql is not installed")
        server = PostgresServer()
        self.addCleanup(server.remove)
        settings = {"AUCTION_LOG": server.start().new_database(), "CLUSTER_TLS": "require"}
        owner, standby = self.machine("127.0.0.3", **settings), self.machine(**settings)

        def ask(method: str, path: str, body: dict | None = None, headers: dict | None = None):
            return call(standby.ports["gateway"], method, path, body, headers, host=OTHER_MACHINE)

        created = ask("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 1})
        lot = created.json["auction"]["id"]
        bid = f"/api/auctions/{lot}/bid"
        self.assert_answer(ask("POST", bid, {"bidder": "ann", "amount": 2}), 200)
        cluster = ask("GET", "/api/cluster", None, OPERATOR).json
        self.assertEqual([node["role"] for node in cluster["nodes"]], ["leader", "follower"])
        self.assertNotIn("plain_peers", cluster)
        ended = run_gavel("backup", str(self.folder / "saved"), environment=standby.one.environment)
        self.assertEqual(ended.status, 0, ended)
        owner.stop()
        wait_for(lambda: ask("POST", bid, {"bidder": "bob", "amount": 3},
                             {"Idempotency-Key": "bob"}).status == 200,
                 30, "the standby takes over")
        bids = ask("GET", f"/api/auctions/{lot}").json["auction"]["bids"]
        self.assertEqual([one["bidder"] for one in bids], ["ann", "bob"])


if __name__ == "__main__":
    main()
