"""The last minute of a large sale, as an open loop: guests with streams and mails outbid each other
while the lots end one after another."""

from __future__ import annotations

import functools
import json
import os
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from bench import Bench, Result, median, number, table
from real_bids import house, mail_sink, proxies
from real_bids.house import House
from servers import Server, ServerError


class Size(NamedTuple):
    guests: int
    lots: int
    rate: int  # bids a second
    seconds: float
    soft_close_s: int  # its window and its extension
    margin_s: float  # a lot gets no bids in this time before its planned end


FULL, QUICK = Size(5_000, 1_000, 500, 60, 5, 1), Size(20, 10, 50, 1, 1, 0.3)
# The planned ends, as parts of the time with bids. The last bids still have a sixth of the lots.
FIRST_END, LAST_END = 0.5, 1.1
SHOWN_LOTS = 20
HANDSHAKE_S = 0.007  # allowed for opening a stream through a proxy
PATIENCE_S = 60.0  # for the next end of a lot, and for the next mail


def address_of(bidder: str) -> str:
    return f"guest{bidder.removeprefix('#')}@example.org"


def give_addresses(to: House) -> None:
    def give(guest: house.Guest) -> None:
        request = urllib.request.Request(
            f"{to.server.url}/api/accounts/{guest.number}/email",
            json.dumps({"email": address_of(guest.bidder)}).encode(), {"Cookie": to.operator},
            method="PUT")
        urllib.request.urlopen(request, timeout=60).close()

    with ThreadPoolExecutor(house.WRITERS) as pool:
        list(pool.map(give, to.guests))


def run_sale(bench: Bench, of: House, entrance: Server, size: Size, starts_at: float,
             shown: int) -> tuple[list[str], Result]:
    """The ids of the lots, and the result of guest_swarm, which connects to the entrance."""
    sale = of.exchange("/api/sales", {"name": "Gala", "currency": "EUR"})["sale"]["id"]
    bids_until = [
        starts_at + size.seconds * (FIRST_END + (LAST_END - FIRST_END) * place / (size.lots - 1))
        for place in range(size.lots)]
    soft_close = {"window_seconds": size.soft_close_s, "extension_seconds": size.soft_close_s}
    lots = of.create_lots([
        {"name": f"Lot {place + 1}", "sale_id": sale, "soft_close": soft_close,
         "closes_at": round(until + size.margin_s, 3)} for place, until in enumerate(bids_until)])
    of.exchange(f"/api/sales/{sale}/open", {})
    file = of.write(lots, bidders=[guest.bidder for guest in of.guests], starts_at=starts_at,
                    bids_until=bids_until,
                    stream=f"/api/updates/stream?lean=1&notices=1&sale_id={sale}")
    return lots, bench.run("guest_swarm", entrance, "--house", file, "--rate", size.rate,
                           "--seconds", size.seconds, "--shown", shown)


def cpu_seconds_during(server: Server, starts_at: float, seconds: float) -> float:
    """Of all threads of the server, in user and kernel mode. Waits until that time is over."""
    def used_at(unix_time: float) -> float:
        time.sleep(max(unix_time - time.time(), 0))
        ticks = 0
        for process in server.processes.values():
            stat = Path(f"/proc/{process.pid}/stat").read_text(encoding="utf-8")
            ticks += sum(map(int, stat.rpartition(")")[2].split()[11:13]))
        return ticks / os.sysconf("SC_CLK_TCK")

    before = used_at(starts_at)
    return used_at(starts_at + seconds) - before


def memory_at(unix_time: float, server: Server) -> float:
    time.sleep(max(unix_time - time.time(), 0))
    return proxies.memory_mb(server)


def ended_lot(of: House, lot: str) -> dict:
    deadline = time.monotonic() + PATIENCE_S
    while "outcome" not in (auction := of.exchange(f"/api/auctions/{lot}")["auction"]):
        if time.monotonic() > deadline:
            raise ServerError(f"{auction['name']} does not end")
        time.sleep(0.05)
    return auction


def is_stored(bid: Result, lot: dict) -> bool:
    """Whether the lot's bids have the bidder, and lead to the state in the bid's response."""
    so_far = lot["bids"][:bid["bid_count"]]
    return (len(so_far) == bid["bid_count"]
            and (so_far[-1]["bidder"], so_far[-1]["amount"]) == (bid["leader"], bid["price"])
            and any(one["bidder"] == bid["bidder"] for one in so_far))


def missing_mails(sink: mail_sink.MailSink, wins: set[tuple[str, str]]) -> int:
    """Waits while mails about these wins arrive."""
    missing, deadline = len(wins), time.monotonic() + PATIENCE_S
    while missing and time.monotonic() < deadline:
        time.sleep(0.05)
        if (left := len(wins - sink.wins())) < missing:
            missing, deadline = left, time.monotonic() + PATIENCE_S
    return missing


