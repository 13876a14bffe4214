#!/usr/bin/env python3
"""Many people behind one address, and long answers in the Go dialect."""

from __future__ import annotations

import contextlib
import hashlib
import http.client
import json
import socket

from harness.gavel_process import OPERATOR
from harness.http_client import host_of
from harness.images import image_file
from harness.program import main
from harness.system_test import SystemTest

EXECUTE = "/auction.AuctionGateway/Execute"
HISTORY = "/auction.AuctionGateway/GetHistory"
MINIMAL = {"Prefer": "return=minimal"}


def slow_phone(port: int) -> socket.socket:
    """With a network's small packets the kernel buffers little, unlike on loopback."""
    phone = socket.socket()
    phone.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
    phone.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    phone.settimeout(20)
    phone.connect((host_of(port), port))
    return phone


class Hall(SystemTest):
    def test_nobody_waits_for_the_pictures_of_other_phones(self):
        for separate in (False, True):
            with self.subTest(separate=separate), contextlib.ExitStack() as phones:
                gavel = self.platform(separate=separate)
                picture = image_file(1, kilobytes=300)
                self.assert_answer(gavel.call("POST", "/api/images", picture, OPERATOR), 201)
                path = f"/api/images/{hashlib.sha256(picture).hexdigest()}"
                lot = gavel.create()["id"]
                for _ in range(300):
                    phone = phones.enter_context(slow_phone(gavel.ports["frontend"]))
                    phone.sendall(f"GET {path} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
                    self.assertEqual(phone.recv(12), b"HTTP/1.1 200")
                bid = gavel.call("POST", f"/api/auctions/{lot}/bid",
                                 {"bidder": "ann", "amount": 60}, service="frontend", timeout_s=5)
                self.assert_answer(bid, 200)
                self.assert_answer(
                    gavel.call("GET", "/api/auctions", service="frontend", timeout_s=5), 200)


class GoDialect(SystemTest):
    def test_a_long_history_is_sent_as_it_is_read_and_has_equal_halves(self):
        for separate in (False, True):
            with self.subTest(separate=separate):
                self.read_long_history(self.platform(separate=separate))

    def read_long_history(self, gavel):
        lot, bidder, amounts = gavel.create()["id"], 'Änn "' + "n" * 200, range(100, 3_100)
        for first in amounts[::1_000]:
            bids = [{"bidder": bidder, "amount": first + n + 0.25} for n in range(1_000)]
            self.assert_answer(
                gavel.call("POST", f"/api/auctions/{lot}/bids/bulk", {"bids": bids}, MINIMAL), 200)
        with slow_phone(gavel.ports["gateway"]) as phone:
            phone.sendall(f"POST {HISTORY} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
            answer = http.client.HTTPResponse(phone)
            answer.begin()
            self.assertEqual(answer.headers["Transfer-Encoding"], "chunked")
            self.assert_answer(gavel.bid(lot, "bob", 9_000, MINIMAL), 200)
            history = json.loads(answer.read())["history"]
        placed = [(f"{bidder} bid ${n}.25", f"New highest bid ${n}.25 by {bidder}")
                  for n in amounts]
        events = [("Laptop", "Auction created: Laptop"), *placed]
        if len(history) > 3 * len(events):
            events.append(("bob bid $9000.00", "New highest bid $9000.00 by bob"))
        self.assertEqual([entry["payload"] for entry in history],
                         [event for event, _ in events] + [text for two in events for text in two])

    def test_a_long_list_is_sent_in_pieces(self):
        gavel = self.platform()
        with gavel.client() as client:
            lots = [client.post("/api/auctions", {"name": "Lamp", "starting_bid": 5})
                    .json["auction"]["id"] for _ in range(201)]
            answer = client.post(EXECUTE, {"command": "list"})
        self.assertEqual([auction["id"] for auction in answer.json["auctions"]], lots)
        self.assertEqual(answer.headers.get("transfer-encoding"), "chunked")

    def test_a_refusal_has_its_own_reason(self):
        for coordinators in (0, 1):
            gavel = self.platform(coordinators=coordinators)
            lot = {"id": gavel.create(seller="sam", headers=OPERATOR)["id"]}
            bid = {"command": "place_bid", "auction": lot, "bid_amount": 60, "bidder": "sam"}
            self.assert_answer(gavel.call("POST", EXECUTE, bid), 200,
                               {"message": "the seller cannot bid on this auction"})
            close = {"command": "close", "auction": lot}
            self.assertTrue(gavel.call("POST", EXECUTE, close, OPERATOR).json["ok"])
            self.assert_answer(gavel.call("POST", EXECUTE, bid | {"bidder": "ann"}), 200,
                               {"message": "auction is not open"})


if __name__ == "__main__":
    main()
