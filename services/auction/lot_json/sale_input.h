#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/auction/book/command.h"

// Reads requests about the lots of a sale, and corrections. All functions throw HTTPError 400, also
// for a field that is not allowed in a sale, or in that kind of correction.
namespace gavel::auction {

// The `sale_id` of a create request; 0 if it has none.
SaleId sale_of_create(const nlohmann::json& object);

// A create request for a lot of this sale, which gets the sale's currency and defaults.
CreateAuction read_new_lot(nlohmann::json object, const Sale& sale);

LotKind kind_in_sale(bool is_live, const Sale& sale);

// The caller must set auction_id, which is 0 in the result.
CorrectAuction read_correction(const nlohmann::json& object);

// Like read_correction(), but allows unknown fields, since an act of a journal has further members.
CorrectAuction read_correction_act(const nlohmann::json& object);

}  // namespace gavel::auction
