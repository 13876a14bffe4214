#include "common/storage/write_witness.h"

#include <cstddef>
#include <iterator>
#include <limits>
#include <utility>

namespace gavel {
namespace {

constexpr std::size_t smallest_page_bytes = 512;

}  // namespace

bool WriteWitness::Sample::overlaps(std::int64_t from, std::int64_t to) const {
    return from < offset + std::ssize(bytes) && offset < to;
}

bool WriteWitness::Sample::is_page() const {
    return bytes.size() >= smallest_page_bytes;
}

// The file gets a copy of its table of methods, and that copy is the base of this object.
WriteWitness::WriteWitness(sqlite3_file* file)
    : sqlite3_io_methods(*file->pMethods), file_(file), original_(file->pMethods) {
    xWrite = &write;
    xTruncate = &truncate;
    file_->pMethods = this;
}

WriteWitness::~WriteWitness() {
    file_->pMethods = original_;
}

WriteWitness& WriteWitness::of(sqlite3_file* file) {
    return *static_cast<WriteWitness*>(const_cast<sqlite3_io_methods*>(file->pMethods));
}

int WriteWitness::write(sqlite3_file* file, const void* bytes, int count, sqlite3_int64 offset) {
    WriteWitness& self = of(file);
    const std::lock_guard lock(self.mutex_);
    self.give_up(offset, offset + count);
    if (self.is_overwritten_) return SQLITE_IOERR_WRITE;
    if (!self.newer_) {
        Sample sample{offset, {static_cast<const char*>(bytes), static_cast<std::size_t>(count)}};
        // A page may be written with the content that it has, which an older copy has, too.
        if (!sample.is_page() || self.file_lacks(sample)) self.newer_ = std::move(sample);
    }
    const int result = self.original_->xWrite(file, bytes, count, offset);
    if (result != SQLITE_OK && self.newer_ && self.newer_->offset == offset) self.newer_.reset();
    return result;
}

int WriteWitness::truncate(sqlite3_file* file, sqlite3_int64 size) {
    WriteWitness& self = of(file);
    const std::lock_guard lock(self.mutex_);
    self.give_up(size, std::numeric_limits<std::int64_t>::max());
    return self.is_overwritten_ ? SQLITE_IOERR_TRUNCATE : self.original_->xTruncate(file, size);
}

void WriteWitness::give_up(std::int64_t from, std::int64_t to) {
    for (std::optional<Sample>* const sample : {&older_, &newer_}) {
        if (!*sample || !(*sample)->overlaps(from, to)) continue;
        is_overwritten_ = is_overwritten_ || file_lacks(**sample);
        sample->reset();
    }
}

bool WriteWitness::file_lacks(const Sample& sample) const {
    std::string found(sample.bytes.size(), '\0');
    const int result =
        original_->xRead(file_, found.data(), static_cast<int>(found.size()), sample.offset);
    return result == SQLITE_IOERR_SHORT_READ || (result == SQLITE_OK && found != sample.bytes);
}

bool WriteWitness::check() {
    if (older_ && file_lacks(*older_)) is_overwritten_ = true;
    if (!newer_) return is_overwritten_;
    older_ = std::exchange(newer_, std::nullopt);
    // A page is from a checkpoint, which may have ended long before this check.
    if (older_->is_page() && file_lacks(*older_)) is_overwritten_ = true;
    return is_overwritten_;
}

bool WriteWitness::is_overwritten() {
    const std::lock_guard lock(mutex_);
    return check();
}

bool WriteWitness::is_overwritten_unless_busy() {
    const std::unique_lock lock(mutex_, std::try_to_lock);
    return lock.owns_lock() && check();
}

}  // namespace gavel
