#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/auction/rules/invoice_sums.h"

namespace gavel::auction {

// A line of an invoice that can contain a gift, after the discounts that name it.
struct GiftLine {
    LineKind kind = LineKind::donation;
    std::uint64_t id = 0;  // as in InvoiceLine
    std::string text;      // of a free line, or the title of a lot
    std::string lot_number;
    std::int64_t units = 0;
    std::optional<std::int64_t> value;  // of all its units; if unknown, no part of it is a gift
    std::int64_t gift = 0;
    // Unix time. In Gifts, that of the order or of the lot's end, and 0 for a donation. In a
    // receipt, that of the gift.
    std::int64_t time_us = 0;

    bool is_for_goods() const { return kind == LineKind::hammer || kind == LineKind::item; }
    bool is_same_line(const GiftLine& other) const { return kind == other.kind && id == other.id; }
    bool operator==(const GiftLine&) const = default;
};

// The part of an invoice for which its buyer has got nothing in return. Tax, premium, shipping and
// other charges are left out.
struct Gifts {
    std::vector<GiftLine> lines;
    Units discount = 0;  // for the whole bill; positive
    // The ids of the invoice's discounts from which `discount` was taken; empty before format 28.
    std::vector<std::uint64_t> discount_lines = {};

    void add(const Gifts& more) {
        lines.insert(lines.end(), more.lines.begin(), more.lines.end());
        discount += more.discount;
        discount_lines.insert(discount_lines.end(), more.discount_lines.begin(),
                              more.discount_lines.end());
    }
    // Null if it has no such line.
    const GiftLine* find(const GiftLine& wanted) const {
        for (const GiftLine& line : lines) {
            if (line.is_same_line(wanted)) return &line;
        }
        return nullptr;
    }
    // What the buyer pays for the lines, without tax and premium.
    Units cost() const {
        Units sum = -discount;
        for (const GiftLine& line : lines) sum += line.units;
        return sum;
    }
    Units gift() const {
        Units sum = -discount;
        for (const GiftLine& line : lines) sum += line.gift;
        return std::max<Units>(sum, 0);
    }
    bool operator==(const Gifts&) const = default;
};

// An issued gift receipt. What it states never changes. No line is on two receipts in force.
struct GiftReceipt {
    // 0 for the receipt of an invoice that was paid before format 22, when receipts had no numbers.
    std::uint64_t number = 0;
    std::int64_t time_us = 0;
    Gifts gifts;  // empty in a correction that only withdraws receipts
    // The name and address are those of this account at this version (attachments/people.h). It
    // stays when a merge moves the receipt to another account.
    std::string bidder;
    std::uint64_t people_version = 0;
    std::uint32_t profile = 0;  // the house's, in Ledger::profiles
    std::string sale_name;
    std::string time_zone;          // "": that of the profile
    std::uint64_t replaced_by = 0;  // the number of its correction; 0: it has none
    std::uint64_t act = 0;  // the index of the log entry that has issued it, from format 35 on

    bool is_in_force() const { return replaced_by == 0 && !gifts.lines.empty(); }
    bool operator==(const GiftReceipt&) const = default;
};

}  // namespace gavel::auction
