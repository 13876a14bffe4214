#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/http/client/service_client.h"
#include "services/contract/event.h"

namespace gavel {

// One log entry can describe every lot of a sale, so its events may not fit into one response. If
// the request has feed_from_header, a page of `GET /feed` may therefore end within an entry. The
// page's `index` is then that of the previous entry, and feed_next_header holds the `n` of the next
// event. The reader sends that number in feed_from_header, to any node; 0 asks for the whole entry.
inline constexpr const char* feed_from_header = "Gavel-Feed-From";
inline constexpr const char* feed_next_header = "Gavel-Feed-Next";

// Joins such parts, so that views get whole entries. A failed request loses no earlier part.
class FeedParts {
  public:
    // The request for the page after this entry, or for its next part. `query`: further parameters,
    // each after a "&".
    ServiceRequest request(std::uint64_t after, const std::string& query);
    // Takes the content of a response. Returns nothing if the page needs another request. Throws
    // std::runtime_error if the response does not continue the earlier parts; the page then starts
    // over.
    std::optional<FeedPage> add(FeedPage page, const Headers& headers);

  private:
    std::uint64_t after_ = 0;
    std::optional<FeedPage> begun_;
    std::uint32_t next_n_ = 0;  // in the entry after begun_->index
};

}  // namespace gavel
