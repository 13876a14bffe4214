#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/storage/sqlite.h"
#include "services/auction/house/archive.h"
#include "services/auction/house/event_batch.h"
#include "services/auction/house/served_times.h"

namespace gavel::auction {

// The events of a batch as a compressed block of the store: uncompressed events were most of the
// data that a busy disk had to write.
std::string pack_events(const EventBatch& batch);
// Throws MalformedBytes when the block is damaged.
EventBatch unpack_events(std::string_view block);

// The events of the whole log on disk, so that views can start from any index without a replay, and
// the auctions that have left the book. They are derived data: writes are not synced, and lost
// events are made again from the log. The last block grows until it is full. One thread at a time.
//
// Functions that use the file throw StorageError; of the kind `corrupt` if it is damaged.
class EventStore {
  public:
    // The log and the last index of the store at this path; nothing when it cannot be read.
    struct Contents {
        std::string log_id;
        std::uint64_t reached_index = 0;
    };
    static std::optional<Contents> look_into(const std::string& path);

    // Opens, upgrades or creates it. A store of another log, or a damaged one, is set aside for an
    // empty one. Throws UnknownSchema for one of a newer version.
    EventStore(const std::string& path, const std::string& log_id);

    const std::string& path() const { return path_; }
    const std::string& log_id() const { return log_id_; }
    // `report` is called, on the thread that finds damage, before the error is thrown.
    void on_damage(std::function<void(const std::string& damage)> report) {
        on_damage_ = std::move(report);
    }

    // The store has all events up to this index.
    std::uint64_t reached_index() const { return reached_index_; }

    // Entries must be in log order; known ones are skipped.
    void append(const EventBatches& batches, std::uint64_t reached_index);
    // Appended events are on disk on return.
    void sync();

    // The store also keeps these times of the OutageWatch, which may be lost as events may.
    const ServedTimes& served_at_start() const { return served_at_start_; }
    void keep_served(const ServedTimes& times);

    // The events after entry `after` and up to `through`, in order. Stops at the entry that reaches
    // `max_events`.
    struct Stretch {
        std::uint64_t index = 0;  // the last entry whose events it has
        std::string events_json;  // with commas between
    };
    Stretch read(std::uint64_t after, std::uint64_t through, std::size_t max_events);

    // Any thread. It has a connection of its own, since the store can be busy for seconds.
    std::vector<LeftAuction> read_archive(
        const std::function<std::vector<LeftAuction>(Archive&)>& use);
    // Reads the whole file and throws if it is damaged. `stopping` ends it early. Any thread, but
    // not during replace_by().
    void check(const std::atomic<bool>& stopping) const;

    // Adds the entries that `other` lacks to it, and continues with its file. Returns the new name
    // of the present file.
    std::string replace_by(std::unique_ptr<EventStore> other);

  private:
    // Runs `work`, and reports the damage that it finds.
    template <class Work>
    auto watching(Work work) const;
    void open();
    void close();
    // After a failure of replace_by().
    void open_if_closed();
    void write(const EventBatches& batches, std::uint64_t reached_index);
    void copy_newer_to(EventStore& other);
    // Deletes all events.
    void create_tables();
    EventBatch read_last_block();
    // Replaces the shorter form of the block, which ended at `stored_index`; 0: there is none.
    void store(const EventBatch& block, std::uint64_t stored_index);

    std::string path_;
    std::string log_id_;
    std::unique_ptr<Database> database_;
    std::optional<Archive> archive_;
    std::optional<EventBatch> last_block_;  // nothing after a failed write: the file has it
    std::uint64_t reached_index_ = 0;
    ServedTimes served_at_start_;
    std::function<void(const std::string& damage)> on_damage_;
    std::mutex reader_mutex_;
    std::unique_ptr<Database> reader_;  // for read_archive()
    std::optional<Archive> read_archive_;
};

}  // namespace gavel::auction
