#!/usr/bin/env python3
"""The server's side of the off-site copy: which process copies, when, and what it reports."""

from __future__ import annotations

import json
import re
import shutil
import sqlite3
import time
from collections.abc import Callable
from typing import Any

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, SERVICES_HOST, Platform, free_port
from harness.health import problems_of
from harness.http_client import url_of
from harness.images import image_file
from harness.machines import ask_node, files_with, leader_of, wait_voters
from harness.program import extended, main
from harness.raft_cluster import DEFAULTS
from harness.restic_repository import PASSWORD, ResticRepository
from harness.s3_server import SECRET_ACCESS_KEY, S3Server
from harness.setup import change_settings, setup_session
from harness.system_test import SystemTest
from harness.waiting import wait_for
from test_postgres import PostgresTest

QUICK = {"BACKUP_INTERVAL_SECONDS": "1"}
WITHIN_S = 120  # copies have a low priority
DAY_S = 86_400
State = dict[str, Any]


def wait_state(gavel: Platform, holds: Callable[[State], object], what: str) -> State:
    """The member `off_site` of GET /api/setup, once the condition holds for it."""
    def found() -> State:
        state = gavel.call("GET", "/api/setup", None, OPERATOR).json.get("off_site")
        return state if state and holds(state) else {}

    return wait_for(found, WITHIN_S, what)


def wait_copied(gavel: Platform) -> State:
    """Until the repository has all that happened before this call, without a request for it."""
    index, file = gavel.log_index(), gavel.data_dir / "off-site.json"
    wait_for(lambda: file.exists() and json.loads(file.read_text())["index"] >= index, WITHIN_S,
             "a copy of the whole log")
    return wait_state(gavel, lambda state: state["uncopied_seconds"] == 0 and
                      not state["is_running"] and not state["failure"], "the copy is reported")


def wait_problem(gavel: Platform, code: str, is_listed: bool = True) -> None:
    wait_for(lambda: (code in problems_of(gavel)[1]) == is_listed, WITHIN_S, f"{code}: {is_listed}")


def metric_of(gavel: Platform, name: str) -> float:
    [value] = re.findall(rf"(?m)^{name} (\S+)$", gavel.call("GET", "/metrics", None, OPERATOR).text)
    return float(value)


class OffSiteTest(SystemTest):
    needs_log_file = True

    def setUp(self) -> None:
        super().setUp()
        self.repository = ResticRepository(self.folder / "repository")

    def house(self, **settings: str) -> Platform:
        return self.platform(environment=self.repository.settings | QUICK | settings)

    def restore(self, target: Platform) -> Platform:
        """Only the command gets the settings of the repository, so it must save them."""
        ended = run_gavel("restore", "--off-site", seconds=WITHIN_S,
                          environment=target.environment | self.repository.settings)
        self.assertEqual(ended.status, 0, ended)
        wait_state(target.start(), lambda state: state["pause"] == "restore", "the copy waits")
        return target

    def confirm(self, gavel: Platform) -> None:
        answer = gavel.call("POST", "/api/restore/confirm", {}, OPERATOR)
        self.assertLess(answer.status, 300, str(answer))

    def add_lot(self, gavel: Platform) -> None:
        picture = gavel.call("POST", "/api/images", image_file(1)).json["hash"]
        lot = gavel.create(duration_seconds=DAY_S, images=[{"large": picture, "small": picture}])
        self.assert_answer(gavel.bid(lot["id"], "ann", 60), 200)

    def lose_and_restore(self, machines: list[Platform], target: Platform) -> Platform:
        before = machines[0].auctions()
        for machine in machines:
            machine.kill()
        self.assertEqual(self.restore(target).auctions(), before)
        picture = target.call("GET", f"/api/images/{before[0]['images'][0]['large']}")
        self.assertEqual(picture.body, image_file(1))
        return target

    def copy_across_a_change_of_leader(self, machines: list[Platform]) -> None:
        self.allow_fault("the off-site copy has failed", "the leader can change during a backup")
        self.add_lot(machines[0])
        first = leader_of(machines)
        wait_copied(first)
        machines.remove(first)
        own = ask_node(machines[0], "GET", "/setup/report").json
        self.assertEqual(own["off_site"]["pause"] == "no_leader", not own["leads"])
        asked_s = int(time.time())
        self.assert_answer(machines[0].call("POST", "/api/setup/backup", None, OPERATOR), 204)
        wait_state(machines[0], lambda state: (state["last_good_at"] or 0) >= asked_s,
                   "a follower's gateway reaches the leader")
        first.kill()
        self.add_lot(leader_of(machines))
        self.assertFalse(wait_copied(leader_of(machines))["is_forked"])
        restored = self.lose_and_restore(machines, self.unstarted_platform(environment=QUICK))
        self.confirm(restored)
        self.assertFalse(wait_copied(restored)["is_forked"])


