#!/usr/bin/env python3
"""Backups, copies and file permissions of the data folder."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import sqlite3
import stat
import tempfile
import threading
import unittest
from pathlib import Path

from harness.command import Ended, replayed, run_gavel
from harness.gavel_process import OPERATOR, PORT_VARIABLES, Platform, free_port
from harness.images import image_file
from harness.program import extended, main
from harness.small_disk import small_disk, why_no_mounts
from harness.system_test import SystemTest
from harness.waiting import wait_for

NO_MOUNTS = why_no_mounts()
SERVER_USER = 65_534
LEAN = {"Prefer": "return=minimal"}


def mode(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def readable_by_others(folder: Path) -> list[str]:
    return sorted(path.name for path in folder.rglob("*") if mode(path) & 0o077)


class DataFolderTest(SystemTest):
    needs_log_file = True

    def setUp(self) -> None:
        self.addCleanup(os.umask, os.umask(0o022))  # the default of most systems

    def bid_often(self, gavel: Platform, count: int) -> str:
        """The id of a new auction with so many bids."""
        auction = gavel.create(starting_bid=1)["id"]
        with gavel.client() as client:
            for amount in range(2, count + 2):
                answer = client.post(f"/api/auctions/{auction}/bid",
                                     {"bidder": "ann", "amount": amount}, LEAN)
                self.assert_answer(answer, 200)
        return auction

    def assert_has_bids(self, data: Path, auction: str, count: int) -> None:
        gavel = self.platform(data_dir=str(data))
        self.assertEqual(len(gavel.call("GET", f"/api/auctions/{auction}").json["auction"]["bids"]),
                         count)
        gavel.stop()


class Backups(DataFolderTest):
    def backup(self, gavel: Platform, name: str = "backup", *options: str) -> Ended:
        return run_gavel("backup", str(self.folder / name), *options, seconds=60,
                         environment=gavel.environment)

    def assert_done(self, ended: Ended, said: str) -> None:
        self.assertEqual((ended.status, ended.stderr), (0, ""), ended)
        self.assertRegex(ended.stdout, said)

    def assert_refused(self, ended: Ended, said: str) -> None:
        self.assertEqual((ended.status, ended.stdout), (1, ""), ended)
        self.assertRegex(ended.stderr, f"^gavel: .*{said}.*\n$")

    def restore(self, data: Path | str, name: str = "backup", *options: str) -> Ended:
        return run_gavel("restore", str(self.folder / name), *options,
                         environment={"DATA_DIR": str(data)}, seconds=60)

    def files(self, name: str = "backup") -> dict[str, bytes]:
        return {path.name: path.read_bytes() for path in (self.folder / name).iterdir()}

    def server_of_another_user(self) -> Platform:
        """As with the package: the data and the empty folder `backup` belong to SERVER_USER."""
        if os.geteuid() != 0:
            self.skipTest("only root can change the owner of a file")
        self.folder.chmod(0o755)
        gavel = self.platform(data_dir=str(self.folder / "served"))
        self.bid_often(gavel, 1)
        (self.folder / "backup").mkdir()
        for path in (self.folder / "backup", gavel.data_dir, *gavel.data_dir.rglob("*")):
            with contextlib.suppress(FileNotFoundError):  # the server renames its temporary files
                os.chown(path, SERVER_USER, SERVER_USER)
        return gavel

    def owners(self, name: str) -> set[int]:
        return {path.stat().st_uid for path in (self.folder / name).rglob("*")}

    def test_root_backs_up_as_the_servers_user_into_a_folder_of_that_user(self):
        gavel = self.server_of_another_user()
        for name in ("backup", "backup", "backup/new/folder"):
            self.assert_done(self.backup(gavel, name), "^saved ")
            self.assertEqual(self.owners("backup"), {SERVER_USER})
        gavel.stop()
        self.assert_done(self.backup(gavel, "backup", "--offline"), "^saved ")
        self.assertEqual(self.owners("backup"), {SERVER_USER})
        self.assert_done(self.restore(self.folder / "data"), "^restored the backup of ")

    def test_root_stays_root_where_the_servers_user_could_not_back_up(self):
        gavel = self.server_of_another_user()
        self.assert_done(self.backup(gavel, "begun_by_root"), "^saved ")
        (self.folder / "private").mkdir(mode=0o700)
        (self.folder / "private/unreachable").mkdir()
        (self.folder / "of_a_third_user").mkdir()
        for name, owner in (("begun_by_root", SERVER_USER), ("private/unreachable", SERVER_USER),
                            ("of_a_third_user", SERVER_USER - 1)):
            with self.subTest(name):
                os.chown(self.folder / name, owner, owner)
                self.assert_done(self.backup(gavel, name), "^saved ")
                self.assertEqual(self.owners(name), {0})

    def test_a_lock_that_cannot_be_written_is_not_taken_for_a_running_backup(self):
        (self.folder / "backup").mkdir()
        (self.folder / "backup/backup.lock").symlink_to(self.folder / "missing/lock")
        self.assert_refused(
            self.backup(self.platform()),
            "cannot write .*backup.lock: open failed: unable to open database file; check")

    def test_repeated_backups_add_what_is_new_and_few_files(self):
        gavel = self.platform()
        auction = self.bid_often(gavel, 100)
        self.assert_done(self.backup(gavel), r"^saved 1\d\d new log entries, 1\d\d in all")
        self.assertEqual(readable_by_others(self.folder), [])
        before = self.files()
        self.assert_done(self.backup(gavel), "^saved 0 new log entries")
        log = [name for name in before if name.startswith("log-")]
        self.assertEqual([name for name in self.files() if name.startswith("log-")], log)
        for number in range(5):
            self.assert_answer(gavel.bid(auction, "bob", 1_000 + number), 200)
            self.assert_done(self.backup(gavel), "^saved 1 new log entries")
        self.assertEqual(len(self.files()), len(before))
        self.assert_done(self.backup(gavel, "backup", "--quiet"), "^$")
        gavel.stop()
        data = self.folder / "data"
        self.assert_done(self.restore(data), "^restored the backup of ")
        self.assertEqual(readable_by_others(data), [])
        restored, original = replayed(data / "auction.db"), replayed(gavel.data_dir / "auction.db")
        self.assertEqual(restored["entries"], original["entries"] + 1, "it begins a generation")
        for same in ("log_id", "auctions"):
            self.assertEqual(restored[same], original[same])

    def test_a_folder_with_another_log_is_refused_and_stays_valid(self):
        gavel = self.platform()
        auction = self.bid_often(gavel, 10)
        self.assert_done(self.backup(gavel), "^saved ")
        older = self.folder / "older"
        self.assert_done(self.restore(older, "backup", "--no-wait"), "^restored ")
        self.assert_answer(gavel.bid(auction, "ann", 100), 200)
        self.assert_done(self.backup(gavel), "^saved ")
        files = self.files()
        restored = self.platform(data_dir=str(older))
        self.assert_answer(restored.bid(auction, "bob", 200), 200)
        self.assert_refused(self.backup(restored), "back up into another folder")
        for amount in range(300, 320):
            self.assert_answer(restored.bid(auction, "bob", amount), 200)
        self.assert_refused(self.backup(restored), "log entries that differ from the server's")
        self.assert_refused(self.backup(self.platform()), "a backup of a different installation")
        for name, content in files.items():
            self.assertEqual((self.folder / "backup" / name).read_bytes(), content, name)

    def test_a_restore_names_a_damaged_file_and_writes_nothing(self):
        gavel = self.platform()
        self.bid_often(gavel, 30)
        self.assert_done(self.backup(gavel), "^saved ")
        data = self.folder / "data"
        for name in self.files():
            if name in ("backup.lock", "state-1.json"):  # a restore needs neither
                continue
            with self.subTest(name):
                file = self.folder / "backup" / name
                content = file.read_bytes()
                middle = len(content) // 2
                file.write_bytes(content[:middle] + b"~" + content[middle + 1:])
                self.assert_refused(self.restore(data), name)
                file.unlink()
                if name == "backup.json":
                    file.with_name("state-1.json").unlink()  # which would replace it
                self.assert_refused(self.restore(data), "backup")
                file.write_bytes(content)
                self.assertFalse(data.exists())
        self.assert_refused(self.restore(gavel.data_dir), "accounts.db exists; .* empty folder")
        self.assert_refused(self.restore(data, "nothing"), "has no complete backup")

    def test_a_backup_has_the_images_that_auctions_name_until_they_are_removed(self):
        gavel = self.platform()
        kept, removed, unused = (gavel.call("POST", "/api/images", image_file(number)).json["hash"]
                                 for number in range(3))
        for one in (kept, removed):
            self.assert_answer(gavel.call("POST", "/api/auctions", {
                "name": "Lamp", "starting_bid": 5, "images": [{"large": one, "small": one}]}), 201)
        self.assert_done(self.backup(gavel), " 2 new pictures")
        images = self.folder / "backup" / "images"
        self.assertEqual({file.name for file in images.iterdir()}, {kept, removed})
        self.assert_answer(gavel.call("DELETE", f"/api/images/{removed}", headers=OPERATOR), 204)
        self.assert_done(self.backup(gavel), " 0 new pictures")
        self.assertEqual([file.name for file in images.iterdir()], [kept])
        gavel.stop()
        (images / kept).write_bytes(image_file(4))
        self.assert_refused(self.restore(self.folder / "data"), f"{kept} is damaged")
        (images / kept).write_bytes(image_file(0))
        self.assert_done(self.restore(self.folder / "data"), "^restored ")
        restored = self.platform(data_dir=str(self.folder / "data"))
        self.assertEqual(restored.call("GET", f"/api/images/{kept}").body, image_file(0))
        self.assert_answer(restored.call("GET", f"/api/images/{removed}"), 410)
        self.assert_answer(restored.call("GET", f"/api/images/{unused}"), 404)

    def test_a_backup_is_made_but_fails_while_an_image_is_lost(self):
        gavel = self.platform()
        lost = gavel.call("POST", "/api/images", image_file(1)).json["hash"]
        self.assert_answer(gavel.call("POST", "/api/auctions", {
            "name": "Lamp", "starting_bid": 5, "images": [{"large": lost, "small": lost}]}), 201)
        gavel.stop()
        for file in gavel.data_dir.glob("images.db*"):
            file.unlink()
        gavel.start()
        self.assert_answer(gavel.call("GET", f"/api/images/{lost}"), 404)
        self.assert_refused(self.backup(gavel), f"no node has the picture {lost}: upload the same")
        self.assert_done(self.restore(self.folder / "data"), f"lacks the picture {lost}")
        self.assert_answer(gavel.call("POST", "/api/images", image_file(1)), 201)
        self.assert_done(self.backup(gavel), " 1 new pictures")

    def test_a_restore_refuses_what_an_earlier_database_has_left(self):
        self.assert_done(self.backup(self.platform()), "^saved ")
        data = self.folder / "data"
        data.mkdir()
        for name in ("auction.db-wal", "accounts.db-wal", "history.db-wal", "auction.db.events"):
            with self.subTest(name):
                (data / name).write_bytes(b"rest")
                self.assert_refused(self.restore(data), f"{name} exists; .* empty folder")
                (data / name).unlink()
        self.assertEqual(list(data.iterdir()), [])

    def test_a_restore_refuses_a_folder_that_another_process_uses(self):
        self.assert_done(self.backup(self.platform()), "^saved ")
        data = self.folder / "data"
        data.mkdir()
        for name in ("auction.db", "accounts.db", "history.db"):
            with self.subTest(name):
                lock = sqlite3.connect(data / f"{name}.lock", isolation_level=None)
                lock.execute("BEGIN EXCLUSIVE")
                self.assert_refused(self.restore(data), f"{name}.lock is locked: another process")
                lock.close()
                self.assertEqual([path for path in data.iterdir() if path.suffix != ".lock"], [])
        self.assert_done(self.restore(data), "^restored ")

    @unittest.skipIf(NO_MOUNTS, NO_MOUNTS)
    @extended
    def test_a_restore_without_enough_space_leaves_nothing(self):
        self.assert_done(self.backup(self.platform()), "^saved ")
        for kib in (16, 40, 64):
            with self.subTest(kib=kib):
                data = small_disk(self, kib * 1024)
                ended = self.restore(data)
                self.assertEqual(ended.status, 1, ended)
                self.assertRegex(ended.stderr, "disk is full|(?i:no space left)")
                self.assertEqual([path for path in data.iterdir() if path.stat().st_size > 0], [])

    def test_the_data_of_a_running_server_needs_its_secret(self):
        gavel = self.platform()
        for service, path in (("auction_service", "/backup/log"), ("auction_service",
                                                                   "/backup/state"),
                              ("auction_service", "/backup/events"), ("history_service", "/backup"),
                              ("accounts_service", "/backup")):
            self.assert_answer(gavel.call("GET", path, service=service), 401)
        self.assert_answer(gavel.call("PUT", "/backup/done", {}, service="auction_service"), 401)
        ended = run_gavel("backup", str(self.folder / "backup"),
                          environment={**gavel.environment, "CLUSTER_TOKEN": "x" * 32})
        self.assert_refused(ended, "uses a different secret; set DATA_DIR")


class Privacy(DataFolderTest):
    def test_only_the_user_of_the_server_can_read_its_files(self):
        gavel = self.platform()
        self.bid_often(gavel, 5)
        self.assertEqual(mode(gavel.data_dir), 0o700)
        self.assertEqual(readable_by_others(gavel.data_dir), [])
        for name, more in (("all", ()), ("public", ("--public",))):
            file = self.folder / name
            ended = run_gavel("export", str(gavel.data_dir / "auction.db"), str(file), *more)
            self.assertEqual(ended.status, 0, ended)
            self.assertEqual(mode(file), 0o600)


class OlderLogs(DataFolderTest):
    def older_log(self) -> dict:
        """Writes auction.db in the format of the versions before Raft."""
        fixture = json.loads((Path(__file__).parents[1] / "fixtures/older_log.json").read_text())
        with sqlite3.connect(self.folder / "auction.db") as database:
            database.executescript(
                "PRAGMA application_id=1196837937; PRAGMA user_version=1;"
                "CREATE TABLE meta(key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
                "CREATE TABLE entries(idx INTEGER PRIMARY KEY, record BLOB NOT NULL,"
                " hash BLOB NOT NULL)")
            database.execute("INSERT INTO meta VALUES('log_id', ?)", (fixture["log_id"],))
            database.executemany(
                "INSERT INTO entries(record, hash) VALUES(?, ?)",
                [(bytes.fromhex(record), bytes.fromhex(link)) for record, link in
                 fixture["entries"]])
        database.close()
        return fixture

    def test_an_older_log_can_be_exported_and_imported(self):
        fixture = self.older_log()
        backup, data = self.folder / "log.jsonl", self.folder / "new"
        for command in (("export", str(self.folder / "auction.db"), str(backup)),
                        ("import", str(backup), str(data / "auction.db"))):
            ended = run_gavel(*command)
            self.assertEqual(ended.status, 0, ended)
        gavel = self.platform(data_dir=str(data))
        (auction,), (before,) = gavel.auctions(), fixture["auctions"]
        # That version rendered a closed auction with its planned end.
        self.assertEqual(auction | {"closing_time": 0}, before)
        self.assertEqual(replayed(data / "auction.db")["log_id"], fixture["log_id"])


class Copies(DataFolderTest):
    def start(self, data: Path) -> Ended:
        """Runs the server until it refuses to start."""
        ports = {variable: str(free_port()) for variable in PORT_VARIABLES.values()}
        return run_gavel(environment={**ports, "DATA_DIR": str(data)})

    def copy(self, gavel: Platform, *names: str) -> Path:
        data = Path(tempfile.mkdtemp(dir=self.folder))
        for name in names:
            shutil.copy(gavel.data_dir / name, data)
        return data

    def test_a_copy_of_a_running_server_without_the_write_ahead_log_is_refused(self):
        gavel = self.platform()
        auction = self.bid_often(gavel, 30)
        for name, said in (("auction.db", "backup"), ("notices.db", "stop a server before")):
            data = self.copy(gavel, name)
            for _ in range(2):
                ended = self.start(data)
                self.assertEqual(ended.status, 1, ended)
                self.assertEqual(len(ended.stderr.splitlines()), 1, ended.stderr)
                self.assertIn(f"{name}-wal", ended.stderr)
                self.assertIn(said, ended.stderr)
        part = self.copy(gavel, "auction.db") / "auction.db"
        ended = run_gavel("export", str(part), str(self.folder / "what-it-has"))
        self.assertEqual(ended.status, 0, ended)
        both = self.copy(gavel, "auction.db", "auction.db-wal")
        self.assert_has_bids(both, auction, 30)

    def test_an_export_has_every_bid_acknowledged_before_it(self):
        gavel = self.platform()
        auction = gavel.create(starting_bid=1)["id"]
        answered: list[int] = []
        stop = threading.Event()

        def bid() -> None:
            with gavel.client() as client:
                while not stop.is_set():
                    amount = len(answered) + 2
                    answer = client.post(f"/api/auctions/{auction}/bid",
                                         {"bidder": "ann", "amount": amount}, LEAN)
                    self.assert_answer(answer, 200)
                    answered.append(amount)

        bidding = threading.Thread(target=bid)
        bidding.start()
        self.addCleanup(bidding.join)
        self.addCleanup(stop.set)
        wait_for(lambda: len(answered) >= 100, 20, "many bids are answered")
        before = len(answered)
        backup, data = self.folder / "backup.jsonl", self.folder / "restored"
        for command in (("export", f"sqlite:{gavel.data_dir}/auction.db", str(backup)),
                        ("import", str(backup), f"sqlite:{data}/auction.db")):
            ended = run_gavel(*command)
            self.assertEqual(ended.status, 0, ended)
        restored = self.platform(data_dir=str(data))
        bids = restored.call("GET", f"/api/auctions/{auction}").json["auction"]["bids"]
        self.assertGreaterEqual(len(bids), before)
        self.assertEqual([bid["amount"] for bid in bids], list(range(2, len(bids) + 2)))


if __name__ == "__main__":
    main()
