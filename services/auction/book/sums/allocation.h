#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "services/auction/book/sale/sale.h"

// Which of a buyer's payments has paid for which line of her invoice. Everything that asks whether
// a line is paid follows from it, so a changed result needs a new version of the format.
namespace gavel::auction {

struct Allocation {
    // A free line, or a lot together with its premium.
    struct Line {
        LineKind kind = LineKind::hammer;
        std::uint64_t id = 0;
        OrderId order = 0;
        std::int64_t added_us = 0;      // 0 for a line without an order from before format 28
        std::int64_t joined_us = 0;     // the same, unless it has joined this bill later
        std::int64_t certified_us = 0;  // its date on a valid or waiting gift receipt; 0: none
        Units cost = 0;                 // with tax, after the discounts that name it
        Units open = 0;                 // of the cost
        // Tax is rounded once for the whole bill, so this much may stay open on a paid line.
        std::int64_t tolerance = 0;
        std::vector<std::size_t> paid_by = {};  // positions in Party::payments
        bool is_discounted = false;             // a discount on the whole bill covers some of it

        // It was certified, but was unpaid at a later merge, so it has no claim to any payment.
        bool has_rejoined() const { return joined_us > std::max(added_us, certified_us); }
        bool is_paid() const { return open <= tolerance; }
    };
    // What has become of a payment.
    struct Use {
        OrderId order = 0;    // the first one of the purchase for which it was made
        Units for_order = 0;  // the part that this purchase still costs
        Units left = 0;       // the part that is neither returned nor spent
    };

    std::vector<Line> lines;      // in the order in which they joined the bill
    std::vector<Use> uses;        // one for each of Party::payments
    std::int64_t settled_us = 0;  // the arrival of the last payment that the bill has needed

    // Null if the invoice has no such line.
    const Line* find(bool is_lot, std::uint64_t id) const;
};

// The gift's date on a valid or waiting receipt; nothing if none of them lists it.
std::optional<std::int64_t> certified_time_of(const GiftLine& gift,
                                              const std::vector<GiftReceipt>& issued,
                                              const std::vector<Gifts>& waiting);

// Money that went back is deducted first. Then a payment pays for
// 1. the orders or the marked lots for which it was made,
// 2. otherwise the gifts that are certified for the time of its arrival, or for a later one,
// 3. otherwise a line that was already on the bill and lacks exactly this amount,
// 4. otherwise the oldest open lines.
// From format 35 on, the discounts on the whole bill then cover the oldest lines that are still
// open. A line that is added to the bill comes last, so it never makes another line unpaid.
Allocation allocation_of(const Sale& sale, const Party& buyer);

// The `joined_us` that a line needs before its cost rises, so that it takes no money of a newer
// line that is paid; 0 if there is no such line.
std::int64_t time_behind_paid_lines(const Sale& sale, const Party& buyer, bool is_lot,
                                    std::uint64_t id);

}  // namespace gavel::auction
