// An added participant of two-phase commit (docs/api/participants.md) that refuses lots of ivory.
// It reads the variables BIND_ADDRESS, PORT and TOKEN.

#include <httplib.h>
#include <spdlog/spdlog.h>

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <regex>
#include <string>

namespace {

using nlohmann::json;

std::string setting(const char* name, const char* otherwise) {
    const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
    return value != nullptr ? value : otherwise;
}

json vote_on(const json& action) {
    static const std::regex forbidden(R"(\bivory\b)", std::regex::icase);
    const json& lot = action.at("lot");
    const std::string text = lot.value("name", "") + '\n' + lot.value("description", "");
    if (action.at("kind") != "close" && std::regex_search(text, forbidden)) {
        return {{"vote", "abort"}, {"reason", "ivory must not be sold"}};
    }
    return {{"vote", "commit"}};
}

// A decision can arrive several times. A participant that reserves something would settle it here.
json answer(const std::string& type, const json& message) {
    if (type != "vote_request") {
        spdlog::info("{}: {}", message.value("transaction_id", ""), type);
        return {{"acknowledged", true}};
    }
    const json& transaction = message.at("transaction");
    json vote = vote_on(transaction.at("action"));
    spdlog::info("{}: {}", transaction.value("id", ""), vote.dump());
    return vote;
}

}  // namespace

int main() {
    const std::string token = setting("TOKEN", "");
    httplib::Server server;
    server.Post(
        "/two_phase/(vote_request|global_commit|global_abort)",
        [&token](const httplib::Request& request, httplib::Response& response) {
            if (!token.empty() && request.get_header_value("Authorization") != "Bearer " + token) {
                response.status = 401;
                return;
            }
            const json body = answer(request.matches[1], json::parse(request.body));
            response.set_content(body.dump(), "application/json");
        });
    const int port = std::stoi(setting("PORT", "9200"));
    if (server.listen(setting("BIND_ADDRESS", "127.0.0.1"), port)) return 0;
    spdlog::error("cannot listen on port {}", port);
    return 1;
}
