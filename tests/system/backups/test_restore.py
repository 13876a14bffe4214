#!/usr/bin/env python3
"""A backup that ends well can be restored completely, from and on any machine, and nothing mistakes
a restored log for the history that was lost."""

from __future__ import annotations

import json
import shutil
import signal
import tarfile
import unittest
from pathlib import Path

from harness.accounts import cards, sign_in
from harness.command import run_gavel
from harness.gavel_process import CLUSTER, HOST, OPERATOR
from harness.http_client import is_ready
from harness.images import image_file
from harness.postgres import PostgresServer
from harness.program import main
from harness.sse import StreamReader, id_position
from harness.system_test import SystemTest
from harness.waiting import wait_for
from harness.webhook_receiver import Receiver


def remove_databases(gavel, *names):
    for name in names:
        for file in gavel.data_dir.glob(name + "*"):
            file.unlink()


class RestoreTest(SystemTest):
    needs_log_file = True

    @property
    def saved(self):
        return self.folder / "saved"

    def command(self, *arguments, on=None, status=0, **settings):
        """What the command prints. `on`: with the settings of this platform."""
        ended = run_gavel(*map(str, arguments), seconds=60,
                          environment={**(on.environment if on else {}), **settings})
        self.assertEqual(ended.status, status, ended)
        return ended.stderr if status else ended.stdout

    def back_up(self, gavel, status=0):
        return self.command("backup", self.saved, on=gavel, status=status)

    def verify(self, status=0):
        return self.command("backup", "--verify", self.saved, status=status)

    def restored(self, **options):
        gavel = self.unstarted_platform(**options)
        self.command("restore", "--no-wait", self.saved, on=gavel)
        return gavel.start()

    def person(self, gavel, name):
        return sign_in(gavel, cards(gavel, 1)[0]["link"], name)

    def assert_name(self, gavel, person, name):
        wait_for(lambda: gavel.call("GET", "/api/me", headers=person.headers).json
                 .get("account", {}).get("name") == name, 20, f"the account has the name {name}")

    def lot_with_picture(self, gavel, number=1):
        picture = gavel.call("POST", "/api/images", image_file(number)).json["hash"]
        gavel.create(images=[{"large": picture, "small": picture}])
        return picture

    def assert_picture(self, gavel, picture, number=1):
        wait_for(lambda: gavel.call("GET", f"/api/images/{picture}").body == image_file(number),
                 20, "the picture is served")

    def joined(self, first):
        second = self.unstarted_platform(
            environment={"JOIN": f"http://{HOST}:{first.ports['auction_service']}"})
        return second.start()


