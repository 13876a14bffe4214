#pragma once

#include <functional>
#include <stop_token>
#include <string>

#include "services/settings/settings.h"

// The tests of the page Setup, with settings that need not be saved yet. They block.

namespace gavel {

struct Diagnosis {
    std::string cause = {};   // a code, for which the page has words; "": it works
    std::string detail = {};  // in the words of the other server or of the system, without secrets
};

// Sends a mail to this address. REQUIRES: the settings have a mail server
Diagnosis test_mail_server(const Settings& settings, const std::string& recipient,
                           const std::string& language, const std::stop_token& cancelled);
// Tries each permission that Gavel needs. No money moves. REQUIRES: the settings have a key
Diagnosis test_stripe_key(const Settings& settings, const std::stop_token& cancelled);

// Runs an operation on the off-site repository, and returns what it has thrown.
Diagnosis diagnose_off_site(const std::function<void()>& operation);

}  // namespace gavel
