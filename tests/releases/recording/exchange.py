"""Requests and responses as JSON."""

from __future__ import annotations

import hashlib
import re
from typing import Any, Mapping

from harness.http_client import Answer, Client
from harness.waiting import wait_for

from .installation import Installation

Request = dict[str, Any]  # service, method, path, headers, body
VARIES = "$varies"  # {VARIES: kind} stands for a value that the release itself does not repeat
MAX_TEXT_BYTES = 100_000  # of longer texts, and of pictures, a recording has the SHA-256
TRANSPORT_HEADERS = ("connection", "content-length", "date", "keep-alive", "transfer-encoding")


def request(method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None,
            service: str = "gateway") -> Request:
    return {"service": service, "method": method, "path": path, "headers": dict(headers or {}),
            "body": body}


def send(gavel: Installation, sent: Request) -> Answer:
    """Repeats a request that gets 503, as clients do while a cluster elects its leader."""
    answers = []

    def is_answered() -> bool:
        with Client(gavel.ports[sent["service"]]) as client:
            answers.append(client.request(sent["method"], sent["path"], sent["body"],
                                          sent["headers"]))
        return answers[-1].status != 503

    try:
        wait_for(is_answered, 10, "the request is answered")
    except AssertionError:
        pass  # the caller reports the 503
    return answers[-1]


def with_ordered_outbox(body: Any) -> Any:
    """The outbox first lists the mails that were attempted, and which these are is chance."""
    if not isinstance(body, dict) or not {"waiting", "failed", "mails"} <= body.keys():
        return body
    return body | {"mails": sorted(body["mails"], key=lambda mail: (mail["time"], mail["account"]),
                                   reverse=True)}


def response_of(answer: Answer) -> dict[str, Any]:
    response: dict[str, Any] = {
        "status": answer.status,
        "headers": {name: value for name, value in answer.headers.items()
                    if name not in TRANSPORT_HEADERS}}
    kind = answer.headers.get("content-type", "")
    if re.match(r"application/(problem\+)?json(;|$)", kind) and answer.body:
        response["json"] = with_ordered_outbox(answer.json)
    elif kind.startswith("image/") or len(answer.body) > MAX_TEXT_BYTES:
        response["sha256"] = hashlib.sha256(answer.body).hexdigest()
    else:
        response["text"] = answer.text
    return response


def kind_of(value: Any) -> str:
    kinds = {bool: "boolean", int: "number", float: "number", str: "string", list: "array",
             dict: "object", type(None): "null"}
    return kinds[type(value)]


def common_part(one: Any, other: Any) -> Any:
    """Of two responses of one release to the same request."""
    if isinstance(one, dict) and isinstance(other, dict):
        return {name: common_part(value, other[name])
                for name, value in one.items() if name in other}
    if isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        return [common_part(*pair) for pair in zip(one, other)]
    if one == other:
        return one
    return {VARIES: kind_of(one) if kind_of(one) == kind_of(other) else "any"}
