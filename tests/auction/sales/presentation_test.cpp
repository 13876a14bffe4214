#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/guests/tickets.h"
#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

Command as_stored(Action action) {
    return decode(encode({.action = std::move(action)}));
}

Command make_ticket(const GalaBook& g) {
    return as_stored(SetItem{.sale_id = g.id, .item = GalaBook::seat, .admits = true});
}

TEST_CASE("presentation: a snapshot keeps it, and an edit changes only the members that it has") {
    GalaBook g;
    const Digest picture = sha256_of({"picture"});
    const std::vector<Sponsor> sponsors{{"Bakery", picture, "https://x.example"}, {"Shop"}};
    const ScreenChoice screen{ScreenChoice::Show::item, GalaBook::appeal, 50 * GalaBook::pound};
    g.done(as_stored(EditSale{.sale_id = g.id,
                              .description = "Story",
                              .cover = picture,
                              .place = "Hall",
                              .starts_at_us = start_us,
                              .goal_units = GalaBook::pound,
                              .sponsors = sponsors,
                              .screen = screen}));
    g.done(as_stored(EditSale{
        .sale_id = g.id, .cover = std::make_optional(std::optional<Digest>()), .place = ""}));
    g.book = AuctionBook::deserialize(g.book.serialize());
    CHECK(g.sale_at(g.id).details.announcement ==
          Announcement{"Story", std::nullopt, "", start_us, GalaBook::pound, sponsors});
    CHECK(g.sale_at(g.id).details.screen == screen);
}

TEST_CASE("presentation: each new field waits until all nodes know it, and no older one does") {
    CHECK(first_rules_version(EditSale{.sale_id = 1, .place = "Hall"}) == 24);
    CHECK(first_rules_version(EditSale{.sale_id = 1, .screen = ScreenChoice()}) == 24);
    CHECK(first_rules_version(SetItem{.sale_id = 1, .admits = true}) == 24);
    const std::string longest(limits::max_setting_value_bytes, 'x');
    CHECK(first_rules_version(SetSetting{profile_setting, longest + 'x'}) == 24);
    CHECK(first_rules_version(SetSetting{profile_setting, longest}) < 17);
    CHECK(first_rules_version(SetSetting{profile_setting, "{}", SetSetting::When::merged}) == 36);
    CHECK(first_rules_version(CreateSale{evening()}) == 19);
}

TEST_CASE("presentation: a merged setting keeps its other members, and stays within its limit") {
    SettingsTable settings;
    const auto merge = [&settings](const std::string& patch) {
        return settings.apply({profile_setting, patch, SetSetting::When::merged}, 1);
    };
    const std::string half(limits::max_profile_bytes / 2, 'x');
    CHECK(merge(R"({"name":"Hall","terms":")" + half + R"("})"));
    CHECK_FALSE(merge(R"({"payment":")" + half + R"("})"));
    CHECK_FALSE(merge("["));
    CHECK(merge(R"({"terms":null,"iban":"DE"})"));
    CHECK(settings.all().at(profile_setting).value == R"({"iban":"DE","name":"Hall"})");
}

TEST_CASE("presentation: a level keeps its text when others come or go") {
    GalaBook g;
    using Texts = std::vector<std::string>;
    using Levels = std::vector<std::int64_t>;
    SetItem change{.sale_id = g.id, .item = GalaBook::appeal, .levels = Levels{100, 200}};
    change.level_texts = Texts{"a book"};
    CHECK(g.code(as_stored(change)) == OutcomeCode::unfit_level_texts);
    change.level_texts = Texts{"a book", "a shelf"};
    g.done(as_stored(change));
    g.done(as_stored(
        SetItem{.sale_id = g.id, .item = GalaBook::appeal, .levels = Levels{300, 200, 400}}));
    g.book = AuctionBook::deserialize(g.book.serialize());
    CHECK(g.item(GalaBook::appeal).details.level_texts == Texts{"", "a shelf", ""});
}

TEST_CASE("tickets: buyers join the list, also those who bought before the item was a ticket") {
    GalaBook g;
    g.book_seats(1, "#1");
    g.book_seats(1, "#3");
    g.done({.action = VoidOrder{g.id, "", GalaBook::seat, 2}});
    CHECK(g.sale_at(g.id).guests.entries().empty());
    g.done(make_ticket(g));
    g.done({.action = ChangeGuests{g.id, {{.account = 1, .paddle = "101"}}}});
    for (const char* buyer : {"#1", "#2", "a name"}) g.book_seats(1, buyer);
    g.give(10, "#3");
    const GuestList& list = g.sale_at(g.id).guests;
    CHECK(list.entries().size() == 2);
    CHECK(list.with_paddle("101") == 1);
    CHECK(list.find(2) != nullptr);
}

TEST_CASE("tickets: their number follows a refund, a void and a merge, and the entry stays") {
    GalaBook g;
    g.done(make_ticket(g));
    const ReducedLine seats = g.book_seats(3);
    g.book_seats(1, "#2");
    g.done(g.payment(300));
    g.done(g.refund(100, seats, 1));
    CHECK(tickets_of(g.sale_at(g.id), g.book.accounts(), 1) == 2);
    g.apply({.action = MergeAccounts{2, 1}});
    CHECK(tickets_of(g.sale_at(g.id), g.book.accounts(), 1) == 3);
    g.book_seats(1, "#3");
    g.done({.action = VoidOrder{g.id, "", GalaBook::seat, 3}});
    CHECK(tickets_of(g.sale_at(g.id), g.book.accounts(), 3) == 0);
    CHECK(g.sale_at(g.id).guests.entries().size() == 2);
}

}  // namespace
}  // namespace gavel::auction
