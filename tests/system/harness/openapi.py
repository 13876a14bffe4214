"""The description of the API, and whether answers agree with it."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Any, Iterator

import jsonschema

if TYPE_CHECKING:
    from .gavel_process import Platform
    from .http_client import Answer

JOIN_DOCUMENT = Path(__file__).resolve().parents[3] / "scripts/api_document.py"
METHODS = ("get", "post", "put", "patch", "delete")
# What the description tells clients to send. Without it, errors have the form that old clients know.
ACCEPT = {"Accept": "application/json, application/problem+json"}
# The HTTP server refuses a request with these before it knows the operation.
BEFORE_ROUTING = {405, 408, 413, 414, 415, 421, 431}


def _closed(part: Any) -> Any:
    """The same schemas without room for undescribed fields. Clients must accept new ones."""
    if isinstance(part, list):
        return [_closed(item) for item in part]
    if not isinstance(part, dict):
        return part
    closed = {name: _closed(value) for name, value in part.items()}
    if part.get("type") in ("object", ["object", "null"]) and "properties" in part:
        closed.setdefault("additionalProperties", False)
    return closed


class Description:
    def __init__(self, gavel: Platform | None = None):
        """The document that `gavel` serves, or else that of the source tree."""
        self.document = (gavel.call("GET", "/openapi.json").json if gavel else
                         json.loads(subprocess.check_output([sys.executable, JOIN_DOCUMENT])))
        self.operations = {(method.upper(), path): item[method]
                           for path, item in self.document["paths"].items()
                           for method in METHODS if method in item}
        self.checked: set[tuple[str, str]] = set()  # operations with a checked answer
        self.answered: set[str] = set()             # "Auction.name": properties of their answers
        self._closed = _closed(self.document)

    def resolve(self, part: dict) -> dict:
        while "$ref" in part:
            found = self.document
            for name in part["$ref"].removeprefix("#/").split("/"):
                found = found[name]
            part = found
        return part

    def validator(self, schema: dict) -> jsonschema.Draft202012Validator:
        # References begin at the root of the document.
        whole = {**_closed(schema), "components": self._closed["components"]}
        return jsonschema.Draft202012Validator(whole)

    def validate(self, schema: dict, value: Any) -> None:
        """Raises jsonschema.ValidationError, also for a field that is not described."""
        self.validator(schema).validate(value)
        self._note("", schema, value)

    def response(self, method: str, path: str, status: int) -> dict | None:
        """None unless the operation declares the status. `default` covers no refusal of its own."""
        responses = self.operations[method, path]["responses"]
        is_general = status >= 500 or status in BEFORE_ROUTING
        described = responses.get(str(status), responses.get("default") if is_general else None)
        return None if described is None else self.resolve(described)

    def check(self, method: str, path: str, answer: Answer) -> None:
        """Raises AssertionError unless the answer is as described for this route."""
        where = f"{method} {path}: {answer}"
        self.checked.add((method, path))
        described = self.response(method, path, answer.status)
        assert described is not None, f"{where}: the status is not described"
        for name, header in described.get("headers", {}).items():
            if self.resolve(header).get("required"):
                assert name.lower() in answer.headers, f"{where}: there is no header {name}"
        content = described.get("content")
        if content is None:
            assert answer.text == "", f"{where}: no content is described"
            return
        media = answer.headers["content-type"].split(";")[0]
        assert media in content, f"{where}: {media} is not described"
        if media.endswith("json"):
            try:
                self.validate(content[media]["schema"], answer.json)
            except jsonschema.ValidationError as error:
                raise AssertionError(f"{where}: {error.json_path}: {error.message}") from None

    def properties(self) -> set[str]:
        """All properties that answers can have, named like `answered`."""
        found: set[str] = set()
        for operation in self.operations.values():
            for response in operation["responses"].values():
                for media in self.resolve(response).get("content", {}).values():
                    self._list("", media["schema"], found)
        return found

    @staticmethod
    def _variants(schema: dict) -> list[dict]:
        return schema.get("anyOf", []) + schema.get("oneOf", [])

    def _named(self, name: str, schema: dict) -> tuple[str, dict]:
        return (schema["$ref"].split("/")[-1] if "$ref" in schema else name, self.resolve(schema))

    def _members(self, name: str, schema: dict) -> Iterator[tuple[str, str, dict]]:
        for member, described in schema.get("properties", {}).items():
            yield member, f"{name}.{member}", described

    def _list(self, name: str, schema: dict, found: set[str]) -> None:
        name, schema = self._named(name, schema)
        for variant in self._variants(schema) + [schema.get("items", {})]:
            if variant:
                self._list(name, variant, found)
        for _, full_name, described in self._members(name, schema):
            if full_name not in found:
                found.add(full_name)
                self._list(full_name, described, found)

    def _note(self, name: str, schema: dict, value: Any) -> None:
        name, schema = self._named(name, schema)
        for variant in self._variants(schema):
            if self.validator(variant).is_valid(value):
                self._note(name, variant, value)
        if isinstance(value, list):
            for item in value:
                self._note(name, schema.get("items", {}), item)
        elif isinstance(value, dict):
            for member, full_name, described in self._members(name, schema):
                if member in value:
                    self.answered.add(full_name)
                    self._note(full_name, described, value[member])
