#include <algorithm>

#include "services/auction/book/auction_book.h"
#include "services/auction/rules/live/hammer.h"

// The part of AuctionBook that connects auctions with accounts: callers and public names.
namespace gavel::auction {

const std::string* AuctionBook::operator_of(const Command& command) const {
    const bool knows_accounts = command.rules_version >= Command::rules_with_accounts;
    if (!command.caller || !knows_accounts) return nullptr;
    return accounts_.bids_for_others(*command.caller) ? &*command.caller : nullptr;
}

const std::string* AuctionBook::bidding_caller(const Command& command) const {
    return !command.caller || operator_of(command) != nullptr ? nullptr : &*command.caller;
}

void AuctionBook::begin_people() {
    accounts_.begin_people();
    for (const auto& auction : auctions()) {
        if (auction->rule_state) accounts_.make_public(auction->rule_state->rules.seller);
        for (const auto& bid : auction->bids) accounts_.make_public(bid.bidder);
    }
}

void AuctionBook::note_public_account(const Auction& auction, const BookEvent& event) {
    if (event.type == Event::Type::bid) {
        accounts_.make_public(auction.bids.view(event.bid_number).bidder);
    } else if (event.type == Event::Type::corrected && !auction.corrections.empty()) {
        accounts_.make_public(auction.corrections.back().bidder);
    } else if (event.type == Event::Type::created && auction.rule_state) {
        note_seller(auction);
    }
}

void AuctionBook::note_seller(const Auction& auction) {
    const std::string& seller = auction.rule_state->rules.seller;
    if (auction.place) return accounts_.make_consignor(seller);
    accounts_.make_public(seller);
}

Outcome AuctionBook::decide(const SetAccount& change, const Command& command) {
    // Deleting an account voids its bids. One log entry adds only one line to a lot's proof, so it
    // cannot void the bids of two merged accounts on the same lot. Refuse the deletion in that
    // case.
    if (change.state == AccountState::deleted && !accounts_.merged_of(change.account).empty()) {
        const std::vector<AccountNumber> numbers = accounts_.numbers_of(change.account);
        for (const auto& lot : auctions()) {
            const auto has_offer = [&lot](AccountNumber number) {
                return !hides_its_bids(*lot) && has_standing_offer(*lot, name_of_account(number));
            };
            if (std::count_if(numbers.begin(), numbers.end(), has_offer) > 1)
                return {.code = OutcomeCode::has_bids};
        }
    }
    Outcome outcome = decide<SetAccount>(change, command);
    if (outcome.code != OutcomeCode::accounts_changed) return outcome;
    if (change.state == AccountState::deleted &&
        command.rules_version >= Command::rules_with_strict_corrections) {
        void_bids_of_deleted(change.account, command);
        remove_guest(change.account);
        decide(RemoveCard{change.account}, command);
    }
    if (change.state == AccountState::suspended &&
        command.rules_version >= Command::rules_with_strict_live_acts) {
        void_bids_on_block(change.account, command);
    }
    return outcome;
}

Outcome AuctionBook::decide(const ChangePeople& people, const Command& command) {
    Outcome outcome = decide<ChangePeople>(people, command);
    if (outcome.code != OutcomeCode::accounts_changed) return outcome;
    for (const auto& change : people.changes) {
        if (!change.ends_access) continue;
        end_consents(change.account);
        if (command.rules_version >= Command::rules_with_ordered_revocations) {
            forget_invitations(change.account);
        }
    }
    return outcome;
}

// A deleted account cannot be billed, so its bids must not win, either now or after a higher bid is
// removed. The hammer is checked separately, because a winner in the room who was identified only
// at the hammer may have made no offer.
void AuctionBook::void_bids_of_deleted(AccountNumber account, const Command& command) {
    for (const AccountNumber number : accounts_.numbers_of(account)) {
        const std::string bidder = name_of_account(number);
        for (const auto& lot : auctions()) {
            const bool awaits_finish = lot->live() != nullptr && !is_over(lot->status) &&
                                       is_knocked_down_to(*lot->live(), bidder);
            if (awaits_finish || has_standing_offer(*lot, bidder)) {
                void_all_bids(*lot, bidder, command);
            }
        }
    }
}

// Voids a suspended account's bids on the lots that are on the block. A suspension can be lifted,
// so maximums on upcoming lots stay until those lots are opened. One log entry adds only one line
// to a proof, so bids under a second account number are voided by the clerk's next act.
void AuctionBook::void_bids_on_block(AccountNumber account, const Command& command) {
    for (const auto& [id, sale] : sales_.all()) {
        const Auction* const lot = find(sale.on_block);
        if (lot == nullptr || lot->live()->now.stage != LiveStage::on_block) continue;
        const std::vector<Offer> offers = named_offers(*lot->live());
        const auto is_own = [&](const std::string& bidder) {
            return accounts_.person(bidder).is(account);
        };
        const auto latest = std::find_if(offers.rbegin(), offers.rend(),
                                         [&](const Offer& offer) { return is_own(offer.bidder); });
        if (latest == offers.rend()) continue;
        const std::string leader = lot->highest_bidder();
        void_all_bids(*lot, is_own(leader) ? leader : latest->bidder, command);
    }
}

void AuctionBook::void_all_bids(const Auction& lot, const std::string& bidder,
                                const Command& command) {
    if (is_locked(lot.id)) return;
    Auction& auction = auctions_.to_change(lot);
    const CorrectAuction voiding{auction.id, CorrectionKind::void_bid, CorrectionReason::other,
                                 bidder, true};
    if (decide(auction, voiding, command).code != OutcomeCode::accepted) return;
    add_act(auction, voiding, command.caller.value_or(""));
}

Outcome AuctionBook::decide(const RequireAccounts&, const Command&) {
    for (const auto& auction : auctions()) {
        if (!is_over(auction->status)) auctions_.to_change(*auction).needs_account = true;
    }
    return {.code = OutcomeCode::accepted};
}

Outcome AuctionBook::decide(const QueueMessages& queued, const Command&) {
    const bool is_added = messages_.add(queued, last_index_, time_us_);
    return {.code = is_added ? OutcomeCode::accepted : OutcomeCode::ignored};
}

}  // namespace gavel::auction
