#!/usr/bin/env python3
"""One whole evening, in each of the four forms in which Gavel runs. A new feature adds its step to
`Evening`, and so is tested in all of them."""

from __future__ import annotations

import http.client
import json
import runpy
import time
from urllib.parse import urlsplit

from harness.accounts import change, sign_in, sign_in_by_code
from harness.command import run_gavel
from harness.fake_stripe import fake_stripe
from harness.gavel_process import CLUSTER, CLUSTER_TOKEN, ROOT, SERVICES_HOST, Platform, free_port
from harness.http_client import HOST, call, url_of
from harness.machines import ask_node, files_with, wait_voters
from harness.mail_server import MailServer, link_in, text_of
from harness.program import extended, main
from harness.raft_cluster import DEFAULTS
from harness.raft_test import RaftTest
from harness.setup import change_settings, download_backup, read_setup, setup_session
from harness.system_test import SystemTest
from harness.waiting import wait_for
from test_postgres import PostgresTest

CLOCK = runpy.run_path(str(ROOT / "tests/releases/recording/clock.py"))
PASSWORD = "password-of-the-mailbox"
NEW_TOKEN = "the next secret of the tests' cluster"
COMPANION = "Priya Nair"
LOT_S, OUTAGE_S = 900, 1_800


class Evening:
    """A form sets `gavel`, to which all requests go, and `machines`, in start_house()."""

    gavel: Platform
    machines: list[Platform]

    def grow(self):
        """Adds the machines that join after the first settings."""

    def suffer(self):
        """The losses of this form in the middle of the sale."""

    def processes(self):
        return [process for one in self.machines for process in one.processes.values()]

    def folders(self):
        return [one.folder for one in self.machines]

    def test_the_evening(self):
        self.allow_fault("received copy [23] of", "a killed process had not recorded the delivery")
        self.mails = MailServer()
        self.addCleanup(self.mails.close)
        self.mails.set_rules(password=PASSWORD)
        self.stripe = self.enterContext(fake_stripe())
        self.seen = []  # all responses
        self.start_house({**DEFAULTS, "STRIPE_URL": self.stripe["STRIPE_URL"],
                          "STRIPE_TEST_SALES": "1"})
        self.set_up()
        self.open_the_sale()
        self.buy_tickets()
        self.cut_the_power()
        self.suffer()
        self.announce_another_place()
        self.open_the_door()
        self.sell_and_pay()
        self.enter_a_late_cheque()
        self.deliver_to_a_corrected_address()
        self.back_up_and_restore()
        self.search_for_secrets()

    def ask(self, method, path, body=None, status=200, person=None):
        """Repeats the request as the dashboard does, while the server restarts or elects."""
        headers = {**(person or self.owner).headers, "Idempotency-Key": f"key {len(self.seen)}"}

        def answered():
            try:
                answer = self.gavel.call(method, "/api" + path, body, headers, "frontend")
            except (OSError, http.client.HTTPException):
                return None
            return answer.status < 502 and answer

        answer = wait_for(answered, 30, f"{method} {path}")
        self.assert_answer(answer, status)
        self.seen.append(answer.body)
        return answer.json if answer.body else None

    def wait_until_settled(self):
        for machine in self.machines:
            machine.wait_ready()
        wait_for(lambda: self.ask("GET", "/cluster")["health"]["state"] == "ok", 30, "all is well")

    def restarts(self):
        return sum(process.log().count("starting again") for process in self.processes())

    def save(self, part, **settings):
        tested = self.ask("POST", "/setup/test",
                          {"part": part, "settings": settings, "email": "desk@example.org"})
        self.assertIsNone(tested["cause"], tested)
        return change_settings(self.gavel, self.owner, **settings)

    def set_up(self):
        self.owner = setup_session(self.gavel)
        setup = self.save("mail", MAIL_URL=self.mails.url.replace(HOST, f"house:{PASSWORD}@{HOST}"))
        self.assertEqual(setup["mail"]["server"], urlsplit(self.mails.url).netloc)
        # Before any restart, after which only links work for three minutes.
        self.bea = sign_in_by_code(self.gavel, self.mails, "bea@example.org", "Bea")
        if "BACKUP_DIR" not in setup["read_only_settings"]:
            self.save("backup", BACKUP_DIR=str(self.folder / "saved"))
        self.assertEqual(self.restarts(), 0)
        wait_for(lambda: self.ask("GET", "/setup")["backup"]["last_good_at"], 60, "a backup")
        change_settings(self.gavel, self.owner, ACCESS="accounts")
        self.grow()
        wait_for(lambda: self.restarts() == len(self.processes()), 30, "all have taken ACCESS")
        self.wait_until_settled()
        setup = self.save("cards", STRIPE_SECRET_KEY=self.stripe["STRIPE_SECRET_KEY"])
        self.assertEqual(setup["cards"], {"test_mode": True})
        self.assertEqual(self.restarts(), len(self.processes()))

    def open_the_sale(self):
        created = self.ask("POST", "/sales", {"name": "Gala", "currency": "GBP"}, 201)
        self.sale = created["sale"]["id"]
        self.ask("POST", f"/sales/{self.sale}/open")
        self.lot = self.ask("POST", "/auctions", {
            "sale_id": self.sale, "name": "Lamp", "starting_bid": 10, "duration_seconds": LOT_S},
            201)["auction"]["id"]
        asked = self.gavel.call("POST", "/api/sign_in", {"email": "ann@example.org"})
        self.assert_answer(asked, 202)
        self.ann = sign_in(self.gavel, link_in(self.mails.mail_to("ann@example.org")), "Ann")
        change(self.gavel, self.ann, limit=1_000)
        self.ask("POST", f"/auctions/{self.lot}/bid", {"amount": 60}, person=self.ann)
        self.assertIsNone(self.ask("GET", "/setup")["outage"])

    def wait_for_mail_to_bea(self, subject: str) -> str:
        return wait_for(lambda: [text_of(mail) for mail in self.mails.mails_to("bea@example.org")
                                 if subject in mail["Subject"]], 60, subject)[0]

    def buy_tickets(self) -> None:
        sale = f"/sales/{self.sale}"
        self.ask("PATCH", sale, {"capacity": 10, "tickets_approve": True, "guest_limit": 100,
                                 "place": "The gym", "starts_at": int(time.time()) + 86_400})
        for ticket in {"name": "Couple", "price": 40, "seats": 2}, {"name": "Child", "price": 0}:
            self.ask("POST", sale + "/items", {**ticket, "admits": True}, 201)
        page = urlsplit(self.ask("POST", sale + "/purchases", {
            "lines": [{"item_id": "1"}, {"item_id": "2"}], "pay_now": True,
            "keep_card": {"up_to": 100}}, 201, self.bea)["url"])
        self.unpaid_index = int(self.gavel.call("GET", "/api/auctions").headers["gavel-index"])
        call(page.port, "POST", page.path)
        self.ask("POST", "/me/card/check", {}, person=self.bea)
        self.assertIn("The gym", self.wait_for_mail_to_bea("Your ticket for Gala"))
        self.ask("PATCH", sale + "/seats", {"seats": [{"id": "1-2", "name": COMPANION}]},
                 person=self.bea)

    def announce_another_place(self) -> None:
        self.ask("PATCH", f"/sales/{self.sale}", {"place": "The town hall"})
        sent = self.ask("POST", f"/sales/{self.sale}/announcements",
                        {"to": "ticket_holders", "subject": "We have moved", "text": "It rains."})
        self.assertEqual(sent["count"], 1)
        self.assertIn("The town hall", self.wait_for_mail_to_bea("We have moved"))

    def open_the_door(self) -> None:
        [party] = self.ask("GET", f"/sales/{self.sale}/door?q=priya")["parties"]
        self.assertEqual((party["name"], party["has_card"]), ("Bea", True))
        arrival = ("POST", f"/sales/{self.sale}/arrivals", {"account": party["account"]})
        self.assertEqual(self.ask(*arrival)["counts"], {"arrived": 3, "coming": 3, "here": 3})
        self.ask(*arrival, 409)
        self.ask("POST", f"/auctions/{self.lot}/bid", {"amount": 65}, person=self.bea)

    def cut_the_power(self):
        for process in self.processes():
            process.kill()
        later = CLOCK["clock_at"](time.time() + OUTAGE_S)
        for process in self.processes():
            process.environment |= later
            process.start()
            self.addCleanup(CLOCK["remove_shared_memory"], process.pid)
        outage = wait_for(lambda: self.ask("GET", "/setup")["outage"], 30, "the outage is shown")
        self.assertAlmostEqual(outage["until"] - outage["from"], OUTAGE_S, delta=120)
        self.assertEqual((outage["extended"], outage["overdue"]), (1, [self.lot]))
        self.ask("POST", "/setup/dismiss", {"notice": "outage"}, 204)
        self.wait_until_settled()
        for machine in self.machines:
            self.assertIsNone(read_setup(machine, self.owner)["outage"])

    def sell_and_pay(self):
        for machine in self.machines:
            self.assertEqual(machine.call("GET", "/api/me").json["access"], "accounts")
            self.assert_answer(machine.bid(self.lot, "a stranger", 500), 401)
        self.ask("POST", f"/auctions/{self.lot}/bid", {"amount": 70}, person=self.ann)
        self.ask("POST", f"/auctions/{self.lot}/close")
        self.ask("POST", f"/sales/{self.sale}/close")
        wait_for(lambda: any("Lamp" in mail["Subject"]
                             for mail in self.mails.mails_to("ann@example.org")), 60, "her win")
        self.invoice = f"/sales/{self.sale}/invoices/{self.ann.number}"
        page = urlsplit(self.ask("POST", self.invoice + "/checkout", {}, person=self.ann)["url"])
        call(page.port, "POST", page.path)
        self.ask("POST", self.invoice + "/checkout/check", {}, person=self.ann)
        wait_for(lambda: self.ask("GET", self.invoice)["invoice"]["paid"] == 70, 30, "her payment")

    def enter_a_late_cheque(self):
        day = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 3 * 86_400))
        cheque = {"amount": 30, "donation": 30, "method": "cheque", "received_on": day}
        [receipt] = self.ask("POST", self.invoice + "/payments", cheque)["invoice"]["gift_receipts"]
        self.assertEqual((receipt["name"], receipt["gift"], receipt["lines"][-1]["date"]),
                         ("Ann", 30, day))

    def deliver_to_a_corrected_address(self):
        [card] = self.ask("POST", "/accounts", {}, 201)["accounts"]
        stranger, account = sign_in(self.gavel, card["link"], "Bob"), f"/accounts/{card['number']}"
        self.ask("PUT", account + "/email", {"email": "bop@example.org"}, 204)
        self.ask("PUT", account + "/email",
                 {"email": "bob@example.org", "replaces": "bop@example.org"}, 204)
        self.ask("GET", "/me/invoices", None, 401, stranger)
        self.ask("PUT", account + "/address", {"address": "2 Quarry Lane"}, 204)
        week = self.ask("POST", "/sales", {"name": "Week", "currency": "GBP", "delivery": True},
                        201)["sale"]["id"]
        self.ask("POST", f"/sales/{week}/open")
        lot = self.ask("POST", "/auctions", {
            "sale_id": week, "name": "Jug", "starting_bid": 10, "duration_seconds": LOT_S},
            201)["auction"]["id"]
        self.ask("POST", f"/auctions/{lot}/bid", {"bidder": stranger.name, "amount": 20})
        self.ask("POST", f"/sales/{week}/end_timed_lots")
        bill = f"/sales/{week}/invoices/{card['number']}"
        self.ask("PUT", bill + "/delivery", {"method": "deliver"})
        self.ask("PUT", bill + "/delivery/postage", {"amount": 5})
        self.ask("POST", bill + "/payments", {"amount": 25, "method": "transfer"})
        sent = self.ask("POST", bill + "/delivery/parcels", {"tracking": "AB 12"})["invoice"]
        self.assertEqual((sent["balance"], sent["delivery"]["state"]), (0, "done"))
        wait_for(lambda: any("AB 12" in text_of(mail)
                             for mail in self.mails.mails_to("bob@example.org")), 60, "his parcel")
        self.assertEqual(self.mails.mails_to("bop@example.org"), [])

    def back_up_and_restore(self):
        def is_saved():
            backup = self.ask("GET", "/setup")["backup"]
            return (backup["last_good_at"] or 0) > time.time() + OUTAGE_S / 2

        wait_for(is_saved, 60, "the closed sale has its scheduled backup")
        for machine in self.machines:
            (self.folder / "backup.tar").write_bytes(download_backup(machine, self.owner))
        restored = self.unstarted_platform(data_dir=str(self.folder / "restored"))
        ended = run_gavel("restore", str(self.folder / "backup.tar"),
                          environment=restored.environment)
        self.assertEqual(ended.status, 0, ended)
        self.assertNotIn("lacks", ended.stdout)
        setup = read_setup(restored.start(), self.owner)
        self.assertEqual(restored.call("GET", "/api" + self.invoice, None, self.ann.headers)
                         .json["invoice"]["paid"], 100)
        own = restored.call("GET", f"/api/sales/{self.sale}/seats", None, self.bea.headers)
        self.assertEqual([(seat["name"], seat["arrived"]) for seat in own.json["seats"]],
                         [("Bea", True), (COMPANION, True), (None, True)])
        self.assertEqual((setup["refusal"], setup["mail"], setup["settings"]["ACCESS"]["value"]),
                         ("setup_link_needed", None, "accounts"))
        wait_for(lambda: {"MAIL_URL", "STRIPE_SECRET_KEY"} <=
                 set(read_setup(restored, self.owner)["to_enter"]), 10, "it asks for the secrets")
        restored.stop()

    def search_for_secrets(self):
        self.assertNotIn(COMPANION, str(self.ask("GET", "/audit")))
        ended = run_gavel("export", self.log_url(), "-")
        self.assertEqual(ended.status, 0, ended)
        head, _, entries = ended.stdout.partition("\n")
        records = json.loads(head)["people"]
        self.assertIn(b"The gym".hex(), entries)
        self.assertNotIn(COMPANION.encode().hex(), entries)
        [sealed] = self.sealed_copies()
        self.assertNotIn(sealed.encode(), b"".join(map(bytes.fromhex, records)))
        self.assertEqual(files_with(sealed, self.folder), [])
        self.assertNotEqual(files_with(sealed, *self.folders()), [])
        for secret in (PASSWORD, self.stripe["STRIPE_SECRET_KEY"]):
            self.assertNotIn(secret.encode(), b"".join(self.seen))
            self.assertNotIn(secret.encode().hex(), ended.stdout)
            self.assertEqual(files_with(secret, self.folder, *self.folders()), [])

    def start_house(self, settings):
        self.settings = settings
        self.gavel = self.platform(environment=settings)
        self.machines = [self.gavel]

    def log_url(self):
        return self.gavel.log_url

    def sealed_copies(self):
        """The encrypted secrets, once for each secret of the cluster."""
        token = {"Gavel-Cluster-Token": self.gavel.one.environment["CLUSTER_TOKEN"]}
        answer = self.gavel.call("GET", "/house_setup", None, token, "auction_service")
        return answer.json.get("sealed", "").split()


