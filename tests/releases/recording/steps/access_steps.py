"""The part of the scenario with mailed codes, corrected addresses, and repeated secrets."""

from __future__ import annotations

import re

from harness.mail_server import MailServer, text_of

from ..exchange import request
from ..installation import ADMIN
from . import Steps


class AccessSteps(Steps):
    def _access(self, mail: MailServer) -> None:
        self._session_from_code(mail)
        self._corrected_address()
        # A repetition returns the same secret.
        self._with_key("/api/links", {"uses": 3, "role": "bidder", "limit": 20}, ADMIN)

    def _session_from_code(self, mail: MailServer) -> None:
        """It may not change the e-mail address."""
        address = "code@example.org"
        asked = self._do("POST", "/api/sign_in", {"email": address, "with_code": True})
        if asked.json["link_only"]:  # as for three minutes after a restore
            return
        code = re.findall(r"\b\d{8}\b", text_of(mail.mail_to(address)))[0]
        path, cookie = self._sign_in_with(challenge=asked.json["challenge"], code=code, name="Bea")
        self.writes.append(request("PATCH", path, {"email": "bea@example.org"}, cookie))

    def _corrected_address(self) -> None:
        """The correction ends the guest's session. The desk can correct the address again."""
        path, _ = self._sign_in(self._card("bidder"), "Mistyped")
        for address, present in (("mistpyed@example.org", None),
                                 ("mistyped@example.org", "mistpyed@example.org")):
            self._do("PUT", path + "/email", {"email": address, "replaces": present}, ADMIN)
        self.reads.append(request("GET", path, None, ADMIN))
        self.writes.append(request("PUT", path + "/email", {
            "email": "right@example.org", "replaces": "mistyped@example.org"}, ADMIN))
