#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/web/web_client.h"

namespace gavel::server_simulation {

class World;

// A payment provider with Stripe's API. Until the faults end it is slow, loses requests and
// responses, answers 429, or 500 with and without an effect, and may refuse the key or its refunds
// for good. The key may also pass to another account, which knows nothing of the first, and the
// account may be paused for a while.
class SimStripe {
  public:
    static constexpr const char* secret_key = "sk_live_simulated_key";

    explicit SimStripe(World& world) : world_(world) {}

    // Before the nodes start.
    void begin();
    bool is_in_use() const { return is_in_use_; }
    // Called on a thread of an auction node.
    WebResponse take(const WebRequest& request);

    // The guest saves a card on this page, unless it has expired. Charges of the card fail with
    // this decline code; "": they succeed.
    void save_card(const std::string& url, const std::string& failure);
    // Returns the id of the payment; "" if the page has expired, or is paid.
    std::string pay(const std::string& url);
    // Refunds or disputes a payment, or moves a refund or dispute on.
    void act_by_itself();
    // The cents that each payment, refund and dispute has moved in the end, by its id; never 0.
    std::map<std::string, std::int64_t> moved_cents() const;
    // The cents of each payment that this account has made in the sale. `only_charges`: with a
    // saved card.
    std::vector<std::int64_t> payments_of(const std::string& sale, std::uint64_t account,
                                          bool only_charges) const;
    // Nobody refunds or disputes the payments of this account.
    void leave_alone(std::uint64_t account) { left_alone_.insert(std::to_string(account)); }
    // How many charges of this account's cards the bank has declined.
    std::size_t declines_of(std::uint64_t account) const;
    std::size_t customers() const;
    // From now on, each refund succeeds at once.
    void end_pending_refunds() { delays_refunds_ = false; }
    // The number of calls that did more than read.
    std::size_t writes() const { return writes_; }
    bool has_changed_account() const { return account_ != 0; }
    // The house can no longer learn what becomes of this object.
    bool is_of_former_account(const std::string& id) const;

  private:
    using Form = std::map<std::string, std::string>;

    bool has_fault(double probability, const char* fault);
    // 0 if the key may make this call.
    int refusal_of(const WebRequest& request) const;
    // True if the account is paused, and this call would move money.
    bool is_paused_for(const WebRequest& request) const;
    bool is_known(const std::string& id) const;
    WebResponse open_session(Form form);
    // Gives the session a customer, and returns the intent with that customer's card.
    nlohmann::json attach_card(nlohmann::json& session, const std::string& failure);
    WebResponse create_payment(Form form);
    WebResponse confirm(nlohmann::json& payment);
    WebResponse list_events(Form query) const;
    void announce(const nlohmann::json& object);
    WebResponse execute(const WebRequest& request);
    WebResponse list(const std::string& kind, Form query) const;
    WebResponse refund(const std::string& payment, std::int64_t cents, nlohmann::json metadata);
    nlohmann::json& add(const std::string& kind, nlohmann::json object);

    World& world_;
    bool is_in_use_ = false;
    std::int64_t refuses_from_us_ = INT64_MAX;
    bool refuses_only_refunds_ = false;
    std::int64_t paused_from_us_ = INT64_MAX;
    std::int64_t paused_until_us_ = 0;
    bool pauses_only_confirmations_ = false;
    bool delays_refunds_ = true;
    std::size_t writes_ = 0;
    int account_ = 0;
    std::map<std::string, nlohmann::json> objects_;
    std::set<std::string> left_alone_;
    std::vector<nlohmann::json> events_;
    std::map<std::string, std::pair<std::string, WebResponse>> by_key_;  // with the request's body
};

}  // namespace gavel::server_simulation
