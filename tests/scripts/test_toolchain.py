#!/usr/bin/env python3
"""scripts/run says what a system lacks before it installs anything. Its commands are fakes."""

import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DEBIAN_12 = {"cmake": "3.25.1-1", "clang-19": "1:19.1.7-3~deb12u1"}
DEBIAN_13 = {"cmake": "3.31.6-2", "clang-19": "1:19.1.7-3+b1"}
UBUNTU_22_04 = {"cmake": "3.22.1-1ubuntu1"}


def policy(packages: dict[str, str]) -> str:
    """The script of an apt-cache whose lists have these versions."""
    return "\n".join(f"[[ ! {name} =~ $2 ]] || echo '  Candidate: {version}'"
                     for name, version in packages.items()) or "true"


class Toolchain(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "scripts").mkdir()
        for name in ("run", "common.bash"):  # all that the Dockerfile has copied at this step
            shutil.copy(ROOT / "scripts" / name, self.folder / "scripts")
        for name in ("bash", "basename", "dirname", "env", "sed", "sort"):
            (self.folder / name).symlink_to(str(shutil.which(name)))
        self.apt_calls = self.folder / "calls"

    def fake(self, command: str, script: str) -> None:
        (self.folder / command).write_text(f"#!/usr/bin/env bash\n{script}\n")
        (self.folder / command).chmod(0o755)

    def fake_apt(self, before_update: dict[str, str], after_update: dict[str, str]) -> None:
        self.apt_calls.write_text("")
        self.fake("id", "echo 0")
        self.fake("dpkg-query", "exit 1")
        self.fake("apt-get", 'echo "$*" >>calls')
        self.fake("apt-cache", f"if [[ $(<calls) == *update* ]]; then\n{policy(after_update)}\n"
                               f"else\n{policy(before_update)}\nfi")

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

    def test_debian_installs_with_empty_outdated_or_current_lists(self) -> None:
        for packages in (DEBIAN_12, DEBIAN_13):
            for lists in ({}, {"cmake": packages["cmake"]}, packages):
                with self.subTest(packages=packages, lists=lists):
                    self.fake_apt(lists, packages)
                    self.assertEqual(self.install(), "")
                    self.assertRegex(self.apt_calls.read_text(), "install .* clang-19 .* cmake ")

    def test_an_old_system_is_refused_without_calling_apt_get(self) -> None:
        self.fake_apt(UBUNTU_22_04, UBUNTU_22_04)
        self.assertIn("3.22.1", self.assert_lacks("clang 19", "CMake 3.25"))
        self.assert_lacks("CMake 3.25", CXX="g++")
        self.assertEqual(self.apt_calls.read_text(), "")

    def test_an_old_system_with_empty_lists_is_refused_before_the_installation(self) -> None:
        self.fake_apt({}, UBUNTU_22_04)
        self.assert_lacks("clang 19", "CMake 3.25")
        self.assertNotIn("install", self.apt_calls.read_text())

    def test_an_old_system_works_with_its_own_cmake_and_another_compiler(self) -> None:
        self.fake_apt(UBUNTU_22_04, UBUNTU_22_04)
        self.fake("cmake", "echo cmake version 4.0.2")
        self.assert_lacks("clang 19")
        self.install(CXX="g++")
        self.assertNotRegex(self.apt_calls.read_text(), "clang|cmake")

    def test_an_old_cmake_on_the_path_hides_that_of_debian(self) -> None:
        self.fake_apt(DEBIAN_12, DEBIAN_12)
        self.fake("cmake", "echo cmake version 3.9.6")
        self.assert_lacks("CMake 3.25")

    def test_a_missing_network_is_not_mistaken_for_an_old_system(self) -> None:
        self.fake_apt({}, {})
        self.fake("apt-get", "[[ $* == *update ]]")
        self.assertIn("apt-get could not install", self.install(2))

    def test_without_apt_the_tools_must_be_on_the_path(self) -> None:
        self.assert_lacks("clang 19", "CMake 3.25")
        self.fake("cmake", "echo cmake version 3.25.0")
        self.assert_lacks("clang 19")
        self.install(CXX="g++")
        self.fake("c++", "true")
        self.assertRegex(self.install(), r"lacks clang 19.* with c\+\+.*docker compose up")
        self.fake("clang++", "echo 'clang version 20.1.8 (Fedora 20.1.8-1.fc42)'")
        self.assertNotIn("lacks", self.install())

    def test_the_script_requires_the_same_cmake_as_the_build(self) -> None:
        [minimum] = re.findall(r"cmake_minimum_required\(VERSION ([\d.]+)",
                               (ROOT / "CMakeLists.txt").read_text())
        self.assert_lacks(f"CMake {minimum}", CXX="g++")


if __name__ == "__main__":
    unittest.main()
