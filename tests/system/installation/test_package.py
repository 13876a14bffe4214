#!/usr/bin/env python3
"""The Debian package: unpacked into a folder, and with its systemd unit on a machine of its own."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness.booted_system import SHARED, BootedSystem, why_no_systemd
from harness.faults import CheckedTest
from harness.gavel_process import EXECUTABLE, PORT_VARIABLES, ROOT, GavelProcess, free_port
from harness.program import extended, main
from harness.waiting import wait_for

GATEWAY = "http://localhost:8000"
DATA = "/var/lib/gavel"
SETTINGS = "/etc/gavel/gavel.conf"
MOST_EXPOSURE = 1.5  # of 10, from systemd-analyze security


folder = Path()  # has the package, gavel.deb


def setUpModule() -> None:
    global folder
    folder = Path(tempfile.mkdtemp(prefix="gavel-test-package-"))
    unittest.addModuleCleanup(shutil.rmtree, folder)
    built = subprocess.run(
        [ROOT / "scripts/package", "--executable", EXECUTABLE, "--output", folder],
        stdout=subprocess.PIPE, text=True, check=True)
    Path(built.stdout.strip()).rename(folder / "gavel.deb")


class UnpackedPackage(CheckedTest):
    """Needs no privileges."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.files = folder / "unpacked"
        subprocess.run(["dpkg-deb", "--extract", folder / "gavel.deb", cls.files], check=True)

    def test_it_serves_the_dashboard_and_the_benchmark_outside_the_checkout(self):
        ports = {variable: str(free_port()) for variable in PORT_VARIABLES.values()}
        gavel = GavelProcess({**ports, "DATA_DIR": str(folder / "data"),
                              "SETTINGS_FILE": str(self.files / SETTINGS[1:])}, folder / "gavel.log")
        gavel.executable = str(self.files / "usr/bin/gavel")
        gavel.start()
        self.addCleanup(gavel.kill)
        dashboard, api = (f"http://127.0.0.1:{ports[name]}"
                          for name in ("FRONTEND_PORT", "GATEWAY_PORT"))
        wait_for(lambda: self.page(f"{api}/readyz"), 20, "the gateway is ready")
        wait_for(lambda: self.page(f"{dashboard}/readyz"), 20, "the frontend is ready")
        self.assertIn("<title>", self.page(dashboard))
        done = subprocess.run([sys.executable, ROOT / "evaluation/benchmark.py", api], cwd=folder,
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def page(self, url: str) -> str:
        """"" unless the answer is a success."""
        return subprocess.run(["curl", "--silent", "--fail", "--noproxy", "*", url],
                              capture_output=True, text=True, check=False).stdout

    def test_each_configuration_to_copy_is_where_the_manual_says(self) -> None:
        manual = "".join(page.read_text() for page in (ROOT / "docs").rglob("*.md"))
        named = set(re.findall(r"`/usr/share/gavel/([^`]+)`", manual))
        deploy = ROOT / "services/runner/deploy"
        sources = {path.name for path in deploy.iterdir() if path.is_file()}
        self.assertEqual(named, sources - {"gavel.conf", "gavel.service"})
        for name in named:
            self.assertEqual((self.files / "usr/share/gavel" / name).read_text(),
                             (deploy / name).read_text(), name)

    def test_the_copyright_file_has_the_licenses_of_what_the_executable_contains(self):
        text = (self.files / "usr/share/doc/gavel/copyright").read_text()
        for name in ("RapiDoc", "Newsreader", "CLI11", "nlohmann"):
            self.assertIn(name, text)
        for path in ("services/gateway/docs/LICENSE.txt", "frontend/static/fonts/OFL.txt",
                     "services/gateway/docs/rapidoc-min.js.LICENSE.txt",
                     "evaluation/catalogue/CREDITS.md"):
            self.assertTrue((ROOT / path).read_text() in text, path)


class Package(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        reason = why_no_systemd()
        if reason:
            raise unittest.SkipTest(f"systemd cannot boot: {reason}")
        cls.folder = folder

    def setUp(self) -> None:
        self.machine = BootedSystem(self, self.folder)
        self.run_in = self.machine.run
        self.install("gavel.deb")

    def install(self, package: str) -> None:
        self.dpkg("--install", str(SHARED / package))
        self.wait_ready()

    def dpkg(self, *arguments: str) -> None:
        # The triggers of man-db would take longer than the whole test.
        self.run_in("dpkg", "--no-triggers", "--force-confdef", *arguments)

    def wait_ready(self) -> None:
        try:
            wait_for(lambda: self.call("/readyz").get("status"), 20, "the gateway is ready")
        except AssertionError as error:
            raise AssertionError(f"{error}\n{self.journal()}") from error

    def journal(self) -> str:
        return self.run_in("journalctl", "--unit", "gavel", "--no-pager")

    def call(self, path: str, body: dict | None = None) -> dict:
        """The JSON of the answer; {} without an answer."""
        data = () if body is None else ("--data", json.dumps(body))
        text = self.run_in("curl", "--silent", *data, GATEWAY + path, check=False)
        return json.loads(text or "{}")

    def place_bid(self) -> str:
        auction = self.call("/api/auctions", {"name": "Lamp", "starting_bid": 50})["auction"]["id"]
        self.call(f"/api/auctions/{auction}/bid", {"bidder": "ann", "amount": 60})
        self.assert_has_bid(auction)
        return auction

    def assert_has_bid(self, auction: str) -> None:
        self.assertEqual(self.call(f"/api/auctions/{auction}")["auction"]["current_bid"], 60)

    def is_active(self) -> bool:
        state = self.run_in("systemctl", "is-active", "gavel", check=False)
        return state.strip() == "active"

    def main_pid(self) -> int:
        return int(self.run_in("systemctl", "show", "--value", "--property=MainPID", "gavel"))

    def test_an_installation_starts_a_confined_service(self):
        self.assertEqual(self.run_in("systemctl", "is-enabled", "gavel").strip(), "enabled")
        self.assertEqual(self.run_in("stat", "--format=%U %a", DATA, f"{DATA}/auction.db"),
                         "gavel 700\ngavel 600\n")
        found = self.run_in("systemd-analyze", "security", "--no-pager", "gavel")
        exposure = re.search(r"exposure level for gavel.service: ([\d.]+)", found)
        self.assertLessEqual(float(exposure.group(1)), MOST_EXPOSURE, found)
        self.assertNotIn("warning", self.journal())
        self.assertEqual(self.run_in("stat", "--format=%U %G %a", SETTINGS), "root gavel 640\n")
        threads = self.run_in("sh", "-c", f"cat /proc/{self.main_pid()}/task/*/stat").splitlines()
        niceness = {line.rpartition(")")[2].split()[16] for line in threads}
        self.assertGreater(len(niceness), 1, "background threads have lowered their priority")
        # Commands find the running server without further settings.
        self.assertIn("http://localhost:8080/#/in/", self.run_in("gavel", "link"))

    @extended
    def test_a_killed_service_starts_again_with_its_data(self):
        auction, killed = self.place_bid(), self.main_pid()
        self.run_in("kill", "-KILL", str(killed))
        wait_for(lambda: self.main_pid() not in (0, killed), 20, "it starts again")
        self.wait_ready()
        self.assert_has_bid(auction)

    @extended
    def test_a_start_with_a_wrong_setting_fails_and_names_it(self):
        self.run_in("sed", "--in-place", "s/^#LOG_FORMAT=.*/LOG_FORMAT=yaml/", SETTINGS)
        with self.assertRaisesRegex(AssertionError, "Job for gavel.service failed"):
            self.run_in("systemctl", "restart", "gavel")
        wait_for(lambda: "LOG_FORMAT must be" in self.journal(), 10, "the journal has the reason")

    @extended
    def test_an_upgrade_keeps_the_data_and_changed_settings(self):
        auction, before = self.place_bid(), self.main_pid()
        self.run_in("sed", "--in-place", "s/^#LOG_FORMAT=/LOG_FORMAT=/", SETTINGS)
        self.install(self.newer_package())
        self.assertNotEqual(self.main_pid(), before, "the new version runs")
        self.assertIn("99", self.run_in("dpkg-query", "--show", "gavel"))
        self.assertIn("\nLOG_FORMAT=json", self.run_in("cat", SETTINGS))
        self.assert_has_bid(auction)

    def newer_package(self) -> str:
        """The same package with a higher version and other default settings."""
        content = self.folder / "newer"
        subprocess.run(["dpkg-deb", "--raw-extract", self.folder / "gavel.deb", content], check=True)
        control = content / "DEBIAN/control"
        control.write_text(re.sub(r"(?m)^Version: .*$", "Version: 99", control.read_text()))
        with open(content / SETTINGS[1:], "a") as settings:
            settings.write("\n# A new default.\n")
        subprocess.run(["dpkg-deb", "--build", "-Zgzip", content, self.folder / "newer.deb"],
                       stdout=subprocess.DEVNULL, check=True)
        return "newer.deb"

    @extended
    def test_only_a_purge_deletes_the_data(self):
        auction = self.place_bid()
        self.dpkg("--remove", "gavel")
        self.assertFalse(self.is_active())
        self.install("gavel.deb")
        self.assert_has_bid(auction)
        self.dpkg("--purge", "gavel")
        self.assertFalse(self.is_active())
        left = self.run_in("find", "/etc", "/var/lib", "/lib/systemd", "/usr/bin", "-name", "gavel*")
        self.assertEqual(left, "")


if __name__ == "__main__":
    main()
