"""Measured latencies, and the reports about them: text, JSON, and an HTML page with plots.

The page is one file without scripts, fonts or pictures from elsewhere, so that it can be mailed,
archived and opened offline. Every text from outside (addresses, names, errors) is escaped.
"""

from __future__ import annotations

import math
import time
from array import array
from collections import Counter
from dataclasses import dataclass, field
from html import escape
from typing import Callable, Iterable, Sequence

SCHEMA_VERSION = 1
ERRORS = "errors"  # the one series whose requests have no valid answer
DETAILS_SHOWN = 20
BARS_PER_DECADE = 10
PERCENTILES = {"p50_ms": 0.5, "p90_ms": 0.9, "p99_ms": 0.99, "p99_9_ms": 0.999}


@dataclass
class Samples:
    """Requests of one outcome. `latencies_s[i]` and `ended_s[i]` belong together: how long the
    request took, and when its answer came, in seconds since the measurement began."""

    latencies_s: array = field(default_factory=lambda: array("f"))
    ended_s: array = field(default_factory=lambda: array("f"))

    def __len__(self) -> int:
        return len(self.latencies_s)

    def add(self, latency_s: float, ended_s: float) -> None:
        self.latencies_s.append(latency_s)
        self.ended_s.append(ended_s)

    def extend(self, other: Samples) -> None:
        self.latencies_s.extend(other.latencies_s)
        self.ended_s.extend(other.ended_s)


def percentile_ms(ordered: Sequence[float], share: float) -> float:
    """Nearest rank: the smallest sample that at least `share` (0..1) of all do not exceed.
    `ordered` is in seconds, sorted and not empty."""
    rank = math.ceil(share * len(ordered) - 1e-9)  # 0.07 * 100 is 7.000000000000001
    return ordered[max(rank, 1) - 1] * 1e3


def summarize(samples: Samples, window_s: float) -> dict[str, float | None]:
    """Count, rate and latencies; None where there was no sample. Answers after the window do not
    count for the rate."""
    in_window = sum(1 for ended in samples.ended_s if ended <= window_s)
    ordered = sorted(samples.latencies_s)
    summary = {"count": len(ordered), "per_second": in_window / window_s if window_s > 0 else 0.0,
               "avg_ms": math.fsum(ordered) / len(ordered) * 1e3 if ordered else None}
    for name, share in PERCENTILES.items():
        summary[name] = percentile_ms(ordered, share) if ordered else None
    summary["max_ms"] = ordered[-1] * 1e3 if ordered else None
    return summary


def timeline(outcomes: dict[str, Samples], window_s: float) -> list[dict]:
    """The run in slices of equal width: counts by outcome, and latencies of all requests."""
    if window_s <= 0:
        return []
    widths = (0.01, 0.05, 0.1, 0.25, 0.5) if window_s < 10 else ()  # some 40 points in a short run
    width = next((one for one in widths if window_s <= 40 * one), None) or next(
        (one for one in (1.0, 5.0, 10.0, 30.0) if window_s <= 240 * one), 60.0)
    slices = max(1, math.ceil(window_s / width - 1e-9))
    counts = [dict.fromkeys(outcomes, 0) for _ in range(slices)]
    latencies: list[list[float]] = [[] for _ in range(slices)]
    for name, samples in outcomes.items():
        for latency, ended in zip(samples.latencies_s, samples.ended_s):
            if ended <= window_s:
                place = min(slices - 1, max(0, int(ended / width)))
                counts[place][name] += 1
                latencies[place].append(latency)
    return [{"start_s": place * width, "span_s": min(width, window_s - place * width),
             "counts": counts[place],
             "p50_ms": percentile_ms(sorted(each), 0.5) if each else None,
             "p99_ms": percentile_ms(sorted(each), 0.99) if each else None}
            for place, each in enumerate(latencies)]


def histogram(outcomes: dict[str, Samples]) -> list[dict]:
    """Latencies in bars of equal width on a logarithmic axis, since they span several decades."""
    places: dict[int, dict[str, int]] = {}
    for name, samples in outcomes.items():
        for latency in samples.latencies_s:
            place = math.floor(math.log10(max(latency, 1e-6) * 1e3) * BARS_PER_DECADE + 1e-9)
            places.setdefault(place, dict.fromkeys(outcomes, 0))[name] += 1
    return [{"from_ms": 10 ** (place / BARS_PER_DECADE),
             "to_ms": 10 ** ((place + 1) / BARS_PER_DECADE),
             "counts": places.get(place, dict.fromkeys(outcomes, 0))}
            for place in range(min(places), max(places) + 1)] if places else []


