#include "services/setup/setup_report.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "services/contract/input.h"

namespace gavel {
namespace {

// In the order of Environment::Source.
constexpr std::array source_names{"environment", "file", "page", "default"};

void each_report_member(auto& report, const auto& visit) {
    visit("revision", report.revision);
    visit("leads", report.leads);
    visit("needs_backups", report.needs_backups);
    visit("digests", report.digests);
    visit("disputed_parts", report.disputed_parts);
    visit("failure", report.failure);
    visit("settings", report.settings);
    visit("mail", report.mail);
    visit("cards", report.cards);
    visit("backup", report.backup);
    visit("off_site", report.off_site);
}

// The processes that do not have the most common settings of this part. A process that has not
// taken the last change yet is left out.
std::vector<std::string> differing_in(const std::vector<SetupReport>& all,
                                      const std::string& part) {
    const std::uint64_t newest = std::ranges::max(all, {}, &SetupReport::revision).revision;
    std::map<std::string, std::vector<std::string>> by_digest;
    for (const SetupReport& one : all) {
        const bool is_disputed = std::ranges::count(one.disputed_parts, part) > 0;
        if (!one.uses(part) || one.revision != newest || is_disputed) continue;
        by_digest[one.digests.at(part)].push_back(one.process);
    }
    if (by_digest.empty()) return {};
    by_digest.erase(
        std::ranges::max_element(by_digest, {}, [](const auto& one) { return one.second.size(); }));
    std::vector<std::string> others;
    for (const auto& [digest, names] : by_digest) {
        others.insert(others.end(), names.begin(), names.end());
    }
    return others;
}

}  // namespace

nlohmann::json text_or_null(const std::string& text) {
    return text.empty() ? nlohmann::json() : nlohmann::json(text);
}

nlohmann::json describe_settings(const Environment& environment) {
    nlohmann::json all;
    for (const PageSetting& setting : page_settings) {
        const auto value = environment.find(setting.name);
        const auto source = static_cast<std::size_t>(environment.source_of(setting.name));
        all[setting.name] = {{"source", source_names.at(source)}, {"is_set", value.has_value()}};
        if (value && !setting.is_secret) all[setting.name]["value"] = *value;
    }
    return all;
}

Environment::Source SetupReport::source_of(const std::string& name) const {
    const std::string source = settings.contains(name) ? text_member(settings[name], "source") : "";
    for (std::size_t i = 0; i < source_names.size(); ++i) {
        if (source == source_names.at(i)) return static_cast<Environment::Source>(i);
    }
    return Environment::Source::none;
}

nlohmann::json SetupReport::to_json() const {
    nlohmann::json object{{"alive_at", 0}};  // a process before format 36 requires it
    each_report_member(*this, [&](const char* name, const auto& value) { object[name] = value; });
    return object;
}

std::optional<SetupReport> SetupReport::from_json(const nlohmann::json& object) {
    if (!object.is_object()) return std::nullopt;
    SetupReport report;
    nlohmann::json whole = object;
    whole.emplace("off_site", nullptr);     // a process before format 29 does not send it
    whole.emplace("needs_backups", false);  // nor does one before format 36 send this
    try {
        each_report_member(report,
                           [&](const char* name, auto& value) { whole.at(name).get_to(value); });
    } catch (const nlohmann::json::exception&) {
        return std::nullopt;
    }
    return report;
}

const SetupReport* SetupReports::responsible_for(SetupPart part) const {
    const bool needs_leader =
        part == setup_part::mail || part == setup_part::cards || part == setup_part::off_site;
    const SetupReport* first = nullptr;
    for (const SetupReport& one : all) {
        if (!one.uses(part)) continue;
        if (one.leads || !needs_leader) return &one;
        if (first == nullptr) first = &one;
    }
    return first;
}

const SetupReport& SetupReports::speaking_for(SetupPart part) const {
    const SetupReport* const responsible = responsible_for(part);
    return responsible != nullptr ? *responsible : all.front();
}

const SetupReport& SetupReports::speaking_for_setting(const std::string& name) const {
    return speaking_for(name == "BACKUP_DIR" ? setup_part::backup : page_setting(name).part);
}

bool SetupReports::lacks_backups() const {
    return std::ranges::any_of(all, &SetupReport::needs_backups) &&
           responsible_for(setup_part::backup) == nullptr;
}

bool SetupReports::lacks_off_site_copier() const {
    const SetupReport& copier = speaking_for(setup_part::off_site);
    if (copier.source_of("BACKUP_REPOSITORY") == Environment::Source::none) return false;
    return !copier.off_site.is_object() || text_member(copier.off_site, "pause") == "no_leader";
}

nlohmann::json SetupReports::problems() const {
    std::set<std::pair<std::string, std::string>> found;
    const auto has_failed = [](const nlohmann::json& state) {
        return state.contains("failure") && !state["failure"].is_null();
    };
    const nlohmann::json& copy = speaking_for(setup_part::off_site).off_site;
    const bool needs_attention =
        copy.contains("needs_attention") && copy["needs_attention"] == true;
    if (needs_attention || lacks_off_site_copier()) found.emplace("off_site_failing", "");
    if (copy.contains("is_forked") && copy["is_forked"] == true) {
        found.emplace("off_site_forked", "");
    }
    for (const SetupReport& one : all) {
        if (has_failed(one.backup)) found.emplace("backup_failing", one.process);
        if (!one.disputed_parts.empty()) found.emplace("setup_files_differ", one.process);
        if (!one.failure.empty()) found.emplace("settings_differ", one.process);
    }
    for (const SetupPart part : setup_part::of_house) {
        if (part == setup_part::backup) continue;  // each machine may have its own interval
        for (const std::string& process : differing_in(all, std::string(part))) {
            found.emplace("settings_differ", process);
        }
    }
    nlohmann::json list = nlohmann::json::array();
    for (const auto& [code, subject] : found)
        list.push_back({{"code", code}, {"subject", subject}});
    return list;
}

}  // namespace gavel
