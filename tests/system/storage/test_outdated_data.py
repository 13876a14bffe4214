#!/usr/bin/env python3
"""A server does not go on with less than its rescued databases or its own backup have."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

from harness.accounts import cards, sign_in
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, SERVICES_HOST, free_port
from harness.health import wait_verdict
from harness.http_client import url_of
from harness.images import image_file
from harness.machines import MachinesTest, leader_of
from harness.program import extended, main
from harness.waiting import wait_for
from test_postgres import PostgresTest
from test_replaced_data import ReplacedDataTest, copy_of, delete

OF_BACKUP = "has a backup with .* `gavel restore`.*NEW_HOUSE=1"
OF_RESCUE = r"rescued-1 has rescued databases .* copy its files .*NEW_HOUSE=1"


class OutdatedDataTest(ReplacedDataTest):
    def command(self, *arguments: object) -> None:
        ended = run_gavel(*map(str, arguments), environment=self.gavel.environment)
        self.assertEqual(ended.status, 0, ended)

    def start_with_two_states(self, **options) -> None:
        """The folder `older` has Ann's bid, and the running server also has Bob's."""
        self.start_with_a_bid(**options)
        self.gavel.stop()
        self.older = copy_of(self.data, self.gavel.folder / "older")
        self.assert_answer(self.gavel.start().bid(self.lot_id, "bob", 500), 200)

    def return_to_older(self) -> None:
        """Leaves the backup in the data folder."""
        for file in self.data.glob("*.db*"):
            file.unlink()
        shutil.copytree(self.older, self.data, dirs_exist_ok=True)

    def replace_while_running(self) -> None:
        delete(self.data)
        shutil.copytree(self.older, self.data)
        self.wait_rescued(self.gavel.one)
        self.gavel.stop()

    def back_up_and_return_to_older(self, folder: Path) -> None:
        self.command("backup", folder)
        self.gavel.stop()
        self.return_to_older()


class Rescued(OutdatedDataTest):
    def test_an_older_copy_does_not_start_until_it_has_the_rescued_files(self):
        self.start_with_two_states()
        self.replace_while_running()
        for _ in range(2):
            self.assert_does_not_start(OF_RESCUE)
        self.put_rescued_files_back()
        self.assertEqual(self.amounts_after_start(), [5, 500])
        wait_verdict(self.gavel, "ok")
        self.gavel.restart()

    def test_they_count_inside_the_data_folder_and_with_any_number(self):
        self.start_with_two_states()
        self.replace_while_running()
        Path(f"{self.data}.rescued-1").rename(self.data / "rescued-3")
        self.assert_does_not_start("data/rescued-3 has rescued databases")

    def test_a_missing_folder_begins_no_house_and_is_not_created(self):
        self.start_with_a_bid()
        delete(self.data)
        self.gavel.stop()
        self.assert_does_not_start(f"missing or empty.*{OF_RESCUE}")
        self.assertFalse(self.data.exists())

    def test_new_house_overrules_them_for_good(self):
        self.start_with_two_states()
        for amount in range(501, 531):  # so that the older log stays the shorter one
            self.assert_answer(self.gavel.bid(self.lot_id, "bob", amount), 200)
        self.replace_while_running()
        for file in Path(f"{self.data}.rescued-1").glob("auction.db.events*"):
            shutil.copy(file, self.data)  # they are ahead of the log, too
        self.gavel.one.environment["NEW_HOUSE"] = "1"
        self.assertEqual(self.amounts_after_start(), [5])
        self.assert_answer(self.gavel.bid(self.lot_id, "cy", 6), 200)
        self.assertFalse(self.gavel.call("GET", "/api/restore", headers=OPERATOR).json["confirmed"])
        self.gavel.stop()
        del self.gavel.one.environment["NEW_HOUSE"]
        self.assertEqual(self.amounts_after_start(), [5, 6])
        self.command("confirm-restore")
        self.gavel.restart()
        wait_verdict(self.gavel, "ok")

    def test_each_database_counts_that_the_log_cannot_rebuild(self):
        self.start_with_two_states(environment={"BACKUP_DIR": "off"})
        sign_in(self.gavel, cards(self.gavel, 1)[0]["link"], "Cy")
        picture = self.gavel.call("POST", "/api/images", image_file(1), OPERATOR).json["hash"]
        self.gavel.create(images=[{"large": picture, "small": picture}], headers=OPERATOR)
        self.assert_answer(self.gavel.call("POST", "/events", {"auction_id": "7"},
                                           service="history_service"), 201)
        wait_for(lambda: self.gavel.call("GET", "/api/audit", headers=OPERATOR).json["rows"], 10,
                 "the audit log has a row")
        self.replace_while_running()
        for name in ("people.db", "images.db", "accounts.db", "history.db"):
            self.put_rescued_files_back()
            for file in self.data.glob(f"{name}*"):
                file.unlink()
            shutil.copy(self.older / name, self.data)
            self.assert_does_not_start(f"{name} lacks accepted writes.*{OF_RESCUE}")
        self.put_rescued_files_back()
        self.assertEqual(self.amounts_after_start(), [5, 500])


class OwnBackup(OutdatedDataTest):
    def test_a_later_one_stops_the_start_and_can_be_restored(self):
        backup = self.folder / "backup"
        self.start_with_two_states()
        self.back_up_and_return_to_older(backup)
        self.gavel.one.environment["BACKUP_DIR"] = str(backup)
        saved = (backup / "backup.json").read_text()
        self.assert_does_not_start(f"{backup} {OF_BACKUP}")
        self.assertEqual((backup / "backup.json").read_text(), saved)
        delete(self.data)
        self.assert_does_not_start(f"missing or empty.*{OF_BACKUP}")
        self.command("restore", backup)
        self.assertEqual(self.amounts_after_start(), [5, 500])

    def test_the_folders_in_the_data_folder_count_without_a_setting(self):
        self.start_with_two_states()
        self.back_up_and_return_to_older(self.data / "scheduled-backup")
        self.assert_does_not_start(f"scheduled-backup {OF_BACKUP}")
        (self.data / "scheduled-backup").rename(self.data / "off-site-backup")
        self.assert_does_not_start(f"off-site-backup {OF_BACKUP}")

    def test_a_crash_right_after_a_backup_is_no_evidence(self):
        self.start_with_two_states()
        self.command("backup", self.data / "scheduled-backup")
        self.gavel.kill()
        self.command("backup", self.data / "scheduled-backup", "--offline")
        self.assertEqual(self.amounts_after_start(), [5, 500])
        wait_verdict(self.gavel, "ok")

    def test_a_restore_overrules_all_earlier_evidence_but_no_later_one(self):
        backup = self.folder / "backup"
        self.start_with_two_states()
        self.command("backup", self.folder / "first")
        for amount in range(501, 531):
            self.assert_answer(self.gavel.bid(self.lot_id, "bob", amount), 200)
        self.command("backup", backup)
        delete(self.data)
        self.gavel.stop()
        self.command("restore", self.folder / "first")
        shutil.copytree(backup, self.data / "scheduled-backup")
        self.assertEqual(self.amounts_after_start(), [5, 500])
        self.gavel.restart()
        self.command("confirm-restore")
        self.gavel.stop()
        self.older = copy_of(self.data, self.folder / "restored")
        self.assert_answer(self.gavel.start().bid(self.lot_id, "cy", 600), 200)
        self.back_up_and_return_to_older(self.data / "off-site-backup")
        said = self.assert_does_not_start(f"off-site-backup {OF_BACKUP}")
        self.assertNotRegex(said, "scheduled-backup|rescued")

    def test_that_of_another_house_does_not_count(self):
        self.start_with_two_states()
        self.command("backup", self.data / "scheduled-backup")
        self.gavel.stop()
        for file in self.data.glob("*.db*"):
            file.unlink()
        self.assert_does_not_start(OF_BACKUP)
        self.gavel.one.environment["NEW_HOUSE"] = "1"
        self.gavel.start().stop()
        del self.gavel.one.environment["NEW_HOUSE"]
        self.assertEqual(self.gavel.start().auctions(), [])
        wait_verdict(self.gavel, "ok")


@extended
class SeparateServices(OutdatedDataTest):
    def test_the_auction_service_does_not_start(self):
        self.start_with_two_states(separate=True)
        self.command("backup", self.data / "scheduled-backup")
        self.gavel.stop()
        self.return_to_older()
        self.assert_does_not_start(OF_BACKUP, "auction_service")

    def test_the_backup_service_keeps_a_later_backup_that_the_log_could_not_see(self):
        self.allow_fault("has a later state of this house", "the test returns to an older copy")
        self.start_with_two_states(separate=True)
        for amount in range(501, 531):
            self.assert_answer(self.gavel.bid(self.lot_id, "bob", amount), 200)
        backup = self.folder / "scheduled-backup"
        self.back_up_and_return_to_older(backup)
        saved = json.loads((backup / "backup.json").read_text())
        port = free_port(SERVICES_HOST)
        self.gavel.processes["gateway"].environment["BACKUP_SERVICE_URL"] = url_of(port)
        service = self.gavel.add_process("backup_service", {
            "SERVICE": "backup_service", "BACKUP_SERVICE_PORT": str(port),
            "BACKUP_INTERVAL_SECONDS": "1", "DATA_DIR": str(self.folder)})
        sale = {"name": "Fair", "currency": "EUR"}
        self.assert_answer(self.gavel.start().call("POST", "/api/sales", sale, OPERATOR), 201)
        wait_verdict(self.gavel, "degraded", "backup_failing: backup service")
        self.assertIn("restore that backup", service.log())
        self.assertEqual(json.loads((backup / "backup.json").read_text()), saved)


@extended
class Cluster(OutdatedDataTest, MachinesTest):
    def test_a_machine_that_is_behind_a_backup_or_empty_catches_up(self):
        machines = self.machines(3)
        self.gavel = leader_of(machines)
        behind = next(one for one in machines if one is not self.gavel)
        behind.stop()
        self.lot(self.gavel, "Lamp")
        backup = self.folder / "backup"
        self.command("backup", backup)
        joining = self.unstarted_machine({"JOIN": url_of(self.gavel.ports["auction_service"])})
        for machine in (behind, joining):
            shutil.copytree(backup, machine.data_dir / "off-site-backup")
            wait_for(machine.start().auctions, 20, "the machine has the lot")


@extended
class WithPostgres(OutdatedDataTest, PostgresTest):
    def test_an_older_folder_catches_up_from_the_database(self):
        self.start_with_two_states()
        self.back_up_and_return_to_older(self.data / "scheduled-backup")
        self.assertEqual(self.amounts_after_start(), [5, 500])


if __name__ == "__main__":
    main()
