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

// NOLINTBEGIN(clang-analyzer-cplusplus.NewDeleteLeaks): std::function frees its copy
void SetupSessions::start() {
    if (parts_.cluster_secret.empty()) return;
    try {
        waiting_ = parts_.host.read_file(parts_.path).value_or("");
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("earlier setup sessions have ended: {}", error.what());
    }
    move_next();
}

bool SetupSessions::begin_with(std::string_view link) const {
    return is_setup_link(link, parts_.cluster_secret) || is_setup_link(link, parts_.other_secret);
}

void SetupSessions::add(std::string_view cookie_secret, std::function<void()> then) {
    const std::string sha256 = sha256_text(cookie_secret);
    store(sha256, [this, sha256, then = std::move(then)](bool is_stored) {
        if (!is_stored) {
            const std::string lines = sha256 + '\n' + waiting_;
            set_waiting(lines.substr(0, most_waiting_sessions * session_line_bytes));
            if (!is_moving_) move_next();
        }
        then();
    });
}

void SetupSessions::store(const std::string& sha256, std::function<void(bool)> then) {
    ServiceRequest request = by_house("PUT", sessions_path + sha256);
    request.idempotent = true;
    parts_.auctions.send(std::move(request),
                         lifetime_.guard([then = std::move(then)](const ServiceResult& result) {
                             then(result.ok() && result.response.status == 204);
                         }));
}

// If the file cannot be written, the sessions stay in memory. Otherwise a full disk would lock the
// operator out of the page that reports it.
void SetupSessions::set_waiting(std::string lines) {
    waiting_ = std::move(lines);
    try {
        if (waiting_.empty()) return parts_.host.remove_file(parts_.path);
        parts_.host.write_private_file(parts_.path, waiting_);
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("a setup session may not outlast a restart: {}",
                                      error.what());
    }
}

void SetupSessions::move_next() {
    const std::string sha256 = waiting_.substr(0, session_line_bytes - 1);
    is_moving_ = digest_from_hex(sha256).has_value();
    if (!is_moving_) return;
    store(sha256, [this, sha256](bool is_stored) {
        if (const auto at = waiting_.find(sha256); is_stored && at != std::string::npos) {
            set_waiting(std::string(waiting_).erase(at, session_line_bytes));
        }
        parts_.host.loop().call_after_ms(is_stored ? 0 : move_again_ms,
                                         lifetime_.guard([this] { move_next(); }));
    });
}
// NOLINTEND(clang-analyzer-cplusplus.NewDeleteLeaks)

void SetupSessions::find(const JSONRequest& request, const Responder& respond,
                         std::function<void(bool)> then) const {
    const Caller& caller = request.caller();
    if (!caller.credential || caller.is_house || parts_.cluster_secret.empty()) return then(false);
    const std::string sha256 = to_hex(bytes_of(*caller.credential));
    if (waiting_.find(sha256) != std::string::npos) return then(true);
    // A leader of release 0.5 responds with 404.
    pass_on(parts_.auctions, "auction service", following(request, "GET", sessions_path + sha256),
            lifetime_.guard([respond, then = std::move(then)](Response answer) {
                if (answer.status >= 500) return respond(std::move(answer));
                const nlohmann::json found = try_parse_json(answer.body);
                then(found.is_object() && found.value("is_setup_session", false));
            }));
}

}  // namespace gavel::gateway
