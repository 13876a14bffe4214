#include "services/runner/commands/status_command.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <ostream>
#include <stdexcept>
#include <string>

#include "services/contract/input.h"
#include "services/gateway/health/verdict.h"
#include "services/runner/commands/gateway_client.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

// The secret is gone together with the data folder of a running server.
bool has_lost_its_data(const Settings& settings) {
    try {
        const nlohmann::json answer = GatewayClient(settings).call("GET", "/api/cluster");
        return answer.at("health").at("problems").at(0).at("code") == gateway::data_replaced_code;
    } catch (const std::exception&) {
        return false;
    }
}

}  // namespace

int print_status(std::ostream& out, std::ostream& errors) {
    try {
        Settings settings = Settings::read(Environment());
        try {
            settings.read_secrets();
        } catch (const ConfigError&) {
            if (!has_lost_its_data(settings)) throw;
        }
        const nlohmann::json health = GatewayClient(settings).call("GET", "/api/cluster")["health"];
        const auto& names = gateway::health_state_names;
        const auto state = std::find(names.begin(), names.end(), text_member(health, "state"));
        if (state == names.end()) {
            throw std::runtime_error("the gateway runs a release that has no verdict on health");
        }
        out << *state << '\n';
        for (const auto& problem : health.value("problems", nlohmann::json::array())) {
            const std::string subject = text_member(problem, "subject");
            const std::string cause = text_member(problem, "cause");
            out << "  " << text_member(problem, "code") << (subject.empty() ? "" : ": ") << subject
                << (cause.empty() ? "" : ", because ") << cause << '\n';
        }
        if (state != names.begin()) {
            if (!health.contains("problems"))
                out << "The server has refused this secret, so it lists no problems.\n";
            out << "What to do: " << settings.public_url
                << "/manual/troubleshooting.html#problems-of-the-verdict\n";
        }
        return static_cast<int>(state - names.begin());
    } catch (const std::exception& error) {
        errors << "gavel: " << error.what() << '\n';
        return static_cast<int>(gateway::HealthState::down);
    }
}

}  // namespace gavel
