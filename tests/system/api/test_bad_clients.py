#!/usr/bin/env python3
"""Slow, stalled and numerous clients do not affect others."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import resource
import socket
import threading
import time

from harness.figures import note_figure
from harness.http_client import Client, open_socket, read_answer, reset
from harness.inspect_process import memory_limit_kb, open_connections, resident_kb
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

LAMP = {"name": "Lamp", "starting_bid": 5}
HEAD = b"POST /api/auctions HTTP/1.1\r\nHost: test\r\n"
BODY = json.dumps(LAMP).encode()
LENGTH = b"Content-Length: %d\r\n" % len(BODY)
CHUNKED = b"Transfer-Encoding: chunked\r\n"
STREAM = b"GET /api/updates/stream HTTP/1.1\r\nHost: test\r\nAccept: text/event-stream\r\n\r\n"


class BadClients(SystemTest):
    """Each test starts a platform, because it measures memory and connections."""

    def test_a_request_that_takes_ten_seconds_gets_408_while_others_are_served(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        answers = []

        def drip(at_once: bytes, slowly: list[bytes]) -> None:
            """Sends one piece a second."""
            with open_socket(port) as connection:
                connection.sendall(at_once)
                began_s = time.monotonic()
                connection.settimeout(1)
                for piece in slowly[:30]:
                    connection.sendall(piece)
                    try:
                        connection.recv(1, socket.MSG_PEEK)  # waits at most a second
                    except TimeoutError:
                        continue
                    answers.append((read_answer(connection), time.monotonic() - began_s))
                    return

        whole = HEAD + LENGTH + b"\r\n"
        def single(text: bytes) -> list[bytes]:
            return [bytes([byte]) for byte in text]

        slow = [threading.Thread(target=drip, args=parts) for parts in
                ((b"", single(whole)), (whole, single(BODY)),
                 (HEAD + CHUNKED + b"\r\n", single(b"1;" + b"x" * 50)),
                 (HEAD, [b"X-%d: y\r\n" % number for number in range(30)]))]
        for thread in slow:
            thread.start()
        slowest_s = 0.0
        with gavel.client() as client:
            while any(thread.is_alive() for thread in slow):
                began_s = time.monotonic()
                self.assert_answer(client.post("/api/auctions", LAMP), 201)
                slowest_s = max(slowest_s, time.monotonic() - began_s)
                time.sleep(0.02)
        self.assertEqual(len(answers), len(slow), "all requests were answered")
        for answer, took_s in answers:
            self.assert_answer(answer, 408)
            self.assertEqual(answer.error, "the request was not complete in time")
            self.assertGreater(took_s, 9)
        note_figure("408 for a request that drips", max(took_s for _, took_s in answers), "s", 12.5)
        note_figure("slowest create beside dripping requests", slowest_s * 1000, "ms", 1000)

    def test_a_stream_that_is_never_read_costs_little_memory(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        auction = gavel.create()["id"]
        stalled = open_socket(port, receive_buffer_bytes=4096)
        self.addCleanup(stalled.close)
        stalled.sendall(STREAM)
        bids = 2000
        with StreamReader(port) as stream, gavel.client() as client:
            stream.snapshot()
            before_kb = resident_kb(gavel.one.pid)
            peak_kb = 0
            for i in range(bids):
                answer = client.post(f"/api/auctions/{auction}/bid",
                                     {"bidder": "alice", "amount": 100 + i},
                                     {"Prefer": "return=minimal"})
                self.assert_answer(answer, 200)
                if i % 100 == 0:
                    peak_kb = max(peak_kb, resident_kb(gavel.one.pid))
            # The text of these events has more than 100 MB.
            changes = stream.changes(2 * bids, 60)
            peak_kb = max(peak_kb, resident_kb(gavel.one.pid))
            note_figure("memory for a stream that is never read", (peak_kb - before_kb) / 1000,
                        "MB", 40)
            self.assertLess(peak_kb - before_kb, memory_limit_kb(100_000), "the text is not kept")
            self.assertEqual([len(event.json["bids"]) for event in changes[0::2]],
                             list(range(1, bids + 1)))

    def test_bids_are_accepted_beside_ten_thousand_idle_connections(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
        with contextlib.ExitStack() as stack:
            idle = [stack.enter_context(open_socket(port)) for _ in range(min(10_000, hard - 500))]
            for connection in idle[:500]:
                connection.sendall(b"GET /livez HTTP/1.1\r\nHost: test\r\n\r\n")
            for connection in idle[:500]:
                self.assertEqual(read_answer(connection).status, 200)
            for connection in idle[500:750]:
                connection.sendall(b"GET /livez HT")  # half a request
            auction = gavel.create()["id"]
            with gavel.client() as client:
                began_s = time.monotonic()
                for i in range(300):
                    answer = client.post(f"/api/auctions/{auction}/bid",
                                         {"bidder": "a", "amount": 60 + i},
                                         {"Prefer": "return=minimal"})
                    self.assert_answer(answer, 200)
                note_figure(f"300 bids beside {len(idle)} idle connections",
                            time.monotonic() - began_s, "s", 10)
            note_figure(f"memory with {len(idle)} idle connections",
                        resident_kb(gavel.one.pid) / 1000, "MB", 70)
        self.assert_answer(gavel.call("GET", "/livez"), 200)

    def test_without_file_descriptors_new_connections_wait(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        with gavel.client() as kept:
            self.assert_answer(kept.get("/livez"), 200)
            open_files = len(os.listdir(f"/proc/{gavel.one.pid}/fd"))
            resource.prlimit(gavel.one.pid, resource.RLIMIT_NOFILE,
                             (open_files + 50, open_files + 50))
            with contextlib.ExitStack() as many:
                waiting = [many.enter_context(open_socket(port)) for _ in range(200)]
                wait_for(lambda: "out of file descriptors" in gavel.one.log(), 10,
                         "accepting pauses")
                # Open connections are served, and writes are stored.
                auction = kept.post("/api/auctions", LAMP)
                self.assert_answer(auction, 201)
                waiting[-1].sendall(b"GET /livez HTTP/1.1\r\nHost: test\r\n\r\n")
                for connection in waiting[:-1]:
                    connection.close()
                self.assert_answer(read_answer(waiting[-1]), 200)
            self.assert_answer(kept.get("/readyz"), 200)
        self.assertTrue(gavel.one.running)

    def test_a_half_closed_stream_is_ended(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        with open_socket(port) as half:
            half.sendall(STREAM)
            half.recv(1)
            half_port = half.getsockname()[1]
            half.shutdown(socket.SHUT_WR)
            wait_for(lambda: half_port not in open_connections(port), 10,
                     "the server has closed its side")
        wait_for(lambda: gavel.call("GET", "/api/status").json["stream"]["subscribers"] == 0, 10,
                 "there is no subscriber")

    def test_a_reset_at_any_moment_leaves_no_connection_open(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        auction = gavel.create(description="d" * 9000)["id"]
        request = HEAD + LENGTH + b"\r\n" + BODY
        random = self.seeded()
        ports = []
        for i in range(300):
            connection = open_socket(port)
            ports.append(connection.getsockname()[1])
            kind = i % 4
            if kind == 0:
                connection.sendall(request[:random.randrange(len(request))])
            elif kind == 1:
                connection.sendall(request)
            elif kind == 2:
                connection.sendall(STREAM)
                connection.recv(random.randrange(1, 300))
            else:
                connection.sendall(b"GET /api/auctions HTTP/1.1\r\nHost: test\r\n\r\n" * 20)
                connection.recv(random.randrange(1, 3000))
            reset(connection)
            if i % 10 == 0:
                self.assert_answer(gavel.bid(auction, "a", 100 + i), 200)
        wait_for(lambda: open_connections(port).isdisjoint(ports), 10,
                 "the server has closed its connections")
        self.assertTrue(gavel.one.running)
        self.assertNotIn("error", gavel.one.log())

    def test_a_stalled_reader_of_large_answers_delays_no_other_client(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        for _ in range(100):
            gavel.create(description="d" * 10_000)
        stalled = open_socket(port, receive_buffer_bytes=4096)
        self.addCleanup(stalled.close)
        stalled.sendall(b"GET /api/auctions HTTP/1.1\r\nHost: test\r\n\r\n" * 200)
        with Client(port) as client:
            for _ in range(20):
                self.assertGreater(len(client.get("/api/auctions").body), 1_000_000)
        used_kb = resident_kb(gavel.one.pid)
        note_figure("memory with 200 unread answers of 1 MB", used_kb / 1000, "MB", 80)
        self.assertLess(used_kb, memory_limit_kb(200_000), "they are not rendered in advance")
        self.assertIn(stalled.getsockname()[1], open_connections(port))

    def test_stalled_phones_do_not_block_the_reads_of_their_hall(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        for _ in range(60):
            gavel.create(description="d" * 10_000)
        before_kb = resident_kb(gavel.one.pid)

        def stall(path: str) -> int:
            """Returns the connection's port, once its response has begun."""
            phone = self.enterContext(open_socket(port, 5, 4096))
            phone.sendall(f"GET {path} HTTP/1.1\r\nHost: test\r\n\r\n".encode())
            phone.recv(1, socket.MSG_PEEK)
            return phone.getsockname()[1]

        few = {stall("/api/updates") for _ in range(12)}
        self.assert_answer(gavel.call("GET", "/api/updates", timeout_s=5), 200)
        self.assertLessEqual(few, open_connections(port), "they may get their signal back")
        # These responses exceed the limit of one address, so the stalled ones make room.
        for path in ("/api/updates", "/api/auctions") * 25:
            stall(path)
        self.assert_answer(gavel.call("GET", "/api/updates", timeout_s=5), 200)
        self.assertFalse(few <= open_connections(port))
        self.assertLess(resident_kb(gavel.one.pid) - before_kb, memory_limit_kb(100_000))

    def test_large_headers_affect_no_other_request_of_the_batch(self):
        gavel = self.platform(separate=True)
        port = gavel.ports["gateway"]

        def bid(auction: str, amount: int, header: str, size: int) -> bytes:
            """`size`: the number of bytes before the body."""
            body = json.dumps({"bidder": "alice", "amount": amount})
            head = (f"POST /api/auctions/{auction}/bid HTTP/1.1\r\nHost: test\r\n"
                    f"Content-Length: {len(body)}\r\n{header}")
            return (head + "x" * (size - len(head) - 4) + "\r\n\r\n" + body).encode()

        # Status of bids with headers of the largest size that the gateway accepts.
        large = {"Prefer: ": 200, "Authorization: ": 200, "Authorization: Bearer ": 200,
                 "Idempotency-Key: ": 400, "X-Other: ": 200}
        headers = ["Prefer: return=minimal, "] * 8 + list(large)
        auctions = [gavel.create()["id"] for _ in headers]
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(open_socket(port)) for _ in headers]
            for amount in range(100, 140):
                # Sent at the same time, so that the gateway combines them in one batch.
                for i, connection in enumerate(connections):
                    connection.sendall(bid(auctions[i], amount, headers[i],
                                           200 if i < 8 else 16 * 1024))
                self.assertEqual([read_answer(connection).status for connection in connections],
                                 [200] * 8 + list(large.values()))

    def test_unread_bulk_answers_are_not_kept_and_block_no_other_client(self):
        for separate in (False, True):
            with self.subTest(separate=separate):
                self._leave_bulk_answers_unread(self.platform(separate=separate))

    def _leave_bulk_answers_unread(self, gavel) -> None:
        def memory_kb() -> int:
            return sum(resident_kb(process.pid) for process in gavel.processes.values())

        def bulk(first: int, count: int) -> bytes:
            return json.dumps({"bids": [{"bidder": "alice", "amount": first + number}
                                        for number in range(count)]}).encode()

        auctions = [gavel.create()["id"] for _ in range(20)]
        for auction in auctions:
            for first in (1_000, 2_000):
                answer = gavel.call("POST", f"/api/auctions/{auction}/bids/bulk",
                                    bulk(first, 1_000), {"Prefer": "return=minimal"})
                self.assert_answer(answer, 200)
        calm = gavel.create()["id"]
        before_kb = memory_kb()
        with contextlib.ExitStack() as stack:
            stalled = []
            for auction in auctions:
                stalled.append(stack.enter_context(open_socket(gavel.ports["gateway"], 120, 4096)))
                body = bulk(3_000, 200)  # 30 MB of answer
                stalled[-1].sendall(f"POST /api/auctions/{auction}/bids/bulk HTTP/1.1\r\n"
                                 f"Host: test\r\nContent-Length: {len(body)}\r\n\r\n"
                                 .encode() + body)
            stalled[0].recv(1, socket.MSG_PEEK)
            slowest_s, most_kb = 0.0, 0
            with Client(gavel.ports["gateway"], source="127.0.0.2") as other:
                for amount in range(100, 300):
                    began_s = time.monotonic()
                    self.assert_answer(other.post(f"/api/auctions/{calm}/bid",
                                                  {"bidder": "bob", "amount": amount},
                                                  {"Prefer": "return=minimal"}), 200)
                    slowest_s = max(slowest_s, time.monotonic() - began_s)
                    most_kb = max(most_kb, memory_kb() - before_kb)
            beside = f"20 unread bulk answers, {len(gavel.processes)} processes"
            note_figure(f"slowest bid beside {beside}", slowest_s * 1000, "ms", 500)
            note_figure(f"memory for {beside}", most_kb / 1000, "MB", 60)
            self.assertLess(most_kb, memory_limit_kb(300_000), "their 600 MB are not kept")
            # A client that reads gets the whole answer.
            answer = http.client.HTTPResponse(stalled[0])
            answer.begin()
            results = json.loads(answer.read())["results"]
            self.assertEqual([len(result["response"]["auction"]["bids"]) for result in results],
                             list(range(2_001, 2_201)))


if __name__ == "__main__":
    main()
