#!/usr/bin/env python3
"""The reader of an e-mail address that the desk has mistyped, and its correction by an operator."""

from __future__ import annotations

import re

from harness import passkey
from harness.accounts import ACCOUNTS, Person, cards, change, people, sign_in, with_token
from harness.gavel_process import CLUSTER
from harness.invoices import InvoicesTest, invoice_path
from harness.machines import MachinesTest, files_with
from harness.mail_server import link_in, text_of
from harness.program import main
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

WRONG, RIGHT, OWN = "anne@example.org", "ann@example.org", "reed@example.org"


class Correction(InvoicesTest, MachinesTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.machine()

    def put(self, person: Person, email: str, status: int = 204, **fields: object) -> None:
        self.ask("PUT", f"/accounts/{person.number}/email", {"email": email, **fields}, status)

    def correct_to(self, person: Person, email: str, status: int = 204) -> None:
        self.put(person, email, status, replaces=self.account(person)["email"])

    def entered(self, email: str) -> Person:
        [guest] = people(self.gavel, 1)
        self.put(guest, email)
        return guest

    def by_mail(self, email: str) -> Person:
        return sign_in(self.gavel, self.mailed_link(self.gavel, email))

    def account(self, person: Person) -> dict:
        return self.ask("GET", f"/accounts/{person.number}")["account"]

    def stored(self, person: Person) -> dict:
        return self.gavel.call("GET", f"/people/{person.number}", headers=CLUSTER,
                               service="auction_service").json["person"]

    def merge(self, merged: Person, into: Person) -> None:
        self.ask("POST", f"/accounts/{merged.number}/merge", {"into": into.number})

    def postal_addresses(self, bill: str, reader: Person) -> set[str]:
        """The streets that she reads anywhere on her bills."""
        answers = [self.ask("GET", path, None, 200, reader.headers)
                   for path in (bill, "/me/invoices")]
        answers.append(self.ask("PUT", bill + "/delivery", {"method": "deliver"}, 200,
                                reader.headers))
        return set(re.findall(r"\w+ Street", str(answers)))

    def move(self, person: Person, address: str) -> None:
        self.ask("PUT", f"/accounts/{person.number}/address",
                 {"address": address, "tax_number": "Tax number of " + address}, 204,
                 person.headers)

    def test_an_entered_address_leads_only_to_the_postal_address_that_its_reader_gave(self) -> None:
        sale, ann = self.sale(delivery=True), self.entered(WRONG)
        bill, own, key = invoice_path(sale, ann), f"/accounts/{ann.number}", passkey.new_key()
        self.ask("PATCH", f"/sales/{sale}/guests",
                 {"guests": [{"account": ann.number, "invite": True}]})
        invited = sign_in(self.gavel, link_in(self.server.mail_to(WRONG)))
        self.move(ann, "Quarry Street")
        self.sold(sale, ann, 10)
        self.issue(bill)
        wait_for(lambda: any("Invoice" in mail["Subject"] for mail in self.server.mails_to(WRONG)),
                 30, "the invoice is mailed")
        self.assertNotIn("Quarry", "".join(map(text_of, self.server.mails_to(WRONG))))

        stranger = self.by_mail(WRONG)
        self.ask("PATCH", own, passkey.registration(self.gavel, key), 204, stranger.headers)
        cookie = self.gavel.call("POST", "/api/sign_in", passkey.assertion(self.gavel, key))
        self.ask("PATCH", own, {"email": "second@example.org"}, 202, stranger.headers)
        readers = [
            invited, stranger, with_token(self.gavel, stranger),
            Person(ann.number, {"Cookie": cookie.headers["set-cookie"].split(";")[0]}),
            sign_in(self.gavel, self.ask("POST", "/me/device_link", {}, 201,
                                         stranger.headers)["link"]),
            sign_in(self.gavel, link_in(self.server.mail_to("second@example.org")))]
        self.allow_mails_at_least_once()  # the old address is being told of the change
        self.gavel.restart()
        for reader in readers:
            self.assertEqual(self.postal_addresses(bill, reader), set())
        self.assertEqual(self.postal_addresses(bill, ann), {"Quarry Street"})
        self.move(stranger, "Mill Street")
        self.assertEqual(self.postal_addresses(bill, invited), {"Mill Street"})
        change(self.gavel, ann, role="clerk")
        self.ask("GET", f"/sales/{sale}/invoices", None, 403, stranger.headers)

    def test_no_import_correction_or_merge_passes_a_postal_address_on(self) -> None:
        sale, [ann] = self.sale(delivery=True), people(self.gavel, 1)
        bill = invoice_path(sale, ann)
        self.sold(sale, ann, 10)
        self.ask("PATCH", "/accounts", {"accounts": [
            {"account": ann.number, "email": RIGHT, "address": "Quarry Street"}]})
        first = self.by_mail(RIGHT)
        self.assertEqual(self.postal_addresses(bill, first), set())
        self.move(first, "Mill Street")
        self.merge(self.entered("twin@example.org"), ann)
        self.assertEqual(self.postal_addresses(bill, self.by_mail("twin@example.org")), set())
        self.assertEqual(self.postal_addresses(bill, self.by_mail(RIGHT)), {"Mill Street"})
        self.correct_to(ann, WRONG)
        self.assertEqual(self.postal_addresses(bill, self.by_mail(WRONG)), set())

    def test_an_address_is_the_guests_own_once_she_has_typed_it_and_opened_its_link(self) -> None:
        sale, ann = self.sale(delivery=True), self.entered(RIGHT)
        self.move(ann, "Quarry Street")
        self.ask("POST", invoice_path(sale, ann) + "/lines", {"kind": "charge", "amount": 5})
        for typist, address in (self.by_mail(RIGHT), None), (ann, "Quarry Street"):
            count = len(self.server.mails_to(RIGHT))
            self.ask("PATCH", f"/accounts/{ann.number}", {"email": RIGHT}, 202, typist.headers)
            reader = sign_in(self.gavel, link_in(self.server.mail_to(RIGHT, count + 1)))
            self.assert_has(self.ask("GET", invoice_path(sale, ann), None, 200,
                                     reader.headers)["invoice"], address=address)

    def test_a_correction_must_name_the_address_that_it_replaces(self) -> None:
        ann = self.entered(RIGHT)
        self.put(ann, WRONG, 409)
        self.assert_has(self.me(self.gavel, ann), email=RIGHT)

    def test_every_way_in_of_the_wrong_address_ends_and_a_repetition_ends_nothing(self) -> None:
        receiver = Receiver()
        self.addCleanup(receiver.close)
        ann, sale = self.entered(WRONG), self.sale()
        self.ask("PATCH", f"/sales/{sale}/guests",
                 {"guests": [{"account": ann.number, "invite": True}]})
        invitation = self.server.mail_to(WRONG)
        [unsubscribe] = re.findall(r"#/unsubscribe/(\S+)", text_of(invitation))
        stranger, key = self.by_mail(WRONG), passkey.new_key()
        own, token = f"/accounts/{ann.number}", with_token(self.gavel, stranger)
        self.ask("PATCH", own, passkey.registration(self.gavel, key), 204, stranger.headers)
        self.ask("PATCH", own, {"email": "second@example.org"}, 202, stranger.headers)
        self.ask("PUT", "/me/push", {"endpoint": receiver.url, "keys": {
            "p256dh": self.ask("GET", "/push")["public_key"], "auth": "A" * 22}}, 204,
            stranger.headers)
        self.ask("POST", f"/unsubscribe/{unsubscribe}", {}, 204, {})
        self.assert_answer(self.gavel.call(
            "PATCH", f"/people/{ann.number}", {"patch": {"subjects": {"issuer anne": True}}},
            CLUSTER, "auction_service"), 200)
        links = [link_in(invitation), self.mailed_link(self.gavel, WRONG),
                 link_in(self.server.mail_to("second@example.org")),
                 self.ask("POST", "/me/device_link", {}, 201, stranger.headers)["link"]]

        self.correct_to(ann, RIGHT)
        [entry] = self.ask("GET", f"/sales/{sale}/guests")["guests"]
        self.assertFalse(entry.get("invited"))
        for person in (ann, stranger, token):
            self.ask("GET", "/me/invoices", None, 401, person.headers)
        for link in links:
            self.ask("POST", "/sign_in", {"link": link}, 410, {})
        self.ask("POST", "/sign_in", passkey.assertion(self.gavel, key), 401, {})
        self.ask("POST", f"/unsubscribe/{unsubscribe}", {}, 404, {})
        self.assertFalse({"passkeys", "subjects", "push"} & set(self.stored(ann)))
        wait_for(lambda: not files_with(WRONG, self.gavel.data_dir), 30, "the address is erased")

        back = self.by_mail(RIGHT)
        self.put(ann, RIGHT, replaces=WRONG)
        self.assert_has(self.me(self.gavel, back), number=ann.number, email=RIGHT, messages=True)
        self.assertEqual(len(self.server.mails_to(WRONG)), 3, "no mail tells of the correction")
        self.assertNotEqual(self.by_mail(WRONG).number, ann.number)

    def test_only_an_operator_corrects_and_only_what_the_desk_has_entered(self) -> None:
        [clerk], [operator] = people(self.gavel, 1, "clerk"), people(self.gavel, 1, "operator")
        ann, bob, helper = self.entered(WRONG), self.by_mail(OWN), self.entered("h@example.org")
        path = f"/accounts/{ann.number}/email"
        for query, status in ("", 409), ("?by_operator=1", 400):
            self.ask("PUT", path + query, {"email": RIGHT, "replaces": WRONG}, status,
                     clerk.headers)
        for replaces, status in ((None, 409), ("other@example.org", 409), (7, 400)):
            self.put(ann, RIGHT, status, replaces=replaces)
        self.correct_to(ann, OWN, 409)
        self.correct_to(bob, RIGHT, 409)
        twin = self.entered("twin@example.org")
        self.merge(twin, helper)
        change(self.gavel, helper, role="clerk")
        for number in (helper, twin):
            self.correct_to(number, RIGHT, 403)
        self.assert_has(self.me(self.gavel, ann), email=WRONG)
        self.assertEqual([self.account(one).get("email_from_desk") for one in (ann, bob)],
                         [True, None])

        self.ask("PUT", path, {"email": RIGHT, "replaces": WRONG}, 204, operator.headers)
        [row] = wait_for(lambda: [
            row for row in self.ask("GET", f"/audit?account={operator.number}")["rows"]
            if "/email" in str(row)], 30, "the audit log has the correction")
        self.assert_has(row, status=204, change={"email": "set", "replaces": "set"})

        # The guest's own choice is hers, even if the desk once entered the same address.
        ann = self.by_mail(RIGHT)
        for email in ("mine@example.org", WRONG):
            self.ask("PATCH", f"/accounts/{ann.number}", {"email": email}, 202, ann.headers)
            ann = sign_in(self.gavel, link_in(self.server.mail_to(email)))
            self.correct_to(ann, "third@example.org", 409)

    def test_each_address_of_merged_accounts_keeps_its_origin(self) -> None:
        twin, ann = self.entered(WRONG), self.by_mail(OWN)
        self.merge(twin, ann)
        stranger, link = self.by_mail(WRONG), self.mailed_link(self.gavel, WRONG)
        self.correct_to(ann, RIGHT, 409)
        for _ in range(2):
            self.correct_to(twin, OWN)
        for person in (twin, ann, stranger):
            self.assertIsNone(self.me(self.gavel, person))
        self.ask("POST", "/sign_in", {"link": link}, 410, {})
        self.assertNotIn(WRONG, str(self.stored(ann)))

        # In the other direction, the address that the guest gave herself goes on signing in.
        kept, other = self.entered(WRONG), self.entered("other@example.org")
        self.merge(ann, kept)
        self.merge(other, kept)
        self.correct_to(ann, RIGHT, 409)
        self.correct_to(kept, RIGHT)
        self.assertEqual(self.by_mail(OWN).number, kept.number)
        self.assertNotEqual(self.by_mail("other@example.org").number, kept.number)

    def test_an_address_stays_correctable_in_a_new_account_and_after_a_restart(self) -> None:
        twin, [card] = self.entered(WRONG), cards(self.gavel, 1)
        ann = Person(card["number"], {})
        self.merge(twin, ann)
        self.gavel.restart()
        self.correct_to(twin, RIGHT)
        self.gavel.restart()
        self.assert_has(self.account(ann), email=RIGHT, email_from_desk=True)
        self.assertIsNone(self.me(self.gavel, twin))
        self.ask("POST", "/sign_in", {"link": card["link"]}, 410, {})

    def test_a_waiting_mail_goes_to_the_right_address_with_separate_services(self) -> None:
        self.gavel = self.platform(separate=True, environment={
            **ACCOUNTS, "MAIL_URL": self.server.url})
        self.allow_fault("takes no mails: 421", "the test holds the mails")
        ann = self.entered(WRONG)
        self.server.set_rules(quota=0)
        self.act(self.gavel, self.lot(self.gavel, "Vase", ann), "close")
        wait_for(lambda: self.ask("GET", "/outbox")["trouble"], 40, "the mail waits")
        self.correct_to(ann, RIGHT)
        self.server.set_rules()
        self.ask("POST", "/outbox/retry", {})
        mail = self.server.mail_to(RIGHT)
        self.assertEqual(sign_in(self.gavel, link_in(mail)).number, ann.number)
        self.assertEqual(self.server.mails_to(WRONG), [])


if __name__ == "__main__":
    main()
