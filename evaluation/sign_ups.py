#!/usr/bin/env python3
"""Measures how fast a hall of guests signs up by mail, and how much memory people need.

    evaluation/sign_ups.py build/release/gavel

It starts three machines and an SMTP server (python3-aiosmtpd). All guests request a link at once,
each at one of the machines, and sign in with it and a name. Then it adds further people, each with
a name and an address but no session, and compares the resident memory of each machine with that
before. Exits with 1 if a result is above its limit.
"""

from __future__ import annotations

import argparse
import contextlib
import email
import email.policy
import http.client
import json
import queue
import re
import secrets
import statistics
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from aiosmtpd.controller import Controller

import servers
from servers import node_url

TOKEN = secrets.token_urlsafe()
CLUSTER = {"Gavel-Cluster-Token": TOKEN}
WAIT_S = 120.0
WRITERS = 100  # of the further people


class Inboxes:
    """The handler of the SMTP server. It keeps the mails of each guest."""

    def __init__(self, addresses: list[str]):
        self._mails: dict[str, queue.Queue[bytes]] = {one: queue.Queue() for one in addresses}

    async def handle_DATA(self, _server: object, _session: object, envelope: Any) -> str:
        self._mails[envelope.rcpt_tos[0]].put(envelope.content)
        return "250 OK"

    def link_for(self, address: str) -> str:
        mail: Any = email.message_from_bytes(self._mails[address].get(timeout=WAIT_S),
                                             policy=email.policy.default)
        return re.findall(r"\S+/#/in/\S+", mail.get_body(("plain",)).get_content())[0]


def start_machines(stack: contextlib.ExitStack, executable: str,
                   mail_port: int) -> list[servers.Server]:
    settings = {"ACCESS": "accounts", "CLUSTER_TOKEN": TOKEN,
                "MAIL_URL": f"smtp://127.0.0.1:{mail_port}?from=auction@example.org"}
    return servers.joined_machines(stack, executable, settings)


def sign_up(machine: servers.Server, inboxes: Inboxes, address: str) -> tuple[int, float]:
    """The guest's account, and the seconds from the request of the link until the guest has it."""
    began = time.perf_counter()
    servers.exchange(f"{machine.url}/api/sign_in", {"email": address})
    answer = servers.exchange(f"{machine.url}/api/sign_in",
                              {"link": inboxes.link_for(address), "name": address.split("@")[0]})
    return answer["account"]["number"], time.perf_counter() - began


def measure_sign_ups(machines: list[servers.Server], inboxes: Inboxes,
                     addresses: list[str]) -> float:
    """Prints the times. Returns the seconds until the last guest is signed in."""
    began = time.perf_counter()
    with ThreadPoolExecutor(len(addresses)) as pool:
        guests = [pool.submit(sign_up, machines[number % len(machines)], inboxes, address)
                  for number, address in enumerate(addresses)]
        accounts, times_s = zip(*(guest.result() for guest in guests))
    seconds = time.perf_counter() - began
    if len(set(accounts)) != len(addresses):
        raise servers.ServerError("some guests share an account")
    print(f"{len(addresses)} guests signed up on {len(machines)} machines in {seconds:.2f} s; "
          f"one waited {statistics.median(times_s):.2f} s (median), {max(times_s):.2f} s at most",
          flush=True)
    return seconds


def add_people(machine: servers.Server, numbers: range) -> None:
    """By the request with which the accounts service signs a guest up."""
    connection = http.client.HTTPConnection(node_url(machine).removeprefix("http://"),
                                            timeout=WAIT_S)
    with contextlib.closing(connection):
        for number in numbers:
            address = f"firstname.surname{number}@example.org"
            person = {"name": f"Firstname Surname {number}", "email": address, "language": "en",
                      "key": secrets.token_urlsafe(16)}
            body = json.dumps({"identity": f"email {address}", "patch": person})
            connection.request("POST", "/people", body.encode(), CLUSTER)
            answer = connection.getresponse()
            text = answer.read().decode()
            if answer.status != 200:
                raise servers.ServerError(f"person {number}: {answer.status} {text}")


def people_of(machine: servers.Server) -> int:
    request = urllib.request.Request(f"{node_url(machine)}/metrics", headers=CLUSTER)
    with urllib.request.urlopen(request, timeout=WAIT_S) as answer:
        found = re.findall(r"^gavel_people(?:\{.*\})? (\S+)$", answer.read().decode(), re.MULTILINE)
    return int(float(found[0]))


def resident_mb(machine: servers.Server) -> float:
    status = Path(f"/proc/{machine.pid}/status").read_text(encoding="utf-8")
    return int(re.findall(r"VmRSS:\s+(\d+) kB", status)[0]) * 1024 / 1e6


def measure_memory(machines: list[servers.Server], guests: int, people: int) -> float:
    """Prints a table. Returns the largest growth of a machine, in MB."""
    before_mb = [resident_mb(machine) for machine in machines]
    with ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(lambda first: add_people(machines[0], range(first, people, WRITERS)),
                      range(WRITERS)))
    servers.wait_for(lambda: all(people_of(machine) == guests + people for machine in machines),
                     "all machines have all people")
    added_mb = [resident_mb(machine) - before for machine, before in zip(machines, before_mb)]
    print(f"\n| machine | MB before | MB added by {people:,} people |\n|---|---:|---:|")
    for number, (before, added) in enumerate(zip(before_mb, added_mb), 1):
        print(f"| {number} | {before:.1f} | {added:.1f} |")
    return max(added_mb)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--guests", type=int, default=300, choices=range(1, 1_001), metavar="N",
                        help="who sign up at once, at most 1000 (300)")
    parser.add_argument("--people", type=int, default=100_000, help="further ones (100000)")
    parser.add_argument("--limit-s", type=float, default=10.0, help="for all guests (10)")
    parser.add_argument("--limit-mb", type=float, default=50.0, help="for each machine (50)")
    options = parser.parse_args()
    addresses = [f"guest{number}@example.org" for number in range(options.guests)]
    inboxes = Inboxes(addresses)
    mail_port = int(servers.port_of(servers.free_urls(1)[0]))
    with contextlib.ExitStack() as stack:
        smtp = Controller(inboxes, hostname="127.0.0.1", port=mail_port, ready_timeout=WAIT_S)
        smtp.start()
        stack.callback(smtp.stop)
        machines = start_machines(stack, options.executable, mail_port)
        seconds = measure_sign_ups(machines, inboxes, addresses)
        added_mb = measure_memory(machines, options.guests, options.people)
    return 0 if seconds <= options.limit_s and added_mb <= options.limit_mb else 1


if __name__ == "__main__":
    sys.exit(main())
