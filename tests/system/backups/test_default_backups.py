#!/usr/bin/env python3
"""A house backs itself up without a setting, and no backup destroys what only it still has."""

from __future__ import annotations

import contextlib
import hashlib
import json
import sqlite3
from pathlib import Path

from harness.accounts import Person, cards, sign_in
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, SERVICES_HOST, Platform, free_port
from harness.health import problems_of, wait_verdict
from harness.http_client import url_of
from harness.images import image_file
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import files_with
from harness.movable_clock import MovableClock
from harness.program import main
from harness.setup import change_settings, setup_session
from harness.small_disk import fill, hide_folder, small_disk, why_no_mounts
from harness.waiting import wait_for

NO_MOUNTS = why_no_mounts()
QUICK = {"BACKUP_INTERVAL_SECONDS": "1"}
DAY_S = 86_400


def list_of(folder: Path) -> dict:
    try:
        return json.loads((folder / "backup.json").read_text())
    except FileNotFoundError:
        return {}


def content_of(folder: Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.iterdir()
            if file.is_file() and file.name != "backup.lock"}


class DefaultTest(InvoicesTest):
    needs_log_file = True

    @property
    def default(self) -> Path:
        return self.gavel.data_dir / "scheduled-backup"

    def state(self) -> dict:
        return self.ask("GET", "/setup")["backup"] or {}

    def person(self, name: str) -> Person:
        return sign_in(self.gavel, cards(self.gavel, 1)[0]["link"], name)

    def wait_for_backup(self, folder: Path) -> None:
        """Until the folder has the whole log."""
        self.assertEqual(self.state().get("folder"), str(folder))
        index = self.gavel.log_index()
        wait_for(lambda: list_of(folder).get("end", {}).get("index", 0) >= index and
                 not self.state()["is_running"], 40, "a backup")

    def command(self, *arguments: object, status: int = 0, **settings: str) -> str:
        ended = run_gavel(*map(str, arguments), environment=self.gavel.environment | settings)
        self.assertEqual(ended.status, status, ended)
        return ended.stderr if status else ended.stdout

    def restored(self, backup: Path, **settings: str) -> Platform:
        gavel = self.unstarted_platform(environment=settings)
        ended = run_gavel("restore", str(backup), "--wait", environment=gavel.environment)
        self.assertEqual(ended.status, 0, ended)
        return gavel.start()


