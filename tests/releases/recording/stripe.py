"""What guests, their banks and Stripe itself do at the fake of Stripe."""

from __future__ import annotations

import hmac
import json
from urllib.parse import urlsplit

from harness.http_client import call

from .installation import Installation

STRIPE_WEBHOOK_SECRET = "whsec_of_the_recordings"


def submit_page(url: str, form: str = "") -> None:
    """Pays on a card page, or saves a card on it."""
    page = urlsplit(url)
    answer = call(page.port, "POST", page.path, form)
    assert answer.status == 303, str(answer)


def expire_page(gavel: Installation, url: str) -> None:
    _change(gavel, f"/v1/checkout/sessions/{url.rpartition('/')[2]}/expire", "")


def set_dispute(gavel: Installation, payment: str, status: str) -> None:
    """The first call for a payment opens its dispute. `status` is one of Stripe's."""
    _change(gavel, f"/dispute/{payment}", f"status={status}")


def _change(gavel: Installation, path: str, form: str) -> None:
    """Also sends Stripe's webhook message, because Gavel's next poll can be minutes away."""
    settings = gavel.started_with
    changed = call(urlsplit(settings["STRIPE_URL"]).port, "POST", path, form,
                   {"Authorization": f"Bearer {settings['STRIPE_SECRET_KEY']}"})
    assert changed.status == 200, str(changed)
    message, now_s = json.dumps({"data": {"object": changed.json}}), round(gavel.now())
    signature = hmac.digest(STRIPE_WEBHOOK_SECRET.encode(), f"{now_s}.{message}".encode(), "sha256")
    answer = gavel.call("POST", "/api/stripe/webhook", message,
                        {"Stripe-Signature": f"t={now_s},v1={signature.hex()}"})
    assert answer.status < 300, str(answer)
