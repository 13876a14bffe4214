#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "services/accounts/mails/letterhead.h"
#include "services/contract/account.h"
#include "services/contract/notice.h"

// The mails about a guest's part in an event: her purchase, her ticket, a refund, and the
// organiser's announcements. Pure.

namespace gavel::accounts {

struct EventLetter {
    Notice::Kind kind;
    Money amount;                 // that was paid by card, or refunded
    const nlohmann::json& sale;   // as the API has it
    const nlohmann::json& facts;  // from the auction service's route /sales/ID/mail_facts
    AccountNumber account;
    std::string name;  // of the reader; "": she has none
    std::string link_secret;
    std::string unsubscribe_key;  // "": she cannot turn this mail off
    std::int64_t unix_us;
    MailText documents = {};  // of a purchase: its invoice and gift receipt
};

// REQUIRES: Notice::is_about_event(letter.kind)
Mail event_mail(const Letterhead& head, const EventLetter& letter);

}  // namespace gavel::accounts
