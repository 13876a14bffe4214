#include "services/gateway/accounts/operator_link.h"

#include <algorithm>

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

void OperatorLink::search(std::uint64_t after) {
    const std::string target = "/accounts?level=linearizable&after=" + std::to_string(after) +
                               "&limit=" + std::to_string(limits::max_account_page);
    ask(by_house("GET", target), [this](const json& page) {
        const json& accounts = page.at("accounts");
        const json& next = page.at("next");
        const auto first = std::find_if(accounts.begin(), accounts.end(), is_operator);
        if (first != accounts.end()) return make_for(first->at("number"));
        if (next.is_null()) return make();
        search(next.get<std::uint64_t>());
    });
}

void OperatorLink::make() {
    const std::string secret = new_secret(options_.host);
    const json credential{{"sha256", sha256_text(secret)},
                          {"kind", "link"},
                          {"role", to_string(Role::manager)},
                          {"limit", nullptr},
                          {"uses", 1},
                          {"lifetime_s", limits::link_seconds}};
    ask(by_house("POST", "/credentials", json_text(credential)), [this, secret](const json&) {
        const std::string link =
            options_.cluster_secret.empty()
                ? link_with(secret, options_.public_url)
                : setup_link_with(secret, options_.public_url, options_.cluster_secret);
        end_start(link + " (works once, within an hour)", secret);
        if (options_.path.empty()) return;
        try {
            options_.host.write_private_file(options_.path, link + '\n');
        } catch (const std::exception& error) {
            service_logger("gavel")->warn("the link is only in this log: {}", error.what());
        }
    });
}

void OperatorLink::make_for(const json& account) {
    constexpr const char* line = "has an account; `gavel link` prints a link for a new one";
    if (!options_.announce) return end_start(line, "");
    const std::string secret = new_secret(options_.host);
    const json credential{{"sha256", sha256_text(secret)},
                          {"kind", "link"},
                          {"account", account},
                          {"lifetime_s", limits::link_seconds}};
    ask(by_house("POST", "/credentials", json_text(credential)),
        [this, secret](const json& made) { end_start(line, made.contains("id") ? secret : ""); });
}

void OperatorLink::end_start(const std::string& for_operator, const std::string& secret) const {
    const auto print = [this, for_operator, secret] {
        for (const auto& line : options_.start_lines) service_logger("gavel")->info("{}", line);
        service_logger("gavel")->info("operator: {}", for_operator);
        if (options_.announce) options_.announce(secret);
    };
    options_.host.loop().call_after_ms(last_lines_ms, lifetime_.guard(print));
}

void OperatorLink::ask(ServiceRequest request, std::function<void(const json&)> then) {
    options_.auctions.send(std::move(request), lifetime_.guard([this, then = std::move(then)](
                                                                   const ServiceResult& result) {
        if (!result.ok() || result.response.status >= 500) {
            options_.host.loop().call_after_ms(search_again_ms,
                                               lifetime_.guard([this] { offer(); }));
            return;
        }
        if (result.response.status == 401) {
            return end_start("cannot sign in until all services have the same CLUSTER_TOKEN", "");
        }
        try {
            then(parse_json(result.response.body));
        } catch (const json::exception&) {
            service_logger("gavel")->error(
                "no link for an operator, since the auction service answers {}",
                result.response.status);
        }
    }));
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
