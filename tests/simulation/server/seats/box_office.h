#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "services/contract/account.h"
#include "tests/simulation/server/house_writer.h"

namespace gavel::server_simulation {

// Sells the seats of a small hall without cards, names and returns them, and checks parties in at
// two doors. Buyers are merged and erased. Nobody else changes this sale, so the box office
// predicts each outcome by a model of its own.
class BoxOffice {
  public:
    static constexpr const char* sale_name = "Dinner with tickets";

    explicit BoxOffice(World& world)
        : world_(world),
          writer_(world, "box office", [this] { act(); }),
          second_door_(world, "second door", [] {}) {}

    void begin();
    bool is_idle() const { return writer_.is_idle() && second_door_.is_idle(); }
    // After the run: Check::seats_add_up and Check::erased_are_gone.
    void check() const;

  private:
    struct Buyer {
        Caller caller = {};
        bool has_paid = false;
        bool is_inside = false;
        // An earlier arrival, or the payment of a merged account, may exempt her from a release.
        bool may_keep_tickets = false;
    };
    struct Seat {
        std::string id;
        std::string order;
        std::string item;
        AccountNumber buyer = 0;
        AccountNumber companion = 0;
        std::string name = {};
        bool is_returned = false;
        bool has_arrived = false;
    };
    using Seats = std::vector<Seat*>;

    void act();
    void act_on(Seat& seat);
    void add_buyer();
    void buy(AccountNumber buyer);
    void add_seats(AccountNumber buyer, const nlohmann::json& orders);
    void name(Seat& seat);
    void pay(AccountNumber buyer);
    void return_unit(const Seat& seat);
    void void_order(const Seat& seat);
    void release(AccountNumber buyer);
    void arrive(AccountNumber buyer);
    void note_arrival(AccountNumber buyer, const nlohmann::json& party);
    void undo_arrival(AccountNumber buyer);
    void give_account(Seat& seat);
    void merge(AccountNumber buyer, AccountNumber into);
    void erase(AccountNumber buyer);
    void send_ticket(AccountNumber buyer);
    void announce();

    // Queues a write that must be accepted. A target without "/" at its start is below the sale.
    // `then` changes the model, and may queue further writes.
    void demand(const char* method, const std::string& target, const nlohmann::json& body,
                const HouseWriter::Then& then = {}, const Caller& caller = {});
    void expect(bool holds, const std::string& otherwise) const;
    void count(const char* what) const;
    void forget_name(Seat& seat);
    AccountNumber any_buyer() const;
    // Those that are not returned.
    Seats standing(const std::function<bool(const Seat&)>& is_wanted = {});
    Seats sharing_paddle_of(AccountNumber buyer);
    bool is_shown_as(const Seat& seat, const nlohmann::json& shown) const;

    World& world_;
    HouseWriter writer_;
    HouseWriter second_door_;
    std::deque<std::function<void()>> queued_;
    std::string demanded_;                   // the write that is not accepted yet
    std::string sale_;                       // its path
    std::map<AccountNumber, Buyer> buyers_;  // neither merged nor erased
    std::deque<Seat> seats_;                 // in the order of their ids
    std::vector<std::string> erased_names_;
    int announcements_ = 0;
};

}  // namespace gavel::server_simulation
