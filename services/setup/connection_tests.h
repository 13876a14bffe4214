#pragma once

#include <stop_token>
#include <string>

#include "services/backup/diagnosis.h"
#include "services/settings/settings.h"

// The tests of the page Setup, with settings that need not be saved yet. They block.

namespace gavel {

// Sends a mail to this address. REQUIRES: the settings have a mail server
Diagnosis test_mail_server(const Settings& settings, const std::string& recipient,
                           const std::string& language, const std::stop_token& cancelled);
// Tries each permission that Gavel needs. No money moves. REQUIRES: the settings have a key
Diagnosis test_stripe_key(const Settings& settings, const std::stop_token& cancelled);

}  // namespace gavel
