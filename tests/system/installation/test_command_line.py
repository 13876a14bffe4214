#!/usr/bin/env python3
"""Commands, settings and signals of the executable. A mistake causes one line of text."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import sqlite3
import subprocess
import time
import unittest
from pathlib import Path

from harness.command import Ended, replayed, run_gavel
from harness.gavel_process import (CLUSTER, EXECUTABLE, PORT_VARIABLES, ROOT, SERVICES,
                                   STOP_WITHIN_S, GavelProcess, free_port)
from harness.http_client import HOST, open_socket, read_answer
from harness.inspect_process import listening_addresses
from harness.sse import StreamReader
from harness.system_test import SystemTest
from harness.waiting import limit_s, wait_for

CRASH_MARKS = re.compile(r"terminate called|Assertion|Sanitizer|Segmentation|core dumped|#0 ")


class CommandLineTest(SystemTest):
    def settings(self, **more: str) -> dict[str, str]:
        """A valid configuration with free ports."""
        return {**{variable: str(free_port()) for name, variable in PORT_VARIABLES.items()
                   if name != "go_gateway"},
                "DATA_DIR": str(self.folder / "data"), **more}

    def assert_refused(self, ended: Ended, *named: str, status: int = 1) -> None:
        """Checks the status, and that stderr has one line with all of these texts."""
        self.assertEqual(ended.status, status, ended)
        self.assertNotRegex(ended.stderr, CRASH_MARKS)
        self.assertNotRegex(ended.stdout, CRASH_MARKS)
        self.assertEqual(len(ended.stderr.splitlines()), 1, ended.stderr)
        self.assertTrue(ended.stderr.startswith("gavel: "), ended.stderr)
        for text in named:
            self.assertIn(text, ended.stderr)


class Options(CommandLineTest):
    def test_help_works_alone_and_after_each_command(self):
        whole = run_gavel("--help")
        self.assertEqual((whole.status, whole.stderr), (0, ""))
        for command in ("probe", "replay", "backup", "restore", "export", "import", "link", "extend",
                        "verify", "demo", "token", "status", "restore-volumes", "rejoin",
                        "confirm-restore"):
            self.assertRegex(whole.stdout, rf"(?m)^ +{command}\b")
            for option in ("--help", "-h"):
                ended = run_gavel(command, option)
                self.assertEqual((ended.status, ended.stderr), (0, ""))
                self.assertIn(f"gavel {command} [OPTIONS]", ended.stdout)
                self.assertNotIn("LOG_LEVEL", ended.stdout, "only gavel --help lists the settings")

    def test_help_and_version_are_commands_too(self):
        for command, option in ((("help",), ("--help",)), (("version",), ("--version",)),
                                (("help", "backup"), ("backup", "--help"))):
            ended = run_gavel(*command)
            self.assertEqual((ended.status, ended.stdout), (0, run_gavel(*option).stdout))

    def test_a_misspelt_command_gets_a_hint(self):
        for arguments in (("stauts",), ("help", "stauts"), ("stauts", "--quiet")):
            self.assert_refused(run_gavel(*arguments), "did you mean gavel status?", status=2)
        self.assertEqual(run_gavel("frobnicate").stderr,
                         'gavel: there is no command "frobnicate"; see gavel --help. Without '
                         "arguments, gavel runs the server, whose settings are environment "
                         "variables such as GATEWAY_PORT\n")

    def test_the_help_begins_with_examples_and_is_grouped_by_task(self):
        sections = dict(re.findall(r"(?m)^(\S.*):\n((?:  .*\n)+)", run_gavel("--help").stdout))
        self.assertEqual(next(iter(sections)), "Examples")
        self.assertIn("  restore ", sections["Commands for backups"])
        self.assertIn("  BACKUP_DIR ", sections["Backups"])

    def test_the_version_names_the_release_and_the_format(self):
        format_version = self.platform().call("POST", "/clock", {}, CLUSTER, "auction_service")
        self.assertEqual(run_gavel("--version").stdout,
                         f"gavel 0.8.0 (format {format_version.json['rules_version']})\n")

    def test_wrong_usage_ends_with_status_2_and_names_the_help(self):
        for arguments, help_command in (
                (("--nope",), "gavel --help"), (("serve",), "gavel --help"), (("",), "gavel --help"),
                (("probe",), "gavel probe --help"), (("replay", "a", "b"), "gavel replay --help"),
                (("export", "a", "b", "--nope"), "gavel export --help"),
                (("verify", "a", "--head"), "gavel verify --help"),
                (("link", "0"), "gavel link --help"), (("link", "ann"), "gavel link --help")):
            with self.subTest(arguments):
                self.assert_refused(run_gavel(*arguments), help_command, status=2)

    def test_a_removed_setting_stops_the_start_and_names_its_successor(self):
        self.assert_refused(run_gavel(environment={"RAFT_JOIN": "1"}, cwd=self.folder),
                            "RAFT_JOIN is no longer accepted: remove it, and start a node")
        file = self.folder / "gavel.conf"
        for name, successor in (("TLS", "CLUSTER_TLS"), ("URL", "PUBLIC_URL")):
            file.write_text(f"{name}=x\n")
            self.assert_refused(
                run_gavel(environment={"SETTINGS_FILE": str(file)}, cwd=self.folder),
                f"line 1: {name} is no longer accepted: remove it, or use {successor}")

    def test_a_dash_is_standard_input_or_output(self):
        gavel = self.platform()
        auction = gavel.create()["id"]
        self.assert_answer(gavel.bid(auction, "ann", 60), 200)
        proof = gavel.call("GET", f"/api/auctions/{auction}/proof").text
        gavel.stop()
        log, copy = gavel.log_url, self.folder / "copy.db"
        exported = run_gavel("export", log, "-")
        self.assertRegex(exported.stderr, r"^\d+ entries\n$")
        imported = run_gavel("import", "--no-wait", "-", str(copy), stdin=exported.stdout)
        self.assertEqual(imported.stdout, exported.stderr)
        self.assertEqual(replayed(copy), replayed(log))
        self.assertIn("OK auction", run_gavel("verify", "-", stdin=proof).stdout)

    def test_output_that_cannot_be_written_is_an_error(self):
        log = self.folder / "log.db"
        gavel = self.platform(environment={"AUCTION_LOG": f"sqlite:{log}"})
        gavel.create()
        gavel.stop()
        for command in (("--help",), ("replay", str(log)), ("export", str(log), "-")):
            with self.subTest(command), open("/dev/full", "w") as full:
                done = subprocess.run([EXECUTABLE, *command], stdout=full, stderr=subprocess.PIPE,
                                      check=False)
                self.assertEqual(done.returncode, 1)
                self.assertIn(b"cannot write", done.stderr)

    def test_a_probe_succeeds_if_the_url_answers_2xx(self):
        gavel = self.platform()
        port = gavel.ports["gateway"]
        for path, status in (("/livez", 0), ("/readyz", 0), ("/api/auctions", 0), ("/nope", 1)):
            ended = run_gavel("probe", f"http://{HOST}:{port}{path}")
            self.assertEqual(ended.status, status, path)
        began_s = time.monotonic()
        self.assertEqual(run_gavel("probe", f"http://{HOST}:{free_port()}/livez").status, 1)
        silent = socket.create_server((HOST, 0))
        self.addCleanup(silent.close)
        ended = run_gavel("probe", f"http://{HOST}:{silent.getsockname()[1]}/livez")
        self.assertEqual(ended.status, 1)
        self.assertLess(time.monotonic() - began_s, limit_s(4))
        for url in ("nonsense", "http://", "ftp://x/", f"http://{HOST}:99999/", ""):
            with self.subTest(url):
                self.assert_refused(run_gavel("probe", url), f'"{url}" cannot be called: ')

    def test_a_replay_refuses_files_that_are_not_a_log(self):
        garbage = self.folder / "garbage.db"
        garbage.write_bytes(os.urandom(20_000))
        other = self.folder / "other.db"
        with sqlite3.connect(other) as database:
            database.execute("CREATE TABLE t(x)")
        database.close()
        empty = self.folder / "empty.db"
        empty.touch()
        for path in (garbage, other, empty, self.folder / "absent.db", self.folder):
            with self.subTest(path.name):
                self.assert_refused(run_gavel("replay", str(path)), path.name)
        self.assertFalse((self.folder / "absent.db").exists(), "a replay creates no file")


class Settings(CommandLineTest):
    needs_log_file = True

    def test_settings_that_are_not_in_the_environment_come_from_a_file(self):
        file = self.folder / "gavel.conf"
        environment = self.settings(SETTINGS_FILE=str(file))
        file.write_text("# LOG_LEVEL=none\n\n  ACCESS = 'nobody'\nLOG_FORMAT=\"yaml\"\n")
        self.assert_refused(run_gavel(environment=environment), "LOG_FORMAT", "yaml")
        self.assert_refused(run_gavel(environment={**environment, "LOG_FORMAT": "text"}),
                            "ACCESS", "nobody")
        for wrong in ("LOG_LEVEL", "set LOG_LEVEL=info", "=info"):
            file.write_text(f"LOG_LEVEL=info\n{wrong}\n")
            self.assert_refused(run_gavel(environment=environment), f"{file} line 2")
        file.write_bytes(b"LOG_LEVEL=info\r\nACCESS=nobody\r\n")
        self.assert_refused(run_gavel(environment=environment), 'not "nobody"')
        file.unlink()
        self.assert_refused(run_gavel(environment=environment), str(file), "No such file")
        self.assert_refused(run_gavel(environment={**environment, "SETTINGS_FILE": "/tmp"}),
                            "/tmp", "not a readable file")

    def test_an_empty_variable_does_not_undo_the_accounts_of_the_file(self):
        file = self.folder / "gavel.conf"
        for line, access in (("ACCESS=accounts", "accounts"), ("ACCESS=open", "open"),
                             ("PUBLIC_URL=https://auctions.example.org", "accounts")):
            with self.subTest(line):
                file.write_text(line)
                gavel = self.platform(
                    environment={"SETTINGS_FILE": str(file), "ACCESS": "", "PUBLIC_URL": ""})
                self.assertEqual(gavel.call("GET", "/api/me").json["access"], access)
                # Only a house that is open to everybody accepts any name.
                stranger = gavel.call("GET", "/api/me", headers={"Host": "other.example.org"})
                self.assertEqual(stranger.status, 421)

    def test_a_file_of_settings_may_be_saved_by_any_editor(self):
        file = self.folder / "gavel.conf"
        environment = self.settings(SETTINGS_FILE=str(file))
        for text in (b"\xef\xbb\xbf# Spring sale\r\nACCESS=nobody\r\n",
                     b"# Spring sale\rACCESS=nobody\r", b"export ACCESS='nobody'",
                     b"ACCESS=nobody # for now", b'ACCESS="nobody"\t# or "open"'):
            with self.subTest(text):
                file.write_bytes(text)
                self.assert_refused(run_gavel(environment=environment), 'not "nobody"')
        file.write_bytes("ACCESS=accounts".encode("utf-16"))
        self.assert_refused(run_gavel(environment=environment), str(file), "UTF-16")

    def test_a_file_of_settings_has_only_names_that_the_help_lists(self):
        file = self.folder / "gavel.conf"
        environment = self.settings(SETTINGS_FILE=str(file))
        for name in ("ACCES", "PORT", "TOKEN", "GATEWAY", "X"):
            with self.subTest(name):
                file.write_text(f"DATA_DIR=data\n{name}=accounts\n")
                self.assert_refused(run_gavel(environment=environment), f"{file} line 2", name,
                                    "gavel --help")
        names = re.findall(r"^\| (`[A-Z_`, ]+`) \|",
                           (Path(ROOT) / "docs/operators/configuration.md").read_text(),
                           re.MULTILINE)
        documented = [name for row in names for name in re.findall(r"[A-Z_]+", row)]
        self.assertIn("ACCESS", documented)
        file.write_text("".join(f"{name}=\n" for name in documented) + "LOG_FORMAT=yaml\n")
        self.assert_refused(run_gavel(environment=environment), "LOG_FORMAT", "yaml")

    def test_a_command_prints_why_the_server_refuses_it(self):
        gavel = self.platform()
        ended = run_gavel("extend", "31d", environment=gavel.environment)
        self.assert_refused(ended, "status 400: seconds must be")

    def test_a_link_needs_the_secret_of_the_server(self):
        for data in (self.folder, self.folder / "absent"):
            ended = run_gavel("link", environment=self.settings(DATA_DIR=str(data)))
            self.assert_refused(ended, str(data / "cluster.token"), "CLUSTER_TOKEN",
                                "start the server first")
            self.assertFalse((data / "cluster.token").exists())

    def test_a_used_port_is_named(self):
        with socket.create_server((HOST, 0)) as taken:
            port = str(taken.getsockname()[1])
            ended = run_gavel(environment=self.settings(FRONTEND_PORT=port))
            self.assert_refused(ended, f"{HOST}:{port}", "Address already in use", "port")

    def test_an_unusable_data_folder_is_named(self):
        file = self.folder / "file"
        file.touch()
        for path in (file, file / "below", Path("/proc/nothing/here")):
            with self.subTest(str(path)):
                self.assert_refused(run_gavel(environment=self.settings(DATA_DIR=str(path))),
                                    str(path), "DATA_DIR")
        if os.geteuid() != 0:
            locked = self.folder / "locked"
            locked.mkdir(mode=0o500)
            self.assert_refused(run_gavel(environment=self.settings(DATA_DIR=str(locked))),
                                str(locked), "DATA_DIR")

    def test_a_second_process_with_the_same_data_is_refused(self):
        gavel = self.platform()
        auction = gavel.create()["id"]
        ended = run_gavel(environment=self.settings(DATA_DIR=str(gavel.data_dir)))
        self.assert_refused(ended, str(gavel.data_dir), "DATA_DIR")
        for service in ("auction_service", "history_service"):
            ended = run_gavel(environment=self.settings(DATA_DIR=str(gavel.data_dir),
                                                        SERVICE=service))
            self.assert_refused(ended, str(gavel.data_dir), "DATA_DIR")
        self.assert_answer(gavel.bid(auction, "a", 60), 200)

    def test_services_without_data_need_no_data_folder(self):
        process = GavelProcess(self.settings(SERVICE="bidding_service", DATA_DIR="/proc/nothing"),
                               self.folder / "log")
        process.start()
        self.addCleanup(process.kill)
        wait_for(lambda: "listening" in process.log(), 10, "the service listens")
        self.assertEqual(process.stop(), 0)

    def test_with_a_log_in_memory_nothing_is_stored(self):
        gavel = self.platform(environment={"AUCTION_LOG": "memory:"})
        auction = gavel.create()["id"]
        self.assert_answer(gavel.bid(auction, "a", 60), 200)
        self.assertEqual(len(gavel.history()), 2)
        gavel.restart()
        self.assertEqual((gavel.auctions(), gavel.history()), ([], []))
        self.assertEqual(list(gavel.data_dir.glob("*.db*")), [])


class DamagedLogs(CommandLineTest):
    needs_log_file = True

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.gavel = cls.shared_platform()
        auction = cls.gavel.create("NameOfTheAuction", description="d" * 3000)["id"]
        for i in range(60):
            assert cls.gavel.bid(auction, f"BidderNumber{i}", 60 + i).status == 200
        cls.gavel.stop()

    def used_data(self) -> Path:
        """A copy of the data folder of a stopped server."""
        return Path(shutil.copytree(self.gavel.data_dir, self.folder / "data"))

    def start(self, data: Path) -> Ended:
        return run_gavel(environment=self.settings(DATA_DIR=str(data)))

    def test_a_changed_bid_has_a_wrong_checksum(self):
        data = self.used_data()
        log = data / "auction.db"
        content = log.read_bytes()
        self.assertEqual(content.count(b"BidderNumber30"), 1)
        log.write_bytes(content.replace(b"BidderNumber30", b"BidderNumber99"))
        self.assert_refused(run_gavel("replay", str(log)), "auction.db", "checksum")
        self.assert_refused(self.start(data), "auction.db", "checksum", "backup")

    def test_a_truncated_log_is_refused(self):
        data = self.used_data()
        content = (data / "auction.db").read_bytes()
        for size in (0, len(content) // 2, len(content) - 1):
            with self.subTest(size):
                copy = self.folder / f"truncated-{size}"
                shutil.copytree(data, copy)
                (copy / "auction.db").write_bytes(content[:size])
                self.assert_refused(self.start(copy), "auction.db", "backup")


class Logging(CommandLineTest):
    def test_with_log_format_json_each_line_is_json_with_its_service(self):
        gavel = self.platform(environment={"LOG_FORMAT": "json", "LOG_LEVEL": "debug"})
        gavel.create('quotes " and \n control \x01 characters')
        gavel.call("GET", '/api/auctions/%22%0a"?x="\\')
        gavel.stop()
        lines = [json.loads(line) for line in gavel.one.log().splitlines()]
        for line in lines:
            self.assertEqual(list(line)[:4], ["time", "level", "service", "message"])
            self.assertRegex(line["time"], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$")
        self.assertLessEqual({*SERVICES, "gavel"}, {line["service"] for line in lines})

    def test_a_json_line_of_a_request_has_its_fields_but_no_query(self):
        gavel = self.platform(environment={"LOG_FORMAT": "json", "LOG_LEVEL": "debug"})
        gavel.call("GET", "/api/auctions/7?token=secret", headers={"X-Request-Id": "mine"})
        gavel.stop()
        self.assertNotIn("secret", gavel.one.log())
        [line] = [line for line in map(json.loads, gavel.one.log().splitlines())
                  if line.get("request_id") == "mine" and line["service"] == "gateway"]
        self.assertEqual(line["level"], "debug")
        self.assertEqual({name: line[name] for name in ("method", "path", "client", "status")},
                         {"method": "GET", "path": "/api/auctions/7", "client": HOST, "status": 400})
        self.assertGreater(line["duration_ms"], 0)

    def test_failed_requests_are_logged_as_warnings_but_only_some_in_an_outage(self):
        gavel = self.platform(separate=True)
        auction = gavel.create()["id"]
        gavel.processes["auction_service"].kill()
        for _ in range(50):
            self.assertGreaterEqual(gavel.bid(auction, "ann", 60).status, 500)
        lines = re.findall(r"warning \[gateway\] request .* POST /api/auctions/\d+/bid -> 50",
                           gavel.processes["gateway"].log())
        self.assertGreaterEqual(len(lines), 10)
        self.assertLess(len(lines), 50)

    def test_with_log_format_json_the_reason_of_a_failed_start_is_json(self):
        with socket.create_server((HOST, 0)) as taken:
            port = str(taken.getsockname()[1])
            for variable, text in (("FRONTEND_PORT", port), ("SERVICE", "nope"),
                                   ("LOG_LEVEL", "loud")):
                with self.subTest(variable):
                    ended = run_gavel(environment=self.settings(LOG_FORMAT="json",
                                                                **{variable: text}))
                    self.assertEqual((ended.status, ended.stderr), (1, ""))
                    line = json.loads(ended.stdout.splitlines()[-1])
                    self.assertEqual((line["level"], line["service"]), ("critical", "gavel"))
                    self.assertIn(text, line["message"])

    def test_client_data_cannot_add_a_log_line(self):
        gavel = self.platform(environment={"LOG_LEVEL": "debug"})
        gavel.call("GET", "/x%0d%0afake")
        gavel.create("first\nsecond line")
        gavel.stop()
        for line in gavel.one.log().splitlines():
            self.assertRegex(line, r"^\d{4}-\d\d-\d\dT")


class Ending(CommandLineTest):
    def test_a_signal_ends_the_server_with_status_0_despite_open_connections(self):
        for number in (signal.SIGTERM, signal.SIGINT):
            with self.subTest(number.name):
                gavel = self.platform()
                streams = [StreamReader(gavel.ports[name]) for name in ("gateway", "frontend")]
                idle = [open_socket(gavel.ports[name]) for name in gavel.ports]
                half = open_socket(gavel.ports["gateway"])
                half.sendall(b"POST /api/auctions HTTP/1.1\r\nHost: x\r\n"
                             b"Content-Length: 10\r\n\r\n{")
                kept = gavel.client()
                self.assert_answer(kept.get("/api/auctions"), 200)
                waiting = open_socket(gavel.ports["gateway"])
                waiting.sendall(b"GET /api/auctions?min_index=99 HTTP/1.1\r\nHost: x\r\n\r\n")
                for _ in range(3):  # after these answers the server has read it
                    self.assert_answer(gavel.call("GET", "/livez"), 200)
                for stream in streams:
                    stream.snapshot()
                began_s = time.monotonic()
                gavel.one.signal(number)
                self.assertEqual(gavel.one.wait(STOP_WITHIN_S), 0)
                self.assertLess(time.monotonic() - began_s, limit_s(STOP_WITHIN_S))
                self.assertEqual(read_answer(waiting).status, 503,
                                 "a waiting request is answered")
                for stream in streams:
                    stream.wait_ended(2)
                    stream.close()
                for connection in (*idle, half, waiting):
                    connection.close()
                kept.close()

    def test_signals_that_reload_other_servers_are_only_logged(self):
        gavel = self.platform()
        for name in ("SIGHUP", "SIGUSR1", "SIGUSR2"):
            gavel.one.signal(getattr(signal, name))
            wait_for(lambda: f"{name} has no effect" in gavel.one.log(), 5, name)
        self.assert_answer(gavel.call("GET", "/readyz"), 200)

    def test_a_second_signal_ends_the_server_at_once(self):
        gavel = self.platform()
        with open_socket(gavel.ports["gateway"]) as half:
            half.sendall(b"POST /api/auctions HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n\r\n{")
            self.assert_answer(gavel.call("GET", "/livez"), 200)
            gavel.one.signal(signal.SIGINT)
            wait_for(lambda: "stopping" in gavel.one.log(), 5, "it stops")
            gavel.one.signal(signal.SIGINT)
            self.assertEqual(gavel.one.wait(1), 0)

    def test_each_service_stops_while_others_are_gone(self):
        gavel = self.platform(separate=True)
        with StreamReader(gavel.ports["frontend"]) as stream:
            stream.snapshot()
            for name in ("auction_service", "history_service", "bidding_service", "gateway",
                         "frontend"):
                began_s = time.monotonic()
                self.assertEqual(gavel.processes[name].stop(), 0, name)
                self.assertLess(time.monotonic() - began_s, limit_s(STOP_WITHIN_S), name)

    def test_a_signal_during_the_start_ends_the_server(self):
        for delay_s in (0, 0.001, 0.003, 0.01, 0.03):
            process = GavelProcess(self.settings(), self.folder / "log")
            process.start()
            self.addCleanup(process.kill)
            time.sleep(delay_s)  # a moment during the start
            process.signal(signal.SIGTERM)
            self.assertIn(process.wait(STOP_WITHIN_S), (0, -signal.SIGTERM))

    def test_a_shutdown_under_load_keeps_acknowledged_bids(self):
        gavel = self.platform()
        auction = gavel.create()["id"]
        amount = 60
        for _ in range(2):
            with open_socket(gavel.ports["gateway"]) as connection:
                bodies = [json.dumps({"bidder": "a", "amount": amount + i}) for i in range(200)]
                connection.sendall("".join(
                    f"POST /api/auctions/{auction}/bid HTTP/1.1\r\nHost: x\r\n"
                    f"Prefer: return=minimal\r\nContent-Length: {len(body)}\r\n\r\n{body}"
                    for body in bodies).encode())
                received = b""
                while received.count(b"HTTP/1.1 200 ") < 20:
                    piece = connection.recv(65536)
                    self.assertTrue(piece)
                    received += piece
                gavel.one.signal(signal.SIGTERM)
                with contextlib.suppress(OSError):
                    while piece := connection.recv(65536):
                        received += piece
                answered = received.count(b"HTTP/1.1 200 ")
            self.assertEqual(gavel.one.wait(STOP_WITHIN_S), 0)
            gavel.start()
            amounts = {bid["amount"] for bid in gavel.auctions()[0]["bids"]}
            self.assertLessEqual({float(amount + i) for i in range(answered)}, amounts)
            amount += 200


class Listening(CommandLineTest):
    def wait_listening(self, port: int) -> set[str]:
        return wait_for(lambda: listening_addresses(port), 10, f"a server listens on {port}")

    def test_by_default_all_ports_listen_on_loopback(self):
        settings = self.settings()
        process = GavelProcess(settings, self.folder / "log")
        process.start()
        self.addCleanup(process.kill)
        wait_for(lambda: "dashboard" in process.log(), 10, "all services listen")
        for name in SERVICES:
            port = int(settings[PORT_VARIABLES[name]])
            self.assertEqual(self.wait_listening(port), {"127.0.0.1"})
        self.assertEqual(process.stop(), 0)


if __name__ == "__main__":
    unittest.main()
