#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "services/auction/book/sale/card_state.h"
#include "services/contract/account.h"

// The cards that guests have saved at the provider (services/auction/cards/README.md). A
// `credential` is the CredentialId of a request.
namespace gavel::auction {

// The card's digits and the provider's ids of the person are in the account's erasable record,
// under `key`.
struct SavedCard {
    std::string key;      // of the intention
    std::string session;  // of the card page; identifies the provider's customer for deletion
    bool is_live = false;
    std::uint64_t credential = 0;  // the one that saved the card
    // Since the card was saved, the account's email address has changed or another account was
    // merged into it. The desk could have arranged either in order to sign in as the guest.
    bool has_new_sign_in = false;
    CardState state = CardState::usable;
    std::int64_t state_since_us = 0;  // Unix time; 0: it has always been usable
    bool is_from_payment = false;     // `session` has paid for a purchase
    std::uint64_t origin = 0;         // Credential::origin of the one that saved the card

    // The reader of an address that the desk has typed may be a stranger.
    bool is_hidden_from(std::uint64_t reader) const { return reader != 0 && reader != origin; }
    // The desk can sign in as any guest, so not every session of the account may give consent.
    bool trusts(std::uint64_t other_credential, bool is_proved) const {
        return other_credential == credential || (is_proved && !has_new_sign_in);
    }
    bool operator==(const SavedCard&) const = default;
};

// A card that was replaced or removed, until it is deleted at the provider and in the record.
struct RetiredCard {
    AccountNumber account = 0;
    std::string session;
    bool is_live = false;
    bool operator==(const RetiredCard&) const = default;
};

// No merged or deleted account has a card. Part of the book.
struct SavedCards {
    std::map<AccountNumber, SavedCard> by_account;
    std::map<std::string, RetiredCard> retired;  // by SavedCard::key

    // Null if the account has none.
    const SavedCard* find(AccountNumber account) const;
    // Stores the card, and retires the account's previous one.
    void keep(AccountNumber account, SavedCard card);
    void retire(AccountNumber account);
    // `into` takes over the card of `account`, unless it has one.
    void join(AccountNumber account, AccountNumber into);
    void note_new_sign_in(AccountNumber account);
    // True if the account still has the card with this key, in another state that is not final.
    bool can_change_state(AccountNumber account, const std::string& key, CardState state) const;
    // Does nothing, and returns false, unless can_change_state().
    bool change_state(AccountNumber account, const std::string& key, CardState state,
                      std::int64_t unix_us);
    bool has_test_cards() const;
    void retire_test_cards();
    bool operator==(const SavedCards&) const = default;
};

}  // namespace gavel::auction
