#!/usr/bin/env python3
"""Every mail arrives, in the words of its house and guest, or the operators see why not."""

from __future__ import annotations

import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from email.message import EmailMessage

from harness.accounts import Person, people, sign_in
from harness.command import run_gavel
from harness.gavel_process import OPERATOR, ROOT, Platform
from harness.health import wait_verdict
from harness.machines import MachinesTest, ask_node, files_with, leader_of
from harness.mail_server import MailServer, Tls, link_in, text_of
from harness.program import extended, main
from harness.token_server import TokenServer
from harness.waiting import wait_for

ANN, BOB = "ann@example.org", "bob@example.org"
SLOW_DOWN = "421 4.7.0 Too many mails, slow down"


class MailsTest(MachinesTest):
    def outbox(self, gavel: Platform) -> dict:
        answer = gavel.call("GET", "/api/outbox", headers=OPERATOR)
        self.assert_answer(answer, 200)
        return answer.json

    def wait_outbox(self, gavel: Platform, **expected) -> dict:
        def matching() -> dict | None:
            shown.update(self.outbox(gavel))
            return shown if expected.items() <= shown.items() else None

        shown: dict = {}
        try:
            return wait_for(matching, 40, f"the outbox has {expected}")
        except AssertionError as error:
            raise AssertionError(f"{error}; {shown}") from error

    def about(self, address: str, subject: str, count: int = 1) -> EmailMessage:
        """The first, second, … mail with this subject."""
        return wait_for(lambda: [mail for mail in self.server.mails_to(address)
                                 if mail["Subject"] == subject][count - 1:],
                        40, f"{address} has {count} of {subject!r}")[0]

    def subjects(self, address: str) -> list[str]:
        """Without the mail of the sign-up."""
        return [mail["Subject"] for mail in self.server.mails_to(address)[1:]]

    def sell(self, gavel: Platform, name: str, *bidders: Person) -> str:
        lot = self.lot(gavel, name, *bidders)
        self.act(gavel, lot, "close")
        return lot

    def hold_mails(self, more: int = 0, **rules) -> None:
        self.allow_fault(f"takes no mails: {SLOW_DOWN}", "the test holds the mails")
        self.server.set_rules(quota=len(self.server.mails()) + more, **rules)

    def send_test_mail(self, gavel: Platform, email: str = ANN) -> dict:
        answer = gavel.call("POST", "/api/mails/test", {"email": email}, OPERATOR)
        self.assert_answer(answer, 200)
        return answer.json


