#!/usr/bin/env python3
"""An added participant votes on every create, edit and close, and learns each decision."""

from __future__ import annotations

import json
import re
import signal
import ssl
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness.gavel_process import CLUSTER_TOKEN, OPERATOR, Platform, die_with_the_test
from harness.participant import (COMMIT, FRAUD_CHECK, Participant, add_participant,
                                 port_of_fraud_check)
from harness.program import extended, main
from harness.raft_test import RaftTest
from harness.waiting import limit_s, wait_for, wait_until

ADMIN_TOKEN = "the token of the test's operator"
ADMIN = {"Authorization": f"Bearer {ADMIN_TOKEN}"}
LAMP = {"name": "Lamp", "starting_bid": 50}
TUSK = {"name": "Ivory tusk", "starting_bid": 50}


def refuse_ivory(action: dict) -> dict:
    return {"vote": "abort", "reason": "no ivory"} if "Ivory" in action["lot"]["name"] else COMMIT


class ParticipantTest(RaftTest):
    def start(self, **options) -> tuple[Platform, Participant]:
        fraud = Participant()
        self.addCleanup(fraud.close)
        gavel = self.platform(environment={"ADMIN_TOKEN": ADMIN_TOKEN}, **options)
        add_participant(gavel, f"fraud={fraud.url}/gavel/", PARTICIPANT_TOKENS="fraud=hush")
        return gavel, fraud

    def create_catalogue(self, gavel: Platform) -> None:
        """Creates 200 lots in one request, as the import does."""
        sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "EUR"}, ADMIN)
        lots = [{**LAMP, "sale_id": sale.json["sale"]["id"], "lot_number": str(number)}
                for number in range(1, 201)]
        bulk = gavel.call("POST", "/api/auctions/bulk", {"auctions": lots}, ADMIN)
        self.assertEqual(bulk.json.get("created"), 200)

    def hold_votes(self, fraud: Participant) -> threading.Event:
        """The participant votes only when the event is set."""
        released = threading.Event()
        self.addCleanup(released.set)
        fraud.decide = lambda action: COMMIT if released.wait(limit_s(60)) else {}
        return released

    def problems(self, gavel: Platform) -> dict[str, str]:
        """The causes of the participant's problems in the verdict, by their codes."""
        health = gavel.call("GET", "/api/cluster", None, ADMIN).json["health"]
        return {one["code"]: one.get("cause", "") for one in health["problems"]
                if one["subject"] == "fraud"}

    def veto_beside_frozen_coordinator(self, frozen_s: float) -> None:
        """Six writes are vetoed while their first tries lie in a stopped coordinator. It continues
        after this time, when the participant would agree."""
        gavel, fraud = self.start(coordinators=2)
        lots = [gavel.create()["id"] for _ in range(4)]
        writes = [(method, path, body, ADMIN | key)
                  for key, edited, closed in (({}, *lots[:2]),
                                              ({"Idempotency-Key": "k"}, *lots[2:]))
                  for method, path, body in (
                      ("POST", "/api/auctions", {**TUSK, "name": f"Ivory {edited}"}),
                      ("PATCH", f"/api/auctions/{edited}", {"name": "Ivory"}),
                      ("POST", f"/api/auctions/{closed}/close", {}))]
        before = [(one["name"], one["status"]) for one in gavel.auctions()]
        used = gavel.processes[[body["coordinator"] for _, _, body in fraud.requests
                                if "transaction" in body][-1]]

        def counts() -> tuple[int, int]:
            log = used.log()
            return log.count("begins for request"), len(re.findall("is (aborted|committed)", log))

        begun_before, _ = counts()
        fraud.decide = lambda action: {"vote": "abort"}
        used.signal(signal.SIGSTOP)
        try:
            with ThreadPoolExecutor(len(writes)) as pool:
                for answer in pool.map(lambda write: gavel.call(*write), writes):
                    self.assert_error(answer, 409, "vetoed", "fraud")
            fraud.decide = lambda action: COMMIT
            wait_until(time.time() + frozen_s)
        finally:
            used.signal(signal.SIGCONT)
        wait_for(lambda: begun_before < (now := counts())[0] == now[1], 15,
                 "the woken coordinator has finished its tries")
        self.assertEqual([one["state"] for one in gavel.transactions()].count("COMMIT"), len(lots))
        self.assertEqual([(one["name"], one["status"]) for one in gavel.auctions()], before)
        self.assertEqual([gavel.call(*write).status for write in writes], [201, 200, 200] * 2)

    def assert_error(self, answer, status: int, code: str, text: str) -> None:
        self.assertEqual((answer.status, answer.headers.get("gavel-error")), (status, code),
                         answer.text)
        self.assertIn(text, answer.json["error"])


