#!/usr/bin/env python3
"""After a loss, the steps of the manual keep everything that a disk still has."""

from __future__ import annotations

import shlex

from harness.accounts import ACCOUNTS, people
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, ROOT
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import files_with, wait_voters
from harness.program import main
from harness.waiting import wait_for
from test_damage import flip, query
from test_documents import BLOCK
from test_restore import RestoreTest


class RecoveryTest(RestoreTest, InvoicesTest):
    def paid_invoice(self) -> str:
        """Its path."""
        sale, [buyer] = self.sale(), people(self.gavel, 1)
        self.sold(sale, buyer, 100)
        path = invoice_path(sale, buyer)
        self.issue(path)
        self.pay(path, 124)
        return path

    def follow_the_manual(self, stopped):
        """Returns the restored server."""
        page = (ROOT / "docs/operators/restore.md").read_text()
        section = page.partition("### One machine survives")[2]
        *commands, start = BLOCK.search(section)["text"].splitlines()
        kept = {name: value for name, value in stopped.environment.items() if name != "JOIN"}
        for command in commands:
            settings, _, arguments = command.partition("gavel ")
            ended = run_gavel(*shlex.split(arguments), cwd=self.folder, seconds=60,
                              environment=kept | dict(one.split("=") for one in settings.split()))
            self.assertEqual(ended.status, 0, ended)
        self.assertEqual(start, "DATA_DIR=restored gavel")
        restored = self.platform(data_dir=str(self.folder / "restored"))
        self.assertIs(restored.call("GET", "/api/restore", None, OPERATOR).json["waiting"], True)
        self.assert_answer(restored.call("POST", "/api/restore/confirm", {}, OPERATOR), 200)
        return restored


class InvoiceNumbers(RecoveryTest):
    needs_log_file = False

    def test_a_restore_without_the_wait_names_its_last_invoice_number_and_warns(self):
        self.gavel = self.platform(environment=ACCOUNTS)
        for last in ("has no invoice number", "last invoice number of this state is 1"):
            self.back_up(self.gavel)
            self.paid_invoice()
            said = self.command("restore", "--no-wait", self.saved, on=self.unstarted_platform())
            self.assertRegex(said, rf"\nwarning: .*{last}\. Later .*Numbers after a restore")

    def test_an_import_without_the_wait_warns_of_later_numbers(self):
        self.command("export", self.platform().log_url, self.folder / "export")
        ended = run_gavel("import", "--no-wait", str(self.folder / "export"),
                          self.unstarted_platform().log_url)
        self.assertRegex(ended.stderr, "^warning: .*Later numbers .*Numbers after a restore")


class StoppedMachine(RecoveryTest):
    def test_one_survivor_of_three_goes_on_with_all_that_its_disk_has(self):
        first = self.gavel = self.platform()
        self.back_up(first)
        ann = self.person(first, "Ann")
        second, survivor = self.joined(first), self.joined(first)
        wait_voters([first, second, survivor])
        second.kill()  # from now on each write needs the survivor's disk
        picture, path = self.lot_with_picture(first), self.paid_invoice()
        invoice, lots, history = self.invoice(path), first.auctions(), first.settled_history()
        self.assert_name(survivor, ann, "Ann")
        first.kill()
        survivor.kill()

        restored = self.gavel = self.follow_the_manual(survivor)
        self.assertEqual(self.invoice(path), invoice)
        self.assertEqual(restored.auctions(), lots)
        self.assertEqual(restored.settled_history(), history)
        self.assert_name(restored, ann, "Ann")
        self.assert_picture(restored, picture)
        wait_voters([restored, self.joined(restored), self.joined(restored)])
        self.paid_invoice()
        self.back_up(restored)
        self.verify()

    def test_a_new_machine_goes_on_if_the_first_dies_during_its_promotion(self):
        first = self.gavel = self.platform()
        lot = first.create()["id"]
        self.assert_answer(first.bid(lot, "ann", 60), 200)
        survivor, third = self.joined(first), self.joined(first)
        wait_voters([first, survivor, third])
        lots = first.auctions()
        wait_for(lambda: survivor.log_index() == first.log_index(), 20, "it has the whole log")
        for machine in (survivor, third, first):
            machine.kill()
        # The survivor's log ends with the joint membership, as if the first machine had died then.
        log = survivor.data_dir / "auction.db"
        (_, final), (index, joint) = query(
            log, "SELECT idx, payload FROM entries WHERE kind = 2 ORDER BY idx DESC LIMIT 2")
        self.assertEqual(joint, final + bytes([0, 1, 1]))
        query(log, "DELETE FROM entries WHERE idx > ?", index)

        restored = self.follow_the_manual(survivor)
        self.assertEqual(restored.auctions(), lots)
        self.assert_answer(restored.bid(lot, "bob", 70), 200)

    def test_an_offline_backup_changes_no_data_and_a_running_server_continues_it(self):
        def databases():
            return {file.name: file.read_bytes() for file in gavel.data_dir.iterdir()
                    if file.is_file() and file.stat().st_size > 0 and
                    not file.name.endswith("-shm")}

        gavel = self.platform()
        erased = self.person(gavel, "Zebulon")
        self.assert_answer(gavel.call("DELETE", f"/api/accounts/{erased.number}", None, OPERATOR),
                           204)
        posted = {"auction_id": "7", "event_type": "seen", "payload": "x"}
        self.assert_answer(gavel.call("POST", "/events", posted, service="history_service"), 201)
        for number, end in enumerate((gavel.kill, gavel.stop)):
            self.lot_with_picture(gavel, number)
            end()
            before = databases()
            self.command("backup", self.saved, "--offline", on=gavel)
            self.assertIn("saved 0 new", self.command("backup", self.saved, "--offline", on=gavel))
            self.assertTrue(databases() == before, "the files are the same")
            self.assertEqual(files_with("Zebulon", self.saved), [])
            self.assertCountEqual(self.restored().settled_history(),
                                  gavel.start().settled_history())
            self.back_up(gavel)

    def test_an_offline_backup_needs_the_whole_log_file_of_a_stopped_server(self):
        def refusal(**settings):
            return self.command("backup", self.saved, "--offline", on=gavel, status=1, **settings)

        gavel = self.platform()
        gavel.create()
        self.assertIn("another process is using this data; stop it", refusal())
        self.assertIn("auction.db does not exist", refusal(DATA_DIR=str(self.folder)))
        self.assertIn("only if the log is a file", refusal(AUCTION_LOG="memory:"))
        gavel.kill()
        (gavel.data_dir / "auction.db-wal").unlink()
        self.assertIn("auction.db-wal is not there", refusal())


