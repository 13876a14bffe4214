#!/usr/bin/env python3
"""Access can be taken back, and each role sees only what it needs."""

from __future__ import annotations

import json
import time

from harness.accounts import ACCOUNTS, Person, cards, change, people, sign_in, with_token
from harness.gavel_process import OPERATOR, free_port
from harness.mail_server import MailServer, link_in
from harness.program import main
from harness.system_test import SystemTest
from harness.waiting import wait_for

HOUSE = Person(0, OPERATOR)
NOBODY = Person(0, {})


class HouseTest(SystemTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.mails = MailServer()
        cls.addClassCleanup(cls.mails.close)
        cls.gavel = cls.shared_platform(environment={
            **ACCOUNTS, "MAIL_URL": cls.mails.url, "OIDC_CLIENT_ID": "gavel",
            "OIDC_ISSUER": f"http://127.0.0.1:{free_port()}", "OIDC_CLIENT_SECRET": "a secret"})
        people(cls.gavel, 1, "operator")

    def ask(self, person, method, path, body=None, status=None):
        answer = self.gavel.call(method, "/api" + path, body, person.headers)
        if status is None:
            self.assertLess(answer.status, 300, str(answer))
        else:
            self.assert_answer(answer, status)
        return answer.json if answer.text else None

    def one(self, role="bidder", limit=None, name=None):
        return sign_in(self.gavel, cards(self.gavel, 1, role, limit)[0]["link"], name)

    def me(self, person):
        return self.ask(person, "GET", "/me")["account"]

    def link(self, maker=HOUSE, **fields):
        return self.ask(maker, "POST", "/links", fields)["link"]

    def assert_dead(self, link):
        self.ask(NOBODY, "POST", "/sign_in", {"link": link}, 410)

    def mailed(self, email, person=None):
        """The link that signs in with this address, or gives it to the person."""
        number = len(self.mails.mails_to(email)) + 1
        if person:
            self.ask(person, "PATCH", f"/accounts/{person.number}", {"email": email})
        else:
            self.ask(NOBODY, "POST", "/sign_in", {"email": email})
        return link_in(self.mails.mail_to(email, number))

    def with_address(self, person):
        email = f"guest{person.number}@example.org"
        sign_in(self.gavel, self.mailed(email, person))
        return email

    def lot(self, **rules):
        return self.gavel.create(headers=OPERATOR, **rules)["id"]

    def bid(self, person, lot, status=200, **bid):
        return self.ask(person, "POST", f"/auctions/{lot}/bid", bid, status)

    def set_profile(self, **fields):
        self.ask(HOUSE, "PUT", "/house", fields)
        self.addCleanup(self.ask, HOUSE, "PUT", "/house", dict.fromkeys(fields))


class TakingAccessBack(HouseTest):
    def test_a_new_link_from_the_desk_ends_the_unused_ones(self):
        [card] = cards(self.gavel, 1)
        new = self.link(account=card["number"])
        self.assert_dead(card["link"])
        self.assertEqual(sign_in(self.gavel, new).number, card["number"])

    def test_signing_in_by_mail_keeps_the_card(self):
        ann = self.one()
        email = self.with_address(ann)
        card = self.link(account=ann.number)
        sign_in(self.gavel, self.mailed(email))
        self.assertEqual(sign_in(self.gavel, card).number, ann.number)

    def test_suspension_ends_sessions_for_good(self):
        ann = self.one()
        change(self.gavel, ann, state="suspended")
        change(self.gavel, ann, state="active")
        self.assertIsNone(self.me(ann))

    def test_people_see_and_end_their_own_sessions(self):
        phone, bob = self.one(), self.one()
        laptop = sign_in(self.gavel, self.link(account=phone.number))
        sessions = self.ask(phone, "GET", "/sessions")["sessions"]
        self.assertEqual([one["is_current"] for one in sessions], [True, False])
        self.ask(bob, "GET", f"/sessions?account={phone.number}", status=403)
        self.ask(bob, "DELETE", f"/sessions/{sessions[1]['id']}", status=403)
        self.ask(phone, "DELETE", f"/sessions/{sessions[1]['id']}", status=204)
        self.assertIsNone(self.me(laptop))
        self.assertEqual(self.me(phone)["number"], phone.number)

    def test_an_operator_signs_an_account_out(self):
        ann, bob = self.one(), self.one()
        token = with_token(self.gavel, ann)
        self.ask(bob, "POST", f"/accounts/{ann.number}/sign_out", status=403)
        self.ask(self.one("operator"), "POST", f"/accounts/{ann.number}/sign_out", status=204)
        self.assertEqual((self.me(ann), self.me(token)), (None, None))

    def test_links_to_the_staff_are_listed_and_end_with_their_makers_role(self):
        for end in (lambda path: self.ask(HOUSE, "DELETE", path),
                    lambda path: self.ask(HOUSE, "PATCH", path, {"role": "clerk"})):
            maker, other, guest = self.one("operator"), self.one("operator"), self.one()
            staff = [self.link(maker, account=other.number), self.link(maker, role="auditor")]
            card = self.link(maker, account=guest.number)
            listed = [(row.get("account"), row["role"])
                      for row in self.ask(HOUSE, "GET", "/links")["links"]
                      if row["maker"] == maker.number]
            self.assertCountEqual(listed, [(other.number, "operator"), (None, "auditor")])
            end(f"/accounts/{maker.number}")
            for link in staff:
                self.assert_dead(link)
            self.assertEqual(sign_in(self.gavel, card).number, guest.number)

    def test_signing_out_everywhere_ends_mailed_links_and_a_change_of_address(self):
        ann = self.one()
        links = [self.mailed(self.with_address(ann)), self.mailed("thief@example.org", ann)]
        self.ask(ann, "POST", "/sign_out", {"everywhere": True})
        for link in links:
            self.assert_dead(link)

    def test_the_former_address_is_informed_of_a_change(self):
        ann = self.one()
        former = self.with_address(ann)
        sign_in(self.gavel, self.mailed("moved@example.org", ann))
        self.assertIn("address", self.mails.mail_to(former, 2)["Subject"])

    def test_the_link_in_a_mail_about_lots_gives_a_bidders_rights_only(self):
        boss = self.one("operator")
        email, lot = self.with_address(boss), self.lot()
        self.bid(boss, lot, amount=60)
        self.ask(HOUSE, "POST", f"/auctions/{lot}/close", {})
        reader = sign_in(self.gavel, link_in(self.mails.mail_to(email, 2)))
        for person in (reader, with_token(self.gavel, reader)):
            account = self.me(person)
            self.assertEqual((account["role"], account["for_bidding"]), ("bidder", True))
            self.ask(person, "GET", "/accounts", status=403)
            self.ask(person, "POST", "/links", {"account": boss.number}, 403)
            own = f"/accounts/{boss.number}"
            self.ask(person, "PATCH", own, {"email": "other@example.org"}, 403)
            self.ask(person, "PATCH", own, {"passkeys": {}}, 403)
            self.ask(person, "DELETE", own, status=403)
            self.bid(person, self.lot(), amount=60)

    def test_a_house_can_require_passkeys_for_its_staff(self):
        boss, auditor, seller = self.one("operator"), self.one("auditor"), self.one("seller")
        emails = [self.with_address(person) for person in (boss, auditor, seller)]
        self.assertEqual(self.me(sign_in(self.gavel, self.mailed(emails[0])))["role"], "operator")
        self.set_profile(staff_sign_in="passkey")
        sessions = [sign_in(self.gavel, self.mailed(email)) for email in emails]
        self.assertEqual([self.me(one)["role"] for one in sessions], ["bidder", "bidder", "seller"])
        self.bid(sessions[1], self.lot(), 403, amount=60)

    def test_the_101st_invitation_leaves_the_first_one_valid(self):
        links = [self.link(limit=5) for _ in range(101)]
        self.assertEqual(self.me(sign_in(self.gavel, links[0]))["limit"], 5)

    def test_a_failure_of_the_provider_leads_a_browser_to_the_sign_in_page(self):
        for query, reason in (("code=x&state=y", "expired"), ("error=invalid_scope", "refused")):
            answer = self.gavel.call("GET", f"/api/sign_in/provider/callback?{query}",
                                     headers={"Accept": "text/html,*/*;q=0.8"})
            self.assertEqual(answer.status, 302)
            self.assertTrue(answer.headers["location"].endswith(f"/#/in?failed={reason}"))


class LotsForAccounts(SystemTest):
    def test_a_lot_needs_an_account_also_after_a_restart_in_open_mode(self):
        gavel = self.platform()
        older = gavel.create()["id"]

        def restart(access):
            gavel.stop()
            gavel.one.environment["ACCESS"] = access
            gavel.start()

        restart("accounts")
        wait_for(lambda: "lots need an account" in gavel.one.log(), 10, "the older lot is marked")
        newer = gavel.create(headers=OPERATOR)["id"]
        [ann] = people(gavel, 1)
        restart("open")
        for lot in (older, newer):
            self.assert_answer(gavel.bid(lot, "bob", 60), 401)
            self.assert_answer(gavel.call("POST", f"/api/auctions/{lot}/close", {}), 401)
            self.assert_answer(
                gavel.call("POST", f"/api/auctions/{lot}/bid", {"amount": 60}, ann.headers), 200)
        self.assert_answer(gavel.bid(gavel.create()["id"], "bob", 60), 200)


class Secrets(HouseTest):
    def test_others_see_public_prices_in_the_committed_sum(self):
        ann, boss = self.one(limit=1000), self.one("operator")
        self.bid(ann, self.lot(proxy=True, currency="EUR"), max_amount=300)
        self.bid(ann, self.lot(format="sealed_first_price", currency="EUR"), amount=400)
        self.assertEqual(self.me(ann)["commitments"], [{"currency": "EUR", "committed": 700}])
        self.assertNotIn("committed", self.me(ann))
        seen = [self.ask(boss, "GET", f"/accounts?{query}")["accounts"][0]
                for query in (f"numbers={ann.number}", f"after={ann.number - 1}")]
        seen.append(self.ask(boss, "PATCH", f"/accounts/{ann.number}", {"limit": 1000})["account"])
        self.assertEqual([(row["commitments"], "committed" in row) for row in seen],
                         [([{"currency": "EUR", "committed": 50.01}], False)] * 3)
        # Nor does a refusal show them.
        lot = self.lot(currency="EUR")
        refused = self.bid(boss, lot, 409, bidder=ann.name, amount=950)
        self.assertIn("949.99", refused["message"])
        self.bid(ann, lot, 409, amount=301)

    def test_a_later_session_learns_of_secret_bids_but_nothing_about_their_amounts(self):
        def seen_by_the_desk(amount):
            ann = self.one(limit=1000)
            proxy = self.lot(proxy=True, currency="EUR")
            sealed = self.lot(format="sealed_first_price", currency="EUR")
            self.bid(ann, proxy, max_amount=amount)
            self.bid(ann, sealed, amount=amount)
            desk = sign_in(self.gavel, self.link(account=ann.number))
            self.bid(desk, proxy, max_amount=200)  # above one amount, and below the other
            self.bid(desk, sealed, amount=200)
            me = self.ask(desk, "GET", "/me")
            self.assertEqual([(bids["auction_id"], len(bids["times_us"]))
                              for bids in me["secret_bids"]], [(proxy, 2), (sealed, 2)])
            self.assertEqual(self.me(ann)["commitments"][0]["committed"], 2 * max(amount, 200))
            other = self.lot(currency="EUR")
            bulk = self.ask(desk, "POST", f"/auctions/{other}/bids/bulk",
                            {"bids": [{"amount": 2000}]}, 409)
            accounts = (me["account"], self.ask(desk, "GET", f"/accounts/{ann.number}")["account"])
            return ([account["commitments"] for account in accounts], bulk["results"],
                    self.bid(desk, other, 409, amount=2000))

        self.assertEqual(seen_by_the_desk(123), seen_by_the_desk(345))

    def test_a_voided_or_beaten_maximum_is_not_listed(self):
        ann, bob = self.one(), self.one()
        lot = self.lot(proxy=True, currency="EUR")

        def count(person):
            listed = self.ask(person, "GET", "/me").get("secret_bids", [])
            return sum(len(bids["times_us"]) for bids in listed)

        for amount in 100, 300:
            self.bid(ann, lot, max_amount=amount)
        self.assertEqual(count(ann), 2)
        self.ask(HOUSE, "POST", f"/auctions/{lot}/corrections",
                 {"kind": "void_bid", "bidder": ann.name, "reason": "other"})
        self.assertEqual(count(ann), 1)
        self.bid(bob, lot, max_amount=200)
        self.assertEqual((count(ann), count(bob)), (0, 1))

    def test_a_clerk_looks_after_guests(self):
        clerk, lot = self.one("clerk"), self.lot()
        [card] = self.ask(clerk, "POST", "/accounts", {"limit": 10})["accounts"]
        ann = sign_in(self.gavel, self.link(clerk, account=card["number"]))
        email = self.with_address(ann)
        self.ask(clerk, "PATCH", f"/accounts/{ann.number}", {"limit": 100, "name": "Ann"})
        self.bid(clerk, lot, bidder=ann.name, amount=60)
        self.ask(HOUSE, "POST", f"/auctions/{lot}/close", {})
        [account] = self.ask(clerk, "GET", f"/accounts?numbers={ann.number}")["accounts"]
        [bill] = [row for row in self.ask(clerk, "GET", "/settlement")["winners"]
                  if row.get("bidder") == ann.name]
        for row in (account, bill):
            self.assertEqual((row["name"], row["email"]), ("Ann", email))
        self.ask(clerk, "POST", "/settlement", {"auctions": [lot], "paid": True})
        self.ask(clerk, "POST", f"/accounts/{ann.number}/sign_out")

    def test_a_clerk_reaches_no_account_of_the_staff_and_gives_no_role(self):
        clerk, boss, ann = self.one("clerk"), self.one("operator"), self.one()
        invitation = self.ask(boss, "POST", "/links", {"role": "operator"})["id"]
        for method, path, body in (
                ("POST", "/accounts", {"role": "clerk"}), ("POST", "/links", {"role": "seller"}),
                ("POST", "/links", {"account": boss.number}),
                ("DELETE", f"/links/{invitation}", None),
                ("PATCH", f"/accounts/{ann.number}", {"role": "operator"}),
                ("DELETE", f"/accounts/{ann.number}", None),
                ("PATCH", f"/accounts/{clerk.number}", {"limit": 5}),
                ("PATCH", f"/accounts/{boss.number}", {"state": "suspended"}),
                ("PATCH", f"/accounts/{boss.number}", {"name": "Boss"}),
                ("POST", f"/accounts/{boss.number}/sign_out", None),
                ("GET", f"/sessions?account={boss.number}", None),
                ("POST", f"/auctions/{self.lot()}/bid", {"bidder": boss.name, "amount": 60})):
            with self.subTest(f"{method} {path} {body}"):
                self.ask(clerk, method, path, body, 403)
        self.assertNotIn(invitation, json.dumps(self.ask(clerk, "GET", "/links")))

    def test_bidders_see_the_names_of_those_who_have_bid(self):
        ann, bob, cem = (self.one(name=name) for name in ("Ann", "Bob", "Cem"))
        self.bid(bob, self.lot(), amount=60)

        def names(reader):
            query = ",".join(str(person.number) for person in (ann, bob, cem))
            rows = self.ask(reader, "GET", f"/accounts?numbers={query}")["accounts"]
            return [row["name"] for row in rows if row["name"]]

        self.assertEqual(names(ann), ["Ann", "Bob"])
        token = with_token(self.gavel, cem)
        change(self.gavel, cem, state="suspended")
        self.assertEqual(names(token), ["Cem"])
        self.set_profile(bidder_names="hidden")
        self.assertEqual(names(ann), ["Ann"])
        self.assertEqual(names(self.one("clerk")), ["Ann", "Bob", "Cem"])

    def assert_bound(self, person, method, body=None):
        answer = self.gavel.call(method, f"/api/accounts/{person.number}", body, person.headers)
        self.assertEqual((answer.status, answer.code), (409, "account_bound"))

    def test_name_and_address_stay_while_something_is_owed(self):
        ann, lot = self.one(), self.lot()
        self.with_address(ann)
        own = f"/accounts/{ann.number}"
        self.bid(ann, lot, amount=400)
        self.ask(HOUSE, "POST", f"/auctions/{lot}/close", {})
        self.ask(ann, "PATCH", own, {"name": "Ann"})
        self.assert_bound(ann, "PATCH", {"name": "x"})
        self.assert_bound(ann, "PATCH", {"email": None})
        self.assertEqual(self.me(sign_in(self.gavel, self.link(account=ann.number), "x"))["name"],
                         "Ann")
        self.ask(HOUSE, "PATCH", own, {"name": "Anne"})
        self.ask(HOUSE, "POST", "/settlement", {"auctions": [lot], "paid": True})
        self.ask(ann, "PATCH", own, {"name": "x"})
        self.ask(ann, "PATCH", own, {"email": None})

    def test_sellers_and_those_who_can_lead_again_cannot_vanish(self):
        ann, bob, sam = self.one(), self.one(), self.one("seller")
        lot = self.lot(retractions=True, seller=sam.name)
        self.bid(ann, lot, amount=60)
        self.bid(bob, lot, amount=70)
        for person in (ann, sam):
            self.assert_bound(person, "DELETE")
        self.ask(HOUSE, "POST", f"/auctions/{lot}/close", {})
        for person in (ann, sam):
            self.ask(person, "DELETE", f"/accounts/{person.number}")

    def test_the_audit_log_has_values_closes_and_offers_but_no_keys_or_names(self):
        boss, ann, bob, lot = self.one("operator"), self.one(), self.one(), self.lot()
        self.bid(ann, lot, amount=60)
        self.bid(bob, lot, amount=70)
        self.ask(NOBODY, "POST", "/unsubscribe/a-secret-key", status=404)
        self.ask(boss, "PATCH", f"/accounts/{ann.number}", {"limit": 75, "name": "Annabel"})
        self.ask(boss, "POST", f"/auctions/{lot}/close", {})
        self.ask(boss, "POST", f"/auctions/{lot}/offer", {"bidder": ann.name})

        def changes():
            rows = self.ask(HOUSE, "GET", f"/audit?account={boss.number}")["rows"]
            return {row["target"]: row.get("change") for row in rows}

        wait_for(lambda: f"/api/auctions/{lot}/offer" in changes(), 10, "the offer is recorded")
        found = changes()
        self.assertEqual(found[f"/api/accounts/{ann.number}"], {"limit": 75, "name": "set"})
        self.assertEqual(found[f"/api/auctions/{lot}/offer"], {"bidder": ann.name})
        self.assertIn(f"/api/auctions/{lot}/close", found)
        everything = json.dumps(self.ask(HOUSE, "GET", "/audit"))
        self.assertIn("/api/unsubscribe/", everything)
        self.assertNotIn("a-secret-key", everything)


class Crowd(HouseTest):
    def test_refused_bids_of_an_account_with_the_limit_0_stay_out_of_the_log(self):
        stranger, lots = self.one(limit=0), (self.lot(), self.lot(buy_now_price=90))
        before = self.gavel.settled_log_index()
        for path, body in ((f"{lots[0]}/bid", {"amount": 60}), (f"{lots[1]}/bid", {"amount": 60}),
                           (f"{lots[0]}/bids/bulk", {"bids": [{"amount": 60}]}),
                           (f"{lots[1]}/buy_now", {})):
            keyed = Person(0, {**stranger.headers, "Idempotency-Key": str(time.time_ns())})
            self.ask(keyed, "POST", f"/auctions/{path}", body, 409)
        self.assertEqual(self.gavel.log_index(), before)


if __name__ == "__main__":
    main()
