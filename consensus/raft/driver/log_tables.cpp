#include "consensus/raft/driver/log_tables.h"

#include <array>
#include <bit>
#include <cassert>

#include "common/base/bytes.h"
#include "common/limits.h"
#include "common/storage/compression.h"
#include "consensus/raft/membership.h"
#include "consensus/raft/message.h"

// The tables:
//
//     meta     small records by name
//     entries  the newest entries; `crc` is the checksum of the log up to the entry. Many commands
//              that were written together share the row of the last one: a row takes ten times as
//              long as a command in it
//     blocks   all entries before them, compressed; `term` and `crc` are of the last entry. If old
//              blocks were dropped, the last of them is still there without its entries, because
//              the next checksum continues its own
//
// A block has the numbers of its entries as columns, then their payloads. It needs no checksum for
// each entry: those of a whole block lead from the checksum before it to its own.

namespace gavel::raft {

const char* const after_damage =
    "; restore a single machine from a backup, to which gavel backup --offline may first add the "
    "newest bids (docs/operators/restore.md, \"A damaged log\"); a node of a cluster has lost its "
    "votes and must join again under a new id (remove it from the cluster, move its data folder "
    "away and "
    "keep it, add the node)";

namespace {

constexpr const char* log_start_record = "log_start";
// Most of a block of bids is random keys, so level 3 takes half as long again and saves nothing.
constexpr int block_level = 1;
// A block ends with the entry that reaches the limit of a page.
constexpr std::size_t max_block_bytes =
    gavel::limits::raft_read_page_bytes + limits::max_entry_bytes + 1024 * 1024;
// The `kind` of a row with several commands of one term. Its payload has their number, then each
// payload after its length.
constexpr std::int64_t several_commands = 3;
constexpr std::ptrdiff_t fewest_in_a_row = 8;        // fewer commands have rows of their own
constexpr std::size_t shared_row_bytes = 64 * 1024;  // a row ends with the command that reaches it

}  // namespace

void throw_damaged(const Database& database, const std::string& what) {
    throw StorageDamaged(database.path() + ": " + what + after_damage);
}

// ---- records by name ---------------------------------------------------------------------------

std::string two_numbers(std::uint64_t first, std::uint64_t second) {
    ByteWriter out;
    out.u64(first);
    out.u64(second);
    return out.take();
}

std::pair<std::uint64_t, std::uint64_t> read_two_numbers(std::string_view bytes) {
    ByteReader in(bytes);
    const auto first = in.u64();
    const auto second = in.u64();
    in.expect_end();
    return {first, second};
}

namespace {

std::uint32_t checksum_of(const std::string& name, std::string_view value) {
    // The zero after the name separates it from the value.
    return crc32(value, crc32(std::string_view(name.c_str(), name.size() + 1)));
}

}  // namespace

std::optional<std::string> find_record(Database& database, const std::string& name) {
    Statement row(database, "SELECT value, crc FROM meta WHERE name = ?");
    if (!row.bind_text(1, name).step()) return std::nullopt;
    std::string value(row.column_bytes(0));
    if (row.column_int(1) != checksum_of(name, value)) {
        throw_damaged(database, "the checksum of the record \"" + name + "\" is wrong");
    }
    return value;
}

std::string read_record(Database& database, const std::string& name) {
    auto value = find_record(database, name);
    if (!value) throw_damaged(database, "the record \"" + name + "\" is missing");
    return std::move(*value);
}

void put_record(Database& database, const std::string& name, std::string_view value) {
    const std::uint64_t checksum = checksum_of(name, value);
    Statement(database, "INSERT OR REPLACE INTO meta(name, value, crc) VALUES(?, ?, ?)")
        .bind_text(1, name)
        .bind_blob(2, value)
        .bind(3, checksum)
        .run();
}

// ---- the log -----------------------------------------------------------------------------------

namespace {

LogEnd end_of_empty_log(const LogPosition& start) {
    return {start, crc32(two_numbers(start.index, start.term))};
}

LogEnd end_after(const LogEnd& end, const Entry& entry) {
    // The bytes that a ByteWriter would write, without its allocation.
    struct [[gnu::packed]] Header {
        std::uint64_t index;
        std::uint64_t term;
        std::uint8_t kind;
        std::uint32_t size;
    };
    const auto header = std::bit_cast<std::array<char, sizeof(Header)>>(
        Header{entry.index, entry.term, static_cast<std::uint8_t>(entry.kind),
               static_cast<std::uint32_t>(entry.payload.size())});
    const auto checksum = crc32({header.data(), header.size()}, end.checksum);
    return {entry.position(), crc32(entry.payload.view(), checksum)};
}

std::string name_of_entry(Index index) {
    return "entry " + std::to_string(index);
}

[[noreturn]] void throw_altered(const Database& database, Index index) {
    throw_damaged(database, name_of_entry(index) +
                                " does not match its checksum: it, or one before it, was altered");
}

// `start` must be read after the entry was missing: a snapshot that replaces entries moves the
// start forward in the same transaction.
[[noreturn]] void throw_missing(const Database& database, Index index, const LogPosition& start) {
    if (index > start.index) throw_damaged(database, name_of_entry(index) + " is missing");
    throw EntriesGone(database.path() + ": " + name_of_entry(index) +
                      " is not stored: a snapshot replaced all entries up to " +
                      std::to_string(start.index));
}

// ---- blocks ------------------------------------------------------------------------------------

template <class Number>
void write_numbers(ByteWriter& out, const std::vector<Entry>& entries, Number number) {
    std::vector<std::uint64_t> numbers;
    numbers.reserve(entries.size());
    for (const auto& entry : entries) numbers.push_back(number(entry));
    write_column(out, numbers);
}

std::string encode_block(const std::vector<Entry>& entries) {
    constexpr std::size_t usual_number_bytes = 8;  // of an entry
    std::size_t bytes = entries.size() * usual_number_bytes;
    for (const auto& entry : entries) bytes += entry.payload.size();
    ByteWriter out;
    out.reserve(bytes);
    out.u32(static_cast<std::uint32_t>(entries.size()));
    write_numbers(out, entries, [](const Entry& entry) { return entry.term; });
    write_numbers(out, entries,
                  [](const Entry& entry) { return static_cast<std::uint64_t>(entry.kind); });
    write_numbers(out, entries, [](const Entry& entry) { return entry.payload.size(); });
    for (const auto& entry : entries) out.raw(entry.payload.view());
    return compress(out.bytes(), block_level);
}

std::vector<Entry> decode_block(std::string_view block, Index first) {
    const std::string plain = decompress(block, max_block_bytes);
    ByteReader in(plain);
    const std::size_t count = in.count(1);  // the term has a byte, since it is not 0
    const auto terms = read_column(in, count);
    const auto kinds = read_column(in, count);
    const auto sizes = read_column(in, count);
    std::vector<Entry> entries;
    entries.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
        entries.push_back({first + i, terms[i], static_cast<EntryKind>(kinds[i]),
                           Payload(std::string(in.raw(sizes[i])))});
    }
    in.expect_end();
    return entries;
}

bool has_membership(std::string_view block) {
    const std::string plain = decompress(block, max_block_bytes);
    ByteReader in(plain);
    const std::size_t count = in.count(1);
    read_column(in, count);  // the terms
    const auto kinds = read_column(in, count);
    return std::find(kinds.begin(), kinds.end(),
                     static_cast<std::uint64_t>(EntryKind::membership)) != kinds.end();
}

// The block with this entry.
std::optional<PackedEntries> find_block(Database& database, Index index) {
    Statement row(database,
                  "SELECT first_idx, last_idx, term, crc, entries FROM blocks WHERE last_idx >= ?"
                  " ORDER BY last_idx LIMIT 1");
    if (!row.bind(1, index).step()) return std::nullopt;
    const auto first = static_cast<Index>(row.column_int(0));
    if (first > index) return std::nullopt;
    return PackedEntries{
        first,
        {static_cast<Index>(row.column_int(1)), static_cast<Term>(row.column_int(2))},
        static_cast<std::uint32_t>(row.column_int(3)),
        std::string(row.column_bytes(4))};
}

struct CheckedEntry {
    Entry entry;
    LogEnd end;  // of the log up to the entry
};

std::vector<CheckedEntry> read_block(Database& database, const PackedEntries& block) {
    std::vector<CheckedEntry> checked;
    try {
        auto end = end_at(database, block.first - 1);
        for (auto& entry : decode_block(block.bytes, block.first)) {
            end = end_after(end, entry);
            checked.push_back({std::move(entry), end});
        }
        if (end.last == block.last && end.checksum == block.checksum) return checked;
    } catch (const MalformedBytes&) {  // an altered block
    }
    throw_damaged(database, "the block with the entries " + std::to_string(block.first) + " to " +
                                std::to_string(block.last.index) +
                                " does not match its checksum: it, or one before it, was altered");
}

}  // namespace

