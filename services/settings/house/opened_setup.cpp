#include "services/settings/house/opened_setup.h"

#include <algorithm>
#include <set>
#include <utility>

namespace gavel {
namespace {

SettingValues without_machine_repository(SettingValues values) {
    if (!has_machine_repository(values)) return values;
    return without_part(std::move(values), setup_part::off_site);
}

}  // namespace

SettingValues OpenedSetup::values() const {
    SettingValues all = setup.values;
    all.insert(secrets.begin(), secrets.end());
    return without_machine_repository(std::move(all));
}

std::vector<std::string> OpenedSetup::missing_secrets() const {
    std::vector<std::string> names = setup.secret_names;
    std::erase_if(names, [this](const std::string& name) { return secrets.contains(name); });
    return names;
}

void OpenedSetup::forget_missing_secrets() {
    std::erase_if(setup.secret_names,
                  [this](const std::string& name) { return !secrets.contains(name); });
}

void OpenedSetup::replace(const SettingValues& changes) {
    std::set<std::string> names;
    for (const std::string& name : missing_secrets()) {
        if (!changes.contains(name)) names.insert(name);
    }
    const SettingValues shared =
        without_machine_repository(without_part(changes, setup_part::machine));
    const SettingValues all = without_unset(with_parts(values(), shared));
    // A secret of a later release is not in this one's list, and must stay secret.
    const SettingValues before = std::exchange(secrets, {});
    setup.values.clear();
    for (const auto& [name, value] : all) {
        const bool is_secret = page_setting(name).is_secret || before.contains(name);
        (is_secret ? secrets : setup.values)[name] = value;
        if (is_secret) names.insert(name);
    }
    setup.secret_names.assign(names.begin(), names.end());
}

void OpenedSetup::choose(const SettingValues& changes) {
    replace(changes);
    for (const SetupPart part : setup_part::of_house) {
        const bool is_new = std::ranges::count(setup.chosen_parts, part) == 0;
        if (is_new && !only_part(changes, part).empty()) setup.chosen_parts.emplace_back(part);
    }
}

SettingValues OpenedSetup::adopt(const SettingValues& file) {
    SettingValues kept = without_unset(only_part(file, setup_part::machine));
    for (const SetupPart part : setup_part::of_house) {
        const SettingValues own = without_unset(only_part(file, part));
        const SettingValues present = only_part(values(), part);
        if (own.empty() || own == present) continue;
        if (has_machine_repository(own)) {  // `gavel restore` has saved it
            kept.insert(own.begin(), own.end());
            continue;
        }
        const bool is_chosen = std::ranges::count(setup.chosen_parts, part) > 0;
        const auto is_of_part = [part](const auto& name) {
            return page_setting(name).part == part;
        };
        const bool is_lost =
            only_part(secrets, part).empty() && std::ranges::any_of(setup.secret_names, is_of_part);
        if (is_lost || (present.empty() && !is_chosen)) {
            replace(own);
        } else if (!is_chosen) {
            kept.insert(own.begin(), own.end());
        }
    }
    return kept;
}

}  // namespace gavel
