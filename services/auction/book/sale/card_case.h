#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/currency.h"
#include "services/auction/book/sale/bill_marks.h"
#include "services/auction/rules/invoice_sums.h"

namespace gavel::auction {

// A refund or dispute of a card payment, or a payment that could not be recorded (a mismatch).
struct CardCase {
    enum class Kind : std::uint8_t { refund, dispute, mismatch };
    // The status only advances in this order, so a report that arrives late changes nothing. `done`
    // means that the money has left the house.
    enum class Status : std::uint8_t { open, done, failed };

    Kind kind = Kind::refund;
    Status status = Status::open;
    std::string party = {};
    std::string payment = {};
    std::int64_t units = 0;
    std::string key = {};  // of the intention; "": it began at the provider
    std::string id = {};   // at the provider; "": not known
    std::string reason = {};
    std::string by = {};
    bool reduces_price = false;
    ReducedLine reduces = {};
    std::int64_t time_us = 0;
    std::int64_t changed_us = 0;
    // The currency of `units`, if it differs from the sale's. Such a case is not entered in the
    // ledger automatically.
    std::optional<Currency> currency = {};
    bool is_inquiry = false;   // a dispute that takes no money
    bool is_given_up = false;  // a refund that counts as failed until the provider reports its end
    std::optional<BillMarks> marks = {};  // of an intention, until the provider has the refund
    bool is_decided = false;              // as in Payment

    const std::string& name() const { return key.empty() ? id : key; }
    bool is_pending_refund() const { return kind == Kind::refund && status == Status::open; }
    bool operator==(const CardCase&) const = default;
};

}  // namespace gavel::auction
