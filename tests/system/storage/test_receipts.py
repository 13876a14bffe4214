#!/usr/bin/env python3
"""A repeated write has its first receipt, also after a start from a snapshot."""

from __future__ import annotations

from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for


class RepeatedWrites(SystemTest):
    needs_log_file = True  # for /raft/status

    def setUp(self) -> None:
        self.gavel = self.platform(environment={"RAFT_SNAPSHOT_ENTRIES": "100"})
        self.writes: list[tuple[str, dict, str]] = []

    def send(self, number: int, path: str, body: dict):
        answer = self.gavel.call("POST", f"/api/auctions/{path}", body,
                                 {"Idempotency-Key": f"key-{number}", "Prefer": "return=minimal"})
        self.assert_answer(answer, 200)
        return answer

    def write(self, path: str, **body) -> None:
        receipt = self.send(len(self.writes), path, body).headers["gavel-receipt"]
        self.writes.append((path, body, receipt))

    def status(self) -> dict:
        return self.gavel.call("GET", "/raft/status", service="auction_service").json

    def assert_same_receipts_after_a_snapshot(self) -> None:
        last = self.status()["applied_index"]

        def has_snapshot() -> bool:
            for _ in range(20):
                self.gavel.create()
            return self.status()["snapshot_index"] >= last

        wait_for(has_snapshot, 60, "a snapshot has all writes")
        self.gavel.restart()
        for number, (path, body, receipt) in reversed(list(enumerate(self.writes))):
            with self.subTest(path=path, body=body):
                self.assertEqual(self.send(number, path, body).headers.get("gavel-receipt"),
                                 receipt)

    def test_bids_of_each_kind(self):
        plain = self.gavel.create()["id"]
        ruled = self.gavel.create(proxy=True, increments=5, reserve=80,
                                  duration_seconds=86_400)["id"]
        sealed = self.gavel.create(format="vickrey", duration_seconds=86_400)["id"]
        self.write(f"{plain}/bid", bidder="ann", amount=60)
        self.write(f"{ruled}/bid", bidder="ann", max_amount=500)
        self.write(f"{ruled}/bid", bidder="bob", amount=90)
        self.write(f"{sealed}/bid", bidder="ann", amount=70)
        self.write(f"{sealed}/bid", bidder="bob", amount=75)
        for lot in (plain, ruled):
            self.write(f"{lot}/bids/bulk", bids=[{"bidder": "cy", "amount": amount}
                                                 for amount in (200, 1, 300)])
            self.write(f"{lot}/bid", bidder="bob", amount=900)
        self.write(f"{plain}/close")
        self.write(f"{sealed}/close")
        self.assert_same_receipts_after_a_snapshot()

    def test_bids_anywhere_in_a_long_journal(self):
        lot = self.gavel.create()["id"]
        client = self.gavel.client()
        self.addCleanup(client.close)
        for act in range(2, 2_100):  # the first act is the create
            if act in (2, 999, 1_000, 1_001, 2_000, 2_001, 2_098, 2_099):
                self.write(f"{lot}/bid", bidder="ann", amount=100 + act)
                continue
            self.assert_answer(client.request("POST", f"/api/auctions/{lot}/bid",
                                              {"bidder": "bob", "amount": 100 + act},
                                              {"Prefer": "return=minimal"}), 200)
        self.assert_same_receipts_after_a_snapshot()


if __name__ == "__main__":
    main()
