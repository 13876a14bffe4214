#!/usr/bin/env python3
"""The upgrade of data of releases 0.1 and 0.2 survives kills and full disks, and completes the
transactions of 0.1 and 0.7. Files of an unknown version are refused."""

from __future__ import annotations

import contextlib
import fcntl
import shutil
import sqlite3
import time

from recording.exchange import request, send
from recording.folder import RELEASES, open_folder, read_json
from recording.installation import ADMIN
from recording.webhooks import ABSENT_RECEIVERS, messages_of, receivers

from harness.command import replayed, run_gavel
from harness.faults import CheckedTest
from harness.gavel_process import CLUSTER, EXECUTABLE
from harness.http_client import is_ready
from harness.postgres import PostgresServer
from harness.program import main
from harness.small_disk import fill, small_disk, why_no_mounts
from harness.system_test import SystemTest
from harness.waiting import limit_s, wait_for


def sql(path, statement, *values):
    with contextlib.closing(sqlite3.connect(path)) as database, database:
        return database.execute(statement, values).fetchall()


def remove_databases(folder, *patterns):
    for pattern in patterns:
        for path in folder.glob(pattern + "*"):
            path.unlink()


def sizes_in(folder):
    sizes = {}
    for path in folder.iterdir():
        with contextlib.suppress(FileNotFoundError):
            sizes[path.name] = path.stat().st_size
    return sizes


class Upgrade(CheckedTest):
    release = "0.1"

    def open(self, name, seconds_later=10):
        self.allow_fault(*ABSENT_RECEIVERS)
        self.recording = read_json(RELEASES / self.release / f"{name}.json.xz")
        archive = RELEASES / self.release / f"{name}.tar.xz"
        return open_folder(EXECUTABLE, archive, self.recording["setup"],
                           self.recording["time"] + seconds_later)

    def recorded(self, path):
        return next(read["response"] for read in self.recording["reads"]
                    if read["request"]["path"] == path)

    def read(self, gavel, path):
        answer = send(gavel, request("GET", path, None, ADMIN))
        self.assertEqual(answer.status, 200, str(answer))
        return answer.json

    def assert_whole(self, gavel):
        for repeat in self.recording["repeats"]:
            self.assertEqual(send(gavel, repeat["request"]).status, repeat["response"]["status"])
        for path, name, fields in (
                ("/api/auctions", "auctions", ("id", "status", "current_bid")),
                ("/api/history", "events", ("auction_id", "event_type", "payload")),
                ("/api/notifications", "notifications", ("id", "auction_id", "winner")),
                ("/api/webhooks", "webhooks", ("id", "url", "status", "pending"))):
            now, then = ([[item[field] for field in fields] for item in body[name]]
                         for body in (self.read(gavel, path), self.recorded(path)["json"]))
            self.assertEqual(now, then, path)
            self.assertTrue(now)

    def refusal(self, gavel):
        """The output of a start that must fail."""
        with self.assertRaisesRegex(AssertionError, "ended"):
            gavel.start()
        self.assertEqual(gavel.processes["gavel"].wait(10), 1)
        return gavel.processes["gavel"].output.read_text().strip().splitlines()[-1]


class Interruptions(Upgrade):
    def test_a_kill_after_any_change_of_the_folder_loses_nothing(self):
        """Each start is killed one change later than the one before, until one gets ready."""
        seen = set()
        with self.open("machine") as gavel:
            data = gavel.folder / "data"
            for changes in range(1, 200):
                last = sizes_in(data)
                process = gavel.start_process("gavel")
                deadline_s = time.monotonic() + limit_s(30)
                while changes > 0 and not is_ready(gavel.ports["frontend"]):
                    self.assertTrue(process.running, process.last_log_lines())
                    self.assertLess(time.monotonic(), deadline_s)
                    now = sizes_in(data)
                    changes -= now != last
                    last = now
                process.kill()
                seen |= sizes_in(data).keys()
                if changes > 0:
                    break
            self.assertIn("auction.db.new", seen)
            gavel.start()
            self.assert_whole(gavel)
            self.assertEqual([name for name in sizes_in(data) if ".new" in name], [])

    def test_a_start_on_a_full_disk_loses_nothing_and_continues_with_more_room(self):
        if reason := why_no_mounts():
            self.skipTest(reason)
        disk = small_disk(self, 32 << 20)
        refusals = []
        with self.open("machine") as gavel:
            shutil.move(gavel.folder / "data", disk / "data")
            (gavel.folder / "data").symlink_to(disk / "data")
            for room_bytes in range(0, 4 << 20, 24 << 10):
                filler = fill(disk, room_bytes)
                process = gavel.start_process("gavel")
                wait_for(lambda: not process.running or is_ready(gavel.ports["frontend"]), 30,
                         "the start ends")
                has_started = process.running
                process.kill()
                filler.unlink()
                if has_started:
                    break
                refusals.append(process.output.read_text().strip().splitlines()[-1])
            self.assertTrue(any("auction.db.new" in line and "Nothing is lost" in line
                                for line in refusals), refusals)
            self.assertEqual([line for line in refusals if "damaged" in line or "away" in line], [])
            gavel.start()
            self.assert_whole(gavel)


