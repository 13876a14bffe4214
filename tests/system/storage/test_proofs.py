#!/usr/bin/env python3
"""Receipts, proofs and exports on the command line."""

from __future__ import annotations

import hashlib
import json
import re
import stat
from pathlib import Path

from harness.command import run_gavel
from harness.program import main
from harness.system_test import SystemTest

RULES = {"proxy": True, "increments": 5, "reserve": 80, "duration_seconds": 86_400}


def set_back(export: str, days: tuple[int, ...], auction: int) -> str:
    """Changes an export so that command N is `days[N]` days older. The first command creates the
    auction, whose id is that time in milliseconds."""
    header, *entries = export.splitlines()
    day_us = 24 * 3_600 * 1_000_000
    stamp = slice(2, 10)  # after the versions of layout and rules
    link = hashlib.sha256(bytes(8) + json.loads(header)["log_id"].encode()).digest()
    lines = [header]
    left = list(days)
    for index, text in enumerate(entries, start=1):
        entry = json.loads(text)
        record = bytearray.fromhex(entry["record"])
        if record:  # an empty record is an entry of Raft
            time_us = int.from_bytes(record[stamp], "little") - left.pop(0) * day_us
            record[stamp] = time_us.to_bytes(8, "little")
        older = auction - days[0] * day_us // 1_000
        record = record.replace(auction.to_bytes(8, "little"), older.to_bytes(8, "little"))
        link = hashlib.sha256(link + index.to_bytes(8, "little") + record).digest()
        entry |= {"record": record.hex(), "hash": link.hex()}
        lines.append(json.dumps(entry))
    return "\n".join(lines) + "\n"


