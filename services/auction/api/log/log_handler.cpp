#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/base/json_text.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/piece_stream.h"
#include "common/http/server/client_limits.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/idempotency.h"
#include "services/auction/api/subject_handler.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/proofs/proof.h"
#include "services/contract/feed_parts.h"
#include "services/contract/list_page.h"

namespace gavel::auction {
namespace {

// What others read from the log: proofs and heads for everybody who checks an auction, events and
// auctions for the services that follow the log, and the archive for other nodes.
class LogHandler : public SubjectHandler {
  public:
    explicit LogHandler(const Parts& parts) : SubjectHandler(parts) {
        route("GET", "/auctions/<auction_id>/proof", internal(AnsweredBy::any_node),
              &LogHandler::read_proof);
        route("GET", "/log/head", internal(AnsweredBy::any_node), &LogHandler::read_heads);
        route("GET", "/log/heads", internal(AnsweredBy::any_node), &LogHandler::list_daily_heads);
        route("GET", "/log/heads/<day>", internal(AnsweredBy::any_node),
              &LogHandler::read_daily_heads);
        route("GET", "/feed", internal(AnsweredBy::node_with_leader), &LogHandler::read_feed);
        route("GET", "/feed/book", internal(AnsweredBy::any_node), &LogHandler::read_book);
        route("GET", "/archive", internal(AnsweredBy::any_node), &LogHandler::read_archive);
    }
    ~LogHandler() override { *alive_ = false; }

  private:
    // ---- Proofs and heads -----------------------------------------------------------------------

    Response read_proof(const JSONRequest& request) {
        const AuctionId id = auction_id_of(request);
        const Auction* auction = house_.live().find(id);
        if (auction == nullptr) throw HTTPError(404, "auction not found");
        if (!auction->journal.is_kept()) {
            throw HTTPError(
                404, "this auction has no proof, because it was created before Gavel kept proofs");
        }
        if (hides_its_bids(*auction)) {
            throw HTTPError(409, "this auction is sealed: it has a proof after its end");
        }
        const auto writer = std::make_shared<ProofWriter>(*auction, house_.log_id());
        return long_answer(request, [this, alive = alive_, writer, id,
                                     archived = house_.live().archived(id)](std::string& out) {
            // A restored snapshot replaces the book; the journal continues there.
            const Auction* found = *alive ? house_.live().book().find(id) : nullptr;
            if (found == nullptr && archived != nullptr) found = &archived->auction;
            if (found == nullptr) return Piece::lost;
            writer->append_piece(*found, out);
            return writer->finished() ? Piece::last : Piece::more;
        });
    }

    Response read_heads(const JSONRequest& request) {
        return answer_heads(request, heads_of(house_.live().book(), house_.log_id()));
    }

    Response list_daily_heads(const JSONRequest& request) {
        const auto limit =
            request.query_number("limit", limits::max_heads_page).value_or(limits::heads_page);
        ListPage page(request, limit);
        const auto& days = house_.live().book().daily_heads().days();
        std::vector<const HeadsOfDay*> newest;
        for (auto day = days.rbegin(); day != days.rend(); ++day) newest.push_back(&*day);
        if (!page.is_requested()) newest.resize(std::min<std::size_t>(limit, newest.size()));
        const auto key_of = [](const HeadsOfDay* one) { return list_key(~one->day); };
        std::string body;
        {
            JSONObject object(body);
            object.text("log_id", house_.log_id());
            JSONList heads = object.list("heads");
            for (const HeadsOfDay* const day : page.select(std::move(newest), key_of)) {
                JSONObject members = heads.object();
                members.text("day", utc_day_text(day->day));
                members.number("index", static_cast<std::int64_t>(day->index));
                members.number("time_us", day->time_us);
                members.number("auctions", day->count);
                members.hex("sha256", bytes_of(day->sha256));
            }
        }
        return page.answer(std::move(body));
    }

