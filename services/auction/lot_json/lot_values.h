#pragma once

#include <string>
#include <vector>

#include "services/auction/book/lot.h"

namespace gavel {
struct Field;
}

// The values of a lot's fields (lot_fields.h). The functions `read_…` throw HTTPError 400.
namespace gavel::auction {

Increments read_increments(const Field& field);
SoftClose read_soft_close(const Field& field);
DutchFall read_dutch(const Field& field);
Digest read_image_hash(const Field& field);
std::vector<LotImage> read_images(const Field& field);
Format read_format(const Field& field);
BuyNowPolicy read_policy(const Field& field);
std::string read_seller(const Field& field);
Currency read_currency(const Field& field);
std::string read_lot_number(const Field& field);

void append_images(std::string& out, const std::vector<LotImage>& images);

}  // namespace gavel::auction
