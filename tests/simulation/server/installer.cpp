#include "tests/simulation/server/installer.h"

#include <string>

#include "common/base/json.h"
#include "services/contract/house_setup.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

constexpr int installer_patience_s = 30;

std::string secrets_of_revision(std::uint64_t revision) {
    return "secrets-" + std::to_string(revision) + "-end";
}

}  // namespace

void Installer::save() {
    if (!world_.queue().happens(0.2)) return writer_.pause();
    const auto change = [this](const ServiceResult& result) {
        if (!result.ok() || result.response.status != 200 || world_.is_over()) {
            return writer_.pause();
        }
        SetupState state = SetupState::from_json(parse_json(result.response.body));
        const std::uint64_t next = state.setup.revision + 1;
        state.setup.values["BACKUP_INTERVAL_SECONDS"] = std::to_string(next);
        state.sealed = secrets_of_revision(next);
        writer_.write("PUT", "/house_setup", state.to_json(), [this, next](const nlohmann::json&) {
            if (next <= accepted_) {
                world_.report(Check::people_are_kept, "settings were saved over newer ones");
            }
            accepted_ = next;
            ++world_.statistics().workload["ChangeSetup"];
        });
    };
    world_.send(world_.auction_nodes().front(), {"GET", "/house_setup"}, change);
}

void Installer::check() {
    if (accepted_ == 0) return;
    const auto answer = world_.ask_owner("/house_setup?level=linearizable");
    if (!answer) return;
    SetupState state = SetupState::from_json(parse_json(answer->body));
    const std::uint64_t last = state.setup.revision;
    ++world_.statistics().checks;
    if (last < accepted_ || state.sealed != secrets_of_revision(last) ||
        state.setup.values["BACKUP_INTERVAL_SECONDS"] != std::to_string(last)) {
        return world_.report(Check::people_are_kept, "the house has the settings " + answer->body);
    }
    int waited_s = 0;
    for (std::uint64_t revision = 1; revision < last; ++revision) {
        while (!world_.places_with(secrets_of_revision(revision)).empty()) {
            if (++waited_s > installer_patience_s) {
                return world_.report(Check::erased_are_gone,
                                     secrets_of_revision(revision) + " are still on a disk");
            }
            world_.queue().run_until(world_.queue().now_us() + World::second_us);
        }
    }
}

}  // namespace gavel::server_simulation
