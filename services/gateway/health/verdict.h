#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace gavel::gateway {

// From best to worst. The numbers are the value of the metric and the exit status of
// `gavel status`.
enum class HealthState : std::uint8_t {
    ok = 0,
    degraded = 1,  // lots can be created, bid on and closed, but something needs attention
    down = 2,      // one of those three fails
};
inline constexpr std::array health_state_names = {"ok", "degraded", "down"};

// A problem of the verdict, and the code of the 503 of a process whose files were replaced.
inline constexpr const char* data_replaced_code = "data_replaced";

// docs/operators/troubleshooting.md lists the codes and their subjects.
struct HealthProblem {
    std::string code;
    std::string subject = {};

    bool operator==(const HealthProblem&) const = default;
};

// What one round of probes has found. Parts that are not configured are left out.
struct HealthFacts {
    struct Node {
        std::string name;  // its id, or its address if no node has reported the id
        bool answers = false;
        bool is_voter = true;
        bool is_leader = false;  // according to the nodes of the highest term
        bool knows_leader = false;
        bool has_full_disk = false;
        bool has_hung_disk = false;
        bool has_replaced_data = false;  // it does not count as answering
    };
    struct Service {
        std::string name;
        bool answers = false;
        bool is_ready = false;  // it can serve, and is connected to the log
        bool has_replaced_data = false;
    };
    // A provider that is not configured is `fine`.
    enum class Provider : std::uint8_t { fine, failing, unknown };

    std::vector<Node> nodes;  // a single auction service is one node
    bool has_database = false;
    std::vector<std::string> lost_machines;  // with a database: those that are no nodes any more
    bool is_auction_service_ready = false;   // the node that this gateway reads from
    // A leader has answered a read, after a majority or the database had confirmed its leadership.
    bool is_leader_confirmed = false;
    bool is_leader_relayed = false;  // that was the leader of `nodes`, through another node
    bool do_bids_fail = false;       // see BidFailures
    std::vector<Service> services;
    std::vector<Service> coordinators;
    // The added participants, each with the number of coordinators that get no answer from it.
    std::map<std::string, std::size_t> silent_participants;
    // By added participant: why it is silent, and why decisions stay unacknowledged.
    std::map<std::string, std::string> causes_of_silence;
    std::map<std::string, std::string> unacknowledged_decisions;
    Provider mail = Provider::fine;
    Provider cards = Provider::fine;
    bool is_restore_unconfirmed = false;
    bool is_restore_waiting = false;  // the whole house waits, or only gift receipts do
    bool is_superseded = false;
    bool has_newer_copy = false;
    bool is_setup_known = true;
    std::vector<HealthProblem> setup_problems;
};

struct Verdict {
    HealthState state = HealthState::ok;
    std::vector<HealthProblem> problems;  // first those that make the state `down`
    bool is_log_writable = true;
};

// Lists causes, and not their effects: while the log accepts no entries, the services that wait for
// it are not problems of their own.
Verdict decide_health(const HealthFacts& facts);

// Of a cluster's machines, one mails the problems: the leader, or else the first that answers.
// `own_node` is the name of the machine that asks.
bool mails_problems(const std::vector<HealthFacts::Node>& nodes, const std::string& own_node);

}  // namespace gavel::gateway
