#include "services/backup/backup_handler.h"

#include <algorithm>
#include <filesystem>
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
Task<Response> BackupHandler::note_backup(const JSONRequest& request) {
    require_from_service(request);
    last_backup_s_ = host_.wall_clock_us() / 1'000'000;
    return on_disk([this, text = std::to_string(last_backup_s_)] {
        host_.write_private_file(last_backup_path(), text);
        return no_content();
    });
}

void BackupHandler::append_to(MetricsPage& page) const {
    page.gauge("gavel_last_backup_timestamp_seconds",
               "End of the last complete backup, in Unix time; 0 if this node knows of none.", {},
               static_cast<double>(last_backup_s_));
}

Task<std::uint64_t> BackupHandler::catch_up() {
    if (node_.log() == nullptr) throw HTTPError(503, node_.waits_for());
    const bool is_confirmed = co_await node_.confirm();
    if (!is_confirmed) {
        throw HTTPError(503,
                        "no majority confirmed in time that this node has all entries, try again",
                        {{"Retry-After", "1"}});
    }
    // A majority may have an entry on disk before this node does.
    const std::uint64_t index = node_.applied_index();
    while (node_.stored_index() < index) co_await pause_ms(host_.loop(), stored_check_ms);
    co_return index;
}

Task<Response> BackupHandler::on_disk(std::function<Response()> read) {
    if (disk_ == nullptr) disk_ = host_.make_thread("backup", {.background = true});
    const BlockingReads reads{host_.loop(), *disk_, "auction_service", "the log",
                              "too many backups are running, try again"};
    return response_of([&](const Responder& respond) { reads.answer(respond, std::move(read)); });
}

Task<Response> BackupHandler::send_log(JSONRequest request) {
    const auto after = request.query_number("after", max_position).value_or(0);
    require_from_service(request);
    const std::uint64_t last = co_await catch_up();
    const auto read = [&log = *node_.log(), after, last] { return log_page(log, after, last); };
    co_return co_await on_disk(read);
}

// Events that are missing are made from the log, which must be complete for that.
Task<Response> BackupHandler::drop_log(JSONRequest request) {
    require_from_service(request);
    const auto through = request.query_number("through", max_position).value_or(0);
    if (const auto why = not_ready_because_(); !why.empty()) throw HTTPError(503, why);
    const auto drop = [&](const auto& done) { node_.log()->drop_entries(through, done); };
    const std::uint64_t first = co_await task_from<std::uint64_t>(drop);
    if (first == 0) throw HTTPError(409, "this log keeps all entries");
    const nlohmann::json body{{"first", first}};
    co_return JSONResponse(200, body);
}

Task<Response> BackupHandler::send_state(JSONRequest request) {
    require_from_service(request);
    co_await catch_up();
    const auto read = [this]() -> Response {
        auto snapshot = node_.log()->read_snapshot();
        if (!snapshot) return JSONResponse::error(404, "this node has no snapshot");
        const auto next = [state = std::make_shared<const std::string>(std::move(snapshot->state)),
                           sent = std::size_t{0}](std::string& out) mutable {
            out = state->substr(sent, limits::response_piece_bytes);
            sent += out.size();
            return sent < state->size() ? Piece::more : Piece::last;
        };
        auto response =
            response_in_pieces(host_.loop(), "application/octet-stream", next, disk_.get());
        response.headers.set(index_header, std::to_string(snapshot->index));
        return response;
    };
    co_return co_await on_disk(read);
}

Task<Response> BackupHandler::send_events(JSONRequest request) {
    require_from_service(request);
    co_await catch_up();
    const auto read = [this] {
        const std::string path = log_path_ + ".events";
        return copy_response(host_.loop(), *disk_, path, [&path](const std::string& copy) {
            copy_database(path, copy, CopySync::off);
        });
    };
    co_return co_await on_disk(read);
}

}  // namespace gavel
