#include "services/auction/api/tickets/companion_erasure.h"

#include <utility>
#include <vector>

#include "services/auction/api/house_tasks.h"
#include "services/auction/api/tickets/seat_texts.h"
#include "services/auction/attachments/people.h"

namespace gavel::auction {
namespace {

// Skips the seats of deleted buyers, because the erasure of a buyer's record removes their texts.
std::vector<People::Change> erasures_in(const Sale& sale, const AuctionBook& book,
                                        AccountNumber deleted) {
    const AccountTable& accounts = book.accounts();
    std::vector<People::Change> changes;
    for (const auto& [id, marks] : sale.ledger.seats) {
        if (marks.account == 0 || !accounts.person(deleted).is(marks.account)) continue;
        const AccountNumber buyer =
            accounts.holder_of(account_named(sale.ledger.order(id.order).bidder));
        if (buyer == 0 || accounts.find(buyer)->state == AccountState::deleted) continue;
        // An interrupted merge may have left the texts in the record of a merged account.
        changes.push_back({.account = buyer, .patch = {}, .is_merge = true});
        changes.emplace_back().edits[buyer] = [sale_id = sale.id,
                                               seat = id](nlohmann::json person) {
            return without_seat_texts(std::move(person), sale_id, seat);
        };
    }
    return changes;
}

}  // namespace

Task<> erase_seats_of_companion(AuctionHouse* house, People* people, AccountNumber deleted) {
    std::vector<SaleId> ids;
    for (const auto& [id, sale] : house->live().book().sales().all()) {
        if (sale.has_archived_ledger() ? !sale.items.empty() : !sale.ledger.seats.empty())
            ids.push_back(id);
    }
    for (const SaleId id : ids) {
        const LedgerRead read = co_await read_sale(*house, id);
        const Sale* const sale = read.sales().find(id);
        if (sale == nullptr) continue;
        const auto changes = erasures_in(*sale, house->live().book(), deleted);
        for (const People::Change& change : changes) co_await people->change(change);
    }
}

}  // namespace gavel::auction
