#!/usr/bin/env python3
"""The mails about tickets, refunds and announcements, and the calendar entry of a sale."""

from __future__ import annotations

import re
import subprocess
from email.message import EmailMessage
from typing import Any

import icalendar

from harness.accounts import ACCOUNTS, Person, people
from harness.gavel_process import OPERATOR
from harness.invoices import ItemsTest, invoice_path
from harness.machines import MachinesTest, leader_of
from harness.mail_server import text_of
from harness.program import main
from harness.waiting import wait_for

START = 4_076_528_400  # March 6, 2099, at 7 PM in Chicago
MARKUP = '<b>A</b>, "B"; C\\D {x} =?utf-8?q?e?= ' + "é" * 20
THANKS = "Thank you for your payment for Gala"
ANN, BOB, CY, DEE = (f"{name}@example.org" for name in ("ann", "bob", "cy", "dee"))


def event_in(calendar: str | bytes) -> Any:
    [event] = icalendar.Calendar.from_ical(calendar).walk("VEVENT")
    assert not event.errors, event.errors
    return event


def part_of(mail: EmailMessage, content_type: str) -> Any:
    [part] = [part for part in mail.walk() if part.get_content_type() == content_type]
    return part


class EventMails(ItemsTest, MachinesTest):
    def begin(self, **fields: Any) -> None:
        self.gala = self.sale(**{"fees": {}, "starts_at": START, "place": "Gym",
                                 "time_zone": "America/Chicago", **fields})
        self.path = f"/sales/{self.gala}"
        self.ticket = self.item(name="Couple", price=50, tax_percent=10, admits=True, seats=2)

    def entered(self, email: str) -> Person:
        [guest] = people(self.gavel, 1, limit=1000)
        self.ask("PUT", f"/accounts/{guest.number}/email", {"email": email}, 204)
        self.ask("PATCH", self.path + "/guests", {"guests": [{"account": guest.number}]})
        return guest

    def announce(self, status: int = 200, headers: Any = OPERATOR, **fields: Any) -> dict:
        body = {"to": "guests", "subject": "Moved", "text": "Come to the hall.", **fields}
        return self.ask("POST", self.path + "/announcements", body, status, headers)

    def subjects(self, address: str) -> list[str]:
        """Once all mails are sent."""
        written = self.gavel.call("PATCH", "/api" + self.path, {"listed": True}, OPERATOR)
        outbox = f"/outbox?min_index={written.headers['gavel-index']}"
        wait_for(lambda: self.ask("GET", outbox)["waiting"] == 0, 30, "the outbox is empty")
        return [mail["Subject"] for mail in self.server.mails_to(address)]

    def hold_mails(self) -> None:
        self.allow_fault("takes no mails", "the test holds the mails")
        self.server.set_rules(quota=len(self.server.mails()))

    def test_a_purchase_gets_one_mail_with_its_ticket_in_which_names_stay_text(self) -> None:
        self.gavel = self.machine()
        self.ask("PUT", "/house", {"name": "Friends", "address": "1 Elm Road\nSpringfield"})
        self.begin(name=MARKUP + "\r\nBcc: x@example.org", place="Gym\r\nEND:VEVENT",
                   pay_at_door=True)
        self.item(name="<b>Child", price=0, admits=True)
        sale = self.ask("GET", self.path)["sale"]
        ann = self.guest(self.gavel, ANN, "<b>Ann")
        self.ask("POST", self.path + "/purchases", {"lines": [
            {"item_id": "1", "quantity": 2}, {"item_id": "2", "quantity": 1}]}, 201, ann.headers)
        self.assertEqual(self.subjects(ANN)[1:], ["Your ticket for " + sale["name"]])

        mail = self.server.mail_to(ANN, 2)
        self.assertIsNone(mail["Bcc"])
        self.assertEqual([part.get_content_type() for part in mail.walk()], [
            "multipart/mixed", "multipart/alternative", "text/plain", "multipart/related",
            "text/html", "image/png", "text/calendar"])
        text = " ".join(text_of(mail).split())
        self.assertTrue(text.startswith(f"Thank you for taking part in {MARKUP}"), text)
        for words in ("2 × Couple <b>Child Tax 10 % on £100.00: £10.00 Total: £110.00",
                      "You can pay £110.00 at the door.",
                      "Mar 6, 2099 at 7:00 PM CST. Place: Gym", "Seats: 5 Name: <b>Ann",
                      "Sold by Friends 1 Elm Road Springfield"):
            self.assertIn(words, text)
        html, picture = part_of(mail, "text/html").get_content(), part_of(mail, "image/png")
        self.assertNotIn("<b>", html)
        self.assertNotIn("#/in/", text + html)
        self.assertEqual(picture.get_filename(), "code.png")
        self.assertIn(f'src="cid:{picture["Content-ID"][1:-1]}"', html)

        [site] = re.findall(rf"(\S+)/#{self.path}/ticket", text)
        code = subprocess.run(["zbarimg", "--quiet", "--raw", "--nodbus", "png:-"], check=True,
                              input=picture.get_content(), capture_output=True).stdout.decode()
        self.assertEqual(code, f"{site}/#/operators{self.path}/door?party={ann.number}\n")

        [attached] = mail.iter_attachments()
        self.assertEqual(attached.get_filename(), "event.ics")
        event = event_in(attached.get_content())
        self.assertEqual((event["SUMMARY"], event["LOCATION"], event["DTSTART"].dt.timestamp()),
                         (sale["name"], sale["place"], START))
        self.assertEqual(event["ORGANIZER"].params["CN"], "Friends")
        self.assertRegex(event["ORGANIZER"], r"^mailto:noreply@[\w.]+$")

    def test_a_gift_beside_a_free_ticket_is_labelled_and_its_receipt_shares_the_mail(self) -> None:
        self.gavel = self.machine()
        self.begin()
        dinner, appeal = self.item(name="Dinner", price=0, admits=True), self.item(name="Roof")
        ann = self.guest(self.gavel, ANN, "Ann")
        self.ask("POST", invoice_path(self.gala, ann) + "/payments",
                 {"amount": 25, "method": "cash", "credit": True})
        self.ask("POST", self.path + "/purchases", {"lines": [
            {"item_id": dinner.rsplit("/")[-1], "quantity": 1},
            {"item_id": appeal.rsplit("/")[-1], "amount": 25}]}, 201, ann.headers)
        self.assertEqual(self.subjects(ANN)[1:], ["Your ticket for Gala"])
        self.assertRegex(text_of(self.server.mail_to(ANN, 2)),
                         r"(?s)Dinner\nGift, Roof\n.*/ticket\n.*Gift receipt G1.*Your gift: £25.00")

    def test_mails_follow_the_seats_unless_the_request_declines_that(self) -> None:
        def last_text() -> str:
            return " ".join(text_of(self.server.mail_to(ANN, len(self.subjects(ANN)))).split())

        self.gavel = self.machine()
        self.begin(name="Gala", ends_at=START + 3600, pay_at_door=True)
        ann, orders = self.entered(ANN), self.path + "/items/1/orders"
        for _ in range(3):
            self.ask("POST", orders, {"bidder": ann.name, "notify": False}, 201)
        self.ask("DELETE", orders + "/3", {"notify": False})
        self.assertEqual(self.subjects(ANN), [])
        self.pay(invoice_path(self.gala, ann), 110)
        self.assertEqual(self.subjects(ANN), [THANKS])

        send = {"guests": [{"account": ann.number, "send_ticket": True}]}
        self.ask("PATCH", self.path + "/guests", send)
        self.assertRegex(last_text(),
                         r"Couple Couple Tax .* Total: \S110.00 This is paid. .* Seats: 4")
        [attached] = self.server.mail_to(ANN, 2).iter_attachments()
        self.assertEqual(event_in(attached.get_content())["DTEND"].dt.timestamp(), START + 3600)
        for _ in range(2):
            self.ask("DELETE", orders + "/2", {}, 200,
                     {**OPERATOR, "Idempotency-Key": "void"})
        self.assertIn("Seats: 2", last_text())
        self.ask("DELETE", orders + "/1")
        self.assertIn("You no longer have a seat.", last_text())
        self.gavel.restart()
        self.assertEqual(self.subjects(ANN),
                         [THANKS, *["Your ticket for Gala"] * 2,
                          "Your ticket for Gala is cancelled"])
        self.ask("PATCH", self.path + "/guests", send, 409)

    def test_an_invitation_brings_the_ticket_and_a_release_is_mailed(self) -> None:
        self.gavel = self.machine()
        self.begin(name="Gala", pay_at_door=True)
        ann, bob, cy = (self.entered(address) for address in (ANN, BOB, CY))
        for buyer in ann, bob:
            self.ask("POST", self.ticket + "/orders", {"bidder": buyer.name, "notify": False}, 201)
        self.ask("PATCH", self.path + "/guests", {"guests": [
            {"account": ann.number, "invite": True}, {"account": cy.number, "invite": True},
            {"account": bob.number, "invite": True, "send_ticket": False}]})
        self.assertEqual([self.subjects(address).count("Your ticket for Gala")
                          for address in (ANN, BOB, CY)], [1, 0, 0])
        self.ask("POST", self.path + "/tickets/release",
                 {"kinds": ["unpaid"], "buyers": [bob.name]})
        self.assertEqual(self.subjects(BOB)[1:], ["Your ticket for Gala is cancelled"])

    def test_a_changed_time_replaces_the_calendar_entry_and_needs_no_mail_server(self) -> None:
        self.gavel = self.unstarted_platform().start()
        self.begin()
        calendar = self.path + "/calendar.ics"

        def entry() -> Any:
            answer = self.gavel.call("GET", "/api" + calendar)
            self.assertRegex(answer.headers["content-type"], "^text/calendar")
            return event_in(answer.body)

        first = entry()
        self.ask("PATCH", self.path, {"starts_at": START + 3600})
        wait_for(lambda: entry()["SEQUENCE"] > first["SEQUENCE"], 5, "the entry is newer")
        self.assertEqual((entry()["UID"], entry()["DTSTART"].dt.timestamp()),
                         (first["UID"], START + 3600))
        self.assert_has(self.announce(), queued=False, obstacle="no_mail")
        self.ask("PATCH", self.path, {"starts_at": None})
        self.ask("GET", calendar, None, 404)
        self.ask("GET", "/sales/7/calendar.ics", None, 404)

    def test_separate_services_confirm_a_ticket_of_the_desk_a_refund_and_a_late_gift(self) -> None:
        self.gavel = self.unstarted_platform(separate=True, environment={
            **ACCOUNTS, "MAIL_URL": self.server.url, "PUBLIC_URL": "https://example.org"}).start()
        self.begin()
        ann, bob = self.entered(ANN), self.entered(BOB)
        self.order(self.ticket, bidder=ann.name, quantity=2)
        self.assertIn("Still to pay: £110.00", text_of(self.server.mail_to(ANN)))
        bill = invoice_path(self.gala, ann)
        self.pay(bill, 110)
        self.assertEqual(self.server.mail_to(ANN, 2)["Subject"], THANKS)
        self.refund(bill, 55, reduce_price=True, line=1, quantity=1)
        self.assertRegex(text_of(self.server.mail_to(ANN, 3)),
                         r"has refunded £55.00 to you for Gala.*\s+You still have 2 seats")
        self.announce(to="ticket_holders")
        self.assertEqual(self.server.mail_to(ANN, 4)["Subject"], "Moved")
        appeal = self.item(name="Roof", available_after_close=True)
        self.ask("POST", self.path + "/close")
        self.order(appeal, bob, amount=30)
        self.assertEqual(self.subjects(BOB), ["Thank you for your gift to Gala"])

    def test_only_guests_without_a_ticket_can_unsubscribe_from_announcements(self) -> None:
        self.gavel = self.machine()
        self.begin()
        ann, _ = self.entered(ANN), self.entered(BOB)
        self.order(self.ticket, people(self.gavel, 1, limit=100)[0])
        self.announce(403, people(self.gavel, 1, "clerk")[0].headers, preview=True)
        for unfit in ({"to": "all"}, {"subject": " "}, {"text": "\n"}, {"text": "a" * 5001}):
            self.announce(400, **unfit)
        self.assert_has(self.announce(preview=True), count=2, without_address=1, queued=False)
        for _ in range(2):
            sent = self.announce(headers={**OPERATOR, "Idempotency-Key": "1"}, text=MARKUP,
                                 subject=MARKUP)
            self.assert_has(sent, count=2, queued=True)
        for address in (ANN, BOB):
            mail = self.server.mail_to(address)
            self.assertTrue(text_of(mail).startswith(MARKUP))
            self.assertNotIn("<b>", part_of(mail, "text/html").get_content())
            [key] = re.findall(r"#/unsubscribe/(\S+)", text_of(mail))
            self.ask("POST", f"/unsubscribe/{key}", {}, 204, {})

        self.order(self.item(price=0, admits=True), ann)
        self.assertIn("Free of charge", text_of(self.server.mail_to(ANN, 2)))
        self.ask("PATCH", self.path, {"place": "Hall"})
        self.assert_has(self.announce(), count=1, unsubscribed=1)
        mail = self.server.mail_to(ANN, 3)
        self.assertIsNone(mail["List-Unsubscribe"])
        self.assertEqual(event_in(part_of(mail, "text/calendar").get_content())["LOCATION"], "Hall")
        self.assertEqual(self.subjects(BOB), [MARKUP])
        self.ask("PATCH", "/outbox", {"status": "off"})
        self.assert_has(self.announce(), queued=False, obstacle="no_mail")
        self.begin(rehearsal=True)
        self.assert_has(self.announce(), queued=False, obstacle="rehearsal")

    def test_waiting_mails_survive_a_restart_unless_they_are_no_longer_due(self) -> None:
        self.gavel = self.machine()
        self.begin()
        ann, bob, cy, dee = (self.entered(address) for address in (ANN, BOB, CY, DEE))
        self.hold_mails()
        self.order(self.ticket, ann)
        bill = invoice_path(self.gala, ann)
        self.pay(bill, 55)
        self.refund(bill, 55, reduce_price=False)
        self.undo_last(bill)
        self.ask("DELETE", self.ticket + "/orders/1", {"notify": False})
        self.announce()
        self.ask("POST", f"/accounts/{cy.number}/merge", {"into": bob.number})
        self.ask("DELETE", f"/accounts/{dee.number}", None, 204)
        self.gavel.kill()
        self.server.set_rules()
        self.gavel.start()
        self.assertEqual([sorted(self.subjects(address)) for address in (ANN, BOB, CY, DEE)],
                         [["Moved", THANKS], ["Moved"], [], []])

    def test_the_next_leader_sends_a_waiting_announcement(self) -> None:
        machines = self.machines(3)
        leader = leader_of(machines)
        self.gavel = next(machine for machine in machines if machine is not leader)
        self.begin()
        self.entered(ANN)
        self.hold_mails()
        self.announce()
        leader.kill()
        self.server.set_rules()
        self.assertTrue(text_of(self.server.mail_to(ANN)).startswith("Come to the hall."))


if __name__ == "__main__":
    main()
