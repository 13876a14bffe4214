#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

#include "services/contract/account.h"
#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// An online sale. Its guests save cards and agree to charges, and the desk charges them while they
// pay in cash or by phone. Further guests compete for a few tickets, which they pay at once.
class CardGuests {
  public:
    static constexpr const char* sale_name = "Online sale";

    explicit CardGuests(World& world)
        : world_(world),
          desk_(world, "card desk", [this] { act_at_desk(); }),
          phones_(world, "phones", [this] { act_as_guest(); }),
          rival_(world, "second desk", [] {}) {}

    void begin() { desk_.pause(); }
    bool is_idle() const { return desk_.is_idle() && phones_.is_idle() && rival_.is_idle(); }
    // "" until it is created.
    const std::string& sale() const { return sale_; }
    bool is_open() const { return !guests_.empty(); }
    // After the run: Check::charges_are_agreed and Check::invoices_add_up. CardPayers checks that
    // all money is recorded once. `other_cards` is the number of other people with a saved card.
    void check(std::size_t other_cards) const;

  private:
    // The first ones have a card, and this decides what they do at the moment of a charge.
    enum Habit : std::uint8_t { brings_cash, pays_by_phone, is_given_up, card_guests };
    static constexpr std::size_t ticket_buyers = 4;
    static constexpr int ticket_stock = 3;

    struct Guest {
        AccountNumber number = 0;
        Caller caller = {};
        bool has_card = false;
        std::int64_t billed_cents = 0;
        std::int64_t cash_cents = 0;
        std::int64_t agreed_cents = 0;  // the most that she has ever sent
        std::multiset<std::int64_t> confirmed_cents = {};
        std::string page = {};  // for her present balance
    };

    bool prepare();
    void act_at_desk();
    void charge(std::size_t which, std::int64_t cents);
    void disturb(std::size_t which, std::int64_t cents, const nlohmann::json& charges);
    void act_as_guest();
    void save_card(Guest& guest);
    void buy_ticket(const Guest& guest);
    void take_last_tickets(const std::string& orders);
    void check_guest(std::size_t which) const;
    void check_blame(const Guest& guest, const nlohmann::json& charges) const;
    std::string invoice_of(const Guest& guest) const;

    World& world_;
    HouseWriter desk_;
    HouseWriter phones_;
    HouseWriter rival_;
    std::string sale_;
    int prepared_steps_ = 0;
    std::vector<Guest> guests_;
    std::size_t next_guest_ = 0;
    std::int64_t due_cents_ = -1;  // of that guest, just read; -1: it is not known
    std::string held_order_;       // the desk is going to release it
};

}  // namespace gavel::server_simulation
