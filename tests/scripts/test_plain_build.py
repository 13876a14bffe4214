#!/usr/bin/env python3
"""CMake's three usual commands pass in a bare Debian 12, with the packages that configuring names.

It builds the last commit in a container, and exits with 77 if there is no Docker engine. The
container has the Dockerfile's GCC and CMake, and this machine's Node.js.
The compiler's cache is in ~/.cache/gavel/plain_build, so only the first run compiles everything.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "gavel/plain_build"


class PlainBuild(unittest.TestCase):
    def start_container(self):
        CACHE.mkdir(parents=True, exist_ok=True)
        image = subprocess.check_output(["docker", "build", "--quiet", "--target", "tools", ROOT],
                                        text=True).strip()
        node, npm = (Path(shutil.which(name)).resolve() for name in ("node", "npm"))
        options = ["--volume", f"{CACHE}:/root/.cache/ccache",
                   "--volume", f"{node}:/usr/local/bin/node:ro",
                   "--volume", f"{npm.parents[1]}:/opt/npm:ro",
                   "--env", "DEBIAN_FRONTEND=noninteractive", "--env", "GAVEL_TEST_SLOW"]
        if certificates := os.environ.get("NODE_EXTRA_CA_CERTS"):  # for npm behind a proxy
            options += ["--volume", f"{certificates}:/extra.crt:ro",
                        "--env", "NODE_EXTRA_CA_CERTS=/extra.crt"]
        self.container = subprocess.check_output(
            ["docker", "run", "--detach", "--init", "--workdir", "/gavel", *options,
             image, "sleep", "4h"], text=True).strip()
        self.addCleanup(subprocess.run, ["docker", "rm", "--force", self.container])
        with tempfile.TemporaryDirectory() as clone:
            # A local clone could borrow objects from a folder that the container does not have.
            subprocess.run(["git", "clone", "--quiet", "--no-local", ROOT, clone], check=True)
            subprocess.run(["docker", "cp", f"{clone}/.", f"{self.container}:/gavel"], check=True)

    def shell(self, command, status=0):
        """Runs a command in the container, shows its output, and returns it."""
        print(f"$ {command}", flush=True)
        lines = []
        with subprocess.Popen(["docker", "exec", self.container, "bash", "-ec", command], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as process:
            for line in process.stdout:
                print(line, end="", flush=True)
                lines.append(line)
        self.assertEqual(process.returncode, status, command)
        return "".join(lines)

    def test_the_usual_commands_build_and_pass_the_basic_tier(self):
        self.start_container()
        self.shell("ln -s /opt/npm/bin/npm-cli.js /usr/local/bin/npm; apt-get update -qq; "
                   "apt-get install -qq --no-install-recommends binutils libc6-dev libatomic1 "
                   "make ccache >/dev/null")
        advice = self.shell("cmake -S . -B build", status=1)
        [install] = re.findall(r"apt-get install .*", advice)
        for package in ("libcurl4-openssl-dev", "libssl-dev"):  # CMake's own folder has these, too
            self.assertIn(package, install.split())
        self.shell(f"{install} -qq >/dev/null")

        self.assertNotIn("Warning", self.shell("cmake -S . -B build"))
        self.shell("cmake --build build -j2")
        self.shell("cmake --install build --prefix /tmp/gavel; /tmp/gavel/bin/gavel --version")
        results = self.shell("ctest --test-dir build --output-on-failure")
        self.assertNotIn("did not run", results)
        basic = self.shell("sed -n '/^.basic]/,/^.full]/p' tests/tiers/tiers.txt | grep -c ^[a-z]")
        self.assertIn(f"100% tests passed out of {basic.strip()}\n", results)

        # Configuring also accepts the ordinary browser, which requests icons, too.
        self.shell("apt-get install -qq --no-install-recommends chromium >/dev/null; "
                   "cmake -S . -B build -DCHROMIUM=/usr/bin/chromium")
        results = self.shell("ctest --test-dir build --output-on-failure --no-tests=error "
                             "-L browser")
        self.assertNotIn("did not run", results)


if __name__ == "__main__":
    if subprocess.run("docker info", shell=True, capture_output=True).returncode != 0:
        print("skipped: no Docker engine answers `docker info`")
        sys.exit(77)
    unittest.main()