class OneProcess(OffSiteTest):
    def test_a_restored_house_writes_nothing_to_the_repository_until_it_is_confirmed(self) -> None:
        gavel = self.house()
        self.add_lot(gavel)
        wait_copied(gavel)
        target = self.unstarted_platform(environment={**QUICK, "BACKUP_DIR": "off"})
        self.restore(target)
        self.assertEqual(target.auctions(), gavel.auctions())
        # The restored house finds a folder with entries that it lacks, and must begin it anew.
        gavel.stop()
        del gavel.one.environment["BACKUP_REPOSITORY"]
        self.add_lot(gavel.start())
        ended = run_gavel("backup", str(target.data_dir / "off-site-backup"),
                          environment=gavel.environment)
        self.assertEqual(ended.status, 0, ended)

        before = {path: path.stat().st_mtime_ns for path in self.folder.rglob("*")}
        owner = setup_session(target).headers
        self.assert_answer(target.call("POST", "/api/setup/backup", None, owner), 204)
        self.assert_answer(target.call("POST", "/api/setup/test", {"part": "off_site"}, owner), 200)
        wait_for(lambda: metric_of(target, "gavel_off_site_uncopied_seconds") >= 3, 30,
                 "the schedule has had time for a copy")
        self.assertEqual({path: path.stat().st_mtime_ns for path in self.folder.rglob("*")}, before)
        self.confirm(target)
        self.assertFalse(wait_copied(target)["is_forked"])

    def test_a_failure_is_shown_and_ends_by_itself(self) -> None:
        self.allow_fault("the off-site copy has failed", "the test takes the repository away")
        gavel = self.house()
        wait_copied(gavel)
        (self.folder / "repository").rename(self.folder / "away")
        self.add_lot(gavel)
        wait_problem(gavel, "off_site_failing")
        self.assertEqual(metric_of(gavel, "gavel_backup_failing"), 1)
        self.assertGreater(metric_of(gavel, "gavel_off_site_uncopied_seconds"), 0)
        self.assertFalse((self.folder / "repository").exists())
        (self.folder / "away").rename(self.folder / "repository")
        wait_copied(gavel)
        wait_problem(gavel, "off_site_failing", False)
        self.assertEqual(metric_of(gavel, "gavel_backup_failing"), 0)

    @extended
    def test_an_idle_house_checks_its_folder_cleans_up_and_tries_a_restore(self) -> None:
        gavel = self.house()
        self.add_lot(gavel)
        wait_copied(gavel)
        gavel.stop()
        folder, record = gavel.data_dir / "off-site-backup", gavel.data_dir / "off-site.json"
        self.repository.run("forget", *self.repository.ids())  # the next one is the oldest
        expired = self.repository.add_snapshot(folder, time.time() - 34 * DAY_S)
        [picture] = (folder / "images").iterdir()
        picture.write_bytes(b"damaged")
        long_ago = int(time.time()) - 8 * DAY_S
        record.write_text(json.dumps(json.loads(record.read_text()) | dict.fromkeys(
            ("verified_at", "cleaned_at", "tried_at"), long_ago)))
        wait_state(gavel.start(), lambda state: (state["verified_at"] or 0) > long_ago, "a trial")
        self.assertEqual(picture.read_bytes(), image_file(1))
        self.assertNotIn(expired, {one[:8] for one in self.repository.ids()})
        self.assertFalse((gavel.data_dir / "off-site/trial").exists())

    @extended
    def test_the_copy_reads_the_folder_of_the_backups_and_outlives_its_loss(self) -> None:
        self.allow_fault("the backup has failed", "the test takes the folder away")
        gavel = self.house(BACKUP_DIR=str(self.folder / "saved"))
        self.add_lot(gavel)
        wait_copied(gavel)
        self.assertFalse((gavel.data_dir / "off-site-backup").exists())
        shutil.rmtree(self.folder / "saved")
        self.add_lot(gavel)
        wait_copied(gavel)
        self.lose_and_restore([gavel], self.unstarted_platform())


