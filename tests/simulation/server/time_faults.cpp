#include "tests/simulation/server/time_faults.h"

#include "common/base/json.h"
#include "tests/simulation/server/clients.h"
#include "tests/simulation/server/world.h"

namespace gavel::server_simulation {
namespace {

constexpr std::int64_t far_end_s = SimHost::begin_us / World::second_us + 1'800;

}  // namespace

void TimeFaults::begin() {
    EventQueue& queue = world_.queue();
    if (world_.bug() == PlantedBug::none && queue.happens(0.5)) {
        kind_ = static_cast<Kind>(queue.between(1, 3));
    }
    if (world_.bug() == PlantedBug::outages_end_lots) kind_ = Kind::no_auction_node;
    if (world_.bug() == PlantedBug::steps_end_lots) kind_ = Kind::clocks_ahead;
    if (kind_ == Kind::none) return;
    from_us_ = queue.between(10 * World::second_us, World::healed_us - 25 * World::second_us);
    until_us_ = from_us_ + queue.between(11 * World::second_us, 20 * World::second_us);
    world_.script().at(from_us_, [this] { strike(); });
    world_.script().at(until_us_, [this] { end(); });
    if (kind_ != Kind::clocks_ahead) return;
    world_.script().at(World::second_us, [this] {
        writer_.write(
            "POST", "/auctions",
            {{"name", "a far lot"}, {"starting_bid", 1}, {"closes_at", far_end_s}},
            [this](const nlohmann::json& made) { far_lot_ = made.at("auction").at("id"); });
    });
}

bool TimeFaults::hits(const std::string& machine) const {
    return machine.starts_with(kind_ == Kind::no_gateway ? 'g' : 'a');
}

// Nothing can tell a clock that is ahead at a start from an outage.
bool TimeFaults::keeps_down(const std::string& machine) const {
    const std::int64_t now_us = world_.queue().now_us();
    return hits(machine) && from_us_ <= now_us && now_us < until_us_;
}

bool TimeFaults::had_no_node_since(std::int64_t since_us) const {
    return kind_ == Kind::no_auction_node && since_us < until_us_ &&
           from_us_ <= world_.queue().now_us();
}

void TimeFaults::strike() {
    constexpr const char* names[] = {"", "no auction node", "no gateway", "all clocks ahead"};
    ++world_.statistics().faults[names[static_cast<int>(kind_)]];
    world_.trace(std::string("FAULT ") + names[static_cast<int>(kind_)]);
    for (const auto& node : world_.nodes()) {
        if (!hits(node->name())) continue;
        if (kind_ == Kind::clocks_ahead) {
            node->machine().wall_clock_step_us = step_us;
        } else {
            node->lose_power();
        }
    }
}

void TimeFaults::end() {
    for (const auto& node : world_.nodes()) {
        if (!hits(node->name())) continue;
        node->machine().wall_clock_step_us = 0;
        node->start();
    }
}

std::int64_t TimeFaults::earliest_end_us(const Write& create) const {
    const bool counts = kind_ == Kind::no_auction_node ||
                        (kind_ == Kind::no_gateway && world_.accounts() != nullptr);
    const std::int64_t duration_us = create.duration_s * World::second_us;
    const bool was_running = create.answered_us < from_us_ &&
                             create.first_sent_us + duration_us > from_us_ + World::second_us;
    return counts && was_running ? until_us_ + duration_us : 0;
}

void TimeFaults::check() {
    if (far_lot_.empty()) return;
    const auto answer = world_.ask_owner("/auctions/" + far_lot_ + "?level=linearizable");
    if (!answer) return;
    ++world_.statistics().checks;
    const nlohmann::json lot = parse_json(answer->body).at("auction");
    const double moved_s = lot.at("closing_time").get<double>() - far_end_s;
    if (lot.at("status") != "OPEN" || (moved_s != 0 && moved_s != Extension::seconds)) {
        world_.report(Check::ends_on_time, "a returning clock has changed a lot: " + answer->body);
    }
}

}  // namespace gavel::server_simulation
