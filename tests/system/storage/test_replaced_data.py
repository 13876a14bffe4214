#!/usr/bin/env python3
"""Files of the data folder are deleted, moved or replaced under a running server."""

from __future__ import annotations

import shutil
import subprocess
import threading
from pathlib import Path

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, GavelProcess, Platform
from harness.health import problems_of, wait_verdict
from harness.machines import MachinesTest, ask_node, leader_of
from harness.program import extended, main
from harness.system_test import SystemTest
from harness.waiting import wait_for
from test_postgres import PostgresTest

DATABASES = ("auction.db", "auction.db.events", "people.db", "images.db", "history.db",
             "accounts.db", "notices.db")
REPLACED = "was deleted, moved or replaced"


def contents_of(folder: Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in folder.glob("*.db*")}


def copy_of(folder: Path, copy: Path) -> Path:
    """Leaves out the small files, which a running server creates and renames at any time."""
    copy.mkdir()
    for file in folder.glob("*.db*"):
        shutil.copy(file, copy)
    return copy


def delete(folder: Path) -> None:
    def is_deleted() -> bool:
        shutil.rmtree(folder, ignore_errors=True)
        return not folder.exists()

    wait_for(is_deleted, 10, f"{folder} is deleted")


def replace_by_copy(file: Path) -> None:
    Path(shutil.copy(file, file.with_name("copy"))).rename(file)


class ReplacedDataTest(SystemTest):
    needs_log_file = True

    def setUp(self) -> None:
        super().setUp()
        self.allow_fault(f"{REPLACED}|a write to the log has failed", "the test replaces files")

    def start_with_a_bid(self, **options) -> None:
        self.gavel = self.platform(**options)
        self.data = self.gavel.data_dir
        self.lot_id = self.gavel.create(starting_bid=1, duration_seconds=3_600)["id"]
        self.assert_answer(self.gavel.bid(self.lot_id, "ann", 5), 200)
        self.gavel.settled_history()

    def assert_refuses_at_once(self) -> None:
        def first_status() -> int | None:
            try:
                return self.gavel.bid(self.lot_id, "bob", 10).status
            except ConnectionError:  # while the port changes hands
                return None

        self.assertIn(wait_for(first_status, 10, "a bid gets a response"), (503, 504))
        for amount in range(11, 30):
            refused = self.gavel.bid(self.lot_id, "bob", amount)
            self.assertEqual((refused.status, refused.code), (503, "data_replaced"))

    def assert_says_why(self, name: str = ".db") -> None:
        wait_for(lambda: REPLACED in self.gavel.one.log(), 10, "the log says why")
        self.wait_rescued(self.gavel.one)
        self.assert_answer(self.gavel.call("GET", "/api/health"), 503, {"state": "down"})
        for service in ("gateway", "frontend", "auction_service"):
            self.assertEqual(self.gavel.call("GET", "/readyz", service=service).code,
                             "data_replaced")
        ended = run_gavel("status", environment=self.gavel.environment)
        self.assertEqual(ended.status, 2)
        self.assertRegex(ended.stdout, rf"^down\n  data_replaced: {self.data}/.*{name}")

    @staticmethod
    def wait_rescued(process: GavelProcess) -> None:
        wait_for(lambda: "are rescued in" in process.log(), 20, "the databases are rescued")

    def put_rescued_files_back(self) -> None:
        shutil.copytree(f"{self.data}.rescued-1", self.data, dirs_exist_ok=True)

    def assert_does_not_start(self, reason: str, name: str = "gavel") -> str:
        """Returns what the process has said."""
        process = self.gavel.processes[name]
        known = len(process.log())
        process.start()
        wait_for(lambda: not process.running or "listening on" in process.log()[known:], 20,
                 "the process ends or serves")
        said = process.log()[known:]
        self.assertRegex(said, reason)
        self.assertEqual(process.wait(10), 1)
        return said

    def amounts_after_start(self) -> list[float]:
        answer = self.gavel.start().call("GET", f"/api/auctions/{self.lot_id}")
        self.assert_answer(answer, 200)
        return [bid["amount"] for bid in answer.json["auction"]["bids"]]


