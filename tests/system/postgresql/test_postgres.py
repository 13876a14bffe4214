#!/usr/bin/env python3
"""With its log in PostgreSQL, Gavel answers as always, and survives kill -9 of itself and of the
database."""

from __future__ import annotations

import shutil
import subprocess
import time
import unittest

from harness.command import replayed, run_gavel
from harness.figures import note_figure
from harness.gavel_process import CLUSTER, OPERATOR, free_port
from harness.http_client import HOST, call, is_ready
from harness.ledger import Ledger, events_by_auction, expected_events
from harness.postgres import PostgresServer
from harness.program import extended, main
from harness.system_test import SystemTest
from harness.waiting import wait_for
from test_crash import Load


class PostgresTest(SystemTest):
    """Each platform has a database of its own."""

    kind: type = PostgresServer
    postgres: PostgresServer

    @classmethod
    def setUpClass(cls) -> None:
        if not cls.kind.is_installed():
            raise unittest.SkipTest(f"it needs the packages {cls.kind.PACKAGES}")
        cls.postgres = cls.kind()
        cls.addClassCleanup(cls.postgres.remove)
        cls.postgres.start()
        super().setUpClass()


class Commands(PostgresTest):
    def run_well(self, *arguments: str) -> None:
        ended = run_gavel(*arguments)
        self.assertEqual(ended.status, 0, ended)

    def test_a_log_moves_between_postgres_and_a_file(self):
        gavel = self.platform()
        auction = gavel.create()["id"]
        gavel.bid(auction, "ann", 60)
        log = gavel.log_url
        auctions = gavel.auctions()
        gavel.stop()
        before = replayed(log)
        self.assertEqual(before["auctions"], auctions)
        exported, copy = str(gavel.folder / "log.jsonl"), str(gavel.folder / "copy.db")
        self.run_well("export", log, exported)
        self.run_well("import", "--no-wait", exported, copy)
        self.assertEqual(replayed(copy), before)
        moved = self.unstarted_platform()
        self.run_well("import", "--no-wait", exported, moved.log_url)
        refused = run_gavel("import", exported, moved.log_url)
        self.assertEqual(refused.status, 1)
        moved.start()
        self.assertEqual(moved.auctions(), before["auctions"])
        self.assert_answer(moved.bid(auction, "bob", 70), 200)

    def test_a_backup_has_the_log(self):
        gavel = self.platform()
        gavel.create()
        saved = gavel.folder / "saved"
        environment = {**gavel.one.environment}
        self.assertEqual(run_gavel("backup", str(saved), environment=environment).status, 0)
        pruned = run_gavel("backup", str(saved), "--prune", environment=environment)
        self.assertIn("this log keeps all entries", pruned.stderr)
        restored = {"DATA_DIR": str(gavel.folder / "restored")}
        self.assertEqual(run_gavel("restore", str(saved), environment=restored).status, 0)
        self.assertEqual(replayed(gavel.folder / "restored/auction.db")["auctions"],
                         gavel.auctions())


class Analysts(PostgresTest):
    GRANTS = ("CREATE ROLE analyst; GRANT USAGE ON SCHEMA gavel TO analyst; "
              "GRANT SELECT ON gavel.auctions, gavel.bids, gavel.events TO analyst")

    def test_analysts_see_what_everybody_sees_and_no_secrets(self):
        gavel = self.platform()
        url = gavel.log_url
        english = gavel.create("Proxy \u0000", reserve=918273, proxy=True, increments=5,
                               duration_seconds=86_400)["id"]
        sealed = gavel.create("Sealed", format="vickrey", duration_seconds=86_400)["id"]
        for auction, bid in ((english, {"max_amount": 77123}), (english, {"max_amount": 80321}),
                             (sealed, {"amount": 66778})):
            answer = gavel.call("POST", f"/api/auctions/{auction}/bid", {"bidder": "ann", **bid})
            self.assert_answer(answer, 200)
        gavel.call("POST", f"/api/auctions/{gavel.create('Closed')['id']}/close", {})
        shown = gavel.auctions()

        def read(view: str) -> str:
            rows = self.postgres.query(
                f"SET ROLE analyst; SELECT to_jsonb(v) FROM gavel.{view} v", url)
            return "\n".join(row[0] for row in rows)

        self.postgres.query(self.GRANTS, url)
        wait_for(lambda: '"closed"' in read("events"), 10, "the last event is in the database")
        text = read("events") + read("bids") + read("auctions")
        for secret in ("918273", "77123", "80321", "66778"):
            self.assertNotIn(secret, text)
        rows = self.postgres.query("SELECT auction_id, current_bid, status, bids "
                                   "FROM gavel.auctions ORDER BY auction_id", url)
        self.assertEqual(
            [(row[0], float(row[1]), row[2], int(row[3])) for row in rows],
            [(one["id"], one["current_bid"], one["status"], len(one["bids"])) for one in shown])
        with self.assertRaises(subprocess.CalledProcessError):
            self.postgres.query("SET ROLE analyst; SELECT record FROM gavel.entries", url)


