#include "services/history/history_store.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/base/json_writer.h"
#include "common/base/money.h"
#include "common/base/text.h"
#include "common/logging/logging.h"
#include "common/runtime/worker.h"
#include "common/storage/files.h"
#include "services/contract/event.h"
#include "services/contract/limits.h"

namespace gavel::history {

namespace {

// The columns of posted events are JSON text. A block is known by the position of its first event;
// `auction_blocks` has the blocks with events of an auction.
constexpr const char* tables_of_version_2 = R"(
    CREATE TABLE posted_events(
        position INTEGER PRIMARY KEY,
        auction_id TEXT,
        event_type TEXT,
        payload TEXT NOT NULL,
        timestamp_us INTEGER NOT NULL
    );
    CREATE INDEX posted_by_auction ON posted_events(auction_id, position);
    CREATE TABLE logs(
        number INTEGER PRIMARY KEY,
        log_id TEXT NOT NULL UNIQUE,
        last_idx INTEGER NOT NULL,
        last_n INTEGER NOT NULL
    );
    CREATE TABLE blocks(
        first_position INTEGER PRIMARY KEY,
        log INTEGER NOT NULL,
        events BLOB NOT NULL
    );
    CREATE TABLE auction_blocks(
        auction_id INTEGER,
        first_position INTEGER,
        PRIMARY KEY(auction_id, first_position)
    ) WITHOUT ROWID;
)";

// `discarded_lots` has the lots of discarded sales, whose events are not read any more. The events
// stay in their blocks, so that all others keep their positions. A lot that has left its sale
// earlier gets no event when the sale is discarded, so `corrected_lots` remembers its sale. A file
// of release 0.7 lacks both tables.
constexpr const char* tables_of_discarded_lots = R"(
    CREATE TABLE discarded_lots(auction_id INTEGER PRIMARY KEY, idx INTEGER NOT NULL);
    CREATE TABLE IF NOT EXISTS corrected_lots(
        sale_id INTEGER,
        auction_id INTEGER,
        PRIMARY KEY(sale_id, auction_id)
    ) WITHOUT ROWID;
)";

ViewFile::Format format() {
    // Version 1 had a row of `events` for each event. upgrade_rows() moves those of logs.
    const std::string to_version_2 =
        std::string(tables_of_version_2) +
        "INSERT INTO posted_events SELECT seq, auction_id, event_type, payload, timestamp_us"
        " FROM events WHERE log_id IS NULL";
    return {
        .schema = {.application_id = 0x47564c48,  // "GVLH"
                   .migrations = {.oldest_version = 1, .steps = {to_version_2}}},
        .tables = tables_of_version_2,
        .check = "SELECT max(position) FROM posted_events",
        .name = "history",
        .when_lost =
            "the history is fetched again from the auction service; only events that clients have "
            "posted to /events are lost",
    };
}

std::string json_text_of(std::string_view text) {
    std::string json;
    append_json_string(json, text);
    return json;
}

std::vector<LogEvent> read_block(const Database& database, std::string_view block,
                                 std::optional<std::uint64_t> auction_id = std::nullopt) {
    try {
        return unpack_events(block, auction_id);
    } catch (const MalformedBytes& error) {
        throw StorageError(StorageError::Kind::corrupt, database.path() + ": " + error.what());
    }
}

}  // namespace

void append_event_fields(std::string& out, std::string_view auction, std::string_view type,
                         std::string_view text, std::int64_t time_us) {
    JSONMembers members(out);
    members.begin("auction_id") += auction;
    members.begin("event_type") += type;
    members.begin("payload") += text;
    members.time("timestamp", time_us);
}

// ---- writing -----------------------------------------------------------------------------------

HistoryStore::HistoryStore(const std::string& path) : file_(path, format()) {
    const auto rows = "SELECT 1 FROM sqlite_master WHERE name = 'events'";
    if (!database().query_text(rows).empty()) upgrade_rows();
    const auto* const discarded = "SELECT 1 FROM sqlite_master WHERE name = 'discarded_lots'";
    if (database().query_text(discarded).empty()) find_discarded_lots();
}

void HistoryStore::find_discarded_lots() {
    file_.write(ViewFile::Durability::not_synced, [&] {
        database().execute(tables_of_discarded_lots);
        for (Statement blocks(database(), "SELECT events FROM blocks"); blocks.step();) {
            for (const LogEvent& event : read_block(database(), blocks.column_bytes(0))) {
                if (event.type == Event::Type::corrected &&
                    event.payload == discarded_sale_summary) {
                    file_.run("REPLACE INTO discarded_lots VALUES(?, ?)", event.auction_id,
                              event.index);
                }
            }
        }
    });
}

