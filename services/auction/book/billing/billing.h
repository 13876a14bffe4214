#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale/sale.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/message_table.h"
#include "services/auction/book/tables/settings_table.h"

namespace gavel::auction {

struct DueReceipt;

// Applies commands to the ledgers of sales, and numbers the invoices of all of them. Ledgers are
// private, so it never touches auctions, events or journals, which are public. Part of the book.
// Not thread-safe.
class Billing {
  public:
    // The context in which one command is applied. Borrows the tables.
    struct Context {
        std::uint64_t index;  // of its entry in the log
        std::int64_t log_us;
        std::int64_t unix_us;
        std::string caller;             // like "#7"; "": none
        const SettingsTable& settings;  // a document keeps the profile of the house
        AccountTable& accounts;         // an account with a document keeps its name and address
        MessageTable& messages;         // for buyers whose invoice is issued or paid
        std::uint8_t rules_version;

        bool has_complete_documents() const {
            return rules_version >= Command::rules_with_complete_documents;
        }
        bool has_saved_cards() const { return rules_version >= Command::rules_with_saved_cards; }
        // The key of this entry's call to the provider. It includes the time, because after a
        // restore the same index can belong to another entry.
        std::string intention_key() const {
            return "gavel-" + std::to_string(log_us) + '-' + std::to_string(index);
        }
    };

    // A partly paid invoice, noted before a command that may lower its total. Up to format 21, the
    // command itself announces the invoice as paid if the lower total has settled it.
    struct Debt {
        PartyId buyer;
        std::size_t payments = 0;  // 0: there is no such debt
    };
    static Debt debt_of(const Sale& sale, const PartyId& buyer, const Context& context);
    // Announces the invoice as paid if the debt has gone without a payment.
    static void note_if_cleared(const Sale& sale, const Debt& debt, const Context& context);

    // `sale` is the one that the action names; null if there is none.
    Outcome apply(Sale* sale, const OnLedger auto& action, const Context& context) {
        if (sale == nullptr) return {.code = OutcomeCode::no_such_sale, .sale_id = action.sale_id};
        const Debt debt = debt_of(*sale, PartyId::of(action.party), context);
        Outcome outcome = decide(*sale, action, context);
        note_if_cleared(*sale, debt, context);
        outcome.sale_id = action.sale_id;
        return outcome;
    }
    Outcome apply(const SkipInvoiceNumbers& skip);
    // It refuses nothing: the money has moved already.
    Outcome apply(Sale* sale, const CardFact& fact, const Context& context);
    Outcome apply(const SaveCard& save, const Context& context);
    Outcome apply(Sale* sale, const ChargeCards& wanted, const Context& context);
    Outcome apply(Sale* sale, const GiveUpCharges& wish, const Context& context);
    Outcome apply(const ConfirmRestore&);
    // Nothing if the account can get a page to save a card.
    std::optional<OutcomeCode> refusal_to_save(const SaveCard& save, const AccountTable& accounts,
                                               std::int64_t unix_us) const;
    // The log goes on from a backup, which lacks the card pages that were opened after it.
    void note_restore(const Context& context);
    // Issues a document for everything that the party's earlier documents do not cover, and mails
    // it if it is an invoice. Returns `accepted` also if nothing is due.
    OutcomeCode issue_due(Sale& sale, const PartyId& id, const Context& context,
                          Side side = Side::buyer);
    // From format 22 on, in consequences.cpp. Runs once for each ledger, before its first change.
    // Notes which invoices are open, and stores the gift receipts already sent for the settled
    // ones.
    static void begin_receipts(Sale& sale, const Context& context);
    // After each entry: announces the invoices that it has settled, and issues the gift receipts
    // and corrections that have become due.
    void follow_changes(Sale& sale, const Context& context);
    // Nothing if the order can be placed. `caller` is as in Context.
    std::optional<OutcomeCode> refusal_of_order(const Sale& sale, const PlaceOrder& wanted,
                                                const std::string& caller,
                                                const AccountTable& accounts,
                                                std::int64_t unix_us) const;
    // The orders of a discarded sale no longer count against limits.
    static void release_orders(const Sale& sale, AccountTable& accounts);
    // In billing/invoices/moved_debts.cpp.
    static bool has_room_to_merge(const Sale& sale, const MergeAccounts& both);
    // REQUIRES: the account is merged
    void move_debts(Sale& sale, AccountNumber account, const Context& context);
    // Returns the number of changed lots. REQUIRES: all are sold lots of the sale
    static std::uint32_t mark_lots(Sale& sale, const std::set<AuctionId>& ids,
                                   const MarkSettlement& mark, const Context& context);

    // The last numbers in the house's series of documents. A rehearsal has its own counters.
    std::uint64_t last_issued_number() const { return last_invoice_number_; }
    std::uint64_t last_statement_number() const { return last_statement_number_; }
    std::uint64_t last_receipt_number() const { return last_receipt_number_; }
    std::uint64_t next_number() const {
        return std::max(last_invoice_number_, skipped_through_) + 1;
    }

    const CardTable& cards() const { return cards_; }

