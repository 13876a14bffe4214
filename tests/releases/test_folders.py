#!/usr/bin/env python3
"""An upgrade is a start: the executable opens each recorded folder, and answers as the release did.
There is a class for each folder, such as Folder_0_1_machine."""

from __future__ import annotations

import base64
import collections
import contextlib
import functools
import hashlib
import hmac
import json
import shutil
import subprocess
import sys
import time
from pathlib import Path

from deliberate_differences import accidental
from recording.comparison import Difference, as_seen_by_house, differences, lost_metrics, place_of
from recording.exchange import request, response_of, send
from recording.folder import BACKUP, open_folder, read_json, recorded_releases
from recording.installation import ADMIN, Installation
from recording.interface import metrics_of
from recording.scenario import WEBHOOK_SECRET
from recording.steps import DAY_S
from recording.steps.health_steps import MAILED_PROBLEM, ON_CALL, report_problem
from recording.webhooks import ABSENT_RECEIVERS, messages_of, receivers

from harness import passkey
from harness.command import verified
from harness.fake_stripe import fake_stripe
from harness.faults import CheckedTest
from harness.gavel_process import EXECUTABLE, ROOT
from harness.http_client import HOST, call, is_ready
from harness.mail_server import MailServer, link_in, text_of
from harness.program import main
from harness.sse import StreamReader
from harness.waiting import limit_s, wait_for

# `gavel verify` reads nothing but the proof, and most proofs are the same in every case.
verify_once = functools.cache(verified)


def is_proof(exchange):
    return exchange["request"]["path"].endswith("/proof") and exchange["response"]["status"] == 200


def with_certain_attempts(response):
    """A notifier that begins without its database attempts the oldest deliveries, several at a
    time, until five failures pause the webhook. How many more were under way by then is chance."""
    deliveries = response.get("json", {}).get("deliveries")
    if not deliveries:
        return response
    attempt = ("result", "last_attempt", "next_attempt")
    newer = [{name: value for name, value in one.items()
              if one["status"] != "pending" or name not in attempt} for one in deliveries[:-5]]
    return response | {"json": response["json"] | {"deliveries": newer + deliveries[-5:]}}