class TwoServicesTest(PostgresTest):
    """Two auction services with one log, and the other services, which know both."""

    def setUp(self) -> None:
        ports = [free_port(), free_port()]
        self.gavel = self.unstarted_platform(
            separate=True, auctions=[f"http://{HOST}:{port}" for port in ports])
        self.url = self.gavel.log_url
        self.services = {
            port: self.gavel.add_process(f"auctions_{number}", {
                "SERVICE": "auction_service", "AUCTION_SERVICE_PORT": str(port),
                "BIND_ADDRESS": HOST,
                "DATA_DIR": str(self.gavel.folder / f"auctions_{number}"),
                "RAFT_SNAPSHOT_ENTRIES": "500"})
            for number, port in enumerate(ports, 1)}
        self.gavel.start()
        wait_for(lambda: all(map(is_ready, self.services)), 20, "both services are ready")

    def owner(self) -> int:
        """The port of the service that began the last epoch."""
        [[url]] = self.postgres.query("SELECT url FROM gavel.epochs ORDER BY epoch DESC LIMIT 1",
                                      self.url)
        return int(url.rpartition(":")[2])

    def wait_for_answers(self, load: Load) -> None:
        enough = load.answered + 50
        wait_for(lambda: load.answered > enough, 30, "requests are answered again")

    def check_everything(self, ledger: Ledger) -> None:
        self.gavel.wait_ready()
        auctions = self.gavel.auctions()
        ledger.check(self, auctions)
        self.gavel.settled_history()

        def events() -> dict:
            """A slow failover is an outage, after which Gavel extends the timed lots."""
            return events_by_auction([event for event in self.whole_history()
                                      if event["event_type"] != "extended"])

        wait_for(lambda: events() == expected_events(self.gavel.auctions()), 30,
                 "auctions and history agree")
        bids = [[auction["id"], bid["bidder"], bid["amount"]]
                for auction in auctions for bid in auction["bids"]]

        def has_all_bids() -> bool:
            rows = self.postgres.query("SELECT auction_id, bidder, amount FROM gavel.bids "
                                       "ORDER BY auction_id, index, bidder", self.url)
            return (sorted([row[0], row[1], float(row[2])] for row in rows) == sorted(bids))

        wait_for(has_all_bids, 15, "analysts see all bids, each once")
        books = wait_for(self.equal_books, 10, "both services have the same book")
        self.assertEqual(len(books), 1)

    def whole_history(self) -> list[dict]:
        events: list[dict] = []
        after: int | None = 0
        while after is not None:
            page = self.gavel.call("GET", f"/api/history?limit=10000&after={after}").json
            events += page["events"]
            after = page.get("next")
        return events

    def equal_books(self) -> set[str]:
        books = {call(port, "GET", "/book", headers=CLUSTER).body for port in self.services}
        return books if len(books) == 1 else set()


