#include "services/auction/house/repository_state.h"

#include "common/base/json.h"
#include "services/auction/book/auction_book.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t listing_wait_us = 30'000'000;

}  // namespace

RepositoryState::Copy RepositoryState::Copy::from_json(const nlohmann::json& copy) {
    constexpr std::size_t id_digits = 8;  // as restic prints them
    return {copy.at("time"), copy.at("index"),
            copy.at("snapshot").get<std::string>().substr(0, id_digits)};
}

RepositoryState RepositoryState::of(const AuctionBook& book) {
    const auto& settings = book.settings().all();
    const auto found = settings.find(setting);
    if (found == settings.end()) return {};
    try {
        const nlohmann::json stored = parse_json(found->second.value);
        RepositoryState state;
        stored.at("is_in_use").get_to(state.is_in_use);
        stored.at("known_successors").get_to(state.known_successors);
        if (stored.at("restore_index").get<std::uint64_t>() != book.last_restore().index) {
            return state;
        }
        stored.at("passed_over_at").get_to(state.passed_over_s);
        if (stored.contains("left_out")) state.left_out = Copy::from_json(stored["left_out"]);
        return state;
    } catch (const nlohmann::json::exception&) {
        return {};
    }
}

std::string RepositoryState::text_for(const AuctionBook& book) const {
    nlohmann::json stored{{"is_in_use", is_in_use},
                          {"known_successors", known_successors},
                          {"restore_index", book.last_restore().index},
                          {"passed_over_at", passed_over_s}};
    if (left_out) {
        stored["left_out"] = {{"time", left_out->time_s},
                              {"index", left_out->index},
                              {"snapshot", left_out->snapshot}};
    }
    return json_text(stored);
}

// A copy from before the backup can have entries that the house lacks, too: an earlier restore has
// dropped them.
std::optional<RepositoryState::Copy> newer_copy(const AuctionBook& book) {
    const RepositoryState state = RepositoryState::of(book);
    if (!state.left_out || state.left_out->time_s <= state.passed_over_s) return std::nullopt;
    const bool is_older = state.left_out->time_s < book.last_restore().backup_us / 1'000'000;
    return is_older ? std::nullopt : state.left_out;
}

void WantedListing::start(std::int64_t now_us) {
    request(now_us);
    is_first_ = true;
    hold_until_us_ = now_us + listing_wait_us;
}

void WantedListing::request(std::int64_t now_us) {
    ticket_ = static_cast<std::uint64_t>(now_us + listing_wait_us);
    is_done_ = false;
}

std::uint64_t WantedListing::ticket(std::int64_t now_us) const {
    return state(now_us) == State::running ? ticket_ : 0;
}

// A listing that began before the request does not fulfil it, but it is the first one all the same.
void WantedListing::finish(std::uint64_t ticket) {
    if (ticket == ticket_) is_done_ = true;
    is_first_ = false;
}

WantedListing::State WantedListing::state(std::int64_t now_us) const {
    if (ticket_ == 0) return State::none;
    if (is_done_) return State::done;
    return static_cast<std::uint64_t>(now_us) < ticket_ ? State::running : State::failed;
}

}  // namespace gavel::auction
