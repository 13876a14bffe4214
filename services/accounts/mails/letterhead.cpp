#include "services/accounts/mails/letterhead.h"

#include <cassert>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "common/http/network_address.h"
#include "common/texts/html.h"
#include "services/accounts/mails/mail_html.h"
#include "services/contract/input.h"
#include "services/contract/mail_texts.h"
#include "services/contract/names.h"
#include "services/contract/public_url.h"

namespace gavel::accounts {
namespace {

// An address may contain a slash, but such a word is far more likely a link: example.com/@house.
std::string first_address_in(const std::string& text) {
    std::istringstream words(text);
    for (std::string word; words >> word;) {
        word.erase(0, word.find_first_not_of("(<\""));
        if (word.starts_with("mailto:")) word.erase(0, word.find(':') + 1);
        word = word.substr(0, word.find('?'));
        word.erase(word.find_last_not_of(".,;:!>\")") + 1);
        if (word.find('/') != std::string::npos) continue;
        if (is_mail_address(word) && word.find('.', word.find('@')) != std::string::npos)
            return word;
    }
    return "";
}

Mail mail_of(const Letterhead& head, const MailContent& content, const std::string& plain_text) {
    Mail mail;
    mail.subject = content.subject;
    mail.text = plain_text + "\n\n" + head.house + "\n";
    if (!head.reply_to.empty()) {
        mail.text += head.say("reply.hint") + '\n';
        mail.headers.set("Reply-To", '<' + head.reply_to + '>');
    }
    mail.sender_name = head.house;
    mail.html = mail_html(head, content);
    if (head.logo != nullptr) mail.pictures.push_back(head.logo);
    if (content.qr_code != nullptr) mail.pictures.push_back(content.qr_code);
    return mail;
}

Mail with_unsubscribe(const Letterhead& head, MailContent content, std::string plain_text,
                      const std::string& key) {
    if (key.empty()) {
        if (plain_text.ends_with('\n')) plain_text.pop_back();
        return mail_of(head, content, plain_text);
    }
    content.unsubscribe_url = head.public_url + "/#/unsubscribe/" + key;
    Mail mail = mail_of(
        head, content,
        plain_text + '\n' + head.say("link.unsubscribe") + "\n\n" + content.unsubscribe_url);
    mail.headers.set("List-Unsubscribe", "<" + head.public_url + "/api/unsubscribe/" + key + ">");
    mail.headers.set("List-Unsubscribe-Post", "List-Unsubscribe=One-Click");
    return mail;
}

}  // namespace

Letterhead::Letterhead(std::string of_public_url, const nlohmann::json& profile,
                       const std::string& of_language, const std::string& region,
                       std::shared_ptr<const MailFile> of_logo)
    : public_url(std::move(of_public_url)),
      house(normalize_name(text_member(profile, "name"))),
      address(text_member(profile, "address")),
      reply_to(first_address_in(text_member(profile, "contact"))),
      currency(text_member(profile, "currency")),
      time_zone(text_member(profile, "time_zone")),
      language(mail_texts().language_for(of_language)),
      accent(readable_accent(text_member(profile, "accent"))),
      logo(std::move(of_logo)) {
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
    assert(!message.pattern.empty());  // scripts/lint checks that every key exists
    return format_message(message, arguments);
}

std::string Letterhead::amount(Money money, const std::string& code) const {
    return format_amount(locale, money, code.empty() ? currency : code);
}

Mail Letterhead::signed_mail(std::string subject, const MailText& text) const {
    return mail_of(*this, {std::move(subject), text}, text.plain());
}

Mail Letterhead::button_mail(std::string subject, const MailButton& button,
                             const MailText& last_words,
                             const std::shared_ptr<const MailFile>& qr_code) const {
    const std::string url = public_url + "/#/" + button.place;
    const std::string below = last_words.plain();
    return mail_of(*this,
                   {std::move(subject), button.about, button.label, url, last_words, "", qr_code},
                   button.about.plain() + "\n\n" + url + (below.empty() ? "" : "\n\n" + below));
}

Mail Letterhead::linked_mail(std::string subject, const MailText& text, const MailButton& button,
                             const std::string& unsubscribe_key) const {
    const MailText words = text + "\n" + button.about;
    const std::string url = public_url + "/#/" + button.place;
    return with_unsubscribe(*this, {std::move(subject), words, button.label, url},
                            words.plain() + "\n\n" + url + '\n', unsubscribe_key);
}

// Returns false for a loopback address. Only a trial uses such an address, and its recipients open
// their mails on this machine, where the links work.
bool Letterhead::is_out_of_reach() const {
    if (leads_to_own_machine(public_url)) return false;
    const std::string_view host = host_of_public_url(public_url);
    return host.ends_with(".local") || (address_in(host) && !is_public(host));
}

Mail Letterhead::payment_mail(std::string subject, const MailText& text,
                              const std::string& instructions, const MailButton& button,
                              const std::string& unsubscribe_key) const {
    if (!is_out_of_reach()) return linked_mail(std::move(subject), text, button, unsubscribe_key);
    const MailText words = instructions.empty() ? text : text + "\n" + instructions;
    return with_unsubscribe(*this, {std::move(subject), words}, words.plain(), unsubscribe_key);
}

}  // namespace gavel::accounts
