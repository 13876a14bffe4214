"""Prepares a server for real bids: signed-in accounts with limits, and lots with rules."""

from __future__ import annotations

import json
import os
import subprocess
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import servers
from bench import Bench, Result, median, table
from servers import Server

SETTINGS = {"ACCESS": "accounts", "RATE_LIMIT_PER_SECOND": "1000000"}
ACCOUNTS, LOTS = 5_000, 100
ACCOUNTS_AT_ONCE = 500  # the limit of one request
ACCOUNT_LIMIT = 1_000_000_000
WRITERS = 16
# The amounts in bid_requests.cpp rely on these rules.
RULES = {"starting_bid": 1, "currency": "EUR", "proxy": True, "increments": 1}


@dataclass
class Guest:
    number: int
    cookie: str

    @property
    def bidder(self) -> str:
        return f"#{self.number}"


@dataclass
class House:
    """A Gavel in one process, and the cookies of its people."""

    server: Server
    operator: str
    guests: list[Guest]

    def exchange(self, target: str, body: dict | None = None) -> dict:
        """A GET or POST of the operator."""
        return servers.exchange(self.server.url + target, body, {"Cookie": self.operator})

    def create_lots(self, fields: list[dict]) -> list[str]:
        """The ids of new lots, each with its fields and the rules."""
        with ThreadPoolExecutor(WRITERS) as pool:
            return list(pool.map(
                lambda one: self.exchange("/api/auctions", RULES | one)["auction"]["id"], fields))

    def write(self, lots: list[str], **further: Any) -> Path:
        """The file for the tools, in the server's folder."""
        path = self.server.folder / "house.json"
        cookies = [guest.cookie for guest in self.guests]
        path.write_text(json.dumps({"cookies": cookies, "lots": lots, **further}), encoding="utf-8")
        return path


def sign_in(server: Server, link: str) -> str:
    """The Cookie header of the account that the link signs in."""
    body = json.dumps({"link": link, "name": "Benchmark"}).encode()
    with urllib.request.urlopen(f"{server.url}/api/sign_in", body, timeout=60) as answer:
        return answer.headers["Set-Cookie"].partition(";")[0]


def signed_in(server: Server, guests: int) -> House:
    """Makes an operator and the guests."""
    (command, environment), = server.commands.values()
    link = subprocess.run([*command, "link"], env={**os.environ, **environment}, check=True,
                          capture_output=True, text=True).stdout.strip()
    house = House(server, sign_in(server, link), [])
    with ThreadPoolExecutor(WRITERS) as pool:
        for first in range(0, guests, ACCOUNTS_AT_ONCE):
            wanted = {"count": min(ACCOUNTS_AT_ONCE, guests - first), "limit": ACCOUNT_LIMIT}
            house.guests += pool.map(
                lambda card: Guest(card["number"], sign_in(server, card["link"])),
                house.exchange("/api/accounts", wanted)["accounts"])
    return house


def prepare(bench: Bench, server: Server) -> tuple[House, list[str]]:
    """The house, and the ids of its lots."""
    house = signed_in(server, bench.size(ACCOUNTS))
    return house, open_lots(house)


def open_lots(house: House) -> list[str]:
    """The ids of new lots that end in a day."""
    return house.create_lots([
        {"name": f"Lot {number}", "duration_seconds": 86_400,
         "soft_close": {"window_seconds": 120, "extension_seconds": 120}}
        for number in range(LOTS)])


def bids(bench: Bench, *options: object) -> Result:
    """Real bids on a fresh Gavel."""
    with bench.gavel(settings=SETTINGS) as server:
        house, lots = prepare(bench, server)
        return bench.load(server, "--real-bids", house.write(lots), *options)


def print_rounds(results: dict[str, list[Result]]) -> None:
    """Prints a row for each case: the medians of its rounds, and the sums of its refusals."""
    table("real bids|accepted/s|p50 ms|p99 ms|max ms|refused|failed",
          [(name, median(rounds, "accepted_per_second"),
            *(median(rounds, f"latency.{one}_us") / 1e3 for one in ("p50", "p99", "max")),
            *(sum(one[outcome] for one in rounds) for outcome in ("refused", "failed")))
           for name, rounds in results.items()])
