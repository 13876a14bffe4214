"""Load mode: many connections bid on open auctions, and every answer is verified afterwards.

One process is one thread with one selector and many sockets that never block. Threads would compete
for the interpreter's lock, and the benchmark would measure that as latency. More than one core of
load takes more processes.

How prices rise: each auction belongs to one process, and each bid is one cent above the highest
amount that was sent to its auction before. Connections that share an auction race: when a later bid
overtakes an earlier one on its way, the earlier one is refused. By default there are as many
auctions as connections, so that no bids race.
"""

from __future__ import annotations

import math
import multiprocessing
import os
import random
import select
import selectors
import signal
import socket
import time
from array import array
from collections import Counter, deque
from dataclasses import asdict, dataclass, field, fields
from multiprocessing.connection import wait
from typing import Callable, Sequence

from http_exchange import (Client, ExchangeError, RECEIVE_BYTES, Response, ResponseParser, Target,
                           error_kind)
from report import ERRORS, Samples

ACCEPTED, REFUSED = "accepted", "refused"
OUTCOMES = (ACCEPTED, REFUSED, ERRORS)
STARTING_CENTS = 100
PAUSE_AFTER_ERROR_S = 0.1  # a dead server gets ten requests a second per connection, not 10,000
SWEEP_S = 0.1  # how often time limits, progress and requests to stop are looked at
START_LIMIT_S = 60.0
DETAILS_OF_A_KIND = 10  # in each auction; all problems are counted


class WorkerDied(RuntimeError):
    """A load process ended without a result."""


@dataclass(frozen=True)
class LoadSettings:
    target: Target
    address: tuple  # of the target, resolved
    run: str  # unlike every other run's: part of bidders' names and idempotency keys
    connections: int
    auctions: int
    duration_s: float
    warmup_s: float
    hopeless: float  # share of bids that repeat a price already reached
    rate: float | None  # bids a second over all processes; None: as fast as answers come
    processes: int
    lean: bool
    keys: bool  # send an Idempotency-Key, so that a bid may be sent again
    timeout_s: float
    seed: int

    def bidder(self, number: int) -> str:
        """Every bid has a bidder of its own, so that it can be found again exactly once."""
        return f"{self.run}-{number}"


@dataclass
class LoadResult:
    """What one process measured, or all together. Times count from the end of the warm-up."""

    outcomes: dict[str, Samples] = field(default_factory=lambda: {n: Samples() for n in OUTCOMES})
    window_s: float = 0.0
    error_kinds: Counter = field(default_factory=Counter)
    warmup_errors: Counter = field(default_factory=Counter)
    # By auction: number and cents of each accepted bid, one after the other.
    accepted: dict[str, array] = field(default_factory=dict)
    uncertain: set[int] = field(default_factory=set)  # bids that may or may not be there
    cpu_shares: list[float] = field(default_factory=list)  # of one core, by process
    retries: int = 0
    reconnects: int = 0
    received_bytes: int = 0
    hopeless: int = 0
    unsent: int = 0
    interrupted: bool = False

    def add(self, other: LoadResult) -> None:
        for name, samples in other.outcomes.items():
            self.outcomes[name].extend(samples)
        self.window_s = max(self.window_s, other.window_s)
        self.accepted.update(other.accepted)
        self.uncertain |= other.uncertain
        for name in ("error_kinds", "warmup_errors", "cpu_shares", "retries", "reconnects",
                     "received_bytes", "hopeless", "unsent"):
            setattr(self, name, getattr(self, name) + getattr(other, name))


@dataclass
class _Lane:
    """One auction as its process sees it."""

    path: str
    accepted: array
    highest_sent_cents: int = STARTING_CENTS
    highest_accepted_cents: int = STARTING_CENTS


class _Link:
    """One connection and the one bid that is on its way over it."""

    def __init__(self, lanes: Sequence[_Lane]):
        self.lanes = lanes
        self.turn = 0
        self.peer: socket.socket | None = None
        self.parser = ResponseParser()
        self.connected = False
        self.fresh = False  # opened for the present bid: if it breaks, no other one is tried
        self.busy = False
        self.lane = lanes[0]
        self.number = self.cents = 0
        self.hopeless = self.retried = False
        self.request = b""
        self.started = self.deadline = 0.0


