#include "services/gateway/messages/mails_api.h"

#include <string>
#include <utility>

#include "common/http/client/forwarding.h"
#include "services/contract/limits.h"
#include "services/gateway/requests/admission.h"
#include "services/gateway/requests/answers.h"
#include "services/gateway/requests/request_parts.h"

namespace gavel::gateway {

MailsAPI::MailsAPI(RouteGate& gate, Parts parts) : PublicHandler(gate), parts_(parts) {
    const Repetition shows_outbox = showing(&MailsAPI::show_outbox);
    route("PATCH", "/api/outbox", &MailsAPI::ask_notifier, {shows_outbox});
    route("POST", "/api/outbox/retry", &MailsAPI::ask_notifier, {queued()});
    route("GET", "/api/sales/<sale_id>/unsent_mails", &MailsAPI::read_unsent_mails);
    route("GET", "/api/mails/server", &MailsAPI::ask_accounts_service);
    route("POST", "/api/mails/test", &MailsAPI::ask_accounts_service, {delivered()});
    route("GET", "/api/push", &MailsAPI::ask_accounts_service);
    route("PUT", "/api/me/push", &MailsAPI::change_push);
    route("DELETE", "/api/me/push", &MailsAPI::change_push);
}

Task<Response> MailsAPI::ask_notifier(const JSONRequest& request) {
    return parts_.relay.ask_listed(notifier_name, request);
}

Task<Response> MailsAPI::show_outbox(const JSONRequest& request) {
    return pass_on(parts_.relay.listed(notifier_name), notifier_name,
                   following(request, "GET", "/outbox"));
}

Task<Response> MailsAPI::read_unsent_mails(JSONRequest request) {
    ServiceClient& notifier = parts_.relay.listed(notifier_name);
    co_return not_to_be_stored(co_await parts_.relay.read_from_follower(
        &notifier, notifier_name, path_after_api(request), request));
}

Task<Response> MailsAPI::ask_accounts_service(const JSONRequest& request) {
    ServiceRequest outgoing =
        following(request, request.method(), path_after_api(request), request.body());
    outgoing.timeout_ms = limits::mail_call_timeout_ms;
    return parts_.people.ask(std::move(outgoing));
}

Task<Response> MailsAPI::change_push(JSONRequest request) {
    const CallerAccount& caller = caller_account(request);
    if (caller.number == house_account) {
        throw HTTPError(403,
                        "push notifications need a personal account; the house's account "
                        "cannot receive them");
    }
    const std::string path = "/push/" + std::to_string(caller.number);
    co_return co_await parts_.people.ask(
        patient(following(request, request.method(), path, request.body())));
}

}  // namespace gavel::gateway
