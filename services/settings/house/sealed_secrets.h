#pragma once

#include <string>
#include <vector>

#include "services/settings/house/page_settings.h"

// The secrets of the page Setup, encrypted with keys that derive from the cluster's secret. While
// that secret is replaced, there is one copy for the old and one for the new secret, so that a
// process can read them in each step of the replacement.

namespace gavel {

class Host;

// Returns a word in base64url for each of the cluster's secrets, separated by blanks.
std::string seal_secrets(Host& host, const std::vector<std::string>& cluster_secrets,
                         const SettingValues& secrets);

struct UnsealedSecrets {
    SettingValues secrets = {};  // empty if no copy can be decrypted
    // They can be decrypted, but were sealed for another set of the cluster's secrets.
    bool needs_sealing = false;
};
UnsealedSecrets unseal_secrets(Host& host, const std::vector<std::string>& cluster_secrets,
                               const std::string& sealed);

}  // namespace gavel
