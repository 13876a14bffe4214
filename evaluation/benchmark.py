#!/usr/bin/env python3
"""Measures a Gavel platform over HTTP: `python3 benchmark.py http://localhost:8000`.

Two modes:

* The loop (default): create an auction, bid, close, read the history; 50 times, one request after
  the other. It shows how long a lone client waits. The lines `Latency avg` and `Throughput` count
  whole iterations of these four requests.
* Load (`--duration` or any other load option): many connections bid for some seconds. It shows how
  many bids a second the platform accepts and how latency is distributed, and afterwards reads every
  auction back to see that each accepted bid is there exactly once.

Exit status: 0 all is well; 1 something measured was wrong (errors, missing bids); 2 the command
line is wrong, or the server cannot be reached or creates no auction.
"""

from __future__ import annotations

import argparse
import json
import os
import secrets
import sys
import time
from collections import Counter
from pathlib import Path
from typing import Callable, Mapping, TextIO

from http_exchange import (Client, DEFAULT_URL, ExchangeError, NotHTTP, Response, Target,
                           TargetError, error_kind, resolve_target)
from load import (ACCEPTED, LoadResult, LoadSettings, REFUSED, WorkerDied, auction_id_of,
                  create_auctions, refusal, run_load, verify)
from report import ERRORS, Report, Samples, html_report, json_report, summarize, text_report

EXIT_OK, EXIT_WRONG, EXIT_USAGE = 0, 1, 2
BUSY_SHARE = 0.9  # of a core: above it the benchmark waits for itself
LOOP_STEPS = ("create", "bid", "close", "history")
DEFAULT_ITERATIONS = 50
# Any of these options asks for load. By default each connection has an auction.
LOAD_DEFAULTS = {"connections": 16, "duration": 10.0, "warmup": 1.0, "auctions": None,
                 "hopeless": 0.0, "rate": None, "processes": 1, "seed": 0, "no_keys": False}


class CannotStart(Exception):
    """The measurement could not begin. The text is one line that says what to do."""


class WrongAnswer(Exception):
    """An answer came, and breaks the contract."""


def creates_nothing(target: Target, error: ExchangeError) -> CannotStart:
    """The advice for a server that does not create the first auction."""
    advice = {"status 401": "the benchmark needs a server without accounts",
              "status 503": "wait until the server is ready"}.get(
        error.kind, f"give the address of the gateway or the dashboard, such as {DEFAULT_URL}")
    return CannotStart(f"{target.url} creates no auction ({error}); {advice}")


