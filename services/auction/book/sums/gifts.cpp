#include "services/auction/book/sums/gifts.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "services/auction/book/sums/gift_dates.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

// Returns the part of an order's remaining amount that pays for the units which the buyer still
// has. The rest is a fee that the house has kept of the returned units.
std::int64_t cost_of_kept_units(const Sale& sale, const Party& buyer, const InvoiceLine& line) {
    const std::int64_t step = sale.details.currency.smallest_units();
    std::int64_t quantity = sale.ledger.order(line.order).quantity;
    std::int64_t charged = line.units;
    std::int64_t cost = line.units;
    for (const InvoiceLine& discount : buyer.free_lines) {
        if (!is_named_by(line, discount.reduces)) continue;
        const std::int64_t returned = discount.reduces.quantity;
        if (returned >= quantity) return 0;
        cost -= static_cast<std::int64_t>(Units{cost} * returned / quantity) / step * step;
        quantity -= returned;
        charged += discount.units;
        cost = std::min(cost, charged);
    }
    return cost;
}

// True for a free ticket that came with a gift. The giver has received it in return, so her receipt
// must list it.
bool came_with_gift(const Sale& sale, const Party& buyer, OrderId id) {
    const Ledger& ledger = sale.ledger;
    const Order& ticket = ledger.order(id);
    if (!ticket.offsets_gifts || sale.items.at(ticket.item).details.value == 0) return false;
    return std::ranges::any_of(buyer.free_lines, [&](const InvoiceLine& line) {
        return line.kind == LineKind::gift && ledger.order(line.order).returned == 0 &&
               purchase_of(ledger, line.order) == purchase_of(ledger, id);
    });
}

// What goods are worth above their price is paid by the gifts of the same purchase.
void offset_gifts(Gifts& gifts, const Ledger& ledger, const Party& buyer) {
    const auto purchase_behind = [&](const GiftLine& line) -> OrderId {
        const OrderId id = std::ranges::find(buyer.free_lines, line.id, &InvoiceLine::id)->order;
        return ledger.order(id).offsets_gifts ? purchase_of(ledger, id) : 0;
    };
    std::map<OrderId, Units> excess;
    for (const GiftLine& line : gifts.lines) {
        if (line.kind != LineKind::item || line.value <= line.units) continue;
        if (const OrderId purchase = purchase_behind(line)) {
            excess[purchase] += line.value.value_or(0) - line.units;
        }
    }
    for (GiftLine& line : gifts.lines) {
        if (line.kind != LineKind::gift || excess.empty()) continue;
        Units& left = excess[purchase_behind(line)];
        const auto part = static_cast<std::int64_t>(std::min<Units>(left, line.gift));
        line.gift -= part;
        left -= part;
    }
}

Gifts gifts_in(const Sale& sale, const Party& buyer, bool leaves_out_consignors) {
    Gifts gifts;
    for (const InvoiceLine& charged : position_of(sale, buyer).lines) {
        if (is_for_bill(charged)) {
            gifts.discount -= charged.units;
        }
        GiftLine line{charged.kind, charged.id, charged.text, "", charged.units, 0};
        std::int64_t not_kept = 0;
        if (charged.kind == LineKind::hammer) {
            const LedgerLot& lot = sale.ledger.lots.at(charged.id);
            line.text = lot.label.title;
            line.lot_number = lot.label.lot_number;
            line.value = lot.value_units;
            line.time_us = lot.ended_us;
            if (leaves_out_consignors) not_kept = passed_on(sale, lot);
        } else if (charged.order != 0) {
            const Order& order = sale.ledger.order(charged.order);
            if (order.amount == 0 && !came_with_gift(sale, buyer, charged.order)) continue;
            if (order.standing_quantity() == 0 &&
                (buyer.has_separate_receipts || order.standing_amount() == 0)) {
                continue;
            }
            line.time_us = order.time_us;
            if (charged.kind == LineKind::item) {
                line.text = text_of_units(sale.ledger, charged, order.standing_quantity());
                line.value = sale.items.at(order.item).details.value;
            }
            if (line.value) {
                line.value = static_cast<std::int64_t>(
                    std::min<Units>(Units{*line.value} * order.standing_quantity(), INT64_MAX));
            }
        } else if (charged.kind != LineKind::donation) {
            continue;
        }
        line.units = charged.kind == LineKind::item && buyer.has_separate_receipts
                         ? cost_of_kept_units(sale, buyer, charged)
                         : charged.units - reduction_of(buyer, charged);
        if (line.value) {
            line.gift = std::max<std::int64_t>(line.units - std::max(*line.value, not_kept), 0);
        }
        gifts.lines.push_back(std::move(line));
    }
    offset_gifts(gifts, sale.ledger, buyer);
    return gifts;
}

}  // namespace

