#!/usr/bin/env python3
"""A sale's public page: what crawlers and chats read, its limits, and tickets in the preview."""

from __future__ import annotations

import json
from html.parser import HTMLParser
from urllib.parse import urljoin, urlsplit
from urllib.robotparser import RobotFileParser
from xml.etree import ElementTree

from harness.accounts import ACCOUNTS, people
from harness.gala import GalaTest
from harness.images import image_file
from harness.invoices import invoice_path
from harness.program import main

SITE = "https://auction.example"
MARKUP = "</title></script><script>alert(1)</script><img src=x onerror=\"a\"> & 'co' ]]> {{title}}"


class Page(HTMLParser):
    """As a crawler without scripts reads it."""

    def __init__(self, url: str, html: str) -> None:
        super().__init__()
        self.base, self.tags, self.links, self.meta = url, [], [], {}
        self.text, self.data, self._inside = "", [], ""
        self.feed(html)

    def handle_starttag(self, tag, attrs):
        found = dict(attrs)
        self.tags.append(tag)
        self._inside = found.get("type", tag) if tag in ("script", "style") else ""
        if tag == "base":
            self.base = urljoin(self.base, found["href"])
        elif tag == "a" and found.get("href"):
            self.links.append(urljoin(self.base, found["href"]).partition("#")[0])
        elif tag == "meta":
            self.meta[found.get("property", found.get("name"))] = found.get("content")

    def handle_endtag(self, tag):
        self._inside = ""

    def handle_data(self, data):
        if self._inside == "application/ld+json":
            self.data.append(json.loads(data))
        elif not self._inside:
            self.text += data


class PublicTest(GalaTest):
    def setUp(self) -> None:
        self.gavel = self.platform(environment={**ACCOUNTS, "PUBLIC_URL": SITE})
        self.ann, self.bob = people(self.gavel, 2, limit=1000)
        [self.clerk] = people(self.gavel, 1, "clerk")
        self.gala = self.preview()

    def preview(self, **fields):
        body = {"name": "Gala", "currency": "GBP", "time_zone": "Europe/London", **fields}
        return self.ask("POST", "/sales", body, 201)["sale"]["id"]

    def edit(self, status=200, **fields):
        return self.ask("PATCH", f"/sales/{self.gala}", fields, status)

    def read(self, path, status=200, **headers):
        answer = self.gavel.call("GET", path, headers=headers, service="frontend")
        self.assert_answer(answer, status)
        return answer.text

    def page(self, path, status=200, **headers):
        return Page(SITE + path, self.read(path, status, **headers))


