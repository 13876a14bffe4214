#pragma once

#include <initializer_list>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/money.h"
#include "common/mail/mail.h"
#include "common/texts/formatting.h"
#include "services/accounts/mails/mail_text.h"

namespace gavel::accounts {

// The one link of a mail that leads into the dashboard.
struct MailButton {
    MailText about;     // the sentence before it
    std::string label;  // in HTML
    std::string place;  // the end of the address, after "/#/"
};

// Who writes a mail, and how its reader wants texts, amounts and dates. Pure.
struct Letterhead {
    // `profile` is the house's, and may be empty. The language and the region are the reader's. If
    // empty, they default to the house's language and to the country of the house's time zone.
    Letterhead(std::string of_public_url, const nlohmann::json& profile,
               const std::string& of_language, const std::string& region = "",
               std::shared_ptr<const MailFile> of_logo = nullptr);

    // The message of this key in mail_texts().
    std::string say(std::string_view key,
                    std::initializer_list<MessageArgument> arguments = {}) const;
    // `code` is the currency; "": the house's.
    std::string amount(Money money, const std::string& code) const;

    Mail signed_mail(std::string subject, const MailText& text) const;
    // The HTML shows `qr_code` above the button.
    Mail button_mail(std::string subject, const MailButton& button, const MailText& last_words = {},
                     const std::shared_ptr<const MailFile>& qr_code = nullptr) const;
    // Ends with the button, and a link and headers to unsubscribe (RFC 8058) unless the key is "".
    Mail linked_mail(std::string subject, const MailText& text, const MailButton& button,
                     const std::string& unsubscribe_key) const;

    // True if the dashboard's address works only in the house's Wi-Fi.
    bool is_out_of_reach() const;
    // A mail about what the reader owes. It is linked_mail(), unless the link would not work from
    // home: then it ends with `instructions`, and has no link that signs in.
    Mail payment_mail(std::string subject, const MailText& text, const std::string& instructions,
                      const MailButton& button, const std::string& unsubscribe_key) const;

    std::string public_url;  // of the dashboard
    std::string house;       // its name, or else its host
    std::string address;     // the house's postal address; perhaps ""
    std::string reply_to;    // the first mail address in the house's contact; perhaps ""
    std::string currency;    // of lots that have none
    std::string time_zone;
    std::string payment;                   // the house's instructions and bank account; perhaps ""
    std::string language;                  // of the texts
    std::string locale;                    // of amounts and dates
    std::string accent;                    // as readable_accent() gives it
    std::shared_ptr<const MailFile> logo;  // null: none
};

}  // namespace gavel::accounts