def percentile_curve(samples: Samples) -> list[dict]:
    """Points evenly spread over the logarithm of 1 - share, which gives the tail as much room as
    the rest. The last point is the maximum."""
    ordered, steps = sorted(samples.latencies_s), 120
    if not ordered:
        return []
    decades = math.log10(2 * len(ordered))
    shares = [1 - 10 ** (-decades * step / steps) for step in range(steps + 1)]
    return [{"share": share, "ms": percentile_ms(ordered, share)} for share in shares]


@dataclass
class Report:
    """What was measured. `outcomes` maps a series to its samples, in the order to be shown; all but
    "errors" are valid answers."""

    mode: str  # "loop" or "load"
    url: str
    started_unix_s: float
    window_s: float
    settings: dict[str, object]
    outcomes: dict[str, Samples]
    counted: str  # what the valid answers are, in words
    iterations_s: list[float] = field(default_factory=list)  # of the loop's complete iterations
    facts: dict[str, str] = field(default_factory=dict)  # further result lines
    error_kinds: Counter = field(default_factory=Counter)
    warmup_errors: Counter = field(default_factory=Counter)
    verification: dict | None = None  # Verification.as_json()
    client: dict[str, object] = field(default_factory=dict)  # the benchmark's own side
    notes: list[str] = field(default_factory=list)
    interrupted: bool = False

    def answered(self) -> Samples:
        whole = Samples()
        for name, samples in self.outcomes.items():
            if name != ERRORS:
                whole.extend(samples)
        return whole

    @property
    def ok(self) -> bool:
        """Something was measured, and nothing of it was wrong."""
        return (any(len(samples) for name, samples in self.outcomes.items() if name != ERRORS)
                and not self.error_kinds and not self.warmup_errors
                and (self.verification is None or self.verification["ok"]))

    def rows(self) -> dict[str, dict]:
        """A summary for each series, and for all valid answers together."""
        series = {**self.outcomes, "all valid": self.answered()}
        return {name: summarize(samples, self.window_s) for name, samples in series.items()}


# Text

COLUMNS = {"count": "count", "per_second": "per s", "avg_ms": "avg ms", "p50_ms": "p50",
           "p90_ms": "p90", "p99_ms": "p99", "p99_9_ms": "p99.9", "max_ms": "max"}


def cell(name: str, value: float | None) -> str:
    """A table cell: counts whole, rates with one decimal, latencies with three digits or more."""
    if value is None:
        return "-"
    if name == "count":
        return f"{value:,}"
    if name == "per_second":
        return f"{value:,.1f}"
    return f"{value:,.0f}" if value >= 1000 else f"{value:.1f}" if value >= 100 else f"{value:.2f}"


def problem_lines(report: Report) -> list[str]:
    return [f"{label}: " + ", ".join(f"{count} x {kind}" for kind, count in kinds.most_common())
            for label, kinds in (("Errors", report.error_kinds),
                                 ("Errors in the warm-up", report.warmup_errors)) if kinds]


def result_lines(report: Report, total: dict) -> list[str]:
    """The two lines that scripts look for, as the Python platform's benchmark prints them. An
    operation is a whole iteration of the loop, or one bid of a load. `total` summarizes all valid
    answers."""
    if report.mode == "loop" and report.iterations_s:
        latency_s = sum(report.iterations_s) / len(report.iterations_s)
        per_second = 1 / latency_s
        counted = "every complete iteration: create, bid, close and history"
    elif report.mode == "load" and total["count"]:
        latency_s, per_second, counted = total["avg_ms"] / 1e3, total["per_second"], report.counted
    else:
        return ["No operation was completed."]
    return [f"Latency avg: {latency_s:.4f}s", f"Throughput: {per_second:.2f} ops/s",
            f"  ({counted})"]


def text_report(report: Report) -> str:
    lines = [f"Gavel benchmark of {report.url}: {report.mode} mode, "
             f"{report.window_s:.2f} s measured"]
    if report.interrupted:
        lines.append("Interrupted: what follows was measured until then.")
    rows = report.rows()
    lines += ["", f"{'':<12}" + "".join(f"{title:>11}" for title in COLUMNS.values())]
    for series, summary in rows.items():
        cells = "".join(f"{cell(name, summary[name]):>11}" for name in COLUMNS)
        lines.append(f"{series:<12}{cells}")
    lines += ["", *result_lines(report, rows["all valid"])]
    lines += [f"{label}: {value}" for label, value in report.facts.items()]
    lines += problem_lines(report)
    if report.verification is not None:
        details = report.verification["details"]
        lines.append(report.verification["summary"])
        lines += [f"  {detail}" for detail in details[:DETAILS_SHOWN]]
        if len(details) > DETAILS_SHOWN:
            lines.append(f"  ... and {len(details) - DETAILS_SHOWN} more")
    lines += [f"Note: {note}" for note in report.notes]
    return "\n".join(lines) + "\n"


