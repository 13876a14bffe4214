// Any text as a page of the feed. A page that is accepted, and is valid JSON, has the values that a
// JSON document of the same text has. Written and read again, its events are the same.

#include <cmath>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <vector>

#include "common/base/json.h"
#include "services/contract/event.h"
#include "tests/fuzz/require.h"

namespace gavel::fuzz {
namespace {

std::string text_of(const FeedPage& page) {
    std::string text = R"({"log_id":)" + json_text(nlohmann::json(page.log_id)) + R"(,"index":)" +
                       std::to_string(page.index) + R"(,"head":)" + std::to_string(page.head) +
                       R"(,"events":[)";
    for (const auto& event : page.events) {
        if (text.back() != '[') text += ',';
        append_json(text, event);
    }
    return text + "]}";
}

void compare(const FeedPage& page, const nlohmann::json& document) {
    require(document["log_id"] == page.log_id, "the log's id is that of the document");
    std::vector<nlohmann::json> known;
    for (const auto& object : document["events"]) {
        const bool has_lot = !object.value("auction_id", nlohmann::json()).is_null();
        if (has_lot && parse_event_type(object.value("type", "created"))) known.push_back(object);
    }
    require(page.events.size() == known.size(), "no event of a lot with a known type is lost");
    for (std::size_t i = 0; i < page.events.size(); ++i) {
        const Event& event = page.events.owned()[i];
        const auto& object = known[i];
        require(event.index == object["index"], "the index is that of the document");
        require(event.auction_id == object["auction_id"], "the auction is that of the document");
        require(event.name == object.value("name", ""), "the name is that of the document");
        require(event.bidder == object.value("bidder", ""), "the bidder is that of the document");
        const double amount = object.value("amount", 0.0);
        require(event.amount.units == std::llround(amount * Money::units_per_whole),
                "the amount is that of the document");
    }
}

}  // namespace
}  // namespace gavel::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace gavel;
    const std::string text(reinterpret_cast<const char*>(data), size);
    FeedPage page;
    try {
        page = parse_feed_page(text);
    } catch (const std::runtime_error&) {
        return 0;
    }
    const auto document = try_parse_json(text);
    if (document.is_discarded()) return 0;
    fuzz::compare(page, document);
    const std::string written = fuzz::text_of(page);
    fuzz::require(fuzz::text_of(parse_feed_page(written)) == written, "an event has one form");
    return 0;
}
