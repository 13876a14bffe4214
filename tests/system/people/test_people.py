#!/usr/bin/env python3
"""People are on every machine, have one account for an address, and can be erased."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from harness.accounts import sign_in
from harness.gavel_process import CLUSTER, OPERATOR, Platform
from harness.machines import MachinesTest, ask_node, files_with, leader_of, wait_voters
from harness.program import main
from harness.waiting import wait_for


class People(MachinesTest):
    def names(self, gavel: Platform) -> list[str | None]:
        answer = gavel.call("GET", "/api/accounts", headers=OPERATOR)
        self.assert_answer(answer, 200)
        return [account.get("name") for account in answer.json["accounts"]]

    def test_links_for_one_new_address_make_one_account_when_used_at_once(self):
        machines = self.machines(3)
        for number in range(5):
            spellings = (f"ann{number}@example.org", f"Ann{number}@example.org",
                         f"ann{number}@example.org")
            links = [self.mailed_link(*pair) for pair in zip(machines, spellings)]
            # Each one is used at another machine than the one that has sent it.
            with ThreadPoolExecutor(3) as pool:
                people = list(pool.map(sign_in, machines[1:] + machines[:1], links))
            self.assertEqual([person.number for person in people], [number + 1] * 3)
        self.assertEqual(len(self.names(machines[0])), 5)
        again = machines[0].call("POST", "/api/sign_in", {"link": links[0]})
        self.assertEqual((again.status, again.code), (410, "link_used"))

    def test_mails_wait_while_the_leader_has_no_mail_server(self):
        self.allow_mails_at_least_once()
        first = self.machine()
        ann = self.guest(first, "ann@example.org")
        settings = {"JOIN": first.environment["AUCTION_SERVICE_URL"], "MAIL_URL": "",
                    "ACCOUNTS_SERVICE_URL": first.environment["ACCOUNTS_SERVICE_URL"]}
        machines = [first, self.machine(settings), self.machine(settings)]
        wait_voters(machines)

        def lead(wanted: Platform) -> None:
            target = ask_node(wanted, "GET", "/raft/status").json["node_id"]
            wait_for(lambda: leader_of(machines).call(
                "POST", "/raft/transfer_leadership", {"target": target}, CLUSTER,
                "auction_service") and leader_of(machines) is wanted, 30, "the machine leads")

        lead(machines[1])
        self.assertNotIn("email", machines[1].call("GET", "/api/me").json["sign_in"])
        self.act(first, self.lot(first, "Vase", ann), "close")
        wait_for(lambda: "has no MAIL_URL" in machines[1].call(
            "GET", "/api/outbox", None, OPERATOR).text, 30, "the outbox names the cause")
        lead(first)
        self.assertEqual(self.server.mail_to("ann@example.org", 2)["Subject"], "Won: Vase")

    def test_an_erased_name_is_in_no_file_of_any_machine_even_one_that_was_away(self):
        machines = self.machines(3)
        first, _, away = machines
        erased = self.guest(first, "zebulon@example.org", "Zebulon Formername")
        self.guest(first, "kept@example.org", "Keptname")
        path = f"/api/accounts/{erased.number}"
        self.assert_answer(first.call("PATCH", path, {"name": "Zebulon Latername"}, OPERATOR), 200)
        self.lot(first, "Vase", erased, self.guest(first, "other@example.org"))
        self.server.mail_to("zebulon@example.org", 2)
        for machine in machines:
            wait_for(lambda: files_with("Latername", machine.data_dir), 10, "each has the name")
        away.kill()
        leader_of(machines[:2])
        self.assert_answer(first.call("DELETE", path, headers=OPERATOR), 204)
        away.start()
        folders = [machine.folder for machine in machines]  # with the output of the processes
        for text in ("Formername", "Latername", "zebulon@"):
            try:
                wait_for(lambda: not files_with(text, *folders), 30, f"no file has {text}")
            finally:
                self.assertEqual(files_with(text, *folders), [], text)
        for machine in machines:
            self.assertTrue(files_with("Keptname", machine.data_dir))
        self.assertNotEqual(self.guest(away, "zebulon@example.org").number, erased.number)

    def test_a_used_link_brings_no_erased_address_back(self):
        gavel = self.machine()
        link = self.mailed_link(gavel, "ann@example.org")
        ann = sign_in(gavel, link)
        self.assert_answer(gavel.call("DELETE", f"/api/accounts/{ann.number}", None, OPERATOR), 204)
        self.assert_answer(gavel.call("POST", "/api/sign_in", {"link": link}), 410)
        self.assertEqual(self.names(gavel), [None])

    def test_a_machine_that_joins_through_the_second_has_the_people_without_the_first(self):
        first = self.machine()
        ann = self.guest(first, "ann@example.org", "Ann")
        second = self.join(first)
        third = self.join(second)
        self.assertEqual(self.names(third), ["Ann"])
        for machine in (first, second):
            number = ask_node(machine, "GET", "/raft/status").json["node_id"]
            wait_for(lambda: ask_node(third, "DELETE", f"/raft/members/{number}").status == 200,
                     30, f"machine {number} is removed")
            self.assertEqual(machine.one.wait(20), 0)
        leader_of([third])
        self.assertEqual(self.names(third), ["Ann"])
        self.assertEqual(self.guest(third, "ann@example.org").number, ann.number)
        self.assertEqual(self.me(third, ann)["email"], "ann@example.org")

    def test_people_need_no_accounts_file(self):
        self.allow_mails_at_least_once()
        gavel = self.machine()
        ann = self.guest(gavel, "ann@example.org", "Ann")
        gavel.kill()
        for file in gavel.data_dir.glob("accounts.db*"):
            file.unlink()
        gavel.start()
        self.assertEqual(self.me(gavel, ann)["name"], "Ann")
        self.assertEqual(self.guest(gavel, "ann@example.org").number, ann.number)


if __name__ == "__main__":
    main()
