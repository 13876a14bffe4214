#!/usr/bin/env python3
"""The five services of the Python platform work with its settings, each with its own secret.
Services of a release that is too old are refused."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness.command import run_benchmark, run_gavel
from harness.five_services import FiveServicesTest
from harness.gavel_process import CLUSTER, Platform
from harness.http_client import call, host_of, url_of
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for


class FiveServices(FiveServicesTest):
    def test_they_serve_the_dashboard_and_the_benchmark_with_one_warning_each(self):
        self.start_services()
        self.check_dashboard_and_benchmark()
        run_benchmark(url_of(self.ports["frontend"]), "--duration", "0.5", "--warmup", "0",
                      "--connections", "8")  # these bids travel in batches
        for name, process in reversed(self.processes.items()):
            process.stop()
            self.assertEqual(process.log().count("has another secret"), 1, name)
            self.assertNotIn("the TLS handshake", process.log())

    def test_services_that_were_never_configured_are_no_problem(self):
        def wait_state(state):
            wait_for(lambda: self.call("GET", "/api/cluster").json["health"] == {"state": state},
                     10, f"the verdict is {state}")

        self.start_services()
        wait_state("ok")
        self.assertEqual([one["name"] for one in self.call("GET", "/api/status").json["services"]],
                         ["auction service", "bidding service", "history service"])
        self.processes["auction_service"].kill()
        wait_state("down")

    def test_the_secret_of_one_service_gives_no_rights_at_another(self):
        self.start_services()
        lot = self.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 1}).json
        for name in ("frontend", "gateway"):
            secret = (self.folder / name / "data/cluster.token").read_text().strip()
            cancel = call(self.ports[name], "POST", f"/api/auctions/{lot['auction']['id']}/cancel",
                          {}, {"Gavel-Cluster-Token": secret, "Gavel-Caller": "house"})
            self.assert_answer(cancel, 401)
        backup = run_gavel("backup", "saved", environment=self.processes["gateway"].environment,
                           cwd=self.folder / "gateway")
        self.assertEqual(backup.status, 1)
        self.assertIn("uses a different secret", backup.stderr)


class OlderAuctionService(BaseHTTPRequestHandler):
    """Names the format of release 0.6, and refuses everything else."""

    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = json.dumps({"rules_version": 34}).encode()
        self.send_response(200 if self.path == "/clock" else 503)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST

    def log_message(self, *_):
        pass


class OlderReleases(SystemTest):
    needs_log_file = True
    REMEDY = "runs a release before 0.8.*stop all processes"

    def platform(self, **options) -> Platform:
        self.allow_fault(self.REMEDY, "the test plays an older service")
        gavel = Platform(**options)
        self.addCleanup(gavel.remove_files)
        self.addCleanup(gavel.kill)
        return gavel

    def test_a_service_ends_if_the_auction_service_is_too_old(self):
        gavel = self.platform(separate=True, environment={"CLUSTER_TLS": "off"})
        port = gavel.ports["auction_service"]
        older = ThreadingHTTPServer((host_of(port), port), OlderAuctionService)
        threading.Thread(target=older.serve_forever, daemon=True).start()
        self.addCleanup(older.server_close)
        self.addCleanup(older.shutdown)
        for name in ("gateway", "bidding_service", "history_service", "notifier_service"):
            process = gavel.processes[name]
            process.start()
            self.assertEqual(process.wait(20), 1, name)
            self.assertRegex(process.log(), self.REMEDY)

    def test_the_auction_service_refuses_a_service_that_is_too_old(self):
        gavel = self.platform().start()

        def ask(target):
            return call(gavel.ports["auction_service"], "GET", target, headers=CLUSTER)

        self.assert_answer(ask("/feed?wait_ms=1000"), 200)  # as release 0.8 polls
        for target in ("/feed?wait_ms=5000", "/auctions"):
            self.assert_answer(ask(target), 503)
            self.assertRegex(ask(target).json["error"], self.REMEDY)
        self.assertRegex(gavel.one.log(), self.REMEDY)
        self.assert_answer(ask("/raft/status"), 200)
        gavel.create()  # the services in the same process go on


if __name__ == "__main__":
    main()
