#include <doctest/doctest.h>

#include <string>

#include "common/base/json.h"
#include "tests/auction/service.h"

// Refused bids, purchases and retractions, by rule, with the error texts for clients.
namespace gavel::auction {
namespace {

using nlohmann::json;

// An auction, a bid that it has accepted, and a request that it then refuses.
struct RefusalRow {
    const char* rules;     // beside name and starting_bid 50
    const char* done;      // the body of an accepted bid; "": none
    std::int64_t seconds;  // the time between them
    const char* action;
    const char* body;
    int status;
    const char* refusal;  // the whole answer
};

constexpr auto ann_60 = R"({"bidder":"ann","amount":60})";
constexpr auto only_ann = R"({"bidder":"ann"})";

constexpr auto too_fine =
    R"({"error":"the amount has more decimals than the auction's currency","code":"too_fine"})";

// Only operators name sellers and retract bids.
Headers sender_of(const std::string& text) {
    const bool needs_operator = text.find("seller") != std::string::npos || text == "retract";
    return needs_operator ? testing::as_operator() : Headers();
}

TEST_CASE("each rule refuses with its own error text") {
    const RefusalRow rows[] = {
        // maximum bids
        {R"("increments":5)", "", 0, "bid", R"({"bidder":"ann","max_amount":60})", 409,
         R"({"error":"this auction takes no maximum bids","code":"no_maximums"})"},
        {R"("proxy":true,"increments":5)", "", 0, "bid", R"({"bidder":"ann","max_amount":49})", 409,
         R"({"ok":false,"message":"Bid is too low","min_next_bid":50})"},
        // increments
        {R"("increments":5)", "", 0, "bid", R"({"bidder":"ann","amount":49})", 409,
         R"({"ok":false,"message":"Bid is too low","min_next_bid":50})"},
        {R"("increments":5)", ann_60, 0, "bid", R"({"bidder":"bob","amount":64})", 409,
         R"({"ok":false,"message":"Bid is too low","min_next_bid":65.0})"},
        // reserve: a bid below it counts
        {R"("reserve":80)", ann_60, 0, "bid", R"({"bidder":"bob","amount":60})", 409,
         R"({"ok":false,"message":"Bid is too low","min_next_bid":60.0001,"reserve_met":false})"},
        // currency
        {R"("currency":"EUR")", "", 0, "bid", R"({"bidder":"ann","amount":60.001})", 400, too_fine},
        {R"("currency":"JPY","proxy":true)", "", 0, "bid", R"({"bidder":"a","max_amount":60.5})",
         400, too_fine},
        // seller
        {R"("seller":"sue")", "", 0, "bid", R"({"bidder":"sue","amount":60})", 409,
         R"({"error":"the seller cannot bid on this auction","code":"seller_bids"})"},
        {R"("seller":"sue","buy_now_price":90)", "", 0, "buy_now", R"({"bidder":"sue"})", 409,
         R"({"error":"the seller cannot bid on this auction","code":"seller_bids"})"},
        // buy it now
        {R"("seller":"sue")", "", 0, "buy_now", only_ann, 409,
         R"({"error":"this auction cannot be bought now","code":"not_for_sale"})"},
        {R"("buy_now_price":90)", ann_60, 0, "buy_now", only_ann, 409,
         R"({"error":"this auction cannot be bought now","code":"not_for_sale"})"},
        {R"("buy_now_price":90,"buy_now_policy":"always")", R"({"bidder":"bob","amount":95})", 0,
         "buy_now", only_ann, 409, R"({"error":"Sold"})"},
        // soft close
        {R"("soft_close":{"window_seconds":60,"extension_seconds":60,"max_times":1})", "", 3'600,
         "bid", ann_60, 409, R"({"error":"Bid time ended"})"},
        // scheduled start
        {R"("opens_at":1700000060)", "", 59, "bid", ann_60, 409, R"({"error":"Not open yet"})"},
        {R"("opens_at":1700000060,"buy_now_price":90)", "", 59, "buy_now", only_ann, 409,
         R"({"error":"Not open yet"})"},
        {R"("opens_at":1700000060,"retractions":true)", "", 59, "retract", only_ann, 409,
         R"({"error":"Not open yet"})"},
        {R"("opens_at":1700000060)", "", 3'660, "bid", ann_60, 409,
         R"({"error":"Bid time ended"})"},
        // sealed bids
        {R"("format":"vickrey")", "", 0, "bid", R"({"bidder":"ann","amount":49})", 409,
         R"({"ok":false,"message":"Bid is too low","min_next_bid":50})"},
        {R"("format":"sealed_first_price")", "", 0, "bid", R"({"bidder":"ann","max_amount":60})",
         409, R"({"error":"this auction takes no maximum bids","code":"no_maximums"})"},
        {R"("format":"vickrey")", ann_60, 0, "buy_now", only_ann, 409,
         R"({"error":"this auction cannot be bought now","code":"not_for_sale"})"},
        {R"("format":"vickrey")", ann_60, 0, "retract", only_ann, 409,
         R"({"error":"bids on this auction cannot be retracted","code":"no_retractions"})"},
        // Dutch
        {R"("format":"dutch","dutch":{"floor":20,"step":10,"interval_seconds":60})", "", 60, "bid",
         R"({"bidder":"ann","amount":39})", 409, R"({"ok":false,"message":"Bid is too low"})"},
        {R"("format":"dutch","dutch":{"floor":20,"step":10,"interval_seconds":60})", ann_60, 0,
         "buy_now", R"({"bidder":"bob"})", 409, R"({"error":"Sold"})"},
        {R"("format":"dutch","dutch":{"floor":20,"step":10,"interval_seconds":60})", "", 0, "bid",
         R"({"bidder":"ann","max_amount":60})", 409,
         R"({"error":"this auction takes no maximum bids","code":"no_maximums"})"},
        // retraction
        {R"("seller":"sue")", ann_60, 0, "retract", only_ann, 409,
         R"({"error":"bids on this auction cannot be retracted","code":"no_retractions"})"},
        {R"("retractions":true)", ann_60, 0, "retract", R"({"bidder":"bob"})", 409,
         R"({"error":"this bidder has no bid on this auction","code":"nothing_to_retract"})"},
        {R"("retractions":true,"duration_seconds":43200)", ann_60, 3'601, "retract", only_ann, 409,
         R"({"error":"the auction ends within twelve hours, so only the bidder's latest bid )"
         R"(can be retracted, and only within an hour after it was placed",)"
         R"("code":"too_late_to_retract"})"},
        {R"("retractions":true)", ann_60, 3'600, "retract", only_ann, 409,
         R"({"error":"Bid time ended"})"},
    };
    for (const auto& row : rows) {
        CAPTURE(row.rules);
        CAPTURE(row.done);
        CAPTURE(row.action);
        CAPTURE(row.body);
        Service s;
        const std::string rules = row.rules;
        const bool has_end = rules.find("duration_seconds") != std::string::npos;
        const auto made =
            s.post("/auctions",
                   R"({"name":"Lamp","starting_bid":50,)" +
                       std::string(has_end ? "" : R"("duration_seconds":3600,)") + rules + "}",
                   sender_of(rules));
        REQUIRE(made->status() == 201);
        const std::string path =
            "/auctions/" + parse_json(made->body())["auction"]["id"].get<std::string>();
        if (*row.done != 0) REQUIRE(s.post(path + "/bid", row.done)->status() == 200);
        s.scheduler.advance_ms(row.seconds * 1'000);
        const auto before = s.send("GET", path)->body();
        const auto refused = s.post(path + "/" + row.action, row.body, sender_of(row.action));
        CHECK(refused->status() == row.status);
        CHECK(refused->body() == row.refusal);
        CHECK(refused->header("Gavel-Receipt").empty());
        CHECK(s.send("GET", path)->body() == before);
    }
}

TEST_CASE("bids, purchases and retractions after the end are refused with the reason of the end") {
    const std::pair<const char*, const char*> ends[] = {
        {"/close", "Closed manually"}, {"/cancel", "Cancelled"}, {"/buy_now", "Sold"}};
    for (const auto& end : ends) {
        CAPTURE(end.second);
        Service s;
        const auto made = s.post("/auctions", R"({"name":"Lamp","starting_bid":50,)"
                                              R"("buy_now_price":90,"retractions":true})");
        const std::string path =
            "/auctions/" + parse_json(made->body())["auction"]["id"].get<std::string>();
        const auto body_for = [](std::string_view action) {
            if (action == "/bid") return ann_60;
            return action == "/buy_now" || action == "/retract" ? only_ann : "{}";
        };
        REQUIRE(s.post(path + end.first, body_for(end.first), testing::as_operator())->status() ==
                200);
        for (const char* action : {"/bid", "/buy_now", "/retract"}) {
            CAPTURE(action);
            const auto refused = s.post(path + action, body_for(action), testing::as_operator());
            CHECK(refused->status() == 409);
            CHECK(parse_json(refused->body())["error"] == end.second);
        }
    }
}

}  // namespace
}  // namespace gavel::auction
