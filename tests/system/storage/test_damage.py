#!/usr/bin/env python3
"""One flipped bit in the files of a node: the node names the file, and repairs it if it can."""

from __future__ import annotations

import contextlib
import sqlite3
from pathlib import Path

from harness.command import replayed, run_gavel
from harness.gavel_process import CLUSTER
from harness.http_client import HOST, is_ready
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for
from test_archive import write_history

ENDED = 150  # about 5,000 entries
REPAIRED = "auction.db.events is repaired; the damaged file is kept as"


def query(path: Path, sql: str, *values) -> list[tuple]:
    with contextlib.closing(sqlite3.connect(path, timeout=30)) as database, database:
        return database.execute(sql, values).fetchall()


def flip(path: Path, table: str, column: str, row: int) -> int:
    """Flips a bit in the nth row, also under a running server. Returns the key of the row."""
    [(key, value)] = query(path, f"SELECT rowid, {column} FROM {table} WHERE length({column}) > 0 "
                           "AND rowid > 0 ORDER BY rowid LIMIT 1 OFFSET ?", row)
    altered = bytearray(value)
    altered[-1] ^= 1
    query(path, f"UPDATE {table} SET {column} = ? WHERE rowid = ?", bytes(altered), key)
    return key


def events_file(gavel) -> Path:
    return gavel.data_dir / "auction.db.events"


class DamageTest(SystemTest):
    needs_log_file = True

    def wait_logged(self, gavel, text: str) -> None:
        wait_for(lambda: text in gavel.one.log(), 60, f"the log has: {text}")

    def join(self, gavel):
        first = f"http://{HOST}:{gavel.ports['auction_service']}"
        second = self.unstarted_platform(environment={"JOIN": first})
        second.one.start()
        wait_for(lambda: is_ready(second.ports["gateway"]), 30, "the second machine is ready")
        return second


