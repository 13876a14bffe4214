#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/sale/card_case.h"
#include "services/auction/book/sale/card_state.h"
#include "services/contract/account.h"

// The actions on card payments and saved cards (services/auction/cards/README.md). Times are Unix
// times, `party` is a buyer's name like "#42", and a `credential` is the CredentialId of a request.
namespace gavel::auction {

// The action that logs the intention to open a card page.
struct StartCheckout {
    SaleId sale_id = 0;
    std::string party;
    std::int64_t balance_units = 0;
    std::string return_url;
    bool is_live = false;  // the provider is not in test mode
    bool operator==(const StartCheckout&) const = default;
};

// The action that logs the intention to send money back to a card.
struct RefundCard {
    SaleId sale_id = 0;
    std::string party;
    std::int64_t units = 0;  // positive
    std::string payment;     // its provider_id; "": source_of_refund() chooses it
    bool reduces_price = false;
    ReducedLine reduces = {};   // with reduces_price
    bool is_undecided = false;  // as in RecordPayment
    bool operator==(const RefundCard&) const = default;
};

// The action that stops the attempts at a pending refund. It is still recorded if it appears.
struct GiveUpRefund {
    SaleId sale_id = 0;
    std::string party;
    std::string refund;  // CardCase::name()
    bool operator==(const GiveUpRefund&) const = default;
};

// The action by which the log's owner logs what the provider has reported.
struct CardFact {
    enum class Kind : std::uint8_t {
        opened,
        ended,
        paid,
        mismatch,
        refund,
        dispute,
        // From format 22 on:
        unknown,   // the provider's present account does not have the session
        found,     // a session that a restore has lost; its key is its id
        searched,  // all lost sessions were found
        // From format 25 on:
        saved,      // a card; with the status `failed`, the account's record has no room for it
        deleted,    // a retired card
        live_mode,  // test cards must give no limit, for example because the key is live
        // From format 28 on:
        checked,  // the saved card with this key, of the account `party`, has `card_state`
    };

    SaleId sale_id = 0;
    Kind kind = Kind::opened;
    std::string key = {};  // of the intention
    std::string id = {};   // of the session, refund or dispute; "": there is none
    std::string payment = {};
    std::int64_t units = 0;
    CardCase::Status status = CardCase::Status::open;  // `failed`: the card caused a charge to fail
    std::string text = {};                             // a session's URL or title, or a reason
    // The rest is empty before format 22.
    std::int64_t time_us = 0;               // of the charge, session, refund or dispute
    std::optional<Currency> currency = {};  // of a found session, refund or dispute
    std::string party = {};                 // of a found session; "": its buyer is lost
    bool is_live = false;                   // likewise
    bool is_inquiry = false;
    bool is_charge = false;  // the found payment is a charge of a saved card
    // The rest is empty before format 28.
    std::string decline_code = {};             // the bank's reason for a failed charge
    std::optional<CardState> card_state = {};  // of the card that was saved, charged or checked
    // From format 29 on: of a session, charge or refund whose intention a restore has lost.
    std::optional<BillMarks> marks = {};

    bool is_of_case() const { return kind == Kind::refund || kind == Kind::dispute; }
    bool operator==(const CardFact&) const = default;
};

// The action by which the desk puts a payment that was found after a restore on an invoice, with
// the lines that it paid for. If the invoice has the payment, its missing lines are tried again.
struct AssignPayment {
    SaleId sale_id = 0;
    std::string party;
    std::string payment;            // its provider_id
    bool is_without_lines = false;  // the missing lines are given up
    bool operator==(const AssignPayment&) const = default;
};

// The action that logs the intention to open the page on which a guest saves a card.
struct SaveCard {
    AccountNumber account = 0;
    std::string return_url;
    bool is_live = false;  // the provider is not in test mode
    std::uint64_t credential = 0;
    bool operator==(const SaveCard&) const = default;
};

// The part of a purchase that saves the card of its payment, with a consent for its sale.
struct KeepCard {
    std::int64_t units = 0;  // as in ConsentToCharges; 0: the consent has ended since the purchase
    std::uint64_t credential = 0;
    bool is_proved = false;  // Credential::is_proved
    bool operator==(const KeepCard&) const = default;
};

// The action that removes an account's saved card. It also ends the account's consents.
struct RemoveCard {
    AccountNumber account = 0;
    bool operator==(const RemoveCard&) const = default;
};

struct ConsentToCharges {
    SaleId sale_id = 0;
    AccountNumber account = 0;
    std::int64_t units = 0;  // the most that all charges of the sale may add up to; 0: none
    std::uint64_t credential = 0;
    bool is_proved = false;  // Credential::is_proved
    bool operator==(const ConsentToCharges&) const = default;
};

// Each charge has its own result. One that cannot be made is skipped, and the others go on.
struct ChargeCards {
    struct Wanted {
        AccountNumber account = 0;
        std::int64_t units = 0;
        std::int64_t balance_units = 0;  // that the caller has seen; 0: it is `units`
        bool operator==(const Wanted&) const = default;
    };
    SaleId sale_id = 0;
    std::vector<Wanted> charges = {};  // one for each account
    bool is_live = false;              // the provider is not in test mode
    bool operator==(const ChargeCards&) const = default;
};

// The desk stops waiting for pending charges. Their money is still recorded if it has moved.
struct GiveUpCharges {
    SaleId sale_id = 0;
    AccountNumber account = 0;  // 0: all of the sale
    bool operator==(const GiveUpCharges&) const = default;
};

// The action by which an operator confirms that the desk's payments that a restore lost have been
// entered again.
struct ConfirmRestore {
    bool operator==(const ConfirmRestore&) const = default;
};

}  // namespace gavel::auction
