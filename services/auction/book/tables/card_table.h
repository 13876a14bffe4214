#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/currency.h"
#include "services/auction/book/actions/card_actions.h"
#include "services/auction/book/outcome.h"
#include "services/auction/book/sale/ledger.h"
#include "services/auction/book/tables/person.h"
#include "services/auction/book/tables/saved_cards.h"

// What the book knows of payment providers (services/auction/cards/README.md). Times are Unix
// times, and `party` is a buyer's name as it appears on lots, like "#42".
namespace gavel::auction {

class AccountTable;
struct Sale;

// A card page, or the charge of a saved card, until the provider reports its end. It stores all
// parameters of the call to the provider except the buyer's e-mail address, so that a new leader
// repeats the same call.
struct Checkout {
    enum class Purpose : std::uint8_t {
        bill,
        order,
        saving,  // it has a sale and an amount only if saves_card_of_payment()
        charge,  // it has no page; `session` is the id of the payment
    };

    StartCheckout start;
    Currency currency;
    std::string title;
    std::int64_t time_us = 0;
    std::string session = {};
    std::string url = {};
    std::uint64_t index = 0;  // of its entry; 0 before format 22
    // If one of these flags is set, the checkout's page is not offered to any guest.
    bool is_found = false;    // a restore lost it, and a search at the provider found it
    bool is_unknown = false;  // to the provider; the house may switch back to the former API key
    Purpose purpose = Purpose::bill;
    OrderId order = 0;
    std::uint64_t credential = 0;         // Purpose::saving: the credential that asked for the page
    std::string card = {};                // of a charge: SavedCard::key
    bool is_stopped = false;              // its order was released, or its charge must not be made
    std::optional<BillMarks> marks = {};  // none before format 29, or if it saves a card
    std::optional<KeepCard> keep_card = {};

    // The page was paid and its money is recorded. Only its card remains to be saved.
    bool saves_card_of_payment() const { return purpose == Purpose::saving && keep_card; }
    bool is_offered() const { return !is_found && !is_unknown && !is_stopped; }
    bool is_page_of_bill(SaleId sale, const std::string& party) const {
        return purpose == Purpose::bill && start.sale_id == sale && start.party == party;
    }
    bool operator==(const Checkout&) const = default;
};

struct ProviderPayment {
    SaleId sale_id = 0;
    std::string party;
    std::int64_t units = 0;
    bool is_from_checkout = false;
    bool is_test = false;  // no real money has moved; never set before format 22
    bool operator==(const ProviderPayment&) const = default;
};

// A card page that an account has opened, or an order that it has let lapse.
struct CardAttempt {
    enum class Kind : std::uint8_t { bill, order, saving, lapse };

    Kind kind = Kind::bill;
    AccountNumber account = 0;
    std::int64_t time_us = 0;
    bool operator==(const CardAttempt&) const = default;
};

// The point at which a restored log ended. The lost entries may have given account numbers above
// `last_account` to other people than those who hold them now.
struct RestorePoint {
    std::uint64_t index = 0;  // of the entry that begins the new generation
    std::int64_t time_us = 0;
    AccountNumber last_account = 0;
    bool operator==(const RestorePoint&) const = default;
};

// An order or a donation that a restore had lost, and that a found payment was for.
struct FoundLine {
    enum class State : std::uint8_t {
        reserved,   // it waits only for its buyer
        no_item,    // its item or its sale is lost
        sold_out,   // too few units are left
        duplicate,  // the same was entered again since the restore
        refused,    // the buyer is deleted, or the invoice or the sale is full
        // The remaining states are final.
        given_up,  // by the desk, or because it was voided or its payment was refunded
        restored,
    };

    LineMark mark;
    State state = State::no_item;
    std::int64_t held = 0;  // its part of Item::held

    bool is_missing() const { return state < State::given_up; }
    bool operator==(const FoundLine&) const = default;
};

// A payment or refund that a restore had lost (billing/found/found_money.h).
struct FoundMoney {
    std::string id;      // its provider_id
    SaleId sale_id = 0;  // 0: the sale is lost
    std::int64_t units = 0;
    Currency currency;
    std::int64_t time_us = 0;
    // Of a payment.
    std::string session = {};  // as in Checkout
    std::string title = {};    // likewise, if the sale is lost
    bool is_live = false;
    std::vector<FoundLine> lines = {};
    std::vector<CardFact> cases = {};  // its refunds and disputes, until it is assigned
    // Of a refund.
    std::string source = {};       // the refunded payment
    bool lacks_reduction = false;  // the change of the bill for which it was made is lost

