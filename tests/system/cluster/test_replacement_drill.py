#!/usr/bin/env python3
"""The drill of lost machines: all are replaced while guests sign up and bid, and nothing is lost.

    GAVEL_BIN=build/release/gavel python3 tests/system/cluster/test_replacement_drill.py
"""

from __future__ import annotations

import base64
import itertools
import re
import shutil
import threading
import time
import unittest
import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, Mapping

from harness import passkey
from harness.accounts import Person
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, Platform
from harness.http_client import HOST, Answer
from harness.images import image_file
from harness.machines import MachinesTest, ask_node, wait_voters
from harness.mail_server import MailServer, link_in, text_of
from harness.postgres import PostgresServer
from harness.program import main
from harness.raft_cluster import NO_ANSWER
from harness.waiting import limit_s, wait_for
from harness.webhook_receiver import Receiver

MOST_GUESTS = 300
VISITORS = 2  # at a time
PAUSE_S = 0.3  # between two guests of a visitor


@dataclass
class Guest:
    """Everything that Gavel has acknowledged about a guest, who has won one lot."""

    serial: int
    key: str
    person: Person | None = None
    image: str = ""
    lot: str = ""

    def __post_init__(self) -> None:
        self.name, self.email = f"Guest {self.serial}", f"guest{self.serial}@example.org"
        self.passkey_id = base64.urlsafe_b64encode(b"key%06d" % self.serial).decode()


def people_on(machine: Platform) -> int:
    metrics = ask_node(machine, "GET", "/metrics").body.decode()
    return int(re.findall(r"^gavel_people(?:\{.*\})? (\d+)", metrics, re.MULTILINE)[0])


class Balancer:
    """Sends a request to one machine after the other, until one decides it."""

    def __init__(self, machines: list[Platform]):
        self.machines = machines
        self._turns = itertools.count()

    def call(self, method: str, path: str, body: Any = None,
             headers: Mapping[str, str] | None = None, repeatable: bool = False) -> Answer:
        if repeatable:
            headers = {**(headers or {}), "Idempotency-Key": uuid.uuid4().hex}

        def decided() -> Answer | None:
            machines = list(self.machines)
            if not machines:
                return None
            try:
                answer = machines[next(self._turns) % len(machines)].call(method, path, body,
                                                                          headers)
            except NO_ANSWER:
                return None
            return None if answer.status in (502, 503, 504) else answer

        return wait_for(decided, 60, f"a machine decides {method} {path}")

    def expect(self, status: int, *request: Any, **options: Any) -> Answer:
        answer = self.call(*request, **options)
        assert answer.status == status, f"{request[:2]}: {answer}"
        return answer


class Crowd:
    """Guests who sign up by mail, add a passkey and win a lot with a picture, until end()."""

    def __init__(self, gavel: Balancer, server: MailServer):
        self.guests: list[Guest] = []
        self._gavel, self._server = gavel, server
        self._serials = iter(range(MOST_GUESTS))
        self._stop = threading.Event()
        self._pool = ThreadPoolExecutor(VISITORS)
        self._visitors = [self._pool.submit(self._run) for _ in range(VISITORS)]

    def _run(self) -> None:
        for serial in self._serials:
            self._visit(Guest(serial, passkey.new_key()))
            if self._stop.wait(limit_s(PAUSE_S)):
                return

    # A link is lost with the machine that is about to send it, and with the answer to its use.
    def _sign_up(self, guest: Guest) -> Person:
        for _ in range(4):
            before = len(self._server.mails_to(guest.email))
            self._gavel.expect(202, "POST", "/api/sign_in", {"email": guest.email})
            patience_s = time.monotonic() + limit_s(3)
            wait_for(lambda: self._server.mails_to(guest.email)[before:] or
                     time.monotonic() > patience_s, 10, "the mail comes or is given up")
            for mail in self._server.mails_to(guest.email)[before:]:
                answer = self._gavel.call("POST", "/api/sign_in",
                                          {"link": link_in(mail), "name": guest.name})
                if answer.status == 201:
                    return Person(answer.json["account"]["number"],
                                  {"Cookie": answer.headers["set-cookie"].split(";")[0]})
                assert answer.status == 410, str(answer)
        raise AssertionError(f"{guest.email} cannot sign up")

    def _visit(self, guest: Guest) -> None:
        gavel = self._gavel
        guest.person = person = self._sign_up(guest)
        account = f"/api/accounts/{person.number}"
        gavel.expect(200, "PATCH", account, {"limit": 100}, OPERATOR)
        gavel.expect(204, "PATCH", account,
                     passkey.registration(gavel, guest.key, guest.passkey_id), person.headers)
        uploaded = gavel.call("POST", "/api/images", image_file(guest.serial), OPERATOR)
        assert uploaded.status in (200, 201), str(uploaded)
        guest.image = uploaded.json["hash"]
        lot = {"name": f"Lot {guest.serial}", "starting_bid": 5, "duration_seconds": 3600,
               "images": [{"large": guest.image, "small": guest.image}]}
        guest.lot = gavel.expect(201, "POST", "/api/auctions", lot, OPERATOR,
                                 repeatable=True).json["auction"]["id"]
        gavel.expect(200, "POST", f"/api/auctions/{guest.lot}/bid", {"amount": 7}, person.headers,
                     repeatable=True)
        gavel.expect(200, "POST", f"/api/auctions/{guest.lot}/close", {}, OPERATOR)
        self.guests.append(guest)

    def wait_progress(self) -> None:
        goal = len(self.guests) + VISITORS + 1  # one of them has begun after now

        def is_reached() -> bool:
            for visitor in self._visitors:
                if visitor.done():
                    visitor.result()
            return len(self.guests) >= goal

        wait_for(is_reached, 60, "further guests have won")

    def end(self) -> None:
        self._stop.set()
        self._pool.shutdown()
        for visitor in self._visitors:
            visitor.result()


