#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>

#include "common/base/json_writer.h"
#include "services/auction/book/command.h"

// A sale's announcement and screen in requests and responses. The functions `read_…` throw
// HTTPError 400.
namespace gavel::auction {

// Sets the members of Announcement that the request has. Null clears one.
void read_announcement(const nlohmann::json& object, EditSale& edit);
ScreenChoice read_screen(const nlohmann::json& object);

// The description and the sponsors are long, so they are written only if `is_whole`.
void append_announcement(JSONMembers& members, const SaleDetails& details, bool is_whole);
void append_screen(std::string& out, const SaleDetails& details);

// A member with the hash, or null.
void append_image(JSONMembers& members, const char* name, const std::optional<Digest>& image);

}  // namespace gavel::auction
