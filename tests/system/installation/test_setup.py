#!/usr/bin/env python3
"""The settings of the page Setup: who may change them, and what a change does."""

from __future__ import annotations

import http.client
import itertools
import json
import os
import pty
import re
import select
import socket
import subprocess
import threading
from pathlib import Path
from urllib.parse import quote

from harness.accounts import ACCOUNTS, Person, operators_link, people, sign_in, with_token
from harness.command import run_gavel
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR, Platform, die_with_the_test, free_port
from harness.health import problems_of
from harness.http_client import HOST, Client
from harness.mail_server import MailServer, text_of
from harness.openapi import Description
from harness.program import extended, main
from harness.setup import change_settings, read_setup, setup_link, setup_session, wait_for_restart
from harness.system_test import SystemTest
from harness.waiting import wait_for

ADMIN_TOKEN = "the token of the administrator"
PASSWORD = "pa:ss@word/of-the mailbox"
WIFI_URL = "http://192.168.77.5:8080"  # not an address of this machine
PRIVILEGED = (("PATCH", "/api/setup", {"MAIL_URL": "smtp://evil.invalid?from=a@example.org"}),
              ("POST", "/api/setup/test", {"part": "backup"}), ("GET", "/api/setup/backup", None))


def with_login(server: MailServer, password: str, host: str = HOST) -> str:
    return server.url.replace(HOST, f"house:{quote(password, safe='')}@{host}")


class SetupTest(SystemTest):
    needs_log_file = True

    def mail_server(self, **options) -> MailServer:
        server = MailServer(**options)
        self.addCleanup(server.close)
        server.set_rules(password=PASSWORD)
        return server

    def assert_refused(self, answer, status: int, code: str) -> None:
        self.assertEqual((answer.status, answer.code), (status, code), str(answer))


