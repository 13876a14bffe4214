#include "services/auction/book/journal/journal.h"

#include <algorithm>
#include <type_traits>

#include "services/auction/book/action_traits.h"
#include "services/auction/rules/live/hammer.h"

namespace gavel::auction {

std::optional<Action> action_of(const Command& command, const Outcome& outcome, bool has_events) {
    const bool accepted = outcome.code == OutcomeCode::accepted;
    if (std::holds_alternative<PlaceBid>(command.action)) {
        return accepted ? std::optional(command.action) : std::nullopt;
    }
    if (const auto* bids = std::get_if<PlaceBids>(&command.action)) {
        PlaceBids accepted_bids{bids->auction_id, {}};
        for (std::size_t i = 0; i < outcome.bids.size(); ++i) {
            if (outcome.bids[i].code != OutcomeCode::accepted) continue;
            accepted_bids.offers.push_back(bids->offers[i]);
        }
        if (accepted_bids.offers.empty()) return std::nullopt;
        return accepted_bids;
    }
    if (!has_events) return std::nullopt;
    // A commit that reaches this point has closed the auction. A prepare or an abort can have ended
    // an auction whose time was over.
    if (std::holds_alternative<CommitTransaction>(command.action)) {
        return CloseAuction{outcome.auction_id};
    }
    const bool ended_by_itself = std::holds_alternative<ExpireAuction>(command.action) ||
                                 std::holds_alternative<AbortTransaction>(command.action) ||
                                 std::holds_alternative<PrepareTransaction>(command.action);
    if (ended_by_itself) return ExpireAuction{outcome.auction_id};
    const bool is_act = accepted && traits_of(command.action).is_act();
    return is_act ? std::optional(command.action) : std::nullopt;
}

bool is_for_another(const Action& action, const std::string& account) {
    const auto is_other = [&account](const auto& of) { return of.bidder != account; };
    const auto check = [&]<class T>(const T& known) {
        if constexpr (std::is_same_v<T, PlaceBids>) {
            return std::any_of(known.offers.begin(), known.offers.end(), is_other);
        } else if constexpr (std::is_same_v<T, OfferLot>) {
            return false;
        } else if constexpr (requires { known.bidder; }) {
            return is_other(known);
        } else {
            return false;
        }
    };
    return std::visit(check, action);
}

bool names_bidder(const Action& action, const std::string& bidder) {
    const auto is_named = [&bidder](const auto& of) { return of.bidder == bidder; };
    const auto check = [&]<class T>(const T& known) {
        if constexpr (std::is_same_v<T, PlaceBids>) {
            return std::any_of(known.offers.begin(), known.offers.end(), is_named);
        } else if constexpr (requires { known.bidder; }) {
            return is_named(known);
        } else {
            return false;
        }
    };
    return std::visit(check, action);
}

Receipt append_act(Auction& auction, const JournalAct& act, std::uint8_t rules_version,
                   std::string& line) {
    Journal& journal = auction.journal;
    const bool times_salts = rules_version >= Command::rules_with_signed_receipts;
    if (times_salts && journal.timed_from == 0 && auction.rule_state)
        journal.timed_from = act.index;
    // A line may depend on the journal's earlier acts, so `acts` is incremented only afterwards.
    write_act_line(line, auction, act, journal.acts + 1, journal.head);
    ++journal.acts;
    journal.head = sha256_of({line});
    const Receipt receipt{act.index, act.time_us, journal.head};
    add_record(auction, act, rules_version);
    const bool is_edit = act.action && std::holds_alternative<EditAuction>(*act.action);
    if (is_edit) auction.edits->lines.push_back(line);
    return receipt;
}

std::string read_line(const Auction& auction, JournalPlace& place, const Digest& before) {
    const std::uint32_t number = place.n;
    const JournalAct act = read_act(auction, place);
    const bool is_kept = auction.edits && number < auction.edits->lines.size();
    return is_kept ? auction.edits->lines[number] : act_line(auction, act, place.n, before);
}

void keep_lines(Auction& auction, std::uint32_t count) {
    if (!auction.edits) auction.edits = Edits();
    auto& lines = auction.edits->lines;
    count = std::min(count, auction.journal.acts);
    if (lines.size() >= count) return;
    JournalPlace place;
    Digest before{};
    while (place.n < count) {
        std::string line = read_line(auction, place, before);
        before = sha256_of({line});
        if (place.n > lines.size()) lines.push_back(std::move(line));
    }
}

// Most lots never have a bid voided, so they store no list of offers. For those lots, the list is
// rebuilt from the journal.
std::vector<Offer> standing_offers(const Auction& auction) {
    if (auction.live() != nullptr) return named_offers(*auction.live());
    if (auction.rule_state && auction.rule_state->rules.retractions) {
        return auction.rule_state->offers;
    }
    std::vector<Offer> offers;
    for (JournalPlace place; place.n < auction.journal.acts;) {
        const std::optional<Action> action = read_act(auction, place).action;
        if (!action) continue;
        if (const auto* bid = std::get_if<PlaceBid>(&*action)) {
            offers.push_back({bid->bidder, bid->amount, bid->is_maximum});
        } else if (const auto* bids = std::get_if<PlaceBids>(&*action)) {
            offers.insert(offers.end(), bids->offers.begin(), bids->offers.end());
        } else if (const auto* correct = std::get_if<CorrectAuction>(&*action)) {
            if (correct->competes)
                offers.push_back({correct->bidder, correct->price.value_or(Money())});
            if (correct->kind != CorrectionKind::void_bid) continue;
            void_offers(offers, correct->bidder, correct->all);
        }
    }
    return offers;
}

bool has_standing_offer(const Auction& auction, const std::string& bidder) {
    const auto names_it = [&bidder](const auto& all) {
        return std::any_of(all.begin(), all.end(),
                           [&bidder](const auto& one) { return one.bidder == bidder; });
    };
    return !is_over(auction.status) && names_it(auction.bids) && names_it(standing_offers(auction));
}

}  // namespace gavel::auction