class DamagedEvents(DamageTest):
    def setUp(self) -> None:
        self.allow_fault(r"logged error: .*auction\.db\.events", "the test damages this file")
        self.gavel = self.unstarted_platform(environment={"RAFT_SNAPSHOT_ENTRIES": "4000"})
        write_history(Path(self.gavel.log_url), ENDED)
        self.gavel.start()
        wait_for(lambda: self.ask(self.gavel, "/raft/status").json["snapshot_index"] >= 4_000, 60,
                 "there is a snapshot")
        self.file = events_file(self.gavel)
        wait_for(lambda: query(self.file, "SELECT count(*) FROM archive WHERE id > 0") ==
                 [(ENDED,)], 60, "the ended auctions are archived")
        self.archive = self.archive_of(self.gavel)
        self.events = self.events_of(self.gavel)

    def ask(self, gavel, path: str):
        return gavel.call("GET", path, headers=CLUSTER, service="auction_service")

    def archive_of(self, gavel) -> list[tuple]:
        return query(events_file(gavel), "SELECT * FROM archive WHERE id > 0 ORDER BY id")

    def events_of(self, gavel) -> list[dict]:
        events: list[dict] = []
        after, head = 0, 1
        while after < head:
            page = self.ask(gavel, f"/feed?after={after}")
            self.assert_answer(page, 200)
            events += page.json["events"]
            after, head = page.json["index"], page.json["head"]
        return events

    def assert_repaired(self, gavel) -> None:
        self.wait_logged(gavel, REPAIRED)
        self.assertTrue(Path(f"{events_file(gavel)}.set-aside-1").exists())
        self.assertTrue(self.archive_of(gavel) == self.archive, "the archive is the same")
        self.assertTrue(self.events_of(gavel)[:len(self.events)] == self.events, "same events")

    def prune(self) -> None:
        ended = run_gavel("backup", str(self.gavel.folder / "saved"), "--prune", seconds=60,
                          environment=self.gavel.environment)
        self.assertRegex(ended.stdout, r"begins at entry \d{4}")

    def test_a_block_that_is_damaged_at_the_start_is_made_again_from_the_log(self):
        self.gavel.stop()
        flip(self.file, "blocks", "entries", 0)
        for view in self.gavel.data_dir.glob("history.db*"):  # it needs the first events again
            view.unlink()
        self.gavel.start()
        self.assert_repaired(self.gavel)
        self.assertIn("auction.db.events is damaged", self.gavel.one.log())

    def test_damage_that_no_read_reports_is_found_after_the_start(self):
        self.gavel.stop()
        query(self.file, "UPDATE archive SET status = status | 64 WHERE id = ?", self.archive[7][0])
        self.gavel.start()
        self.assert_repaired(self.gavel)

    def test_an_archived_auction_is_repaired_while_the_server_takes_bids(self):
        lot = self.gavel.create()["id"]
        path = f"/auctions/{flip(self.file, 'archive', 'state', 3)}"
        self.assert_answer(self.ask(self.gavel, path), 503)
        amounts = [50]

        def bid_until_repaired() -> bool:
            amounts.append(amounts[-1] + 1)
            self.assert_answer(self.gavel.bid(lot, "ann", amounts[-1]), 200)
            return REPAIRED in self.gavel.one.log()

        wait_for(bid_until_repaired, 60, "the file is repaired")
        self.assert_answer(self.ask(self.gavel, path), 200)
        self.gavel.restart()  # the feed reads the file
        self.assert_repaired(self.gavel)
        new = [event["amount"] for event in self.events_of(self.gavel)[len(self.events):]
               if event["type"] == "bid"]
        self.assertEqual(new, amounts[1:])

    def test_the_only_copy_of_a_pruned_server_stays_in_use(self):
        self.prune()
        damaged = flip(self.file, "archive", "state", 3)
        self.assert_answer(self.ask(self.gavel, f"/auctions/{damaged}"), 503)
        self.wait_logged(self.gavel, "auction.db.events is damaged and stays in use")
        self.assertIn("keep the file, run gavel backup", self.gavel.one.log())
        self.assert_answer(self.ask(self.gavel, f"/auctions/{self.archive[4][0]}"), 200)
        self.assert_answer(self.gavel.bid(self.gavel.create()["id"], "ann", 60), 200)
        self.assertEqual(len(self.archive_of(self.gavel)), ENDED)

    def test_a_pruned_node_is_repaired_from_another_node(self):
        self.prune()
        second = self.join(self.gavel)
        wait_for(lambda: self.archive_of(second) == self.archive, 30, "it has the archive")
        damaged = flip(self.file, "archive", "state", 3)
        self.assert_answer(self.ask(self.gavel, f"/auctions/{damaged}"), 503)
        self.assert_repaired(self.gavel)
        self.assert_answer(self.ask(self.gavel, f"/auctions/{damaged}"), 200)


class DamagedEntries(DamageTest):
    def setUp(self) -> None:
        self.gavel = self.platform()
        lot = self.gavel.create()["id"]
        for amount in range(60, 70):
            self.assert_answer(self.gavel.bid(lot, "ann", amount), 200)
        self.saved = str(self.gavel.folder / "saved")

    def damage_and_back_up(self):
        self.allow_fault(r"does not match its checksum|GET /backup\S* -> 500",
                         "an entry is damaged")
        self.entry = flip(Path(self.gavel.log_url), "entries", "payload", 5)
        return run_gavel("backup", self.saved, environment=self.gavel.environment, seconds=60)

    def test_the_backup_names_the_file_the_entry_and_the_remedy(self):
        ended = self.damage_and_back_up()
        self.assertEqual(ended.status, 1, ended)
        for text in (ended.stderr, self.gavel.one.log()):
            self.assertRegex(text, rf"auction\.db: entry {self.entry} does not match its checksum"
                                   ".*restore a single machine from a backup")

    def test_the_backup_of_a_cluster_takes_the_entries_from_another_node(self):
        self.join(self.gavel)
        ended = self.damage_and_back_up()
        self.assertEqual(ended.status, 0, ended)
        self.wait_logged(self.gavel, f"entry {self.entry} does not match")
        restored = self.gavel.folder / "restored"
        ended = run_gavel("restore", self.saved, environment={"DATA_DIR": str(restored)})
        self.assertEqual(ended.status, 0, ended)
        self.assertEqual(replayed(restored / "auction.db")["auctions"], self.gavel.auctions())


if __name__ == "__main__":
    main()
