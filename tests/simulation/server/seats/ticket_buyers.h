#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "services/contract/account.h"
#include "tests/simulation/server/card_guests.h"
#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Strangers compete for a few seats, pay by card, and may keep that card. The desk releases held
// purchases that are then paid nevertheless, refunds tickets, and charges the kept cards. They use
// the sale of CardGuests, so CardPayers checks that their money is recorded once.
class TicketBuyers {
  public:
    TicketBuyers(World& world, const CardGuests& online)
        : world_(world), online_(online), writer_(world, "ticket buyers", [this] { act(); }) {}

    void begin() { writer_.pause(); }
    bool is_idle() const { return writer_.is_idle(); }
    // The buyers who have paid a purchase with `keep_card`.
    std::size_t kept_cards() const;
    // After the run: Check::seats_add_up and Check::charges_are_agreed.
    void check() const;

  private:
    struct Buyer {
        AccountNumber number = 0;
        Caller caller = {};
        bool has_paid = false;
        bool keeps_card = false;
    };
    // The write that the desk sends next.
    struct FollowUp {
        std::string target = {};  // below the sale; "": none
        std::string body = {};
        HouseWriter::Then then = {};
    };

    bool prepare();
    void act();
    void buy(Buyer& buyer);
    bool pay(Buyer& buyer, const std::string& page, bool keeps_card);
    void refund(const Buyer& buyer);
    void charge(const Buyer& buyer);
    void check_card(const Buyer& buyer) const;
    std::string sale() const { return "/sales/" + online_.sale(); }

    World& world_;
    const CardGuests& online_;
    HouseWriter writer_;
    std::size_t prepared_steps_ = 0;
    std::vector<Buyer> buyers_;
    FollowUp follow_up_;
};

}  // namespace gavel::server_simulation