    bool is_refund() const { return !source.empty(); }
    bool lacks_lines() const;
    bool operator==(const FoundMoney&) const = default;
};

// One table for the whole house. It stays in the book when a sale's ledger is archived.
struct CardTable {
    std::map<std::string, ProviderPayment> payments;  // by provider_id
    std::map<std::string, Checkout> checkouts;        // by key, until they are paid or have ended
    // Sale 0 has the paid sessions whose sale or buyer a restore has lost.
    std::map<SaleId, std::vector<CardCase>> cases;
    std::int64_t first_checkout_us = 0;  // of those that were paid
    std::int64_t last_change_us = 0;     // of a card payment or a case
    // The earliest restore since the last search for lost sessions.
    std::optional<RestorePoint> unsearched = {};
    bool awaits_desk_payments = false;       // from a restore until ConfirmRestore
    std::vector<CardAttempt> attempts = {};  // of the last day, the oldest first
    // The rest is empty before format 29.
    std::uint64_t found_index = 0;  // the last entry that recorded money that a restore had lost
    std::vector<RestorePoint> restores = {};  // the oldest first
    // What was found since the last restore, and what earlier ones have left to assign.
    std::vector<FoundMoney> found = {};

    const std::vector<CardCase>& cases_of(SaleId sale) const;
    // The index of the fact's case in cases_of(fact.sale_id), or the size of that list if the case
    // is new.
    std::size_t case_named_by(const CardFact& fact) const;
    // Null unless a checkout has taken this payment.
    const ProviderPayment* card_payment(const std::string& id) const;
    // The paid session whose sale or buyer a restore has lost; null if `payment` is not such a
    // session's payment.
    const CardCase* unassigned(const std::string& payment) const;
    // True if a card payment of this buyer could not be recorded, and the desk must resolve it.
    bool has_mismatch(SaleId sale, const Person& buyer) const;
    // The cardholder disputes a payment of this bill, or has won such a dispute.
    bool has_chargeback(SaleId sale, const Party& buyer) const;
    bool is_dispute(SaleId sale, const std::string& id) const;
    // The case is pending, or the desk must still do something about it.
    bool needs_attention(const CardCase& one) const;
    // The part of the buyer's payments that open disputes may take back.
    Units disputed_units(SaleId sale, const Party& buyer) const;
    // The payment, refund or dispute has moved no real money.
    bool is_test(const std::string& id) const;
    std::int64_t refundable_units(const std::string& payment) const;
    // The sum of the refunds to the buyer's cards that the ledger does not have yet.
    Units pending_refunds(SaleId sale, const Party& buyer) const;
    // The checkout that serves this request; null if there is none.
    const Checkout* checkout_for(const StartCheckout& start) const;
    const Checkout* page_for(const SaveCard& save) const;
    // The page of the order that the holder has not paid yet; null if there is none.
    const Checkout* held_order_of(AccountNumber holder, const AccountTable& accounts) const;
    bool has_order_or_charge_in(SaleId sale) const;
    // Nothing if the limits allow the account a further page of this kind.
    std::optional<OutcomeCode> refusal_of_page(CardAttempt::Kind kind, AccountNumber account,
                                               std::int64_t now_us) const;
    void note_attempt(CardAttempt::Kind kind, AccountNumber account, std::int64_t now_us);
    // The provider may have payments that a restore has lost.
    bool awaits_provider_payments() const;
    // A restore has lost a page that the buyer may have paid, or can still pay.
    bool may_have_lost_page(SaleId sale, const Person& buyer) const;
    // Notes a card payment whose checkout began at `begun_us`, so that its refunds are looked for.
    void note_payment(std::int64_t begun_us, std::int64_t now_us);
    // The checkout began before the last restore, if that was of format 29 or later.
    bool precedes_restore(const Checkout& checkout) const;
    // The fact may have been in the entries that a restore has lost. REQUIRES: is_changed_by()
    bool may_have_lost(const CardFact& fact) const;
    // Null unless a payment or refund with this id is in `found`.
    const FoundMoney* found_with(const std::string& id) const;
    // What has gone back to the card, by refunds and lost disputes.
    Units refunded_units(const FoundMoney& payment) const;
    // The desk must still choose its buyer, or decide about its missing lines.
    bool awaits_assignment(const FoundMoney& payment) const;
    // The payment is in a ledger, or waits for the desk as a mismatch.
    bool has_seen(const std::string& payment) const;
    // True if applying the fact would change anything. `is_dated` selects the rules of format 22
    // and later.
    bool is_changed_by(const CardFact& fact, bool is_dated, const SavedCards& saved) const;
    // From now on the provider's reports about this payment are ignored. Its id stays taken.
    void stop_following(const std::string& payment);
    // Removes the payments, cases and card pages of a rehearsal that is discarded.
    void forget_sale(SaleId sale);
    bool operator==(const CardTable&) const = default;
};

// The buyer whose invoice takes this party's payments: the party itself, or its holder if a merge
// of accounts has moved the invoice.
std::string payer_of(const Sale& sale, const std::string& party, const AccountTable& accounts);

}  // namespace gavel::auction