def run(bench: Bench, size: Size, shown: int, proxy: str | None = None) -> Result:
    """One sale on a fresh Gavel. Each guest names `shown` lots, or with 0 follows the sale."""
    settings = house.SETTINGS | (proxies.SETTINGS if proxy else {})
    with mail_sink.running() as sink, \
            bench.gavel(settings=settings | {"MAIL_URL": sink.url}) as server, \
            proxies.in_front_of(server, proxy) as entrance:
        idle_mb = proxies.memory_mb(entrance)
        began = time.monotonic()
        prepared = house.signed_in(server, size.guests)
        give_addresses(prepared)
        # The ends are fixed before the lots and the streams exist. A machine that needs long for
        # the guests also needs long for these.
        starts_at = time.time() + 1 + 2 * (time.monotonic() - began)
        starts_at += size.guests * HANDSHAKE_S if proxy else 0
        with ThreadPoolExecutor(3) as pool:
            own_mb, entrance_mb = (pool.submit(memory_at, starts_at + size.seconds / 2, one)
                                   for one in (server, entrance))
            cpu = pool.submit(cpu_seconds_during, server, starts_at, size.seconds)
            ids, result = run_sale(bench, prepared, entrance, size, starts_at, shown)
        lots = [ended_lot(prepared, one) for one in ids]
        wins = {(address_of(lot["winner"]), lot["name"]) for lot in lots
                if lot["outcome"] == "SOLD"}
        lost_mails = missing_mails(sink, wins)
        streamed = prepared.exchange("/api/status")["stream"]["delivered_bytes"]
    if result["late_seconds"]:
        print(f"the streams were open {number(result['late_seconds'])} s too late, so the lots "
              "ended earlier in the load than planned", file=sys.stderr)
    bids = result["bids"]
    lost_bids = sum(not is_stored(one, lots[one["lot"]]) for one in result.pop("accepted_bids"))
    return result | {
        "cpu_seconds": cpu.result(), "wins": len(wins), "mails": sink.mails,
        "memory_mb": own_mb.result(), "entrance_mb": entrance_mb.result(),
        "entrance_kb_a_guest": (entrance_mb.result() - idle_mb) * 1e3 / size.guests,
        "lost_bids": lost_bids, "lost_mails": lost_mails,
        "lost": lost_bids + result["missing_notices"] + lost_mails,
        "unserved": bids["failed"] + bids["unanswered"],
        "broken_streams": sum(result["gone"].values()),
        "extended": sum(lot["extensions"] > 0 for lot in lots),
        "bytes_for_each_bid": streamed / size.guests / max(bids["accepted"], 1)}


def print_case(name: str, results: list[Result]) -> None:
    """Losses and failures are the sums of all rounds, and the other numbers their medians."""
    def total(member: str) -> int:
        return sum(one[member] for one in results)

    def usual(path: str) -> str:
        return number(median(results, path))

    def latencies(path: str) -> list[float]:
        return [median(results, f"{path}.{one}_us") / 1e3 for one in ("p50", "p99", "max")]

    table(f"{name}|number|lost|p50 ms|p99 ms|max ms", [
        ["accepted bids", usual("bids.accepted"), total("lost_bids"), *latencies("bids.latency")],
        ["notices to outbid guests", usual("notices"), total("missing_notices"),
         *latencies("notice_latency")],
        ["wins in mails", usual("wins"), total("lost_mails"), "-", "-", "-"]])
    print(f"\nCPU of the server: {usual('cpu_seconds')} s; refused bids: {usual('bids.refused')}; "
          f"failed or unanswered: {total('unserved')}; streams that ended: "
          f"{total('broken_streams')}; extended lots: {usual('extended')}; "
          f"mails of all kinds: {usual('mails')}.", flush=True)


def measure(bench: Bench) -> None:
    size = QUICK if bench.quick else FULL
    named, whole, baseline = f"{SHOWN_LOTS} named lots", "the whole sale", "baseline"
    cases = {named: functools.partial(run, bench, size, SHOWN_LOTS),
             whole: functools.partial(run, bench, size, 0)}
    if bench.baseline:
        cases[baseline] = functools.partial(run, bench.baseline, size, 0)
    results = bench.in_turns(cases)
    name = (f"{number(size.guests)} guests with streams, {number(size.lots)} lots, "
            f"{size.rate} bids/s")
    for case in cases:
        print_case(f"{name}; {case}", results[case])

    def compare(title: str, path: str, unit: str, other: str = whole, scale: float = 1) -> None:
        bench.compare(title, median(results[named], path) * scale, unit, other,
                      median(results[other], path) * scale)

    compare(f"last minute, {name}, {named} each: p99 of a bid", "bids.latency.p99_us", "ms",
            scale=1e-3)
    compare("last minute: p99 until the outbid guest has the notice", "notice_latency.p99_us", "ms",
            scale=1e-3)
    compare("last minute: a guest's stream for each bid, with its snapshot", "bytes_for_each_bid",
            "bytes")
    for other in list(cases)[1:]:
        compare("last minute: CPU of the server", "cpu_seconds", "s", other)
    own = results[named] + results[whole]
    bench.compare("last minute: lost bids, notices and winners' mails",
                  sum(one["lost"] for one in own), "")
    require_no_loss(own)


def require_no_loss(results: list[Result]) -> None:
    if any(one["lost"] or one["unserved"] or one["broken_streams"] for one in results):
        raise ServerError("something was lost, or some bids or streams failed")


def measure_through_proxies(bench: Bench) -> None:
    size = QUICK if bench.quick else FULL
    results = bench.in_turns({proxy: functools.partial(run, bench, size, SHOWN_LOTS, proxy)
                              for proxy in proxies.installed()})
    for proxy, rounds in results.items():
        print_case(f"{number(size.guests)} guests through {proxy}", rounds)
        bench.compare(f"last minute through {proxy} with HTTPS: p99 of a bid",
                      median(rounds, "bids.latency.p99_us") / 1e3, "ms")
    table("memory during the sale|Gavel MB|proxy MB|proxy KB for each guest",
          [(proxy, *(median(rounds, one)
                     for one in ("memory_mb", "entrance_mb", "entrance_kb_a_guest")))
           for proxy, rounds in results.items()])
    require_no_loss([one for rounds in results.values() for one in rounds])
