"""The manual is true to the program: its commands work, its links lead somewhere, and it has the
settings and commands that `gavel --help` lists.

The `sh` blocks of a page run in order, in a folder of their own. Free ports on loopback replace the
default ones, and the host `first` is this machine. Wrappers of `gavel` and `curl` start servers in
the background and end streams. A block that cannot run here follows a line
`<!-- not run: REASON -->`. A line `# prints: TEXT` is the whole output of the command before it.
"""

import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness.command import run_gavel
from harness.faults import CheckedTest, watch_lines
from harness.gavel_process import EXECUTABLE, ROOT, clean_environment, free_port
from harness.waiting import limit_s

# The ports that pages name. Nothing listens on that of the webhook's receiver.
PORTS = {"GATEWAY_PORT": 8000, "AUCTION_SERVICE_PORT": 8001, "BIDDING_SERVICE_PORT": 8002,
         "HISTORY_SERVICE_PORT": 8003, "NOTIFIER_SERVICE_PORT": 8004, "ACCOUNTS_SERVICE_PORT": 8005,
         "FRONTEND_PORT": 8080, "COORDINATOR_PORT": 9100, "RECEIVER_PORT": 9000}
JOINING_PORTS = ("GATEWAY_PORT", "AUCTION_SERVICE_PORT", "BIDDING_SERVICE_PORT",
                 "HISTORY_SERVICE_PORT", "NOTIFIER_SERVICE_PORT", "ACCOUNTS_SERVICE_PORT",
                 "FRONTEND_PORT")
BLOCK = re.compile(r"^(?:<!-- not run: (?P<reason>.+) -->\n)?"
                   r"```(?P<language>.*)\n(?P<text>(?s:.*?))^```$", re.MULTILINE)
LANGUAGES = {"sh", "text", "ini", "json", "js", "sql", "cpp", "yaml"}
SHELL_COMMAND = re.compile(r"^\s*(curl|gavel|sudo|docker|python3|scripts/\w+)( |$)", re.MULTILINE)
STARTS_A_SERVER = re.compile(r"(^| )(gavel|scripts/run) *(#|$)", re.MULTILINE)

# Starts a server in the background, and returns when it is ready. Commands run unchanged.
GAVEL_WRAPPER = """#!/bin/bash
[[ $# -eq 0 ]] || exec "$EXECUTABLE" "$@"
runs() { grep -qs '^State:.[^Z]' "/proc/$1/status"; }
export BIND_ADDRESS=127.0.0.1
if [[ -n ${JOIN-} ]]; then  # another machine, with its own data and ports
    export DATA_DIR=joined $JOINING_PORTS
elif [[ -z ${SERVICE-} ]]; then  # the machine restarts
    for pid in $(cat running); do
        kill "$pid"
        while runs "$pid"; do sleep 0.05; done
    done
    : >running
fi
ready() {
    if [[ -n ${SERVICE-} ]]; then
        grep -qs 'listening on' "servers/$1"
    else
        "$EXECUTABLE" probe "http://127.0.0.1:$FRONTEND_PORT/readyz" >/dev/null 2>&1
    fi
}
(exec "$EXECUTABLE" >"servers/$BASHPID" 2>&1 </dev/null) &
echo $! >>running
until ready $!; do
    runs $! || exit 1
    sleep 0.1
done
"""

# Fails unless the status is 2xx. A stream ends at its first event.
CURL_WRAPPER = """#!/bin/bash
for option in "$@"; do
    [[ $option != -N ]] || exec grep --quiet '^event:' <("$CURL" --silent "$@")
done
exec "$CURL" --silent --show-error --fail --retry 20 --retry-delay 1 "$@"
"""


def documents() -> list[Path]:
    found = []
    for folder, folders, files in os.walk(ROOT):
        folders[:] = [name for name in folders
                      if name not in ("build", "node_modules", "data") and name[0] != "."]
        found += [Path(folder, name) for name in files if name.endswith(".md")]
    return sorted(found)


def prose(text: str) -> str:
    return BLOCK.sub("", text)


def commands(text: str) -> str:
    return "".join(block["text"] for block in BLOCK.finditer(text)
                   if block["language"] == "sh" and not block["reason"])


def anchors(text: str) -> set[str]:
    """Of the headings, as GitHub makes them."""
    titles = (re.sub(r"\]\(.*?\)", "", title)
              for title in re.findall(r"^#+ (.*)", prose(text), re.MULTILINE))
    return {re.sub(r"[^\w -]", "", title).lower().replace(" ", "-") for title in titles}


