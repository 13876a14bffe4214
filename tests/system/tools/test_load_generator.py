#!/usr/bin/env python3
"""load_generator and subscriber_swarm report every fault of a server.

The tests are the servers. TOOLS is the folder of the executables.
"""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import re
import selectors
import socket
import subprocess
import threading
import time
import unittest
from typing import Callable

from harness.waiting import limit_s

TOOLS = os.environ.get("TOOLS", "build/release/evaluation")
STALL_S = 0.5


def response(status: int, body: str = "{}") -> bytes:
    return f"HTTP/1.1 {status} Whatever\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode()


OK = response(200)


class BadServer:
    """Answers the request with number N with `answer(N)`; None closes the connection. It has one
    thread, so a slow answer delays all others. A context manager."""

    def __init__(self, answer: Callable[[int], bytes | None]):
        self._answer = answer
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=128)
        self._selector = selectors.DefaultSelector()
        self._selector.register(self._listener, selectors.EVENT_READ)
        self._thread = threading.Thread(target=self._serve)
        self._ending = False
        self.requests: list[str] = []
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"

    def __enter__(self) -> BadServer:
        self._thread.start()
        return self

    def __exit__(self, *_) -> None:
        self._ending = True
        self._thread.join()
        for key in list(self._selector.get_map().values()):
            key.fileobj.close()
        self._selector.close()

    def _serve(self) -> None:
        while not self._ending:
            for key, _ in self._selector.select(0.05):
                if key.fileobj is self._listener:
                    self._selector.register(self._listener.accept()[0], selectors.EVENT_READ)
                else:
                    self._serve_one(key.fileobj)

    def _serve_one(self, client: socket.socket) -> None:
        request = ""
        with contextlib.suppress(ConnectionResetError):  # a stalled subscriber has disconnected
            request = client.recv(65_536).decode()
        answer = None
        if request:
            self.requests.append(request)
            answer = self.answer(client, request)
        if answer is None:
            self._selector.unregister(client)
            client.close()
        else:
            client.sendall(answer)

    def answer(self, _client: socket.socket, _request: str) -> bytes | None:
        return self._answer(len(self.requests))


class StreamServer(BadServer):
    """Sends each posted message `copies(subscriber, message)` times to each subscriber. Both are
    numbers."""

    def __init__(self, copies: Callable[[int, int], int]):
        super().__init__(lambda _: OK)
        self._copies = copies
        self._streams: list[socket.socket] = []
        self._messages = itertools.count()
        self.stalled: set[int] = set()  # numbers of the subscribers that do not read

    def answer(self, client: socket.socket, request: str) -> bytes | None:
        if request.startswith("GET"):
            self._streams.append(client)
            client.settimeout(0.5)
            return b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n: hello\n\n"
        message = next(self._messages)
        data = request.partition("\r\n\r\n")[2]
        event = f"id: {message}\nevent: history\ndata: {data}\n\n".encode()
        for place, stream in enumerate(self._streams):
            try:
                stream.sendall(event * self._copies(place, message))
            except TimeoutError:
                self.stalled.add(place)
        return OK