class Loop:
    """Create, bid, close, read the history, one request after the other on one connection."""

    def __init__(self, client: Client, arguments: argparse.Namespace, run: str):
        self._client = client
        self._run = run
        self._lean = arguments.lean
        self._check = not arguments.no_verify
        self._began = time.perf_counter()
        self._outcomes = {name: Samples() for name in (*LOOP_STEPS, ERRORS)}
        self._errors: Counter = Counter()
        self._iterations_s: list[float] = []
        self._ids: list[str] = []
        self._history: Response | None = None  # the last one

    def measure(self, iterations: int, on_progress: Callable[[int], None]) -> Report:
        """A wrong answer ends its iteration, a connection that fails ends the loop, Ctrl-C too.
        `CannotStart` if the first auction is refused."""
        report = Report(
            "loop", self._client.target.url, time.time(), 0.0,
            {"iterations": iterations, "connections": 1, "lean": self._lean}, self._outcomes,
            "every valid answer: create, bid, close and history of each iteration, one after the "
            "other on one connection", self._iterations_s, error_kinds=self._errors)
        try:
            for number in range(iterations):
                try:
                    self._iterate(number)
                except WrongAnswer as error:
                    self._errors[str(error)] += 1
                on_progress(number + 1)
        except ExchangeError as error:
            self._errors[error.kind] += 1
            report.notes.append("a request got no answer, so the loop ended early")
        except KeyboardInterrupt:
            report.interrupted = True
        report.window_s = time.perf_counter() - self._began
        if complete := len(self._iterations_s):
            report.facts["Iterations"] = (
                f"{complete} of {iterations} complete, "
                f"{sum(self._iterations_s) / complete * 1e3:.2f} ms on average")
            if self._check:
                self._check_history(report)
        report.client = {"retries": self._client.retries,
                         "received_bytes": self._client.received_bytes}
        return report

    def _iterate(self, number: int) -> None:
        began = time.perf_counter()
        created = self._step("create", "", {
            "name": f"Benchmark {self._run} #{number}", "description": "Benchmark item",
            "starting_bid": 10 + number, "duration_seconds": 120}, number)
        try:
            auction_id = auction_id_of(created.json())
        except ExchangeError as error:
            raise WrongAnswer(f"{error.kind} to create") from None
        bid = self._step("bid", f"/{auction_id}/bid", {"bidder": "bot", "amount": 20 + number},
                         number)
        closed = self._step("close", f"/{auction_id}/close", {}, number)
        self._history = self._step("history")
        self._iterations_s.append(time.perf_counter() - began)
        self._ids.append(auction_id)
        if self._check and not self._lean:
            self._expect("bid", bid, "current_bid", 20 + number)
            self._expect("close", closed, "status", "CLOSED")

    def _step(self, name: str, path: str = "", body: dict | None = None,
              number: int = 0) -> Response:
        """One timed request. With `--lean` an answer without a body (204) is right as well."""
        started = time.perf_counter()

        def add(outcome: str) -> None:
            now = time.perf_counter()
            self._outcomes[outcome].add(now - started, now - self._began)

        try:
            response = self._client.get("/api/history") if body is None else self._client.post(
                f"/api/auctions{path}", body, f"{self._run}-{number}-{name}",
                self._lean and name != "create")
        except ExchangeError:
            add(ERRORS)
            raise
        if response.status != (201 if name == "create" else 200) and not (
                self._lean and response.status == 204):
            if name == "create" and number == 0:
                raise creates_nothing(self._client.target, refusal(response))
            add(ERRORS)
            raise WrongAnswer(f"status {response.status} to {name}")
        add(name)
        return response

    @staticmethod
    def _expect(step: str, response: Response, name: str, wanted: object) -> None:
        try:
            found = response.json()["auction"][name]
        except (ExchangeError, TypeError, KeyError):
            raise WrongAnswer(f"unexpected answer to {step}") from None
        if found != wanted:
            raise WrongAnswer(f"wrong {name} in the answer to {step}")

    def _check_history(self, report: Report) -> None:
        """The last history must have three events of every auction: created, bid, closed."""
        try:
            listed = Counter((event["auction_id"], event["event_type"])
                             for event in self._history.json()["events"])
        except (ExchangeError, TypeError, KeyError):
            self._errors["unexpected answer to history"] += 1
            return
        wanted = [(auction_id, kind) for auction_id in self._ids
                  for kind in ("created", "bid", "closed")]
        there = sum(listed[event] == 1 for event in wanted)
        report.facts["History"] = (f"{there} of {len(wanted)} events of this run are there exactly "
                                   "once")
        if there < len(wanted):
            self._errors["history event missing or doubled"] += len(wanted) - there


# Load

def load_notes(settings: LoadSettings, result: LoadResult) -> list[str]:
    """Limits of the measurement that a reader must know."""
    notes = []
    if max(result.cpu_shares) > BUSY_SHARE:
        notes.append(
            f"a load process used {max(result.cpu_shares):.0%} of a core: latencies include "
            "waiting within the benchmark and the server could do more; add --processes or lower "
            "--rate")
    if result.unsent:
        notes.append(
            f"{result.unsent} bids were due and could not be sent by the end: the rate was not "
            "kept up, and the latencies are lower bounds; add --connections or lower --rate")
    if 0 < len(result.outcomes[ACCEPTED]) + len(result.outcomes[REFUSED]) < 1000:
        notes.append("fewer than 1,000 samples: p99.9 is the maximum")
    if result.retries:
        notes.append(f"{result.retries} bids were sent again over a new connection, with the same "
                     "idempotency key, since the server had closed theirs")
    return notes