# JSON

def json_report(report: Report) -> dict:
    """Latencies in milliseconds, times in seconds since the measurement began, rates per second."""
    rows = report.rows()
    total = rows.pop("all valid")
    return {
        "tool": "gavel-benchmark",
        "schema": SCHEMA_VERSION,
        "mode": report.mode,
        "url": report.url,
        "started_unix_s": report.started_unix_s,
        "window_s": report.window_s,
        "interrupted": report.interrupted,
        "ok": report.ok,
        "settings": report.settings,
        "counted": report.counted,
        "latency_avg_ms": total["avg_ms"],
        "throughput_per_second": total["per_second"],
        "outcomes": rows,
        "all_valid": total,
        "error_kinds": dict(report.error_kinds),
        "warmup_errors": dict(report.warmup_errors),
        "verification": report.verification,
        "client": report.client,
        "notes": report.notes,
        "timeline": timeline(report.outcomes, report.window_s),
        "histogram": histogram(report.outcomes),
        "percentile_curve": percentile_curve(report.answered()),
    }


# Plots

WIDTH, HEIGHT = 520, 270
LEFT, RIGHT, TOP, BOTTOM = 62, 506, 14, 230
STYLES = {"accepted": "good", "refused": "warn", "errors": "bad", "create": "c1", "bid": "good",
          "close": "c2", "history": "c3", "p50": "c1", "p99": "c2"}


def escaped(text: object) -> str:
    return escape(str(text), quote=True)


def short_number(value: float) -> str:
    """An axis label: 1500 as "1.5k", 0.25 as it is."""
    for limit, suffix in ((1e9, "G"), (1e6, "M"), (1e3, "k")):
        if abs(value) >= limit:
            return f"{value / limit:.4g}{suffix}"
    return f"{value:.4g}"


@dataclass(frozen=True)
class Axis:
    title: str
    low: float
    high: float
    ticks: Sequence[float]
    logarithmic: bool = False
    label: Callable[[float], str] = short_number

    def place(self, value: float, start: float, end: float) -> float:
        """Where the value is between `start` and `end`, in SVG units."""
        low, high = self.low, self.high
        if self.logarithmic:
            low, high, value = (math.log10(max(one, 1e-9)) for one in (low, high, value))
        return start + min(1.0, max(0.0, (value - low) / (high - low))) * (end - start)


def linear_axis(title: str, high: float, ticks: int = 5) -> Axis:
    """From 0 to `high`, with ticks at round numbers."""
    rough = max(high, 1e-9) / ticks
    power = 10 ** math.floor(math.log10(rough))
    step = next(factor * power for factor in (1, 2, 5, 10) if factor * power >= rough * 0.999)
    return Axis(title, 0, max(high, step),
                [index * step for index in range(math.floor(max(high, step) / step + 1e-9) + 1)])


def log_axis(title: str, values: Iterable[float]) -> Axis:
    """Ticks at 1, 2 and 5 times powers of ten, or at the powers alone where that is too many."""
    values = list(values)
    low, high = max(min(values), 1e-4), max(*values, 1e-4)
    exponents = range(math.floor(math.log10(low)), math.ceil(math.log10(high * 1.01)) + 1)
    factors = (1, 2, 5) if len(exponents) <= 4 else (1,)
    ticks = [factor * 10.0 ** exponent for exponent in exponents for factor in factors]
    below = max(tick for tick in ticks if tick <= low * 1.0001)
    above = min(tick for tick in ticks if tick >= high * 0.9999 and tick > below)
    return Axis(title, below, above, [tick for tick in ticks if below <= tick <= above], True)


