#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace gavel {

class JSONReader;

// A restore keeps the id of the log and its entries up to the backup. Entries appended after the
// backup are lost, and new entries reuse their indexes. So each restore begins a generation with a
// random id, which tells the new entries from the lost ones.

// The id of each generation, by its first entry. Empty for a log that was never restored.
using Generations = std::map<std::uint64_t, std::string>;

// The part of an event's id or an entity tag that names the log: "<log id>" for an entry before the
// first restore, else "<log id>_<generation>".
std::string log_part(const std::string& log_id, const Generations& generations,
                     std::uint64_t index);
// The id of the log in such a part.
std::string_view log_id_in(std::string_view part);

// The first index at which two histories of one log have different entries; nothing if they have
// the same generations.
std::optional<std::uint64_t> first_difference(const Generations& one, const Generations& other);

// Appends `,"generations":[{"index":…,"id":…},…]` to a JSON object, unless there are none.
void append_generations(std::string& out, const Generations& generations);
// Reads that list.
Generations read_generations(JSONReader& in);

}  // namespace gavel