def load_report(settings: LoadSettings, result: LoadResult, started_unix_s: float) -> Report:
    def plural(count: int, noun: str, ending: str = "s") -> str:
        return f"{count} {noun}{ending if count != 1 else ''}"

    closed = settings.rate is None
    counted = ("every bid after the warm-up that was answered, accepted or refused; latency "
               + ("from when it was sent" if closed else
                  "from when it was due, waiting included")
               + "; the verification counts the warm-up's bids too")
    rates = {name: summarize(result.outcomes[name], result.window_s)["per_second"]
             for name in (ACCEPTED, REFUSED)}
    facts = {"Accepted": f"{rates[ACCEPTED]:.2f} bids/s",
             "Refused": f"{rates[REFUSED]:.2f} bids/s",
             "Load": f"{plural(settings.connections, 'connection')} in "
                     f"{plural(settings.processes, 'process', 'es')}, "
                     f"{plural(settings.auctions, 'auction')}, "
                     f"{'closed loop' if closed else f'open loop, {settings.rate:g} bids/s due'}, "
                     f"{settings.hopeless:.0%} hopeless, "
                     f"{'lean' if settings.lean else 'full'} answers",
             "Client": f"{' + '.join(f'{share:.2f}' for share in result.cpu_shares)} cores busy, "
                       f"{result.received_bytes / 1e6:.1f} MB received"}
    shown = {name: getattr(settings, name) for name in (
        "connections", "processes", "auctions", "duration_s", "warmup_s", "hopeless", "rate",
        "lean", "keys", "timeout_s", "seed", "run")}
    client = {"cpu_shares": [round(share, 3) for share in result.cpu_shares],
              "received_bytes": result.received_bytes, "retries": result.retries,
              "reconnects": result.reconnects, "hopeless_sent": result.hopeless,
              "unsent": result.unsent}
    return Report("load", settings.target.url, started_unix_s, result.window_s, shown,
                  result.outcomes, counted, facts=facts, error_kinds=result.error_kinds,
                  warmup_errors=result.warmup_errors, notes=load_notes(settings, result),
                  interrupted=result.interrupted, client=client)


def close_auctions(client: Client, ids: list[str], run: str) -> int:
    """Closes the run's auctions, so that the next user of the platform finds none of them open.
    Returns how many could not be closed."""
    failed = 0
    for auction_id in ids:
        try:
            response = client.post(f"/api/auctions/{auction_id}/close", {},
                                   f"{run}-close-{auction_id}", lean=True)
            failed += response.status >= 300
        except ExchangeError:
            failed += 1
            if failed >= 3:  # the server is gone; do not wait for a time limit each
                return len(ids)
    return failed


def measure_load(client: Client, settings: LoadSettings, check: bool,
                 on_progress: Callable[[tuple[int, ...]], None]) -> Report:
    """Creates auctions, runs the load, reads the auctions back, closes them."""
    try:
        ids = create_auctions(client, settings.run, settings.auctions)
    except ExchangeError as error:
        raise creates_nothing(settings.target, error) from None
    started_unix_s = time.time()
    result = run_load(settings, ids, on_progress)
    report = load_report(settings, result, started_unix_s)
    try:
        if check:
            report.verification = verify(client, settings, result).as_json()
        not_closed = close_auctions(client, ids, settings.run)
        if not_closed:
            report.notes.append(f"{not_closed} auctions of this run could not be closed")
    except KeyboardInterrupt:
        report.interrupted = True
        report.notes.append("interrupted while the auctions were read back: not all is verified"
                            if check else "interrupted while the auctions were being closed")
    return report


# The command line

class Parser(argparse.ArgumentParser):
    """Says in one line what is wrong."""

    def error(self, message: str):
        self.exit(EXIT_USAGE, f"{self.prog}: {message} (see --help)\n")


def number(kind: Callable, low: float, high: float, above: bool = False) -> Callable[[str], float]:
    """An argument type: a number from `low` (or, with `above`, greater than it) to `high`."""

    def convert(text: str):
        try:
            value = kind(text)
        except ValueError:
            raise argparse.ArgumentTypeError(f"'{text}' is not a number") from None
        if not low <= value <= high or (above and value == low):
            raise argparse.ArgumentTypeError(
                f"{text} is out of range ({'above ' if above else ''}{low:g} to {high:g})")
        return value

    return convert




