#include "services/auction/book/sums/due_receipts.h"

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstddef>
#include <map>
#include <set>
#include <utility>

#include "services/auction/book/sums/gift_dates.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/book/sums/reductions.h"
#include "services/auction/rules/catalogue.h"
#include "services/contract/limits.h"

// The gifts of an invoice are divided into portions: one for each receipt on which some of them
// have been, and one for the new gifts. A portion is due if no receipt in force states it.
namespace gavel::auction {
namespace {

struct GiftPortion {
    // If the gifts or the money do not suffice for all portions, the later states lose first.
    enum class State : std::uint8_t { in_force, waiting, fresh, withdrawn };

    State state = State::fresh;
    const Gifts* earlier = nullptr;  // as its receipt states it; null for new gifts
    DueReceipt due = {};
    const Gifts* before_undone_act = nullptr;  // if that act has corrected its receipt

    // The gifts whose lines and share of the discounts it keeps. REQUIRES: it is not fresh
    const Gifts& kept() const {
        return before_undone_act != nullptr ? *before_undone_act : *earlier;
    }
    // Null if the line has not been part of it.
    const GiftLine* find(const GiftLine& line) const {
        const GiftLine* const same = earlier->find(line);
        return same != nullptr ? same : kept().find(line);
    }
    bool is_unchanged() const {
        return earlier != nullptr && earlier->discount == due.gifts.discount &&
               due.gifts.lines.size() <= earlier->lines.size() &&
               has_unchanged_lines(*earlier, due.gifts);
    }
    std::pair<State, std::int64_t> rank() const {
        return {state, earlier == nullptr ? 0 : earlier->lines.front().time_us};
    }
};

// True if a withdrawn gift has needed another payment since its receipt was issued, because money
// went back or its price rose. It then takes the date of that payment.
bool is_paid_anew(const Party& buyer, const GiftReceipt& withdrawn, const GiftLine& line) {
    bool lacks_money = line.units > withdrawn.gifts.find(line)->units;
    for (const Payment& payment : buyer.payments) {
        if (payment.time_us <= withdrawn.time_us) continue;
        if (payment.units > 0 && lacks_money) return true;
        if (payment.units < 0) lacks_money = true;
    }
    return false;
}

// Returns the portions without their lines. A line belongs to the first one that had it before, and
// otherwise to the last one. A receipt that the undone act has withdrawn waits to be issued again.
std::vector<GiftPortion> empty_portions(const Party& buyer, std::uint64_t undone_act) {
    std::vector<GiftPortion> portions;
    for (std::size_t i = 0; i < buyer.receipts.size(); ++i) {
        if (!buyer.receipts[i].is_in_force()) continue;
        portions.push_back({GiftPortion::State::in_force, &buyer.receipts[i].gifts, {{}, {i}, i}});
        if (undone_act == 0 || buyer.receipts[i].act != undone_act) continue;
        const auto corrected =
            std::ranges::find(buyer.receipts, buyer.receipts[i].number, &GiftReceipt::replaced_by);
        if (corrected != buyer.receipts.end())
            portions.back().before_undone_act = &corrected->gifts;
    }
    for (const Gifts& gifts : buyer.waiting_receipts) {
        portions.push_back({GiftPortion::State::waiting, &gifts});
    }
    for (std::size_t i = buyer.receipts.size(); i-- > 0;) {
        if (buyer.receipts[i].replaced_by == 0) continue;
        const auto next =
            std::ranges::find(buyer.receipts, buyer.receipts[i].replaced_by, &GiftReceipt::number);
        const bool returns =
            undone_act != 0 && next != buyer.receipts.end() && next->act == undone_act;
        portions.push_back({returns ? GiftPortion::State::waiting : GiftPortion::State::withdrawn,
                            &buyer.receipts[i].gifts,
                            {{}, {}, i}});
    }
    portions.emplace_back();
    return portions;
}

// Returns the portions with their lines, in the order of their ranks.
std::vector<GiftPortion> portions_of(const Party& buyer, const Gifts& dated,
                                     std::uint64_t undone_act) {
    std::vector<GiftPortion> portions = empty_portions(buyer, undone_act);
    for (GiftLine line : dated.lines) {
        GiftPortion& portion =
            *std::find_if(portions.begin(), portions.end() - 1,
                          [&line](const GiftPortion& one) { return one.find(line) != nullptr; });
        const bool keeps_date =
            portion.state == GiftPortion::State::withdrawn
                ? !is_paid_anew(buyer, buyer.receipts[*portion.due.named_as], line)
                : portion.state != GiftPortion::State::fresh;
        if (keeps_date) line.time_us = portion.find(line)->time_us;
        portion.due.gifts.lines.push_back(std::move(line));
    }
    std::erase_if(portions, [](const GiftPortion& one) {
        return one.due.gifts.lines.empty() && one.due.replaces.empty();
    });
    std::stable_sort(portions.begin(), portions.end(),
                     [](const auto& a, const auto& b) { return a.rank() < b.rank(); });
    return portions;
}

// The part of the gifts' discount whose lines have been removed from the invoice, or have shrunk.
Units lapsed_discount(const Party& buyer, const Gifts& gifts) {
    const std::vector<std::uint64_t>& ids = gifts.discount_lines;
    Units lapsed = ids.empty() ? 0 : gifts.discount;
    for (const InvoiceLine& line : buyer.free_lines) {
        if (std::find(ids.begin(), ids.end(), line.id) != ids.end()) lapsed += line.units;
    }
    return std::max<Units>(lapsed, 0);
}

// Divides the discounts on the whole bill. Each portion keeps its share as long as that discount
// exists. Any other change falls on the last portions, since givers may have filed their older
// receipts.
void share_discount(std::vector<GiftPortion>& portions, const Party& buyer, Units discount) {
    Units rest = discount;
    const auto add = [&rest](Gifts& gifts, Units share) {
        gifts.discount += share;
        rest -= share;
    };
    for (GiftPortion& portion : portions) {
        if (portion.earlier == nullptr) continue;
        add(portion.due.gifts, std::min(portion.kept().discount, portion.due.gifts.gift()));
        portion.due.gifts.discount_lines = portion.kept().discount_lines;
    }
    for (GiftPortion& portion : portions) {
        if (rest >= 0) break;
        add(portion.due.gifts, std::max(rest, -lapsed_discount(buyer, portion.due.gifts)));
    }
    for (auto portion = portions.rbegin(); portion != portions.rend(); ++portion) {
        Gifts& gifts = portion->due.gifts;
        const Units share = std::clamp(rest, -gifts.discount, gifts.gift());
        add(gifts, share);
        if (share <= 0) continue;
        gifts.discount_lines.clear();
        for (const InvoiceLine& line : buyer.free_lines) {
            if (is_for_bill(line)) gifts.discount_lines.push_back(line.id);
        }
    }
}

// Withdraws the receipts that the act has added. A correction is not such a receipt.
void drop_receipts_of(std::uint64_t act, std::vector<GiftPortion>& portions, const Party& buyer) {
    for (GiftPortion& portion : portions) {
        if (portion.state == GiftPortion::State::in_force && portion.before_undone_act == nullptr &&
            buyer.receipts[portion.due.replaces.front()].act == act) {
            portion.due.gifts = {};
        }
    }
}

// While an invoice is open, it gets no new receipts, and keeps only those that its payments cover.
// Those whose cost has risen count last, so that a higher price on one does not withdraw another.
// So do those whose own payment went back, and after an undo those that wait for a name, since the
// undone act may have added them.
void drop_unpaid(std::vector<GiftPortion>& portions, Units paid, const GiftDates& dates,
                 bool is_undo) {
    std::erase_if(portions,
                  [](const auto& one) { return one.state > GiftPortion::State::waiting; });
    std::stable_partition(portions.begin(), portions.end(), [&dates](const GiftPortion& one) {
        return std::ranges::all_of(one.due.gifts.lines,
                                   [&dates](const GiftLine& line) { return dates.is_paid(line); });
    });
    std::stable_partition(portions.begin(), portions.end(), [is_undo](const GiftPortion& one) {
        return one.due.gifts.cost() <= one.kept().cost() && (!is_undo || one.due.named_as);
    });
    for (GiftPortion& portion : portions) {
        Gifts& gifts = portion.due.gifts;
        if (gifts.gift() == 0 || gifts.cost() > paid) gifts = {};
        paid -= gifts.cost();
    }
}

// The years into which the gifts fall in any time zone. The book must not read the rules of the
// sale's zone, because they can differ between nodes.
std::set<int> possible_years(const Gifts& gifts) {
    namespace chrono = std::chrono;
    std::set<int> years;
    for (const GiftLine& line : gifts.lines) {
        for (const chrono::hours offset : {chrono::hours(-12), chrono::hours(14)}) {
            const chrono::sys_days day(
                chrono::floor<chrono::days>(chrono::microseconds(line.time_us) + offset));
            years.insert(static_cast<int>(chrono::year_month_day(day).year()));
        }
    }
    return years;
}

// An invoice lists its lots in catalogue order, and then its free lines.
bool precedes_on_invoice(const GiftLine& a, const GiftLine& b) {
    if (is_of_lot(a.kind) != is_of_lot(b.kind)) return is_of_lot(a.kind);
    const auto order = compare_lot_numbers(a.lot_number, b.lot_number);
    return std::is_eq(order) ? a.id < b.id : std::is_lt(order);
}

}  // namespace

std::vector<DueReceipt> due_receipts(const Sale& sale, const Party& buyer, std::int64_t donated_us,
                                     std::uint64_t undone_act) {
    Gifts now = gifts_of(sale, buyer);
    const GiftDates dates(sale, buyer, donated_us, true);
    for (GiftLine& line : now.lines) line.time_us = dates.time_of(line);
    std::vector<GiftPortion> portions = portions_of(buyer, now, undone_act);
    share_discount(portions, buyer, now.discount);
    if (balance_of(sale, buyer) > 0) {
        if (undone_act != 0) drop_receipts_of(undone_act, portions, buyer);
        drop_unpaid(portions, sum_of(buyer.payments), dates, undone_act != 0);
    }

    std::vector<DueReceipt> due;
    for (GiftPortion& portion : portions) {
        const bool is_in_force = portion.state == GiftPortion::State::in_force;
        if (is_in_force && portion.is_unchanged()) continue;
        // When the buyer has the maximum number of receipts, they can still be withdrawn.
        if (portion.due.gifts.gift() == 0 ||
            buyer.receipts.size() + due.size() >= limits::max_documents) {
            if (!is_in_force) continue;
            portion.due.gifts = {};
        }
        due.push_back(std::move(portion.due));
    }
    return due;
}

std::vector<DueReceipt> replacements(const Party& buyer, bool renames) {
    std::vector<DueReceipt> due;
    std::map<std::set<int>, std::size_t> by_years;  // positions in `due`
    for (std::size_t i = 0; i < buyer.receipts.size(); ++i) {
        if (!buyer.receipts[i].is_in_force()) continue;
        const Gifts& gifts = buyer.receipts[i].gifts;
        if (!renames) {
            due.push_back({gifts, {i}, i});
            continue;
        }
        const auto [entry, is_new] = by_years.try_emplace(possible_years(gifts), due.size());
        DueReceipt& joined = is_new ? due.emplace_back() : due[entry->second];
        joined.gifts.add(gifts);
        joined.replaces.push_back(i);
    }
    for (DueReceipt& one : due) {
        std::stable_sort(one.gifts.lines.begin(), one.gifts.lines.end(), precedes_on_invoice);
    }
    return due;
}

}  // namespace gavel::auction
