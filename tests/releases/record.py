#!/usr/bin/env python3
"""Records a release: its executable writes data folders, opens copies of them, and answers.

    tests/releases/record.py 0.8 build/release/gavel [FOLDER ...]

It needs the packages of the tests, and PostgreSQL.

NAME.tar.xz has the data. NAME.json.xz has requests with the release's responses, proofs, signed bid
receipts, webhook messages, and the metrics of each port. Beside them are openapi.json.xz and
help.txt.

Each release has these three folders, which together show its commands, tables and databases:

    machine      all services in one process, with a snapshot and the archive
    backup       the output of `gavel backup`, whose restore applies the log from its first entry
    cluster      three Raft nodes, separate services and a coordinator, after a kill

The other folders have the same scenario in another form. Name one only if the release has changed
how that form is stored. Otherwise its recording of an earlier release still shows it.

    coordinated  one machine with two-phase commit, whose log has all transactions
    export       the output of `gavel export`
    joined       three machines that joined with JOIN, after a kill
    pruned       a pruned log with compressed blocks and its backup, after a kill
    postgresql   a dump of the log, and the data folder
    restored     a machine that was restored from a backup between the two days

The responses come from two runs of the release on copies of the folder. A value that differs
between them is stored as {"$varies": KIND}. `repeats` are earlier writes with their idempotency
keys. `writes` are new ones, whose results depend on stored secrets such as maximums, sealed bids
and sign-in links.

Keys, credentials and lots expire, so libfaketime starts the servers at the date of the recording,
15 January 2026. The log has the URLs of nodes and webhooks, so these have fixed ports from 31000
on. A test is skipped if another program uses them.

These things are in no recording: the snapshot file of a single machine of 0.1, which needs 200,000
entries; a transaction that is undecided at the stop; a restore that is unconfirmed at the stop; a
server that waits because it is superseded; saved settings with which a server would call another
one, and so the file mail.sealed; what `gavel restore --off-site` notes in setup.json; a step of the
clock that counts as an outage, which must last 15 minutes; and the subfolders before-upgrade-N and
set-aside-N of a backup."""

from __future__ import annotations

import argparse
import contextlib
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any, Callable

from recording.exchange import Request, common_part, response_of, send
from recording.folder import (BACKUP, DUMP, EXPORT, RELEASES, installed, open_folder, pack,
                              recorded_releases, write_json)
from recording.installation import ADMIN, Installation, StoredPorts
from recording.interface import metrics_of, whole_help
from recording.scenario import KINDS, Scenario
from recording.steps import DAY_S
from recording.webhooks import log_has_deliveries, messages_of, receivers

from harness.fake_stripe import fake_stripe
from harness.gavel_process import CLUSTER, OPERATOR
from harness.mail_server import MailServer
from harness.postgres import PROGRAMS
from harness.sse import StreamReader
from harness.waiting import wait_for

FIRST_DAY_S = 1_767_607_200  # 2026-01-05 10:00 UTC
FIRST_PORT = 31_000  # above the ports of the browser tests, below those that Linux assigns
SNAPSHOTS = {"RAFT_SNAPSHOT_ENTRIES": "100"}
LIVE_KEY = "sk_live_of_the_first_day"  # on which nobody pays by card
TOKEN_KEY = "the key of the recorded bidder token"

# The layout and the settings. The folders `backup` and `export` are made from `machine`.
FOLDERS: dict[str, tuple[str, dict[str, str]]] = {
    "machine": ("machine", SNAPSHOTS),
    "coordinated": ("coordinated", {}),
    # Open sealed lots add a random number of entries before the kill, often more than 100.
    "cluster": ("cluster", {"RAFT_SNAPSHOT_ENTRIES": "400"}),
    "joined": ("joined", SNAPSHOTS),
    "pruned": ("machine", SNAPSHOTS),
    "postgresql": ("machine", SNAPSHOTS),
    "restored": ("machine", SNAPSHOTS),
}
USUAL_FOLDERS = {"machine", "backup", "cluster"}
BUSY_BIDS = {"pruned": 4_500}  # the log is pruned in blocks of 2,000 entries


def with_least_rights(gavel: Installation, read: Request) -> Request:
    """The request with the weakest credential that the release accepts for it."""
    if not read["headers"]:
        for headers in ({}, ADMIN, CLUSTER, OPERATOR):
            if send(gavel, read | {"headers": headers}).status not in (401, 403):
                return read | {"headers": headers}
    return read


