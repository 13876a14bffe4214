#pragma once

#include <string>
#include <vector>

#include "services/contract/house_setup.h"
#include "services/settings/house/page_settings.h"

namespace gavel {

// The settings of the house with their decrypted secrets, and the rules for changing them. Pure.
struct OpenedSetup {
    HouseSetup setup = {};
    SettingValues secrets = {};

    bool operator==(const OpenedSetup&) const = default;

    // The ordinary values and the secrets together.
    SettingValues values() const;
    // The secrets that were entered once, and that are lost or cannot be decrypted.
    std::vector<std::string> missing_secrets() const;
    void forget_missing_secrets();

    // Replaces the parts of the house of which `changes` has a setting; see with_parts().
    void replace(const SettingValues& changes);
    // The same for an operator's change, which also ends a dispute about these parts.
    void choose(const SettingValues& changes);

    // Takes over the parts of a machine's setup.json that the house does not have yet. Returns what
    // the file must keep: the machine's own settings, and the disputed parts, for which the house
    // has other values from another machine's file.
    SettingValues adopt(const SettingValues& file);
};

}  // namespace gavel
