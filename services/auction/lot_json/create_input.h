#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <vector>

#include "services/auction/book/command.h"
#include "services/auction/rules/auction_rules.h"
#include "services/contract/api/request_check.h"

namespace gavel::auction {

// The optional fields of a create that are the auction's rules; nothing if all are absent, null or
// have their default. Throws HTTPError 400 for a malformed field, and for rules that contradict
// each other (refusal_of() in auction_rules.h).
std::optional<AuctionRules> read_rules(const nlohmann::json& object, Money starting_bid,
                                       bool has_end);

// Reads the first act of a journal, or a new lot of a sale; the caller sets the sale. Throws
// HTTPError 400 for any unusable value, with the error texts of the recorded contract, and those of
// read_rules().
CreateAuction read_create(const nlohmann::json& object);

struct NewAuction {
    CreateAuction create;
    std::vector<api::Ignored> ignored;
};
// Reads a request for an auction outside a sale, in which the fields of a sale's lot are unusable.
// If the request api::is_lenient(), it ignores those, and any unusable value that only describes
// the lot. `object` is the request's body, or the part of it that a coordinator has passed on.
NewAuction read_new_auction(const JSONRequest& request, const nlohmann::json& object);

// Reads a request to edit an auction, or such an act of a journal. Its auction_id is 0. Throws
// HTTPError 400. Fields that cannot be changed are ignored.
EditAuction read_edit(const nlohmann::json& object);

// Throws HTTPError 400 if a rule, a detail or a field of a sale's lot does not have the type and
// the limits of the API's description. A journal is read without them, because they can change.
void check_lot_fields(const nlohmann::json& object);

}  // namespace gavel::auction
