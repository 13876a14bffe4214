#include "services/auction/house/event_store.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <limits>
#include <thread>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/text.h"
#include "common/logging/logging.h"
#include "common/storage/compression.h"
#include "common/storage/files.h"
#include "common/storage/held_files.h"
#include "common/storage/schema.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr int fastest_level = 1;
// A pruned log cannot make the file again. Version 3 writes the numbers of a block first. In older
// blocks the numbers of each entry precede its events, and its index is never 0. Version 4 has the
// ArchiveIndex.
const Schema events_schema{.migrations = {.oldest_version = 2, .steps = {"", ""}}};
constexpr std::uint64_t numbers_first_mark = 0;
// Larger blocks compress hardly better, and a page of the feed may need only a few entries.
constexpr std::size_t block_bytes = 128 * 1024;
// The next write compresses the last block again with its events, unless the block has this size.
constexpr std::size_t growing_block_bytes = 16 * 1024;
constexpr std::size_t checked_auctions_at_once = 100;

// The statements here are constant, so SQLite refuses one only if the stored schema or a key is
// altered. It has no error code for that.
bool is_damage(const StorageError& error) {
    constexpr std::array signs{"no such ",          "no column named",   "unsupported file format",
                               "constraint failed", "datatype mismatch", "already "};
    const std::string_view text = error.what();
    return error.kind() == StorageError::Kind::corrupt ||
           std::any_of(signs.begin(), signs.end(), [text](const char* sign) {
               return text.find(sign, text.find(" failed: ")) != std::string_view::npos;
           });
}

// The index is stored twice, since no checksum covers it. Release 0.2 stored it once.
std::string reached_text(std::uint64_t index) {
    return std::to_string(index) + " = " + std::to_string(index);
}

std::uint64_t read_reached_index(Database& database) {
    const std::string text =
        database.query_text("SELECT value FROM meta WHERE key = 'reached_index'");
    const auto index = parse_number<std::uint64_t>(text.substr(0, text.find(' ')));
    if (index && (text == reached_text(*index) || text == std::to_string(*index))) return *index;
    throw StorageError(StorageError::Kind::corrupt,
                       database.path() + ": the record of its last entry is damaged");
}

std::int64_t read_time_us(Database& database, const std::string& key) {
    const std::string text =
        database.query_text("SELECT value FROM meta WHERE key = '" + key + "'");
    return std::max<std::int64_t>(parse_number<std::int64_t>(text).value_or(0), 0);
}

// SQLite accepts any word as a type, and an altered INTEGER PRIMARY KEY is NULL in every row.
void check_keys(Database& database) {
    const std::string keys = database.query_text(
        "SELECT count(*) FROM (SELECT type, pk FROM pragma_table_info('blocks')"
        " UNION ALL SELECT type, pk FROM pragma_table_info('archive'))"
        " WHERE pk = 1 AND type = 'INTEGER'");
    if (keys == "2") return;
    throw StorageError(StorageError::Kind::corrupt, database.path() + ": its schema is damaged");
}

// The block in a row with the columns last_idx and entries.
EventBatch block_in(const Statement& row) {
    EventBatch block = unpack_events(row.column_bytes(1));
    if (block.last_index() == static_cast<std::uint64_t>(row.column_int(0))) return block;
    throw MalformedBytes("the block up to entry " + std::to_string(block.last_index()) +
                         " has another key");
}

// The index of many lots changes pages all over the file. With the usual cache, SQLite would write
// each of them many times within one transaction.
void use_large_cache(Database& database, bool is_large) {
    database.execute(is_large ? "PRAGMA cache_size=-65536" : "PRAGMA cache_size=-2000");  // KiB
}

constexpr const char* blocks_after_sql =
    "SELECT last_idx, entries FROM blocks WHERE last_idx > ? ORDER BY last_idx";

}  // namespace

