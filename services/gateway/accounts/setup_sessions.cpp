#include "services/gateway/accounts/setup_sessions.h"

#include <cstddef>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/client/forwarding.h"
#include "common/logging/logging.h"
#include "services/gateway/accounts/credentials.h"

namespace gavel::gateway {
namespace {

constexpr const char* sessions_path = "/house_setup/sessions/";
constexpr std::size_t session_line_bytes = 65;
constexpr std::size_t most_waiting_sessions = 50;  // beyond this, the oldest loses its setup rights
constexpr std::int64_t move_again_ms = 1'000;

}  // namespace

void SetupSessions::start() {
    if (parts_.cluster_secret.empty()) return;
    try {
        waiting_ = parts_.host.read_file(parts_.path).value_or("");
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("earlier setup sessions have ended: {}", error.what());
    }
    tasks_.add(move_waiting());
}

bool SetupSessions::begin_with(std::string_view link) const {
    return is_setup_link(link, parts_.cluster_secret) || is_setup_link(link, parts_.other_secret);
}

Task<> SetupSessions::add(std::string cookie_secret) {
    const std::string sha256 = sha256_text(cookie_secret);
    const bool is_stored = co_await store(sha256);
    if (is_stored) co_return;
    const std::string lines = sha256 + '\n' + waiting_;
    set_waiting(lines.substr(0, most_waiting_sessions * session_line_bytes));
    if (!is_moving_) tasks_.add(move_waiting());
}

Task<bool> SetupSessions::store(std::string sha256) {
    ServiceRequest request = by_house("PUT", sessions_path + sha256);
    request.idempotent = true;
    const ServiceResult result = co_await parts_.auctions.call(std::move(request));
    co_return result.ok() && result.response.status == 204;
}

// If the file cannot be written, the sessions stay in memory. Otherwise a full disk would lock the
// operator out of the page that reports it.
void SetupSessions::set_waiting(std::string lines) {
    waiting_ = std::move(lines);
    file_.replace(waiting_);
}

Task<> SetupSessions::move_waiting() {
    while (true) {
        const std::string sha256 = waiting_.substr(0, session_line_bytes - 1);
        is_moving_ = digest_from_hex(sha256).has_value();
        if (!is_moving_) co_return;
        const bool is_stored = co_await store(sha256);
        if (const auto at = waiting_.find(sha256); is_stored && at != std::string::npos) {
            set_waiting(std::string(waiting_).erase(at, session_line_bytes));
        }
        const std::int64_t delay_ms = is_stored ? 0 : move_again_ms;
        co_await pause_ms(parts_.host.loop(), delay_ms);
    }
}

Task<bool> SetupSessions::has(JSONRequest request) const {
    const Caller& caller = request.caller();
    if (!caller.credential || caller.is_house || parts_.cluster_secret.empty()) co_return false;
    const std::string sha256 = to_hex(bytes_of(*caller.credential));
    if (waiting_.find(sha256) != std::string::npos) co_return true;
    Response answer = co_await pass_on(parts_.auctions, "auction service",
                                       following(request, "GET", sessions_path + sha256));
    if (answer.status >= 500) throw HTTPError(std::move(answer));
    const nlohmann::json found = try_parse_json(answer.body);
    co_return found.is_object() && found.value("is_setup_session", false);
}

}  // namespace gavel::gateway
