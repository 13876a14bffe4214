#pragma once

#include <memory>
#include <string>

#include "services/accounts/mails/letterhead.h"

// The HTML part of a mail. It loads nothing, and its only links are the two below. Pure.

namespace gavel::accounts {

struct MailContent {
    std::string subject;
    MailText text;
    std::string button = {};  // its label; "": there is none
    std::string button_url = {};
    MailText last_words = {};  // below the button
    std::string unsubscribe_url = {};
    std::shared_ptr<const MailFile> qr_code = nullptr;  // of a ticket
};

std::string mail_html(const Letterhead& head, const MailContent& content);

}  // namespace gavel::accounts
