#!/usr/bin/env python3
"""Tests of the source files: includes, banned calls, format, and links of documents.

    python3 tests/architecture_test.py [project root]

Prints file:line for each offence. Every rule is a function from a file's path and text to its
offences, so that the rules themselves are tested with samples (class TheRules).

Allowed includes:

    common/           common
    services/contract/  common, services/contract
    services/NAME/    common, services/contract, services/NAME
    services/backup/  common, consensus, services/contract, services/auction, services/backup;
                      its folders in BACKUP_JOBS: services/settings as well
    services/node/    the same, services/gateway and services/node
    services/importers/  as services/backup, and services/accounts and itself
    services/settings/  as services/node, and services/accounts and itself
    services/setup/   the same, and itself
    services/runner/  everything but tests
    frontend/         common, frontend
    consensus/NAME/   a core file: the C++ standard library, common/base, consensus/NAME, and
                      libdeflate for checksums; a driver file: common as well
    evaluation/       common, evaluation: it uses the services over HTTP only
    tests/support/    common, services/contract, tests/support
    other tests       everything

A folder of services/auction includes no later one of AUCTION_LAYERS, and the rules and the book
include nothing of HTTP. A room of the dashboard's views imports only from itself and from common/,
and its folders form no cycle. A part of the book includes no higher one of the table in its
README.md, which also lists the exceptions. A part of the gateway includes no later one of
GATEWAY_LAYERS.

The folders of BACKUP_JOBS need the settings, and the settings need a node and the rest of
services/backup. So a service includes them only from services/setup, from services/runner, or from
their own or a higher layer of BACKUP_JOBS.

Only IMPORTER_USERS, which start a process or read a stored log, include services/importers.

A file of consensus/NAME is a driver file when it lies in a folder `driver` or when its name has one
of the words in DRIVER_WORDS. Some libraries are used in one place only: see LIBRARY_HOMES.
"""

from __future__ import annotations

import graphlib
import posixpath
import re
import subprocess
import sys
import tempfile
import unittest
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Iterator

OUR_FOLDERS = ("common", "services", "frontend", "consensus", "evaluation", "tests")
SKIPPED_FOLDERS = {"node_modules", "__pycache__", "build", "data"}
RECORDINGS = re.compile(r"tests/releases/\d")  # as a release wrote them
VENDOR = "frontend/static/vendor/"  # as npm has them
VIEWS = "frontend/static/views/"
BOOK = "services/auction/book/"
CPP_SUFFIXES = {".h", ".cpp", ".def"}
TEXT_SUFFIXES = CPP_SUFFIXES | {".cmake", ".css", ".html", ".js", ".json", ".md", ".mjs", ".py",
                                ".sh", ".svg", ".toml", ".txt", ".yaml", ".yml"}
TEXT_NAMES = {"Dockerfile", ".clang-format", ".clang-tidy", ".clangd", ".dockerignore", ".gitignore"}

MAX_LINE_CHARACTERS = 100
PAGE_SUFFIXES = {".css", ".html", ".js"}  # of the dashboard
MAX_UPWARD_INCLUDES = 10  # in the book
DRIVER_WORDS = {"client", "driver", "handler", "service", "storage", "store", "transport"}
AUCTION_LAYERS = ("rules", "book", "lot_json", "proofs", "house", "attachments", "cards", "api")
BACKUP_JOBS = {"off_site": 1, "schedule": 2, "restore": 3, "volumes": 3}  # folder and layer
IMPORTER_USERS = ("services/runner/process", "services/backup/stored_log.cpp")
GATEWAY_LAYERS = ("backend/", "requests/", "routes/", "stream/", "health/", "accounts/", "house/",
                  "messages/", "sales/", "lots/", "gateway_service.")

EXAMPLE_PARTICIPANT = "services/runner/deploy/fraud_check/"  # a program of its own

# A library's headers, and the only folders that may include them.
LIBRARY_HOMES = (
    (re.compile(r"archive(_entry)?\.h"), ("services/backup/backup_archive.cpp",)),
    (re.compile(r"CLI/.*"), ("services/runner/main.cpp",)),  # 9,000 lines of templates
    (re.compile(r"cctz/.*"), ("common/zones/",)),
    (re.compile(r"curl/.*"), ("common/http/url.cpp", "common/mail/", "common/web/")),
    (re.compile(r"httplib\.h"), ("common/web/", "tests/http/", "evaluation/bare_http_server.cpp",
                                 EXAMPLE_PARTICIPANT)),
    (re.compile(r"spdlog/.*"), ("common/logging/", EXAMPLE_PARTICIPANT)),
    (re.compile(r"libical/.*|png\.h|qrencode\.h"), ("common/formats/",)),
    (re.compile(r"libpq-fe\.h"), ("common/postgres/",)),
    (re.compile(r"openssl/.*"), ("common/base/crypto.cpp", "common/base/seal.cpp", "common/web/",
                                 "common/base/signature.cpp", "common/http/tls/", "tests/",
                                 "services/accounts/sign_in/passkeys.cpp", "evaluation/load.cpp")),
    (re.compile(r"prometheus/.*"), ("common/metrics/",)),
    (re.compile(r"sqlite3(ext)?\.h"), ("common/storage/", "tests/")),  # tests make its disk fail
    (re.compile(r"unicode/.*"), ("common/texts/", "common/base/utf8.cpp",
                                 "tests/contract/search_test.cpp")),
    (re.compile(r"zstd\.h"), ("common/storage/",)),
    (re.compile(r"doctest(/.*|\.h)"), ("tests/",)),
)