// ---- rows of entries ---------------------------------------------------------------------------

namespace {

constexpr const char* columns_of_entries = "idx, term, kind, crc, payload";

// The entries in a row with columns_of_entries.
std::vector<Entry> entries_in(const Database& database, const Statement& row) {
    const auto last = static_cast<Index>(row.column_int(0));
    const auto term = static_cast<Term>(row.column_int(1));
    const std::int64_t kind = row.column_int(2);
    const std::string_view payload = row.column_bytes(4);
    if (kind != several_commands) {
        return {{last, term, static_cast<EntryKind>(kind), Payload(std::string(payload))}};
    }
    std::vector<Entry> entries;
    try {
        ByteReader in(payload);
        const std::size_t count = in.count(sizeof(std::uint32_t));
        if (count == 0 || count > last) throw MalformedBytes("a row has no entry, or too many");
        entries.reserve(count);
        for (Index index = last - count + 1; index <= last; ++index) {
            entries.push_back({index, term, EntryKind::command, Payload(in.text())});
        }
        in.expect_end();
    } catch (const MalformedBytes&) {
        throw_altered(database, last);
    }
    return entries;
}

// The first entry in the row of this entry. Nothing if no row has it.
std::optional<Index> begin_of_row(Database& database, Index index) {
    static const std::string sql = std::string("SELECT ") + columns_of_entries +
                                   " FROM entries WHERE idx >= ? ORDER BY idx LIMIT 1";
    Statement row(database, sql);
    if (!row.bind(1, index).step()) return std::nullopt;
    const Index first = entries_in(database, row).front().index;
    return first <= index ? std::optional(first) : std::nullopt;
}

}  // namespace

