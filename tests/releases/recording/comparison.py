"""Compares an executable with a recording. A later release may add; all else is reported."""

from __future__ import annotations

import csv
import io
import re
from itertools import zip_longest
from typing import Any, Iterator, NamedTuple

from .exchange import VARIES, Request, kind_of


class Difference(NamedTuple):
    place: str  # such as "gateway GET /api/auctions/ID json.auction.bids[].amount"
    detail: str


# These values describe the running processes or the length of the log, and not what a release has
# stored. A start adds entries to the log. So only their presence and their kind are compared.
MOMENTARY = re.compile("|".join([
    r" headers\.(gavel-index|gavel-leader)$",
    r" headers\.vary$",  # it can have several lines, and the test's client keeps the last
    r" /(api/status|api/cluster|raft/status|raft/members|book|readyz) json\.",
    r" /feed\S* json\.(head|settings_index)$",
    r" /(api/)?webhooks\S* json\.\w+\[\]\.(last_attempt|next_attempt|attempts|failures)",
    r" /api/outbox json\.(trouble|mails\[\]\.(reason|attempts|next_attempt))$",
    r" /api/audit\S* json\.rows\[\]\.count$",
    r" /api/setup json\.(is_package|address\.(choices|local_url))",
]))
END_OF_LOG = re.compile(r'"index":\d+,"time_us":\d+')  # in the first line of the heads
# A new write has a new index and time, and these values follow from them.
NEW_WRITE = re.compile(r" headers\.(etag|gavel-receipt)$"
                       r"|\.(payments|payouts)\[\]\.act$"
                       r"|/parcels json\.invoice\.delivery\.parcels\[\]\.id$")
# Requests after the start add rows, whose time varies, before the stored ones.
AUDIT_ROWS = re.compile(r" /api/audit\S* json\.rows$")
HISTORY = re.compile(r"(/api/history\S* json\.events|snapshot\.events|GetHistory json\.history)$")
# These say nothing about stored data: metrics, the wording of errors, and most headers.
INTERFACE = re.compile(r"^metric | json\.(error|type|title|detail)$"
                       r"| headers\.(?!(etag|gavel-error|gavel-receipt|idempotent-replayed)$)")


def is_interface(place: str) -> bool:
    return bool(INTERFACE.search(place))


def place_of(request: Request) -> str:
    path = re.sub(r"\d{5,}", "ID", request["path"])
    return f"{request['service']} {request['method']} {path} "


def as_seen_by_house(found: Difference) -> Difference:
    """A member that has become private must still be there for the house."""
    return found._replace(detail=re.sub("^is missing;", "is missing for the house;", found.detail))


def lost_lots(recorded: list[dict], actual: list[dict]) -> dict[str, list[dict]]:
    """The recorded events of each lot that a history no longer has."""
    present = {event["auction_id"] for event in actual}
    lost: dict[str, list[dict]] = {}
    for event in recorded:
        if event["auction_id"] not in present:
            lost.setdefault(event["auction_id"], []).append(event)
    return lost


def changed_cells(recorded: str, actual: str, place: str) -> Iterator[Difference]:
    """A table may gain columns at its end."""
    before, now = (list(csv.reader(io.StringIO(text, newline=""))) for text in (recorded, actual))
    if len(before) != len(now):
        yield Difference(place, f"had {len(before)} rows, has {len(now)}")
        return
    for row, other in zip(before, now):
        for column, was, cell in zip_longest(before[0], row, other[:len(before[0])]):
            if was != cell:
                yield Difference(f"{place}.{column}", f"was {was!r}, is {cell!r}")


def changed_lines_of_proof(recorded: str, actual: str, place: str) -> Iterator[Difference]:
    """Names each line that is gone, with the outcome of the lot."""
    before, now = recorded.splitlines(True), actual.splitlines(True)
    outcome = "".join(re.findall(r'"outcome":"(\w+)"', recorded)[:1]) or "open"
    for line in before:
        if line not in now:
            yield Difference(place, f"the {outcome} lot lacks {line.strip()}")
    if [line for line in before if line in now] != now:
        yield Difference(place, f"was {recorded!r:.500}, is {actual!r:.500}")


