#include "services/contract/feed_parts.h"

#include <stdexcept>
#include <utility>

#include "common/base/text.h"

namespace gavel {

ServiceRequest FeedParts::request(std::uint64_t after, const std::string& query) {
    if (std::exchange(after_, after) != after) begun_.reset();
    ServiceRequest next{"GET", "/feed?after=" + std::to_string(begun_ ? begun_->index : after)};
    next.target += query;
    if (begun_) next.target += "&limit=1";  // the page ends with this entry
    next.headers.set(feed_from_header, std::to_string(begun_ ? next_n_ : 0));
    return next;
}

std::optional<FeedPage> FeedParts::add(FeedPage page, const Headers& headers) {
    auto before = std::exchange(begun_, std::nullopt);
    const auto next = headers.find(feed_next_header);
    if (before) {
        if (page.log_id != before->log_id || page.generations != before->generations ||
            (!next && page.index <= before->index)) {
            throw std::runtime_error("the node lacks the rest of an entry's events");
        }
        // The parts of an entry always arrive as JSON, so the page owns its events.
        for (Event& event : page.events.owned()) before->events.push_back(std::move(event));
        page.events = std::move(before->events);
    }
    if (!next) return page;
    const auto number = parse_number<std::uint32_t>(*next);
    if (!number) throw std::runtime_error("the number of the next event is malformed");
    next_n_ = *number;
    begun_ = std::move(page);
    return std::nullopt;
}

}  // namespace gavel
