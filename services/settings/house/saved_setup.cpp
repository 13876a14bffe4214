#include "services/settings/house/saved_setup.h"

#include <unistd.h>

#include <exception>
#include <mutex>

#include "common/base/json.h"
#include "common/storage/files.h"

namespace gavel {
namespace {

std::string saved_setup_path(const std::string& data_dir) {
    return data_dir + "/setup.json";
}

SettingValues page_values_in(const nlohmann::json& object) {
    auto values = object.get<SettingValues>();
    std::erase_if(values, [](const auto& setting) { return !is_page_setting(setting.first); });
    return values;
}

}  // namespace

// A damaged file is an error. Ignoring it could start a house that requires accounts in open mode.
SavedSetup SavedSetup::read(const std::string& data_dir) {
    const std::string path = saved_setup_path(data_dir);
    SavedSetup saved;
    if (::access(path.c_str(), F_OK) != 0) return saved;
    try {
        const nlohmann::json file = parse_json(read_file(path).value_or(""));
        saved.values = page_values_in(file.at("settings"));
        if (file.contains("trial")) saved.trial = page_values_in(file["trial"]);
        saved.is_chosen = file.value("is_chosen", false);
        saved.trial_starts = file.value("trial_starts", 0);
        saved.failure = file.value("failure", "");
        saved.url = file.value("url", "");
        saved.former_url = file.value("former_url", "");
        saved.to_enter = file.value("to_enter", saved.to_enter);
        saved.passed_over_s = file.value("passed_over_at", std::int64_t{0});
    } catch (const nlohmann::json::exception&) {  // not passed on, since it may quote a secret
        throw ConfigError(path +
                          " is damaged; delete it, start with ACCESS=accounts, and enter the "
                          "settings on the page Setup again");
    } catch (const std::runtime_error& error) {
        throw ConfigError(std::string(error.what()) + "; it must belong to the server's user");
    }
    return saved;
}

void SavedSetup::update(const std::string& data_dir,
                        const std::function<void(SavedSetup&)>& change) {
    static std::mutex one_writer;
    const std::lock_guard lock(one_writer);
    const SavedSetup before = read(data_dir);
    SavedSetup saved = before;
    change(saved);
    if (saved == before) return;
    nlohmann::json file{{"settings", saved.values},
                        {"failure", saved.failure},
                        {"url", saved.url},
                        {"former_url", saved.former_url},
                        {"to_enter", saved.to_enter}};
    if (saved.passed_over_s != 0) file["passed_over_at"] = saved.passed_over_s;
    if (saved.is_chosen) file["is_chosen"] = true;
    if (saved.trial) file.update({{"trial", *saved.trial}, {"trial_starts", saved.trial_starts}});
    write_private_file(saved_setup_path(data_dir), indented_json_text(file) + '\n');
}

void SavedSetup::try_update(const std::string& data_dir,
                            const std::function<void(SavedSetup&)>& change) {
    try {
        update(data_dir, change);
    } catch (const std::runtime_error& error) {
        service_logger("gavel")->warn("{}", error.what());
    }
}

std::vector<std::string> names_for_backup(const Environment& environment, AccessMode access) {
    std::set<std::string> names = SavedSetup::read(environment.data_dir()).to_enter;
    for (const PageSetting& setting : page_settings) {
        const bool is_from_page = environment.source_of(setting.name) == Environment::Source::page;
        if (is_from_page || (setting.is_secret && environment.find(setting.name))) {
            names.insert(setting.name);
        }
    }
    if (access == AccessMode::accounts) names.insert("ACCESS");
    return {names.begin(), names.end()};
}

}  // namespace gavel
