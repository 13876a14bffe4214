#!/usr/bin/env python3
"""A live sale over HTTP: its fields, rights, late bids, notices and invoices."""

from __future__ import annotations

import re

from harness.accounts import ACCOUNTS, change, people
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, Platform
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import MachinesTest
from harness.mail_server import text_of
from harness.program import main
from harness.sse import StreamReader
from harness.waiting import wait_for


class LiveTest(InvoicesTest):
    processes: dict = {}

    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.start()
        self.ann, self.bob = people(self.gavel, 2)
        [self.clerk] = people(self.gavel, 1, "clerk")
        soft_close = {"window_seconds": 60, "extension_seconds": 60}
        self.gala = self.sale(fees={}, defaults={"live": True, "soft_close": soft_close})
        self.lot = self.open_lot(self.gala, starting_bid=100, increments=10)

    def start(self) -> Platform:
        return self.platform(environment=ACCOUNTS, **self.processes)

    def read(self) -> dict:
        return self.ask("GET", f"/auctions/{self.lot}")["auction"]

    def act(self, act: str, status: int = 200, **fields) -> dict:
        body = {"act": act, "sequence": self.read()["live"]["sequence"], **fields}
        answer = self.ask("POST", f"/auctions/{self.lot}/live", body, status, self.clerk.headers)
        if status in (200, 409):
            self.assertEqual(answer["auction"], self.read())
        return answer

    def bid(self, bidder, status: int = 200, **body) -> dict:
        headers = {**bidder.headers, "Idempotency-Key": "-".join(map(str, *body.items()))}
        return self.ask("POST", f"/auctions/{self.lot}/bid", body, status, headers)

    def log_index(self) -> int:
        return self.gavel.call("GET", "/auctions?level=linearizable", None, OPERATOR,
                               "auction_service").headers["gavel-index"]


