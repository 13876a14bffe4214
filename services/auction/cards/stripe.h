#pragma once

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "services/auction/book/tables/card_table.h"
#include "services/auction/cards/restore/session_marks.h"
#include "services/auction/cards/stripe_calls.h"

namespace gavel::auction {

// Gavel expires a page at this age.
std::int64_t seconds_open(const Checkout& page);

// The earliest month, like "2030-07", that has not ended in every time zone at this Unix time.
std::string card_month(std::int64_t unix_us);
// `expiry` is the last month in which a card is valid; "": it has no date.
CardState state_by_date(const std::string& expiry, const std::string& month);

// Does one job at Stripe, and turns the responses into facts for the log. Every job blocks, and can
// be repeated at any time, also by another node. One thread at a time. Borrows the settings.
class Stripe {
  public:
    // An event of Stripe, of which only ids are used.
    struct Change {
        std::string event;
        std::int64_t created_seconds = 0;
        std::string id;  // of a session, charge, refund or dispute
        std::string payment;
    };
    // An object that the search has listed. It may belong to another house.
    struct Listed {
        CardFact fact;
        SessionMarks marks;
        std::optional<std::int64_t> paid_us = {};  // of a session or a charge that is paid
    };
    struct Report {
        std::vector<CardFact> facts = {};  // the newest first
        std::vector<Listed> listed = {};   // likewise
        std::vector<Change> changes = {};
        std::vector<StripeCall> calls = {};
        bool has_failed = false;  // the job must be repeated
        std::string card = {};    // of the fact `saved`: the JSON for the account's record
        std::string payer = {};   // of read_payer(): JSON with `name` and `email`
    };
    // What the courier knows about earlier attempts at a refund or a charge: there were none, they
    // had no effect, or they may have had one.
    enum class Earlier : std::uint8_t { none, without_effect, unknown };
    // A charge as the courier sees it now.
    struct ChargeState {
        std::string customer;
        std::string method;
        std::string obstacle;  // "": it may be made; else a charge_reason
        Earlier earlier = Earlier::unknown;
        std::int64_t age_seconds = 0;
        std::optional<SavedCard> card = {};  // nothing if it was replaced
    };

    Stripe(const StripeSettings& settings, std::stop_token cancelled)
        : settings_(settings), calls_(settings, std::move(cancelled)) {}

    // From now on, a checkout's page or payment is only read, and never opened or ended.
    void only_read() { only_reads_ = true; }

    // Creates or reads the session. Expires it if it is old, or `is_outdated`. A new session shows
    // the buyer's `email`, so that she need not type it.
    void follow(const Checkout& checkout, const SessionMarks& marks, bool is_outdated,
                std::int64_t age_seconds, const std::string& email = "");
    // Creates or reads the refund. Facts about refunds and disputes lack their sale.
    void follow(const CardCase& refund, const Currency& currency, Earlier earlier,
                std::int64_t age_seconds);
    // Takes one step: creates the payment, or confirms it, or cancels it if it has an obstacle.
    void charge(const Checkout& checkout, const SessionMarks& marks, const ChargeState& state);
    // Reads the state of an account's saved card. `month` is card_month() of the present time.
    void check_card(AccountNumber account, const SavedCard& card, const std::string& month);
    // Deletes the card's customer, and with it the card.
    void delete_card(const std::string& key, const RetiredCard& card);
    // These three list the objects that were created in the Stripe account since a Unix time.
    void list_cases(std::int64_t since_seconds);
    // Lists the sessions, charges, refunds and disputes: all of them, or none if it has failed.
    void search(std::int64_t since_seconds, std::int64_t cases_since_seconds);
    // With a negative time, reads only the first page, which contains the newest events.
    void list_changes(std::int64_t since_seconds);
    // Reads what the payer has entered at Stripe. `session` is as in Checkout.
    void read_payer(const std::string& session);
    // Tries each permission that Gavel needs. No money moves.
    void test(std::int64_t unix_us, bool with_saved_cards);

    Report take_report();

  private:
    // Stripe answers a repeated idempotency key with the same 500, so a creation tries up to this
    // many keys. A duplicate is harmless: a guest only ever receives the session URL that is in the
    // log, and only the payment that is in the log is confirmed.
    static constexpr int creation_keys = 3;

    void add_missing(const Checkout& checkout, CardFact fact, std::int64_t age_seconds);
    void open_session(const Checkout& checkout, const SessionMarks& marks,
                      const std::string& email);
    nlohmann::json create_session(const Checkout& checkout, const SessionMarks& marks,
                                  const std::string& idempotency_key, const std::string& email);
    nlohmann::json read_session(const std::string& id);
    nlohmann::json expire_session(const std::string& id);
    nlohmann::json create_refund(const std::string& payment, std::int64_t amount,
                                 const std::string& key, const std::optional<BillMarks>& marks);
    // Returns true if the refund must not be sent: it exists, or that is not known.
    bool look_for(const CardCase& refund, bool may_exist);
    // After a failed call: ends the refund as failed if Stripe has refused the call and the refund
    // cannot exist. Otherwise the job is repeated.
    void end_or_keep(const CardCase& refund, bool may_exist);
    void add_refund_fact(const CardCase& refund, CardCase::Status status, std::string reason);

    // In stripe_saved_cards.cpp.
    nlohmann::json read_saving(const std::string& id, bool is_from_payment);
    void keep_card(CardFact fact, bool ends_if_refused);
    void add_saved_card(const nlohmann::json& session, CardFact fact);
    void create_payment(const Checkout& checkout, const SessionMarks& marks,
                        const ChargeState& state);
    // Enters the reason into the fact of a charge whose creation the last call has refused.
    // Returns false if the job must be repeated.
    bool explain_refusal(CardFact& fact, const std::optional<SavedCard>& card);
    nlohmann::json read_payment(const std::string& id);
    nlohmann::json cancel_payment(const std::string& id);
    void add_result(const Checkout& checkout, const nlohmann::json& payment, CardFact fact);
    void test_saved_cards();

    // In restore/stripe_search.cpp. They return false if a call has failed.
    bool list_sessions(std::int64_t since_seconds);
    bool list_charges(std::int64_t since_seconds);
    // Expands the member `charge` of each object, if the API key may read it.
    bool list_with_charges(StripeCalls::Request request, const std::string& charge,
                           const StripeCalls::Visit& visit);

    const StripeSettings& settings_;
    StripeCalls calls_;
    Report report_;
    bool only_reads_ = false;
};

}  // namespace gavel::auction