class ReplacementDrill(MachinesTest):
    def begin(self, machines: list[Platform]) -> None:
        """The crowd uses the machines that are in this list at the time."""
        self.allow_mails_at_least_once()
        self.receiver = Receiver()
        self.addCleanup(self.receiver.close)
        self.gavel = Balancer(machines)
        self.gavel.expect(201, "POST", "/api/webhooks",
                          {"url": self.receiver.url, "kinds": ["won"]}, OPERATOR)
        self.crowd = Crowd(self.gavel, self.server)
        self.addCleanup(self.crowd.end)
        self.crowd.wait_progress()

    def lose(self, *lost: Platform) -> None:
        for machine in lost:
            machine.kill()
        for machine in lost:
            self.gavel.machines.remove(machine)
            shutil.rmtree(machine.data_dir)

    def check_messages(self) -> None:
        for guest in self.crowd.guests:
            won = f'You have won "Lot {guest.serial}" for $7.00.'
            wait_for(lambda: any(won in text_of(mail)
                                 for mail in self.server.mails_to(guest.email)),
                     30, f"{guest.email} has the mail of the win")
        winners = {("auction.won", guest.person.name) for guest in self.crowd.guests}
        wait_for(lambda: set(self.receiver.events()) == winners, 30, "the webhook has all wins")

    def check_all_is_at(self, machine: Platform) -> None:
        guests = self.crowd.guests
        bills = machine.call("GET", "/api/settlement?limit=1000", headers=OPERATOR)
        self.assert_answer(bills, 200)
        self.assertEqual(
            {(row["bidder"], row.get("name"), lot["auction_id"], lot["price"])
             for row in bills.json["winners"] for lot in row["lots"]},
            {(guest.person.name, guest.name, guest.lot, 7) for guest in guests})
        accounts = machine.call("GET", "/api/accounts?limit=1000", headers=OPERATOR).json
        self.assertEqual(len(accounts["accounts"]), len(guests), "one account for an address")
        for guest in guests:
            me = self.me(machine, guest.person)
            self.assertEqual((me["name"], me["email"], list(me["passkeys"])),
                             (guest.name, guest.email, [guest.passkey_id]))
            self.assertEqual(machine.call("GET", f"/api/images/{guest.image}").body,
                             image_file(guest.serial))
        for guest in (guests[0], guests[len(guests) // 2], guests[-1]):
            signed_in = machine.call("POST", "/api/sign_in",
                                     passkey.assertion(machine, guest.key, guest.passkey_id))
            self.assert_answer(signed_in, 201)
            self.assertEqual(signed_in.json["account"]["number"], guest.person.number)
        webhooks = machine.call("GET", "/api/webhooks", headers=OPERATOR).json["webhooks"]
        self.assertEqual([webhook["url"] for webhook in webhooks], [self.receiver.url])

    def run_command(self, machine: Platform, *arguments: object) -> None:
        ended = run_gavel(*map(str, arguments), environment=machine.environment, seconds=60)
        self.assertEqual((ended.status, ended.stderr), (0, ""), ended)

    def check_end(self) -> None:
        self.crowd.end()
        self.check_messages()
        machines = list(self.gavel.machines)
        backups = [self.folder / f"backup{number}" for number in range(len(machines))]
        for machine, backup in zip(machines, backups):
            self.check_all_is_at(machine)
            self.run_command(machine, "backup", backup)
            self.run_command(machine, "backup", self.folder / "shared")
        self.lose(*machines)
        for backup in (*backups, self.folder / "shared"):
            restored = self.unstarted_machine()
            # Without the wait, each trial repeats the mails whose delivery its backup lacks.
            self.run_command(restored, "restore", backup)
            self.check_all_is_at(restored.start())
            restored.stop()

    def test_five_machines_are_replaced_two_at_a_time_and_the_first_one_first(self):
        machines = self.machines(5)
        self.begin(machines)
        self.run_command(machines[0], "backup", self.folder / "shared")
        for _ in range(3):
            numbers = [ask_node(one, "GET", "/raft/status").json["node_id"] for one in machines[:2]]
            self.lose(*machines[:2])
            self.crowd.wait_progress()
            for number in numbers:
                wait_for(lambda: ask_node(machines[0], "DELETE", f"/raft/members/{number}").status
                         in (200, 404), 30, f"machine {number} is removed")
            for _ in numbers:
                known = len(self.crowd.guests)
                machines.append(self.join(machines[-1]))
                wait_for(lambda: people_on(machines[-1]) >= known, 5, "it has all people")
            wait_voters(machines)
        self.crowd.wait_progress()
        self.check_end()

    @unittest.skipUnless(PostgresServer.is_installed(), "the package postgresql is not installed")
    def test_with_postgresql_all_disks_of_gavel_are_lost_at_once(self):
        database = PostgresServer()
        self.addCleanup(database.remove)
        url = database.start().new_database()

        def new_machine() -> Platform:
            machine = self.unstarted_machine({"AUCTION_LOG": url})
            machine.one.environment["ADVERTISE_URL"] = (
                f"http://{HOST}:{machine.ports['auction_service']}")
            return machine.start()

        machines = [new_machine(), new_machine()]
        self.begin(machines)
        self.run_command(machines[0], "backup", self.folder / "shared")
        self.lose(*machines)
        machines += [new_machine(), new_machine()]
        self.crowd.wait_progress()
        self.check_end()


if __name__ == "__main__":
    main()
