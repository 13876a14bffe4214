#include <utility>
#include <variant>

#include "services/auction/book/action_traits.h"
#include "services/auction/book/auction_book.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/raised.h"

// The part of AuctionBook that moves the ledgers of settled sales to the archive, and recalls them.
// A ledger is archived after the last of its lots and recalled before any of them, so a decision
// about a lot always finds the ledger in the book.
namespace gavel::auction {
namespace {

// Returns the sale whose ledger the action may read or change even if none of the sale's lots is in
// the book, or 0 if there is no such sale.
SaleId ledger_used_by(const Action& action) {
    const auto sale_of = []<class T>(const T& known) -> SaleId {
        static_assert(!OnLedger<T> || traits<T>.ledger == NeededLedger::of_sale,
                      "an action on a party needs the ledger of its sale");
        if constexpr (traits<T>.ledger == NeededLedger::of_sale) {
            return known.sale_id;
        } else if constexpr (traits<T>.ledger == NeededLedger::of_lot) {
            return read_auction(known.state).sale_id();
        } else {
            return 0;
        }
    };
    return std::visit(sale_of, action);
}

}  // namespace

std::optional<Outcome> AuctionBook::use_ledger(const Command& command) {
    if (rules_version_ < Command::rules_with_stored_ledgers) return std::nullopt;
    Sale* const sale = sales_.find_mutable(ledger_used_by(command.action));
    if (sale == nullptr || sale->state != SaleState::closed) return std::nullopt;
    if (sale->has_archived_ledger()) {
        return Outcome{.code = OutcomeCode::ledger_on_disk, .sale_id = sale->id};
    }
    sales_.rest(*sale, time_us_);
    return std::nullopt;
}

// Archives at most one ledger for each log entry. A ledger that cannot be archived yet is examined
// again after another full waiting period.
void AuctionBook::archive_old_ledger(std::vector<LeftAuction>& left) {
    if (rules_version_ < Command::rules_with_stored_ledgers) return;
    Sale* const sale = sales_.resting_since(time_us_ - settings_.archive_after_us());
    if (sale == nullptr) return;
    sales_.rest(*sale, time_us_);
    if (sale->ledger.parties.empty() || !report_of(*sale).open_balances.empty()) return;
    if (billing_.cards().has_order_or_charge_in(sale->id)) return;
    for (const auto& [id, party] : sale->ledger.parties) {
        if (!party.waiting_receipts.empty() || party.has_held_receipts) return;
        if (is_parcel_due(delivery_state(*sale, party))) return;
    }
    std::string state = write_ledger(sale->ledger);
    if (state.size() > limits::max_archived_ledger_bytes) return;

    const Raised raised = raised_in_ledger(*sale);
    const Ledger gone = std::exchange(sale->ledger, {});
    sale->ledger.changed_index = gone.changed_index;
    sale->ledger.fees_index = gone.fees_index;
    sale->archived_ledger = {.left_at = last_index_, .size_bytes = state.size()};
    if (rules_version_ >= Command::rules_with_archived_raised)
        sale->archived_ledger.raised = raised;
    for (const auto& [id, party] : gone.parties) {
        if (id.account != 0) sale->archived_ledger.accounts.push_back(id.account);
    }
    sale->archived_ledger.accounts.shrink_to_fit();
    sale->lots.shrink_to_fit();
    sales_.watch(sale->id);
    left.push_back({LeftAuction::id_of_ledger(last_index_), last_index_, std::move(state)});
}

Outcome AuctionBook::decide(const RecallLedger& recall, const Command&) {
    Sale* const sale = sales_.find_mutable(recall.sale_id);
    if (sale == nullptr || !sale->has_archived_ledger()) return {.code = OutcomeCode::ignored};
    Sale::ArchivedLedger& archived = sale->archived_ledger;
    if (recall.left_at != archived.left_at || recall.offset != archived.recalled.size()) {
        return {.code = OutcomeCode::ignored};
    }
    archived.recalled += recall.piece;
    if (archived.recalled.size() >= archived.size_bytes) {
        sale->ledger = read_ledger(std::exchange(archived, {}).recalled);
        sales_.rest(*sale, time_us_);
    }
    return {.code = OutcomeCode::accepted};
}

}  // namespace gavel::auction
