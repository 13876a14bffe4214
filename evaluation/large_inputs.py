#!/usr/bin/env python3
"""Measures how long the largest and most awkward inputs hold up bids.

    evaluation/large_inputs.py build/release/gavel

It starts a server with a log in memory. An operator sends awkward values to every field and
parameter of the OpenAPI document, and the CPU time of the event loop is noted for each request. The
most expensive requests are then repeated, both alone and while another client bids without a pause.
Exits with 1 if the median of the slowest bids beside a refusal is above the limit, or if a request
gets the status 500.
"""

from __future__ import annotations

import argparse
import contextlib
import csv
import http.client
import itertools
import os
import re
import statistics
import sys
import tempfile
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

import servers
from awkward_inputs import Operation, Request, operations
from bench import table
from ended_auctions import Connection
from long_reads import ADMIN_TOKEN, create, slowest_ms
from real_bids import mail_sink
from real_bids.house import sign_in

EARLIER_BIDDERS = 1_000  # as many as a new bidder's name is compared with


@dataclass
class Trial:
    operation: str
    label: str
    request: Request
    status: int
    cpu_ms: float

    def is_refused(self) -> bool:
        return self.status >= 400


class Operator:
    """Sends the requests. Its session has no setup link, so it cannot change the settings."""

    def __init__(self, server: servers.Server):
        self._server = server
        address = server.url.removeprefix("http://")
        self._connection = http.client.HTTPConnection(address, timeout=60)
        self._closed_port, = servers.free_urls(1)
        self._sign_in()

    def _post(self, path: str, body: dict) -> dict:
        return servers.exchange(self._server.url + path, body,
                                {"Authorization": f"Bearer {ADMIN_TOKEN}"})

    def _sign_in(self) -> None:
        account, = self._post("/api/accounts", {"role": "operator", "limit": None})["accounts"]
        self._cookie = sign_in(self._server, account["link"])

    def _new_objects(self, path: str) -> dict[str, str]:
        """The ids of new objects for the path, since earlier requests may have deleted theirs."""
        sale = self._post("/api/sales", {"name": "Gala", "currency": "EUR"})["sale"]["id"]
        ids = {"sale_id": sale}
        if "{item_id}" in path:
            self._post(f"/api/sales/{sale}/items", {"name": "Seat", "price": 5})
        if "{account}" in path:
            ids["account"] = str(self._post("/api/accounts", {"limit": 1})["accounts"][0]["number"])
        if "{webhook_id}" in path:
            hook = self._post("/api/webhooks", {"url": self._closed_port, "kinds": ["won"]})
            ids["webhook_id"] = str(hook["webhook"]["id"])
        if "{auction_id}" in path:
            lot = {"name": "Lamp", "starting_bid": 1, "retractions": True}  # keeps all offers
            ids["auction_id"] = self._post("/api/auctions", lot)["auction"]["id"]
            bids = [{"bidder": f"Zoë Müller {n}", "amount": 100 + n}
                    for n in range(EARLIER_BIDDERS)]
            with contextlib.closing(Connection(self._server.url)) as connection:
                connection.post(f"/api/auctions/{ids['auction_id']}/bids/bulk", {"bids": bids})
        return ids

    def trials(self, operation: Operation) -> Iterator[Trial]:
        # The server would call the URLs of the examples, so they are replaced.
        example = {name: self._closed_port if "://" in str(value) else value
                   for name, value in operation.example.items()}
        if "BACKUP_DIR" in example:
            example["BACKUP_DIR"] = str(self._server.folder / "backups")
        if "command" in example:  # "list" would ignore the other fields
            example = {"command": "create", "auction": {"name": "Lamp", "starting_bid": 1}}
        if "kinds" in example:
            example["kinds"] = ["won"]  # the measured bids cause no calls of webhooks
        for label, request in operation.requests(self._new_objects(operation.path), example):
            yield Trial(operation.name, label, request, *self.timed(request))

    def send(self, request: Request) -> int:
        """The status of the response."""
        headers = {"Cookie": self._cookie, "Content-Type": "application/json",
                   "Prefer": "return=minimal"} | request.headers
        self._connection.request(request.method, request.target, request.body, headers)
        with self._connection.getresponse() as response:
            if response.headers.get_content_type() == "text/event-stream":
                self._connection.close()
            else:
                response.read()
            return response.status

    def timed(self, request: Request) -> tuple[int, float]:
        """The status, and the CPU time of the event loop in milliseconds."""
        before_ms = self.loop_ms()
        status = self.send(request)
        self.send(Request("GET", "/livez"))  # waits for work after the response, such as freeing
        cpu_ms = self.loop_ms() - before_ms
        if request.target.startswith("/api/sign_out") and status < 300:
            self._sign_in()
        return status, cpu_ms

    def loop_ms(self) -> float:
        """The event loop is the main thread, which this file describes."""
        return int(Path(f"/proc/{self._server.pid}/schedstat").read_bytes().split()[0]) / 1e6


