#include "services/auction/house/archived_ledgers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "services/auction/house/auction_house.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

void keep_wanted(Ledger& ledger, const ArchivedLedgers::IsWanted& is_wanted) {
    std::erase_if(ledger.parties,
                  [&](const auto& party) { return !is_wanted(party.first, party.second); });
    // A parcel keeps listing a lot whose sale was voided later.
    std::set<AuctionId> sent;
    for (const auto& [id, party] : ledger.parties) {
        for (const Parcel& parcel : party.delivery.parcels) {
            sent.insert(parcel.lots.begin(), parcel.lots.end());
        }
    }
    std::erase_if(ledger.lots, [&](const auto& lot) {
        return !sent.contains(lot.first) && !ledger.parties.contains(lot.second.buyer) &&
               !ledger.parties.contains(lot.second.consignor);
    });
}

// Copies of sales whose ledgers are being read from the archive.
struct LedgerReading {
    std::map<AuctionId, Sale> missing;  // by the id in the archive
    std::vector<std::shared_ptr<const Sale>> complete;
    ArchivedLedgers::IsWanted is_wanted;  // empty: all parties

    void add(const Sale& sale) {
        const std::uint64_t left_at = sale.archived_ledger.left_at;
        missing[LeftAuction::id_of_ledger(left_at)] = {.id = sale.id,
                                                       .details = sale.details,
                                                       .state = sale.state,
                                                       .archived_ledger = {.left_at = left_at},
                                                       .items = sale.items};
    }
    void take(const std::vector<LeftAuction>& rows) {
        for (const LeftAuction& row : rows) {
            auto waiting = missing.extract(row.id);
            if (waiting.empty()) continue;
            Sale& sale = waiting.mapped();
            sale.ledger = read_ledger(row.state);
            if (is_wanted) keep_wanted(sale.ledger, is_wanted);
            complete.push_back(std::make_shared<const Sale>(std::move(sale)));
        }
    }
};

}  // namespace

const Sale* SalesWithLedgers::find(SaleId id) const {
    const Sale* const sale = sales_->find(id);
    if (sale == nullptr || !sale->has_archived_ledger()) return sale;
    const auto copy = copies_.find(id);
    const bool is_current = copy != copies_.end() &&
                            copy->second->archived_ledger.left_at == sale->archived_ledger.left_at;
    return is_current ? copy->second.get() : nullptr;
}

const SaleTable& ArchivedLedgers::sales() const {
    return house_.live().book().sales();
}

// ---- Reading -----------------------------------------------------------------------------------

SalesWithLedgers ArchivedLedgers::in_memory() const {
    SalesWithLedgers known(sales());
    for (const auto& sale : read_last_) known.copies_[sale->id] = sale;
    return known;
}

void ArchivedLedgers::read(const std::set<SaleId>& ids, const IsWanted& is_wanted,
                           const Read& then) {
    read_missing(in_memory(), ids, is_wanted, then);
}

// Calls itself again after the read, because another ledger may have been archived meanwhile.
void ArchivedLedgers::read_missing(SalesWithLedgers known, const std::set<SaleId>& ids,
                                   const IsWanted& is_wanted, const Read& then) {
    const auto reading = std::make_shared<LedgerReading>();
    for (const SaleId id : ids) {
        const Sale* const sale = sales().find(id);
        if (sale != nullptr && known.find(id) == nullptr) reading->add(*sale);
    }
    if (reading->missing.empty()) return then(&known);
    if (reading->missing.size() > limits::archived_ledgers_in_memory) {
        reading->is_wanted = is_wanted;
    }
    const auto decode_stored = [reading](Archive& archive) {
        for (auto next = reading->missing.begin(); next != reading->missing.end();) {
            reading->take(archive.read((next++)->first));
        }
        return std::vector<LeftAuction>();
    };
    house_.read_archive(decode_stored, [=, this](const auto& unstored) mutable {
        if (unstored) reading->take(*unstored);
        if (!unstored || !reading->missing.empty()) return then(nullptr);
        for (const auto& sale : reading->complete) {
            known.copies_[sale->id] = sale;
            if (!reading->is_wanted) read_last_.push_back(sale);
            if (read_last_.size() > limits::archived_ledgers_in_memory) read_last_.pop_front();
        }
        read_missing(std::move(known), ids, is_wanted, then);
    });
}

// ---- Recalling ---------------------------------------------------------------------------------

void ArchivedLedgers::recall(SaleId id, Recalled then) {
    const Sale* const sale = sales().find(id);
    if (sale == nullptr || !sale->has_archived_ledger()) return then(SubmitError::none);
    std::vector<Recalled>& waiting = waiting_[id];
    if (waiting.size() >= limits::max_waiting_for_ledger) return then(SubmitError::overloaded);
    waiting.push_back(std::move(then));
    if (waiting.size() > 1) return;
    const AuctionId row = LeftAuction::id_of_ledger(sale->archived_ledger.left_at);
    const auto read_checked = [row](Archive& archive) {
        auto found = archive.read(row);
        for (const auto& left : found) read_ledger(left.state);  // keep damaged data out of the log
        return found;
    };
    house_.read_archive(read_checked, [this, id, row](auto found) {
        if (found) std::erase_if(*found, [row](const LeftAuction& left) { return left.id != row; });
        if (!found || found->empty()) return end_recall(id, SubmitError::archive_unreadable);
        append_next(id, std::make_shared<const LeftAuction>(std::move(found->front())));
    });
}

void ArchivedLedgers::append_next(SaleId id, const std::shared_ptr<const LeftAuction>& left) {
    const Sale* const sale = sales().find(id);
    if (sale == nullptr || sale->archived_ledger.left_at != left->left_at) {
        return end_recall(id, SubmitError::none);
    }
    if (sale->archived_ledger.size_bytes != left->state.size()) {
        return end_recall(id, SubmitError::archive_unreadable);
    }
    const std::size_t offset = sale->archived_ledger.recalled.size();
    Command command;
    command.action = RecallLedger{id, left->left_at, offset,
                                  left->state.substr(offset, limits::max_archived_bytes)};
    house_.submit(std::move(command), [this, id, left](SubmitError error, const Outcome*) {
        if (error != SubmitError::none) return end_recall(id, error);
        append_next(id, left);
    });
}

void ArchivedLedgers::end_recall(SaleId id, SubmitError error) {
    const auto waiting = waiting_.extract(id);
    for (const Recalled& then : waiting.mapped()) then(error);
}

}  // namespace gavel::auction
