#!/usr/bin/env python3
"""Times features through the API, at a usual size and at ten times that size.

    evaluation/feature_sizes.py build/release/gavel

For each size, it takes a gala from its catalogue to a restore, lets a site create lots on which a
participant votes, and reads the status of a cluster. It checks the effect of each timed action.
A time is the median of an action's repetitions. The factor should be near 1 for an action on one
lot, guest or bill, and at most about 10 for an action on all of them. The factor of the servers'
CPU time depends less on other load.
"""

from __future__ import annotations

import argparse
import http.client
import itertools
import json
import random
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import Any, Callable, Iterator, Sequence

import servers
from bench import table
from ended_auctions import Catalogue
from large_sales import WRITERS
from long_reads import ADMIN_TOKEN
from many_invoices import FEES, new_buyers
from servers import Server, ServerError

sys.path.append(str(Path(__file__).resolve().parent.parent))
from tests.system.harness.mail_server import MailServer  # noqa: E402
from tests.system.harness.participant import Participant  # noqa: E402

REPEATS = 7
DAY_S = 86_400
OUTAGE_S = 11  # an outage begins at ten seconds
WAIT_LIMIT_S = 300
SETTINGS = {"ADMIN_TOKEN": ADMIN_TOKEN, "RATE_LIMIT_BURST": "100000"}

Times = dict[str, list[tuple[float, float]]]  # by feature: milliseconds, and those of the CPU


def check(condition: object, effect: str) -> None:
    if not condition:
        raise ServerError(f"expected, but not found: {effect}")


def until(condition: Callable[[], object], effect: str) -> None:
    """Asks often at first, so that the pauses add at most a tenth to the time."""
    began = time.monotonic()
    while not condition():
        waited_s = time.monotonic() - began
        check(waited_s < WAIT_LIMIT_S, effect)
        time.sleep(waited_s / 10)


def parts(items: Sequence[Any], size: int) -> list[Sequence[Any]]:
    return [items[first:first + size] for first in range(0, len(items), size)]


class House:
    """Calls a running server as its operator, and notes the times of actions."""

    def __init__(self, server: Server, times: Times):
        self.server = server
        self._times = times

    def send(self, method: str, path: str, body: object = None, token: str = ADMIN_TOKEN) -> bytes:
        headers = {"Authorization": f"Bearer {token}"}
        address = self.server.url.removeprefix("http://")
        with closing(http.client.HTTPConnection(address, timeout=WAIT_LIMIT_S)) as connection:
            connection.request(method, f"/api{path}", None if body is None else json.dumps(body),
                               headers)
            response = connection.getresponse()
            content = response.read()
        check(response.status < 300, f"a success of {method} {path}: {content[:300]!r}")
        return content

    def get(self, path: str, token: str = ADMIN_TOKEN) -> Any:
        return json.loads(self.send("GET", path, None, token))

    def write(self, path: str, body: object, method: str = "POST", token: str = ADMIN_TOKEN) -> Any:
        return json.loads(self.send(method, path, body, token) or "{}")

    def create(self, lots: Sequence[dict]) -> None:
        for part in parts(lots, 200):
            check(self.write("/auctions/bulk", {"auctions": part})["created"] == len(part), "lots")

    def command(self, *words: str, **settings: str) -> str:
        command, environment = self.server.commands["gavel"]
        return subprocess.run([*command, *words], env=environment | settings, check=True,
                              stdout=subprocess.PIPE, text=True).stdout.strip()

    def _cpu_s(self) -> float:
        # The clock of another process has this id on Linux; see clock_getcpuclockid(3).
        return sum(time.clock_gettime(~process.pid << 3 | 2)
                   for process in self.server.processes.values())

    @contextmanager
    def timing(self, feature: str) -> Iterator[None]:
        cpu_s, began = self._cpu_s(), time.perf_counter()
        yield
        self._times[feature].append(((time.perf_counter() - began) * 1000,
                                     (self._cpu_s() - cpu_s) * 1000))


