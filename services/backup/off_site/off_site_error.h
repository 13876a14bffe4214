#pragma once

#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "services/backup/diagnosis.h"
#include "services/settings/off_site_settings.h"

namespace gavel::off_site {

// A failed operation on the repository. what() says what to do, and contains no secret.
class Error : public std::runtime_error {
  public:
    Error(std::string code, const std::string& sentence)
        : std::runtime_error(sentence), cause_(std::move(code)) {}

    // A code as in Diagnosis::cause. README.md lists them.
    const std::string& cause() const { return cause_; }

  private:
    std::string cause_;
};

// Explains what restic has written to its standard error, and quotes it without these secrets.
Error error_in(std::string_view output, const OffSiteSettings& settings);

// Why `restic snapshots` has left out a snapshot. The cause is `damaged` only if it holds for all.
std::optional<Error> skipped_snapshot_in(std::string_view output, const OffSiteSettings& settings);

// True if this output of a running restic shows that more retries will not help soon.
bool retries_in_vain(std::string_view output);

// Runs an operation on the off-site repository, and returns what it has thrown.
Diagnosis diagnose(const std::function<void()>& operation);

}  // namespace gavel::off_site
