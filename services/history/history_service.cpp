#include "services/history/history_service.h"

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "common/http/piece_stream.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::history {
namespace {

JSONResponse not_stored() {
    return JSONResponse::unavailable("history cannot store events now, try again");
}

// Any JSON value, as text.
std::string json_field(const nlohmann::json& object, const char* name, const char* absent,
                       std::size_t max_bytes) {
    const auto found = object.find(name);
    if (found == object.end()) return absent;
    std::string text = json_text(*found);
    if (text.size() > max_bytes) {
        throw invalid_field(name, std::string(name) + " is longer than " +
                                      std::to_string(max_bytes) + " bytes of JSON");
    }
    return text;
}

// Clients must not post events of these types.
bool is_type_of_the_log(const nlohmann::json& object) {
    return parse_event_type(text_member(object, "event_type")).has_value();
}

HistoryQuery read_query(const JSONRequest& request) {
    HistoryQuery query;
    query.auction_id = request.query("auction_id");
    query.after = request.query_number("after", max_position);
    query.limit = request.query_number("limit", limits::max_history_page_events);
    if (query.limit == 0U) throw invalid_field("limit", "limit must be at least 1");
    if (const auto shape = request.query("shape")) {
        if (*shape != "full") throw invalid_field("shape", "shape must be full, or absent");
        query.full = true;
    }
    return query;
}

}  // namespace

void PostedEventWriter::add(PostedEvent event, const Responder& respond) {
    if (waiting_.size() >= limits::max_waiting_posts) return respond(not_stored());
    waiting_.emplace_back(std::move(event), respond);
    if (in_flight_.empty()) write_next();
}

void PostedEventWriter::write_next() {
    std::vector<PostedEvent> events;
    while (!waiting_.empty() && events.size() < limits::max_batch_commands) {
        events.push_back(std::move(waiting_.front().first));
        in_flight_.push_back(std::move(waiting_.front().second));
        waiting_.pop_front();
    }
    const bool queued = store_.run(
        [events = std::move(events)](HistoryStore& store) mutable {
            store.append(events);
            return std::move(events);
        },
        [this](const auto& error, const auto& stored) { on_written(error, stored); });
    if (queued) return;
    // There will be no callback that continues with the waiting events.
    for (const auto& respond : std::exchange(in_flight_, {})) respond(not_stored());
    for (const auto& [event, respond] : std::exchange(waiting_, {})) respond(not_stored());
}

void PostedEventWriter::on_written(const std::optional<StorageError>& error,
                                   const std::vector<PostedEvent>& events) {
    const auto responders = std::exchange(in_flight_, {});
    for (std::size_t i = 0; i < responders.size(); ++i) {
        if (!error) {
            const PostedEvent& event = events[i];
            std::string text;
            {
                JSONObject body(text);
                const JSONObject fields = body.object("event");
                append_event_fields(text, event.auction_id, event.event_type, event.payload,
                                    event.time_us);
            }
            responders[i](JSONResponse::rendered(201, std::move(text)));
        } else if (error->kind() == StorageError::Kind::full) {
            responders[i](not_stored());
        } else {
            responders[i](JSONResponse::error(500, "internal error"));
        }
    }
    if (in_flight_.empty() && !waiting_.empty()) write_next();
}

HistoryService::HistoryService(Host& host, ServiceClient& auctions, const HistoryOptions& options)
    : JSONRequestHandler("history_service"),
      host_(host),
      trouble_(service(), "history", options.on_fatal),
      store_(options.path),
      reading_connection_(
          store_.in_memory() ? nullptr
                             : std::make_unique<Database>(options.path, Database::Mode::read_only)),
      reader_(reading_connection_ ? *reading_connection_ : store_.database()),
      writing_worker_(host.make_thread("history-write")),
      reading_worker_(
          store_.in_memory()
              ? nullptr
              : host.make_thread("history-read", {.max_queued = limits::max_queued_history_reads})),
      view_(host.loop(), *writing_worker_, store_, trouble_),
      follower_(service(), host.loop(), auctions, view_),
      posted_events_(host.loop(), *writing_worker_, store_, trouble_),
      reads_{view_,
             {host.loop(), reading_worker_ ? *reading_worker_ : *writing_worker_, "history_service",
              "the history", "history is overloaded, try again"},
             "history is catching up, try again"} {
    route("POST", "/events", internal(AnsweredBy::receiver), &HistoryService::post_event);
    route("GET", "/events", internal(AnsweredBy::receiver), &HistoryService::get_events);
    route("GET", "/backup", internal(AnsweredBy::receiver), &HistoryService::send_posted_events);
    add_health_routes([this] { return connected_health(follower_.connected()); });
}

void HistoryService::post_event(const JSONRequest& request, const Responder& respond) {
    const auto& object = request.object();
    if (is_type_of_the_log(object) && !request.is_from_service()) {
        throw HTTPError(401, "events of this type come from the auction log; choose another type");
    }
    if (request.caller().has_credential()) {
        Fields(object).allow_only({"auction_id", "event_type", "payload"});
    }
    posted_events_.add(
        {json_field(object, "auction_id", "null", limits::max_event_field_bytes),
         json_field(object, "event_type", "null", limits::max_event_field_bytes),
         json_field(object, "payload", R"("")", limits::max_payload_bytes), host_.wall_clock_us()},
        respond);
}

void HistoryService::get_events(const JSONRequest& request, const Responder& respond) {
    reads_.answer(
        request, respond, [this, &thread = reads_.reads.thread, query = read_query(request)] {
            HistoryAnswer read = reader_.read(query);
            Response response =
                response_in_pieces(host_.loop(), "application/json", std::move(read.next), &thread);
            if (read.truncated) response.headers.set("Gavel-Truncated", "true");
            if (read.after) response.headers.set(next_header, std::to_string(*read.after));
            return response;
        });
}

void HistoryService::send_posted_events(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    reads_.answer(request, respond, [this, &thread = reads_.reads.thread] {
        const std::string& path = reader_.path();
        return copy_response(host_.loop(), thread, path,
                             [&path](const std::string& copy) { copy_posted_events(path, copy); });
    });
}

}  // namespace gavel::history
