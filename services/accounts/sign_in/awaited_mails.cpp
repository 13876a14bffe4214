#include "services/accounts/sign_in/awaited_mails.h"

#include <utility>

#include "common/base/json.h"
#include "services/contract/person.h"

namespace gavel::accounts {
namespace {

constexpr std::size_t mail_id_bytes = 16;
constexpr std::int64_t deferred_mail_ms = 30'000;

}  // namespace

AwaitedMails::AwaitedMails(Host& host, AccountsDisk& disk, Mailer& mailer,
                           const std::vector<std::string>& secrets,
                           const std::vector<MailStore::Waiting>& stored)
    : host_(host), disk_(disk), mailer_(mailer), sealer_(host, secrets, "waiting mails") {
    for (const auto& [id, sealed] : stored) {
        const auto text = sealer_.decrypt(sealed);
        if (!text) {  // the secret has changed, so the mail's link would not work either
            forget(id);
            continue;
        }
        const auto parts = parse_json(*text);
        constexpr std::size_t code_part = 5;  // release 0.7 has not stored it
        begin({parts.at(0), parts.at(1), parts.at(2), {}, id, parts.at(3), parts.at(4)},
              parts.size() > code_part && parts.at(code_part) == true);
    }
}

void AwaitedMails::send(Mail mail, bool has_code) {
    mail.id = base64url(host_.random_bytes(mail_id_bytes));
    const nlohmann::json parts{mail.to,          mail.subject,          mail.text,
                               mail.sender_name, mail.awaited_until_us, has_code};
    // The mail is sent even if storing it fails, for example on a full disk.
    static_cast<void>(disk_.run(
        [waiting =
             MailStore::Waiting{mail.id, sealer_.encrypt(json_text(parts))}](AccountsStore& store) {
            store.mails().add(waiting);
            return true;
        },
        [](const auto&, bool) {}));
    begin(std::move(mail), has_code);
}

void AwaitedMails::begin(Mail mail, bool has_code) {
    const std::string older =
        has_code ? std::exchange(codes_[email_identity(mail.to)], mail.id) : "";
    if (!older.empty()) {
        replaced_.insert(older);
        forget(older);
        mailer_.withdraw(older);
    }
    tasks_.add(deliver(std::move(mail)));
}

Task<> AwaitedMails::deliver(Mail mail) {
    while (!replaced_.contains(mail.id)) {
        const MailOutcome outcome = co_await mailer_.send(mail);
        if (replaced_.contains(mail.id)) break;
        if (outcome.result == MailResult::refused) ++given_up_;
        if (outcome.result == MailResult::refused || outcome.result == MailResult::sent) break;
        // After a failure the mailer itself pauses, which delays the next attempt.
        if (outcome.result == MailResult::deferred) {
            co_await pause_ms(host_.loop(), deferred_mail_ms);
        }
    }
    if (replaced_.erase(mail.id) > 0) co_return;
    const auto code = codes_.find(email_identity(mail.to));
    if (code != codes_.end() && code->second == mail.id) codes_.erase(code);
    forget(mail.id);
}

void AwaitedMails::forget(const std::string& id) {
    static_cast<void>(disk_.run(
        [id](AccountsStore& store) {
            store.mails().remove(id);
            return true;
        },
        [](const auto&, bool) {}));
}

void AwaitedMails::append_to(MetricsPage& page) const {
    page.counter("gavel_messages_dropped_total",
                 "Sign-in mails that the server refused, or that waited until their links expired.",
                 {}, given_up_);
}

}  // namespace gavel::accounts
