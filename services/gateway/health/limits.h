#pragma once

#include <cstddef>
#include <cstdint>

namespace gavel::limits {

inline constexpr std::int64_t health_watch_ms = 5'000;  // between two verdicts that nobody asks for
inline constexpr std::size_t max_health_events = 50;    // older ones are forgotten
inline constexpr std::size_t max_setup_problems = 100;  // further ones are left out
// Credentials of the staff that can read the state of the servers while no node answers. Above this
// number all are forgotten.
inline constexpr std::size_t max_observers = 1'000;
inline constexpr std::int64_t observer_ms = 3'600'000;  // from a credential's last use
// Between two probes of a service that is not configured. Each probe costs a name lookup.
inline constexpr std::int64_t absent_service_probe_ms = 60'000;

}  // namespace gavel::limits
