"""Fills a server with ended auctions whose texts, bidders and prices are like those of a real house.

Auctions run beside each other, so that their bids are mixed in the log. The same settings lead to
the same auctions.
"""

from __future__ import annotations

import json
import random
import socket
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Iterator

from http_exchange import RECEIVE_BYTES, ExchangeError, ResponseParser, parse_target

CATALOGUE = Path(__file__).parent / "catalogue/lots.json"
BIDDERS_OF_AN_AUCTION = 6
AUCTIONS_AT_A_TIME = 10  # of each connection


class Catalogue:
    """Lots and bidders that are put together from those of the catalogue."""

    def __init__(self, seed: int):
        self._random = random.Random(seed)
        lots = json.loads(CATALOGUE.read_text(encoding="utf-8"))
        self._names = [lot["name"] for lot in lots]
        self._sentences = [part for lot in lots for part in lot["description"].split(". ")]
        people = sorted({name for lot in lots for name, _ in lot["bids"]})
        first, last = zip(*(name.split(" ", 1) for name in people if " " in name))
        self._bidders = [f"{one} {other}" for one in first for other in last]

    def auction(self) -> dict:
        size = self._random.randint(10, 300)
        sentences = self._random.sample(self._sentences, 3)
        return {"name": self._random.choice(self._names),
                "description": f"{'. '.join(sentences)}. Length {size} cm.",
                "starting_bid": 5 * self._random.randint(1, 100)}

    def bids(self, starting_bid: int, count: int) -> Iterator[dict]:
        bidders = self._random.sample(self._bidders, BIDDERS_OF_AN_AUCTION)
        amount = starting_bid
        for _ in range(count):
            amount += 5 * self._random.randint(1, 4)
            yield {"bidder": self._random.choice(bidders), "amount": amount}

    def pick(self, count: int) -> int:
        return self._random.randrange(count)


class Connection:
    """A kept-alive connection that sends one request after the other."""

    def __init__(self, url: str, token: str = ""):
        self._headers = "Prefer: return=minimal\r\n"
        if token:
            self._headers += f"Authorization: Bearer {token}\r\n"
        self._target = parse_target(url)
        self._socket = socket.create_connection((self._target.host, self._target.port), 30)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._parser = ResponseParser()

    def post(self, path: str, body: dict) -> dict:
        self._socket.sendall(self._target.request(
            "POST", path, json.dumps(body, ensure_ascii=False).encode(), self._headers))
        while piece := self._socket.recv(RECEIVE_BYTES):
            if response := self._parser.feed(piece):
                if response.status >= 300:
                    raise ExchangeError(f"status {response.status}", response.body.decode())
                return response.json() if response.body else {}
        raise ExchangeError("connection closed")

    def close(self) -> None:
        self._socket.close()


def fill_over_one(url: str, auctions: int, bids: int, seed: int) -> None:
    catalogue, connection, open_auctions = Catalogue(seed), Connection(url), []
    while auctions > 0 or open_auctions:
        while auctions > 0 and len(open_auctions) < AUCTIONS_AT_A_TIME:
            lot = catalogue.auction()
            created = connection.post("/api/auctions", lot)["auction"]
            open_auctions.append((f"/api/auctions/{created['id']}",
                                  catalogue.bids(lot["starting_bid"], bids)))
            auctions -= 1
        place = catalogue.pick(len(open_auctions))
        path, offers = open_auctions[place]
        if bid := next(offers, None):
            connection.post(f"{path}/bid", bid)
        else:
            connection.post(f"{path}/close", {})
            del open_auctions[place]
    connection.close()


def fill(url: str, auctions: int, bids: int, connections: int = 4) -> None:
    """Creates so many auctions, places so many bids on each and closes them."""
    with ProcessPoolExecutor(connections) as pool:  # threads would wait for each other
        parts = [pool.submit(fill_over_one, url, (auctions + seed) // connections, bids, seed)
                 for seed in range(connections)]
        for part in parts:
            part.result()
