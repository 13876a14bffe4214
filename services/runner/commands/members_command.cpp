#include "services/runner/commands/members_command.h"

#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "services/runner/commands/command_client.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

constexpr const char* members_route = "/raft/members";

std::uint64_t parse_member_id(std::string_view text) {
    const auto id = parse_number<std::uint64_t>(text).value_or(0);
    if (id != 0) return id;
    throw std::runtime_error("the id of a member is a number from 1 on, not \"" +
                             std::string(text) + "\"");
}

// Nothing if the options ask for no change.
std::optional<ServiceRequest> change_of_members(const MembersOptions& options) {
    if (options.remove) {
        const std::string id = std::to_string(parse_member_id(*options.remove));
        return ServiceRequest{"DELETE", std::string(members_route) + "/" + id};
    }
    if (options.lead) {
        return ServiceRequest{
            "POST", "/raft/transfer_leadership",
            json_text(nlohmann::json{{"target", parse_member_id(*options.lead)}})};
    }
    return std::nullopt;
}

// The first node that answers, or else the last one, whose call then reports the failure.
CommandClient first_running_node(const Settings& settings, const std::vector<ServiceURL>& urls) {
    for (std::size_t i = 0; i + 1 < urls.size(); ++i) {
        CommandClient node(settings, "node", urls[i]);
        if (node.send({"GET", "/livez"}, 1).ok()) return node;
    }
    return {settings, "node", urls.back()};
}

std::string member_lines(const nlohmann::json& members, const nlohmann::json& leader_id) {
    std::string lines;
    for (const auto& member : members) {
        const std::string role = member.at("id") == leader_id ? "leader" : member.value("role", "");
        const std::string url = member.value("url", "");  // empty for a single machine
        lines += json_text(member.at("id")) + " " + role + (url.empty() ? "" : " " + url) + "\n";
    }
    return lines;
}

}  // namespace

std::string run_members_command(const MembersOptions& options) {
    const auto change = change_of_members(options);
    Settings settings = Settings::read(Environment());
    settings.read_secrets();
    const CommandClient node = first_running_node(
        settings, options.url.empty() ? settings.backup_source().auction_urls
                                      : std::vector{ServiceURL::parse(options.url)});
    // The status is read before the change, because the node may be the one that is removed, which
    // then exits.
    nlohmann::json status = node.call({"GET", "/raft/status"});
    const nlohmann::json changed = change ? node.call(*change) : nlohmann::json::object();
    if (options.lead) status = changed;
    const nlohmann::json listed = options.remove ? changed : node.call({"GET", members_route});
    return member_lines(listed.at("members"), status.value("leader_id", nlohmann::json()));
}

}  // namespace gavel
