#!/usr/bin/env python3
"""The backups that the server makes by itself, and a backup as one file."""

from __future__ import annotations

import contextlib
import hashlib
import io
import json
import re
import sqlite3
import subprocess
import tarfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness.accounts import Person, people
from harness.command import run_gavel
from harness.gavel_process import Platform
from harness.health import problems_of
from harness.http_client import open_socket
from harness.images import image_file
from harness.machines import ask_node
from harness.program import extended, main
from harness.setup import change_settings, download_backup, read_setup, setup_session
from harness.small_disk import fill, small_disk, unmount, why_no_mounts
from harness.system_test import SystemTest
from harness.waiting import wait_for

NO_MOUNTS = why_no_mounts()


def list_of(folder: Path) -> dict:
    file = folder / "backup.json"
    return json.loads(file.read_text()) if file.exists() else {}


def run_backup(gavel: Platform, folder: Path, *options: str) -> None:
    ended = run_gavel("backup", str(folder), *options, environment=gavel.one.environment)
    assert ended.status == 0, ended


class BackupTest(SystemTest):
    needs_log_file = True

    def wait_for_backup(self, gavel: Platform, owner: Person, folder: Path) -> None:
        """Until the folder has the whole log."""
        index = gavel.log_index()
        wait_for(lambda: list_of(folder).get("end", {}).get("index", 0) >= index and
                 not read_setup(gavel, owner)["backup"]["is_running"], 30, "a backup")

    def wait_for_failure(self, gavel: Platform, owner: Person, cause: str | None) -> None:
        def failure() -> dict:
            return read_setup(gavel, owner)["backup"]["failure"] or {}

        wait_for(lambda: failure().get("cause") == cause, 30, f"the cause is {cause}")
        metrics = gavel.call("GET", "/metrics", None, owner.headers).text
        self.assertRegex(metrics, rf"(?m)^gavel_backup_failing {int(cause is not None)}$")
        wait_for(lambda: any(one.startswith("backup_failing") for one in problems_of(gavel)[1]) ==
                 (cause is not None), 10, "the verdict agrees")


