#include "services/settings/house/sealed_secrets.h"

#include <cstddef>
#include <sstream>

#include "common/base/json.h"
#include "services/accounts/records/mailed_link.h"

namespace gavel {
namespace {

constexpr const char* sealing_purpose = "settings of the house";

}  // namespace

std::string seal_secrets(Host& host, const std::vector<std::string>& cluster_secrets,
                         const SettingValues& secrets) {
    const std::string text = json_text(nlohmann::json(secrets));
    std::string sealed;
    for (const std::string& secret : cluster_secrets) {
        if (!sealed.empty()) sealed += ' ';
        sealed += accounts::Sealer(host, {secret}, sealing_purpose).encrypt(text);
    }
    return sealed;
}

UnsealedSecrets unseal_secrets(Host& host, const std::vector<std::string>& cluster_secrets,
                               const std::string& sealed) {
    const accounts::Sealer sealer(host, cluster_secrets, sealing_purpose);
    UnsealedSecrets found;
    std::size_t copies = 0;
    std::size_t readable = 0;
    std::istringstream words(sealed);
    for (std::string word; words >> word; ++copies) {
        const auto text = sealer.decrypt(word);
        if (!text) continue;
        parse_json(*text).get_to(found.secrets);
        ++readable;
    }
    found.needs_sealing = readable > 0 && (readable != copies || copies != cluster_secrets.size());
    return found;
}

}  // namespace gavel