def stop_and_restore(gavel: Installation, waits: bool,
                     lost_steps: Callable[[], None] = lambda: None) -> None:
    """Replaces the data folder with a new backup of it."""
    gavel.run("backup", BACKUP, settings=gavel.started_with)
    lost_steps()
    gavel.stop()
    shutil.rmtree(gavel.folder / "data")
    gavel.run("restore", BACKUP, "--wait" if waits else "--no-wait", settings=gavel.started_with)


class Recorder:
    def __init__(self, executable: str, target: Path, first_port: int, folders: set[str]) -> None:
        self._executable = executable
        self._target = target
        self._first_port = first_port
        self._folders = folders

    def record(self) -> None:
        self._record_interface()
        for number, name in enumerate(FOLDERS):
            if name in self._folders:
                self._record_folder(name, self._setup(name, number))

    def _setup(self, name: str, number: int) -> dict[str, Any]:
        layout, settings = FOLDERS[name]
        return {"layout": layout, "settings": settings, "postgresql": name == "postgresql",
                "first_port": self._first_port + number * StoredPorts.COUNT}

    def _record_interface(self) -> None:
        with installed(self._executable, self._setup("machine", 0)) as gavel:
            gavel.set_clock(FIRST_DAY_S)
            gavel.start()
            (self._target / "help.txt").write_text(whole_help(gavel))
            write_json(self._target / "openapi.json.xz", gavel.call("GET", "/openapi.json").json)
            token = gavel.run("token", "ann", settings={"BIDDER_TOKEN_KEY": TOKEN_KEY})
            (self._target / "bidder_token.txt").write_text(
                f"{FIRST_DAY_S}\n{TOKEN_KEY}\nann\n{token}")

    # ---- The data ----

    def _record_folder(self, name: str, setup: dict[str, Any]) -> None:
        with installed(self._executable, setup) as gavel:
            scenario, delivered = self._play(gavel, name)
            snapshot = scenario.snapshot_index()
            reads = [with_least_rights(gavel, read) for read in scenario.all_reads()]
            assert scenario.snapshot_index() == snapshot, (
                "by chance, a snapshot has replaced the last entries of the log; record again")
            archives = self._archive(gavel, name)
            recording = {"setup": setup, "time": round(gavel.now()) + 1, "lots": scenario.lots,
                         "passkey": scenario.passkey, "receipts": scenario.receipts,
                         "delivered": delivered}
        requests = {"repeats": scenario.repeats, "reads": reads, "writes": scenario.all_writes()}
        for archive in archives:
            print(archive.name, flush=True)
            runs = [self._responses(archive, recording, requests, starts) for starts in (1, 2)]
            both = common_part(*runs)
            for part, sent in requests.items():
                both[part] = [{"request": one, "response": response}
                              for one, response in zip(sent, both[part])]
            both |= self._two_hours_later(archive, recording)
            write_json(archive.with_name(archive.name.replace(".tar.", ".json.")), recording | both)

    def _play(self, gavel: Installation, name: str) -> tuple[Scenario, dict[str, str]]:
        gavel.set_clock(FIRST_DAY_S)
        # Without the setting, a single process stores a secret of its own.
        secret = {"CLUSTER_TOKEN": ""} if len(gavel.processes) == 1 else {}
        with fake_stripe(gavel.clock) as fake:
            gavel.start(**secret, STRIPE_URL=fake["STRIPE_URL"], STRIPE_SECRET_KEY=LIVE_KEY)
            scenario = Scenario(gavel)
            scenario.first_day()
            gavel.wait_for_views()
            if name == "restored":
                stop_and_restore(gavel, scenario.has("/api/restore/confirm"))
            gavel.stop()
        gavel.set_clock(FIRST_DAY_S + 10 * DAY_S)
        with (contextlib.closing(MailServer()) as mail, contextlib.ExitStack() as stripe,
              receivers(gavel, 500) as (working, failing)):
            settings = {"MAIL_URL": mail.url, **stripe.enter_context(fake_stripe(gavel.clock))}
            del settings["STRIPE_WEBHOOK_SECRET"]  # the scenario saves it on the page Setup
            gavel.start(**settings)
            if name == "restored":
                scenario.after_restore()
            if name == "restored" and scenario.has("/api/cards/found", "get"):
                sale = scenario.sale_of_lost_orders()
                shutil.rmtree(gavel.folder / BACKUP)
                stop_and_restore(gavel, False, lambda: scenario.lost_orders(sale))
                gavel.start(**settings)
                scenario.found_orders(sale)
                gavel.wait_for_views()
            kinds = f"/api/notifications?kinds={','.join(KINDS)}"
            before = len(gavel.call("GET", kinds, None, ADMIN).json["notifications"])
            scenario.last_day(working, failing, mail, stripe.close, BUSY_BIDS.get(name, 3))
            count = len(gavel.call("GET", kinds, None, ADMIN).json["notifications"]) - before
            count += scenario.unlisted_notices
            wait_for(lambda: len(messages_of(working)) == count and failing.messages, 30,
                     f"the webhook has {count} messages")
            if name == "joined":
                wait_for(lambda: log_has_deliveries(gavel, working), 30, "the log has them, too")
            return scenario, messages_of(working)

    def _archive(self, gavel: Installation, name: str) -> list[Path]:
        """Ends the processes. Clusters and the pruned machine are killed, so that their
        write-ahead logs are in the folder."""
        archives: dict[str, list[str]] = {name: ["data"]}
        if name == "machine":
            gavel.run("backup", BACKUP)
            archives["backup"] = [BACKUP]
        if name == "pruned":
            print(gavel.run("backup", BACKUP, "--prune"))
            archives[name].append(BACKUP)
        if name in ("cluster", "joined", "pruned"):
            gavel.kill()
            archives[name] += sorted(path.name for path in gavel.folder.glob("node?"))
        gavel.stop()
        if name == "machine" and "export" in self._folders:
            gavel.run("export", "data/auction.db", EXPORT)
            archives["export"] = [EXPORT]
        if name == "postgresql":
            subprocess.run([PROGRAMS / "pg_dump", "--format=custom", "--compress=0", "--no-owner",
                            "--file", gavel.folder / DUMP, gavel.environment["AUCTION_LOG"]],
                           check=True)
            archives[name].append(DUMP)
        for archive, members in archives.items():
            pack(self._target / f"{archive}.tar.xz",
                 {member: gavel.folder / member for member in members})
        return [self._target / f"{archive}.tar.xz" for archive in archives]

    # ---- The responses ----

    def _responses(self, archive: Path, recording: dict[str, Any],
                   requests: dict[str, list[Request]], starts: int) -> dict[str, Any]:
        """Runs with another number of starts also have another time."""
        with open_folder(self._executable, archive, recording["setup"],
                         recording["time"] + 100 * starts - 90) as gavel:
            for _ in range(starts):
                gavel.stop()
                gavel.start()
            with StreamReader(gavel.ports["gateway"]) as stream:
                run: dict[str, Any] = {"stream": stream.snapshot().json}
            for part, sent in requests.items():
                run[part] = [response_of(send(gavel, one)) for one in sent]
                gavel.wait_for_views()
            return run | {"metrics": metrics_of(gavel)}

    def _two_hours_later(self, archive: Path, recording: dict[str, Any]) -> dict[str, Any]:
        """The messages that the failing webhook gets when it works again, and the lots that get
        time back for this outage."""
        kinds = ('"won"', '.won"', '"dispute_', '"payment_undone"', '.created"', '.bid"')
        count = sum(any(kind in body for kind in kinds) for body in recording["delivered"].values())
        if archive.name.startswith("export"):
            return {}  # it has the log only
        with (open_folder(self._executable, archive, recording["setup"], recording["time"] + 7_200,
                          has_outages=True) as gavel, receivers(gavel, 204) as (_, failing)):
            gavel.start()
            wait_for(lambda: len(messages_of(failing)) == count, 60, f"{count} messages arrive")

            def moved() -> list[str]:
                notices = gavel.call("GET", "/api/notifications?kinds=extended", None, ADMIN).json
                return [one["auction_id"] for one in notices["notifications"]
                        if one["time"] > recording["time"] + 3_600]

            return {"undelivered": messages_of(failing),
                    "moved": wait_for(moved, 30, "the falling price goes back")}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("release", help="the name of the new folder, such as 0.8")
    parser.add_argument("executable", type=Path)
    parser.add_argument("folders", nargs="*", metavar="FOLDER",
                        help="further folders, whose stored form the release has changed")
    arguments = parser.parse_args()
    folders = USUAL_FOLDERS.union(arguments.folders)
    if unknown := folders - {*FOLDERS, "backup", "export"}:
        parser.error(f"unknown folders: {', '.join(sorted(unknown))}")
    target = RELEASES / arguments.release
    if target.exists():
        parser.error(f"{target} exists, and a recording never changes")
    first_port = FIRST_PORT + 100 * (len(recorded_releases()) % 17)
    with tempfile.TemporaryDirectory() as unfinished:
        executable = str(arguments.executable.resolve())
        Recorder(executable, Path(unfinished), first_port, folders).record()
        shutil.copytree(unfinished, target)
        target.chmod(0o755)


if __name__ == "__main__":
    main()
