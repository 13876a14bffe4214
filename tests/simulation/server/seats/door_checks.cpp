#include "tests/simulation/server/seats/door_checks.h"

#include <set>

#include "common/base/json.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {

using nlohmann::json;

namespace {

struct DoorTally {
    std::int64_t seats = 0;
    std::int64_t arrived_on_seats = 0;
    std::int64_t inside_without_seat = 0;
    std::int64_t coming_without_seat = 0;
    std::int64_t here_without_seat = 0;
    std::set<std::string> paddles;
    bool repeats_paddle = false;

    void add_paddle(const std::string& paddle) {
        if (!paddle.empty() && !paddles.insert(paddle).second) repeats_paddle = true;
    }

    void add_party(const json& party) {
        const bool is_inside = party.at("checked_in");
        bool has_seat = false;
        for (const json& seat : party.at("seats")) {
            if (seat.at("state") == "returned") continue;
            ++seats;
            if (seat.at("arrived") == true) ++arrived_on_seats;
            if (seat.at("account").is_null()) has_seat = true;
            add_paddle(text_member(seat, "paddle"));
        }
        add_paddle(text_member(party, "paddle"));
        if (is_inside && !has_seat) ++inside_without_seat;
        const std::int64_t size = has_seat ? 0 : party.value("party_size", 1);
        if (is_inside) here_without_seat += size;
        if (is_inside || party.contains("coming")) coming_without_seat += size;
    }
};

}  // namespace

void check_door(World& world, const std::string& sale, std::int64_t capacity) {
    const auto door = world.read("g1:8000", "/api" + sale + "/door");
    const auto list = world.read("g2:8000", "/api" + sale + "/seats");
    if (!door || !list) return;
    DoorTally tally;
    for (const json& party : door->at("parties")) tally.add_party(party);
    const auto expect = [&](bool holds, const std::string& otherwise) {
        ++world.statistics().checks;
        if (!holds) world.report(Check::seats_add_up, otherwise + ": " + json_text(*door));
    };
    expect(tally.seats <= capacity, "the hall is oversold");
    expect(!tally.repeats_paddle, "two guests have one paddle");
    const json people{{"arrived", tally.arrived_on_seats + tally.inside_without_seat},
                      {"coming", tally.seats + tally.coming_without_seat},
                      {"here", tally.arrived_on_seats + tally.here_without_seat}};
    expect(door->at("counts") == people, "the door should count " + json_text(people));
    const json& counts = list->at("counts");
    expect(counts.value("paid", 0) + counts.value("unpaid", 0) == tally.seats &&
               counts.at("arrived") == tally.arrived_on_seats,
           "the list of seats counts " + json_text(counts));
}

}  // namespace gavel::server_simulation