std::string pack_events(const EventBatch& batch) {
    const auto& entries = batch.entries();
    std::vector<std::uint64_t> steps;
    std::vector<std::uint64_t> counts;
    std::vector<std::uint64_t> lengths;
    for (auto* column : {&steps, &counts, &lengths}) column->reserve(entries.size());
    std::uint64_t before = 0;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        steps.push_back(entries[i].index - std::exchange(before, entries[i].index));
        counts.push_back(entries[i].count);
        lengths.push_back(batch.json(i, i + 1).size());
    }
    ByteWriter plain;
    plain.reserve(batch.size_bytes());
    plain.u64(numbers_first_mark);
    plain.u32(static_cast<std::uint32_t>(entries.size()));
    for (const auto* column : {&steps, &counts, &lengths}) write_column(plain, *column);
    for (std::size_t i = 0; i < entries.size(); ++i) plain.raw(batch.json(i, i + 1));
    return compress(plain.bytes(), fastest_level);
}

EventBatch unpack_events(std::string_view block) {
    // A block has whole entries, and one entry can describe each lot of a sale.
    const std::string plain = decompress_any_size(block);
    ByteReader in(plain);
    EventBatch batch;
    std::uint64_t index = in.u64();
    if (index != numbers_first_mark) {
        for (;; index = in.u64()) {
            const auto count = in.u32();
            batch.next_event(index, count) += in.text_view();
            if (in.at_end()) return batch;
        }
    }
    const auto entries = in.count(1);  // an index has at least a byte
    const auto steps = read_column(in, entries);
    const auto counts = read_column(in, entries);
    const auto lengths = read_column(in, entries);
    for (std::size_t i = 0; i < entries; ++i) {
        index += steps[i];
        batch.next_event(index, static_cast<std::uint32_t>(counts[i])) += in.raw(lengths[i]);
    }
    in.expect_end();
    return batch;
}

std::optional<EventStore::Contents> EventStore::look_into(const std::string& path) {
    if (!database_exists(path)) return std::nullopt;
    try {
        Database database(path);
        events_schema.check(database);
        return Contents{database.query_text("SELECT value FROM meta WHERE key = 'log_id'"),
                        read_reached_index(database)};
    } catch (const std::exception&) {
        return std::nullopt;  // the constructor repairs or refuses it
    }
}

template <class Work>
auto EventStore::watching(Work work) const {
    std::string damage;
    try {
        return work();
    } catch (const StorageError& error) {
        if (!is_damage(error)) throw;
        damage = error.what();
    } catch (const MalformedBytes& error) {
        damage = path_ + " is damaged: " + error.what();
    }
    if (on_damage_) on_damage_(damage);
    throw StorageError(StorageError::Kind::corrupt, damage);
}

EventStore::EventStore(const std::string& path, const std::string& log_id)
    : path_(path), log_id_(log_id) {
    try {
        open();
        served_at_start_ = {read_time_us(*database_, "served_us"),
                            read_time_us(*database_, "gateway_served_us")};
    } catch (const StorageError& error) {
        if (!is_damage(error)) throw;
        close();
        // Its archive may have auctions that the log no longer has.
        service_logger("auction_service")
            ->warn("{}; it is kept as {}, and made again from the log", error.what(),
                   set_database_aside(path_));
        remove_database(path_);
        open();
    }
}

void EventStore::open() {
    database_ = std::make_unique<Database>(path_);
    const bool is_new = events_schema.check(*database_) == Schema::no_tables;
    make_private(path_);
    database_->execute("PRAGMA journal_mode=WAL");
    database_->execute("PRAGMA synchronous=NORMAL");
    HeldFiles::hold(*database_, static_cast<int>(limits::view_merge_pages));
    if (is_new) create_tables();
    events_schema.upgrade(*database_);
    if (database_->query_text("SELECT value FROM meta WHERE key = 'log_id'") != log_id_) {
        throw StorageError(StorageError::Kind::corrupt, path_ + ": it belongs to another log");
    }
    const std::uint64_t reached = read_reached_index(*database_);
    const bool has_archive = ArchiveIndex::exists_in(*database_);
    archive_.emplace(*database_);
    check_keys(*database_);
    use_large_cache(*database_, true);
    archive_->add_index();
    use_large_cache(*database_, false);
    if (!has_archive) sync();  // after a power loss there may be no room to create its tables again
    reached_index_ = reached;
    const std::lock_guard lock(reader_mutex_);
    reader_ = std::make_unique<Database>(path_);
    read_archive_.emplace(*reader_);
}

