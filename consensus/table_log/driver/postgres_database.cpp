#include "consensus/table_log/driver/postgres_database.h"

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "common/logging/logging.h"
#include "consensus/table_log/driver/postgres_schema.h"

namespace gavel::table_log {
namespace {

using Value = PostgresValue;

constexpr std::size_t snapshot_piece_bytes = 1024 * 1024;
constexpr int snapshot_tries = 3;

constexpr const char* log_sql = "SELECT id, version, events_index FROM gavel.log";
constexpr const char* last_sql =
    "SELECT index, epoch FROM gavel.entries ORDER BY index DESC LIMIT 1";

// $1, $2: the position behind which the rows are added. $3: their epoch.
constexpr const char* insert_sql = R"(
INSERT INTO gavel.entries (index, epoch, record)
SELECT $1::bigint + r.n, $3::bigint, r.record
FROM unnest($4::bytea[]) WITH ORDINALITY AS r (record, n)
WHERE $1 = 0 OR EXISTS (SELECT FROM gavel.entries WHERE index = $1 AND epoch = $2::bigint))";

constexpr const char* begin_epoch_sql = R"(
WITH entry AS (
    INSERT INTO gavel.entries (index, epoch, record)
    SELECT $1::bigint + 1, $3::bigint, ''::bytea
    WHERE $1 = 0 OR EXISTS (SELECT FROM gavel.entries WHERE index = $1 AND epoch = $2::bigint)
    RETURNING index, epoch)
INSERT INTO gavel.epochs (epoch, first_index, process, url)
SELECT epoch, index, $4::text, $5::text FROM entry)";

// The entries from $1 on: at most 1,001 with 8 MB, but at least two. The last column is the number
// of entries without the limit of the bytes.
constexpr std::uint64_t page_rows = 1'001;
constexpr const char* entries_sql = R"(
SELECT index, epoch, record, available
FROM (SELECT index, epoch, record, count(*) OVER () AS available,
          sum(octet_length(record)) OVER (ORDER BY index) AS bytes
      FROM (SELECT index, epoch, record FROM gavel.entries
            WHERE index >= $1::bigint ORDER BY index LIMIT 1001) AS next) AS measured
WHERE bytes <= 8 * 1024 * 1024 OR index <= $1 + 1 ORDER BY index)";

constexpr const char* owner_sql =
    "SELECT epoch, process, url FROM gavel.epochs ORDER BY epoch DESC LIMIT 1";
// The last column: the member is lost. $1 is the URL of the reader, which never is.
constexpr const char* members_sql = R"(
SELECT id, process, url, seen_at::text,
    (url <> $1::text AND seen_at < now() - interval '1 minute')::int::bigint
FROM gavel.members ORDER BY id)";
constexpr const char* recent_members_sql = R"(
SELECT id, process, url, seen_at::text FROM gavel.members
WHERE seen_at > now() - interval '2 seconds' ORDER BY id)";

// $3: in any case, or only if there are entries after $4. $5: it may replace an earlier process.
constexpr const char* write_member_sql = R"(
INSERT INTO gavel.members (url, process, id, seen_at)
SELECT $1::text, $2::text, (SELECT coalesce(max(id), 0) + 1 FROM gavel.members), now()
WHERE $3::boolean OR EXISTS (SELECT FROM gavel.entries WHERE index > $4::bigint)
ON CONFLICT (url) DO UPDATE SET process = excluded.process, seen_at = excluded.seen_at
WHERE members.process = excluded.process OR $5::boolean)";
constexpr const char* forget_member_sql =
    "DELETE FROM gavel.members WHERE id = $1::bigint AND seen_at < now() - interval '1 minute'";
constexpr const char* leave_sql =
    "DELETE FROM gavel.members WHERE url = $1::text AND process = $2::text";

constexpr const char* newest_snapshot_sql =
    "SELECT index, pieces, epoch FROM gavel.snapshots ORDER BY index DESC LIMIT 1";
constexpr const char* snapshot_piece_sql =
    "SELECT state FROM gavel.snapshots WHERE index = $1::bigint AND piece = $2::bigint";
