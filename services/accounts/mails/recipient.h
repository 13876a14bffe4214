#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

// Reads from a request where a mail goes, and in which language it is written. Pure.

namespace gavel::accounts {

// The member `email`, without blanks around it. Throws HTTPError 400.
std::string read_email(const nlohmann::json& object);
// The language of mails for the member `language`; "" if there is none. Throws HTTPError 400.
std::string read_language(const nlohmann::json& object);
// The member `region` if it is the code of a country, else "".
std::string read_region(const nlohmann::json& object);

inline constexpr const char* no_mail_server = "this server sends no e-mail";

}  // namespace gavel::accounts