def costliest(trials: list[Trial], count: int) -> list[Trial]:
    """So many refused requests, followed by so many accepted ones."""
    ordered = sorted(trials, key=lambda trial: -trial.cpu_ms)
    return ([trial for trial in ordered if trial.is_refused()][:count]
            + [trial for trial in ordered if not trial.is_refused()][:count])


def survey(operator: Operator, wanted: list[Operation],
           options: argparse.Namespace) -> tuple[list[Trial], int]:
    """Sends each request once. Returns the suspects, and the number of responses with 500."""
    suspects: list[Trial] = []
    sent = failed = 0
    with open(options.csv, "w", encoding="utf-8", newline="") as file:
        rows = csv.writer(file)
        rows.writerow(("operation", "input", "status", "cpu_ms"))
        for operation in wanted:
            own: list[Trial] = []
            for trial in operator.trials(operation):
                rows.writerow((trial.operation, trial.label, trial.status, f"{trial.cpu_ms:.2f}"))
                sent += 1
                if trial.status == 500:
                    failed += 1
                    print(f"status 500: {trial.operation}, {trial.label}", file=sys.stderr)
                own = costliest([*own, trial], 3)
            suspects = costliest(suspects + own, options.suspects)
    print(f"{sent:,} requests to {len(wanted)} operations")
    return suspects, failed


def repeat(operator: Operator, url: str, suspects: list[Trial], repeats: int) -> float:
    """Prints a table of medians. Returns the longest hold-up by a refusal, in milliseconds."""
    connection = Connection(url)
    lot = create(connection, {"name": "Measured", "starting_bid": 1}, 0)
    amounts = itertools.count(2)

    def beside_bids(sending: Future) -> tuple[float, float]:
        """The most CPU time that the event loop has used during one bid, and the slowest bid."""
        readings = [operator.loop_ms()]

        def bid() -> None:
            connection.post(f"{lot}/bid", {"bidder": "Ann", "amount": next(amounts)})
            readings.append(operator.loop_ms())

        held_ms = slowest_ms(bid, sending.done)
        sending.result()
        return max(after - before for before, after in itertools.pairwise(readings)), held_ms

    rows: list[list[str | float]] = []
    worst_ms = 0.0
    with ThreadPoolExecutor(1) as sender:
        for trial in suspects:
            statuses, cpu_ms = zip(*(operator.timed(trial.request) for _ in range(repeats)))
            rounds = [beside_bids(sender.submit(operator.timed, trial.request))
                      for _ in range(repeats)]
            busy_ms, held_ms = (statistics.median(column) for column in zip(*rounds))
            if max(trial.status, *statuses) >= 400:
                worst_ms = max(worst_ms, held_ms)
            rows.append([f"`{trial.operation}`, {trial.label}", max(statuses),
                         statistics.median(cpu_ms), busy_ms, held_ms])
    table("request|status|CPU in all, ms|CPU during one bid, ms|slowest bid, ms", rows)
    return worst_ms


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--only", default="", metavar="REGEX",
                        help="selects operations by names such as 'POST /api/sign_in'")
    parser.add_argument("--suspects", type=int, default=12,
                        help="refusals that are repeated, and as many accepted requests (12)")
    parser.add_argument("--repeats", type=int, default=5, choices=range(1, 101), metavar="N",
                        help="of each suspect (5)")
    parser.add_argument("--limit-ms", type=float, default=50.0, help="(50)")
    parser.add_argument("--csv", default=os.devnull, metavar="FILE",
                        help="receives the status and the CPU time of each request")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, mail_sink.running() as mails:
        settings = {"ADMIN_TOKEN": ADMIN_TOKEN, "AUCTION_LOG": "memory:", "MAIL_URL": mails.url,
                    "PUBLIC_URL": servers.free_urls(1)[0], "WEBHOOK_ALLOW_PRIVATE": "1",
                    "no_proxy": "*"}
        with servers.gavel(options.executable, Path(folder), settings=settings) as server:
            wanted = [one for one in operations(servers.exchange(f"{server.url}/openapi.json"))
                      if re.search(options.only, one.name)]
            if not wanted:
                parser.error("--only matches no operation")
            operator = Operator(server)
            suspects, failed = survey(operator, wanted, options)
            worst_ms = repeat(operator, server.url, suspects, options.repeats)
    print(f"\nthe slowest bid beside a refusal: {worst_ms:.1f} ms; limit: {options.limit_ms:g} ms")
    return 0 if worst_ms <= options.limit_ms and not failed else 1


if __name__ == "__main__":
    sys.exit(main())
