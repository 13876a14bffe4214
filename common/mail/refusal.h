#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/mail/mail.h"

namespace gavel {

// The meaning of a negative reply to RCPT, DATA or the final dot. Providers report the limits of
// the sender's account there, some with a permanent code; such a reply is MailResult::failed.
MailResult result_of_refusal(std::string_view reply, std::string_view recipient);

// Turns a server's reply into one short line of ASCII for the log and for operators. Removes the
// secrets. Also removes the recipient, because reasons are stored and addresses must be erasable.
std::string shown_reason(std::string text, const std::vector<std::string>& secrets,
                         std::string_view recipient = "");

}  // namespace gavel
