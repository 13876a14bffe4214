#!/usr/bin/env python3
"""A restored house says nothing false while it waits, and uses no number twice."""

from __future__ import annotations

import runpy
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlsplit

from harness.accounts import ACCOUNTS, Person, internal_ports, public_ports, write
from harness.command import run_gavel, verified
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR, ROOT, Platform
from harness.health import wait_verdict
from harness.http_client import call
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import MachinesTest, leader_of, wait_voters
from harness.mail_server import MailServer, link_in
from harness.program import extended, main
from harness.waiting import wait_for, wait_until
from harness.webhook_receiver import Receiver

CLOCK = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))
ANN, BOB = "ann@example.org", "bob@example.org"
NEW_URL = "https://new.example.org"
# From the example in RFC 8291.
PHONE_KEYS = {"auth": "BTBZMqHH6r4Tts7J_aSIgg",
              "p256dh": "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZ"
                        "GH6SRpkNtoIAiw4"}


class WaitTest(MachinesTest, InvoicesTest):
    def begin(self, separate: bool = False, **settings: str) -> None:
        self.gavel = self.platform(separate=separate, environment={
            **ACCOUNTS, "MAIL_URL": self.server.url, "WEBHOOK_ALLOW_PRIVATE": "1", **settings})
        self.ann, self.bob = self.guest(self.gavel, ANN, "Ann"), self.guest(self.gavel, BOB, "Bob")

    def back_up(self) -> None:
        process = self.gavel.processes.get("gateway") or self.gavel.one
        ended = run_gavel("backup", str(self.folder / "saved"), environment=process.environment)
        self.assertEqual(ended.status, 0, ended)

    def restore(self, *options: str, **settings: str) -> None:
        """The server is lost with its folder. The next one has these further settings."""
        self.allow_mails_at_least_once()
        self.gavel.stop()
        shutil.rmtree(self.gavel.data_dir)
        ended = run_gavel("restore", str(self.folder / "saved"), *options,
                          environment=self.gavel.environment)
        self.assertEqual(ended.status, 0, ended)
        self.server.close()  # so that a late mail of the lost server does not count
        self.server = MailServer()
        if "MAIL_URL" in self.gavel.environment:
            settings["MAIL_URL"] = self.server.url
        self.start_with(**settings)

    def start_with(self, **settings: str) -> None:
        for process in self.gavel.processes.values():
            process.environment |= settings
        self.gavel.start()
        for process in self.gavel.processes.values():
            self.addCleanup(CLOCK["remove_shared_memory"], process.pid)

    def new_subjects(self) -> list[str]:
        """Of the mails since the restore, except those for signing in."""
        subjects = (str(mail["Subject"]) for mail in self.server.mails())
        return [subject for subject in subjects if "sign" not in subject.lower()]

    def wait_subject(self, subject: str) -> None:
        wait_for(lambda: subject in self.new_subjects(), 40, f"the mail {subject!r}")

    def wait_state(self, **expected: object) -> None:
        wait_for(lambda: expected.items() <= self.ask("GET", "/restore").items(), 40,
                 f"the restore has {expected}")

    def receiver(self) -> Receiver:
        receiver = Receiver()
        self.addCleanup(receiver.close)
        return receiver

    def status_of(self, lot: str) -> str:
        """As the node has it, since the gateway's view can lag."""
        answer = self.gavel.call("GET", f"/auctions/{lot}?level=linearizable", None, OPERATOR,
                                 "auction_service")
        self.assert_answer(answer, 200)
        return answer.json["auction"]["status"]

    def check_lost_bids(self, separate: bool) -> None:
        """The backup has Ann's bid of 10, but not the 210 with which Bob has won."""
        self.begin(separate, BACKUP_DIR="off")  # separate services would lack a backup service
        hook, phone = self.receiver(), self.receiver()
        self.ask("POST", "/webhooks", {"url": hook.url, "kinds": ["won"]}, 201)
        vase = self.lot(self.gavel, "Vase", starting_bid=1)
        self.act(self.gavel, vase, "bid", self.ann, amount=10)
        lamp = self.lot(self.gavel, "Lamp", self.ann)
        self.back_up()
        self.act(self.gavel, vase, "bid", self.bob, amount=210)

        self.restore(**CLOCK["clock_at"](time.time() + 7200))
        self.ask("PUT", "/me/push", {"endpoint": phone.url, "keys": PHONE_KEYS}, 204,
                 self.ann.headers)
        self.act(self.gavel, lamp, "close")
        self.wait_state(waiting=True, waiting_mails=1)
        # The wait outlasts that after an outage, and every service starts with a due message.
        self.gavel.stop()
        self.start_with(**CLOCK["clock_at"](time.time() + 10_800))
        wait_verdict(self.gavel, "degraded", "restore_waiting")
        self.mailed_link(self.gavel, BOB)
        self.assertEqual((self.status_of(vase), self.new_subjects(), hook.events(), phone.messages),
                         ("OPEN", [], [], []))
        lots = self.ask("GET", "/restore")["lots"]
        self.assert_has(lots, running=1, overdue=1)
        self.assertGreaterEqual(lots["proposed_seconds"], 10_800)

        self.assert_has(self.ask("POST", "/restore/confirm"), waiting=False, confirmed=True)
        self.wait_state(waiting_mails=0)
        self.assertEqual(phone.messages, [])
        self.act(self.gavel, vase, "bid", self.bob, amount=210)
        self.act(self.gavel, vase, "close")
        self.wait_subject("Won: Vase")
        self.assertEqual([(mail["X-RcptTo"], mail["Subject"]) for mail in self.server.mails()
                          if "Won" in mail["Subject"]], [(BOB, "Won: Vase")])
        wait_for(lambda: len(hook.messages) == 2, 20, "the webhook has both wins")
        self.assertIsNone(self.ask("GET", "/setup")["outage"])
        wait_verdict(self.gavel, "ok")
        verified(self.gavel.call("GET", f"/api/auctions/{vase}/proof").text)


