#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "services/auction/book/command.h"
#include "services/auction/book/sale/card_mode.h"
#include "services/auction/book/tables/sale_table.h"

// A sale in requests and responses, driven by a single list of its fields. The functions `read_…`
// throw HTTPError 400.
namespace gavel::auction {

CreateSale read_new_sale(const nlohmann::json& object);

// The members of `fees` and `defaults` that the request omits keep their values in `sale`, which
// is null if it does not exist. The caller must set sale_id, which is 0 in the result.
EditSale read_sale_edit(nlohmann::json object, const Sale* sale);

// How much of a sale a response shows. Lists leave out the long texts.
enum class SaleExtent : std::uint8_t { in_list, whole, with_lot_ids };

class AuctionBook;

// What a response depends on besides the sale.
struct SaleView {
    const AuctionBook& book;
    SaleExtent extent = SaleExtent::whole;
    bool is_for_staff = false;
    CardModes cards = {};
    std::int64_t unix_us = 0;  // the present time
    // A copy of the sale, if its ledger was read from the archive.
    const Sale* with_ledger = nullptr;
};

void append_sale(std::string& out, const Sale& sale, const SaleView& view);

}  // namespace gavel::auction
