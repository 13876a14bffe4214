#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace gavel {

// If a log begins with a snapshot, a replay cannot recreate the events of earlier entries, nor the
// auctions that had left the book by then. So an export of such a log takes both from the event
// file (services/auction/house/event_store.h), in parts. All functions throw std::runtime_error.

// True if the file belongs to this log and holds all events up to the entry `through`.
bool has_early_events(const std::string& path, const std::string& log_id, std::uint64_t through);

// Also reads the file of a running server.
void read_early_events(const std::string& path, std::uint64_t through,
                       const std::function<void(std::string_view part)>& visit);

// Creates the file from those parts. `next` returns nothing after the last one.
void write_early_events(const std::string& path, const std::string& log_id, std::uint64_t through,
                        const std::function<std::optional<std::string>()>& next);

// Combines read_early_events() and write_early_events().
void copy_early_events(const std::string& path, const std::string& copy, const std::string& log_id,
                       std::uint64_t through);

}  // namespace gavel
