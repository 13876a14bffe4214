#!/usr/bin/env python3
"""Joins the parts in services/contract/api into the OpenAPI document.

    scripts/api_document.py          prints the document
    scripts/api_document.py FOLDER   writes openapi.json
"""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Dict, Iterator, List, Union

Value = Union[None, bool, int, float, str, List["Value"], Dict[str, "Value"]]
Object = Dict[str, Value]

PARTS = Path(__file__).resolve().parent.parent / "services/contract/api"
METHODS = ("get", "post", "put", "patch", "delete")
# Several parts can add to these objects. Any other name can occur in only one part.
SHARED = {"paths", "webhooks", "components", "schemas", "parameters", "headers", "responses"}
# The name and description of each status's response. All have the form of the response `Problem`.
REFUSALS = {
    400: ("Invalid", "A field, parameter or header is missing or has an unusable value."),
    401: ("Unauthorized", "The credential is missing or not valid."),
    403: ("Forbidden", "The caller lacks the right, or the server does not serve this client."),
    404: ("NotFound", "The request refers to something that this server does not have."),
    409: ("Conflict", "The current state does not allow the request. `code` says why."),
    410: ("Gone", "The link or code can no longer be used, or the picture was removed."),
    412: ("Changed", "The state has changed since the caller has read it."),
    413: ("TooLarge", "The body is too large."),
    415: ("NotAnImage", "The body is not a picture in WebP or JPEG."),
    422: ("KeyReused", "The `Idempotency-Key` belongs to another request."),
    428: ("NeedsIfMatch", "A browser that is signed in must send `If-Match`."),
    429: ("TooMany", "The caller has reached a limit on requests. Try again later."),
}


def object_in(parent: Object, name: str) -> Object:
    value = parent.get(name)
    return value if isinstance(value, dict) else {}


def objects_in(parent: Object, name: str) -> list[Object]:
    value = parent.get(name)
    return [one for one in value if isinstance(one, dict)] if isinstance(value, list) else []


def merge(whole: Object, part: Object, file: Path) -> None:
    for name, value in part.items():
        known = whole.setdefault(name, value)
        if known is value:
            continue
        if not (name in SHARED and isinstance(known, dict) and isinstance(value, dict)):
            sys.exit(f"{file}: another part also defines {name}")
        merge(known, value, file)


def operations(document: Object) -> Iterator[tuple[str, str, Object]]:
    paths = object_in(document, "paths")
    for path in paths:
        for method in METHODS:
            if operation := object_in(object_in(paths, path), method):
                yield method.upper(), path, operation


def takes_key(method: str, operation: Object) -> bool:
    return method != "GET" and "x-ignores-idempotency-key" not in operation


def values_in(parent: Object, name: str) -> list[Value]:
    """The entries of a list. Any other value counts as a list of one."""
    value = parent.get(name, [])
    return value if isinstance(value, list) else [value]


def or_null(schema: Object) -> Object:
    notes = {name: schema[name] for name in schema if name == "description"}
    rules = {name: schema[name] for name in schema if name not in ("description", "default")}
    if "type" not in schema:
        return {"anyOf": [rules, {"type": "null"}], **notes}
    types = [one for one in values_in(schema, "type") if one != "null"]
    return {**rules, "type": [*types, "null"], **notes}


def inherit_properties(schemas: Object) -> None:
    """Expands `"x-properties-of": {"schema": NAME}`, which `allOf` cannot express for closed
    objects. The list `only` or `except` selects properties. With `nullable-except`, all but the
    listed ones can also be null. A schema's own property replaces the inherited one, unless it has
    only a description."""
    for name in schemas:
        schema = object_in(schemas, name)
        source = schema.pop("x-properties-of", None)
        if not isinstance(source, dict):
            continue
        inherited = object_in(object_in(schemas, str(source["schema"])), "properties")
        if not inherited:
            sys.exit(f"{PARTS}: {name} inherits from a schema without properties")
        kept = {member: object_in(inherited, member) for member in inherited
                if member in (values_in(source, "only") or inherited)
                and member not in values_in(source, "except")}
        for member in kept:
            if "nullable-except" in source and member not in values_in(source, "nullable-except"):
                kept[member] = or_null(kept[member])
        properties = object_in(schema, "properties")
        for member in properties:
            own = object_in(properties, member)
            kept[member] = {**kept.get(member, {}), **own} if set(own) == {"description"} else own
        schema["properties"] = dict(kept)


