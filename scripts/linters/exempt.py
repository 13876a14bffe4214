#!/usr/bin/env python3
"""The list of files that are older than the linters, in exempt.txt.

    exempt.py new LANGUAGE   prints the files that it does not list: cpp, javascript or python
    exempt.py check          fails if it lists a file that does not exist
    exempt.py update         writes it again: the files of the commit in its first line, wherever
                             git finds that they have moved. Only this needs the history.
"""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

LIST = Path(__file__).resolve().with_name("exempt.txt")
ROOT = LIST.parents[2]
SUFFIXES = {".h": "cpp", ".cpp": "cpp", ".py": "python",
            ".js": "javascript", ".mjs": "javascript", ".cjs": "javascript"}
VENDOR = "frontend/static/vendor/"
INTERPRETERS = {b"python": "python", b"node": "javascript"}


def git(*arguments: str) -> list[str]:
    """The lines of its output."""
    done = subprocess.run(["git", "-c", "core.quotePath=false", *arguments], cwd=ROOT, text=True,
                          capture_output=True, check=False)
    if done.returncode != 0:
        sys.exit(f"git {' '.join(arguments)}: {done.stderr.strip()}")
    return done.stdout.splitlines()


def language_of(path: str) -> str | None:
    """None also for a library, and for a file that does not exist."""
    file = ROOT / path
    if not file.is_file() or path.startswith(VENDOR):
        return None
    if file.suffix:
        return SUFFIXES.get(file.suffix)
    with file.open("rb") as content:
        line = content.readline(100)
    return next((language for program, language in INTERPRETERS.items()
                 if line.startswith(b"#!") and program in line), None)


def follow(paths: set[str], changes: list[str]) -> None:
    """Applies lines of `git diff --name-status`."""
    for status, *names in (line.split("\t") for line in changes if line):
        # With -B, a file is "copied" if it has moved and another one has taken its path.
        if status[0] in "DRC" and names[0] in paths:
            paths.remove(names[0])
            paths.update(names[1:])


def update(title: str) -> None:
    commit = title.split()[-1]
    if commit not in git("rev-list", "HEAD"):
        sys.exit(f"this clone lacks the commit {commit}; run `git fetch --unshallow`")
    paths = set(git("ls-tree", "-r", "--name-only", commit))
    # Commit by commit, since a file that was moved and later changed may be unlike its origin.
    detection = ("--name-status", "-B", "-M", "-l0")
    follow(paths, git("log", "--reverse", "--topo-order", "--format=", *detection, f"{commit}.."))
    follow(paths, git("diff", *detection, "HEAD"))
    LIST.write_text("\n".join([title, *sorted(filter(language_of, paths))]) + "\n")


def main(arguments: list[str]) -> None:
    title, *exempt = LIST.read_text().splitlines()
    if len(arguments) == 2 and arguments[0] == "new":
        present = git("ls-files", "--cached", "--others", "--exclude-standard")
        for path in sorted(set(present) - set(exempt)):
            if language_of(path) == arguments[1]:
                print(path)
    elif arguments == ["check"]:
        missing = [path for path in exempt if not (ROOT / path).is_file()]
        if missing:
            sys.exit("\n".join(f"{LIST.name}: there is no {path}" for path in missing))
    elif arguments == ["update"]:
        update(title)
    else:
        sys.exit(__doc__)


if __name__ == "__main__":
    main(sys.argv[1:])