    bool operator==(const Billing&) const = default;
    // Snapshots have each Ledger within its sale.
    friend void fields(Is<Billing> auto& billing, auto& codec) {
        codec(billing.last_invoice_number_);
        codec.numbered(field<1, 20>(billing.skipped_through_),        //
                       field<2, 21>(billing.last_statement_number_),  //
                       field<3, 21>(billing.cards_),                  //
                       field<4, 22>(billing.last_receipt_number_));
    }

  private:
    static Outcome decide(Sale& sale, const AddInvoiceLine& add, const Context& context);
    Outcome decide(Sale& sale, const RemoveInvoiceLine& removal, const Context& context);
    static Outcome decide(Sale& sale, const SetPartyTerms& terms, const Context& context);
    Outcome decide(Sale& sale, const RecordPayment& payment, const Context& context);
    // Adds lines to a buyer's invoice, without checks.
    static void add_lines(Sale& sale, Party& buyer, std::vector<InvoiceLine> lines,
                          const Context& context);
    // Records a buyer's payment, without checks. `moved_us` is the Unix time at which the money
    // moved, now or earlier.
    void enter(Sale& sale, const RecordPayment& payment, const Context& context,
               std::int64_t moved_us);
    Outcome decide(Sale& sale, const IssueInvoices& issue, const Context& context);

    // In billing/orders/orders.cpp.
    Outcome decide(Sale& sale, const PlaceOrder& wanted, const Context& context);
    Outcome decide(Sale& sale, const VoidOrder& voided, const Context& context);
    static void charge_order(Sale& sale, OrderId id, bool shows_name, const Context& context);
    // Updates the order, the item and the buyer's committed sum when a discount on an order's line
    // is added (sign 1) or removed (-1).
    static void count_reduction(Sale& sale, const Party& buyer, const InvoiceLine& discount,
                                int sign, const Context& context);
    // Why the discount cannot be removed, which would give the returned units back to the buyer.
    // Nothing if it can.
    static std::optional<OutcomeCode> refusal_to_restore(const Sale& sale, const Party& buyer,
                                                         const InvoiceLine& discount);

    // In billing/orders/held_orders.cpp.
    // The held order that an earlier request with the same content has placed; 0: there is none.
    OrderId held_like(const Sale& sale, const PlaceOrder& wanted,
                      const AccountTable& accounts) const;
    std::optional<OutcomeCode> refusal_to_hold(const Sale& sale, const Order& order,
                                               const AccountTable& accounts,
                                               std::int64_t unix_us) const;
    void hold_order(Sale& sale, OrderId id, const PlaceOrder& wanted, const Context& context);
    // Voids the order, and frees its units. Its page is ended, but a payment may be under way.
    void release_order(Sale& sale, OrderId id, bool counts_as_lapse, const Context& context);
    void end_hold(Sale& sale, const Checkout& checkout, bool is_paid, const Context& context);

    // In tables/saved_cards.cpp and billing/cards/charges.cpp.
    static void end_saving(const Checkout& checkout, const CardFact& fact, const Context& context);
    std::optional<OutcomeCode> refusal_to_charge(const Sale& sale, const ChargeCards& wanted,
                                                 const Context& context) const;
    // Records the result of a charge of a saved card. Returns the account that requested the
    // charge.
    static std::string end_charge(Sale& sale, const Checkout& checkout, const CardFact& fact,
                                  bool is_paid, const Context& context);

    // In consequences.cpp.
    InvoiceMessage issue_receipt(Sale& sale, Party& buyer, DueReceipt due, bool keeps_addressee,
                                 const Context& context);
    Outcome replace_receipts(Sale& sale, const std::string& buyer, const Context& context);

    // In issuing.cpp.
    OutcomeCode issue_to(Sale& sale, Party& party, const IssueInvoices& issue,
                         const Context& context);
    // Takes the next number of a series: from `of_rehearsal` in a rehearsal, and otherwise from
    // `of_house`.
    std::uint64_t take_number(const Sale& sale, std::uint64_t& of_house,
                              std::uint64_t& of_rehearsal) const;
    std::uint64_t take_number(Sale& sale, Side side);
    static void queue_messages(Notice::Kind kind, const Sale& sale,
                               std::vector<InvoiceMessage> messages, const Context& context);
    // Only before format 22.
    static void note_if_paid(const Sale& sale, const Party& buyer, const Context& context);

    // In billing/cards/card_payments.cpp.
    Outcome decide(Sale& sale, const StartCheckout& start, const Context& context);
    Outcome decide(Sale& sale, const RefundCard& refund, const Context& context);
    Outcome decide(Sale& sale, const GiveUpRefund& wish, const Context& context);
    // Nothing if the payment's provider_id is new.
    std::optional<OutcomeCode> repeated(const RecordPayment& payment, const Context& context) const;
    void keep_provider_id(const RecordPayment& payment);
    void end_checkout(Sale* sale, const CardFact& fact, const Context& context);
    void take_payment(Sale* sale, const Checkout& checkout, const CardFact& fact,
                      const Context& context);
    void follow_case(Sale* sale, const CardFact& fact, const Context& context);
    void enter_once(Sale& sale, const RecordPayment& payment, const Context& context,
                    std::int64_t moved_us);

    std::uint64_t last_invoice_number_ = 0;
    std::uint64_t skipped_through_ = 0;  // in all series
    std::uint64_t last_statement_number_ = 0;
    std::uint64_t last_receipt_number_ = 0;
    CardTable cards_;
};

}  // namespace gavel::auction