class Folder:
    archive: Path
    later_s = 0  # between the recording and the time at which the test has opened the folder

    @classmethod
    def setUpClass(cls):
        cls.recording = read_json(cls.archive.with_suffix("").with_suffix(".json.xz"))

    def open(self, seconds_later, **settings):
        self.allow_fault(*ABSENT_RECEIVERS)
        if self.archive.name.startswith("export"):
            self.allow_fault("was made, but no node has the pictures", "an export has only the log")
        if self.archive.name.startswith("restored"):
            # Its sales have payments of test cards, so it takes the step of a staging server.
            settings["STRIPE_TEST_SALES"] = "1"
        self.later_s = seconds_later
        setup = self.recording["setup"]
        return open_folder(EXECUTABLE, self.archive,
                           setup | {"settings": setup["settings"] | settings},
                           self.recording["time"] + seconds_later, has_outages=seconds_later > 10)

    def accidental(self, found):
        return accidental(self.archive.parent.name, found, self.later_s)

    def assert_no_differences(self, found):
        lines = self.accidental(found)
        self.assertFalse(bool(lines), "\n" + "\n".join(lines))

    def replay(self, gavel, exchanges, is_new_write=False):
        found = []
        for exchange in exchanges:
            found += self.compare(gavel, exchange, is_new_write)
        gavel.wait_for_views()
        return found

    def compare(self, gavel, exchange, is_new_write):
        sent = exchange["request"]
        # After an import the notifier has to attempt the deliveries before it can show them.
        # In a folder that has moved, Setup shows a backup once the server has made a new one.
        may_lag = sent["method"] == "GET" and sent["path"].startswith(
            ("/api/webhooks", "/api/outbox", "/api/setup"))
        recorded = exchange["response"]
        if may_lag and self.archive.name.startswith(("backup", "export")):
            recorded = with_certain_attempts(recorded)
        deadline_s = time.monotonic() + limit_s(60 if sent["path"] == "/api/setup" else 10)
        while True:
            found = list(differences(recorded, response_of(send(gavel, sent)),
                                     place_of(sent), is_new_write))
            if ADMIN.items() <= sent["headers"].items():
                found = list(map(as_seen_by_house, found))
            lags = may_lag and self.accidental(found)
            if not lags or time.monotonic() > deadline_s:
                return found
            time.sleep(0.1)

    def reads(self, *paths):
        return [read for read in self.recording["reads"] if read["request"]["path"] in paths]

    def number_of(self, name):
        """The first active account with this name."""
        return next(account["number"]
                    for account in self.reads("/api/accounts")[0]["response"]["json"]["accounts"]
                    if (account.get("name"), account["state"]) == (name, "active"))

    def verify_proofs(self, gavel):
        proofs = list(filter(is_proof, self.recording["reads"]))
        self.assertGreater(len(proofs), 20)
        for proof in proofs:
            # Of a long proof, the recording has only the hash, which the replay has compared.
            if "sha256" not in proof["response"]:
                verify_once(proof["response"]["text"])  # as that release has issued it
            verify_once(send(gavel, proof["request"]).text)

    def test_two_starts_give_the_recorded_responses_and_new_writes_their_results(self):
        found = []
        # No new snapshot: after a restart, a repeated write that is in one gets no receipt.
        with self.open(10, RAFT_SNAPSHOT_ENTRIES="") as gavel:
            for _ in range(2):
                gavel.stop()
                gavel.start()
                with StreamReader(gavel.ports["gateway"]) as stream:
                    found += differences(self.recording["stream"], stream.snapshot().json,
                                         "gateway GET /api/updates/stream snapshot")
                # The reads then show that no repeated write has taken effect again.
                found += self.replay(gavel, self.recording["repeats"])
                found += self.replay(gavel, self.recording["reads"])
            self.verify_proofs(gavel)
            found += self.replay(gavel, self.recording["writes"], is_new_write=True)
            self.verify_proofs(gavel)  # now with acts of two releases
            found += lost_metrics(self.recording["metrics"], metrics_of(gavel))
        self.assert_no_differences(found)

    def test_years_later_all_is_kept_and_the_benchmark_passes(self):
        [listed] = self.reads("/api/auctions")
        before = listed["response"]["json"]["auctions"]
        ended = [auction["id"] for auction in before if auction["status"] != "OPEN"
                 and auction.get("state") != "SCHEDULED"]
        lasting = self.reads(*(f"/api/auctions/{lot}{part}" for lot in ended
                               for part in ("", "/proof")))
        self.assertGreater(len(ended), 10)
        found = []
        with self.open(3 * 365 * DAY_S) as gavel:
            for amount in (2e6, 3e6):  # after the first bid, old lots are in the archive
                gavel.stop()
                gavel.start()
                now = {auction["id"]: auction
                       for auction in send(gavel, listed["request"]).json["auctions"]}
                self.assertEqual(list(now), [auction["id"] for auction in before])
                for auction in before:
                    bids = now[auction["id"]]["bids"][:len(auction["bids"])]
                    found += differences(auction["bids"], bids, f"bids of {auction['name']}")
                found += self.replay(gavel, lasting)
                bid = request("POST", f"/api/auctions/{self.recording['lots']['plain']}/bid",
                              {"bidder": "dan", "amount": amount})
                self.assertEqual(send(gavel, bid).status, 200)
            self.verify_proofs(gavel)
            done = subprocess.run([sys.executable, ROOT / "evaluation/benchmark.py",
                                   f"http://{HOST}:{gavel.ports['frontend']}"], text=True,
                                  capture_output=True, timeout=limit_s(90), check=False)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assert_no_differences(found)


class WithWebhooks:
    def test_undelivered_messages_arrive_with_their_ids_and_the_recorded_secret(self):
        self.allow_fault("to webhook .* its response is invalid", "the receivers end first")
        undelivered = self.recording["undelivered"]
        with self.open(7_200) as gavel, receivers(gavel, 204) as (working, repaired):
            gavel.start()
            wait_for(lambda: messages_of(repaired).keys() >= undelivered.keys(), 60,
                     f"{len(undelivered)} messages arrive")
            arrived = messages_of(repaired)
            found = list(differences(parsed(undelivered),
                                     parsed({name: arrived[name] for name in undelivered}),
                                     "message"))
            found += new_messages(arrived, undelivered)
            moved = set(self.recording.get("moved", []))  # recorded from 0.8 on

            def extensions() -> dict[str, str]:
                return {name: lot for name, body in messages_of(working).items()
                        if (message := json.loads(body))["type"] == "auction.extended"
                        and name not in self.recording["delivered"]
                        and (lot := message["data"]["auction_id"]) in moved}

            wait_for(lambda: set(extensions().values()) == moved, 30, "the lots get time back")
            before = messages_of(working)
            found += new_messages(before, self.recording["delivered"] | extensions())

            lot = self.recording["lots"]["plain"]
            closed = send(gavel, request("POST", f"/api/auctions/{lot}/close", None, ADMIN))
            self.assertEqual(closed.status, 200)
            known = self.recording["delivered"] | before
            wait_for(lambda: any(name not in known and json.loads(body)["type"] == "auction.won"
                                 for name, body in messages_of(working).items()),
                     30, "a new message has a new id")
            key = base64.b64decode(WEBHOOK_SECRET.removeprefix("whsec_"))
            for message in working.messages + repaired.messages:
                headers = message["headers"]
                signed = f"{headers['webhook-id']}.{headers['webhook-timestamp']}.".encode()
                signature = hmac.digest(key, signed + message["body"], hashlib.sha256)
                self.assertIn("v1," + base64.b64encode(signature).decode(),
                              headers["webhook-signature"].split())
        self.assert_no_differences(found)