class Proofs(SystemTest):
    def write(self, name: str, text: str) -> Path:
        path = self.folder / name
        path.write_bytes(text.encode())
        return path

    def verify(self, text: str, *options: str) -> tuple[int, str]:
        ended = run_gavel("verify", str(self.write("proof.jsonl", text)), *options)
        self.assertEqual(ended.stderr, "")
        return ended.status, ended.stdout

    def bid(self, gavel, auction: dict, **fields):
        answer = gavel.call("POST", f"/api/auctions/{auction['id']}/bid", fields)
        self.assertEqual(answer.status, 200, str(answer))
        return answer

    def proof(self, gavel, auction: dict) -> str:
        answer = gavel.call("GET", f"/api/auctions/{auction['id']}/proof")
        self.assertEqual(answer.status, 200, str(answer))
        self.assertEqual(answer.headers["content-type"], "application/jsonl")
        return answer.text

    def test_the_proof_of_an_unsold_lot_keeps_the_reserve_closed_and_verifies(self):
        gavel = self.platform()
        for rules, bid in (({"proxy": True, "increments": 5}, {"max_amount": 700}),
                           ({"buy_now_price": 5000, "currency": "EUR"}, {"amount": 700}),
                           ({"format": "vickrey"}, {"amount": 700}), ({}, None)):
            with self.subTest(rules):
                auction = gavel.create("Lamp", reserve=4321.5, **rules)
                if bid:
                    self.bid(gavel, auction, bidder="ann", **bid)
                self.assert_answer(gavel.call("POST", f"/api/auctions/{auction['id']}/close"), 200)
                proof = self.proof(gavel, auction)
                self.assertNotIn("4321.5", proof)
                status, report = self.verify(proof)
                self.assertEqual(status, 0, report)
                self.assertIn("the reserve stays secret", report)
                self.assertIn("the lot was unsold", report)

    def test_verify_accepts_a_proof_and_names_the_place_of_each_forgery(self):
        gavel = self.platform()
        auction = gavel.create("Lamp", **RULES)
        self.bid(gavel, auction, bidder="ann", max_amount=777.25)
        receipt = self.bid(gavel, auction, bidder="bob", amount=90).headers["gavel-receipt"]
        self.bid(gavel, auction, bidder="cy", amount=100)
        self.assertNotIn("777.25", self.proof(gavel, auction))
        gavel.kill()
        gavel.start()
        heads = gavel.call("GET", "/api/log/head").text
        gavel.call("POST", f"/api/auctions/{auction['id']}/close")
        text = self.proof(gavel, auction)
        self.assertNotIn("777.25", text)
        self.assertIn('"value":80', text)

        heads_file = str(self.write("heads.jsonl", heads))
        status, said = self.verify(text, "--head", heads_file)
        self.assertEqual(status, 0, said)
        self.assertIn(hashlib.sha256(heads.encode()).hexdigest(), said)
        self.assertIn(f"OK auction {auction['id']}", said)

        # Any tool can compare a receipt with its line of the proof.
        lines = text.splitlines()
        index, time_us, line_hash = re.fullmatch(
            r'index=(\d+), time_us=(\d+), hash="([0-9a-f]{64})"', receipt).groups()
        mine = next(line for line in lines if f'"index":{index},' in line)
        self.assertEqual(hashlib.sha256(mine.encode()).hexdigest(), line_hash)
        self.assertEqual(json.loads(mine)["time_us"], int(time_us))

        indexes = [json.loads(line).get("index") for line in lines]
        altered = text.replace('"amount":90.0', '"amount":91.0')
        dropped = "\n".join(lines[:3] + lines[4:]) + "\n"
        swapped = "\n".join(lines[:3] + [lines[4], lines[3]] + lines[5:]) + "\n"
        for forgery, place in (
                (altered, f"BAD entry 3 index {indexes[3]}: act 3 was altered"),
                (dropped, f"BAD entry 3: act 3 was dropped, after index {indexes[2]}"),
                (swapped, f"BAD entry 3 index {indexes[4]}: act 3 was moved")):
            status, said = self.verify(forgery)
            self.assertEqual(status, 1, said)
            self.assertIn(place, said)
        missing = run_gavel("verify", str(self.folder / "nothing"))
        self.assertEqual((missing.status, missing.stdout), (1, ""))

    def test_export_and_import_create_the_same_log(self):
        gavel = self.platform()
        auction = gavel.create("Lamp", **RULES)
        sealed = gavel.create("Sealed", format="vickrey")
        self.bid(gavel, auction, bidder="ann", max_amount=777.25)
        self.bid(gavel, sealed, bidder="ann", amount=654.25)
        gavel.stop()
        log = gavel.log_url
        backup, public = self.folder / "backup.jsonl", self.folder / "public.jsonl"
        exported = run_gavel("export", log, str(backup)).stdout
        self.assertRegex(exported, r"^\d+ entries\n$")
        self.assertEqual(stat.S_IMODE(backup.stat().st_mode), 0o600)
        self.assertEqual(run_gavel("export", log, str(backup)).status, 1)  # the file exists
        ended = run_gavel("export", log, str(public), "--public")
        self.assertEqual(ended.stdout, "1 auctions\n")
        self.assertNotIn("777.25", public.read_text())
        self.assertNotIn(f'"{sealed["id"]}"', public.read_text())

        copy = self.folder / "copy.db"
        self.assertEqual(run_gavel("import", "--no-wait", str(backup), str(copy)).stdout, exported)
        self.assertEqual(run_gavel("replay", str(copy)).stdout,
                         run_gavel("replay", log).stdout)
        self.assertEqual(run_gavel("import", str(backup), str(copy)).status, 1)
        lines = backup.read_text().splitlines()
        for forged, place in ((lines[:2] + lines[3:], "line 3: entry 2 is missing"),
                              (lines[:4], "line 5: the file ends too early"),
                              (lines[:2] + [lines[2].replace("0", "1")] + lines[3:], "line 3: ")):
            path = self.write("forged.jsonl", "\n".join(forged) + "\n")
            ended = run_gavel("import", str(path), str(self.folder / "forged.db"))
            self.assertEqual(ended.status, 1)
            self.assertIn(place, ended.stderr)
            self.assertFalse((self.folder / "forged.db").exists())

    def test_the_heads_of_each_day_are_in_the_log(self):
        # Creates a log with commands of two earlier days. A gateway would add other commands.
        gavel = self.unstarted_platform(separate=True)
        for name in ("gateway", "frontend"):
            del gavel.processes[name]
        gavel.start()
        made = gavel.call("POST", "/auctions", {"name": "Lamp", "starting_bid": 50},
                          service="auction_service")
        auction = made.json["auction"]
        for bidder, amount in (("ann", 60), ("bob", 70)):
            self.assert_answer(gavel.call("POST", f"/auctions/{auction['id']}/bid",
                                          {"bidder": bidder, "amount": amount},
                                          service="auction_service"), 200)
        gavel.stop()
        backup = self.folder / "backup.jsonl"
        run_gavel("export", gavel.log_url, str(backup))
        path = self.write("past.jsonl", set_back(backup.read_text(), (2, 2, 1), int(auction["id"])))
        gavel = self.unstarted_platform()
        imported = run_gavel("import", "--no-wait", str(path), gavel.log_url)
        self.assertEqual(imported.status, 0, imported)
        gavel.start()
        auction = gavel.auctions()[0]
        self.bid(gavel, auction, bidder="cy", amount=80)  # today

        listed = gavel.call("GET", "/api/log/heads?limit=5").json["heads"]
        self.assertEqual([day["index"] for day in listed], [4, 3], listed)
        self.assertIn(f"heads of {listed[0]['day']}: 1 auctions, up to index 4, sha256 "
                      f"{listed[0]['sha256']}", gavel.one.log())
        heads = gavel.call("GET", f"/api/log/heads/{listed[0]['day']}").text
        status, said = self.verify(self.proof(gavel, auction), "--head",
                                   str(self.write("heads.jsonl", heads)))
        self.assertEqual(status, 0, said)
        self.assertIn(listed[0]["sha256"], said)


if __name__ == "__main__":
    main()
