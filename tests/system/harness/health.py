"""Waits for the gateway's verdict on health."""

from .gavel_process import OPERATOR, Platform
from .waiting import wait_for

VERDICT_WITHIN_S = 10


def problems_of(gavel: Platform) -> tuple[str, set[str]]:
    """The state, and each problem as "CODE" or "CODE: SUBJECT"."""
    health = gavel.call("GET", "/api/cluster", None, OPERATOR).json["health"]
    return health["state"], {f"{one['code']}: {one['subject']}".removesuffix(": ")
                             for one in health["problems"]}


def wait_verdict(gavel: Platform, state: str, *problems: str) -> None:
    """Waits until the verdict has this state, and exactly these problems."""
    try:
        wait_for(lambda: problems_of(gavel) == (state, set(problems)), VERDICT_WITHIN_S,
                 f"{state} with {problems}")
    except AssertionError as error:
        raise AssertionError(f"{error}; the verdict is {problems_of(gavel)}") from None
