#!/usr/bin/env python3
"""Signed bid receipts through the gateway, with `gavel verify`, a cluster and a restore."""

import json
import re
import subprocess

from harness.accounts import ACCOUNTS, people
from harness.command import run_gavel
from harness.gavel_process import OPERATOR
from harness.program import main
from harness.raft_test import RaftTest

TOKENS = {"BIDDER_TOKEN_KEY": "the key for the bidders of a test"}


class SignedReceipts(RaftTest):
    def bid(self, gavel, lot, headers, **fields):
        answer = gavel.call("POST", f"/api/auctions/{lot}/bid", fields, headers)
        self.assert_answer(answer, 200)
        value = fields.get("max_amount", fields.get("amount"))
        return {"salt": answer.headers.get("gavel-salt"), "value": value}

    def receipt(self, gavel, lot, headers, *openings):
        answer = gavel.call("GET", f"/api/auctions/{lot}/receipt", headers=headers)
        self.assert_answer(answer, 200)
        self.assertEqual(answer.headers["cache-control"], "no-store")
        return answer.json | {"openings": openings}

    def verify(self, gavel, lot, *receipts):
        options = []
        for number, receipt in enumerate(receipts):
            path = self.folder / f"receipt-{number}.json"
            path.write_text(json.dumps(receipt, indent=2))
            options += ["--receipt", str(path)]
        proof = gavel.call("GET", f"/api/auctions/{lot}/proof").text
        ended = run_gavel("verify", *options, "-", stdin=proof)
        self.assertEqual(ended.stderr, "")
        return ended.status, ended.stdout

    def keys(self, gavel):
        return [key["fingerprint"] for key in gavel.call("GET", "/api/log/keys").json["keys"]]

    def close(self, gavel, lot):
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/close", headers=OPERATOR), 200)

    def test_receipts_hold_after_a_new_leader_and_a_new_key(self):
        cluster = self.cluster(3, environment=ACCOUNTS)
        gavel = self.platform(separate=True, auctions=cluster.urls, environment=ACCOUNTS)
        ann, bob = people(gavel, 2)
        lot = gavel.create(headers=OPERATOR, format="vickrey")["id"]
        keyed = {**ann.headers, "Idempotency-Key": "first"}
        opening = self.bid(gavel, lot, keyed, amount=80)
        self.bid(gavel, lot, bob.headers, amount=60)
        first = self.receipt(gavel, lot, ann.headers, opening)
        [old_key] = self.keys(gavel)

        cluster.wait_leader().kill()
        self.assertEqual(self.bid(gavel, lot, keyed, amount=80), opening)
        self.assertEqual(self.receipt(gavel, lot, ann.headers, opening), first)
        self.assert_answer(gavel.call("POST", "/api/log/keys", headers=ann.headers), 403)
        self.assert_answer(gavel.call("POST", "/api/log/keys", headers=OPERATOR), 201)
        self.close(gavel, lot)
        status, said = self.verify(gavel, lot, first, self.receipt(gavel, lot, ann.headers))
        self.assertEqual(status, 0, said)
        self.assertEqual(re.findall("signed by the key (.*);", said)[::-1], self.keys(gavel))
        self.assertEqual(self.keys(gavel)[1], old_key)
        self.assertNotIn("CHECK", said)

    def test_a_restore_keeps_the_key_changes_the_salts_and_shows_a_lost_bid(self):
        gavel = self.platform(environment=ACCOUNTS)
        ann, bob = people(gavel, 2)
        lot = gavel.create(headers=OPERATOR, proxy=True, increments=1)["id"]
        kept = self.receipt(gavel, lot, bob.headers,
                            self.bid(gavel, lot, bob.headers, max_amount=60))
        backup = str(self.folder / "backup")
        self.assertEqual(run_gavel("backup", backup, environment=gavel.environment).status, 0)
        openings = [self.bid(gavel, lot, ann.headers, max_amount=100 + n) for n in range(8)]
        lost = self.receipt(gavel, lot, ann.headers, *openings)
        keys = self.keys(gavel)
        gavel.stop()

        restored = self.unstarted_platform(environment=ACCOUNTS)
        ended = run_gavel("restore", "--no-wait", backup, environment=restored.environment)
        self.assertEqual(ended.status, 0, ended)
        restored.start()
        self.assertEqual(self.keys(restored), keys)
        status, said = self.verify(restored, lot, lost)
        self.assertEqual(status, 1, said)
        self.assertIn("the bid was dropped, or lost in a restore", said)
        later = self.bid(restored, lot, bob.headers, max_amount=200)
        signed = self.receipt(restored, lot, bob.headers, later)
        index = json.loads(signed["signed"].splitlines()[-1])["index"]
        self.assertIn(f'"index":{index},', lost["signed"], "the log uses the index again")
        self.assertNotIn(later["salt"], [opening["salt"] for opening in openings])
        self.close(restored, lot)
        status, said = self.verify(restored, lot, lost)
        self.assertEqual(status, 1, said)
        self.assertIn("in an earlier generation of its log, and has lost it", said)
        status, said = self.verify(restored, lot, kept, signed)
        self.assertEqual(status, 0, said)
        self.assertIn("act 3 is the first after the house was restored from a backup", said)

    def test_without_accounts_a_receipt_needs_the_bidders_token(self):
        gavel = self.platform(separate=True, environment=TOKENS)
        ann, bob = ({"Authorization": "Bearer " + run_gavel(
            "token", name, environment=TOKENS).stdout.strip()} for name in ("ann", "bob"))
        lot = gavel.create(headers=OPERATOR, proxy=True, increments=1)["id"]
        self.bid(gavel, lot, ann, amount=55)
        opening = self.bid(gavel, lot, ann, bidder="ann", max_amount=70.5)
        path = f"/api/auctions/{lot}/receipt"
        for headers, status in (({}, 401), ({"Authorization": "Bearer 616e6e.1.00"}, 401),
                                (bob, 404), (OPERATOR, 403)):
            self.assert_answer(gavel.call("GET", path, headers=headers), status)
            self.assert_answer(gavel.call("GET", path + "?bidder=ann", headers=headers),
                               401 if status == 401 else 400)
        receipt = self.receipt(gavel, lot, ann, opening)
        self.close(gavel, lot)
        status, said = self.verify(gavel, lot, receipt)
        self.assertEqual(status, 0, said)
        self.assertIn("2 lines of the bidder", said)
        self.assertIn("the receipt opens 1 secret amount", said)

    def test_only_a_private_export_has_the_private_key(self):
        gavel = self.platform()
        gavel.create()
        [key] = gavel.call("GET", "/api/log/keys").json["keys"]
        gavel.stop()
        private = run_gavel("export", gavel.log_url, "-").stdout
        public = run_gavel("export", gavel.log_url, "-", "--public").stdout

        def public_key_of(secret):
            der = bytes.fromhex("302e020100300506032b657004220420" + secret)
            return subprocess.run(["openssl", "pkey", "-inform", "DER", "-pubout"], input=der,
                                  capture_output=True, check=True).stdout.decode()

        # A text in a record follows its length.
        [secret] = [text for text in re.findall("(?=20000000([0-9a-f]{64}))", private)
                    if public_key_of(text) == key["public_key"]]
        self.assertIn('"act":"create"', public)
        self.assertNotIn(secret, public + run_gavel("replay", gavel.log_url).stdout)


if __name__ == "__main__":
    main()
