#include "tests/simulation/server/live_guests.h"

#include <algorithm>
#include <cstdint>
#include <iterator>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

std::string path_of_guest(const std::string& name) {
    return "/accounts/" + name.substr(1);
}

}  // namespace

std::string LiveGuests::any_guest(const std::string& otherwise) const {
    const auto recent = std::min<std::int64_t>(std::ssize(guests_), 4);
    return recent == 0 ? otherwise : *(guests_.rbegin() + world_.queue().random(recent));
}

std::string LiveGuests::holder_of(std::string name) const {
    while (merged_into_.contains(name)) name = merged_into_.at(name);
    return name;
}

std::set<std::string> LiveGuests::names_of(const std::string& holder) const {
    std::set<std::string> names;
    std::copy_if(guests_.begin(), guests_.end(), std::inserter(names, names.end()),
                 [&](const std::string& name) { return holder_of(name) == holder; });
    return names;
}

bool LiveGuests::is_excluded(const std::string& lot_id, const std::string& name) const {
    const auto found = excluded_.find(lot_id);
    return found != excluded_.end() && found->second.contains(name);
}

void LiveGuests::act() {
    EventQueue& queue = world_.queue();
    if (active_.size() < 3) return create();
    if (queue.happens(0.6)) return writer_.pause();
    if (!suspended_.empty()) {
        ++suspensions_;
        return writer_.write("PATCH", path_of_guest(std::exchange(suspended_, "")),
                             {{"state", "active"}});
    }
    const auto any_active = [&] { return *std::next(active_.begin(), queue.random(3)); };
    const std::string guest = any_active();
    switch (queue.random(5)) {
        case 0: return remove(guest);
        case 1: return merge(guest, any_active());
        case 2: return merge(guest, consignor_);
        default: return suspend(guest);
    }
}

void LiveGuests::create() {
    const json account{{"count", 1}, {"role", "bidder"}, {"limit", nullptr}, {"lifetime_s", 60}};
    writer_.write("POST", "/accounts", account, [this](const json& answer) {
        const std::string name = name_of_account(answer["accounts"][0]["number"]);
        if (consignor_.empty()) {
            consignor_ = name;
            return;
        }
        guests_.push_back(name);
        active_.insert(name);
    });
}

// The bids under a second number stay until the clerk's next act.
void LiveGuests::suspend(const std::string& guest) {
    writer_.write("PATCH", path_of_guest(guest), {{"state", "suspended"}}, [=, this](const json&) {
        ++world_.statistics().workload["live guests suspended"];
        suspended_ = guest;
        if (names_of(guest).size() > 1) return;
        read_lots_([this, guest, suspension = ++suspensions_](const json& lots) {
            for (const json& lot : suspension == suspensions_ ? lots : json::array()) {
                if (lot["live"]["stage"] != "ON_BLOCK" || lot["highest_bidder"] != guest) continue;
                world_.report(Check::pauses_hold, "a suspended guest leads " + json_text(lot));
            }
        });
    });
}

void LiveGuests::remove(const std::string& guest) {
    const std::string target = path_of_guest(guest) + "?force=1";
    writer_.write("PATCH", target, {{"state", "deleted"}}, [=, this](const json&) {
        ++world_.statistics().workload["live guests deleted"];
        exclude(guest, false);
    });
}

void LiveGuests::merge(const std::string& guest, const std::string& into) {
    if (guest == into) return writer_.pause();
    writer_.write("POST", path_of_guest(guest) + "/merge",
                  {{"into", parse_account_name(into).value_or(0)}}, [=, this](const json&) {
                      ++world_.statistics().workload["live guests merged"];
                      if (into == consignor_) exclude(guest, true);
                      active_.erase(guest);
                      merged_into_[guest] = into;
                  });
}

void LiveGuests::exclude(const std::string& guest, bool only_from_consigned) {
    active_.erase(guest);
    read_lots_([this, only_from_consigned, names = names_of(guest)](const json& lots) {
        for (const json& lot : lots) {
            if (only_from_consigned && lot["name"] != consigned_lot_name) continue;
            excluded_[text_member(lot, "id")].insert(names.begin(), names.end());
        }
    });
}

}  // namespace gavel::server_simulation