def make_parser() -> Parser:
    parser = Parser(
        prog="benchmark.py", formatter_class=argparse.RawDescriptionHelpFormatter,
        description=__doc__, allow_abbrev=False)
    parser.add_argument("target", nargs="?", metavar="URL",
                        help="the gateway's or the dashboard's address, or the name of an "
                             f"environment variable that holds it (default: $BASE_URL, "
                             f"else {DEFAULT_URL})")
    both = parser.add_argument_group("both modes")
    both.add_argument("--lean", action="store_true",
                      help="ask for answers without all bids (Prefer: return=minimal)")
    both.add_argument("--timeout", type=number(float, 0, 3600, above=True), default=10.0,
                      metavar="SECONDS",
                      help="after which a request counts as an error (default: 10)")
    both.add_argument("--json", nargs="?", const="-", metavar="FILE",
                      help="results as JSON; without FILE to standard output, and the text then "
                           "to standard error")
    both.add_argument("--html", nargs="?", const="benchmark.html", metavar="FILE",
                      help="a report with plots (default: benchmark.html)")
    both.add_argument("--no-verify", action="store_true", help="do not check what the server keeps")
    loop = parser.add_argument_group("loop")
    loop.add_argument("--iterations", type=number(int, 1, 10_000_000), metavar="N",
                      help=f"how often (default: {DEFAULT_ITERATIONS})")
    load = parser.add_argument_group("load; any of these asks for it")
    for name, kind, metavar, text in (
            ("duration", number(float, 0, 3600, above=True), "SECONDS",
             "how long to measure (default: 10)"),
            ("warmup", number(float, 0, 3600), "SECONDS",
             "load before that, not measured (default: 1)"),
            ("connections", number(int, 1, 10_000), "N",
             "kept alive, in parallel (default: 16)"),
            ("auctions", number(int, 1, 100_000), "N",
             "bid on; fewer than connections: they race (default: one for each connection)"),
            ("hopeless", number(float, 0, 1), "SHARE",
             "share of bids, 0 to 1, that repeat a price already reached (default: 0)"),
            ("rate", number(float, 0, 10_000_000, above=True), "R",
             "bids due a second whatever the server does, latency from when they were due "
             "(default: each connection bids when it has its answer)"),
            ("processes", number(int, 1, 256), "N",
             "to spread the load over, one core each (default: 1)"),
            ("seed", number(int, 0, 2 ** 63), "N",
             "for the choice of hopeless bids (default: 0)")):
        load.add_argument(f"--{name}", type=kind, metavar=metavar, help=text)
    load.add_argument("--no-keys", action="store_true", default=None,
                      help="send no Idempotency-Key; then no bid is ever sent again")
    return parser


def parse_arguments(argv: list[str] | None, environment: Mapping[str, str]) -> argparse.Namespace:
    parser = make_parser()
    arguments = parser.parse_args(argv)
    for name in ("json", "html"):
        value = getattr(arguments, name)
        if arguments.target is None and value and ("://" in value or value in environment):
            # `--json URL`: the file is optional, so the URL was taken for one.
            arguments.target = value
            setattr(arguments, name, "-" if name == "json" else "benchmark.html")
        elif value and value != "-":
            folder = Path(value).resolve().parent
            if not folder.is_dir() or not os.access(folder, os.W_OK) or Path(value).is_dir():
                parser.error(f"--{name}: '{value}' cannot be written")
    given = [name for name in LOAD_DEFAULTS if getattr(arguments, name) is not None]
    arguments.load = bool(given)
    if arguments.load and arguments.iterations is not None:
        parser.error(f"--iterations is for the loop, --{given[0].replace('_', '-')} for load; "
                     "give one of them")
    for name, value in LOAD_DEFAULTS.items():
        if getattr(arguments, name) is None:
            setattr(arguments, name, value)
    if "connections" not in given:
        arguments.connections = max(arguments.connections, arguments.processes)
    arguments.auctions = arguments.auctions or arguments.connections
    for name in ("connections", "auctions"):
        if getattr(arguments, name) < arguments.processes:
            parser.error(f"each of the {arguments.processes} processes needs {name} of its own: "
                         f"--{name} must be {arguments.processes} at least")
    return arguments


def connect(target: Target, timeout_s: float) -> Client:
    """A client whose server is there and speaks HTTP; else `CannotStart`."""
    try:
        client = Client(target, timeout_s)
    except (OSError, UnicodeError) as error:
        kind = error_kind(error) if isinstance(error, OSError) else "unknown host"
        raise CannotStart(
            f"cannot connect to {target.url} ({kind}); is the server running?") from None
    try:
        client.get("/livez")  # any status will do: this checks the protocol
    except NotHTTP as error:
        raise CannotStart(f"{target.url} is no HTTP server ({error}); is the port right?") from None
    except ExchangeError as error:
        raise CannotStart(f"{target.url} takes connections but gives no answer ({error.kind}); "
                          "is it an HTTP server?") from None
    return client


