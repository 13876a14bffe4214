#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/piece_stream.h"
#include "common/storage/sqlite.h"
#include "services/contract/event.h"
#include "services/contract/stored_view.h"
#include "services/history/event_blocks.h"

namespace gavel::history {

// Appends `"auction_id":…,"event_type":…,"payload":…,"timestamp":…`, without braces: the members
// and their order are those of the original platform. The first three are JSON text; the time is
// Unix time.
void append_event_fields(std::string& out, std::string_view auction_id, std::string_view event_type,
                         std::string_view payload, std::int64_t time_us);

// An event that a client has posted. It is not part of the log. Its fields may have any JSON value,
// and are stored as JSON text.
struct PostedEvent {
    std::string auction_id = "null";
    std::string event_type = "null";
    std::string payload = R"("")";
    std::int64_t time_us = 0;  // Unix time
};

// The file of the history: each event once, in the order of arrival, and the index that the feed
// has reached. The events of the log are in compressed blocks; the last one grows until it is full.
// They can be fetched again, so their transactions are not synced one by one; those of posted
// events are. Threads and failures: see ViewFile.
class HistoryStore : public FeedStore {
  public:
    // See ViewFile.
    explicit HistoryStore(const std::string& path);

    void append(const FeedPage& page) override;
    // The events are on disk when this returns.
    void append(const std::vector<PostedEvent>& events);

    FeedPosition reached() override { return file_.reached(); }

    bool in_memory() const { return file_.in_memory(); }
    Database& database() { return file_.database(); }

  private:
    // The last block and its log. Each generation counts as a log (log_part()).
    struct Tail {
        std::int64_t log = 0;  // its number in the file
        std::string log_id = {};
        std::uint64_t index = 0;  // of the last event of the log
        std::uint32_t n = 0;
        std::uint64_t last_position = 0;  // of all events of logs
        std::vector<LogEvent> events = {};
        std::set<std::uint64_t> auctions = {};  // of the events
        bool is_stored = true;
    };

    // Runs `work` in a transaction with the tail, which it changes.
    void write(ViewFile::Durability durability, const std::function<void(Tail&)>& work);
    Tail read_tail();
    // Changes to this log. Its next events begin a block.
    void select_log(Tail& tail, const std::string& log_id);
    // Deletes the events of this log from an entry on.
    void forget_from(const std::string& log_id, std::uint64_t index);
    std::uint64_t next_posted(std::uint64_t position);
    void add(Tail& tail, LogEvent event);
    void store(Tail& tail);
    void upgrade_rows();
    void find_discarded_lots();
    void note_correction(const Event& event);

    ViewFile file_;
    std::optional<Tail> tail_;  // nothing after a failed write: the file has it
};

// The query of `GET /events`. With `after` or `limit` the answer is a page: the events after this
// position, oldest first. Without them it has the newest events, oldest first.
struct HistoryQuery {
    std::optional<std::string> auction_id;
    std::optional<std::uint64_t> after;
    std::optional<std::uint64_t> limit;
    bool full = false;  // with id, seq, bidder and amount

    bool is_paged() const { return after || limit; }
};

// Writes a new history file that has only the events which clients have posted: the others follow
// from the log. The file is not synced.
void copy_posted_events(const std::string& path, const std::string& copy);

struct HistoryAnswer {
    // Appends the next piece of the body (common/http/piece_stream.h). Uses the reader.
    std::function<Piece(std::string&)> next;
    bool truncated = false;              // older events were omitted
    std::optional<std::uint64_t> after;  // the `after` of the next page, if there is one
};

// Reads events and renders them directly as JSON text: 100,000 events take about a tenth of a
// second. Answers are limited in events and bytes (services/contract/limits.h). Used by one thread
// at a time; borrows the connection.
class HistoryReader {
  public:
    explicit HistoryReader(Database& database) : database_(database) {}

    HistoryAnswer read(const HistoryQuery& query);
    const std::string& path() const { return database_.path(); }

  private:
    // The events that are not rendered yet.
    struct Rest {
        HistoryQuery query;
        std::uint64_t after = 0;  // the position of the last rendered event
        std::uint64_t count = 0;  // of further events
        std::string end;          // of the body
        bool begun = false;
        // Of a short answer: the offset and the size of each event in `text`.
        std::vector<std::pair<std::size_t, std::size_t>> rendered = {};
        std::string text = {};
    };
    // Sets `rest` to as many events as fit into the answer. Returns whether there are others. Sets
    // `last` to the position of the last event of a page.
    bool find_events(Rest& rest, std::uint64_t& last);
    Piece append_piece(Rest& rest, std::string& out);

    Database& database_;
};

}  // namespace gavel::history
