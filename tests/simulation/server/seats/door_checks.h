#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace gavel::server_simulation {

class World;

// Every name and answer on a simulated seat contains this text, and no record of the log may.
inline constexpr std::string_view companion_mark = "Companion ";

// Counts the people in the door's list, and compares them with the door's counts, the list of seats
// and the capacity. No two guests may have one paddle. `sale` is a path.
// REQUIRES: each listed guest has had a seat, or is checked in
void check_door(World& world, const std::string& sale, std::int64_t capacity);

}  // namespace gavel::server_simulation
