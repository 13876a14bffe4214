"""The part of the scenario with a sale's public page, tickets, and the house's notices."""

from __future__ import annotations

from harness.images import image_file

from ..exchange import request
from ..installation import ADMIN
from . import DAY_S
from .sale_steps import SaleSteps

STORY = "An evening for the library, with Zoë.\n\nSee https://gala.example.org <b>灯</b>"


class EventSteps(SaleSteps):
    def _event(self) -> None:
        sale = self._announced_sale()
        self._tickets(sale)
        self._illustrated_appeal(sale)
        self._read_papers(sale)
        self.reads += [request("GET", path, None, ADMIN)
                       for path in (sale + "?lot_ids=1", sale + "/items", sale + "/guests")]
        self._notices_of_the_house()

    def _image(self, number: int) -> str:
        """Returns its hash."""
        name = self._do("POST", "/api/images", image_file(number), ADMIN).json["hash"]
        self.reads.append(request("GET", f"/api/images/{name}"))
        return name

    def _announced_sale(self) -> str:
        """It stays in its preview."""
        sponsors = [{"name": "Sample Bakery", "url": "https://bakery.example.org",
                     "logo": self._image(10)}, {"name": "A friend"}]
        sale = self._sale("Winter Gala", cover=self._image(11), description=STORY, place="The Hall",
                          starts_at=round(self.gavel.now()) + 15 * DAY_S, goal=25_000,
                          sponsors=sponsors, guest_limit=400)
        self._lots_of(sale, "announced")
        self._do("PATCH", sale, {"place": "The Great Hall", "sponsors": sponsors[::-1]}, ADMIN)
        self.writes.append(request("PATCH", sale, {"goal": 30_000}, ADMIN))
        return sale

    def _tickets(self, sale: str) -> None:
        tickets = self._item(sale, name="A seat at dinner", price=75, stock=5, value=30,
                             admits=True, available_in_preview=True)
        _, buyer = self._sign_in(self._card("bidder", 500), "Ticket buyer")
        self._with_key(tickets + "/orders", {"quantity": 2}, buyer)
        self.reads.append(request("GET", tickets + "/orders", None, ADMIN))
        self.writes += [request("POST", tickets + "/orders", {"quantity": count}, buyer)
                        for count in (4, 3)]

    def _illustrated_appeal(self, sale: str) -> None:
        appeal = self._item(sale, name="New shelves", levels=[1_000, 250], description=STORY,
                            level_texts=["fills a room", "fills a shelf"], image=self._image(12))
        screen = {"show": "item", "item": appeal.rpartition("/")[2], "level": 250}
        self._do("PUT", sale + "/screen", screen, ADMIN)
        self.writes += [request("POST", appeal + "/orders", {"bidder": "ann", "amount": 250}),
                        request("PATCH", appeal, {"levels": [500, 250]}, ADMIN),
                        request("PUT", sale + "/screen", {"show": "sponsors"}, ADMIN)]

    def _notices_of_the_house(self) -> None:
        """The profile becomes longer than any other setting may be."""
        house = self._do("GET", "/api/house", None, ADMIN).json
        self._do("PUT", "/api/house", house | {
            "contact": "mailto:desk@example.org", "legal_notice": "The Lamp Society, 1 Quay",
            "privacy_notice": "We store your name and your bids.\n\n" * 1_000 + "That is all.",
            "gift_receipt_text": "We are a registered charity."}, ADMIN)
