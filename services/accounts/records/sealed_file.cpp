#include "services/accounts/records/sealed_file.h"

#include <exception>
#include <utility>

#include "common/base/json.h"
#include "common/logging/logging.h"
#include "common/storage/files.h"

namespace gavel::accounts {

SealedFile::SealedFile(Host& host, std::string path, const std::vector<std::string>& secrets)
    : path_(std::move(path)), sealer_(host, secrets, "copies from the log") {
    if (path_.empty()) return;
    try {
        if (const auto text = sealer_.decrypt(read_file(path_).value_or(""))) {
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
    try {
        if (value_.is_null()) return remove_file(path_);
        write_private_file(path_, sealer_.encrypt(json_text(value_)));
    } catch (const std::exception& error) {
        service_logger("accounts_service")->warn("{}", error.what());
    }
}

}  // namespace gavel::accounts
