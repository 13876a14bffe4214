#include "services/auction/house/feed_backfill.h"

#include <algorithm>
#include <utility>

#include "common/http/json_request.h"
#include "common/logging/logging.h"
#include "services/auction/house/archive.h"
#include "services/contract/event.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t ask_again_ms = 200;

Task<ServiceResult> ask_node(ServiceClient& node, ServiceRequest request) {
    request.request_id = make_request_id();
    return node.call(std::move(request));
}

Task<ServiceResult> ask_for_archive(ServiceClient& node, std::uint64_t after,
                                    std::uint64_t through) {
    return ask_node(node, {"GET", "/archive?after=" + std::to_string(after) +
                                      "&through=" + std::to_string(through)});
}

bool is_page(const ServiceResult& result) {
    return result.ok() && result.response.status == 200;
}

// The events and auctions up to the end of the archive's page.
std::shared_ptr<EventBatch> batch_of(const FeedPage& page, ArchivePage archive) {
    auto batch = std::make_shared<EventBatch>();
    for (const auto& event : page.events) {
        if (event.index > archive.through) break;
        append_json(batch->next_event(event.index), event);
    }
    for (auto& left : archive.auctions) batch->add({left.left_at, {std::move(left)}});
    return batch;
}

}  // namespace

FeedBackfill::FeedBackfill(Scheduler& scheduler, EventStore& store, Executor& executor,
                           Stretch stretch, NextNode next_node)
    : scheduler_(scheduler),
      store_(store),
      executor_(executor),
      stretch_(std::move(stretch)),
      next_node_(std::move(next_node)) {}

Task<> FeedBackfill::run() {
    while (stretch_.reached < stretch_.target) {
        bool has_advanced = false;
        try {
            if (ServiceClient* const node = next_node_()) has_advanced = co_await fetch_part(node);
        } catch (const std::exception& error) {
            service_logger("auction_service")->warn("cannot fetch events: {}", error.what());
        }
        if (!has_advanced) co_await pause_ms(scheduler_, ask_again_ms);
    }
}

Task<bool> FeedBackfill::fetch_part(ServiceClient* node) {
    const ServiceResult events =
        co_await ask_node(*node, parts_.request(stretch_.reached, "&log_id=" + stretch_.log_id));
    if (!is_page(events)) co_return false;
    const auto page = parts_.add(parse_feed_page(events.response.body), events.response.headers);
    if (!page) co_return true;  // it has further parts
    // The node lacks events itself.
    if (page->log_id != stretch_.log_id || page->index <= stretch_.reached) co_return false;

    const std::uint64_t through = std::min(page->index, stretch_.target);
    const ServiceResult auctions = co_await ask_for_archive(*node, stretch_.reached, through);
    if (!is_page(auctions)) co_return false;
    ArchivePage archive = parse_archive_page(auctions.response.body);
    const std::uint64_t reached = archive.through;
    co_return co_await store(batch_of(*page, std::move(archive)), reached);
}

Task<bool> FeedBackfill::store(std::shared_ptr<EventBatch> batch, std::uint64_t reached) {
    const auto append = [&file = store_, batch, reached, is_last = reached >= stretch_.target] {
        file.append({batch}, reached);
        // This node's log cannot make them again, and the nodes that had them may leave.
        if (is_last) file.sync();
    };
    try {
        co_await run_on(executor_, scheduler_, append);
    } catch (const std::exception& error) {
        service_logger("auction_service")->warn("cannot store events: {}", error.what());
        co_return false;
    }
    stretch_.reached = reached;
    co_return true;
}

}  // namespace gavel::auction
