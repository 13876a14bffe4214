#!/usr/bin/env python3
"""The five services of the Python platform work with its settings, each with its own secret."""

from harness.command import run_benchmark, run_gavel
from harness.five_services import FiveServicesTest
from harness.http_client import call, url_of
from harness.program import main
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


if __name__ == "__main__":
    main()