@extended
class Delivery(MailsTest):
    def test_a_leader_hears_of_a_missed_reserve_and_of_an_award_to_another(self):
        gavel = self.machine()
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        self.act(gavel, self.lot(gavel, "Vase", bob, ann, reserve=500), "close")
        self.act(gavel, self.lot(gavel, "Lamp", ann), "corrections",
                 kind="award", reason="other", bidder=bob.name, price=90)
        self.assertIn('$61.00 on "Vase" was the highest, but the reserve was not met',
                      text_of(self.about(ANN, "Not sold: Vase")))
        self.assertIn("You have not won it", text_of(self.about(ANN, "Corrected: Lamp")))
        notices = gavel.call("GET", "/api/notifications?kinds=lost").json["notifications"]
        self.assertEqual([(one["recipient"], one["reason"], one["reserve_met"])
                          for one in notices if "reserve_met" in one],
                         [(ann.name, "Closed manually", False)])

    def test_700_lots_that_end_together_are_all_mailed_and_wins_share_mails(self):
        gavel = self.machine()
        guests = self.guests(gavel, 70)
        winners = {f"Lot {number}": list(guests)[number // 10] for number in range(700)}
        with ThreadPoolExecutor(8) as pool:
            lots = list(pool.map(lambda name: self.lot(gavel, name, guests[winners[name]]),
                                 winners))
            list(pool.map(lambda lot: self.act(gavel, lot, "close"), lots))
        wait_for(lambda: len(gavel.notices(limit=1000)) == 700, 20, "all lots have notices")
        self.wait_outbox(gavel, waiting=0, failed=0)
        mails = self.server.mails()[len(guests):]
        mailed = [(name, mail["X-RcptTo"]) for mail in mails
                  for name in re.findall(r'You have won "(.+)" for \$60.00', text_of(mail))]
        self.assertEqual(sorted(mailed), sorted(winners.items()))
        self.assertLessEqual(len(mails), 2 * len(guests))
        self.assertLess(len({mail["X-Peer"] for mail in mails}), 5, "mails share connections")

    def wins_that_wait(self, gavel: Platform, count: int) -> list[str]:
        """The addresses of their winners."""
        guests = self.guests(gavel, count)
        self.hold_mails()
        for person in guests.values():
            self.sell(gavel, "Vase", person)
        self.wait_outbox(gavel, waiting=count, trouble=SLOW_DOWN)
        return list(guests)

    def assert_one_win_each(self, gavel: Platform, winners: list[str]) -> None:
        for address in winners:
            self.about(address, "Won: Vase")
        self.wait_outbox(gavel, waiting=0, failed=0, trouble=None)
        self.assertEqual([self.subjects(one) for one in winners], [["Won: Vase"]] * len(winners))

    def test_waiting_mails_and_sign_in_links_survive_a_restart(self):
        self.allow_mails_at_least_once()
        gavel = self.machine()
        winners = self.wins_that_wait(gavel, 20)
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"email": ANN}), 202)
        gavel.stop()
        self.server.set_rules()
        gavel.start()
        self.assert_one_win_each(gavel, winners)
        self.assertEqual(self.me(gavel, sign_in(gavel, link_in(self.server.mail_to(ANN))))["email"],
                         ANN)

    def test_a_limit_of_the_account_pauses_the_server_visibly_and_loses_no_mail(self):
        self.allow_fault("takes no mails: (550 5.4.5|454)", "the account is at its limit")
        gavel = self.machine()
        guests = self.guests(gavel, 20)
        gmail = "550 5.4.5 Daily user sending limit exceeded."
        self.server.set_rules(refusal=gmail)
        for person in guests.values():
            self.sell(gavel, "Vase", person)
        for reply in (gmail, "454 Throttling failure: Maximum sending rate exceeded"):
            self.server.set_rules(refusal=reply)
            outbox = self.wait_outbox(gavel, waiting=20, failed=0, trouble=reply)
            self.assertEqual({mail["attempts"] for mail in outbox["mails"]}, {0})
            status = gavel.call("GET", "/api/mails/server", headers=OPERATOR)
            self.assertEqual(status.json["trouble"], reply)
            metrics = gavel.call("GET", "/metrics", headers=OPERATOR, service="accounts_service")
            self.assertRegex(metrics.text, r"gavel_mail_server_failing\S* 1\n")
        self.server.set_rules()
        self.assert_one_win_each(gavel, list(guests))

    def test_the_next_leader_sends_the_waiting_mails(self):
        machines = self.machines(3)
        winners = self.wins_that_wait(machines[1], 20)
        for machine in machines:
            wait_verdict(machine, "degraded", "mail_failing")
        leader = leader_of(machines)
        leader.kill()
        machines.remove(leader)
        self.server.set_rules()
        self.assert_one_win_each(leader_of(machines), winners)

    def test_mails_wait_while_the_file_of_people_is_away(self):
        self.allow_fault("no node has the names and addresses", "people.db is moved away")
        self.allow_mails_at_least_once()

        def move_people(source, target):
            target.mkdir(exist_ok=True)
            for file in source.glob("people.db*"):
                file.rename(target / file.name)

        gavel = self.machine()
        lot = self.lot(gavel, "Vase", self.guest(gavel, ANN))
        gavel.stop()
        move_people(gavel.data_dir, self.folder / "original")
        gavel.start()
        self.act(gavel, lot, "close")
        wait_for(lambda: [(mail["status"], mail["reason"]) for mail in self.outbox(gavel)["mails"]]
                 == [("pending", "the e-mail address of this account is missing on all nodes; "
                                 "restore the file people.db")],
                 15, "the mail waits")
        gavel.stop()
        move_people(gavel.data_dir, self.folder / "meanwhile")
        move_people(self.folder / "original", gavel.data_dir)
        gavel.start()
        self.assert_one_win_each(gavel, [ANN])

    def test_after_421_links_come_first_and_outdated_mails_are_dropped(self):
        gavel = self.machine()
        ann, [rival] = self.guest(gavel, ANN), people(gavel, 1)
        winners = self.wins_that_wait(gavel, 12)
        lot = self.lot(gavel, "Lamp", ann, rival)
        self.act(gavel, lot, "bid", ann, amount=70)
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"email": BOB}), 202)
        before = len(self.server.mails())
        self.hold_mails(more=5)
        wait_for(lambda: len(self.server.mails()) == before + 5, 40, "five more mails have come")
        self.wait_outbox(gavel, failed=0, trouble=SLOW_DOWN)
        self.assertEqual(self.server.mails()[before]["X-RcptTo"], BOB)
        self.server.set_rules()
        self.assert_one_win_each(gavel, winners)
        self.assertEqual(self.subjects(ANN), [])


