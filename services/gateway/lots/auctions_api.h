#pragma once

#include <cstdint>
#include <functional>

#include "common/http/json_request.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/task.h"
#include "services/gateway/backend/auctions_view.h"
#include "services/gateway/backend/write_path.h"
#include "services/gateway/health/activity.h"
#include "services/gateway/house/relay.h"
#include "services/gateway/routes/public_handler.h"

namespace gavel::gateway {

// The routes of `/api/auctions`. Writes take the write path. Reads are answered from the gateway's
// view, or by the auction service if the view has forgotten an auction. Loop thread only; borrows
// everything.
class AuctionsAPI : public PublicHandler {
  public:
    AuctionsAPI(RouteGate& gate, Scheduler& loop, AuctionsView& view, WritePath& writes,
                Relay& relay, const Activity& activity);

  private:
    void create(const JSONRequest& request, const Responder& respond);
    Task<Response> create_many(const JSONRequest& request);
    void edit(const JSONRequest& request, const Responder& respond);
    void place_bid(const JSONRequest& request, const Responder& respond);
    void place_bids(const JSONRequest& request, const Responder& respond);
    // Sends the action of a bidder, which the end of the path names.
    void send_action(const JSONRequest& request, const Responder& respond);
    // The same with `amount`, the highest price that the bidder accepts.
    void send_purchase(const JSONRequest& request, const Responder& respond);
    void close(const JSONRequest& request, const Responder& respond);
    void cancel(const JSONRequest& request, const Responder& respond);
    void correct(const JSONRequest& request, const Responder& respond);

    void list(const JSONRequest& request, const Responder& respond);
    void read(const JSONRequest& request, const Responder& respond);

    void send_for_bidder(const JSONRequest& request, std::optional<Money> ceiling,
                         const Responder& respond);
    void send_bid(const JSONRequest& request, BidInput&& bid, const Responder& respond);
    void list_at_service(const JSONRequest& request, bool is_page, const Responder& respond);
    Task<> read_at_service(JSONRequest request, Responder respond);
    // Calls `then` once the view includes ?min_index= and every write that this gateway has
    // acknowledged; answers 503 when that takes too long.
    void when_current(const JSONRequest& request, const Responder& respond,
                      std::function<void()> then);
    Response from_view(Response answer) const;
    // The answer of `render` with an ETag of the log entry that made this state; 304 when the
    // client has it. `known` has the client's If-None-Match.
    Response with_etag(const Headers& known, bool without_bids, std::uint64_t index,
                       const std::function<Response()>& render) const;

    Scheduler& loop_;
    AuctionsView& view_;
    WritePath& writes_;
    Relay& relay_;
    const Activity& activity_;
    Tasks tasks_;
};

}  // namespace gavel::gateway
