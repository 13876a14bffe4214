#include "services/auction/lot_json/lot_values.h"

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "services/contract/fields.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

Increments read_table(const Field& field) {
    Increments increments{Increments::Kind::table, {}};
    if (field.value.empty()) throw field.refusal("increments must have a row");
    for (const Field& entry : field.entries("a row of increments")) {
        const Fields row(entry);
        const auto below = row.find("below");
        increments.rows.push_back(
            {below ? below->money().units : Increments::no_end, row.at("step").money().units});
    }
    return increments;
}

}  // namespace

Increments read_increments(const Field& field) {
    if (field.value.is_number()) return Increments::fixed(field.money());
    if (field.value.is_array()) return read_table(field);
    if (field.value == "ebay") return Increments::ebay();
    if (field.value == "none") return {};
    throw field.refusal("increments must be ebay, none, a step, or a list of {below, step}");
}

SoftClose read_soft_close(const Field& field) {
    const Fields fields(field);
    SoftClose soft_close;
    soft_close.window_seconds = fields.at("window_seconds").whole_number();
    soft_close.extension_seconds = fields.at("extension_seconds").whole_number();
    soft_close.max_times = limits::max_soft_close_times;
    if (const auto max_times = fields.find("max_times")) {
        // A value out of range becomes 0, which the check of the rules refuses later.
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

Digest read_image_hash(const Field& field) {
    if (const auto digest = digest_from_hex(field.text())) return *digest;
    throw field.refusal(field.name + " must be a SHA-256 of 64 lower-case hexadecimal digits");
}

std::vector<LotImage> read_images(const Field& field) {
    std::vector<LotImage> images;
    for (const Field& entry : field.entries("an image")) {
        const Fields image(entry);
        images.push_back({read_image_hash(image.at("large")), read_image_hash(image.at("small"))});
    }
    return images;
}

Format read_format(const Field& field) {
    return field.named(&find_format,
                       "format must be english, sealed_first_price, vickrey or dutch");
}

BuyNowPolicy read_policy(const Field& field) {
    return field.named(&find_buy_now_policy, "buy_now_policy must be until_first_bid or always");
}

std::string read_seller(const Field& field) {
    std::string seller = field.person();
    if (seller.empty()) throw field.refusal("seller must not be empty");
    return seller;
}

Currency read_currency(const Field& field) {
    return field.named(&find_currency, "currency must be a code of ISO 4217, like EUR");
}

std::string read_lot_number(const Field& field) {
    std::string number = field.value.is_number_unsigned() ? json_text(field.value) : field.line();
    if (number.empty()) throw field.refusal("lot_number is required");
    return number;
}

void append_images(std::string& out, const std::vector<LotImage>& images) {
    JSONList list(out);
    for (const LotImage& image : images) {
        JSONObject members = list.object();
        members.hex("large", bytes_of(image.large));
        members.hex("small", bytes_of(image.small));
    }
}

}  // namespace gavel::auction
