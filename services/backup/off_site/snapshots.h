#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "services/contract/generations.h"

// The pure rules about the snapshots in a repository. README.md explains the terms.

namespace gavel::off_site {

struct Snapshot {
    std::string id = {};      // restic's, in hex
    std::int64_t time_s = 0;  // of its backup, in Unix time
    std::string log_id = {};
    Generations generations = {};
    std::uint64_t index = 0;   // of its last log entry
    std::int64_t began_s = 0;  // when its last generation began, as far as that is known

    bool operator==(const Snapshot&) const = default;
};
using Snapshots = std::vector<Snapshot>;

std::vector<std::string> tags_of(const Snapshot& snapshot);
// Reads the output of `restic snapshots --json`, and leaves out the snapshots that Gavel did not
// make. Returns the oldest first; nothing if the text is not such a list.
std::optional<Snapshots> snapshots_in(std::string_view listing);

// The Unix time of "2026-05-16T22:30:00Z". An offset such as "+02:00" may replace the "Z", and a
// space the "T". The seconds and the zone are optional; the default zone is UTC.
std::optional<std::int64_t> parse_time(std::string_view text);

Snapshots of_house(Snapshots all, const std::string& log_id);

// The last snapshot of each generation in each period of this length; 0: in all time. A period to
// which the clock has returned counts again.
Snapshots last_of_each(Snapshots all, std::int64_t period_s);

// The snapshots that nothing supersedes, the latest first. There are several if chains fork, if a
// generation went on after its successor began, or if they belong to several houses.
Snapshots ends_of(const Snapshots& all);
// Why there are several ends, as a sentence; "" if there is at most one.
std::string conflict_in(const Snapshots& all);
// `end`, and then the snapshots whose log is a beginning of its log, the longest first.
Snapshots history_of(const Snapshot& end, const Snapshots& all);

// In the next two functions, `house` describes the log of a running server as if it were a
// snapshot, and `all` are the snapshots of that house.

// The generations that later restores have begun, from this server's copies or from earlier ones.
std::set<std::string> successors_of(const Snapshot& house, const Snapshots& all);
// The latest snapshot of the house's earlier generations with entries that its restore has left
// out. Nothing once the house has a snapshot of its own: from then on, such entries are a conflict.
std::optional<Snapshot> left_out_of(const Snapshot& house, const Snapshots& all);

// "the snapshot 1a2b3c4d of 2026-05-16T22:30:00Z with 5120 log entries"
std::string in_words(const Snapshot& snapshot);
// A heading, and a line for each snapshot.
std::string table_of(const Snapshots& snapshots);

}  // namespace gavel::off_site
