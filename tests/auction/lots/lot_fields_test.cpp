#include "services/auction/lot_json/lot_fields.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string>

#include "common/base/json.h"
#include "services/auction/house/search_text.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/public_auction.h"
#include "services/auction/lot_json/sale_input.h"
#include "services/contract/api/request_check.h"
#include "services/contract/fields.h"
#include "tests/auction/sale_commands.h"

// These tests follow the list of fields, so they cover a new field without a change.
namespace gavel::auction {
namespace {

// The first value that the field accepts. A field of a new type needs one more.
nlohmann::json sample_for(const LotField& row) {
    const std::string hash(64, 'a');
    const auto samples =
        parse_json(R"(["zebra", 7, [{"large":")" + hash + R"(","small":")" + hash + R"("}]])");
    for (const auto& sample : samples) {
        try {
            CreateAuction lot;
            row.read(Field{sample, row.name}, lot);
            return sample;
        } catch (const HTTPError&) {
            continue;
        }
    }
    FAIL("the field accepts no sample");
    return {};
}

// A sale whose commands pass through their records, as in a log.
struct DetailedSale : SaleBook {
    SaleId id = sale();

    AuctionId add(nlohmann::json request) {
        request["name"] = "Lamp";
        request["starting_bid"] = 5;
        return done(decode(encode(with_seed({.action = read_new_lot(request, sale_at(id))}))));
    }
    void change(AuctionId lot, const nlohmann::json& request) {
        api::check_value(*api::operation_at("PATCH", "/api/auctions/<auction_id>").body, request);
        EditAuction values = read_edit(request);
        values.auction_id = lot;
        done(decode(encode({.action = values})));
    }
    nlohmann::json shown(AuctionId lot) const {
        return parse_json('{' + public_details(at(lot), book.public_clock()) + '}');
    }
};

TEST_CASE("each rule makes a request strict, unless it decides neither price nor winner") {
    for (const LotField& row : lot_fields()) {
        const std::string_view name = row.name;
        if (row.group != LotField::Group::rule || name == "currency" || name == "seller") continue;
        CHECK_MESSAGE(std::ranges::count(api::deciding_fields(), name) == 1, row.name);
    }
}

TEST_CASE("each detail of a lot is stored, shown and hashed, after a create and after an edit") {
    for (const LotField& row : lot_fields()) {
        if (row.write == nullptr) continue;
        const std::string name = row.name;
        CAPTURE(name);
        const nlohmann::json value = sample_for(row);
        DetailedSale b;
        const AuctionId created = b.add({{name, value}});
        const AuctionId edited = b.add({});
        b.change(edited, {{name, value}});
        for (const AuctionId lot : {created, edited}) {
            CAPTURE(lot == edited);
            CHECK(b.shown(lot)[name] == value);
            CHECK(proof_of(b.at(lot), "log").find('"' + name + "\":") != std::string::npos);
            if (row.searched != nullptr)
                CHECK(SearchText(b.at(lot)).has_words(SearchWords("zebra")));
        }
        b.change(edited, {{name, nullptr}});
        CHECK_FALSE(b.shown(edited).contains(name));
        b.check_proofs();
    }
}

TEST_CASE("the list has the fields that the API describes for a new lot and for an edit") {
    const auto described = [](const char* method, const char* pattern) {
        const auto names = api::operation_at(method, pattern).body->names;
        return std::set(names.begin(), names.end());
    };
    std::set<std::string_view> all;
    std::set<std::string_view> editable;
    for (const LotField& row : lot_fields()) {
        all.insert(row.name);
        if (row.read_edit != nullptr) editable.insert(row.name);
    }
    CHECK(all == described("POST", "/api/auctions"));
    CHECK(editable == described("PATCH", "/api/auctions/<auction_id>"));
}

}  // namespace

}  // namespace gavel::auction