def plot(title: str, x: Axis, y: Axis, lines: dict[str, list[tuple[float, float]]],
         stacks: Sequence[tuple[float, float, dict[str, float]]] = ()) -> str:
    """A card with lines by series, and bars: each from left to right, one series on the other."""

    def across(value: float) -> float:
        return x.place(value, LEFT, RIGHT)

    def up(value: float) -> float:
        return y.place(value, BOTTOM, TOP)

    shown = list(lines) or [name for name in stacks[0][2]
                            if any(values[name] for _, _, values in stacks)]
    legend = "".join(f'<svg viewBox="0 0 10 10"><rect class="{STYLES.get(name, "c1")}" width="10" '
                     f'height="10" rx="2"/></svg>{escaped(name)}' for name in shown)
    parts = [f"<section class=card><h2>{escaped(title)}<span class=legend>{legend}</span></h2>"
             f'<svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-label="{escaped(title)}">']
    for tick in y.ticks:
        parts.append(f'<line class="grid" x1="{LEFT}" x2="{RIGHT}" y1="{up(tick):.1f}" '
                     f'y2="{up(tick):.1f}"/><text x="{LEFT - 7}" y="{up(tick) + 4:.1f}" '
                     f'text-anchor="end">{escaped(y.label(tick))}</text>')
    for tick in x.ticks:
        parts.append(f'<text x="{across(tick):.1f}" y="{BOTTOM + 17}" text-anchor="middle">'
                     f"{escaped(x.label(tick))}</text>")
    for left, right, values in stacks:
        base = 0.0
        for name, value in values.items():
            if value:
                hint = f"{name}: {value:,.0f} from {left:.3g} to {right:.3g} {x.title}"
                parts.append(
                    f'<rect class="{STYLES.get(name, "c1")}" x="{across(left) + 0.5:.2f}" '
                    f'y="{up(base + value):.2f}" height="{up(base) - up(base + value):.2f}" '
                    f'width="{max(0.5, across(right) - across(left) - 1):.2f}">'
                    f"<title>{escaped(hint)}</title></rect>")
                base += value
    for name, points in lines.items():
        places = " ".join(f"{across(one):.1f},{up(other):.1f}" for one, other in points)
        parts.append(f'<polyline class="{STYLES.get(name, "c1")}" points="{places}"/>')
    middle = (TOP + BOTTOM) / 2
    parts.append(f'<line class="axis" x1="{LEFT}" x2="{RIGHT}" y1="{BOTTOM}" y2="{BOTTOM}"/>'
                 f'<text x="{(LEFT + RIGHT) / 2}" y="{HEIGHT - 5}" text-anchor="middle">'
                 f'{escaped(x.title)}</text><text transform="translate(13 {middle}) rotate(-90)" '
                 f'text-anchor="middle">{escaped(y.title)}</text></svg></section>')
    return "".join(parts)


def share_label(nines: float) -> str:
    """The percentile at so many decades of nines."""
    return f"{100 - 10 ** (2 - nines):.10g} %"


def plots_html(report: Report) -> str:
    outcomes = {name: samples for name, samples in report.outcomes.items() if len(samples)}
    slices = timeline(outcomes, report.window_s)
    if not outcomes or not slices:
        return ""
    rates = [(one["start_s"], one["start_s"] + one["span_s"],
              {name: count / one["span_s"] for name, count in one["counts"].items()})
             for one in slices]
    highest = max(sum(values.values()) for _, _, values in rates)
    seconds = linear_axis("seconds", report.window_s, ticks=8)
    plots = [plot("Throughput over time", seconds, linear_axis("requests/s", highest), {}, rates)]
    by_time = {name: [(one["start_s"] + one["span_s"] / 2, one[f"{name}_ms"]) for one in slices
                      if one["p50_ms"] is not None] for name in ("p50", "p99")}
    if by_time["p50"]:
        axis = log_axis("ms", [ms for points in by_time.values() for _, ms in points])
        plots.append(plot("Latency over time", seconds, axis, by_time))
    curves = {name: [(-math.log10(1 - point["share"]), point["ms"])
                     for point in percentile_curve(samples)] for name, samples in outcomes.items()}
    widest = max(points[-1][0] for points in curves.values())
    plots.append(plot(
        "Latency by percentile",
        Axis("percentile", 0, widest, range(math.floor(widest) + 1), label=share_label),
        log_axis("ms", [ms for points in curves.values() for _, ms in points]), curves))
    bars = [(bar["from_ms"], bar["to_ms"], bar["counts"]) for bar in histogram(outcomes)]
    highest = max(sum(counts.values()) for _, _, counts in bars)
    plots.append(plot("Histogram of latency", log_axis("ms", (bars[0][0], bars[-1][1])),
                      linear_axis("requests", highest), {}, bars))
    return f"<div class=plots>{''.join(plots)}</div>"


# Page