class Votes(ParticipantTest):
    def test_it_sees_the_public_fields_of_the_lot_and_no_secret(self) -> None:
        gavel, fraud = self.start(coordinators=1)
        made = gavel.call("POST", "/api/auctions", {
            **LAMP, "seller": "sam", "reserve": 7319.25, "category": "Light"}, ADMIN)
        self.assert_answer(made, 201)
        lot = made.json["auction"]["id"]
        self.assert_answer(gavel.call("PATCH", f"/api/auctions/{lot}", {"name": "Urn"}, ADMIN), 200)
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/bid",
                                      {"bidder": "ann", "amount": 60}, {"If-Match": "*"}), 200)
        self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/close", {}, ADMIN), 200)
        create, edit, close = (vote["action"] for vote in fraud.votes())
        self.assertEqual(create, {"kind": "create", "lot": {
            **LAMP, "description": "", "category": "Light", "format": "english", "seller": "sam"}})
        self.assertEqual((edit["kind"], edit["lot"], edit["current"]["name"]),
                         ("edit", {**create["lot"], "id": lot, "name": "Urn"}, "Lamp"))
        self.assertEqual((close["kind"], close["current"]["highest_bidder"]), ("close", "ann"))
        wait_for(lambda: all(fraud.decisions(vote["id"]) == {"global_commit"}
                             for vote in fraud.votes()), 10, "it has the commits")
        for path, headers, body in fraud.requests:
            self.assertRegex(path, "^/gavel/two_phase/")
            self.assertEqual(headers["Authorization"], "Bearer hush")
            for secret in (CLUSTER_TOKEN, ADMIN_TOKEN, "Gavel-", "7319.25"):
                self.assertNotIn(secret, json.dumps([headers, body]))

    def test_no_write_gets_past_its_veto(self) -> None:
        gavel, fraud = self.start(coordinators=1)
        fraud.decide = refuse_ivory

        def call(method: str, path: str, body: dict, service: str = "gateway"):
            return gavel.call(method, path, body, ADMIN, service)

        sale = call("POST", "/api/sales", {"name": "Gala", "currency": "EUR"}).json["sale"]["id"]
        self.assert_answer(call("POST", "/api/auctions", {**LAMP, "sale_id": sale}), 201)
        lot, ended = gavel.create()["id"], gavel.create()["id"]
        self.assert_answer(call("POST", f"/api/auctions/{ended}/close", {}), 200)
        amend = {"kind": "amend", "reason": "other"}
        writes = (("POST", "/auctions", TUSK), ("POST", "/auctions", {**TUSK, "sale_id": sale}),
                  ("PATCH", f"/auctions/{lot}", {"name": "Ivory"}),
                  ("POST", f"/auctions/{lot}/corrections", {**amend, "name": "Ivory"}),
                  ("POST", f"/auctions/{ended}/relist", TUSK))
        for method, path, body in writes:
            self.assert_error(call(method, "/api" + path, body), 409, "vetoed", "no ivory")
            self.assert_error(gavel.call(method, path, body, OPERATOR, "auction_service"), 409,
                              "needs_transaction", "must vote")
        bulk = call("POST", "/api/auctions/bulk", {"auctions": [TUSK, LAMP]})
        self.assertEqual([one["status"] for one in bulk.json["results"]], [409, 201])
        self.assert_answer(call("POST", f"/api/auctions/{lot}/corrections",
                                {**amend, "name": "Bone"}), 200)
        fraud.decide = lambda action: {"vote": "abort"}
        self.assert_error(call("POST", f"/api/auctions/{lot}/close", {}), 409, "vetoed", "fraud")
        self.assertEqual([one for one in gavel.auctions() if "Ivory" in one["name"]], [])
        wait_for(lambda: all(one["finished"] for one in gavel.transactions()), 15, "all finish")
        aborted = [one for one in gavel.transactions() if one["state"] == "ABORT"]
        self.assertEqual([one["kind"] for one in aborted],
                         ["close", "create", "create", "edit", "edit", "create", "create"])
        for one in aborted:
            self.assertEqual((one["refused_by"], one["votes"]["fraud"]), ("fraud", "abort"))
            self.assertEqual(fraud.decisions(one["id"]), {"global_abort"})

    def test_while_it_is_silent_only_the_writes_that_need_its_vote_fail(self) -> None:
        gavel, fraud = self.start(coordinators=1)
        lot = gavel.create()["id"]
        timed = gavel.call("POST", "/api/auctions", {**LAMP, "duration_seconds": 2}).json["auction"]
        fraud.is_silent = True

        wait_for(lambda: "participant_silent" in self.problems(gavel), 15, "the verdict names it")
        self.assertEqual(gavel.call("GET", "/api/cluster").json["health"]["state"], "down")
        for path, body in (("/api/auctions", LAMP), (f"/api/auctions/{lot}/close", {})) * 2:
            self.assert_error(gavel.call("POST", path, body), 503, "participant_silent", "fraud")
        self.assert_answer(gavel.bid(lot, "ann", 60), 200)
        wait_for(lambda: gavel.call("GET", f"/api/auctions/{timed['id']}").json["auction"]["status"]
                 == "ENDED", 15, "the timed lot ends")
        fraud.is_silent = False
        wait_for(lambda: all(one["finished"] for one in gavel.transactions()), 15, "it catches up")
        self.assertEqual([fraud.decisions(one["id"]) for one in gavel.transactions()[:4]],
                         [{"global_abort"}] * 4)
        self.assert_answer(gavel.call("POST", "/api/auctions", LAMP), 201)
        wait_for(lambda: not self.problems(gavel), 15, "the verdict follows")

    def test_a_vetoed_write_has_no_effect_when_a_frozen_coordinator_wakes(self) -> None:
        self.veto_beside_frozen_coordinator(1)

    def test_a_slow_participant_agrees_to_a_whole_catalogue(self) -> None:
        gavel, fraud = self.start(coordinators=1)

        def agree_slowly(action: dict) -> dict:
            time.sleep(0.3)
            return COMMIT

        fraud.decide = agree_slowly
        self.create_catalogue(gavel)
        self.assertEqual(self.problems(gavel), {})

    def test_a_coordinator_that_starts_without_it_removes_it(self) -> None:
        gavel, _ = self.start(coordinators=2)

        def create_directly() -> int:
            return gavel.call("POST", "/auctions", LAMP, OPERATOR, "auction_service").status

        for name in gavel.coordinators:
            self.assertEqual(create_directly(), 409)
            process = gavel.processes[name]
            process.kill()
            others, _, _ = process.environment["PARTICIPANTS"].rpartition(",")
            process.environment["PARTICIPANTS"] = others
            del process.environment["PARTICIPANT_TOKENS"]
            process.start()
            gavel.wait_ready()
            self.assert_answer(gavel.call("POST", "/api/auctions", LAMP), 201)
        wait_for(lambda: create_directly() == 201, 10, "the auction service takes creates again")

    def test_the_example_vetoes_ivory(self) -> None:
        port = port_of_fraud_check()
        example = subprocess.Popen([FRAUD_CHECK], env={"PORT": str(port), "TOKEN": "hush"},
                                   stdout=subprocess.DEVNULL, preexec_fn=die_with_the_test)
        self.addCleanup(example.wait)
        self.addCleanup(example.kill)
        gavel = self.platform(coordinators=1)
        add_participant(gavel, f"fraud_check=http://127.0.0.1:{port}",
                        PARTICIPANT_TOKENS="fraud_check=hush")
        wait_for(lambda: gavel.call("POST", "/api/auctions", LAMP).status == 201, 10, "it votes")
        self.assert_error(gavel.call("POST", "/api/auctions", TUSK), 409, "vetoed",
                          "ivory must not be sold")
        wait_for(lambda: all("fraud_check" in one["acknowledged"]
                             for one in gavel.transactions()[:2]), 10, "it acknowledges both")

    def test_it_is_called_over_https_if_its_certificate_is_trusted(self) -> None:
        gavel = self.platform(coordinators=1, environment={"ADMIN_TOKEN": ADMIN_TOKEN})
        pem = gavel.folder / "participant.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-keyout", pem,
                        "-out", pem, "-subj", "/CN=fraud",
                        "-addext", "subjectAltName=IP:127.0.0.1"], capture_output=True, check=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pem)
        fraud = Participant(tls)
        self.addCleanup(fraud.close)
        add_participant(gavel, f"fraud={fraud.url}")
        self.assert_answer(gavel.call("POST", "/api/auctions", LAMP), 503)
        self.assertEqual(fraud.requests, [])
        cause = wait_for(lambda: self.problems(gavel), 15, "it is named")["participant_silent"]
        self.assertIn("certificate", cause)
        wait_for(lambda: f"fraud did not vote, because {cause}"
                 in gavel.processes["coordinator_1"].log(), 10, "the log has the cause")
        # Loading so many authorities for each message would take longer than a vote may.
        trusted = gavel.folder / "trusted.pem"
        trusted.write_text(Path("/etc/ssl/certs/ca-certificates.crt").read_text() + pem.read_text())
        add_participant(gavel, "", SSL_CERT_FILE=str(trusted))
        self.create_catalogue(gavel)


