#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/http/client/service_client.h"
#include "services/accounts/accounts_service.h"
#include "services/auction/auction_service.h"
#include "services/bidding/bidding_service.h"
#include "services/gateway/gateway_service.h"
#include "services/history/history_service.h"
#include "services/notifier/notifier_service.h"
#include "tests/support/recorded_answer.h"
#include "tests/support/test_host.h"
#include "tests/support/test_operator.h"
#include "tests/support/waiting_scheduler.h"

namespace gavel::gateway {

// All services except the frontend, connected as in one process, with everything in memory. The
// test controls the time.
class Platform {
  public:
    using Answer = std::shared_ptr<const testing::RecordedAnswer>;

    // In open mode, without the accounts service.
    Platform() : Platform(AccessMode::open, false) {}
    explicit Platform(AccessMode access) : Platform(access, true) {}

    const JSONRequestHandler& handler(const std::string& service) const {
        if (service == "auction_service") return auction_.handler();
        if (service == "bidding_service") return bidding_;
        if (service == "history_service") return history_;
        if (service == "notifier_service") return notifier_;
        if (service == "accounts_service") return accounts_;
        if (service == "go_gateway") return gateway_.go_handler();
        return gateway_;
    }
    // Sends a request and waits for the answer.
    Answer send(const std::string& service, std::string method, std::string target,
                std::string body = {}, Headers headers = {}) {
        auto answer = testing::ask(handler(service), std::move(method), std::move(target),
                                   std::move(body), std::move(headers));
        scheduler.run_until([&] { return answer->arrived; });
        return answer;
    }

    testing::WaitingScheduler scheduler;

  private:
    Platform(AccessMode access, bool has_accounts)
        : auction_(host_, access),
          auctions_(scheduler, auction_.handler()),
          history_(host_, auctions_, {":memory:", nullptr}),
          notifier_(host_, auctions_, notifier_options()),
          bidding_(scheduler, auctions_, access),
          to_bidding_(scheduler, bidding_),
          to_history_(scheduler, history_),
          to_notifier_(scheduler, notifier_),
          accounts_(host_, auctions_, {":memory:"}),
          to_accounts_(scheduler, accounts_),
          gateway_(host_, {.auctions = auctions_,
                           .bidding = to_bidding_,
                           .history = to_history_,
                           .listed = {{"notifier service", to_notifier_}},
                           .accounts = has_accounts ? &to_accounts_ : nullptr,
                           .access = access,
                           .public_url = "http://localhost:8080"}) {
        history_.start();
        notifier_.start();
        bidding_.start();
        gateway_.start();
        scheduler.run_until(
            [this] { return testing::ask(gateway_, "GET", "/readyz")->status() == 200; });
    }

    static notifier::NotifierOptions notifier_options() {
        notifier::NotifierOptions options;
        options.path = ":memory:";
        options.call = [](const WebRequest&) {
            return WebResponse{WebResponse::Failure::unreachable};  // tests call no webhooks
        };
        return options;
    }

    testing::TestHost host_{scheduler, 1'700'000'000'123'456};
    auction::AuctionService auction_;
    InProcessServiceClient auctions_;
    history::HistoryService history_;
    notifier::NotifierService notifier_;
    bidding::BiddingService bidding_;
    InProcessServiceClient to_bidding_;
    InProcessServiceClient to_history_;
    InProcessServiceClient to_notifier_;
    accounts::AccountsService accounts_;
    InProcessServiceClient to_accounts_;
    GatewayService gateway_;
};

}  // namespace gavel::gateway
