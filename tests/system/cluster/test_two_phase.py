#!/usr/bin/env python3
"""A create or close through two-phase commit takes effect at all services or at none."""

from __future__ import annotations

import contextlib
import re
import threading
import time

from harness.figures import note_figure
from harness.gavel_process import OPERATOR, Platform
from harness.program import extended, main
from harness.raft_test import RaftTest
from harness.waiting import limit_s, wait_for, wait_until

LAMP = {"name": "Lamp", "starting_bid": 50}
SERVICES = ("auction_service", "bidding_service", "history_service", "notifier_service")


@contextlib.contextmanager
def in_background(call):
    """Runs `call` in a thread during the block, and joins it at the end."""
    thread = threading.Thread(target=call)
    thread.start()
    try:
        yield
    finally:
        thread.join(limit_s(60))


class TwoPhaseTest(RaftTest):
    """Helpers."""

    def coordinators(self, gavel: Platform) -> list:
        return [process for name, process in gavel.processes.items()
                if name.startswith("coordinator_")]

    def close(self, gavel: Platform, auction: str, headers=None):
        return gavel.call("POST", f"/api/auctions/{auction}/close", {}, headers)

    def events(self, gavel: Platform, auction: str) -> list[str]:
        return [event["event_type"] for event in gavel.settled_history()
                if event["auction_id"] == auction]

    def finished(self, gavel: Platform) -> list[dict] | None:
        """All transactions once every participant has acknowledged them, else None."""
        answer = gavel.call("GET", "/api/transactions")
        if answer.status != 200:
            return None
        shown = answer.json["transactions"]
        return shown if all(one["finished"] for one in shown) else None

    def wait_finished(self, gavel: Platform) -> None:
        wait_for(lambda: self.finished(gavel) is not None, 15, "all transactions are finished")

    def assert_agreement(self, gavel: Platform, auction: str) -> str:
        """Checks that all services agree on the auction, and returns its status."""
        self.wait_finished(gavel)
        shown = gavel.call("GET", f"/api/auctions/{auction}").json["auction"]
        events = self.events(gavel, auction)
        self.assertEqual(events.count("created"), 1)
        closed = shown["status"] == "CLOSED"
        self.assertEqual(events.count("closed"), int(closed))
        notices = [one["winner"] for one in gavel.notices(auction_id=auction)]
        self.assertEqual(notices, [shown["highest_bidder"]]
                         if closed and shown["highest_bidder"] else [])
        # The auction is not locked, and the bidding service knows its status.
        answer = gavel.bid(auction, "late", shown["current_bid"] + 1)
        self.assert_answer(answer, 409 if closed else 200)
        return shown["status"]

    def crash(self, gavel: Platform, kill, restart) -> None:
        """Kills a process at a random moment of a close and a create. Both requests succeed when
        they are repeated, and take effect once."""
        random = self.seeded()
        closed_auctions = []
        for number in range(3):
            auction = gavel.create()["id"]
            closed_auctions.append(auction)
            self.assert_answer(gavel.bid(auction, "ann", 60), 200)
            name, key = f"made {number}", {"Idempotency-Key": f"k{number}"}

            def write():
                self.close(gavel, auction, key)
                gavel.call("POST", "/api/auctions", {**LAMP, "name": name}, key)

            with in_background(write):
                time.sleep(random.uniform(0, 0.02))
                kill()
                restart()
            gavel.wait_ready()
            closed = wait_for(lambda: self.repeat(lambda: self.close(gavel, auction, key)), 20,
                              "the repeated close is answered")
            self.assert_answer(closed, 200)
            made = wait_for(lambda: self.repeat(
                lambda: gavel.call("POST", "/api/auctions", {**LAMP, "name": name}, key)), 20,
                "the repeated create is answered")
            self.assert_answer(made, 201)
            found = [one["id"] for one in gavel.auctions() if one["name"] == name]
            self.assertEqual(found, [made.json["auction"]["id"]])
        for auction in closed_auctions:
            self.assertEqual(self.assert_agreement(gavel, auction), "CLOSED")

    def repeat(self, request):
        answer = request()
        return answer if answer.status not in (503, 504) else None


