#!/usr/bin/env python3
"""With a full disk writes are refused and reads work; with free space everything works again.

The data folder is a small tmpfs in a mount namespace of this process. Where the machine allows
none, as in a plain container, the test is skipped.
"""

from __future__ import annotations

import time
import unittest

from harness.command import replayed, run_gavel
from harness.figures import note_figure
from harness.gavel_process import OPERATOR
from harness.health import problems_of
from harness.ledger import Ledger, events_by_auction, expected_events
from harness.machines import MachinesTest
from harness.program import main
from harness.small_disk import fill, small_disk, why_no_mounts
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver
from test_postgres import PostgresTest

SIZE_BYTES = 4 * 1024 * 1024
LEAN = {"Prefer": "return=minimal"}
NO_MOUNTS = why_no_mounts()


@unittest.skipIf(NO_MOUNTS, NO_MOUNTS)
class FullDisk(SystemTest):
    def bid_until_full(self, gavel, ledger: Ledger, auction: str, name: str, amount: int) -> int:
        """Bids until the answer is 503, and returns the next amount."""
        with gavel.client() as client:
            for i in range(20_000):
                bidder = f"{name}.{i}." + "x" * 200
                began_s = time.monotonic()
                answer = client.post(f"/api/auctions/{auction}/bid",
                                     {"bidder": bidder, "amount": amount + i}, LEAN)
                if answer.status != 200:
                    self.assert_answer(answer, 503)
                    self.assertGreaterEqual(int(answer.headers["retry-after"]), 1)
                    self.assertTrue(answer.error)
                    note_figure("503 with a full disk", time.monotonic() - began_s, "s", 2)
                    ledger.note_refused(bidder)
                    return amount + i + 1
                ledger.note_accepted(auction, bidder, amount + i)
        raise AssertionError("the disk never filled")

    def accepted(self, answer, status: int) -> bool:
        """Whether the write was accepted. Otherwise the disk must be the reason."""
        if answer.status == status:
            return True
        self.assert_answer(answer, 503)
        self.assertGreaterEqual(int(answer.headers["retry-after"]), 1)
        return False

    def test_the_verdict_is_down_until_there_is_room_again(self):
        disk = small_disk(self, SIZE_BYTES)
        gavel = self.platform(data_dir=str(disk))
        filler = fill(disk, 0)

        def is_down() -> bool:
            lot = {"name": "Lamp", "starting_bid": 1, "description": "x" * 1_000}
            while self.accepted(gavel.call("POST", "/api/auctions", lot), 201):
                pass
            return problems_of(gavel) == ("down", {"disk_full"})

        wait_for(is_down, 10, "the verdict reports the full disk")
        filler.unlink()
        wait_for(lambda: problems_of(gavel) == ("ok", set()), 10, "the verdict is ok")
        gavel.create()

    def test_with_a_full_disk_writes_get_503_and_reads_work(self):
        disk = small_disk(self, SIZE_BYTES)
        gavel = self.platform(data_dir=str(disk))
        ledger = Ledger()
        auction = gavel.create(starting_bid=1)["id"]
        amount, late = 10, 0
        stream = StreamReader(gavel.ports["gateway"])
        self.addCleanup(stream.close)
        stream.snapshot()
        for number, room_bytes in enumerate((200_000, 0, 50_000)):
            with self.subTest(f"filled but for {room_bytes} bytes"):
                filler = fill(disk, room_bytes)
                amount = self.bid_until_full(gavel, ledger, auction, f"full{number}", amount)
                listed = gavel.call("GET", "/api/auctions")
                self.assert_answer(listed, 200)
                for attempt in range(20):
                    # A merge of another database may free space. Then a write is accepted.
                    created = gavel.call("POST", "/api/auctions",
                                         {"name": "late", "starting_bid": 1})
                    late += self.accepted(created, 201)
                    bidder = f"no{number}.{attempt}"
                    bids = {"bids": [{"bidder": bidder, "amount": amount}]}
                    if self.accepted(gavel.call("POST", f"/api/auctions/{auction}/bids/bulk", bids),
                                  200):
                        ledger.note_accepted(auction, bidder, amount)
                        amount += 1
                    else:
                        ledger.note_refused(bidder)
                self.assert_answer(gavel.call("GET", "/api/auctions"), 200)
                self.assert_answer(gavel.call("GET", f"/api/auctions/{auction}"), 200)
                self.assert_answer(gavel.call("GET", "/livez"), 200)
                # The history may be behind the log. Then it refuses without delay.
                self.assertIn(gavel.call("GET", "/api/history", timeout_s=5).status, (200, 503))
                with StreamReader(gavel.ports["gateway"]) as another:
                    self.assertEqual(len(another.snapshot().json["auctions"]), 1 + late)
                self.assertTrue(gavel.one.running)
                filler.unlink()
                bidder = f"room{number}"
                wait_for(lambda: gavel.bid(auction, bidder, amount, {"Idempotency-Key": bidder})
                         .status == 200, 5, "a bid is accepted again")
                ledger.note_accepted(auction, bidder, amount)
                amount += 1
                wait_for(lambda: gavel.call("GET", "/api/history").status == 200, 5,
                         "the history works again")
        before = gavel.auctions()
        ledger.check(self, before)
        self.assertEqual(events_by_auction(gavel.settled_history()), expected_events(before))
        self.assertEqual(len(before), 1 + late, "no refused auction was created")
        stream.changes(2 * (len(before[0]["bids"]) + late))
        payloads = [event.json["payload"] for event in stream.of_type("history")
                    if event.json["auction_id"] == auction]
        self.assertEqual(payloads, [payload for _, payload in expected_events(before)[auction]][1:])
        for restart in (gavel.restart, lambda: (gavel.kill(), gavel.start())):
            restart()
            self.assertEqual(gavel.auctions(), before)
            self.assertEqual(replayed(disk / "auction.db")["auctions"], before)
            self.assertEqual(events_by_auction(gavel.settled_history()), expected_events(before))

    def test_a_crash_on_a_full_disk_loses_no_acknowledged_bid(self):
        disk = small_disk(self, SIZE_BYTES)
        gavel = self.platform(data_dir=str(disk))
        ledger = Ledger()
        auction = gavel.create(starting_bid=1)["id"]
        filler = fill(disk, 100_000)
        self.bid_until_full(gavel, ledger, auction, "full", 10)
        before = gavel.auctions()
        gavel.kill()
        with self.subTest("after a start reads work, and writes are refused until there is space"):
            gavel.start()
            self.assertEqual(gavel.auctions(), before)
            # Merges of databases at the start may free space.
            self.bid_until_full(gavel, ledger, auction, "early", 500_000)
            filler.unlink()
            wait_for(lambda: gavel.bid(auction, "late", 1_000_000, {"Idempotency-Key": "late"})
                     .status == 200, 5, "a bid is accepted again")
            ledger.note_accepted(auction, "late", 1_000_000)
        before = gavel.auctions()
        gavel.restart()
        self.assertEqual(gavel.auctions(), before)
        ledger.check(self, before)
        self.assertEqual(events_by_auction(gavel.settled_history()), expected_events(before))

    def test_a_backup_to_another_disk_has_every_acknowledged_bid(self):
        self.allow_fault("PUT /backup/done -> 500", "the time of the backup cannot be noted")
        disk = small_disk(self, SIZE_BYTES)
        gavel = self.platform(data_dir=str(disk))
        auction = gavel.create(starting_bid=1)["id"]
        for number in range(2):
            fill(disk, 0)
            self.bid_until_full(gavel, Ledger(), auction, "full", 10 + 100_000 * number)
            restored = self.unstarted_platform()
            for command, machine in (("backup", gavel), ("restore", restored)):
                ended = run_gavel(command, str(self.folder), environment=machine.environment)
                self.assertEqual(ended.status, 0, ended)
            self.assertEqual(restored.start().auctions(), gavel.auctions())
            gavel.kill()
            gavel.start()

    def test_a_start_on_a_full_disk_serves_or_prints_the_reason(self):
        disk = small_disk(self, SIZE_BYTES)
        gavel = self.platform(data_dir=str(disk))
        gavel.create()
        before = gavel.auctions()
        gavel.stop()
        filler = fill(disk, 0)
        gavel.one.start()
        try:
            gavel.wait_ready()
            self.assertEqual(gavel.auctions(), before)
            gavel.stop()
        except AssertionError:
            self.assertNotEqual(gavel.one.wait(5), 0)
            last = gavel.one.log().splitlines()[-1]
            self.assertRegex(last, r"^gavel: .*(full|space|disk)")
            self.assertIn(str(disk), last)
        filler.unlink()
        gavel.start()
        self.assertEqual(gavel.auctions(), before)