class Completeness(RestoreTest):
    def test_a_damaged_file_of_the_folder_fails_the_backup_and_its_check(self):
        gavel = self.platform()
        self.person(gavel, "Ann")
        self.back_up(gavel)
        self.assertRegex(self.verify(), r"^the backup of \S+ with \d+ log entries is complete")
        for role in ("log", "history", "accounts", "people"):
            with self.subTest(role):
                [file] = self.saved.glob(f"{role}-*")
                content = file.read_bytes()
                file.write_bytes(content[:-1] + b"~")
                self.assertIn(f"{file.name} is missing or damaged", self.verify(1))
                if role in ("log", "history"):  # the others are replaced
                    self.assertIn(f"{file.name} is missing or damaged", self.back_up(gavel, 1))
                    file.write_bytes(content)
                self.back_up(gavel)
                self.verify()

    def test_a_damaged_or_missing_picture_is_named_and_copied_again(self):
        gavel = self.platform()
        damaged, missing = (self.lot_with_picture(gavel, number) for number in (1, 2))
        self.back_up(gavel)
        (self.saved / "images" / missing).unlink()
        self.assertIn(f"lacks the picture {missing}", self.verify(1))
        self.assertIn(f"the backup lacks the picture {missing}",
                      self.command("restore", self.saved, DATA_DIR=str(self.folder / "data")))
        (self.saved / "images" / damaged).write_bytes(image_file(3))
        self.assertIn(f"{damaged} is damaged", self.verify(1))
        self.assertIn(" 2 new pictures", self.back_up(gavel))
        self.verify()

    def test_the_pictures_of_a_sale_reach_a_backup_and_a_machine_that_joins(self):
        gavel = self.platform()
        cover, logo, image = pictures = [
            gavel.call("POST", "/api/images", image_file(number)).json["hash"]
            for number in range(3)]
        sale = gavel.call("POST", "/api/sales", {
            "name": "Gala", "currency": "EUR", "cover": cover,
            "sponsors": [{"name": "Bakery", "logo": logo}]}, OPERATOR)
        self.assert_answer(gavel.call("POST", f"/api/sales/{sale.json['sale']['id']}/items",
                                      {"name": "Library", "image": image}, OPERATOR), 201)
        self.assertIn(" 3 new pictures", self.back_up(gavel))
        gavel.stop()
        restored = self.restored()
        second = self.joined(restored)
        for number, picture in enumerate(pictures):
            self.assert_picture(restored, picture, number)
            wait_for(lambda: second.call("GET", f"/images/{picture}?here=1", headers=CLUSTER,
                                         service="auction_service").status == 200,
                     60, "the second machine has a copy")

    def test_an_erased_name_leaves_the_folder(self):
        gavel = self.platform()
        ann, erased = self.person(gavel, "Ann"), self.person(gavel, "Zebulon")

        def has_name():
            return any(b"Zebulon" in file.read_bytes() for file in self.saved.iterdir())

        self.back_up(gavel)
        self.assertTrue(has_name())
        self.assert_answer(gavel.call("DELETE", f"/api/accounts/{erased.number}", None, OPERATOR),
                           204)
        self.back_up(gavel)
        self.assertFalse(has_name())
        self.assert_name(self.restored(), ann, "Ann")

    def test_the_backup_keeps_the_people_that_the_server_has_lost(self):
        self.allow_fault("no node has the names and addresses", "people.db is lost")
        gavel = self.platform()
        ann = self.person(gavel, "Ann")
        self.back_up(gavel)
        bob = self.person(gavel, "Bob")
        gavel.stop()
        remove_databases(gavel, "people.db", "accounts.db")
        gavel.start()
        self.assertIn(f"no node has the records of the accounts {ann.name}, {bob.name}, and the "
                      f"backup lacks the record of the account {bob.name}", self.back_up(gavel, 1))
        self.assertIn(f"lacks the record of the account {bob.name};", self.verify(1))
        self.assert_name(self.restored(), ann, "Ann")

    def test_every_machine_knows_the_time_of_the_last_backup_also_after_a_restart(self):
        def last_backup(gavel):
            page = gavel.call("GET", "/metrics", None, CLUSTER, "auction_service").text
            [line] = [line for line in page.splitlines()
                      if line.startswith("gavel_last_backup_timestamp_seconds")]
            return float(line.split()[-1])

        first = self.platform()
        second = self.joined(first)
        self.assertEqual(last_backup(first), 0)
        self.back_up(second)
        self.assertGreater(last_backup(second), 1e9)
        time = last_backup(first)
        self.assertGreater(time, 1e9)
        first.restart()
        self.assertEqual(last_backup(first), time)


class AnyMachine(RestoreTest):
    def test_two_machines_back_up_into_one_folder_and_both_export_the_people(self):
        first = self.platform()
        ann, picture = self.person(first, "Ann"), self.lot_with_picture(first)
        second = self.joined(first)
        for number, gavel in enumerate((first, second, first, second)):
            posted = {"auction_id": "7", "event_type": "seen", "payload": number}
            self.assert_answer(gavel.call("POST", "/events", posted, service="history_service"),
                               201)
            self.back_up(gavel)
        restored = self.restored()
        self.assert_name(restored, ann, "Ann")
        self.assert_picture(restored, picture)
        self.assertEqual(sorted(event["payload"] for event in restored.settled_history()
                                if event["event_type"] == "seen"), [0, 1, 2, 3])

        self.assert_name(second, ann, "Ann")
        imported = self.unstarted_platform()
        self.command("export", second.log_url, self.folder / "export")
        self.command("import", self.folder / "export", imported.log_url)
        self.assert_name(imported.start(), ann, "Ann")

    def prune(self, gavel, lot, folder):
        """Lets the log begin after all entries that it has now."""
        with gavel.client() as client:
            for amount in range(100, 2_400):  # whole blocks of 2,000 entries are deleted
                client.post(f"/api/auctions/{lot}/bid", {"bidder": "ann", "amount": amount},
                            {"Prefer": "return=minimal"})
        wait_for(lambda: not self.command("backup", folder, "--prune", on=gavel)
                 .endswith("begins at entry 1\n"), 60, "the first entries are deleted")

    def test_a_folder_that_ends_before_the_log_begins_continues_in_its_own_history_only(self):
        original = self.platform()
        lot = original.create()["id"]
        self.back_up(original)
        original.bid(lot, "lost", 60)
        self.command("backup", self.folder / "lost", on=original)
        original.stop()
        gavel = self.restored(environment={"RAFT_SNAPSHOT_ENTRIES": "200"})
        [older] = self.saved.glob("log-*")
        content = older.read_bytes()
        self.prune(gavel, lot, self.folder / "pruning")

        self.assertIn("contains log entries that differ from the server's",
                      self.command("backup", self.folder / "lost", on=gavel, status=1))
        self.assertIn("the older ones are in", self.back_up(gavel))
        self.assertIn("saved 0 new log entries", self.back_up(gavel))
        [kept] = self.saved.glob(f"until-*/{older.name}")
        self.assertEqual(kept.read_bytes(), content)
        self.command("restore", kept.parent, DATA_DIR=str(self.folder / "audit"))
        self.verify()
        restored = self.restored()
        self.assertEqual(restored.auctions(), gavel.auctions())
        self.assertEqual(restored.settled_history(), gavel.settled_history())
        kept.unlink()
        self.assertIn(f"{kept} is missing", self.back_up(gavel, 1))


