#pragma once

#include <string>
#include <string_view>
#include <vector>

// Keeps the passwords in connection strings out of messages. libpq quotes the part of a string that
// it cannot use, and in a mistyped string that part can be the password.

namespace gavel {

// True if the text is a PostgreSQL URL, valid or not, or contains USER:PASSWORD@ or password=.
bool may_have_password(std::string_view text);

// The message, with a placeholder for each of the texts that may_have_password().
std::string without_passwords(std::string message, const std::vector<std::string>& texts);

// The reason why libpq cannot read the connection string, without any part of it; "" if it can.
std::string syntax_error_in(const std::string& url);

// True if libpq would mistake a part of the password for the host, the port or another value that
// it quotes in error messages.
bool has_misplaced_password(const std::string& url);

// Advice for both kinds of mistake.
inline constexpr const char* url_advice =
    "write postgresql://USER:PASSWORD@HOST/DATABASE, with %25, %40 and %2F for %, @ and / in the "
    "password";

}  // namespace gavel
