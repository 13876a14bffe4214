#!/usr/bin/env python3
"""Configuring names all missing packages at once, and the scripts limit their jobs by memory."""

import re
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def in_scripts(command):
    """Returns the words that a command prints after scripts/common.bash was read."""
    return subprocess.check_output(["bash", "-euo", "pipefail", "-c",
                                    f". scripts/common.bash; {command}"],
                                   cwd=ROOT, text=True).split()


def packages_of(*lists):
    entries = in_scripts("echo " + " ".join(f"${{{name}[@]}}" for name in lists))
    return {entry.split(":")[-1] for entry in entries}


class Packages(unittest.TestCase):
    def setUp(self):
        self.build = self.enterContext(tempfile.TemporaryDirectory())

    def configure(self, *options):
        """Returns the exit status, and the packages of the one command that is proposed."""
        done = subprocess.run(["cmake", "-S", ROOT, "-B", self.build, *options], text=True,
                              capture_output=True)
        commands = re.findall(r"apt-get install --no-install-recommends (.*)", done.stderr)
        self.assertEqual(len(commands), 1, done.stderr)
        return done.returncode, set(commands[0].split())

    def listed_tests(self, *options):
        done = subprocess.run(["ctest", "--test-dir", self.build, "--show-only", *options],
                              text=True, capture_output=True, check=True)
        return set(re.findall(r"Test +#\d+: (\w+)", done.stdout)), done.stderr

    def test_one_error_names_the_packages_of_the_build_and_of_the_tests(self):
        hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON"
                  for name in ("CLI11", "spdlog", "doctest")]
        status, named = self.configure(*hidden, "-DCCTZ_LIBRARY=OFF", "-DESBUILD=OFF")
        self.assertEqual(status, 1)
        self.assertLessEqual(
            {"libcli11-dev", "libspdlog-dev", "libcctz-dev", "esbuild", "doctest-dev"}, named)
        self.assertNotIn("libssl-dev", named)

    def test_only_a_plain_ctest_leaves_out_the_tests_whose_packages_are_missing(self):
        status, named = self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_doctest=ON")
        self.assertEqual(status, 0)
        self.assertIn("doctest-dev", named)

        tests, message = self.listed_tests()
        self.assertIn("doctest-dev", message)
        self.assertIn("raft_simulation", tests)
        self.assertNotIn("auction_test", tests)
        self.assertIn("auction_test", self.listed_tests("-C", "all")[0])

    def test_the_scripts_install_each_package_that_configuring_can_name(self):
        text = (ROOT / "scripts/cmake/packages.cmake").read_text()
        for_build, for_tests = (set(re.findall(rf"^ *{macro}\((\S+)", text, re.MULTILINE))
                                for macro in ("gavel_needs", "gavel_tests_need"))
        libraries = {name for name in packages_of("build_packages") if name.endswith("-dev")}
        self.assertEqual(libraries - for_build, packages_of("optional_packages") | {"libc6-dev"})
        self.assertLessEqual(for_build, packages_of("build_packages"))
        self.assertIn("doctest-dev", for_tests)
        self.assertLessEqual(for_tests, packages_of("test_packages", "browser_packages"))


class PrecompiledHeaders(unittest.TestCase):
    def test_a_second_build_compiles_nothing(self):
        build = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run(["cmake", "-S", ROOT, "-B", build, "-DGAVEL_TESTS=OFF"], check=True,
                       capture_output=True)
        first, second = (subprocess.check_output(["cmake", "--build", build, "--target",
                                                  "gavel_zones"], text=True) for _ in range(2))
        self.assertIn("Precompiling", first)
        self.assertNotRegex(second, "Precompiling|Building")


class Jobs(unittest.TestCase):
    def jobs(self, megabytes=None, **limits):
        """The number of jobs with 16 processors. The limits are those of a container."""
        files = {"meminfo": megabytes and f"MemFree: 1 kB\nMemAvailable:  {megabytes * 1024} kB",
                 "memory.max": limits.get("version_2"),
                 "memory/memory.limit_in_bytes": limits.get("version_1")}
        with tempfile.TemporaryDirectory() as root:
            for path, text in files.items():
                if text:
                    Path(root, path).parent.mkdir(parents=True, exist_ok=True)
                    Path(root, path).write_text(f"{text}\n")
            [jobs] = in_scripts(f"proc={root} cgroup={root}; nproc() {{ echo 16; }}; parallel_jobs")
        return int(jobs)

    def test_each_processor_has_a_job_if_the_memory_is_enough_or_unknown(self):
        self.assertEqual(self.jobs(32000, version_2="max"), 16)
        self.assertEqual(self.jobs(32000, version_1=2**63 - 4096), 16)
        self.assertEqual(self.jobs(), 16)

    def test_the_memory_of_the_machine_or_the_container_limits_the_jobs(self):
        self.assertEqual(self.jobs(4000), 3)
        self.assertEqual(self.jobs(4000, version_2=2**35), 3)
        self.assertEqual(self.jobs(32000, version_2=2**33), 6)
        self.assertEqual(self.jobs(32000, version_1=2**32), 3)

    def test_one_job_always_runs(self):
        self.assertEqual(self.jobs(300), 1)


if __name__ == "__main__":
    unittest.main()