class Gala(House):
    """One sale. Its methods are the steps of `STEPS`, and each relies on those before it."""

    def __init__(self, server: Server, times: Times, guests: int, lots: int, seed: int):
        """A tenth of the guests consign the lots, and a tenth of the lots have their own end."""
        super().__init__(server, times)
        self.random, catalogue = random.Random(seed), Catalogue(seed)
        self.begin = int(time.time()) + DAY_S
        self.write("/house", {"name": "Hill School", "payment": "Pay at the office."}, "PUT")
        self.id = self.write("/sales", {
            "name": "Gala", "currency": "EUR", "fees": FEES | {"commission": [{"percent": 10}]},
            "starts_at": self.begin, "closes_at": self.begin + 3_600, "interval_seconds": 1,
            "guest_limit": 1_000_000})["sale"]["id"]
        self.sale = f"/sales/{self.id}"
        names = new_buyers(server.url, guests + REPEATS)
        self.guests, self.leavers = names[:guests], names[guests:]
        self.consignors, self.bidders = self.guests[:guests // 10], self.guests[guests // 10:]
        for part in parts([int(name[1:]) for name in names], 50):
            self.write("/accounts", {"accounts": [
                {"account": one, "name": f"Guest {one}", "email": f"guest{one}@example.org"}
                for one in part]}, "PATCH")
            self.write(f"{self.sale}/guests", {"guests": [
                {"account": one, "paddle": str(one)} for one in part]}, "PATCH")
        self.create([
            catalogue.auction()
            | {"sale_id": self.id, "seller": self.random.choice(self.consignors)}
            | ({"closes_at": self.begin + 7_200} if number % 10 == 9 else {})
            for number in range(lots)])
        self.lots = self.get(f"/auctions?sale_id={self.id}&bids=0")["auctions"]
        self.unsold = self.lots[:REPEATS]

    def end_of(self, lot: dict) -> float:
        return self.get(f"/auctions/{lot['id']}")["auction"]["closing_time"]

    def postpone(self) -> None:
        for days in range(1, REPEATS + 1):
            begin = self.begin + days * DAY_S
            with self.timing("postponing a sale with all lots"):
                self.write(self.sale, {"starts_at": begin, "closes_at": begin + 3_600}, "PATCH")
                check(self.end_of(self.lots[9]) == begin + 7_200, "a lot's own end has moved")

    def bid(self) -> None:
        """Each lot but the unsold ones gets a bid. Winners get no mails."""
        self.write(f"{self.sale}/open", {})
        self.write("/outbox", {"status": "off"}, "PATCH")
        bids = [(f"/auctions/{lot['id']}/bid",
                 {"bidder": self.random.choice(self.bidders), "amount": lot["starting_bid"] + 5})
                for lot in self.lots[REPEATS:]]
        with ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(lambda bid: self.write(*bid), bids[REPEATS:]))
        for path, body in bids[:REPEATS]:
            with self.timing("a bid within the sale's limit for guests"):
                lot = self.write(path, body)["auction"]
            check(lot["highest_bidder"] == body["bidder"], "the guest leads")
            with self.timing("withdrawing a write"):
                result = self.write("/writes/withdraw", {
                    "method": "POST", "path": f"/api{path}", "key": f"lost{path}",
                    "body": json.dumps(body)})["result"]
            check(result == "withdrawn", "the write is withdrawn")

    def poll(self) -> None:
        path, lot = f"/updates?sale_id={self.id}", self.lots[-1]["id"]
        for turn in range(REPEATS):
            with self.timing("a first poll, with the sale's snapshot"):
                events = self.send("GET", path).decode()
            check("event: snapshot" in events, "a snapshot")
            last = events.rpartition("\nid: ")[2].split()[0]
            self.write(f"/auctions/{lot}/bid", {"bidder": self.bidders[0], "amount": 7_001 + turn})

            def has_bid() -> bool:
                news = self.send("GET", f"{path}&last_event_id={last}").decode()
                return f":{7_001 + turn}" in news

            until(has_bid, "a poll has the bid")
            with self.timing("a further poll"):
                check(has_bid(), "each poll has the bid")

    def have_outage(self) -> None:
        """The server sleeps, so that its start does not count."""
        self.write(self.sale, {"closes_at": time.time() + 60}, "PATCH")
        end, process = self.end_of(self.lots[-2]), self.server.processes["gavel"]
        process.send_signal(signal.SIGSTOP)
        try:
            time.sleep(OUTAGE_S)
        finally:
            process.send_signal(signal.SIGCONT)
        with self.timing("giving all lots time back after an outage"):
            until(lambda: self.end_of(self.lots[-2]) > end, "the lots have more time")
        self.write(self.sale, {"closes_at": time.time() + DAY_S}, "PATCH")

    def back_up_and_restore(self) -> None:
        def backup() -> dict:
            return self.get("/setup")["backup"]

        until(lambda: not backup()["is_running"], "no backup runs")
        before = backup()["last_good_at"]
        with self.timing("the default backup"):
            self.write("/setup/backup", {})
            until(lambda: backup()["last_good_at"] != before, "a new backup")
        with tempfile.TemporaryDirectory() as folder:
            copy = House(servers.gavel(self.server.commands["gavel"][0][0], Path(folder),
                                       settings=SETTINGS | {"BACKUP_DIR": "off"}), self._times)
            copy.command("restore", str(self.server.folder / "scheduled-backup"))
            with copy.server:
                check(copy.get("/restore")["lots"]["running"] == len(self.lots), "all lots wait")
                with copy.timing("`gavel confirm-restore`"):
                    copy.command("confirm-restore", "--extend", "2h")
                check(not copy.get("/restore")["waiting"], "the wait is over")

    def close(self) -> None:
        with self.timing("closing the sale"):
            self.write(f"{self.sale}/close", {})
            self.get("/history?limit=1")  # waits until the history has all events
        for _ in range(REPEATS):
            with self.timing("the list of all bills"):
                self.bills = self.get(f"{self.sale}/invoices?lines=0")["invoices"]
            with self.timing("the open work"):
                work = self.get(f"{self.sale}/open_work")["open_work"]
            check(work and len(self.bills) > 2 * REPEATS, "open work, and enough bills")

    def check_out(self) -> None:
        for bill, other in parts(self.random.sample(self.bills, 2 * REPEATS), 2):
            with self.timing("a discount"):
                lowered = self.write(f"{self.sale}/invoices/{other['account']}/lines", {
                    "kind": "discount", "amount": 1})["invoice"]
            check(lowered["total"] < other["total"], "a lower total")
            path = f"{self.sale}/invoices/{bill['account']}"
            with self.timing("a payment that issues its invoice"):
                bill = self.write(f"{path}/payments", {
                    "amount": bill["balance"], "method": "cash"})["invoice"]
                until(lambda: self.get(path)["invoice"]["documents"], "an invoice")
            line = next(one for one in bill["lines"] if one["kind"] == "hammer")
            with self.timing("the refund of a lot"):
                bill, before = self.write(f"{path}/payments", {
                    "amount": -line["cost"], "method": "cash",
                    "auction_id": line["auction_id"]})["invoice"], bill
            check(bill["paid"] < before["paid"] and bill["balance"] == 0, "a refund")
        for consignor in itertools.islice(itertools.cycle(self.consignors), REPEATS):
            path = f"{self.sale}/statements/{consignor[1:]}"
            before = self.get(path)["statement"]
            with self.timing("a payout"):
                statement = self.write(f"{path}/payouts", {
                    "amount": 1, "method": "transfer", "advance": True})["statement"]
            check(statement["balance"] < before["balance"], "a lower balance")

    def sell_again(self) -> None:
        for lot in self.unsold:
            with self.timing("selling a lot again"):
                again = self.write(f"/auctions/{lot['id']}/relist", {
                    "name": lot["name"], "starting_bid": 5})["auction"]
            check(again["relists"] == lot["id"], "the lots are linked")

    def delete_accounts(self) -> None:
        for name in self.leavers:
            with self.timing("deleting an account"):
                self.write(f"/accounts/{name[1:]}", {}, "DELETE")
            check(self.get(f"/accounts/{name[1:]}")["account"]["name"] is None, "no name")

    def settle(self) -> None:
        """As the page does it, with a request for each bill."""
        bills = [one for one in self.get(f"{self.sale}/invoices?lines=0")["invoices"]
                 if one["balance"] > 0]
        self.write("/outbox", {"status": "on"}, "PATCH")
        with self.timing("settling the open bills, until all mails are sent"):
            with self.timing("settling the open bills"):
                for bill in bills:
                    issued = self.write(f"{self.sale}/invoices/{bill['account']}/issue", {})
                    check(issued["invoice"]["documents"], "an invoice")
            until(lambda: self.get("/outbox")["waiting"] == 0, "an empty outbox")
        check(self.get("/outbox")["failed"] == 0, "all mails are sent")

    STEPS = (postpone, bid, poll, have_outage, back_up_and_restore, close, check_out, sell_again,
             delete_accounts, settle)