class Live(LiveTest):
    def test_older_clients_see_an_open_lot_whose_next_bid_is_the_ask(self) -> None:
        self.act("open", ask=80)
        self.act("floor", amount=80)
        self.act("call", level="last_call")
        self.gavel.restart()
        self.assert_has(self.read(), status="OPEN", closing_time=0, min_next_bid=90, proxy=True,
                        highest_bidder="#room", soft_close=None,
                        live={"stage": "ON_BLOCK", "ask": 90, "step": 10, "call": "last_call",
                              "sequence": 3, "source": "room"})
        self.assert_has(self.ask("GET", f"/sales/{self.gala}")["sale"],
                        on_block=self.lot, live_lots=1)
        history = self.ask("GET", f"/history?auction_id={self.lot}")["events"]
        self.assertCountEqual([one["payload"] for one in history if one["event_type"] == "live"],
                              ["open", "floor", "call last_call"])

    def test_a_lean_stream_and_the_full_history_have_the_acts_as_members(self) -> None:
        def acts(events: list[dict]) -> list[dict]:
            return [{name: one[name] for name in ("act", "undone", "call", "ask") if name in one}
                    for one in events if one["event_type"] == "live"]

        expected = [{"act": "open"}, {"act": "ask", "ask": 120}, {"act": "ask", "undone": True},
                    {"act": "floor"}, {"act": "call", "call": "last_call"}]
        with StreamReader(self.gavel.ports["gateway"], "/api/updates/stream?lean=1") as stream:
            stream.wait(len, 10, "the snapshot")
            self.act("open")
            self.act("ask", amount=120)
            self.act("undo")
            self.act("floor", amount=100)
            self.act("call", level="last_call")
            stream.wait(lambda events: expected == acts(
                [one.json for one in events if one.type == "history"]), 10, "all acts")
        path = f"/history?auction_id={self.lot}&shape=full"
        wait_for(lambda: acts(self.ask("GET", path)["events"]) == expected, 10, "the history")

    def test_unfit_fields_are_refused_in_a_sale_and_outside(self) -> None:
        lot = {"name": "Lamp", "starting_bid": 1, "live": True}
        for unfit in ({"buy_now_price": 9}, {"duration_seconds": 60}, {"proxy": False},
                      {"format": "vickrey"}, {"units": 0}, {"live": "yes"},
                      {"units": 2, "live": False}):
            error = self.ask("POST", "/auctions", {**lot, **unfit, "sale_id": self.gala}, 400)
            self.assertIn(next(iter(unfit)), error["error"])
            self.assertRegex(self.ask("POST", "/auctions", lot | unfit, 400)["error"],
                             "^(live|units) is only for a lot of a sale")
        self.lot = self.open_lot(self.sale(currency="JPY"), live=True, starting_bid=1000)
        self.assert_has(self.read()["live"], ask=1000, step=25)
        self.ask("PATCH", f"/sales/{self.gala}", {"video_url": "javascript:alert(1)"}, 400)

    def test_a_wrong_act_is_refused_and_changes_nothing(self) -> None:
        before = self.act("open")["auction"]
        for act, fields in (("bid", {}), ("floor", {}), ("floor", {"amount": 100.001}),
                            ("ask", {}), ("call", {"level": ""}), ("pass", {"amount": 1}),
                            ("floor", {"amount": 100, "bidder": "#99"}), ("pass_out", {})):
            self.act(act, 400, **fields)
        self.assert_has(self.act("pass", 409, sequence=0), code="stale")
        self.assert_has(self.act("sell", 409), code="no_bid")
        self.ask("POST", f"/auctions/{self.lot}/live", {"act": "pass", "sequence": 1}, 403,
                 self.ann.headers)
        self.assertEqual(self.read(), before)

    def test_missed_bids_are_not_logged_and_the_staff_sees_the_highest_late_one(self) -> None:
        path = f"/auctions/{self.lot}/live"
        self.act("open")
        self.act("floor", amount=100)
        self.assert_has(self.bid(self.ann, 409, amount=100), min_next_bid=110)
        self.act("sell")
        index = self.log_index()
        self.assert_has(self.bid(self.ann, 409, amount=120), code="after_hammer")
        self.bid(self.bob, 409, max_amount=900)
        self.assertEqual(self.log_index(), index)
        self.assertEqual(self.ask("GET", path)["late_bid"],
                         {"bidder": self.ann.name, "amount": 120})
        self.ask("GET", path, None, 403, self.bob.headers)
        self.assert_has(self.act("undo")["auction"], highest_bidder="#room", current_bid=100)
        self.assertIsNone(self.ask("GET", path)["late_bid"])

    def test_bidders_learn_of_overrules_and_undos_and_win_only_at_the_finish(self) -> None:
        reader = StreamReader(self.gavel.ports["gateway"], "/api/updates/stream?notices=1&ping=1")
        self.addCleanup(reader.close)
        self.act("open")
        self.bid(self.ann, amount=100)
        for act in "overrule", "undo", "sell", "undo", "undo":
            self.act(act)
        self.act("floor", amount=100)
        self.act("sell", bidder=self.bob.name)
        self.assert_has(self.invoice(invoice_path(self.gala, self.bob)), total=0)
        self.assert_has(self.act("finish")["auction"]["live"], stage="FINAL")

        def notices() -> list:
            return [(one.json["recipient"], one.json["kind"], one.json["reason"])
                    for one in reader.events if one.type == "notice"]

        wait_for(lambda: len(notices()) >= 6 and reader.events[-1].type == "ping", 2,
                 "all notices, and a ping after them")
        ann = self.ann.name
        self.assertEqual(notices(), [
            (ann, "outbid", "overruled"), (ann, "corrected", "bid_restored"),
            (ann, "corrected", "hammer_undone"), (ann, "corrected", "bid_undone"),
            (self.bob.name, "won", "Closed manually"), (ann, "lost", "Closed manually")])

    def test_verify_lists_each_overrule_and_undo_with_the_clerk(self) -> None:
        self.act("open")
        self.bid(self.ann, amount=100)
        for act in "overrule", "undo", "sell", "finish":
            self.act(act)
        proof = self.gavel.folder / "proof.jsonl"
        proof.write_bytes(self.gavel.call("GET", f"/api/auctions/{self.lot}/proof").body)
        ended = run_gavel("verify", str(proof))
        self.assertEqual(ended.status, 0, ended)
        self.assertEqual(re.findall(r'(\w+) by "(#\d+)", then the leader is "(.+)"', ended.stdout),
                         [("overrule", self.clerk.name, "#room"),
                          ("undo", self.clerk.name, self.ann.name)])

    def test_limit_and_invoice_count_all_units(self) -> None:
        self.ask("PATCH", f"/accounts/{self.ann.number}", {"limit": 500})
        self.lot = self.open_lot(self.gala, starting_bid=100, units=6)
        self.act("open")
        self.assertIn("limit", self.bid(self.ann, 409, amount=100)["message"])
        self.act("floor", amount=100, bidder=self.ann.name)
        self.assert_has(self.act("sell", 409), code="over_limit")
        self.act("sell", force=True)
        self.act("finish")
        [copy] = self.act("pass_out", bidder=self.bob.name)["auction"]["live"]["passed_out"]
        self.gavel.restart()
        self.assert_has(self.ask("GET", f"/auctions/{copy}")["auction"],
                        lot_number="2A", winner=self.bob.name, price=100, status="CLOSED")
        for buyer in self.ann, self.bob:
            self.assert_has(self.invoice(invoice_path(self.gala, buyer)), total=600)

    def test_guests_learn_that_an_act_has_voided_their_bids(self) -> None:
        reader = StreamReader(self.gavel.ports["gateway"], "/api/updates/stream?notices=1")
        self.addCleanup(reader.close)
        self.bid(self.bob, max_amount=150)
        self.bid(self.ann, max_amount=900)
        change(self.gavel, self.ann, state="suspended")
        self.assert_has(self.act("open")["auction"], highest_bidder=self.bob.name, current_bid=100)
        wanted = {(self.ann.name, "bid_undone"), (self.bob.name, "bid_restored")}
        wait_for(lambda: wanted <= {(one.json["recipient"], one.json.get("reason"))
                                    for one in reader.events if one.type == "notice"},
                 5, "both guests get a notice")
        self.act("sell")
        self.act("finish")
        proof = self.gavel.folder / "proof.jsonl"
        proof.write_bytes(self.gavel.call("GET", f"/api/auctions/{self.lot}/proof").body)
        ended = run_gavel("verify", str(proof))
        self.assertEqual(ended.status, 0, ended)
        self.assertIn(f'voids the bids of ["{self.ann.name}"]', ended.stdout)

    def test_an_undone_copy_leaves_the_catalogue_and_its_buyer_is_informed(self) -> None:
        reader = StreamReader(self.gavel.ports["gateway"], "/api/updates/stream?notices=1")
        self.addCleanup(reader.close)
        self.act("open")
        self.act("floor", amount=100)
        self.act("sell", bidder=self.ann.name)
        [copy] = self.act("pass_out", bidder=self.bob.name)["auction"]["live"]["passed_out"]
        self.act("undo")
        wait_for(lambda: (self.bob.name, "result_changed") in {
            (one.json["recipient"], one.json.get("reason"))
            for one in reader.events if one.type == "notice"}, 5, "the buyer gets a notice")
        for _ in range(2):
            catalogue = self.ask("GET", f"/auctions?sale_id={self.gala}")["auctions"]
            self.assertEqual([lot["id"] for lot in catalogue], [self.lot])
            self.assert_has(self.ask("GET", f"/sales/{self.gala}")["sale"], lot_count=1)
            self.assert_has(self.ask("GET", f"/auctions/{copy}")["auction"], discarded=True)
            self.assert_has(self.invoice(invoice_path(self.gala, self.bob)), total=0)
            self.gavel.restart()

    def test_a_refusal_names_all_roles_that_have_the_right(self) -> None:
        for method, path, roles in (("POST", "/settlement/reminders", "operators and clerks"),
                                    ("GET", "/audit", "operators and auditors"),
                                    ("GET", "/webhooks", "operators")):
            refusal = self.ask(method, path, {} if method == "POST" else None, 403,
                               self.ann.headers)
            self.assertEqual(refusal["error"], f"this is for {roles} only")

    def test_the_refusal_of_a_new_currency_names_items(self) -> None:
        sale = self.sale()
        self.ask("POST", f"/sales/{sale}/items", {"name": "Fund"}, 201)
        refusal = self.ask("PATCH", f"/sales/{sale}", {"currency": "EUR"}, 409)
        self.assertIn("items", refusal["error"])


