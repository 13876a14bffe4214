#include "services/auction/json/create_input.h"

#include <algorithm>
#include <array>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/auction/json/fees_json.h"
#include "services/auction/json/input_fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

Increments read_table(const Field& field) {
    Increments increments{Increments::Kind::table, {}};
    if (field.value.empty()) throw bad_request("increments must have a row");
    if (field.value.size() > limits::max_increment_rows) {
        throw bad_request("increments have at most " + std::to_string(limits::max_increment_rows) +
                          " rows");
    }
    for (const auto& item : field.value) {
        const Fields row(Field{item, "a row of increments"});
        const auto below = row.find("below");
        increments.rows.push_back(
            {below ? below->money().units : Increments::no_end, row.at("step").money().units});
    }
    return increments;
}

Increments read_increments(const Field& field) {
    if (field.value.is_number()) return Increments::fixed(field.money());
    if (field.value.is_array()) return read_table(field);
    if (field.value == "ebay") return Increments::ebay();
    if (field.value == "none") return {};
    throw bad_request("increments must be ebay, none, a step, or a list of {below, step}");
}

SoftClose read_soft_close(const Field& field) {
    const Fields fields(field);
    SoftClose soft_close;
    soft_close.window_seconds = fields.at("window_seconds").whole_number();
    soft_close.extension_seconds = fields.at("extension_seconds").whole_number();
    soft_close.max_times = limits::max_soft_close_times;
    if (const auto max_times = fields.find("max_times")) {
        // The rules refuse 0.
        const std::int64_t times = max_times->whole_number();
        const bool fits = times > 0 && times <= limits::max_soft_close_times;
        soft_close.max_times = fits ? static_cast<std::uint32_t>(times) : 0;
    }
    if (const auto hard_end = fields.find("hard_end")) soft_close.hard_end_us = hard_end->time_us();
    return soft_close;
}

DutchFall read_dutch(const Field& field) {
    const Fields fields(field);
    return {fields.at("floor").money(), fields.at("step").money(),
            fields.at("interval_seconds").whole_number()};
}

std::vector<LotImage> read_images(const Field& field) {
    if (!field.value.is_array() || field.value.size() > limits::max_images) {
        throw bad_request("images must be a list of at most " + std::to_string(limits::max_images));
    }
    std::vector<LotImage> images;
    for (const auto& item : field.value) {
        const Fields image(Field{item, "an image"});
        const auto read_hash = [&image](const char* name) {
            const Field hash = image.at(name);
            if (const auto digest = digest_from_hex(hash.text())) return *digest;
            throw bad_request(hash.name + " must be a SHA-256 of 64 lower-case hexadecimal digits");
        };
        images.push_back({read_hash("large"), read_hash("small")});
    }
    return images;
}

BuyNowPolicy read_policy(const Field& field) {
    return field.named(&find_buy_now_policy, "buy_now_policy must be until_first_bid or always");
}

std::string read_seller(const Field& field) {
    const std::string& seller = field.text(limits::max_bidder_bytes);
    if (seller.empty()) throw bad_request("seller must not be empty");
    return seller;
}

}  // namespace

Currency read_currency(const Field& field) {
    return field.named(&find_currency, "currency must be a code of ISO 4217, like EUR");
}

std::string read_lot_number(const Field& field) {
    std::string number =
        field.value.is_number_unsigned() ? json_text(field.value) : normalize_name(field.text());
    if (number.empty() || number.size() > limits::max_lot_number_bytes) {
        throw bad_request("lot_number must be a text of 1 to " +
                          std::to_string(limits::max_lot_number_bytes) + " bytes");
    }
    return number;
}

std::optional<AuctionRules> read_rules(const json& object, Money starting_bid, bool has_end) {
    const Fields fields(object);
    AuctionRules rules;
    if (const auto field = fields.find("format")) {
        rules.format = field->named(&find_format,
                                    "format must be english, sealed_first_price, vickrey or dutch");
    }
    if (const auto field = fields.find("currency")) rules.currency = read_currency(*field);
    if (const auto field = fields.find("seller")) rules.seller = read_seller(*field);
    if (const auto field = fields.find("increments")) rules.increments = read_increments(*field);
    if (const auto field = fields.find("proxy")) rules.proxy = field->flag();
    if (const auto field = fields.find("reserve")) rules.reserve = field->money();
    if (const auto field = fields.find("buy_now_price")) rules.buy_now_price = field->money();
    if (const auto field = fields.find("buy_now_policy"))
        rules.buy_now_policy = read_policy(*field);
    if (const auto field = fields.find("soft_close")) rules.soft_close = read_soft_close(*field);
    if (const auto field = fields.find("opens_at")) rules.opens_at_us = field->time_us();
    if (const auto field = fields.find("dutch")) rules.dutch = read_dutch(*field);
    if (const auto field = fields.find("retractions")) rules.retractions = field->flag();
    if (rules == AuctionRules()) return std::nullopt;
    const std::string refusal = refusal_of(rules, starting_bid, has_end);
    if (!refusal.empty()) throw bad_request(refusal);
    return rules;
}