class WithoutASetting(DefaultTest):
    def test_a_sale_with_accounts_and_a_payment_is_backed_up(self) -> None:
        self.gavel = self.platform()
        ann, sale = self.person("Ann"), self.sale()
        self.sold(sale, ann, 100)
        paid = self.pay(invoice_path(sale, ann), 124)
        self.wait_for_backup(self.default)
        wait_verdict(self.gavel, "ok")
        self.assertEqual([path for path in (self.default, *self.default.rglob("*"))
                          if path.stat().st_mode & 0o077], [])
        self.gavel = self.restored(self.default)
        self.assertEqual(self.invoice(invoice_path(sale, ann))["payments"], paid["payments"])

    def test_backups_begin_with_the_first_sale_unless_the_log_is_in_memory(self) -> None:
        for settings, has_backups in ({"AUCTION_LOG": "memory:"}, False), ({}, True):
            self.gavel = self.platform(environment=QUICK | settings)
            self.assert_answer(self.gavel.bid(self.gavel.create()["id"], "ann", 60), 200)
            self.assertEqual(self.state(), {})
            wait_verdict(self.gavel, "ok")
            self.assertFalse(self.default.exists())
            self.sale()
            self.assertEqual(bool(self.state()), has_backups)
            wait_verdict(self.gavel, "ok")
        self.wait_for_backup(self.default)

    def test_off_lasts_until_the_setting_is_removed(self) -> None:
        self.gavel = self.platform(environment=QUICK)
        owner = setup_session(self.gavel)
        self.assertIsNone(change_settings(self.gavel, owner, BACKUP_DIR="off")["backup"])
        change_settings(self.gavel, owner, FRONTEND_BIND_ADDRESS="127.0.0.1")
        self.gavel.restart()
        self.assertEqual(self.state(), {})
        self.ask("POST", "/setup/backup", None, 409)
        change_settings(self.gavel, owner, BACKUP_DIR=None)
        self.wait_for_backup(self.default)

    def test_a_deleted_default_folder_is_made_again(self) -> None:
        self.gavel = self.platform(environment=QUICK)
        self.sale()
        self.wait_for_backup(self.default)
        self.default.rename(self.folder / "first")
        self.sale()
        self.wait_for_backup(self.default)

    def test_an_erased_name_leaves_a_quiet_house_without_waiting_for_the_hour(self) -> None:
        self.gavel = self.platform()
        erased = self.person("Zebulon")
        self.ask("POST", "/setup/backup", None, 204)
        self.wait_for_backup(self.default)
        self.assertTrue(files_with("Zebulon", self.default))
        self.ask("DELETE", f"/accounts/{erased.number}", status=204)
        wait_for(lambda: not files_with("Zebulon", self.gavel.folder), 30, "it is erased")

    def test_separate_services_report_that_they_lack_a_backup_service(self) -> None:
        self.gavel = self.platform(separate=True)
        wait_verdict(self.gavel, "ok")
        self.sale()
        wait_verdict(self.gavel, "degraded", "no_backups")
        gateway = self.gavel.processes["gateway"]
        gateway.environment["BACKUP_DIR"] = "off"
        self.gavel.restart()
        wait_verdict(self.gavel, "ok")

        del gateway.environment["BACKUP_DIR"]
        port = free_port(SERVICES_HOST)
        gateway.environment["BACKUP_SERVICE_URL"] = url_of(port)
        self.gavel.add_process("backup_service", {
            "SERVICE": "backup_service", "BACKUP_SERVICE_PORT": str(port), **QUICK})
        self.gavel.restart()
        wait_for(self.state, 20, "the backup service knows of the sale")
        self.wait_for_backup(self.default)
        wait_verdict(self.gavel, "ok")

    def test_a_backup_leaves_room_for_bids_and_keeps_the_last_one(self) -> None:
        if NO_MOUNTS:
            self.skipTest(NO_MOUNTS)
        disk = small_disk(self, 40_000_000)
        self.gavel = self.platform(data_dir=str(disk), environment=QUICK)
        lot = self.open_lot(self.sale())
        self.wait_for_backup(self.default)
        pictures = [self.gavel.call("POST", "/api/images", image_file(number, 250)).json["hash"]
                    for number in range(8)]
        before = content_of(self.default)
        filler = fill(disk, 11_000_000)  # a quarter of the disk, and half of the pictures
        self.gavel.create(images=[{"large": one, "small": one} for one in pictures])
        wait_for(lambda: self.state()["failure"], 30, "the backup fails")
        self.assertEqual(self.state()["failure"]["cause"], "disk_full")
        wait_verdict(self.gavel, "degraded", "backup_failing")
        wait_for(lambda: content_of(self.default) == before and
                 not list(self.default.glob("images/*")), 10, "its new files are deleted")
        self.assert_answer(self.gavel.bid(lot, "ann", 60, OPERATOR), 200)
        filler.unlink()
        self.wait_for_backup(self.default)
        wait_for(lambda: problems_of(self.gavel)[0] == "ok", 10, "the verdict is ok")

    def test_the_packages_folder_keeps_the_backups_of_a_lost_history_and_house(self) -> None:
        if NO_MOUNTS:
            self.skipTest(NO_MOUNTS)
        hide_folder(self, Path("/var/backups"))
        folder = Path("/var/backups/gavel")
        folder.mkdir()
        package = {"STATE_DIRECTORY": "/var/lib/gavel", **QUICK}
        self.gavel = self.platform(environment=package)
        sale = self.sale()
        self.command("backup", self.folder / "older")
        self.open_lot(sale)
        self.wait_for_backup(folder)
        self.gavel.stop()
        newer = content_of(folder)

        self.gavel = self.restored(self.folder / "older", **package)
        self.ask("POST", "/setup/backup", None, 204)
        wait_for(lambda: not self.state()["is_running"], 30, "the request is handled")
        self.assertEqual(content_of(folder), newer)
        self.ask("POST", "/restore/confirm", {})
        wait_for(lambda: self.state()["last_good_at"], 30, "a backup of the restored house")
        self.assertEqual(content_of(folder / "set-aside-1"), newer)
        self.gavel.stop()
        newest = content_of(folder)

        self.gavel = self.platform(environment=package | {"NEW_HOUSE": "1"})
        self.sale()
        wait_for(lambda: self.state()["last_good_at"], 30, "a backup of the new house")
        self.assertEqual(content_of(folder / "set-aside-2"), newest)
        self.assertEqual(len(self.restored(folder / "set-aside-1").auctions()), 1)