class Crawlers(PublicTest):
    def crawl(self):
        """Every page that links lead to from the front page, by its path."""
        robots = RobotFileParser()
        robots.parse(self.read("/robots.txt").splitlines())
        self.assertEqual(robots.site_maps(), [SITE + "/sitemap.xml"])
        pages, waiting = {}, ["/"]
        while waiting:
            path = waiting.pop()
            if path not in pages and robots.can_fetch("*", SITE + path):
                pages[path] = self.page(path)
                waiting += [link.removeprefix(SITE) for link in pages[path].links
                            if link.startswith(SITE + "/")]
        return pages

    def sitemap(self):
        return {urlsplit(entry[0].text).path
                for entry in ElementTree.fromstring(self.read("/sitemap.xml"))}

    def test_links_lead_to_every_listed_lot_and_to_no_other(self):
        listed = {self.open_lot(self.gala, name=f"Lamp {number}.", starting_bid=number + 1,
                                description="Long. " * 1600):
                  (f"Lamp {number}.", f"£{number + 1}")
                  for number in range(130)}
        current = set(listed)
        past = self.sale(name="Last year")
        listed[self.sold(past, self.ann, 70, name="Clock")] = ("Clock", "£70")
        self.ask("POST", f"/sales/{past}/close")
        alone = self.ask("POST", "/auctions", {"name": "Vase", "starting_bid": 5}, 201)
        listed[alone["auction"]["id"]] = ("Vase", "$5.00")
        hidden = [self.preview(rehearsal=True), self.preview(listed=False)]
        hidden_lots = [self.open_lot(sale) for sale in hidden]

        pages = self.crawl()
        self.assertEqual({path for path in pages if path.startswith("/lots/")},
                         {f"/lots/{lot}" for lot in listed})
        for lot, (name, price) in listed.items():
            self.assertRegex(pages[f"/lots/{lot}"].text, f"(?s){name}.*\\{price}")
        self.assertEqual([path for path, page in pages.items() if "robots" in page.meta], [])
        self.assertEqual(self.sitemap(), {
            "/", "/about", "/sales/", "/sales/none", f"/sales/{self.gala}", f"/sales/{past}",
            *(f"/lots/{lot}" for lot in current)})
        for sale, lot in zip(hidden, hidden_lots):
            for path in f"/sales/{sale}", f"/lots/{lot}":
                self.assertNotIn(path, pages)
                self.assertEqual(self.page(path).meta["robots"], "noindex")
        self.ask("DELETE", f"/sales/{hidden[0]}", None, 204)
        for path in f"/sales/{hidden[0]}", f"/lots/{hidden_lots[0]}", f"/sales/{self.gala}?after=x":
            self.assertEqual(self.page(path, 404).meta["robots"], "noindex")

    def test_the_app_on_a_home_screen_has_the_name_of_the_house_and_a_png(self):
        self.ask("PUT", "/house", {"name": 'Hill "School"'})
        manifest = json.loads(self.read("/manifest.webmanifest"))
        self.assertEqual(manifest["name"], 'Hill "School"')
        [icon] = [one["src"] for one in manifest["icons"] if one["type"] == "image/png"]
        answer = self.gavel.call("GET", "/" + icon, service="frontend")
        self.assertTrue(answer.body.startswith(b"\x89PNG"))

    def test_a_chat_gets_the_cover_and_the_date_in_the_language_of_the_house(self):
        cover = self.ask("POST", "/images", image_file(1), 201)["hash"]
        self.ask("PUT", "/house", {"name": "Hill School", "language": "de"})
        self.edit(cover=cover, place="The hall", starts_at=1_940_695_200, description="A story.")
        page = self.page(f"/sales/{self.gala}")
        self.assert_has(page.meta, **{
            "og:title": "Gala", "og:site_name": "Hill School",
            "og:url": f"{SITE}/sales/{self.gala}",
            "og:image": f"{SITE}/api/images/{cover}?format=jpeg"})
        self.assertRegex(page.meta["og:description"], r"^01\.07\.2031, 19:00 · The hall · A story")
        self.assert_has(page.data[0], **{"@type": "Event", "name": "Gala",
                                         "startDate": "2031-07-01T19:00:00+01:00"})
        self.assertIn("All sales", self.page("/", **{"Accept-Language": "en"}).text)

    def test_the_text_of_users_stays_text(self):
        def pages(text):
            self.ask("PUT", "/house", {"name": text, "contact": text, "legal_notice": text,
                                       "privacy_notice": text})
            self.edit(name=text, place=text, description=text, starts_at=2_000_000_000,
                      sponsors=[{"name": text, "url": "https://a.example/?a='b'&c"}])
            self.ask("PATCH", f"/auctions/{lot}", {"name": text, "description": text})
            return [self.page(path) for path in
                    ("/", "/about", "/sales/", f"/sales/{self.gala}", f"/lots/{lot}")]

        lot = self.open_lot(self.gala)
        for plain, marked in zip(pages("Plain"), pages(MARKUP)):
            self.assertEqual(marked.tags, plain.tags)
            self.assertEqual(marked.text, plain.text.replace("Plain", MARKUP))
            self.assertEqual([one["name"] for one in marked.data], [MARKUP] * len(plain.data))
        self.assertIn(f"/lots/{lot}", self.sitemap())


