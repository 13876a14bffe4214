#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/simulation/server/house_writer.h"
#include "tests/simulation/server/organiser.h"

namespace gavel::server_simulation {

// Keeps the invoices of the organiser's sales while their results change: adds and removes lines,
// issues and replaces documents, takes payments, refunds, undoes acts, sends parcels, and charges
// and pays the consignor.
class Treasurer {
  public:
    Treasurer(World& world, const Organiser& organiser)
        : world_(world), organiser_(organiser), writer_(world, "treasurer", [this] { act(); }) {}

    void begin() { writer_.pause(); }
    bool is_idle() const { return writer_.is_idle(); }
    // After the run: invoices_add_up, numbers_have_no_gaps and payments_are_kept.
    // `online_sale` is that of CardGuests, or "". Its charges take invoice numbers, too.
    void check(const std::string& online_sale) const;

  private:
    using Jumps = std::map<std::uint64_t, std::uint64_t>;  // from a number to the next one

    struct NextParcel {
        std::string invoice;  // "": there is none
        bool has_postage = false;
    };

    // What one request has entered.
    struct Act {
        std::string undo_target;
        std::int64_t cents = 0;
        std::vector<std::string> targets;  // as in `paid_cents_`
    };

    void order(const std::string& sale_id);
    void skip_numbers();
    void choose_delivery(const std::string& sale_id, const std::string& invoice);
    void continue_parcel();
    void act();
    void pay(const std::string& target, bool is_refund);
    void undo_act();
    void read_report(const std::string& sale_id);
    void check_report(const nlohmann::json& report) const;
    // Appends the numbers of the documents.
    void check_documents(const nlohmann::json& paper, std::vector<std::uint64_t>& numbers) const;
    void check_payments(const std::string& target, const nlohmann::json& payments) const;
    void check_parcels(const std::string& target, const nlohmann::json& invoice) const;
    void check_statement_numbers(const std::vector<std::uint64_t>& numbers) const;
    void check_numbers(std::vector<std::uint64_t> numbers, const Jumps& jumps) const;

    World& world_;
    const Organiser& organiser_;
    HouseWriter writer_;
    std::map<std::string, std::vector<std::int64_t>> paid_cents_;  // by the target of the write
    std::map<std::string, int> items_;                             // their number, by sale
    std::map<std::string, int> orders_;                            // likewise
    std::map<std::string, std::vector<std::string>> trackings_;    // by invoice
    std::set<std::string> delivering_sales_;
    std::vector<Act> acts_;
    NextParcel next_parcel_;
    Jumps next_numbers_;
    std::set<std::uint64_t> skipped_through_;
};

}  // namespace gavel::server_simulation
