#!/usr/bin/env python3
"""`benchmark.py` notices every fault of a server that misbehaves.

The server is a small one in this process that follows the platform's contract, but for the faults
that a test asks for.
"""

from __future__ import annotations

import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from html.parser import HTMLParser
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

BENCHMARK = Path(__file__).resolve().parents[2] / "evaluation/benchmark.py"
SHORT_LOAD = ("--duration", "0.3", "--warmup", "0", "--connections", "3")


class FakeGavel(ThreadingHTTPServer):
    """The contract in one lock and one dictionary. "Every second" counts bids."""

    daemon_threads = True
    request_queue_size = 256

    def __init__(self, *faults: str):
        super().__init__(("127.0.0.1", 0), Handler)
        self.faults = set(faults)
        self.lock = threading.Lock()
        self.auctions: dict[str, dict] = {}
        self.events: list[dict] = []
        self.answers: dict[str, tuple[int, dict]] = {}  # by idempotency key
        self.bid_count = 0
        self.url = f"http://127.0.0.1:{self.server_address[1]}"

    def __enter__(self) -> FakeGavel:
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *_) -> None:
        self.shutdown()
        self.server_close()

    def handle_error(self, *_) -> None:
        pass  # clients that leave early are part of the tests

    def answer(self, method: str, path: str, key: str | None,
               body: dict) -> tuple[int, dict] | None:
        with self.lock:
            if key in self.answers and "ignores keys" not in self.faults:
                return self.answers[key]
            answer = self.route(method, path.removeprefix("/<b>"), body)  # as of PUBLIC_URL
            if key and answer[0] != 503:
                self.answers[key] = answer
            if path.endswith("/bid") and self.has("loses answers"):
                return None
            return json.loads(json.dumps(answer))

    def has(self, fault: str) -> bool:
        """Whether the fault hits the present bid, which is every second one."""
        return fault in self.faults and self.bid_count % 2 == 0

    def route(self, method: str, path: str, body: dict) -> tuple[int, dict]:
        if path == "/api/history":
            return 200, {"events": self.events}
        is_full = "creates one auction" in self.faults and self.auctions
        if path == "/api/auctions" and method == "POST" and not is_full:
            auction = {"id": str(1000 + len(self.auctions)), "status": "OPEN", "bids": [],
                       "current_bid": body["starting_bid"]}
            self.auctions[auction["id"]] = auction
            self.record(auction, "created")
            return 201, {"auction": auction}
        if path == "/api/auctions" and method == "GET":
            return 200, {"auctions": list(self.auctions.values())}
        match = re.fullmatch(r"/api/auctions/([0-9]+)(/bid|/close)?", path)
        auction = self.auctions.get(match[1]) if match else None
        if auction is None or (match[2] is None and "has only the list" in self.faults):
            return 404, {"error": "auction not found"}
        if match[2] == "/bid":
            return self.bid(auction, body)
        if match[2] == "/close" and auction["status"] == "OPEN":
            auction["status"] = "CLOSED"
            self.record(auction, "closed")
        return 200, {"auction": auction}

    def record(self, auction: dict, kind: str) -> None:
        if kind != "bid" or "forgets events" not in self.faults:
            self.events.append({"auction_id": auction["id"], "event_type": kind})

    def bid(self, auction: dict, body: dict) -> tuple[int, dict]:
        self.bid_count += 1
        if "stalls" in self.faults and self.bid_count == 10:
            time.sleep(0.3)
        if "hangs" in self.faults:
            time.sleep(1)
        if self.has("is busy"):
            return 503, {"error": "busy"}
        if body["amount"] <= auction["current_bid"] and "accepts anything" not in self.faults:
            if "keeps refused bids" in self.faults:
                auction["bids"].append(body)
            return 409, {"ok": False}
        auction["current_bid"] = body["amount"]
        copies = 0 if self.has("drops bids") else 2 if self.has("doubles bids") else 1
        auction["bids"] += [body] * copies
        self.record(auction, "bid")
        return 200, {"auction": auction}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_) -> None:
        pass

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        answer = self.server.answer(self.command, self.path, self.headers["Idempotency-Key"],
                                    json.loads(body or b"{}"))
        if answer is None:
            self.close_connection = True
            return
        status, value = answer
        if status == 200 and self.headers["Prefer"] == "return=minimal":
            self.wfile.write(b"HTTP/1.1 204 No Content\r\n\r\n")
            return
        text = json.dumps(value).encode()
        head = f"HTTP/1.1 {status} Whatever\r\n"
        if "closes connections" in self.server.faults:
            head += "Connection: close\r\n"
            self.close_connection = True
        if "sends chunks" in self.server.faults:
            text = b"".join(b"%x\r\n%s\r\n" % (len(part), part) for part in (text[:9], text[9:]))
            head, text = head + "Transfer-Encoding: chunked\r\n", text + b"0\r\n\r\n"
        else:
            head += f"Content-Length: {len(text)}\r\n"
        self.wfile.write(head.encode() + b"\r\n" + text)

    do_POST = do_GET


