"""Two days of an auction house, ten days apart, which leave every kind of stored thing behind.
Add what a new release stores here. A step runs if the release's OpenAPI document has its route."""

from __future__ import annotations

import base64
from typing import Any, Callable

from harness import passkey
from harness.gavel_process import CLUSTER, OPERATOR
from harness.http_client import Client
from harness.images import image_file
from harness.mail_server import MailServer, link_in
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver

from .exchange import Request, request
from .installation import ADMIN
from .steps import DAY_S, UNDO
from .steps.access_steps import AccessSteps
from .steps.checkout_steps import CheckoutSteps
from .steps.decision_steps import DecisionSteps
from .steps.event_steps import EventSteps
from .steps.guest_steps import GuestSteps
from .steps.health_steps import HealthSteps
from .steps.privacy_steps import PrivacySteps
from .steps.receipt_steps import ReceiptSteps
from .steps.refund_steps import RefundSteps
from .steps.schedule_steps import ScheduleSteps
from .steps.setup_steps import SetupSteps
from .steps.shop_steps import ShopSteps
from .steps.ticket_steps import TicketSteps
from .steps.vote_steps import VoteSteps

MONTH = {"duration_seconds": 30 * DAY_S}
PROXY = {"proxy": True, "increments": 5}
KINDS = ["won", "outbid", "lost", "unsold", "extended"]
CHARGE_KINDS = ["charge_succeeded", "charge_failed"]
DISPUTE_KINDS = ["dispute_opened", "dispute_won", "dispute_lost"]
WEBHOOK_SECRET = "whsec_" + base64.b64encode(b"the secret of recorded webhooks.").decode()
GO_EXECUTE = "/auction.AuctionGateway/Execute"
HOUSE_OF_SALES = {"time_zone": "Europe/Berlin", "language": "de", "bidder_names": "shown",
                  "address": "1 Quay", "tax_number": "DE 123", "iban": "DE89370400440532013000",
                  "payment_link": "https://pay.example.org/{amount}"}
LIVE = "/api/auctions/{auction_id}/live"
GIVERS = "/api/sales/{sale_id}/givers"
GUESTS = "/api/sales/{sale_id}/guests"
CHARGES = "/api/sales/{sale_id}/charges"
PURCHASES = "/api/sales/{sale_id}/purchases"
RELIST = "/api/auctions/{auction_id}/relist"  # a route of 0.8
PROBLEM = {"Accept": "application/problem+json"}