class TwoServices(TwoServicesTest):
    @extended
    def test_no_answered_bid_is_lost_or_doubled_when_a_service_or_the_database_is_killed(self):
        ledger = Ledger()
        rng = self.seeded()
        load = Load(self.gavel, ledger, rng, "load")
        owners = {self.owner()}
        try:
            for victim in ("service", "database", "both", "service", "database", "both"):
                self.wait_for_answers(load)
                time.sleep(rng.uniform(0, 0.2))  # the crash comes at a random moment
                owner = self.owner()
                if victim != "database":
                    self.services[owner].kill()
                if victim != "service":
                    self.postgres.kill()
                    self.postgres.start()
                self.wait_for_answers(load)
                if victim != "database":
                    self.services[owner].start()
                owners.add(self.owner())
            wait_for(lambda: len(ledger.accepted) > 100, 30, "bids are accepted")
        finally:
            load.end()
        self.assertEqual(load.unexpected, [])
        self.assertEqual(owners, set(self.services), "both services have owned the log")
        self.check_everything(ledger)

    def test_a_newcomer_with_an_unusable_address_is_refused_and_the_owner_continues(self):
        self.allow_fault("another process uses the log", "the newcomer is refused")
        owner = self.owner()
        auction = self.gavel.create()["id"]
        epochs = self.postgres.query("SELECT epoch FROM gavel.epochs", self.url)
        # Behind a pooler on its own machine, each process would publish the same address.
        urls = (f"http://{HOST}:{owner}", f"http://other-machine.invalid:{owner}")
        for number, url in enumerate(urls):
            newcomer = self.gavel.add_process(f"newcomer_{number}", {
                "SERVICE": "auction_service", "AUCTION_SERVICE_PORT": str(free_port()),
                "BIND_ADDRESS": HOST, "ADVERTISE_URL": url,
                "DATA_DIR": str(self.gavel.folder / f"newcomer_{number}")})
            newcomer.start()
            self.assertEqual(newcomer.wait(20), 1)
            self.assertRegex(newcomer.log(), f"uses the log as {urls[0]}.*set ADVERTISE_URL")
            self.assert_answer(self.gavel.bid(auction, "ann", 60 + number), 200)
        self.assertTrue(self.services[owner].running)
        self.assertEqual(self.postgres.query("SELECT epoch FROM gavel.epochs", self.url), epochs)

    def test_an_active_service_that_stops_gives_up_the_log_and_the_other_one_takes_over(self):
        self.gavel.create("Before")
        owner = self.owner()
        stopped_s = time.time()
        self.assertEqual(self.services[owner].stop(), 0)
        members = self.postgres.query("SELECT url FROM gavel.members", self.url)
        self.assertNotIn([f"http://{HOST}:{owner}"], members, "nobody waits for its lease to end")
        self.assertEqual(len(members), 1)
        self.gavel.create("After")
        self.assertNotEqual(self.owner(), owner)
        taken_over_s = float(self.postgres.query(
            "SELECT extract(epoch FROM max(began_at)) FROM gavel.epochs", self.url)[0][0])
        note_figure("takeover of a log in PostgreSQL after SIGTERM", taken_over_s - stopped_s, "s",
                    2.5)

    @extended
    def test_a_service_with_an_empty_disk_starts_from_the_snapshot_and_serves_all_events(self):
        auction = self.gavel.create()["id"]
        for first in range(100, 800, 100):
            bids = [{"bidder": "ann", "amount": first + i} for i in range(100)]
            self.assert_answer(self.gavel.call("POST", f"/api/auctions/{auction}/bids/bulk",
                                               {"bids": bids}, {"Prefer": "return=minimal"}), 200)
            for i in range(80):
                self.gavel.create(f"Lot {first + i}")
        wait_for(lambda: self.postgres.query("SELECT index FROM gavel.snapshots", self.url), 20,
                 "there is a snapshot")
        standby = next(port for port in self.services if port != self.owner())
        service = self.services[standby]
        service.stop()
        shutil.rmtree(service.environment["DATA_DIR"])
        service.start()

        def events(port: int) -> list[dict]:
            found: list[dict] = []
            after, head = 0, 1
            while after < head:
                page = call(port, "GET", f"/feed?after={after}", headers=CLUSTER)
                if page.status != 200:
                    return []
                found += page.json["events"]
                after, head = page.json["index"], page.json["head"]
            return found

        self.assertGreater(len(events(self.owner())), 1_200)
        wait_for(lambda: is_ready(standby), 20, "it is ready")
        wait_for(lambda: events(standby) == events(self.owner()), 20, "it has all events")

    def test_a_standby_forwards_writes_and_has_them_soon(self):
        standby = next(port for port in self.services if port != self.owner())
        made = call(standby, "POST", "/auctions", {"name": "Lamp", "starting_bid": 1}, OPERATOR)
        self.assert_answer(made, 201)
        self.assertEqual(made.headers["gavel-leader"], f"http://{HOST}:{self.owner()}")
        path = f"/auctions/{made.json['auction']['id']}"
        self.assert_answer(call(standby, "GET", f"{path}?level=linearizable", headers=OPERATOR), 200)
        self.assert_answer(call(standby, "GET", "/caller", headers=OPERATOR), 200)


if __name__ == "__main__":
    main()
