#!/usr/bin/env python3
"""A cluster of release 0.4, which has no TLS, takes the steps of CHANGELOG.md while clients
bid."""

from __future__ import annotations

import secrets
import unittest

import recording  # noqa: F401 (it puts the harness on the path)
from previous_release import previous_executable

from harness.gavel_process import CLUSTER_TOKEN, EXECUTABLE
from harness.ledger import Ledger
from harness.network import NamespaceNetwork
from harness.program import main
from harness.remote_machines import AUCTION_PORT, Capture, RemoteMachinesTest
from harness.waiting import wait_for

NO_NAMESPACES = NamespaceNetwork.why_not()


@unittest.skipIf(NO_NAMESPACES, NO_NAMESPACES)
class UpgradeToTLS(RemoteMachinesTest):
    def test_a_cluster_of_0_4_reaches_require_and_a_new_secret_and_loses_no_bid(self):
        machines = self.machines(3, previous_executable("0.4"))
        ledger = Ledger()
        load = self.load(self.all, ledger)
        load.wait_progress()

        for number, machine in enumerate(machines, 1):
            machine.process.executable = EXECUTABLE
            machine.restart_with(CLUSTER_TLS="prefer")
            load.wait_progress()
            earlier = [f"{other.host}:{AUCTION_PORT}" for other in machines[number:]]
            wait_for(lambda: machines[0].plain_peers() == earlier, 10,
                     f"the status page names {earlier}")

        def restart_each_with(**settings: str) -> None:
            for machine in machines:
                machine.restart_with(**settings)
                load.wait_progress()

        new = secrets.token_urlsafe(32)
        with Capture() as capture:
            restart_each_with(CLUSTER_TLS="require")
            restart_each_with(OTHER_CLUSTER_TOKEN=new)
            restart_each_with(CLUSTER_TOKEN=new, OTHER_CLUSTER_TOKEN=CLUSTER_TOKEN)
            restart_each_with(OTHER_CLUSTER_TOKEN="")
        self.check_cluster(self.all, ledger, load)
        print(f"{load.accepted} bids accepted, {load.retries} repetitions", flush=True)
        self.assertEqual(capture.senders(), {machine.host for machine in machines})
        self.assertEqual([text for text in (CLUSTER_TOKEN, new, '"bidder"')
                          if capture.contains(text)], [])
        for machine in machines:
            self.assertNotIn("the TLS handshake", machine.log())


if __name__ == "__main__":
    main()
