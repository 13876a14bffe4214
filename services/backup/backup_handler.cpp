#include "services/backup/backup_handler.h"

#include <algorithm>
#include <filesystem>
#include <limits>
#include <utility>

#include "common/base/json.h"
#include "common/base/text.h"
#include "common/http/json_request.h"
#include "common/http/piece_stream.h"
#include "common/logging/logging.h"
#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "services/backup/backup_folder.h"
#include "services/contract/limits.h"
#include "services/contract/stored_view.h"

namespace gavel {
namespace {

constexpr std::int64_t stored_check_ms = 5;
constexpr const char* index_header = "Gavel-Index";

// Thrown out of a read when the response is long enough.
struct LongEnough {};

Response log_page(const CommandLog& log, std::uint64_t after, std::uint64_t last) {
    ByteWriter page;
    if (after < last) {
        try {
            log.read(after + 1, last, [&page](const LogEntry& entry) {
                write_entry(page, {entry.index, entry.record.view()});
                if (page.bytes().size() >= limits::backup_page_bytes) throw LongEnough();
            });
        } catch (const LongEnough&) {
        } catch (const raft::EntriesGone&) {
            return JSONResponse::error(410, "this node no longer has these entries");
        } catch (const raft::StorageDamaged& damage) {
            const std::string why =
                "the entries after " + std::to_string(after) +
                " cannot all be read: " + damage.what() +
                ". Before you restore, run gavel backup on a backup folder that already contains "
                "intact copies of these entries, so that the newest bids are added to it";
            service_logger("auction_service")->error("{}", why);
            // The entries before the damage are sent, since another node may lack those.
            if (page.bytes().empty()) return JSONResponse::error(500, why);
        }
    }
    Response response;
    response.headers.set("Content-Type", "application/octet-stream");
    response.headers.set(index_header, std::to_string(last));
    response.body = page.take();
    return response;
}

}  // namespace

BackupHandler::BackupHandler(Host& host, LogNode& node, std::string log_path,
                             std::function<std::string()> not_ready_because)
    : JSONRequestHandler("auction_service"),
      host_(host),
      node_(node),
      log_path_(std::move(log_path)),
      not_ready_because_(std::move(not_ready_because)) {
    route("GET", "/backup/log", internal(AnsweredBy::receiver), &BackupHandler::send_log);
    route("DELETE", "/backup/log", internal(AnsweredBy::receiver), &BackupHandler::drop_log);
    route("GET", "/backup/state", internal(AnsweredBy::receiver), &BackupHandler::send_state);
    route("GET", "/backup/events", internal(AnsweredBy::receiver), &BackupHandler::send_events);
    route("PUT", "/backup/done", internal(AnsweredBy::receiver), &BackupHandler::note_backup);
    const std::string stored = host_.read_file(last_backup_path()).value_or("");
    last_backup_s_ = parse_number<std::int64_t>(stored).value_or(0);
}

std::string BackupHandler::last_backup_path() const {
    return std::filesystem::path(log_path_).replace_filename("last_backup").string();
}

// The time is not in the log, or each backup would leave a new entry for the next one.
void BackupHandler::note_backup(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    last_backup_s_ = host_.wall_clock_us() / 1'000'000;
    on_disk(respond, [this, text = std::to_string(last_backup_s_)] {
        host_.write_private_file(last_backup_path(), text);
        return no_content();
    });
}

void BackupHandler::append_to(MetricsPage& page) const {
    page.gauge("gavel_last_backup_timestamp_seconds",
               "End of the last complete backup, in Unix time; 0 if this node knows of none.", {},
               static_cast<double>(last_backup_s_));
}

void BackupHandler::when_current(const JSONRequest& request, const Responder& respond,
                                 std::function<void(std::uint64_t last_index)> then) {
    require_from_service(request);
    if (node_.log() == nullptr) throw HTTPError(503, node_.waits_for());
    node_.log()->confirm(
        lifetime_.guard([this, respond, then = std::move(then)](bool is_confirmed) {
            if (!is_confirmed) {
                return respond(JSONResponse::unavailable(
                    "no majority confirmed in time that this node has all entries, try again"));
            }
            when_stored(node_.applied_index(), then);
        }));
}

// A majority may have an entry on disk before this node does.
void BackupHandler::when_stored(std::uint64_t index,
                                std::function<void(std::uint64_t last_index)> then) {
    if (node_.stored_index() >= index) return then(index);
    host_.loop().call_after_ms(
        stored_check_ms,
        lifetime_.guard([this, index, then = std::move(then)] { when_stored(index, then); }));
}

void BackupHandler::on_disk(const Responder& respond, std::function<Response()> read) {
    if (disk_ == nullptr) disk_ = host_.make_thread("backup", {.background = true});
    const BlockingReads reads{host_.loop(), *disk_, "auction_service", "the log",
                              "too many backups are running, try again"};
    reads.answer(respond, std::move(read));
}

void BackupHandler::send_log(const JSONRequest& request, const Responder& respond) {
    const auto after =
        request.query_number("after", std::numeric_limits<std::int64_t>::max()).value_or(0);
    when_current(request, respond, [this, after, respond](std::uint64_t last) {
        on_disk(respond, [&log = *node_.log(), after, last] { return log_page(log, after, last); });
    });
}

// Events that are missing are made from the log, which must be complete for that.
void BackupHandler::drop_log(const JSONRequest& request, const Responder& respond) {
    require_from_service(request);
    const auto through =
        request.query_number("through", std::numeric_limits<std::int64_t>::max()).value_or(0);
    if (const auto why = not_ready_because_(); !why.empty()) throw HTTPError(503, why);
    node_.log()->drop_entries(through, lifetime_.guard([respond](std::uint64_t first) {
        if (first > 0) return respond(JSONResponse(200, {{"first", first}}));
        respond(JSONResponse::error(409, "this log keeps all entries"));
    }));
}

void BackupHandler::send_state(const JSONRequest& request, const Responder& respond) {
    when_current(request, respond, [this, respond](std::uint64_t) {
        on_disk(respond, [this]() -> Response {
            auto snapshot = node_.log()->read_snapshot();
            if (!snapshot) return JSONResponse::error(404, "this node has no snapshot");
            const auto next = [state =
                                   std::make_shared<const std::string>(std::move(snapshot->state)),
                               sent = std::size_t{0}](std::string& out) mutable {
                out = state->substr(sent, limits::response_piece_bytes);
                sent += out.size();
                return sent < state->size() ? Piece::more : Piece::last;
            };
            auto response =
                response_in_pieces(host_.loop(), "application/octet-stream", next, disk_.get());
            response.headers.set(index_header, std::to_string(snapshot->index));
            return response;
        });
    });
}

void BackupHandler::send_events(const JSONRequest& request, const Responder& respond) {
    when_current(request, respond, [this, respond](std::uint64_t) {
        on_disk(respond, [this] {
            const std::string path = log_path_ + ".events";
            return copy_response(host_.loop(), *disk_, path, [&path](const std::string& copy) {
                copy_database(path, copy, CopySync::off);
            });
        });
    });
}

}  // namespace gavel
