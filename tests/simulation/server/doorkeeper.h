#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "services/contract/account.h"
#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Keeps the guest lists of a gala and of its rehearsals, and merges and deletes their guests.
// Nobody else changes these, so it predicts each outcome by a model of its own.
class Doorkeeper {
  public:
    static constexpr const char* sale_name = "Gala with a guest list";

    explicit Doorkeeper(World& world)
        : world_(world), writer_(world, "doorkeeper", [this] { act(); }) {}

    void begin() { writer_.pause(); }
    bool is_idle() const { return writer_.is_idle(); }
    // After the run: Check::guests_are_kept.
    void check() const;

  private:
    struct Entry {
        std::vector<std::string> paddles = {};
        std::int64_t limit = 0;  // 0: the account's, which is 0
        bool is_checked_in = false;
    };
    using List = std::map<AccountNumber, Entry>;

    void act();
    void create_guests();
    void create_sale();
    void discard_rehearsal();
    void announce();
    void sell_ticket(AccountNumber guest);
    void change(const std::string& sale, const nlohmann::json& changes);
    nlohmann::json any_changes();
    void merge(AccountNumber guest, AccountNumber into);
    void erase(AccountNumber guest);
    // Sends a write that must be accepted. `then` changes the model.
    void demand(const std::string& method, const std::string& target, const nlohmann::json& body,
                const HouseWriter::Then& then);
    AccountNumber any_guest() const;
    void check_list(const std::string& sale, const List& list) const;

    World& world_;
    HouseWriter writer_;
    std::vector<AccountNumber> guests_;  // neither merged nor deleted
    std::string gala_;
    std::string rehearsal_;  // "": there is none
    bool must_copy_ = false;
    bool has_ticket_ = false;  // the gala's first item
    std::string sold_ticket_;  // the path of an order that is not voided yet
    std::string place_;        // of the gala
    std::string screen_ = "auto";
    std::map<std::string, List> lists_;  // by sale
    std::string demanded_;               // the write that is not accepted yet
    HouseWriter::Then change_model_;     // once it is
};

}  // namespace gavel::server_simulation
