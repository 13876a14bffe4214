#include "common/storage/held_files.h"

#include <fcntl.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <map>
#include <mutex>
#include <utility>

#include "common/storage/files.h"
#include "common/storage/sqlite.h"
#include "common/storage/write_witness.h"

namespace gavel {
namespace {

constexpr std::size_t copied_bytes_at_once = std::size_t{1} << 20;

// The owner of a database may rename it as soon as it has closed it. So other threads check paths
// only while they have the mutex, which release() needs too.
struct Table {
    std::mutex mutex;
    std::map<sqlite3*, std::shared_ptr<HeldFiles>> by_connection;
};

Table& table() {
    static Table of_process;
    return of_process;
}

// SQLite puts these files beside the target, if the database is a symbolic link.
std::string path_beside(const Database& database, const char* suffix) {
    return sqlite3_db_filename(database.handle(), "main") + std::string(suffix);
}

sqlite3_file* open_file_of(const Database& database, int pointer_operation) {
    sqlite3_file* file = nullptr;
    sqlite3_file_control(database.handle(), "main", pointer_operation, static_cast<void*>(&file));
    return file;
}

// The field iChange in the header of the shared memory (sqlite.org/walformat.html, section 2.1).
// SQLite maps that header for as long as the connection is open.
std::uint32_t& commit_counter_of(const Database& database) {
    constexpr int region_bytes = 32'768;
    constexpr std::size_t word_of_counter = 2;
    sqlite3_file* const file = open_file_of(database, SQLITE_FCNTL_FILE_POINTER);
    volatile void* region = nullptr;
    const int result = file->pMethods->xShmMap(file, 0, region_bytes, 0, &region);
    if (result != SQLITE_OK || region == nullptr) {
        // Without a region SQLite has no write-ahead log, and would not close what was just opened.
        if (result == SQLITE_OK) file->pMethods->xShmUnmap(file, 0);
        throw StorageError(StorageError::Kind::other, database.path() + "-shm cannot be mapped");
    }
    return static_cast<std::uint32_t*>(const_cast<void*>(region))[word_of_counter];
}

}  // namespace

struct HeldFiles::Contents {
    explicit Contents(const Database& open)
        : counter(commit_counter_of(open)),
          commits(counter.load()),
          database(open_file_of(open, SQLITE_FCNTL_FILE_POINTER)),
          log(open_file_of(open, SQLITE_FCNTL_JOURNAL_POINTER)) {}

    const std::atomic_ref<std::uint32_t> counter;
    std::atomic<std::uint32_t> commits;  // the counter after the last commit of this connection
    WriteWitness database;
    WriteWitness log;
};

HeldFiles::File::File(std::string name)
    : path(std::move(name)), held(::open(path.c_str(), O_PATH | O_CLOEXEC)) {
    struct stat status {};
    if (!held.valid() || ::fstat(held.get(), &status) != 0) return;
    device = status.st_dev;
    inode = status.st_ino;
}

// Asks only for the inode. After a question for its times, the kernel would record the time of the
// file's next write more exactly, at the cost of that write.
bool HeldFiles::File::is_replaced() const {
    if (!held.valid()) return false;
    struct statx status {};
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_INO, &status) != 0) {
        return errno == ENOENT || errno == ENOTDIR || errno == ELOOP || errno == ESTALE;
    }
    return status.stx_ino != inode || makedev(status.stx_dev_major, status.stx_dev_minor) != device;
}

std::string HeldFiles::File::open_path() const {
    return "/proc/self/fd/" + std::to_string(held.get());
}

HeldFiles::HeldFiles(const Database& database, int checkpoint_pages)
    : given_path_(database.path()),
      checkpoint_pages_(checkpoint_pages),
      database_(std::filesystem::absolute(given_path_).string()),
      log_(path_beside(database, "-wal")),
      shared_memory_(path_beside(database, "-shm")),
      lock_(database_.path + ".lock"),
      contents_(std::make_unique<Contents>(database)) {}

HeldFiles::~HeldFiles() = default;

void HeldFiles::hold(Database& database, int checkpoint_pages) {
    sqlite3* const connection = database.handle();
    sqlite3_wal_autocheckpoint(connection, checkpoint_pages);
    int has_moved = 0;
    if (sqlite3_file_control(connection, "main", SQLITE_FCNTL_HAS_MOVED, &has_moved) != SQLITE_OK) {
        return;
    }
    release(connection);                           // a file can have only one witness
    database.query_text("PRAGMA schema_version");  // the first read creates the write-ahead log
    const auto files = std::make_shared<HeldFiles>(database, checkpoint_pages);
    if (has_moved != 0) files->replaced_ = &files->database_;
    sqlite3_commit_hook(connection, &before_commit, files.get());
    sqlite3_wal_hook(connection, &after_commit, files.get());
    const std::lock_guard lock(table().mutex);
    table().by_connection[connection] = files;
}