void EventStore::close() {
    const std::lock_guard lock(reader_mutex_);
    read_archive_.reset();
    reader_.reset();
    archive_.reset();
    database_.reset();
    last_block_.reset();
}

void EventStore::open_if_closed() {
    if (read_archive_) return;
    close();
    if (!database_exists(path_)) {
        throw StorageError(StorageError::Kind::other, path_ + " is missing; start again");
    }
    open();
}

void EventStore::create_tables() {
    Transaction transaction(*database_);
    database_->execute(
        "CREATE TABLE meta(key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
        "CREATE TABLE blocks(last_idx INTEGER PRIMARY KEY, entries BLOB NOT NULL);"
        "INSERT INTO meta(key, value) VALUES('reached_index', '0')");
    events_schema.mark(*database_);
    Statement insert(*database_, "INSERT INTO meta(key, value) VALUES('log_id', ?)");
    insert.bind_text(1, log_id_).run();
    transaction.commit();
    sync();  // after a power loss there may be no room to create it again
}

void EventStore::append(const EventBatches& batches, std::uint64_t reached_index) {
    open_if_closed();
    watching([&] { write(batches, std::max(reached_index, reached_index_)); });
}

void EventStore::write(const EventBatches& batches, std::uint64_t reached_index) {
    const bool archives =
        std::ranges::any_of(batches, [](const auto& batch) { return !batch->archive().empty(); });
    if (archives) use_large_cache(*database_, true);
    Transaction transaction(*database_);
    EventBatch block = last_block_ ? *std::exchange(last_block_, std::nullopt) : read_last_block();
    std::uint64_t stored_index = block.last_index();
    for (const auto& batch : batches) {
        const auto& entries = batch->entries();
        for (std::size_t i = 0; i < entries.size(); ++i) {
            if (entries[i].index <= reached_index_) continue;
            if (block.size_bytes() >= block_bytes) {
                store(block, std::exchange(stored_index, 0));
                block.clear();
                // A block takes some 100 microseconds; see PeriodicYield.
                std::this_thread::yield();
            }
            block.next_event(entries[i].index, entries[i].count) += batch->json(i, i + 1);
        }
        for (const auto& change : batch->archive()) {
            if (change.index <= reached_index_) continue;
            if (change.recalled != 0) archive_->remove(change.recalled);
            archive_->add(change.left);
        }
    }
    store(block, stored_index);
    Statement reached(*database_, "UPDATE meta SET value = ? WHERE key = 'reached_index'");
    const std::string value = reached_text(reached_index);
    reached.bind_text(1, value).run();
    transaction.commit();
    if (archives) use_large_cache(*database_, false);
    if (block.size_bytes() >= growing_block_bytes) block.clear();
    last_block_ = std::move(block);
    reached_index_ = reached_index;
}

EventBatch EventStore::read_last_block() {
    Statement last(*database_, "SELECT entries FROM blocks ORDER BY last_idx DESC LIMIT 1");
    try {
        if (last.step()) return unpack_events(last.column_bytes(0));
    } catch (const MalformedBytes&) {  // read() reports it
    }
    return {};
}

void EventStore::store(const EventBatch& block, std::uint64_t stored_index) {
    if (block.last_index() == stored_index) return;
    Statement(*database_, "DELETE FROM blocks WHERE last_idx = ?").bind(1, stored_index).run();
    const std::string packed = pack_events(block);
    Statement(*database_, "INSERT INTO blocks(last_idx, entries) VALUES(?, ?)")
        .bind(1, block.last_index())
        .bind_blob(2, packed)
        .run();
}

