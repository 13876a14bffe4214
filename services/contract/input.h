#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/money.h"
#include "common/http/caller.h"
#include "common/http/json_request.h"
#include "common/http/response.h"
#include "services/contract/account.h"
#include "services/contract/event.h"
#include "services/contract/search.h"

// Reads the fields of requests. The functions `read_...` throw HTTPError 400, with the error texts
// of the recorded contract (tests/contract).

namespace gavel {

// The refusal of a field that has no value: an empty or missing text, or an amount up to 0.
class AbsentValue : public HTTPError {
  public:
    AbsentValue(const std::string& field, const char* fault, std::string_view path = {});
    const std::string& field() const { return field_; }

  private:
    std::string field_;
};

// A text of 1 to limits::max_name_bytes. A number is converted to text.
std::string read_name(const nlohmann::json& object);

// "" when it is missing; nothing for JSON null, which answers repeat.
std::optional<std::string> read_description(const nlohmann::json& object);

// A JSON number above 0. Unlike a bid's amount it must not be text.
Money read_starting_bid(const nlohmann::json& object);

// 0 when it is missing, null or ""; else a number or the text of an integer. Cuts off fractions,
// but at least a second remains: 0 would be an auction without end.
std::int64_t read_duration_seconds(const nlohmann::json& object);

// A request may write an account as 5 or as "#5". Where a person can also have a free name, the
// text "5" is such a name.

// The account in a path or a query; nothing for any other text.
std::optional<AccountNumber> parse_account(std::string_view text);
// The account in a field that cannot hold a free name; nothing for other values and for the house.
std::optional<AccountNumber> account_in_json(const nlohmann::json& value);
// The person in a field that can hold a free name: "#5" for 5, and a text as it is. Nothing for
// other values.
std::optional<std::string> person_in_json(const nlohmann::json& value);

// `?account=`; nothing if it is missing.
std::optional<AccountNumber> read_account_query(const JSONRequest& request,
                                                AccountNumber max = ~AccountNumber{0});
// read_account_numbers() of the query parameter `name`.
std::vector<AccountNumber> read_accounts_query(const JSONRequest& request, const char* name,
                                               const char* malformed);

// The person in `bidder`, of 1 to limits::max_bidder_bytes.
std::string read_bidder(const nlohmann::json& object);
// The same for a route that anybody may call. A caller with a credential can leave it out: "" is
// the caller's own account. For any other caller, a number is a free name, and not an account.
std::string read_bidder(const nlohmann::json& object, const Caller& caller);

// A number or numeric text above 0, with at most four decimals.
Money read_amount(const nlohmann::json& object);

// A JSON number above 0 with at most four decimals. `name` is for the error text. `path` is
// needed only if the field is not the member `name` of the request.
Money read_money(const nlohmann::json& value, const std::string& name, std::string_view path = {});

struct BidInput {
    std::string bidder;  // as read_bidder() returns it
    Money amount;
    bool is_maximum = false;  // the client sent `max_amount` instead of `amount`
};
BidInput read_bid(const nlohmann::json& object, const Caller& caller = {});
// The same for the body and the caller of a request.
BidInput read_bid(const JSONRequest& request);
// Reads a bid in its usual form, `{"bidder":…,"amount":…}`, without a JSON document. Nothing for
// any other text, also if it is a valid bid.
std::optional<BidInput> read_usual_bid(std::string_view json, const Caller& caller);

// The list of a bulk request, with 1 to limits::max_bulk_bids items. Each item is read by itself,
// because it has its own result.
const nlohmann::json& read_bulk_bids(const nlohmann::json& object);

// True if the client wants auctions without their bids: `?bids=0`, or `Prefer: return=minimal`.
bool read_without_bids(const JSONRequest& request);

enum class ListOrder : std::uint8_t { creation, earliest_end, latest_end };

// The query of `GET /api/auctions`.
struct AuctionListQuery {
    bool without_bids = false;  // with `bid_count` instead
    // A page has at most `limit` auctions. Without `limit`, `after` and `status`, the list has the
    // newest auctions, up to limits::max_listed_auctions.
    bool paged = false;
    std::size_t limit = 0;
    std::optional<std::uint64_t> after;  // id of the last auction of the page before
    std::optional<AuctionStatus> status;
    // A search is always paged, by default with limits::max_listed_auctions.
    std::optional<std::uint64_t> sale_id;  // its lots, in catalogue order
    std::optional<SearchWords> words;
    std::optional<std::string> category;  // searchable_text()

    // A list with one of these is always paged, too.
    std::optional<std::string> bidder;  // normalised, like the seller
    std::optional<std::string> seller;
    std::optional<std::string> reference;
    std::optional<std::string> outcome;          // as in JSON
    std::optional<std::int64_t> ended_after_us;  // Unix time
    ListOrder order = ListOrder::creation;
    std::int64_t after_end_us = 0;  // in an order by end: that of `after`, in log time

    bool is_search() const { return sale_id || words || category; }
    bool has_filters() const {
        return bidder || seller || reference || outcome || ended_after_us ||
               order != ListOrder::creation;
    }

    // Throws HTTPError 400 for invalid values.
    static AuctionListQuery read(const JSONRequest& request);
};

// `?sale_id=`; nothing if it is missing.
std::optional<std::uint64_t> read_sale_query(const JSONRequest& request);

// The text of a member; "" when it is missing or not text.
std::string text_member(const nlohmann::json& object, const char* name);

// The id of an auction or a webhook in a path; nothing for any text but decimal digits.
std::optional<std::uint64_t> parse_id(std::string_view text);

}  // namespace gavel
