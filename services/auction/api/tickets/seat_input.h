#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "services/auction/book/actions/seat_actions.h"

namespace gavel {
struct Field;
}

// Reads the requests about seats. All functions throw HTTPError 400.
namespace gavel::auction {

// The part of a seat's change that must stay out of the log. Values that are absent stay, and ""
// removes one.
struct SeatTexts {
    SeatId id;
    std::optional<std::string> name = {};
    std::optional<std::string> answer = {};
};

struct SeatEdits {
    ChangeSeats action;
    std::vector<SeatTexts> texts = {};  // one for each entry of the request, in its order
};

SeatEdits read_seat_edits(SaleId sale, const nlohmann::json& object);
RecordArrival read_arrival(SaleId sale, const nlohmann::json& object);
std::set<SeatId> read_seat_ids(const Field& list);

}  // namespace gavel::auction