class LoadWorker:
    """The load of one process, on one thread."""

    def __init__(self, settings: LoadSettings, process: int, auction_ids: list[str],
                 shared: Sequence[int]):
        """`shared`: accepted, refused, errors of each process so far; the last one is not 0 when
        the load shall stop."""
        self._settings = settings
        self._process = process
        self._shared = shared
        self._random = random.Random(random_seed(settings.seed, process))
        self._result = LoadResult()
        self._result.accepted = {one: array("Q") for one in auction_ids}
        lanes = [_Lane(f"/api/auctions/{auction_id}/bid", accepted)
                 for auction_id, accepted in self._result.accepted.items()]
        connections = len(range(process, settings.connections, settings.processes))
        self._links = [_Link(lanes[place::connections] or [lanes[place % len(lanes)]])
                       for place in range(connections)]
        self._number = process  # of the next bid: processes take turns
        self._in_flight = 0
        self._idle: deque[_Link] = deque()  # open loop: connections that wait for an arrival
        self._paused: deque[tuple[float, _Link]] = deque()
        self._began = self._measure_from = self._until = 0.0
        self._arrivals = 0  # open loop: how many were taken from the schedule
        self._selector = selectors.DefaultSelector()

    def connect(self) -> None:
        """Opens every connection, so that no handshake is measured. One that cannot be opened now
        is tried again by its first bid, and counted as an error if it fails then."""
        for link in self._links:
            self._open(link)
        deadline = time.perf_counter() + self._settings.timeout_s
        while (any(link.peer and not link.connected for link in self._links)
               and time.perf_counter() < deadline):
            self._serve(SWEEP_S)

    def run(self) -> LoadResult:
        """Bids until the end of the measurement, then waits for what is still on its way."""
        settings, clock, result = self._settings, time.perf_counter, self._result
        self._began = clock()
        self._measure_from = self._began + settings.warmup_s
        self._until = self._measure_from + settings.duration_s
        self._idle.extend(self._links)
        cpu_from = cpu_until = None
        next_sweep = 0.0
        while (now := clock()) < self._until or self._in_flight:
            if cpu_from is None and now >= self._measure_from:
                cpu_from = time.process_time()
            if cpu_until is None and now >= self._until:
                cpu_until = time.process_time()
            if now >= next_sweep:
                self._sweep(now)
                next_sweep = now + SWEEP_S
            self._serve(self._send_due(now))
        for link in self._links:
            self._close(link)
        self._selector.close()
        result.window_s = max(0.0, self._until - self._measure_from)
        cpu_s = (cpu_until or time.process_time()) - (cpu_from or time.process_time())
        result.cpu_shares = [max(0.0, cpu_s) / result.window_s if result.window_s else 0.0]
        if settings.rate is not None:
            due = (self._until - self._began) * settings.rate - self._process
            result.unsent = max(0, math.ceil(due / settings.processes) - self._arrivals)
        return result

    def _serve(self, seconds: float) -> None:
        """Handles events, and waits for them at most so long. `epoll` counts in milliseconds, too
        coarse for arrivals some microseconds apart; `select` on its descriptor does not."""
        if self._settings.rate is not None and hasattr(self._selector, "fileno"):
            select.select([self._selector.fileno()], [], [], seconds)
            seconds = 0
        for key, _ in self._selector.select(seconds):
            if key.data.peer is key.fileobj:  # not closed by an event handled a moment ago
                (self._receive if key.data.connected else self._connected)(key.data)

    def _send_due(self, now: float) -> float:
        """Sends what is due over idle connections; returns how long nothing will be due.

        Open loop: bids are due by a schedule, whether or not the server has answered the ones
        before, and latency begins when a bid was due. So a server that stalls pays for every bid
        that would have come meanwhile (no coordinated omission).
        """
        settings = self._settings
        while self._idle and now < self._until:
            due = time.perf_counter()
            if settings.rate is not None:
                arrival = self._arrivals * settings.processes + self._process
                due = self._began + arrival / settings.rate
                if due > now or due >= self._until:
                    return min(SWEEP_S, max(0.0, due - now))
                self._arrivals += 1
            self._bid(self._idle.popleft(), due)
        return SWEEP_S

    def _bid(self, link: _Link, started: float) -> None:
        settings, result = self._settings, self._result
        lane = link.lane = link.lanes[link.turn % len(link.lanes)]
        link.turn += 1
        link.number = self._number
        self._number += settings.processes
        link.hopeless = settings.hopeless > 0 and self._random.random() < settings.hopeless
        if link.hopeless:
            # This price has been reached, so an answer of 200 is the server's mistake.
            link.cents = lane.highest_accepted_cents
            result.hopeless += 1
        else:
            link.cents = lane.highest_sent_cents = lane.highest_sent_cents + 1
        bidder = settings.bidder(link.number)
        headers = f"Idempotency-Key: {bidder}\r\n" if settings.keys else ""
        if settings.lean:
            headers += "Prefer: return=minimal\r\n"
        body = f'{{"bidder":"{bidder}","amount":{link.cents // 100}.{link.cents % 100:02}}}'
        link.request = settings.target.request("POST", lane.path, body.encode(), headers)
        link.started, link.deadline = started, time.perf_counter() + settings.timeout_s
        link.busy, link.fresh, link.retried = True, False, False
        self._in_flight += 1
        if link.peer is None:
            result.reconnects += 1
            self._open(link)
        elif link.connected:
            self._send(link)

    def _answered(self, link: _Link, response: Response) -> None:
        status = response.status
        accepted = 200 <= status < 300
        if accepted and not link.hopeless:
            link.lane.accepted.extend((link.number, link.cents))
            link.lane.highest_accepted_cents = max(link.lane.highest_accepted_cents, link.cents)
            self._done(link, ACCEPTED)
        elif status == 409:
            # Of a repeated bid the first try may have been accepted and its answer lost. A server
            # without idempotency then refuses the second.
            self._done(link, REFUSED, uncertain=link.retried)
        else:
            kind = "hopeless bid accepted" if accepted else f"status {status}"
            self._done(link, ERRORS, kind, uncertain=accepted or status >= 500)
        if not response.keep_alive:
            self._close(link)
        self._idle.append(link)
        if self._settings.rate is None:
            self._send_due(time.perf_counter())

    def _failed(self, link: _Link, kind: str) -> None:
        """No answer will come. The bid may have been accepted or not."""
        self._close(link)
        if link.busy:
            self._done(link, ERRORS, kind, uncertain=True)
            self._paused.append((time.perf_counter() + PAUSE_AFTER_ERROR_S, link))

    def _done(self, link: _Link, outcome: str, kind: str = "", uncertain: bool = False) -> None:
        now = time.perf_counter()
        link.busy = False
        self._in_flight -= 1
        self._shared[3 * self._process + OUTCOMES.index(outcome)] += 1
        if uncertain:
            self._result.uncertain.add(link.number)
        measured = link.started >= self._measure_from
        if measured:
            self._result.outcomes[outcome].add(now - link.started, now - self._measure_from)
        if kind:
            (self._result.error_kinds if measured else self._result.warmup_errors)[kind] += 1

    def _sweep(self, now: float) -> None:
        if self._shared[-1]:
            self._until = min(self._until, now)
        while self._paused and self._paused[0][0] <= now:
            self._idle.append(self._paused.popleft()[1])
        for link in self._links:
            if link.busy and now >= link.deadline:
                self._failed(link, "timeout")

    def _open(self, link: _Link) -> None:
        address = self._settings.address
        link.peer = socket.socket(socket.AF_INET6 if len(address) > 2 else socket.AF_INET)
        link.peer.setblocking(False)
        link.peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        link.parser, link.fresh = ResponseParser(), True
        link.peer.connect_ex(address)  # its result is known when the socket is writable
        self._selector.register(link.peer, selectors.EVENT_WRITE, link)

    def _connected(self, link: _Link) -> None:
        code = link.peer.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if code:
            self._failed(link, error_kind(OSError(code, os.strerror(code))))
            return
        link.connected = True
        self._selector.modify(link.peer, selectors.EVENT_READ, link)
        if link.busy:
            self._send(link)

    def _send(self, link: _Link) -> None:
        """The socket's buffer is empty, so it takes the whole request at once."""
        try:
            link.peer.send(link.request)
        except OSError as error:
            self._lost(link, error_kind(error))

    def _receive(self, link: _Link) -> None:
        try:
            data = link.peer.recv(RECEIVE_BYTES)
            self._result.received_bytes += len(data)
            if not link.busy:  # the server ends an idle connection; the next bid opens another
                self._close(link)
                return
            nothing_came = link.parser.is_empty
            response = link.parser.feed(data) if data else link.parser.finish()
        except ExchangeError as error:
            self._failed(link, error.kind)
        except OSError as error:
            self._lost(link, error_kind(error))
        else:
            if response is not None:
                self._answered(link, response)
            elif not data:
                self._lost(link, "connection closed" if nothing_came else "answer cut short")

    def _lost(self, link: _Link, kind: str) -> None:
        """The connection ended amid a bid. If it had been idle before, the server may have closed
        it without having seen the bid: it is sent again, with the same idempotency key."""
        if not link.busy or link.fresh or not self._settings.keys or not link.parser.is_empty:
            self._failed(link, kind)
            return
        self._close(link)
        link.retried = True
        self._result.retries += 1
        self._open(link)

    def _close(self, link: _Link) -> None:
        if link.peer is not None:
            self._selector.unregister(link.peer)
            link.peer.close()
        link.peer, link.connected = None, False


