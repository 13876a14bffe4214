#pragma once

#include <string>

namespace gavel {

// Where the off-site copy is, and what opens it.
struct OffSiteSettings {
    std::string repository = {};  // in restic's notation; "": there is no off-site copy
    std::string password = {};
    std::string access_key_id = {};
    std::string secret_access_key = {};
    std::string region = {};

    bool operator==(const OffSiteSettings&) const = default;
};

}  // namespace gavel