void EventStore::sync() {
    if (!database_) open_if_closed();
    // A checkpoint syncs the write-ahead log first. A long read, such as check(), can prevent both.
    if (database_->query_text("PRAGMA wal_checkpoint(FULL)") != "1") return;
    throw StorageError(StorageError::Kind::other, path_ + ": a reader delays the sync");
}

void EventStore::keep_served(const ServedTimes& times) {
    open_if_closed();
    Statement(*database_,
              "REPLACE INTO meta(key, value) VALUES('served_us', ?), ('gateway_served_us', ?)")
        .bind(1, times.direct_us)
        .bind(2, times.gateway_us)
        .run();
}

EventStore::Stretch EventStore::read(std::uint64_t after, std::uint64_t through,
                                     std::size_t max_events) {
    open_if_closed();
    return watching([&] {
        Stretch stretch{through, {}};
        Statement blocks(*database_, blocks_after_sql);
        blocks.bind(1, after);
        for (bool has_more = true; has_more && blocks.step();) {
            const EventBatch block = block_in(blocks);
            const EventBatch::Part part = block.part(after, through, max_events);
            if (!stretch.events_json.empty() && !part.json.empty()) stretch.events_json += ',';
            stretch.events_json += part.json;
            if (stretch.events_json.size() >= limits::feed_page_bytes) max_events = 0;
            if (max_events == 0) stretch.index = part.index;
            has_more = max_events > 0 && block.last_index() < through;
        }
        return stretch;
    });
}

std::vector<LeftAuction> EventStore::read_archive(
    const std::function<std::vector<LeftAuction>(Archive&)>& use) {
    const std::lock_guard lock(reader_mutex_);
    if (!read_archive_) throw StorageError(StorageError::Kind::other, path_ + " is being replaced");
    return watching([&] { return use(*read_archive_); });
}

// ---- Damage ------------------------------------------------------------------------------------

// SQLite compares the other columns of the archive with its indexes.
void EventStore::check(const std::atomic<bool>& stopping) const {
    watching([&] {
        Database database(path_, Database::Mode::read_only);
        std::string verdict = database.query_text("PRAGMA integrity_check(1)");
        std::replace(verdict.begin(), verdict.end(), '\n', ' ');
        if (verdict != "ok") throw MalformedBytes(verdict);
        // Short reads, because each one delays the merge of the write-ahead log.
        for (std::uint64_t after = 0; !stopping;) {
            Statement next(database, blocks_after_sql);
            if (!next.bind(1, after).step()) break;
            after = block_in(next).last_index();
        }
        Archive archive(database);
        std::optional<std::int64_t> next = std::numeric_limits<std::int64_t>::min();
        while (next && !stopping) next = archive.check(*next, checked_auctions_at_once);
    });
}

void EventStore::copy_newer_to(EventStore& other) {
    const auto copy = [&](EventBatch batch, std::uint64_t through) {
        constexpr std::size_t any_size = std::numeric_limits<std::size_t>::max();
        for (auto& left : archive_->left_between(other.reached_index_, through, any_size)) {
            batch.add({left.left_at, {std::move(left)}});
        }
        other.append({std::make_shared<EventBatch>(std::move(batch))}, through);
    };
    Statement blocks(*database_, blocks_after_sql);
    blocks.bind(1, other.reached_index_);
    while (blocks.step()) copy(block_in(blocks), static_cast<std::uint64_t>(blocks.column_int(0)));
    copy({}, reached_index_);
}

std::string EventStore::replace_by(std::unique_ptr<EventStore> other) {
    open_if_closed();
    if (other->reached_index_ < reached_index_) copy_newer_to(*other);
    other->sync();  // the file is complete without its write-ahead log
    const std::string other_path = other->path_;
    other.reset();
    close();
    std::string aside = set_database_aside(path_);
    if (database_exists(path_)) {
        throw StorageError(StorageError::Kind::other, path_ + " cannot be renamed");
    }
    remove_database(path_);
    std::filesystem::rename(other_path, path_);
    open();
    return aside;
}

}  // namespace gavel::auction
