#pragma once

#include <map>
#include <string>

#include "tests/simulation/server/house_writer.h"
#include "tests/simulation/server/organiser.h"
#include "tests/simulation/server/sim_stripe.h"

namespace gavel::server_simulation {

// The buyers of the organiser's sales pay by card, while the treasurer takes their cash and changes
// their invoices. The desk refunds cards, and a bank reports transfers more than once.
class CardPayers {
  public:
    CardPayers(World& world, const Organiser& organiser)
        : world_(world), organiser_(organiser), writer_(world, "payers", [this] { act(); }) {}

    void begin();
    // After the run: the invoices have each amount that a provider has moved exactly once.
    // `online_sale` is that of CardGuests, or "".
    void check(const std::string& online_sale) const;

  private:
    void act();
    void open_page(const std::string& invoice);
    void refund(const std::string& invoice, bool reduces_price);
    void report_transfer(const std::string& invoice);

    World& world_;
    const Organiser& organiser_;
    HouseWriter writer_;
    std::string known_invoice_;  // the path of one that exists
    std::string open_page_;      // of that invoice; its buyer is going to pay twice
    std::string slow_refund_;    // of that invoice; an operator is going to give it up
    // The ids of acknowledged transfers, each with its sale if that is a rehearsal, whose invoices
    // can be discarded.
    std::map<std::string, std::string> transfers_;
};

}  // namespace gavel::server_simulation
