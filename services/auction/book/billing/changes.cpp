#include "services/auction/book/billing/changes.h"

#include <utility>

#include "services/auction/book/billing/discounts.h"
#include "services/auction/book/command.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/rules/discounts.h"

namespace gavel::auction {

void shrink_discounts(const Sale& sale, Party& buyer) {
    fit_discounts_to_lines(sale, buyer);
    if (sale.ledger.issues_receipts) fit_discounts_to_rates(sale, buyer);
    for (auto line = buyer.free_lines.rbegin(); line != buyer.free_lines.rend(); ++line) {
        if (!is_for_bill(*line)) continue;
        const std::int64_t given = -std::exchange(line->units, 0);
        const Charges without = position_of(sale, buyer);
        if (without.total() < 0) continue;
        const Percent rate = buyer.is_exempt ? 0 : line->tax;
        line->units = -static_cast<std::int64_t>(
            largest_discount(without.taxes.at(rate).net, rate, given, without.total(),
                             sale.details.currency.smallest_units()));
        break;
    }
    std::erase_if(buyer.free_lines,
                  [](const InvoiceLine& line) { return is_for_bill(line) && line.units == 0; });
}

void note_result(Sale& sale, const Auction& auction, const AccountTable& accounts,
                 std::uint64_t index, std::int64_t now_us, std::uint8_t rules_version) {
    Ledger& ledger = sale.ledger;
    const auto lot = ledger.lots.find(auction.id);
    const auto former =
        lot == ledger.lots.end() ? ledger.parties.end() : ledger.parties.find(lot->second.buyer);
    ledger.note(auction, accounts, index, now_us, rules_version);
    if (rules_version >= Command::rules_with_complete_documents && former != ledger.parties.end() &&
        former->second.changed_index == index) {
        shrink_discounts(sale, former->second);
    }
}

void change_details(Sale& sale, SaleDetails details, std::uint64_t index,
                    std::uint8_t rules_version) {
    const SaleDetails former = std::exchange(sale.details, std::move(details));
    const bool changes_fees = former.fees != sale.details.fees;
    if (changes_fees) sale.ledger.fees_index = index;
    if (rules_version < Command::rules_with_complete_documents) return;
    for (auto& [id, party] : sale.ledger.parties) {
        if (changes_fees) shrink_discounts(sale, party);
        for (Document& document : party.documents) {
            if (!document.sale_name.empty()) continue;
            document.sale_name = former.name;
            document.time_zone = former.time_zone;
        }
    }
}

}  // namespace gavel::auction