def measure_gala(executable: str, times: Times, guests: int, lots: int, seed: int) -> None:
    with tempfile.TemporaryDirectory() as folder, closing(MailServer()) as mails, servers.gavel(
            executable, Path(folder), settings=SETTINGS | {"MAIL_URL": mails.url}) as server:
        gala = Gala(server, times, guests, lots, seed)
        for step in Gala.STEPS:
            print(f"{lots} lots: {step.__name__}", file=sys.stderr)
            step(gala)


def measure_site(executable: str, times: Times, lots: int, seed: int) -> None:
    """Each seller has ten lots."""
    catalogue, (coordinator,) = Catalogue(seed), servers.free_urls(1)
    with tempfile.TemporaryDirectory() as folder, closing(Participant()) as participant:
        server = servers.gavel(executable, Path(folder), settings=SETTINGS | {
            "ACCESS": "tokens", "BIDDER_TOKEN_KEY": "the key of this benchmark's site",
            "COORDINATOR_URL": coordinator})
        command, settings = server.commands["gavel"]
        server.commands["coordinator"] = (command, settings | {
            "SERVICE": "two_phase_coordinator", "COORDINATOR_PORT": servers.port_of(coordinator),
            "PARTICIPANTS": f"auction_service={settings['AUCTION_SERVICE_URL']},"
                            f"fraud_check={participant.url}"})
        with server:
            site = House(server, times)
            servers.wait_for(lambda: bool(servers.exchange(f"{coordinator}/readyz")), "coordinator")
            listings = [catalogue.auction() | {"seller": f"user-{number // 10}",
                                               "reference": f"listing-{number}"}
                        for number in range(lots)]
            with (site.timing("creating all lots of a site, each with a participant's vote"),
                  ThreadPoolExecutor(WRITERS) as pool):
                list(pool.map(site.create, parts(listings, 10)))
            token = site.command("token", "user-0")
            for number in range(REPEATS):
                with site.timing("creating a lot with a token and a vote"):
                    site.write("/auctions", catalogue.auction(), token=token)
                with site.timing("finding a lot by its reference"):
                    found = site.get(f"/auctions?reference=listing-{number}", token)["auctions"]
                check(len(found) == 1, "one lot")
                with site.timing("finding a seller's lots"):
                    found = site.get("/auctions?seller=user-1&order=-end", token)["auctions"]
                check(len(found) == 10, "ten lots")
        check(len(participant.votes()) >= lots + REPEATS, "a vote on each lot")


