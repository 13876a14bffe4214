#include "services/auction/book/sums/allocation.h"

#include <algorithm>
#include <functional>
#include <map>
#include <tuple>
#include <utility>

#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/purchases.h"
#include "services/auction/book/sums/reductions.h"

namespace gavel::auction {
namespace {

class PaymentAllocator {
  public:
    PaymentAllocator(const Sale& sale, const Party& buyer)
        : sale_(sale),
          buyer_(buyer),
          payments_(buyer.payments),
          total_(sale.details.currency.smallest_units()) {}

    Allocation run() {
        for (const Payment& payment : payments_) {
            const Units money = payment.stands() ? std::max<Units>(payment.units, 0) : 0;
            result_.uses.push_back({payment.order, 0, money});
        }
        add_lines();

        for (std::size_t i = 0; i < payments_.size(); ++i) {
            if (!payments_[i].stands()) continue;
            if (is_repaid_refund(i)) {
                result_.uses[i + 1].left = 0;
            } else if (payments_[i].units < 0) {
                deduct_refund(i);
            }
        }
        for (std::size_t i = 0; i < payments_.size(); ++i) pay_own_lines(i);
        // A merge or a late entry must not give the money of a certified gift to a second one.
        pay_lines([](const Payment& payment, const Line& line) {
            return payment.arrived_us() == line.certified_us && !line.has_rejoined();
        });
        pay_lines([](const Payment& payment, const Line& line) {
            return payment.arrived_us() < line.certified_us && !line.has_rejoined();
        });
        pay_remaining_lines();
        spend_discounts();
        return result_;
    }

  private:
    using Line = Allocation::Line;
    static constexpr std::int64_t repaid_within_us = 86'400'000'000;

    static bool is_near(Units a, Units b, std::int64_t tolerance) {
        return a - b <= tolerance && b - a <= tolerance;
    }

    std::int64_t time_of(const InvoiceLine& line) const {
        if (is_of_lot(line.kind)) {
            const LedgerLot& lot = sale_.ledger.lots.at(line.id);
            return std::max(lot.ended_us, lot.awarded_us);
        }
        return line.order != 0 ? sale_.ledger.order(line.order).time_us : line.added_us;
    }

    std::int64_t joined_us(const InvoiceLine& line) const {
        const std::int64_t stored_us =
            is_of_lot(line.kind) ? sale_.ledger.lots.at(line.id).joined_us : line.joined_us;
        return std::max(stored_us, time_of(line));
    }

    std::int64_t certified_us(const InvoiceLine& line) const {
        GiftLine wanted;
        wanted.kind = line.kind;
        wanted.id = line.id;
        return certified_time_of(wanted, buyer_.receipts, buyer_.waiting_receipts).value_or(0);
    }

    // The other taxed lines of the order's purchase. One payment covers them all, so the line that
    // is paid last bears the rounding of each.
    std::int64_t taxed_lines_beside(OrderId order) const {
        const OrderId purchase = purchase_of(sale_.ledger, order);
        return std::ranges::count_if(buyer_.free_lines, [&](const InvoiceLine& other) {
            return other.tax != 0 && other.order != order &&
                   purchase_of(sale_.ledger, other.order) == purchase;
        });
    }

    // From format 35 on, a line costs what it has added to the total, so the lines and the
    // discounts add up to the total without a difference from rounding.
    void add_lines() {
        Charges position = position_of(sale_, buyer_);
        unpaid_ = position.total();
        if (sale_.ledger.has_one_allocation) {
            std::ranges::stable_sort(position.lines, {}, [this](const InvoiceLine& line) {
                return std::pair(joined_us(line), time_of(line));
            });
            for (const InvoiceLine& line : position.lines) {
                if (is_for_bill(line)) discounts_ -= total_.add(line);
            }
        }
        for (const InvoiceLine& line : position.lines) add_line(line);
        std::ranges::stable_sort(result_.lines, {}, &Line::joined_us);
    }

    // In a position, a premium directly follows the hammer price of its lot.
    void add_line(const InvoiceLine& charged) {
        if (charged.kind == LineKind::discount) return;
        if (charged.kind != LineKind::premium) {
            result_.lines.push_back({charged.kind, charged.id, charged.order, time_of(charged),
                                     joined_us(charged), certified_us(charged)});
        }
        const std::int64_t step = sale_.details.currency.smallest_units();
        const auto gross = [&](Units net) { return net + tax_on(net, charged.tax, step); };
        Line& line = result_.lines.back();
        const InvoiceLine left = after_reductions(buyer_, charged);
        line.open += sale_.ledger.has_one_allocation ? total_.add(left) : gross(left.units);
        line.cost = line.open;
        if (charged.tax != 0) line.tolerance += step;
        if (line.order != 0) line.tolerance += step * taxed_lines_beside(line.order);
        if (line.order != 0 && sale_.ledger.order(line.order).is_prepaid) {
            match_older_payment(line, gross(charged.units));
        }
    }

