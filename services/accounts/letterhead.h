#pragma once

#include <initializer_list>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "common/base/money.h"
#include "common/mail/mail.h"
#include "common/texts/formatting.h"

namespace gavel::accounts {

// Who writes a mail, and how its reader wants texts, amounts and dates. Pure.
struct Letterhead {
    // `profile` is the house's, and may be empty. The language and the region are the reader's. In
    // place of "" they are the house's language and the country of its time zone.
    Letterhead(std::string of_public_url, const nlohmann::json& profile,
               const std::string& of_language, const std::string& region = "");

    // The message of this key in mail_texts().
    std::string say(std::string_view key,
                    std::initializer_list<MessageArgument> arguments = {}) const;
    // `code` is the currency; "": the house's.
    std::string amount(Money money, const std::string& code) const;

    Mail signed_mail(std::string subject, const std::string& text) const;
    // Ends with the sentence `about_link`, a link that signs the reader in, and a link and headers
    // to unsubscribe (RFC 8058).
    Mail linked_mail(std::string subject, const std::string& text, const std::string& about_link,
                     const std::string& link, const std::string& unsubscribe_key) const;

    // True if the dashboard's address works only in the house's Wi-Fi.
    bool is_out_of_reach() const;
    // A mail about what the reader owes. It is linked_mail(), unless the link would not work from
    // home: then it ends with `instructions`, and has no link that signs in.
    Mail payment_mail(std::string subject, const std::string& text, const std::string& instructions,
                      const std::string& about_link, const std::string& link,
                      const std::string& unsubscribe_key) const;

    std::string public_url;  // of the dashboard
    std::string house;       // its name, or else its host
    std::string currency;    // of lots that have none
    std::string time_zone;
    std::string payment;   // the house's instructions and bank account; perhaps ""
    std::string language;  // of the texts
    std::string locale;    // of amounts and dates

  private:
    Mail with_unsubscribe(std::string subject, const std::string& text,
                          const std::string& unsubscribe_key) const;
};

}  // namespace gavel::accounts