bool HeldFiles::release(sqlite3* connection) {
    std::unique_lock lock(table().mutex);
    const auto entry = table().by_connection.extract(connection);
    lock.unlock();
    if (entry.empty()) return false;
    sqlite3_commit_hook(connection, nullptr, nullptr);
    sqlite3_wal_hook(connection, nullptr, nullptr);
    HeldFiles& files = *entry.mapped();
    files.check_shared_memory();
    files.check_contents(&WriteWitness::is_overwritten);
    files.contents_.reset();
    const bool has_database_moved = files.database_.is_replaced();
    files.has_moved_ = has_database_moved || files.log_.is_replaced();
    return files.is_overwritten_ || has_database_moved;
}

std::optional<std::string> HeldFiles::obstacle_of(sqlite3* connection) {
    const std::lock_guard lock(table().mutex);
    const auto found = table().by_connection.find(connection);
    if (found == table().by_connection.end()) return std::nullopt;
    const File* const replaced = found->second->replaced_;
    return replaced != nullptr ? std::optional(replaced->path) : std::nullopt;
}

std::optional<HeldFiles::Replacement> HeldFiles::find_replacement(
    const std::vector<std::string>& databases) {
    Replacement found;
    const std::lock_guard lock(table().mutex);
    for (const auto& [connection, files] : table().by_connection) {
        if (std::ranges::find(databases, files->given_path_) == databases.end()) continue;
        found.all.push_back(files);
        files->check({&files->database_, &files->log_, &files->shared_memory_, &files->lock_});
        files->check_shared_memory();
        files->check_contents(&WriteWitness::is_overwritten_unless_busy);
        const File* const replaced = files->replaced_;
        if (replaced == nullptr) continue;
        if (found.path.empty() || replaced->path < found.path) found.path = replaced->path;
    }
    return found.path.empty() ? std::nullopt : std::optional(std::move(found));
}

void HeldFiles::check(std::initializer_list<const File*> files) {
    for (const File* const file : files) {
        if (replaced_ == nullptr && file->is_replaced()) replaced_ = file;
    }
}

void HeldFiles::check_contents(bool (WriteWitness::*ask)()) {
    if ((contents_->database.*ask)()) note_overwritten(database_);
    if ((contents_->log.*ask)()) note_overwritten(log_);
}

// With an older copy of it, SQLite would write the next commit over the newest ones. The counter
// wraps around, and the commits of other connections raise it, too.
void HeldFiles::check_shared_memory() {
    const std::uint32_t least = contents_->commits;
    if (static_cast<std::int32_t>(contents_->counter.load() - least) < 0) {
        note_overwritten(shared_memory_);
    }
}

void HeldFiles::note_overwritten(const File& file) {
    is_overwritten_ = true;
    if (replaced_ == nullptr) replaced_ = &file;
}

// A result other than 0 turns the commit into a rollback.
int HeldFiles::before_commit(void* self) {
    auto& files = *static_cast<HeldFiles*>(self);
    files.check_shared_memory();
    return files.replaced_ != nullptr ? 1 : 0;
}

// A check before the commit could not exclude that a file is replaced during its fsync.
int HeldFiles::after_commit(void* self, sqlite3* connection, const char* schema, int log_pages) {
    auto& files = *static_cast<HeldFiles*>(self);
    files.check({&files.database_, &files.log_});
    files.check_contents(&WriteWitness::is_overwritten);
    files.check_shared_memory();
    if (files.replaced_ != nullptr) return SQLITE_READONLY_DBMOVED;
    files.contents_->commits = files.contents_->counter.load();
    if (files.checkpoint_pages_ > 0 && log_pages >= files.checkpoint_pages_) {
        sqlite3_wal_checkpoint(connection, schema);  // if it fails, the next commit repeats it
    }
    return SQLITE_OK;
}

std::string HeldFiles::name() const {
    return std::filesystem::path(given_path_).filename().string();
}

std::uint64_t HeldFiles::size_bytes() const {
    return std::filesystem::file_size(database_.open_path()) +
           std::filesystem::file_size(log_.open_path());
}

void HeldFiles::copy_to(const std::string& folder) const {
    // The database comes last, so that it is never there without its newest changes.
    for (const auto& [file, suffix] : {std::pair{&log_, "-wal"}, std::pair{&database_, ""}}) {
        FileReader from(file->open_path());
        FileWriter to(folder + '/' + name() + suffix);
        for (std::string part; !(part = from.read(copied_bytes_at_once)).empty();) to.write(part);
        to.commit();
    }
}

}  // namespace gavel