class OneProcess(Evening, SystemTest):
    needs_log_file = True


@extended
class SeparateServices(Evening, RaftTest):
    def start_house(self, settings):
        self.nodes = self.cluster(3, environment=settings)
        port = free_port(SERVICES_HOST)
        self.gavel = self.unstarted_platform(
            separate=True, coordinators=1, auctions=self.nodes.urls,
            environment={"BACKUP_SERVICE_URL": url_of(port), "BACKUP_SERVICE_PORT": str(port)})
        self.gavel.add_process("backup_service", {"SERVICE": "backup_service",
                                                  "BACKUP_DIR": str(self.folder / "saved")})
        self.machines = [self.gavel.start()]

    def processes(self):
        return [node.process for node in self.nodes.nodes.values()] + super().processes()

    def folders(self):
        return [self.nodes.folder, self.gavel.folder]

    def log_url(self):
        return str(self.nodes.wait_leader().data_dir / "raft.db")

    def sealed_copies(self):
        answer = self.nodes.wait_leader().call("GET", "/house_setup", None, CLUSTER)
        return answer.json["sealed"].split()

    def suffer(self):
        self.gavel.processes["backup_service"].stop()
        wait_for(lambda: self.ask("GET", "/cluster")["health"] == {
            "state": "degraded", "problems": [{"code": "backup_service_lost", "subject": ""}]},
            10, "the loss is reported")
        self.gavel.start()
        self.nodes.wait_leader().kill()