constexpr const char* store_piece_sql = R"(
INSERT INTO gavel.snapshots (index, piece, pieces, epoch, state)
VALUES ($1::bigint, $2::bigint, $3::bigint, $4::bigint, $5::bytea))";
constexpr const char* drop_snapshots_sql = "DELETE FROM gavel.snapshots WHERE index < $1::bigint";

// A snapshot's SHA-256 is the piece after its last one, which earlier releases neither write nor
// read.
bool matches_its_hash(PostgresConnection& connection, const CommandLog::Snapshot& snapshot,
                      std::uint64_t pieces) {
    const auto hash = connection.run(
        {{snapshot_piece_sql, {Value::number(snapshot.index), Value::number(pieces)}}});
    return hash.front().size() == 0 || hash.front().text(0, 0) == sha256_text(snapshot.state);
}

// Events are derived data, so nothing waits until they are on disk.
constexpr const char* derived_sql = "SELECT set_config('synchronous_commit', 'off', true)";
constexpr const char* store_events_sql = R"(
WITH moved AS (
    UPDATE gavel.log SET events_index = $2::bigint WHERE events_index = $1::bigint RETURNING 1)
INSERT INTO gavel.feed (auction_id, index, n, type, time, bidder, amount, closes_at, automatic,
    retracted_by, name, description, starting_bid, status, rules, rule_state, details, settlement)
SELECT auction_id, index, n,
    CASE WHEN settlement IS NOT NULL THEN 'settled' WHEN edited THEN 'edited' ELSE type END,
    to_timestamp("timestamp"), bidder, amount, to_timestamp(nullif(closing_time, 0)), automatic,
    retracted_by, name, description, starting_bid,
    CASE WHEN settlement IS NOT NULL THEN NULL
         WHEN type NOT IN ('created', 'edited', 'opened', 'closed', 'ended') THEN NULL
         WHEN scheduled THEN 'SCHEDULED'
         WHEN type IN ('created', 'edited', 'opened') THEN 'OPEN'
         ELSE upper(coalesce(closing, type)) END,
    terms, moment, details, coalesce(settlement, marks)
FROM jsonb_to_recordset(($3::text)::jsonb) AS event (auction_id bigint, index bigint, n integer,
    type text, edited boolean, settlement jsonb, "timestamp" double precision, name text,
    description text, details jsonb, starting_bid numeric, closing_time double precision,
    bidder text, amount numeric, scheduled boolean, automatic boolean, closing text,
    retracted_by text, terms jsonb, moment jsonb, marks jsonb)
WHERE EXISTS (SELECT FROM moved)
ON CONFLICT DO NOTHING)";

constexpr const char* store_ledgers_sql = R"(
INSERT INTO gavel.ledgers AS stored (sale_id, bidder, index, invoice, statement)
SELECT (invoice ->> 'sale_id')::bigint, invoice ->> 'bidder', $1::bigint, invoice, statement
FROM jsonb_to_recordset(($2::text)::jsonb) AS party (invoice jsonb, statement jsonb)
ON CONFLICT (sale_id, bidder) DO UPDATE
SET index = excluded.index, invoice = excluded.invoice, statement = excluded.statement
WHERE stored.index < excluded.index)";

// See insert_origin_sql. If the user has lost the right to call gavel.place(), only the second half
// of such a row can be compared, and the row is outdated.
constexpr const char* other_origin_sql = R"(
SELECT place FROM gavel.origin WHERE CASE
    WHEN place LIKE 'xid %' THEN place <> 'xid ' || xmin || '/' || 'gavel.entries'::regclass::oid
    WHEN has_function_privilege('pg_control_system()', 'EXECUTE') THEN place <> gavel.place()
    ELSE split_part(place, '/', 2) <> 'gavel.entries'::regclass::oid::text END)";
// The administrator has declined the wait, and has not also asked for it.
constexpr const char* no_wait_origin_sql = R"(
SELECT place FROM gavel.origin
WHERE place = 'restored' AND NOT EXISTS (SELECT FROM gavel.origin WHERE place = 'wait'))";
constexpr const char* outdated_origin_sql = R"(
SELECT place FROM gavel.origin
WHERE place NOT LIKE 'xid %' AND NOT has_function_privilege('pg_control_system()', 'EXECUTE'))";