// ---- reading -----------------------------------------------------------------------------------

void create_log(Database& database) {
    database.execute(
        "CREATE TABLE meta(name TEXT PRIMARY KEY, value BLOB NOT NULL, crc INTEGER NOT NULL)"
        " WITHOUT ROWID;"
        "CREATE TABLE entries(idx INTEGER PRIMARY KEY, term INTEGER NOT NULL,"
        " kind INTEGER NOT NULL, crc INTEGER NOT NULL, payload BLOB NOT NULL)");
    add_blocks(database, false);
    restart_log(database, {});
}

void add_blocks(Database& database, bool temporary) {
    database.execute(std::string(temporary ? "CREATE TEMP" : "CREATE") +
                     " TABLE blocks(last_idx INTEGER PRIMARY KEY, first_idx INTEGER NOT NULL,"
                     " term INTEGER NOT NULL, crc INTEGER NOT NULL, entries BLOB NOT NULL)");
}

namespace {

// Reads entries that follow `end` and are in no block, checks them and moves `end`. After the limit
// it reads the rest of a row.
std::vector<Entry> read_rows(Database& database, LogEnd& end, Index last, std::size_t max_entries) {
    static const std::string sql =
        std::string("SELECT ") + columns_of_entries + " FROM entries WHERE idx > ? ORDER BY idx";
    std::vector<Entry> page;
    std::size_t bytes = 0;
    Statement rows(database, sql);
    rows.bind(1, end.last.index);
    while (end.last.index < last && page.size() < max_entries &&
           bytes < gavel::limits::raft_read_page_bytes && rows.step()) {
        const Term term_before = end.last.term;
        LogEnd end_of_row = end;
        for (auto& entry : entries_in(database, rows)) {
            if (entry.index <= end_of_row.last.index) continue;
            if (entry.index != end_of_row.last.index + 1) return page;
            end_of_row = end_after(end_of_row, entry);
            if (entry.kind == EntryKind::membership) Membership::decode(entry.payload.view());
            if (entry.index > last) continue;
            end = end_of_row;
            bytes += entry.cost_bytes();
            page.push_back(std::move(entry));
        }
        const std::int64_t kind = rows.column_int(2);
        if (end_of_row.checksum != rows.column_int(3) || end_of_row.last.term < term_before ||
            kind < 0 || kind > several_commands) {
            throw_altered(database, end_of_row.last.index);
        }
    }
    return page;
}

}  // namespace

