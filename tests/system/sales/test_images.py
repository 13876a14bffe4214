#!/usr/bin/env python3
"""Images of lots: on one machine, and on nodes that fail, join and miss removals."""

from __future__ import annotations

import sqlite3
import threading
from hashlib import sha256

from harness.accounts import ACCOUNTS, people
from harness.gavel_process import OPERATOR
from harness.images import image_file
from harness.program import main
from harness.raft_cluster import NO_ANSWER, RaftNode
from harness.raft_test import RaftTest
from harness.system_test import SystemTest
from harness.waiting import wait_for


def lot(*hashes: str) -> dict:
    return {"name": "Lamp", "starting_bid": 50,
            "images": [{"large": one, "small": one} for one in hashes]}


class Images(SystemTest):
    def test_the_house_has_a_limit_and_removals_are_audited(self):
        gavel = self.platform(environment={**ACCOUNTS, "IMAGES_MAX_MB": "1"})
        [operator] = people(gavel, 1, "operator")
        [seller] = people(gavel, 1, "seller")
        [bidder] = people(gavel, 1)
        upload = ("POST", "/api/images", image_file(1, kilobytes=600))
        self.assert_answer(gavel.call(*upload), 401)
        self.assert_answer(gavel.call(*upload, bidder.headers), 403)
        stored = gavel.call(*upload, seller.headers)
        self.assert_answer(stored, 201)
        self.assert_answer(gavel.call(*upload, seller.headers), 201)
        full = gavel.call("POST", "/api/images", image_file(2, kilobytes=600), seller.headers)
        self.assertEqual((full.status, full.code), (409, "images_full"))
        path = stored.headers["location"]
        shown = gavel.call("GET", path, service="frontend")
        self.assertEqual((shown.status, shown.body), (200, upload[2]))
        self.assertIn("default-src 'none'", shown.headers["content-security-policy"])
        self.assert_answer(gavel.call("DELETE", path, headers=seller.headers), 403)
        self.assert_answer(gavel.call("DELETE", path, headers=operator.headers), 204)
        self.assert_answer(gavel.call("GET", path), 410)

        def audited() -> bool:
            rows = gavel.call("GET", "/api/audit", headers=operator.headers).json["rows"]
            return (operator.number, "DELETE", path, 204) in [
                (row["account"], row["action"], row["target"], row["status"]) for row in rows]

        wait_for(audited, 10, "the removal is in the audit log")

    def test_an_svg_file_is_neither_stored_nor_served(self):
        gavel = self.platform()
        svg = b'<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>'
        for kind in ("image/svg+xml", "image/webp"):
            self.assert_answer(gavel.call("POST", "/api/images", svg, {"Content-Type": kind}), 415)
        self.assert_answer(gavel.call("GET", f"/api/images/{sha256(svg).hexdigest()}"), 404)
        stored = gavel.call("POST", "/api/images", image_file(1), {"Content-Type": "image/svg+xml"})
        shown = gavel.call("GET", stored.headers["location"], service="frontend")
        self.assertEqual((shown.headers["content-type"], shown.headers["x-content-type-options"]),
                         ("image/webp", "nosniff"))


class ImagesOfACluster(RaftTest):
    def upload(self, node: RaftNode, number: int) -> str | None:
        """The hash, or None without an answer."""
        try:
            answer = node.call("POST", "/images", image_file(number, kilobytes=100))
        except NO_ANSWER:
            return None
        self.assertIn(answer.status, (201, 503), str(answer))
        return answer.json["hash"] if answer.status == 201 else None

    def wait_copies(self, node: RaftNode, hashes: set[str]) -> None:
        def has_all() -> bool:
            try:
                return all(node.call("GET", f"/images/{one}?here=1").status == 200
                           for one in hashes)
            except NO_ANSWER:
                return False

        wait_for(has_all, 60, f"node {node.id} has all images")

    def test_no_acknowledged_image_is_lost_and_no_removed_one_returns(self):
        cluster = self.cluster(3)
        leader = cluster.wait_leader()
        down, other = cluster.others(leader)
        stored: set[str] = set()
        some_are_stored, is_killed = threading.Event(), threading.Event()

        def upload_many() -> None:
            number = 0
            while not is_killed.is_set() or number % 10:
                stored.add(self.upload(leader, number) or "")
                number += 1
                if number == 5:
                    some_are_stored.set()

        uploads = threading.Thread(target=upload_many)
        uploads.start()
        some_are_stored.wait(30)
        down.kill()
        is_killed.set()
        uploads.join()
        stored.discard("")
        self.assertGreaterEqual(len(stored), 5)
        for one in stored:
            self.assert_answer(leader.call("POST", "/auctions", lot(one)), 201)
        unknown = leader.call("POST", "/auctions", lot("0" * 64))
        self.assertEqual((unknown.status, unknown.code), (409, "unknown_image"))

        removed = stored.pop()
        self.assert_answer(other.call("DELETE", f"/images/{removed}", headers=OPERATOR),
                           204)
        down.start()
        wait_for(lambda: down.ask("/readyz"), 30, "the node is ready again")
        self.wait_copies(down, stored)
        newcomer = cluster.new_node(4, leader)
        newcomer.start()
        wait_for(lambda: newcomer.ask("/readyz"), 30, "the new node is ready")
        self.wait_copies(newcomer, stored)

        # Of the last images only a majority may have a copy. The next leader finds them.
        last = self.upload(leader, 1_000_000)
        leader.kill()
        successor = cluster.wait_leader()
        self.assert_answer(successor.call("POST", "/auctions", lot(last)), 201)

        leader.start()
        wait_for(lambda: leader.ask("/readyz"), 30, "the former leader is ready again")
        for node in cluster.nodes.values():
            self.assert_answer(node.call("GET", f"/images/{removed}"), 410)
            database = f"file:{node.data_dir}/images.db?mode=ro"

            def is_deleted(database=database) -> bool:
                with sqlite3.connect(database, uri=True) as images:
                    return not images.execute("SELECT 1 FROM images WHERE sha256 = ?",
                                              (bytes.fromhex(removed),)).fetchall()

            wait_for(is_deleted, 30, f"node {node.id} has deleted the image")


if __name__ == "__main__":
    main()