constexpr const char* database_name = "the PostgreSQL schema gavel";
constexpr Epoch imported_epoch = 1;
constexpr const char* import_epoch_sql =
    "INSERT INTO gavel.epochs (epoch, first_index, process, url) VALUES ($1::bigint, 1, '', '')";
constexpr const char* create_log_sql =
    "INSERT INTO gavel.log (id, version, events_index) VALUES ($1::text, $2::bigint, 0)";

std::vector<std::string_view> views_of(const std::vector<Payload>& records) {
    std::vector<std::string_view> views;
    views.reserve(records.size());
    for (const auto& record : records) views.push_back(record.view());
    return views;
}

// The text type of PostgreSQL has no zero bytes. REQUIRES: valid JSON
std::string without_zeros(std::string json) {
    for (auto at = json.find('\\'); at != std::string::npos; at = json.find('\\', at + 2)) {
        if (json.compare(at, 6, "\\u0000") == 0) json.replace(at, 6, "\xef\xbf\xbd");
    }
    return json;
}

Result without_page(Result::Outcome outcome) {
    return {outcome, {}};
}

// Begins a transaction that creates the tables and a log.
void begin_tables(PostgresConnection& connection, const std::string& log_id) {
    if (!connection.stores_any_text()) {
        throw UnknownSchema("the database has the encoding " + connection.encoding() +
                            ", which lacks characters of names and descriptions; use one that was "
                            "created with ENCODING 'UTF8' TEMPLATE template0");
    }
    connection.run_script("BEGIN");
    connection.run_script(schema);
    connection.run_script(attachments_schema);
    connection.run_script(auctions_view);
    connection.run_script(treasury_schema);
    connection.run_script(origin_schema.c_str());
    const auto version = static_cast<std::uint64_t>(migrations.current_version());
    connection.run({{create_log_sql, {Value::text(log_id), Value::number(version)}}});
}

PostgresRows read_log(PostgresConnection& connection) {
    auto log = std::move(connection.run({{log_sql}}).front());
    if (log.size() != 1) throw std::runtime_error("the table gavel.log must have one row");
    migrations.require_known(static_cast<std::int64_t>(log.number(0, 1)), database_name);
    return log;
}

Member member_in(const PostgresRows& rows, std::size_t row) {
    return {rows.number(row, 0),
            {std::string(rows.text(row, 1)), std::string(rows.text(row, 2))},
            std::string(rows.text(row, 3))};
}

}  // namespace

void upgrade_tables(PostgresConnection& connection, const Migrations& chain) {
    const auto read_version = [&](const char* sql) {
        const auto log = std::move(connection.run({{sql}}).front());
        const auto version = log.size() == 1 ? static_cast<std::int64_t>(log.number(0, 0)) : 0;
        chain.require_known(version, database_name);
        return version;
    };
    if (read_version("SELECT version FROM gavel.log") == chain.current_version()) return;
    connection.run_script("BEGIN");
    // Waits for another service that upgrades, and then reads its version.
    const std::string script =
        chain.script_from(read_version("SELECT version FROM gavel.log FOR UPDATE")) +
        "UPDATE gavel.log SET version = " + std::to_string(chain.current_version()) + "; COMMIT";
    connection.run_script(script.c_str());
}

// ---- The transactions of the log ---------------------------------------------------------------