@extended
class Server(MailsTest):
    def test_a_wrong_password_is_shown_with_its_reason_and_loses_no_mail(self):
        self.allow_mails_at_least_once()
        self.allow_fault("takes no mails: 535", "the password is wrong")
        self.server.set_rules(password="first")
        gavel = self.machine({"MAIL_URL": self.server.url.replace("//", "//house:first@")})
        ann = self.guest(gavel, ANN)
        gavel.stop()  # the next connection logs in again
        self.server.set_rules(password="second")
        gavel.start()
        self.sell(gavel, "Vase", ann)
        reason = "535 5.7.8 The password is wrong"
        [mail] = self.wait_outbox(gavel, waiting=1, trouble=reason)["mails"]
        self.assertEqual((mail["account"], mail["kind"], mail["reason"]),
                         (ann.number, "won", reason))
        self.assertIn(reason, gavel.one.log())
        self.assertEqual(self.send_test_mail(gavel, BOB), {"delivered": False, "result": reason})
        metrics = gavel.call("GET", "/metrics", headers=OPERATOR, service="accounts_service").text
        self.assertRegex(metrics, r"gavel_mail_server_failing\S* 1\n")
        wait_verdict(gavel, "degraded", "mail_failing")
        self.server.set_rules(password="first")
        self.about(ANN, "Won: Vase")

    def test_an_invitation_has_the_paddle_and_a_rehearsal_sends_none(self):
        gavel = self.machine()
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        for name, guest in ("Rehearsal", bob), ("Gala", ann):
            fields = {"name": name, "currency": "GBP", "rehearsal": guest is bob,
                      "place": "The hall", "starts_at": 1_940_695_200, "time_zone": "Europe/London"}
            sale = gavel.call("POST", "/api/sales", fields, OPERATOR).json["sale"]["id"]
            entry = {"account": guest.number, "paddle": "104", "invite": True}
            self.assert_answer(gavel.call("PATCH", f"/api/sales/{sale}/guests",
                                          {"guests": [entry]}, OPERATOR), 200)
        text = text_of(self.about(ANN, "Your invitation to Gala"))
        self.assertRegex(text, r"(?s)2031 at (19:00|7:00.PM) BST\.\nPlace: The hall\n"
                               r"Your paddle is 104\..*/#/in/")
        self.assertEqual({mail["account"] for mail in self.wait_outbox(gavel, waiting=0)["mails"]}
                         - {ann.number}, set())

    def test_a_refused_mail_holds_up_no_other_and_can_be_sent_again(self):
        self.allow_fault("refuses a mail: 550", "the mailbox does not exist")
        gavel = self.machine()
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        self.server.set_rules(unknown=[ANN])
        self.sell(gavel, "Vase", ann)
        self.sell(gavel, "Lamp", bob)
        self.about(BOB, "Won: Lamp")
        [mail] = self.wait_outbox(gavel, waiting=0, failed=1)["mails"]
        self.assertEqual((mail["account"], mail["status"], mail["reason"]),
                         (ann.number, "failed", "550 5.1.1 <recipient> has no mailbox"))
        sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "GBP"}, OPERATOR)

        def open_mails(query=""):
            path = f"/api/sales/{sale.json['sale']['id']}/open_work{query}"
            work = gavel.call("GET", path, None, OPERATOR).json["open_work"]
            return [entry["count"] for entry in work if entry["kind"] == "failed_mail"]

        self.assertEqual([open_mails(), open_mails(f"?account={ann.number}"),
                          open_mails(f"?account={bob.number}")], [[1], [1], []])
        self.server.set_rules()
        self.assert_answer(gavel.call("POST", "/api/outbox/retry", {}, OPERATOR), 200,
                           {"queued": 1})
        self.about(ANN, "Won: Vase")
        self.assertEqual(open_mails(), [])

    def test_a_local_relay_with_a_self_signed_certificate_gets_the_test_mail(self):
        self.server.close()
        self.server = MailServer("offered")
        gavel = self.machine()
        self.assertTrue(self.send_test_mail(gavel)["delivered"])
        mail = self.server.mail_to(ANN)
        self.assertEqual((mail["X-Encrypted"], mail["X-Hello"]), ("yes", "example.org"))
        [guest] = people(gavel, 1)
        for method, path in (("POST", "/api/mails/test"), ("GET", "/api/outbox")):
            body = {"email": BOB} if method == "POST" else None
            self.assert_answer(gavel.call(method, path, body, guest.headers), 403)
        self.assert_answer(gavel.call("POST", "/api/mails/test", {"email": "ann"}, OPERATOR), 400)

    def check_server_with_tls_and_login(self, tls: Tls) -> None:
        self.allow_fault("takes no mails: (.*certificate|535)", "the settings are wrong at first")
        self.server.close()
        self.server = MailServer(tls)
        self.server.set_rules(password="changed")
        # libcurl resolves this name to the loopback address, and Gavel checks its certificate.
        url = self.server.url.replace("127.0.0.1", "house:p%40ss@relay.localhost")
        doubting = self.machine({"MAIL_URL": url})
        self.assertIn("certificate", self.send_test_mail(doubting)["result"])
        doubting.stop()
        gavel = self.machine({"MAIL_URL": url, "SSL_CERT_FILE": str(self.server.certificate)})
        self.assertEqual(self.send_test_mail(gavel),
                         {"delivered": False, "result": "535 5.7.8 The password is wrong"})
        self.assertEqual(self.server.mails(), [])
        self.server.set_rules(password="p@ss")
        self.assertTrue(self.send_test_mail(gavel, BOB)["delivered"])
        self.sell(gavel, "Vase", self.guest(gavel, ANN))
        self.assertEqual(self.about(ANN, "Won: Vase")["X-Encrypted"], "yes")

    def test_a_server_with_starttls_needs_a_trusted_certificate_and_the_right_password(self):
        self.check_server_with_tls_and_login("required")

    def test_a_server_with_implicit_tls_needs_a_trusted_certificate_and_the_right_password(self):
        self.check_server_with_tls_and_login("implicit")

    def test_a_password_is_not_sent_to_a_server_without_tls(self):
        self.allow_fault("takes no mails", "the server has no TLS")
        self.server.set_rules(password="secret")
        url = self.server.url.replace("127.0.0.1", "house:secret@relay.localhost")
        self.assertFalse(self.send_test_mail(self.machine({"MAIL_URL": url}))["delivered"])
        self.assertEqual(self.server.mails(), [])

    def test_of_two_codes_that_wait_for_the_server_only_the_newer_is_sent(self):
        gavel = self.machine()
        self.hold_mails()
        for email in ANN, ANN, BOB:
            asked = gavel.call("POST", "/api/sign_in", {"email": email, "with_code": True})
            if email == ANN:
                challenge = asked.json["challenge"]
        wait_for(lambda: gavel.call("GET", "/api/mails/server", None, OPERATOR).json ==
                 {"trouble": SLOW_DOWN, "sign_in_mails": 2}, 15, "two mails wait")
        self.server.set_rules()
        self.server.mail_to(BOB)
        [code] = re.findall(r"Your code is:\s+(\d{8})", text_of(self.server.mail_to(ANN)))
        proof = {"challenge": challenge, "code": code}
        self.assert_answer(gavel.call("POST", "/api/sign_in", proof), 201)
        self.assertEqual(len(self.server.mails_to(ANN)), 1)

    def test_nobody_is_invited_while_the_house_has_no_address(self):
        gavel = self.machine({"PUBLIC_URL": ""})
        ann = self.guest(gavel, ANN)
        sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "GBP"}, OPERATOR)
        path = f"/api/sales/{sale.json['sale']['id']}/guests"
        refused = gavel.call("PATCH", path, {"guests": [{"account": ann.number, "invite": True}]},
                             OPERATOR)
        self.assertEqual((refused.status, refused.code), (409, "local_address"))
        self.assertIn("PUBLIC_URL", refused.text)
        listed = gavel.call("PATCH", path, {"guests": [{"account": ann.number}]}, OPERATOR)
        self.assertFalse(listed.json["guests"][0].get("invited"))

    def test_the_guest_list_shows_who_would_get_no_invitation(self):
        gavel = self.machine()
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        self.assert_answer(gavel.call("PATCH", f"/api/accounts/{bob.number}", {"messages": False},
                                      bob.headers), 204)
        sale = gavel.call("POST", "/api/sales", {"name": "Gala", "currency": "GBP"}, OPERATOR)
        listed = gavel.call("PATCH", f"/api/sales/{sale.json['sale']['id']}/guests",
                            {"guests": [{"account": one.number} for one in (ann, bob)]}, OPERATOR)
        self.assertEqual([one.get("unsubscribed") for one in listed.json["guests"]], [None, True])

    def test_a_silent_server_does_not_hold_up_the_shutdown(self):
        for command, address in (("DATA", ANN), ("QUIT", BOB)):
            self.server.set_rules(silent_after=command)
            gavel = self.machine()
            self.mailed_link(gavel, address)
            gavel.stop()  # fails if the process hangs

    def test_a_refusal_does_not_wait_for_the_reply_to_quit(self):
        self.allow_fault("refuses a mail: 550", "the mailbox does not exist")
        self.server.set_rules(silent_after="QUIT", unknown=[ANN])
        self.assertRegex(self.send_test_mail(self.machine())["result"], "^550 ")

    def test_the_login_uses_a_mechanism_that_can_work(self):
        self.allow_fault("takes no mails: none of the server", "the first offer has none")
        gavel = self.machine({"MAIL_URL": self.server.url.replace("//", "//house:secret@")})
        self.server.set_rules(mechanisms="GSSAPI XOAUTH2")
        self.assertEqual(self.send_test_mail(gavel)["result"],
                         "none of the server's login methods works with these settings; "
                         "the server offers AUTH GSSAPI XOAUTH2")
        for offer in ("GSSAPI NTLM LOGIN", "DIGEST-MD5 PLAIN XOAUTH2", "GSSAPI CRAM-MD5"):
            self.server.set_rules(password="secret", mechanisms=offer)
            gavel.restart()
            self.assertTrue(self.send_test_mail(gavel)["delivered"], offer)


