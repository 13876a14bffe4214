#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "consensus/two_phase_commit/coordinator.h"

namespace gavel::two_phase {

// Log a message at its sender and at its receiver. Scripts may search for these lines, so their
// form must not change:
//
//     Phase voting of Node coordinator sends RPC vote_request to Phase voting of Node p
//     Phase voting of Node p runs RPC vote_request called by Phase voting of Node coordinator
//
void log_sent(const Message& message);
void log_received(const Message& message);

// Runs a Coordinator over HTTP.
//
//     POST /transactions                {"kind": "create", "request": {…}} or
//                                       {"kind": "close", "auction_id": "…"}
//     GET  /transactions                newest first; ?limit=, and ?before= for the next page
//     GET  /transactions/<id>
//     POST /transactions/<id>/inquiry   the decision for a participant: {"decision": "commit"},
//                                       "abort" or "pending"
//     GET  /livez, /readyz
//
// POST /transactions has the headers and the answers that the same request has at the auction
// service. It needs the cluster's secret.
//
// A participant that does not vote is left out of later transactions until its GET /readyz
// succeeds, and the client's request is repeated without it. That is safe because participants
// follow the log: it contains the commits that they missed. Only the auction service, which owns
// the records, must vote.
//
// Loop thread only. Borrows the scheduler and the clients, which add the cluster's secret.
class CoordinatorService : public JSONRequestHandler {
  public:
    struct Options {
        std::string name = "coordinator";
        std::int64_t vote_time_ms = 2'000;
    };
    struct Participant {
        std::string name;
        ServiceClient& client;
    };

    // REQUIRES: there is a participant. The first one owns the records.
    CoordinatorService(Scheduler& scheduler, const Options& options,
                       const std::vector<Participant>& participants);

    void start();
    void append_to(MetricsPage& page) const;

  private:
    // The request of a client that waits for its answer.
    struct Call {
        ServiceRequest request;  // has the headers of the client
        nlohmann::json action;   // the "kind" and its parameters
        Responder respond;
        std::int64_t last_try_us = 0;  // the request is not repeated after this time
        Response answer = {};          // of the record owner, or of the participant that refused
        const char* phase = nullptr;   // for the trace; null outside a transaction
        std::int64_t phase_began_us = 0;
        std::string warning = {};  // of the record owner's vote to commit
    };

    void begin(const JSONRequest& request, const Responder& respond);
    void read(const JSONRequest& request, const Responder& respond);
    void inquire(const JSONRequest& request, const Responder& respond);
    ServiceClient& record_owner() { return participants_.at(record_owner_); }
    void begin_transaction(const std::shared_ptr<Call>& call);
    // Adds the phase that ends now to the trace of the call, if it has one.
    void enter_phase(Call& call, const char* next) const;
    void finish(const Result& result);
    void tick();
    void check_services();
    void read_unfinished();
    void take_over(const nlohmann::json& page);
    void pump();
    void send(const Message& message);
    void send_later(const Message& message);
    ServiceRequest request_for(const Message& message);
    Message read_answer(const Message& sent, Response& response);

    const Options options_;
    Scheduler& scheduler_;
    std::string record_owner_;
    std::vector<std::string> names_;
    std::map<std::string, ServiceClient&> participants_;
    std::set<std::string> absent_;
    Coordinator coordinator_;
    std::map<std::string, std::shared_ptr<Call>> calls_;  // by transaction

    std::uint64_t committed_ = 0;
    std::uint64_t aborted_ = 0;
    std::uint64_t unknown_ = 0;  // without a decision in time; another coordinator may commit them
    bool is_ready_ = false;      // the records can be read
    bool pumping_ = false;
    std::vector<Message> delayed_;
    Lifetime lifetime_;
};

}  // namespace gavel::two_phase