class SeveralMachines(Evening):
    """The first machine is set up alone, and is lost. Then the others replace their secret."""

    def grow(self):
        for _ in range(2):
            self.machines.append(self.platform(environment=self.settings | self.joining()))
        self.gavel = self.machines[-1]

    def cut_the_power(self):
        """Each leader sends a mail again until one has led for a second and logged its delivery.
        suffer() changes the leader faster than that, so the ticket's delivery is logged first."""
        def is_logged():
            [outbox] = [json.loads(one["value"])
                        for one in ask_node(self.gavel, "GET", "/settings").json["settings"]
                        if one["name"] == "outbox-mail"]
            return outbox.get("done_index", 0) > self.unpaid_index and not outbox["open"]

        wait_for(is_logged, 30, "the log has the delivery of the ticket")
        super().cut_the_power()

    def suffer(self):
        self.machines.pop(0).kill()
        for own, other in ((CLUSTER_TOKEN, NEW_TOKEN), (NEW_TOKEN, CLUSTER_TOKEN), (NEW_TOKEN, "")):
            for machine in self.machines:
                machine.one.environment |= {"CLUSTER_TOKEN": own, "OTHER_CLUSTER_TOKEN": other}
                machine.restart()
            wait_for(lambda: len(self.sealed_copies()) == (2 if other else 1), 30,
                     "a leader has sealed the secrets again")
        for machine in self.machines:
            machine.wait_ready()
        setup = self.ask("GET", "/setup")
        self.assertEqual((setup["to_enter"], setup["outage"]), ([], None))


@extended
class RaftMachines(SeveralMachines, SystemTest):
    needs_log_file = True

    def joining(self):
        return {"JOIN": self.gavel.environment["AUCTION_SERVICE_URL"]}

    def grow(self):
        super().grow()
        wait_voters(self.machines)


@extended
class PostgresMachines(SeveralMachines, PostgresTest):
    def joining(self):
        return {"AUCTION_LOG": self.gavel.log_url}


if __name__ == "__main__":
    main()
