#include <doctest/doctest.h>

#include <string>

#include "services/contract/event.h"
#include "services/contract/notice.h"

namespace gavel {
namespace {

Event parsed_event(const std::string& members) {
    return parse_feed_page(R"({"log_id":"a","index":1,"events":[{"index":1,"n":1,"auction_id":7,)"
                           R"("bidder":"ann","amount":5,)" +
                           members + "}]}")
        .events.owned()
        .at(0);
}

TEST_CASE("the act of a live event comes from its members, whatever its summary says") {
    const Event read =
        parsed_event(R"("type":"live","summary":"no sale after all","act":"sell","undone":true)");
    CHECK(read.act.name == "sell");
    CHECK(read.act.is_undone);
    std::string leader = "ann";
    const auto notices = notices_of({&read, 1}, leader, {});
    REQUIRE(notices.size() == 1);
    CHECK(notices.front().reason == Notice::Reason::hammer_undone);
}

TEST_CASE("a live event of release 0.4 gets the same members from its summary") {
    const auto facts = [](const std::string& summary) {
        std::string text;
        append_payload_facts(text, parsed_event(R"("type":"live","summary":")" + summary + '"'));
        return text;
    };
    CHECK(facts("overrule") == R"(,"act":"overrule")");
    CHECK(facts("undo call") == R"(,"act":"call","undone":true)");
    CHECK(facts("call last_call") == R"(,"act":"call","call":"last_call")");
    CHECK(facts("ask 110.5") == R"(,"act":"ask","ask":110.5)");
}

TEST_CASE("a stored retraction gives its bidder, also if the name has the payload's words") {
    Event event;
    event.type = Event::Type::retracted;
    event.retracted_by = "bob retracted, now $1";
    const std::string payload = history_payload(event);
    event.retracted_by.clear();
    read_payload(payload, event);
    CHECK(event.retracted_by == "bob retracted, now $1");
}

TEST_CASE("facts do not depend on the order of members or on blanks") {
    CHECK(parsed_event(R"("type":"bid","moment":{"live": {"ask":6, "stage": "ON_BLOCK"}})")
              .is_called());
    CHECK_FALSE(parsed_event(R"("type":"bid","moment":{"live":{"stage":"FINAL"}})").is_called());
    CHECK(
        parsed_event(R"("moment":{"price":1,"reserve_met": false},"type":"ended")").misses_reserve);
    CHECK(parsed_event(R"("type":"created","starting_bid":5,"details":{"donor":"x","sale_id":"9"})")
              .sale_id == 9);
    const std::string offer = R"("type":"settled","settlement":{"offer":{"price":4,"bidder":"bob")";
    CHECK(parsed_event(offer + "}}").offered_to == "bob");
    CHECK(parsed_event(offer + R"(,"answer":"declined"}})").offered_to.empty());
    CHECK(parsed_event(offer + R"(},"paid_at":1})").offered_to.empty());
}

TEST_CASE("a notice keeps the stored form of the releases") {
    const auto stored_again = [](Notice::Kind kind, const char* detail) {
        Notice notice;
        notice.kind = kind;
        read_subject(7, detail, notice);
        CHECK(stored_subject(notice).id == 7);
        CHECK(stored_subject(notice).detail == detail);
        return notice;
    };
    const Notice lost = stored_again(Notice::Kind::lost, "Bid time ended, below the reserve");
    CHECK(lost.auction_id == 7);
    CHECK(lost.reason == Notice::Reason::ended);
    CHECK(lost.loss == Notice::Loss::below_reserve);
    CHECK(stored_again(Notice::Kind::lost, "Closed manually, without a hammer").loss ==
          Notice::Loss::no_hammer);
    CHECK(stored_again(Notice::Kind::won, "Offer accepted").reason ==
          Notice::Reason::offer_accepted);
    const Notice issued = stored_again(Notice::Kind::invoice_issued, "12");
    CHECK(issued.auction_id == 0);
    CHECK(issued.sale_id == 7);
    CHECK(issued.number == 12);
}

}  // namespace
}  // namespace gavel
