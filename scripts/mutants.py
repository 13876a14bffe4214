"""Plants the known bugs of tests/simulation/mutants in a copy of the tree."""

import configparser
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
FOLDER = ROOT / "tests/simulation/mutants"
PATCHES = sorted(FOLDER.glob("*.patch"))
# Each patched file begins with this line, so that no patch has to add it.
DECLARATION = '#include "tests/simulation/planted_mutant.h"\n#line 1\n'


def known_bugs(simulator: str) -> dict[str, int]:
    """The bugs that this simulator must find, each with the seed at which the search begins."""
    table = configparser.ConfigParser(allow_no_value=True, delimiters=" ")
    table.read_string((FOLDER / "mutants.txt").read_text())
    return {name: int(seed or 1) for name, seed in table[simulator].items()}


def paths_in(patch: Path) -> list[str]:
    return [line.removeprefix("+++ b/") for line in patch.read_text().splitlines()
            if line.startswith("+++ b/")]


def patched_files() -> dict[str, bytes]:
    """The contents of the files that the patches change, by path, with all bugs planted."""
    paths = {path for patch in PATCHES for path in paths_in(patch)}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for path in paths:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(ROOT / path, folder / path)
        # Within a repository, git would silently skip the paths outside the working directory.
        alone = os.environ | {"GIT_CEILING_DIRECTORIES": str(folder.parent)}
        stale = [patch.name for patch in PATCHES
                 if subprocess.run(["git", "apply", patch], cwd=folder, env=alone).returncode != 0]
        if stale:
            raise RuntimeError(f"these patches do not apply: {', '.join(stale)}; "
                               f"{FOLDER / 'README.md'} explains how to refresh them")
        return {path: DECLARATION.encode() + (folder / path).read_bytes() for path in paths}


def update_copy(copy: Path) -> None:
    """Makes `copy` the tree with all bugs. Unchanged files keep their times, for the next build."""
    patched = patched_files()
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.check_output(command, cwd=ROOT, text=True)
    paths = {path for path in listed.split("\0") if (ROOT / path).is_file()}
    for file in list(copy.rglob("*")):
        old = file.relative_to(copy)
        if file.is_file() and old.parts[0] != "build" and str(old) not in paths:
            file.unlink()
    for path in paths:
        contents = patched.get(path) or (ROOT / path).read_bytes()
        file = copy / path
        if not file.exists() or file.read_bytes() != contents:
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(contents)
            shutil.copymode(ROOT / path, file)
