#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "tests/simulation/server/restored_orders.h"

namespace gavel::server_simulation {

// A paid table whose names and arrivals change between the backups. A restore must bring back the
// door's list of its backup, and the archive must keep that list.
class RestoredSeats {
  public:
    RestoredSeats(World& world, RestoredOrders::Ask ask) : world_(world), ask_(std::move(ask)) {}

    // Before the first backup.
    void prepare();
    void change();
    // The door's list after the last change or restore.
    const nlohmann::json& door() const { return door_; }
    void check_restored(const nlohmann::json& backed_up);
    void close_sale();
    // Reads the list, and then recalls the ledger. REQUIRES: it has had time to be archived
    void check_archived();

  private:
    nlohmann::json post(const std::string& target, const nlohmann::json& body) const;
    nlohmann::json read_door() const;
    void check_door_is_unchanged(const std::string& when) const;

    World& world_;
    RestoredOrders::Ask ask_;
    std::string sale_;  // its path
    nlohmann::json door_;
    int changes_ = 0;
};

}  // namespace gavel::server_simulation
