#!/usr/bin/env python3
"""The commands with which compose restores its volumes, and replaces a lost one. As in compose,
each service has a folder of its own, and no setting ever changes."""

from __future__ import annotations

import shutil
import tarfile
from pathlib import Path

from harness.accounts import operators_link, sign_in
from harness.command import Ended, run_gavel
from harness.gavel_process import OPERATOR
from harness.images import image_file
from harness.ledger import Ledger
from harness.program import main
from harness.raft_cluster import RaftCluster, RaftNode
from harness.raft_test import RaftTest
from harness.waiting import wait_for

SNAPSHOT_ENTRIES = 100


def files_in(folder: Path) -> dict[Path, bytes]:
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*")
            if path.is_file() and path.suffix != ".lock"}


class VolumesTest(RaftTest):
    def assert_done(self, ended: Ended, text: str) -> None:
        self.assertEqual(ended.status, 0, ended)
        self.assertIn(text, ended.stdout)

    def assert_refused(self, ended: Ended, text: str) -> None:
        self.assertEqual(ended.status, 1, ended)
        self.assertIn(text, ended.stderr)

    def assert_does_not_start(self, node: RaftNode, text: str) -> None:
        self.assert_refused(run_gavel(environment=node.process.environment), text)


class Restore(VolumesTest):
    def setUp(self) -> None:
        self.root, self.backups = self.folder / "volumes", self.folder / "backups"
        self.raft = self.cluster(
            3, environment={"RAFT_SNAPSHOT_ENTRIES": str(SNAPSHOT_ENTRIES)},
            data_dirs={number: self.root / f"raft_node_{number}" for number in (1, 2, 3)})
        self.gavel = self.unstarted_platform(separate=True, auctions=self.raft.urls)
        for name, process in self.gavel.processes.items():
            process.environment["DATA_DIR"] = str(self.root / name)
        self.lot = self.gavel.start().create(starting_bid=1)["id"]

    def bid(self, amount: int) -> None:
        self.assert_answer(self.gavel.bid(self.lot, f"bidder {amount}", amount), 200)

    def back_up(self, **settings: str) -> None:
        environment = self.gavel.processes["gateway"].environment | settings
        self.assert_done(run_gavel("backup", str(self.backups), environment=environment), "saved")

    def restore(self, *arguments: str, **settings: str) -> Ended:
        return run_gavel("restore-volumes", str(self.root), *arguments, environment={
            **self.raft.nodes[1].process.environment, "DATA_DIR": str(self.folder),
            "BACKUP_DIR": str(self.backups), **settings})

    def stop(self) -> None:
        self.gavel.stop()
        self.raft.kill()

    def start(self) -> None:
        self.raft.start().wait_equal_books()
        self.gavel.start()

    def test_all_nodes_return_with_their_settings_after_all_volumes_are_lost(self) -> None:
        ann = sign_in(self.gavel, operators_link(self.gavel), "Ann")
        picture = self.gavel.call("POST", "/api/images", image_file(1)).json["hash"]
        self.gavel.create(images=[{"large": picture, "small": picture}])
        for amount in range(2, SNAPSHOT_ENTRIES + 2):  # so the restored log has a snapshot
            self.bid(amount)
        before = self.gavel.auctions(), self.gavel.settled_history()
        self.back_up()
        self.stop()
        shutil.rmtree(self.root)

        self.assert_done(self.restore(), "to all services")
        self.start()
        self.assert_answer(self.gavel.bid(before[0][0]["id"], "ann", 500), 409)
        self.raft.wait_voters()
        self.raft.nodes[1].kill()  # the others have copies of its files
        self.raft.wait_leader()
        self.assertEqual((self.gavel.auctions(), self.gavel.settled_history()), before)
        self.assertEqual(self.gavel.call("GET", f"/api/images/{picture}").body, image_file(1))
        self.assertEqual(
            self.gavel.call("GET", "/api/me", None, ann.headers).json["account"]["name"], "Ann")
        self.assert_done(run_gavel("confirm-restore",
                                   environment=self.gavel.processes["gateway"].environment),
                         "the restore is confirmed")
        self.bid(500)
        self.back_up()

    def test_data_is_replaced_only_on_request_by_a_sound_backup_and_is_kept(self) -> None:
        self.bid(10)
        self.back_up()
        archive = self.folder / "backup.tar"
        with tarfile.open(archive, "w") as packed:
            packed.add(self.backups, "gavel-backup")
        self.bid(20)
        self.back_up()
        self.assert_refused(self.restore("--replace"), "a running service uses")
        self.stop()
        damaged = shutil.copytree(self.backups, self.folder / "damaged")
        next(damaged.glob("history-*")).write_text("damaged")
        data, newer_backup = files_in(self.root), files_in(self.backups)
        self.assert_refused(self.restore(), "add --replace")
        self.assert_refused(self.restore("--replace", str(damaged)), "missing or damaged")
        self.assertEqual(files_in(self.root), data)

        # The restore fails when the first node has its new log, and the others have their old one.
        second = self.raft.nodes[2]
        old_files = files_in(second.data_dir)
        obstacle = second.data_dir / "set-aside-part"
        obstacle.touch()
        self.assert_refused(self.restore("--replace", str(archive)), str(obstacle))
        for node in self.raft.nodes.values():
            self.assert_does_not_start(node, "a restore has not finished")
        obstacle.unlink()

        self.assert_done(self.restore("--replace", "--no-wait", str(archive)),
                         "the previous backup is in")
        self.assertEqual(files_in(second.data_dir / "set-aside-1"), old_files)
        self.assertEqual(files_in(self.backups / "set-aside-1"), newer_backup)
        self.start()
        self.assertEqual(self.gavel.auctions()[0]["current_bid"], 10)
        self.bid(15)
        self.back_up()

        second.kill()
        second.process.environment["DATA_DIR"] += "/set-aside-1"
        self.assert_does_not_start(second, "has another disk")

    def test_backups_begin_anew_after_an_interrupted_copy_is_restored(self) -> None:
        self.bid(10)
        self.back_up()
        copy = shutil.copytree(self.backups, self.folder / "copy")
        self.bid(20)
        self.back_up()
        self.stop()
        shutil.copy(self.backups / "backup.json", copy)
        self.backups = copy
        self.assert_done(self.restore("--replace"), "Its newest complete backup was restored")
        self.start()
        self.assertEqual(self.gavel.auctions()[0]["current_bid"], 10)
        self.back_up()

    def test_a_backup_passes_over_a_node_that_has_no_cluster_yet(self) -> None:
        waiting = self.unstarted_cluster(2).nodes[1]
        waiting.start()
        wait_for(waiting.status, 10, "the node answers")
        self.back_up(AUCTION_SERVICE_URL=",".join([waiting.url, *self.raft.urls]))
        self.back_up()
        self.assert_done(run_gavel("backup", "--verify", str(self.backups)), "is complete")

    def test_the_audit_log_is_restored_alone_while_the_nodes_run(self) -> None:
        def has_row() -> bool:
            return b"/api/links" in self.gavel.call("GET", "/api/audit", None, OPERATOR).body

        operators_link(self.gavel)
        wait_for(has_row, 10, "the link is in the audit log")
        self.back_up()
        self.bid(10)
        self.gavel.processes["accounts_service"].kill()
        shutil.rmtree(self.root / "accounts_service")
        self.assert_done(self.restore("--only", "accounts_service"), "to accounts_service")
        self.gavel.start()
        self.assertTrue(has_row())
        self.assertEqual(self.gavel.auctions()[0]["current_bid"], 10)

    def test_a_single_auction_service_gets_the_log_if_the_others_call_only_it(self) -> None:
        self.back_up()
        before = self.gavel.auctions()
        self.stop()
        ended = self.restore("--replace", AUCTION_SERVICE_URL=self.raft.urls[0])
        self.assert_done(ended, "restored")
        single = self.platform(data_dir=str(self.root / "auction_service"))
        self.assertEqual(single.auctions(), before)


