#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/auction/api/authorization.h"
#include "services/auction/api/bids/bid_metrics.h"
#include "services/auction/api/bids/late_bids.h"
#include "services/auction/api/bids/rival_bids.h"
#include "services/auction/api/bids/salt_header.h"
#include "services/auction/api/idempotency.h"
#include "services/auction/attachments/image_library.h"
#include "services/auction/attachments/submit_task.h"
#include "services/auction/book/command.h"
#include "services/auction/house/auction_house.h"
#include "services/auction/house/receipt_search.h"
#include "services/contract/account.h"

namespace gavel::auction {

using Render = std::function<Response(const Outcome&)>;

// The context of a write that is a step of a transaction (transactions/ballot_box.h).
// The write passes through its usual route twice: for the vote, and for the commit.
struct TransactionStep : RequestContext {
    using Vote = std::function<Response(const Command&, const Render&)>;

    Ballot ballot;
    // For the vote: responds in place of the log, if the command has passed all checks before it.
    Vote vote;
    // For the commit: the fingerprint_of() the action that was voted on.
    std::uint64_t fingerprint = 0;
};

// The path of every write from its action to its response: rights, keys, admission, the log, and
// the receipt. Loop thread only. Borrows the house and its images.
class Submitter {
  public:
    Submitter(AuctionHouse& house, ImageLibrary& images, AccessMode mode)
        : house_(house), image_library_(images), mode_(mode) {}
    ~Submitter() { *alive_ = false; }
    Submitter(const Submitter&) = delete;
    Submitter& operator=(const Submitter&) = delete;

    // Submits the command, if the caller has the right to it, and answers with its outcome. The
    // keys and the condition are read from `request`; if it is null, there are none. Throws
    // HTTPError.
    void submit(const Caller& sender, const JSONRequest* request, Action action, Render render,
                const Responder& respond);
    void submit(const JSONRequest& request, Action action, Render render,
                const Responder& respond) {
        submit(request.caller(), &request, std::move(action), std::move(render), respond);
    }

    // The same as tasks, for a handler that goes on after the command.
    Task<Response> submit(const Caller& sender, const JSONRequest* request, Action action,
                          Render render);
    Task<Response> submit(const JSONRequest& request, Action action, Render render) {
        return submit(request.caller(), &request, std::move(action), std::move(render));
    }
    struct Submitted {
        Response response;
        Outcome outcome;  // meaningless unless `render` has made the response
    };
    Task<Submitted> submit_for_outcome(JSONRequest request, Action action, Render render);

    // Finds the outcome that the request's idempotency key has, and appends nothing. There is none
    // if the key is new, or if the request has none.
    Task<LogResult> find_outcome(const JSONRequest& request, const CallingAccount& caller,
                                 Action action);

    // Renders an outcome about one auction. `lean` leaves out the bids.
    Render render_auction(bool lean, int success_status) const;
    // The same with the lot's reference, if the caller may read it.
    Render render_own_auction(const JSONRequest& request, int success_status) const;
    Render render_auction(const JSONRequest& request, int success_status) const {
        return render_auction(request.prefers_minimal(), success_status);
    }

    AuctionHouse& house() const { return house_; }
    AccessMode mode() const { return mode_; }
    void set_mode(AccessMode mode) { mode_ = mode; }
    KeyQuota& key_quota() { return key_quota_; }
    const BidMetrics& bid_metrics() const { return bids_; }
    const LateBids& late_bids() const { return late_bids_; }

  private:
    // Sends a response with the headers that name the caller's account.
    struct Reply {
        CallingAccount caller;
        Responder respond;
        bool has_earlier_try = false;  // see repeated_writes.h
        void operator()(Response&& response) const;
    };

    // The parts of a request that are kept until its command is answered.
    struct Sender {
        std::string client;  // client_of() the request, if it has a key and no account
        std::int64_t began_us = 0;
        Render render;
        Reply reply;
        SaltHeader salts;
        std::shared_ptr<Trace> trace;
        int waits = 0;  // how often the bid has waited for a rival
        TransactionStep::Vote vote = {};
    };