class People(Upgrade):
    release = "0.2"
    copied = "are on all nodes now"

    def assert_people_are_whole(self, gavel):
        def people(accounts):
            return [[account.get(member) for member in ("number", "name", "email", "passkeys")]
                    for account in accounts if account]

        reads = [read for read in self.recording["reads"] if read["request"]["path"] == "/api/me"]
        self.assertEqual(people(send(gavel, read["request"]).json.get("account") for read in reads),
                         people(read["response"]["json"].get("account") for read in reads))
        found = gavel.call("POST", "/people/find",
                           {"identity": "subject https://login.example.org 42"}, CLUSTER,
                           "auction_service")
        self.assertEqual(found.json["person"]["name"], "Bidder Zoë")
        self.assertEqual(self.files_with(gavel, "Bidder Zoë"), [])

    def files_with(self, gavel, text):
        return [path.name for path in gavel.folder.glob("data/accounts.db*")
                if text.encode() in path.read_bytes()]

    def test_a_kill_after_any_change_of_the_folder_loses_nobody(self):
        """Each copy of the folder is killed one change later than the one before. The count begins
        when accounts.db is first written."""
        stages = set()
        for changes in range(1, 200, 2):
            with self.open("machine") as gavel:
                data = gavel.folder / "data"
                process = gavel.start_process("gavel")
                deadline_s = time.monotonic() + limit_s(30)
                last = {}
                while changes > 0 and self.copied not in process.log():
                    self.assertTrue(process.running, process.last_log_lines())
                    self.assertLess(time.monotonic(), deadline_s)
                    now = sizes_in(data)
                    changes -= now != last and now.get("accounts.db-wal", 0) > 0
                    last = now
                process.kill()
                stages.add(bool(self.files_with(gavel, "Bidder Zoë")))
                gavel.start()
                self.assert_people_are_whole(gavel)
            if changes > 0:
                break
        self.assertEqual(stages, {True, False})

    def test_a_repeated_copy_does_not_undo_later_changes(self):
        """As after a kill between the copy and the erasure."""
        with self.open("machine") as gavel:
            file = gavel.folder / "data/accounts.db"
            before = file.read_bytes()
            gavel.start()
            renamed = send(gavel, request("PATCH", "/api/accounts/8", {"name": "Renamed"}, ADMIN))
            self.assertEqual(renamed.status, 200)
            gavel.stop()
            remove_databases(file.parent, file.name)
            file.write_bytes(before)
            gavel.start()
            self.assertEqual(self.read(gavel, "/api/accounts/8")["account"]["name"], "Renamed")
            self.assertEqual(self.files_with(gavel, "Bidder Zoë"), [])

    def test_a_stored_link_works_once_and_its_address_is_erased_with_its_account(self):
        with self.open("machine") as gavel:
            [sent] = [write["request"] for write in self.recording["writes"]
                      if "/in/mail_" in str(write["request"]["body"])]
            gavel.start()
            number = send(gavel, sent).json["account"]["number"]
            self.assertEqual(send(gavel, sent).code, "link_used")
            self.assertNotEqual(self.files_with(gavel, "waiting@example.org"), [])
            erasure = request("DELETE", f"/api/accounts/{number}", None, ADMIN)
            self.assertLess(send(gavel, erasure).status, 300)
            self.assertEqual(self.files_with(gavel, "waiting@example.org"), [])

    def test_the_address_of_an_expired_link_is_erased(self):
        with self.open("machine", 3_600) as gavel:
            self.assertNotEqual(self.files_with(gavel, "waiting@example.org"), [])
            gavel.start()
            wait_for(lambda: not self.files_with(gavel, "waiting@example.org"), 10, "it is erased")