class Folder(ReplacedDataTest):
    def test_a_copy_that_takes_its_name_gets_no_bid_and_is_not_changed(self):
        self.start_with_a_bid()
        copy = copy_of(self.data, self.gavel.folder / "copy")
        before = contents_of(copy)
        delete(self.data)
        copy.rename(self.data)
        self.assert_refuses_at_once()
        self.assert_says_why()
        self.gavel.stop()
        self.assertTrue(contents_of(self.data) == before, "the copy is unchanged")
        shutil.rmtree(f"{self.data}.rescued-1")  # it may have the bid that got 504
        self.assertEqual(self.amounts_after_start(), [5])

    def test_the_bids_of_a_deleted_folder_are_rescued(self):
        self.start_with_a_bid()
        delete(self.data)
        self.assert_refuses_at_once()
        self.assert_says_why()
        # By default the secret is a file in that folder.
        without_secret = run_gavel("status", environment={
            name: value for name, value in self.gavel.environment.items()
            if name != "CLUSTER_TOKEN"})
        self.assertRegex(without_secret.stdout, "^down\n  data_replaced\n")
        self.gavel.stop()
        self.assertFalse(self.data.exists())
        self.put_rescued_files_back()
        self.assertEqual(self.amounts_after_start()[0], 5)
        self.assertIn(".rescued-1 has rescued databases", self.gavel.one.log())

    def test_bids_that_are_accepted_while_it_is_copied_are_rescued(self):
        self.start_with_a_bid()
        accepted = [5]

        def bid_until_refused() -> None:
            for amount in range(6, 100_000):
                try:
                    if self.gavel.bid(self.lot_id, "bob", amount).status != 200:
                        return
                except ConnectionError:  # while the port changes hands
                    return
                accepted.append(amount)

        bidder = threading.Thread(target=bid_until_refused, daemon=True)
        bidder.start()
        copy = copy_of(self.data, self.gavel.folder / "copy")
        copied = len(accepted)
        wait_for(lambda: len(accepted) > copied + 5, 20, "the copy lacks some bids")
        delete(self.data)
        copy.rename(self.data)
        self.wait_rescued(self.gavel.one)
        bidder.join()
        self.gavel.stop()
        self.put_rescued_files_back()
        price = self.gavel.start().auctions()[0]["current_bid"]
        self.assertIn(price, (accepted[-1], accepted[-1] + 1))  # the last bid got 504

    def test_a_moved_folder_works_again_at_its_old_place(self):
        self.start_with_a_bid()
        moved = self.data.rename(self.gavel.folder / "moved")
        self.assert_says_why()
        self.assert_refuses_at_once()
        self.gavel.stop()
        moved.rename(self.data)
        self.assertEqual(self.amounts_after_start(), [5])

    def test_a_symbolic_link_gets_a_new_target(self):
        link = self.folder / "data"
        (self.folder / "old").mkdir()
        link.symlink_to("old")
        self.start_with_a_bid(data_dir=str(link))
        copy_of(self.folder / "old", self.folder / "new")
        (self.folder / "link").symlink_to("new")
        (self.folder / "link").rename(link)
        self.assert_refuses_at_once()
        self.assert_says_why()
        self.gavel.stop()
        self.put_rescued_files_back()
        self.assertEqual(self.amounts_after_start()[0], 5)

    def test_a_stop_right_after_the_deletion_rescues_the_bids(self):
        self.start_with_a_bid()
        delete(self.data)
        self.gavel.stop()
        self.put_rescued_files_back()
        self.assertEqual(self.amounts_after_start(), [5])


class SingleFiles(ReplacedDataTest):
    def test_the_log_takes_no_bid_and_loses_none_without_its_write_ahead_file(self):
        for change in (Path.unlink, replace_by_copy, lambda file: file.rename(f"{file}.old")):
            with self.subTest(change):
                self.start_with_a_bid()
                change(self.data / "auction.db-wal")
                self.assert_refuses_at_once()
                self.assert_says_why("auction.db-wal")
                self.gavel.kill()
                self.assertEqual(self.amounts_after_start()[0], 5)

    def test_each_database_and_write_ahead_file_is_watched(self):
        for name in (*DATABASES, *(f"{one}-wal" for one in DATABASES), "auction.db.lock"):
            with self.subTest(name):
                self.start_with_a_bid()
                (self.data / name).unlink()
                self.assert_says_why(f"{name}\n")
                self.assert_refuses_at_once()
                self.gavel.stop()
                self.put_rescued_files_back()
                self.assertEqual(self.amounts_after_start(), [5])
                self.gavel.stop()