    // Before format 28, a payment did not store its order. It is recognised as the provider's first
    // payment of the order's price since the order was placed.
    void match_older_payment(const Line& line, Units price) {
        const auto is_known = [&](const Payment& payment) {
            return payment.units > 0 && payment.order == purchase_of(sale_.ledger, line.order);
        };
        if (std::any_of(payments_.begin(), payments_.end(), is_known)) return;
        for (std::size_t i = 0; i < payments_.size(); ++i) {
            const Payment& payment = payments_[i];
            if (result_.uses[i].order == 0 && !payment.provider_id.empty() &&
                payment.time_us >= line.added_us && is_near(payment.units, price, line.tolerance)) {
                result_.uses[i].order = purchase_of(sale_.ledger, line.order);
                return;
            }
        }
    }

    // True if the next entry pays this refund back within a day, which leaves gifts their dates.
    // The reversal of a whole payment is different: what follows a bounced cheque is new money.
    bool is_repaid_refund(std::size_t position) const {
        if (position + 1 >= payments_.size()) return false;
        const Payment& refund = payments_[position];
        const Payment& next = payments_[position + 1];
        if (refund.units > 0 || next.units != -refund.units || next.method != refund.method ||
            !refund.provider_id.empty() || !next.provider_id.empty() || next.received_us != 0 ||
            next.time_us - refund.time_us >= repaid_within_us || !next.stands()) {
            return false;
        }
        for (std::size_t i = 0; i < position && refund.order == 0; ++i) {
            const Units left = result_.uses[i].left;
            if (left == next.units || (left > 0 && payments_[i].units == next.units)) return false;
        }
        return true;
    }

    // Takes the refund from the payment that fits it best, and from the next best if that is not
    // enough. An equal amount indicates that the desk has reversed that payment.
    void deduct_refund(std::size_t position) {
        const Payment& refund = payments_[position];
        const auto fit = [&](std::size_t i) {
            const Allocation::Use& use = result_.uses[i];
            const bool is_source =
                refund.source.empty()
                    ? refund.order != 0 && purchase_of(sale_.ledger, refund.order) == use.order
                    : refund.source == payments_[i].provider_id;
            return std::tuple(use.left > 0, is_source, i < position, use.order == 0,
                              use.left == -refund.units, payments_[i].method == refund.method, i);
        };
        for (Units rest = -refund.units; rest > 0;) {
            std::size_t best = 0;
            for (std::size_t i = 1; i < payments_.size(); ++i) {
                if (fit(i) > fit(best)) best = i;
            }
            const Units part = std::min(rest, result_.uses[best].left);
            if (part == 0) return;
            result_.uses[best].left -= part;
            rest -= part;
        }
    }

    // Returns the amount that the line has taken.
    Units spend(std::size_t payment, Line& line) {
        const Units part = std::min({result_.uses[payment].left, line.open, unpaid_});
        if (part <= 0 || line.is_paid()) return 0;
        result_.uses[payment].left -= part;
        line.open -= part;
        unpaid_ -= part;
        line.paid_by.push_back(payment);
        result_.settled_us = std::max(result_.settled_us, payments_[payment].arrived_us());
        return part;
    }

    void pay_own_lines(std::size_t payment) {
        Allocation::Use& use = result_.uses[payment];
        for (Line& line : result_.lines) {
            if (use.order != 0 && purchase_of(sale_.ledger, line.order) == use.order) {
                use.for_order += spend(payment, line);
            } else if (is_of_lot(line.kind) &&
                       sale_.ledger.lots.at(line.id).marked_us == payments_[payment].time_us) {
                spend(payment, line);
            }
        }
    }

    // The payments take turns in the order of their entries, so that a cheque that is entered late
    // does not change what the others have paid.
    void pay_lines(bool (*may_pay)(const Payment&, const Line&)) {
        for (std::size_t i = 0; i < payments_.size(); ++i) {
            take_turn(i, [&](const Line& line) { return may_pay(payments_[i], line); });
        }
    }

    void take_turn(std::size_t payment, const std::function<bool(const Line&)>& may_pay) {
        for (Line& line : result_.lines) {
            if (may_pay(line) && line.joined_us <= payments_[payment].time_us &&
                is_near(line.open, result_.uses[payment].left, line.tolerance)) {
                spend(payment, line);
            }
        }
        for (Line& line : result_.lines) {
            if (may_pay(line)) spend(payment, line);
        }
    }