def new_messages(arrived, recorded):
    return [Difference(f"webhook message {json.loads(body)['type']}", f"is new: {body}")
            for name, body in arrived.items() if name not in recorded]


def parsed(messages):
    return [json.loads(messages[name]) for name in sorted(messages)]


class WithPasskey:
    def test_the_recorded_passkey_signs_in(self):
        recorded = self.recording["passkey"]
        with self.open(10) as gavel:
            gavel.start()
            answer = send(gavel, request("POST", "/api/sign_in",
                                         passkey.assertion(gavel, recorded["key"])))
            self.assertEqual(answer.status, 201, str(answer))
            self.assertEqual(answer.json["account"]["number"], recorded["account"])


class WithReceipts:
    def test_the_receipts_that_the_release_has_signed_hold_against_new_proofs(self):
        self.assertTrue(self.recording["receipts"])
        with self.open(10) as gavel:
            gavel.start()
            for lot, receipts in self.recording["receipts"].items():
                path = f"/api/auctions/{lot}"
                # A sealed lot has a proof only after its end. Some lots have ended already.
                send(gavel, request("POST", path + "/close", None, ADMIN))
                options = []
                for number, receipt in enumerate(receipts):
                    (gavel.folder / f"receipt-{number}.json").write_text(json.dumps(receipt))
                    options += ["--receipt", f"receipt-{number}.json"]
                proof = send(gavel, request("GET", path + "/proof")).text
                said = gavel.run("verify", *options, "-", stdin=proof)
                self.assertIn("the proof has what the house has signed", said)
                self.assertNotIn("CHECK", said)


class WithTickets:
    def test_the_tickets_of_the_release_have_seats_without_names(self) -> None:
        with self.open(10) as gavel:
            gavel.start()
            sales = send(gavel, request("GET", "/api/sales", None, ADMIN)).json["sales"]
            [path] = [f"/api/sales/{one['id']}/seats" for one in sales
                      if one["name"] == "Winter Gala"]
            seats = send(gavel, request("GET", path, None, ADMIN)).json["seats"]
            # The buyer's own seat shows the name of her account.
            self.assertEqual([(seat["name"], seat["state"]) for seat in seats],
                             [("Ticket buyer", "unpaid"), (None, "unpaid")])
            change = {"seats": [{"id": seats[1]["id"], "name": "Priya"}]}
            named = send(gavel, request("PATCH", path, change, ADMIN))
            self.assertEqual(named.json["seats"], [seats[1] | {"name": "Priya"}])

            sale = path.removesuffix("/seats")
            door = request("GET", sale + "/door?q=priya", None, ADMIN)
            [party] = send(gavel, door).json["parties"]
            arrival = request("POST", sale + "/arrivals", {"account": party["account"]}, ADMIN)
            self.assertEqual(send(gavel, arrival).status, 200)
            [party] = send(gavel, door).json["parties"]
            self.assertEqual([seat["id"] for seat in party["seats"] if seat["arrived"]],
                             [seat["id"] for seat in seats])


