#include "services/auction/api/auction_handler.h"

#include <algorithm>
#include <utility>

#include "services/auction/api/answers.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

// Removes the first segment from the path, and returns it without its slash.
std::string_view take_segment(std::string_view& path) {
    if (path.starts_with('/')) path.remove_prefix(1);
    const std::string_view segment = path.substr(0, path.find('/'));
    path.remove_prefix(segment.size());
    return segment;
}

}  // namespace

AuctionHandler::AuctionHandler(Attachments& attachments, AccessMode mode,
                               std::uint64_t max_image_bytes)
    : JSONRequestHandler("auction_service"),
      house_(attachments.house()),
      image_library_(attachments, max_image_bytes),
      submitter_(house_, image_library_, mode) {
    add_health_routes();
}

const JSONRequestHandler& AuctionHandler::handler_of(std::string_view resource,
                                                     std::string_view part) const {
    if (resource == "auctions") {
        if (part == "bid" || part == "bids" || part == "buy_now" || part == "retract")
            return *bids_;
        if (part == "offer" || part == "corrections") return *settlement_;
        return part == "proof" ? *log_ : *auctions_;
    }
    if (resource == "feed" || resource == "log" || resource == "archive") return *log_;
    if (resource == "two_phase" || resource == "transactions") return *transactions_;
    if (resource == "settings" || resource == "house" || resource == "messages") return *settings_;
    if (resource == "me" || part == "invoices" || part == "statements" || part == "report")
        return *invoices_;
    if (resource == "sales") return *sales_;
    if (resource == "reserves") return *auctions_;
    if (resource == "people") return *persons_;
    if (resource == "attachments") return *attachments_;
    if (resource == "settlement") return *settlement_;
    return resource == "images" ? *images_ : *accounts_;
}

void AuctionHandler::handle(JSONRequest request, Responder respond) const {
    std::string_view path = request.path();
    const std::string_view resource = take_segment(path);
    if (resource == "livez" || resource == "readyz") {
        return JSONRequestHandler::handle(std::move(request), std::move(respond));
    }
    const auto id = parse_id(take_segment(path));
    const JSONRequestHandler& handler = handler_of(resource, take_segment(path));
    if (resource != "auctions" || !id || !house_.live().book().may_have_left(*id)) {
        return handler.handle(std::move(request), std::move(respond));
    }
    house_.read_archived(*id, [&handler, request, respond](AuctionHouse::ArchiveRead read) {
        if (read == AuctionHouse::ArchiveRead::unavailable) return respond(archive_unavailable());
        handler.handle(request, respond);
    });
}

void AuctionHandler::append_to(MetricsPage& page) const {
    submitter_.bid_metrics().append_to(page);
    image_library_.append_to(page);
    page.gauge("gavel_log_index", "The last log entry that the book has applied.", {},
               static_cast<double>(house_.live().book().last_index()));
}

}  // namespace gavel::auction
