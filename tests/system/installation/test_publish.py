#!/usr/bin/env python3
"""The package under systemd, on a machine of its own: `gavel publish` with Caddy and the
certificate authority pebble, and the page Setup within the service's sandbox."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from harness.booted_system import SHARED, BootedSystem, why_no_systemd
from harness.gavel_process import EXECUTABLE, ROOT
from harness.program import extended, main
from harness.s3_server import NOT_INSTALLED, find_seaweedfs
from harness.waiting import limit_s, wait_for

NAME = "auctions.example.org"
LOCAL = "http://localhost:8080"
SETTINGS = ("/etc/gavel/gavel.conf", "/etc/caddy/Caddyfile")
DROP_INS = "/etc/systemd/system/caddy.service.d"
OTHER_SITE = 'http://other.example.org {\n\trespond "the other site"\n}\n'
AUTHORITY = ("--acme-url", "https://localhost:14000/dir", "--acme-root", "/root/pebble.pem")
PEBBLE = {"pebble": {"listenAddress": "127.0.0.1:14000",
                     "managementListenAddress": "127.0.0.1:15000",
                     "certificate": "/root/pebble.pem", "privateKey": "/root/pebble.key",
                     "httpPort": 80, "tlsPort": 443}}


class InstalledPackage(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        reason = why_no_systemd()
        if reason:
            raise unittest.SkipTest(f"systemd cannot boot: {reason}")
        cls.folder = Path(tempfile.mkdtemp(prefix="gavel-test-package-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        built = subprocess.run(
            [ROOT / "scripts/package", "--executable", EXECUTABLE, "--output", cls.folder],
            stdout=subprocess.PIPE, text=True, check=True)
        cls.package = Path(built.stdout.strip()).name

    def setUp(self) -> None:
        self.run_in = BootedSystem(self, self.folder).run
        self.shell(f"cd {SHARED} && sha256sum --check {self.package}.sha256")
        self.assertIn("sudo gavel link --setup", self.install())

    def install(self) -> str:
        return self.run_in("dpkg", "--no-triggers", "--install", str(SHARED / self.package))

    def shell(self, text: str, check: bool = True) -> str:
        return self.run_in("bash", "-ec", text, check=check)

    def write(self, path: str, text: str, mode: str = ">") -> None:
        self.run_in("sh", "-c", f'printf %s "$1" {mode}{path}', "sh", text)

    def call(self, who: str, method: str, url: str, body: dict | None = None) -> dict:
        """The JSON of the answer; {} without one. `who` names the file of cookies."""
        data = () if body is None else ("--data", json.dumps(body))
        trust = ("--cacert", "/root/issuer.pem") if url.startswith("https") else ()
        text = self.run_in("curl", "--silent", "--cookie", f"/root/{who}", "--cookie-jar",
                           f"/root/{who}", "--request", method, *trust, *data, url, check=False)
        return json.loads(text or "{}")

    def sign_in(self, who: str, printed: str) -> None:
        [link] = re.findall(r"\S+/#/in/\S+", printed)
        answer = self.call(who, "POST", link.partition("/#")[0] + "/api/sign_in", {"link": link})
        self.assertIn("account", answer)

    def setup_at(self, url: str = LOCAL) -> dict:
        return wait_for(lambda: (setup := self.call("owner", "GET", f"{url}/api/setup")).get(
            "settings") and setup, 30, "the server answers")

    def change(self, url: str = LOCAL, **settings: str) -> dict:
        before = self.setup_at(url)["started_at"]
        answer = self.call("owner", "PATCH", f"{url}/api/setup", settings)
        self.assertIs(answer.get("restarts"), True)
        wait_for(lambda: self.setup_at(url)["started_at"] != before, 30, "the restart")
        return self.setup_at(url)

    def start_pebble(self) -> None:
        self.shell("cd /root && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 "
                   "-nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost "
                   "-keyout pebble.key -out pebble.pem")
        self.write("/root/pebble.json", json.dumps(PEBBLE))
        self.run_in("systemd-run", "--setenv=PEBBLE_VA_NOSLEEP=1",
                    "--setenv=PEBBLE_WFE_NONCEREJECT=0",
                    "pebble", "-config", "/root/pebble.json")
        wait_for(lambda: "END" in self.shell(
            "curl -s --cacert /root/pebble.pem https://localhost:15000/roots/0 | "
            "tee /root/issuer.pem"),
            20, "pebble has its root")

    def prepare_caddy(self) -> None:
        if not (shutil.which("caddy") and shutil.which("pebble")):
            self.skipTest("the packages caddy and pebble are not installed")
        self.shell("rm -rf /var/lib/caddy/.local /var/lib/caddy/.config "
                   "/etc/hosts /etc/resolv.conf")
        self.run_in("systemctl", "mask", "systemd-networkd-wait-online")  # there is only loopback
        self.write("/etc/hosts", f"127.0.0.1 localhost {NAME} other.example.org\n"
                                 "127.0.0.1 second.example.org\n")
        self.write(SETTINGS[1], OTHER_SITE, ">>")

    def caddy_property(self, name: str) -> str:
        return self.run_in("systemctl", "show", "--value", "--property", name, "caddy").strip()

    def assert_site_returns_after(self, signal: str) -> None:
        before = self.caddy_property("MainPID")
        self.run_in("systemctl", "kill", "--signal", signal, "caddy")
        wait_for(lambda: self.caddy_property("MainPID") not in ("0", before), 10, "Caddy restarts")
        wait_for(lambda: self.call("ann", "GET", f"https://{NAME}/api/auctions"), 20,
                 "the site answers")

    def assert_caddy_has_debians_unit(self) -> None:
        self.run_in("test", "!", "-e", DROP_INS)
        self.assertEqual(self.caddy_property("DropInPaths"), "")

    def test_an_upgrade_makes_a_published_caddy_restart_and_a_purge_unpublishes(self):
        self.prepare_caddy()
        self.start_pebble()
        show_files = "tail -v -n +1 /etc/caddy/*"
        before = self.shell(show_files)
        self.run_in("gavel", "publish", NAME, *AUTHORITY)
        self.shell(f"rm -rf {DROP_INS} && systemctl daemon-reload")  # as release 0.5 published it
        self.install()
        self.assert_site_returns_after("TERM")
        self.run_in("dpkg", "--no-triggers", "--purge", "gavel")
        self.assert_caddy_has_debians_unit()
        self.assertEqual(self.shell(show_files), before)
        self.assertEqual(self.run_in("curl", "-s", "http://other.example.org"), "the other site")
        wait_for(lambda: not self.run_in("ss", "-Hltn", "sport = :443"), 20, "the site is gone")

    @extended
    def test_publish_explains_failures_gets_a_certificate_and_can_be_undone(self):
        self.prepare_caddy()
        before = self.run_in("cat", *SETTINGS)

        def publish(*arguments: str) -> str:
            return self.run_in("gavel", "publish", *arguments, check=False)

        self.assertIn("does not lead to any address", publish("misspelt.example.org"))
        self.assertIn("without a port or a path", publish(f"{NAME} {{"))
        self.assertIn("needs root", self.shell(f"runuser -u gavel -- gavel publish {NAME}", False))
        self.run_in("systemd-run", "--unit=web", "python3", "-m", "http.server", "80")
        wait_for(lambda: self.run_in("ss", "-Hltn", "sport = :80"), 20, "the port is taken")
        self.assertIn("port 80 is taken by python3", publish(NAME))
        self.run_in("systemctl", "stop", "web")
        self.start_pebble()

        def assert_failure_changes_nothing(name: str, root: str) -> None:
            show_files = f"tail -v -n +1 {SETTINGS[0]} /etc/caddy/*"
            files = self.shell(show_files)
            # Nothing listens on the port of this authority.
            self.assertIn("did not obtain a certificate",
                          publish(name, "--wait", "1", "--acme-url", "https://localhost:14001/dir",
                                  "--acme-root", root))
            self.assertEqual(self.shell(show_files), files)

        assert_failure_changes_nothing(NAME, "/root/pebble.pem")
        self.assert_caddy_has_debians_unit()

        site = f"https://{NAME}"
        printed = publish(NAME, *AUTHORITY)
        self.assertIn(f"{site}/#/in/", printed)
        self.sign_in("owner", printed)
        published = self.run_in("cat", *SETTINGS)
        self.assertIn(f"{site}/#/in/", publish(f"{site}/", *AUTHORITY))
        self.assertEqual(self.run_in("cat", *SETTINGS), published)
        self.assertEqual(self.run_in("stat", "--format=%U %G %a", SETTINGS[0]), "root gavel 640\n")
        self.assertEqual(self.run_in("curl", "-s", "http://other.example.org"), "the other site")

        lot = self.call("owner", "POST", f"{site}/api/auctions",
                        {"name": "Lamp", "starting_bid": 50})
        bid = f"{site}/api/auctions/{lot['auction']['id']}/bid"
        self.assertEqual(self.call("ann", "POST", bid, {"bidder": "ann", "amount": 55})["code"],
                         "no_credential")
        slip = self.call("owner", "POST", f"{site}/api/accounts", {"limit": 100})["accounts"][0]
        self.sign_in("ann", slip["link"])
        self.run_in("systemd-run", "curl", "-sN", "--cacert", "/root/issuer.pem", "--max-time",
                    str(limit_s(60)), "--output", "/root/stream", f"{site}/api/updates/stream")
        wait_for(lambda: "snapshot" in self.shell("cat /root/stream", False), 20,
                 "the stream is open")
        answer = self.call("ann", "POST", bid, {"amount": 77})
        self.assertEqual(answer["auction"]["current_bid"], 77)
        wait_for(lambda: '"current_bid":77' in self.shell("cat /root/stream"), 20,
                 "the bid's event")
        self.assertEqual(self.change(site, BACKUP_DIR="/var/backups/gavel")["address"]["kind"],
                         "internet")

        assert_failure_changes_nothing("second.example.org", "/root/issuer.pem")
        self.assert_site_returns_after("KILL")
        self.assertIn("no longer on the Internet", publish("--undo"))
        self.assert_caddy_has_debians_unit()
        self.assertEqual(self.run_in("cat", *SETTINGS), before)
        self.assertEqual(self.run_in("curl", "-s", "http://other.example.org"), "the other site")
        self.assertEqual(self.call("ann", "GET", f"{site}/api/auctions"), {})
        self.assertEqual(len(self.call("ann", "GET", f"{LOCAL}/api/auctions")["auctions"]), 1)

    @extended
    def test_the_page_sets_the_address_and_backups_within_the_sandbox(self):
        self.shell("ip link add wlan0 type veth peer name other0 && ip link set other0 up && "
                   "ip address add 192.168.77.5/24 dev wlan0 && ip link set wlan0 up")
        self.sign_in("owner", self.run_in("gavel", "link", "--setup"))
        wifi = "http://192.168.77.5:8080"
        wait_for(lambda: self.setup_at()["address"]["choices"] ==
                 [{"url": wifi, "interface": "wlan0"}], 20, "the address is listed")
        self.change(PUBLIC_URL=wifi, FRONTEND_BIND_ADDRESS="0.0.0.0", ACCESS="accounts")
        self.assertEqual(re.findall(r"0\.0\.0\.0:(\d+)", self.run_in("ss", "-Hltn")), ["8080"])
        wait_for(lambda: self.setup_at()["backup"]["last_good_at"], 45, "the first backup")
        self.assertEqual(self.setup_at()["backup"]["folder"], "/var/backups/gavel")

        def cause_for(folder: str) -> str | None:
            return self.call("owner", "POST", f"{LOCAL}/api/setup/test",
                             {"part": "backup", "settings": {"BACKUP_DIR": folder}})["cause"]

        self.assertEqual(cause_for("/tmp/saved"), "temporary")
        self.shell("mkdir '/srv/a drive' && mount -t tmpfs -o mode=755 tmpfs '/srv/a drive'")
        self.assertIn("contains other files", self.shell("gavel allow-backups /etc", False))
        folder = "/srv/a drive/gavel"
        self.assertEqual(cause_for(folder), "sandboxed")
        self.run_in("gavel", "allow-backups", folder)
        self.change(BACKUP_DIR=folder)
        wait_for(lambda: self.setup_at()["backup"]["last_good_at"], 30, "a backup on the drive")
        self.run_in("test", "-f", f"{folder}/backup.json")

        self.call("owner", "POST", f"{LOCAL}/api/auctions", {"name": "Lamp", "starting_bid": 50})
        page = (ROOT / "docs/operators/restore.md").read_text()
        manual = page.partition("### Restoring the installed")[2]
        commands = re.search(r"```sh\n(.*?)```", manual, re.DOTALL)[1]
        file = re.search(r"\S+\.tar", commands)[0]
        self.shell(f"cd /root && curl -sf -b owner -o {file} {LOCAL}/api/setup/backup\n" +
                   commands.replace("sudo ", ""))
        self.assertEqual(self.setup_at()["to_enter"],
                         ["BACKUP_DIR", "FRONTEND_BIND_ADDRESS"])
        self.assertEqual(len(self.call("ann", "GET", f"{LOCAL}/api/auctions")["auctions"]), 1)
        self.run_in("dpkg", "--no-triggers", "--purge", "gavel")
        self.run_in("test", "-f", "/var/backups/gavel/backup.json")

    def start_storage(self) -> dict[str, str]:
        """Returns the recovery sheet for an S3 server that the system trusts."""
        seaweedfs = find_seaweedfs()
        if not seaweedfs:
            self.skipTest(NOT_INSTALLED)
        shutil.copy(seaweedfs, self.folder)
        shutil.copytree(ROOT / "tests/system/harness", self.folder / "tests/system/harness")
        self.run_in("systemd-run", f"--working-directory={SHARED}/tests/system",
                    f"--setenv=PATH=/usr/bin:{SHARED}", f"--setenv=GAVEL_TEST_SLOW={limit_s(1)}",
                    "sh", "-c", "sleep 3600 | python3 -m harness.s3_server >/root/storage")
        storage = json.loads(wait_for(lambda: self.shell("grep -s } /root/storage", check=False),
                                      60, "the storage is ready"))
        self.run_in("cp", storage["certificate"], "/etc/ssl/certs/storage.pem")
        return storage["settings"] | {"BACKUP_PASSWORD": "the password on the sheet"}

    def create_and_await_copy(self, name: str) -> None:
        self.assertIn("auction", self.call("owner", "POST", f"{LOCAL}/api/auctions",
                                           {"name": name, "starting_bid": 50}))
        created = time.time()

        def is_copied() -> bool:
            copy = self.setup_at()["off_site"]
            self.assertIsNone(copy["failure"])
            if (copy["last_good_at"] or 0) > created:
                return True
            if not copy["is_running"]:
                self.call("owner", "POST", f"{LOCAL}/api/setup/backup", {})
            return False

        wait_for(is_copied, 90, "the lot is copied")

    @extended
    def test_one_command_restores_the_off_site_copy_on_a_new_installation(self) -> None:
        # The service gets the first restic on this test's PATH, so other versions can be tried.
        shutil.copy(str(shutil.which("restic")), self.folder)
        self.run_in("cp", f"{SHARED}/restic", "/usr/bin/restic")
        sheet = self.start_storage()
        self.sign_in("owner", self.run_in("gavel", "link", "--setup"))
        self.change(**sheet)
        self.create_and_await_copy("Lamp")

        self.shell("dpkg --no-triggers --purge gavel; rm -rf /var/{lib,backups}/gavel /root/owner")
        self.install()
        self.sign_in("owner", self.run_in("env", *map("=".join, sheet.items()),
                                          "gavel", "restore", "--off-site"))
        lots = self.call("owner", "GET", f"{LOCAL}/api/auctions")["auctions"]
        self.assertEqual([lot["name"] for lot in lots], ["Lamp"])
        self.assertIs(self.call("owner", "GET", f"{LOCAL}/api/restore")["waiting"], True)
        self.call("owner", "POST", f"{LOCAL}/api/restore/confirm", {})
        self.create_and_await_copy("Clock")
        self.assertIn("so nothing was changed", self.shell("gavel restore --off-site", False))
        self.assertEqual(len(self.call("owner", "GET", f"{LOCAL}/api/auctions")["auctions"]), 2)

        # The clean-up and the trial restore are due, and need other system calls than a copy.
        self.run_in("systemctl", "stop", "gavel")
        path = "/var/lib/gavel/off-site.json"
        record = json.loads(self.run_in("cat", path))
        self.write(path, json.dumps(record | {"cleaned_at": 1, "tried_at": 1}))
        self.run_in("systemctl", "start", "gavel")
        wait_for(lambda: (self.setup_at()["off_site"]["verified_at"] or 0) > 1, 120, "the trial")
        self.assertIsNone(self.setup_at()["off_site"]["failure"])

    @extended
    def test_umount_releases_the_drive_and_backups_resume_when_it_returns(self) -> None:
        drive, folder = "/srv/a drive", "/srv/a drive/gavel"
        # Outside a container, systemd makes all mounts shared. /srv/medium keeps the drive's files.
        self.shell(f"mount --make-rshared / && mkdir /srv/medium '{drive}' && "
                   "mount -t tmpfs -o mode=755 tmpfs /srv/medium")
        mount = f"mount --bind /srv/medium '{drive}'"
        service = "$(systemctl show --value --property MainPID gavel)"

        def failure_of_backup() -> dict | None:
            self.setup_at()
            self.call("owner", "POST", f"{LOCAL}/api/setup/backup")
            wait_for(lambda: not self.setup_at()["backup"]["is_running"], 30, "the backup ends")
            return self.setup_at()["backup"]["failure"]

        def assert_drive_is_used_and_released() -> None:
            self.assertIsNone(failure_of_backup())
            # Holds the lock file open in the service's namespace, as a running backup does.
            self.assertIn("target is busy", self.shell(
                f"umount '{drive}' 3>>/proc/{service}/root'{folder}/backup.lock'", False))
            self.run_in("umount", drive)
            self.assertNotIn(drive, self.shell(f"findmnt --list --types tmpfs --task {service}"))
            self.assertEqual(failure_of_backup(), {"cause": "drive_missing",
                                                   "detail": f"no drive is mounted at {drive}"})
            self.assertEqual(self.run_in("ls", "-A", drive), "")

        self.shell(f"{mount} && gavel allow-backups '{folder}'")
        self.sign_in("owner", self.run_in("gavel", "link", "--setup"))
        self.change(BACKUP_DIR=folder)
        assert_drive_is_used_and_released()
        self.assertIn("no drive is mounted", self.shell(f"gavel allow-backups '{folder}'", False))
        self.shell(mount)
        assert_drive_is_used_and_released()

        # The package is upgraded, and the service starts, while the drive is away.
        drop_in = self.shell("ls /etc/systemd/system/gavel.service.d/backups-*").strip()
        converted = self.run_in("cat", drop_in)
        of_release_0_5 = f'[Service]\nReadWritePaths="-{folder}"\n'
        self.write(drop_in, of_release_0_5)
        self.run_in("systemctl", "daemon-reload")
        self.install()
        self.assertNotIn(folder, self.shell("systemctl show --property ReadWritePaths gavel"))
        self.assertEqual(self.run_in("cat", drop_in), converted)
        self.shell(mount)
        assert_drive_is_used_and_released()

        self.write(drop_in, of_release_0_5)
        self.shell(f"{mount} && gavel allow-backups --upgrade && gavel allow-backups /srv/plain")
        self.assertEqual(self.run_in("cat", drop_in), converted)
        self.assertIn('ReadWritePaths="-/srv/plain"', self.shell("systemctl cat gavel"))


if __name__ == "__main__":
    main()