class WithEmailsAndNames:
    def test_an_address_of_unknown_origin_is_not_corrected_and_a_new_one_is(self) -> None:
        with self.open(10) as gavel:
            gavel.start()

            def put(number: int, email: str) -> tuple[int, str | None]:
                answer = send(gavel, request("PUT", f"/api/accounts/{number}/email",
                                             {"email": email, "replaces": known.get(number)},
                                             ADMIN))
                return answer.status, answer.headers.get("gavel-error")

            winner, guest = self.number_of("Winner"), self.number_of("Guest")
            known = {winner: "winner@example.org"}  # the desk of the release has entered it
            self.assertEqual(put(winner, "right@example.org"), (409, "has_address"))
            self.assertEqual(put(guest, "bop@example.org"), (204, None))
            known[guest] = "bop@example.org"
            self.assertEqual(put(guest, "bob@example.org"), (204, None))

    def test_the_gift_receipt_of_an_account_without_a_name_waits(self) -> None:
        with self.open(10) as gavel:
            gavel.start()

            def ask(method: str, path: str, body: object = None) -> dict:
                answer = send(gavel, request(method, "/api" + path, body, ADMIN))
                self.assertLess(answer.status, 300, str(answer))
                return answer.json

            giver = self.number_of(None)
            sale = ask("POST", "/sales", {"name": "Appeal", "currency": "EUR"})["sale"]["id"]
            ask("POST", f"/sales/{sale}/open")
            bill = f"/sales/{sale}/invoices/{giver}"
            ask("POST", bill + "/lines", {"kind": "donation", "amount": 5})
            paid = ask("POST", bill + "/payments", {"amount": 5, "method": "cash"})
            self.assertIn("waiting_gift", paid["invoice"])
            ask("PATCH", f"/accounts/{giver}", {"name": "Ann"})
            [receipt] = ask("GET", bill)["invoice"]["gift_receipts"]
            self.assertEqual((receipt["name"], receipt["gift"]), ("Ann", 5))


def second_machine_alone(gavel: Installation) -> None:
    """Kills the first machine of the layout `joined`. Later requests go to the second one."""
    gavel.processes["gavel"].kill()
    gavel.ports["gateway"] = int(gavel.processes["node2"].environment["GATEWAY_PORT"])
    gavel.ports["auction_service"] = gavel.ports["node2"]


def sign_in_by_mail(gavel: Installation, mail: MailServer, address: str) -> dict:
    """Returns the account."""
    asked = request("POST", "/api/sign_in", {"email": address})
    wait_for(lambda: send(gavel, asked).status == 202, 30, "the link is requested")
    link = link_in(mail.mail_to(address))
    return send(gavel, request("POST", "/api/sign_in", {"link": link})).json["account"]


class WithSetupOfFirstMachine:
    def test_the_settings_and_sessions_of_the_first_machine_outlive_it(self) -> None:
        self.allow_fault("received copy 2 of", "the killed machine may not have recorded its mails")
        [owner] = [read["request"] for read in self.reads("/api/setup")
                   if "Cookie" in read["request"]["headers"]]
        with self.open(10) as gavel, contextlib.closing(MailServer()) as mail:
            file = gavel.folder / "data/setup.json"
            file.write_text(json.dumps(json.loads(file.read_text()) |
                                       {"settings": {"MAIL_URL": mail.url}}))
            gavel.start()
            wait_for(lambda: "MAIL_URL" not in file.read_text() and
                     not (gavel.folder / "data/setup-sessions").exists(), 30,
                     "the log has the content of both files")
            second_machine_alone(gavel)
            setup = wait_for(lambda: (read := send(gavel, owner).json).get("mail") and read, 30,
                             "the others have the mail server")
            self.assertIsNone(setup["refusal"])
            self.assertEqual(sign_in_by_mail(gavel, mail, "mailed@example.org")["name"], "Mailed")
            gavel.stop()  # before the mail server ends


class WithPeopleOfFirstMachine:
    def test_the_people_of_the_first_machine_outlive_it(self) -> None:
        with self.open(10) as gavel, contextlib.closing(MailServer()) as mail:
            gavel.start(MAIL_URL=mail.url)
            wait_for(lambda: "are on all nodes now" in gavel.processes["gavel"].log(), 30,
                     "the people are copied")
            second_machine_alone(gavel)
            account = sign_in_by_mail(gavel, mail, "mailed@example.org")
            self.assertEqual(account["number"], self.number_of("Mailed"))
            self.assert_no_differences(
                found for found in self.replay(gavel, self.reads("/api/me"))
                if ".sign_in" not in found.place)  # which now has the mail server
            gavel.stop()  # before the mail server ends

    def test_nobody_gets_a_second_account_before_the_first_machine_has_started(self) -> None:
        with self.open(10) as gavel, contextlib.closing(MailServer()) as mail:
            for name in ("node2", "node3"):
                gavel.start_process(name, MAIL_URL=mail.url)
            port = int(gavel.processes["node2"].environment["GATEWAY_PORT"])
            wait_for(lambda: is_ready(port), 30, "the second machine is ready")

            def refusal() -> str:
                answer = call(port, "POST", "/api/sign_in", {"email": "mailed@example.org"})
                self.assertEqual(answer.status, 503, str(answer))
                return answer.text

            wait_for(lambda: "until the first machine has started" in refusal(), 10,
                     "the refusal names its cause")
            gavel.start_process("gavel", MAIL_URL=mail.url)
            gavel.wait_until_ready()
            gavel.ports["gateway"] = port
            account = sign_in_by_mail(gavel, mail, "mailed@example.org")
            self.assertEqual(account["number"], self.number_of("Mailed"))
            gavel.stop()  # before the mail server ends


