#!/usr/bin/env python3
"""The cluster of `scripts/run --cluster`, with the executable under test."""

import contextlib
import os
import re
import signal
import socket
import subprocess
import time
from collections import Counter
from pathlib import Path

from harness.command import run_benchmark, run_gavel
from harness.compose_file import containers_of_compose
from harness.gavel_process import (EXECUTABLE, PORT_VARIABLES, ROOT, SERVICES, clean_environment,
                                   free_port)
from harness.http_client import HOST, call, url_of
from harness.participant import FRAUD_CHECK, port_of_fraud_check
from harness.program import extended, main
from harness.raft_cluster import DEFAULTS
from harness.system_test import SystemTest
from harness.waiting import limit_s, wait_for
from test_documents import BLOCK, write_program

# What scripts/run does after it has compiled.
SCRIPT = 'set -euo pipefail; build=$1; . "$2"; run_cluster'
NODE_SCRIPT = """#!/bin/bash
build=build/run; . scripts/cluster.bash; run_node "$2"
"""
# A step of the tour with one of these words changes something, so it is never repeated.
CHANGES = re.compile(r"^(bid|trace|crash|revive|freeze) ", re.MULTILINE)


def tour_steps() -> list[tuple[str, str]]:
    """The commands of each `sh` block, and the output that the page quotes for them."""
    steps: list[tuple[str, str]] = []
    for block in BLOCK.finditer((ROOT / "docs/operators/tour.md").read_text()):
        if block["language"] == "text":
            steps[-1] = (steps[-1][0], block["text"])
        elif not block["reason"]:
            steps.append((block["text"], ""))
    return steps


def forms_of_lines(text: str) -> Counter[str]:
    """Without ids, and without numbers other than statuses. `log_write` is left out, because a
    commit need not wait for the leader's disk."""
    general = re.sub(r"\b[0-9a-f]{15}\b|(?<!-> )(?<!status )(?<!\d)\d+", "N", text)
    return Counter(line for line in general.splitlines() if not line.startswith("log_write;"))


def services_of_compose():
    """How many containers run each SERVICE, without a profile."""
    return Counter(re.search(r"\{SERVICE: (\w+)\}", block)[1]
                   for block in containers_of_compose().values()
                   if "profiles:" not in block and "replicas: 0" not in block)


