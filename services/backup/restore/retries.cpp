#include "services/backup/restore/retries.h"

#include <cstddef>
#include <string>
#include <utility>

#include "services/backup/off_site/limits.h"
#include "services/backup/off_site/off_site_error.h"

namespace gavel {

void retry_reading(const std::function<void()>& step,
                   const std::function<void(const off_site::Error&, int seconds)>& pause) {
    std::size_t pauses = 0;
    bool has_found_damage = false;
    for (;;) {
        try {
            return step();
        } catch (const off_site::Error& error) {
            const std::string& cause = error.cause();
            const bool had_found_damage = std::exchange(has_found_damage, cause == "damaged");
            if (has_found_damage && !had_found_damage) continue;
            const bool may_pass = cause == "unreachable" || cause == "timeout" || cause == "other";
            if (!may_pass || pauses == limits::restore_pauses_seconds.size()) throw;
            pause(error, limits::restore_pauses_seconds.at(pauses++));
        }
    }
}

}  // namespace gavel
