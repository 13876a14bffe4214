#include "services/accounts/records/sealed_file.h"

#include <exception>
#include <utility>

#include "common/base/json.h"
#include "common/logging/logging.h"

namespace gavel::accounts {

SealedFile::SealedFile(Host& host, std::string path, const std::vector<std::string>& secrets)
    : path_(std::move(path)),
      sealer_(host, secrets, "copies from the log"),
      file_(host, path_, "accounts_service", "a copy from the log is outdated") {
    if (path_.empty()) return;
    try {
        if (const auto text = sealer_.decrypt(host.read_file(path_).value_or(""))) {
            value_ = parse_json(*text);
        }
    } catch (const std::exception& error) {
        service_logger("accounts_service")->warn("{}", error.what());
    }
}

void SealedFile::store(nlohmann::json value) {
    if (value.empty()) value = nullptr;
    if (path_.empty() || value == value_) return;
    value_ = std::move(value);
    file_.replace(value_.is_null() ? "" : sealer_.encrypt(json_text(value_)));
}

}  // namespace gavel::accounts
