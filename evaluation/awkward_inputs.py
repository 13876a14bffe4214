"""Derives requests with large and awkward values from the OpenAPI document."""

from __future__ import annotations

import functools
import json
from dataclasses import dataclass, field, replace
from typing import Any, Iterator
from urllib.parse import quote

# The server's limits, less some room for the rest of a request.
BODY_BYTES, TARGET_BYTES, HEADER_BYTES = 1024 * 1024 - 2_000, 7_900, 15_000
JSON_VALUES, VALUES_OF_LOTS, JSON_MEMBERS, JSON_DEPTH = 14_900, 49_900, 990, 58
LINE_BYTES = 4_096

# Each text repeats its pattern. None of them is a URL or a mail address that the server could call.
TEXTS = {
    "marks": "\u0301\u0316",  # normalising reorders them
    "ligatures": "\ufdfa",  # each becomes 18 characters in a comparison
    "digits": "1",
    "separators": "1, '{&;=",
}
COMMON_HEADERS = ("Accept", "Accept-Encoding", "Accept-Language", "Authorization", "Connection",
                  "Cookie", "Origin", "Prefer", "X-Forwarded-For", "X-Request-Id")
HOLE = "<hole>"  # marks the place of the awkward value in a body

# The way to a field: names of members, and for each list the number of items that it may have.
Place = tuple[str | int, ...]


@dataclass(frozen=True)
class Request:
    method: str
    target: str
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)


def encoded(value: object) -> bytes:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode()