class Backups(WaitTest):
    def test_a_waiting_house_leaves_the_folder_of_backups_alone(self) -> None:
        self.gavel = self.platform()
        self.gavel.create()
        self.back_up()
        listing = self.folder / "saved/backup.json"
        before = listing.read_text()
        self.restore(BACKUP_DIR=str(listing.parent))
        self.ask("POST", "/setup/backup", None, 204)
        wait_for(lambda: not self.ask("GET", "/setup")["backup"]["is_running"], 30,
                 "the schedule has handled the request")
        self.assertEqual(listing.read_text(), before)
        self.ask("POST", "/restore/confirm")
        wait_for(lambda: listing.read_text() != before, 30, "a backup")


class Lots(WaitTest):
    def test_nobody_is_told_that_she_has_won_with_an_outdated_bid(self) -> None:
        self.check_lost_bids(separate=False)

    @extended
    def test_separate_services_wait_too(self) -> None:
        self.check_lost_bids(separate=True)

    def test_an_imported_log_ends_no_lot_until_the_confirmation(self) -> None:
        self.begin()
        vase = self.lot(self.gavel, "Vase", self.ann)
        export = str(self.folder / "export")
        self.assertEqual(run_gavel("export", self.gavel.log_url, export).status, 0)
        self.gavel.stop()
        shutil.rmtree(self.gavel.data_dir)
        ended = run_gavel("import", export, self.gavel.log_url)
        self.assertEqual(ended.status, 0, ended)
        self.start_with(**CLOCK["clock_at"](time.time() + 7200))
        self.wait_state(waiting=True)
        self.assertEqual((self.status_of(vase), self.new_subjects()), ("OPEN", []))
        self.assertIn("gavel confirm-restore", ended.stderr)
        self.ask("POST", "/restore/confirm")
        self.act(self.gavel, vase, "bid", self.bob, amount=500)

    def test_the_command_waits_for_a_server_that_is_starting(self) -> None:
        gavel = self.gavel = self.unstarted_platform()
        for environment in gavel.environment, gavel.one.environment:
            del environment["CLUSTER_TOKEN"]
        with ThreadPoolExecutor(1) as pool:
            ended = pool.submit(run_gavel, "confirm-restore", environment=gavel.environment)
            gavel.start()
        self.assertEqual(ended.result().status, 0, ended.result())

    def test_a_house_without_accounts_is_confirmed_by_the_command(self) -> None:
        def confirm(*options: str) -> str:
            ended = run_gavel("confirm-restore", *options, environment=gavel.environment)
            self.assertEqual(ended.status, 0, ended)
            return ended.stdout

        gavel = self.gavel = self.platform()
        lot = gavel.create(duration_seconds=3600)
        self.assertEqual(confirm(), "no restore is waiting for its confirmation\n")
        for options, seconds, number in (((), 1800, 2001),
                                         (("--extend", "2h", "--next-number", "9000"), 7200, 9000),
                                         (("--extend", "0s"), 0, 11_001)):
            [before] = gavel.auctions()
            shutil.rmtree(self.folder / "saved", ignore_errors=True)
            self.back_up()
            self.restore()
            self.assert_answer(gavel.bid(lot["id"], "ann", 60 + number), 409)
            self.assertIn(f"is confirmed; the next document number is {number}", confirm(*options))
            confirm(*options)  # changes nothing
            after = gavel.bid(lot["id"], "ann", 60 + number).json["auction"]
            self.assertAlmostEqual(after["closing_time"], before["closing_time"] + seconds, delta=1)
        self.wait_state(desk_payments_entered=False)
        confirm("--desk-payments-entered")
        self.wait_state(desk_payments_entered=True)

    def test_without_accounts_every_port_refuses_until_one_audited_confirmation(self) -> None:
        gavel = self.gavel = self.platform(go_port=True, coordinators=1)
        lot = gavel.create(duration_seconds=3600)
        self.assert_has(self.ask("GET", "/restore"), waiting=False, confirmed=True,
                        backup_time=None)
        self.back_up()
        self.restore()
        short = gavel.create(duration_seconds=1)
        self.back_up()
        self.restore("--no-wait")  # the backup has the wait
        wait_until(short["closing_time"])
        self.assertTrue(self.ask("GET", "/sales", headers={})["restore_waiting"])
        for action in ("bid", "close"):
            for port in public_ports(action) + internal_ports(action):
                answer = write(gavel, port, action, short["id"], {"bidder": "ann", "amount": 60})
                self.assertEqual(answer.status, 200 if port == "go_gateway" else 409, answer)
                self.assertIn("restored from a backup", answer.text, (action, port))
        self.ask("GET", "/restore", None, 401, {})
        self.ask("POST", "/restore/confirm", {}, 401, {})
        for slip in ({"next_number": 0}, {"next_number": 10 ** 12}, {"extend_seconds": -1},
                     {"extend_seconds": 10 ** 7}, {"send_mails": "yes"}, {"next": 5}):
            self.ask("POST", "/restore/confirm", slip, 400)
        self.assertEqual(self.status_of(short["id"]), "OPEN")

        choices = {"next_number": 50, "extend_seconds": 600}
        for body in (choices, {"next_number": 70, "extend_seconds": 600}):
            self.ask("POST", "/restore/confirm", body)
        self.assertEqual(self.ask("GET", "/invoice_numbers")["next"], 50)
        self.assertAlmostEqual(gavel.bid(lot["id"], "ann", 60).json["auction"]["closing_time"],
                               lot["closing_time"] + 600, delta=0.01)
        self.assertNotIn("restore_waiting", self.ask("GET", "/sales"))
        wait_for(lambda: choices in [row.get("change")
                                     for row in self.ask("GET", "/audit")["rows"]],
                 10, "the audit log has the confirmation")

    @extended
    def test_a_new_leader_waits_and_then_sends_the_waiting_mails(self) -> None:
        self.gavel = self.machine()
        lot = self.lot(self.gavel, "Vase", self.guest(self.gavel, ANN))
        self.back_up()
        self.restore()
        self.act(self.gavel, lot, "close")
        machines: list[Platform] = [self.gavel, self.join(self.gavel), self.join(self.gavel)]
        wait_voters(machines)
        machines.remove(leader := leader_of(machines))
        leader.stop()
        self.gavel = leader_of(machines)
        self.wait_state(waiting=True, waiting_mails=1)
        self.assertTrue(self.ask("POST", "/mails/test", {"email": BOB})["delivered"])
        self.assertNotIn("Won: Vase", self.new_subjects())
        self.ask("POST", "/restore/confirm", {"send_mails": True})
        self.wait_subject("Won: Vase")


