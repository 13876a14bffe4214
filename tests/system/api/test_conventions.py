#!/usr/bin/env python3
"""HTTP conventions: problem details, conditional and repeated writes, links, compression, metrics."""

from __future__ import annotations

import gzip
import json
import re
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

from harness.accounts import people
from harness.gavel_process import OPERATOR, SERVICES, free_port
from harness.http_client import HOST, call
from harness.program import main
from harness.raft_load import create_auction
from harness.raft_test import RaftTest
from harness.sse import StreamReader
from harness.waiting import wait_for

LAMP = {"name": "Lamp", "starting_bid": 50}
GZIP = {"Accept-Encoding": "gzip"}
PROBLEM = {"Accept": "application/problem+json"}


def metrics(port: int, host: str | None = None) -> dict[str, float]:
    """The values of /metrics by name and labels."""
    answer = call(port, "GET", "/metrics", headers=OPERATOR, host=host)
    assert answer.status == 200, str(answer)
    assert answer.headers["content-type"].startswith("text/plain; version=0.0.4"), answer.headers
    lines = [line for line in answer.text.splitlines() if line and not line.startswith("#")]
    return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines)}


class Conventions(RaftTest):
    def test_a_refused_bid_has_problem_details_on_request(self):
        gavel = self.platform(separate=True)
        auction = gavel.create(duration_seconds=3600)
        self.assert_answer(gavel.bid(auction["id"], "ann", 60), 200)
        path, bid = f"/api/auctions/{auction['id']}/bid", {"bidder": "bob", "amount": 55}
        for service in ("gateway", "frontend"):
            answer = gavel.call("POST", path, bid, PROBLEM, service)
            self.assert_answer(answer, 409)
            self.assertEqual(answer.headers["content-type"], "application/problem+json")
            problem = answer.json
            self.assertEqual(problem["title"], "Conflict")
            self.assertEqual(problem["detail"], "Bid must exceed current value")
            self.assertEqual(problem["closing_time"], auction["closing_time"])
            self.assertEqual(problem["current_bid"], 60.0)
            self.assertLess(problem["server_time"], problem["closing_time"])
        plain = gavel.call("POST", path, bid)
        self.assert_answer(plain, 409, {"ok": False,
                                        "message": "Bid must exceed current value"})
        self.assertEqual(plain.headers["content-type"], "application/json")

    def test_if_match_makes_a_write_conditional(self):
        gavel = self.platform(separate=True)
        path = f"/api/auctions/{gavel.create(retractions=True)['id']}"
        def tag() -> str:
            return gavel.call("GET", path).headers["etag"]
        def write(what: str, seen: str, body: dict, **headers):
            return gavel.call("POST", f"{path}/{what}", body,
                              {"If-Match": seen, **OPERATOR, **headers})
        first, bid = tag(), {"bidder": "ann", "amount": 60}
        keyed = {"Idempotency-Key": "k1"}
        self.assert_answer(write("bid", first, bid, **keyed), 200)
        # A repeated bid gets its first answer, although it has changed the auction itself.
        self.assert_answer(write("bid", first, bid, **keyed), 200)
        bids = {"bids": [{"bidder": "bob", "amount": 90}]}
        for what, body in (("bid", {"bidder": "bob", "amount": 90}), ("bid", bid),
                           ("bids/bulk", bids), ("buy_now", {"bidder": "bob"}),
                           ("retract", {"bidder": "ann"}), ("close", {}), ("cancel", {})):
            for stale in (first, '"x"', "W/" + tag()):
                self.assert_answer(write(what, stale, body), 412)
        self.assertEqual(gavel.call("GET", path).json["auction"]["current_bid"], 60)
        lean = gavel.call("GET", path + "?bids=0").headers["etag"]
        self.assert_answer(write("bid", lean, {"bidder": "bob", "amount": 70}), 200)
        self.assert_answer(write("bids/bulk", f'"x", {tag()}', bids), 200)
        # The ETag is the same after a restart.
        before = tag()
        gavel.stop()
        gavel.start()
        self.assertEqual(tag(), before)
        self.assert_answer(write("close", first, {}), 412)
        self.assert_answer(write("close", before, {}), 200)
        self.assert_answer(write("close", "*", {}), 200)
        self.assert_answer(gavel.call("POST", "/api/auctions/999/close", {},
                                      {"If-Match": "*"}), 404)

    def test_the_etag_of_a_write_is_that_of_the_new_state(self):
        gavel = self.platform(separate=True)
        made = gavel.call("POST", "/api/auctions", LAMP)
        self.assert_answer(made, 201)
        path = made.headers["location"]
        self.assertEqual(path, f"/api/auctions/{made.json['auction']['id']}")
        bid = gavel.call("POST", f"{path}/bid", {"bidder": "ann", "amount": 60},
                         {"If-Match": made.headers["etag"]})
        self.assert_answer(bid, 200)
        self.assertNotIn("location", bid.headers)
        for service in ("gateway", "frontend"):
            read = gavel.call("GET", path, service=service)
            self.assertEqual(read.headers["etag"], bid.headers["etag"])
            self.assert_answer(gavel.call("GET", path, None, {"If-None-Match": bid.headers["etag"]},
                                          service), 304)
        self.assert_answer(gavel.call("POST", f"{path}/close", {},
                                      {"If-Match": made.headers["etag"]}), 412)

    def test_links_lead_through_a_list(self):
        gavel = self.platform(separate=True)
        for n in range(5):
            gavel.create(name=f"Lot {n} " + "x" * 900)
        gavel.settled_history()
        for path, name in (("/api/auctions?limit=2&bids=0", "auctions"),
                           ("/api/auctions?status=OPEN&limit=5", "auctions"),
                           ("/api/history?limit=2", "events")):
            found, url = [], path
            while url:
                page = gavel.call("GET", url)
                self.assert_answer(page, 200)
                found += page.json[name]
                link = page.headers.get("link", "")
                self.assertEqual(bool(link), page.json.get("next") is not None)
                url = link and re.fullmatch(r'<([^>]+)>; rel="next"', link)[1]
            self.assertEqual(len(found), 5)
        self.assertNotIn("link", gavel.call("GET", "/api/auctions").headers)

    def test_long_answers_are_compressed_for_clients_that_accept_it(self):
        for separate in (True, False):
            gavel = self.platform(separate=separate)
            bids = [{"bidder": f"b{n}", "amount": 51 + n} for n in range(1_000)]
            for _ in range(4):
                path = f"/api/auctions/{gavel.create()['id']}"
                for start in range(0, 1_000, 250):
                    gavel.call("POST", f"{path}/bids/bulk", {"bids": bids[start:start + 250]},
                               {"Prefer": "return=minimal"})
            gavel.settled_history()
            for service in ("gateway", "frontend"):
                for target in ("/api/auctions", path, "/api/history", "/api/history?limit=3000",
                               "/openapi.json"):
                    if service == "frontend" and not target.startswith("/api"):
                        continue
                    plain = gavel.call("GET", target, service=service)
                    small = gavel.call("GET", target, None, GZIP, service)
                    self.assertEqual(small.headers["content-encoding"], "gzip")
                    self.assertEqual(gzip.decompress(small.body), plain.body)
                    self.assertLess(len(small.body) * 4, len(plain.body))
                    self.assertEqual(plain.headers.get("link"), small.headers.get("link"))
            seen = gavel.call("GET", path, None, GZIP).headers["etag"]
            self.assert_answer(gavel.call("GET", path, None, {"If-None-Match": seen, **GZIP}), 304)
            self.assert_answer(gavel.call("POST", f"{path}/close", {}, {"If-Match": seen}), 200)

    def test_streams_are_compressed_for_clients_that_accept_it(self):
        gavel = self.platform(separate=True)
        for n in range(100):
            gavel.create(name=f"Lot {n}")
        for service in ("gateway", "frontend"):
            port = gavel.ports[service]
            with StreamReader(port) as plain, StreamReader(port, headers=GZIP) as small:
                self.assertEqual(small.headers["content-encoding"], "gzip")
                for reader in (plain, small):
                    reader.wait(lambda events: events, 5, "a snapshot")
                auction = gavel.create(name="Live")["id"]
                for reader in (plain, small):
                    reader.wait(lambda events: len(events) == 3, 5, "the new auction")
                self.assertEqual([(event.type, event.id) for event in small.events],
                                 [(event.type, event.id) for event in plain.events])
                self.assertEqual(small.events[1].json["id"], auction)
                self.assertEqual(len(small.events[0].json["auctions"]),
                                 len(plain.events[0].json["auctions"]))

    def test_every_service_has_metrics(self):
        gavel = self.platform(separate=True)
        auction = gavel.create()["id"]
        self.assert_answer(gavel.bid(auction, "ann", 60), 200)
        self.assert_answer(gavel.bid(auction, "bob", 55), 409)
        reader = StreamReader(gavel.ports["gateway"])
        self.addCleanup(reader.close)
        gateway = wait_for(lambda: (found := metrics(gavel.ports["gateway"]))
                           ["gavel_stream_subscribers"] == 1 and found, 10, "one subscriber")
        route = 'service="gateway",method="POST",route="/api/auctions/<auction_id>/bid"'
        self.assertEqual(gateway[f'gavel_http_requests_total{{{route},status="200"}}'], 1)
        self.assertEqual(gateway[f'gavel_http_requests_total{{{route},status="409"}}'], 1)
        self.assertEqual(gateway[f'gavel_http_request_duration_seconds_count{{{route}}}'], 2)
        self.assertEqual(gateway['gavel_feed_connected{service="gateway"}'], 1)
        auctions = metrics(gavel.ports["auction_service"])
        self.assertEqual(auctions['gavel_bids_total{outcome="accepted"}'], 1)
        self.assertEqual(auctions["gavel_log_batch_entries_sum"], auctions["gavel_log_index"])
        self.assertGreater(auctions["gavel_log_flush_duration_seconds_sum"], 0)
        bidding = metrics(gavel.ports["bidding_service"])
        book = sum(count for name, count in auctions.items() if name.startswith("gavel_bids_total"))
        screened = bidding['gavel_bids_screened_total{reason="too_low"}']
        self.assertEqual(book + screened, 2)
        self.assertIn(gateway['gavel_feed_index{service="gateway"}'],
                      range(1, int(auctions["gavel_log_index"]) + 1))
        notifier = metrics(gavel.ports["notifier_service"])
        self.assertEqual(notifier['gavel_webhook_attempts_total{result="delivered"}'], 0)
        for service in SERVICES:
            found = metrics(gavel.ports[service])
            self.assertEqual(len([name for name in found if name.startswith("gavel_info")]), 1)
            self.assertGreater(found["process_resident_memory_bytes"], 1_000_000)
        databases = {"history_service": "history.db", "notifier_service": "notices.db",
                     "accounts_service": "accounts.db"}
        if self.postgres is None:
            databases["auction_service"] = "auction.db"
        for service, database in databases.items():
            found = metrics(gavel.ports[service])
            label = f'{{database="{database}"}}'
            self.assertGreater(found["gavel_database_bytes" + label], 4_096)
            self.assertLess(found["gavel_disk_free_bytes" + label],
                            found["gavel_disk_size_bytes" + label])

    def test_each_port_reports_its_own_service_and_one_port_the_process(self):
        gavel = self.platform(go_port=True)
        self.assert_answer(gavel.bid(gavel.create()["id"], "ann", 60), 200)
        found = {name: metrics(port) for name, port in gavel.ports.items()}
        reporting: dict[str, set[str]] = {}
        for port, values in found.items():
            for name in values:
                reporting.setdefault(name, set()).add(port)
        twice = {name for name, ports in reporting.items() if len(ports) > 1}
        # The port of the Go dialect belongs to the gateway, too.
        self.assertEqual([name for name in twice if 'service="gateway"' not in name], [])
        self.assertEqual(reporting["gavel_log_index"], {"auction_service"})
        process = found["gateway"]
        self.assertGreater(process["process_cpu_seconds_total"], 0)
        self.assertGreater(process["process_virtual_memory_bytes"],
                           process["process_resident_memory_bytes"])
        self.assertIn(process["process_open_fds"], range(20, int(process["process_max_fds"])))
        self.assertAlmostEqual(process["process_start_time_seconds"], time.time(), delta=60)

    def test_notices_that_a_webhook_has_not_taken_are_counted(self):
        self.allow_fault("to webhook .* cannot be reached", "nothing listens there")
        gavel = self.platform(environment={"WEBHOOK_ALLOW_PRIVATE": "1"})
        dead = {"url": f"http://{HOST}:{free_port()}/"}
        self.assert_answer(gavel.call("POST", "/api/webhooks", dead, OPERATOR), 201)
        auction = gavel.create()["id"]
        self.assert_answer(gavel.bid(auction, "ann", 60), 200)
        self.assert_answer(gavel.call("POST", f"/api/auctions/{auction}/close", {}), 200)
        wait_for(lambda: metrics(gavel.ports["notifier_service"])["gavel_webhook_notices_pending"],
                 10, "a notice is pending")

    def test_the_leader_counts_each_bid_of_a_batch_under_its_route(self):
        cluster = self.cluster(3)
        leader = cluster.wait_leader()
        gavel = self.platform(separate=True, auctions=cluster.urls,
                              environment={"ACCESS": "accounts", "RATE_LIMIT_PER_SECOND": "10000"})
        [guest] = people(gavel, 1)
        lamp = gavel.call("POST", "/api/auctions", LAMP, OPERATOR).json["auction"]["id"]

        def bid(number: int) -> int:
            return gavel.call("POST", f"/api/auctions/{lamp}/bid", {"amount": 60 + number},
                              guest.headers).status

        self.assertEqual(bid(0), 200)  # now the gateway knows the leader
        with ThreadPoolExecutor(64) as clients:
            statuses = list(clients.map(bid, range(1, 400)))
        found = metrics(leader.port, leader.host)
        route = 'service="auction_service",method="POST",route="/auctions/<auction_id>/bid"'
        for status, count in Counter([200, *statuses]).items():
            self.assertEqual(found[f'gavel_http_requests_total{{{route},status="{status}"}}'], count)

    def test_nodes_of_a_cluster_have_metrics_and_check_conditions(self):
        cluster = self.cluster(3)
        leader, nodes = cluster.wait_leader(), list(cluster.nodes.values())
        auction = create_auction(leader, "Lamp")
        seen = leader.call("GET", f"/auctions/{auction}").headers["gavel-index"]
        def bid(number: int) -> int:
            node = nodes[number % 3]  # followers forward the request
            return node.call("POST", f"/auctions/{auction}/bid",
                             {"bidder": f"b{number}", "amount": 60 + number},
                             {"Gavel-If-Unchanged-Since": seen}).status
        with ThreadPoolExecutor(12) as clients:
            self.assertEqual(sorted(clients.map(bid, range(24))), [200] + [412] * 23)
        cluster.wait_equal_books()
        found = [metrics(node.port, node.host) for node in nodes]
        self.assertEqual(sum(node["gavel_raft_is_leader"] for node in found), 1)
        self.assertEqual(sum(node["gavel_log_writable"] for node in found), 1)
        followers = [node for node in nodes if node is not cluster.leader_now()]
        reported = metrics(leader.port, leader.host)
        for node in followers:
            self.assertEqual(reported[f'gavel_raft_follower_connected{{node="{node.id}"}}'], 1)
            self.assertEqual(reported[f'gavel_raft_follower_lag_entries{{node="{node.id}"}}'], 0)
        for name in ("gavel_raft_term", "gavel_raft_leader"):
            self.assertEqual(len({node[name] for node in found}), 1, name)
        for node in found:
            self.assertGreater(node["gavel_raft_commit_index"], int(seen))
            self.assertGreater(node["gavel_raft_applied_index"], int(seen))
            self.assertGreater(node["gavel_log_batch_entries_sum"], 0)
            self.assertGreater(node["gavel_log_flush_duration_seconds_sum"], 0)


