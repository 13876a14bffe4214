#!/usr/bin/env python3
"""No response of another process ends a service. Proxies between all processes, and in front of
Stripe, change members of the JSON responses while a house is in use."""

from __future__ import annotations

import itertools
import re
from urllib.parse import urlsplit

from harness.accounts import ACCOUNTS, Person, change, sign_in
from harness.changing_proxy import Changes, ChangingProxy
from harness.fake_stripe import fake_stripe
from harness.gavel_process import OPERATOR, URL_VARIABLES, GavelProcess, Platform
from harness.health import wait_verdict
from harness.http_client import Answer, call
from harness.mail_server import MailServer, link_in
from harness.openapi import Description
from harness.program import extended, main
from harness.raft_test import RaftTest
from harness.waiting import wait_for

# These send events without an end, or make a backup.
NOT_READ = {"/api/updates", "/api/updates/stream", "/api/setup/backup"}
PAGES = ("/", "/sitemap.xml", "/lots/{auction_id}", "/sales/{sale_id}")


class WrongResponses(RaftTest):
    def setUp(self) -> None:
        # A log line about JSON that a background task or a callback cannot read stays a fault: the
        # process survives that, but the reader should have handled the response as a failed call.
        self.allow_fault(r"^undescribed response|^status 500|^failed delivery|^repeated mail|"
                         r"\] request \S+ \S+ \S+ failed: |the records cannot be read|"
                         r"is not recorded: it has another", "the proxies cause them")
        self.changes = Changes(self.seeded())
        self.proxies: dict[str, str] = {}
        self.numbers = itertools.count(1)
        self.created: dict[str, int] = {}  # the status of each lot's creation, by its name
        self.mails = MailServer()
        self.addCleanup(self.mails.close)
        stripe = self.enterContext(fake_stripe())
        self.of_nodes = {**ACCOUNTS, **stripe, "STRIPE_URL": self.proxy(stripe["STRIPE_URL"]),
                         "STRIPE_TEST_SALES": "1", "PUBLIC_URL": "http://localhost:8080"}
        self.settings = {**self.of_nodes, "MAIL_URL": self.mails.url, "BACKUP_DIR": "off"}

    def proxy(self, url: str) -> str:
        if url not in self.proxies:
            self.proxies[url] = self.enterContext(ChangingProxy(url, self.changes)).url
        return self.proxies[url]

    def start(self, gavel: Platform, *nodes: GavelProcess) -> None:
        """Puts a proxy in the place of each URL of another process, and starts all of them."""
        self.gavel, self.processes = gavel, [*nodes, *gavel.processes.values()]
        self.changes.is_on = True
        for process in self.processes:
            for name in (*URL_VARIABLES.values(), "COORDINATOR_URL", "PARTICIPANTS", "RAFT_PEERS"):
                if name in process.environment:
                    process.environment[name] = re.sub(r"http://[\d.:]+",
                                                       lambda url: self.proxy(url[0]),
                                                       process.environment[name])
            process.start()
        gavel.wait_ready(60)
        self.changes.is_on = False
        self.wait_until_it_works()

    def ask(self, method: str, path: str, body=None, headers=OPERATOR) -> Answer:
        try:
            return self.gavel.call(method, path, body, headers)
        finally:
            self.assert_all_run()

    def assert_all_run(self) -> None:
        for process in self.processes:
            self.assertTrue(process.running, f"{process.name} ended:\n{process.last_log_lines()}")

    def create(self, **fields) -> Answer:
        name = f"Lot {next(self.numbers)}"
        answer = self.ask("POST", "/api/auctions", {"name": name, "starting_bid": 10, **fields})
        self.created[name] = answer.status
        return answer

    def sign_up(self, name: str) -> Person:
        email = f"{name}@example.org"
        self.assert_answer(self.ask("POST", "/api/sign_in", {"email": email}, {}), 202)
        person = sign_in(self.gavel, link_in(self.mails.mail_to(email)), name)
        change(self.gavel, person, limit=None)
        return person

    def invite(self, person: Person) -> Answer:
        return self.ask("PATCH", self.sale + "/guests",
                        {"guests": [{"account": person.number, "invite": True}]})

    def open_sale(self) -> None:
        self.ann = self.sign_up("ann")
        made = self.ask("POST", "/api/sales", {"name": "Gala", "currency": "EUR"})
        self.assert_answer(made, 201)
        sale = made.json["sale"]["id"]
        self.sale = f"/api/sales/{sale}"
        self.assert_answer(self.ask("POST", self.sale + "/open"), 200)
        self.assert_answer(self.ask("POST", self.sale + "/items", {"name": "Pin", "price": 5}), 201)
        lot = self.create(sale_id=sale, duration_seconds=3600).json["auction"]["id"]
        self.ids = {"sale_id": sale, "auction_id": lot, "account": self.ann.number, "item_id": 1}

    def write(self) -> None:
        number = next(self.numbers)
        self.create()
        self.ask("POST", f"/api/auctions/{self.ids['auction_id']}/bid", {"amount": 10 * number},
                 self.ann.headers)
        self.ask("POST", "/api/accounts", {"limit": None},
                 {**OPERATOR, "Idempotency-Key": f"account {number}"})
        self.ask("POST", "/api/tokens", {}, self.ann.headers)
        self.ask("POST", "/api/sign_in", {"email": f"guest{number}@example.org"}, {})
        self.invite(self.ann)
        self.ask("POST", self.sale + "/items/1/orders", {}, self.ann.headers)
        checkout = f"{self.sale}/invoices/{self.ann.number}/checkout"
        opened = self.ask("POST", checkout, {}, self.ann.headers)
        url = opened.json.get("url")
        if isinstance(url, str) and "/pay/" in url:
            call(urlsplit(url).port, "POST", urlsplit(url).path)
        self.ask("POST", checkout + "/check", {}, self.ann.headers)

    def read(self, paths: list[str]) -> None:
        for path in paths:
            self.ask("GET", path.format(**self.ids))
        self.ask("GET", "/api/me", None, self.ann.headers)
        for page in PAGES:
            self.gavel.call("GET", page.format(**self.ids), service="frontend")

    def wait_until_it_works(self) -> None:
        self.assert_all_run()
        self.gavel.wait_ready()
        wait_for(lambda: self.create().status == 201, 30, "a lot is created")
        wait_verdict(self.gavel, "ok")

    def sweep(self, rounds: int) -> None:
        self.open_sale()
        paths = [path for method, path in Description().operations
                 if method == "GET" and path not in NOT_READ and
                 set(re.findall(r"\{(\w+)\}", path)) <= set(self.ids)]
        self.changes.is_on = True
        for _ in range(rounds):
            self.write()
            self.read(paths)
        self.changes.is_on = False
        self.wait_until_it_works()
        self.assertGreater(len(self.changes.made), 20 * rounds)
        self.assert_answers_were_true()
        self.assert_background_work_goes_on()

    def assert_answers_were_true(self) -> None:
        """The book decides, because a view cannot notice that its feed has lost an event."""
        [url, *_] = self.gavel.environment["AUCTION_SERVICE_URL"].split(",")
        listed = call(urlsplit(url).port, "GET", "/auctions?level=linearizable", None,
                      OPERATOR).json["auctions"]
        names = {lot["name"] for lot in listed}
        for name, status in self.created.items():
            if status not in (500, 502, 504):
                self.assertEqual(name in names, status < 300, f"{name} was answered with {status}")

    def assert_background_work_goes_on(self) -> None:
        """A lot ends only while the gateway reports, and an invitation needs the outbox."""
        bea = self.sign_up("bea")
        lot = self.create(duration_seconds=3600).json["auction"]["id"]
        self.assert_answer(self.gavel.call("POST", f"/api/auctions/{lot}/bid", {"amount": 20},
                                           bea.headers), 200)
        wait_for(lambda: self.ask("GET", f"/api/history?auction_id={lot}").json["events"], 20,
                 "the history has the lot")
        short = self.create(duration_seconds=1).json["auction"]
        wait_for(lambda: self.ask("GET", f"/api/auctions/{short['id']}").json["auction"]["status"]
                 != short["status"], 30, "a lot ends by itself")
        self.assert_answer(self.invite(bea), 200)
        wait_for(lambda: any("Gala" in mail["Subject"] for mail in self.mails.mails_to(
            "bea@example.org")), 20, "the invitation is mailed")

    def test_separate_services_survive_and_recover(self) -> None:
        self.start(self.unstarted_platform(separate=True, coordinators=1,
                                           environment=self.settings))
        self.sweep(rounds=6)

    @extended
    def test_the_nodes_of_a_cluster_and_their_services_survive_and_recover(self) -> None:
        cluster = self.unstarted_cluster(3, environment=self.of_nodes)
        self.start(self.unstarted_platform(separate=True, coordinators=2, auctions=cluster.urls,
                                           environment=self.settings),
                   *(node.process for node in cluster.nodes.values()))
        self.sweep(rounds=12)
        cluster.wait_equal_books()


if __name__ == "__main__":
    main()
