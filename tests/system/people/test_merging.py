#!/usr/bin/env python3
"""Two accounts of one person become one."""

from __future__ import annotations

from harness.accounts import Person, cards, change, people, sign_in, with_token
from harness.command import run_gavel
from harness.gavel_process import CLUSTER, OPERATOR
from harness.invoices import InvoicesTest, invoice_path, statement_path
from harness.machines import MachinesTest, files_with
from harness.program import main
from harness.waiting import wait_for


class Merging(InvoicesTest, MachinesTest):
    def setUp(self):
        super().setUp()
        self.gavel = self.machine()
        self.twin, self.bob, self.ann = (
            sign_in(self.gavel, card["link"], name) for card, name
            in zip(cards(self.gavel, 3, limit=300), ("A. Reed", "Bob", "Ann Reed")))

    def merge(self, merged=None, into=None, status=200, **options):
        return self.ask("POST", f"/accounts/{(merged or self.twin).number}/merge",
                        {"into": (into or self.ann).number}, status, **options)

    def offer(self, lot, person, status=200, **body):
        return self.ask("POST", f"/auctions/{lot}/bid", body, status, person.headers).get("auction")

    def give_address(self, person, email, status=204):
        self.ask("PUT", f"/accounts/{person.number}/email", {"email": email}, status)

    def test_a_debt_moves_by_credit_note_and_invoice(self):
        sale = self.sale()
        old, kept = invoice_path(sale, self.twin), invoice_path(sale, self.ann)
        self.give_address(self.twin, "ann@example.org")
        lot = self.sold(sale, self.twin, 100)
        self.sold(sale, self.ann, 50)
        self.sold(sale, self.bob, 20, seller=self.twin.name)
        [first] = self.issue(old)["documents"]
        self.pay(old, 24)
        proof = self.gavel.call("GET", f"/api/auctions/{lot}/proof")
        for _ in range(2):
            self.assert_has(self.merge()["account"], name="Ann Reed", email="ann@example.org")
        wait_for(lambda: {"Credit note 2", "Invoice 3"} <= {
            mail["Subject"].split(" from")[0] for mail in self.server.mails_to("ann@example.org")},
            40, "both documents are mailed")
        self.allow_mails_at_least_once()
        self.gavel.restart()

        own, former = self.ask("GET", "/me/invoices", headers=self.twin.headers)["invoices"]
        self.assert_has(own, account=3, number=3, total=186, paid=24, needs_issue=False)
        self.assert_has(former, account=1, merged_into=3, total=0, balance=0, name="A. Reed")
        self.assertEqual(former["documents"][0], first)
        self.assert_has(former["documents"][1], kind="credit_note", total=-124, name="A. Reed")
        self.assert_has(self.ask("GET", statement_path(sale, self.ann))["statement"], hammer=20)
        self.assertEqual(proof.status, 200)
        self.assertEqual(self.gavel.call("GET", f"/api/auctions/{lot}/proof").body, proof.body)
        self.ask("GET", old, headers=self.ann.headers)
        self.ask("GET", old, None, 403, self.bob.headers)
        self.assert_has(self.pay(old, 62, "transfer"), account=3, balance=100)
        self.correct(lot, "void_result")
        self.assert_has(self.invoice(kept), total=62, balance=-24)

    def assert_requests_count_once(self) -> None:
        sale = self.sale(fees={})
        items, lot = f"/sales/{sale}/items", self.open_lot(sale)
        self.ask("POST", items, {"name": "Roof", "levels": [100]}, 201)
        self.ask("POST", items, {"name": "Seat", "price": 30}, 201)
        self.sold(sale, self.bob, 10)

        def send_all(named: Person, sender: Person) -> list[tuple[int, str | None]]:
            bill = invoice_path(sale, named)
            joint = {"amount": 10, "method": "cash",
                     "other_invoices": [{"bidder": named.name, "amount": 2}]}
            requests = [
                (f"{items}/1/orders", {"amount": 100}, sender.headers),
                (f"{items}/2/orders", {"bidder": named.name}, OPERATOR),
                (f"{bill}/lines", {"kind": "donation", "amount": 20}, sender.headers),
                (f"{bill}/payments", {"amount": 50, "method": "cash"}, OPERATOR),
                (f"{bill}/payments", {"amount": -7, "method": "cash", "line": 1}, OPERATOR),
                (invoice_path(sale, self.bob) + "/payments", joint, OPERATOR),
                (f"/auctions/{lot}/bid", {"amount": 5}, sender.headers),
                (f"/auctions/{lot}/bid", {"amount": 9, "bidder": named.name}, OPERATOR)]
            answers = [
                self.gavel.call("POST", "/api" + path, body, {**by, "Idempotency-Key": str(key)})
                for key, (path, body, by) in enumerate(requests)]
            return [(answer.status, answer.headers.get("gavel-index")) for answer in answers]

        first = send_all(self.twin, self.twin)
        self.merge()
        for named in (self.twin, self.ann):
            for sender in (self.twin, self.ann):
                self.assertEqual(send_all(named, sender), first)
        self.assertEqual({status for status, _ in first}, {200, 201})
        self.assert_has(self.invoice(invoice_path(sale, self.ann)), total=143, paid=45)
        self.ask("POST", f"{items}/1/orders", {"amount": 99}, 422,
                 {**self.ann.headers, "Idempotency-Key": "0"})

    def test_a_repeated_request_counts_once_under_either_number_and_credential(self) -> None:
        self.assert_requests_count_once()

    def test_a_key_on_disk_is_found_under_either_number(self) -> None:
        with self.gavel.client("auction_service") as client:
            self.assert_answer(
                client.request("PUT", "/settings/key_batch", {"value": "1"}, CLUSTER), 200)
        self.assert_requests_count_once()

    def test_a_return_that_omits_notify_counts_once_under_either_number(self) -> None:
        sale = self.sale(fees={})
        self.ask("POST", f"/sales/{sale}/items", {"name": "Seat", "price": 30}, 201)
        self.ask("POST", f"/sales/{sale}/items/1/orders",
                 {"bidder": self.twin.name, "quantity": 3}, 201)

        def give_back(person: Person) -> dict:
            return self.ask("POST", invoice_path(sale, person) + "/lines",
                            {"kind": "discount", "line": 1, "quantity": 1}, 200,
                            {**OPERATOR, "Idempotency-Key": "return"})

        give_back(self.twin)
        self.merge()
        self.assert_has(give_back(self.ann)["invoice"], total=60)

    def test_a_line_of_the_spare_account_keeps_its_id_under_that_number(self) -> None:
        sale = self.sale()
        old, kept = invoice_path(sale, self.twin), invoice_path(sale, self.ann)
        for path, amount in ((old, 100), (old, 5), (kept, 40)):
            self.ask("POST", path + "/lines", {"kind": "charge", "amount": amount})
        self.pay(old, 50)
        self.merge()
        self.ask("POST", old + "/payments", {"amount": -30, "method": "cash", "line": 1})
        self.assertEqual(self.invoice(kept)["lines"][-1]["reduces"], {"line": 2})
        self.assert_has(self.ask("DELETE", old + "/lines/2")["invoice"], account=3, total=110)
        self.ask("POST", old + "/lines", {"kind": "discount", "line": 2, "amount": 1}, 404)
        self.ask("DELETE", old + "/lines/4", status=404)

    def test_the_winner_is_not_her_own_next_bidder(self) -> None:
        lot = self.lot(self.gavel, "Lamp", self.bob, self.twin, self.ann)
        self.act(self.gavel, lot, "close")
        self.merge()
        [winner] = self.ask("GET", "/settlement")["winners"]
        self.assert_has(winner["lots"][0]["next_offer"], bidder=self.bob.name)
        self.ask("POST", f"/auctions/{lot}/offer", {"bidder": self.twin.name}, 409)
        self.ask("POST", f"/auctions/{lot}/offer", {"bidder": self.bob.name})
        proof = self.gavel.data_dir / "proof"
        proof.write_bytes(self.gavel.call("GET", f"/api/auctions/{lot}/proof").body)
        checked = run_gavel("verify", str(proof))
        self.assertEqual(checked.status, 0, checked)
        self.assertIn('the offer to "#2" passes over ["#1"]', checked.stdout)

    def test_the_own_purchases_have_the_lots_of_both_page_by_page(self):
        lots = [self.lot(self.gavel, "Lamp", one) for one in (self.twin, self.bob, self.ann)]
        for lot in lots:
            self.act(self.gavel, lot, "close")
        self.merge()
        for query, expected in (("", lots[::2]), ("?limit=1", lots[:1]),
                                (f"?after={lots[0]}", lots[2:]), (f"?after={lots[2]}", [])):
            rows = self.ask("GET", "/settlement/me" + query, headers=self.ann.headers)["winners"]
            self.assertEqual([lot["auction_id"] for row in rows for lot in row["lots"]], expected)
        self.ask("POST", "/settlement", {"auctions": lots[::2], "paid": True, "bidder": "#3"})

    def test_a_maximum_stays_secret_counts_against_one_limit_and_is_raised_not_outbid(self):
        sale = self.sale(terms="Cash")
        vase, lamp = (self.open_lot(sale, starting_bid=10, proxy=True, increments=5) for _ in "12")
        own = self.open_lot(sale, seller=self.twin.name)
        self.ask("POST", f"/sales/{sale}/terms/accept", {}, headers=self.twin.headers)
        self.offer(vase, self.twin, max_amount=200)
        change(self.gavel, self.ann, limit=0)
        self.assert_has(self.merge()["account"], limit=300,
                        commitments=[{"sale_id": sale, "committed": 10}])
        self.assertNotIn("commitments", self.ask("GET", "/accounts?numbers=1")["accounts"][0])
        self.assert_has(self.offer(vase, self.ann, max_amount=250),
                        current_bid=10, highest_bidder="#1")
        self.offer(lamp, self.ann, 409, amount=51)
        self.offer(own, self.ann, 409, amount=5)
        self.assert_has(self.offer(lamp, self.twin, amount=50), highest_bidder="#3")
        self.assertEqual(len(self.invoice(invoice_path(sale, self.ann))["leading_lots"]), 2)
        self.ask("POST", f"/sales/{sale}/close")
        self.assert_has(self.invoice(invoice_path(sale, self.ann)), hammer=60)

    def test_a_deletion_leaves_no_bid_of_either_number(self):
        lot = self.lot(self.gavel, "Lamp", self.bob, self.twin, self.ann)
        self.merge()
        self.ask("DELETE", "/accounts/3", status=409)
        self.correct(lot, "void_bid", bidder=self.ann.name)
        self.ask("DELETE", "/accounts/3", status=204)
        self.act(self.gavel, lot, "close")
        self.assert_has(self.ask("GET", f"/auctions/{lot}")["auction"], highest_bidder="#2")
        proof = self.gavel.data_dir / "proof"
        proof.write_bytes(self.gavel.call("GET", f"/api/auctions/{lot}/proof").body)
        checked = run_gavel("verify", str(proof))
        self.assertEqual(checked.status, 0, checked)

    def test_both_cards_and_addresses_sign_in_until_the_account_is_erased(self):
        self.give_address(self.ann, "ann@example.org")
        self.give_address(self.twin, "reed@example.org")
        card = self.ask("POST", "/links", {"account": 1}, 201)["link"]
        token = with_token(self.gavel, self.twin)
        self.merge()
        by_mail = sign_in(self.gavel, self.mailed_link(self.gavel, "reed@example.org"))
        for person in (self.twin, token, sign_in(self.gavel, card), by_mail):
            self.assert_has(self.me(self.gavel, person), number=3, name="Ann Reed", merged=[1])
        self.give_address(self.bob, "reed@example.org", 409)
        self.ask("PATCH", "/accounts/1", {"limit": 5}, 409)
        self.ask("DELETE", "/accounts/1", status=409)
        self.ask("DELETE", "/accounts/3", status=204)
        self.assertIsNone(self.me(self.gavel, self.twin))
        for text in (" Reed", "reed@example.org"):
            wait_for(lambda text=text: not files_with(text, self.gavel.data_dir), 30, text)

    def test_no_card_gains_rights_and_nobody_leads_an_own_lot(self):
        clerk, operator, seller = (people(self.gavel, 1, role)[0]
                                   for role in ("clerk", "operator", "seller"))
        self.merge(status=403, headers=self.twin.headers)
        for other in (clerk, operator, seller):
            self.merge(into=other, status=403, headers=clerk.headers)
            self.merge(other, status=403, headers=clerk.headers)
        self.merge(into=operator, status=409)
        self.merge(into=self.twin, status=400)
        self.ask("POST", "/accounts/1/merge", {"into": 99}, 404)
        change(self.gavel, self.bob, state="suspended")
        self.merge(self.bob, status=409)
        lot = self.lot(self.gavel, "Lamp", self.twin, seller=self.ann.name)
        self.merge(status=409)
        self.correct(lot, "void_bid", bidder=self.twin.name)
        self.merge(headers=clerk.headers)
        self.merge(self.ann, self.twin, 409)
        change(self.gavel, self.ann, role="operator")
        self.ask("POST", "/links", {"account": 1}, 403, clerk.headers)


if __name__ == "__main__":
    main()
