#!/usr/bin/env python3
"""No answered bid is lost or doubled when the primary of a PostgreSQL cluster under Patroni, the
active auction service, or both are killed at once.

Each kill takes about half a minute. The tests make two; GAVEL_KILLS=50 makes fifty.
"""

from __future__ import annotations

import os
import time

from harness.ledger import Ledger
from harness.postgres import PatroniCluster
from harness.program import main
from harness.waiting import wait_for
import test_postgres
from test_crash import Load

KILLS = int(os.environ.get("GAVEL_KILLS", "2"))


class Failovers(test_postgres.TwoServicesTest):
    kind = PatroniCluster

    def test_no_answered_bid_is_lost_or_doubled_by_a_failover(self):
        rng = self.seeded()
        ledger = Ledger()
        load = Load(self.gavel, ledger, rng, "load")
        pauses = []
        try:
            for number in range(KILLS):
                self.wait_for_answers(load)
                time.sleep(rng.uniform(0, 0.5))  # the crash comes at a random moment
                victim = ("database", "both", "service")[number % 3]
                owner, node = self.owner(), None
                began = time.monotonic()
                if victim != "service":
                    node = self.postgres.kill()
                if victim != "database":
                    self.services[owner].kill()
                answered = load.answered
                wait_for(lambda: load.answered > answered + 20, 90, "requests are answered again")
                pauses.append(f"{victim} {time.monotonic() - began:.1f} s")
                if victim != "database":
                    self.services[owner].start()
                if node is not None:
                    self.postgres.start_node(node)
                self.postgres.wait_until_complete()
        finally:
            load.end()
        print(f"{len(ledger.accepted)} accepted bids; pauses: {', '.join(pauses)}", flush=True)
        self.assertEqual(load.unexpected, [])
        self.check_everything(ledger)


if __name__ == "__main__":
    main()
