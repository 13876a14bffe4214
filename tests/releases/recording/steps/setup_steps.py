"""The part of the scenario with the settings that the page Setup saves."""

from __future__ import annotations

import http.client

from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN
from ..stripe import STRIPE_WEBHOOK_SECRET
from . import Steps

# With these settings, a server that opens the folder neither calls another server nor writes
# outside the folder. A saved MAIL_URL, STRIPE_SECRET_KEY, BACKUP_DIR or BACKUP_REPOSITORY would
# make it do so.
SETTINGS = {"FRONTEND_BIND_ADDRESS": "127.0.0.1", "BACKUP_INTERVAL_SECONDS": "7200",
            "STRIPE_WEBHOOK_SECRET": STRIPE_WEBHOOK_SECRET}
OFF_SITE_SETTINGS = {"BACKUP_REGION": "eu-central-1",
                     "BACKUP_PASSWORD": "the-password-of-the-recordings"}


class SetupSteps(Steps):
    def _setup_link(self) -> str:
        return self.gavel.run("link", "--setup", settings=self.gavel.started_with).strip()

    def _save_settings(self) -> None:
        """Saves those that the release and the layout allow. The server may restart with them."""
        before = self._do("GET", "/api/setup", None, ADMIN).json
        if before["read_only"]:
            return
        wanted = SETTINGS | (OFF_SITE_SETTINGS if before.get("can_download") else {})
        allowed = before["settings"].keys() - before.get("read_only_settings", [])
        settings = {name: value for name, value in wanted.items() if name in allowed}

        def are_in_force() -> bool:
            try:
                answer = self.gavel.call("GET", "/api/setup", None, ADMIN)
            except (OSError, http.client.HTTPException):
                return False
            return answer.status == 200 and answer.json["started_at"] != before["started_at"]

        _, operator = self._sign_in(self._setup_link(), "Installer")
        if self._do("PATCH", "/api/setup", settings, operator).json["restarts"]:
            wait_for(are_in_force, 30, "the settings are in force")
        self.gavel.wait_until_ready()
        failure = self._do("GET", "/api/setup", None, ADMIN).json["failure"]
        assert failure is None, failure

    def _setup_session(self) -> None:
        """The session and an unused link keep the right to change settings."""
        _, operator = self._sign_in(self._setup_link(), "Installer")
        self.reads += [request("GET", "/api/setup", None, one) for one in (operator, ADMIN)]
        self.writes += [request("PATCH", "/api/setup", {}, one) for one in (operator, ADMIN)]
        self.writes += [request("POST", "/api/setup/dismiss", {"notice": "to_enter"}, operator),
                        request("POST", "/api/sign_in", {"link": self._setup_link()})]