class Refusals(Upgrade):
    def test_a_folder_that_release_0_1_uses_is_left_alone(self):
        with self.open("machine") as gavel:
            log = gavel.folder / "data/auction.db"
            before = log.read_bytes()
            with open(f"{log}.lock", "a", encoding="ascii") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)  # as that release does
                self.assertIn("a process of release 0.1 is using this data", self.refusal(gavel))
            self.assertEqual(log.read_bytes(), before)

    def test_an_altered_log_is_not_converted(self):
        with self.open("machine") as gavel:
            log = gavel.folder / "data/auction.db"
            sql(log, "UPDATE entries SET record = record || 'x' WHERE idx = 20")
            self.assertIn("the hash of entry 20 is wrong", self.refusal(gavel))
            self.assertEqual(sql(log, "SELECT count(hash) FROM entries WHERE idx = 20"), [(1,)])

    def test_each_file_of_a_newer_version_is_refused_and_keeps_its_bytes(self):
        with self.open("machine") as gavel:
            gavel.start()
            gavel.stop()
            for name in ("auction.db", "auction.db.events", "images.db", "history.db",
                         "notices.db", "accounts.db"):
                path = gavel.folder / "data" / name
                [(version,)] = sql(path, "PRAGMA user_version")
                sql(path, f"PRAGMA user_version = {version + 1}")
                before = path.read_bytes()
                self.assertIn(f"{name}: its schema has version {version + 1}", self.refusal(gavel))
                self.assertEqual(path.read_bytes(), before, name)
                sql(path, f"PRAGMA user_version = {version}")
            gavel.start()
            self.assert_whole(gavel)

    def test_a_node_says_that_another_one_runs_release_0_1(self):
        self.allow_fault("runs release 0.1", "the test sends its message")
        with self.open("cluster") as gavel:
            gavel.start()
            # The length of a message, its version, and the type of a request for a vote.
            message = (2).to_bytes(4, "little") + bytes([1, 0])
            answer = gavel.call("POST", "/raft/request_vote", message, {"Gavel-Node": "3"}, "node1")
            self.assertEqual(answer.status, 409)
            for text in (answer.json["error"], gavel.processes["node1"].output.read_text()):
                self.assertRegex(text, "node 3 runs release 0.1, .* stop all nodes")


class NewerPostgres(SystemTest):
    def test_tables_of_a_newer_version_are_refused(self):
        if not PostgresServer.is_installed():
            self.skipTest("PostgreSQL is not installed")
        server = PostgresServer()
        self.addCleanup(server.remove)
        url = server.start().new_database()
        gavel = self.platform(environment={"AUCTION_LOG": url})
        gavel.stop()
        server.query("UPDATE gavel.log SET version = 99", url)
        ended = run_gavel(environment=gavel.environment)
        self.assertEqual(ended.status, 1, ended)
        self.assertIn("its schema has version 99", ended.stdout + ended.stderr)
        self.assertEqual(server.query("SELECT version FROM gavel.log", url), [["99"]])


class OldFiles(Upgrade):
    def test_an_old_notices_file_brings_its_webhooks_to_an_imported_log(self):
        with self.open("machine", 7_200) as gavel, receivers(gavel, 204) as (_, repaired):
            data, old = gavel.folder / "data", gavel.folder / "old"
            data.rename(old)
            gavel.run("export", "old/auction.db", "log.jsonl")
            gavel.run("import", "--no-wait", "log.jsonl", "data/auction.db")
            gavel.start()
            added = gavel.call("POST", "/api/webhooks", {"url": "http://127.0.0.1:1/new"}, ADMIN)
            gavel.stop()
            remove_databases(data, "notices.db")
            shutil.copy(old / "notices.db", data)
            gavel.start()
            wait_for(lambda: messages_of(repaired).keys() == self.recording["undelivered"].keys(),
                     30, "the pending messages arrive")
            ids = [webhook["id"] for webhook in self.recorded("/api/webhooks")["json"]["webhooks"]]
            ids.append(added.json["webhook"]["id"])

            def listed():
                return [webhook["id"] for webhook in self.read(gavel, "/api/webhooks")["webhooks"]]

            self.assertEqual(listed(), ids)
            unpublished = "SELECT id FROM webhooks WHERE since_idx < 0"
            wait_for(lambda: listed() and not sql(data / "notices.db", unpublished), 30,
                     "the log has the webhooks")
            gavel.stop()
            remove_databases(data, "notices.db")
            gavel.start()
            self.assertEqual(listed(), ids)
            gavel.stop()  # before the receivers, whose end would break off a delivery

    def test_a_copy_of_a_node_can_be_replayed(self):
        with self.open("cluster") as gavel:
            auctions = replayed(gavel.folder / "node1/raft.db")["auctions"]
            self.assertEqual({auction["id"] for auction in auctions},
                             set(self.recording["lots"].values()))


