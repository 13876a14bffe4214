#include "common/mail/refusal.h"

#include <algorithm>
#include <initializer_list>

#include "common/http/headers.h"

namespace gavel {
namespace {

std::size_t find_in_any_case(std::string_view text, std::string_view part, std::size_t from = 0) {
    for (; !part.empty() && from + part.size() <= text.size(); ++from) {
        if (equal_ignoring_case(text.substr(from, part.size()), part)) return from;
    }
    return std::string_view::npos;
}

void replace_in_any_case(std::string& text, std::string_view part, std::string_view replacement) {
    for (auto at = find_in_any_case(text, part); at != std::string_view::npos;
         at = find_in_any_case(text, part, at + replacement.size())) {
        text.replace(at, part.size(), replacement);
    }
}

bool concerns_all_mails(std::string_view reply, std::string_view recipient) {
    using Texts = std::initializer_list<std::string_view>;
    const auto begins = [](std::string_view text, Texts beginnings) {
        return std::any_of(beginnings.begin(), beginnings.end(),
                           [text](std::string_view one) { return text.starts_with(one); });
    };
    // Ignore a phrase that also occurs in the recipient's address. Replies quote parts of the
    // address, and anybody could choose an address that contains the phrase.
    const auto says = [reply, recipient](Texts phrases) {
        return std::any_of(phrases.begin(), phrases.end(), [&](std::string_view one) {
            return find_in_any_case(reply, one) != std::string_view::npos &&
                   find_in_any_case(recipient, one) == std::string_view::npos;
        });
    };
    // For the reply "550 5.4.5 …" this is ".4.5 …", which begins with the subject and the detail of
    // the enhanced status code (RFC 3463).
    const std::string_view detail = reply.substr(std::min<std::size_t>(reply.size(), 5));

    // The connection ends (RFC 5321), or the login fails (RFC 4954). Amazon SES throttles with 454.
    if (begins(reply, {"421", "432", "454", "530", "534", "535"})) return true;
    // Congestion (Gmail reports its daily limit this way), a full mail system, or a refused sender.
    if (begins(detail, {".4.5 ", ".3.1 ", ".1.7 ", ".1.8 "})) return true;
    // Exchange Online reports problems with the sender's mailbox under the same codes as problems
    // with the recipient's, so only the text tells them apart.
    if (says({"QuotaExceededException", "SendAsDenied"})) return true;
    // The recipient's mailbox is unknown, busy or full.
    if (begins(detail, {".1.1 ", ".2.1 ", ".2.2 "})) return false;
    return says({"throttl",
                 "rate limit",
                 "ratelimit",
                 "rate exceeded",
                 "sending limit",
                 "send limit",
                 "relay limit",
                 "daily limit",
                 "hourly limit",
                 "sending quota",
                 "message quota",
                 "daily quota",
                 "hourly quota",
                 "too many messages",
                 "too many mails",
                 "too many emails",
                 "too much mail from",
                 "per hour",
                 "per day",
                 "sending paused",
                 "sending suspended",
                 "sender address rejected"});
}

}  // namespace

MailResult result_of_refusal(std::string_view reply, std::string_view recipient) {
    if (concerns_all_mails(reply, recipient)) return MailResult::failed;
    return reply.starts_with('5') ? MailResult::refused : MailResult::deferred;
}

std::string shown_reason(std::string text, const std::vector<std::string>& secrets,
                         std::string_view recipient) {
    constexpr std::size_t longest_bytes = 300;
    for (const std::string& secret : secrets) replace_in_any_case(text, secret, "***");
    replace_in_any_case(text, recipient, "recipient");
    std::replace_if(
        text.begin(), text.end(), [](char c) { return c < ' ' || c > '~'; }, ' ');
    return std::string(without_outer_blanks(text).substr(0, longest_bytes));
}

}  // namespace gavel
