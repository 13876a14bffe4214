#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Two guests who each pay for seats, and tell their names only afterwards. Then their
// accounts are merged, and the house keeps correcting the joint invoice. The couple knows whose
// each gift is by its amount, and checks Check::gifts_stay.
class GivingCouple {
  public:
    static constexpr const char* sale_name = "Benefit dinner";

    explicit GivingCouple(World& world)
        : world_(world), writer_(world, "giving couple", [this] { act(); }) {}

    void begin() { writer_.pause(); }
    bool is_idle() const { return writer_.is_idle(); }
    // After the run.
    void check() const;

  private:
    void act();
    void give(std::size_t guest, std::size_t step);
    void correct();
    void check_receipts(const nlohmann::json& receipts) const;
    std::string invoice_of(std::size_t guest) const;

    World& world_;
    HouseWriter writer_;
    std::string sale_;  // its path
    std::vector<std::uint64_t> accounts_;
    std::size_t step_ = 0;
    std::string discount_;  // the path of a discount on the whole bill; "": there is none
};

}  // namespace gavel::server_simulation