class Documents(WaitTest):
    def receipts(self, guest: Person) -> list[str]:
        invoice = self.invoice(invoice_path(self.gala, guest))
        return [receipt["number"] for receipt in invoice.get("gift_receipts", [])]

    def back_up_bills(self, separate: bool = False) -> None:
        """Ann and Bob owe 395 each, and Ann has saved a card."""
        self.begin(separate, **self.enterContext(fake_stripe()))
        self.gala = self.sale(fees={})
        page = urlsplit(self.ask("POST", "/me/card", {}, headers=self.ann.headers)["url"])
        call(page.port or 0, "POST", page.path, "card=4242424242424242")
        wait_for(lambda: "card" in self.ask("POST", "/me/card/check", {}, 200, self.ann.headers),
                 20, "the card is saved")
        self.ask("PUT", f"/sales/{self.gala}/card_consent", {"up_to": 500}, 200, self.ann.headers)
        for guest in (self.ann, self.bob):
            self.ask("POST", invoice_path(self.gala, guest) + "/lines",
                     {"kind": "donation", "amount": 395}, 200, guest.headers)
        self.back_up()

    def lose_documents(self, separate: bool) -> None:
        """After the backup, Bob gets invoice 1 and receipt 1, and Ann's card is charged."""
        self.back_up_bills(separate)
        self.issue(invoice_path(self.gala, self.bob))
        self.pay(invoice_path(self.gala, self.bob), 395)
        self.ask("POST", f"/sales/{self.gala}/charges",
                 {"charges": [{"account": self.ann.number, "amount": 395}]}, 202)
        self.assertEqual(wait_for(lambda: self.receipts(self.ann), 30, "Ann has paid"), ["G2"])

    def wait_found(self) -> None:
        path = invoice_path(self.gala, self.ann)
        wait_for(lambda: self.invoice(path)["paid"] == 395, 40, "the charge is found")
        self.assertEqual(self.receipts(self.ann), [])
        self.wait_state(held_receipts=1, waiting_mails=0, confirmed=False)

    def check_found_charge(self, separate: bool) -> None:
        self.lose_documents(separate)
        self.restore()
        self.wait_found()
        issued = self.issue(invoice_path(self.gala, self.bob))
        self.assertEqual(issued["documents"][0]["number"], 2001)
        self.gavel.stop()
        self.start_with(PUBLIC_URL=NEW_URL)
        self.wait_state(public_url=NEW_URL, waiting_mails=1)
        self.assertEqual(self.new_subjects(), [])

        self.ask("POST", "/restore/confirm", {"send_mails": True, "desk_payments_entered": True})
        self.assertEqual(self.receipts(self.ann), ["G2001"])
        wait_for(lambda: len(self.new_subjects()) >= 2, 40, "the invoice and the receipt")
        self.wait_state(waiting_mails=0, held_receipts=0, desk_payments_entered=True)
        self.assertEqual(len(self.new_subjects()), 2, self.new_subjects())
        for mail in self.server.mails()[-2:]:
            self.assertTrue(link_in(mail).startswith(NEW_URL), link_in(mail))

    def test_a_found_charge_is_not_announced_again_and_its_receipt_gets_a_new_number(self) -> None:
        self.check_found_charge(separate=False)

    def test_an_empty_confirmation_does_not_let_a_card_pay_what_the_desk_has_taken(self) -> None:
        self.back_up_bills()
        bill = invoice_path(self.gala, self.ann)
        self.pay(bill, 395)
        self.restore()
        wait_for(lambda: self.ask("GET", "/cards/found")["state"] == "done", 40, "the search")
        self.assert_has(self.ask("POST", "/restore/confirm", {}), waiting=False,
                        desk_payments_entered=False)
        charge = {"charges": [{"account": self.ann.number, "amount": 395}]}
        self.assertIn("restore", self.ask("POST", f"/sales/{self.gala}/charges", charge,
                                          409)["error"])
        self.ask("POST", "/restore/confirm", {"desk_payments_entered": True})
        self.ask("POST", f"/sales/{self.gala}/charges", charge, 202)
        wait_for(lambda: self.receipts(self.ann), 30, "the card is charged")

    @extended
    def test_separate_services_do_the_same(self) -> None:
        self.check_found_charge(separate=True)

    @extended
    def test_without_the_wait_its_receipt_waits_for_the_numbers(self) -> None:
        self.lose_documents(separate=False)
        self.restore("--no-wait")
        self.wait_found()
        wait_verdict(self.gavel, "degraded", "restore_waiting", "restore_unconfirmed")
        self.ask("PUT", "/invoice_numbers", {"last": 10})
        self.assertEqual(self.receipts(self.ann), ["G11"])


if __name__ == "__main__":
    main()