class ClusterScript(SystemTest):
    def consecutive_ports(self, count):
        for _ in range(100):
            first = free_port()
            with contextlib.suppress(OSError, OverflowError):
                for port in range(first + 1, first + count):
                    held = self.enterContext(socket.socket())
                    held.bind((HOST, port))  # fails if another test holds it
                    held.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                return first
        self.fail(f"no {count} consecutive ports are free")

    def setUp(self):
        self.data, self.output = self.folder / "the data", self.folder / "output"
        ports = {PORT_VARIABLES[name]: free_port() for name in SERVICES}
        ports |= {"BACKUP_SERVICE_PORT": free_port(), "RAFT_NODE_PORT": self.consecutive_ports(5),
                  "COORDINATOR_PORT": self.consecutive_ports(2)}
        self.gateway = ports["GATEWAY_PORT"]
        self.environment = {**clean_environment(), **DEFAULTS, "DATA_DIR": str(self.data),
                            **{name: str(port) for name, port in ports.items()}}
        if "_tour_" in self.id():
            self.environment |= {"FRAUD_CHECK_PORT": str(port_of_fraud_check()),
                                 "FRAUD_CHECK_BIN": FRAUD_CHECK}
        with open(self.output, "wb") as output:
            self.script = subprocess.Popen(
                ["bash", "-c", SCRIPT, "run", Path(EXECUTABLE).parent,
                 ROOT / "scripts/cluster.bash"], stdout=output, stderr=output,
                env=self.environment)
        self.addCleanup(self.script.wait, limit_s(60))
        self.addCleanup(self.script.terminate)
        wait_for(lambda: "Ctrl-C" in self.output.read_text() or self.script.poll() is not None, 60,
                 "the script has started all processes")
        self.assertIsNone(self.script.poll(), self.output.read_text())

    def command(self, *arguments):
        ended = run_gavel(*arguments, cwd=self.folder,
                          environment={"SETTINGS_FILE": str(self.data / "cluster.conf")})
        self.assertEqual(ended.status, 0, ended)
        return ended.stdout

    def running_services(self):
        found = Counter()
        for file in Path("/proc").glob("[0-9]*/environ"):
            with contextlib.suppress(OSError):
                settings = file.read_text(errors="replace").split("\0")
                if f"SECRETS_DIR={self.data}" in settings:
                    found.update(one.removeprefix("SERVICE=") for one in settings
                                 if one.startswith("SERVICE="))
        return found

    def test_the_runner_the_script_compose_and_the_status_page_have_the_same_services(self):
        refusal = run_gavel(environment={"SERVICE": "none"}, cwd=self.folder).stderr
        known = set(re.search("must be (.*), or unset", refusal)[1].split(", "))
        running = self.running_services()
        self.assertEqual(running, services_of_compose())
        self.assertEqual(set(running), known - {"auction_service"})  # the nodes replace it
        # Two services serve the page, and /api/cluster tells it about three more.
        others = {"gateway", "frontend", "raft_node", "two_phase_coordinator", "backup_service"}
        shown = call(self.gateway, "GET", "/api/status").json["services"]
        self.assertEqual({one["name"].replace(" ", "_") for one in shown}, known - others)
        wait_for(lambda: call(self.gateway, "GET", "/api/cluster").json.get("backup_service"), 10,
                 "the backup service answers")
        self.script.terminate()
        self.assertEqual(self.script.wait(limit_s(60)), 0)
        self.assertEqual(self.running_services(), {})

    def test_a_start_has_one_line_about_the_wait_and_prints_addresses_that_answer(self):
        for log in (self.data / "logs").glob("*.log"):
            with self.subTest(log.name):
                wait_for(lambda: "the cluster has a leader" in log.read_text(), 10, "a leader")
                # On a busy machine, the first leader can be late, or be replaced.
                start = re.split("the cluster has a leader|no node with a leader",
                                 log.read_text())[0]
                self.assertEqual(start.count("waiting for a leader"), 1)
                self.assertNotRegex(start, "-> 503|cannot read the feed")
        printed = re.findall(r"(?m)^(?:dashboard|API) +http://[\d.]+:(\d+)(\S+)",
                             self.output.read_text())
        self.assertEqual([call(int(port), "GET", path).status for port, path in printed],
                         [200, 200])

    def test_it_keeps_names_passes_the_benchmark_and_is_backed_up_without_its_first_node(self):
        link = next(word for word in self.command("link").split() if "/#/in/" in word)
        signed_in = call(self.gateway, "POST", "/api/sign_in", {"link": link, "name": "Ann"})
        cookie = {"Cookie": signed_in.headers["set-cookie"].split(";")[0]}
        self.assertEqual(call(self.gateway, "GET", "/api/me", None, cookie).json["account"]["name"],
                         "Ann")
        run_benchmark(environment={"BASE_URL": url_of(self.gateway)})
        os.kill(int(re.search(r"node 1 .* process (\d+)", self.output.read_text())[1]),
                signal.SIGKILL)
        self.command("backup", "saved")
        self.command("backup", "saved", "--verify")

    def run_step(self, commands: str) -> str:
        """Runs them with the variables and functions of earlier steps, and returns their output."""
        commands = commands.replace("localhost:8080", f"{HOST}:{self.environment['FRONTEND_PORT']}")
        output = self.folder / "step"
        with open(output, "wb") as file:
            shell = subprocess.Popen(
                ["bash", "-c", f"set -a; . ./state\n{commands}(export -p; declare -f) >state"],
                cwd=self.folder, env={**self.environment, "TMPDIR": str(self.folder)},
                stdout=file, stderr=file, start_new_session=True)

        def end_background_jobs() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)

        if CHANGES.search(commands):
            self.addCleanup(end_background_jobs)
        shell.wait(limit_s(60))
        return output.read_text()

    @extended
    def test_the_commands_of_the_tour_print_what_it_quotes(self) -> None:
        write_program(self.folder / "scripts/run", NODE_SCRIPT)
        (self.folder / "scripts/cluster.bash").symlink_to(ROOT / "scripts/cluster.bash")
        (self.folder / "build").mkdir()
        (self.folder / "build/run").symlink_to(Path(EXECUTABLE).resolve().parent)
        (self.folder / "data").symlink_to(self.data)
        (self.folder / "state").touch()
        steps = tour_steps()
        self.assertGreater(len(steps), 10)
        for commands, quoted in steps:
            deadline = time.monotonic() + (0 if CHANGES.search(commands) else limit_s(15))
            while missing := (forms_of_lines(quoted) -
                              forms_of_lines(printed := self.run_step(commands))):
                self.assertLess(time.monotonic(), deadline, f"{commands}{printed}lacks {missing}")
                time.sleep(0.2)
            if not quoted:
                self.assertEqual(printed, "", commands)


if __name__ == "__main__":
    main()
