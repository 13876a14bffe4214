#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/host/background_file.h"
#include "common/host/host.h"
#include "services/accounts/records/mailed_link.h"

namespace gavel::accounts {

// An encrypted copy of a small value from the log, for a process that starts while the log is out
// of reach. Losing the file loses nothing else, so failures are only logged. Loop thread only;
// borrows the host.
class SealedFile {
  public:
    // With an empty path nothing is stored. `secrets`: see Sealer.
    SealedFile(Host& host, std::string path, const std::vector<std::string>& secrets);

    // Null if there is no file, or it cannot be decrypted.
    const nlohmann::json& value() const { return value_; }
    // Writes only a changed value, in the background. An empty one deletes the file.
    void store(nlohmann::json value);

  private:
    const std::string path_;
    const Sealer sealer_;
    nlohmann::json value_;
    BackgroundFile file_;
};

}  // namespace gavel::accounts