class CutTransaction(Upgrade):
    """The logs are cut within the last close, as if all processes had been killed then."""

    def last_close(self):
        return next(record for record in self.recorded("/api/transactions")["json"]["transactions"]
                    if record["kind"] == "close" and record["state"] == "COMMIT")

    def cut_log(self, path, column, close, kept_entries):
        """Keeps so many of the entries that have the id of the transaction."""
        entries = sql(path, f"SELECT idx FROM entries WHERE instr({column}, ?) ORDER BY idx",
                      close["id"].encode())
        sql(path, "DELETE FROM entries WHERE idx > ?", *entries[kept_entries - 1])
        remove_databases(path.parent, path.name + ".events")

    def assert_ends_as(self, gavel, close, state):
        path = f"/api/auctions/{close['auction_id']}"

        def shown():
            listed = self.read(gavel, "/api/transactions")["transactions"]
            return [record["state"] for record in listed
                    if record["id"] == close["id"] and record["finished"]]

        self.assertEqual(wait_for(shown, 30, "the transaction is finished"), [state])
        gavel.wait_for_views()
        self.assertEqual(self.read(gavel, path)["auction"]["status"] == "OPEN", state == "ABORT")
        self.assertEqual(send(gavel, request("POST", path + "/close", None, ADMIN)).status, 200)


class PreparedTransaction(CutTransaction):
    release = "0.7"

    def test_a_transaction_that_was_prepared_at_the_stop_is_aborted(self):
        with self.open("coordinated", 60) as gavel:
            close, data = self.last_close(), gavel.folder / "data"
            self.cut_log(data / "auction.db", "payload", close, 1)
            remove_databases(data, "history.db", "notices.db")
            gavel.start()
            self.assert_ends_as(gavel, close, "ABORT")


class Transactions(CutTransaction):
    def test_a_cluster_follows_the_decision_in_its_log(self):
        for kept_entries, state in ((1, "ABORT"), (2, "COMMIT")):  # the vote, then the decision
            with self.subTest(state), self.open("cluster", 3_600) as gavel:
                close = self.last_close()
                for log in gavel.folder.glob("node?/raft.db"):
                    self.cut_log(log, "payload", close, kept_entries)
                    for table in ("snapshots", "snapshot_bytes"):
                        sql(log, f"DELETE FROM {table}")
                remove_databases(gavel.folder / "data", "history.db", "notices.db")
                gavel.start()
                self.assert_ends_as(gavel, close, state)

    def test_a_single_service_waits_for_the_record_in_the_folder_of_its_coordinator(self):
        with self.open("coordinated", 3_600) as gavel:
            close, data = self.last_close(), gavel.folder / "data"
            self.cut_log(data / "auction.db", "record", close, 1)
            remove_databases(data, "history.db", "notices.db")
            [(record,)] = sql(data / "decisions.db", "SELECT record FROM records WHERE id = ?",
                              close["id"])
            unfinished = record[:record.rindex(b"16:")] + b"1:0"  # the last field is a time
            sql(data / "decisions.db",
                "UPDATE records SET finished_us = 0, record = ? WHERE id = ?",
                unfinished, close["id"])
            (gavel.folder / "own").mkdir()
            for path in data.glob("decisions.db*"):
                shutil.move(path, gavel.folder / "own")
            gavel.processes["coordinator"].environment["DATA_DIR"] = "own"

            gavel.start_process("gavel")
            wait_for(lambda: is_ready(gavel.ports["gateway"]), 30, "the gateway is ready")
            self.assertEqual(self.read(gavel, "/api/transactions")["transactions"], [])
            waiting = gavel.call("GET", f"/transactions/{close['id']}", service="auction_service")
            self.assertEqual(waiting.json["state"], "PENDING")
            gavel.stop()
            gavel.start()
            self.assert_ends_as(gavel, close, "COMMIT")

    def test_pages_continue_from_new_transactions_to_old_ones(self):
        with self.open("coordinated") as gavel:
            gavel.start()
            created = gavel.call("POST", "/api/auctions", {"name": "new", "starting_bid": 1}, ADMIN)
            self.assertEqual(created.status, 201)

            def page(query):
                return gavel.call("GET", f"/transactions?{query}",
                                  service="coordinator").json["transactions"]

            paged = page("limit=1")
            self.assertEqual(paged[0]["name"], "new")
            for _ in range(3):
                paged += page(f"limit=4&before={paged[-1]['position']}")
            self.assertEqual([record["id"] for record in paged[1:]],
                             [record["id"] for record in
                              self.recorded("/api/transactions")["json"]["transactions"][:12]])


if __name__ == "__main__":
    main()
