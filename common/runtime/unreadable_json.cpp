#include "common/runtime/unreadable_json.h"

#include <nlohmann/json.hpp>

#include "common/logging/logging.h"

namespace gavel {

void stop_unreadable_json(const char* work) {
    try {
        throw;
    } catch (const nlohmann::json::exception& error) {
        // Not the exception's text, which can quote personal data.
        service_logger("gavel")->error("{} has failed on JSON that it cannot read (error {})", work,
                                       error.id);
    }
}

Task<> keep_running(Scheduler* loop, std::function<Task<>()> start) {
    constexpr std::int64_t restart_pause_ms = 1'000;
    while (true) {
        try {
            co_await start();
            co_return;
        } catch (...) {
            stop_unreadable_json("a background loop, which starts again,");
        }
        co_await pause_ms(*loop, restart_pause_ms);
    }
}

}  // namespace gavel