def differences(recorded: Any, actual: Any, place: str,
                is_new_write: bool = False) -> Iterator[Difference]:
    def changed(expected: Any) -> Difference:
        return Difference(place, f"was {expected!r:.500}, is {actual!r:.500}")

    if isinstance(recorded, dict) and VARIES in recorded:
        if recorded[VARIES] not in ("any", kind_of(actual)) and not MOMENTARY.search(place):
            yield changed(f"a {recorded[VARIES]}")
    elif kind_of(recorded) != kind_of(actual):
        if not (MOMENTARY.search(place) and None in (recorded, actual)):
            yield changed(recorded)
    elif isinstance(recorded, dict):
        if recorded.get("status") != actual.get("status") and place.endswith(" "):
            yield Difference(place + "status", f"was {recorded.get('status')}, is {actual!r:.400}")
            return
        for name, value in recorded.items():
            member = place + name if place.endswith(" ") else f"{place}.{name}"
            if name in actual:
                yield from differences(value, actual[name], member, is_new_write)
            else:
                yield Difference(member, f"is missing; it was {value!r:.200}")
    elif isinstance(recorded, list):
        if AUDIT_ROWS.search(place):
            recorded = [row for row in recorded if not isinstance(row["time"], dict)]
            actual = actual[len(actual) - len(recorded):]
        if HISTORY.search(place):
            lost = lost_lots(recorded, actual)
            for events in lost.values():
                yield Difference(place, f"lacks the events of the lot {events[0]['payload']!r}")
            is_full = place.endswith("snapshot.events") and len(recorded) == len(actual)
            recorded = [event for event in recorded if event["auction_id"] not in lost]
            if is_full:  # a snapshot has the newest events, so older ones have taken those places
                actual = actual[len(actual) - len(recorded):]
        if len(recorded) != len(actual) and not MOMENTARY.search(place):
            yield Difference(place, f"had {len(recorded)} elements, has {len(actual)}")
            return
        for one, other in zip(recorded, actual):
            yield from differences(one, other, place + "[]", is_new_write)
    elif place.endswith(" /api/log/head text"):
        if END_OF_LOG.sub("", recorded) != END_OF_LOG.sub("", actual):
            yield changed(recorded)
    elif place.endswith("/proof text"):
        yield from changed_lines_of_proof(recorded, actual, place)
    elif place.endswith("format=csv text"):
        yield from changed_cells(recorded, actual, place)
    elif recorded != actual and not (MOMENTARY.search(place) or
                                     is_new_write and NEW_WRITE.search(place)):
        yield changed(recorded)


def lost_metrics(recorded: dict, actual: dict) -> Iterator[Difference]:
    """Both as metrics_of() returns them."""
    for port, metrics in recorded.items():
        for name, metric in metrics.items():
            place = f"metric {name} at {port}"
            found = actual.get(port, {}).get(name)
            if found is None:
                others = [other for other in actual if name in actual[other]]
                yield (Difference(f"{place} moved", f"is at {', '.join(others)}") if others else
                       Difference(place, "is missing"))
            elif found["type"] != metric["type"] or set(metric["labels"]) - set(found["labels"]):
                yield Difference(f"{place} changed", f"was {metric}, is {found}")


class OpenAPI:
    """An OpenAPI document as a set of promises, such as "GET /api/auctions 200 .auctions[].id"."""

    def __init__(self, document: dict) -> None:
        self._document = document

    def operations(self) -> Iterator[tuple[str, str, dict]]:
        for path, item in self._document["paths"].items():
            for method in item.keys() & {"get", "post", "put", "patch", "delete"}:
                operation = item[method]
                parameters = item.get("parameters", []) + operation.get("parameters", [])
                yield method.upper(), path, operation | {"parameters": parameters}

    def promises(self) -> set[str]:
        found = set()
        for kind, components in self._document["components"].items():
            found |= {f"{kind} {name}" for name in components}
        for name, schema in self._document["components"]["schemas"].items():
            found |= set(self._fields(schema, f"schemas {name} "))
        for method, path, operation in self.operations():
            found |= set(self._promises_of(operation, f"{method} {path}"))
        return found

    def demands(self) -> dict[str, set[str]]:
        """The parameters and the fields of the body that each operation requires."""
        found = {}
        for method, path, operation in self.operations():
            names = {parameter["name"] for parameter in map(self._resolved, operation["parameters"])
                     if parameter.get("required")}
            bodies = self._resolved(operation.get("requestBody", {})).get("content", {})
            for body in bodies.values():
                names |= set(self._resolved(body.get("schema", {})).get("required", []))
            found[f"{method} {path}"] = names
        return found

    def _resolved(self, node: dict) -> dict:
        if "$ref" not in node:
            return node
        target = self._document
        for name in node["$ref"].split("/")[1:]:
            target = target[name]
        return self._resolved(target)

    def _promises_of(self, operation: dict, route: str) -> Iterator[str]:
        yield route
        if "operationId" in operation:
            yield f"{route} operationId {operation['operationId']}"
        for parameter in map(self._resolved, operation["parameters"]):
            yield f"{route} {parameter['in']} {parameter['name']}"
        for name, message in {"request": operation.get("requestBody", {}),
                              **operation["responses"]}.items():
            message = self._resolved(message)
            yield f"{route} {name}"
            if not name.startswith(("request", "2")):
                name = "error"  # its body may be described under its status, or as the default
            yield from (f"{route} {name} header {header}" for header in message.get("headers", {}))
            for kind, body in message.get("content", {}).items():
                yield f"{route} {name} {kind}"
                yield from self._fields(body.get("schema", {}), f"{route} {name} {kind} ")

    def _fields(self, schema: dict, place: str) -> Iterator[str]:
        schema = self._resolved(schema)
        yield from (f"{place}={value}" for value in schema.get("enum", []))
        for name, member in schema.get("properties", {}).items():
            yield f"{place}.{name}"
            yield from self._fields(member, f"{place}.{name}")
        if "items" in schema:
            yield from self._fields(schema["items"], place + "[]")
        for choice in (*schema.get("oneOf", []), *schema.get("anyOf", []),
                       *schema.get("allOf", [])):
            yield from self._fields(choice, place)
