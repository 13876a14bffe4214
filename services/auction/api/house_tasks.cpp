#include "services/auction/api/house_tasks.h"

#include <utility>

#include "services/auction/api/answers.h"
#include "services/auction/api/lots/auction_list.h"
#include "services/auction/attachments/submit_task.h"

namespace gavel::auction {

void require_caught_up(const AuctionHouse& house) {
    const SubmitError missing = house.not_caught_up();
    if (missing != SubmitError::none) throw HTTPError(answer_for(missing));
}

Task<> submit_and_pause(AuctionHouse* house, Action action) {
    const LogResult logged = co_await submit_command(*house, std::move(action));
    if (!logged.outcome) throw HTTPError(answer_for(logged.error));
    co_await next_turn(house->scheduler());
}

LedgerRead::LedgerRead(SaleId id, const SalesWithLedgers* sales) : id_(id) {
    if (sales != nullptr) sales_ = *sales;
}

const SalesWithLedgers& LedgerRead::sales() const {
    if (!sales_) throw HTTPError(archive_unavailable());
    return *sales_;
}

const Sale& LedgerRead::sale() const {
    const Sale* const found = sales().find(id_);
    if (found == nullptr) throw HTTPError(404, no_sale_message);
    return *found;
}

Task<LedgerRead> read_sale(AuctionHouse& house, SaleId id) {
    return task_from<LedgerRead>([&](const auto& done) {
        house.ledgers().read(id, [id, done](const SalesWithLedgers* sales) { done(id, sales); });
    });
}

Task<LedgerRead> read_sales(AuctionHouse& house, const std::set<SaleId>& ids,
                            const ArchivedLedgers::IsWanted& is_wanted) {
    return task_from<LedgerRead>([&](const auto& done) {
        house.ledgers().read(ids, is_wanted,
                             [done](const SalesWithLedgers* sales) { done(SaleId{0}, sales); });
    });
}

Task<AuctionHouse::ArchiveRead> read_archived_lot(AuctionHouse& house, AuctionId id) {
    return task_from<AuctionHouse::ArchiveRead>(
        [&](const auto& done) { house.read_archived(id, done); });
}

Task<bool> visit_archived_lots(AuctionHouse& house, std::vector<AuctionId> ids,
                               const std::function<void(const Auction&)>& visit) {
    return task_from<bool>(
        [&](const auto& done) { visit_archived(house, std::move(ids), visit, done); });
}

}  // namespace gavel::auction
