#!/usr/bin/env python3
"""Draws the slices of a long run as an SVG file beside their JSON file.

    evaluation/real_bids/plot.py build/release/evaluation/long-run.json
"""

from __future__ import annotations

import argparse
import html
import json
import math
import sys
from pathlib import Path
from typing import Iterator

WIDTH, LEFT, RIGHT = 720, 64, 690
PANEL_HEIGHT, CHART_TOP, CHART_HEIGHT = 170, 32, 112
COLOURS = ("#0072b2", "#d55e00", "#777777")
# The title, and the labels of the lines by their fields in a slice.
PANELS = (("Latency, ms", {"p50_ms": "p50", "p99_ms": "p99", "max_ms": "max"}),
          ("Resident memory, MB", {"rss_mb": ""}),
          ("Accepted bids a second", {"accepted_per_second": ""}))


def ticks(highest: float) -> list[float]:
    """At most six round numbers, from 0 to `highest` or above."""
    highest = highest or 1
    power = 10.0 ** math.floor(math.log10(highest / 5))
    step = next(one * power for one in (1, 2, 5, 10) if one * power * 5 >= highest)
    return [step * one for one in range(math.ceil(highest / step) + 1)]


def text(x: float, y: float, words: str, anchor: str, colour: str = "#222222") -> str:
    return (f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{colour}">'
            f"{html.escape(words)}</text>")


def panel(top: int, title: str, lines: dict[str, str], slices: list[dict]) -> Iterator[str]:
    points = {field: [(one["bids"], one[field]) for one in slices if one[field] is not None]
              for field in lines}
    x_ticks = ticks(slices[-1]["bids"])
    y_ticks = ticks(max((value for line in points.values() for _, value in line), default=0))
    bottom = top + CHART_TOP + CHART_HEIGHT

    def x_of(bids: float) -> float:
        return LEFT + (RIGHT - LEFT) * bids / x_ticks[-1]

    def y_of(value: float) -> float:
        return bottom - CHART_HEIGHT * value / y_ticks[-1]

    yield text(LEFT, top + 20, title, "start")
    for tick in y_ticks:
        yield f'<path d="M{LEFT} {y_of(tick):.1f}H{RIGHT}" stroke="#dddddd"/>'
        yield text(LEFT - 6, y_of(tick) + 4, f"{tick:,.10g}", "end")
    for tick in x_ticks:
        yield text(min(x_of(tick), RIGHT - 8), bottom + 16, f"{tick:,.10g}", "middle")
    for place, (colour, (field, label)) in enumerate(zip(COLOURS, lines.items())):
        corners = " ".join(f"{x_of(bids):.1f},{y_of(value):.1f}" for bids, value in points[field])
        yield f'<polyline points="{corners}" fill="none" stroke="{colour}" stroke-width="1.5"/>'
        if label:
            yield text(RIGHT - 40 * (len(lines) - 1 - place), top + 20, label, "end", colour)


def draw(path: Path) -> None:
    run = json.loads(path.read_text(encoding="utf-8"))
    height = len(PANELS) * PANEL_HEIGHT + 20
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" '
             f'width="{WIDTH}" font-family="sans-serif" font-size="12" role="img">',
             f"<title>{html.escape(run['name'])}: latency, memory and throughput</title>",
             f'<rect width="{WIDTH}" height="{height}" fill="white"/>']
    for place, (title, lines) in enumerate(PANELS):
        parts += panel(place * PANEL_HEIGHT, title, lines, run["slices"])
    parts += [text((LEFT + RIGHT) / 2, height - 10, "real bids so far", "middle"), "</svg>\n"]
    path.with_suffix(".svg").write_text("\n".join(parts), encoding="utf-8")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("slices", type=Path, help="the JSON file of long-run or long-run-raft")
    path = parser.parse_args().slices
    try:
        draw(path)
    except (OSError, ValueError, LookupError, TypeError) as error:
        print(f"plot.py: cannot draw {path}: {error!r}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