    void read_daily_heads(const JSONRequest& request, const Responder& respond) {
        const auto day = parse_utc_day(request.path_parameter("day"));
        if (!day) throw bad_request("the day must be written as 2026-01-31");
        const HeadsOfDay* heads = house_.live().book().daily_heads().find(*day);
        if (heads == nullptr) {
            throw HTTPError(404,
                            "there are no heads for that day: the day is not over yet, or no "
                            "auction changed on it");
        }
        if (heads->has_heads()) return respond(answer_heads(request, HeadsWriter(*heads)));
        const AuctionId id = LeftAuction::id_of_heads(*day);
        house_.read_archive([id](Archive& archive) { return archive.read(id); },
                            [this, id, request, respond](const auto& found) {
                                if (!found) return respond(archive_unavailable());
                                for (const LeftAuction& left : *found) {
                                    if (left.id != id) continue;
                                    HeadsWriter archived(auction::read_heads(left.state));
                                    return respond(answer_heads(request, std::move(archived)));
                                }
                                respond(JSONResponse::unavailable("the heads cannot be read now"));
                            });
    }

    Response answer_heads(const JSONRequest& request, HeadsWriter heads) {
        const auto writer = std::make_shared<HeadsWriter>(std::move(heads));
        return long_answer(request, [writer](std::string& out) {
            writer->append_piece(out);
            return writer->finished() ? Piece::last : Piece::more;
        });
    }

    // Answers in pieces. 503 while limits::max_long_responses are being read, or the client reads
    // more than its share of them.
    Response long_answer(const JSONRequest& request, std::function<Piece(std::string&)> next) {
        auto place = long_answers_.take(client_of(request));
        if (place == nullptr) {
            return JSONResponse::unavailable("too many proofs are being read, try again");
        }
        return response_in_pieces(house_.scheduler(), "application/jsonl",
                                  [next = std::move(next), place = std::move(place)](
                                      std::string& out) { return next(out); });
    }

    // ---- The feed -------------------------------------------------------------------------------

    void read_feed(const JSONRequest& request, const Responder& respond) {
        const auto after = request.query_number("after", any_index).value_or(0);
        const auto wait_ms = request.query_number("wait_ms", limits::max_feed_wait_ms).value_or(0);
        const auto limit = request.query_number("limit", limits::max_feed_page_entries)
                               .value_or(limits::max_feed_page_entries);
        const auto log_id = request.query("log_id");
        // A reader may be ahead because it read from another node. On a single node it has read
        // entries that this log never had: an older backup was restored.
        const bool may_be_ahead = house_.has_replicas() && log_id;
        if ((log_id && *log_id != house_.log_id()) ||
            (after > house_.feed().index() && !may_be_ahead)) {
            std::string body;
            {
                JSONObject members(body);
                members.text("error", "the feed does not continue there");
                members.text("log_id", house_.log_id());
                members.number("oldest_index", 1);
            }
            respond(JSONResponse::rendered(410, std::move(body)));
            return;
        }
        const auto from = request.header(feed_from_header);
        const auto from_n = parse_number<std::uint32_t>(from.value_or(""));
        if (from && !from_n) throw bad_request("Gavel-Feed-From must be the number of an event");
        house_.feed().read(
            after, std::max<std::uint64_t>(limit, 1), static_cast<std::int64_t>(wait_ms),
            [this, respond, after, from_n, is_for_service = request.is_from_service(),
             takes_value = request.takes_value()](const EventFeed::Page& whole) {
                const EventFeed::Page page = from_n ? whole.part(after, *from_n) : whole;
                if (page.unavailable) {
                    respond(JSONResponse::unavailable("the feed cannot be read now, try again"));
                    return;
                }
                const bool is_whole = from_n.value_or(0) == 0 && page.next_n == 0;
                if (takes_value && is_whole && respond_with_value(after, page.index, respond))
                    return;
                std::string body = R"({"log_id":)";
                append_json_string(body, house_.log_id());
                body += R"(,"index":)" + std::to_string(page.index);
                body += R"(,"head":)" + std::to_string(house_.feed().index());
                body += R"(,"settings_index":)";
                body += std::to_string(house_.live().book().settings().changed_index());
                if (const auto queued = house_.live().book().messages().last_index()) {
                    body += R"(,"messages_index":)" + std::to_string(queued);
                }
                if (const auto merges = house_.live().book().accounts().merged_into().size()) {
                    body += R"(,"merges":)" + std::to_string(merges);
                }
                append_generations(body, house_.live().book().generations());
                body += R"(,"events":[)";
                page.append_events(body);
                body += "]}";
                if (!is_for_service) remove_references(body);
                Response response = JSONResponse::rendered(200, std::move(body));
                if (page.next_n != 0) {
                    response.headers.set(feed_next_header, std::to_string(page.next_n));
                }
                respond(std::move(response));
            });
    }