class Progress:
    """One line that is written over, on a terminal only."""

    def __init__(self, stream: TextIO):
        self._stream = stream
        self._shown = stream.isatty()
        self._began = time.perf_counter()
        self._next = 0.0

    def write(self, text: Callable[[float], str]) -> None:
        """`text` gets the seconds so far."""
        now = time.perf_counter()
        if self._shown and now >= self._next:
            self._next = now + 0.1
            self._stream.write(f"\r\x1b[K{text(now - self._began)}")
            self._stream.flush()

    def clear(self) -> None:
        if self._shown:
            self._stream.write("\r\x1b[K")
            self._stream.flush()


def measure(arguments: argparse.Namespace, target: Target, progress: Progress) -> Report:
    """Runs the mode that the arguments ask for."""
    # The run's name makes its bidders and idempotency keys unlike those of any other run, whatever
    # the seed: a key used before would get the old answer.
    run = f"b{secrets.token_hex(4)}"
    client = connect(target, arguments.timeout)
    if not arguments.load:
        total = arguments.iterations or DEFAULT_ITERATIONS
        return Loop(client, arguments, run).measure(
            total, lambda done: progress.write(lambda _: f"{done} of {total} iterations"))
    settings = LoadSettings(
        target, client.address, run, arguments.connections, arguments.auctions,
        arguments.duration, arguments.warmup, arguments.hopeless, arguments.rate,
        arguments.processes, arguments.lean, not arguments.no_keys, arguments.timeout,
        arguments.seed)
    seconds = arguments.warmup + arguments.duration

    def show(counts: tuple[int, ...]) -> None:
        accepted, refused, errors = counts
        progress.write(lambda elapsed: (
            f"{min(elapsed, seconds):.1f} of {seconds:g} s: {accepted:,} accepted, "
            f"{refused:,} refused, {errors:,} errors"))

    return measure_load(client, settings, not arguments.no_verify, show)


def write_reports(arguments: argparse.Namespace, report: Report, stdout: TextIO,
                  stderr: TextIO) -> None:
    """Text always, JSON and HTML as asked for."""
    (stderr if arguments.json == "-" else stdout).write(text_report(report))
    if arguments.json:
        text = json.dumps(json_report(report), indent=1, allow_nan=False) + "\n"
        if arguments.json == "-":
            stdout.write(text)
        else:
            Path(arguments.json).write_text(text, encoding="utf-8")
    if arguments.html == "-":
        stdout.write(html_report(report))
    elif arguments.html:
        Path(arguments.html).write_text(html_report(report), encoding="utf-8")
        stderr.write(f"Report: {arguments.html}\n")
    stdout.flush()


def main(argv: list[str] | None = None, environment: Mapping[str, str] = os.environ,
         stdout: TextIO | None = None, stderr: TextIO | None = None) -> int:
    """The program; returns the exit status (argparse leaves by `SystemExit` with the same ones)."""
    stdout, stderr = stdout or sys.stdout, stderr or sys.stderr
    arguments = parse_arguments(argv, environment)
    progress = Progress(stderr)

    def fail(status: int, text: object) -> int:
        progress.clear()
        stderr.write(f"benchmark.py: {text}\n")
        return status

    try:
        report = measure(arguments, resolve_target(arguments.target, environment), progress)
    except (TargetError, CannotStart) as error:
        return fail(EXIT_USAGE, error)
    except WorkerDied as error:
        return fail(EXIT_WRONG, error)
    except KeyboardInterrupt:
        return fail(EXIT_WRONG, "interrupted before there were results")
    progress.clear()
    try:
        write_reports(arguments, report, stdout, stderr)
    except BrokenPipeError:
        # The reader of the output has left. Without this Python complains once more at its exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    except OSError as error:
        return fail(EXIT_USAGE, f"cannot write the report: {error}")
    return EXIT_OK if report.ok else EXIT_WRONG


if __name__ == "__main__":
    sys.exit(main())
