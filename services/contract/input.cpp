#include "services/contract/input.h"

#include <cmath>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/contract/fields.h"
#include "services/contract/json_reader.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel {
namespace {

using nlohmann::json;

const json& field(const json& object, const char* name) {
    static const json absent;
    const auto found = object.find(name);
    return found == object.end() ? absent : *found;
}

std::string read_required_text(const json& object, const char* name, std::size_t max_bytes) {
    const json& value = field(object, name);
    if (value.is_null()) throw AbsentValue(name, " is required");
    if (!value.is_string()) throw invalid_field(name, std::string(name) + " must be text");
    const auto& text = value.get_ref<const std::string&>();
    if (text.empty()) throw AbsentValue(name, " is required");
    if (text.size() > max_bytes) {
        throw invalid_field(
            name, std::string(name) + " is longer than " + std::to_string(max_bytes) + " bytes");
    }
    return text;
}

// The Python platform also takes a number as a name, and treats 0 as a missing one.
std::string read_text_or_number(const json& object, const char* name, std::size_t max_bytes) {
    const json& value = field(object, name);
    if (!value.is_number()) return read_required_text(object, name, max_bytes);
    if (value == 0) throw AbsentValue(name, " is required");
    return json_text(value);
}

Money checked(const MoneyReading& reading, const std::string& name, std::string_view path = {}) {
    if (!reading.error) return reading.money;
    if (path.empty()) path = name;
    switch (*reading.error) {
        case MoneyError::not_positive: throw AbsentValue(name, " must be positive", path);
        case MoneyError::too_fine: throw invalid_field(path, name + " has more than four decimals");
        case MoneyError::too_large: break;
    }
    throw invalid_field(path, name + " is too large");
}

MoneyReading read_number(const json& value) {
    if (value.is_number_unsigned()) {
        const auto whole = value.get<std::uint64_t>();
        if (whole > static_cast<std::uint64_t>(limits::max_money_units)) {
            return {{}, MoneyError::too_large};
        }
        return money_from_integer(static_cast<std::int64_t>(whole));
    }
    if (value.is_number_integer()) return money_from_integer(value.get<std::int64_t>());
    return money_from_double(value.get<double>());
}

Money read_amount(const json& object, const char* name) {
    const json& value = field(object, name);
    if (value.is_number()) return checked(read_number(value), name);
    if (!value.is_string()) throw invalid_field(name, std::string(name) + " must be numeric");
    const auto number = parse_python_float(value.get_ref<const std::string&>());
    if (!number) throw invalid_field(name, std::string(name) + " must be numeric");
    return checked(money_from_double(*number), name);
}

std::int64_t checked_duration(std::int64_t seconds) {
    if (seconds < 0) throw invalid_field("duration_seconds", "duration_seconds cannot be negative");
    if (seconds > limits::max_duration_seconds)
        throw invalid_field("duration_seconds", "duration_seconds is too large");
    return seconds;
}

}  // namespace

AbsentValue::AbsentValue(const std::string& field, const char* fault, std::string_view path)
    : HTTPError(invalid_field(path.empty() ? std::string_view(field) : path, field + fault)),
      field_(field) {}

std::string read_name(const json& object) {
    return read_text_or_number(object, "name", limits::max_name_bytes);
}

std::optional<std::string> read_description(const json& object) {
    const auto found = object.find("description");
    if (found == object.end()) return "";
    if (found->is_null()) return std::nullopt;
    return Field{*found, "description"}.text(limits::max_description_bytes);
}

Money read_starting_bid(const json& object) {
    const auto found = object.find("starting_bid");
    if (found == object.end()) throw invalid_field("starting_bid", "starting_bid must be positive");
    return Field{*found, "starting_bid"}.money();
}

std::int64_t read_duration_seconds(const json& object) {
    const json& value = field(object, "duration_seconds");
    if (value.is_null()) return 0;
    if (value.is_string()) {
        const auto& text = value.get_ref<const std::string&>();
        if (text.empty()) return 0;
        const auto seconds = parse_python_int(text);
        if (!seconds)
            throw invalid_field("duration_seconds", "duration_seconds must be an integer");
        return checked_duration(*seconds);
    }
    if (value.is_number_unsigned()) {
        const auto seconds = value.get<std::uint64_t>();
        if (seconds > static_cast<std::uint64_t>(limits::max_duration_seconds)) {
            throw invalid_field("duration_seconds", "duration_seconds is too large");
        }
        return static_cast<std::int64_t>(seconds);
    }
    if (value.is_number_integer()) return checked_duration(value.get<std::int64_t>());
    if (!value.is_number())
        throw invalid_field("duration_seconds", "duration_seconds must be an integer");
    const double given = value.get<double>();
    const double seconds = given > 0 && given < 1 ? 1 : std::trunc(given);
    if (seconds < 0) throw invalid_field("duration_seconds", "duration_seconds cannot be negative");
    if (seconds > static_cast<double>(limits::max_duration_seconds)) {
        throw invalid_field("duration_seconds", "duration_seconds is too large");
    }
    return static_cast<std::int64_t>(seconds);
}