class Rights(SetupTest):
    def test_only_a_session_from_a_setup_link_changes_settings_or_downloads(self):
        gavel = self.platform(environment={**ACCOUNTS, "ADMIN_TOKEN": ADMIN_TOKEN})
        owner = setup_session(gavel)

        def link_of(path: str, body: dict, headers) -> str:
            return gavel.call("POST", path, body, headers).json["link"]

        [other], [clerk] = people(gavel, 1, "operator"), people(gavel, 1, "clerk")
        admin = {"Authorization": f"Bearer {ADMIN_TOKEN}"}
        to_owner = {"account": owner.number, "keep_others": True}
        self.assert_answer(gavel.call("POST", "/api/links", to_owner | {"setup": True}, admin), 400)
        tag = setup_link(gavel).rpartition(".")[2]
        links = {"gavel link": operators_link(gavel),
                 "a device link": link_of("/api/me/device_link", {}, owner.headers),
                 "another operator's link to the owner":
                     link_of("/api/links", to_owner, other.headers),
                 "a link by ADMIN_TOKEN": link_of("/api/links", to_owner, admin),
                 "the tag of another link": f"{link_of('/api/links', to_owner, admin)}.{tag}"}
        callers = {name: sign_in(gavel, link).headers for name, link in links.items()}
        recovery = link_of("/api/me/recovery_link", {}, owner.headers)
        callers |= {"a recovery link": sign_in(gavel, recovery).headers, "ADMIN_TOKEN": admin,
                    "another operator": other.headers, "a clerk": clerk.headers,
                    "the owner's token": with_token(gavel, owner).headers, "a service": OPERATOR}
        for (name, headers), (method, path, body), port in itertools.product(
                callers.items(), PRIVILEGED, ("gateway", "frontend")):
            with self.subTest(caller=name, route=f"{method} {path}", port=port):
                self.assert_refused(gavel.call(method, path, body, headers, port), 403,
                                    "forbidden" if name == "a clerk" else "setup_link_needed")
        self.assertEqual(read_setup(gavel, other)["refusal"], "setup_link_needed")
        self.assertIsNone(read_setup(gavel, owner)["refusal"])
        self.assertIsNone(read_setup(gavel, owner)["mail"])
        self.assert_answer(gavel.call("GET", "/api/setup", None, clerk.headers), 403)

    def test_the_right_ends_with_the_role(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        people(gavel, 1, "operator")
        gavel.call("PATCH", f"/api/accounts/{owner.number}", {"role": "clerk"}, OPERATOR)
        self.assert_refused(gavel.call("PATCH", "/api/setup", {}, owner.headers), 403, "forbidden")
        ended = run_gavel("link", "--setup", str(owner.number), environment=gavel.environment)
        self.assertEqual((ended.status, ended.stdout), (1, ""))
        self.assertIn("not an active operator", ended.stderr)

    def test_the_first_link_is_a_setup_link_and_later_ones_keep_the_recovery_code(self):
        gavel = self.platform()
        file = gavel.data_dir / "operator-link"
        first = sign_in(gavel, wait_for(lambda: file.exists() and file.read_text(), 10, "a link"))
        self.assertIsNone(read_setup(gavel, first)["refusal"])
        self.assertFalse(file.exists())
        recovery = gavel.call("POST", "/api/me/recovery_link", {}, first.headers).json["link"]
        self.assertEqual(setup_session(gavel).number, first.number)
        self.assertEqual(sign_in(gavel, recovery).number, first.number)

    def test_plain_http_from_another_machine_is_refused(self):
        def patch_from(gavel: Platform, owner: Person, source: str, headers: dict):
            with Client(gavel.ports["frontend"], source=source) as client:
                return client.request("PATCH", "/api/setup", {}, {**owner.headers, **headers})

        forwarded = {"X-Forwarded-For": "192.168.77.9"}
        for url, through_proxy in ((WIFI_URL, 403), ("https://auctions.example.org", 200)):
            gavel = self.platform(environment={**ACCOUNTS, "PUBLIC_URL": url,
                                               "TRUSTED_PROXIES": "127.0.0.3"})
            owner = setup_session(gavel)
            self.assert_answer(patch_from(gavel, owner, HOST, {}), 200)
            for headers in ({}, {"Gavel-Proxied": "1"}):
                answer = patch_from(gavel, owner, "127.0.0.2", headers)
                self.assert_refused(answer, 403, "plain_http")
            self.assert_answer(patch_from(gavel, owner, "127.0.0.3", forwarded), through_proxy)
            self.assert_refused(
                patch_from(gavel, owner, "127.0.0.3", {**forwarded, "X-Forwarded-Proto": "http"}),
                403, "plain_http")

    def test_a_start_in_a_terminal_ends_with_a_setup_link_at_localhost(self):
        gavel = self.platform(environment={"PUBLIC_URL": WIFI_URL})
        [operator] = people(gavel, 1, "operator")
        gavel.stop()
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        self.addCleanup(os.close, terminal)
        server = self.enterContext(subprocess.Popen(
            [gavel.one.executable], env=gavel.one.environment, stdout=terminal,
            preexec_fn=die_with_the_test))
        self.addCleanup(server.terminate)
        shown = bytearray()

        def has_ended() -> bool:
            while select.select([screen], [], [], 0)[0]:
                shown.extend(os.read(screen, 4096))
            return b"Ctrl-C stops Gavel." in shown

        wait_for(has_ended, 20, "the last lines")
        block = shown.decode().partition("Gavel is running.")[2]
        self.assertIn(f"Guests open {WIFI_URL}/", block)
        [link] = re.findall(rf"http://localhost:{gavel.ports['frontend']}/#/in/\S+", block)
        again = sign_in(gavel, link)
        self.assertEqual(again.number, operator.number)
        self.assertIsNone(read_setup(gavel, again)["refusal"])


class Changes(SetupTest):
    def test_the_environment_and_the_file_take_precedence_and_are_locked(self):
        file = self.folder / "gavel.conf"
        file.write_text("STRIPE_WEBHOOK_SECRET=whsec_1\n")
        gavel = self.platform(environment={"SETTINGS_FILE": str(file), "ACCESS": "accounts",
                                           "PUBLIC_URL": ""})
        owner = setup_session(gavel)
        settings = change_settings(gavel, owner, PUBLIC_URL=WIFI_URL)["settings"]
        self.assertEqual(
            [settings[name]
                for name in ("ACCESS", "STRIPE_WEBHOOK_SECRET", "PUBLIC_URL", "MAIL_URL")],
            [{"source": "environment", "is_set": True, "value": "accounts"},
             {"source": "file", "is_set": True},
             {"source": "page", "is_set": True, "value": WIFI_URL},
             {"source": "default", "is_set": False}])
        for change in ({"ACCESS": "accounts"}, {"STRIPE_WEBHOOK_SECRET": None}):
            self.assert_refused(gavel.call("PATCH", "/api/setup", change, owner.headers), 409,
                                "setting_locked")
        file.write_text("PUBLIC_URL=http://auction.lan\n")
        gavel.restart()
        self.assertEqual(read_setup(gavel, owner)["address"]["url"], "http://auction.lan")

    def test_a_wrong_value_is_refused_before_anything_is_saved(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        before = read_setup(gavel, owner)
        (self.folder / "file").touch()
        for change in ({"STRIPE_URL": "http://127.0.0.1"}, {"DATA_DIR": "/"}, {"ACCESS": None},
                       {"PUBLIC_URL": WIFI_URL, "MAIL_URL": "smtp://house:hush@host"},
                       {"STRIPE_SECRET_KEY": "pk_test_hush"}, {"PUBLIC_URL": "http://a:hush@b"},
                       {"BACKUP_DIR": str(self.folder / "file/saved")}):
            with self.subTest(change):
                answer = gavel.call("PATCH", "/api/setup", change, owner.headers)
                self.assert_answer(answer, 400)
                self.assertNotIn("hush", answer.text)
        self.assertEqual(read_setup(gavel, owner), before)

    def test_a_change_loses_no_bid_and_reaches_the_audit_log(self):
        gavel = self.platform()
        owner, lot = setup_session(gavel), gavel.create(starting_bid=1)["id"]
        accepted, is_over = [], threading.Event()

        def bid() -> None:
            for amount in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count(2)):
                try:
                    if gavel.bid(lot, "ann", amount, {"Prefer": "return=minimal"}).status == 200:
                        accepted.append(amount)
                except (OSError, http.client.HTTPException):
                    is_over.wait(0.01)

        bidder = threading.Thread(target=bid)
        bidder.start()
        try:
            for number in range(3):
                count = len(accepted)
                wait_for(lambda: len(accepted) > count + 5, 20, "bids are accepted")
                change_settings(gavel, owner, STRIPE_WEBHOOK_SECRET=f"whsec_{number}",
                                PUBLIC_URL=f"http://192.168.77.{number + 1}:8080")
        finally:
            is_over.set()
            bidder.join()
        stored = gavel.call("GET", f"/api/auctions/{lot}").json["auction"]["bids"]
        self.assertEqual(set(accepted) - {one["amount"] for one in stored}, set())
        rows = [row for row in gavel.call("GET", "/api/audit", None, owner.headers).json["rows"]
                if row["action"] == "PATCH"]
        self.assertEqual(sum(row["count"] for row in rows), 3)
        self.assertEqual(rows[0]["change"], {"STRIPE_WEBHOOK_SECRET": "set", "PUBLIC_URL": "set"})
        self.assertEqual(Path(f"/proc/{gavel.one.pid}/comm").read_text().strip(),
                         os.path.basename(gavel.one.executable)[:15])

    def test_settings_that_do_not_start_are_taken_back(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        with socket.create_server(("127.0.0.2", gavel.ports["frontend"])):
            setup = change_settings(gavel, owner, FRONTEND_BIND_ADDRESS="0.0.0.0",
                                    ACCESS="accounts")
        self.assertIn(str(gavel.ports["frontend"]), setup["failure"])
        self.assertEqual({setting["source"] for setting in setup["settings"].values()}, {"default"})
        self.assertIsNone(change_settings(gavel, owner, ACCESS="accounts")["failure"])

    @extended
    def test_a_kill_during_a_change_leaves_a_server_that_starts(self):
        gavel, rng = self.platform(), self.seeded()
        owner, url = setup_session(gavel), None
        for number in range(1, 13):
            wanted, is_saved = f"http://192.168.77.{number}:8080", False
            killer = threading.Timer(rng.uniform(0, 0.4) ** 2, gavel.one.kill)
            killer.start()
            try:
                is_saved = gavel.call("PATCH", "/api/setup", {"PUBLIC_URL": wanted},
                                      owner.headers).status == 200
            except (OSError, http.client.HTTPException):
                pass
            killer.join()
            gavel.start()
            found = read_setup(gavel, owner)["settings"]["PUBLIC_URL"].get("value")
            self.assertIn(found, [wanted] if is_saved else [wanted, url])
            url = found

    @extended
    def test_settings_with_which_the_server_keeps_dying_are_given_up(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        gavel.stop()
        (gavel.data_dir / "setup.json").write_text(
            json.dumps({"settings": {}, "trial": {"PUBLIC_URL": WIFI_URL}, "trial_starts": 3}))
        setup = read_setup(gavel.start(), owner)
        self.assertEqual(setup["address"]["kind"], "computer")
        self.assertIn("has died", setup["failure"])

    def test_a_damaged_file_does_not_open_the_house(self):
        gavel = self.platform()
        change_settings(gavel, setup_session(gavel), ACCESS="accounts")
        gavel.stop()
        file = gavel.data_dir / "setup.json"
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        file.write_text(file.read_text()[:-20])
        ended = run_gavel(environment=gavel.environment)
        self.assertEqual(ended.status, 1)
        self.assertIn("setup.json is damaged", ended.stderr)

    def test_no_address_locks_the_operator_out_or_turns_accounts_off(self):
        gavel = self.platform()
        owner = setup_session(gavel)
        first = change_settings(gavel, owner, PUBLIC_URL="http://auction.lan")
        self.assertIsNone(first["address"]["former_url"], "nothing can be printed yet")
        people(gavel, 1)
        for url in ("https://auctions.example.org/gala", WIFI_URL, None):
            setup = change_settings(gavel, owner, PUBLIC_URL=url)
            self.assertEqual(setup["address"]["is_lost"], url == WIFI_URL)
            link = setup_link(gavel)
            self.assertTrue(link.startswith(f"http://localhost:{gavel.ports['frontend']}/"), link)
            session = sign_in(gavel, link, service="frontend")
            self.assertIsNone(read_setup(gavel, session)["refusal"])
            self.assertEqual(gavel.call("GET", "/api/me").json["access"], "accounts")
        self.assertEqual(setup["address"]["former_url"], WIFI_URL)

    def test_without_storage_the_page_is_read_only(self):
        for separate in (False, True):
            gavel = self.platform(separate=separate, environment={"AUCTION_LOG": "memory:"})
            owner = setup_session(gavel)
            self.assertEqual(read_setup(gavel, owner)["read_only"], "in_memory")
            self.assert_refused(gavel.call("PATCH", "/api/setup", {"ACCESS": "accounts"},
                                           owner.headers), 409, "setup_read_only")

    def test_a_cluster_names_the_machine_without_the_key(self):
        first = self.platform(environment=self.enterContext(fake_stripe()))
        owner = setup_session(first)
        second = self.platform(environment={"JOIN": first.environment["AUCTION_SERVICE_URL"]})
        wait_for(lambda: first.call("GET", "/api/cluster", None, owner.headers).json.get(
            "without_stripe_key") == [f"{HOST}:{second.ports['auction_service']}"], 20, "its name")
        self.assertNotIn("without_stripe_key", first.call("GET", "/api/cluster").json)
        wait_for(lambda: any(one.startswith("settings_differ: ") for one in problems_of(first)[1]),
                 20, "the verdict has the difference")

    def test_no_secret_is_in_a_response_a_log_or_a_backup(self):
        mails, stripe = self.mail_server(), self.enterContext(fake_stripe())
        gavel = self.platform(
            environment={"STRIPE_URL": stripe["STRIPE_URL"], "LOG_LEVEL": "trace"})
        owner = setup_session(gavel)
        secrets = {"MAIL_URL": with_login(mails, PASSWORD),
                   **{name: stripe[name]
                      for name in ("STRIPE_SECRET_KEY", "STRIPE_WEBHOOK_SECRET")}}
        seen, before = [], read_setup(gavel, owner)
        seen.append(gavel.call("PATCH", "/api/setup", {**secrets, "BACKUP_DIR": str(self.folder)},
                               owner.headers).body)
        wait_for_restart(gavel, owner, before)
        for part in ("mail", "cards"):
            tested = gavel.call("POST", "/api/setup/test", {"part": part, "email": "a@example.org"},
                                owner.headers)
            self.assert_answer(tested, 200, {"cause": None, "detail": ""})
        wait_for(lambda: read_setup(gavel, owner)["backup"]["last_good_at"], 30, "a backup")
        for path in ("/api/setup", "/api/audit", "/api/setup/backup", "/metrics", "/api/cards"):
            answer = gavel.call("GET", path, None, owner.headers)
            self.assert_answer(answer, 200)
            seen.append(answer.body)
        gavel.stop()
        seen += [file.read_bytes() for folder in (self.folder, gavel.folder)
                 for file in folder.rglob("*") if file.is_file()]
        for secret in (PASSWORD, quote(PASSWORD, safe=""), *secrets.values()):
            self.assertNotIn(secret.encode(), b"".join(seen))


@extended
class Tests(SetupTest):
    def cause_of(self, gavel: Platform, owner: Person, part: str, email: str = "desk@example.org",
                 **settings: str) -> str | None:
        answer = gavel.call("POST", "/api/setup/test",
                            {"part": part, "settings": settings, "email": email}, owner.headers)
        Description(gavel).check("POST", "/api/setup/test", answer)
        self.assert_answer(answer, 200)
        self.assertNotIn("hush", answer.text)
        return answer.json["cause"]

    def test_a_test_of_mail_names_the_cause_and_saves_nothing(self):
        plain, signed = self.mail_server(), self.mail_server(tls="offered")
        plain.set_rules(password=PASSWORD, unknown=["nobody@example.org"])
        gavel = self.platform()
        owner = setup_session(gavel)
        remote = "relay.localhost"  # is not exempt from TLS as 127.0.0.1 is
        for cause, url in (
                (None, with_login(plain, PASSWORD)), ("login_refused", with_login(plain, "hush")),
                ("no_connection", f"smtp://{HOST}:{free_port()}?from=a@example.org"),
                ("no_encryption", with_login(plain, PASSWORD, remote)),
                ("no_encryption", plain.url.replace("smtp:", "smtps:")),
                ("untrusted_certificate", with_login(signed, PASSWORD, remote)),
                (None, with_login(signed, PASSWORD, remote) + "&certificate=any")):
            with self.subTest(url):
                self.assertEqual(self.cause_of(gavel, owner, "mail", MAIL_URL=url), cause)
        self.assertEqual(self.cause_of(gavel, owner, "mail", "nobody@example.org",
                                       MAIL_URL=plain.url),
                         "recipient_refused")
        self.assertEqual(len(plain.mails_to("desk@example.org")), 1)
        self.assertIsNone(read_setup(gavel, owner)["mail"])

    def test_a_port_that_never_answers_ends_the_test_in_time(self):
        gavel = self.platform()
        with socket.create_server((HOST, 0)) as silent:
            url = f"smtp://{HOST}:{silent.getsockname()[1]}?from=a@example.org"
            self.assertEqual(self.cause_of(gavel, setup_session(gavel), "mail", MAIL_URL=url),
                             "no_connection")

    def test_a_test_of_cards_tries_the_permissions_for_saved_cards(self) -> None:
        for lacking in ("payment_intent_write", "customer_write", "setup_intent_read",
                        "payment_method_read"):
            with self.subTest(lacking), fake_stripe(lacks=[lacking]) as stripe:
                gavel = self.platform(environment=stripe)
                self.assertEqual(self.cause_of(gavel, setup_session(gavel), "cards"),
                                 "permission_missing")

    def test_a_test_of_cards_names_the_cause(self):
        with fake_stripe() as stripe:
            gavel = self.platform(environment={"STRIPE_URL": stripe["STRIPE_URL"]})
            owner, key = setup_session(gavel), stripe["STRIPE_SECRET_KEY"]
            self.assertIsNone(self.cause_of(gavel, owner, "cards", STRIPE_SECRET_KEY=key))
            self.assertEqual(self.cause_of(gavel, owner, "cards", STRIPE_SECRET_KEY="sk_test_hush"),
                             "key_refused")
        self.assertEqual(self.cause_of(gavel, owner, "cards", STRIPE_SECRET_KEY=key),
                         "no_connection")


@extended
class Consequences(SetupTest):
    def test_in_a_wifi_a_winners_mail_has_the_instructions_instead_of_a_link(self):
        mails = self.mail_server()
        gavel = self.platform()
        owner = setup_session(gavel)
        change_settings(gavel, owner, PUBLIC_URL=WIFI_URL, ACCESS="accounts", MAIL_URL=mails.url)
        [ann] = people(gavel, 1)
        for method, path, body in (
                ("PUT", "/api/house", {"name": "Hill School", "payment": "Pay at the office."}),
                ("PUT", f"/api/accounts/{ann.number}/email", {"email": "ann@example.org"})):
            self.assertLess(gavel.call(method, path, body, owner.headers).status, 300)
        lot = gavel.create(headers=owner.headers)["id"]
        self.assert_answer(gavel.bid(lot, ann.name, 60, ann.headers), 200)
        gavel.call("POST", f"/api/auctions/{lot}/close", {}, owner.headers)
        text = text_of(mails.mail_to("ann@example.org"))
        self.assertIn("Pay at the office.", text)
        self.assertNotIn("/#/in/", text)


if __name__ == "__main__":
    main()
