#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "common/base/json_writer.h"
#include "services/auction/book/command.h"

namespace gavel {
struct Field;
}

// A sale's sponsors and screen in requests and responses. The functions `read_…` throw
// HTTPError 400.
namespace gavel::auction {

std::vector<Sponsor> read_sponsors(const Field& field);
ScreenChoice read_screen(const nlohmann::json& object);

void append_sponsors(std::string& out, const std::vector<Sponsor>& sponsors);
void append_screen(std::string& out, const SaleDetails& details);

// A member with the hash, or null.
void append_image(JSONMembers& members, const char* name, const std::optional<Digest>& image);

}  // namespace gavel::auction