    // The Response::value is a FeedPage. Returns false if these events are kept only as JSON.
    bool respond_with_value(std::uint64_t after, std::uint64_t through, const Responder& respond) {
        const AuctionBook& book = house_.live().book();
        if (through > book.last_index()) return false;
        auto events = house_.live().recent_bids().between(after, through);
        if (!events) return false;
        Response response;
        response.value = FeedPage{.log_id = house_.log_id(),
                                  .index = through,
                                  .events = std::move(*events),
                                  .head = std::max(house_.feed().index(), through),
                                  .settings_index = book.settings().changed_index(),
                                  .messages_index = book.messages().last_index(),
                                  .merges = book.accounts().merged_into().size(),
                                  .generations = book.generations()};
        respond(std::move(response));
        return true;
    }

    // Status 204 if the feed is so short that readers should begin with its first event.
    Response read_book(const JSONRequest& request) {
        const LiveBook& live = house_.live();
        if (live.book().last_index() <= limits::short_feed_entries) return no_content();
        const auto after = request.query_number("after", any_index).value_or(0);
        using Bids = LiveBook::PageBids;
        const auto bids = request.query("bids");
        std::string page = live.page(house_.log_id(), after,
                                     bids == "last"     ? Bids::last
                                     : bids == "packed" ? Bids::packed
                                                        : Bids::all);
        if (!request.is_from_service()) remove_references(page);
        page.pop_back();  // the object gets another member
        append_generations(page, live.book().generations());
        return JSONResponse::rendered(200, std::move(page) + '}');
    }

    // The auctions that left the book in a range of entries, with their secrets.
    void read_archive(const JSONRequest& request, const Responder& respond) {
        require_from_service(request);
        const auto after = request.query_number("after", any_index).value_or(0);
        const auto through = request.query_number("through", any_index).value_or(0);
        // Behind a full page from the disk, some may be missing until those that are not stored
        // yet.
        const auto page = std::make_shared<ArchivePage>(ArchivePage{through, {}});
        house_.read_archive(
            [after, page](Archive& archive) {
                auto found = archive.left_between(after, page->through, limits::archive_page_bytes);
                std::size_t bytes = 0;
                for (const LeftAuction& left : found) bytes += left.state.size();
                if (bytes >= limits::archive_page_bytes) page->through = found.back().left_at;
                return found;
            },
            [after, page, respond](auto found) {
                if (!found) return respond(archive_unavailable());
                for (LeftAuction& left : *found) {
                    if (left.left_at <= after || left.left_at > page->through) continue;
                    page->auctions.push_back(std::move(left));
                }
                respond(JSONResponse::rendered(200, to_json_text(*page)));
            });
    }

    FairShare long_answers_{limits::max_long_responses};
    std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
};

}  // namespace

std::unique_ptr<SubjectHandler> log_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<LogHandler>(parts);
}

}  // namespace gavel::auction
