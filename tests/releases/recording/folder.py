"""The files of one recorded folder: NAME.tar.xz has the data, NAME.json.xz the responses."""

from __future__ import annotations

import contextlib
import json
import lzma
import subprocess
import sys
import tarfile
import unittest
from pathlib import Path
from typing import Any, Iterator, Mapping

from harness.postgres import PROGRAMS, PostgresServer

from .installation import Installation, StoredPorts

RELEASES = Path(__file__).resolve().parents[1]

# An archive with one of these has no data folder, or no log in it, until open_folder() has run.
BACKUP = "backup"
EXPORT = "export.jsonl"
DUMP = "postgresql.dump"
# A dump without this table is not recognised as restored.
DECLINE_WAIT = """DO $$ BEGIN
    IF to_regclass('gavel.origin') IS NOT NULL THEN INSERT INTO gavel.origin VALUES ('restored');
    END IF; END $$"""


def recorded_releases() -> list[Path]:
    return sorted(path.parent for path in RELEASES.glob("*/openapi.json.xz"))


def latest_release() -> Path:
    return recorded_releases()[-1]


def read_json(path: Path) -> Any:
    return json.loads(lzma.decompress(path.read_bytes()))


def write_json(path: Path, value: Any) -> None:
    path.write_bytes(lzma.compress(json.dumps(value, indent=1).encode()))


def pack(archive: Path, members: Mapping[str, Path]) -> None:
    def without_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid = member.gid = member.mtime = 0
        member.uname = member.gname = ""
        return member

    with tarfile.open(archive, "w:xz", format=tarfile.GNU_FORMAT) as packed:
        for name, path in members.items():
            packed.add(path, name, filter=without_owner)


@contextlib.contextmanager
def new_database() -> Iterator[str]:
    """The URL of an empty database, on a server of its own."""
    if not PostgresServer.is_installed():
        raise unittest.SkipTest("PostgreSQL is not installed")
    server = PostgresServer()
    try:
        yield server.start().new_database()
    finally:
        server.remove()


@contextlib.contextmanager
def installed(executable: str, setup: Mapping[str, Any]) -> Iterator[Installation]:
    """Processes that have not started, without data. `setup` is the member of a recording."""
    with contextlib.ExitStack() as stack:
        ports = StoredPorts(setup["first_port"])
        stack.callback(ports.release)
        settings = dict(setup["settings"])
        if setup["postgresql"]:
            settings["AUCTION_LOG"] = stack.enter_context(new_database())
        gavel = Installation(executable, setup["layout"], ports, settings)
        stack.callback(gavel.kill)
        try:
            yield gavel
            gavel.stop()
        except unittest.SkipTest:
            gavel.remove_files()
            raise
        except BaseException:
            print(gavel.explain(), file=sys.stderr)
            raise
        gavel.remove_files()


@contextlib.contextmanager
def open_folder(executable: str, archive: Path, setup: Mapping[str, Any],
                unix_s: float, has_outages: bool = False) -> Iterator[Installation]:
    """Processes that have not started, with a copy of the data and a clock at this time. A backup,
    an export or a dump lacks nothing, so its house does not wait. Without `has_outages`, the
    release has served until each start, so that no lot gets time back."""
    with installed(executable, setup) as gavel:
        gavel.set_clock(unix_s)
        gavel.has_outages = has_outages
        subprocess.run(["tar", "--extract", "--no-same-owner", "--directory", gavel.folder],
                       input=lzma.decompress(archive.read_bytes()), check=True)
        if (gavel.folder / DUMP).exists():
            subprocess.run([PROGRAMS / "pg_restore", "--exit-on-error", "--dbname",
                            gavel.environment["AUCTION_LOG"], gavel.folder / DUMP], check=True)
            subprocess.run([PROGRAMS / "psql", "--no-psqlrc", "--quiet", "--command", DECLINE_WAIT,
                            gavel.environment["AUCTION_LOG"]], check=True)
        elif (gavel.folder / EXPORT).exists():
            (gavel.folder / "data").mkdir()
            gavel.run("import", "--no-wait", EXPORT, "data/auction.db")
        elif not (gavel.folder / "data").exists():
            gavel.run("restore", "--no-wait", BACKUP)
        yield gavel
