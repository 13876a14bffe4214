#!/usr/bin/env python3
"""The alert rules and the dashboard in services/runner/deploy, with the real Prometheus."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import unittest
from itertools import count
from pathlib import Path
from typing import Iterator
from urllib.parse import urlencode

from harness.accounts import people, with_token
from harness.compose_file import containers_of_compose
from harness.gavel_process import ROOT, free_port
from harness.http_client import HOST, call, host_of
from harness.program import main
from harness.raft_test import RaftTest
from harness.sse import StreamReader
from harness.waiting import limit_s, wait_for

DEPLOY = ROOT / "services/runner/deploy"
RULES_TEST = ROOT / "tests/system/fixtures/alerts_test.yml"
METRIC = re.compile(r"\b(?:gavel|process)_\w+")
DEFAULT_PORTS = {8000: "gateway", 8001: "auction_service", 8002: "bidding_service",
                 8003: "history_service", 8004: "notifier_service", 8005: "accounts_service",
                 8080: "frontend"}
SCRAPE_S = 1


def promtool(*arguments: object) -> subprocess.CompletedProcess:
    return subprocess.run(["promtool", *map(str, arguments)], capture_output=True, text=True,
                          timeout=limit_s(30), check=False)


def dashboard_queries() -> Iterator[tuple[str, str]]:
    """The title of a panel, and one of its queries."""
    for panel in json.loads((DEPLOY / "grafana.json").read_text())["panels"]:
        for target in panel["targets"]:
            yield panel["title"], target["expr"].replace("$__rate_interval", f"{10 * SCRAPE_S}s")


class Prometheus:
    """Scrapes the ports of a platform with the published configuration."""

    def __init__(self, folder: Path, targets: dict[int, list[int]], token: str):
        """`targets`: the ports in the place of each default port."""
        self.port = free_port()
        folder.mkdir()
        shutil.copy(DEPLOY / "alerts.yml", folder)
        (folder / "gavel.token").write_text(token)
        config = (DEPLOY / "prometheus.yml").read_text()
        for default, ports in targets.items():
            line = re.compile(rf"^( *- )localhost:{default}\b.*$", re.MULTILINE)
            config, found_lines = line.subn(
                lambda found: "\n".join(f"{found[1]}{host_of(port)}:{port}" for port in ports),
                config)
            assert found_lines == 1, default
        (folder / "prometheus.yml").write_text(config.replace("15s", f"{SCRAPE_S}s"))
        self.output = folder / "log"
        with open(self.output, "wb") as output:
            self._process = subprocess.Popen(
                ["prometheus", f"--config.file={folder}/prometheus.yml",
                 f"--storage.tsdb.path={folder}/data", f"--web.listen-address={HOST}:{self.port}"],
                stdout=output, stderr=output)

    def get(self, path: str, **query: str) -> dict:
        answer = call(self.port, "GET", f"/api/v1/{path}?{urlencode(query)}")
        assert answer.status == 200, str(answer)
        return answer.json["data"]

    def query(self, expression: str) -> list[dict]:
        return self.get("query", query=expression)["result"]

    def ready(self) -> bool:
        assert self._process.poll() is None, self.output.read_text()
        try:
            return call(self.port, "GET", "/-/ready").status == 200
        except OSError:
            return False

    def end(self) -> None:
        self._process.kill()
        self._process.wait()


class ComposeTargets(unittest.TestCase):
    def test_prometheus_reads_each_container_at_the_port_of_its_health_check(self) -> None:
        expected = set()
        for name, block in containers_of_compose().items():
            if "{SERVICE: " in block and name != "restore":  # a command, which has no port
                port = re.findall(r"127\.0\.0\.1:(\d+)/", block)[0]
                expected.add(("# " if "profiles:" in block else "", name, port))
        listed = re.findall(r"^ +(# )?- (\w+):(\d+)$",
                            (DEPLOY / "prometheus-compose.yml").read_text(), re.MULTILINE)
        self.assertEqual(set(listed), expected)


@unittest.skipUnless(shutil.which("prometheus") and shutil.which("promtool"),
                     "Prometheus is not installed")
class Monitoring(RaftTest):
    def test_each_alert_fires_for_its_fault_only(self):
        checked = promtool("check", "rules", DEPLOY / "alerts.yml")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        tested = promtool("test", "rules", RULES_TEST)
        self.assertEqual(tested.returncode, 0, tested.stdout + tested.stderr)
        alerts = re.findall(r"- alert: (\w+)", (DEPLOY / "alerts.yml").read_text())
        self.assertEqual(set(alerts), set(re.findall(r'alertname="(\w+)"', RULES_TEST.read_text())))

    def test_every_query_works_with_a_cluster_of_three(self):
        cluster = self.cluster(3)
        gavel = self.platform(separate=True, auctions=cluster.urls)
        [auditor] = people(gavel, 1, "auditor")
        token = with_token(gavel, auditor).headers["Authorization"].removeprefix("Bearer ")
        targets = {default: [gavel.ports[name]] for default, name in DEFAULT_PORTS.items()}
        targets[8001] = [node.port for node in cluster.nodes.values()]
        prometheus = Prometheus(gavel.folder / "prometheus", targets, token)
        self.addCleanup(prometheus.end)
        wait_for(prometheus.ready, 30, "Prometheus is ready")

        reader = StreamReader(gavel.ports["gateway"])
        self.addCleanup(reader.close)
        auction = gavel.create()["id"]
        amounts = count(60, 10)

        def ask_while_people_bid(expression: str) -> list[dict]:
            amount = next(amounts)
            self.assert_answer(gavel.bid(auction, "ann", amount), 200)
            self.assert_answer(gavel.bid(auction, "bob", amount), 409)
            return prometheus.query(expression)

        for panel, expression in dashboard_queries():
            wait_for(lambda: ask_while_people_bid(expression), 30, f"{panel}: {expression}")
        wait_for(lambda: [target["lastError"]
                          for target in prometheus.get("targets")["activeTargets"]] ==
                 [""] * (len(DEFAULT_PORTS) + 2), 30, "Prometheus reads all ports")

        known = set(prometheus.get("label/__name__/values"))
        [group] = prometheus.get("rules")["groups"]
        for rule in group["rules"]:
            with self.subTest(rule["name"]):
                self.assertEqual(rule["health"], "ok", rule.get("lastError"))
                self.assertNotEqual(rule["state"], "firing", rule)
                self.assertLessEqual(set(METRIC.findall(rule["query"])), known)
        # One node leads, and reports the two others.
        self.assertEqual(prometheus.query("sum(gavel_log_writable)")[0]["value"][1], "1")
        self.assertEqual(len(prometheus.query("gavel_raft_follower_lag_entries")), 2)


if __name__ == "__main__":
    main()