LogDatabase::Contents PostgresDatabase::open(const std::string& new_log_id) {
    try {
        log_ = std::make_unique<PostgresConnection>(url_, interrupted_);
        Contents contents;
        try {
            if (!new_log_id.empty()) upgrade_tables(*log_, migrations);  // a reader only reads
            contents.log_id = read_log(*log_).text(0, 0);
        } catch (const PostgresError& error) {
            if (!error.is_missing()) throw;
            if (new_log_id.empty()) throw std::runtime_error("no server has used this log yet");
            contents.log_id = create_log(new_log_id);
        }
        contents.own_address = log_->own_address();
        const auto last = std::move(log_->run({{last_sql}}).front());
        if (last.size() > 0) contents.last = {last.number(0, 0), last.number(0, 1)};
        const auto newest = std::move(log_->run({{newest_snapshot_sql}}).front());
        if (newest.size() == 0 || new_log_id.empty()) return contents;
        contents.snapshot = read_snapshot();
        if (!contents.snapshot) return contents;  // it was damaged
        contents.start = {newest.number(0, 0), newest.number(0, 2)};
        if (contents.snapshot->index != contents.start.index) {
            throw std::runtime_error("another service has just stored a snapshot");
        }
        return contents;
    } catch (const PostgresError&) {
        log_.reset();
        throw;
    }
}

std::string PostgresDatabase::create_log(const std::string& log_id) {
    try {
        begin_tables(*log_, log_id);
        log_->run_script("COMMIT");
        return log_id;
    } catch (const PostgresError& error) {
        log_ = std::make_unique<PostgresConnection>(url_, interrupted_);
        try {
            return std::string(read_log(*log_).text(0, 0));  // another service was faster
        } catch (const PostgresError&) {
            throw error;
        }
    }
}

// Not part of open(): the caller first compares its files with the end of the log, and these
// entries could hide that some are lost. They have an epoch of their own, which ends any ownership.
void PostgresDatabase::mark_if_restored() {
    const auto is_restored = [this] { return log_->run({{other_origin_sql}}).front().size() > 0; };
    const auto commit_with_origin = [this] {
        log_->run_script("DELETE FROM gavel.origin");
        log_->run_script(insert_origin_sql);
        log_->run_script("COMMIT");
    };
    if (!is_restored() && log_->run({{outdated_origin_sql}}).front().size() == 0) return;
    log_->run_script("BEGIN");
    log_->run_script("LOCK gavel.entries IN EXCLUSIVE MODE");
    if (!is_restored()) return commit_with_origin();  // outdated, or another service was faster
    const auto last = std::move(log_->run({{last_sql}}).front());
    const Position end =
        last.size() == 0 ? Position() : Position{last.number(0, 0), last.number(0, 1)};
    const Epoch epoch = end.epoch + 1;
    log_->run_script("DELETE FROM gavel.members");  // those that run join again
    const bool waits = log_->run({{no_wait_origin_sql}}).front().size() == 0;
    insert(*log_, {end, epoch, {}, true}, {});
    insert(*log_, {{end.index + 1, epoch}, epoch, {Payload(mark_of_restore_(waits))}, false}, {});
    commit_with_origin();
    service_logger("log")->warn(
        "the database was restored or moved, so a new generation begins after entry {}; if later "
        "entries are lost, start all other machines with empty data folders",
        end.index);
}

Result PostgresDatabase::run(const Transaction& transaction, const Process& self) {
    try {
        if (log_ == nullptr) log_ = std::make_unique<PostgresConnection>(url_, interrupted_);
        if (mark_of_restore_) mark_if_restored();
        mark_of_restore_ = nullptr;
        Result result = without_page(Result::Outcome::committed);
        if (const auto* const batch = std::get_if<Insert>(&transaction)) {
            result = insert(*log_, *batch, self);
        } else if (const auto* const read = std::get_if<Read>(&transaction)) {
            result = read_page(*log_, *read, self);
        } else {
            log_->run({{leave_sql, {Value::text(self.url), Value::text(self.name)}}});
        }
        if (!std::exchange(reported_, {}).empty()) {
            service_logger("log")->info("the database answers again");
        }
        return result;
    } catch (const PostgresError& error) {
        const bool is_insert = std::holds_alternative<Insert>(transaction);
        if (is_insert && error.is_conflict()) return without_page(Result::Outcome::conflict);
        log_.reset();
        if (!interrupted_ && reported_ != error.what()) {
            reported_ = error.what();
            service_logger("log")->warn("the log's database: {}; trying again", reported_);
        }
        return without_page(Result::Outcome::unknown);
    }
}