    // The position of the entry that has undone this payment, from format 35 on.
    std::optional<std::size_t> undo_of(std::size_t payment) const {
        if (payments_[payment].standing != Payment::Standing::undone) return std::nullopt;
        const auto undo = std::ranges::find(payments_, buyer_.id_of_entry(Side::buyer, payment),
                                            &Payment::undoes);
        if (payments_[payment].units < 0 || undo == payments_.end()) return std::nullopt;
        return static_cast<std::size_t>(undo - payments_.begin());
    }

    // An undone payment holds its lines until its undo, so the payments in between keep theirs.
    // Meanwhile no money goes to a line that is newer than the undo.
    void pay_remaining_lines() {
        std::map<std::size_t, std::vector<Units>> held;  // by the undo's position, for each line
        const auto may_pay = [&](const Line& line) {
            return held.empty() || line.joined_us <= payments_[held.rbegin()->first].time_us;
        };
        for (std::size_t i = 0; i < payments_.size(); ++i) {
            if (const auto undo = undo_of(i)) {
                std::vector<Units>& parts = held[*undo];  // may_pay() must know this undo
                parts = hold_lines(i, may_pay);
            } else if (const auto undone = held.extract(i)) {
                for (std::size_t k = 0; k < result_.lines.size(); ++k) {
                    result_.lines[k].open += undone.mapped()[k];
                }
                for (std::size_t earlier = 0; earlier < i; ++earlier) take_turn(earlier, may_pay);
            } else {
                take_turn(i, may_pay);
            }
        }
    }

    // Lets an undone payment take its turn, without a trace. Returns what each line has taken.
    std::vector<Units> hold_lines(std::size_t payment,
                                  const std::function<bool(const Line&)>& may_pay) {
        std::vector<Units> parts;
        for (const Line& line : result_.lines) parts.push_back(line.open);
        const std::int64_t settled_us = result_.settled_us;
        const Units unpaid = std::exchange(unpaid_, payments_[payment].units);
        result_.uses[payment].left = payments_[payment].units;
        take_turn(payment, may_pay);
        result_.uses[payment].left = 0;
        result_.settled_us = settled_us;
        unpaid_ = unpaid;
        for (std::size_t k = 0; k < parts.size(); ++k) {
            parts[k] -= result_.lines[k].open;
            std::erase(result_.lines[k].paid_by, payment);
        }
        return parts;
    }

    void spend_discounts() {
        for (Line& line : result_.lines) {
            if (discounts_ <= 0 || line.is_paid()) continue;
            const Units part = std::min(line.open, discounts_);
            line.open -= part;
            discounts_ -= part;
            line.is_discounted = true;
        }
    }

    const Sale& sale_;
    const Party& buyer_;
    const std::vector<Payment>& payments_;
    Units unpaid_ = 0;     // of the total, which includes the discounts on the whole bill
    Units discounts_ = 0;  // on the whole bill, with tax; the part that covers no line yet
    RunningTotal total_;
    Allocation result_;
};

}  // namespace

const Allocation::Line* Allocation::find(bool is_lot, std::uint64_t id) const {
    const auto found = std::find_if(lines.begin(), lines.end(), [&](const Line& line) {
        return is_of_lot(line.kind) == is_lot && line.id == id;
    });
    return found == lines.end() ? nullptr : &*found;
}

std::optional<std::int64_t> certified_time_of(const GiftLine& gift,
                                              const std::vector<GiftReceipt>& issued,
                                              const std::vector<Gifts>& waiting) {
    for (const GiftReceipt& receipt : issued) {
        if (!receipt.is_in_force()) continue;
        if (const GiftLine* const same = receipt.gifts.find(gift)) return same->time_us;
    }
    for (const Gifts& gifts : waiting) {
        if (const GiftLine* const same = gifts.find(gift)) return same->time_us;
    }
    return std::nullopt;
}

Allocation allocation_of(const Sale& sale, const Party& buyer) {
    return PaymentAllocator(sale, buyer).run();
}

std::int64_t time_behind_paid_lines(const Sale& sale, const Party& buyer, bool is_lot,
                                    std::uint64_t id) {
    const Allocation allocation = allocation_of(sale, buyer);
    const Allocation::Line* const own = allocation.find(is_lot, id);
    for (auto line = allocation.lines.rbegin(); own != nullptr && &*line != own; ++line) {
        if (line->is_paid()) return line->joined_us + 1;
    }
    return 0;
}

}  // namespace gavel::auction
