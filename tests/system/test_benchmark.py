#!/usr/bin/env python3
"""evaluation/benchmark.py works with Gavel, in one process and in separate ones."""

from __future__ import annotations

import json

from harness.command import run_benchmark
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

    def test_an_unreachable_server_is_reported(self):
        run_benchmark(f"http://{HOST}:1", status=2)


if __name__ == "__main__":
    main()
