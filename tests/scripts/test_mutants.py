#!/usr/bin/env python3
"""The planted bugs are patches that fit the tree, and the product has none of them."""

import re
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "scripts"))

from mutants import PATCHES, known_bugs, patched_files  # noqa: E402

SIMULATION = ROOT / "tests/simulation"
SWITCH = re.compile(r'\bmutated\("(\w+)"\)')


def sources(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*") if path.suffix in (".h", ".cpp", ".def")]


def replaced_texts(patch: Path) -> list[tuple[str, str]]:
    """For each hunk, the path of its file and the lines that it expects there."""
    found = []
    for path, hunks in re.findall(r"^\+\+\+ b/(.+)\n((?:[-+ @].*\n)+)", patch.read_text(), re.M):
        for hunk in re.split(r"^@@.*\n", hunks, flags=re.M)[1:]:
            found.append((path, "".join(re.findall(r"^[- ](.*\n)", hunk, re.M))))
    return found


def bugs_of_the_simulated_world() -> set[str]:
    """The bugs of simulated clients, disks and networks, which need no patch."""
    findings = (SIMULATION / "server/findings.h").read_text()
    section = findings.split("// In the simulated clients")[1].split("// In ")[0]
    switched = {name for path in sources(SIMULATION) for name in SWITCH.findall(path.read_text())}
    return switched | set(re.findall(r"^ +(\w+),", section, re.M))


class Mutants(unittest.TestCase):
    maxDiff = None

    def test_all_patches_apply_together(self) -> None:
        planted = {name for contents in patched_files().values()
                   for name in SWITCH.findall(contents.decode())}
        self.assertCountEqual(planted, [patch.stem for patch in PATCHES])

    def test_each_hunk_fits_only_one_place(self) -> None:
        # git applies a hunk at the nearest match, so moved lines could displace an ambiguous one.
        for patch in PATCHES:
            with self.subTest(patch.name):
                hunks = replaced_texts(patch)
                self.assertNotEqual(hunks, [])
                for path, text in hunks:
                    self.assertEqual((ROOT / path).read_text().count("\n" + text), 1, text)

    def test_each_patch_says_what_it_breaks_and_has_only_its_own_switch(self) -> None:
        for patch in PATCHES:
            with self.subTest(patch.name):
                sentence, diff = patch.read_text().split("diff --git", 1)
                self.assertRegex(sentence, r"\w\.\n\n$")
                self.assertEqual(set(SWITCH.findall(diff)), {patch.stem})

    def test_each_listed_bug_has_a_patch_and_each_patch_is_listed(self) -> None:
        listed = known_bugs("raft") | known_bugs("two-phase") | known_bugs("server")
        self.assertCountEqual(listed,
                              [patch.stem for patch in PATCHES] + [*bugs_of_the_simulated_world()])

    def test_the_list_has_the_bugs_that_the_simulator_of_servers_knows(self) -> None:
        findings = (SIMULATION / "server/findings.cpp").read_text()
        names = re.findall(r'"(\w+)"', findings.split("bug_names[] = {")[1].split("}")[0])
        self.assertEqual(names, ["none", *known_bugs("server")])

    def test_the_product_has_no_planted_bug(self) -> None:
        product = [path for folder in ("common", "consensus", "services")
                   for path in sources(ROOT / folder)]
        self.assertIn(ROOT / "consensus/raft/election.cpp", product)
        self.assertEqual([path for path in product
                          if re.search(r"\bmutated\b|\bplant(ed)?_", path.read_text())], [])


if __name__ == "__main__":
    unittest.main()
