#pragma once

#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "common/http/routing/router.h"
#include "common/runtime/lifetime.h"
#include "common/runtime/task.h"
#include "services/auction/api/submitter.h"

namespace gavel::auction {

// The auction service's part in a transaction whose commit brings the client's request again
// (docs/contributors/consensus.md). Both messages run that request through its usual route, so
// rights, keys and errors are those of a write without a coordinator.
//
// The vote is made from memory, unless there are added participants. Loop thread only. Borrows the
// submitter and the router.
class BallotBox {
  public:
    BallotBox(Submitter& submitter, const Router& writes)
        : house_(submitter.house()), submitter_(submitter), writes_(writes) {}

    // Answers a vote_request. A vote to commit has the members `ballot` and, if there are added
    // participants, `action`. Any other response is for the client. `ballot` has the id and the
    // participants.
    Task<Response> vote(JSONRequest message, Ballot ballot, std::int64_t vote_time_us);
    // Answers a global_commit. A success means COMMIT, and is the response for
    // the client. 409 means ABORT; see refusal_header. Any other status decides nothing.
    Task<Response> commit(JSONRequest message);
    // Adds the ballot to the abort, from memory or from the coordinator's message.
    void complete(AbortTransaction& abort, const JSONRequest& message);

    // The transactions for which this process has voted from memory, and which it has not seen in
    // the log yet, as in transaction_json().
    nlohmann::json pending_json() const;

  private:
    struct Vote;

    Task<Response> run_write(const JSONRequest& message,
                             std::shared_ptr<TransactionStep> step) const;
    Response check(Vote& vote, const Command& command, const Render& render) const;
    void remember(const Ballot& ballot);
    void expire(const std::string& transaction);
    // Does not wait for the log.
    void record_abort(const Ballot& ballot, std::string reason, std::string refused_by);
    const TransactionTable::Entry* decided(const std::string& transaction) const;

    AuctionHouse& house_;
    Submitter& submitter_;
    const Router& writes_;
    std::map<std::string, Ballot> pending_;  // at most limits::max_prepared_transactions
    Lifetime lifetime_;
};

}  // namespace gavel::auction