PAGE_STYLE = """
:root { --bg: #f5f6f8; --card: #fff; --ink: #1c2430; --soft: #5d6878; --line: #e3e7ec;
  --good: #1f9d80; --warn: #e2a13a; --bad: #cf4457; --c1: #4a72d8; --c2: #8b63c7; --c3: #e2a13a; }
@media (prefers-color-scheme: dark) { :root { --bg: #12161c; --card: #1b212a; --ink: #e8ecf1;
  --soft: #9aa6b5; --line: #2d3642; --good: #37bd9c; --c1: #7b9cf0; --c2: #ad8ae3; } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--bg); color: var(--ink); font: 15px/1.5 system-ui, sans-serif; }
main { max-width: 1120px; margin: 0 auto; padding: 32px 20px 48px; }
h1 { font-size: 26px; margin: 0; } h2 { font-size: 15px; margin: 0 0 10px; }
.soft { color: var(--soft); overflow-wrap: anywhere; margin: 4px 0; }
.card { background: var(--card); border: 1px solid var(--line); border-radius: 10px;
  padding: 16px 18px; margin-top: 12px; overflow-x: auto; }
.tiles, .plots { display: grid; gap: 12px; margin-top: 12px;
  grid-template-columns: repeat(auto-fit, minmax(min(var(--width), 100%), 1fr)); }
.tiles { --width: 150px; } .plots { --width: 440px; } .tiles .card, .plots .card { margin: 0; }
.tiles b { display: block; font-size: 24px; } .tiles span { color: var(--soft); font-size: 13px; }
.yes { color: var(--good); font-weight: 600; } .no { color: var(--bad); font-weight: 600; }
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: right; padding: 6px 10px; border-bottom: 1px solid var(--line); }
th, .settings td:first-child { color: var(--soft); font-weight: 500; }
tr > :first-child, .settings td { text-align: left; } .settings td:last-child { width: 100%; }
svg { display: block; width: 100%; height: auto; } text { fill: var(--soft); font-size: 12px; }
.grid { stroke: var(--line); } .axis { stroke: var(--soft); }
.good { --hue: var(--good); } .warn { --hue: var(--warn); } .bad { --hue: var(--bad); }
.c1 { --hue: var(--c1); } .c2 { --hue: var(--c2); } .c3 { --hue: var(--c3); }
rect { fill: var(--hue); } polyline { fill: none; stroke: var(--hue); stroke-width: 2; }
.legend { float: right; font-size: 13px; font-weight: 400; color: var(--soft); }
.legend svg { display: inline-block; width: 10px; height: 10px; margin: 0 4px 0 12px; }
"""


def table_html(rows: Iterable[Iterable[object]], style: str = "") -> str:
    body = "".join("<tr>" + "".join(f"<td>{escaped(one)}</td>" for one in row) + "</tr>"
                   for row in rows)
    return f'<table class="{style}">{body}</table>'


def html_report(report: Report) -> str:
    """The whole page."""
    rows = report.rows()
    total = rows["all valid"]
    tiles = {"requests answered": f"{total['per_second']:,.0f} /s"}
    if "accepted" in rows:
        tiles["bids accepted"] = f"{rows['accepted']['per_second']:,.0f} /s"
    for name, label in (("avg_ms", "avg"), ("p50_ms", "p50"), ("p99_ms", "p99"),
                        ("p99_9_ms", "p99.9")):
        tiles[f"latency {label}"] = f"{cell(name, total[name])} ms"
    verdicts = [("no", line) for line in problem_lines(report)]
    if report.interrupted:
        verdicts.insert(0, ("no", "Interrupted before its end"))
    if report.verification is not None:
        style = "yes" if report.verification["ok"] else "no"
        verdicts.append((style, report.verification["summary"]))
        verdicts += [("soft", detail) for detail in report.verification["details"][:DETAILS_SHOWN]]
    verdicts += [("soft", f"Note: {note}") for note in report.notes]
    when = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(report.started_unix_s))
    latencies = [["", *COLUMNS.values()],
                 *([series, *(cell(name, summary[name]) for name in COLUMNS)]
                   for series, summary in rows.items())]
    tiles_html = "".join(f"<div class=card><b>{escaped(value)}</b><span>{escaped(name)}</span>"
                         "</div>" for name, value in tiles.items())
    verdicts_html = "".join(f"<div class={style}>{escaped(text)}</div>" for style, text in verdicts)
    return f"""<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Gavel benchmark of {escaped(report.url)}</title><style>{PAGE_STYLE}</style></head>
<body><main>
<h1>Gavel benchmark</h1>
<p class=soft>{escaped(report.url)} &middot; {escaped(report.mode)} mode &middot;
{report.window_s:.2f} s measured &middot; {when}</p>
<div class=tiles>{tiles_html}</div>
<section class=card>{verdicts_html or "No errors"}</section>
<section class=card><h2>Latency in milliseconds, by outcome</h2>{table_html(latencies)}
<p class=soft>{escaped(report.counted)}</p></section>
{plots_html(report)}
<section class=card><h2>Results and settings</h2>
{table_html({**report.facts, **report.settings}.items(), "settings")}</section>
</main></body></html>
"""
