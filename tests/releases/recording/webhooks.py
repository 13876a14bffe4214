"""The servers of the recorded webhooks."""

from __future__ import annotations

import contextlib
import json
from typing import Iterator

from harness.gavel_process import CLUSTER
from harness.webhook_receiver import Receiver

from .installation import Installation

# The arguments of allow_fault() for a test that opens a recorded folder.
ABSENT_RECEIVERS = ("to webhook .* it cannot be reached",
                    "the recorded webhooks have receivers only within receivers()")


@contextlib.contextmanager
def receivers(gavel: Installation, failing_status: int) -> Iterator[tuple[Receiver, Receiver]]:
    """The servers of the working and of the failing webhook."""
    with (contextlib.closing(Receiver(port=gavel.stored.working_webhook)) as working,
          contextlib.closing(Receiver(failing_status, port=gavel.stored.failing_webhook)) as other):
        yield working, other


def messages_of(receiver: Receiver) -> dict[str, str]:
    """The bodies by their ids."""
    return {message["headers"]["webhook-id"]: message["body"].decode()
            for message in list(receiver.messages)}


def log_has_deliveries(gavel: Installation, receiver: Receiver) -> bool:
    """Until the log has them, a new leader sends these messages again. The responses about a
    killed cluster would then depend on which machine wins the election."""
    last = max(json.loads(body)["position"] for body in messages_of(receiver).values())
    settings = gavel.call("GET", "/settings", None, CLUSTER, "auction_service").json["settings"]
    webhooks = (json.loads(one["value"]) for one in settings if one["name"].startswith("webhook"))
    return any(one["url"] == receiver.url and one["done_index"] >= last for one in webhooks)