@extended
class Faults(ParticipantTest):
    def test_a_vetoed_write_has_no_effect_when_a_coordinator_wakes_much_later(self) -> None:
        self.veto_beside_frozen_coordinator(25)

    def test_a_commit_is_repeated_behind_aborts_that_stay_unacknowledged(self) -> None:
        gavel, fraud = self.start(coordinators=1)
        fraud.decide = refuse_ivory
        commit_statuses = [200, 500]
        fraud.acknowledge = lambda decision: (
            commit_statuses.pop() if decision == "global_commit" and commit_statuses else 404)
        bulk = gavel.call("POST", "/api/auctions/bulk", {"auctions": [TUSK] * 105}, ADMIN)
        self.assertEqual({one["code"] for one in bulk.json["results"]}, {"vetoed"})
        gavel.create()
        wait_for(lambda: not commit_statuses, 10, "the commit is repeated")
        self.assertEqual(wait_for(lambda: self.problems(gavel), 20, "the verdict names it"),
                         {"decisions_unacknowledged": "it responds with status 404"})
        fraud.acknowledge = lambda decision: 200
        wait_for(lambda: not self.problems(gavel), 10, "the verdict follows")

    def test_it_learns_of_the_abort_when_coordinator_and_leader_crash_after_its_vote(self) -> None:
        cluster = self.cluster(3)
        gavel, fraud = self.start(separate=True, coordinators=1, auctions=cluster.urls)
        released = self.hold_votes(fraud)
        coordinator = gavel.processes["coordinator_1"]
        with ThreadPoolExecutor() as pool:
            answer = pool.submit(gavel.call, "POST", "/api/auctions", LAMP,
                                 {"Idempotency-Key": "k"})
            first = wait_for(fraud.votes, 10, "it is asked")[0]["id"]
            coordinator.kill()
            cluster.wait_leader().kill()
            released.set()
            coordinator.start()
            self.assertIn(answer.result().status, (201, 504))
        wait_for(lambda: fraud.decisions(first) == {"global_abort"}, 30, "it learns of the abort")
        wait_for(lambda: gavel.call("POST", "/api/auctions", LAMP, {"Idempotency-Key": "k"}).status
                 == 201, 30, "the repeated create succeeds")
        self.assertEqual(len(gavel.auctions()), 1)

    def test_a_close_that_waits_for_a_vote_delays_no_bid(self) -> None:
        cluster = self.cluster(3)
        gavel = self.platform(separate=True, coordinators=1, auctions=cluster.urls,
                              environment={"TWO_PHASE_TIMEOUT_MS": "60000"})
        lot, other = gavel.create()["id"], gavel.create()["id"]
        history = gavel.processes["history_service"]
        history.signal(signal.SIGSTOP)
        with ThreadPoolExecutor() as pool:
            closed = pool.submit(gavel.call, "POST", f"/api/auctions/{lot}/close", {})
            try:
                wait_for(lambda: gavel.transactions()[0]["state"] == "PENDING", 10, "it is pending")
                # A bid that waited for the close would get 503.
                for amount in (60, 61, 62, 63):
                    self.assert_answer(gavel.bid(lot, "ann", amount), 200)
                self.assert_answer(gavel.bid(other, "bob", 60), 200)
            finally:
                history.signal(signal.SIGCONT)
            self.assertIn(closed.result().status, (200, 504))

        def closing_price() -> float | None:
            shown = gavel.call("GET", f"/api/auctions/{lot}").json["auction"]
            return shown["current_bid"] if shown["status"] == "CLOSED" else None

        self.assertEqual(wait_for(closing_price, 10, "the lot is closed"), 63)


if __name__ == "__main__":
    main()