def links(text: str) -> list[str]:
    """The targets within the tree."""
    found = re.findall(r"\]\(([^)\s]+)\)", re.sub(r"`[^`\n]*`", "", prose(text)))
    return [target for target in found if "://" not in target]


def broken_links(document: Path) -> list[str]:
    def works(link: str) -> bool:
        path, _, anchor = link.partition("#")
        target = document.parent / path if path else document
        return target.exists() and (not anchor or anchor in anchors(target.read_text()))

    return [link for link in links(document.read_text()) if not works(link)]


def write_program(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


# jq 1.6 prints 120.00 as 120, and jq 1.7 keeps the zeros.
SHORTEST_NUMBERS = (r"sed -E -e :again -e "
                    r"'s/(^|[:,[])(-?[0-9]+)(\.0+|(\.[0-9]*[1-9])0+)([],}]|$)/\1\2\4\5/; t again'")


def run_commands(text: str) -> tuple[int, str]:
    """The exit status, and the output of the commands and their servers."""
    if not STARTS_A_SERVER.search(text):
        text = f"gavel\n{text}"
    ports = {name: str(free_port()) for name in PORTS}
    free = {str(default): ports[name] for name, default in PORTS.items()}
    text = re.sub(r"(?<=:)\d{4}\b", lambda port: free[port[0]], text)
    text = re.sub(r"\n# prints: (.*)",
                  lambda line: f" | {SHORTEST_NUMBERS} | diff <(echo {shlex.quote(line[1])}) -",
                  text)
    text = text.replace("first:", "127.0.0.1:")
    with tempfile.TemporaryDirectory(prefix="gavel-documents-") as folder:
        scratch = Path(folder)
        (scratch / "servers").mkdir()
        (scratch / "running").touch()
        (scratch / "evaluation").symlink_to(ROOT / "evaluation")
        for path in ("build/run/gavel", "scripts/run", "bin/gavel"):
            write_program(scratch / path, GAVEL_WRAPPER)
        write_program(scratch / "bin/curl", CURL_WRAPPER)
        environment = clean_environment() | ports | {
            "PATH": f"{scratch}/bin:{os.environ['PATH']}", "PYTHONDONTWRITEBYTECODE": "1",
            "EXECUTABLE": os.path.abspath(EXECUTABLE), "CURL": str(shutil.which("curl")),
            "JOINING_PORTS": " ".join(f"{name}={free_port()}" for name in JOINING_PORTS)}
        with open(scratch / "output", "wb") as output:
            process = subprocess.Popen(
                ["bash", "-exo", "pipefail", "-c", text], cwd=scratch, env=environment,
                start_new_session=True, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(limit_s(60))
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)  # with its servers
        logs = [scratch / "output", *(scratch / "servers").iterdir()]
        texts = [log.read_text(errors="replace") for log in logs]
        watch_lines("\n".join(texts).splitlines())
        return process.wait(), "\n".join(text[-2_500:] for text in texts)


class Commands(CheckedTest):
    def test_every_command_works(self) -> None:
        pages = {path: text for path in documents() if (text := commands(path.read_text()))}
        self.assertIn(ROOT / "README.md", pages)
        self.allow_fault("failed delivery: .* to webhook .* cannot be reached",
                         "nothing listens on the port of the webhook's receiver")
        del pages[ROOT / "docs/operators/tour.md"]  # test_cluster_script.py runs it on a cluster
        for document, text in pages.items():
            with self.subTest(str(document.relative_to(ROOT))):
                status, output = run_commands(text)
                self.assertEqual(status, 0, output)

    def test_a_refused_request_fails_its_page(self) -> None:
        status, output = run_commands("curl localhost:8000/api/absent | cat\ntrue\n")
        self.assertEqual(status, 22, output)

    def test_another_output_than_the_printed_one_fails_its_page(self) -> None:
        status, output = run_commands("echo 12\n# prints: 1\ntrue\n")
        self.assertEqual(status, 1, output)

    def test_only_the_last_zeros_of_decimals_do_not_count(self) -> None:
        status, output = run_commands(
            """echo '[120.00,0.50,1.05,100,"1.0"]'\n# prints: [120,0.5,1.05,100,"1.0"]\n""")
        self.assertEqual(status, 0, output)

    def test_a_volunteer_signs_in_again_to_the_same_account(self) -> None:
        page = (ROOT / "docs/organisers/running-a-sale.md").read_text()
        [rescue] = [block["text"] for block in BLOCK.finditer(page) if "link" in block["text"]]
        status, output = run_commands(commands(page) + f"""
sign_in() {{ curl -c cookies localhost:8000/api/sign_in -d '{{"link": "'$1'", "name": "Olga"}}'; }}
sign_in $(gavel link)
({rescue.replace("sudo ", "")}) >printed
sign_in $(cat printed) | jq .account.number
# prints: 1
""")
        self.assertEqual(status, 0, output)

    def test_commands_are_only_in_sh_blocks(self) -> None:
        for document in documents():
            with self.subTest(str(document.relative_to(ROOT))):
                text = document.read_text()
                self.assertNotRegex(prose(text), r"\n\n {4}|```")
                for block in BLOCK.finditer(text):
                    self.assertIn(block["language"], LANGUAGES)
                    if block["language"] != "sh":
                        self.assertNotRegex(block["text"], SHELL_COMMAND)


class Links(unittest.TestCase):
    maxDiff = None

    def test_every_link_has_its_file_and_heading(self) -> None:
        broken = {str(path): found for path in documents() if (found := broken_links(path))}
        self.assertEqual(broken, {})

    def test_a_missing_file_or_heading_is_found(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            page = Path(folder, "a.md")
            page.write_text("# A `b`: c\n[x](#a-b-c) [x](a.md#d) [x](b.md)\n```sh\n# d\n```\n")
            self.assertEqual(broken_links(page), ["a.md#d", "b.md"])

    def test_the_index_lists_every_page(self) -> None:
        docs = ROOT / "docs"
        pages = {str(path.relative_to(docs)) for path in docs.rglob("*.md")}
        self.assertEqual(pages - set(links((docs / "README.md").read_text())), {"README.md"})

    def test_no_two_pages_have_one_name_since_they_are_served_from_one_folder(self) -> None:
        names = [path.name for path in (ROOT / "docs").rglob("*.md")]
        self.assertCountEqual(names, set(names))

    def test_the_route_in_the_readme_is_that_of_the_gateway_and_its_description(self) -> None:
        blocks = list(BLOCK.finditer((ROOT / "README.md").read_text()))
        for language, path in (("cpp", "services/gateway/lots/auctions_api.cpp"),
                               ("json", "services/contract/api/auctions.json")):
            [code] = [block["text"] for block in blocks if block["language"] == language]
            source = (ROOT / path).read_text()
            for part in code.split("\n\n"):
                self.assertIn(" ".join(part.split()), " ".join(source.split()))


class Help(unittest.TestCase):
    def setUp(self) -> None:
        self.help = run_gavel("--help").stdout
        self.page = (ROOT / "docs/operators/configuration.md").read_text()
        self.first_column = " ".join(re.findall(r"^\| (.*?) \|", self.page, re.MULTILINE))

    def test_the_manual_has_the_settings_of_the_help(self) -> None:
        # A name begins a line, or follows the default of another port.
        listed = set(re.findall(r"(?:^  |\d\)  +)([A-Z][A-Z_]+)", self.help, re.MULTILINE))
        self.assertIn("DATA_DIR", listed)
        self.assertEqual(set(re.findall(r"`([A-Z_]+)`", self.first_column)), listed)

    def test_the_manual_has_the_defaults_of_the_help(self) -> None:
        # Only defaults of one word are compared, since the two texts describe the others freely.
        rows = re.findall(r"^\| `([A-Z_]+)` \| `?([^ `|]+)`? \|", self.page, re.MULTILINE)
        self.assertIn(("GATEWAY_PORT", "8000"), rows)
        for name, default in rows:
            # An entry ends with its default. After it come another port, or another name.
            entry = re.search(rf"(?:^|\d\) +)  {name}\s.*?\(([^()]*)\)(?:  |$(?!\n   ))",
                              self.help, re.MULTILINE | re.DOTALL)
            self.assertEqual(entry and entry[1].partition(": ")[0], default, name)

    def test_the_manual_has_the_commands_of_the_help(self) -> None:
        section = "".join(re.findall(r"^Commands .*:\n((?:  .*\n)+)", self.help, re.MULTILINE))
        listed = set(re.findall(r"^  ([a-z-]+) ", section, re.MULTILINE))
        self.assertIn("backup", listed)
        self.assertEqual(set(re.findall(r"`gavel ([a-z][a-z-]*)", self.first_column)), listed)


if __name__ == "__main__":
    unittest.main()
