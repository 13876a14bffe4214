#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/auction/api/authorization.h"

namespace gavel::auction {

// Throws HTTPError 403 if a create or edit request contains a field that only the house may set on
// a lot of this sale. It checks the request instead of the action, because the action also contains
// the sale's defaults.
void require_consignor_fields(const nlohmann::json& object, bool is_create, const Sale& sale,
                              const CallingAccount& caller);

}  // namespace gavel::auction