class TwoPhase(TwoPhaseTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform(separate=True, coordinators=2)

    def test_answers_are_the_same_with_and_without_a_coordinator(self):
        plain = self.platform()

        def seen(of: Platform) -> list:
            answers = [of.call("POST", "/api/auctions", LAMP)]
            auction = answers[0].json["auction"]["id"]
            answers += [of.bid(auction, "ann", 60),
                        self.close(of, auction, {"If-Match": '"x"'}), self.close(of, auction),
                        self.close(of, auction), self.close(of, "424242"),
                        of.call("POST", "/api/auctions/x/close", {}),
                        of.call("POST", "/api/auctions", LAMP, {"Prefer": "return=minimal"}),
                        of.call("POST", "/api/auctions", {"name": "x"})]
            shown = []
            for answer in answers:
                text = re.sub(r'"id":\s*"\d+"|"(timestamp|closing_time|lot)":\s*[1-9][\d.]*', "",
                              answer.body.decode())
                shown.append((answer.status, text, "gavel-index" in answer.headers))
            return shown

        self.assertEqual(seen(self.gavel), seen(plain))
        self.assertEqual(plain.transactions(), [])

    def test_the_list_of_transactions_has_their_votes(self):
        gavel = self.gavel
        auction = gavel.create()["id"]
        gavel.bid(auction, "ann", 60)
        self.assert_answer(self.close(gavel, auction), 200)
        close, create, *_ = wait_for(lambda: self.finished(gavel), 10, "all have acknowledged")
        self.assertEqual((close["kind"], create["kind"]), ("close", "create"))
        for one in (close, create):
            self.assertEqual(one["state"], "COMMIT")
            self.assertEqual(one["votes"], {name: "commit" for name in SERVICES})
            self.assertEqual(sorted(one["acknowledged"]), sorted(SERVICES))
            self.assertLessEqual(one["started"], one["decided"])
            self.assertIsNone(one["reason"])
        self.assertEqual(close["auction_id"], auction)
        self.assertEqual(close["name"], "Laptop")
        self.assertEqual(self.assert_agreement(gavel, auction), "CLOSED")
        line = ("Phase voting of Node history_service runs RPC vote_request called by "
                "Phase voting of Node coordinator_")
        wait_for(lambda: line in gavel.processes["history_service"].log(), 10, "it is in the log")

    def test_one_log_entry_records_a_transaction_and_carries_it_out(self):
        made = self.gavel.call("POST", "/api/auctions", LAMP)
        closed = self.close(self.gavel, made.json["auction"]["id"])
        self.assertEqual([one["position"] for one in self.gavel.transactions()[:2]],
                         [int(answer.headers["gavel-index"]) for answer in (closed, made)])

    def test_a_close_needs_one_of_the_coordinators(self):
        gavel = self.gavel
        auction, other = gavel.create()["id"], gavel.create()["id"]
        first, second = self.coordinators(gavel)
        first.kill()
        self.assert_answer(self.close(gavel, auction), 200)
        second.kill()
        refused = self.close(gavel, other)
        self.assert_answer(refused, 503)
        self.assertIn("retry-after", refused.headers)
        self.assert_answer(gavel.bid(other, "ann", 60), 200)
        first.start()
        second.start()
        gavel.wait_ready()
        self.assert_answer(self.close(gavel, other), 200)
        self.assertEqual(self.assert_agreement(gavel, auction), "CLOSED")
        self.assertEqual(self.assert_agreement(gavel, other), "CLOSED")


@extended
class Faults(TwoPhaseTest):
    def test_transactions_survive_crashes_of_a_coordinator(self):
        gavel = self.platform(separate=True, coordinators=2)
        coordinator = gavel.processes["coordinator_1"]
        self.crash(gavel, coordinator.kill, coordinator.start)

    def test_a_node_lists_no_transactions_while_it_lacks_the_readers_write(self):
        cluster = self.cluster(3)
        leader = cluster.wait_leader()
        asked, other = cluster.others(leader)
        wait_for(lambda: asked.call("GET", "/transactions").status == 200, 20,
                 "the node has read the log")
        leader.kill()
        other.kill()
        self.assertEqual(asked.call("GET", "/transactions?min_index=0").status, 200)
        self.assertEqual(asked.call("GET", "/transactions?min_index=1000").status, 503)
        self.assertEqual(asked.call("GET", "/transactions?min_index=soon").status, 400)

    def test_transactions_survive_crashes_of_the_leader(self):
        cluster = self.cluster(3)
        gavel = self.platform(separate=True, coordinators=2, auctions=cluster.urls)
        killed = []

        def kill():
            killed.append(cluster.leader_now() or cluster.nodes[1])
            killed[-1].kill()

        def restart():
            killed[-1].start()
            cluster.wait_leader()

        self.crash(gavel, kill, restart)
        cluster.wait_equal_books()


if __name__ == "__main__":
    main()