def random_seed(seed: int, process: int) -> int:
    """Each process chooses its hopeless bids by a sequence of its own."""
    return seed * 1_000_003 + process


def run_load(settings: LoadSettings, auction_ids: list[str],
             on_progress: Callable[[tuple[int, ...]], None]) -> LoadResult:
    """The whole load. `on_progress` gets (accepted, refused, errors) several times a second.

    The first Ctrl-C ends the load, and the result is what was measured until then. The second one
    raises `KeyboardInterrupt`.
    """
    import resource  # not at the top: the loop mode also runs where POSIX is missing
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    context = multiprocessing.get_context("fork")
    shared = context.RawArray("Q", 3 * settings.processes + 1)

    def stop(*_) -> None:
        if shared[-1]:
            raise KeyboardInterrupt
        shared[-1] = 1

    barrier = context.Barrier(settings.processes)
    total = LoadResult()
    processes, pipes = [], []
    previous = signal.signal(signal.SIGINT, stop)
    try:
        for number in range(settings.processes):
            here, there = context.Pipe(duplex=False)
            process = context.Process(target=_work, daemon=True, args=(
                there, barrier, settings, number, auction_ids[number::settings.processes], shared))
            process.start()
            there.close()
            processes.append(process)
            pipes.append(here)
        while pipes:
            for pipe in wait(pipes, SWEEP_S):
                try:
                    result = pipe.recv()
                except EOFError:
                    raise WorkerDied("a load process ended without a result") from None
                if isinstance(result, str):
                    raise WorkerDied(f"a load process failed: {result}")
                total.add(result)
                pipes.remove(pipe)
            counts = shared[:-1]
            on_progress(tuple(sum(counts[place::3]) for place in range(3)))
    finally:
        signal.signal(signal.SIGINT, previous)
        for process in processes:
            process.terminate()
            process.join()
    total.interrupted = bool(shared[-1])
    return total


