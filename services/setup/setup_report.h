#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "services/settings/settings.h"

// What each process says about the settings that it uses, and what a gateway concludes from all
// these reports. Pure.

namespace gavel {

struct SetupReport {
    std::string process = {};    // its name in Status; the receiver sets it
    std::uint64_t revision = 0;  // see HouseSettings
    bool leads = false;
    bool needs_backups = false;  // only a node knows; see auction::needs_backups()
    // For each part that the process uses, a text that is equal for equal settings. It can be the
    // hash of a password, so it must not reach a client.
    std::map<std::string, std::string> digests = {};
    std::vector<std::string> disputed_parts = {};
    // These are members of GET /api/setup.
    std::string failure = {};
    nlohmann::json settings = nullptr;
    nlohmann::json mail = nullptr;
    nlohmann::json cards = nullptr;
    nlohmann::json backup = nullptr;
    nlohmann::json off_site = nullptr;

    bool uses(SetupPart part) const { return digests.contains(std::string(part)); }
    Environment::Source source_of(const std::string& name) const;

    nlohmann::json to_json() const;
    static std::optional<SetupReport> from_json(const nlohmann::json& object);
};

// The reports of the processes that have answered. The first is that of the gateway's own process.
struct SetupReports {
    std::vector<SetupReport> all;

    // The process whose settings count for this part; null if it has not answered. Among machines,
    // the leader sends mails, calls Stripe and makes the off-site copy, and each one makes its own
    // backups.
    const SetupReport* responsible_for(SetupPart part) const;
    // The same, or else the gateway's own process.
    const SetupReport& speaking_for(SetupPart part) const;
    const SetupReport& speaking_for_setting(const std::string& name) const;
    // The house needs backups, but no process that can make them has answered.
    bool lacks_backups() const;
    // A repository is set, but no process that can copy to it has answered.
    bool lacks_off_site_copier() const;
    // A list of {code, subject} for the verdict on health.
    nlohmann::json problems() const;
};

nlohmann::json describe_settings(const Environment& environment);
nlohmann::json text_or_null(const std::string& text);

}  // namespace gavel
