"""Machines that run all services, each with its own ports and data folder, and their guests."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Mapping, Sequence

from .accounts import ACCOUNTS, Person, change, sign_in
from .gavel_process import CLUSTER, OPERATOR, Platform
from .http_client import HOST, Answer
from .mail_server import MailServer, link_in
from .passkey import PUBLIC_URL
from .raft_cluster import DEFAULTS
from .system_test import SystemTest
from .waiting import wait_for


def ask_node(machine: Platform, method: str, path: str) -> Answer:
    return machine.call(method, path, headers=CLUSTER, service="auction_service")


def leader_of(machines: Sequence[Platform]) -> Platform:
    def leaders() -> list[Platform]:
        found = [machine for machine in machines
                 if ask_node(machine, "GET", "/raft/status").json.get("role") == "leader"]
        return found if len(found) == 1 else []

    return wait_for(leaders, 30, "exactly one machine leads")[0]


def wait_voters(machines: Sequence[Platform]) -> None:
    def roles() -> list[str]:
        answer = ask_node(leader_of(machines), "GET", "/raft/members")
        return [member["role"] for member in answer.json.get("members", ())]

    wait_for(lambda: roles() == ["voter"] * len(machines), 30, f"{len(machines)} machines vote")


def files_with(text: str, *folders: Path) -> list[Path]:
    found = []
    for file in (file for folder in folders for file in folder.rglob("*")):
        try:
            if file.is_file() and text.encode() in file.read_bytes():
                found.append(file)
        except FileNotFoundError:
            pass  # a journal that has just ended
    return found


class MachinesTest(SystemTest):
    """All machines of a test need accounts, and send their mails to `server`."""

    needs_log_file = True

    def setUp(self) -> None:
        self.server = MailServer()
        self.addCleanup(lambda: self.server.close())

    def unstarted_machine(self, settings: Mapping[str, str] | None = None) -> Platform:
        return self.unstarted_platform(environment={
            **ACCOUNTS, **DEFAULTS, "PUBLIC_URL": PUBLIC_URL, "MAIL_URL": self.server.url,
            "WEBHOOK_ALLOW_PRIVATE": "1", **(settings or {})})

    def machine(self, settings: Mapping[str, str] | None = None) -> Platform:
        return self.unstarted_machine(settings).start()

    def allow_mails_at_least_once(self) -> None:
        """For a test in which a machine stops, or another one can take the lead."""
        self.allow_fault("received copy [23] of", "the delivery may not have been recorded yet")

    def join(self, asked: Platform) -> Platform:
        self.allow_mails_at_least_once()
        return self.machine({"JOIN": f"http://{HOST}:{asked.ports['auction_service']}"})

    def machines(self, count: int) -> list[Platform]:
        """Each one joins through the one before."""
        machines = [self.machine()]
        while len(machines) < count:
            machines.append(self.join(machines[-1]))
        wait_voters(machines)
        return machines

    def mailed_link(self, gavel: Platform, email: str, **fields: str) -> str:
        """REQUIRES: no other mail to this address is under way"""
        before = len(self.server.mails_to(email))
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"email": email, **fields}), 202)
        return link_in(self.server.mail_to(email, before + 1))

    def guest(self, gavel: Platform, email: str, name: str | None = None, **fields: str) -> Person:
        """Signs up by mail, and gets a limit."""
        person = sign_in(gavel, self.mailed_link(gavel, email, **fields), name)
        change(gavel, person, limit=1_000_000)
        return person

    def guests(self, gavel: Platform, count: int) -> dict[str, Person]:
        """By their addresses."""
        emails = [f"guest{number}@example.org" for number in range(count)]
        with ThreadPoolExecutor(8) as pool:
            return dict(zip(emails, pool.map(lambda email: self.guest(gavel, email), emails)))

    def me(self, gavel: Platform, person: Person) -> dict:
        answer = gavel.call("GET", "/api/me", headers=person.headers)
        self.assert_answer(answer, 200)
        return answer.json["account"]

    def act(self, gavel: Platform, lot: str, action: str, person: Person | None = None,
            **body: object) -> None:
        """Without a person, the house acts."""
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/{action}", body,
                                      person.headers if person else OPERATOR), 200)

    def lot(self, gavel: Platform, name: str, *bidders: Person, **fields: object) -> str:
        """An open lot with bids of 60, 61, …"""
        lot = gavel.create(name, headers=OPERATOR, **{"duration_seconds": 3600, **fields})["id"]
        for number, person in enumerate(bidders):
            self.act(gavel, lot, "bid", person, amount=60 + number)
        return lot
