#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace gavel {

// What the page Setup has saved for the whole house, apart from the secrets. It is in the log, so
// every node and every backup has it.
struct HouseSetup {
    std::uint64_t revision = 0;                      // rises with each change
    std::map<std::string, std::string> values = {};  // by the name of the setting
    // The secrets that were entered. A restored house has only these names, and asks for them.
    std::vector<std::string> secret_names = {};
    // The parts of the page, such as "mail", that an operator has saved. No machine's setup.json
    // overrides them.
    std::vector<std::string> chosen_parts = {};
    // These two have no effect. They remain because the formats 27 to 35 have stored them.
    bool wants_backups = false;
    std::int64_t outage_from_s = 0;
    std::int64_t outage_until_s = 0;  // Unix time; the end of the outage whose notice was dismissed

    bool operator==(const HouseSetup&) const = default;
};

// The body of the auction service's route /house_setup.
struct SetupState {
    HouseSetup setup = {};
    std::string sealed = {};     // the encrypted secrets; "": there are none, or they are lost
    bool awaits_sealed = false;  // this node lacks them, but another one may have them
    bool is_durable = false;     // false for a log in memory

    bool operator==(const SetupState&) const = default;

    nlohmann::json to_json() const;
    // Throws nlohmann::json::exception.
    static SetupState from_json(const nlohmann::json& object);
};

}  // namespace gavel
