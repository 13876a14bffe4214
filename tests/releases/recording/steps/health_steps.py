"""The part of the scenario with the problems that the log remembers. The real causes, a full disk
and an off-site repository, are in no recording, so these steps send what the services would."""

from __future__ import annotations

from harness.gavel_process import CLUSTER
from harness.mail_server import MailServer, link_in
from harness.waiting import wait_for

from ..exchange import request
from ..installation import ADMIN, Installation
from . import Steps

ON_CALL = "on-call@example.org"
MAILED_PROBLEM = {"code": "node_disk_full", "subject": "the recorded node"}


def report_problem(gavel: Installation, problem: dict[str, str]) -> None:
    """As a gateway does. A full disk is mailed at once, and other problems after five minutes."""
    answer = gavel.call("POST", "/alarms", {"problems": [problem], "sends": True}, CLUSTER,
                        "accounts_service")
    assert answer.status == 204, str(answer)


class HealthSteps(Steps):
    def _alarm(self, mail: MailServer) -> None:
        """An operator is told of a problem. No response shows this; see WithAlarm."""
        def is_in_log() -> bool:
            report_problem(self.gavel, MAILED_PROBLEM)
            settings = self._do("GET", "/settings", None, CLUSTER, "auction_service")
            return MAILED_PROBLEM["subject"] in settings.text

        path, operator = self._sign_in(self._card("operator"), "On call")
        self._do("PATCH", path, {"email": ON_CALL}, operator)
        self._do("POST", "/api/sign_in", {"link": link_in(mail.mail_to(ON_CALL))})
        wait_for(is_in_log, 30, "the log has the mailed problem")

    def _newer_copy(self) -> None:
        """A restored house learns that its repository has a newer copy, and the copies of another
        server. Then it stops using the repository, so that no later start waits for a listing."""
        backup_s = self._do("GET", "/api/restore", None, ADMIN).json["backup_time"]
        if backup_s is None:
            return
        listing = {"ticket": 0, "successors": ["0123456789abcdef"],
                   "passed_over_at": round(backup_s) + 1,
                   "left_out": {"time": round(backup_s) + 2, "index": 5_000,
                                "snapshot": "4f2a9c1e"}}
        for method, body in (("PUT", listing), ("DELETE", None)):
            self._do(method, "/house_setup/repository", body, CLUSTER, "auction_service")
        self.writes.append(request("POST", "/api/restore/confirm", {"without_newer_copy": True},
                                   ADMIN))
