#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "services/auction/book/sale/sale.h"

// What each party of a sale currently owes or is owed: its position. All of it is computed from the
// ledger and the fees, with the arithmetic of rules/invoice_sums.h.
namespace gavel::auction {

Units sum_of(const std::vector<Payment>& payments);

// These lots of the ledger in catalogue order.
std::vector<AuctionId> in_catalogue_order(const Sale& sale, const std::set<AuctionId>& lots);

// All that the buyer is charged in the sale.
Charges position_of(const Sale& sale, const Party& buyer);
// For a consignor, see proceeds_in().
Charges position_of(const Sale& sale, const Party& party, Side side);
// The part of the position that no document has.
Charges not_issued(const Charges& position, const Party& party, Side side = Side::buyer);
// The index of the first document after the last cancellation.
std::size_t first_in_force(const std::vector<Document>& documents);
Units balance_of(const Sale& sale, const Party& buyer);

const Tiers& commission_of(const Sale& sale, const Party& consignor);
Proceeds proceeds_of(const Sale& sale, const Party& consignor);

// What one of the buyer's lots costs, with premium and tax, and before discounts.
Units cost_of_lot(const Sale& sale, const Party& buyer, AuctionId id);
// The same for a lot that the buyer has not won yet, and that has this price for all its units.
Units cost_at_price(const Sale& sale, const Party& buyer, std::int64_t price_units,
                    std::optional<Percent> hammer_tax);

// The treasurer's sums. total = consignors.total() + income + all tax + free lines
struct SaleReport {
    struct Method {
        Units received = 0;
        Units refunded = 0;
        Units paid_out = 0;  // to consignors
        void add_of_buyer(const Payment& payment) {
            if (payment.counts_as_income()) {
                received += payment.units;
            } else {
                refunded -= payment.units;
            }
        }
        Units net() const { return received - refunded - paid_out; }
    };
    struct Balance {
        const Party* party = nullptr;
        bool is_consignor = false;
        Units units = 0;
    };

    // By LineKind. A discount on a free line counts under the kind of that line.
    std::array<Units, line_kinds.size()> lines{};
    Units tax = 0;  // of buyers
    Units total = 0;
    Units paid = 0;
    std::uint32_t unissued = 0;  // buyers whose documents lack something
    Proceeds consignors;
    Units paid_out = 0;
    Units income = 0;                 // premium, consignors' fees, and the house's own lots
    std::map<Percent, TaxSum> taxes;  // also on commission
    std::array<Method, payment_methods.size()> methods{};
    std::vector<Balance> open_balances;

    Units sum_of(LineKind kind) const { return lines.at(static_cast<std::size_t>(kind)); }
    // Shipping and other charges are left out, since they cover costs.
    Units whole_income() const {
        return income + sum_of(LineKind::discount) + sum_of(LineKind::item) +
               sum_of(LineKind::gift) + sum_of(LineKind::donation);
    }
};
// Borrows the sale's parties.
SaleReport report_of(const Sale& sale);

}  // namespace gavel::auction