@unittest.skipIf(NO_MOUNTS, NO_MOUNTS)
class Messages(MachinesTest):
    def test_a_message_whose_result_cannot_be_stored_is_not_sent_again(self):
        def shown(path):
            return gavel.call("GET", path, headers=OPERATOR).json

        disk = small_disk(self, 4 * SIZE_BYTES)
        receiver = Receiver()
        self.addCleanup(receiver.close)
        receiver.hold.clear()
        gavel = self.machine({"DATA_DIR": str(disk)})
        hook = {"url": receiver.url, "kinds": ["won"]}
        self.assert_answer(gavel.call("POST", "/api/webhooks", hook, OPERATOR), 201)
        self.act(gavel, self.lot(gavel, "Vase", self.guest(gavel, "ann@example.org")), "close")
        wait_for(lambda: receiver.messages, 10, "the webhook is being called")
        filler = fill(disk, 0)
        receiver.hold.set()
        wait_for(lambda: "trying again to write the notices" in gavel.one.log(), 10,
                 "the result cannot be stored")
        self.server.mail_to("ann@example.org", 2)  # three seconds after the win
        filler.unlink()
        wait_for(lambda: shown("/api/outbox").get("waiting") == 0 and
                 [one["pending"] for one in shown("/api/webhooks").get("webhooks", [])] == [0],
                 20, "the results are stored")
        self.assertEqual((len(receiver.messages), len(self.server.mails())), (1, 2))


@unittest.skipIf(NO_MOUNTS, NO_MOUNTS)
class WithPostgres(PostgresTest, Messages):
    """The machine's disk is full, and that of the database is not."""

    def test_a_backup_to_another_disk_has_every_acknowledged_bid(self):
        self.allow_fault("PUT /backup/done -> 500", "the time of the backup cannot be noted")
        disk = small_disk(self, SIZE_BYTES)
        gavel = self.platform(environment={"DATA_DIR": str(disk)})
        auction = gavel.create(starting_bid=1)["id"]
        fill(disk, 0)
        for amount in (10, 20):
            self.assert_answer(gavel.bid(auction, "ann", amount), 200)
            restored = self.unstarted_platform()
            for command, machine in (("backup", gavel), ("restore", restored)):
                ended = run_gavel(command, str(self.folder), environment=machine.environment)
                self.assertEqual(ended.status, 0, ended)
            self.assertEqual(restored.start().auctions(), gavel.auctions())


if __name__ == "__main__":
    main()
