"""Every difference from a release that stays on purpose. upgrading.md explains each title."""

from __future__ import annotations

import re
from typing import Iterable

from recording.comparison import Difference

# The release, the title, and a regular expression for the start of "PLACE: DETAIL".
DELIBERATE: list[tuple[str, str, str]] = [
    ("0.1", "Webhooks at the notifier's port, and `/raft/members`",
     r"(notifier_service GET /webhooks|node1 GET /raft/members) status: .* \{'status': 401"),
    ("0.1", "No index in the health of services",
     r"(\w+_service|node\d) GET /readyz json\.index: is missing"),
    ("0.1", "Each metric at its service's port", r"metric \w+ at \w+ moved"),
    ("0.1", "The closing time of a lot that was closed early",
     r".*(auction|auctions\[\])\.closing_time: was (0|177[\d.]+), is 176[\d.]+$"),
    ("0.1", "False closings in the Go dialect's history",
     r"go_gateway \S+ \S+GetHistory json\.history: had 615 elements, has 603"),
    ("0.1", "One hash of a node's state", r"node1 GET /book json\.decisions_sha256: is missing"),
    ("0.1", "Names in the coordinator's list",
     r"coordinator GET /transactions json\.transactions\[\]\.name: was ''"),
    ("0.1", "Entity tags", r".* headers\.etag: was '\"\w+-\d+\.\d+"),
    ("0.1", "Types of problem details",
     r".* json\.type: was 'about:blank', is 'urn:problem-type:"),
    ("0.1", "One form of errors in the OpenAPI document",
     r"OpenAPI \S+ \S+ error application/json[ :]"),
    ("0.1", "Two error texts", r".* json\.error: was '(its bids are hidden|a seller cannot bid)"),
    ("0.1", "Fonts in the content security policy",
     r"frontend .* headers\.content-security-policy: .* font-src 'self'"),
    ("0.2", "The manifest and the service worker in the content security policy",
     r"frontend .* headers\.content-security-policy: .* manifest-src 'self'"),
    ("0.2", "Closed leaks",
     r"gateway GET /api/accounts json\.accounts\[\]\.committed: was 70\.0, is 20\.0$"),
    *((release, "Currencies in the history",
       r".*events\[\]\.payload: was '(.* (for|at) )\$([\d.]+)', is '\1EUR \3'$")
      for release in ("0.3", "0.4")),
    ("0.4", "Corrected results",
     r"gateway GET /api/settlement\?format=csv text\.amount: was '20\.0', is '120\.0'$"),
    # A discount of 1 without a rate lowers the taxes by 0.03, and has a line for each rate.
    *((release, "Corrected results",
       r"gateway POST /api/sales/ID/invoices/11/(lines|issue) json\.invoice\." + change)
      for release in ("0.3", "0.4") for change in (
          r"(tax|total|balance): was \d+\.[27]5, is \d+\.[27]2$",
          r"lines: had 7 elements, has 9$",
          r"documents\[\]\.(lines|taxes): had 1 elements, has 3$",
          r"taxes\[\]\.(net|tax): ",
          r"documents\[\]\.(tax|total): was -?[01]\.0, is -[01]\.03$")),
    # The house has kept a fee of 13.09 for two returned seats.
    ("0.5", "Gift receipts",
     r"gateway POST /api/sales/ID/invoices/\d+/(lines|gift_receipt/replace) "
     r"json\.invoice\.gift_receipts\[\]\.(lines\[\]\.)?(amount|gift): "
     r"was (213\.09, is 200|93\.09, is 80|613\.09, is 600|663\.09, is 650)\.0$"),
    # An accepted bid is repeated after its account was merged, and now gets its first response.
    *((release, "Merged accounts",
       r"gateway POST /api/auctions/ID/bid status: was 409, is \{'status': 200, "
       r".*'idempotent-replayed': 'true'") for release in ("0.4", "0.5")),
    *((release, "Content security policy",
       r"frontend .* headers\.content-security-policy: "
       r"was (.* img-src 'self')(;.*), is \1 data:\2$")
      for release in ("0.3", "0.4", "0.5")),
    # The recorded sale has an offer that is not answered yet.
    ("0.5", "Open work",
     r"gateway GET /api/sales/ID/open_work json\.open_work: had 4 elements, has 5$"),
    *(("0.5", "Setup with several processes", change) for change in (
        r"gateway GET /api/setup json\.read_only: was 'several_processes', is None$",
        r"gateway PATCH /api/setup status: was 409, is \{'status': 200")),
    # A lot had the time of its bill's last payment, and now has that of its own.
    *((release, "Paid lots", change) for release in ("0.4", "0.5", "0.6") for change in (
        r"gateway GET /api/settlement json\.winners\[\]\.lots\[\]\.settlement\.paid_at: "
        r"was 17684712[\d.]+, is 17684712[\d.]+$",
        r"gateway GET /api/settlement\?format=csv text\.paid: "
        r"was '2026-01-15 10:00:\d\d', is '2026-01-15 10:00:\d\d'$")),
]


def accidental(release: str, found: Iterable[Difference]) -> list[str]:
    """The differences that are not in the list, each place once."""
    patterns = [pattern for its_release, _, pattern in DELIBERATE if its_release == release]
    lines = {place: f"{place}: {detail}" for place, detail in found
             if not any(re.match(pattern, f"{place}: {detail}") for pattern in patterns)}
    return list(lines.values())
