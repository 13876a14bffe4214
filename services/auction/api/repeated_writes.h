#pragma once

#include "common/http/routing/router.h"

// A service repeats a write when it has no response to an earlier try, and sets repeat_header. The
// earlier try may have taken effect, or may still arrive. So a refusal of the repetition is true
// only if the earlier try gets the same one. Any other refusal becomes 504: the outcome is unknown.
namespace gavel::auction {

// True for a write with a key or a write number, of which an earlier try may be under way.
bool is_repeated_write(const JSONRequest& request);

// Marks the refusal of a repeated write as one that the log has stored under its key or number.
void mark_as_stored(Response& refusal);

// Applies the rule above to all writes of the router, except those that have an id of their own.
void doubt_refusals_of_repeated_writes(Router& router);

}  // namespace gavel::auction
