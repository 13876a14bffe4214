#!/usr/bin/env python3
"""Gavel keeps its guarantees with a pooler, a lost standby, and the settings of other people."""

from __future__ import annotations

import concurrent.futures
import os
import socket
import subprocess
import unittest

from harness.command import run_gavel
from harness.gavel_process import OPERATOR, free_port
from harness.http_client import HOST, call
from harness.postgres import PROGRAMS, PgBouncer
from harness.program import extended, main
from harness.system_test import SystemTest
from harness.waiting import limit_s, wait_for
from test_postgres import PostgresTest


def database_of(url: str) -> str:
    return url.rpartition("/")[2]


class SettingsTest(PostgresTest):
    def pooled(self, url: str) -> str:
        if not PgBouncer.is_installed():
            raise unittest.SkipTest("it needs the package pgbouncer")
        pooler = PgBouncer(url)
        self.addCleanup(pooler.remove)
        return pooler.start().url

    def database_with(self, *settings: str) -> str:
        url = self.postgres.new_database()
        for setting in settings:
            self.postgres.query(f"ALTER DATABASE {database_of(url)} SET {setting}")
        return url

    def platform_on(self, url: str):
        return self.platform(environment={"AUCTION_LOG": url})


class Pooler(SettingsTest):
    def test_bids_work_while_another_client_uses_the_pool(self):
        url = self.pooled(self.database_with("synchronous_commit = off"))
        gavel = self.platform_on(url)
        lot = gavel.create()["id"]
        other = subprocess.Popen([PROGRAMS / "psql", url, "--no-psqlrc", "-qAt"], text=True,
                                 stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        with other:
            for amount in range(60, 80):  # it holds a session during every other bid
                print("COMMIT;" if amount % 2 else "BEGIN;", "SHOW synchronous_commit;",
                      file=other.stdin, flush=True)
                self.assertEqual(other.stdout.readline(), "off\n", "its settings stay")
                self.assert_answer(gavel.bid(lot, "ann", amount), 200)
        wait_for(lambda: self.postgres.query("SELECT count(*) FROM gavel.bids", url) == [["20"]],
                 10, "the views have all bids")
        self.assertNotIn("the log's database", gavel.one.log())


@extended
class InheritedSettings(SettingsTest):
    RECORDER = """
        CREATE TABLE public.seen (value text);
        CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO public.seen VALUES (current_setting('synchronous_commit')); RETURN NULL;
        END $$;
        CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON gavel.entries INITIALLY DEFERRED
        FOR EACH ROW EXECUTE FUNCTION record()"""

    def test_a_commit_waits_at_least_for_the_disk_of_the_standby(self):
        for inherited, used in (("off", "on"), ("local", "on"), ("remote_write", "on"),
                                ("remote_apply", "remote_apply")):
            with self.subTest(inherited):
                url = self.database_with(f"synchronous_commit = {inherited}")
                gavel = self.platform_on(url)
                self.postgres.query(self.RECORDER, url)
                gavel.create()
                gavel.stop()
                seen = self.postgres.query("SELECT DISTINCT value FROM public.seen", url)
                self.assertEqual(seen, [[used]])


@extended
class LostStandby(SettingsTest):
    def set_standby(self, name: str) -> None:
        self.postgres.query(f"ALTER SYSTEM SET synchronous_standby_names = '{name}'")
        self.postgres.query("SELECT pg_reload_conf()")

    def lose_standby(self) -> None:
        self.addCleanup(self.set_standby, "")
        self.set_standby("absent")

    def sessions(self, condition: str) -> list[str]:
        rows = self.postgres.query("SELECT pid FROM pg_stat_activity "
                                   f"WHERE application_name = 'gavel' AND {condition}")
        return [row[0] for row in rows]

    def cancel_commits(self) -> int:
        return len(self.postgres.query("SELECT pg_cancel_backend(pid) FROM pg_stat_activity "
                                       "WHERE wait_event = 'SyncRep'"))

    def test_a_cancelled_commit_is_no_accepted_bid_also_behind_a_pooler(self):
        url = self.database_with("client_min_messages = error", "synchronous_commit = local")
        gavel = self.platform_on(self.pooled(url))
        lot = gavel.create()["id"]
        self.lose_standby()
        wait_for(self.cancel_commits, 20, "commits wait for the standby")
        with concurrent.futures.ThreadPoolExecutor() as threads:
            bid = threads.submit(gavel.bid, lot, "ann", 60)
            wait_for(lambda: self.cancel_commits() >= 0 and bid.done(), 40, "the bid is answered")
        self.assertGreaterEqual(bid.result().status, 500)
        self.assertIn("the database has only warned", gavel.one.log())

    def test_a_cancelled_import_fails(self):
        gavel = self.platform()
        gavel.stop()
        exported = str(self.folder / "log.jsonl")
        self.assertEqual(run_gavel("export", gavel.log_url, exported).status, 0)
        url = self.database_with("client_min_messages = error")
        self.lose_standby()
        self.wait_until_commits_wait()
        with concurrent.futures.ThreadPoolExecutor() as threads:
            ended = threads.submit(run_gavel, "import", exported, url)
            wait_for(lambda: self.cancel_commits() >= 0 and ended.done(), 20, "the import ends")
        self.assertIn("the database has only warned", ended.result().stderr)

    def commit(self, url: str) -> subprocess.Popen:
        """Another client's commit, which looks like one of Gavel."""
        client = subprocess.Popen(
            [PROGRAMS / "psql", url, "--no-psqlrc", "-qc", "SELECT lo_create(0)"],
            env={**os.environ, "PGAPPNAME": "gavel"}, stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL)
        self.addCleanup(client.wait)
        self.addCleanup(client.kill)
        return client

    def wait_until_commits_wait(self) -> None:
        def waits() -> bool:
            client = self.commit(self.postgres.url)
            wait_for(lambda: client.poll() is not None or self.sessions("wait_event = 'SyncRep'"),
                     20, "the commit ends or waits")
            return self.cancel_commits() > 0

        wait_for(waits, 20, "the server has read its settings")

    def test_a_session_that_waits_behind_an_abandoned_commit_ends(self):
        gavel = self.platform()
        self.lose_standby()
        [session, *_] = wait_for(lambda: self.sessions("wait_event_type = 'Lock'"), 30,
                                 "the next attempt waits for the first one")
        wait_for(lambda: not self.sessions(f"pid = {session}"), 15, "its session ends")
        self.set_standby("")
        wait_for(lambda: gavel.call("POST", "/api/auctions", {"name": "Lamp", "starting_bid": 1})
                 .status == 201, 30, "writes work again")

    def test_no_commit_is_added_to_four_abandoned_ones(self):
        gavel = self.platform()
        gavel.stop()
        self.lose_standby()
        self.wait_until_commits_wait()
        for _ in range(4):
            self.commit(gavel.log_url)
        old = "wait_event = 'SyncRep' AND query_start < now() - interval '9 s'"
        wait_for(lambda: len(self.sessions(old)) == 4, 30, "the commits are old")
        gavel.one.start()
        wait_for(lambda: "still wait for the synchronous standby" in gavel.one.log(), 20,
                 "the server names the reason")
        self.assertEqual(len(self.sessions("wait_event = 'SyncRep'")), 4)
        self.assertEqual(run_gavel("replay", gavel.log_url).status, 0, "reads work")
        self.set_standby("")
        gavel.wait_ready()
        gavel.create()


class Encodings(SettingsTest):
    def latin1(self, name: str) -> str:
        self.postgres.query(f"CREATE DATABASE {name} ENCODING 'LATIN1' TEMPLATE template0")
        return f"{self.postgres.url.rpartition('/')[0]}/{name}"

    def test_a_new_log_is_refused(self):
        self.allow_fault("the database has the encoding", "the start is refused")
        url = self.latin1("new_log")
        gavel = self.unstarted_platform(environment={"AUCTION_LOG": url})
        gavel.one.start()
        self.assertEqual(gavel.one.wait(20), 1)
        self.assertRegex(gavel.one.log(), "encoding LATIN1.*ENCODING 'UTF8'")
        self.assertEqual(self.postgres.query("SELECT to_regnamespace('gavel') IS NULL", url),
                         [["t"]])

    def test_the_views_of_an_existing_log_continue(self):
        first = self.platform()
        first.stop()
        url = self.latin1("old_log")
        dump = subprocess.run([PROGRAMS / "pg_dump", first.log_url], check=True,
                              capture_output=True).stdout
        subprocess.run([PROGRAMS / "psql", url, "--no-psqlrc", "--set=ON_ERROR_STOP=1"],
                       input=dump, check=True, capture_output=True)
        gavel = self.platform_on(url)
        self.assert_answer(gavel.call("POST", "/api/restore/confirm", {}, OPERATOR), 200)
        name = "Café 5 € \U0001f528 \u0000"
        gavel.bid(gavel.create(name)["id"], "ann", 60)
        sql = "SELECT encode(convert_to(name, 'UTF8'), 'hex'), current_bid::int FROM gavel.auctions"
        wait_for(lambda: self.postgres.query(sql, url) == [["Café 5 ? ? ?".encode().hex(), "60"]],
                 10, "the view has the lot")
        self.assertEqual(gavel.auctions()[0]["name"], name)


class Systemd(SettingsTest):
    def test_ready_is_reported_when_the_log_is_open(self):
        manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(manager.close)
        manager.bind(str(self.folder / "notify"))
        gavel = self.unstarted_platform(environment={"NOTIFY_SOCKET": str(self.folder / "notify")})
        self.postgres.kill()
        gavel.one.start()
        wait_for(lambda: "trying again" in gavel.one.log(), 20, "it waits for the database")
        self.assert_answer(call(gavel.ports["auction_service"], "GET", "/readyz"), 503)
        self.assertRaises(BlockingIOError, manager.recv, 100, socket.MSG_DONTWAIT)
        self.postgres.start()
        manager.settimeout(limit_s(20))
        self.assertEqual(manager.recv(100), b"READY=1")


class Passwords(SystemTest):
    def setUp(self) -> None:
        self.address = f"{HOST}:{free_port()}"  # nothing listens there
        self.refused = [f"postgresql://gavel:Secret%zz@{self.address}/gavel",
                        f"postgresql://{self.address}/gavel?password=a&Secret",
                        f"host={HOST} password = Secret",
                        f"postgersql://gavel:Secret@{self.address}/gavel",
                        f"postgresql:/gavel:Secret@{self.address}/gavel"]

    def test_the_server_refuses_a_mistyped_setting_without_its_password(self):
        for log in self.refused:
            with self.subTest(log):
                ended = run_gavel(environment={"AUCTION_LOG": log, "DATA_DIR": str(self.folder)})
                self.assertEqual(ended.status, 1)
                self.assertIn("AUCTION_LOG", ended.stderr)
                self.assertNotIn("Secret", ended.stdout + ended.stderr)

    def test_no_command_prints_a_password_or_makes_a_file_of_it(self):
        empty = '{"gavel":"export","version":2,"log_id":"00","entries":0}\n'
        misplaced = [f"postgresql://{HOST}:Secret/x@y/gavel", f"postgresql://{HOST}:Secret/gavel"]
        for log in self.refused + misplaced:
            for command in (("export", log, "-"), ("import", "-", log), ("import", log, "file"),
                            ("replay", log), ("replay", "file", log)):
                with self.subTest(command):
                    ended = run_gavel(*command, stdin=empty, cwd=self.folder)
                    self.assertIn(ended.status, (1, 2))
                    self.assertNotIn("Secret", ended.stdout + ended.stderr)
                    self.assertEqual(list(self.folder.iterdir()), [])

    def test_the_reason_of_a_failed_connection_is_shown(self):
        ended = run_gavel("replay", f"postgresql://gavel:Secret%40@{self.address}/gavel")
        self.assertIn("Connection refused", ended.stderr)
        self.assertNotIn("Secret", ended.stderr)


if __name__ == "__main__":
    main()
