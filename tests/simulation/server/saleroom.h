#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "tests/simulation/server/giving_couple.h"
#include "tests/simulation/server/house_writer.h"
#include "tests/simulation/server/live_cashier.h"
#include "tests/simulation/server/live_guests.h"

namespace gavel::server_simulation {

// Runs a live sale in a world with open access, with two consoles and two phones. Each reads the
// lots from any node, which may be behind, and acts on what it has seen. The bidders have free
// names, or accounts that change meanwhile (live_guests.h).
class Saleroom {
  public:
    static constexpr const char* sale_name = "Live";

    explicit Saleroom(World& world);

    void begin();
    bool is_idle() const;
    // After the run.
    void check() const;

  private:
    struct Offered {
        std::string bidder;
        double amount = 0;
        bool is_maximum = false;
    };
    // Of a lot.
    struct Known {
        std::vector<Offered> offers;              // all that the phones have sent
        std::set<std::string> named;              // by the consoles, as bidders in the room
        std::map<std::uint64_t, double> hammers;  // accepted ones: the price, by the seen sequence
        std::size_t acts = 0;                     // accepted ones, without `finish`
    };

    void take_turn(std::size_t seat);
    void read(const std::string& target, const std::function<void(const std::string&)>& then);
    void read_open_lots(const std::function<void(const nlohmann::json& lots)>& then);
    void add_lot(HouseWriter& writer);
    void look_at(const nlohmann::json& lots);
    void work_console(HouseWriter& console, const nlohmann::json& lot);
    void bid(std::size_t seat, const nlohmann::json& lot);
    void check_lot(const std::string& id, const Known& known) const;
    void check_winner(const std::string& id, const Known& known, const nlohmann::json& result,
                      const std::string& proof) const;
    void check_sums() const;

    World& world_;
    std::deque<HouseWriter> seats_;  // first the consoles
    LiveGuests guests_;
    LiveCashier cashier_;
    GivingCouple couple_;
    std::string sale_;
    std::size_t lot_count_ = 0;  // without copies
    bool is_open_ = false;
    std::map<std::string, Known> lots_;
};

}  // namespace gavel::server_simulation
