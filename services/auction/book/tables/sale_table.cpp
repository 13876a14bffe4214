#include "services/auction/book/tables/sale_table.h"

#include <algorithm>

namespace gavel::auction {

const Sale* SaleTable::find(SaleId id) const {
    const auto found = sales_.find(id);
    return found == sales_.end() ? nullptr : &found->second;
}

Sale* SaleTable::find_mutable(SaleId id) {
    const auto found = sales_.find(id);
    return found == sales_.end() ? nullptr : &found->second;
}

Sale& SaleTable::add(Sale sale) {
    const SaleId id = sale.id;
    Sale& added = sales_.emplace(id, std::move(sale)).first->second;
    watch(id);
    return added;
}

void SaleTable::remove(SaleId id) {
    head_counts_.erase(id);
    resting_.erase({sales_.at(id).resting_since_us, id});
    sales_.erase(id);
    watch(id);
}

SaleTable::Derived SaleTable::derived(SaleId id) const {
    const auto found = derived_.find(id);
    return found == derived_.end() ? Derived() : found->second;
}

void SaleTable::count(const Auction& lot, std::int64_t sold_units, int sign) {
    const SaleId id = lot.sale_id();
    Derived& sums = derived_[id];
    sums.lots_in_book += static_cast<std::uint32_t>(sign);
    if (!is_over(lot.status)) {
        sums.open_lots += static_cast<std::uint32_t>(sign);
        if (lot.live() != nullptr) sums.live_lots += static_cast<std::uint32_t>(sign);
    }
    sums.sold_units += static_cast<std::uint64_t>(sign * sold_units);
    watch(id, sums);
}

std::uint32_t SaleTable::open_lots(SaleId id) const {
    return derived(id).open_lots;
}

std::int64_t SaleTable::total_units(const Sale& sale) const {
    const std::uint64_t units = derived(sale.id).sold_units + sale.archived_units;
    return static_cast<std::int64_t>(std::min<std::uint64_t>(units, INT64_MAX));
}

std::int64_t SaleTable::due_us(SaleId id) const {
    return derived(id).due_us;
}

void SaleTable::watch(SaleId id) {
    watch(id, derived_[id]);
}

void SaleTable::watch(SaleId id, Derived& sums) {
    std::int64_t wanted_us = 0;
    if (const Sale* const sale = find(id)) {
        if (sale->state == SaleState::preview) wanted_us = sale->details.opens_at_us;
        const Sale::Burst& burst = sale->burst;
        if (burst.has_old_ends && (wanted_us == 0 || burst.ends_at_us < wanted_us))
            wanted_us = burst.ends_at_us;
        if (sale->state == SaleState::open && sums.open_lots == 0 && sale->items.empty()) {
            wanted_us = sale->details.closes_at_us;
        }
        if (sale->state == SaleState::closed && !sale->details.is_rehearsal) {
            resting_.erase({sale->resting_since_us, id});
            if (sums.lots_in_book == 0 && !sale->has_archived_ledger())
                resting_.emplace(sale->resting_since_us, id);
        }
    }
    if (wanted_us != sums.due_us) {
        due_.erase({std::exchange(sums.due_us, wanted_us), id});
        if (wanted_us != 0) due_.emplace(wanted_us, id);
    }
    if (sums.lots_in_book == 0 && sums.sold_units == 0 && sums.due_us == 0) derived_.erase(id);
}

Sale* SaleTable::resting_since(std::int64_t until_us) {
    if (resting_.empty() || resting_.begin()->first > until_us) return nullptr;
    return find_mutable(resting_.begin()->second);
}

void SaleTable::rest(Sale& sale, std::int64_t since_us) {
    resting_.erase({std::exchange(sale.resting_since_us, since_us), sale.id});
    watch(sale.id);
}

void SaleTable::watch_all() {
    for (const auto& [id, sale] : sales_) watch(id);
}

}  // namespace gavel::auction