class Schedule(BackupTest):
    def test_the_first_backup_and_that_of_a_closed_sale_do_not_wait_for_the_hour(self):
        gavel = self.platform(environment={"BACKUP_INTERVAL_SECONDS": "3600"})
        owner = setup_session(gavel)
        sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "EUR"},
                          owner.headers).json["sale"]["id"]
        change_settings(gavel, owner, BACKUP_DIR=str(self.folder))
        self.wait_for_backup(gavel, owner, self.folder)
        state = read_setup(gavel, owner)["backup"]
        self.assertEqual((state["verified_at"], state["failure"]), (state["last_good_at"], None))
        gavel.restart()
        self.assertEqual(read_setup(gavel, owner)["backup"], state)
        same_disk = self.folder.stat().st_dev == gavel.data_dir.stat().st_dev
        self.assertEqual(state["is_beside_data"], same_disk)
        gavel.create(headers=owner.headers, sale_id=sale)
        for step in ("open", "close"):
            answer = gavel.call("POST", f"/api/sales/{sale}/{step}", {}, owner.headers)
            self.assert_answer(answer, 200)
        wait_for(lambda: list_of(self.folder)["number"] == 2, 30, "the second backup")

    @extended
    def test_bids_shortly_before_the_end_of_a_lot_do_not_wait_for_the_hour(self):
        gavel = self.platform(environment={"BACKUP_DIR": str(self.folder)})
        owner = setup_session(gavel)
        lot = gavel.create(duration_seconds=3_000)["id"]
        wait_for(lambda: read_setup(gavel, owner)["backup"]["last_good_at"], 30, "a first backup")
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        self.wait_for_backup(gavel, owner, self.folder)

    def test_a_house_is_busy_with_a_live_lot_on_the_block_but_not_with_a_distant_end(self):
        gavel = self.platform()
        staff = setup_session(gavel).headers
        gavel.create(duration_seconds=7_200)
        sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "EUR"},
                          staff).json["sale"]["id"]
        lot = gavel.create(headers=staff, sale_id=sale, live=True)["id"]
        self.assert_answer(gavel.call("POST", f"/api/sales/{sale}/open", {}, staff), 200)
        self.assertFalse(ask_node(gavel, "GET", "/house_setup/progress").json["is_busy"])
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/live", {"act": "open"}, staff),
                           200)
        self.assertTrue(ask_node(gavel, "GET", "/house_setup/progress").json["is_busy"])

    def test_a_quick_backup_reads_no_old_picture_and_keeps_a_large_database(self):
        gavel = self.platform()
        staff, picture = setup_session(gavel).headers, image_file(1, 400)
        sha256 = hashlib.sha256(picture).hexdigest()
        self.assert_answer(gavel.call("POST", "/api/images", picture, staff), 201)
        gavel.create(headers=staff, images=[{"large": sha256, "small": sha256}])
        gavel.stop()
        with contextlib.closing(sqlite3.connect(gavel.data_dir / "accounts.db")) as accounts:
            accounts.execute("CREATE TABLE ballast AS SELECT zeroblob(5000000)")
        run_backup(gavel.start(), self.folder, "--quick")
        saved = self.folder / "images" / sha256
        self.assertEqual(saved.read_bytes(), picture)
        saved.write_bytes(b"damaged")
        for options, content, database in ((["--quick"], b"damaged", "accounts-1.db"),
                                           ([], picture, "accounts-3.db")):
            run_backup(gavel, self.folder, *options)
            self.assertEqual(saved.read_bytes(), content)
            self.assertEqual([file.name for file in self.folder.glob("accounts-*")], [database])

    def test_a_timer_and_the_schedule_wait_for_each_other(self):
        gavel = self.platform(environment={"BACKUP_DIR": str(self.folder),
                                           "BACKUP_INTERVAL_SECONDS": "3600"})
        owner = setup_session(gavel)
        wait_for(lambda: read_setup(gavel, owner)["backup"]["last_good_at"], 30, "a first backup")
        lock = sqlite3.connect(self.folder / "backup.lock")
        with ThreadPoolExecutor(1) as pool, contextlib.closing(lock):
            lock.execute("BEGIN EXCLUSIVE")
            self.assert_answer(gavel.call("POST", "/api/setup/backup", None, owner.headers), 204)
            timer = pool.submit(run_backup, gavel, self.folder)
            self.assertRaises(TimeoutError, timer.result, 2)
        timer.result()
        self.wait_for_backup(gavel, owner, self.folder)
        self.assertEqual(list_of(self.folder)["number"], 3)

    def test_a_missing_folder_is_a_failure_and_is_not_made_again(self):
        self.allow_fault("the backup has failed", "the test takes the folder away")
        folder = self.folder / "saved"
        gavel = self.platform(environment={"BACKUP_DIR": str(folder),
                                           "BACKUP_INTERVAL_SECONDS": "1"})
        owner = setup_session(gavel)
        self.wait_for_backup(gavel, owner, folder)
        folder.rename(self.folder / "away")
        gavel.create()
        self.wait_for_failure(gavel, owner, "drive_missing")
        self.assertIn(f"{folder} no longer exists",
                      read_setup(gavel, owner)["backup"]["failure"]["detail"])
        gavel.restart()
        self.wait_for_failure(gavel, owner, "drive_missing")
        self.assertFalse(folder.exists())
        (self.folder / "away").rename(folder)
        self.wait_for_failure(gavel, owner, None)
        self.wait_for_backup(gavel, owner, folder)

    @extended
    def test_a_full_drive_and_one_that_is_not_mounted_are_failures(self):
        if NO_MOUNTS:
            self.skipTest(NO_MOUNTS)
        self.allow_fault("the backup has failed", "the test unmounts the drive")
        drive = small_disk(self, 4_000_000)
        gavel = self.platform(environment={"BACKUP_INTERVAL_SECONDS": "1"})
        owner = setup_session(gavel)
        filler = fill(drive, 0)
        tested = gavel.call("POST", "/api/setup/test",
                            {"part": "backup", "settings": {"BACKUP_DIR": str(drive)}},
                            owner.headers)
        self.assertEqual(tested.json["cause"], "disk_full")
        filler.unlink()
        change_settings(gavel, owner, BACKUP_DIR=str(drive))
        self.wait_for_backup(gavel, owner, drive)
        self.assertFalse(read_setup(gavel, owner)["backup"]["is_beside_data"])
        filler = fill(drive, 8_192)
        gavel.create()
        self.wait_for_failure(gavel, owner, "disk_full")
        filler.unlink()
        self.wait_for_failure(gavel, owner, None)
        self.wait_for_backup(gavel, owner, drive)
        unmount(drive)
        gavel.create()
        self.wait_for_failure(gavel, owner, "drive_missing")
        self.assertEqual(list(drive.iterdir()), [])

    def test_a_new_folder_must_be_empty_or_have_a_backup_of_this_house(self):
        gavel, other = self.platform(), self.platform()
        owner = setup_session(gavel)
        run_backup(gavel, self.folder / "own")
        run_backup(other, self.folder / "foreign")
        for folder, cause in (("own", None), ("new", None), ("foreign", "occupied"),
                              (".", "occupied")):
            settings = {"BACKUP_DIR": str(self.folder / folder)}
            tested = gavel.call("POST", "/api/setup/test", {"part": "backup", "settings": settings},
                                owner.headers)
            self.assertEqual(tested.json["cause"], cause, folder)
        self.assert_answer(gavel.call("PATCH", "/api/setup", settings, owner.headers), 400)

    def test_damage_to_the_folder_is_reported_with_its_file(self):
        self.allow_fault("the backup has failed", "the test damages the backup")
        gavel = self.platform(environment={"BACKUP_DIR": str(self.folder)})
        owner = setup_session(gavel)
        gavel.call("POST", "/api/setup/backup", None, owner.headers)
        self.wait_for_backup(gavel, owner, self.folder)
        (self.folder / list_of(self.folder)["log"][0]["name"]).write_text("damaged")
        self.assert_answer(gavel.call("POST", "/api/setup/backup", None, owner.headers), 204)
        self.wait_for_failure(gavel, owner, "other")
        failure = read_setup(gavel, owner)["backup"]["failure"]
        self.assertIn("is missing or damaged", failure["detail"])