def explain_byte_limits(part: Value) -> None:
    """JSON Schema counts only characters. So each `x-max-bytes` gets the `maxLength` that follows
    from it, and a sentence for the reader of the API reference."""
    if isinstance(part, list):
        for entry in part:
            explain_byte_limits(entry)
    elif isinstance(part, dict):
        explain_byte_limits(list(part.values()))
        if most := part.get("x-max-bytes"):
            part["maxLength"] = most
            sentence = f"At most {most:,} bytes of UTF-8."
            part["description"] = f"{part.get('description', '')} {sentence}".lstrip()


def implied_refusals(method: str, path: str, operation: Object) -> list[int]:
    """The statuses that follow from what an operation declares. Its part lists any others."""
    parameters = [str(one.get("$ref")) for one in objects_in(operation, "parameters")]
    applies = {
        400: True,
        401: any(objects_in(operation, "security")),
        403: path not in ("/livez", "/readyz"),  # only these are served to every client
        404: "{" in path,
        409: method != "GET",
        412: any(one.endswith(("/IfMatch", "/IfPaperMatches")) for one in parameters),
        413: "requestBody" in operation,
        422: takes_key(method, operation),
        429: path.startswith(("/api/", "/auction.")),
    }
    return [status for status in applies if applies[status]]


def add_refusals(document: Object) -> None:
    shared = object_in(object_in(document, "components"), "responses")
    for name, description in REFUSALS.values():
        shared[name] = {**object_in(shared, "Problem"), "description": description}
    for method, path, operation in operations(document):
        responses = object_in(operation, "responses")
        default = object_in(responses, "default")
        for status in implied_refusals(method, path, operation):
            common: Value = {"$ref": f"#/components/responses/{REFUSALS[status][0]}"}
            # An operation that describes its own errors has that form with each status.
            responses.setdefault(str(status), default if "content" in default else common)
        operation["responses"] = dict(sorted(responses.items()))


def joined() -> Object:
    """The parts as one document, with the headers and refusals that operations do not declare."""
    document: Object = {}
    for file in sorted(PARTS.glob("*.json"), key=lambda one: (one.stem != "common", one)):
        try:
            merge(document, json.loads(file.read_text(encoding="utf-8")), file)
        except json.JSONDecodeError as error:
            sys.exit(f"{file}: {error}")
    inherit_properties(object_in(object_in(document, "components"), "schemas"))
    document = json.loads(json.dumps(document))  # inherited properties become copies
    explain_byte_limits(document)
    for method, _, operation in operations(document):
        if takes_key(method, operation):
            key: Value = {"$ref": "#/components/parameters/Idempotency"}
            operation["parameters"] = [*objects_in(operation, "parameters"), key]
    add_refusals(document)
    return document


def resolved(document: Object, part: Object) -> Object:
    """The target of the part's `$ref`, with the part's other members."""
    reference = part.get("$ref")
    if not isinstance(reference, str):
        return part
    target = document
    for name in reference.removeprefix("#/").split("/"):
        if name not in target:
            sys.exit(f"{PARTS}: no part defines {reference}")
        target = object_in(target, name)
    return {**resolved(document, target), **{name: part[name] for name in part if name != "$ref"}}


def parameters_in(document: Object, path: str, operation: Object, place: str) -> list[Object]:
    """The parameters of an operation and of its path that are in `place`, such as "query"."""
    of_path = object_in(object_in(document, "paths"), path)
    return [one for owner in (of_path, operation) for part in objects_in(owner, "parameters")
            if (one := resolved(document, part))["in"] == place]


def main() -> None:
    text = json.dumps(joined(), separators=(",", ":")) + "\n"
    if len(sys.argv) == 1:
        sys.stdout.write(text)
    else:
        (Path(sys.argv[1]) / "openapi.json").write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
