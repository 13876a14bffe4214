#pragma once

#include <span>
#include <string_view>

namespace gavel::api {

// The known name that a client most probably meant; "" if none is similar. It recognises another
// case or separator, a few typing errors, a common beginning, and usual names for the rules of a
// lot.
std::string_view nearest_name(std::string_view name, std::span<const std::string_view> known);

}  // namespace gavel::api