def measure_status(executable: str, times: Times, lots: int, seed: int) -> None:
    catalogue = Catalogue(seed)
    with ExitStack() as stack:
        leader, *_ = servers.joined_machines(
            stack, executable, SETTINGS | {"CLUSTER_TOKEN": "the cluster of this benchmark"})
        house = House(leader, times)
        house.create([catalogue.auction() for _ in range(lots)])
        for _ in range(REPEATS):
            with house.timing("the status of three nodes with their last entries"):
                nodes = house.get("/cluster")["nodes"]
            check(len(nodes) == servers.NODES and all(node["entries"] for node in nodes), "entries")


def medians(pairs: list[tuple[float, float]]) -> list[float]:
    return [statistics.median(column) for column in zip(*pairs)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--guests", type=int, default=300, help="at the usual size (300)")
    parser.add_argument("--lots", type=int, default=500, help="at the usual size (500)")
    parser.add_argument("--seed", type=int, default=1, help="chooses lots and buyers (1)")
    options = parser.parse_args()
    usual: Times = defaultdict(list)
    large: Times = defaultdict(list)
    for scale, times in ((1, usual), (10, large)):
        lots = scale * options.lots
        measure_gala(options.executable, times, scale * options.guests, lots, options.seed)
        measure_site(options.executable, times, lots, options.seed)
        measure_status(options.executable, times, lots, options.seed)
    rows: list[list[str | float]] = []
    for feature in usual:
        usual_ms, usual_cpu_ms = medians(usual[feature])
        large_ms, large_cpu_ms = medians(large[feature])
        rows.append([feature, usual_ms, large_ms, large_ms / usual_ms, large_cpu_ms / usual_cpu_ms])
    table(f"feature|{options.guests:,} guests and {options.lots:,} lots, ms|ten times as many, ms|"
          "factor|factor of CPU time", rows)
    return 0


if __name__ == "__main__":
    sys.exit(main())