def filled(pattern: str, size: int) -> str:
    """The pattern, repeated up to so many bytes."""
    return pattern * (size // len(pattern.encode()))


@functools.cache
def long_texts() -> dict[str, bytes]:
    return {name: encoded(filled(pattern, BODY_BYTES)) for name, pattern in TEXTS.items()}


@functools.cache
def structures(values: int) -> dict[str, bytes]:
    deep = json.loads("[" * JSON_DEPTH + "]" * JSON_DEPTH)
    # The names are not in order, differ only at their ends, and fill the body.
    wide = {str(n * 7919 % JSON_MEMBERS).zfill(BODY_BYTES // values - 6): 1
            for n in range(JSON_MEMBERS)}
    return {"many members": encoded({n: wide for n in range(values // (JSON_MEMBERS + 1))}),
            "many objects": encoded([{}] * (values // 2)),
            "many numbers": encoded(list(range(1, values))),
            "deep lists": encoded([deep] * (values // (JSON_DEPTH + 1)))}


@functools.cache
def whole_bodies() -> dict[str, bytes]:
    """Bodies that the parser refuses, whichever field they name."""
    return {"too many objects": encoded({"a": [{}] * (BODY_BYTES // 3)}),
            "too deep": b"[" * BODY_BYTES,
            "long number": b'{"a":%s}' % (b"1" * BODY_BYTES),
            "ampersands": b"&" * BODY_BYTES}


def with_value(example: Any, place: Place, value: object, fills_list: bool = False) -> object:
    """A copy of the example with the value at that place. With `fills_list`, the outermost list
    gets as many items as it may have."""
    if not place:
        return value
    step, rest = place[0], place[1:]
    if isinstance(step, int):
        first = example[0] if isinstance(example, list) else None
        return [with_value(first, rest, value)] * (step if fills_list else 1)
    members = example if isinstance(example, dict) else {}
    return members | {step: with_value(members.get(step), rest, value, fills_list)}


def bodies(example: dict, place: Place, schema: dict,
           structured: dict[str, bytes]) -> Iterator[tuple[str, bytes]]:
    """The name of each shape, and the example with a value of that shape at the place."""
    parts = encoded(with_value(example, place, HOLE)).split(encoded(HOLE))
    kind = str(schema.get("type", "string object"))
    # A field refuses all values of a wrong type alike, so it gets only one shape of such a type.
    texts = list(long_texts()) if "string" in kind else ["digits"]
    others = list(structured) if "object" in kind or "array" in kind else ["many objects"]
    for shape in texts + others:
        yield shape, (long_texts() | structured)[shape].join(parts)
    if "string" not in kind:
        return
    gaps = encoded(with_value(example, place, HOLE, fills_list=True)).split(encoded(HOLE))
    room = (BODY_BYTES - sum(map(len, gaps))) // (len(gaps) - 1) - 2
    for size in sorted({min(room, one) for one in (schema.get("maxLength", 255), LINE_BYTES)}):
        for shape, pattern in TEXTS.items():
            text = filled(pattern, size - 4)
            yield f"{shape}, {len(gaps) - 1} of {size} bytes", b"".join(
                gap + encoded(f"{text}{n:04}") for n, gap in enumerate(gaps[:-1])) + gaps[-1]


class Operation:
    """A method of a path in the document."""

    def __init__(self, document: dict, path: str, method: str):
        self._document = document
        self.path, self.method = path, method.upper()
        self.name = f"{self.method} {path}"
        item = document["paths"][path]
        self._parameters = [self._resolved(one) for owner in (item, item[method])
                            for one in owner.get("parameters", [])]
        content = self._resolved(item[method].get("requestBody", {})).get("content", {})
        self._json = content.get("application/json", {})
        examples = list(self._json.get("examples", {}).values())
        self.example: dict = examples[0]["value"] if examples else {}

    def requests(self, ids: dict[str, str], example: dict) -> Iterator[tuple[str, Request]]:
        """Each has one awkward part, which its label describes. `ids` fill the path."""
        ids = {one["name"]: "1" for one in self._parameters} | ids
        plain = Request(self.method, self.path.format_map(ids),
                        encoded(example) if example else b"")
        has_lots = self.path == "/api/auctions/bulk"
        structured = structures(VALUES_OF_LOTS if has_lots else JSON_VALUES)
        for place, schema in self._fields(self._json.get("schema", {}), ()):
            name = ".".join(step if isinstance(step, str) else "*" for step in place)
            for shape, body in bodies(example, place, schema, structured):
                yield f"{name}: {shape}", replace(plain, body=body)
        if example:
            body = plain.body[:-1] + b"," + structured["many members"][1:]
            yield "body: unknown members", replace(plain, body=body)
        if self.method != "GET":
            for shape, body in whole_bodies().items():
                yield f"body: {shape}", replace(plain, body=body)
        yield "query: many parameters", replace(
            plain, target=f"{plain.target}?{filled('+&', TARGET_BYTES)}")
        common = [{"name": name, "in": "header"} for name in COMMON_HEADERS]
        for parameter in self._parameters + common:
            for shape, request in self._with_parameter(plain, ids, parameter):
                yield f"{parameter['in']} {parameter['name']}: {shape}", request

    def _with_parameter(self, plain: Request, ids: dict[str, str],
                        parameter: dict) -> Iterator[tuple[str, Request]]:
        name = parameter["name"]
        if parameter["in"] == "header":
            yield "list", replace(plain, headers={name: filled("de;q=1,", HEADER_BYTES)})
            return
        values = {f"list of {count}": ",".join(map(str, range(1, count + 1)))
                  for count in (200, 1_000)}
        allowed = self._resolved(parameter.get("schema", {})).get("maxLength", 200)
        for shape, pattern in TEXTS.items():
            values[shape] = filled(quote(pattern), TARGET_BYTES)
            values[f"{shape}, {allowed} bytes"] = quote(filled(pattern, allowed))
        for shape, value in values.items():
            yield shape, replace(plain, target=(
                f"{plain.target}?{name}={value}" if parameter["in"] == "query"
                else self.path.format_map(ids | {name: value})))

    def _fields(self, schema: dict, place: Place) -> Iterator[tuple[Place, dict]]:
        schema = self._resolved(schema)
        choices = [one for key in ("allOf", "anyOf", "oneOf") for one in schema.get(key, [])]
        for choice in choices:
            yield from self._fields(choice, place)
        if place and not choices and schema.get("type") != "null":
            yield place, schema
        for name, member in schema.get("properties", {}).items():
            yield from self._fields(member, (*place, name))
        if isinstance(schema.get("additionalProperties"), dict):
            yield from self._fields(schema["additionalProperties"], (*place, "name"))
        if "items" in schema:
            yield from self._fields(schema["items"], (*place, schema.get("maxItems", 20)))

    def _resolved(self, part: dict) -> dict:
        while "$ref" in part:
            part = functools.reduce(dict.__getitem__, part["$ref"].split("/")[1:], self._document)
        return part


def operations(document: dict) -> list[Operation]:
    return [Operation(document, path, method) for path, item in document["paths"].items()
            for method in item if method != "parameters"]