class WithPayments:
    def test_each_entry_of_the_desk_can_be_undone(self) -> None:
        def standing(sale: str) -> list[dict]:
            entries = send(gavel, request("GET", sale + "/payments", None, ADMIN)).json["payments"]
            return [one for one in entries
                    if not (one.get("provider_id") or one.get("undo") or one.get("undone"))]

        codes = collections.Counter()
        with self.open(10) as gavel:
            gavel.start()
            for listed in send(gavel, request("GET", "/api/sales", None, ADMIN)).json["sales"]:
                sale = f"/api/sales/{listed['id']}"
                for entry in reversed(standing(sale)):
                    if entry in standing(sale):  # it may belong to an act that is undone already
                        undo = request("POST", f"{sale}/payments/{entry['id']}/undo", {}, ADMIN)
                        answer = send(gavel, undo)
                        codes[answer.headers.get("gavel-error")] += 1
        self.assertEqual(list(codes), [None], codes)


class WithLapsedOrders:
    def test_a_buyer_whose_orders_have_lapsed_cannot_hold_another_on_that_day(self) -> None:
        [buyer] = [read["request"]["headers"] for read in self.reads("/api/me")
                   if "Lets orders lapse" in str(read["response"])]
        with self.open(10) as gavel, fake_stripe(gavel.clock) as stripe:
            gavel.start(**stripe)
            sales = send(gavel, request("GET", "/api/sales", None, ADMIN)).json["sales"]
            [path] = [f"/api/sales/{one['id']}/purchases" for one in sales
                      if one["name"] == "Purchases"]
            purchase = {"lines": [{"item_id": "1"}], "pay_now": True}
            answer = send(gavel, request("POST", path, purchase, buyer))
            gavel.stop()  # before Stripe ends
        self.assertEqual(answer.code, "too_many_lapses")


class WithAlarm:
    def test_the_next_alarm_also_lists_the_problem_that_the_release_has_mailed(self) -> None:
        with self.open(10) as gavel, contextlib.closing(MailServer()) as mail:
            def alarms() -> list[str]:
                report_problem(gavel, {"code": "node_disk_full", "subject": "another node"})
                return [text_of(one) for one in mail.mails_to(ON_CALL)]

            gavel.start(MAIL_URL=mail.url)
            text = wait_for(alarms, 30, "the operator is told")[0]
            gavel.stop()  # before the mail server ends
        self.assertIn(MAILED_PROBLEM["subject"], text)


class WithCopyOfAlarms:
    def test_the_operator_is_told_of_a_problem_although_no_node_runs(self) -> None:
        """Without the log, her address is only in the file alarms.sealed."""
        with self.open(10) as gavel, contextlib.closing(MailServer()) as mail:
            def alarms() -> list:
                with contextlib.suppress(ConnectionError):
                    report_problem(gavel, {"code": "node_disk_full", "subject": "another node"})
                return mail.mails_to(ON_CALL)

            gavel.start_process("accounts_service", MAIL_URL=mail.url)
            text = text_of(wait_for(alarms, 30, "the operator is told")[0])
            gavel.stop()  # before the mail server ends
        self.assertIn(MAILED_PROBLEM["subject"], text)


class WithScheduledBackup:
    def test_the_backup_that_the_release_has_made_by_default_restores_the_first_day(self) -> None:
        lot = self.reads(f"/api/auctions/{self.recording['lots']['old plain']}")
        with self.open(10) as gavel:
            (gavel.folder / "data/scheduled-backup").rename(gavel.folder / BACKUP)
            shutil.rmtree(gavel.folder / "data")
            gavel.run("restore", BACKUP)
            gavel.start()
            self.assertEqual(send(gavel, lot[0]["request"]).json["auction"]["bids"],
                             lot[0]["response"]["json"]["auction"]["bids"])