LogPosition log_start(Database& database) {
    const auto [index, term] = read_two_numbers(read_record(database, log_start_record));
    return {index, term};
}

// Another connection may move entries into a block at any time. So each function below looks for an
// entry outside of the blocks first.
LogEnd end_at(Database& database, Index index) {
    {
        Statement row(database,
                      "SELECT term, crc FROM entries WHERE idx = ?1"
                      " UNION ALL SELECT term, crc FROM blocks WHERE last_idx = ?1");
        if (row.bind(1, index).step()) {
            return {{index, static_cast<Term>(row.column_int(0))},
                    static_cast<std::uint32_t>(row.column_int(1))};
        }
    }
    if (const auto first = begin_of_row(database, index)) {
        LogEnd end = end_at(database, *first - 1);
        read_rows(database, end, index, index - *first + 1);
        if (end.last.index == index) return end;
    }
    if (const auto block = find_block(database, index)) {
        return read_block(database, *block)[index - block->first].end;
    }
    const auto start = log_start(database);
    if (index != start.index) throw_missing(database, index, start);
    return end_of_empty_log(start);
}

LogEnd log_end(Database& database) {
    Statement last(database,
                   "SELECT coalesce((SELECT max(idx) FROM entries),"
                   " (SELECT max(last_idx) FROM blocks))");
    last.step();
    if (last.column_is_null(0)) return end_of_empty_log(log_start(database));
    return end_at(database, static_cast<Index>(last.column_int(0)));
}

namespace {

// Reads the next entries after `end`, checks them and moves `end`.
std::vector<Entry> read_page(Database& database, LogEnd& end, Index last) {
    auto page = read_rows(database, end, last, gavel::limits::raft_read_page_entries);
    if (!page.empty()) return page;
    const auto next = end.last.index + 1;
    const auto block = find_block(database, next);
    if (!block) throw_missing(database, next, log_start(database));
    for (auto& checked : read_block(database, *block)) {
        if (checked.entry.index < next || checked.entry.index > last) continue;
        end = checked.end;
        page.push_back(std::move(checked.entry));
    }
    return page;
}

}  // namespace

void visit_entries(Database& database, Index first, Index last, const RaftStorage::Visit& visit) {
    if (first > last) return;
    const auto start = log_start(database);
    if (first <= start.index) throw_missing(database, first, start);
    auto end = end_at(database, first - 1);
    while (end.last.index < last) {
        for (const auto& entry : read_page(database, end, last)) visit(entry);
    }
}

std::optional<Membership> find_membership(Database& database, Index after) {
    {
        Statement newest(database,
                         "SELECT payload FROM entries WHERE kind = ? AND idx > ?"
                         " ORDER BY idx DESC LIMIT 1");
        newest.bind(1, static_cast<std::uint64_t>(EntryKind::membership)).bind(2, after);
        if (newest.step()) return Membership::decode(newest.column_bytes(0));
    }
    Statement blocks(database,
                     "SELECT first_idx, entries FROM blocks WHERE last_idx > ?"
                     " ORDER BY last_idx DESC");
    blocks.bind(1, after);
    while (blocks.step()) {
        if (!has_membership(blocks.column_bytes(1))) continue;
        const auto first = static_cast<Index>(blocks.column_int(0));
        const auto entries = decode_block(blocks.column_bytes(1), first);
        for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
            if (entry->index <= after) break;
            if (entry->kind != EntryKind::membership) continue;
            return Membership::decode(entry->payload.view());
        }
    }
    return std::nullopt;
}

// ---- writing -----------------------------------------------------------------------------------

namespace {

using Entries = std::vector<Entry>::const_iterator;

// The end of the entries that share a row with the first one.
Entries end_of_row(Entries first, Entries end) {
    std::size_t bytes = 0;
    const Entries other = std::find_if(first, end, [&](const Entry& entry) {
        const bool is_full = bytes >= shared_row_bytes;
        bytes += entry.cost_bytes();
        return is_full || entry.kind != EntryKind::command || entry.term != first->term;
    });
    return other - first < fewest_in_a_row ? first + 1 : other;
}

std::string payload_of(Entries first, Entries end) {
    ByteWriter out;
    out.reserve(shared_row_bytes);
    out.u32(static_cast<std::uint32_t>(end - first));
    for (; first != end; ++first) out.text(first->payload.view());
    return out.take();
}

// Deletes all entries from `first` on. Returns the end of the log.
LogEnd truncate(Database& database, Index first) {
    const Index begin = begin_of_row(database, first).value_or(first);
    std::vector<Entry> kept;  // of a row that also has deleted ones
    visit_entries(database, begin, first - 1, [&](const Entry& entry) { kept.push_back(entry); });
    Statement(database, "DELETE FROM entries WHERE idx >= ?").bind(1, begin).run();
    const LogEnd end = end_at(database, begin - 1);
    return kept.empty() ? end : append_entries(database, end, kept);
}

}  // namespace

