#include "services/runner/commands/members_command.h"

#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/json.h"
#include "common/base/text.h"
#include "services/runner/commands/command_client.h"
#include "services/settings/settings.h"

namespace gavel {
namespace {

constexpr const char* members_route = "/raft/members";
constexpr const char* status_route = "/raft/status";
constexpr std::int64_t member_timeout_ms = 2'000;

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

// Null if the member does not answer.
nlohmann::json status_at(const Settings& settings, const std::string& url) {
    try {
        return CommandClient(settings, "node", ServiceURL::parse(url), member_timeout_ms)
            .call({"GET", status_route});
    } catch (const std::runtime_error&) {
        return nullptr;
    }
}

// Another node may answer at a member's address, as after the loss of a disk.
std::string state_of(const nlohmann::json& member, const nlohmann::json& cluster_id,
                     nlohmann::json status) {
    if (status["node_id"] != member.at("id") || status["cluster_id"] != cluster_id) {
        return "unreachable";
    }
    if (!status.contains("term")) return "starting";
    return "reachable term=" + json_text(status["term"]) +
           " commit=" + json_text(status["commit_index"]) +
           " last=" + json_text(status["last_index"]);
}

// `asked` is the status of the node that has listed the members.
std::string member_lines(const Settings& settings, const nlohmann::json& members,
                         nlohmann::json asked) {
    std::string lines;
    for (const auto& member : members) {
        const bool leads = member.at("id") == asked["leader_id"];
        const std::string url = member.value("url", "");  // empty for a single machine
        const nlohmann::json status = url.empty() ? asked : status_at(settings, url);
        lines += json_text(member.at("id")) + " " + (leads ? "leader" : member.value("role", "")) +
                 " " + (url.empty() ? "-" : url) + " " +
                 state_of(member, asked["cluster_id"], status) + "\n";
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
    nlohmann::json status = node.call({"GET", status_route});
    const nlohmann::json changed = change ? node.call(*change) : nlohmann::json::object();
    if (options.lead) status.update(changed);
    const nlohmann::json listed = options.remove ? changed : node.call({"GET", members_route});
    return member_lines(settings, listed.at("members"), std::move(status));
}

}  // namespace gavel
