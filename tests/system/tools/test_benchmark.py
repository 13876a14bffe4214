#!/usr/bin/env python3
"""evaluation/benchmark.py works with Gavel, in one process and in separate ones."""

from __future__ import annotations

import json
import subprocess
import sys

from harness.accounts import ACCOUNTS
from harness.command import run_benchmark
from harness.gavel_process import ROOT
from harness.http_client import HOST, url_of
from harness.program import main
from harness.system_test import SystemTest


class Benchmark(SystemTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.one = cls.shared_platform()
        cls.separate = cls.shared_platform(separate=True)

    def test_the_loop_works_with_gateway_and_frontend(self):
        for gavel, service in ((self.one, "gateway"), (self.separate, "frontend")):
            with self.subTest(service):
                run_benchmark(url_of(gavel.ports[service]))

    def test_the_url_can_come_from_an_environment_variable(self):
        url = f"http://{HOST}:{self.one.ports['gateway']}"
        run_benchmark("GATEWAY_URL", environment={"GATEWAY_URL": url})
        run_benchmark(environment={"BASE_URL": url})

    def test_a_short_load_verifies_every_accepted_bid(self):
        for gavel in (self.one, self.separate):
            with self.subTest(f"{len(gavel.processes)} processes"):
                out = run_benchmark(url_of(gavel.ports["gateway"]), "--duration", "2",
                                    "--warmup", "0.5", "--connections", "16", "--auctions", "8",
                                    "--json", "-")
                report = json.loads(out)
                self.assertTrue(report, "there is a report")

    def test_the_url_of_the_api_or_its_documentation_stands_for_the_server(self):
        for path in ("/", "/api", "/api/", "/api/auctions", "/docs"):
            with self.subTest(path):
                url = url_of(self.one.ports["gateway"]) + path
                out = run_benchmark("--iterations", "2", environment={"BASE_URL": url})
                self.assertIn("6 of 6 events", out)

    def test_a_server_that_creates_no_auction_gets_advice_instead_of_figures(self):
        for port, advice in (
                (self.one.ports["auction_service"], "give the address of the gateway"),
                (self.platform(environment=ACCOUNTS).ports["gateway"], "without accounts")):
            for mode in ("--iterations", "--duration"):
                with self.subTest(advice, mode=mode):
                    done = subprocess.run([sys.executable, ROOT / "evaluation/benchmark.py",
                                           url_of(port), mode, "1"], capture_output=True, text=True)
                    self.assertEqual((done.returncode, done.stdout), (2, ""))
                    self.assertRegex(done.stderr, f"^benchmark.py: .*{advice}.*\n$")

    def test_an_unreachable_server_is_reported(self):
        run_benchmark(f"http://{HOST}:1", status=2)


if __name__ == "__main__":
    main()
