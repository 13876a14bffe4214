#include "services/accounts/letterhead.h"

#include <algorithm>
#include <cassert>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/http/network_address.h"
#include "common/http/url.h"
#include "services/contract/input.h"
#include "services/contract/mail_texts.h"
#include "services/contract/names.h"

namespace gavel::accounts {

Letterhead::Letterhead(std::string of_public_url, const nlohmann::json& profile,
                       const std::string& of_language, const std::string& region)
    : public_url(std::move(of_public_url)),
      house(normalize_name(text_member(profile, "name"))),
      currency(text_member(profile, "currency")),
      time_zone(text_member(profile, "time_zone")),
      language(mail_texts().language_for(of_language)) {
    const auto scheme_end = public_url.find("://");
    if (house.empty() && scheme_end != std::string::npos) house = public_url.substr(scheme_end + 3);
    if (currency.empty()) currency = "USD";
    if (language.empty()) language = mail_texts().language_for(text_member(profile, "language"));
    if (language.empty()) language = Catalogue::source_language;

    for (const auto& [member, key] :
         {std::pair("account_holder", "fact.accountHolder"), std::pair("iban", "fact.iban"),
          std::pair("bic", "fact.bic")}) {
        const std::string value = text_member(profile, member);
        if (!value.empty()) payment += say(key, {{"value", value}}) + '\n';
    }
    const std::string own_words = text_member(profile, "payment");
    if (!own_words.empty()) payment += own_words + '\n';

    locale = language;
    if (!region_of(language).empty()) return;
    const std::string country = region.empty() ? region_of_zone(time_zone) : region;
    if (!country.empty()) locale += '-' + country;
}

std::string Letterhead::say(std::string_view key,
                            std::initializer_list<MessageArgument> arguments) const {
    const Catalogue::Message message = mail_texts().find(language, key);
    assert(!message.pattern.empty());  // scripts/lint compares the keys
    return format_message(message, arguments);
}

std::string Letterhead::amount(Money money, const std::string& code) const {
    return format_amount(locale, money, code.empty() ? currency : code);
}

Mail Letterhead::signed_mail(std::string subject, const std::string& text) const {
    Mail mail;
    mail.subject = std::move(subject);
    mail.text = text + "\n\n" + house + "\n";
    mail.sender_name = house;
    return mail;
}

Mail Letterhead::linked_mail(std::string subject, const std::string& text,
                             const std::string& about_link, const std::string& link,
                             const std::string& unsubscribe_key) const {
    return with_unsubscribe(std::move(subject),
                            text + '\n' + about_link + "\n\n" + public_url + "/#/in/" + link + '\n',
                            unsubscribe_key);
}

// At localhost the reader is the one who tries Gavel out.
bool Letterhead::is_out_of_reach() const {
    std::string_view host = public_url;
    host.remove_prefix(std::min(host.find("//") + 2, host.size()));
    host = split_host_port(host.substr(0, host.find('/'))).host;
    if (host.starts_with("127.") || host == "::1") return false;
    return host.ends_with(".local") || (address_in(host) && !is_public(host));
}

Mail Letterhead::payment_mail(std::string subject, const std::string& text,
                              const std::string& instructions, const std::string& about_link,
                              const std::string& link, const std::string& unsubscribe_key) const {
    if (!is_out_of_reach()) {
        return linked_mail(std::move(subject), text, about_link, link, unsubscribe_key);
    }
    return with_unsubscribe(std::move(subject),
                            instructions.empty() ? text : text + '\n' + instructions,
                            unsubscribe_key);
}

Mail Letterhead::with_unsubscribe(std::string subject, const std::string& text,
                                  const std::string& unsubscribe_key) const {
    Mail mail =
        signed_mail(std::move(subject), text + '\n' + say("link.unsubscribe") + "\n\n" +
                                            public_url + "/#/unsubscribe/" + unsubscribe_key);
    mail.headers = {
        {"List-Unsubscribe", "<" + public_url + "/api/unsubscribe/" + unsubscribe_key + ">"},
        {"List-Unsubscribe-Post", "List-Unsubscribe=One-Click"}};
    return mail;
}

}  // namespace gavel::accounts
