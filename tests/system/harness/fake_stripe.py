"""Runs the fake of Stripe that the browser tests have."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import subprocess
import unittest
from typing import Iterator, Mapping, Sequence

from .gavel_process import ROOT, die_with_the_test

SOURCE = ("import { startFakeStripe } from './tests/browser/servers/fake_stripe.mjs';"
          "const fake = Object.assign(await startFakeStripe(), { lacks: process.argv.slice(1) });"
          "console.log(JSON.stringify(fake.env));")


@contextlib.contextmanager
def fake_stripe(environment: Mapping[str, str] | None = None,
                lacks: Sequence[str] = ()) -> Iterator[dict[str, str]]:
    """Gives the settings for Gavel. `environment` has further variables for the fake, and
    `lacks` the permissions that its key does not have."""
    node = shutil.which("node")
    if node is None:
        raise unittest.SkipTest("the package nodejs is not installed")
    with subprocess.Popen([node, "--input-type=module", "--eval", SOURCE, *lacks], cwd=ROOT,
                          env={**os.environ, **(environment or {})}, stdout=subprocess.PIPE,
                          preexec_fn=die_with_the_test) as fake:
        try:
            yield json.loads(fake.stdout.readline())
        finally:
            fake.kill()


def start_fake_stripe(tests: type[unittest.TestCase]) -> dict[str, str]:
    """Returns the settings for Gavel. The fake ends with these tests."""
    return tests.enterClassContext(fake_stripe())
