#pragma once

#include <string_view>

#include "common/http/headers.h"

namespace gavel {

// True if a header `Prefer` has this preference with this value, in any spelling that RFC 7240
// allows: with blanks around `=`, with the value in quotes, and with parameters behind it.
bool prefers(const Headers& request_headers, std::string_view name, std::string_view value);

}  // namespace gavel
