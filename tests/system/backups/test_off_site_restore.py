#!/usr/bin/env python3
"""`gavel restore --off-site`: which snapshot it takes, what it asks, and what it saves."""

from __future__ import annotations

import hashlib
import json
import shutil
import time
from pathlib import Path

from harness.command import Ended, replayed, run_gavel
from harness.gavel_process import OPERATOR, SERVICES_HOST, Platform, free_port
from harness.http_client import url_of
from harness.program import main
from harness.raft_test import RaftTest
from harness.restic_repository import PASSWORD, ResticRepository
from harness.system_test import SystemTest
from harness.terminal import run_in_terminal
from harness.waiting import wait_for
from test_postgres import PostgresTest
from test_volumes import files_in

DAY_S = 86_400


def is_waiting(gavel: Platform) -> bool:
    return bool(gavel.call("GET", "/api/restore", None, OPERATOR).json["waiting"])


class RepositoryTest(SystemTest):
    """Each lot marks one state of the house."""

    needs_log_file = True

    def setUp(self) -> None:
        self.place, self.saved = self.folder / "repository", self.folder / "saved"
        self.repository = ResticRepository(self.place)

    def add_snapshot(self, gavel: Platform, lot: str, unix_s: float = DAY_S) -> str:
        """For a house that does not copy by itself."""
        gavel.create(lot)
        self.assert_done(run_gavel("backup", str(self.saved), environment=gavel.environment))
        return self.repository.add_snapshot(self.saved, unix_s)

    def request_copy(self, gavel: Platform) -> None:
        self.assert_answer(gavel.call("POST", "/api/setup/backup", None, OPERATOR), 204)

    def failure_of_copy(self, gavel: Platform) -> dict[str, str] | None:
        """Makes a copy now."""
        self.request_copy(gavel)

        def outcome() -> list[dict[str, str] | None]:
            setup = gavel.call("GET", "/api/setup", None, OPERATOR).json
            if setup["backup"] and setup["backup"]["is_running"]:
                return []
            state = setup["off_site"]
            has_ended = (state and not state["is_running"] and not state["pause"] and
                         (state["failure"] or state["last_good_at"]))
            return [state["failure"]] if has_ended else []

        return wait_for(outcome, 120, "the copy ends")[0]

    def copy(self, gavel: Platform, lot: str) -> None:
        gavel.create(lot)
        self.assertIsNone(self.failure_of_copy(gavel))

    def restore(self, *options: str, **settings: str) -> Ended:
        shutil.rmtree(self.folder / "restored", ignore_errors=True)
        return run_gavel("restore", "--off-site", *options, seconds=120, environment={
            "DATA_DIR": str(self.folder / "restored"), **self.repository.settings, **settings})

    def assert_done(self, ended: Ended) -> str:
        self.assertEqual(ended.status, 0, ended)
        return ended.stdout + ended.stderr

    def assert_refused(self, ended: Ended, pattern: str, status: int = 1) -> None:
        self.assertEqual(ended.status, status, ended)
        self.assertRegex(ended.stderr, pattern)
        self.assertEqual(files_in(self.folder / "restored"), {})

    def assert_restores(self, lots: list[str], *options: str) -> str:
        printed = self.assert_done(self.restore(*options))
        found = replayed(self.folder / "restored/auction.db")["auctions"]
        self.assertEqual([lot["name"] for lot in found], lots)
        return printed

    def confirm_and_copy(self, restored: Platform, lot: str) -> None:
        self.assertIs(is_waiting(restored), True)
        self.assert_answer(restored.call("POST", "/api/restore/confirm", {}, OPERATOR), 200)
        self.copy(restored, lot)