class OnlyGoodCopy(DefaultTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.platform(environment={"BACKUP_DIR": "off"})
        self.saved = self.folder / "saved"

    def audit_log(self) -> list[dict]:
        return self.ask("GET", "/audit")["rows"]

    def audited_sale(self) -> None:
        before = len(self.audit_log())
        self.sale()
        wait_for(lambda: len(self.audit_log()) >= before + 2, 10, "the audit log has the rows")

    def lose(self, *names: str) -> None:
        self.gavel.stop()
        for name in names:
            for file in self.gavel.data_dir.glob(name + "*"):
                file.unlink()
        self.gavel.start()

    def test_the_saved_audit_log_outlives_that_of_the_server_until_it_expires(self) -> None:
        self.person("Ann")
        self.audited_sale()
        lost = self.audit_log()
        self.command("backup", self.saved)
        self.lose("accounts.db")
        self.command("backup", self.saved)
        self.ask("PUT", "/house", {"name": "Riverside"})
        later = wait_for(self.audit_log, 10, "the new audit log has a row")
        for options in [], ["--quick"]:
            self.command("backup", self.saved, *options)
        gavel, self.gavel = self.gavel, self.restored(self.saved)
        self.assertEqual(self.audit_log(), later + lost)

        self.gavel, clock = gavel, MovableClock(self.folder, is_steady_too=False)
        clock.advance(91 * DAY_S)
        self.command("backup", self.saved, **clock.environment)
        self.gavel = self.restored(self.saved)
        self.assertEqual(self.audit_log(), later)

    def test_a_damaged_accounts_db_does_not_replace_the_saved_one(self) -> None:
        self.audited_sale()
        self.command("backup", self.saved)
        before = list_of(self.saved)["copies"]["accounts"]
        self.gavel.create()
        self.gavel.stop()
        with contextlib.closing(sqlite3.connect(self.gavel.data_dir / "accounts.db")) as accounts:
            [[size]] = accounts.execute("PRAGMA page_size")
            [[page]] = accounts.execute("SELECT rootpage FROM sqlite_master WHERE name = 'audit'")
        with open(self.gavel.data_dir / "accounts.db", "r+b") as file:
            file.seek((page - 1) * size)
            file.write(b"\xff" * size)
        self.command("backup", self.saved, "--offline", status=1)
        self.assertEqual(list_of(self.saved)["copies"]["accounts"], before)
        self.command("backup", "--verify", self.saved)

    def test_people_pictures_and_posted_events_outlive_the_servers_files(self) -> None:
        self.allow_fault("no node has", "the test deletes the files")
        ann = self.person("Ann")
        picture = self.gavel.call("POST", "/api/images", image_file(1)).json["hash"]
        self.gavel.create(images=[{"large": picture, "small": picture}])
        posted = {"auction_id": "7", "event_type": "seen", "payload": 1}
        self.assert_answer(self.gavel.call("POST", "/events", posted, service="history_service"),
                           201)
        self.command("backup", self.saved)
        self.lose("people.db", "images.db", "history.db", "auction.db.events")
        self.assertIn("the backup has kept its copy", self.command("backup", self.saved, status=1))
        self.gavel = self.restored(self.saved)
        self.assertEqual(self.ask("GET", "/me", headers=ann.headers)["account"]["name"], "Ann")
        self.assertEqual(self.gavel.call("GET", f"/api/images/{picture}").body, image_file(1))
        self.assertIn("seen", [event["event_type"] for event in self.gavel.settled_history()])

    def test_a_backup_that_has_lost_its_list_is_not_overwritten(self) -> None:
        self.sale()
        self.command("backup", self.saved)
        (self.saved / "backup.json").unlink()
        before = content_of(self.saved)
        self.gavel = self.platform()
        self.assertIn("without its backup.json", self.command("backup", self.saved, status=1))
        self.assertEqual(content_of(self.saved), before)


class ErasedPeople(DefaultTest):
    def setUp(self) -> None:
        super().setUp()
        self.clock = MovableClock(self.folder, is_steady_too=False)
        self.saved = self.folder / "saved"

    def back_up_as_another_release(self) -> None:
        self.command("backup", self.saved)
        listed = list_of(self.saved) | {"written_by": "gavel 0.0.0"}
        del listed["sha256"]
        text = json.dumps(listed, separators=(",", ":"), sort_keys=True)
        listed["sha256"] = hashlib.sha256(text.encode()).hexdigest()
        (self.saved / "backup.json").write_text(json.dumps(listed))

    def back_up_after(self, days: int) -> None:
        self.clock.advance(days * DAY_S)
        self.command("backup", self.saved, **self.clock.environment)

    def test_they_leave_the_backup_from_before_an_upgrade_after_30_days(self) -> None:
        self.gavel = self.platform(environment={"BACKUP_DIR": "off"})
        erased = self.person("Zebulon")
        self.back_up_as_another_release()
        self.back_up_after(100)  # the days count from the upgrade
        self.ask("DELETE", f"/accounts/{erased.number}", status=204)
        self.back_up_after(29)
        self.command("backup", "--verify", self.saved / "before-upgrade-1")
        self.assertTrue(files_with("Zebulon", self.saved))
        self.back_up_after(2)
        self.assertEqual(files_with("Zebulon", self.saved), [])
        self.assertFalse((self.saved / "before-upgrade-1").exists())
        self.command("backup", "--verify", self.saved)

    def test_without_them_the_way_back_stays(self) -> None:
        self.gavel = self.platform(environment={"BACKUP_DIR": "off"})
        self.person("Ann")
        self.back_up_as_another_release()
        self.back_up_after(0)
        self.person("Bob")
        self.back_up_after(40)
        self.command("backup", "--verify", self.saved / "before-upgrade-1")

    def test_they_leave_a_default_folder_that_another_one_has_replaced(self) -> None:
        self.gavel = self.platform(environment=QUICK | self.clock.environment)
        erased = self.person("Zebulon")
        self.wait_for_backup(self.default)
        self.gavel.one.environment["BACKUP_DIR"] = str(self.saved)
        self.gavel.restart()
        self.ask("DELETE", f"/accounts/{erased.number}", status=204)
        self.wait_for_backup(self.saved)
        self.assertTrue(files_with("Zebulon", self.default))
        self.clock.advance(31 * DAY_S)
        wait_for(lambda: not files_with("Zebulon", self.default), 30, "it is erased")
        self.assertTrue(list_of(self.saved))


if __name__ == "__main__":
    main()
