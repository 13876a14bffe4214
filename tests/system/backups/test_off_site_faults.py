#!/usr/bin/env python3
"""Each fault of the off-site copy gives a clear message, and leaves the last good copy restorable.

The tests use the first restic on PATH."""

from __future__ import annotations

import contextlib
import ctypes
import hashlib
import json
import os
import shutil
import signal
import threading
import time
import unittest
from pathlib import Path
from typing import Callable

from harness.accounts import operators_link, sign_in
from harness.command import replayed
from harness.gavel_process import CLUSTER_TOKEN, Platform
from harness.program import extended, main
from harness.restic_repository import PASSWORD, ResticRepository
from harness.s3_server import ACCESS_KEY_ID, SECRET_ACCESS_KEY, Condition, S3Server
from harness.terminal import run_in_terminal
from harness.waiting import wait_for
from test_off_site import wait_copied
from test_off_site_restore import DAY_S, RepositoryTest

SECRETS = (PASSWORD, ACCESS_KEY_ID, SECRET_ACCESS_KEY)
PR_SET_CHILD_SUBREAPER = 36
SFTP_SERVER = Path("/usr/lib/openssh/sftp-server")
CLEANED = "the clean-up of the off-site copy has succeeded"


def first_half(content: bytes) -> bytes:
    return content[:len(content) // 2]


def zeros(content: bytes) -> bytes:
    return bytes(len(content))


class FaultsTest(RepositoryTest):
    def house(self, **settings: str) -> Platform:
        """It copies when it starts, and on request."""
        self.allow_fault("off-site copy has failed", "the test provokes it")
        return self.platform(environment={**self.repository.settings,
                                          "BACKUP_INTERVAL_SECONDS": "3600", **settings})

    def assert_copy_fails(self, gavel: Platform, cause: str, words: str) -> None:
        failure = self.failure_of_copy(gavel) or {}
        self.assertEqual(failure.get("cause"), cause, failure)
        self.assertIn(words, failure["detail"])
        for secret in SECRETS:
            self.assertNotIn(secret, failure["detail"] + gavel.one.log())

    def wrap_restic(self, script: str = 'exec "$restic" "$@"') -> str:
        """A PATH whose restic notes its process id, arguments and environment."""
        wrapper = self.folder / "restic"
        wrapper.write_text(f"#!/bin/sh\nrestic='{shutil.which('restic')}'\n"
                           f'echo $$ "$@" >>"$0.calls"\nenv >"$0.environment"\n{script}\n')
        wrapper.chmod(0o755)
        return f"{self.folder}:{os.environ['PATH']}"

    def calls(self) -> list[list[str]]:
        return [line.split() for line in (self.folder / "restic.calls").read_text().splitlines()]


class InFolder(FaultsTest):
    def test_one_start_of_restic_copies_only_the_backup_and_gets_no_other_secret(self) -> None:
        saved = self.folder / "the [backup]*"
        gavel = self.house(PATH=self.wrap_restic(), BACKUP_DIR=str(saved))
        self.copy(gavel, "A")
        for name in ("before-upgrade-1/left-out", "set-aside-1/left-out", "images/left-out.part"):
            (saved / name).parent.mkdir(exist_ok=True)
            (saved / name).write_text("an erased name")
        before = len(self.calls())
        self.copy(gavel, "B")
        [call] = self.calls()[before:]
        self.assertRegex(" ".join(call), "backup .* --parent=")
        self.assertNotIn(PASSWORD, str(self.calls()))
        variables = (self.folder / "restic.environment").read_text()
        self.assertNotIn(CLUSTER_TOKEN, variables)
        for name in ("TMPDIR", "RESTIC_CACHE_DIR"):
            self.assertIn(f"{name}={gavel.data_dir}/", variables)
        self.assertEqual(self.repository.run("find", "--no-lock", "left-out*"), "")

        self.repository.run("forget", *self.repository.ids())  # as by another leader
        self.copy(gavel, "C")
        self.assert_restores(["A", "B", "C"])

    def test_wrong_settings_and_another_house_change_nothing(self) -> None:
        self.add_snapshot(self.platform(), "A")
        before = self.repository.ids()
        self.assert_copy_fails(self.house(), "other_house", "copy of another house")
        for cause, words, settings in (
                ("wrong_password", "BACKUP_PASSWORD does not open", {"BACKUP_PASSWORD": "x" * 20}),
                ("no_restic", "apt install restic", {"PATH": str(self.folder)})):
            self.assert_copy_fails(self.house(**settings), cause, words)
            self.assert_refused(self.restore(**settings), words)
        self.assert_refused(self.restore(BACKUP_REPOSITORY=str(self.saved)), "is no repository")
        self.assertEqual(self.repository.ids(), before)
        self.assert_restores(["A"])

    def test_restic_is_not_started_without_both_keys_for_s3(self) -> None:
        settings = {"BACKUP_REPOSITORY": "s3:https://127.0.0.1/house",
                    "PATH": self.wrap_restic("exit 1")}
        for given in ("BACKUP_ACCESS_KEY_ID", "BACKUP_SECRET_ACCESS_KEY"):
            self.assert_refused(self.restore(**settings, **{given: "key"}), "_KEY.* is not set")
        self.assertFalse((self.folder / "restic.calls").exists())

    @extended
    def test_a_lost_file_or_a_wrong_hash_among_many_complaints_proves_damage(self) -> None:
        gavel = self.platform()
        self.add_snapshot(gavel, "A")
        good_files = set(self.place.glob("data/*/*"))
        for number in range(200):
            (self.saved / f"picture-{number}").write_bytes(os.urandom(1000))
        self.add_snapshot(gavel, "B")
        new_files = set(self.place.glob("data/*/*")) - good_files
        pack = max(new_files, key=lambda one: one.stat().st_size)
        pack.chmod(0o600)
        pack.write_bytes(os.urandom(pack.stat().st_size))
        self.assertIn("has the wrong content", self.assert_restores(["A"]))
        pack.unlink()
        self.assertIn("of the repository is missing", self.assert_restores(["A"]))

    def test_the_lock_of_a_lost_machine_is_removed_only_once_it_is_stale(self) -> None:
        lock = self.repository.add_lock(age_s=60)
        gavel = self.house()
        self.assert_copy_fails(gavel, "locked", "when it is 30 minutes old")
        (self.place / "locks" / lock).unlink()
        self.repository.add_lock(age_s=31 * 60)
        self.copy(gavel, "A")
        self.assertEqual(self.repository.ids("locks"), set())

    def spoil_cache(self, gavel: Platform, kind: str, spoil: Callable[[bytes], bytes]) -> None:
        files = list(gavel.data_dir.glob(f"off-site/cache/*/{kind}/*/*"))
        self.assertTrue(files)
        for file in files:
            file.write_bytes(spoil(file.read_bytes()))

    def test_spoiled_files_of_the_cache_do_not_stop_the_copy(self) -> None:
        gavel = self.house()
        lots = ["first"]
        self.copy(gavel, "first")
        for restarts in (False, True):
            for kind, spoil in (("index", first_half), ("snapshots", first_half), ("data", zeros)):
                if restarts:
                    gavel.stop()
                self.spoil_cache(gavel, kind, spoil)
                gavel.start()
                lots.append(f"{kind} {restarts}")
                self.copy(gavel, lots[-1])
        self.assertNotIn("has failed", gavel.one.log())
        self.assert_restores(lots)

    def test_a_spoiled_cache_fails_neither_the_clean_up_nor_the_trial_restore(self) -> None:
        gavel = self.house()
        self.copy(gavel, "A")
        gavel.stop()
        record = gavel.data_dir / "off-site.json"
        record.write_text(json.dumps(json.loads(record.read_text()) | dict.fromkeys(
            ("cleaned_at", "tried_at"), int(time.time()) - 8 * DAY_S)))
        # Spoils the cache before each listing and each prune, but not a second time for a retry.
        gavel.one.environment["PATH"] = self.wrap_restic(
            'case $1 in prune) kind=index;; snapshots) kind=snapshots;; *) kind=none;; esac\n'
            '[ "$(tail -2 "$0.calls" | grep -c " $1 ")" = 2 ] && kind=none\n'
            'find "$RESTIC_CACHE_DIR" -path "*/$kind/*" -type f -exec truncate -s 100 {} +\n'
            'exec "$restic" "$@"')
        gavel.start()
        for chore in ("clean-up", "trial restore"):
            wait_for(lambda: f"the {chore} of the off-site copy has" in gavel.one.log(), 60,
                     f"the {chore} ends")
            self.assertNotIn("has failed", gavel.one.log())

    @unittest.skipUnless(SFTP_SERVER.exists(), "the package openssh-sftp-server is not installed")
    def test_the_first_copy_creates_a_repository_at_an_sftp_address(self) -> None:
        ssh = self.folder / "ssh"  # connects restic to a server on this machine
        ssh.write_text(f"#!/bin/sh\nexec {SFTP_SERVER}\n")
        ssh.chmod(0o755)
        shutil.rmtree(self.place)
        settings = {"BACKUP_REPOSITORY": f"sftp:localhost:{self.place}",
                    "PATH": f"{self.folder}:{os.environ['PATH']}"}
        self.assert_refused(self.restore(**settings), "there is no repository at this address")
        self.copy(self.house(**settings), "A")
        self.assert_restores(["A"])

    def test_a_clock_that_has_jumped_ahead_removes_no_snapshot_even_after_a_restart(self) -> None:
        gavel = self.platform()
        # The present is 40 days ahead of these, and of the last clean-up.
        earlier = {self.add_snapshot(gavel, lot, time.time() - days * DAY_S)
                   for lot, days in (("A", 41), ("B", 40))}
        gavel.one.environment |= self.repository.settings
        gavel.restart()
        self.copy(gavel, "C")
        gavel.stop()
        record = gavel.data_dir / "off-site.json"
        record.write_text(json.dumps(json.loads(record.read_text()) | {"cleaned_at": 1}))
        gavel.start()
        wait_for(lambda: CLEANED in gavel.one.log(), 120, "the clean-up succeeds")
        self.assertLessEqual(earlier, {snapshot[:8] for snapshot in self.repository.ids()})

    @extended
    def test_an_incomplete_snapshot_is_forgotten_and_a_lost_repository_is_reported(self) -> None:
        gavel = self.house(PATH=self.wrap_restic())
        self.copy(gavel, "A")
        before = self.repository.ids()
        self.wrap_restic('"$restic" "$@" || exit; [ "$1" != backup ] || exit 3')
        self.assert_copy_fails(gavel, "damaged", "cannot be read")
        self.assertEqual(self.repository.ids(), before)
        shutil.rmtree(self.place)
        self.assert_copy_fails(gavel, "no_repository", "is no repository")


class InBucket(FaultsTest):
    storage: S3Server

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.storage = cls.enterClassContext(S3Server())

    def setUp(self) -> None:
        self.storage.condition = "working"
        self.saved = self.folder / "saved"
        self.repository = ResticRepository(self.storage)

    def interrupt(self, method: str, kind: str, begin: Callable[[], object],
                  kill: Callable[[], object]) -> None:
        """Kills when restic makes this request, which the storage then never receives."""
        reached = threading.Event()

        def hold(asked: str, path: str) -> None:
            if asked == method and f"/{kind}/" in path:
                reached.set()
                released.wait()
                raise ConnectionAbortedError

        released = threading.Event()
        self.storage.on_request = hold
        try:
            begin()
            wait_for(reached.is_set, 120, f"restic sends {method} for {kind}")
            restic = Path("/proc", self.calls()[-1][0])
            kill()
            wait_for(lambda: not (restic / "cwd").exists(), 20, "restic has ended")
            with contextlib.suppress(ChildProcessError):
                os.waitpid(int(restic.name), 0)
        finally:
            self.storage.on_request = lambda _method, _path: None
            released.set()

    def add_bids(self) -> str:
        """A snapshot for each of the bids 10, 20 and 30. Returns the id of the last one."""
        gavel = self.platform()
        lot = gavel.create(starting_bid=1, duration_seconds=DAY_S)["id"]
        for amount in (10, 20, 30):
            self.assert_answer(gavel.bid(lot, f"guest {amount}", amount), 200)
            last = self.add_snapshot(gavel, f"after {amount}")
        return last

    def restored_price(self) -> float:
        return float(replayed(self.folder / "restored/auction.db")["auctions"][0]["current_bid"])

    def fail_downloads(self, kind: str, condition: Condition, runs: int) -> str:
        """In this many runs of restic that ask for such a file. Returns the PATH to use."""
        failed: set[str] = set()

        def answer(method: str, path: str) -> Condition | None:
            if method != "GET" or f"/{kind}/" not in path:
                return None
            restic = self.calls()[-1][0]
            if len(failed) < runs:
                failed.add(restic)
            return condition if restic in failed else None

        self.storage.on_request = answer
        self.addCleanup(setattr, self.storage, "on_request", lambda _method, _path: None)
        return self.wrap_restic()

    def test_a_restore_outlasts_a_busy_storage_and_loses_no_bid(self) -> None:
        self.add_bids()
        printed = self.assert_done(self.restore(PATH=self.fail_downloads("data", "busy", 1)))
        self.assertEqual(self.restored_price(), 30)
        self.assertIn("reduce your request rate.)\nTrying again in 2 seconds", printed)
        self.assertNotIn("damaged", printed)

    @extended
    def test_a_restore_repeats_any_broken_download_and_at_last_changes_nothing(self) -> None:
        last = self.add_bids()
        for kind in ("keys", "snapshots", "index", "data"):
            with self.subTest(kind):
                self.assert_done(self.restore(PATH=self.fail_downloads(kind, "cut", 2)))
                self.assertEqual(self.restored_price(), 30)
        listed = self.restore("--list", PATH=self.fail_downloads("snapshots", "busy", 1))
        self.assertIn(f"takes the snapshot {last}", self.assert_done(listed))
        self.assert_refused(self.restore(PATH=self.fail_downloads("data", "busy", 99)),
                            f"in 16 seconds.\n.*{last} .* could not be fetched")

    def test_a_kill_during_a_copy_leaves_the_last_one(self) -> None:
        gavel = self.house(PATH=self.wrap_restic())
        self.copy(gavel, "A")
        gavel.create("B")
        self.interrupt("PUT", "data", lambda: self.request_copy(gavel),
                       lambda: os.kill(int(self.calls()[-1][0]), signal.SIGKILL))
        self.assertIsNone(self.failure_of_copy(gavel))
        gavel.create("C")
        self.interrupt("PUT", "snapshots", lambda: self.request_copy(gavel), gavel.kill)
        self.assert_restores(["A", "B"])
        self.assertIsNone(self.failure_of_copy(gavel.start()))
        self.assert_restores(["A", "B", "C"])

    @extended
    def test_a_killed_clean_up_is_completed_by_the_next_one(self) -> None:
        gavel = self.house(PATH=self.wrap_restic())
        self.copy(gavel, "A")
        self.repository.run("forget", *self.repository.ids())  # the next one is the oldest
        self.saved.mkdir()
        (self.saved / "name").write_text("an erased name")
        blob = f"data {hashlib.sha256(b'an erased name').hexdigest()}"
        expired = self.add_snapshot(gavel, "B", time.time() - 34 * DAY_S)
        shutil.rmtree(self.saved)
        other = self.platform()
        foreign = {self.add_snapshot(other, lot) for lot in "XY"}
        before = self.repository.ids()
        self.copy(gavel, "C")
        [last] = self.repository.ids() - before
        self.assertIn(blob, self.repository.run("list", "blobs", "--no-lock"))
        gavel.stop()
        record = gavel.data_dir / "off-site.json"
        record.write_text(json.dumps(json.loads(record.read_text()) | {"cleaned_at": 1}))

        for kind in ("snapshots", "index", "data"):
            self.interrupt("DELETE", kind, gavel.start, gavel.kill)
            self.assert_restores(["A", "B", "C"], "--snapshot", last)
        gavel.start()
        wait_for(lambda: CLEANED in gavel.one.log(), 120, "the clean-up succeeds")
        kept = {snapshot[:8] for snapshot in self.repository.ids()}
        self.assertEqual(kept & {expired, *foreign}, foreign)
        self.assertNotIn(blob, self.repository.run("list", "blobs", "--no-lock"))
        self.assertNotIn("additional files", self.repository.run("check", "--no-lock"))
        self.assert_refused(self.restore(), "contains several houses")

    def test_a_copy_lists_only_the_folders_that_restic_needs(self) -> None:
        gavel = self.house(BACKUP_INTERVAL_SECONDS="5")
        wait_copied(gavel)
        self.storage.requests.clear()
        gavel.create("A")
        wait_copied(gavel)
        copies = sum(method == "PUT" and "/snapshots/" in path
                     for method, path in self.storage.requests)
        listings = sum("list-type" in path for _, path in self.storage.requests)
        self.assertLessEqual(listings, 5 * copies)

    def test_a_full_storage_and_wrong_keys_are_named_and_a_restore_only_reads(self) -> None:
        gavel = self.house()
        self.copy(gavel, "A")
        gavel.create("B")
        self.storage.condition = "full"
        self.assert_copy_fails(gavel, "storage_full", "the storage is full")
        gavel.stop()
        self.storage.requests.clear()
        self.assert_restores(["A"])
        self.assertLessEqual({method for method, _ in self.storage.requests}, {"GET", "HEAD"})

        wrong = {"BACKUP_SECRET_ACCESS_KEY": "mistyped"}
        self.assert_copy_fails(self.house(**wrong), "wrong_keys", "check both keys")
        self.assert_refused(self.restore(**wrong), "check both keys")
        self.assert_refused(self.restore(SSL_CERT_FILE="/dev/null"), "certificate is not trusted")

    @extended
    def test_a_slow_storage_is_awaited_and_one_that_is_gone_or_silent_is_given_up(self) -> None:
        gavel = self.house()
        self.copy(gavel, "A")
        self.storage.condition = "gone"
        self.assert_copy_fails(gavel, "unreachable", "cannot be reached")
        self.assert_refused(self.restore(), "cannot be reached")
        self.storage.condition = "silent"
        self.assert_copy_fails(gavel, "timeout", "does not answer")
        self.storage.condition = "working"
        self.assert_restores(["A"])

        # The four uploads of a copy together take longer than the silence that was given up.
        self.storage.on_request = lambda method, _path: time.sleep(9 if method == "PUT" else 0)
        try:
            self.copy(gavel, "B")
        finally:
            self.storage.on_request = lambda _method, _path: None
        self.assert_restores(["A", "B"])

    @extended
    def test_a_new_repository_shows_no_name_and_opens_with_the_typed_sheet(self) -> None:
        self.repository.settings |= self.storage.settings("new")
        gavel = self.house(PATH=self.wrap_restic("exit 1"))
        sign_in(gavel, operators_link(gavel), "Annabel Guest")
        gavel.stop()
        self.wrap_restic()
        self.interrupt("DELETE", "keys", gavel.start, gavel.kill)
        self.copy(gavel.start(), "Walnut cabinet")
        gavel.stop()
        objects = self.storage.objects()
        [key] = [json.loads(text) for name, text in objects.items() if name.startswith("new/keys/")]
        self.assertEqual((key["hostname"], key["username"]), ("gavel", "gavel"))
        for name in ("Annabel", "Walnut", "backup.json", gavel.folder.name, *SECRETS):
            self.assertNotIn(name, str(objects))

        new = self.unstarted_platform(environment={"SSL_CERT_FILE": str(self.storage.certificate)})
        lines = ("REPOSITORY", "PASSWORD", "ACCESS_KEY_ID", "SECRET_ACCESS_KEY", "REGION")
        shown = run_in_terminal(["restore", "--off-site"], new.environment, {
            line: self.repository.settings[f"BACKUP_{line}"] for line in lines})
        for secret in SECRETS:
            self.assertNotIn(secret, shown)
        self.confirm_and_copy(new.start(), "B")
        wait_for(lambda: PASSWORD not in (new.data_dir / "setup.json").read_text(), 30,
                 "the secrets have moved to the house")


if __name__ == "__main__":
    # The lock of a killed restic is stale only once its process is reaped, and the first process
    # of a container may never do that.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1)
    main()