class Rejoin(VolumesTest):
    def rejoin(self, node: RaftNode, *arguments: str) -> Ended:
        return run_gavel("rejoin", *arguments, environment=node.process.environment)

    def start_as(self, cluster: RaftCluster, node: RaftNode, new_id: int) -> None:
        cluster.nodes[new_id] = cluster.nodes.pop(node.id)
        node.id = new_id
        node.start()
        wait_for(lambda: cluster.roles().get(new_id) == "voter", 30, f"node {new_id} votes")

    def test_two_nodes_of_five_return_under_new_ids_and_no_bid_is_lost(self) -> None:
        cluster, ledger = self.cluster(5), Ledger()
        load = self.load(cluster, ledger)
        load.wait_progress()
        leader = cluster.wait_leader()
        first = cluster.others(leader)[0]  # the one that the leader's replacement asks first
        for node in (leader, first):
            node.kill()
            shutil.rmtree(node.data_dir)
        self.assert_does_not_start(leader, "gavel rejoin")
        for node, new_id in ((leader, 6), (first, 7)):
            cluster.wait_leader()
            self.assert_done(self.rejoin(node), f"removed member {node.id} ")
            self.assert_done(self.rejoin(node), "under a new id")  # as after an interruption
            self.start_as(cluster, node, new_id)
        load.wait_progress()
        load.end()
        cluster.kill()
        cluster.start().wait_voters()
        self.check_cluster(cluster, ledger, load)

    def test_a_log_is_replaced_only_on_request_and_with_a_majority_and_is_kept(self) -> None:
        cluster = self.cluster(3)
        cluster.wait_equal_books()
        node = cluster.nodes[3]
        self.assert_refused(self.rejoin(node, "--replace"), "a running service uses")
        cluster.kill()
        self.assert_refused(self.rejoin(node), "add --replace")
        self.assert_refused(self.rejoin(node, "--replace"), "have no leader")
        cluster.start().wait_equal_books(cluster.nodes.values())
        for number in (1, 2):  # a replacement can be replaced
            node.kill()
            for file in node.data_dir.glob("raft.db-*"):
                file.unlink()
            (node.data_dir / "raft.db").write_text("damaged")
            self.assert_refused(self.rejoin(node), "add --replace")
            cluster.wait_leader()
            self.assert_done(self.rejoin(node, "--replace"), f"removed member {node.id} ")
            self.assertEqual((node.data_dir / f"set-aside-{number}/raft.db").read_text(), "damaged")
            self.start_as(cluster, node, node.id + 1)
        node.kill()
        node.process.environment["RAFT_NODE_ID"] = "2"
        self.assert_does_not_start(node, "this is the data of node 3, not of node 2")


if __name__ == "__main__":
    main()
