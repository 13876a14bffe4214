"""Compares each new shape of a JSON response of the public API with the API's description.

A shape is an operation, a status, and the names and types in the body. A request only stores its
response; faults.py has the comparison made at the end of the test, so that it delays no request.

With GAVEL_TEST_SHAPES=FILE, one response of each shape is appended to FILE and no test fails.
To compare these responses later: cd tests/system && python3 -m harness.shapes FILE
"""

from __future__ import annotations

import functools
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Hashable, Iterable, Iterator, NamedTuple

import jsonschema

from .openapi import Description

if TYPE_CHECKING:
    from .http_client import Answer

PUBLIC_PATHS = ("/api/", "/auction.")
JSON_TYPES = ("application/json", "application/problem+json")
LARGE_BYTES = 20_000  # of larger responses, only the first of each path and status is compared
REASON_SHOWN = 200
# Chance decides which response of a shape is compared, so its values must not decide the result.
OF_VALUES = {"const", "enum", "maxItems", "maxLength", "maximum", "exclusiveMinimum", "minItems",
             "minLength", "minimum", "pattern"}
# The description has these for errors that a client has not asked to get as problem details.
PLAIN_ERRORS = [{"$ref": f"#/components/schemas/{name}"} for name in ("Error", "BidRefused")]


class Sample(NamedTuple):
    method: str
    path: str
    status: int
    media: str
    body: str


_waiting: list[Sample] = []
_stored: set[int] = set()
_compared: set[Hashable] = set()
_other_builds: list[subprocess.Popen] = []


def ignore_while(process: subprocess.Popen) -> None:
    """For a server of another release, which may be behind any gateway."""
    _other_builds.append(process)


def note(method: str, target: str, answer: Answer) -> None:
    """Stores the response, unless an earlier one differs from it only in digits."""
    media = answer.headers.get("content-type", "").partition(";")[0]
    if (not target.startswith(PUBLIC_PATHS) or media not in JSON_TYPES or not answer.body or
            "content-encoding" in answer.headers or
            any(process.poll() is None for process in _other_builds)):
        return
    text = f"{method} {target}".encode() + (answer.body if len(answer.body) < LARGE_BYTES else b"")
    key = hash((answer.status, text.translate(None, b"0123456789")))
    if key not in _stored:
        _stored.add(key)
        _waiting.append(Sample(method, target.partition("?")[0], answer.status, media,
                               answer.body.decode(errors="replace")))


def new_mismatches() -> list[str]:
    """Those of the responses since the last call, each as "OPERATION STATUS: PATH: REASON"."""
    new = list(_new_shapes(_waiting.pop() for _ in range(len(_waiting))))
    file = os.environ.get("GAVEL_TEST_SHAPES")
    if not file:
        return _mismatches(new)
    with open(file, "ab", buffering=0) as samples:  # one write, since tests run in parallel
        samples.write("".join(json.dumps(sample) + "\n" for sample in new).encode())
    return []


@functools.cache
def _api() -> Description:
    return Description()


@functools.cache
def _routes() -> list[tuple[re.Pattern[str], str]]:
    """A path without parameters precedes one with them."""
    paths = sorted(_api().document["paths"], key=lambda path: path.count("{"))
    return [(re.compile(re.sub(r"\{\w+\}", "[^/]+", path)), path) for path in paths]


def _reduce(value: object) -> tuple[Hashable, object]:
    """The shape of the value, and the value with only one item of each shape in its lists."""
    if isinstance(value, dict):
        members = {name: _reduce(member) for name, member in value.items()}
        return (tuple((name, shape) for name, (shape, _) in members.items()),
                {name: reduced for name, (_, reduced) in members.items()})
    if isinstance(value, list):
        items = dict(map(_reduce, value))
        return frozenset(items), list(items.values())
    return type(value), value


def _new_shapes(samples: Iterable[Sample]) -> Iterator[Sample]:
    """Each with the path of its operation. Requests to unknown routes are left out."""
    for method, path, status, media, body in samples:
        route = next((route for pattern, route in _routes()
                      if (method, route) in _api().operations and pattern.fullmatch(path)), None)
        if route is None:
            continue
        try:
            shape, reduced = _reduce(json.loads(body))
        except ValueError:
            shape, reduced = None, f"not JSON: {body[:REASON_SHOWN]}"
        key = (method, route, status, media, shape)
        if key not in _compared:
            _compared.add(key)
            yield Sample(method, route, status, media, json.dumps(reduced))


def _mismatches(samples: Iterable[Sample]) -> list[str]:
    return sorted({f"{sample.method} {sample.path} {sample.status}: {reason}"
                   for sample in samples for reason in _reasons(sample)})


def _reasons(sample: Sample) -> Iterator[str]:
    described = _api().response(sample.method, sample.path, sample.status)
    if described is None:
        yield "$: the operation does not declare this status"
        return
    content = described.get("content", {})
    schemas = [content[sample.media]["schema"]] if sample.media in content else []
    if sample.status >= 400 and sample.media == "application/json":
        schemas += PLAIN_ERRORS
    if not schemas:
        yield f"$: no {sample.media} is described for this status"
        return
    schema = schemas[0] if len(schemas) == 1 else {"anyOf": schemas}
    for error in _api().validator(schema).iter_errors(json.loads(sample.body)):
        yield from _causes(error)


def _causes(error: jsonschema.ValidationError) -> list[str]:
    """If no variant of a schema fits, these are the causes in the variant that has the fewest."""
    if error.validator in OF_VALUES:
        return []
    variants: dict[int, list[str]] = {}
    for inner in error.context:
        if inner.validator_value != "null":
            variants.setdefault(inner.relative_schema_path[0], []).extend(_causes(inner))
    own = [f"{error.json_path}: {error.message[:REASON_SHOWN]}"]
    return min(variants.values(), key=len, default=own)


if __name__ == "__main__":
    lines = Path(sys.argv[1]).read_text().splitlines()
    sys.exit("\n".join(_mismatches(_new_shapes(Sample(*json.loads(line)) for line in lines))) or 0)
