#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/sale.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/message_table.h"
#include "services/auction/book/tables/settings_table.h"

namespace gavel::auction {

// Applies commands to the ledgers of sales, and numbers the invoices of all of them. It reaches no
// auction, event or journal, since those are public. Part of the book. Not thread-safe.
class Billing {
  public:
    // Of a command. Borrows the tables.
    struct Context {
        std::uint64_t index;  // of its entry in the log
        std::int64_t log_us;
        std::int64_t unix_us;
        std::string caller;             // like "#7"; "": none
        const SettingsTable& settings;  // a document keeps the profile of the house
        AccountTable& accounts;         // an account with a document keeps its name and address
        MessageTable& messages;         // for buyers whose invoice is issued or paid
    };

    // `sale` is the one that the action names; null if there is none.
    Outcome apply(Sale* sale, const OnLedger auto& action, const Context& context) {
        Outcome outcome = sale == nullptr ? Outcome{.code = OutcomeCode::no_such_sale}
                                          : decide(*sale, action, context);
        outcome.sale_id = action.sale_id;
        return outcome;
    }
    // Returns the number of changed lots. REQUIRES: all are sold lots of the sale
    static std::uint32_t mark_lots(Sale& sale, const std::set<AuctionId>& ids,
                                   const MarkSettlement& mark, const Context& context);

    bool operator==(const Billing&) const = default;
    // Snapshots have each Ledger within its sale.
    friend void fields(Is<Billing> auto& billing, auto& codec) {
        codec(billing.last_invoice_number_);
    }

  private:
    static Outcome decide(Sale& sale, const AddInvoiceLine& add, const Context& context);
    static Outcome decide(Sale& sale, const RemoveInvoiceLine& removal, const Context& context);
    static Outcome decide(Sale& sale, const SetPartyTerms& terms, const Context& context);
    static Outcome decide(Sale& sale, const RecordPayment& payment, const Context& context);
    Outcome decide(Sale& sale, const IssueInvoices& issue, const Context& context);

    std::uint64_t last_invoice_number_ = 0;
};

}  // namespace gavel::auction