class Choice(RepositoryTest):
    def test_the_longest_log_is_restored_unless_a_time_or_a_snapshot_is_named(self) -> None:
        self.assert_refused(self.restore(), "contains no snapshot")
        gavel = self.platform()
        first = self.add_snapshot(gavel, "A", DAY_S)
        self.add_snapshot(gavel, "B", 3 * DAY_S)  # by a machine whose clock is ahead
        last = self.add_snapshot(gavel, "C", 2 * DAY_S)
        self.repository.add_lock(0)
        before = files_in(self.place)

        self.assertRegex(self.assert_done(self.restore("--list")),
                         rf"(?s)\n{first}  1970-01-02T00:00:00Z .*takes the snapshot {last}")
        self.assertFalse((self.folder / "restored").exists())
        self.assertIn("The house waits", self.assert_restores(["A", "B", "C"]))
        self.assertEqual(list((self.folder / "restored").rglob("backup.json")), [])
        self.assert_restores(["A"], "--at", "1970-01-03 01:00+02:00")
        self.assert_restores(["A"], "--snapshot", first)
        self.assert_refused(self.restore("--at", "1970-01-01 12:00"), f"the oldest is .*{first}")
        self.assert_refused(self.restore("--at", "noon"), "write the time as in", 2)
        self.assert_refused(self.restore("--snapshot", "xyz"), "--list shows them")
        self.assert_refused(self.restore(str(self.saved)), "excludes", 2)
        self.assert_refused(self.restore(BACKUP_REPOSITORY=""), "enter them in a terminal")
        self.assert_refused(self.restore(**gavel.environment), "auction.db exists")
        self.assertEqual(files_in(self.place), before)

    def test_a_restore_replaces_what_an_interrupted_one_has_fetched(self) -> None:
        self.add_snapshot(self.platform(), "A")
        data = self.folder / "restored"
        (data / "fetched-backup").mkdir(parents=True)
        (data / "fetched-backup/backup-9.json").write_text('{"log_id": ')
        self.assert_done(run_gavel("restore", "--off-site", seconds=120, environment={
            "DATA_DIR": str(data), **self.repository.settings}))
        self.assertEqual([lot["name"] for lot in replayed(data / "auction.db")["auctions"]], ["A"])
        self.assertFalse((data / "fetched-backup").exists())

    def test_a_restore_from_a_folder_deletes_what_an_interrupted_one_has_fetched(self) -> None:
        self.add_snapshot(self.platform(), "A")
        data = self.folder / "restored"
        (data / "fetched-backup").mkdir(parents=True)
        (data / "fetched-backup/people-9.txt").write_text("Ann")
        self.assert_done(run_gavel("restore", str(self.saved), seconds=120,
                                   environment={"DATA_DIR": str(data)}))
        self.assertFalse((data / "fetched-backup").exists())

    def test_a_damaged_or_incomplete_snapshot_gives_way_to_the_previous_one(self) -> None:
        def damage(files: set[Path]) -> None:
            for file in files:
                file.chmod(0o600)
                file.write_bytes(bytes(file.stat().st_size))

        gavel = self.platform()
        good = self.add_snapshot(gavel, "A")
        good_files = set(self.place.glob("data/*/*"))
        unreadable = self.add_snapshot(gavel, "B")
        damage(set(self.place.glob(f"snapshots/{unreadable}*")))
        self.assertIn("a snapshot cannot be read", self.assert_restores(["A"]))
        next(self.place.glob(f"snapshots/{unreadable}*")).unlink()

        damaged = self.add_snapshot(gavel, "C")
        damage(set(self.place.glob("data/*/*")) - good_files)
        for file in self.saved.glob("log-*"):  # as if restic could not read them
            file.unlink()
        incomplete = self.repository.add_snapshot(self.saved, 2 * DAY_S)
        self.assertRegex(self.assert_restores(["A"]), f"{incomplete} .* incomplete or damaged.*\n"
                         f".*{damaged} .* damaged.*\n.*{good} .* was restored instead")
        damage(good_files)
        self.assert_refused(self.restore(), "no intact snapshot")

    def test_a_file_that_cannot_be_read_is_no_reason_to_take_an_earlier_backup(self) -> None:
        gavel, copy = self.platform(), self.folder / "copy"
        for lot in "AB":
            gavel.create(lot)
            self.assert_done(run_gavel("backup", str(self.saved), environment=gavel.environment))
            shutil.copytree(self.saved, copy, dirs_exist_ok=True)

        def assert_refused_with_unreadable(name: str) -> None:
            (copy / name).unlink()
            (copy / name).symlink_to(name)  # a loop, which even root cannot read
            self.assert_refused(run_gavel("restore", str(copy), environment={
                "DATA_DIR": str(self.folder / "restored")}), f"symbolic links.*{name}")
            (copy / name).unlink()

        assert_refused_with_unreadable("people-2.txt")
        shutil.copy(self.saved / "people-2.txt", copy)
        shutil.copy(copy / "state-1.json", copy / "backup.json")
        assert_refused_with_unreadable("state-2.json")

    def test_a_snapshot_of_a_later_release_does_not_give_way_to_an_earlier_one(self) -> None:
        gavel = self.platform()
        self.add_snapshot(gavel, "A")
        listed = json.loads((self.saved / "backup.json").read_text()) | {"layout": 99}
        del listed["sha256"]
        listed["sha256"] = hashlib.sha256(
            json.dumps(listed, sort_keys=True, separators=(",", ":")).encode()).hexdigest()
        (self.saved / "backup.json").write_text(json.dumps(listed))
        self.repository.add_snapshot(self.saved, 2 * DAY_S)
        self.assert_refused(self.restore(), "a later version of gavel")

    def test_copies_resume_with_the_typed_sheet_and_the_old_server_forces_a_choice(self) -> None:
        old, new = self.platform(), self.unstarted_platform()
        self.add_snapshot(old, "A")
        shown = run_in_terminal(["restore", "--off-site"], new.environment, {
            "BACKUP_REPOSITORY": f" BACKUP_REPOSITORY={self.place}", "BACKUP_PASSWORD": "mistyped",
            "to stop.\r\nBACKUP_PASSWORD": PASSWORD})
        self.assertNotIn(PASSWORD, shown)
        self.confirm_and_copy(new.start(), "new")
        self.assert_restores(["A", "new"])

        late = self.add_snapshot(old, "old", time.time() + 60)
        self.assert_refused(self.restore(), f"(?s)old server went on.*\n{late}.*--snapshot ID")
        chosen = self.unstarted_platform()
        run_in_terminal(["restore", "--off-site"], chosen.environment | self.repository.settings,
                        {"Snapshot to restore": late})
        self.assertEqual(replayed(chosen.log_url)["auctions"][-1]["name"], "old")

    def test_a_restore_waits_without_a_question_unless_no_wait_is_given(self) -> None:
        self.add_snapshot(self.platform(), "A")
        folder = str(self.saved)
        for options, waits in (((folder,), True), ((folder, "--wait"), True),
                               ((folder, "--no-wait"), False),
                               (("--off-site", "--no-wait"), False)):
            with self.subTest(options):
                new = self.unstarted_platform()
                shown = run_in_terminal(["restore", *options],
                                        new.environment | self.repository.settings, {})
                self.assertIs("gavel confirm-restore" in shown, waits, shown)
                self.assertIs(is_waiting(new.start()), waits)
                new.stop()
        self.assert_refused(self.restore("--wait", "--no-wait"), "excludes", 2)