def run(tool: str, url: str, *options: str) -> dict:
    done = subprocess.run([f"{TOOLS}/{tool}", url, *options], capture_output=True, text=True,
                          timeout=limit_s(60), check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def load(url: str, *options: str) -> dict:
    return run("load_generator", url, "--request", 'POST /echo {"number":{number}}', *options)


def stall_once(number: int) -> bytes:
    """The answer to the fiftieth request takes STALL_S."""
    if number == 50:
        time.sleep(STALL_S)
    return OK


class OpenLoop(unittest.TestCase):
    OPTIONS = ("--connections", "4", "--warmup", "0", "--seconds", "2")

    def test_requests_that_were_due_while_the_server_stalled_count_as_late(self):
        with BadServer(stall_once) as server:
            result = load(server.url, *self.OPTIONS, "--rate", "100")
        self.assertEqual(result["accepted"], 200)
        # A quarter of all requests was due within half a second, evenly spaced.
        self.assertGreaterEqual(result["latency"]["p90_us"], 0.5e6 * STALL_S)
        self.assertGreaterEqual(result["latency"]["max_us"], 0.9e6 * STALL_S)

    def test_the_rate_is_constant(self):
        with BadServer(lambda _: OK) as server:
            result = load(server.url, *self.OPTIONS, "--rate", "250")
        self.assertEqual((result["accepted"], result["seconds"]), (500, 2))

    def test_requests_without_an_answer_at_the_end_are_counted(self):
        def slow(_: int) -> bytes:
            time.sleep(0.05)
            return OK
        with BadServer(slow) as server:
            result = load(server.url, *self.OPTIONS, "--rate", "100", "--timeout", "0.2")
        self.assertEqual(result["accepted"] + result["failed"] + result["unanswered"], 200)
        self.assertGreater(result["unanswered"] + result["failed"], 100)


class ClosedLoop(unittest.TestCase):
    OPTIONS = ("--connections", "3", "--requests", "90")

    def test_outcomes_follow_from_the_status(self):
        with BadServer(lambda number: response((200, 409, 503)[number % 3])) as server:
            result = load(server.url, *self.OPTIONS)
        self.assertEqual([result[name] for name in ("accepted", "refused", "failed")],
                         [30, 30, 30])
        self.assertEqual(result["errors"], {"status 503": 30})

    def test_callers_take_turns_and_no_key_is_used_twice(self):
        with BadServer(lambda _: OK) as server:
            for _ in range(2):
                load(server.url, *self.OPTIONS, "--keys", "--header", "Cookie: operator",
                     "--caller", "Cookie: ann", "--caller", "Cookie: bob")
        sent = "".join(server.requests)
        self.assertEqual(sorted(re.findall(r"Cookie: (\w+)", sent)), ["ann"] * 90 + ["bob"] * 90)
        self.assertEqual(len(set(re.findall(r"Idempotency-Key: (\S+)", sent))), 180)

    def test_a_lost_connection_is_one_failure_and_replaced(self):
        with BadServer(lambda number: None if number in (20, 40) else OK) as server:
            result = load(server.url, *self.OPTIONS)
        self.assertEqual((result["accepted"], len(server.requests)), (88, 90))
        self.assertEqual(result["errors"], {"connection closed": 2})

    def test_an_answer_that_is_not_http_has_failed(self):
        with BadServer(lambda number: b"nonsense\r\n\r\n" if number == 7 else OK) as server:
            result = load(server.url, *self.OPTIONS)
        self.assertEqual(result["errors"], {"broken answer": 1})

    def test_an_unreachable_server_is_an_error(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            url = f"http://127.0.0.1:{taken.getsockname()[1]}"
        done = subprocess.run([f"{TOOLS}/load_generator", url], capture_output=True, text=True,
                              timeout=limit_s(20), check=False)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stderr, "only 0 of 64 connections could be opened to 127.0.0.1:")


class Requests(unittest.TestCase):
    def test_amounts_rise_on_each_auction_until_a_new_one_replaces_it(self):
        def answer(number: int) -> bytes:
            return response(201, f'{{"auction":{{"id":"{6 + number}"}}}}') if number <= 4 else OK
        with BadServer(answer) as server:
            run("load_generator", server.url, "--connections", "1", "--requests", "100",
                "--auctions", "2", "--spares", "2", "--fresh-after", "3")
        bids = [re.search(r"^POST /api/auctions/(\d+)/bid .*\"amount\":(\d+)}$", request, re.S)
                for request in server.requests[5:]]
        self.assertEqual(" ".join(f"{bid[1]}:{bid[2]}" for bid in bids),
                         "7:2 8:2 7:3 8:3 7:4 8:4 9:2 10:2 9:3 10:3 9:4 10:4")

    def test_random_numbers_stay_in_their_range(self):
        with BadServer(lambda _: OK) as server:
            run("load_generator", server.url, "--connections", "1", "--requests", "60",
                "--request", "GET /history?after={5-7}&x={y}")
        self.assertEqual({request.split(" ")[1] for request in server.requests},
                         {f"/history?after={number}&x={{y}}" for number in (5, 6, 7)})


class Swarm(unittest.TestCase):
    def swarm(self, copies: Callable[[int, int], int]) -> dict:
        with StreamServer(copies) as server:
            return run("subscriber_swarm", server.url, "--publish", "/publish", "--subscribers",
                       "5", "--rate", "100", "--seconds", "0.2", "--settle", "0.5")

    def test_every_event_reaches_every_subscriber(self):
        result = self.swarm(lambda subscriber, message: 1)
        self.assertEqual([result[name] for name in ("events", "deliveries", "lost", "doubled")],
                         [20, 100, 0, 0])
        self.assertGreater(result["last_delivery_latency"]["p50_us"], 0)

    def test_lost_and_doubled_events_are_counted(self):
        result = self.swarm(lambda subscriber, message: (
            0 if (subscriber, message) in ((0, 3), (2, 19)) else 2 if subscriber == 4 else 1))
        self.assertEqual([result[name] for name in ("lost", "lost_history", "doubled")], [2, 2, 20])

    def test_a_stalled_subscriber_does_not_read(self):
        with StreamServer(lambda subscriber, message: (
                1 if subscriber < 2 else 20_000 if message == 1 else 0)) as server:
            result = run("subscriber_swarm", server.url, "--publish", "/publish", "--subscribers",
                         "2", "--stalled", "1", "--rate", "10", "--seconds", "0.3")
        self.assertEqual((server.stalled, result["lost"], result["gone"]), ({2}, 0, {}))

    def test_an_accepted_message_without_an_event_is_counted(self):
        result = self.swarm(lambda subscriber, message: int(message != 7))
        self.assertEqual((result["accepted_without_event"], result["lost"]), (1, 0))


if __name__ == "__main__":
    unittest.main()
