#!/usr/bin/env python3
"""A house with ten years of auctions: clients find all of them, though only the last ones are in memory."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

from harness.command import Ended, replayed, run_gavel
from harness.gavel_process import OPERATOR
from harness.http_client import HOST, is_ready
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

ENDED, LIVE, BIDS = 7_000, 20, 30  # the feed is so long that readers do not begin with its first event


def write_history(path: Path, ended: int = ENDED) -> None:
    subprocess.run([os.environ["WRITE_HISTORY_BIN"], path, str(ended), str(LIVE), str(BIDS)],
                   check=True)


class ArchiveTest(SystemTest):
    needs_log_file = True

    def pages(self, gavel, query: str) -> list[dict]:
        """The auctions on all pages of a list."""
        auctions, after = [], ""
        while True:
            page = gavel.call("GET", f"/api/auctions?limit=3000&{query}{after}").json
            auctions += page["auctions"]
            if "next" not in page:
                return auctions
            after = f"&after={page['next']}"

    def check_everything(self, gavel, ended: int = ENDED) -> None:
        all_auctions = self.pages(gavel, "bids=0")
        self.assertEqual([auction["lot"] for auction in all_auctions],
                         list(range(1, ended + LIVE + 1)))
        self.assertEqual(self.pages(gavel, "status=CLOSED&bids=0"), all_auctions[:ended])
        self.assertEqual(self.pages(gavel, "status=OPEN&bids=0"), all_auctions[ended:])
        self.assertEqual(len(gavel.auctions()), ended + LIVE)
        oldest = all_auctions[0]["id"]
        answer = gavel.call("GET", f"/api/auctions/{oldest}")
        auction = answer.json["auction"]
        self.assertEqual((auction["status"], len(auction["bids"])), ("CLOSED", BIDS))
        again = gavel.call("GET", f"/api/auctions/{oldest}",
                           headers={"If-None-Match": answer.headers["etag"]})
        self.assertEqual(again.status, 304)
        refused = gavel.bid(oldest, "ann", 1_000)
        self.assertEqual((refused.status, refused.json["error"]), (409, "Closed manually"))
        proof = gavel.call("GET", f"/api/auctions/{oldest}/proof")
        bids = [line for line in proof.body.splitlines() if b'"act":"bid"' in line]
        self.assertEqual(len(bids), BIDS)
        wait_for(lambda: gavel.call("GET", "/api/history?limit=1").status == 200, 30,
                 "the history has all events")
        history = gavel.call("GET", f"/api/history?auction_id={oldest}").json["events"]
        self.assertEqual(len([event for event in history if event["event_type"] == "bid"]), BIDS)


class Archive(ArchiveTest):
    def test_old_auctions_are_found_and_settled_also_after_a_restart(self):
        gavel = self.unstarted_platform()
        write_history(Path(gavel.data_dir) / "auction.db")
        gavel.start()
        self.check_everything(gavel)
        oldest = self.pages(gavel, "bids=0")[0]["id"]
        paid = gavel.call("POST", "/api/settlement", {"auctions": [oldest], "paid": True}, OPERATOR)
        self.assertEqual(paid.json, {"changed": 1})
        gavel.kill()
        gavel.start()
        self.check_everything(gavel)
        auction = gavel.call("GET", f"/api/auctions/{oldest}").json["auction"]
        self.assertIn("paid_at", auction["settlement"])

    def test_bids_and_streams_work_as_in_a_new_house(self):
        gavel = self.unstarted_platform()
        write_history(Path(gavel.data_dir) / "auction.db")
        gavel.start()
        with StreamReader(gavel.ports["gateway"]) as stream:
            open_lot = self.pages(gavel, "status=OPEN&bids=0")[0]["id"]
            self.assertEqual(gavel.bid(open_lot, "ann", 1_000).status, 200)
            lamp = gavel.create("Lamp", 50)
            shown = [event.json["id"] for event in stream.changes(4) if event.type == "auction"]
        self.assertEqual(shown, [open_lot, lamp["id"]])
        self.assertEqual(self.pages(gavel, "bids=0")[-1]["lot"], ENDED + LIVE + 1)


class Pruning(ArchiveTest):
    ENDED = 300  # about 10,000 entries

    def setUp(self) -> None:
        self.gavel = self.unstarted_platform(environment={"RAFT_SNAPSHOT_ENTRIES": "4000"})
        self.log, self.saved = self.gavel.log_url, str(self.gavel.folder / "saved")
        write_history(Path(self.log), self.ENDED)
        self.gavel.start()
        wait_for(lambda: self.gavel.call("GET", "/raft/status", service="auction_service")
                 .json["snapshot_index"] >= 4_000, 60, "there is a snapshot")
        self.auctions = replayed(self.log)["auctions"]
        self.assertEqual(len(self.auctions), self.ENDED + LIVE)
        begin = re.search(r"begins at entry (\d+)$", self.run_well("backup", self.saved, "--prune"))
        self.assertGreater(int(begin[1]), 2_000, "whole blocks of 2,000 entries are deleted")

    def run_here(self, *command: str, **environment: str) -> Ended:
        """With the settings of the server."""
        return run_gavel(*command, seconds=60,
                         environment={**self.gavel.environment, **environment})

    def run_well(self, *command: str, **environment: str) -> str:
        done = self.run_here(*command, **environment)
        self.assertEqual(done.status, 0, done)
        return done.stdout

    def test_all_auctions_stay_on_a_pruned_server(self):
        for number in range(2):
            self.check_everything(self.gavel, self.ENDED)
            self.assertEqual(replayed(self.log)["auctions"], self.auctions)
            public = str(self.gavel.folder / f"proofs{number}")
            self.assertEqual(self.run_well("export", self.log, public, "--public"),
                             f"{len(self.auctions)} auctions\n")
            self.gavel.kill()
            self.gavel.start()

    def test_a_backup_without_the_first_entries_deletes_none(self):
        ended = self.run_here("backup", str(self.gavel.folder / "other"), "--prune")
        self.assertEqual(ended.status, 1, ended)
        self.assertIn("does not contain the start of the log; use the backup folder that does",
                      ended.stderr)

    def test_an_export_without_the_first_entries_is_imported_with_all_auctions(self):
        part = self.gavel.folder / "part"
        self.run_well("export", self.log, str(part))
        imported = self.unstarted_platform()
        cut = run_gavel("import", "-", imported.log_url, seconds=60,
                        stdin="".join(part.read_text().splitlines(keepends=True)[:-2]))
        self.assertIn("the file ends too early", cut.stderr)
        self.assertEqual(list(imported.data_dir.iterdir()), [])
        self.run_well("import", "--no-wait", str(part), imported.log_url)
        self.check_everything(imported.start(), self.ENDED)
        self.assertEqual(replayed(imported.log_url)["auctions"], self.auctions)

    def test_a_machine_that_joins_a_pruned_one_has_all_auctions(self):
        first = f"http://{HOST}:{self.gavel.ports['auction_service']}"
        second = self.unstarted_platform(environment={"JOIN": first})
        second.one.start()

        wait_for(lambda: is_ready(second.ports["gateway"]), 20, "the second machine is ready")
        self.check_everything(second, self.ENDED)

    def test_the_backup_replaces_lost_events_which_need_the_whole_log(self):
        self.allow_fault("lacks old events and auctions", "the test removes their file")
        self.gavel.kill()
        for file in self.gavel.data_dir.glob("auction.db.events*"):
            file.unlink()
        self.gavel.one.start()
        wait_for(lambda: "run gavel backup, which adds the newest bids" in self.gavel.one.log(),
                 20, "the server says what to do")
        self.run_well("backup", self.saved)
        self.gavel.stop()
        data = str(self.gavel.folder / "restored")
        self.run_well("restore", "--no-wait", self.saved, DATA_DIR=data)
        restored = self.platform(data_dir=data)
        self.check_everything(restored, self.ENDED)
        self.assertEqual(replayed(restored.log_url)["auctions"], self.auctions)


if __name__ == "__main__":
    main()
