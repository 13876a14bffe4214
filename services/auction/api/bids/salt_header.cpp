#include "services/auction/api/bids/salt_header.h"

#include <algorithm>
#include <string>
#include <variant>

namespace gavel::auction {

SaltHeader::SaltHeader(const Action& action, const Auction* lot) {
    if (lot == nullptr || lot->rule_state == nullptr) return;
    const auto note = [&](std::size_t position, Money amount, bool is_maximum) {
        hidden_[position] = hides_amount(lot->rule_state->rules, {"", amount, is_maximum});
        maximums_[position] = is_maximum;
    };
    if (const auto* const bid = std::get_if<PlaceBid>(&action)) {
        note(0, bid->amount, bid->is_maximum);
    } else if (const auto* const bids = std::get_if<PlaceBids>(&action)) {
        if (bids->offers.size() > limits::max_salted_bids) return;
        for (std::size_t i = 0; i < bids->offers.size(); ++i) {
            note(i, bids->offers[i].amount, bids->offers[i].is_maximum);
        }
    }
}

void SaltHeader::add_to(Response& response, const Auction& lot,
                        const std::vector<BidOutcome>& outcomes, const Receipt& receipt) const {
    if (!lot.journal.has_timed_salts(receipt.index)) return;
    std::string value;
    bool has_salt = false;
    std::size_t offer = 0;  // position in the journal's line, which omits refused offers
    for (std::size_t i = 0; i < std::clamp<std::size_t>(outcomes.size(), 1, hidden_.size()); ++i) {
        if (!outcomes.empty() && outcomes[i].code != OutcomeCode::accepted) continue;
        if (offer > 0) value += ", ";
        if (hidden_[i]) {
            const Secret secret{maximums_[i] ? maximum_field : amount_field, offer, {}};
            append_hex(value,
                       bytes_of(salt_of(lot.journal, receipt.index, receipt.time_us, secret)));
            has_salt = true;
        } else {
            value += "none";
        }
        ++offer;
    }
    if (has_salt) response.headers.add("Gavel-Salt", value);
}

}  // namespace gavel::auction
