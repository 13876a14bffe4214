"""The layout of the Python platform: five services at five addresses, with no shared secret."""

from __future__ import annotations

from .command import run_benchmark
from .gavel_process import EXECUTABLE, PORT_VARIABLES, URL_VARIABLES, GavelProcess, free_port
from .http_client import call, host_of, is_ready, url_of
from .sse import StreamReader
from .system_test import SystemTest
from .waiting import wait_for

CALLS = {"auction_service": (), "bidding_service": ("auction_service",),
         "history_service": ("auction_service",),
         "gateway": ("auction_service", "bidding_service", "history_service"),
         "frontend": ("gateway",)}
# The gateway looks for the notifier and the accounts service at their default names. With this
# setting, the C library fails these lookups without asking a name server.
NO_NAME_SERVER = {"RES_OPTIONS": "attempts:0"}


class FiveServicesTest(SystemTest):
    def start_services(self, executable=EXECUTABLE):
        self.ports = {name: free_port(f"127.0.3.{number}")
                      for number, name in enumerate(CALLS, 1)}
        self.processes = {}
        for name, called in CALLS.items():
            port, folder = self.ports[name], self.folder / name
            folder.mkdir()
            urls = {URL_VARIABLES[other]: url_of(self.ports[other]) for other in called}
            process = GavelProcess({"SERVICE": name, PORT_VARIABLES[name]: str(port),
                                    "BIND_ADDRESS": host_of(port), **urls, **NO_NAME_SERVER},
                                   folder / "log", name)
            del process.environment["CLUSTER_TOKEN"]
            process.executable = executable
            self.processes[name] = process
            self.addCleanup(process.kill)
            process.start()
        self.wait_ready()

    def wait_ready(self):
        for name in CALLS:
            wait_for(lambda: is_ready(self.ports[name]), 20, f"{name} is ready")

    def call(self, method, path, body=None, headers=None):
        return call(self.ports["frontend"], method, path, body, headers)

    def check_dashboard_and_benchmark(self):
        """Returns the id of the lot that it has sold."""
        self.assertIn("<title>", self.call("GET", "/").text)
        for path in ("/api/house", "/api/sales", "/api/status"):
            self.assert_answer(self.call("GET", path), 200)
        with StreamReader(self.ports["frontend"]) as stream:
            stream.snapshot()
            created = self.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 50})
            self.assert_answer(created, 201)
            lot = created.json["auction"]["id"]
            for action, body in (("bid", {"bidder": "ann", "amount": 60}), ("close", {})):
                self.assert_answer(self.call("POST", f"/api/auctions/{lot}/{action}", body), 200)
            stream.wait(lambda _: len(stream.of_type("history")) == 3, 10, "all events arrive")
        self.assertEqual(self.history_of(lot), ["created", "bid", "closed"])
        run_benchmark(environment={"BASE_URL": url_of(self.ports["gateway"])})
        return lot

    def history_of(self, lot):
        return [event["event_type"] for event in self.call("GET", "/api/history").json["events"]
                if event["auction_id"] == lot]
