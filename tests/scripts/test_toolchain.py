#!/usr/bin/env python3
"""scripts/run says what a system lacks before it installs anything. Its commands are fakes."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class Toolchain(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "scripts").mkdir()
        for name in ("run", "common.bash"):  # all that the Dockerfile has copied at this step
            shutil.copy(ROOT / "scripts" / name, self.folder / "scripts")
        for name in ("bash", "basename", "dirname", "env", "sed", "sort"):
            (self.folder / name).symlink_to(str(shutil.which(name)))
        self.apt_calls = self.folder / "calls"
        self.apt_calls.write_text("")
        self.fake("id", "echo 0")
        self.fake("dpkg-query", "exit 1")
        self.fake("apt-get", 'echo "$*" >>calls')
        self.fake("g++", "echo 'x86_64-conda-linux-gnu-g++ (conda-forge gcc 16.2.0-7) 16.2.0'")
        self.fake("cmake", "echo cmake version 4.4.0")

    def fake(self, command: str, script: str) -> None:
        (self.folder / command).write_text(f"#!/usr/bin/env bash\n{script}\n")
        (self.folder / command).chmod(0o755)

    def install(self, status: int = 0, **variables: str) -> str:
        done = subprocess.run(["scripts/run", "--install-only"], cwd=self.folder, text=True,
                              env={"PATH": str(self.folder), **variables}, capture_output=True)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stderr

    def assert_lacks(self, *tools: str, **variables: str) -> str:
        message = self.install(2, **variables)
        self.assertEqual(tuple(re.findall(r"^  (\w+ [\d.]+)", message, re.MULTILINE)), tools)
        self.assertIn("docker compose up", message)
        return message

    def test_with_the_tools_on_the_path_only_other_packages_are_installed(self) -> None:
        self.assertEqual(self.install(), "")
        self.assertRegex(self.apt_calls.read_text(), "install .* libspdlog-dev ")
        self.assertNotRegex(self.apt_calls.read_text(), r" (g\+\+|clang\S*|cmake) ")

    def test_the_tools_of_debian_are_refused_without_calling_apt_get(self) -> None:
        self.fake("g++", "echo 'g++ (Debian 12.2.0-14+deb12u1) 12.2.0'")
        self.fake("cmake", "echo cmake version 3.31.6")
        self.assertRegex(self.assert_lacks("GCC 16", "CMake 4.4"), r"(?s)12\.2\.0.*3\.31\.6")
        self.assertEqual(self.apt_calls.read_text(), "")

    def test_versions_are_compared_as_numbers(self) -> None:
        self.fake("g++", "echo 'g++ (GCC) 9.5.0'")
        self.fake("cmake", "echo cmake version 4.10.1")
        self.assert_lacks("GCC 16")

    def test_a_mac_is_sent_to_docker_although_its_compiler_has_a_high_version(self) -> None:
        self.fake("g++", "echo 'Apple clang version 17.0.0 (clang-1700.0.13.5)'")
        self.assertIn("Linux", self.assert_lacks(OSTYPE="darwin24"))
        self.assertEqual(self.apt_calls.read_text(), "")

    def test_a_missing_compiler_is_named_unless_the_user_chooses_one(self) -> None:
        (self.folder / "g++").unlink()
        self.assert_lacks("GCC 16")
        self.install(CXX="g++-16")

    def test_a_missing_network_is_not_mistaken_for_an_old_system(self) -> None:
        self.fake("apt-get", "[[ $* == *update ]]")
        self.assertIn("apt-get could not install", self.install(2))

    def test_the_scripts_and_the_image_have_the_versions_that_the_build_requires(self) -> None:
        [cmake] = re.findall(r"cmake_minimum_required\(VERSION ([\d.]+)",
                             (ROOT / "CMakeLists.txt").read_text())
        [gcc] = re.findall(r"_GLIBCXX_RELEASE >= (\d+)",
                           (ROOT / "scripts/cmake/compiler.cmake").read_text())
        for name in ("g++", "cmake"):
            (self.folder / name).unlink()
        self.assert_lacks(f"GCC {gcc}", f"CMake {cmake}")
        self.assertEqual(re.findall(r" (?:gxx|cmake)=(\S+)", (ROOT / "Dockerfile").read_text()),
                         [gcc, cmake])

    def test_the_tests_refuse_an_older_node(self) -> None:
        shutil.copy(ROOT / "scripts/test", self.folder / "scripts")
        self.fake("nproc", "echo 2")
        self.fake("node", "echo v18.20.4")
        done = subprocess.run(["scripts/test"], cwd=self.folder, text=True,
                              env={"PATH": str(self.folder)}, capture_output=True)
        self.assertEqual(done.returncode, 2)
        self.assertIn("Node.js 26 or later (found only 18.20.4)", done.stderr)


if __name__ == "__main__":
    unittest.main()