void HistoryStore::note_correction(const Event& event) {
    if (event.sale_id == 0) return;
    file_.run("REPLACE INTO corrected_lots VALUES(?, ?)", event.sale_id, event.auction_id);
    if (event.summary != discarded_sale_summary) return;
    file_.run(
        "REPLACE INTO discarded_lots SELECT auction_id, ?2 FROM corrected_lots WHERE sale_id = ?1",
        event.sale_id, event.index);
    file_.run("DELETE FROM corrected_lots WHERE sale_id = ?", event.sale_id);
}

void HistoryStore::append(const FeedPage& page) {
    write(ViewFile::Durability::not_synced, [&](Tail& tail) {
        PeriodicYield yield(page.index < page.head);
        if (const auto lost = file_.first_lost_entry(page)) {
            forget_from(page.log_id, *lost);
            tail = read_tail();
        }
        // Posted events are between those of the log. A restored file has them at their old
        // positions, so the events of the log get theirs again, too.
        std::uint64_t position = tail.last_position;
        std::uint64_t taken = next_posted(position);
        std::uint64_t generation_end = 0;
        for (const auto& event : page.events) {
            if (event.index >= generation_end) {
                select_log(tail, log_part(page.log_id, page.generations, event.index));
                const auto next = page.generations.upper_bound(event.index);
                generation_end = next == page.generations.end() ? max_position : next->first;
            }
            if (std::pair(event.index, event.n) <= std::pair(tail.index, tail.n)) continue;
            while (++position == taken) taken = next_posted(position);
            add(tail, to_log_event(event, position));
            if (event.type == Event::Type::corrected) note_correction(event);
            yield.step();
        }
        store(tail);
        file_.set_reached(page);
    });
}

void HistoryStore::append(const std::vector<PostedEvent>& events) {
    write(ViewFile::Durability::synced, [&](const Tail& tail) {
        Statement insert(database(),
                         "INSERT INTO posted_events VALUES("
                         " max(?1, coalesce((SELECT max(position) FROM posted_events), 0)) + 1,"
                         " ?2, ?3, ?4, ?5)");
        for (const auto& event : events) {
            insert.bind(1, tail.last_position).bind_text(2, event.auction_id);
            insert.bind_text(3, event.event_type).bind_text(4, event.payload);
            insert.bind(5, event.time_us).run();
        }
    });
}

void HistoryStore::write(ViewFile::Durability durability, const std::function<void(Tail&)>& work) {
    auto tail = std::exchange(tail_, std::nullopt);
    file_.write(durability, [&] {
        if (!tail) tail = read_tail();
        work(*tail);
    });
    tail_ = std::move(tail);
}

HistoryStore::Tail HistoryStore::read_tail() {
    Tail tail;
    Statement last(database(),
                   "SELECT log, log_id, last_idx, last_n, events FROM blocks"
                   " JOIN logs ON number = log ORDER BY first_position DESC LIMIT 1");
    if (!last.step()) return tail;
    tail.log = last.column_int(0);
    tail.log_id = last.column_bytes(1);
    tail.index = static_cast<std::uint64_t>(last.column_int(2));
    tail.n = static_cast<std::uint32_t>(last.column_int(3));
    tail.events = read_block(database(), last.column_bytes(4));
    for (const auto& event : tail.events) tail.auctions.insert(event.auction_id);
    tail.last_position = tail.events.back().position;
    return tail;
}

void HistoryStore::select_log(Tail& tail, const std::string& log_id) {
    if (tail.log_id == log_id) return;
    store(tail);
    file_.run("INSERT OR IGNORE INTO logs(log_id, last_idx, last_n) VALUES(?, 0, 0)", log_id);
    Statement log(database(), "SELECT number, last_idx, last_n FROM logs WHERE log_id = ?");
    log.bind_text(1, log_id).step();
    tail = {.log = log.column_int(0),
            .log_id = log_id,
            .index = static_cast<std::uint64_t>(log.column_int(1)),
            .n = static_cast<std::uint32_t>(log.column_int(2)),
            .last_position = tail.last_position};
}

