#include "services/accounts/mails/mail_text.h"

#include <utility>

namespace gavel::accounts {

MailText::MailText(Part part) : parts_{std::move(part)} {}

MailText::MailText(std::string words) : MailText(Part{Kind::words, std::move(words)}) {}

MailText::MailText(const char* words) : MailText(std::string(words)) {}

MailText& MailText::operator+=(const MailText& more) {
    for (const Part& part : more.parts_) {
        const bool continues =
            part.kind == Kind::words && !parts_.empty() && parts_.back().kind == Kind::words;
        if (continues) {
            parts_.back().plain += part.plain;
        } else {
            parts_.push_back(part);
        }
    }
    return *this;
}

std::string MailText::plain() const {
    std::string text;
    for (const Part& part : parts_) text += part.plain;
    return text;
}

}  // namespace gavel::accounts
