#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "consensus/two_phase_commit/coordinator.h"
#include "consensus/two_phase_commit/driver/connection_queue.h"
#include "consensus/two_phase_commit/driver/participant_watch.h"

namespace gavel::two_phase {

// Log a message at its sender and at its receiver. Scripts may search for these lines, so their
// form must not change:
//
//     Phase voting of Node coordinator sends RPC vote_request to Phase voting of Node p
//     Phase voting of Node p runs RPC vote_request called by Phase voting of Node coordinator
//
void log_sent(const Message& message);
void log_received(const Message& message);

// True if one of Gavel's services has answered a vote_request with a vote to commit. Any other
// response can be long, so this does not parse it.
bool is_vote_to_commit(const Response& response);

// Runs a Coordinator over HTTP.
//
//     POST /transactions                {"kind": "create", "request": {…}} or
//                                       {"kind": "close", "auction_id": "…"}, or any write
//                                       of the auction service that needs votes:
//                                       {"kind": "write", "method": "…", "path": "…", "body": "…"}
//     GET  /transactions                newest first; ?limit=, and ?before= for the next page
//     GET  /transactions/<id>
//     POST /transactions/<id>/inquiry   the decision for a participant: {"decision": "commit"},
//                                       "abort", "pending" or "unknown"
//     GET  /livez, /readyz              the second lists the added participants that are `silent`,
//                                       with their `causes`, and those with `unacknowledged`
//                                       decisions
//
// POST /transactions has the headers and the answers that the same request has at the auction
// service. It needs the cluster's secret. Its body may have `sent_after`, which the auction service
// reads (services/gateway/backend/transaction_client.h).
//
// A service of Gavel that does not vote is left out of later transactions until its GET /readyz
// succeeds, and the client's request is repeated without it. That is safe because the services
// follow the log: it contains the commits that they missed. The auction service, which owns the
// records, and the added participants (docs/api/participants.md) must always vote.
//
// Loop thread only. Borrows the scheduler and the clients, which add the credentials.
class CoordinatorService : public JSONRequestHandler {
  public:
    struct Options {
        std::string name = "coordinator";
        std::int64_t vote_time_ms = 2'000;
    };
    struct Participant {
        std::string name;
        // If a call of an added participant fails, the response's body may name the cause.
        ServiceClient& client;
        bool is_added = false;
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
        ConnectionQueue::Turn turn = {};
        Response answer = {};         // of the record owner, or of the participant that refused
        const char* phase = nullptr;  // for the trace; null outside a transaction
        std::int64_t phase_began_us = 0;
        // These three are of the record owner's vote to commit.
        std::string warning = {};
        nlohmann::json ballot = {};
        nlohmann::json voted_action = {};  // for the added participants
        bool is_refused = false;           // `answer` is the record owner's refusal of the commit
        std::map<std::string, std::string> failed_votes = {};  // the causes, by added participant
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
    void probe(const std::string& added);
    // Reads the decisions that still need an acknowledgement, of the transactions that began before
    // this position; with 0, of the newest ones.
    void read_unfinished(std::uint64_t before);
    void continue_after(const nlohmann::json& page, std::uint64_t before);
    void register_added(const nlohmann::json& page);
    void take_over(const nlohmann::json& page);
    Response readiness() const;
    void pump();
    void dispatch(const Coordinator::Output& output);
    void send(const Message& message);
    void queue_decision(const Message& message);
    void send_to_added(const Message& message, ServiceRequest request, bool is_repetition,
                       ConnectionQueue::Turn turn);
    void take_answer(const Message& sent, const std::optional<Message>& answer);
    void send_later(const Message& message);
    ServiceRequest request_for(const Message& message);
    ServiceRequest request_for_added(const Message& message) const;
    // Nothing if the response is no answer to the message.
    std::optional<Message> read_answer(const Message& sent, Response& response);
    // The error is the cause, as in ParticipantWatch.
    std::expected<Message, std::string> read_answer_of_added(const Message& sent,
                                                             const ServiceResult& result);

    const Options options_;
    Scheduler& scheduler_;
    std::string record_owner_;
    std::vector<std::string> names_;
    std::map<std::string, ServiceClient&> participants_;
    std::set<std::string> absent_;
    std::set<std::string> added_;
    std::set<std::string> probed_;  // the added participants whose probe is under way
    ParticipantWatch watch_;
    ConnectionQueue connections_;
    std::uint64_t next_unfinished_ = 0;  // where the next page of older ones begins; 0: at the top
    // Whether the newest page, and the last older one, had a decision that has waited long.
    bool is_newest_overdue_ = false;
    bool is_older_overdue_ = false;
    // The auction service knows added_, and so refuses writes on which they have not voted.
    bool is_registered_ = false;
    bool is_registering_ = false;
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