void HistoryStore::forget_from(const std::string& log_id, std::uint64_t index) {
    const std::string of_log = "(log_id = ?1 OR log_id GLOB ?1 || '_*')";
    file_.run("UPDATE logs SET last_idx = ?2 - 1, last_n = ?3 WHERE last_idx >= ?2 AND " + of_log,
              log_id, index, std::numeric_limits<std::uint32_t>::max());
    file_.run("DELETE FROM discarded_lots WHERE idx >= ?", index);
    const std::string last_block =
        "SELECT events FROM blocks CROSS JOIN logs ON number = log WHERE " + of_log +
        " ORDER BY first_position DESC LIMIT 1";
    for (;;) {
        std::vector<LogEvent> events;
        if (Statement last = file_.statement(last_block, log_id); last.step()) {
            events = read_block(database(), last.column_bytes(0));
        }
        if (events.empty() || events.back().index < index) return;
        const std::uint64_t block = events.front().position;
        std::set<std::uint64_t> gone;  // auctions without a further event in the block
        for (; !events.empty() && events.back().index >= index; events.pop_back()) {
            gone.insert(events.back().auction_id);
        }
        for (const auto& event : events) gone.erase(event.auction_id);
        for (const auto auction_id : gone) {
            file_.run("DELETE FROM auction_blocks WHERE auction_id = ? AND first_position = ?",
                      auction_id, block);
        }
        if (events.empty()) {
            file_.run("DELETE FROM blocks WHERE first_position = ?", block);
            continue;
        }
        const std::string packed = pack_events(events);
        Statement(database(), "UPDATE blocks SET events = ? WHERE first_position = ?")
            .bind_blob(1, packed)
            .bind(2, block)
            .run();
    }
}

// The first posted event after the position; 0: there is none.
std::uint64_t HistoryStore::next_posted(std::uint64_t position) {
    return *file_.number("SELECT min(position) FROM posted_events WHERE position > ?", position);
}

void HistoryStore::add(Tail& tail, LogEvent event) {
    if (tail.events.size() >= block_events) {
        store(tail);
        tail.events.clear();
        tail.auctions.clear();
    }
    tail.index = event.index;
    tail.n = event.n;
    tail.last_position = event.position;
    tail.is_stored = false;
    tail.events.push_back(std::move(event));
    const auto auction_id = tail.events.back().auction_id;
    if (!tail.auctions.insert(auction_id).second) return;
    file_.run("INSERT INTO auction_blocks VALUES(?, ?)", auction_id, tail.events.front().position);
}

void HistoryStore::store(Tail& tail) {
    if (std::exchange(tail.is_stored, true)) return;
    const std::string block = pack_events(tail.events);
    Statement(database(), "INSERT OR REPLACE INTO blocks VALUES(?, ?, ?)")
        .bind(1, tail.events.front().position)
        .bind(2, tail.log)
        .bind_blob(3, block)
        .run();
    file_.run("UPDATE logs SET last_idx = ?, last_n = ? WHERE number = ?", tail.index, tail.n,
              tail.log);
}

// Moves the events of logs from the rows of the first version into blocks.
void HistoryStore::upgrade_rows() {
    service_logger("history_service")->info("{} gets a smaller format", database().path());
    write(ViewFile::Durability::synced, [&](Tail& tail) {
        {
            Statement rows(database(),
                           "SELECT log_id, seq, idx, n, event_type, auction_id, timestamp_us,"
                           " bidder, amount_units, payload FROM events WHERE log_id IS NOT NULL"
                           " ORDER BY seq");
            const auto number = [&rows](int column) {
                return static_cast<std::uint64_t>(rows.column_int(column));
            };
            const auto text = [&rows](int column) {
                return parse_json(std::string(rows.column_bytes(column))).get<std::string>();
            };
            while (rows.step()) {
                select_log(tail, std::string(rows.column_bytes(0)));
                LogEvent event{number(1),
                               number(2),
                               static_cast<std::uint32_t>(number(3)),
                               parse_event_type(text(4)).value_or(Event::Type::settled),
                               parse_number<std::uint64_t>(text(5)).value_or(0),
                               rows.column_int(6),
                               std::string(rows.column_bytes(7)),
                               rows.column_int(8),
                               {}};
                set_payload(event, text(9));
                add(tail, std::move(event));
            }
            store(tail);
        }
        database().execute("DROP TABLE events");
    });
    try {
        database().execute("VACUUM");
    } catch (const StorageError& error) {
        if (error.kind() != StorageError::Kind::full) throw;  // else the file keeps its size
    }
}

void copy_posted_events(const std::string& path, const std::string& copy) {
    // A store on disk would sync each step of its creation.
    HistoryStore(":memory:").database().copy_to(copy, CopySync::off);
    Database posted(copy);
    posted.execute("PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF");
    Statement(posted, "ATTACH ?1 AS live").bind_text(1, path).run();
    posted.execute("INSERT INTO posted_events SELECT * FROM live.posted_events");
}

// ---- reading -----------------------------------------------------------------------------------