# Clocks, threads, random devices, sockets and file streams. Servers take them from their Host, so
# that the simulator can run them.
MACHINE = re.compile(
    r"\b(?:steady|system|high_resolution)_clock\b|\bclock_gettime\b|\bgettimeofday\b"
    r"|(?<![\w.>])wall_clock_us\s*\(\)"
    r"|\bstd::(?:thread|jthread|async)\b|\bWorker\b"
    r"|\brandom_device\b|\bRAND_bytes\b|(?<![\w.>])random_bytes\s*\("
    r"|(?<!\w)::(?:socket|connect|accept4|open)\s*\(|\bgetaddrinfo\b"
    r"|\bstd::[io]?fstream\b")
MACHINE_HOMES = (
    # LinuxHost and its parts.
    "common/host/", "common/runtime/", "common/base/clock", "common/base/crypto",
    "common/http/client/address_race", "common/http/client/name_cache",
    "common/http/server/http_connection",
    "common/http/server/http_server", "common/http/server/response_sends",
    "common/http/server/stream_sends", "common/storage/files",
    # Does nothing with the simulator's files.
    "common/storage/held_files.cpp",
    # Calls webhooks from its own threads (NotifierOptions::call replaces it).
    "common/web/",
    # Reads the dashboard's files once.
    "common/http/static_files",
    # The command line.
    "services/runner/main.cpp", "services/settings/settings.cpp", "services/backup/stored_log.cpp",
    "services/settings/environment.cpp",
    # Signals, limits and the service manager.
    "services/runner/machine.cpp",
    # Answers at the ports of a real process after its services have ended.
    "services/runner/data_guard/",
    # Checks the network for `gavel publish`.
    "services/runner/package/",
    # The time limits of other programs, which the simulator never runs.
    "common/programs/programs.cpp", "services/backup/off_site/restic.cpp",
    # The countdown of a question in a terminal.
    "services/backup/restore/terminal.cpp",
)

# Where a raw `new` is right: path and the text that follows `new`.
RAW_NEW_ALLOWED: tuple[tuple[str, str], ...] = (
    # The library's interface takes ownership of a bare pointer.
    ("evaluation/bare_http_server.cpp", "httplib::ThreadPool"),
)

# Test folders that run real processes, or time of their own.
NO_UNIT_TESTS = ("tests/system/", "tests/browser/", "tests/simulation/")

STANDARD_HEADERS = set("""
    algorithm any array atomic barrier bit bitset cassert cctype cerrno cfenv cfloat charconv chrono
    cinttypes climits clocale cmath codecvt compare complex concepts condition_variable coroutine
    csetjmp csignal cstdarg cstddef cstdint cstdio cstdlib cstring ctime cuchar cwchar cwctype deque
    exception execution expected filesystem format forward_list fstream functional future
    initializer_list iomanip ios iosfwd iostream istream iterator latch limits list locale map
    memory memory_resource mutex new numbers numeric optional ostream queue random ranges ratio
    regex scoped_allocator semaphore set shared_mutex source_location span sstream stack stdexcept
    stop_token streambuf string string_view strstream syncstream system_error thread tuple
    type_traits typeindex typeinfo unordered_map unordered_set utility valarray variant vector
    version
""".split())


@dataclass(frozen=True)
class Offence:
    path: str
    line: int
    reason: str

    def __str__(self) -> str:
        return f"{self.path}:{self.line}: {self.reason}"


Rule = Callable[[str, str], Iterator[Offence]]

_NOT_CODE = re.compile(
    r"""//[^\n]*|/\*.*?\*/"""                         # comments
    r'''|R"(?P<mark>[^()\s\\]{0,16})\(.*?\)(?P=mark)"'''  # raw strings
    r'''|"(?:\\.|[^"\\\n])*"'''                       # strings
    r"""|(?<![0-9a-fA-F])'(?:\\.|[^'\\\n])+'""",      # characters, not digit separators
    re.DOTALL)


def code_of(text: str) -> str:
    """The text with comments, strings and characters blanked; every line keeps its number."""
    return _NOT_CODE.sub(lambda found: re.sub(r"[^\n]", " ", found.group()), text)