@extended
class OAuth(MailsTest):
    def start(self, **settings: str) -> Platform:
        self.tokens = TokenServer()
        self.addCleanup(self.tokens.close)
        return self.machine({
            "MAIL_URL": self.server.url.replace("//", "//house@"), "LOG_LEVEL": "trace",
            "MAIL_OAUTH_URL": self.tokens.url, "MAIL_OAUTH_CLIENT_ID": "gavel",
            "MAIL_OAUTH_CLIENT_SECRET": "hush+client", **settings})

    def issue(self, token: str, **fields: object) -> None:
        self.tokens.status, self.tokens.answer = 200, {"access_token": token, **fields}
        self.server.set_rules(mechanisms="LOGIN OAUTHBEARER XOAUTH2", token=token)

    def test_a_client_that_acts_for_itself_uses_one_token_for_many_mails(self):
        scope = "https://outlook.office365.com/.default"
        gavel = self.start(MAIL_OAUTH_SCOPE=scope)
        self.issue("x" * 600, expires_in=3599)  # too long for the line of AUTH
        for _ in range(3):
            self.assertTrue(self.send_test_mail(gavel)["delivered"])
        self.assertEqual(self.tokens.forms, [{
            "grant_type": "client_credentials", "client_id": "gavel",
            "client_secret": "hush+client", "scope": scope}])

    def test_an_expired_or_refused_token_is_replaced_and_no_secret_is_shown_or_stored(self):
        self.allow_fault("takes no mails: (535|MAIL_OAUTH_URL)", "both tokens are revoked")
        gavel = self.start(MAIL_OAUTH_REFRESH_TOKEN="hush-first")
        self.issue("hush-a", expires_in="1", refresh_token="hush-second")
        ann = self.guest(gavel, ANN)
        self.tokens.answer = {"access_token": "hush-revoked", "expires_in": 3599}
        self.assertEqual(self.send_test_mail(gavel)["result"], "535 5.7.3 Unsuccessful: ***")
        self.tokens.status = 400
        self.tokens.answer = {"error": "invalid_grant",
                              "error_description": "hush-second of hush%2Bclient"}
        self.sell(gavel, "Vase", ann)
        self.wait_outbox(gavel, waiting=1, trouble="MAIL_OAUTH_URL gives no token: "
                                                   "status 400 invalid_grant *** of ***")
        self.issue("hush-b")
        self.about(ANN, "Won: Vase")
        self.assertEqual([form["refresh_token"] for form in self.tokens.forms[:3]],
                         ["hush-first", "hush-second", "hush-second"])
        backup = self.folder / "backup"
        self.assertEqual(run_gavel("backup", str(backup), environment=gavel.environment).status, 0)
        self.assertNotIn("hush", gavel.one.log())
        for secret in ("hush-", "hush+client"):
            self.assertEqual(files_with(secret, backup, gavel.data_dir), [])

    def replace_token(self, gavel: Platform, new: str) -> str:
        """Sends a mail, for which the provider issues a refresh token. Returns the used one."""
        def stored() -> list[dict]:
            return [one for one in ask_node(gavel, "GET", "/settings").json["settings"]
                    if one["name"].startswith("mail-token")]

        before = stored()
        self.issue("hush-access", expires_in=1, refresh_token=new)
        self.assertTrue(self.send_test_mail(gavel)["delivered"])
        wait_for(lambda: stored() != before, 10, "the log has the new token")
        self.assertNotIn("hush", str(stored()))
        return self.tokens.forms[-1]["refresh_token"]

    def test_a_replaced_refresh_token_outlives_a_restart_but_not_a_new_grant(self):
        gavel = self.start(MAIL_OAUTH_REFRESH_TOKEN="hush-first")
        self.assertEqual(self.replace_token(gavel, "hush-second"), "hush-first")
        self.assertEqual(self.replace_token(gavel, "hush-third"), "hush-second")
        gavel.restart()
        self.assertEqual(self.replace_token(gavel, "hush-fourth"), "hush-third")
        gavel.one.environment["MAIL_OAUTH_REFRESH_TOKEN"] = "hush-other-grant"
        gavel.restart()
        self.assertEqual(self.replace_token(gavel, "hush-fifth"), "hush-other-grant")
        self.assertNotIn("hush", gavel.one.log())
        self.assertEqual(files_with("hush-", gavel.data_dir), [])

    def test_a_machine_that_joins_gets_the_newest_refresh_token(self):
        first = self.start(MAIL_OAUTH_REFRESH_TOKEN="hush-first")
        self.replace_token(first, "hush-second")
        second = self.machine({
            **{name: value for name, value in first.environment.items() if "MAIL_" in name},
            "JOIN": first.environment["AUCTION_SERVICE_URL"]})
        self.assertEqual(self.replace_token(second, "hush-third"), "hush-second")

    def test_many_replacements_do_not_fill_the_log(self):
        gavel = self.start(MAIL_OAUTH_REFRESH_TOKEN="hush-first")
        self.replace_token(gavel, "hush-second")
        before = gavel.log_index()
        for number in range(40):
            self.issue("hush-access", expires_in=1, refresh_token=f"hush-{number}")
            self.assertTrue(self.send_test_mail(gavel)["delivered"])
        self.assertLess(gavel.log_index() - before, 15)

    def test_the_reason_for_which_gmail_refuses_a_token_is_shown(self):
        self.allow_fault("takes no mails: the server refuses the token", "it has another scope")
        gavel = self.start(MAIL_OAUTH_REFRESH_TOKEN="hush-first")
        self.issue("hush-access")
        reason = '{"status":"400","schemes":"Bearer","scope":"https://mail.google.com/"}'
        self.server.set_rules(mechanisms="XOAUTH2", token_error=reason)
        self.assertIn(f"the server refuses the token: {reason}",
                      self.send_test_mail(gavel)["result"])