    const AuctionBook& book() const { return house_.live().book(); }

    // The steps of submit() and admit(), in their order. A step whose name contains `_if_` returns
    // true if it has responded, which ends the write.

    // The rights of the caller cannot be checked if the book may lack an acknowledged command.
    bool refuse_if_book_is_behind(const Caller& sender, const Action& action,
                                  const Responder& respond) const;
    // Also completes the action as authorize() does. Throws HTTPError.
    void check_rights(Action& action, const Caller& sender, const CallingAccount& caller,
                      const JSONRequest* request, const Auction* auction, AccessMode mode) const;
    // Adds the keys and the condition of the request. Throws HTTPError.
    void read_keys(const JSONRequest& request, const CallingAccount& caller,
                   Command& command) const;

    // Responds with a final outcome or a refusal, or passes the command to the house. A command
    // that has to wait, for the search of its key or for a rival, is admitted again afterwards.
    void admit(Command&& command, Sender&& sender);
    void search_key(Command command, const Sender& sender);
    // See AuctionHouse::hold_on(). A repeated request is not held.
    bool refuse_if_on_hold(const Command& command, const Sender& sender) const;
    // Answers a command whose outcome no later entry can change (admission.h).
    bool answer_if_final(const Command& command, const Sender& sender);
    // Makes the bid enter LateBids if it is refused as after the hammer, here or by the book.
    void watch_for_late_bid(const Command& command, Sender& sender);
    // Refuses a bid that the live lot does not accept in its present state.
    bool refuse_if_missed(const Command& command, const Auction& live_lot, const Sender& sender);
    // Refuses a write outside a transaction if an added participant must vote on it.
    bool refuse_if_without_votes(const Command& command, const Sender& sender) const;
    // A refused command is usually logged to record its idempotency key, but not for an account
    // that cannot spend anything.
    bool refuse_if_logged_only_for_key(const Command& command, const Sender& sender);
    // Admits the bid again when the one before it on the same ask is decided.
    void wait_for_rival(const RivalBids::Ask& ask, Command&& command, Sender&& sender);
    bool refuse_if_over_key_quota(const Command& command, const Sender& sender);
    // Counts the command's idempotency key; false if the caller has used too many.
    bool take_key(const Sender& sender, const Command& command);

    // Passes the command to the house, once the images that it refers to are available. `ask` is
    // that of a bid on a live lot.
    void append(Command&& command, Sender&& sender, const std::optional<RivalBids::Ask>& ask);
    Task<> append_with_images(std::vector<Digest> images, Command command, Done done, Reply reply);
    // The callback for the command's outcome. Until it has run, further bids on `ask` wait.
    Done when_decided(const Command& command, Sender&& sender,
                      const std::optional<RivalBids::Ask>& ask);
    // Adds the command's entry and its times to the trace.
    void trace_commit(Trace& trace, const Outcome& outcome, std::int64_t admitted_us) const;
    // `outcome` is null if the bid has failed without one.
    void count_bid(const Outcome* outcome, std::int64_t began_us);
    // Renders the outcome and adds its receipt. `is_replayed`: the client has repeated a request.
    void answer(const Render& render, const SaltHeader& salts, const Outcome& outcome,
                bool is_replayed, const Reply& respond);
    void add_receipt(Response& response, const Receipt& receipt);

    AuctionHouse& house_;
    ImageLibrary& image_library_;
    AccessMode mode_;
    BidMetrics bids_;
    LateBids late_bids_;
    RivalBids rivals_;
    KeyQuota key_quota_;
    ReceiptSearch receipts_{house_.scheduler(), house_.live()};
    std::string receipt_buffer_;  // reused by add_receipt()
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
    Tasks tasks_;
};

// Renders an accepted command with `accepted`, and adds its index. Any other outcome gets its usual
// refusal.
Render render_accepted(Render accepted);
// The same with an empty body, which the handler fills in later.
Render render_accepted(int status);

// Renders the outcome of a command about many auctions: how many it has changed, as the member
// `name`.
Render render_count(const char* name);

}  // namespace gavel::auction