std::optional<AccountNumber> parse_account(std::string_view text) {
    return text.starts_with('#') ? parse_account_name(text) : parse_id(text);
}

std::optional<AccountNumber> account_in_json(const json& value) {
    std::optional<AccountNumber> account;
    if (value.is_number_unsigned()) account = value.get<AccountNumber>();
    if (value.is_string()) account = parse_account(value.get_ref<const std::string&>());
    return account == house_account ? std::nullopt : account;
}

std::optional<std::string> person_in_json(const json& value) {
    if (value.is_string()) return value.get<std::string>();
    const auto account = account_in_json(value);
    return account ? std::optional(name_of_account(*account)) : std::nullopt;
}

std::optional<AccountNumber> read_account_query(const JSONRequest& request, AccountNumber max) {
    const auto named = parse_account_name(request.query("account").value_or(""));
    return named && *named <= max ? named : request.query_number("account", max);
}

std::vector<AccountNumber> read_accounts_query(const JSONRequest& request, const char* name,
                                               const char* malformed) {
    try {
        return read_account_numbers(request.query(name).value_or(""), malformed);
    } catch (const HTTPError& error) {
        throw invalid_field(name, error.what());
    }
}

std::string read_bidder(const json& object) {
    const json& value = field(object, "bidder");
    if (auto account = value.is_number() ? person_in_json(value) : std::nullopt) {
        return *std::move(account);
    }
    return read_required_text(object, "bidder", limits::max_bidder_bytes);
}

std::string read_bidder(const json& object, const Caller& caller) {
    const json& value = field(object, "bidder");
    if (!caller.is_anonymous() && (value.is_null() || value == "")) return caller.name;
    return caller.has_credential()
               ? read_bidder(object)
               : read_text_or_number(object, "bidder", limits::max_bidder_bytes);
}

Money read_amount(const json& object) {
    return read_amount(object, "amount");
}

Money read_money(const json& value, const std::string& name, std::string_view path) {
    if (path.empty()) path = name;
    if (!value.is_number()) throw invalid_field(path, name + " must be a number");
    return checked(read_number(value), name, path);
}

BidInput read_bid(const json& object, const Caller& caller) {
    BidInput bid;
    bid.bidder = read_bidder(object, caller);
    bid.is_maximum = !field(object, "max_amount").is_null();
    if (bid.is_maximum && !field(object, "amount").is_null()) {
        throw invalid_field("max_amount", "give amount or max_amount, not both");
    }
    bid.amount = read_amount(object, bid.is_maximum ? "max_amount" : "amount");
    return bid;
}

const json& read_bulk_bids(const json& object) {
    const json& bids = field(object, "bids");
    if (!bids.is_array() || bids.empty())
        throw invalid_field("bids", "bids must be a non-empty list");
    if (bids.size() > limits::max_bulk_bids) {
        throw invalid_field("bids",
                            "bids must be at most " + std::to_string(limits::max_bulk_bids));
    }
    return bids;
}

bool read_without_bids(const JSONRequest& request) {
    const auto bids = request.query("bids");
    if (bids && *bids != "0" && *bids != "1") throw invalid_field("bids", "bids must be 0 or 1");
    return bids ? *bids == "0" : request.prefers_minimal();
}

std::string text_member(const json& object, const char* name) {
    const json& value = field(object, name);
    return value.is_string() ? value.get<std::string>() : "";
}

std::optional<std::uint64_t> parse_id(std::string_view text) {
    if (text.size() > 1 && text.front() == '0') return std::nullopt;  // one spelling for each id
    return parse_number<std::uint64_t>(text);
}

