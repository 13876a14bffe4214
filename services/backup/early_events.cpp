#include "services/backup/early_events.h"

#include <memory>
#include <utility>

#include "common/base/bytes.h"
#include "common/storage/sqlite.h"
#include "services/auction/house/archive.h"
#include "services/auction/house/event_store.h"
#include "services/contract/limits.h"

// Each part consists of one letter, which identifies its kind, followed by its content. The archive
// parts come before the event parts.

namespace gavel {
namespace {

constexpr char archive_part = 'a';  // id, entry and state of each auction
constexpr char events_part = 'e';   // see pack_events()

auction::EventBatch events_through(const auction::EventBatch& block, std::uint64_t through) {
    auction::EventBatch batch;
    const auto& entries = block.entries();
    for (std::size_t i = 0; i < entries.size() && entries[i].index <= through; ++i) {
        batch.next_event(entries[i].index, entries[i].count) += block.json(i, i + 1);
    }
    return batch;
}

auction::EventBatch archive_in(std::string_view bytes) {
    auction::EventBatch batch;
    for (ByteReader in(bytes); !in.at_end();) {
        auction::LeftAuction left{in.u64(), in.u64(), in.text()};
        const std::uint64_t left_at = left.left_at;
        batch.add({left_at, {std::move(left)}});
    }
    return batch;
}

void store_part(auction::EventStore& store, std::string_view part) {
    const bool has_events = part.starts_with(events_part);
    if (!has_events && !part.starts_with(archive_part)) {
        throw MalformedBytes("a part of the events has an unknown kind");
    }
    const std::string_view content = part.substr(1);
    const auto batch = std::make_shared<const auction::EventBatch>(
        has_events ? auction::unpack_events(content) : archive_in(content));
    store.append({batch}, has_events ? batch->last_index() : 0);
}

}  // namespace

bool has_early_events(const std::string& path, const std::string& log_id, std::uint64_t through) {
    if (!database_exists(path)) return false;
    Database database(path, Database::Mode::read_only);
    Statement found(database,
                    "SELECT 1 FROM meta WHERE key = 'log_id' AND value = ?1 AND ?2 <="
                    " (SELECT CAST(value AS INTEGER) FROM meta WHERE key = 'reached_index')");
    return found.bind_text(1, log_id).bind(2, through).step();
}

void read_early_events(const std::string& path, std::uint64_t through,
                       const std::function<void(std::string_view part)>& visit) {
    Database database(path, Database::Mode::read_only);
    auction::Archive archive(database);
    for (std::uint64_t after = 0;;) {
        const auto page = archive.left_between(after, through, limits::archive_page_bytes);
        if (page.empty()) break;
        ByteWriter part(std::string(1, archive_part));
        for (const auto& left : page) {
            part.u64(left.id);
            part.u64(left.left_at);
            part.text(left.state);
        }
        visit(part.bytes());
        after = page.back().left_at;
    }
    for (Statement blocks(database, "SELECT entries FROM blocks ORDER BY last_idx");
         blocks.step();) {
        const auto batch = events_through(auction::unpack_events(blocks.column_bytes(0)), through);
        if (batch.is_empty()) break;
        visit(events_part + auction::pack_events(batch));
    }
}

void write_early_events(const std::string& path, const std::string& log_id, std::uint64_t through,
                        const std::function<std::optional<std::string>()>& next) {
    auction::EventStore store(path, log_id);
    while (const auto part = next()) store_part(store, *part);
    store.append({}, through);
    store.sync();
}

void copy_early_events(const std::string& path, const std::string& copy, const std::string& log_id,
                       std::uint64_t through) {
    auction::EventStore store(copy, log_id);
    read_early_events(path, through, [&store](std::string_view part) { store_part(store, part); });
    store.append({}, through);
    store.sync();
}

}  // namespace gavel
