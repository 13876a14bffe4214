"""The part of the scenario with an added participant of two-phase commit. The folder is opened
without it, so the coordinator then removes it."""

from __future__ import annotations

import contextlib
from typing import Callable, Iterator

from harness.gavel_process import CLUSTER
from harness.participant import COMMIT, Participant
from harness.waiting import wait_for

from ..installation import ADMIN
from . import DAY_S, Steps


class VoteSteps(Steps):
    @contextlib.contextmanager
    def _added_participant(self) -> Iterator[Participant]:
        coordinator = self.gavel.processes["coordinator"]
        with contextlib.closing(Participant()) as participant:
            coordinator.stop()
            listed = f"{coordinator.environment['PARTICIPANTS']},fraud_check={participant.url}"
            self.gavel.start_process("coordinator", PARTICIPANTS=listed)
            self.gavel.wait_until_ready()
            wait_for(lambda: "fraud_check" in self._do("GET", "/settings", None, CLUSTER,
                                                       "auction_service").text,
                     30, "the log has the participant")
            yield participant

    def _votes(self, participant: Participant, lot: str) -> None:
        """A create, an edit and a close are committed. The participant vetoes another create, and
        the auction service refuses another edit."""
        participant.decide = lambda _: {"vote": "abort", "reason": "ivory must not be sold"}
        self._do("POST", "/api/auctions", {"name": "Tusk", "starting_bid": 10}, refused=True)
        participant.decide = lambda _: COMMIT
        self._create(lot, duration_seconds=30 * DAY_S)
        self._do("PATCH", self._path(lot), {"description": "Checked"}, ADMIN)
        self._end(lot)
        self._do("PATCH", self._path(lot), {"description": "Too late"}, ADMIN, refused=True)

    def _during_vote(self, participant: Participant, steps: Callable[[], None]) -> None:
        """Runs the steps while a transaction is begun and not decided."""
        def decide(_: dict) -> dict:
            participant.decide = lambda _: COMMIT
            steps()
            return COMMIT

        participant.decide = decide
        self._create("begun", duration_seconds=30 * DAY_S)