std::optional<BidInput> read_usual_bid(std::string_view json, const Caller& caller) {
    JSONReader in(json);
    BidInput bid;
    in.object([&](std::string_view name) {
        if (name == "bidder") {
            bid.bidder = in.text();
        } else if ((name == "amount" || name == "max_amount") && bid.amount.units == 0) {
            bid.is_maximum = name == "max_amount";
            bid.amount = in.money();
        } else {
            in.fail();
        }
    });
    in.end();
    if (bid.bidder.empty() && !caller.name.empty()) bid.bidder = caller.name;
    const bool has_bidder = !bid.bidder.empty() || caller.has_credential();
    const bool is_usual = in.ok() && has_bidder && bid.bidder.size() <= limits::max_bidder_bytes &&
                          bid.amount.units > 0;
    return is_usual ? std::optional(std::move(bid)) : std::nullopt;
}

BidInput read_bid(const JSONRequest& request) {
    auto bid = read_usual_bid(request.body(), request.caller());
    return bid ? std::move(*bid) : read_bid(request.object(), request.caller());
}

namespace {

constexpr std::size_t default_page = 1'000;
constexpr std::size_t default_filtered_page = 100;

AuctionStatus read_status(const std::string& text) {
    for (const auto status : {AuctionStatus::open, AuctionStatus::closed, AuctionStatus::ended}) {
        if (text == to_string(status)) return status;
    }
    throw invalid_field("status", "status must be OPEN, CLOSED or ENDED");
}

// An empty value is an error, so that a client's missing id does not select all lots.
std::optional<std::string> read_name_query(const JSONRequest& request, const std::string& name) {
    const auto text = request.query(name);
    if (!text) return std::nullopt;
    std::string normalized = normalize_input(*text);
    if (normalized.empty()) throw invalid_field(name, name + " must be a name");
    return normalized;
}

// The description of the API has the allowed values of `outcome` and `order`.
void read_filters(const JSONRequest& request, AuctionListQuery& query) {
    query.bidder = read_name_query(request, "bidder");
    query.seller = read_name_query(request, "seller");
    query.reference = request.query("reference");
    query.outcome = request.query("outcome");
    if (const auto text = request.query("ended_after")) {
        const json time = try_parse_json(*text);
        constexpr double latest_s = limits::max_opens_at_us / 1e6;
        if (!time.is_number() || time < 0 || time > latest_s) {
            throw invalid_field("ended_after", "ended_after must be a time in Unix seconds");
        }
        query.ended_after_us = std::llround(time.get<double>() * 1e6);
    }
    const std::string order = request.query("order").value_or(query.ended_after_us ? "end" : "");
    if (order == "end") query.order = ListOrder::earliest_end;
    if (order == "-end") query.order = ListOrder::latest_end;
}

// In an order by end, `after` is "END-ID", because the end of the last lot may move.
void read_after(std::string_view text, AuctionListQuery& query) {
    if (query.order == ListOrder::creation) {
        query.after = parse_id(text);
        if (!query.after) throw invalid_field("after", "after must be the id of an auction");
        return;
    }
    const std::size_t dash = text.find('-');
    const auto end_us = parse_number<std::int64_t>(text.substr(0, dash));
    if (end_us && dash != std::string_view::npos) query.after = parse_id(text.substr(dash + 1));
    if (!query.after) throw invalid_field("after", "after must be the next of the previous page");
    query.after_end_us = end_us.value_or(0);
}

}  // namespace

std::optional<std::uint64_t> read_sale_query(const JSONRequest& request) {
    const auto text = request.query("sale_id");
    const auto id = text ? parse_id(*text) : std::nullopt;
    if (text && !id) throw invalid_field("sale_id", "sale_id must be the id of a sale");
    return id;
}

AuctionListQuery AuctionListQuery::read(const JSONRequest& request) {
    AuctionListQuery query;
    query.without_bids = read_without_bids(request);
    const auto limit = request.query_number("limit", limits::max_auction_page);
    if (limit && *limit == 0) throw invalid_field("limit", "limit must be at least 1");
    const auto after = request.query("after");
    const auto status = request.query("status");
    const auto read_search = [&request](const std::string& name) -> std::optional<std::string> {
        const std::string text = request.query(name).value_or("");
        return text.empty() ? std::nullopt : std::optional(normalize_name(text));
    };
    query.sale_id = read_sale_query(request);
    if (const auto typed = read_search("q")) query.words.emplace(*typed);
    if (const auto name = read_search("category")) query.category = searchable_text(*name);
    read_filters(request, query);
    query.paged = limit || after || status || query.is_search() || query.has_filters();
    query.limit = query.has_filters() ? default_filtered_page
                  : query.is_search() ? limits::max_listed_auctions
                                      : default_page;
    if (limit) query.limit = static_cast<std::size_t>(*limit);
    if (after) read_after(*after, query);
    if (status) query.status = read_status(*status);
    return query;
}

}  // namespace gavel
