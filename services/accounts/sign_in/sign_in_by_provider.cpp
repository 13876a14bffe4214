#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/accounts/mails/recipient.h"
#include "services/accounts/sign_in/sign_in_handler.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/person.h"

// The part of SignInHandler that asks an OpenID Connect provider.
namespace gavel::accounts {

using nlohmann::json;

// Each call blocks for a round trip to the provider, so several threads are needed when many people
// sign in at once.
void SignInHandler::ask_provider(const Responder& respond,
                                 std::function<Response(Provider&)> work) {
    if (!provider_) return respond(JSONResponse::error(404, "this server has no sign-in provider"));
    auto thread = std::min_element(
        provider_threads_.begin(), provider_threads_.end(),
        [](const auto& a, const auto& b) { return a.calls.use_count() < b.calls.use_count(); });
    const bool is_free = thread != provider_threads_.end() && thread->calls.use_count() == 1;
    if (!is_free && provider_threads_.size() < limits::provider_threads) {
        constexpr std::size_t max_queued = limits::max_provider_calls / limits::provider_threads;
        thread = provider_threads_.insert(provider_threads_.end(),
                                          {parts_.host.make_thread("provider", {max_queued})});
    }
    const BlockingReads reads{parts_.host.loop(), *thread->executor, "accounts_service",
                              "the provider's answer",
                              "too many people sign in at once, try again"};
    reads.answer(
        Responder([respond, call = thread->calls](Response answer) { respond(std::move(answer)); }),
        [&provider = *provider_, work = std::move(work)] { return work(provider); });
}

void SignInHandler::begin_with_provider(const JSONRequest& request, const Responder& respond) {
    ask_provider(respond, [secret = text_member(request.object(), "secret"),
                           now_us = parts_.host.wall_clock_us()](Provider& provider) {
        return JSONResponse(200, {{"url", provider.sign_in_url(secret, now_us)}});
    });
}

// A new account takes its name and e-mail address from the provider, but never an address that
// already belongs to another account.
void SignInHandler::use_provider(const json& object, const Responder& respond) {
    const Provider::Return returned{text_member(object, "code"), text_member(object, "state"),
                                    text_member(object, "secret"), text_member(object, "error")};
    const auto sign_up = [this, respond, language = read_language(object),
                          region = read_region(object)](Response identified) {
        if (identified.status != 200) return respond(std::move(identified));
        const json identity = parse_json(identified.body);
        const std::string subject = identity.at("subject");
        const std::string email = identity.at("email");
        json person =
            is_mail_address(email) ? with_address(email, language, region) : json::object();
        try {
            person["name"] = read_account_name(identity);
        } catch (const HTTPError&) {  // no usable name, so the dashboard will ask for one
        }
        person["subjects"][subject] = true;
        parts_.directory.sign_up(
            subject_identity(subject), person, respond, [=](const Holder& holder) {
                if (holder.account != house_account)
                    return respond(proved(holder.account, holder.revocations, "provider"));
                respond(JSONResponse(200, {{"account", nullptr}, {"subject", subject}}));
            });
    };
    ask_provider(Responder(lifetime_.guard(sign_up)),
                 [returned, now_us = parts_.host.wall_clock_us()](Provider& provider) {
                     const ProviderIdentity identity = provider.identify(returned, now_us);
                     return JSONResponse(200, {{"subject", identity.subject},
                                               {"name", identity.name},
                                               {"email", identity.email}});
                 });
}

}  // namespace gavel::accounts