Result PostgresDatabase::insert(PostgresConnection& connection, const Insert& batch,
                                const Process& self) {
    std::vector<Value> values{Value::number(batch.after.index), Value::number(batch.after.epoch),
                              Value::number(batch.epoch)};
    if (batch.begins_epoch) {
        values.push_back(Value::text(self.name));
        values.push_back(Value::text(self.url));
    } else {
        values.push_back(Value::list(views_of(batch.records)));
    }
    const char* const sql = batch.begins_epoch ? begin_epoch_sql : insert_sql;
    const auto answers = connection.run({{sql, std::move(values)}});
    return without_page(answers.front().affected() == 0 ? Result::Outcome::gone
                                                        : Result::Outcome::committed);
}

Result PostgresDatabase::read_page(PostgresConnection& connection, const Read& read,
                                   const Process& self) {
    const auto after = read.after.index;
    const auto answers =
        connection.run({{entries_sql, {Value::number(after)}},
                        {owner_sql},
                        {members_sql, {Value::text(self.url)}},
                        {write_member_sql,
                         {Value::text(self.url), Value::text(self.name), Value::flag(read.writes),
                          Value::number(after), Value::flag(read.joins)}},
                        {forget_member_sql, {Value::number(read.forgets)}}});
    Result result = without_page(Result::Outcome::committed);
    const auto& entries = answers[0];
    std::size_t row = 0;
    if (after > 0) {
        const bool is_there = entries.size() > 0 && entries.number(0, 0) == after &&
                              entries.number(0, 1) == read.after.epoch;
        if (!is_there) return without_page(Result::Outcome::gone);
        row = 1;
    }
    for (; row < entries.size(); ++row) {
        result.page.entries.push_back({entries.number(row, 0), entries.number(row, 1),
                                       Payload(std::string(entries.text(row, 2)))});
    }
    const auto available = entries.size() == 0 ? 0 : entries.number(0, 3);
    result.page.is_last = available < page_rows && entries.size() == available;
    const auto& owner = answers[1];
    if (owner.size() > 0) {
        result.page.owner = {owner.number(0, 0),
                             {std::string(owner.text(0, 1)), std::string(owner.text(0, 2))}};
    }
    const auto& members = answers[2];
    for (std::size_t i = 0; i < members.size(); ++i) {
        auto& list = members.number(i, 4) == 1 ? result.page.lost_members : result.page.members;
        list.push_back(member_in(members, i));
    }
    return result;
}

// ---- The second connection ---------------------------------------------------------------------

template <class Use>
auto PostgresDatabase::with_archive(Use use) {
    const std::lock_guard lock(mutex_);
    try {
        if (archive_ == nullptr) {
            archive_ = std::make_unique<PostgresConnection>(url_, interrupted_);
        }
        return use(*archive_);
    } catch (const PostgresError&) {
        archive_.reset();
        throw;
    }
}

std::vector<Member> PostgresDatabase::recent_members() {
    const auto rows = with_archive([](PostgresConnection& connection) {
        return std::move(connection.run({{recent_members_sql}}).front());
    });
    std::vector<Member> members;
    for (std::size_t i = 0; i < rows.size(); ++i) members.push_back(member_in(rows, i));
    return members;
}

void PostgresDatabase::read(Index first, Index last, const CommandLog::Visit& visit) {
    while (first <= last) {
        // The visitor runs without the lock.
        const auto rows = with_archive([first](PostgresConnection& connection) {
            return std::move(connection.run({{entries_sql, {Value::number(first)}}}).front());
        });
        if (rows.size() == 0) break;
        for (std::size_t row = 0; row < rows.size() && first <= last; ++row, ++first) {
            if (rows.number(row, 0) != first) {
                throw std::runtime_error("entry " + std::to_string(first) +
                                         " of the log is missing");
            }
            visit({first, rows.number(row, 1), Payload(std::string(rows.text(row, 2)))});
        }
    }
    if (first > last) return;
    throw std::runtime_error("entry " + std::to_string(first) + " of the log is missing");
}