class WithRemovedLot:
    def test_a_discarded_rehearsal_takes_the_history_of_a_lot_that_has_left_it(self) -> None:
        lots = self.recording["lots"]
        history = request("GET", f"/api/history?auction_id={lots['left the rehearsal']}")
        with self.open(10) as gavel:
            gavel.start()
            self.assertTrue(send(gavel, history).json["events"])
            other = send(gavel, request("GET", f"/api/auctions/{lots['stays in the rehearsal']}"))
            sale = "/api/sales/" + other.json["auction"]["sale_id"]
            self.assertEqual(send(gavel, request("DELETE", sale, None, ADMIN)).status, 204)
            gavel.wait_for_views()
            self.assertEqual(send(gavel, history).json["events"], [])


class WithBackups:
    def test_a_backup_after_the_upgrade_restores_old_and_new_bids(self):
        """If the release has begun the folder of the backup, the new one continues it."""
        plain = f"/api/auctions/{self.recording['lots']['plain']}"
        proofs = [read for read in self.recording["reads"]
                  if is_proof(read) and not read["request"]["path"].startswith(plain)]
        with self.open(10) as gavel:
            gavel.start()
            bid = send(gavel, request("POST", plain + "/bid", {"bidder": "dan", "amount": 2e6}))
            self.assertEqual(bid.status, 200)
            webhooks = wait_for(lambda: webhooks_of(gavel), 10, "the webhooks are listed")
            gavel.run("backup", BACKUP)
            gavel.stop()
            shutil.rmtree(gavel.folder / "data")
            gavel.run("restore", BACKUP)
            gavel.start()
            self.assertIs(send(gavel, request("GET", "/api/restore", None, ADMIN)).json["waiting"],
                          True)
            self.assertEqual(gavel.call("GET", plain).json["auction"], bid.json["auction"])
            self.assertEqual(webhooks_of(gavel), webhooks)
            found = self.replay(gavel, proofs)
        self.assert_no_differences(found)


class WithNamesInBackup:
    def test_a_server_that_has_lost_the_names_does_not_replace_those_of_the_backup(self):
        with self.open(10) as gavel:
            (gavel.folder / "data/accounts.db").unlink()
            listed = (gavel.folder / BACKUP / "backup.json").read_bytes()
            gavel.start()
            with self.assertRaisesRegex(AssertionError, "accounts that the server has lost"):
                gavel.run("backup", BACKUP)
            self.assertEqual((gavel.folder / BACKUP / "backup.json").read_bytes(), listed)
            gavel.run("backup", "--verify", BACKUP)


def webhooks_of(gavel):
    listed = send(gavel, request("GET", "/api/webhooks", None, ADMIN)).json["webhooks"]
    return [(webhook["id"], webhook["url"], webhook["kinds"]) for webhook in listed]


def add_classes():
    for release in recorded_releases():
        for archive in sorted(release.glob("*.tar.xz")):
            name = archive.name.removesuffix(".tar.xz")
            bases = [Folder]
            if name != "export":  # which has the log only
                bases += [WithWebhooks] + [WithPasskey] * (release.name != "0.1")
            if release.name not in ("0.1", "0.2", "0.3", "0.4"):
                bases.append(WithReceipts)
            if name in ("machine", "pruned", "backup"):
                bases.append(WithBackups)
            if release.name not in ("0.1", "0.2") and name == "machine":
                bases.append(WithPayments)
            if release.name == "0.5" and name in ("machine", "pruned"):
                bases += [WithTickets, WithEmailsAndNames]
            if (release.name, name) == ("0.5", "joined"):
                bases.append(WithSetupOfFirstMachine)
            if (release.name, name) == ("0.2", "joined"):
                bases.append(WithPeopleOfFirstMachine)
            if release.name in ("0.6", "0.7", "0.8") and name in ("machine", "pruned"):
                bases.append(WithLapsedOrders)
            if release.name in ("0.7", "0.8") and name in ("machine", "pruned"):
                bases.append(WithAlarm)
            if (release.name, name) == ("0.8", "cluster"):
                bases.append(WithCopyOfAlarms)
            if (release.name, name) == ("0.8", "machine"):
                bases += [WithScheduledBackup, WithRemovedLot]
            if (release.name, name) == ("0.2", "backup"):
                bases.append(WithNamesInBackup)
            title = f"Folder_{release.name.replace('.', '_')}_{name}"
            globals()[title] = type(title, (*bases, CheckedTest), {"archive": archive})


add_classes()

if __name__ == "__main__":
    main()
