#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/money.h"
#include "services/auction/book/sale/ledger.h"

// The actions on the ledger of a sale. `party` is a buyer or a consignor by the name that appears
// on lots, like "#42".
namespace gavel::auction {

struct AddInvoiceLine {
    SaleId sale_id = 0;
    std::string party;
    LineKind kind = LineKind::charge;  // of a free line
    Money amount;                      // positive also for a discount
    Percent tax = 0;
    std::string text = {};
    Side side = Side::buyer;  // a consignor gets only charges
    // The rest is for discounts.
    ReducedLine reduces = {};
    bool is_in_full = false;       // ignores `amount`: the full cost of the line or returned units
    bool has_no_rate = false;      // `tax` is not used; set by the log's owner from format 22 on
    std::string address_key = {};  // of shipping, as in ChangeDelivery
    bool notifies = false;         // a buyer whose seats change gets a mail
    bool operator==(const AddInvoiceLine&) const = default;
};

struct RemoveInvoiceLine {
    SaleId sale_id = 0;
    std::string party;
    std::uint64_t line = 0;  // InvoiceLine::id of a free line
    Side side = Side::buyer;
    bool notifies = false;  // as in AddInvoiceLine
    bool operator==(const RemoveInvoiceLine&) const = default;
};

// Issues a document for everything that the party's earlier documents do not cover.
struct IssueInvoices {
    SaleId sale_id = 0;
    std::string party;  // "": all parties
    Side side = Side::buyer;
    bool replaces = false;     // cancels the earlier documents of one party first
    bool of_receipts = false;  // it replaces the party's gift receipts, and not its invoice
    bool operator==(const IssueInvoices&) const = default;
};

// The payment, its donation and the payments of other invoices are all recorded, or none is.
struct RecordPayment {
    struct OtherInvoice {
        std::string party;
        std::int64_t units = 0;          // positive, and in addition to those of the payment
        std::int64_t balance_units = 0;  // that the caller has seen; 0: any
        bool operator==(const OtherInvoice&) const = default;
    };

    SaleId sale_id = 0;
    std::string party;
    std::int64_t units = 0;  // not 0; negative: the money goes the other way
    PaymentMethod method = PaymentMethod::other;
    bool is_payout = false;        // from the house to a consignor
    bool is_advance = false;       // a payout that may exceed the balance
    bool reduces_price = false;    // a refund with discounts, so that it reopens no debt
    bool is_credit = false;        // a payment that may exceed the balance
    std::string provider_id = {};  // unique in the house; it implies is_credit
    ReducedLine reduces = {};      // with reduces_price
    // These four are only for money that a buyer pays.
    std::string received_on = {};     // like 2026-12-31
    std::int64_t received_us = 0;     // noon of that day, since the book knows no time zones
    std::int64_t donation_units = 0;  // the part of `units` that is added to the bill as a donation
    std::vector<OtherInvoice> others = {};
    // It takes back the desk's newest standing entry with this method and the opposite amount.
    bool is_undo = false;
    std::set<AuctionId> collected = {};  // lots on these invoices that the desk hands over
    // A refund whose caller has not said whether the price is reduced, or a payout that is not an
    // advance. It is refused if somebody could lose money. The log's owner sets it from format 36.
    bool is_undecided = false;
    bool is_live = false;  // of such a payout: the sale takes real cards, so test payments are void
    bool operator==(const RecordPayment&) const = default;
};

// Says whether the buyer owes her undecided refunds again (billing/invoices/refunds.h).
struct DecideRefunds {
    SaleId sale_id = 0;
    std::string party;
    bool reduces_price = false;
    bool operator==(const DecideRefunds&) const = default;
};

// Takes back the act to which this entry belongs (billing/invoices/undoing.h).
struct UndoPayment {
    SaleId sale_id = 0;
    PaymentId payment = 0;
    Side side = Side::buyer;  // of the entry; it decides who has the right to the action
    bool operator==(const UndoPayment&) const = default;
};

// Values that are absent stay.
struct SetPartyTerms {
    SaleId sale_id = 0;
    std::string party;
    std::optional<bool> is_exempt = {};
    std::optional<std::optional<Tiers>> commission = {};
    std::optional<std::string> exemption = {};
    bool operator==(const SetPartyTerms&) const = default;
};

// One step in the delivery of a buyer's lots.
struct ChangeDelivery {
    enum class Step : std::uint8_t { collect, deliver, set_postage, send };

    SaleId sale_id = 0;
    std::string party;
    Step step = Step::collect;
    std::int64_t postage_units = 0;  // of the whole parcel, so it replaces an earlier postage
    Percent tax = 0;                 // on the postage
    std::string tracking = {};
    // Of the buyer's present address, as in Delivery. The log's owner sets it for the last two
    // steps.
    std::string address_key = {};

    // The buyer may take this step herself.
    bool is_choice() const { return step == Step::collect || step == Step::deliver; }
    bool operator==(const ChangeDelivery&) const = default;
};

// Later documents of all sales get numbers above `last`. After a restore, buyers may have documents
// that the log has lost. This action overrides an earlier SkipInvoiceNumbers, so a mistyped number
// can be corrected until the next document is issued.
struct SkipInvoiceNumbers {
    std::uint64_t last = 0;
    bool operator==(const SkipInvoiceNumbers&) const = default;
};

template <class T>
concept OnLedger = requires(T action) {
    action.party;
};

}  // namespace gavel::auction