std::int64_t passed_on(const Sale& sale, const LedgerLot& lot) {
    if (lot.consignor.is_nobody()) return 0;
    const Tiers& tiers = commission_of(sale, sale.ledger.party(lot.consignor));
    return lot.price_units - commission_on(lot.price_units, tiers, sale.details.fees,
                                           sale.details.currency.smallest_units());
}

Gifts gifts_of(const Sale& sale, const Party& buyer) {
    Gifts gifts = gifts_in(sale, buyer, true);
    // Before format 22, a discount at a tax rate that no other line used made the tax negative.
    // That amount counts as a further discount.
    gifts.discount -= std::min<Units>(position_of(sale, buyer).tax(), 0);
    return gifts;
}

bool has_unchanged_lines(const Gifts& certified, const Gifts& now) {
    return std::all_of(certified.lines.begin(), certified.lines.end(), [&](const GiftLine& line) {
        const GiftLine* const same = now.find(line);
        return same != nullptr && same->units == line.units && same->value == line.value &&
               same->gift == line.gift;
    });
}

Units waiting_gift(const Party& buyer) {
    Units sum = 0;
    for (const Gifts& gifts : buyer.waiting_receipts) sum += gifts.gift();
    return sum;
}

std::optional<DueReceipt> joint_receipt(const Sale& sale, const Party& buyer,
                                        std::int64_t donated_us, bool replaces_all) {
    const Gifts now = gifts_of(sale, buyer);
    const bool is_settled = balance_of(sale, buyer) <= 0;
    const Units paid = sum_of(buyer.payments);
    DueReceipt due;
    Gifts kept;
    Gifts replaced;
    // The oldest receipts are kept where possible, since their givers may already have filed them.
    for (std::size_t i = 0; i < buyer.receipts.size(); ++i) {
        if (!buyer.receipts[i].is_in_force()) continue;
        const Gifts& certified = buyer.receipts[i].gifts;
        const bool is_right = has_unchanged_lines(certified, now) &&
                              kept.discount + certified.discount <= now.discount &&
                              kept.gift() + certified.gift() <= now.gift() &&
                              (is_settled || kept.cost() + certified.cost() <= paid);
        const bool stays = is_right && !replaces_all;
        (stays ? kept : replaced).add(certified);
        if (!stays) due.replaces.push_back(i);
    }

    const GiftDates dates(sale, buyer, donated_us, false);
    for (GiftLine line : now.lines) {
        const GiftLine* const earlier = replaced.find(line);
        if (kept.find(line) != nullptr || (earlier == nullptr && !is_settled)) continue;
        line.time_us = earlier != nullptr ? earlier->time_us : dates.time_of(line);
        due.gifts.lines.push_back(std::move(line));
    }
    due.gifts.discount = now.discount - kept.discount;
    const bool is_paid = is_settled || kept.cost() + due.gifts.cost() <= paid;
    // When the buyer has the maximum number of receipts, no new gifts are certified, but earlier
    // receipts can still be withdrawn.
    if (!is_paid || due.gifts.gift() == 0 || buyer.receipts.size() >= limits::max_documents) {
        due.gifts = {};
    }
    if (due.gifts.lines.empty() && due.replaces.empty()) return std::nullopt;
    if (!due.replaces.empty()) due.named_as = due.replaces.back();
    return due;
}

Units gift_of_format_21(const Sale& sale, const Party& buyer) {
    return gifts_in(sale, buyer, false).gift();
}

bool has_prepaid_gift(const Sale& sale, const Party& buyer) {
    const auto last = std::find_if(buyer.payments.rbegin(), buyer.payments.rend(),
                                   [](const Payment& payment) { return payment.units > 0; });
    if (last == buyer.payments.rend() || balance_of(sale, buyer) > 0) return false;
    const auto is_later_gift = [&](const GiftLine& line) {
        return line.gift != 0 && last->time_us < line.time_us;
    };
    const Gifts gifts = gifts_in(sale, buyer, false);
    return gifts.gift() > 0 && std::any_of(gifts.lines.begin(), gifts.lines.end(), is_later_gift);
}

std::optional<GiftReceipt> unnumbered_receipt(const Sale& sale, const Party& buyer) {
    if (buyer.payments.empty() || balance_of(sale, buyer) > 0) return std::nullopt;
    GiftReceipt receipt{.time_us = paid_in_full_us(sale, buyer),
                        .gifts = gifts_of(sale, buyer),
                        .bidder = buyer.bidder,
                        .people_version = INT64_MAX,
                        .sale_name = sale.details.name,
                        .time_zone = sale.details.time_zone};
    if (receipt.gifts.gift() == 0) return std::nullopt;
    for (GiftLine& line : receipt.gifts.lines) line.time_us = receipt.time_us;
    return receipt;
}

}  // namespace gavel::auction
