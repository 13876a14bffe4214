#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>

#include "common/base/json_writer.h"
#include "services/auction/book/command.h"

namespace gavel {
struct Field;
}

// The single list of a lot's fields. It drives the parsing of creates and edits, the details in
// responses, and the search. Their types and limits are those of `NewAuction` in the API's
// description.
namespace gavel::auction {

inline constexpr auto reversed_estimates_message = "estimate_low must not be above estimate_high";

// A member of a lot's JSON object. Its functions throw HTTPError 400 for an unusable value.
struct LotField {
    // A create reads one group after the other (create_input.cpp).
    enum class Group : std::uint8_t {
        basic,    // read by services/contract/input.h, or by the caller
        end,      // excludes a duration
        rule,     // a member of AuctionRules
        detail,   // only describes the lot
        of_sale,  // only a lot of a sale has it
    };

    const char* name = "";
    Group group = Group::basic;
    // Changes the create only if it does not throw. Null in the groups `basic` and `end`.
    // REQUIRES for a rule: the create has rules
    void (*read)(const Field& field, CreateAuction& create) = nullptr;
    // Null if the field cannot be edited. REQUIRES: the object has the member `name`
    void (*read_edit)(const nlohmann::json& object, const char* name, EditAuction& edit) = nullptr;
    // Writes the value if it is set. Null unless it is a public member of LotDetails.
    void (*write)(JSONMembers& members, const char* name, const LotDetails& details) = nullptr;
    // The text in which a search looks for words, or null.
    std::string LotDetails::*searched = nullptr;
    bool is_allowed_in_sale = true;
};

// All fields, in the order of responses and of a create's error texts.
std::span<const LotField> lot_fields();

// The public members of the details that are set.
void append_details(JSONMembers& members, const LotDetails& details);

// The searched texts of the details, each after a blank.
std::string searched_details(const LotDetails& details);

}  // namespace gavel::auction
