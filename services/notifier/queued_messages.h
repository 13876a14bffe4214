#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/http/client/service_client.h"
#include "common/runtime/task.h"
#include "services/contract/feed_follower.h"
#include "services/notifier/mail_outbox.h"

namespace gavel::notifier {

// Messages such as reminders are private, so a page of the feed says only that some exist. For such
// a page, this class fetches the messages and stages them in the outbox before it passes the page
// on to the view. Loop thread only. Borrows all arguments.
class QueuedMessages : public FeedView {
  public:
    QueuedMessages(ServiceClient& auctions, MailDisk& disk, FeedView& view)
        : auctions_(auctions), disk_(disk), view_(view) {}

    std::string log_id() const override { return view_.log_id(); }
    std::uint64_t index() const override { return view_.index(); }
    Generations stored_generations() const override { return view_.stored_generations(); }
    void apply(FeedPage page, std::function<void(bool)> done) override;
    void restart(const std::string& log_id) override { view_.restart(log_id); }

  private:
    Task<> stage_and_apply(FeedPage page, std::function<void(bool)> done);

    ServiceClient& auctions_;
    MailDisk& disk_;
    FeedView& view_;
    Tasks tasks_;
};

}  // namespace gavel::notifier