class InPlace(ReplacedDataTest):
    def setUp(self) -> None:
        super().setUp()
        self.allow_fault("overwritten in place", "the test overwrites files")

    def overwrite_with(self, copy: Path) -> None:
        subprocess.run(["cp", "-r", f"{copy}/.", self.data], check=True)

    def wait_noticed(self) -> None:
        wait_for(lambda: "overwritten in place" in self.gavel.one.log(), 20, "it is noticed")

    def test_no_bid_is_accepted_and_the_next_start_misses_the_lost_one(self):
        self.start_with_a_bid()
        copy = copy_of(self.data, self.gavel.folder / "copy")
        self.assert_answer(self.gavel.bid(self.lot_id, "cy", 6), 200)
        self.overwrite_with(copy)
        self.assert_refuses_at_once()
        self.assert_answer(self.gavel.call("GET", "/api/health"), 503, {"state": "down"})
        self.wait_noticed()
        self.gavel.stop()
        self.assertNotIn("are rescued in", self.gavel.one.log())
        self.assert_does_not_start("has a note that the log had .*`gavel restore`.*NEW_HOUSE=1")
        self.gavel.one.environment["NEW_HOUSE"] = "1"
        self.assertEqual(self.amounts_after_start(), [5])

    def test_a_start_on_a_log_that_the_copy_has_damaged_says_how_many_entries_it_had(self):
        self.start_with_a_bid()
        copy = copy_of(self.data, self.gavel.folder / "copy")
        self.assert_answer(self.gavel.bid(self.lot_id, "cy", 6), 200)
        self.overwrite_with(copy)
        self.wait_noticed()
        self.gavel.stop()
        for name in ("auction.db", "auction.db-wal"):
            (self.data / name).write_bytes(b"the mix of two states" * 1_000)
        self.assert_does_not_start("is damaged.*has a note that the log had .* are lost")

    def test_the_copy_of_a_stopped_server_is_noticed_without_a_write(self):
        self.start_with_a_bid()
        self.gavel.stop()
        copy = copy_of(self.data, self.gavel.folder / "copy")
        self.assert_answer(self.gavel.start().bid(self.lot_id, "cy", 6), 200)
        self.overwrite_with(copy)
        self.wait_noticed()
        self.assert_refuses_at_once()

    def test_the_server_outlives_the_moment_in_which_its_shared_memory_is_empty(self):
        self.start_with_a_bid()
        shared = self.data / "auction.db-shm"
        older = shared.read_bytes()
        self.assert_answer(self.gavel.bid(self.lot_id, "cy", 6), 200)
        with open(shared, "wb") as file:
            with self.assertRaises(TimeoutError):
                self.gavel.call("POST", f"/api/auctions/{self.lot_id}/bid",
                                {"bidder": "bob", "amount": 7}, timeout_s=0.1)
            file.write(older)
        self.wait_noticed()
        self.gavel.stop()
        self.assertEqual(self.amounts_after_start(), [5, 6])

    def test_touch_and_chown_do_no_harm(self):
        self.start_with_a_bid()
        owner = str(self.data.stat().st_uid)
        for amount, command in enumerate((["touch"], ["chown", owner], ["chmod", "600"]), 6):
            subprocess.run([*command, *self.data.glob("*.db*")], check=True)
            self.assert_answer(self.gavel.bid(self.lot_id, "bob", amount), 200)
        wait_verdict(self.gavel, "ok")
        self.gavel.stop()
        self.assertNotIn(REPLACED, self.gavel.one.log())
        self.assertEqual(self.amounts_after_start(), [5, 6, 7, 8])


class SeparateServices(ReplacedDataTest):
    def test_the_verdict_names_the_service_and_only_the_log_stops_bids(self):
        self.start_with_a_bid(separate=True)
        replace_by_copy(self.data / "history.db")
        wait_verdict(self.gavel, "degraded", "data_replaced: history service")
        self.assert_answer(self.gavel.bid(self.lot_id, "bob", 6), 200)
        replace_by_copy(self.data / "auction.db")
        self.assertIn(self.gavel.bid(self.lot_id, "bob", 7).status, (503, 504))
        wait_verdict(self.gavel, "down", "data_replaced: history service",
                     "data_replaced: auction service")


@extended
class Cluster(ReplacedDataTest, MachinesTest):
    def test_the_others_go_on_without_the_leader_whose_folder_is_deleted(self):
        machines: list[Platform] = self.machines(3)
        lot = self.lot(machines[0], "Lamp")
        leader = leader_of(machines)
        node = ask_node(leader, "GET", "/raft/status").json["node_id"]
        other = next(one for one in machines if one is not leader)
        delete(leader.data_dir)
        self.wait_rescued(leader.one)
        wait_for(lambda: other.call("POST", f"/api/auctions/{lot}/close", {},
                                    OPERATOR).status == 200, 30, "the others take a write")
        wait_verdict(other, "degraded", f"node_data_replaced: {node}")
        self.assertEqual(problems_of(leader)[0], "down")
        leader.stop()
        shutil.copytree(f"{leader.data_dir}.rescued-1", leader.data_dir)
        wait_verdict(leader.start(), "ok")


@extended
class WithPostgres(ReplacedDataTest, PostgresTest):
    def test_the_standby_takes_over_from_the_owner_whose_folder_is_deleted(self):
        self.start_with_a_bid()
        standby = self.platform(environment={"AUCTION_LOG": self.gavel.log_url})
        delete(self.data)
        self.assert_says_why()
        wait_for(lambda: standby.bid(self.lot_id, "bob", 6, {"Idempotency-Key": "b"}).status == 200,
                 30, "the standby takes a bid")


if __name__ == "__main__":
    main()
