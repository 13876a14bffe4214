#pragma once

#include <nlohmann/json_fwd.hpp>

#include "services/auction/book/command.h"

// Reads requests about sales and corrections. All functions throw HTTPError 400, also for unknown
// fields.
namespace gavel::auction {

CreateSale read_new_sale(const nlohmann::json& object);

// The caller must set sale_id, which is 0 in the result.
EditSale read_sale_edit(const nlohmann::json& object);

// The `sale_id` of a create request; 0 if it has none.
SaleId sale_of_create(const nlohmann::json& object);

// A create request for a lot of this sale, which gets the sale's currency and defaults.
CreateAuction read_new_lot(nlohmann::json object, const Sale& sale);

// The caller must set auction_id, which is 0 in the result.
CorrectAuction read_correction(const nlohmann::json& object);

// Like read_correction(), but allows unknown fields, since an act of a journal has further members.
CorrectAuction read_correction_act(const nlohmann::json& object);

}  // namespace gavel::auction
