#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/api/tickets/seat_input.h"

// The names and answers of seats, in the member `seats` of their buyer's record
// (services/contract/person.h).
namespace gavel::auction {

class SaleTable;

// Both values are present; "" if the record has none.
SeatTexts texts_of_seat(const nlohmann::json& person, SaleId sale, SeatId id);

// All names in the record, each with its sale.
std::vector<std::pair<SaleId, std::string>> names_on_seats(const nlohmann::json& person);

// Returns the person with these changes, and without the seats of discarded sales. If they need the
// room, those of archived sales are dropped too, the oldest first. Throws HTTPError 409 if that is
// not enough.
nlohmann::json with_seat_texts(nlohmann::json person, SaleId sale,
                               const std::vector<SeatTexts>& changes, const SaleTable& sales);

// Returns the person without the name and the answer of this seat.
nlohmann::json without_seat_texts(nlohmann::json person, SaleId sale, SeatId id);

}  // namespace gavel::auction
