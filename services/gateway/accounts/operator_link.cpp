#include "services/gateway/accounts/operator_link.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/contract/account.h"
#include "services/contract/limits.h"
#include "services/gateway/accounts/credentials.h"

namespace gavel::gateway {
namespace {

using nlohmann::json;

constexpr std::int64_t search_again_ms = 1'000;
// The other services of the process log their start first.
constexpr std::int64_t last_lines_ms = 250;

bool is_operator(const json& account) {
    return account.at("role") == to_string(Role::manager) &&
           account.at("state") == to_string(AccountState::active);
}

}  // namespace

Task<> OperatorLink::run() {
    std::optional<Offer> made;
    while (!made) {
        try {
            const json account = co_await find_operator();
            Task<Offer> link = account.is_null() ? make_first_link() : make_link_to(account);
            made = co_await link;
        } catch (const HTTPError& error) {
            if (error.status() == 401) {
                made = Offer{"cannot sign in until all services have the same CLUSTER_TOKEN"};
            }
        } catch (const json::exception&) {
            // The search begins again after a page that cannot be read or has a wrong `next`, which
            // causes status 400. Any other refusal is final.
            if (last_status_ > 400) {
                service_logger("gavel")->error(
                    "no link for an operator, since the auction service answers {}", last_status_);
                co_return;
            }
        }
        if (!made) co_await pause_ms(options_.host.loop(), search_again_ms);
    }
    co_await pause_ms(options_.host.loop(), last_lines_ms);
    for (const auto& line : options_.start_lines) service_logger("gavel")->info("{}", line);
    service_logger("gavel")->info("operator: {}", made->line);
    if (options_.announce) options_.announce(made->secret);
}

Task<json> OperatorLink::find_operator() {
    std::uint64_t after = 0;
    while (true) {
        const std::string target = "/accounts?level=linearizable&after=" + std::to_string(after) +
                                   "&limit=" + std::to_string(limits::max_account_page);
        const json page = co_await ask(by_house("GET", target));
        const auto& accounts = page.at("accounts").get_ref<const json::array_t&>();
        const json& next = page.at("next");
        const auto first = std::find_if(accounts.begin(), accounts.end(), is_operator);
        if (first != accounts.end()) co_return first->at("number");
        if (next.is_null()) co_return json();
        next.get_to(after);
    }
}

Task<OperatorLink::Offer> OperatorLink::make_first_link() {
    const std::string secret = new_secret(options_.host);
    const json credential{{"sha256", sha256_text(secret)},
                          {"kind", "link"},
                          {"role", to_string(Role::manager)},
                          {"limit", nullptr},
                          {"uses", 1},
                          {"lifetime_s", limits::link_seconds}};
    co_await ask(by_house("POST", "/credentials", json_text(credential)));
    const std::string link =
        options_.cluster_secret.empty()
            ? link_with(secret, options_.public_url)
            : setup_link_with(secret, options_.public_url, options_.cluster_secret);
    try {
        if (!options_.path.empty()) options_.host.write_private_file(options_.path, link + '\n');
    } catch (const std::exception& error) {
        service_logger("gavel")->warn("the operator's link is not saved: {}", error.what());
    }
    if (options_.hides_link) co_return Offer{"`gavel link` prints a link that creates an account"};
    co_return Offer{link + " (works once, within an hour)", secret};
}

Task<OperatorLink::Offer> OperatorLink::make_link_to(json account) {
    constexpr const char* line = "has an account; `gavel link` prints a link for a new one";
    if (!options_.announce || options_.hides_link) co_return Offer{line};
    const std::string secret = new_secret(options_.host);
    const json credential{{"sha256", sha256_text(secret)},
                          {"kind", "link"},
                          {"account", account},
                          {"lifetime_s", limits::link_seconds}};
    const json made = co_await ask(by_house("POST", "/credentials", json_text(credential)));
    co_return Offer{line, made.contains("id") ? secret : ""};
}

Task<json> OperatorLink::ask(ServiceRequest request) {
    ServiceResult result = co_await options_.auctions.call(std::move(request));
    if (!result.ok()) throw HTTPError(503, "the auction service is not available");
    last_status_ = result.response.status;
    if (last_status_ >= 500 || last_status_ == 401) throw HTTPError(std::move(result.response));
    co_return parse_json(result.response.body);
}

void OperatorLink::note_used(std::string_view secret) const {
    if (options_.path.empty()) return;
    try {
        const auto link = options_.host.read_file(options_.path);
        if (link && secret_in(*link) == secret) options_.host.remove_file(options_.path);
    } catch (const std::exception& error) {
        service_logger("gavel")->warn("{} has a used link: {}", options_.path, error.what());
    }
}

}  // namespace gavel::gateway