class SeparateServices(OffSiteTest):
    def services(self, storage: S3Server) -> Platform:
        port = free_port(SERVICES_HOST)
        gavel = self.unstarted_platform(separate=True, environment={
            "BACKUP_SERVICE_URL": url_of(port), "BACKUP_SERVICE_PORT": str(port), **QUICK})
        # No other process trusts the storage, so a test that succeeds has run in this one.
        gavel.add_process("backup_service", {"SERVICE": "backup_service", "BACKUP_DIR": "off",
                                             "SSL_CERT_FILE": str(storage.certificate)})
        return gavel

    @extended
    def test_the_backup_service_tests_and_uses_the_settings_from_the_page(self) -> None:
        self.allow_fault("the off-site copy has failed", "restic may give up a silent storage")
        storage = self.enterContext(S3Server())
        self.repository = ResticRepository(storage)
        settings = storage.settings(self.repository.prefix) | {"BACKUP_PASSWORD": PASSWORD}
        gavel = self.services(storage).start()
        owner = setup_session(gavel)
        wait_for(lambda: problems_of(gavel)[0] == "ok", 30, "the backup service answers")
        tested = gavel.call("POST", "/api/setup/test", {"part": "off_site", "settings": settings},
                            owner.headers)
        self.assert_answer(tested, 200, {"cause": None, "detail": ""})
        self.add_lot(gavel)

        def fall_silent_in_the_copy(method: str, _path: str) -> None:
            if method == "PUT":
                storage.on_request = lambda _method, _path: None
                storage.condition = "silent"

        storage.on_request = fall_silent_in_the_copy
        shown = json.dumps(change_settings(gavel, owner, **settings))
        wait_for(lambda: storage.condition == "silent", WITHIN_S, "restic copies")
        lock = sqlite3.connect(gavel.data_dir / "off-site-backup/backup.lock", timeout=0)
        self.addCleanup(lock.close)
        self.assertRaisesRegex(sqlite3.OperationalError, "locked", lock.execute, "BEGIN EXCLUSIVE")
        self.add_lot(gavel)
        storage.condition = "working"
        wait_copied(gavel)
        for secret in (PASSWORD, SECRET_ACCESS_KEY):
            self.assertNotIn(secret, shown)
            self.assertEqual(files_with(secret, gavel.folder), [])

        restored = self.lose_and_restore([gavel], self.services(storage))
        self.confirm(restored)
        wait_copied(restored)
        setup = change_settings(restored, setup_session(restored), BACKUP_REPOSITORY=None)
        self.assertEqual((setup["off_site"], setup["to_enter"]), (None, []))
        wait_for(lambda: not (restored.data_dir / "off-site-backup").exists(), 30,
                 "the unused folder is deleted")


@extended
class RaftMachines(OffSiteTest):
    def test_the_leader_copies_and_the_next_one_continues(self) -> None:
        first = self.house(**DEFAULTS)
        joining = {**DEFAULTS, "JOIN": first.environment["AUCTION_SERVICE_URL"]}
        machines = [first, self.house(**joining), self.house(**joining)]
        wait_voters(machines)
        self.copy_across_a_change_of_leader(machines)


@extended
class PostgresMachines(OffSiteTest, PostgresTest):
    def test_the_owner_copies_and_the_next_one_continues(self) -> None:
        first = self.house()
        self.copy_across_a_change_of_leader([first, self.house(AUCTION_LOG=first.log_url)])


if __name__ == "__main__":
    main()
