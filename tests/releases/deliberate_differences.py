"""Every difference from a recorded release that is intended, with its step in CHANGELOG.md."""

from __future__ import annotations

import re
from typing import Iterable, NamedTuple

from recording.comparison import Difference, is_interface
from recording.folder import latest_release


class Deliberate(NamedTuple):
    release: str  # that has made the difference
    step: str  # its title among the steps "From 0.x" of that release in the changelog
    pattern: str  # a regular expression for the start of "PLACE: DETAIL"
    oldest: str = "0.1"  # the first recording that shows it; the last is the one before `release`
    after_s: int = 0  # it shows only if a folder is opened at least this long after its recording

    def applies(self, recorded: str, later_s: float) -> bool:
        return (numbers_of(self.oldest) <= numbers_of(recorded) < numbers_of(self.release) and
                later_s >= self.after_s)


DELIBERATE = [
    # The key of the recorded confirmation belongs to one that has attested the desk's payments.
    Deliberate("0.8", "Confirming a restore",
               r"gateway POST /api/restore/confirm status: was 200, is \{'status': 422, "
               r".*'gavel-error': 'key_reused'", oldest="0.6"),
    Deliberate("0.8", "Paid bills of a closed sale",
               r"gateway (GET /api/sales/ID/invoices/\d+|POST \S+/delivery/parcels) json\.invoice\."
               r"(number: was None, is \d+|needs_issue: was True, is False|"
               r"documents: had 0 elements, has 1)$", oldest="0.4"),
    # The new payments before this request have settled three such bills.
    Deliberate("0.8", "Paid bills of a closed sale",
               r"gateway POST /api/restore/confirm json\.numbers\."
               r"(last_invoice: was 505, is 508|proposed_next: was 506, is 509)$", oldest="0.7"),
    # The recorded payment is confirmed.
    Deliberate("0.8", "Paid bills of a closed sale",
               r"gateway GET /api/(restore json\.waiting_mails|outbox json\.(mails|waiting)): "
               r"(was 7, is 8|had 7 elements, has 8)$", oldest="0.7"),
    # A discount of 1 lowers the total by 1.00 instead of 1.03.
    *(Deliberate("0.8", "Discounts on the whole bill",
                 r"gateway POST /api/sales/ID/invoices/\d+/(lines|issue) json\.invoice\." + change,
                 oldest="0.5") for change in (
        r"(total|balance): was (?P<whole>\d+)\.22, is (?P=whole)\.25$",
        # Its parts at 0, 7 and 20 % have all changed, so the comparison may pair them crosswise.
        r"(documents\[\]\.)?lines\[\]\.(amount: was -0\.(79|05|16), is -0\.(78|04|15)|"
        r"tax_percent: was (20, is 0|0, is 20))$",
        r"(documents\[\]\.)?taxes\[\]\.net: was (1259\.21, is 1259\.22|74\.95, is 74\.96|"
        r"257\.34, is 257\.35|-0\.(79|05|16), is -0\.(78|04|15))$",
        r"documents\[\]\.total: was -1\.03, is -1\.0$")),
    # A restore makes the notices anew.
    Deliberate("0.8", "Unsold lots",
               r"gateway GET /api/notifications\S* json\.notifications\[\]\.recipient: "
               r"was '', is 'sam'$"),
    Deliberate("0.8", "Backups are on by default",
               r"gateway GET /api/setup json\.backup: was None, is \{.*/scheduled-backup"
               r"('| was made, but no node has the pictures )", oldest="0.5"),

    Deliberate("0.8", "Refunds",
               r"gateway POST /api/sales/ID/invoices/\w+/payments status: was 200, "
               r"is \{'status': 409, .*'gavel-error': 'needs_reduce_price'", oldest="0.4"),
    Deliberate("0.8", "Undoing by amount",
               r"gateway POST /api/sales/ID/(invoices/bob/payments|statements/sam/payouts) status: "
               r"was (200|409), is \{'status': 400, .*'gavel-param': 'undo'", oldest="0.6"),
    *(Deliberate("0.8", "One sum for each question", change) for change in (
        r"gateway .*(\.report\.(net_)?income|\.items_total|\.counts\.expected): is missing",
        r"gateway .*\.(account|accounts\[\])\.committed: is missing")),
    Deliberate("0.8", "Flags beside an invoice",
               r"gateway .* json\.(extended_payments|has_acts): is missing", oldest="0.6"),
    Deliberate("0.8", "Allowing charges after a restore",
               r"gateway POST /api/cards/confirm_restore\b", oldest="0.5"),

    *(Deliberate("0.8", "Private totals", change, oldest="0.4") for change in (
        r"gateway \w+ /api/sales\S* json\.(sale|sales\[\])\.raised(\.\w+)?: is missing;",
        r"gateway \w+ /api/sales/ID/\S+ json\.(item|items\[\])\.total: is missing;")),
    Deliberate("0.8", "Discarded sales", r".*: lacks the events of the lot 'rehearsed'$",
               oldest="0.3"),
    Deliberate("0.8", "Unmet reserves",
               r'\w+ GET (/api)?/auctions/ID/proof text: the UNSOLD lot lacks '
               r'\{"opens":\d+,"field":"reserve",'),

    Deliberate("0.8", "Outages", r"gateway \w+ /api/setup json\.outage: was \{.*\}, is None$",
               oldest="0.5"),
    # A falling price goes back by the time for which the folder was not open.
    Deliberate("0.8", "Outages", r"webhook message auction\.extended: is new: ", after_s=7_200),

    # A lot had the time of its bill's last payment, and now has that of its own.
    *(Deliberate("0.7", "Paid lots", change, oldest="0.4") for change in (
        r"gateway GET /api/settlement json\.winners\[\]\.lots\[\]\.settlement\.paid_at: "
        r"was 17684712[\d.]+, is 17684712[\d.]+$",
        r"gateway GET /api/settlement\?format=csv text\.paid: "
        r"was '2026-01-15 10:00:\d\d', is '2026-01-15 10:00:\d\d'$")),

    # The house has kept a fee of 13.09 for two returned seats.
    Deliberate("0.6", "Gift receipts",
               r"gateway POST /api/sales/ID/invoices/\d+/(lines|gift_receipt/replace) "
               r"json\.invoice\.gift_receipts\[\]\.(lines\[\]\.)?(amount|gift): "
               r"was (213\.09, is 200|93\.09, is 80|613\.09, is 600|663\.09, is 650)\.0$",
               oldest="0.5"),
    # An accepted bid is repeated after its account was merged, and now gets its first response.
    Deliberate("0.6", "Merged accounts",
               r"gateway POST /api/auctions/ID/bid status: was 409, is \{'status': 200, "
               r".*'idempotent-replayed': 'true'", oldest="0.4"),
    # The recorded sale has an offer that is not answered yet.
    Deliberate("0.6", "Open work",
               r"gateway GET /api/sales/ID/open_work json\.open_work: had 4 elements, has 5$",
               oldest="0.5"),
    *(Deliberate("0.6", "Setup with several processes", change, oldest="0.5") for change in (
        r"gateway GET /api/setup json\.read_only: was 'several_processes', is None$",
        r"gateway PATCH /api/setup status: was 409, is \{'status': 200")),

    Deliberate("0.5", "Currencies in the history",
               r".*events\[\]\.payload: was '(.* (for|at) )\$([\d.]+)', is '\1EUR \3'$",
               oldest="0.3"),
    Deliberate("0.5", "Corrected results",
               r"gateway GET /api/settlement\?format=csv text\.amount: was '20\.0', is '120\.0'$",
               oldest="0.4"),
    # A discount of 1 without a rate lowers the taxes by 0.03, and has a line for each rate.
    *(Deliberate("0.5", "Corrected results",
                 r"gateway POST /api/sales/ID/invoices/11/(lines|issue) json\.invoice\." + change,
                 oldest="0.3") for change in (
        r"(tax|total|balance): was \d+\.[27]5, is \d+\.[27]2$",
        r"lines: had 7 elements, has 9$",
        r"documents\[\]\.(lines|taxes): had 1 elements, has 3$",
        r"taxes\[\]\.(net|tax): ",
        r"documents\[\]\.(tax|total): was -?[01]\.0, is -[01]\.03$")),

    Deliberate("0.3", "Closed leaks",
               r"gateway GET /api/accounts json\.accounts\[\]\.committed: was 70\.0, is 20\.0$",
               oldest="0.2"),

    Deliberate("0.2", "Webhooks at the notifier's port, and `/raft/members`",
               r"(notifier_service GET /webhooks|node1 GET /raft/members) status: "
               r".* \{'status': 401"),
    Deliberate("0.2", "No index in the health of services",
               r"(\w+_service|node\d) GET /readyz json\.index: is missing"),
    Deliberate("0.2", "The closing time of a lot that was closed early",
               r".*(auction|auctions\[\])\.closing_time: was (0|177[\d.]+), is 176[\d.]+$"),
    Deliberate("0.2", "False closings in the Go dialect's history",
               r"go_gateway \S+ \S+GetHistory json\.history: had 615 elements, has 603"),
    Deliberate("0.2", "One hash of a node's state",
               r"node1 GET /book json\.decisions_sha256: is missing"),
    Deliberate("0.2", "Names in the coordinator's list",
               r"coordinator GET /transactions json\.transactions\[\]\.name: was ''"),
    Deliberate("0.2", "Entity tags", r".* headers\.etag: was '\"\w+-\d+\.\d+"),
]


def numbers_of(release: str) -> list[int]:
    return [int(part) for part in release.split(".")]


def accidental(release: str, found: Iterable[Difference], later_s: float = 0) -> list[str]:
    """The differences from this release that are not in the list, each place once. Only those in
    its data count, unless it is the latest one. Its folder was opened `later_s` after it was
    recorded."""
    patterns = [one.pattern for one in DELIBERATE if one.applies(release, later_s)]
    is_latest = release == latest_release().name
    lines = {place: f"{place}: {detail}" for place, detail in found
             if (is_latest or not is_interface(place)) and
             not any(re.match(pattern, f"{place}: {detail}") for pattern in patterns)}
    return list(lines.values())