namespace {

Money read_estimate(const Field& field, const CreateAuction& create) {
    const Money amount = field.money();
    const std::string refusal =
        create.rules ? amount_refusal(*create.rules, amount, field.name) : "";
    if (!refusal.empty()) throw bad_request(refusal);
    return amount;
}

// `ignore(name, error)` is called for an unusable value of a field that an earlier release did not
// know, and so accepted with any value.
template <class Ignore>
CreateAuction read_create(const json& object, bool is_in_sale, const Ignore& ignore) {
    const Fields fields(object);
    // `read` changes the create only if it does not throw.
    const auto read_newer = [&](const char* name, const auto& read) {
        try {
            if (const auto field = fields.find(name)) read(*field);
        } catch (const HTTPError& error) {
            ignore(name, error);
        }
    };
    CreateAuction create;
    create.duration_seconds = read_duration_seconds(object);
    read_newer("closes_at", [&](const Field& field) {
        if (fields.find("duration_seconds")) {
            throw bad_request("give closes_at or duration_seconds, not both");
        }
        create.closes_at_us = field.time_us();
    });
    create.name = read_name(object);
    create.starting_bid = read_starting_bid(object);
    create.description = read_description(object);
    const bool has_end = is_in_sale || create.closes_at_us != 0 || create.duration_seconds != 0;
    if (auto rules = read_rules(object, create.starting_bid, has_end)) {
        create.rules = *std::move(rules);
    }
    auto& lot = create.details;
    read_newer("category",
               [&](const Field& f) { lot.category = f.text(limits::max_category_bytes); });
    read_newer("images", [&](const Field& f) { lot.images = read_images(f); });
    read_newer("estimate_low",
               [&](const Field& f) { lot.estimate_low = read_estimate(f, create); });
    read_newer("estimate_high", [&](const Field& f) {
        const Money high = read_estimate(f, create);
        if (lot.estimate_low > high) throw bad_request(reversed_estimates_message);
        lot.estimate_high = high;
    });
    read_newer("donor", [&](const Field& f) { lot.donor = f.text(limits::max_donor_bytes); });
    return create;
}

}  // namespace

CreateAuction read_create(const json& object) {
    const Fields fields(object);
    CreateAuction create = read_create(object, fields.find("sale_id").has_value(),
                                       [](const char*, const HTTPError& error) { throw error; });
    if (const auto number = fields.find("lot_number")) create.lot_number = read_lot_number(*number);
    if (const auto tax = fields.find("hammer_tax_percent"))
        create.details.hammer_tax = read_percent(*tax);
    return create;
}

CreateAuction read_new_auction(const json& object) {
    return read_create(object, false, [](const char*, const HTTPError&) {});
}

std::vector<UnusableField> unusable_fields(const json& object) {
    std::vector<UnusableField> unusable;
    read_create(object, false, [&unusable](const char* name, const HTTPError& error) {
        unusable.push_back({name, error.what()});
    });
    return unusable;
}

EditAuction read_edit(const nlohmann::json& object) {
    const Fields fields(object);
    EditAuction edit;
    if (object.contains("name")) edit.name = read_name(object);
    if (object.contains("description")) edit.description = read_description(object);
    if (object.contains("starting_bid")) edit.starting_bid = read_starting_bid(object);
    if (object.contains("category")) {
        const auto category = fields.find("category");
        edit.category = category ? category->text(limits::max_category_bytes) : "";
    }
    if (object.contains("images")) {
        const auto images = fields.find("images");
        edit.images = images ? read_images(*images) : std::vector<LotImage>();
    }
    if (object.contains("closes_at")) {
        const auto closes_at = fields.find("closes_at");
        edit.closes_at_us = closes_at ? closes_at->time_us() : 0;
    }
    const auto amount_or_none = [&fields](const char* name) {
        const auto field = fields.find(name);
        return field ? std::optional(field->money()) : std::nullopt;
    };
    if (object.contains("estimate_low")) edit.estimate_low = amount_or_none("estimate_low");
    if (object.contains("estimate_high")) edit.estimate_high = amount_or_none("estimate_high");
    if (object.contains("donor")) {
        const auto donor = fields.find("donor");
        edit.donor = donor ? donor->text(limits::max_donor_bytes) : "";
    }
    if (object.contains("reserve")) edit.reserve = amount_or_none("reserve");
    if (object.contains("seller")) {
        const auto seller = fields.find("seller");
        edit.seller = seller ? read_seller(*seller) : "";
    }
    if (object.contains("currency")) {
        const auto currency = fields.find("currency");
        edit.currency = currency ? std::optional(read_currency(*currency)) : std::nullopt;
    }
    if (object.contains("lot_number")) edit.lot_number = read_lot_number(fields.at("lot_number"));
    if (object.contains("increments")) {
        const auto increments = fields.find("increments");
        edit.increments = increments ? read_increments(*increments) : Increments();
    }
    if (object.contains("buy_now_price")) edit.buy_now_price = amount_or_none("buy_now_price");
    if (object.contains("buy_now_policy")) {
        const auto policy = fields.find("buy_now_policy");
        edit.buy_now_policy = policy ? read_policy(*policy) : BuyNowPolicy::until_first_bid;
    }
    if (object.contains("hammer_tax_percent")) {
        const auto tax = fields.find("hammer_tax_percent");
        edit.hammer_tax = tax ? std::optional(read_percent(*tax)) : std::nullopt;
    }
    return edit;
}

void check_edited_fields(const nlohmann::json& object) {
    constexpr std::array<std::string_view, 17> known{
        "name",           "description",       "category",      "images",     "starting_bid",
        "closes_at",      "estimate_low",      "estimate_high", "donor",      "reserve",
        "seller",         "currency",          "lot_number",    "increments", "buy_now_price",
        "buy_now_policy", "hammer_tax_percent"};
    std::string all;
    for (const auto name : known) (all += all.empty() ? "" : ", ") += name;
    if (object.empty()) throw bad_request("give at least one of " + all);
    for (const auto& [name, value] : object.items()) {
        if (std::find(known.begin(), known.end(), name) != known.end()) continue;
        throw bad_request(name + " cannot be changed, only " + all);
    }
}

}  // namespace gavel::auction