class Archive(BackupTest):
    def restore(self, archive: bytes, target: Path):
        (self.folder / "backup.tar").write_bytes(archive)
        return run_gavel("restore", str(self.folder / "backup.tar"),
                         environment={"DATA_DIR": str(target)})

    def test_a_download_restores_everything_and_names_the_missing_settings(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        change_settings(gavel, owner, ACCESS="accounts", STRIPE_WEBHOOK_SECRET="whsec_1",
                        PUBLIC_URL="http://192.168.77.5:8080")
        [ann] = people(gavel, 1)
        picture = image_file(1, 400)
        self.assert_answer(gavel.call("POST", "/api/images", picture, owner.headers), 201)
        sha256 = hashlib.sha256(picture).hexdigest()
        lot = gavel.create(headers=owner.headers, images=[{"large": sha256, "small": sha256}])
        self.assert_answer(gavel.bid(lot["id"], ann.name, 60, ann.headers), 200)
        with open_socket(gavel.ports["frontend"], receive_buffer_bytes=1_024) as abandoned:
            abandoned.sendall(f"GET /api/setup/backup HTTP/1.1\r\nHost: localhost\r\n"
                              f"Cookie: {owner.headers['Cookie']}\r\n\r\n".encode())
            self.assertIn(b" 200 ", abandoned.recv(20))
        archive = download_backup(gavel, owner)
        wait_for(lambda: not (gavel.data_dir / "download").exists(), 10, "the copy is deleted")

        other = self.unstarted_platform()
        ended = self.restore(archive, other.data_dir)
        self.assertEqual(ended.status, 0, ended)
        self.assertEqual([file for file in other.data_dir.iterdir() if file.is_dir()], [])
        other.start()
        self.assertEqual(other.auctions(), gavel.auctions())
        self.assertEqual(other.call("GET", f"/api/images/{sha256}").body, picture)
        self.assertEqual(other.call("GET", "/api/me").json["access"], "accounts")
        setup = read_setup(other, owner)
        self.assertEqual((setup["to_enter"], setup["refusal"]),
                         (["STRIPE_WEBHOOK_SECRET"], "setup_link_needed"))
        self.assertEqual(setup["address"]["url"], "http://192.168.77.5:8080")
        entered = change_settings(other, setup_session(other), STRIPE_WEBHOOK_SECRET="whsec_1")
        self.assertEqual(entered["to_enter"], [])
        with open(self.folder / "backup.tar", "rb") as file:
            verified = subprocess.run([gavel.one.executable, "backup", "--verify", "-"], stdin=file,
                                      env=gavel.one.environment, capture_output=True, check=True)
        self.assertIn(b"is complete", verified.stdout)

    def test_a_hostile_or_broken_archive_writes_nothing(self):
        gavel = self.platform()
        good = download_backup(gavel, setup_session(gavel))
        with tarfile.open(fileobj=io.BytesIO(good)) as archive:
            files = {member.name: archive.extractfile(member).read() for member in archive}
            last_offset = archive.getmembers()[-1].offset

        def packed(changed: dict[str, bytes], special: bytes |
                   None = None, mode: str = "w") -> bytes:
            out = io.BytesIO()
            with tarfile.open(fileobj=out, mode=mode) as archive:
                if special:
                    link = tarfile.TarInfo("gavel-backup/images")
                    link.type, link.linkname = special, str(self.folder)
                    archive.addfile(link)
                for name, content in (files | changed).items():
                    member = tarfile.TarInfo(name)
                    member.size = len(content)
                    archive.addfile(member, io.BytesIO(content))
            return out.getvalue()

        # The list names a file outside the backup, and has the right hashes.
        outside = self.folder / "outside.db"
        listed = json.loads(files["gavel-backup/backup.json"])
        outside.write_bytes(files[f"gavel-backup/{listed['copies']['accounts']['name']}"])

        def list_with(name: str) -> dict[str, bytes]:
            listed["copies"]["accounts"]["name"] = name
            del listed["sha256"]
            text = json.dumps(listed, separators=(",", ":"), sort_keys=True)
            listed["sha256"] = hashlib.sha256(text.encode()).hexdigest()
            return {"gavel-backup/backup.json": json.dumps(listed).encode()}

        renamed = packed(list_with("accounts-7.db") |
                         {"gavel-backup/accounts-7.db": outside.read_bytes()})
        self.assertEqual(self.restore(renamed, self.folder / "control").status, 0)
        target = self.folder / "data"
        for why, archive in (
                ("a path", packed({"../../escaped": b"x"})),
                ("a path", packed({str(self.folder / "escaped"): b"x"})),
                ("a link", packed({}, tarfile.SYMTYPE)), ("a link", packed({}, tarfile.LNKTYPE)),
                ("damaged", packed(list_with("../../../outside.db"))),
                ("cannot be read", packed({}, mode="w:gz")), ("cannot be read", b"no archive" * 99),
                ("cannot be read", good[:len(good) // 2]), ("incomplete", good[:last_offset])):
            with self.subTest(why):
                ended = self.restore(archive, target)
                self.assertEqual(ended.status, 1, ended)
                self.assertRegex(ended.stderr, re.escape(why))
                self.assertEqual(list(target.iterdir()), [])
                self.assertFalse((self.folder / "escaped").exists())


if __name__ == "__main__":
    main()
