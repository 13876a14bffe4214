#!/usr/bin/env python3
"""After a restore with the tools of PostgreSQL, no id names two different things."""

from __future__ import annotations

import re
import shutil
import subprocess

from harness.gavel_process import OPERATOR, ROOT, Platform
from harness.postgres import PROGRAMS
from harness.program import extended, main
from harness.waiting import wait_for
from test_notices import NoticesTest
from test_postgres import PostgresTest

WARNING = "the database was restored or moved, so a new generation begins"


class Restore(NoticesTest, PostgresTest):
    def tool(self, name, *arguments):
        subprocess.run([PROGRAMS / name, "--dbname", self.gavel.log_url, *arguments], check=True)

    def confirm(self):
        """The house must be waiting."""
        self.assert_answer(self.gavel.bid(self.gavel.create()["id"], "ann", 60), 409)
        self.assert_answer(self.gavel.call("POST", "/api/restore/confirm", {}, OPERATOR), 200)

    def test_each_restore_of_a_dump_waits_and_gives_new_ids_and_tags(self):
        gavel, messages = self.gavel, self.receiver.messages
        self.add_webhook("won")
        gavel.stop()
        self.tool("pg_dump", "--format=custom", "--file", self.folder / "dump")
        tags, last = set(), {"id": 0}
        for restores in range(3):
            if restores > 0:
                shutil.rmtree(gavel.data_dir)
                self.tool("pg_restore", "--clean", self.folder / "dump")
            gavel.start()
            if restores > 0:
                self.confirm()
            tags.add(self.sell("ann"))
            wait_for(lambda: len(messages) > restores, 10, "the webhook has the win")
            [last] = gavel.notices(after=last["id"])
            gavel.stop()
        ids = {message["headers"]["webhook-id"] for message in messages}
        self.assertEqual((len(tags), len(ids), gavel.one.log().count(WARNING)), (3, 3, 2))
        self.assertEqual(gavel.one.log().count("gavel confirm-restore"), 2)

    def test_the_statements_of_the_manual_begin_one_generation_that_waits(self):
        page = (ROOT / "docs/operators/restore.md").read_text()
        steps = page.split("## Restoring the database")[1]
        self.assertNotIn("_", self.sell("ann"))
        self.gavel.stop()
        for _ in range(2):
            self.postgres.query(re.search("```sql(.*?)```", steps, re.S)[1], self.gavel.log_url)
        self.gavel.start()
        self.confirm()
        for winner in ("bob", "cem"):
            self.gavel.restart()
            self.assertIn("_", self.sell(winner))
        self.assertEqual(self.gavel.one.log().count(WARNING), 1)

    def test_another_row_begins_a_generation_without_the_wait(self):
        self.gavel.stop()
        self.postgres.query("INSERT INTO gavel.origin VALUES ('restored')", self.gavel.log_url)
        self.gavel.start()
        self.assertIn("_", self.sell("ann"))
        self.assertIn("Numbers after a restore", self.gavel.one.log())

    def test_the_check_needs_no_superuser(self):
        self.postgres.query("CREATE ROLE plain LOGIN")
        self.postgres.query("CREATE DATABASE plain OWNER plain")
        url = self.postgres.url.replace("gavel@", "plain@").removesuffix("postgres") + "plain"
        self.platform(environment={"AUCTION_LOG": url}).create()


@extended
class WithoutSystemIdentifier(Restore):
    """The user may not call pg_control_system(), as in some managed databases."""

    test_the_check_needs_no_superuser = None

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.postgres.query("CREATE ROLE plain LOGIN")

    def set_right(self, url: str, is_granted: bool) -> None:
        change = "GRANT EXECUTE ON {} TO PUBLIC" if is_granted else "REVOKE ALL ON {} FROM PUBLIC"
        self.postgres.query(change.format("FUNCTION pg_control_system()"),
                            url.replace("plain@", "gavel@"))

    def platform(self, is_granted: bool = False, **options) -> Platform:
        url = self.postgres.new_database()
        self.postgres.query(f"ALTER DATABASE {url.rpartition('/')[2]} OWNER TO plain")
        self.set_right(url, is_granted)
        environment = {**options.pop("environment", {}),
                       "AUCTION_LOG": url.replace("gavel@", "plain@")}
        return super().platform(environment=environment, **options)

    def tool(self, name, *arguments):
        super().tool(name, "--schema=gavel" if name == "pg_dump" else "--if-exists", *arguments)

    def test_neither_a_change_of_the_right_nor_a_vacuum_begins_a_generation(self):
        gavel = self.platform(is_granted=True)
        for is_granted in (False, False, True):
            self.set_right(gavel.log_url, is_granted)
            self.postgres.query("VACUUM FULL FREEZE gavel.origin, gavel.entries", gavel.log_url)
            gavel.restart()
            gavel.create()
        self.assertNotIn(WARNING, gavel.one.log())

    def test_a_restore_is_noticed_although_the_tables_have_their_former_oids(self):
        self.gavel.stop()
        self.postgres.query("WITH dumped AS (DELETE FROM gavel.origin RETURNING place) "
                            "INSERT INTO gavel.origin SELECT * FROM dumped", self.gavel.log_url)
        self.gavel.start()
        self.confirm()
        self.assertIn("_", self.sell("ann"))
        self.assertEqual(self.gavel.one.log().count(WARNING), 1)


if __name__ == "__main__":
    main()