class InterruptedCopies(RestoreTest):
    """`older` is a copy of the first backup, and `saved` has the second one."""

    def setUp(self) -> None:
        self.gavel = self.platform()
        self.ann = self.person(self.gavel, "Ann")
        self.old_picture = self.lot_with_picture(self.gavel)
        self.old_lots = self.gavel.auctions()
        self.back_up(self.gavel)
        self.older = shutil.copytree(self.saved, self.folder / "older")
        self.new_picture = self.lot_with_picture(self.gavel, 2)
        self.back_up(self.gavel)
        self.copy = shutil.copytree(self.older, self.folder / "copy")
        self.data = self.folder / "data"

    def described(self, folder: Path) -> str:
        listed = json.loads((folder / "backup.json").read_text())
        return f"the backup of {listed['time']} with {listed['end']['index']} log entries"

    def arrive(self, name: str, truncated: bool = False) -> None:
        content = (self.saved / name).read_bytes()
        (self.copy / name).write_bytes(content[:len(content) // 2] if truncated else content)

    def assert_restores(self, original: Path) -> str:
        said = self.command("restore", self.copy, DATA_DIR=str(self.data))
        self.assertIn(f"restored {self.described(original)} to", said)
        shutil.rmtree(self.data)
        return said

    def assert_refused(self, text: str, archive: Path | None = None) -> None:
        self.assertIn(text, self.command("restore", archive or self.copy, status=1,
                                         DATA_DIR=str(self.data)))
        self.assertEqual(list(self.data.glob("*")), [])

    def assert_check_fails(self, text: str) -> None:
        self.assertIn(text, self.command("backup", "--verify", self.copy, status=1))

    def packed(self) -> Path:
        with tarfile.open(self.folder / "copy.tar", "w") as archive:
            archive.add(self.copy, "copy")
        return self.folder / "copy.tar"

    def test_the_earlier_backup_is_restored_until_all_files_of_the_next_have_arrived(self) -> None:
        self.arrive("backup.json", truncated=True)
        self.assertIn("backup.json is missing or damaged", self.assert_restores(self.older))
        self.assert_check_fails("backup.json is missing or damaged")
        self.arrive("backup.json")
        self.arrive(f"images/{self.new_picture}", truncated=True)
        restored = self.unstarted_platform()
        self.command("restore", self.packed(), on=restored)
        self.assertEqual(restored.start().auctions(), self.old_lots)
        self.assert_name(restored, self.ann, "Ann")
        self.assert_picture(restored, self.old_picture)
        for role in ("accounts", "history", "log", "people"):
            [file] = self.saved.glob(f"{role}-*")
            self.arrive(file.name, truncated=True)
            self.assertRegex(self.assert_restores(self.older),
                             f"warning: .*{file.name}.* in {self.described(self.saved)}")
            self.assert_check_fails(file.name)
            self.arrive(file.name)
        self.assertIn(f"lacks the picture {self.new_picture}", self.assert_restores(self.saved))
        self.assert_check_fails(f"{self.new_picture} is damaged")
        self.arrive(f"images/{self.new_picture}")
        self.arrive("state-2.json", truncated=True)
        self.assertNotIn("incomplete", self.assert_restores(self.saved))
        self.assert_check_fails("state-2.json")
        self.arrive("state-2.json")
        self.command("backup", "--verify", self.copy)

    def test_a_backup_is_found_without_backup_json_unless_it_is_of_another_house(self) -> None:
        shutil.copytree(self.saved, self.copy, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("backup.json"))
        self.assertIn("backup.json still describes", self.assert_restores(self.saved))
        self.assert_check_fails("backup.json still describes")
        (self.copy / "backup.json").unlink()
        self.assertIn("backup.json is missing", self.assert_restores(self.saved))
        other = self.folder / "other"
        self.command("backup", other, on=self.platform())
        shutil.copytree(other, self.copy, dirs_exist_ok=True)
        self.assertNotIn("incomplete", self.assert_restores(other))
        (self.copy / "accounts-1.db").unlink()
        self.assert_refused("has no complete backup")

    def test_a_file_beside_the_folder_in_an_archive_is_ignored(self) -> None:
        packed = self.packed()
        with tarfile.open(packed, "a") as archive:
            archive.addfile(tarfile.TarInfo("log-2026.txt"))
        self.assertIn(f"restored {self.described(self.older)} to",
                      self.command("restore", packed, DATA_DIR=str(self.data)))

    def test_real_damage_and_a_copy_without_a_complete_backup_are_refused(self) -> None:
        shutil.copytree(self.saved, self.copy, dirs_exist_ok=True)
        people = self.copy / "people-2.txt"
        people.write_bytes(people.read_bytes()[:-1] + b"~")
        self.assert_refused("people-2.txt is missing or damaged")
        shutil.copytree(self.older, self.copy / "before-upgrade-1")
        for name in ("people-1.txt", "people-2.txt", "history-2.db"):
            (self.copy / name).unlink()
        self.assert_refused("has no complete backup: history-2.db, people-2.txt are missing")
        (self.copy / "backup.json").unlink()
        self.assert_refused("it has no backup.json", self.packed())


class Generations(RestoreTest):
    def test_ids_and_tags_of_lost_entries_are_not_taken_for_those_of_new_ones(self):
        def position(gavel):
            with StreamReader(gavel.ports["gateway"]) as stream:
                tag = gavel.call("GET", f"/api/auctions/{lot}").headers["etag"]
                return stream.snapshot().id, tag

        def first_event_after(gavel, last_id):
            with StreamReader(gavel.ports["gateway"], headers={"Last-Event-ID": last_id}) as stream:
                return stream.wait(lambda events: events[:1], 10, "an event")[0].type

        gavel = self.platform()
        lot = gavel.create()["id"]
        kept = position(gavel)
        self.assertNotIn("generations", gavel.call("GET", "/feed", service="auction_service").json)
        self.back_up(gavel)
        lost = []
        for bidder in ("ann", "bob"):
            for amount in range(60, 66):
                self.assert_answer(gavel.bid(lot, "lost", amount + 100), 200)
                lost.append(position(gavel))
            gavel.stop()
            gavel = self.restored()
            self.assertEqual(position(gavel), kept)
            self.assert_answer(gavel.bid(lot, bidder, 51, {"If-Match": kept[1]}), 200)
            for amount in range(60, 66):
                for _, tag in lost:
                    read = gavel.call("GET", f"/api/auctions/{lot}", None, {"If-None-Match": tag})
                    self.assert_answer(read, 200)
                    self.assert_answer(gavel.bid(lot, bidder, 99, {"If-Match": tag}), 412)
                answer = gavel.bid(lot, bidder, amount, {"If-Match": position(gavel)[1]})
                self.assert_answer(answer, 200)
                self.assertEqual(answer.headers["etag"], position(gavel)[1])
            for last_id, _ in lost:
                self.assertEqual(first_event_after(gavel, last_id), "snapshot")
            self.assertEqual(first_event_after(gavel, kept[0]), "auction")
            last_id = position(gavel)[0]
            self.assertRegex(id_position(last_id)[0], f"^{id_position(kept[0])[0]}_[0-9a-f]+$")
            self.assert_answer(gavel.bid(lot, bidder, 70), 200)
            self.assertEqual(first_event_after(gavel, last_id), "auction")
            gavel.settled_history()
            ids = [event["id"] for event in
                   gavel.call("GET", "/api/history?shape=full").json["events"]]
            self.assertEqual((ids[0], ids[-2]), (kept[0], last_id))

    def test_services_that_are_ahead_of_a_restored_log_drop_the_lost_entries(self):
        def write(path, body):
            answer = gavel.call("POST", f"/auctions/{lot}/{path}", body, service="auction_service")
            self.assert_answer(answer, 200)

        def sell(winner, bids):
            for amount in range(bids):
                write("bid", {"bidder": winner, "amount": 60 + amount})
            write("close", {})

        def check(winner, bids):
            wait_for(lambda: ("auction.won", winner) in receiver.events(), 30, "the webhook knows")
            wait_for(lambda: gavel.call("GET", f"/api/auctions/{lot}").json.get("auction", {})
                     .get("highest_bidder") == winner, 20, "the gateway shows the winner")
            wait_for(lambda: [event["payload"].split()[0] for event in gavel.history()] ==
                     ["Laptop", "kept"] + [winner] * (bids + 1), 20, "the history is the log's")
            notices = gavel.notices(kinds="won,lost")
            self.assertEqual(sorted(notice["recipient"] for notice in notices),
                             sorted(["kept", winner]))

        receiver = Receiver()
        self.addCleanup(receiver.close)
        gavel = self.platform(separate=True, environment={"WEBHOOK_ALLOW_PRIVATE": "1"})
        hook = {"url": receiver.url, "kinds": ["won"]}
        self.assert_answer(gavel.call("POST", "/api/webhooks", hook, OPERATOR), 201)
        lot = gavel.create()["id"]
        write("bid", {"bidder": "kept", "amount": 55})
        self.back_up(gavel)
        sell("ann", 5)
        check("ann", 5)
        views = [gavel.processes[name] for name in ("history_service", "notifier_service")]
        # The views see each restored log only when it is longer than the lost one.
        for winner, bids, restarts in (("bob", 3, True), ("cy", 2, False)):
            for process in views if restarts else ():
                process.stop()
            paused = [gavel.processes["gateway"], *(() if restarts else views)]
            for process in paused:
                process.signal(signal.SIGSTOP)
            gavel.processes["auction_service"].stop()
            remove_databases(gavel, "auction.db", "images.db", "people.db")
            self.command("restore", "--no-wait", self.saved, on=gavel,
                         SERVICE="auction_service")
            gavel.processes["auction_service"].start()
            wait_for(lambda: is_ready(gavel.ports["auction_service"]), 20, "the log is open")
            sell(winner, bids)
            for number in range(15 if restarts else 30):
                self.assert_answer(gavel.call("PUT", f"/settings/filler{number}", {"value": "x"},
                                              CLUSTER, "auction_service"), 200)
            for process in paused:
                process.signal(signal.SIGCONT)
            gavel.start()
            check(winner, bids)
        ids = {json.loads(message["body"])["data"]["recipient"]: message["headers"]["webhook-id"]
               for message in receiver.messages}
        self.assertEqual(len({id_.split("-")[0] for id_ in ids.values()}), 3, ids)


@unittest.skipUnless(PostgresServer.is_installed(), "PostgreSQL is not installed")
class WithPostgres(RestoreTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = PostgresServer()
        cls.addClassCleanup(cls.postgres.remove)
        cls.postgres.start()
        super().setUpClass()

    def test_a_backup_of_any_machine_is_restored_into_an_empty_database(self):
        first = self.platform()
        ann, picture = self.person(first, "Ann"), self.lot_with_picture(first)
        second = self.platform(environment={"AUCTION_LOG": first.log_url})
        self.back_up(second)
        self.verify()
        restored = self.restored()
        restored.stop()
        shutil.rmtree(restored.data_dir)  # the database has everything
        restored.start()
        self.assertEqual(restored.auctions(), first.auctions())
        self.assert_name(restored, ann, "Ann")
        self.assert_picture(restored, picture)
        feed = restored.call("GET", "/feed", service="auction_service").json
        self.assertEqual(len(feed["generations"]), 1)

        other = self.platform()
        other.stop()
        self.assertIn("contains the log of a different installation",
                      self.command("restore", self.saved, on=other, status=1))

    def test_a_machine_whose_database_has_the_log_gets_only_its_own_files(self):
        gavel = self.platform()
        posted = {"auction_id": "7", "event_type": "seen", "payload": "x"}
        self.assert_answer(gavel.call("POST", "/events", posted, service="history_service"), 201)
        self.back_up(gavel)
        lot = gavel.create()
        gavel.stop()
        shutil.rmtree(gavel.data_dir)
        self.assertIn("the database still has the log",
                      self.command("restore", self.saved, on=gavel))
        gavel.start()
        self.assertEqual(gavel.auctions(), [lot])
        self.assertEqual([event["event_type"] for event in gavel.settled_history()],
                         ["seen", "created"])

    def test_people_move_with_an_export_into_an_empty_database_only(self):
        gavel = self.platform()
        ann = self.person(gavel, "Ann")
        export = self.folder / "export"
        self.command("export", gavel.log_url, export)
        self.assertIn("has the tables of a log already",
                      self.command("import", export, gavel.log_url, status=1))
        imported = self.unstarted_platform()
        self.command("import", export, imported.log_url)
        self.assert_name(imported.start(), ann, "Ann")


if __name__ == "__main__":
    main()