class Limits(PublicTest):
    def test_each_field_takes_its_limit_and_names_itself_above_it(self):
        appeal = self.item(levels=[5])
        sale = f"/sales/{self.gala}"
        for method, path, word, most, body in (
            ("PATCH", sale, "description", 10_000, lambda n: {"description": "x" * n}),
            ("PATCH", sale, "place", 300, lambda n: {"place": "x" * n}),
            ("PATCH", sale, "sponsors", 60, lambda n: {"sponsors": [{"name": "x"}] * n}),
            ("PATCH", sale, r"sponsors\[0\].name", 200,
             lambda n: {"sponsors": [{"name": "x" * n}]}),
            ("PATCH", sale, "url", 1000,
             lambda n: {"sponsors": [{"name": "x", "url": "https://".ljust(n, "x")}]}),
            ("PATCH", appeal, "description", 4000, lambda n: {"description": "x" * n}),
            ("PATCH", appeal, "level_texts", 200, lambda n: {"level_texts": ["x" * n]}),
            ("PUT", "/house", "contact", 8000, lambda n: {"contact": "c" * n}),
            ("PUT", "/house", "legal_notice", 8000, lambda n: {"legal_notice": "x" * n}),
            ("PUT", "/house", "privacy_notice", 50_000, lambda n: {"privacy_notice": "x" * n}),
        ):
            with self.subTest(path=path, field=word):
                self.ask(method, path, body(most))
                self.assertRegex(self.ask(method, path, body(most + 1), 400)["error"],
                                 f"{word}.*{most}")
        self.gavel.restart()
        self.assertEqual(len(self.ask("GET", "/house")["privacy_notice"]), 50_000)
        self.assertNotIn("x" * 1000, self.read("/"), "the front page omits the legal texts")

    def test_a_slip_changes_nothing(self):
        before = self.edit(place="The hall", goal=100)
        for slip in ({"goal": 0.001}, {"goal": -1}, {"starts_at": "Friday"}, {"cover": "x.png"},
                     {"sponsors": [{"name": " "}]}, {"sponsors": "Bakery"},
                     {"sponsors": [{"name": "x", "url": "javascript:alert(1)"}]}):
            self.edit(400, place="The field", **slip)
        for unknown in {"cover": "0" * 64}, {"sponsors": [{"name": "x", "logo": "0" * 64}]}:
            self.assert_has(self.edit(409, **unknown), code="unknown_image")
        self.assert_has(self.ask("POST", f"/sales/{self.gala}/items",
                                 {"name": "Seat", "image": "0" * 64}, 409), code="unknown_image")
        self.assertEqual(self.ask("GET", f"/sales/{self.gala}"), before)
        self.assert_has(self.edit(place=None, goal=None)["sale"], place=None, goal=None)

    def test_a_clerk_chooses_the_screen_but_does_not_edit_the_page(self):
        sale, item = f"/sales/{self.gala}", self.item(levels=[50]).rpartition("/")[2]
        choice = {"show": "item", "item": item, "level": 50}
        self.ask("PUT", sale + "/screen", choice, 403, self.ann.headers)
        self.ask("PATCH", sale, {"place": "x"}, 403, self.clerk.headers)
        self.ask("PUT", sale + "/screen", choice, 200, self.clerk.headers)
        for slip in {"show": "video"}, {"show": "item"}, {"show": "lots", "place": "x"}:
            self.ask("PUT", sale + "/screen", slip, 400)
        self.gavel.restart()
        self.assertEqual(self.ask("GET", sale, headers={})["sale"]["screen"], choice)

    def test_the_close_takes_an_item_off_the_screen_until_the_desk_chooses_it_again(self):
        sale, item = f"/sales/{self.gala}", self.item().rpartition("/")[2]
        choice = {"show": "item", "item": item}
        self.ask("PUT", sale + "/screen", choice)
        self.ask("POST", sale + "/close", {})
        self.assertEqual(self.ask("GET", sale)["sale"]["screen"], {"show": "auto"})
        self.ask("PUT", sale + "/screen", choice)
        self.gavel.restart()
        self.assertEqual(self.ask("GET", sale)["sale"]["screen"], choice)


class Tickets(PublicTest):
    def tickets(self):
        guests = self.ask("GET", f"/sales/{self.gala}/guests")["guests"]
        return {guest["account"]: guest.get("tickets", 0) for guest in guests}

    def test_only_a_marked_item_is_sold_in_the_preview_and_its_buyer_joins_the_list(self):
        seat = self.item(price=75, admits=True, available_in_preview=True)
        self.assert_has(self.order(self.item(price=5), self.ann, 409), code="sale_state")
        self.order(seat, self.ann, quantity=2)
        bobs = self.order(seat, self.bob)["order"]["id"]
        self.assertEqual(self.tickets(), {self.ann.number: 2, self.bob.number: 1})
        anns = invoice_path(self.gala, self.ann)
        self.assert_has(self.issue(anns), total=150)
        self.assert_has(self.pay(anns, 150), balance=0)
        self.ask("DELETE", f"{seat}/orders/{bobs}")
        self.gavel.restart()
        self.assertEqual(self.tickets(), {self.ann.number: 2, self.bob.number: 0})

    def test_a_merge_adds_the_tickets_and_an_erasure_keeps_the_sales(self):
        seat = self.item(price=75, admits=True, available_in_preview=True)
        for person in self.ann, self.bob:
            self.order(seat, person)
        self.ask("POST", f"/accounts/{self.bob.number}/merge", {"into": self.ann.number})
        self.assertEqual(self.tickets(), {self.ann.number: 2})
        self.pay(invoice_path(self.gala, self.ann), 150)
        self.ask("DELETE", f"/accounts/{self.ann.number}", {"force": True}, 204)
        self.assert_has(self.ask("GET", seat)["item"], count=2, total=150)


if __name__ == "__main__":
    main()
