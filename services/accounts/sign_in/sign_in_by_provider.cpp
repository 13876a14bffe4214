#include <algorithm>
#include <utility>

#include "common/http/client/forwarding.h"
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
Task<Response> SignInHandler::ask_provider(std::function<Response(Provider&)> work) {
    if (!provider_) throw HTTPError(404, "this server has no sign-in provider");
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
    return task_from<Response>([&](const auto& done) {
        reads.answer(
            Responder([done, call = thread->calls](Response answer) { done(std::move(answer)); }),
            [&provider = *provider_, work = std::move(work)] { return work(provider); });
    });
}

Task<Response> SignInHandler::begin_with_provider(const JSONRequest& request) {
    return ask_provider([secret = text_member(request.object(), "secret"),
                         now_us = parts_.host.wall_clock_us()](Provider& provider) {
        return JSONResponse(200, {{"url", provider.sign_in_url(secret, now_us)}});
    });
}

// A new account takes its name and e-mail address from the provider, but never an address that
// already belongs to another account.
Task<Response> SignInHandler::use_provider(json object) {
    const Provider::Return returned{text_member(object, "code"), text_member(object, "state"),
                                    text_member(object, "secret"), text_member(object, "error")};
    const Task<Response> identified =
        ask_provider([returned, now_us = parts_.host.wall_clock_us()](Provider& provider) {
            const ProviderIdentity found = provider.identify(returned, now_us);
            return JSONResponse(
                200, {{"subject", found.subject}, {"name", found.name}, {"email", found.email}});
        });
    const json identity = object_of(co_await identified);
    const std::string subject = identity.at("subject");
    const std::string email = identity.at("email");
    json person = json::object();
    if (is_mail_address(email))
        person = with_address(email, read_language(object), read_region(object));
    try {
        person["name"] = read_account_name(identity);
    } catch (const HTTPError&) {  // no usable name, so the dashboard will ask for one
    }
    person["subjects"][subject] = true;
    const Holder holder =
        co_await parts_.directory.sign_up(subject_identity(subject), person, nullptr);
    co_return proved(holder.account, holder.revocations, "provider", 0);
}

}  // namespace gavel::accounts