def line_of(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


def is_cpp(path: str) -> bool:
    return Path(path).suffix in CPP_SUFFIXES


_INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*([<"])([^>"\n]*)[>"]', re.MULTILINE)


def includes_of(text: str) -> Iterator[tuple[int, str, str]]:
    """Line, bracket and name of each include outside comments."""
    without_comments = re.sub(r"//[^\n]*|/\*.*?\*/",
                              lambda found: re.sub(r"[^\n]", " ", found.group()), text,
                              flags=re.DOTALL)
    for found in _INCLUDE.finditer(without_comments):
        yield line_of(text, found.start()), found.group(1), found.group(2)


def is_consensus_core(path: str) -> bool:
    parts = Path(path).parts
    if parts[0] != "consensus" or len(parts) < 3:
        return False
    words = set(Path(path).stem.split("_"))
    return "driver" not in parts[2:-1] and not words & DRIVER_WORDS


def allowed_folders(path: str) -> tuple[str, ...]:
    """The folders of ours that a file may include from."""
    parts = Path(path).parts
    own = "/".join(parts[:2]) + "/"
    if parts[0] == "common":
        return ("common/",)
    if parts[0] == "services":
        if parts[1] == "runner":
            return ("common/", "services/", "frontend/", "consensus/")
        stored = ("common/", "consensus/", "services/contract/", "services/auction/",
                  "services/backup/")
        if parts[1] == "backup":
            return (*stored, "services/settings/") if parts[2] in BACKUP_JOBS else stored
        if parts[1] == "importers":
            return (*stored, "services/accounts/", own)
        if parts[1] == "node":
            return (*stored, "services/gateway/", own)
        if parts[1] in ("settings", "setup"):
            return (*stored, "services/gateway/", "services/node/", "services/accounts/",
                    "services/settings/", own)
        return ("common/", "services/contract/", own)
    if parts[0] in ("frontend", "evaluation"):
        return ("common/", parts[0] + "/")
    if parts[0] == "consensus":
        return ("common/base/", own) if is_consensus_core(path) else ("common/", own)
    if parts[:2] == ("tests", "support"):
        return ("common/", "services/contract/", "tests/support/")
    return tuple(folder + "/" for folder in OUR_FOLDERS)


def higher_layers(path: str) -> tuple[str, ...]:
    """The folders that a file must not include from, although allowed_folders() covers them."""
    if path.startswith(("services/backup/", "services/node/", "services/settings/")):
        own = BACKUP_JOBS.get(Path(path).parts[2], 0)
        return tuple(f"services/backup/{job}/" for job, layer in BACKUP_JOBS.items() if layer > own)
    parts = tuple(f"services/gateway/{layer}" for layer in GATEWAY_LAYERS)
    for place, part in enumerate(parts):
        if path.startswith(part):
            return parts[place + 1:]
    folders = tuple(f"services/auction/{layer}/" for layer in AUCTION_LAYERS)
    for place, folder in enumerate(folders):
        if path.startswith(folder):
            http = ("common/http/",) if place < AUCTION_LAYERS.index("lot_json") else ()
            return folders[place + 1:] + http
    return ()


def include_law(path: str, text: str) -> Iterator[Offence]:
    if not is_cpp(path) or Path(path).parts[0] not in OUR_FOLDERS:
        return
    allowed = allowed_folders(path)
    for line, bracket, name in includes_of(text):
        ours = name.split("/")[0] in OUR_FOLDERS
        if bracket == '"' and not ours:
            yield Offence(path, line, f'"{name}": our files are named from the root, others in <>')
        elif bracket == "<" and ours:
            yield Offence(path, line, f"<{name}>: our own files stand in quotes")
        elif name.startswith("services/importers/") and ".." not in name:
            if not path.startswith(("services/importers/", *IMPORTER_USERS)):
                yield Offence(path, line, f"only the start and the restore may include {name}")
        elif ours and (".." in name.split("/") or not name.startswith(allowed)):
            yield Offence(path, line, f"{path} must not include {name}")
        elif name.startswith(higher_layers(path)):
            yield Offence(path, line, f"{name} is in a layer above {path}")
        elif not ours and is_consensus_core(path) and name not in STANDARD_HEADERS | {"libdeflate.h"}:
            yield Offence(path, line, f"a consensus core includes the standard library, not {name}")


def book_parts(readme: str) -> list[str]:
    """The parts of the book, highest first, from the text of its README.md."""
    return re.findall(r"^\| `([\w/]+)` \| \d \|", readme, re.MULTILINE)


def book_exceptions(readme: str) -> list[tuple[str, str]]:
    """File and header of each upward include for which the book's README.md gives a reason."""
    rows = re.findall(r"^\| `(\S+)` \| `(\S+)` \| [^|\s]", readme, re.MULTILINE)
    return [(BOOK + file, BOOK + header) for file, header in rows]


def part_of_book(path: str) -> str:
    folder = posixpath.dirname(path.removeprefix(BOOK))
    return folder + "/" if folder else Path(path).stem


def book_order(parts: list[str], exceptions: list[tuple[str, str]]) -> Rule:
    def rule(path: str, text: str) -> Iterator[Offence]:
        if not is_cpp(path) or not path.startswith(BOOK):
            return
        own = part_of_book(path)
        if own not in parts:
            yield Offence(path, 1, f"{BOOK}README.md does not list the part {own}")
            return
        upward = {name: line for line, _, name in includes_of(text)
                  if name.startswith(BOOK) and part_of_book(name) in parts[:parts.index(own)]}
        for file, header in exceptions:
            if file == path and upward.pop(header, None) is None:
                yield Offence(path, 1, f"{BOOK}README.md has a needless exception for {header}")
        for name, line in upward.items():
            yield Offence(path, line, f"{name} is above {own}: see {BOOK}README.md")
    return rule


def listed_views(readme: str) -> list[str]:
    """The folders of the dashboard's views, from the text of frontend/README.md."""
    table = readme.partition("| folder of `views` |")[2].partition("\n\n")[0]
    return re.findall(r"^\| `([\w/]+)` \|", table, re.MULTILINE)


def view_folder(path: str) -> str:
    """Such as "guest/lots". It is empty for the modules on top of the rooms."""
    return posixpath.dirname(path.removeprefix(VIEWS))


def view_imports(path: str, text: str) -> Iterator[tuple[int, str]]:
    """Line and path of each view that a view imports. Imports of types in JSDoc count, too."""
    if not path.startswith(VIEWS):
        return
    for found in re.finditer(r"""(?:from |import ?\(?)['"](\.[^'"]+)['"]""", text):
        target = posixpath.normpath(posixpath.join(posixpath.dirname(path), found.group(1)))
        if target.startswith(VIEWS):
            yield line_of(text, found.start()), target


def view_rooms(path: str, text: str) -> Iterator[Offence]:
    """Every visitor loads the modules on top of the rooms, so they count as a guest's."""
    room = view_folder(path).partition("/")[0] or "guest"
    for line, target in view_imports(path, text):
        if not target.startswith((f"{VIEWS}{room}/", f"{VIEWS}common/")):
            yield Offence(path, line, f"a module of {room}/ must not import {target}")


def cycle_of_views(files: list[tuple[str, str]]) -> list[str]:
    """Folders of views that import each other in a cycle, or none."""
    order: graphlib.TopologicalSorter[str] = graphlib.TopologicalSorter()
    for path, text in files:
        imported = {view_folder(target) for _, target in view_imports(path, text)}
        order.add(view_folder(path), *imported - {view_folder(path)})
    try:
        order.prepare()
    except graphlib.CycleError as error:
        return sorted(set(error.args[1]))
    return []


def library_homes(path: str, text: str) -> Iterator[Offence]:
    if not is_cpp(path):
        return
    for line, _, name in includes_of(text):
        for pattern, homes in LIBRARY_HOMES:
            if pattern.fullmatch(name) and not path.startswith(homes):
                yield Offence(path, line, f"{name} is included in {' and '.join(homes)} alone")


def line_length(path: str, text: str) -> Iterator[Offence]:
    is_page = path.startswith("frontend/static/") and Path(path).suffix in PAGE_SUFFIXES
    if not is_cpp(path) and not is_page:
        return
    for number, line in enumerate(text.split("\n"), 1):
        if len(line) > MAX_LINE_CHARACTERS:
            yield Offence(path, number, f"{len(line)} characters, at most {MAX_LINE_CHARACTERS}")


def pragma_once(path: str, text: str) -> Iterator[Offence]:
    if path.endswith(".h") and not re.search(r"^#pragma once$", code_of(text), re.MULTILINE):
        yield Offence(path, 1, "a header has #pragma once")


def _matches(path: str, text: str, pattern: str, reason: str) -> Iterator[Offence]:
    code = code_of(text)
    for found in re.finditer(pattern, code):
        yield Offence(path, line_of(code, found.start()), reason)


def no_detach(path: str, text: str) -> Iterator[Offence]:
    if is_cpp(path):
        yield from _matches(path, text, r"\bdetach\s*\(", "a thread has an owner that joins it")


def machine_through_host(path: str, text: str) -> Iterator[Offence]:
    servers = ("common/", "consensus/", "frontend/", "services/")
    if not is_cpp(path) or not path.startswith(servers) or path.startswith(MACHINE_HOMES):
        return
    code = code_of(text)
    for found in MACHINE.finditer(code):
        yield Offence(path, line_of(code, found.start()),
                      f"{found.group()}: take it from the Host (common/host/host.h)")


def no_raw_new(path: str, text: str) -> Iterator[Offence]:
    if not is_cpp(path):
        return
    code = code_of(text)
    # `#include <new>` and `operator new` are no allocations.
    for found in re.finditer(r"(?<!operator )(?<!<)\bnew\b\s*(?=[\w:(<])", code):
        rest = code[found.end():].split("\n")[0]
        if not any(path == where and rest.startswith(what) for where, what in RAW_NEW_ALLOWED):
            yield Offence(path, line_of(code, found.start()), "make_unique or make_shared, not new")


_BLOCK = re.compile(r"\b(if|for|while|switch|catch) \($|\b(else|try|do)$|^$|[;{}:]$")


def head_of_function(code: str, position: int) -> tuple[str, str]:
    """Of the innermost function or lambda: the text before its parameters, and the parameters."""
    def opening(brackets: str, at: int) -> int:
        depth = 1
        while depth > 0 and at > 0:
            at -= 1
            depth += (code[at] == brackets[1]) - (code[at] == brackets[0])
        return at

    while position > 0:
        position = opening("{}", position)
        head = code[max(position - 200, 0):position].rstrip()
        close = re.search(r"\)(\s+(const|mutable|override|final|noexcept))*(\s*->[^(){};]*)?$", head)
        if close is None:
            if _BLOCK.search(head):
                continue
            return head, ""
        end = max(position - 200, 0) + close.start()
        begin = opening("()", end)
        if not _BLOCK.search(code[max(begin - 20, 0):begin + 1]):
            return code[:begin], code[begin + 1:end]
    return "", ""


def coroutines_take_values(path: str, text: str) -> Iterator[Offence]:
    """References, views and a lambda's captures dangle after a suspension."""
    code = code_of(text) if is_cpp(path) else ""
    for found in re.finditer(r"(?<!operator )\bco_(await|return)\b", code):
        before, parameters = head_of_function(code, found.start())
        outside_templates = re.sub(r"std::function<.*?\)>", "", parameters, flags=re.DOTALL)
        if re.search(r"&|\b(string_view|span|initializer_list)\b", outside_templates):
            yield Offence(path, line_of(code, found.start()), "a coroutine takes values")
        elif re.search(r"[^[]\]( *->.*)?$", before[-200:]):
            yield Offence(path, line_of(code, found.start()), "a coroutine captures nothing")


def no_sleep_in_unit_tests(path: str, text: str) -> Iterator[Offence]:
    if is_cpp(path) and path.startswith("tests/") and not path.startswith(NO_UNIT_TESTS):
        yield from _matches(path, text, r"\b(sleep|usleep|nanosleep|sleep_for|sleep_until)\s*\(",
                            "a unit test waits for no time")


_UNFINISHED = re.compile(r"\b(" + "TO" + "DO|FIX" + "ME)\\b")  # split: this file is checked too


def nothing_unfinished(path: str, text: str) -> Iterator[Offence]:
    for found in _UNFINISHED.finditer(text):
        yield Offence(path, line_of(text, found.start()), f"{found.group()}: do it, or say why not")


def no_trailing_space(path: str, text: str) -> Iterator[Offence]:
    for number, line in enumerate(text.split("\n"), 1):
        if line != line.rstrip():
            yield Offence(path, number, "white space at the end of the line")


def one_newline_at_the_end(path: str, text: str) -> Iterator[Offence]:
    if text and (not text.endswith("\n") or text.endswith("\n\n")):
        yield Offence(path, text.count("\n") + (not text.endswith("\n")),
                      "a file ends in one newline")


def links_of(path: str, text: str) -> Iterator[tuple[int, str]]:
    """Line and target of each relative link of a Markdown document, without its anchor."""
    if not path.endswith(".md"):
        return
    prose = re.sub(r"^```.*?^```$|`[^`\n]*`", lambda found: re.sub(r"[^\n]", " ", found.group()), text,
                   flags=re.MULTILINE | re.DOTALL)
    for found in re.finditer(r"\]\(([^)\s#]+)[^)\s]*\)", prose):
        if "://" not in found.group(1):
            yield line_of(prose, found.start()), found.group(1)


def files_of(root: Path) -> Iterator[tuple[str, str]]:
    """Path from the root and text of each file that the rules speak about."""
    def walk(folder: Path) -> Iterator[Path]:
        for entry in sorted(folder.iterdir()):
            if entry.is_symlink():
                continue
            if entry.is_dir():
                if entry.name not in SKIPPED_FOLDERS and not entry.name.startswith("."):
                    yield from walk(entry)
            elif entry.suffix in TEXT_SUFFIXES or entry.name in TEXT_NAMES:
                yield entry

    for file in walk(root):
        path = file.relative_to(root).as_posix()
        if not RECORDINGS.match(path) and not path.startswith(VENDOR):
            # Not universal newlines: a carriage return is white space at the end of a line.
            yield path, file.read_bytes().decode("utf-8")


def project_root() -> Path:
    return Path(__file__).resolve().parent.parent


class TheTree(unittest.TestCase):
    """The rules, applied to every file."""

    root = project_root()
    files: list[tuple[str, str]] = []

    @classmethod
    def setUpClass(cls) -> None:
        cls.files = list(files_of(cls.root))

    def report(self, offences: list[str]) -> None:
        if offences:
            self.fail("\n" + "\n".join(offences))

    def obeys(self, rule: Rule) -> None:
        offences = [str(offence) for path, text in self.files for offence in rule(path, text)]
        self.report(offences)

    def test_the_tree_is_there(self) -> None:
        paths = {path for path, _ in self.files}
        self.assertIn("common/limits.h", paths)
        self.assertIn("tests/main.cpp", paths)

    def test_every_include_of_ours_exists(self) -> None:
        paths = {path for path, _ in self.files}
        offences = [f"{path}:{line}: there is no {name}"
                    for path, text in self.files if is_cpp(path)
                    for line, bracket, name in includes_of(text)
                    if bracket == '"' and name.split("/")[0] in OUR_FOLDERS and name not in paths]
        self.report(offences)

    def test_links_of_documents_lead_to_existing_files(self) -> None:
        offences = [f"{path}:{line}: there is no {target}" for path, text in self.files
                    for line, target in links_of(path, text)
                    if not (self.root / path).parent.joinpath(target).exists()]
        self.report(offences)

    def test_include_law(self) -> None:
        self.obeys(include_law)

    def test_no_part_of_the_book_includes_a_higher_one_without_a_reason(self) -> None:
        readme = dict(self.files)[BOOK + "README.md"]
        parts, exceptions = book_parts(readme), book_exceptions(readme)
        self.obeys(book_order(parts, exceptions))
        self.assertLessEqual(len(exceptions), MAX_UPWARD_INCLUDES)
        sources = {path for path, _ in self.files if is_cpp(path) and path.startswith(BOOK)}
        self.assertCountEqual(parts, set(map(part_of_book, sources)))
        self.report([f"there is no {file}" for file, _ in exceptions if file not in sources])

    def test_a_room_of_views_imports_only_from_itself_and_from_common(self) -> None:
        self.obeys(view_rooms)

    def test_the_folders_of_views_form_no_cycle(self) -> None:
        self.assertEqual(cycle_of_views(self.files), [])

    def test_the_readme_lists_the_folders_of_views(self) -> None:
        folders = {view_folder(path) for path, _ in self.files if path.startswith(VIEWS)}
        self.assertCountEqual(listed_views(dict(self.files)["frontend/README.md"]), folders - {""})

    def test_libraries_stay_in_their_homes(self) -> None:
        self.obeys(library_homes)

    def test_lines_are_short(self) -> None:
        self.obeys(line_length)

    def test_headers_are_included_once(self) -> None:
        self.obeys(pragma_once)

    def test_no_thread_is_detached(self) -> None:
        self.obeys(no_detach)

    def test_the_machine_is_reached_through_the_host(self) -> None:
        self.obeys(machine_through_host)

    def test_no_raw_new(self) -> None:
        self.obeys(no_raw_new)

    def test_coroutines_take_values(self) -> None:
        self.obeys(coroutines_take_values)

    def test_unit_tests_do_not_sleep(self) -> None:
        self.obeys(no_sleep_in_unit_tests)

    def test_nothing_is_left_unfinished(self) -> None:
        self.obeys(nothing_unfinished)

    def test_no_white_space_at_the_end_of_a_line(self) -> None:
        self.obeys(no_trailing_space)

    def test_files_end_in_one_newline(self) -> None:
        self.obeys(one_newline_at_the_end)

    def test_a_clone_has_unix_line_endings_where_git_prefers_those_of_windows(self) -> None:
        if not (self.root / ".git").exists():
            self.skipTest("the tree is no git repository")
        with tempfile.TemporaryDirectory(prefix="gavel-clone-") as clone:
            subprocess.run(["git", "clone", "--quiet", "--config", "core.autocrlf=true",
                            str(self.root), clone], check=True)
            rows = subprocess.run(["git", "-C", clone, "ls-files", "--eol"], check=True,
                                  capture_output=True, text=True).stdout.splitlines()
        self.assertTrue(rows)
        # Line endings in the index and in the working tree, the attribute, the path.
        self.report([row for row in rows for index, tree, kind, *_ in [row.split()]
                     if index[2:] != tree[2:]
                     or ("crlf" in tree or "mixed" in tree) and kind != "attr/-text"])


class TheRules(unittest.TestCase):
    """A rule that never caught anything proves nothing."""

    def lines(self, rule: Rule, path: str, text: str) -> list[int]:
        return [offence.line for offence in rule(path, text)]

    def test_code_is_what_remains_without_comments_and_strings(self) -> None:
        rows = (
            ("a /* new\nx */ b // new\nc", "a ______\n____ b ______\nc"),
            ('"new \\" new" d', "____________ d"),
            ('R"(new " new)" e', "______________ e"),
            ("'\"' f 1'000'000 g", "___ f 1'000'000 g"),
        )
        for text, expected in rows:
            self.assertEqual(code_of(text), expected.replace("_", " "))

    def test_include_law(self) -> None:
        rows = (
            ("common/a/x.h", '"common/b/y.h"', True),
            ("common/a/x.h", '"services/auction/y.h"', False),
            ("common/a/x.h", '"frontend/y.h"', False),
            ("common/a/x.h", '"tests/support/y.h"', False),
            ("services/auction/x.h", '"common/b/y.h"', True),
            ("services/auction/x.h", '"services/auction/y.h"', True),
            ("services/auction/x.h", '"services/history/y.h"', False),
            ("services/auction/x.h", '"services/auction_two/y.h"', False),
            ("services/auction/x.h", '"services/auction/../history/y.h"', False),
            ("services/auction/x.h", '"frontend/y.h"', False),
            ("services/auction/x.h", '"consensus/raft/y.h"', False),
            ("services/auction/lot_json/x.h", '"services/auction/book/y.h"', True),
            ("services/auction/lot_json/x.h", '"common/http/y.h"', True),
            ("services/auction/lot_json/x.h", '"services/auction/house/y.h"', False),
            ("services/auction/book/sale/x.h", '"services/auction/lot_json/y.h"', False),
            ("services/auction/book/x.h", '"common/http/y.h"', False),
            ("services/gateway/lots/x.h", '"services/gateway/backend/y.h"', True),
            ("services/gateway/gateway_service.cpp", '"services/gateway/lots/y.h"', True),
            ("services/gateway/backend/x.h", '"services/gateway/stream/y.h"', False),
            ("services/gateway/lots/x.h", '"services/gateway/gateway_service.h"', False),
            ("services/backup/x.cpp", '"consensus/raft/y.h"', True),
            ("services/backup/x.cpp", '"services/node/y.h"', False),
            ("services/node/x.cpp", '"services/backup/y.h"', True),
            ("services/node/x.cpp", '"services/runner/y.h"', False),
            ("services/node/x.cpp", '"services/backup/schedule/y.h"', False),
            ("services/node/x.cpp", '"services/settings/y.h"', False),
            ("services/backup/x.cpp", '"services/settings/y.h"', False),
            ("services/backup/origin/x.cpp", '"services/backup/off_site/y.h"', False),
            ("services/backup/off_site/x.cpp", '"services/backup/y.h"', True),
            ("services/backup/off_site/x.cpp", '"services/settings/y.h"', True),
            ("services/backup/off_site/x.cpp", '"services/backup/schedule/y.h"', False),
            ("services/backup/schedule/x.cpp", '"services/backup/off_site/y.h"', True),
            ("services/backup/schedule/x.cpp", '"services/setup/y.h"', False),
            ("services/backup/restore/x.cpp", '"services/runner/y.h"', False),
            ("services/backup/volumes/x.cpp", '"services/backup/restore/y.h"', True),
            ("services/backup/schedule/x.cpp", '"services/backup/restore/y.h"', False),
            ("services/settings/x.cpp", '"services/backup/y.h"', True),
            ("services/settings/house/x.cpp", '"services/node/y.h"', True),
            ("services/settings/x.cpp", '"services/backup/off_site/y.h"', False),
            ("services/settings/x.cpp", '"services/setup/y.h"', False),
            ("services/settings/x.cpp", '"services/runner/y.h"', False),
            ("services/setup/x.cpp", '"services/backup/schedule/y.h"', True),
            ("services/setup/x.cpp", '"services/settings/y.h"', True),
            ("services/setup/x.cpp", '"services/runner/y.h"', False),
            ("services/gateway/x.cpp", '"services/settings/y.h"', False),
            ("services/runner/x.cpp", '"services/history/y.h"', True),
            ("services/runner/x.cpp", '"consensus/raft/y.h"', True),
            ("services/runner/x.cpp", '"frontend/y.h"', True),
            ("services/runner/x.cpp", '"tests/support/y.h"', False),
            ("services/runner/process_services.cpp", '"services/importers/a/y.h"', True),
            ("services/backup/stored_log.cpp", '"services/importers/a/y.h"', True),
            ("services/backup/x.cpp", '"services/importers/a/y.h"', False),
            ("services/runner/commands/x.cpp", '"services/importers/a/y.h"', False),
            ("services/accounts/x.cpp", '"services/importers/a/y.h"', False),
            ("services/importers/a/x.cpp", '"services/importers/a/y.h"', True),
            ("services/importers/a/x.cpp", '"services/accounts/y.h"', True),
            ("services/importers/a/x.cpp", '"services/runner/y.h"', False),
            ("frontend/x.h", '"frontend/y.h"', True),
            ("frontend/x.h", '"services/gateway/y.h"', False),
            ("evaluation/x.h", '"evaluation/y.h"', True),
            ("evaluation/x.h", '"common/http/y.h"', True),
            ("evaluation/x.h", '"services/gateway/y.h"', False),
            ("services/gateway/x.h", '"evaluation/y.h"', False),
            ("consensus/raft/core.h", '"consensus/raft/y.h"', True),
            ("consensus/raft/core.h", '"consensus/two_phase_commit/y.h"', False),
            ("consensus/raft/core.h", '"common/limits.h"', False),
            ("consensus/raft/core.h", '"common/base/bytes.h"', True),
            ("consensus/raft/core.h", "<vector>", True),
            ("consensus/raft/core.h", "<libdeflate.h>", True),
            ("consensus/raft/core.h", "<sys/socket.h>", False),
            ("consensus/raft/core.h", "<nlohmann/json.hpp>", False),
            ("consensus/raft/raft_driver.h", '"common/limits.h"', True),
            ("consensus/raft/driver/loop.h", '"common/limits.h"', True),
            ("consensus/raft/raft_driver.h", '"services/auction/y.h"', False),
            ("tests/support/x.h", '"common/a/y.h"', True),
            ("tests/support/x.h", '"services/auction/y.h"', False),
            ("tests/auction/x.cpp", '"services/auction/y.h"', True),
            ("common/a/x.h", '"y.h"', False),
            ("common/a/x.h", '"../b/y.h"', False),
            ("common/a/x.h", "<common/b/y.h>", False),
            ("common/a/x.h", "<nlohmann/json.hpp>", True),
        )
        for path, name, allowed in rows:
            with self.subTest(path=path, include=name):
                expected = [] if allowed else [2]
                self.assertEqual(self.lines(include_law, path, f"\n#include {name}\n"), expected)
                self.assertEqual(self.lines(include_law, path, f"// #include {name}\n"), [])

    def test_view_rooms(self) -> None:
        rows = (
            ("guest/a/x.js", "import { y } from '../../common/y.js';", True),
            ("staff/a/x.js", "import { y } from '../b/y.js';", True),
            ("common/x.js", "import { y } from '../../parts/y.js';", True),
            ("views.js", "import { y } from './guest/a/y.js';", True),
            ("views.js", "import { y } from './staff/a/y.js';", False),
            ("guest/a/x.js", "import { y } from '../../staff/a/y.js';", False),
            ("guest/a/x.js", "/** @type {import('../../staff/a/y.js').Y} */", False),
            ("staff/a/x.js", "import { y } from '../../guest/a/y.js';", False),
            ("common/x.js", "import { y } from '../guest/a/y.js';", False),
            ("common/x.js", "import { y } from '../staff/a/y.js';", False),
            ("guest/a/x.js", "import '../../views.js';", False),
        )
        for path, text, allowed in rows:
            with self.subTest(path=path, text=text):
                self.assertEqual(self.lines(view_rooms, VIEWS + path, text), [] if allowed else [1])

    def test_cycle_of_views(self) -> None:
        files = [(VIEWS + "staff/a/x.js", "import './y.js'; import './b/x.js';"),
                 (VIEWS + "staff/a/b/x.js", "import '../../c/x.js';")]
        self.assertEqual(cycle_of_views(files), [])
        files.append((VIEWS + "staff/c/y.js", "import '../a/y.js';"))
        self.assertEqual(cycle_of_views(files), ["staff/a", "staff/a/b", "staff/c"])

    def test_links_are_relative_and_outside_of_code(self) -> None:
        text = "[a](b.md#c)\n```\n[a](b)\n```\n`[a](b)` [a](#c) [a](http://b) ![a](../b.png)\n"
        self.assertEqual(list(links_of("x.md", text)), [(1, "b.md"), (5, "../b.png")])
        self.assertEqual(list(links_of("x.py", text)), [])

    def test_book_order(self) -> None:
        readme = ("| `a/b/` | 2 | top |\n| `a/` | 2 | middle |\n| `c` | 1 | bottom |\n"
                  "| `c.cpp` | `a/x.h` | a reason |\n| `c.h` | `a/x.h` | |\n")
        rule = book_order(book_parts(readme), book_exceptions(readme))
        rows = (
            ("a/b/x.h", "c.h", []),
            ("a/x.h", "a/y.h", []),
            ("a/x.h", "a/b/x.h", [2]),
            ("c.cpp", "a/x.h", []),
            ("c.h", "a/x.h", [2]),  # its exception has no reason
            ("c.cpp", "a/y.h", [1, 2]),  # its exception is for another header
            ("d/x.h", "c.h", [1]),
        )
        for path, name, expected in rows:
            with self.subTest(path=path, include=name):
                text = f'\n#include "{BOOK}{name}"\n'
                self.assertEqual(self.lines(rule, BOOK + path, text), expected)

    def test_library_homes(self) -> None:
        rows = (
            ("common/web/x.cpp", "<httplib.h>", True),
            ("common/storage/x.cpp", "<httplib.h>", False),
            ("services/gateway/x.cpp", "<httplib.h>", False),
            ("common/zones/x.cpp", "<cctz/time_zone.h>", True),
            ("services/accounts/x.cpp", "<cctz/time_zone.h>", False),
            ("common/base/seal.cpp", "<openssl/evp.h>", True),
            ("services/accounts/x.cpp", "<openssl/evp.h>", False),
            ("common/logging/x.h", "<spdlog/logger.h>", True),
            ("services/gateway/x.cpp", "<spdlog/spdlog.h>", False),
            ("common/storage/x.cpp", "<sqlite3.h>", True),
            ("services/history/x.cpp", "<sqlite3.h>", False),
            ("tests/history/x.h", "<sqlite3.h>", True),
            ("common/http/x.cpp", "<doctest/doctest.h>", False),
            ("services/history/x.cpp", '"common/storage/sqlite.h"', True),
        )
        for path, name, allowed in rows:
            with self.subTest(path=path, include=name):
                expected = [] if allowed else [1]
                self.assertEqual(self.lines(library_homes, path, f"#include {name}\n"), expected)

    def test_line_length_counts_characters(self) -> None:
        self.assertEqual(self.lines(line_length, "x.h", "x" * 100 + "\n" + "x" * 101 + "\n"), [2])
        self.assertEqual(self.lines(line_length, "x.h", "\u2026" * 100 + "\n"), [])
        self.assertEqual(self.lines(line_length, "x.md", "x" * 101), [])
        self.assertEqual(
            self.lines(line_length, "frontend/static/app.js", "x" * 101), [1])

    def test_pragma_once(self) -> None:
        self.assertEqual(self.lines(pragma_once, "x.h", "#pragma once\n"), [])
        self.assertEqual(self.lines(pragma_once, "x.h", "// #pragma once\n"), [1])
        self.assertEqual(self.lines(pragma_once, "x.cpp", ""), [])

    def test_no_detach(self) -> None:
        self.assertEqual(self.lines(no_detach, "x.cpp", "\nthread.detach();"), [2])
        self.assertEqual(self.lines(no_detach, "x.cpp", "// detach()\nchunk_detacher();"), [])

    def test_machine_through_host(self) -> None:
        for bad in ("std::chrono::steady_clock::now()", "auto now = wall_clock_us();",
                    "std::thread t;", "Worker worker_;", "std::random_device device;",
                    "random_bytes(8)", "::open(path)", "std::ifstream file(path);"):
            self.assertEqual(self.lines(machine_through_host, "services/a/x.cpp", bad), [1], bad)
            self.assertEqual(self.lines(machine_through_host, "common/host/x.cpp", bad), [], bad)
            self.assertEqual(self.lines(machine_through_host, "tests/a/x.cpp", bad), [], bad)
        for good in ("host.wall_clock_us()", "host->random_bytes(8)", "Storage::open(path)",
                     "std::this_thread::yield();", "// std::thread"):
            self.assertEqual(self.lines(machine_through_host, "services/a/x.cpp", good), [], good)

    def test_no_raw_new(self) -> None:
        for bad in ("auto* a = new int;", "new Thing(1)", "new (place) Thing", "f(new ::T)"):
            self.assertEqual(self.lines(no_raw_new, "x.cpp", bad), [1], bad)
        for good in ("// a new one", '"a new one"', "#include <new>", "int new_one;", "renew x",
                     "void* operator new(size_t);"):
            self.assertEqual(self.lines(no_raw_new, "x.cpp", good), [], good)

    def test_coroutines_take_values(self) -> None:
        body = " { if (a) { for (auto& x : y) { try { co_await g(); } catch (E& e) {} } } }"
        for bad in ("Task<> A::f(const B& b) const", "Task<> f(int a, std::string_view b)",
                    "auto f = [this](int a) -> Task<>", "auto f = [&]() mutable -> Task<>"):
            self.assertEqual(self.lines(coroutines_take_values, "x.cpp", bad + body), [1], bad)
        for good in ("Task<> A::f(B b, const char* c)", "auto f = [](int a) -> Task<>",
                     "Task<> f(std::function<void(const B&)> g)", "void e(B& b) {} Task<> f()"):
            self.assertEqual(self.lines(coroutines_take_values, "x.cpp", good + body), [], good)

    def test_no_sleep(self) -> None:
        bad = "std::this_thread::sleep_for(1s);"
        self.assertEqual(self.lines(no_sleep_in_unit_tests, "tests/common/x.cpp", bad), [1])
        self.assertEqual(self.lines(no_sleep_in_unit_tests, "tests/x.cpp", "sleep (1);"), [1])
        self.assertEqual(self.lines(no_sleep_in_unit_tests, "tests/system/x.cpp", bad), [])
        self.assertEqual(self.lines(no_sleep_in_unit_tests, "tests/x.cpp", "// sleep(1)"), [])

    def test_text_rules(self) -> None:
        self.assertEqual(self.lines(nothing_unfinished, "x.md", "a\n" + "TO" + "DO: b"), [2])
        self.assertEqual(self.lines(nothing_unfinished, "x.md", "mastodon"), [])
        self.assertEqual(self.lines(no_trailing_space, "x.md", "a\nb \nc\t\nd\r\n"), [2, 3, 4])
        self.assertEqual(self.lines(one_newline_at_the_end, "x.md", "a\nb"), [2])
        self.assertEqual(self.lines(one_newline_at_the_end, "x.md", "a\n\n"), [2])
        self.assertEqual(self.lines(one_newline_at_the_end, "x.md", "a\n"), [])
        self.assertEqual(self.lines(one_newline_at_the_end, "x.md", ""), [])


if __name__ == "__main__":
    if len(sys.argv) > 1 and not sys.argv[1].startswith("-"):
        TheTree.root = Path(sys.argv.pop(1)).resolve()
    unittest.main(verbosity=2)  # with the reasons of skipped cases