namespace {

// All statements within its lifetime see the same state of the database.
class SameState {
  public:
    explicit SameState(Database& database) : database_(database) {
        Statement(database_, "BEGIN").run();
    }
    ~SameState() {
        try {
            Statement(database_, "COMMIT").run();
        } catch (const StorageError&) {  // it has no writes
        }
    }
    SameState(const SameState&) = delete;
    SameState& operator=(const SameState&) = delete;

  private:
    Database& database_;
};

// Renders events in the order of their positions, or backwards. Borrows the query.
class Events {
  public:
    Events(Database& database, const HistoryQuery& query, std::uint64_t after, bool backwards)
        : database_(database),
          query_(query),
          after_(after),
          backwards_(backwards),
          auction_text_(json_text_of(query.auction_id.value_or(""))),
          posted_(database, posted_sql()),
          blocks_(database, blocks_sql()),
          discarded_(database,
                     "SELECT auction_id FROM discarded_lots WHERE auction_id BETWEEN ? AND ?") {
        posted_.bind(1, after);
        blocks_.bind(1, after);
        if (query.auction_id) {
            posted_.bind_text(2, auction_text_);
            // Ids of the log are numbers; another text is the id of no auction there.
            auction_id_ = parse_number<std::uint64_t>(*query.auction_id).value_or(0);
            if (std::to_string(*auction_id_) != *query.auction_id) auction_id_ = 0;
            blocks_.bind(2, *auction_id_);
        }
        has_posted_ = posted_.step();
        find_log_event();
    }

    // Appends the next event and returns its position; 0 at the end.
    std::uint64_t append_next(std::string& out) {
        const std::uint64_t posted =
            has_posted_ ? static_cast<std::uint64_t>(posted_.column_int(0)) : 0;
        const std::uint64_t logged = has_log_event_ ? block_[next_].position : 0;
        if (posted == 0 && logged == 0) return 0;
        if (logged == 0 || (posted != 0 && (posted > logged) == backwards_)) {
            append_posted(out);
            has_posted_ = posted_.step();
            return posted;
        }
        append(out, block_[next_]);
        ++next_;
        find_log_event();
        return logged;
    }

  private:
    std::string posted_sql() const {
        return std::string(
                   "SELECT position, auction_id, event_type, payload, timestamp_us"
                   " FROM posted_events WHERE position > ?1") +
               (query_.auction_id ? " AND auction_id = ?2" : "") + " ORDER BY position" +
               (backwards_ ? " DESC" : "");
    }
    std::string blocks_sql() const {
        const std::string first =
            "first_position >= coalesce("
            "(SELECT max(first_position) FROM blocks WHERE first_position <= ?1), 0)";
        return std::string("SELECT log_id, events FROM ") +
               (query_.auction_id ? "auction_blocks CROSS JOIN blocks USING(first_position)"
                                  : "blocks") +
               " CROSS JOIN logs ON number = log WHERE " +
               (query_.auction_id ? "auction_id = ?2 AND auction_blocks." : "blocks.") + first +
               " ORDER BY " + (query_.auction_id ? "auction_blocks." : "blocks.") +
               "first_position" + (backwards_ ? " DESC" : "");
    }

    // Moves to the next event of the query, if necessary in further blocks.
    void find_log_event() {
        for (;; ++next_) {
            while (next_ == block_.size()) {
                has_log_event_ = blocks_.step();
                if (!has_log_event_) return;
                log_id_ = blocks_.column_bytes(0);
                block_ = read_block(database_, blocks_.column_bytes(1), auction_id_);
                remove_discarded();
                if (backwards_) std::reverse(block_.begin(), block_.end());
                next_ = 0;
            }
            if (block_[next_].position > after_) return;
        }
    }

    void remove_discarded() {
        if (block_.empty()) return;
        const auto ids = std::ranges::minmax(block_ | std::views::transform(&LogEvent::auction_id));
        const Resetting resetting(discarded_);
        std::set<std::uint64_t> lots;
        for (discarded_.bind(1, ids.min).bind(2, ids.max); discarded_.step();) {
            lots.insert(static_cast<std::uint64_t>(discarded_.column_int(0)));
        }
        std::erase_if(block_,
                      [&lots](const LogEvent& one) { return lots.contains(one.auction_id); });
    }

    void append_posted(std::string& out) const {
        out += '{';
        append_event_fields(out, posted_.column_bytes(1), posted_.column_bytes(2),
                            posted_.column_bytes(3), posted_.column_int(4));
        if (query_.full) {
            JSONMembers members(out, false);
            members.null("id");
            members.number("seq", posted_.column_int(0));
            members.null("bidder");
            members.null("amount");
        }
        out += '}';
    }

