#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>

namespace gavel::auction {

class AuctionBook;

// What the house has learned from the listings of its off-site repository
// (docs/operators/restore.md). It is a setting in the log, so it outlasts restarts and elections.
// Times are Unix times.
struct RepositoryState {
    static constexpr const char* setting = "off-site";
    struct Copy {
        std::int64_t time_s = 0;
        std::uint64_t index = 0;    // of its last log entry
        std::string snapshot = {};  // the beginning of its id
        bool operator==(const Copy&) const = default;

        // From {time, index, snapshot}. Throws an exception of the JSON library.
        static Copy from_json(const nlohmann::json& copy);
    };

    bool is_in_use = false;
    // The generations that restores on other servers have begun. None of them stops this server.
    std::set<std::string> known_successors;
    // The newest copy with entries that the last restore has left out.
    std::optional<Copy> left_out;
    std::int64_t passed_over_s = 0;  // the operator knew of the copies up to this time

    bool operator==(const RepositoryState&) const = default;

    // The last two members are read only if they are about the book's last restore.
    static RepositoryState of(const AuctionBook& book);
    // The value of the setting.
    std::string text_for(const AuctionBook& book) const;
};

// A copy that is newer than the restored backup, and that the operator has not passed over.
std::optional<RepositoryState::Copy> newer_copy(const AuctionBook& book);

// The listings that the owner of the log waits for. The process that makes the off-site copies asks
// for them, and reports their results. Pure; times are from a steady clock.
class WantedListing {
  public:
    enum class State : std::uint8_t { none, running, done, failed };

    // The house starts, after a time without any owner of the log.
    void start(std::int64_t now_us);
    void request(std::int64_t now_us);
    // Identifies the last request while it is running; else 0.
    std::uint64_t ticket(std::int64_t now_us) const;
    // A listing that began with this ticket has succeeded.
    void finish(std::uint64_t ticket);
    // The house has no repository, or another owner has had the log meanwhile.
    void cancel() { *this = {}; }

    State state(std::int64_t now_us) const;
    // No listing has succeeded since start().
    bool is_first() const { return is_first_; }
    // Until then, the house holds its results for the first listing; 0: it holds none.
    std::int64_t hold_until_us() const { return is_first_ ? hold_until_us_ : 0; }

  private:
    std::uint64_t ticket_ = 0;  // the time at which its wait ends, which is unique enough
    bool is_done_ = false;
    bool is_first_ = false;
    std::int64_t hold_until_us_ = 0;
};

}  // namespace gavel::auction
