#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "common/http/json_request_handler.h"
#include "tests/simulation/server/sim_host.h"

namespace gavel::server_simulation {

class World;

// An added participant of two-phase commit on a machine of its own. It vetoes some of the clients'
// lots, changes its mind, and is at times slow, silent or down. Its notes survive a restart.
class FraudCheck : public JSONRequestHandler {
  public:
    static constexpr const char* name = "fraud_check";
    static constexpr const char* url = "http://f1:9200";

    explicit FraudCheck(World& world);

    void begin();
    // Compares its notes with the clients' answers and the log. Then restarts the coordinators
    // without this participant. Call it after the last request.
    void check();

  private:
    struct Note {
        std::string subject = {};  // the lot's name, or for a close its id
        std::string vote = {};     // "": it was not asked
        std::string decision = {};
    };

    void vote(const JSONRequest& request, const Responder& respond);
    template <bool commits>
    Response learn(const JSONRequest& request);
    void listen();
    void next_fault();
    void check_decisions();
    void check_writes();
    void check_way_around();
    void leave();
    // The status of a create at the port of an auction node that answers; 0 if none does.
    int create_at_node();

    World& world_;
    Machine machine_;
    SimHost host_;
    std::unique_ptr<Listener> listener_;
    std::map<std::string, Note> notes_;  // by transaction
    std::set<std::string> subjects_;     // on which it has voted
    bool is_slow_ = false;
    bool refuses_decisions_ = false;
};

}  // namespace gavel::server_simulation
