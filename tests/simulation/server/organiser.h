#pragma once

#include <cstddef>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Runs one sale after the other in a world without accounts: adds lots, opens, pauses, moves and
// closes the sale, enters bids, and corrects them. Now and then it replaces the key for receipts.
class Organiser {
  public:
    // Of every second lot.
    static constexpr const char* consignor = "s0";

    explicit Organiser(World& world)
        : world_(world), writer_(world, "organiser", [this] { act(); }) {}

    void begin() { writer_.pause(); }
    bool is_idle() const { return writer_.is_idle(); }
    const std::vector<std::string>& sales() const { return sales_; }
    // After the run: Check::sales_add_up, and Check::receipts_verify for the keys.
    void check() const;

  private:
    void act();
    void change_sale();
    void change_lot();
    void buy_lot(const std::string& id, const std::string& bidder);
    void relist_lot(const std::string& id);
    void copy_lot(const std::string& id, const std::string& bidder);
    void check_keys() const;
    void check_lot(const nlohmann::json& lot) const;

    World& world_;
    HouseWriter writer_;
    std::vector<std::string> sales_;  // that were not discarded
    bool needs_sale_ = true;
    std::vector<std::string> keys_;  // fingerprints of the keys for receipts that it has added
    std::vector<std::string> lots_;  // of the last sale
    std::map<std::string, std::size_t> lot_counts_;   // by sale
    std::map<std::string, std::size_t> corrections_;  // by lot
};

}  // namespace gavel::server_simulation
