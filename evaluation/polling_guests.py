#!/usr/bin/env python3
"""Measures a sale whose guests all poll, because their network holds the event stream back.

    evaluation/polling_guests.py build/release/gavel

The house has accounts and the default rate limits, and all requests come from one address, through
the frontend. Each phone keeps a connection, begins with a snapshot, and polls each second with
gzip, as the page of a live sale does. Like the page, it also tests the stream for 5 s in each 15 s.
Meanwhile signed-in guests bid on 100 lots. A sample of the delay is the time from before a bid's
request until one phone has unpacked it; no browser draws it. Exits with 1 above a limit.
"""

from __future__ import annotations

import argparse
import asyncio
import gzip
import json
import re
import resource
import statistics
import sys
import tempfile
import time
import uuid
from pathlib import Path

import servers
from large_sales import print_results
from real_bids.house import House, signed_in

LOTS, BIDDERS = 100, 20
POLL_S, PROBE_S, PROBE_EVERY_S = 1.0, 5.0, 15.0
WARM_UP_S = 5.0  # the phones arrive during this time
BID = re.compile(rb'"amount":(\d+)')


class Connection:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter):
        self._reader = reader
        self._writer = writer

    @classmethod
    async def to(cls, port: int) -> Connection:
        return cls(*await asyncio.open_connection("127.0.0.1", port))

    async def head(self, line: str, headers: str = "", body: str = "") -> bytes:
        """Sends a request, and returns the head of its response in lower case."""
        self._writer.write(f"{line} HTTP/1.1\r\nHost: localhost\r\nAccept-Encoding: gzip\r\n"
                           f"Content-Length: {len(body)}\r\n{headers}\r\n{body}".encode())
        return (await self._reader.readuntil(b"\r\n\r\n")).lower()

    async def ask(self, line: str, headers: str = "", body: str = "") -> bytes | None:
        """The body of the response, or None for a refusal."""
        head = await self.head(line, headers, body)
        length = int(head.partition(b"content-length:")[2].partition(b"\r")[0])
        content = await self._reader.readexactly(length)
        if not head.startswith(b"http/1.1 200"):
            return None
        return gzip.decompress(content) if b"content-encoding: gzip" in head else content

    def close(self) -> None:
        self._writer.close()


class Evening:
    def __init__(self, house: House, port: int, seconds: float):
        self._house = house
        self._port = port
        self._sale = house.exchange("/api/sales", {"name": "Gala", "currency": "EUR"})["sale"]["id"]
        made = house.exchange("/api/auctions/bulk", {"auctions": [
            {"sale_id": self._sale, "name": f"Lot {number}", "description": "Fine. " * 60,
             "starting_bid": 1, "duration_seconds": 3_600} for number in range(LOTS)]})
        self._lots = [one["response"]["auction"]["id"] for one in made["results"]]
        house.exchange(f"/api/sales/{self._sale}/open", {})
        self._bids_end = time.monotonic() + WARM_UP_S + seconds
        self._end = self._bids_end + 3 * POLL_S
        self._sent_at: dict[bytes, float] = {}  # by the amount, which no two bids share
        self.bids_ms: list[float] = []
        self.delays_ms: list[float] = []
        self.refused = 0

    async def run(self, phones: int, bids_a_second: int) -> None:
        await asyncio.gather(
            self._bid(bids_a_second), *(self._poll(i / phones * WARM_UP_S) for i in range(phones)),
            *(self._probe(i / phones * PROBE_EVERY_S) for i in range(phones)))

    async def _poll(self, after_s: float) -> None:
        await asyncio.sleep(after_s)
        connection = await Connection.to(self._port)
        resume = ""
        while (began := time.monotonic()) < self._end:
            text = await connection.ask(f"GET /api/updates?notices=1&sale_id={self._sale}{resume}")
            now = time.monotonic()
            if text is None:
                self.refused += 1
            elif b"id: " in text:
                last_id = (b"\n" + text).rpartition(b"\nid: ")[2].partition(b"\n")[0]
                resume = f"&last_event_id={last_id.decode()}"
                self.delays_ms += [(now - self._sent_at[amount]) * 1000
                                   for event in text.split(b"event: history")[1:]
                                   for amount in BID.findall(event)[:1]]
            await asyncio.sleep(began + POLL_S - now)
        connection.close()

    async def _probe(self, after_s: float) -> None:
        due = time.monotonic() + after_s
        while due + PROBE_S < self._end:
            await asyncio.sleep(due - time.monotonic())
            connection = await Connection.to(self._port)
            head = await connection.head("GET /api/updates/stream?lots=&ping=1")
            self.refused += not head.startswith(b"http/1.1 200")
            await asyncio.sleep(PROBE_S)
            connection.close()
            due += PROBE_EVERY_S

    async def _bid(self, a_second: int) -> None:
        await asyncio.sleep(WARM_UP_S + POLL_S)
        connection = await Connection.to(self._port)
        amount = 1
        while (began := time.monotonic()) < self._bids_end:
            amount += 1
            guest = self._house.guests[amount % BIDDERS]
            self._sent_at[str(amount).encode()] = began
            answer = await connection.ask(
                f"POST /api/auctions/{self._lots[amount % LOTS]}/bid",
                f"Cookie: {guest.cookie}\r\nIdempotency-Key: {uuid.uuid4()}\r\n"
                "Prefer: return=minimal\r\n", json.dumps({"amount": amount}))
            self.refused += answer is None
            self.bids_ms.append((time.monotonic() - began) * 1000)
            await asyncio.sleep(began + 1 / a_second - time.monotonic())
        connection.close()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("executable")
    parser.add_argument("--phones", type=int, default=1_000, help="that poll (1000)")
    parser.add_argument("--bids", type=int, default=20, help="a second (20)")
    parser.add_argument("--seconds", type=float, default=20, help="of bidding (20)")
    options = parser.parse_args()
    most_files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    with (tempfile.TemporaryDirectory() as folder,
          servers.gavel(options.executable, Path(folder),
                        settings={"ACCESS": "accounts"}) as server):
        port = int(servers.port_of(server.commands["gavel"][1]["FRONTEND_URL"]))
        evening = Evening(signed_in(server, BIDDERS), port, options.seconds)
        began, used_s = time.monotonic(), sum(servers.thread_seconds(server.pid).values())
        asyncio.run(evening.run(options.phones, options.bids))
        used_s = sum(servers.thread_seconds(server.pid).values()) - used_s
        load = used_s / (time.monotonic() - began)
    print(f"{len(evening.bids_ms)} bids\n")
    return print_results([
        ("refused requests", evening.refused, 0),
        ("bids that a phone has missed",
         abs(len(evening.bids_ms) * options.phones - len(evening.delays_ms)), 0),
        ("from a bid to a phone, p99 ms",
         statistics.quantiles(evening.delays_ms, n=100)[-1], 2_000),
        ("response to a bid, p99 ms", statistics.quantiles(evening.bids_ms, n=100)[-1], 250),
        ("CPU time of Gavel, % of one core", load * 100, 50)])


if __name__ == "__main__":
    sys.exit(main())