LogEnd append_entries(Database& database, LogEnd end, const std::vector<Entry>& entries) {
    const auto first = entries.front().index;
    if (first <= end.last.index) end = truncate(database, first);
    Statement insert(database,
                     "INSERT INTO entries(idx, term, kind, crc, payload) VALUES(?, ?, ?, ?, ?)");
    for (auto next = entries.begin(); next != entries.end();) {
        const auto row = next;
        next = end_of_row(row, entries.end());
        for (auto entry = row; entry != next; ++entry) {
            assert(entry->index == end.last.index + 1 && entry->term >= end.last.term);
            end = end_after(end, *entry);
        }
        const bool is_shared = next - row > 1;
        const std::string shared = is_shared ? payload_of(row, next) : "";
        insert.bind(1, end.last.index)
            .bind(2, end.last.term)
            .bind(3, is_shared ? several_commands : static_cast<std::int64_t>(row->kind))
            .bind(4, static_cast<std::uint64_t>(end.checksum))
            .bind_blob(5, is_shared ? shared : row->payload.view())
            .run();
    }
    return end;
}

LogEnd restart_log(Database& database, const LogPosition& start) {
    database.execute("DELETE FROM entries; DELETE FROM blocks");
    put_record(database, log_start_record, two_numbers(start.index, start.term));
    return end_of_empty_log(start);
}

void store_block(Database& database, const PackedEntries& block) {
    {
        Statement last(database, "SELECT 1 FROM entries WHERE idx = ? AND crc = ?");
        last.bind(1, block.last.index).bind(2, static_cast<std::uint64_t>(block.checksum));
        if (!last.step()) return;
    }
    Statement(database,
              "INSERT INTO blocks(last_idx, first_idx, term, crc, entries) VALUES(?, ?, ?, ?, ?)")
        .bind(1, block.last.index)
        .bind(2, block.first)
        .bind(3, block.last.term)
        .bind(4, static_cast<std::uint64_t>(block.checksum))
        .bind_blob(5, block.bytes)
        .run();
    Statement(database, "DELETE FROM entries WHERE idx <= ?").bind(1, block.last.index).run();
}

void drop_blocks(Database& database, Index through, std::size_t most) {
    LogPosition last;
    {
        Statement dropped(
            database,
            "SELECT last_idx, term FROM blocks WHERE last_idx <= ? AND first_idx <= last_idx"
            " ORDER BY last_idx LIMIT ?");
        dropped.bind(1, through).bind(2, most);
        while (dropped.step()) {
            last = {static_cast<Index>(dropped.column_int(0)),
                    static_cast<Term>(dropped.column_int(1))};
        }
    }
    if (last.index == 0) return;
    Statement(database, "DELETE FROM blocks WHERE last_idx < ?").bind(1, last.index).run();
    Statement(database,
              "UPDATE blocks SET first_idx = last_idx + 1, entries = x'' WHERE last_idx = ?")
        .bind(1, last.index)
        .run();
    put_record(database, log_start_record, two_numbers(last.index, last.term));
}

std::optional<PackedEntries> pack_entries(Database& database, Index through,
                                          std::uint64_t block_entries) {
    Index last = 0;  // of a row, since a block replaces whole ones
    Index first = 0;
    {
        Statement rows(database,
                       "SELECT (SELECT min(idx) FROM entries),"
                       " (SELECT max(idx) FROM entries WHERE idx <= ?)");
        rows.bind(1, through).step();
        last = static_cast<Index>(rows.column_int(1));
        first = begin_of_row(database, static_cast<Index>(rows.column_int(0))).value_or(0);
    }
    if (first == 0 || last < first + block_entries - 1) return std::nullopt;
    LogEnd end = end_at(database, first - 1);
    const auto entries = read_rows(database, end, last, block_entries);
    return PackedEntries{first, end.last, end.checksum, encode_block(entries)};
}

}  // namespace gavel::raft