def run(*arguments: str, **environment: str) -> tuple[int, str, str]:
    """Exit status, standard output and standard error."""
    done = subprocess.run([sys.executable, str(BENCHMARK), *arguments], capture_output=True,
                          text=True, env={**os.environ, **environment}, timeout=60, check=False)
    return done.returncode, done.stdout, done.stderr


class LoopMode(unittest.TestCase):
    def test_fifty_iterations_at_base_url(self):
        with FakeGavel() as server:
            status, out, err = run(BASE_URL=server.url)
        self.assertEqual((status, err, len(server.auctions)), (0, "", 50))
        self.assertRegex(out, r"(?m)^Latency avg: \d+\.\d{4}s$")
        self.assertRegex(out, r"(?m)^Throughput: \d+\.\d\d ops/s$")
        self.assertIn("150 of 150 events of this run are there exactly once", out)

    def test_the_two_result_lines_count_whole_iterations(self):
        with FakeGavel() as server:
            _, out, text = run(server.url, "--iterations", "5", "--json")
        requests = json.loads(out)["all_valid"]
        lines = re.search(r"(?m)^Latency avg: (.*)s\nThroughput: (.*) ops/s$", text)
        self.assertIsNotNone(lines, text)
        latency_s, per_second = map(float, lines.groups())
        self.assertEqual(requests["count"], 20)
        # Both figures are rounded, and an iteration lasts at least as long as its four requests.
        self.assertGreater(latency_s, 4 * requests["avg_ms"] / 1000 - 0.0001)
        self.assertAlmostEqual(1 / per_second, latency_s, delta=0.0001 + 0.005 / per_second ** 2)

    def test_correct_answers_pass_in_every_framing(self):
        for fault in ("sends chunks", "closes connections", "loses answers"):
            with self.subTest(fault), FakeGavel(fault) as server:
                self.assertEqual(run(server.url, "--iterations", "6")[0], 0)
                self.assertEqual(server.bid_count, 6)

    def test_wrong_answers_fail(self):
        for fault, message in (("is busy", "Errors: 2 x status 503 to bid"),
                               ("forgets events", "10 of 15 events"),
                               ("creates one auction", "Errors: 4 x status 404 to create")):
            with self.subTest(fault), FakeGavel(fault) as server:
                status, out, _ = run(server.url, "--iterations", "5")
                self.assertEqual(status, 1)
                self.assertIn(message, out)


