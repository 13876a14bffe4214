#pragma once

#include <cstdint>
#include <string>

#include "services/auction/book/billing/billing.h"
#include "services/auction/book/command.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/last_restore.h"
#include "services/auction/book/tables/message_table.h"
#include "services/auction/book/tables/settings_table.h"

namespace gavel::auction {

// What the modules of billing may use while they apply one command. Ledgers are private, so it has
// no auctions, events or journals, which are public. Borrows the tables.
struct BillingContext {
    std::uint64_t index;  // of its entry in the log
    std::int64_t log_us;
    std::int64_t unix_us;
    std::string caller;             // like "#7"; "": none
    const SettingsTable& settings;  // a document keeps the profile of the house
    AccountTable& accounts;         // an account with a document keeps its name and address
    MessageTable& messages;         // for buyers whose invoice is issued or paid
    Billing& billing;
    std::uint8_t rules_version;
    LastRestore& restore;

    CardTable& cards() const { return billing.cards(); }
    // This entry records a payment, order or refund that a restore had lost. Its guest may have
    // the mails and the gift receipt already.
    bool records_found_money() const { return cards().found_index == index; }
    bool allocates_payments() const {
        return rules_version >= Command::rules_with_allocated_payments;
    }
    // Before format 28 it has only this name.
    Person person(const std::string& name) const { return accounts.person(name, rules_version); }
    bool has_complete_documents() const {
        return rules_version >= Command::rules_with_complete_documents;
    }
    bool has_saved_cards() const { return rules_version >= Command::rules_with_saved_cards; }
    bool has_card_states() const { return rules_version >= Command::rules_with_card_states; }
    bool has_bill_marks() const { return rules_version >= Command::rules_with_bill_marks; }
    bool has_acts() const { return rules_version >= Command::rules_with_acts; }
    bool has_rules_of_0_8() const { return rules_version >= Command::rules_of_0_8; }
    // The value of Payment::act for this entry.
    std::uint64_t act() const { return has_acts() ? index : 0; }
    // The key of this entry's call to the provider. It includes the time, because after a
    // restore the same index can belong to another entry.
    std::string intention_key() const {
        return "gavel-" + std::to_string(log_us) + '-' + std::to_string(index);
    }
};

// A rehearsal accepts only test cards, and none before format 36. Whether another sale accepts test
// cards depends on a setting of the server, so the API decides that (sale/card_mode.h).
inline bool refuses_card(const Sale& sale, bool is_live, std::uint8_t rules_version) {
    return sale.details.is_rehearsal && (is_live || rules_version < Command::rules_of_0_8);
}

}  // namespace gavel::auction
