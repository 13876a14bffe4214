#include <doctest/doctest.h>

#include "services/auction/book/guests/announcements.h"
#include "tests/auction/gala_book.h"

namespace gavel::auction {
namespace {

// Its seats are tickets, and its appeal stays open after the close.
struct MailingGala : GalaBook {
    explicit MailingGala(std::uint8_t format = format_version, bool is_rehearsal = false)
        : GalaBook(format) {
        if (is_rehearsal) begin(true);
        done({.action = SetItem{.sale_id = id, .item = seat, .admits = true}});
        done({.action = SetItem{.sale_id = id, .item = appeal, .is_available_after_close = true}});
    }
    Command announcement() const {
        return decode(encode(
            {.action = SendAnnouncement{id, SendAnnouncement::To::guests, "Moved", "To the gym"}}));
    }
    std::size_t purchase_mails() const { return messages(Notice::Kind::purchase_placed).size(); }
    std::vector<std::int64_t> refund_mails() const {
        return messages(Notice::Kind::tickets_refunded);
    }
};

TEST_CASE("event mails: tickets, their refunds and late gifts are confirmed from format 33 on") {
    for (const int format : {32, 33}) {
        MailingGala b(static_cast<std::uint8_t>(format));
        const std::size_t one = format == 33 ? 1 : 0;
        const ReducedLine gift = b.give(50);
        CHECK(b.purchase_mails() == 0);
        const ReducedLine seats = b.book_seats(2);
        CHECK(b.purchase_mails() == one);
        b.done(b.payment(250));
        b.done(b.refund(50, gift));
        b.done(b.refund(100, seats, 1));
        CHECK(b.refund_mails() == std::vector<std::int64_t>(one, 100));
        b.give(5);  // an open bill keeps the ledger out of the archive
        b.done(steer(b.id, SaleStep::close));
        b.give(20);
        CHECK(b.purchase_mails() == 2 * one);
    }
}

TEST_CASE("event mails: an undo is not a refund, but the money for voided tickets is") {
    MailingGala b;
    b.book_seats(1);
    b.done(b.payment(100));
    RecordPayment back{b.id, "#1", -100 * GalaBook::pound};
    back.is_undo = true;
    b.done({.action = back});
    CHECK(b.refund_mails().empty());
    b.done(b.payment(100));
    b.done({.action = VoidOrder{b.id, "", GalaBook::seat, 1}});
    b.done(b.payment(-100));
    CHECK(b.refund_mails() == std::vector<std::int64_t>{100});
}

TEST_CASE("event mails: a refund at the provider is confirmed, and a lost dispute is not") {
    for (const auto kind : {CardFact::Kind::refund, CardFact::Kind::dispute}) {
        constexpr std::int64_t units = 100 * GalaBook::pound;
        MailingGala b;
        b.book_seats(1);
        b.done({.action = StartCheckout{b.id, "#1", units, "/"}});
        const std::string key = b.book.billing().cards().checkouts.begin()->first;
        b.done(
            {.action = CardFact{.sale_id = b.id, .key = key, .id = "cs", .text = "https://a.b"}});
        b.done({.action = CardFact{b.id, CardFact::Kind::paid, key, "cs", "pi", units}});
        b.done({.action = CardFact{b.id, kind, "", "back", "pi", units, CardCase::Status::done}});
        REQUIRE(b.party().payments.size() == 2);
        CHECK(b.refund_mails().size() == (kind == CardFact::Kind::refund ? 1U : 0U));
    }
}

TEST_CASE("event mails: a rehearsal queues none") {
    MailingGala b(format_version, true);
    const ReducedLine seats = b.book_seats(1);
    b.done(b.announcement());
    b.done(b.payment(100));
    b.done(b.refund(100, seats, 1));
    CHECK(b.book.messages().all().empty());
}

TEST_CASE("announcements: merged buyers count once, and a returned ticket has no holder") {
    MailingGala b;
    b.done(b.discount(0, b.book_seats(1), 1));
    b.book_seats(1, "#2");
    b.book_seats(1, "#3");
    b.apply({.action = MergeAccounts{3, 2}});
    const Sale& sale = b.sale_at(b.id);
    const Addressees all =
        addressees_of(sale, sale.guests, b.book.accounts(), SendAnnouncement::To::guests);
    CHECK(all.ticket_holders == std::set<AccountNumber>{2});
    CHECK(all.other_guests == std::set<AccountNumber>{1});
}

TEST_CASE("announcements: a snapshot has each text once, and their number is limited") {
    MailingGala b;
    CHECK(first_rules_version(b.announcement().action) == 33);
    b.book_seats(1);
    b.book_seats(1, "#2");
    b.give(5, "#3");
    b.done(b.announcement());
    const AuctionBook read = AuctionBook::deserialize(b.book.serialize());
    std::string texts;
    for (const auto& queued : read.messages().all()) texts += queued.subject + queued.text;
    CHECK(texts == "MovedTo the gym");
    for (std::size_t i = 1; i < limits::max_announcements; ++i) b.done(b.announcement());
    CHECK(b.code(b.announcement()) == OutcomeCode::too_many_announcements);
    b.now_us += limits::message_keep_us;
    b.done(b.announcement());
}

}  // namespace
}  // namespace gavel::auction
