#include "services/setup/connection_tests.h"

#include <nlohmann/json.hpp>

#include "common/host/linux_host.h"
#include "common/mail/mail_connection.h"
#include "services/accounts/mails/mails.h"
#include "services/auction/cards/card_status.h"
#include "services/auction/cards/stripe.h"

namespace gavel {
namespace {

const char* code_of(MailConnection::Cause cause) {
    using Cause = MailConnection::Cause;
    switch (cause) {
        case Cause::unknown_host: return "unknown_host";
        case Cause::no_connection: return "no_connection";
        case Cause::no_encryption: return "no_encryption";
        case Cause::untrusted_certificate: return "untrusted_certificate";
        case Cause::login_refused: return "login_refused";
        case Cause::sender_refused: return "sender_refused";
        case Cause::recipient_refused: return "recipient_refused";
        case Cause::other: break;
    }
    return "other";
}

const char* code_of(const auction::StripeCall& call, WebResponse::Failure failure) {
    if (call.cause == auction::StripeCause::key) return "key_refused";
    if (call.cause == auction::StripeCause::permission) return "permission_missing";
    if (is_failed_handshake(failure)) return "untrusted_certificate";
    return call.status == 0 ? "no_connection" : "other";
}

}  // namespace

Diagnosis test_mail_server(const Settings& settings, const std::string& recipient,
                           const std::string& language, const std::stop_token& cancelled) {
    LinuxHost host;
    Mail mail = accounts::test_mail({settings.public_url, nlohmann::json::object(), language});
    mail.to = recipient;
    mail.id = base64url(host.random_bytes(limits::salt_bytes));
    MailConnection connection(settings.mail_server.value());
    const MailOutcome outcome = connection.send(mail, host.wall_clock_us() / 1'000'000, cancelled);
    if (outcome.result == MailResult::sent) return {};
    return {code_of(connection.last_cause()),
            cancelled.stop_requested() ? "the server did not answer in time" : outcome.reason};
}

Diagnosis test_stripe_key(const Settings& settings, const std::stop_token& cancelled) {
    WebResponse::Failure failure = WebResponse::Failure::none;
    auction::StripeSettings observed = settings.stripe;
    observed.call = [&](const WebRequest& request, const std::stop_token& stop) {
        WebResponse response = call_trusted_server(request, stop);
        if (response.failure != WebResponse::Failure::none) failure = response.failure;
        return response;
    };
    auction::Stripe stripe(observed, cancelled);
    stripe.test(LinuxHost().wall_clock_us(), true);
    for (const auction::StripeCall& call : stripe.take_report().calls) {
        const bool has_failed =
            auction::CardStatus().note(call, 0) || call.cause == auction::StripeCause::rate_limit;
        if (has_failed) return {code_of(call, failure), call.message};
    }
    return {};
}

}  // namespace gavel
