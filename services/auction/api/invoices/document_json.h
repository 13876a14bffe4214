#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/auction/book/sale/sale.h"

namespace gavel::auction {

class SaleObject;

// Adds `documents` and `addressee_changed`. Each document contains everything that its mail and its
// printed form show, so neither takes a date or a name from anywhere else.
void add_documents(SaleObject& out, const Sale& sale, const Party& party, Side side,
                   const nlohmann::json& person);

}  // namespace gavel::auction
