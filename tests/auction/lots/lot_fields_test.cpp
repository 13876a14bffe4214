#include "services/auction/lot_json/lot_fields.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "common/base/json.h"
#include "services/auction/house/search_text.h"
#include "services/auction/lot_json/create_input.h"
#include "services/auction/lot_json/public_auction.h"
#include "services/auction/lot_json/sale_input.h"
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
        check_edited_fields(request);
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

TEST_CASE("an edit refuses its basic fields first, and the others in the order of its list") {
    CHECK_THROWS_WITH(read_edit(parse_json(R"({"category":1,"starting_bid":-1})")),
                      doctest::Contains("starting_bid"));
    CHECK_THROWS_WITH(read_edit(parse_json(R"({"currency":1,"seller":[]})")),
                      "seller must be text");
    CHECK_THROWS_WITH(
        check_edited_fields(parse_json("{}")),
        doctest::Contains("of name, description, category, images, starting_bid, closes_at,"));
}

}  // namespace

}  // namespace gavel::auction