class Volumes(RepositoryTest, RaftTest):
    def test_all_nodes_wait_and_the_backup_service_gets_the_sheet(self) -> None:
        self.add_snapshot(self.platform(), "A")
        root = self.folder / "volumes"
        raft = self.cluster(3, data_dirs={n: root / f"raft_node_{n}" for n in (1, 2, 3)})
        raft.kill()
        settings = {**raft.nodes[1].process.environment, **self.repository.settings,
                    "DATA_DIR": str(self.folder), "BACKUP_DIR": str(self.saved)}

        def restore(*options: str) -> str:
            return self.assert_done(
                run_gavel("restore-volumes", str(root), *options, environment=settings))

        self.assertIn("a restore takes", restore("--off-site", "--list"))
        self.assertIn("The house waits", restore("--replace"))
        self.assertIn("the previous backup is in", restore("--off-site", "--replace"))
        self.assertEqual(list(root.rglob("backup.json")), [])
        raft.start().wait_equal_books()
        port = free_port(SERVICES_HOST)
        gavel = self.unstarted_platform(separate=True, auctions=raft.urls, environment={
            "BACKUP_SERVICE_URL": url_of(port), "BACKUP_SERVICE_PORT": str(port)})
        gavel.add_process("backup_service", {"SERVICE": "backup_service",
                                             "BACKUP_DIR": str(self.saved)})
        for name, process in gavel.processes.items():
            process.environment["DATA_DIR"] = str(root / name)
        gavel.start()
        wait_for(lambda: gavel.call("GET", "/api/setup", None, OPERATOR).json["off_site"], 30,
                 "the service is up")
        self.confirm_and_copy(gavel, "B")
        self.assert_restores(["A", "B"])


class Postgres(RepositoryTest, PostgresTest):
    def test_an_empty_database_gets_the_wait_and_one_with_the_log_stays_as_it_is(self) -> None:
        old, new = self.platform(), self.unstarted_platform()
        self.add_snapshot(old, "A")
        self.assertIn("no wait begins", self.assert_done(self.restore(AUCTION_LOG=old.log_url)))
        self.assert_done(self.restore(**new.environment))
        self.confirm_and_copy(new.start(), "B")
        self.assert_restores(["A", "B"])

    def test_an_import_into_a_database_waits(self) -> None:
        export, new = str(self.folder / "export"), self.unstarted_platform()
        self.assert_done(run_gavel("export", self.platform().log_url, export))
        self.assert_done(run_gavel("import", export, new.log_url))
        self.assertIs(is_waiting(new.start()), True)


if __name__ == "__main__":
    main()