class Scenario(AccessSteps, CheckoutSteps, DecisionSteps, EventSteps, GuestSteps, HealthSteps,
               PrivacySteps, ReceiptSteps, RefundSteps, ScheduleSteps, SetupSteps, ShopSteps,
               TicketSteps, VoteSteps):
    # ---- The first day ----

    def first_day(self) -> None:
        """Ten days later the ended lots are in the archive, and the keys are forgotten."""
        self._create("old plain")
        self._bids("old plain", ann=11, bob=12)
        self._create("old proxy", reserve=20, currency="EUR", **PROXY, **MONTH)
        self._bids("old proxy", "max_amount", ann=50, bob=30)
        self._create("old vickrey", format="vickrey", **MONTH)
        self._bids("old vickrey", ann=50, bob=30)
        self._create("old paid")
        self._bids("old paid", cid=15)
        for lot in list(self.lots):
            self._end(lot)
        self._create("old open", **PROXY, duration_seconds=60 * DAY_S)
        self._bids("old open", "max_amount", ann=70)
        self._post_event("old plain", "viewed", "at the preview")
        if self.has("/api/sales"):
            self._old_sale()
        if self.has(LIVE):
            self._settled_sale()
        if self.has(GIVERS, "get"):
            self._old_gift()
        if self.has(PURCHASES):
            self._old_seats()
        if self.has(UNDO):
            self._old_act()
        if self.has(RELIST):
            self._old_shop()
            self._old_payout()
            self._paid_lot("old privately paid")
            self._lots_in_outage()
        if self.has("/api/setup", "patch"):
            self._save_settings()
        self.repeats.clear()

    def _post_event(self, lot: str, kind: str, payload: Any) -> None:
        self._do("POST", "/events", {"auction_id": self.lots[lot], "event_type": kind,
                                     "payload": payload}, service="history_service")

    # ---- The last day ----

    def after_restore(self) -> None:
        """The next line of the open lot's journal names the log's new generation."""
        def is_searching() -> bool:
            status = self._do("GET", "/api/cards", None, ADMIN).json
            return status.get("restore", {}).get("searching", False)

        if self.has("/api/restore/confirm"):
            self._with_key("/api/restore/confirm", {"next_number": 20, "extend_seconds": 0,
                                                    "desk_payments_entered": False}, ADMIN)
        wait_for(lambda: not is_searching(), 30, "the payments at Stripe are read")
        self._with_key("/api/restore/confirm", {"desk_payments_entered": True}, ADMIN)
        self._bids("old open", dan=20)

    def last_day(self, working: Receiver, failing: Receiver, mail: MailServer,
                 stop_stripe: Callable[[], None], busy_bids: int) -> None:
        if self.has("/api/sales"):  # so that most keys are in the archive
            self._do("PUT", "/settings/key_batch", {"value": "50"}, CLUSTER, "auction_service")
        self._busy_lot(busy_bids)
        self._webhooks(working, failing)
        self._plain_lots()
        self._rising_lots()
        self._other_formats()
        if self.has("/api/images"):
            self._catalogue()
        if self.has("/api/settlement"):
            self._settlement()
        if self.has("/api/accounts"):
            self._accounts(mail)
        if self.has("/api/sales"):
            self._sales()
        if self.has(LIVE):
            self._gala()
        hall = self._since_0_5(mail) if self.has(PURCHASES) else None
        if self.has(UNDO):
            self._since_0_6(mail)
        if self.has(RELIST):
            self._since_0_7(mail)
        self._since_0_4(mail, stop_stripe)
        if self.has("/api/sessions", "get"):
            self._devices(working.url + "/push")
        if self.has("/api/outbox", "get"):
            self._waiting_mail(mail)
        if self.has(GUESTS, "patch"):
            self._waiting_invitation()
        if hall:
            self._waiting_announcement(hall)
        if hall and self.has(UNDO):
            self._waiting_ticket_mails(hall)
            self._newer_copy()
        if self.has(RELIST):
            self._waiting_mails_to_buyers()
        if self.has("/api/auctions/extend"):
            self._with_key("/api/auctions/extend", {"seconds": 600}, ADMIN)
        self._create("filler")
        if self.has(RELIST) and "coordinator" in self.gavel.processes:
            with self._added_participant() as participant:
                self._votes(participant, "voted before the snapshot")
                self._during_vote(participant, self._fill_a_snapshot)
                self._votes(participant, "voted after the snapshot")
                self._last_entries(working, failing)
        else:
            self._fill_a_snapshot()
            self._last_entries(working, failing)

    def _last_entries(self, working: Receiver, failing: Receiver) -> None:
        self._create("last", **PROXY, **MONTH)
        self._bids("last", "max_amount", ann=40, bob=25)
        self._post_event("last", "note", {"text": "Größe: 5 × 7", "numbers": [1, 2.5, None]})
        if self.has(RELIST):
            self._reported_activity(working, failing)
        # Otherwise a coordinator finishes them at some moment after each start.
        wait_for(lambda: all(one["finished"] for one in
                             self._do("GET", "/api/transactions").json["transactions"]),
                 30, "all transactions are finished")
        self.gavel.wait_for_views()

    def _since_0_4(self, mail: MailServer, stop_stripe: Callable[[], None]) -> None:
        if self.has("/api/sales/{sale_id}/screen", "put"):
            self._event()
        if self.has(GIVERS, "get"):
            self._refunds()
        if self.has(GUESTS, "patch"):
            self._guests(mail)
        if self.has(CHARGES):
            self._saved_cards(stop_stripe)
        if self.has("/api/log/keys"):
            self._signed_receipts()
        if self.has("/api/setup", "patch"):
            self._setup_session()

    def _since_0_5(self, mail: MailServer) -> str:
        """Needs Stripe. Returns the path of a sale whose guest has an e-mail address."""
        # The secrets of the first day are lost after a restore, or with another CLUSTER_TOKEN.
        self._save_settings()
        self._access(mail)
        self._checkout()
        self._end_of_timed_lots()
        self._deliveries()
        self._seats()
        self._purchases()
        return self._mails_about_tickets(mail)

    def _since_0_6(self, mail: MailServer) -> None:
        """Needs Stripe."""
        self._acts()
        self._changed_addresses()
        self._rearranged_lots()
        self._charged_part()
        self._prices_with_tax()
        self._ends_of_ticket_sales()
        self._coming_guests()
        self._changed_seats()
        self._alarm(mail)
        # These are the messages for notifiers. Without `last_kind`, the newer kinds are left out.
        self.reads.append(request("GET", "/messages?last_kind=255", service="auction_service"))

    def _since_0_7(self, mail: MailServer) -> None:
        """Needs Stripe."""
        self._shop()
        self._postponed_sale()
        self._lot_that_left_a_rehearsal()
        self._privacy(mail)
        self._decisions()
        self._do("PUT", "/api/house", {"opening_hours": None, "payment": "Cash or card"}, ADMIN)
        self._continued_server()

    def _busy_lot(self, bids: int) -> None:
        """Thousands of bids fill the compressed blocks of the log, the events and the history."""
        self._create("busy")
        with Client(self.gavel.ports["gateway"]) as client:
            for number in range(bids):
                answer = client.post(self._path("busy", "bid"),
                                     {"bidder": "eve", "amount": 11 + number},
                                     {"Prefer": "return=minimal"})
                assert answer.status == 200, str(answer)

    def snapshot_index(self) -> int | None:
        """Of a cluster's first node."""
        if self.gavel.layout != "cluster":
            return None
        return self._do("GET", "/raft/status", None, CLUSTER, "node1").json["snapshot_index"]

    def _fill_a_snapshot(self) -> None:
        """All of the above is in a snapshot after this. A cluster stops at its first node's
        snapshot, so that the remaining entries stay in the log behind it."""
        before = self.snapshot_index()
        for number in range(int(self.gavel.environment.get("RAFT_SNAPSHOT_ENTRIES", 0)) + 10):
            self._do("POST", self._path("filler", "bid"), {"bidder": "eve", "amount": 11 + number})
            if self.snapshot_index() != before:
                break

    def _reported_activity(self, *receivers: Receiver) -> None:
        """These webhooks come last, because the scenario has many creates and bids."""
        for receiver in receivers:
            self._add_webhook(receiver.url + "/activity", ["created", "bid"])
        self._create("reported", ADMIN, reference="order 4", seller="shop", currency="EUR", **MONTH)
        self._bids("reported", ann=20)
        self._end("reported")
        self.unlisted_notices += 2

    def _add_webhook(self, url: str, kinds: list[str]) -> str:
        """Returns its path."""
        body = {"url": url, "kinds": kinds, "secret": WEBHOOK_SECRET}
        return "/api/webhooks/" + str(
            self._do("POST", "/api/webhooks", body, ADMIN).json["webhook"]["id"])

    def _webhooks(self, working: Receiver, failing: Receiver) -> None:
        add = self._add_webhook
        self._do("DELETE", add(working.url + "/deleted", KINDS), None, ADMIN)
        kinds = KINDS + (CHARGE_KINDS if self.has(CHARGES) else [])
        of_both = DISPUTE_KINDS if self.has(PURCHASES) else []
        if self.has(UNDO):
            of_both = [*of_both, "payment_undone"]
        paths = [add(working.url, kinds + of_both), add(failing.url, ["won", *of_both])]
        if self.has("/api/webhooks/{webhook_id}/secret"):
            paths.append(add(working.url + "/off", ["unsold"]))
            self._do("POST", paths[-1] + "/secret", {"overlap_seconds": DAY_S}, ADMIN)
            self._do("PATCH", paths[-1], {"status": "off"}, ADMIN)
            # Each of several machines lists only what it has sent, and the results of the failing
            # webhook change with each attempt.
            if self.gavel.layout != "joined":
                self.reads += [request("GET", path + "/deliveries", None, ADMIN)
                               for path in (paths[0], paths[-1])]

    def _plain_lots(self) -> None:
        self._create("expires", duration_seconds=5)
        self._bids("expires", ann=11)
        self._create("expires unsold", duration_seconds=1)
        self._create("plain", description='Zoë\'s "lamp" \\ <b>\n灯 🕯', starting_bid=0.1)
        self._bids("plain", **{"ann": 0.3, "Zoë": 12.345, "bob": 1e6})
        self._with_key(self._path("plain", "bid"), {"bidder": "cid", "amount": 5}, refused=True)
        self._later("plain", "bid", {"bidder": "cid", "amount": 1e6})
        self._later("plain", "bid", {"bidder": "cid", "amount": 1e6}, PROBLEM)
        self._later("plain", "bid", {"bidder": "cid", "amount": 1_000_001})
        self._create("bulk", **MONTH)
        bids = [{"bidder": "ann", "amount": 11}, {"bidder": "bob", "amount": 5},
                {"bidder": "cid", "amount": 13}]
        self._with_key(self._path("bulk", "bids/bulk"), {"bids": bids})
        self._later("bulk", "bids/bulk", {"bids": [*bids, {"bidder": "dan", "amount": 14}]})
        self._create("closed")
        self._bids("closed", ann=11, bob=12)
        self._end("closed")
        self._later("closed", "bid", {"bidder": "cid", "amount": 99})
        self._later("old plain", "bid", {"bidder": "cid", "amount": 99})
        self._create("cancelled", **MONTH)
        self._bids("cancelled", ann=11)
        self._end("cancelled", "cancel")
        self._do("POST", "/api/auctions/99999/close", None, ADMIN, refused=True)
        created = self._do("POST", GO_EXECUTE, {"command": "create", "auction": {
            "name": "go", "starting_bid": 10, "duration_seconds": 30 * DAY_S}})
        self.lots["go"] = created.json["auction"]["id"]
        self._do("POST", GO_EXECUTE, {"command": "place_bid", "auction": {"id": self.lots["go"]},
                                      "bidder": "ann", "bid_amount": 11})
        wait_for(lambda: self._do("GET", self._path("expires")).json["auction"]["status"] != "OPEN",
                 20, "the lot has ended")

    def _rising_lots(self) -> None:
        self._create("proxy", ADMIN, proxy=True, increments="ebay", currency="USD", seller="sam",
                     reserve=200, **MONTH)
        self._bids("proxy", "max_amount", ann=100, bob=60.5)
        self._later("proxy", "bid", {"bidder": "sam", "amount": 300})
        self._later("proxy", "bid", {"bidder": "cid", "amount": 90})
        self._later("proxy", "bid", {"bidder": "cid", "max_amount": 250})
        self._later("old open", "bid", {"bidder": "bob", "amount": 40})
        self._create("table", increments=[{"below": 20, "step": 1}, {"step": 10}], currency="JPY")
        self._bids("table", ann=10, bob=25)
        self._later("table", "bid", {"bidder": "cid", "amount": 30})
        self._later("table", "cancel", None, ADMIN)
        self._create("below reserve", reserve=100, **MONTH)
        self._bids("below reserve", ann=20, bob=30)
        self._end("below reserve")
        self._create("bought", buy_now_price=80, **MONTH)
        self._with_key(self._path("bought", "buy_now"), {"bidder": "ann"})
        self._create("buy now", buy_now_price=80, buy_now_policy="always", **MONTH)
        self._bids("buy now", ann=20)
        self._later("buy now", "buy_now", {"bidder": "bob"})
        self._create("soft close", duration_seconds=DAY_S // 2, soft_close={
            "window_seconds": DAY_S, "extension_seconds": DAY_S, "max_times": 5,
            "hard_end": round(self.gavel.now()) + 2 * DAY_S})
        self._bids("soft close", ann=20, bob=30)
        self._later("soft close", "bid", {"bidder": "cid", "amount": 40})
        self._create("scheduled", opens_at=round(self.gavel.now()) + 5 * DAY_S, **MONTH)
        self._later("scheduled", "bid", {"bidder": "ann", "amount": 20})
        self._create("opened", opens_at=self.gavel.now() + 2, **MONTH)
        wait_for(lambda: self._do("GET", self._path("opened")).json["auction"]["state"] == "OPEN",
                 20, "the lot has opened")
        self._create("retracted", retractions=True, **PROXY, **MONTH)
        self._bids("retracted", "max_amount", ann=30, bob=50, cid=90)
        self._with_key(self._path("retracted", "retract"), {"bidder": "cid"}, ADMIN)
        self._later("retracted", "retract", {"bidder": "bob"}, ADMIN)

    def _other_formats(self) -> None:
        for sealed in ("sealed_first_price", "vickrey"):
            for lot in (sealed, f"{sealed} closed"):
                self._create(lot, format=sealed, reserve=15, **MONTH)
                self._bids(lot, ann=50, bob=30, cid=20)
                self._bids(lot, cid=40)
            self._end(f"{sealed} closed")
            self._later(sealed, "close", None, ADMIN)
        for lot in ("dutch", "dutch sold"):
            self._create(lot, format="dutch", starting_bid=50,
                         dutch={"floor": 20, "step": 10, "interval_seconds": DAY_S})
        self._with_key(self._path("dutch sold", "buy_now"), {"bidder": "ann"})
        self._later("dutch", "bid", {"bidder": "bob", "amount": 60})

    def _catalogue(self) -> None:
        large, small, removed = (
            self._do("POST", "/api/images", image_file(number),
                     ADMIN).headers["location"].rpartition("/")[2] for number in range(3))
        self.reads += [request("GET", f"/api/images/{name}") for name in (large, small, removed)]
        self._do("DELETE", f"/api/images/{removed}", None, ADMIN)
        appraisal = {"donor": "The Lamp Society", "estimate_low": 40, "estimate_high": 60.5}
        self._create("pictured", category="Lamps", images=[{"large": large, "small": small}],
                     closes_at=round(self.gavel.now()) + 20 * DAY_S + 0.25,
                     **(appraisal if self._has_lot_field("donor") else {}))
        self._create("edited", **MONTH)
        self._do("PATCH", self._path("edited"), {
            "name": "edited twice", "description": "Brass", "category": "Clocks",
            "starting_bid": 15, "images": [{"large": small, "small": small}]}, ADMIN)
        self._do("PATCH", self._path("edited"),
                 {"closes_at": round(self.gavel.now()) + 25 * DAY_S}, ADMIN)
        self.writes.append(request("PATCH", self._path("pictured"), {"category": "Art"}, ADMIN))
        self._do("PUT", "/api/house", {
            "name": "Recorded House", "terms": "As seen.", "payment": "Cash", "currency": "EUR",
            "opening_hours": "9 to 5", "logo": small, "accent": "#336699",
            **(HOUSE_OF_SALES if self.has("/api/sales") else {})}, ADMIN)
        self._do("PUT", "/settings/archive_after_days", {"value": "8"}, CLUSTER, "auction_service")

    def _settlement(self) -> None:
        for lot in ("paid", "offered", "offer accepted", "offer declined"):
            self._create(lot)
            self._bids(lot, ann=20, bob=30, cid=40)
            self._end(lot)
            if lot != "paid":
                self._with_key(self._path(lot, "offer"), {"bidder": "bob"}, ADMIN)
        self._with_key(self._path("offer accepted", "offer/accept"), {"bidder": "bob"})
        self._with_key(self._path("offer declined", "offer/decline"), {"bidder": "bob"})
        self._with_key("/api/settlement", {"auctions": [self.lots["paid"], self.lots["old paid"]],
                                           "paid": True, "collected": True}, ADMIN)
        self._with_key("/api/settlement", {"auctions": [self.lots["paid"]], "collected": False},
                       ADMIN)
        self._later("offered", "offer/accept", {"bidder": "bob"})
        self._later("offer declined", "offer", {"bidder": "ann"}, ADMIN)
        self.writes.append(request("POST", "/api/settlement",
                                   {"auctions": [self.lots["old proxy"]], "paid": True}, ADMIN))
        self.reads += [request("GET", "/api/settlement?format=csv", None, ADMIN),
                       request("GET", "/api/settlement/me?bidder=bob")]

    def _accounts(self, mail: MailServer) -> None:
        _, operator = self._sign_in(self._card("operator"), "Operator")
        _, seller = self._sign_in(self._card("seller"), "Seller")
        self._sign_in(self._card("auditor"), "Auditor")
        path, bidder = self._sign_in(self._card("bidder", 100), "Bidder Zoë")
        self._do("PATCH", path, {"limit": 120}, operator)
        suspended, _ = self._sign_in(self._card("bidder"), "Suspended")
        self._do("PATCH", suspended, {"state": "suspended"}, operator)
        self._do("DELETE", self._sign_in(self._card("bidder"), "Erased")[0], None, operator)
        self._do("POST", "/api/sign_out", {}, self._sign_in(self._card("bidder"), "Gone")[1])
        self._do("GET", "/api/webhooks", None, bidder, refused=True)  # for the audit log
        self._links_and_tokens(operator, bidder)
        self._identities(mail, path, bidder)
        for lot in ("accounts won", "accounts"):
            self._create(lot, seller, **PROXY, **MONTH)
            self._with_key(self._path(lot, "bid"), {"max_amount": 60}, bidder)
        self._with_key(self._path("accounts won", "close"), None, seller)
        self._later("accounts", "bid", {"max_amount": 500}, bidder)
        self._later("accounts", "bid", {"max_amount": 70}, bidder)
        self._later("accounts", "close", None, seller)
        self.reads.append(request("GET", "/api/settlement/me", None, bidder))

    def _links_and_tokens(self, operator: dict[str, str], bidder: dict[str, str]) -> None:
        poster, revoked = (
            self._do("POST", "/api/links", {"uses": 2, "role": "bidder", "limit": 50},
                     operator).json for _ in range(2))
        self._do("DELETE", f"/api/links/{revoked['id']}", None, operator)
        self._sign_in(poster["link"], "Guest")
        self.writes += [request("POST", "/api/sign_in", {"link": link, "name": "Late"}) for link in
                        (self._card("bidder"), poster["link"], poster["link"], revoked["link"])]
        tokens = [self._do("POST", "/api/tokens", {}, bidder).json for _ in range(2)]
        self._do("DELETE", f"/api/tokens/{tokens[1]['id']}", None, bidder)
        self.reads += [request("GET", "/api/me", None, {"Authorization": f"Bearer {one['token']}"})
                       for one in tokens]
        self.reads.append(request("GET", "/api/tokens", None, bidder))

    def _identities(self, mail: MailServer, path: str, bidder: dict[str, str]) -> None:
        number = int(path.rpartition("/")[2])
        self.passkey = {"account": number, "key": passkey.new_key()}
        self._do("PATCH", path, passkey.registration(self.gavel, self.passkey["key"]), bidder)
        self._do("PATCH", f"/people/{number}",
                 {"patch": {"subjects": {"https://login.example.org 42": True}}},
                 OPERATOR, "auction_service")
        for address in ("mailed@example.org", "waiting@example.org"):
            self._do("POST", "/api/sign_in", {"email": address})
        mailed, cookie = self._sign_in(link_in(mail.mail_to("mailed@example.org")), "Mailed")
        self._do("PATCH", mailed, {"messages": False}, cookie)
        self.writes.append(request("POST", "/api/sign_in", {
            "link": link_in(mail.mail_to("waiting@example.org")), "name": "Waiting"}))

    def _devices(self, push_url: str) -> None:
        """This account does not bid, so nothing is pushed."""
        path, guest = self._sign_in(self._card("bidder"), "Two phones")
        self._do("PATCH", path, {"language": "de"}, guest)
        key = self._do("GET", "/api/push").json["public_key"]
        self._do("PUT", "/api/me/push",
                 {"endpoint": push_url, "keys": {"p256dh": key, "auth": "A" * 22}}, guest)
        _, operator = self._sign_in(self._card("operator"), "Forgetful")
        links = (self._do("POST", "/api/me/device_link", {}, guest),
                 self._do("POST", "/api/me/recovery_link", {}, operator))
        self.reads += [request("GET", "/api/push"), request("GET", "/api/sessions", None, guest)]
        self.writes += [request("POST", "/api/sign_in", {"link": one.json["link"]})
                        for one in links]

    def _waiting_mail(self, mail: MailServer) -> None:
        """One mail is sent, and one waits for a server that has gone."""
        path, winner = self._sign_in(self._card("bidder"), "Winner")
        self._do("PUT", path + "/email", {"email": "winner@example.org"}, ADMIN)

        def win(lot: str) -> None:
            self._create(lot)
            self._with_key(self._path(lot, "bid"), {"amount": 20}, winner)
            self._end(lot)

        win("mailed win")
        mail.mail_to("winner@example.org")
        wait_for(lambda: not self._waiting_mails(), 30, "all mails are sent")
        mail.close()
        win("waiting win")
        wait_for(self._waiting_mails, 30, "the mail waits")
        self.reads.append(request("GET", "/api/outbox", None, ADMIN))

    # ---- What is recorded ----

    def _pages_of_audit_log(self) -> list[str]:
        """They begin behind the newest row, so the rows of later requests do not shift them."""
        pages, path = [], "/api/audit?limit=1"
        while after := self._do("GET", path, None, ADMIN).json["next"]:
            pages.append(path := f"/api/audit?limit=1000&after={after}")
        return pages

    def all_reads(self) -> list[Request]:
        paths = ["/api/auctions", "/api/auctions?limit=3&bids=0", "/api/auctions/99999",
                 "/api/auctions?status=OPEN&bids=1", "/api/history", "/api/history?limit=5",
                 "/api/notifications", "/api/notifications?limit=3", "/api/transactions",
                 f"/api/notifications?kinds={','.join(KINDS)}",
                 "/api/notifications?kinds=outbid&recipient=ann", "/api/webhooks",
                 "/api/log/head", "/api/log/heads", "/api/cluster", "/api/status"]
        paths += [f"/api/log/heads/{day['day']}"
                  for day in self._do("GET", "/api/log/heads").json["heads"]]
        paths += [path for path in ("/api/house", "/api/settlement", "/api/accounts", "/api/links",
                                    "/api/me", "/api/restore") if self.has(path, "get")]
        if self.has("/api/audit", "get"):
            paths += self._pages_of_audit_log()
        for lot, number in self.lots.items():
            paths += [self._path(lot, "proof")]
            if lot != "busy":
                paths += [self._path(lot), f"/api/history?auction_id={number}"]
        reads = [request("GET", path) for path in paths]
        reads += [request("GET", "/api/auctions/99999", None, PROBLEM),
                  request("GET", self._path("proxy"), service="frontend"),
                  request("POST", GO_EXECUTE, {"command": "list"}, service="go_gateway"),
                  request("POST", "/auction.AuctionGateway/GetHistory", {}, service="go_gateway"),
                  request("GET", "/auctions?bids=1", service="auction_service"),
                  request("GET", f"/auctions/{self.lots['proxy']}", service="auction_service"),
                  request("GET", "/feed?after=0&limit=20", service="auction_service"),
                  request("GET", "/events?limit=20", service="history_service"),
                  request("GET", "/notifications", service="notifier_service"),
                  request("GET", "/webhooks", service="notifier_service")]
        if "coordinator" in self.gavel.ports:
            reads.append(request("GET", "/transactions", service="coordinator"))
        if "node1" in self.gavel.ports:
            reads += [request("GET", path, service="node1")
                      for path in ("/raft/members", "/raft/status", "/book")]
        reads += [request("GET", path, service=service) for path in ("/livez", "/readyz")
                  for service in self.gavel.ports if service != "go_gateway"]
        return reads + self.reads

    def all_writes(self) -> list[Request]:
        go_bid = {"command": "place_bid", "auction": {"id": self.lots["go"]}, "bidder": "bob",
                  "bid_amount": 12}
        bid = f"/auctions/{self.lots['filler']}/bid"
        lot = {"name": "new", "starting_bid": 5}
        return self.writes + [
            request("POST", GO_EXECUTE, go_bid, service="go_gateway"),
            request("POST", bid, {"bidder": "ann", "amount": 500}, service="bidding_service"),
            request("POST", bid, {"bidder": "bob", "amount": 501}, service="auction_service"),
            request("POST", "/validate", {"amount": 5, "current_bid": 4, "bidder": "ann"},
                    service="bidding_service"),
            request("POST", "/events", {"auction_id": "1", "event_type": "note", "payload": "new"},
                    service="history_service"),
            request("POST", self._path("filler", "close")),
            request("POST", "/api/auctions", {"name": "no price"}),
            request("POST", "/api/auctions", lot),
            request("POST", "/auctions", lot, service="auction_service")]
