#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "services/contract/account.h"
#include "tests/simulation/server/sim_host.h"

namespace gavel::server_simulation {

class World;

// The people who sign up by mail in a world with accounts. Each uses two links at once, and changes
// the name a few times. Then the guest bids or deletes the account, and the next one comes. Records
// what the gateways have acknowledged, so that the checks can compare it with the servers.
class Guests {
  public:
    struct Guest {
        std::string address;
        AccountNumber account = house_account;  // until a link has worked
        std::string cookie = {};
        std::vector<std::string> names = {};  // the last one is the newest
        // A request with such a name has failed, and may still take effect after a later one.
        std::set<std::string> doubtful_names = {};
        bool is_deleted = false;
        const Guest* holder = nullptr;  // into whom this guest is merged
    };

    explicit Guests(World& world);
    void begin();
    const std::deque<Guest>& all() const { return guests_; }
    // No request waits for its outcome.
    bool are_idle() const { return open_requests_ == 0; }

  private:
    using Then = std::function<void(const Response& answer, bool was_repeated)>;

    void arrive();
    void request_link(const Guest& guest);
    void await_links(Guest& guest, int rounds);
    void use_link(Guest& guest, const std::string& link);
    // Some guests sign in once more, with a code, and go on in that session.
    void request_code(Guest& guest);
    void use_code(Guest& guest, const std::string& challenge);
    void rename(Guest& guest);
    void check_copies(const Guest& guest);
    void bid(Guest& guest);
    // Of two guests who have bid, the second is merged into the first.
    void merge(Guest& guest, const std::function<void()>& then);
    // An accepted bid must have its first outcome, although its cookie has another account now.
    void repeat_bid(const ServiceRequest& request, const std::string& first_index);
    void leave(Guest& guest);

    // Repeats the request until a gateway accepts or refuses it.
    void ask(const ServiceRequest& request, const Then& then, bool is_repeat = false);
    // Reports any other status.
    bool expect(const Guest& guest, const Response& answer, int status);
    // Does nothing once the guests have gone home.
    void after_us(std::int64_t us, std::function<void()> task);
    void after_a_while(std::function<void()> task);

    World& world_;
    Machine machine_;
    SimHost host_;
    std::map<std::string, std::unique_ptr<ServiceClient>> gateways_;
    std::deque<Guest> guests_;
    const Guest* single_ = nullptr;  // the first of those two
    int open_requests_ = 0;
};

}  // namespace gavel::server_simulation