class Zones(MailsTest):
    def test_the_former_names_that_browsers_report_need_no_files_of_their_own(self):
        zones = self.folder / "zoneinfo"
        for name in ("Asia/Kolkata", "Europe/Kyiv"):
            (zones / name).parent.mkdir(parents=True)
            shutil.copy(f"/usr/share/zoneinfo/{name}", zones / name)
        gavel = self.machine({"TZDIR": str(zones)})
        for name, status in (("Europe/Berlin", 400), ("Europe/Kiev", 200), ("Asia/Calcutta", 200)):
            answer = gavel.call("PUT", "/api/house", {"time_zone": name}, OPERATOR)
            self.assert_answer(answer, status)
        self.lot(gavel, "Vase", self.guest(gavel, ANN), self.guest(gavel, BOB))
        self.assertIn("IST", text_of(self.about(ANN, "Outbid: Vase")))

    def test_each_lot_ends_in_the_zone_of_its_sale_or_else_of_the_house(self):
        gavel = self.machine()
        self.assert_answer(gavel.call("PUT", "/api/house", {"time_zone": "Asia/Tokyo"}, OPERATOR),
                           200)
        ann, [rival] = self.guest(gavel, ANN), people(gavel, 1)
        end = (int(time.time()) // 86400 + 2) * 86400  # midnight in UTC
        ends = {"America/Regina": "(18:00|6:00.PM) CST", "Asia/Kolkata": "5:30(.AM)? IST",
                None: "9:00(.AM)? JST"}
        self.hold_mails()  # so that the lots share a mail
        for zone in ends:
            fields = {"name": "Gala", "currency": "USD", "time_zone": zone, "closes_at": end}
            sale = gavel.call("POST", "/api/sales", fields, OPERATOR).json["sale"]["id"]
            lot = gavel.call("POST", "/api/auctions",
                             {"sale_id": sale, "name": str(zone), "starting_bid": 1},
                             OPERATOR).json["auction"]["id"]
            self.assert_answer(gavel.call("POST", f"/api/sales/{sale}/open", {}, OPERATOR), 200)
            self.act(gavel, lot, "bid", ann, amount=60)
            self.act(gavel, lot, "bid", rival, amount=70)
        self.wait_outbox(gavel, waiting=3, trouble=SLOW_DOWN)
        self.server.set_rules()
        self.wait_outbox(gavel, waiting=0)
        text = "".join(text_of(mail) for mail in self.server.mails_to(ANN))
        for zone, local in ends.items():
            self.assertRegex(text, f'"{zone}".* Bidding ends on .*{local}')


class Content(MailsTest):
    def setUp(self) -> None:
        super().setUp()
        self.gavel = self.machine()

    def kinds_of_notices(self, person: Person) -> list[str]:
        notices = self.gavel.call(
            "GET", f"/api/notifications?kinds=won,lost,outbid,offered&recipient=%23{person.number}",
            headers=OPERATOR)
        self.assert_answer(notices, 200)
        return [notice["kind"] for notice in notices.json["notifications"]]

    def test_each_loss_of_the_lead_and_a_cancelled_lot_get_a_notice_and_a_mail(self):
        gavel = self.gavel
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        lot = self.lot(gavel, "Vase", ann, bob)
        self.assertIn("$61.00", text_of(self.about(ANN, "Outbid: Vase")))
        self.act(gavel, lot, "bid", ann, amount=70)
        self.about(BOB, "Outbid: Vase")
        self.act(gavel, lot, "bid", bob, amount=80)
        self.assertIn("$80.00", text_of(self.about(ANN, "Outbid: Vase", 2)))
        self.act(gavel, lot, "cancel")
        self.assertIn("you owe nothing", text_of(self.about(BOB, "Withdrawn: Vase")))
        self.assertEqual(self.kinds_of_notices(bob), ["outbid", "lost"])
        self.assertEqual(self.kinds_of_notices(ann)[:2], ["outbid", "outbid"])

    def test_the_new_winner_after_an_offer_gets_a_notice_and_a_mail(self):
        gavel = self.gavel
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        lot = self.sell(gavel, "Vase", ann, bob)
        self.act(gavel, lot, "offer", bidder=ann.name)
        self.assertIn('You can have "Vase" for $60.00.',
                      text_of(self.about(ANN, "For you: Vase")))
        self.act(gavel, lot, "offer/accept", ann)
        self.assertIn('You have won "Vase" for $60.00.', text_of(self.about(ANN, "Won: Vase")))
        self.assertEqual(self.kinds_of_notices(ann)[-2:], ["offered", "won"])

    def test_a_mail_writes_amounts_as_in_the_country_of_the_guests_browser(self):
        gavel = self.gavel
        ann, bob = self.guest(gavel, ANN), self.guest(gavel, BOB)
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"email": ANN},
                                      {"Accept-Language": "en-CA,en;q=0.9"}), 202)
        sign_in(gavel, link_in(self.server.mail_to(ANN, 2)))
        for name, winner in (("Vase", ann), ("Lamp", bob)):
            lot = gavel.create(name, 10, OPERATOR)["id"]
            self.act(gavel, lot, "bid", winner, amount=2170)
            self.act(gavel, lot, "close")
        self.assertIn("for US$2,170.00.", text_of(self.about(ANN, "Won: Vase")))
        self.assertIn("for $2,170.00.", text_of(self.about(BOB, "Won: Lamp")))

    def test_mails_have_the_guests_language_and_the_houses_name_zone_and_currency(self):
        gavel = self.gavel
        house = {"name": "Haus Müller", "currency": "KWD", "time_zone": "Asia/Kuwait"}
        self.assert_answer(gavel.call("PUT", "/api/house", house, OPERATOR), 200)
        ann, bob = self.guest(gavel, ANN, language="de"), self.guest(gavel, BOB)
        self.assertEqual(self.server.mail_to(ANN)["Subject"], "Anmeldung bei Haus Müller")
        self.assertEqual(self.server.mail_to(BOB)["Subject"], "Sign in to Haus Müller")
        end = int(time.time()) + 3600
        lot = gavel.create("Vase", 10, OPERATOR, closes_at=end)["id"]
        self.act(gavel, lot, "bid", ann, amount=11)
        self.act(gavel, lot, "bid", bob, amount=12.345)
        mail = self.about(ANN, "Überboten: Vase")
        self.assertEqual(mail["From"].addresses[0].display_name, "Haus Müller")
        self.assertIn("12,345\u00a0KWD", text_of(mail))
        local = datetime.fromtimestamp(end, timezone(timedelta(hours=3)))
        self.assertIn(f"{local:%d.%m.%Y um %H:%M} Uhr (+03)", text_of(mail))
        self.act(gavel, lot, "close")
        self.assertIn("for KWD\u00a012.345.", text_of(self.about(BOB, "Won: Vase")))

    def test_a_mail_is_also_html_with_the_logo_one_button_and_nothing_remote(self):
        gavel = self.gavel
        logo = (ROOT / "evaluation/catalogue/rocking-horse-480.webp").read_bytes()
        stored = gavel.call("POST", "/api/images", logo, OPERATOR).json["hash"]
        house = {"name": "Hill <School>", "logo": stored, "accent": "#7a1230"}
        self.assert_answer(gavel.call("PUT", "/api/house", house, OPERATOR), 200)
        name = "<img src=//a.example> https://b.example"
        self.sell(gavel, name, self.guest(gavel, ANN))
        for mail, buttons in (self.server.mail_to(ANN), 1), (self.about(ANN, f"Won: {name}"), 2):
            self.assertEqual([part.get_content_type() for part in mail.walk()], [
                "multipart/alternative", "text/plain", "multipart/related", "text/html",
                "image/webp"])
            *_, html, picture = mail.walk()
            self.assertEqual(picture.get_content(), logo)
            page = html.get_content()
            self.assertEqual(re.findall(r'<img [^>]*src="cid:([^"]*)', page),
                             [picture["Content-ID"].strip("<>")])
            self.assertEqual((page.count("<img"), page.count("url(")), (1, 0))
            self.assertRegex(page, "(?s)Hill &lt;School&gt;.*#7a1230")
            links = re.findall(r'href="([^"]*)', page)
            self.assertEqual(len(links), buttons, "a notice also has the link that unsubscribes")
            self.assertEqual([link for link in links if link not in text_of(mail)], [])

    def test_reminders_also_reach_the_unsubscribed_and_name_the_unreachable(self):
        gavel = self.gavel
        ann, bob, [card] = self.guest(gavel, ANN), self.guest(gavel, BOB), people(gavel, 1)
        self.assert_answer(gavel.call("PATCH", f"/api/accounts/{bob.number}", {"messages": False},
                                      bob.headers), 204)
        for person in (ann, ann, bob, card):
            self.sell(gavel, "Vase", person)
        self.assert_answer(gavel.call("POST", "/api/settlement/reminders", {}, OPERATOR), 202,
                           {"reminded": 2, "unreachable": [card.name]})
        self.about(ANN, "Please pay $120.00")
        self.assertNotIn("List-Unsubscribe", self.about(BOB, "Please pay $60.00"))
        self.wait_outbox(gavel, waiting=0, failed=0)
        self.assertEqual(self.subjects(ANN).count("Please pay $120.00"), 1)
        self.assertEqual(self.subjects(BOB), ["Please pay $60.00"])


if __name__ == "__main__":
    main()
