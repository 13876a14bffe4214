#!/usr/bin/env python3
"""Measures accepted bids a second with the log in PostgreSQL, and what the database can do alone.

    GAVEL_BIN=build/release/gavel python3 tests/system/postgresql/measure_postgres.py [ROUNDS]

64 connections bid through the gateway. Then one connection of pgbench inserts rows of the same size
in transactions with as many rows as Gavel's had. The two alternate, also with a log in a file, and
the medians count, since other programs use the machine, too. PostgreSQL has its default settings:
synchronous_commit and fsync are on.
"""

from __future__ import annotations

import json
import os
import re
import statistics
import subprocess
import sys
from pathlib import Path

from harness.gavel_process import EXECUTABLE, OPERATOR, Platform
from harness.http_client import HOST
from harness.postgres import PROGRAMS, PostgresServer

CONNECTIONS, SECONDS, RECORD_BYTES = 64, 4, 45
GENERATOR = Path(EXECUTABLE).parent / "evaluation/load_generator"
CREATE = ("CREATE SCHEMA gavel; CREATE TABLE gavel.entries "
          "(index bigint PRIMARY KEY, epoch bigint NOT NULL, record bytea NOT NULL)")


def load(gavel: Platform) -> dict:
    command = [GENERATOR, f"http://{HOST}:{gavel.ports['gateway']}", "--connections",
               str(CONNECTIONS), "--seconds", str(SECONDS), "--lean", "--spares", "400",
               "--fresh-after", "1000"]
    return json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)


def batches(gavel: Platform) -> tuple[float, float]:
    """The number of entries that were inserted, and of transactions."""
    text = gavel.call("GET", "/metrics", headers=OPERATOR, service="auction_service").text
    entries, count = (re.search(rf"^gavel_log_batch_entries_{name} (\S+)", text, re.MULTILINE)
                      for name in ("sum", "count"))
    assert entries and count
    return float(entries[1]), float(count[1])


class RowInserts:
    """The database without Gavel."""

    def __init__(self, postgres: PostgresServer):
        self._url = postgres.new_database()
        self._script = postgres.folder / "insert.sql"
        self._next = 0
        postgres.query(CREATE, self._url)

    def rows_per_second(self, rows: int) -> float:
        self._script.write_text(
            f"\\set i :i + {rows}\nINSERT INTO gavel.entries (index, epoch, record) "
            f"SELECT :i::bigint + n, 1, decode(repeat('ab', {RECORD_BYTES}), 'hex') "
            f"FROM generate_series(1, {rows}) n;\n")
        done = subprocess.run(
            [PROGRAMS / "pgbench", "--no-vacuum", "--protocol=prepared", f"--time={SECONDS}",
             f"--define=i={self._next}", "--file", self._script, self._url],
            check=True, stdout=subprocess.PIPE, text=True).stdout
        self._next += 10**9
        transactions = re.search(r"tps = (\S+)", done)
        assert transactions
        return float(transactions[1]) * rows


def main() -> None:
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 7
    postgres = PostgresServer().start()
    platforms = {"log in PostgreSQL": Platform(
        environment={"AUCTION_LOG": postgres.new_database()}), "log in a file": Platform()}
    results: dict[str, list[float]] = {name: [] for name in (*platforms, "PostgreSQL alone")}
    try:
        inserts = RowInserts(postgres)
        for gavel in platforms.values():
            gavel.start()
        for _ in range(rounds):
            before = batches(platforms["log in PostgreSQL"])
            for name, gavel in platforms.items():
                results[name].append(load(gavel)["accepted_per_second"])
            after = batches(platforms["log in PostgreSQL"])
            rows = round((after[0] - before[0]) / (after[1] - before[1]))
            results["PostgreSQL alone"].append(inserts.rows_per_second(rows))
            print(f"{rows} entries a transaction;", "; ".join(
                f"{name} {values[-1]:,.0f}/s" for name, values in results.items()),
                f"; load {os.getloadavg()[0]:.1f}", flush=True)
        for name, values in results.items():
            print(f"{name}: median {statistics.median(values):,.0f}/s, "
                  f"{min(values):,.0f} to {max(values):,.0f}")
    finally:
        for gavel in platforms.values():
            gavel.kill()
            gavel.remove_files()
        postgres.remove()


if __name__ == "__main__":
    main()
