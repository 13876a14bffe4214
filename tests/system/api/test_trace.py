#!/usr/bin/env python3
"""An operator follows one request with `Gavel-Trace: 1`, in each form of Gavel."""

from __future__ import annotations

import json
import re
from concurrent.futures import ThreadPoolExecutor
from typing import Mapping

from harness.accounts import change, people, write
from harness.gavel_process import OPERATOR, Platform
from harness.http_client import Answer
from harness.machines import MachinesTest, leader_of
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for

TRACE = {"Gavel-Trace": "1"}
PATH_OF_A_BID = ["frontend", "gateway", "bidding_service", "auction_service"]


def entries(answer: Answer) -> list[tuple[str, float]]:
    pairs = (entry.split(";dur=") for entry in answer.headers["server-timing"].split(", "))
    return [(name, float(duration)) for name, duration in pairs]


def names(answer: Answer) -> list[str]:
    return [name for name, _ in entries(answer)]


def logs(*machines: Platform) -> str:
    return "".join(process.log() for one in machines for process in one.processes.values())


def services_with_line(answer: Answer, ending: str, *machines: Platform) -> list[str]:
    return re.findall(rf"info \[(\w+)\] request {answer.headers['x-request-id']} .*{ending}\n",
                      logs(*machines))


def bid(gavel: Platform, headers: Mapping[str, str], port: str = "frontend") -> Answer:
    lot = gavel.create(headers=OPERATOR)["id"]
    bidder = {} if "Cookie" in headers else {"bidder": "ann"}
    answer = write(gavel, port, "bid", lot, {"amount": 60, **bidder}, headers)
    assert answer.status == 200, str(answer)
    return answer


class OneProcess(SystemTest):
    is_separate = False
    gavel: Platform
    tracing: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform(separate=cls.is_separate, coordinators=1)
        cls.tracing = {**people(cls.gavel, 1, "operator")[0].headers, **TRACE}

    def test_a_bid_has_an_entry_and_a_line_of_each_service(self) -> None:
        answer = bid(self.gavel, self.tracing)
        self.assertEqual(names(answer), [*PATH_OF_A_BID, "log_write", "log_commit"])
        nested = [dict(entries(answer))[name]
                  for name in (*PATH_OF_A_BID, "log_commit", "log_write")]
        self.assertEqual(nested, sorted(nested, reverse=True))
        self.assertGreater(nested[-1], 0)
        ending = f", log index {answer.headers['gavel-index']}"
        self.assertCountEqual(services_with_line(answer, ending, self.gavel), PATH_OF_A_BID)

    def test_a_transaction_has_its_phases_and_is_named_by_each_service(self) -> None:
        answer = write(self.gavel, "frontend", "close", self.gavel.create()["id"], {}, self.tracing)
        self.assertEqual(names(answer)[-5:], ["phase_voting", "auction_service", "log_write",
                                              "log_commit", "phase_decision"])
        transaction = self.gavel.transactions()[0]
        self.assertEqual(answer.headers["gavel-trace-transaction"], transaction["id"])
        self.assertEqual(answer.headers["gavel-trace-index"], answer.headers["gavel-index"])
        services = {"frontend", "gateway", "two_phase_coordinator", *transaction["votes"]}
        self.assertLessEqual(services, set(names(answer)))
        self.assertEqual(
            set(services_with_line(answer, f", transaction {transaction['id']}", self.gavel)),
            services)

    def test_a_transaction_is_named_in_the_logs_without_a_trace(self) -> None:
        answer = write(self.gavel, "gateway", "close", "999", {})
        begin = rf"(transaction \S+) begins for request {answer.headers['x-request-id']}"
        for line in (": auction_service answers vote_request with vote_abort (status 404)",
                     " is aborted: auction_service voted to abort"):
            wait_for(lambda: any(name + line in logs(self.gavel)
                                 for name in re.findall(begin, logs(self.gavel))), 10, line)

    def test_a_response_that_the_gateway_composes_has_the_entries_of_all_its_calls(self) -> None:
        answer = self.gavel.call("POST", "/api/auctions/bulk",
                                 {"auctions": [{"name": "Lamp", "starting_bid": 1}] * 2},
                                 self.tracing)
        self.assertEqual(names(answer).count("two_phase_coordinator"), 2)

    def test_only_an_active_operator_who_asks_gets_a_trace(self) -> None:
        gavel = self.gavel
        [suspended] = people(gavel, 1, "operator")
        change(gavel, suspended, state="suspended")
        others = [suspended.headers, {"Authorization": "Bearer gavel_unknown"},
                  *(people(gavel, 1, role)[0].headers for role in ("bidder", "clerk", "auditor"))]
        answers = [gavel.call("GET", "/api/history", None, {**headers, **TRACE}, "frontend")
                   for headers in others]
        answers += [bid(gavel, TRACE, port) for port in PATH_OF_A_BID]
        answers.append(bid(gavel, {**self.tracing, "Gavel-Trace": "0"}))
        for answer in answers:
            self.assert_answer(answer, 200)
            self.assertNotRegex(" ".join(answer.headers), "timing|trace")
            self.assertNotIn(answer.headers["x-request-id"], logs(gavel))


class SeparateServices(OneProcess):
    is_separate = True


class Machines(MachinesTest):
    def test_a_forwarded_bid_has_entries_and_lines_of_both_nodes(self) -> None:
        machines = self.machines(3)
        leader = leader_of(machines)
        follower = next(one for one in machines if one is not leader)
        answer = bid(follower, {**people(follower, 1, "operator")[0].headers, **TRACE})
        path = [*PATH_OF_A_BID, "auction_service"]
        # The followers may have been faster than the leader's own disk.
        self.assertEqual([name for name in names(answer) if name != "log_write"],
                         [*path, "log_commit"])
        ending = f", log index {answer.headers['gavel-index']}"
        self.assertCountEqual(services_with_line(answer, ending, *machines), path)


class Lines(SystemTest):
    def test_at_debug_each_of_many_bids_leaves_one_line_in_each_service(self) -> None:
        for is_separate in (False, True):
            gavel = self.platform(separate=is_separate, environment={"LOG_LEVEL": "debug"})
            lot = gavel.create()["id"]
            ids = [f"bid-{number}" for number in range(64)]

            def send(name: str) -> Answer:
                # With a key, even a bid that is too low reaches the auction service.
                return write(gavel, "frontend", "bid", lot, {"bidder": name, "amount": 60},
                             {"X-Request-Id": name, "Idempotency-Key": name})

            with ThreadPoolExecutor(len(ids)) as pool:
                list(pool.map(send, ids))
            gavel.stop()
            for service in PATH_OF_A_BID:
                self.assertCountEqual(
                    re.findall(rf"debug \[{service}\] request (bid-\d+) ", logs(gavel)), ids)

    def test_a_json_line_has_the_index_and_the_transaction_as_fields(self) -> None:
        gavel = self.platform(coordinators=1, environment={"LOG_FORMAT": "json"})
        answer = write(gavel, "gateway", "close", gavel.create()["id"], {}, {**OPERATOR, **TRACE})
        gavel.stop()
        [line] = [line for line in map(json.loads, logs(gavel).splitlines())
                  if line["service"] == "gateway" and "log_index" in line]
        self.assertEqual((line["request_id"], line["log_index"], line["transaction"]),
                         (answer.headers["x-request-id"], int(answer.headers["gavel-index"]),
                          answer.headers["gavel-trace-transaction"]))


if __name__ == "__main__":
    main()