    void append(std::string& out, const LogEvent& event) const {
        // The members of append_event_fields(), without a temporary text for each.
        append_number(out += R"({"auction_id":")", event.auction_id);
        (out += R"(","event_type":")") += to_string(event.type);
        append_json_string(out += R"(","payload":)", payload_of(event));
        append_json_seconds(out += R"(,"timestamp":)", event.time_us);
        if (query_.full) {
            JSONMembers members(out, false);
            members.text("id", event_id(log_id_, event.index, event.n));
            append_number(members.begin("seq"), event.position);
            if (event.has_bidder()) {
                members.text("bidder", event.bidder);
                members.begin("amount") +=
                    format_decimal({event.amount_units, Money::Notation::decimal});
            } else {
                members.null("bidder");
                members.null("amount");
            }
            if (event.payload) {
                Event known;
                known.type = event.type;
                read_payload(*event.payload, known);
                append_payload_facts(out, known);
            }
        }
        out += '}';
    }

    Database& database_;
    const HistoryQuery& query_;
    const std::uint64_t after_;
    const bool backwards_;
    const std::string auction_text_;
    std::optional<std::uint64_t> auction_id_;
    Statement posted_;
    Statement blocks_;
    Statement discarded_;
    bool has_posted_ = false;
    bool has_log_event_ = false;
    std::string log_id_;
    std::vector<LogEvent> block_;
    std::size_t next_ = 0;
};

}  // namespace

HistoryAnswer HistoryReader::read(const HistoryQuery& query) {
    HistoryAnswer answer;
    Rest rest{.query = query, .after = query.after.value_or(0), .end = "]}"};
    std::uint64_t last = 0;
    const bool has_others = find_events(rest, last);
    if (query.is_paged()) {
        if (has_others) answer.after = last;
        rest.end = R"(],"next":)" + (has_others ? std::to_string(last) : "null") + '}';
    } else {
        answer.truncated = has_others;
    }
    answer.next = [this, rest = std::move(rest)](std::string& out) mutable {
        return append_piece(rest, out);
    };
    return answer;
}

// Renders the events to know their length, and keeps the text of a short answer. A page begins
// after a position; the newest events are read backwards.
bool HistoryReader::find_events(Rest& rest, std::uint64_t& last) {
    const HistoryQuery& query = rest.query;
    const std::uint64_t most = query.is_paged()
                                   ? query.limit.value_or(limits::max_history_page_events)
                                   : std::uint64_t{limits::max_history_response_events};
    const SameState state(database_);
    Events events(database_, query, rest.after, !query.is_paged());
    std::size_t bytes = 0;
    bool has_others = false;
    // One more than the limit shows whether there are others.
    for (std::size_t begin = 0; const auto position = events.append_next(rest.text);
         begin = rest.text.size()) {
        has_others = rest.count == most || bytes >= limits::max_history_response_bytes;
        if (has_others) break;
        bytes += rest.text.size() - begin;
        last = position;
        if (!query.is_paged()) rest.after = last - 1;
        ++rest.count;
        if (bytes < limits::response_piece_bytes) {
            rest.rendered.emplace_back(begin, rest.text.size() - begin);
        } else {
            rest.rendered.clear();
            rest.text.clear();
        }
    }
    if (rest.rendered.empty()) std::string().swap(rest.text);
    if (!query.is_paged()) std::reverse(rest.rendered.begin(), rest.rendered.end());
    return has_others;
}

Piece HistoryReader::append_piece(Rest& rest, std::string& out) {
    if (!rest.begun) out += R"({"events":[)";
    if (rest.rendered.size() == rest.count) {
        out.reserve(out.size() + rest.text.size() + rest.count + rest.end.size());
        for (const auto& [begin, size] : rest.rendered) {
            if (out.back() != '[') out += ',';
            out.append(rest.text, begin, size);
        }
        out += rest.end;
        return Piece::last;
    }
    const SameState state(database_);
    Events events(database_, rest.query, rest.after, false);
    std::string event;
    while (rest.count > 0) {
        if (out.size() >= limits::response_piece_bytes) return Piece::more;
        event.clear();
        const auto position = events.append_next(event);
        if (position == 0) break;
        if (rest.begun) out += ',';
        rest.begun = true;
        out += event;
        rest.after = position;
        --rest.count;
    }
    out += rest.end;
    return rest.count == 0 ? Piece::last : Piece::lost;  // events were deleted in the meantime
}

}  // namespace gavel::history
