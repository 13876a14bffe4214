#include "services/auction/book/decisions/restores.h"

#include <algorithm>
#include <type_traits>
#include <variant>

#include "common/base/text.h"
#include "services/auction/book/billing/cards/card_payments.h"
#include "services/auction/book/decisions/transactions.h"

namespace gavel::auction {
namespace {

// Guests whose bids were lost need time to notice that, however short the loss was.
constexpr std::int64_t least_proposed_seconds = 30 * 60;

template <class T, class... Listed>
constexpr bool is_listed_action = (std::is_same_v<T, Listed> || ...);

// Guests would base these actions on bids, stock or bills that may be outdated, or would cause a
// write at the payment provider.
template <class T>
constexpr bool is_only_for_staff_in_wait =
    is_listed_action<T, PlaceBid, PlaceBids, BuyNow, RetractBids, AnswerLotOffer, EditAuction,
                     CloseAuction, PlaceOrder, VoidOrder, AddInvoiceLine, StartCheckout, SaveCard,
                     ChangeDelivery>;

// Assumes that the lost server issued at most two documents of a series for each account and each
// lot, and a thousand for those that the backup lacks. A round number is easy to recognise.
std::uint64_t estimate_last_lost_number(const AuctionBook& book) {
    constexpr std::uint64_t thousand = 1'000;
    const std::uint64_t most = book.billing().highest_number() + thousand +
                               2 * (book.accounts().last() + book.auctions().size());
    return std::min((most + thousand - 1) / thousand * thousand,
                    limits::max_skipped_invoice_number);
}

// The time for which guests could not bid, or for which their bids are missing.
std::int64_t lost_seconds(const AuctionBook& book, std::int64_t now_us) {
    const LastRestore& restore = book.last_restore();
    if (restore.is_waiting) {
        return (book.public_clock().at(now_us) - restore.backup_us) / 1'000'000 -
               restore.extended_seconds;
    }
    const std::string& since_us = book.settings().all().at(superseded_setting).value;
    return (now_us - parse_number<std::int64_t>(since_us).value_or(now_us)) / 1'000'000;
}

}  // namespace

bool is_superseded(const AuctionBook& book) {
    static const std::string name = superseded_setting;
    return book.settings().all().contains(name);
}

bool waits_for_operator(const AuctionBook& book) {
    return book.last_restore().is_waiting || is_superseded(book);
}

bool must_wait_for_restore(const AuctionBook& book, const Command& command) {
    const AuctionId id = auction_of(command.action);
    if (std::holds_alternative<ExpireAuction>(command.action)) return is_held_by_restore(book, id);
    const bool needs_staff = visit_requested(
        command.action, []<class T>(const T&) { return is_only_for_staff_in_wait<T>; });
    if (needs_staff && book.operator_of(command) == nullptr) return true;
    // The staff may close an overdue lot. Other actions would be told that it has ended.
    const bool closes = visit_requested(
        command.action, []<class T>(const T&) { return std::is_same_v<T, CloseAuction>; });
    const Auction* const lot = book.find(id);
    return !closes && lot != nullptr && book.effective_status(*lot) != lot->status;
}

bool is_held_by_restore(const AuctionBook& book, AuctionId id) {
    if (!book.last_restore().is_waiting) return false;
    if (const Auction* const lot = book.find(id)) {
        return book.effective_status(*lot) != AuctionStatus::scheduled;
    }
    const Sale* const sale = book.sales().find(id);
    return sale != nullptr && sale->state != SaleState::preview;
}

RunningLots running_lots(const AuctionBook& book, std::int64_t now_us) {
    RunningLots lots;
    for (const auto& lot : book.auctions()) {
        if (lot->due_us() == 0 || lot->closing_time_us == 0) continue;
        if (lot->status == AuctionStatus::scheduled && lot->due_us() > now_us) continue;
        ++lots.count;
        if (lot->time_is_over(now_us)) ++lots.overdue;
    }
    if (lots.count == 0 || !waits_for_operator(book)) return lots;
    const std::int64_t lost_s = lost_seconds(book, now_us);
    lots.proposed_seconds =
        std::clamp((lost_s + 59) / 60 * 60, least_proposed_seconds, limits::max_extension_seconds);
    return lots;
}

std::size_t count_held_receipts(const AuctionBook& book) {
    if (!book.last_restore().is_waiting && !book.last_restore().awaits_numbers) return 0;
    std::size_t count = 0;
    for (const auto& [id, sale] : book.sales().all()) {
        for (const auto& [party, buyer] : sale.ledger.parties) {
            if (buyer.has_held_receipts) ++count;
        }
    }
    return count;
}

// The backup of a waiting house continues that wait, because it still lacks the same changes.
Outcome AuctionBook::decide(const BeginGeneration& generation, const Command& command) {
    generations_.emplace(last_index_, generation.id);
    accounts_.end_setup_sessions();
    note_restore(billing_context(command));
    // The backup may be restored where there is no coordinator. Otherwise they add theirs again.
    if (command.rules_version >= Command::rules_of_0_8) {
        settings_.apply({added_participants_setting, "", SetSetting::When::exists}, last_index_);
    }
    if (command.rules_version < Command::rules_with_restore_wait) return {};
    if (!restore_.is_waiting) {
        restore_.is_waiting = generation.waits;
        restore_.backup_us = std::max(generation.backup_us, clock_.at(time_us_));
        restore_.extended_seconds = 0;
    }
    restore_.index = last_index_;
    restore_.is_unconfirmed = restore_.awaits_numbers = true;
    restore_.last_lost_number = estimate_last_lost_number(*this);
    if (restore_.is_waiting) {
        // The staff can issue documents during the wait, also indirectly, as by a merge.
        billing_.skip_through(restore_.last_lost_number);
        settings_.mark_changed(last_index_);
    }
    return {};
}

// follow_ledgers() then issues the held receipts. Their mails belong to this entry, so they are
// never dropped.
Outcome AuctionBook::decide(const FinishRestore& finish, const Command& command) {
    if (is_superseded(*this) && command.rules_version >= Command::rules_of_0_8) {
        // This server has lost nothing, so it skips no numbers and drops no mails.
        const std::int64_t seconds =
            finish.extend_seconds.value_or(running_lots(*this, time_us_).proposed_seconds);
        settings_.apply(SetSetting{superseded_setting, ""}, last_index_);
        return seconds == 0 ? Outcome() : decide(ExtendAuctions{seconds}, command);
    }
    if (finish.has_desk_payments) billing_.cards().awaits_desk_payments = false;
    if (!restore_.is_unconfirmed) return {};
    if (finish.last_number || restore_.awaits_numbers) {
        billing_.skip_through(finish.last_number.value_or(restore_.last_lost_number));
    }
    const std::int64_t seconds = finish.extend_seconds.value_or(
        restore_.is_waiting ? running_lots(*this, time_us_).proposed_seconds : 0);
    if (restore_.is_waiting) {
        restore_.resumed_us = clock_.at(time_us_);
        if (!finish.sends_mails) restore_.mails_dropped_through = last_index_ - 1;
        settings_.mark_changed(last_index_);
    }
    restore_.is_waiting = restore_.is_unconfirmed = restore_.awaits_numbers = false;
    return seconds == 0 ? Outcome() : decide(ExtendAuctions{seconds}, command);
}

}  // namespace gavel::auction
