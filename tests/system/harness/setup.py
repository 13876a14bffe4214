"""The page Setup through its API."""

from __future__ import annotations

import http.client
import re

from .accounts import Person, sign_in
from .command import run_gavel
from .gavel_process import Platform
from .waiting import wait_for


def setup_link(gavel: Platform, *number: str) -> str:
    ended = run_gavel("link", "--setup", *number, environment=gavel.environment)
    assert ended.status == 0, ended
    return ended.stdout.strip()


def setup_session(gavel: Platform) -> Person:
    """An operator who may change settings."""
    return sign_in(gavel, setup_link(gavel))


def read_setup(gavel: Platform, operator: Person) -> dict:
    """{} while the server does not answer."""
    try:
        answer = gavel.call("GET", "/api/setup", headers=operator.headers)
    except (OSError, http.client.HTTPException):
        return {}
    assert answer.status in (200, 502, 503, 504), str(answer)
    return answer.json if answer.status == 200 else {}


def wait_for_restart(gavel: Platform, operator: Person, before: dict) -> dict:
    """The setup of the new process. `before` is that of the old one."""
    started = before["started_at"]
    wait_for(lambda: read_setup(gavel, operator).get("started_at", started) != started, 30,
             "the server has started again")
    gavel.wait_ready()
    return read_setup(gavel, operator)


def change_settings(gavel: Platform, operator: Person, **settings: str | None) -> dict:
    """The setup once the change is in force."""
    before = read_setup(gavel, operator)
    answer = gavel.call("PATCH", "/api/setup", settings, operator.headers, "frontend")
    assert answer.status == 200 and answer.json["restarts"], str(answer)
    return wait_for_restart(gavel, operator, before)


def download_backup(gavel: Platform, operator: Person) -> bytes:
    answer = wait_for(
        lambda: (got := gavel.call("GET", "/api/setup/backup", None, operator.headers, "frontend"))
        .status != 503 and got, 60, "the download")
    assert answer.status == 200, str(answer)
    assert re.search(r'gavel-backup-[\d-]+\.tar"$', answer.headers["content-disposition"])
    return answer.body
