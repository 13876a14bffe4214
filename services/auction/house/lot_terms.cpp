#include "services/auction/house/lot_terms.h"

#include <algorithm>
#include <limits>
#include <string>

#include "common/base/bytes.h"
#include "services/auction/book/rules_engine.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t latest_us = std::numeric_limits<std::int64_t>::max();

}  // namespace

Term term_of(Fact fact, std::string_view value) {
    std::string text(1, static_cast<char>(fact));
    const bool is_name = fact == Fact::seller || fact == Fact::bidder;
    text += is_name ? comparable_name(value) : value;
    const std::uint64_t hash = fnv1a(text);
    return static_cast<Term>(hash ^ (hash >> 32));
}

std::vector<Term> terms_without_bids(const Auction& lot) {
    std::vector<Term> terms;
    const auto add = [&terms](Fact fact, std::string_view value) {
        if (!value.empty()) terms.push_back(term_of(fact, value));
    };
    add(Fact::status, to_string(lot.status));
    add(Fact::seller, lot.rules_or_plain().seller);
    if (lot.place) add(Fact::sale, std::to_string(lot.sale_id()));
    if (lot.details) {
        add(Fact::category, searchable_text(normalize_name(lot.details->category)));
        add(Fact::reference, lot.details->reference);
    }
    if (!is_over(lot.status)) return terms;
    const AuctionResult result = current_result(lot);
    terms.push_back(term_of(Fact::over));
    add(Fact::outcome, to_string(result.kind));
    add(Fact::bidder, result.winner);
    return terms;
}

std::int64_t end_us_of(const Auction& lot) {
    const std::int64_t closed_us = lot.settlement ? lot.settlement->ended_us : lot.journal.last_us;
    if (public_status(lot.status) == AuctionStatus::closed && closed_us > 0) return closed_us;
    if (lot.closing_time_us == 0 && !is_over(lot.status)) return latest_us - 1;
    return lot.in_log_time(lot.closing_time_us);
}

LotPlace LotSearch::lower_bound() const {
    const LotPlace first =
        order == ListOrder::creation ? LotPlace() : LotPlace{ends_after_us + 1, 0};
    return after && order != ListOrder::latest_end ? std::max(first, *after) : first;
}

LotPlace LotSearch::upper_bound() const {
    return after && order == ListOrder::latest_end ? *after : LotPlace{latest_us, 0};
}

}  // namespace gavel::auction