std::optional<CommandLog::Snapshot> PostgresDatabase::read_snapshot() {
    return with_archive([](PostgresConnection& connection) -> std::optional<CommandLog::Snapshot> {
        for (int tries = 0; tries < snapshot_tries; ++tries) {
            const auto newest = std::move(connection.run({{newest_snapshot_sql}}).front());
            if (newest.size() == 0) return std::nullopt;
            CommandLog::Snapshot snapshot{newest.number(0, 0), {}};
            const std::uint64_t pieces = newest.number(0, 1);
            std::uint64_t piece = 0;
            for (; piece < pieces; ++piece) {
                const auto rows =
                    std::move(connection
                                  .run({{snapshot_piece_sql,
                                         {Value::number(snapshot.index), Value::number(piece)}}})
                                  .front());
                if (rows.size() == 0) break;  // a newer one has replaced it
                snapshot.state += rows.text(0, 0);
            }
            if (piece < pieces) continue;
            if (matches_its_hash(connection, snapshot, pieces)) return snapshot;
            service_logger("log")->warn(
                "the snapshot at entry {} is damaged; the state is built again from the log, and "
                "nothing is lost. Check the database's disk",
                snapshot.index);
            connection.run({{drop_snapshots_sql, {Value::number(snapshot.index + 1)}}});
            return std::nullopt;
        }
        throw std::runtime_error("the snapshot was replaced while it was read");
    });
}

void PostgresDatabase::store_snapshot(Position position, const std::string& state) {
    with_archive([position, &state](PostgresConnection& connection) {
        const std::uint64_t pieces =
            std::max<std::uint64_t>(1, (state.size() - 1) / snapshot_piece_bytes + 1);
        connection.run_script("BEGIN");
        const std::string hash = sha256_text(state);
        for (std::uint64_t piece = 0; piece <= pieces; ++piece) {
            const auto part = piece == pieces
                                  ? std::string_view(hash)
                                  : std::string_view(state).substr(piece * snapshot_piece_bytes,
                                                                   snapshot_piece_bytes);
            connection.run(
                {{store_piece_sql,
                  {Value::number(position.index), Value::number(piece), Value::number(pieces),
                   Value::number(position.epoch), Value::text(part)}}});
        }
        connection.run({{drop_snapshots_sql, {Value::number(position.index)}}});
        connection.run_script("COMMIT");
    });
}

Index PostgresDatabase::store_events(Index after, Index through, const std::string& events) {
    return with_archive([&](PostgresConnection& connection) {
        const std::string json = connection.storable(without_zeros("[" + events + "]"));
        const auto answers = connection.run(
            {{derived_sql},
             {store_events_sql, {Value::number(after), Value::number(through), Value::text(json)}},
             {log_sql}});
        return answers.back().number(0, 2);
    });
}

void PostgresDatabase::store_ledgers(Index index, const std::string& parties) {
    with_archive([&](PostgresConnection& connection) {
        const std::string json = connection.storable(without_zeros("[" + parties + "]"));
        connection.run(
            {{derived_sql}, {store_ledgers_sql, {Value::number(index), Value::text(json)}}});
    });
}

// ---- For `gavel import` ------------------------------------------------------------------------

void PostgresDatabase::import(const std::string& log_id, const NextRecord& next) {
    with_archive([&](PostgresConnection& connection) {
        begin_tables(connection, log_id);
        Insert batch{{}, imported_epoch, {}, false};
        std::size_t bytes = 0;
        const auto insert_batch = [&] {
            if (!batch.records.empty()) insert(connection, batch, {});
            batch.after = {batch.after.index + batch.records.size(), imported_epoch};
            batch.records.clear();
            bytes = 0;
        };
        while (auto record = next()) {
            bytes += record->size();
            batch.records.emplace_back(std::move(*record));
            if (batch.records.size() == page_rows || bytes >= snapshot_piece_bytes) insert_batch();
        }
        insert_batch();
        connection.run({{import_epoch_sql, {Value::number(imported_epoch)}}});
        connection.run_script("COMMIT");
    });
}

}  // namespace gavel::table_log
