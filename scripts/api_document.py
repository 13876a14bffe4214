#!/usr/bin/env python3
"""Joins the parts in services/contract/api into the OpenAPI document.

    scripts/api_document.py          prints the document
    scripts/api_document.py FOLDER   writes openapi.json, and operations.cpp with the names that
                                     each operation knows (services/contract/api/operation.h)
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


def inherit_properties(schemas: Object) -> None:
    """Expands `"x-properties-of": {"schema": NAME, "except": [...]}`. A schema's own properties
    replace inherited ones. `allOf` cannot express this, and does not work for closed objects."""
    for name in schemas:
        schema = object_in(schemas, name)
        source = schema.pop("x-properties-of", None)
        if not isinstance(source, dict):
            continue
        inherited = object_in(object_in(schemas, str(source["schema"])), "properties")
        if not inherited:
            sys.exit(f"{PARTS}: {name} inherits from a schema without properties")
        left_out = source.get("except")
        kept = {member: value for member, value in inherited.items()
                if not (isinstance(left_out, list) and member in left_out)}
        schema["properties"] = {**kept, **object_in(schema, "properties")}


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
    for method, _, operation in operations(document):
        if takes_key(method, operation):
            key: Value = {"$ref": "#/components/parameters/Idempotency"}
            operation["parameters"] = [*objects_in(operation, "parameters"), key]
    add_refusals(document)
    return document


class Names:
    """Writes the C++ constants of the operations."""

    def __init__(self, document: Object) -> None:
        self._document = document
        self._constants: dict[str, str] = {}  # the name of each definition, in the order of use

    def source(self) -> str:
        rows = [self._operation(*one) for one in operations(self._document)]
        return "\n".join([
            "// Generated by scripts/api_document.py.",
            '#include "services/contract/api/operation.h"',
            "namespace gavel::api {",
            *(text.replace("@", name) for text, name in self._constants.items()),
            "constexpr Operation all[] = {", *rows, "};",
            "std::span<const Operation> operations() { return all; }",
            "}", ""])

    def _resolved(self, part: Object) -> Object:
        reference = part.get("$ref")
        if not isinstance(reference, str):
            return part
        target = self._document
        for name in reference.removeprefix("#/").split("/"):
            if name not in target:
                sys.exit(f"{PARTS}: no part defines {reference}")
            target = object_in(target, name)
        return self._resolved(target)

    def _constant(self, definition: str) -> str:
        return self._constants.setdefault(definition, f"names_{len(self._constants)}")

    def _array(self, of_type: str, entries: list[str]) -> str:
        if not entries:
            return "{}"
        return self._constant(f"constexpr {of_type} @[] = {{{', '.join(entries)}}};")

    def _object_forms(self, schema: Object) -> Iterator[Object]:
        """The schemas of the objects that a value can be, or that it can have as list entries."""
        schema = self._resolved(schema)
        kind = schema.get("type")
        if "properties" in schema or "object" in (kind if isinstance(kind, list) else [kind]):
            yield schema
        for keyword in ("allOf", "anyOf", "oneOf"):
            for variant in objects_in(schema, keyword):
                yield from self._object_forms(variant)
        if "items" in schema:
            yield from self._object_forms(object_in(schema, "items"))

    def _object(self, schemas: list[Object]) -> str:
        forms = [form for schema in schemas for form in self._object_forms(schema)]
        takes_any_name = any(
            form.get("additionalProperties", "properties" not in form) is not False
            for form in forms)
        if not forms or takes_any_name:
            return "nullptr"
        members: dict[str, list[Object]] = {}
        for form in forms:
            properties = object_in(form, "properties")
            for name in properties:
                members.setdefault(name, []).append(object_in(properties, name))
        names = self._array("std::string_view", [json.dumps(name) for name in members])
        objects = self._array("const ObjectNames*", [self._object(one) for one in members.values()])
        return "&" + self._constant(f"constexpr ObjectNames @{{{names}, {objects}}};")

    def _body(self, method: str, operation: Object) -> str:
        if method == "GET":
            return "nullptr"
        content = object_in(self._resolved(object_in(operation, "requestBody")), "content")
        schema = object_in(object_in(content, "application/json"), "schema")
        return self._object([schema if content else {"properties": {}}])

    def _operation(self, method: str, path: str, operation: Object) -> str:
        of_path = object_in(object_in(self._document, "paths"), path)
        parameters = [self._resolved(one) for owner in (of_path, operation)
                      for one in objects_in(owner, "parameters")]
        query = [json.dumps(one["name"]) for one in parameters if one["in"] == "query"]
        flags = ("x-foreign-request" in operation, "x-ignores-unknown-fields" in operation,
                 takes_key(method, operation))
        return "{" + ", ".join([
            json.dumps(method), json.dumps(path.replace("{", "<").replace("}", ">")),
            self._array("std::string_view", query), self._body(method, operation),
            *(json.dumps(flag) for flag in flags)]) + "},"


def main() -> None:
    document = joined()
    text = json.dumps(document, separators=(",", ":")) + "\n"
    if len(sys.argv) == 1:
        sys.stdout.write(text)
        return
    folder = Path(sys.argv[1])
    source = Names(document).source()
    (folder / "openapi.json").write_text(text, encoding="utf-8")
    (folder / "operations.cpp").write_text(source, encoding="utf-8")


if __name__ == "__main__":
    main()
