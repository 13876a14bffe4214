#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace gavel {

// A log that begins with a snapshot cannot make the events of earlier entries, nor the auctions
// that have left the book by then. Its export takes both from the file of the events
// (services/auction/house/event_store.h), in parts. All functions throw std::runtime_error.

// The file has all events of this log up to the entry.
bool has_early_events(const std::string& path, const std::string& log_id, std::uint64_t through);

// Also reads the file of a running server.
void read_early_events(const std::string& path, std::uint64_t through,
                       const std::function<void(std::string_view part)>& visit);

// Creates the file from those parts. `next` returns nothing after the last one.
void write_early_events(const std::string& path, const std::string& log_id, std::uint64_t through,
                        const std::function<std::optional<std::string>()>& next);

// Both in one step.
void copy_early_events(const std::string& path, const std::string& copy, const std::string& log_id,
                       std::uint64_t through);

}  // namespace gavel
