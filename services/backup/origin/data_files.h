#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace gavel {

// The databases of the server on this machine. A path is "" if its process has no such file.
//
// The functions only read these files, also while the server runs, and need no room beside them.
// Each creates the durable file `copy`, or returns false if the machine lacks the data. They throw
// std::runtime_error.
struct DataFiles {
    std::string log;
    std::string events;
    std::string people;
    std::string images;
    std::string accounts;
    std::string history;
    // history::copy_posted_events(): only that service knows which of its tables a backup needs.
    std::function<void(const std::string& path, const std::string& copy)> copy_posted_events;

    std::vector<std::string> paths() const {
        return {log, events, people, images, accounts, history};
    }

    bool copy_accounts(const std::string& copy) const;
    bool copy_history(const std::string& copy) const;
    // Leaves out the events after the entry `through`: a leader may have applied entries that its
    // own disk lacks.
    bool copy_events(const std::string& copy, const std::string& log_id,
                     std::uint64_t through) const;
};

}  // namespace gavel
