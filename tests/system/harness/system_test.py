"""The base class of all system tests: owns their platforms, and prints logs after a failure.

With GAVEL_TEST_LOG=postgresql each platform has its log in a new database.
"""

from __future__ import annotations

import atexit
import functools
import os
import random
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from .faults import CheckedTest
from .gavel_process import Platform
from .postgres import Database, PostgresServer

SEED = int(os.environ.get("GAVEL_TEST_SEED") or random.SystemRandom().randrange(1 << 32))


@functools.cache
def _postgres_of_all_tests() -> PostgresServer:
    if not PostgresServer.is_installed():
        raise unittest.SkipTest("the package postgresql is not installed")
    server = PostgresServer()
    atexit.register(server.remove)
    return server.start()


def _problems(result: unittest.TestResult) -> int:
    return len(result.failures) + len(result.errors)


class SystemTest(CheckedTest):
    """Platforms from platform() end with the test, those from shared_platform() with the
    class. When a test fails, their last log lines are printed and their folders are kept."""

    maxDiff = 4000
    postgres: Database | None = None  # has the logs of the platforms; None: they are files
    needs_log_file = False  # the tests use the file of the log, whatever GAVEL_TEST_LOG says
    _shared: list[Platform]
    _any_failed: bool

    @classmethod
    def setUpClass(cls) -> None:
        cls._shared = []
        cls._any_failed = False
        cls.addClassCleanup(cls._end_shared)
        wants_postgres = os.environ.get("GAVEL_TEST_LOG") == "postgresql"
        if wants_postgres and cls.postgres is None and not cls.needs_log_file:
            cls.postgres = _postgres_of_all_tests()

    @classmethod
    def _new_platform(cls, **options) -> Platform:
        if cls.postgres is not None and "data_dir" not in options:  # that folder may have a log
            options["environment"] = {"AUCTION_LOG": cls.postgres.new_database(),
                                      **(options.get("environment") or {})}
        return Platform(**options)

    @classmethod
    def shared_platform(cls, **options) -> Platform:
        platform = cls._new_platform(**options)
        cls._shared.append(platform)
        return platform.start()

    @classmethod
    def _end_shared(cls) -> None:
        for platform in cls._shared:
            try:
                platform.stop()
            finally:
                platform.kill()
                if not cls._any_failed:
                    platform.remove_files()

    def run(self, result=None):
        self._platforms: list[Platform] = []
        result = result or self.defaultTestResult()
        before = _problems(result)
        super().run(result)
        if "folder" in vars(self):
            shutil.rmtree(self.folder, ignore_errors=True)
        failed = _problems(result) > before
        type(self)._any_failed = getattr(type(self), "_any_failed", False) or failed
        if failed:
            print(f"\n{self.id()} failed; replay with GAVEL_TEST_SEED={SEED}", file=sys.stderr)
        for platform in self._platforms + (getattr(type(self), "_shared", []) if failed else []):
            if failed:
                print(platform.explain(), file=sys.stderr, flush=True)
            else:
                platform.remove_files()
        return result

    def platform(self, **options) -> Platform:
        """A new platform that is ready."""
        return self.unstarted_platform(**options).start()

    def unstarted_platform(self, **options) -> Platform:
        platform = self._new_platform(**options)
        self._platforms.append(platform)
        self.addCleanup(platform.kill)
        self.addCleanup(platform.stop)
        return platform

    @functools.cached_property
    def folder(self) -> Path:
        """Is deleted after the test, when the servers that may use it have stopped."""
        return Path(tempfile.mkdtemp(prefix="gavel-test-"))

    def seeded(self) -> random.Random:
        """Random numbers of this test, which the printed seed repeats."""
        return random.Random(f"{SEED} {self.id()}")

    def assert_answer(self, answer, status: int, body=None) -> None:
        """`body`: the exact JSON, or None for any."""
        self.assertEqual(answer.status, status, str(answer))
        if body is not None:
            self.assertEqual(answer.json, body)