class Idempotency(RaftTest):
    """A request with an Idempotency-Key takes effect once, and repetitions get the first answer."""

    def requests(self, gavel) -> list[tuple]:
        """Sends one request of each kind. Returns path, body, headers and answer of each."""
        made = []

        def first(path: str, body, key: str, status: int):
            headers = {"Idempotency-Key": key}
            answer = gavel.call("POST", path, body, headers)
            self.assert_answer(answer, status)
            self.assertNotIn("idempotent-replayed", answer.headers)
            made.append((path, body, headers, answer))
            return answer

        create = first("/api/auctions", {"name": "Laptop", "starting_bid": 50,
                                         "description": None, "duration_seconds": 3600}, "c", 201)
        auction = create.json["auction"]["id"]
        bid, bulk = f"/api/auctions/{auction}/bid", f"/api/auctions/{auction}/bids/bulk"
        first(bid, {"bidder": "alice", "amount": 60}, "b1", 200)
        first(bid, {"bidder": "bob", "amount": 55}, "b2", 409)  # a refusal is repeated, too
        first(bulk, {"bids": [{"bidder": "carol", "amount": 70}, {"bidder": "dave", "amount": 65},
                              {"bidder": "", "amount": 1}, {"bidder": "eve", "amount": 80}]},
              "k1", 200)
        first(bulk, {"bids": [{"bidder": "carol", "amount": 10}]}, "k2", 409)
        first(f"/api/auctions/{auction}/close", {}, "x", 200)
        first(bid, {"bidder": "late", "amount": 500}, "b3", 409)
        first("/api/auctions/424242/bid", {"bidder": "a", "amount": 5}, "b4", 404)
        first("/api/auctions/424242/close", {}, "x2", 404)
        first("/api/auctions/424242/bids/bulk", {"bids": [{"bidder": "a", "amount": 5}]}, "k3", 409)
        return made

    def assert_all_the_same(self, gavel, made, service: str = "gateway") -> None:
        for path, body, headers, answer in made:
            with self.subTest(f"{path} {headers}"):
                again = gavel.call("POST", path, body, headers, service)
                self.assertEqual((again.status, again.body), (answer.status, answer.body))
                self.assertEqual(again.headers["idempotent-replayed"], "true")

    def test_repetitions_get_the_first_answer_also_after_a_restart_and_a_crash(self):
        gavel = self.platform(separate=True)
        made = self.requests(gavel)
        listed, events = gavel.auctions(), gavel.history()
        self.assertEqual([e["event_type"] for e in events],
                         ["created", "bid", "bid", "bid", "closed"])
        self.assert_all_the_same(gavel, made)
        self.assert_all_the_same(gavel, made, "frontend")
        gavel.restart()
        self.assert_all_the_same(gavel, made)
        gavel.kill()
        gavel.start()
        self.assert_all_the_same(gavel, made)
        self.assertEqual(gavel.auctions(), listed, "no second effect")
        self.assertEqual(gavel.settled_history(), events)

    def test_a_withdrawn_write_never_takes_effect(self):
        gavel = self.platform(separate=True)
        [operator], [bidder] = people(gavel, 1, "operator"), people(gavel, 1)
        bid = f"/api/auctions/{gavel.create(duration_seconds=3600)['id']}/bid"

        def withdraw(path: str, body: dict, key: str, headers: dict[str, str], **more: int) -> str:
            write = {"method": "POST", "path": path, "key": key, "body": json.dumps(body), **more}
            return gavel.call("POST", "/api/writes/withdraw", write, headers).json["result"]

        writes = [(bid, {"bidder": "ann", "amount": 60}, {}), (bid, {"amount": 70}, bidder.headers),
                  ("/api/accounts", {"count": 1}, operator.headers)]
        for path, body, headers in writes:
            self.assertEqual(withdraw(path, body, "late", headers), "withdrawn")
        gavel.restart()
        for path, body, headers in writes:
            with self.subTest(body):
                late = gavel.call("POST", path, body, {**headers, "Idempotency-Key": "late"})
                self.assert_answer(late, 422)
                self.assertEqual(withdraw(path, body, "late", headers), "withdrawn")
                first = gavel.call("POST", path, body, {**headers, "Idempotency-Key": "new"})
                self.assertLess(first.status, 300, str(first))
                self.assertEqual(withdraw(path, body, "new", headers), "received")
        # Neither another caller nor an address, which can change, proves that a key is unused.
        self.assertEqual(withdraw(bid, {"amount": 70}, "new", operator.headers,
                                  account=bidder.number), "unknown")
        self.assertEqual(withdraw("/api/auctions", LAMP, "unused", {}), "unknown")

    def test_equal_keys_of_different_clients_are_independent(self):
        for options in ({"separate": True}, {"separate": True, "coordinators": 1}):
            with self.subTest(options):
                gavel = self.platform(**options, environment={"TRUSTED_PROXIES": "127.0.0.1"})

                def post(path: str, body: dict, address: str, service: str = "gateway"):
                    return gavel.call("POST", path, body, {
                        "Idempotency-Key": "k", "X-Forwarded-For": address}, service)

                # The key of a request without a bidder belongs to the client's address.
                lamp, desk = ({"name": name, "starting_bid": 5} for name in ("Lamp", "Desk"))
                first = post("/api/auctions", lamp, "192.0.2.1")
                self.assert_answer(first, 201)
                self.assert_answer(post("/api/auctions", desk, "192.0.2.2"), 201)
                for service in ("gateway", "frontend"):
                    again = post("/api/auctions", lamp, "192.0.2.1", service)
                    self.assertEqual((again.status, again.body), (201, first.body))
                    self.assert_answer(post("/api/auctions", desk, "192.0.2.1", service), 422)
                self.assertEqual(len(gavel.auctions()), 2)
                # The key of a bid belongs to its bidder, on any network.
                auction = f"/api/auctions/{first.json['auction']['id']}"
                ann, bob = ({"bidder": "ann", "amount": 60}, {"bidder": "bob", "amount": 70})
                accepted = post(f"{auction}/bid", ann, "192.0.2.1")
                self.assert_answer(accepted, 200)
                self.assert_answer(post(f"{auction}/bid", bob, "192.0.2.1"), 200)
                self.assertEqual(post(f"{auction}/bid", ann, "192.0.2.2").body, accepted.body)
                closed = post(f"{auction}/close", {}, "192.0.2.1")
                self.assert_answer(closed, 200)
                self.assertEqual(post(f"{auction}/close", {}, "192.0.2.1").body, closed.body)
                self.assertEqual(post(f"{auction}/close", {"note": 1}, "192.0.2.2").body,
                                 closed.body)


if __name__ == "__main__":
    main()