class Mails(LiveTest, MachinesTest):
    def start(self) -> Platform:
        return self.machine()

    def test_the_leader_of_a_lot_that_is_never_called_gets_a_mail(self) -> None:
        self.ask("PUT", f"/accounts/{self.ann.number}/email", {"email": "ann@example.org"}, 204)
        self.bid(self.ann, max_amount=300)
        self.ask("POST", f"/sales/{self.gala}/close")
        [mail] = wait_for(lambda: [mail for mail in self.server.mails_to("ann@example.org")
                                   if mail["Subject"] == "Not sold: Lamp"], 40, "the mail arrives")
        self.assertIn('£100.00 on "Lamp" was the highest, but the auctioneer did not sell',
                      text_of(mail))


class SeparateServices(LiveTest):
    processes = {"separate": True, "coordinators": 1}

    def test_a_bid_at_a_fallen_ask_counts_at_once(self) -> None:
        self.act("open")
        self.act("floor", amount=1000)
        self.bid(self.bob, 409, amount=100)
        self.act("undo")
        self.act("ask", amount=50)
        self.assert_has(self.bid(self.ann, amount=50)["auction"], current_bid=50)

    def test_a_coordinated_close_waits_for_the_hammer_and_a_name(self) -> None:
        close = f"/auctions/{self.lot}/close"
        self.act("open")
        self.act("floor", amount=100)
        self.assert_has(self.ask("POST", close, None, 409), code="on_block")
        self.act("sell")
        self.assert_has(self.ask("POST", close, None, 409), code="winner_unnamed")
        self.act("undo")
        self.act("sell", bidder=self.bob.name)
        self.ask("POST", close)
        self.assert_has(self.read(), winner=self.bob.name, price=100)


if __name__ == "__main__":
    main()
