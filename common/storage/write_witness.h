#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

namespace gavel {

// Notices that another program has overwritten an open file of SQLite, as `cp` does.
//
// Such a file keeps its inode, and its times also change with `touch` and `chown`, so only its
// content tells. The witness sees SQLite's writes, and keeps the first one after each check as a
// sample. A copy that was made before that write lacks the sample.
//
// Any thread. Borrows the file, and must be destroyed before SQLite closes it.
class WriteWitness : private sqlite3_io_methods {
  public:
    explicit WriteWitness(sqlite3_file* file);
    ~WriteWitness();
    WriteWitness(const WriteWitness&) = delete;
    WriteWitness& operator=(const WriteWitness&) = delete;

    // Reads one sample, or two after a checkpoint. Once it is true, all writes to the file fail.
    bool is_overwritten();
    // The same, but it does not wait for a write that is under way, which may hang.
    bool is_overwritten_unless_busy();

  private:
    struct Sample {
        std::int64_t offset = 0;
        std::string bytes;

        bool overlaps(std::int64_t from, std::int64_t to) const;
        // Any other write is a header in the write-ahead log. Its salt and its checksum make it
        // differ from all that the file had before.
        bool is_page() const;
    };

    static WriteWitness& of(sqlite3_file* file);
    static int write(sqlite3_file* file, const void* bytes, int count, sqlite3_int64 offset);
    static int truncate(sqlite3_file* file, sqlite3_int64 size);

    // These require the mutex.
    bool check();
    // False also if the disk cannot be read, which is reported by SQLite's own reads.
    bool file_lacks(const Sample& sample) const;
    // Checks the samples in this range for the last time.
    void give_up(std::int64_t from, std::int64_t to);

    sqlite3_file* const file_;
    const sqlite3_io_methods* const original_;
    std::mutex mutex_;
    // The newer sample may have been written on top of a foreign copy, so a check reads the older.
    std::optional<Sample> older_;
    std::optional<Sample> newer_;  // written since the last check
    bool is_overwritten_ = false;
};

}  // namespace gavel
