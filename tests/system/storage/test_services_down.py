#!/usr/bin/env python3
"""Without one service, requests to it fail at once, and everything else works. Streams continue
after a restart."""

from __future__ import annotations

import signal
import time
from concurrent.futures import ThreadPoolExecutor
from itertools import count

from harness.figures import note_figure
from harness.gavel_process import PORT_VARIABLES, SERVICES_HOST, free_port
from harness.http_client import call, is_ready
from harness.program import main
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import wait_for

LAMP = {"name": "Lamp", "starting_bid": 5}


class ServicesDown(SystemTest):
    def assert_unavailable(self, gavel, method: str, path: str, body=None):
        began_s = time.monotonic()
        answer = gavel.call(method, path, body)
        self.assert_answer(answer, 503)
        note_figure("503 while a service is down", (time.monotonic() - began_s) * 1000, "ms", 1000)
        self.assertGreaterEqual(int(answer.headers["retry-after"]), 1)
        self.assertNotIn("127.0.0.1", answer.error, "no address is published")

    def restart(self, gavel, name: str) -> None:
        gavel.processes[name].start()
        gavel.wait_ready()

    def test_without_the_auction_service_writes_are_503_and_reads_work(self):
        gavel = self.platform(separate=True)
        auction = gavel.create()["id"]
        self.assert_answer(gavel.bid(auction, "alice", 60), 200)
        # A history that lacks the entry of this link would be behind the gateway, and answer 503.
        wait_for(lambda: "operator: " in gavel.processes["gateway"].log(), 20,
                 "the gateway has made the operator's link")
        listed, events = gavel.auctions(), gavel.settled_history()
        gavel.processes["auction_service"].kill()
        # The first attempts lose a connection, the later ones are refused.
        for attempt in range(5):
            for path, body in ((f"/api/auctions/{auction}/bid", {"bidder": "b", "amount": 70}),
                               ("/api/auctions", LAMP),
                               (f"/api/auctions/{auction}/close", {}),
                               (f"/api/auctions/{auction}/bids/bulk",
                                {"bids": [{"bidder": "b", "amount": 70}]})):
                with self.subTest(f"{path}, attempt {attempt}"):
                    self.assert_unavailable(gavel, "POST", path, body)
        self.assertEqual(gavel.auctions(), listed)
        self.assertEqual(gavel.history(), events)
        wait_for(lambda: gavel.call("GET", "/readyz").status == 503, 5, "the gateway is not ready")
        self.assert_answer(gavel.call("GET", "/livez"), 200)
        self.restart(gavel, "auction_service")
        self.assertEqual(gavel.auctions(), listed, "no refused write took effect")
        self.assert_answer(gavel.bid(auction, "bob", 70), 200)

    def test_a_request_to_a_stopped_process_gets_504_after_five_seconds(self):
        gavel = self.platform(separate=True)
        auction = gavel.create()["id"]
        self.assert_answer(gavel.bid(auction, "a", 60), 200)
        gavel.history()
        requests = {
            "auction_service": ("POST", "/api/auctions", LAMP),
            "bidding_service": ("POST", f"/api/auctions/{auction}/bid",
                                {"bidder": "b", "amount": 70}),
            "history_service": ("GET", "/api/history", None),
        }

        def timed(request):
            began_s = time.monotonic()
            return gavel.call(*request), time.monotonic() - began_s

        for name in requests:
            gavel.processes[name].signal(signal.SIGSTOP)
        try:
            with ThreadPoolExecutor() as clients:
                answers = list(clients.map(timed, requests.values()))
            self.assert_answer(gavel.call("GET", "/livez"), 200)
        finally:
            for name in requests:
                gavel.processes[name].signal(signal.SIGCONT)
        for name, (answer, took_s) in zip(requests, answers):
            with self.subTest(name):
                self.assert_answer(answer, 504)
                self.assertTrue(answer.error)
                note_figure("504 while a service is stopped", took_s, "s", 6.5)
                self.assertGreater(took_s, 4)
        gavel.wait_ready()
        for request in requests.values():
            self.assertIn(gavel.call(*request).status, (200, 201, 409))
        self.assert_answer(gavel.bid(auction, "c", 80), 200)
        self.assertEqual(gavel.auctions()[0]["highest_bidder"], "c")

    def test_a_stream_of_the_frontend_ends_with_the_gateway(self):
        gavel = self.platform(separate=True)
        with StreamReader(gavel.ports["frontend"]) as stream:
            stream.snapshot()
            gavel.processes["gateway"].kill()
            stream.wait_ended(5)
        self.restart(gavel, "gateway")

    def test_a_stream_resumes_after_a_restart_and_after_a_crash(self):
        gavel = self.platform()
        auction = gavel.create()["id"]
        events: list[tuple[str, str, str]] = []
        amounts = count(60)

        def resume(seen: int, bids: int = 0) -> None:
            """Continues after so many events, which must follow with the same ids."""
            last = {"Last-Event-ID": events[seen - 1][0]} if seen else {}
            with StreamReader(gavel.ports["gateway"], headers=last) as stream:
                self.assertEqual(stream.status, 200)
                for _ in range(bids):
                    self.assert_answer(gavel.bid(auction, "ann", next(amounts)), 200)
                changes = [(event.id, event.type, event.data)
                           for event in stream.changes(len(events) - seen + 2 * bids)]
                self.assertEqual(changes[:len(events) - seen], events[seen:])
                self.assertEqual(len(stream.of_type("snapshot")), 0 if seen else 1)
                events.extend(changes[len(events) - seen:])

        resume(0, bids=10)
        for end in (gavel.stop, gavel.kill):
            end()
            gavel.start()
            for seen in (1, 8, 19):
                resume(seen)
            resume(len(events), bids=5)
        self.assertEqual(len({event[0] for event in events}), 40)

    def test_two_gateways_send_the_same_events_with_the_same_ids(self):
        gavel = self.platform(separate=True)
        port = free_port(SERVICES_HOST)
        gavel.create()
        gavel.add_process("second gateway",
                          {"SERVICE": "gateway", PORT_VARIABLES["gateway"]: str(port)}).start()
        wait_for(lambda: is_ready(port), 10, "the second gateway is ready")
        with StreamReader(gavel.ports["gateway"]) as one, StreamReader(port) as other:
            self.assertEqual(one.shown(), other.shown())
            self.assertEqual(one.snapshot().id, other.snapshot().id)
            auction = gavel.create()["id"]
            for i in range(40):
                through = gavel.ports["gateway"] if i % 2 else port
                answer = call(through, "POST", f"/api/auctions/{auction}/bid",
                              {"bidder": f"b{i}", "amount": 60 + i})
                self.assert_answer(answer, 200)
            events = [(event.id, event.type, event.data) for event in one.changes(82)]
            self.assertEqual(events, [(event.id, event.type, event.data)
                                      for event in other.changes(82)])
            # A reader can continue at the other gateway.
            middle = events[40][0]
            with StreamReader(port, headers={"Last-Event-ID": middle}) as moved:
                rest = [(event.id, event.type, event.data) for event in moved.changes(41)]
                self.assertEqual(rest, events[41:])
        index = gavel.call("GET", "/api/auctions").headers["gavel-index"]
        answer = call(port, "GET", f"/api/auctions?min_index={index}")
        self.assertEqual(answer.json["auctions"], gavel.auctions())

    def test_a_request_id_reaches_every_service(self):
        gavel = self.platform(separate=True, environment={"LOG_LEVEL": "debug"})
        auction = gavel.create()["id"]
        answer = gavel.call("POST", f"/api/auctions/{auction}/bid", {"bidder": "a", "amount": 60},
                            {"X-Request-Id": "bid-of-alice"}, service="frontend")
        self.assertEqual(answer.headers["x-request-id"], "bid-of-alice")
        answer = gavel.call("GET", "/api/history", headers={"X-Request-Id": "history-of-alice"},
                            service="frontend")
        self.assertEqual(answer.headers["x-request-id"], "history-of-alice")
        for request_id, services in (
                ("bid-of-alice", ("frontend", "gateway", "bidding_service", "auction_service")),
                ("history-of-alice", ("frontend", "gateway", "history_service"))):
            for name in services:
                with self.subTest(f"{request_id} at {name}"):
                    # Lines below info are written when a buffer is full or the process ends.
                    gavel.processes[name].stop()
                    self.assertIn(request_id, gavel.processes[name].log())


if __name__ == "__main__":
    main()