def _work(pipe, barrier, settings: LoadSettings, number: int, auction_ids: list[str],
          shared: Sequence[int]) -> None:
    """A load process: sends its result, or the text of what went wrong."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent says when to stop
    try:
        worker = LoadWorker(settings, number, auction_ids, shared)
        worker.connect()
        barrier.wait(START_LIMIT_S)
        pipe.send(worker.run())
    except Exception as error:  # the parent reports it
        pipe.send(f"{type(error).__name__}: {error}")


def refusal(response: Response) -> ExchangeError:
    """The status and the beginning of the body, on one line."""
    text = " ".join(response.body[:200].decode("utf-8", "replace").split())
    return ExchangeError(f"status {response.status}", f"status {response.status}: {text}")


def create_auctions(client: Client, run: str, count: int) -> list[str]:
    """Ids of new auctions without end. `ExchangeError` if the server does not create them."""
    ids = []
    for number in range(count):
        response = client.post("/api/auctions", {
            "name": f"Benchmark {run} #{number}", "description": "Load of the benchmark",
            "starting_bid": STARTING_CENTS // 100}, f"{run}-create-{number}")
        if response.status != 201:
            raise refusal(response)
        ids.append(auction_id_of(response.json()))
    return ids


def auction_id_of(answer) -> str:
    """The id in `{"auction": {"id": …}}`; `ExchangeError` for any other shape."""
    try:
        auction_id = answer["auction"]["id"]
    except (TypeError, KeyError, IndexError):
        auction_id = None
    if not isinstance(auction_id, str) or not auction_id.isalnum():
        raise ExchangeError("unexpected answer", "the answer to a create has no auction id")
    return auction_id


# Verification: was every accepted bid kept, once, and in order?

@dataclass
class Verification:
    """Result of the comparison of `accepted` bids in `auctions` with what the server lists."""

    auctions: int = 0
    accepted: int = 0
    missing: int = 0
    doubled: int = 0
    changed: int = 0  # listed with another amount
    disordered: int = 0  # not above the bid before it
    unexpected: int = 0  # refused, and yet listed
    unacknowledged: int = 0  # listed, and its answer was lost: that is allowed
    strangers: int = 0  # other people's bids
    unreadable: int = 0  # auctions that could not be read back
    details: list[str] = field(default_factory=list)

    @property
    def ok(self) -> bool:
        return not (self.missing or self.doubled or self.changed or self.disordered
                    or self.unexpected or self.unreadable)

    def summary(self) -> str:
        """One line for people."""
        if self.ok:
            return f"Verified: {self.accepted} accepted bids are all present"
        found = [f"{count} {word}" for count, word in (
            (self.missing, "accepted bids missing"), (self.doubled, "accepted bids doubled"),
            (self.changed, "bids with another amount"), (self.disordered, "bids out of order"),
            (self.unexpected, "refused bids present"),
            (self.unreadable, "auctions that could not be read")) if count]
        return f"NOT verified: {', '.join(found)} (of {self.accepted} accepted bids)"

    def as_json(self) -> dict:
        return {"ok": self.ok, "summary": self.summary(), **asdict(self)}

    def add(self, other: Verification) -> None:
        for one in fields(self):
            setattr(self, one.name, getattr(self, one.name) + getattr(other, one.name))


def check_bids(auction_id: str, listed: list, accepted: dict[str, int], uncertain: set[str],
               run: str) -> Verification:
    """Compares an auction's `bids` as read back with the accepted ones (bidder to cents).

    Each accepted bid must be listed exactly once with its amount; each amount must be above the one
    before; a bid of this run that was neither accepted nor left in doubt must not be listed.
    """
    found = Verification(auctions=1, accepted=len(accepted))

    def report(kind: str, text: str) -> None:
        setattr(found, kind, getattr(found, kind) + 1)
        if getattr(found, kind) <= DETAILS_OF_A_KIND:
            found.details.append(f"auction {auction_id}: {text}")

    seen: Counter = Counter()
    before = -math.inf
    for place, bid in enumerate(listed, 1):
        try:
            bidder, amount = bid["bidder"], bid["amount"]
            ours = bidder.startswith(f"{run}-")
            in_order = amount > before
        except (TypeError, KeyError, AttributeError):
            report("disordered", f"entry {place} of its bids is no bid")
            continue
        if not in_order:
            report("disordered", f"bid {place} ({amount}) is not above the one before ({before})")
        before = amount
        if not ours:
            found.strangers += 1
            continue
        seen[bidder] += 1
        if seen[bidder] == 2:
            report("doubled", f"the bid of {bidder} is there more than once")
        if bidder in accepted:
            if amount != accepted[bidder] / 100:
                report("changed", f"{bidder} bid {accepted[bidder] / 100:.2f}, listed is {amount}")
        elif bidder in uncertain:
            found.unacknowledged += 1
        else:
            report("unexpected", f"the bid of {bidder} ({amount}) was refused and is there")
    for bidder, cents in accepted.items():
        if not seen[bidder]:
            report("missing", f"the accepted bid of {bidder} ({cents / 100:.2f}) is not there")
    return found


def read_bids(client: Client, auction_id: str) -> list:
    """An auction's bids; from the list of all where the server has no route for one auction."""
    for path in (f"/api/auctions/{auction_id}", "/api/auctions"):
        response = client.get(path)
        deadline = time.monotonic() + client.timeout_s
        while response.status == 503 and time.monotonic() < deadline:
            time.sleep(0.2)  # the server's read side may lag behind its write side
            response = client.get(path)
        if response.status not in (404, 405):
            break
    if response.status != 200:
        raise ExchangeError(f"status {response.status}")
    try:
        answer = response.json()
        auctions = answer["auctions"] if "auctions" in answer else [answer["auction"]]
        return next(list(one["bids"]) for one in auctions if one["id"] == auction_id)
    except (TypeError, KeyError):
        raise ExchangeError("unexpected answer", "the auction has no list of bids") from None
    except StopIteration:
        raise ExchangeError("not found", "the server does not know it any more") from None


def verify(client: Client, settings: LoadSettings, result: LoadResult) -> Verification:
    """Reads every auction of the run back and checks it. Never raises for what a server answers."""
    uncertain = {settings.bidder(number) for number in result.uncertain}
    whole = Verification()
    for auction_id, bids in result.accepted.items():
        accepted = {settings.bidder(number): cents for number, cents in zip(bids[::2], bids[1::2])}
        try:
            found = check_bids(auction_id, read_bids(client, auction_id), accepted, uncertain,
                               settings.run)
        except ExchangeError as error:
            found = Verification(1, len(accepted), unreadable=1,
                                 details=[f"auction {auction_id} cannot be read back: {error}"])
        whole.add(found)
    return whole
