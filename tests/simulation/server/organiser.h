#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

namespace gavel::server_simulation {

class World;

// Runs one sale after the other in a world without accounts: adds lots, opens, pauses, moves and
// closes the sale, enters bids, and corrects them. Repeats each write until it knows the outcome.
class Organiser {
  public:
    explicit Organiser(World& world) : world_(world) {}

    void begin() { next_write(); }
    bool is_idle() const { return !is_waiting_; }
    // After the run: Check::sales_add_up.
    void check() const;

  private:
    using Then = std::function<void(const nlohmann::json& answer)>;

    void next_write();
    void change_sale();
    void change_lot();
    void write(const std::string& method, const std::string& target, const nlohmann::json& body,
               const Then& accepted = {});
    void send(const std::string& method, const std::string& target, const std::string& body,
              const Then& accepted);
    void check_lot(const nlohmann::json& lot) const;

    World& world_;
    std::vector<std::string> sales_;  // that were not discarded
    bool needs_sale_ = true;
    std::vector<std::string> lots_;                   // of the last sale
    std::map<std::string, std::size_t> lot_counts_;   // by sale
    std::map<std::string, std::size_t> corrections_;  // by lot
    std::size_t writes_ = 0;
    bool is_waiting_ = false;
};

}  // namespace gavel::server_simulation