class SnapshotTest(RecoveryTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment={"RAFT_SNAPSHOT_ENTRIES": "100"})
        self.lot = self.gavel.create()["id"]

    def bid(self, amounts: range) -> None:
        with self.gavel.client() as client:
            for amount in amounts:
                self.assert_answer(client.post(f"/api/auctions/{self.lot}/bid",
                                               {"bidder": "bob", "amount": amount},
                                               {"Prefer": "return=minimal"}), 200)

    def stop_and_damage_the_snapshot(self) -> None:
        self.gavel.stop()
        log = self.gavel.log_url
        if self.postgres:
            self.postgres.query("UPDATE gavel.snapshots SET state = set_bit(state, 999, "
                                "1 - get_bit(state, 999)) WHERE piece = 0", log)
            return
        for table in ("snapshot_bytes", "snapshot_rows"):
            for row in range(len(query(log, f"SELECT 1 FROM {table}"))):
                flip(log, table, "data", row)


class DamagedSnapshot(SnapshotTest):
    needs_log_file = False

    def test_a_machine_with_the_whole_log_builds_its_state_again(self):
        def has_new_snapshot():
            return " stored, " in gavel.one.log().rpartition(rebuilt)[2]

        gavel, rebuilt = self.gavel, "the state is built again from the log"
        ann, picture = self.person(gavel, "Ann"), self.lot_with_picture(gavel)
        for count in (1, 2):
            self.bid(range(100 * count, 100 * count + 100))
            wait_for(has_new_snapshot, 20, "a snapshot is stored")
            before = gavel.auctions(), gavel.settled_history()
            self.stop_and_damage_the_snapshot()
            gavel.start()
            wait_for(lambda count=count: gavel.one.log().count(rebuilt) == count, 10, rebuilt)
            self.assertEqual((gavel.auctions(), gavel.settled_history()), before)
            self.assert_name(gavel, ann, "Ann")
            self.assert_picture(gavel, picture)


class PrunedLog(SnapshotTest):
    def test_the_backup_and_the_newest_entries_replace_a_damaged_snapshot(self):
        self.bid(range(100, 2_400))  # whole blocks of 2,000 entries are deleted
        wait_for(lambda: not self.command("backup", self.saved, "--prune", on=self.gavel)
                 .endswith("begins at entry 1\n"), 60, "the first entries are deleted")
        self.bid(range(2_400, 2_410))
        before, history = self.gavel.auctions(), self.gavel.settled_history()
        self.gavel.stop()
        with self.subTest("a new folder begins with the snapshot while that is intact"):
            self.command("backup", self.folder / "new", "--offline", on=self.gavel)
            restored = self.unstarted_platform()
            self.command("restore", self.folder / "new", on=restored)
            self.assertEqual(restored.start().settled_history(), history)
        self.stop_and_damage_the_snapshot()
        self.assertIn("gavel backup --offline", self.command(on=self.gavel, status=1))
        self.assertEqual(self.follow_the_manual(self.gavel).auctions(), before)


if __name__ == "__main__":
    main()