class LoadMode(unittest.TestCase):
    def load(self, server: FakeGavel, *options: str) -> tuple[int, dict]:
        status, out, _ = run(server.url, *SHORT_LOAD, "--json", *options)
        return status, json.loads(out)

    def test_correct_servers_pass(self):
        for fault, options in (("", ()), ("", ("--lean",)), ("", ("--auctions", "1")),
                               ("", ("--processes", "2", "--auctions", "5")),
                               ("", ("--hopeless", "0.4")), ("sends chunks", ()),
                               ("closes connections", ()), ("loses answers", ()),
                               ("has only the list", ())):
            with self.subTest(fault, options=options), FakeGavel(fault) as server:
                status, result = self.load(server, *options)
                self.assertEqual(status, 0, result)
                kept = sum(len(auction["bids"]) for auction in server.auctions.values())
                self.assertGreater(kept, 2)
                self.assertEqual(result["verification"]["accepted"], kept)
                self.assertEqual({one["status"] for one in server.auctions.values()}, {"CLOSED"})

    def test_faults_are_found(self):
        for fault, options, group, kind in (
                ("drops bids", (), "verification", "missing"),
                ("doubles bids", (), "verification", "doubled"),
                ("keeps refused bids", ("--hopeless", "0.3"), "verification", "unexpected"),
                ("accepts anything", ("--hopeless", "0.5"), "error_kinds", "hopeless bid accepted"),
                ("is busy", (), "error_kinds", "status 503"),
                ("loses answers", ("--no-keys",), "error_kinds", "connection closed"),
                ("hangs", ("--timeout", "0.2"), "error_kinds", "timeout")):
            with self.subTest(fault), FakeGavel(fault) as server:
                status, result = self.load(server, *options)
                self.assertEqual(status, 1, result)
                self.assertGreater(result[group][kind], 0)

    def test_a_refused_repetition_is_in_doubt_and_not_the_servers_fault(self):
        with FakeGavel("loses answers", "ignores keys") as server:
            _, result = self.load(server)
        self.assertGreater(result["verification"]["unacknowledged"], 0)
        self.assertTrue(result["verification"]["ok"])

    def test_with_a_rate_every_bid_that_was_due_during_a_stall_is_late(self):
        with FakeGavel("stalls") as server:
            _, result = self.load(server, "--rate", "200", "--duration", "0.5")
        accepted = result["outcomes"]["accepted"]
        self.assertEqual(accepted["count"] + result["client"]["unsent"], 100)
        self.assertGreater(accepted["p90_ms"], 100)

    def test_ctrl_c_still_reports_what_was_measured(self):
        for options in (("--iterations", "1000000"), ("--duration", "60", "--warmup", "0")):
            with self.subTest(options), FakeGavel() as server:
                program = subprocess.Popen([sys.executable, str(BENCHMARK), server.url, *options],
                                           stdout=subprocess.PIPE, text=True)
                while server.bid_count < 50 and program.poll() is None:
                    time.sleep(0.01)
                program.send_signal(signal.SIGINT)
                out, _ = program.communicate(timeout=30)
                self.assertEqual(program.returncode, 0, out)
                self.assertRegex(out, "(?s)Interrupted.*Latency avg:")


class CommandLine(unittest.TestCase):
    def test_errors_are_one_line_and_status_2(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            with socket.create_server(("127.0.0.1", 0)) as closed:
                refusing = f"http://127.0.0.1:{closed.getsockname()[1]}"
            cases = {
                (refusing,): "is the server running?",
                (f"http://127.0.0.1:{silent.getsockname()[1]}", "--timeout", "0.2"): "no answer",
                ("NO_SUCH_NAME",): "no environment variable", ("https://host",): "https",
                ("ftp://host",): "is not a URL", ("http://h/?q",): "more than host",
                ("--iterations", "0"): "out of range", ("--connections", "many"): "not a number",
                ("--rate", "nan"): "out of range", ("--what",): "--what",
                ("--iterations", "5", "--duration", "1"): "give one of them",
                ("--processes", "4", "--auctions", "2"): "--auctions must be 4 at least",
                ("--html", "/no/such/folder/x.html"): "cannot be written"}
            for arguments, advice in cases.items():
                with self.subTest(arguments):
                    status, out, err = run(*arguments)
                    self.assertEqual((status, out, err.count("\n")), (2, "", 1), err)
                    self.assertIn(advice, err)

    def test_the_page_is_well_formed_and_loads_nothing(self):
        opened: list[str] = []
        test = self

        class Checker(HTMLParser):
            def handle_starttag(self, tag, attrs):
                test.assertNotIn(tag, ("script", "link", "img"))
                if tag != "meta":
                    opened.append(tag)

            def handle_startendtag(self, tag, attrs):
                pass

            def handle_endtag(self, tag):
                test.assertEqual(opened.pop(), tag)

        with tempfile.TemporaryDirectory() as folder, FakeGavel() as server:
            page = Path(folder) / "<b>.html"
            status, out, _ = run(f"{server.url}/<b>", "--iterations", "2", "--html", str(page))
            self.assertEqual(status, 0, out)
            self.assertIn(f"{server.url}/&lt;b&gt;", page.read_text())
            self.assertNotIn(f"{server.url}/<b>", page.read_text())
            status, out, _ = run(server.url, *SHORT_LOAD, "--html", str(page))
            self.assertEqual(status, 0, out)
            text = page.read_text()
        Checker().feed(text)
        self.assertEqual(opened, [])
        self.assertEqual(text.count("<section class=card><h2>Latency over time"), 1)


if __name__ == "__main__":
    unittest.main()
