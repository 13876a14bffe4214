#include "tests/simulation/server/sim_disk.h"

#include <sqlite3.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <stdexcept>

namespace gavel::server_simulation {
namespace {

constexpr std::size_t sector_bytes = 512;

std::map<std::string, SimDisk*, std::less<>> disks;  // by machine; global like SQLite's VFS

SimDisk* disk_of(std::string_view path) {
    const auto found = disks.find(path.substr(1, path.find('/', 1) - 1));
    return found == disks.end() ? nullptr : found->second;
}

}  // namespace

void SimFile::write(std::size_t offset, std::string_view written) {
    Change change;
    change.offset = offset;
    change.size_before = bytes.size();
    if (offset < bytes.size()) change.before = bytes.substr(offset, written.size());
    change.after = written;
    if (offset + written.size() > bytes.size()) bytes.resize(offset + written.size());
    std::memcpy(bytes.data() + offset, written.data(), written.size());
    change.size_after = bytes.size();
    unsynced.push_back(std::move(change));
}

void SimFile::resize(std::size_t size) {
    Change change;
    change.offset = std::min(size, bytes.size());
    change.size_before = bytes.size();
    change.size_after = size;
    change.before = bytes.substr(change.offset);
    bytes.resize(size);
    unsynced.push_back(std::move(change));
}

// The functions of SQLite's VFS.
struct SimVFS {
    struct Open {
        sqlite3_file base;
        SimDisk* disk;
        std::shared_ptr<SimFile> file;
        SimFile::Handle handle;
    };
    static Open& of(sqlite3_file* file) { return *reinterpret_cast<Open*>(file); }

    static int open(sqlite3_vfs*, const char* name, sqlite3_file* file, int flags, int* out_flags) {
        file->pMethods = nullptr;
        SimDisk* disk = name != nullptr ? disk_of(name) : nullptr;
        std::shared_ptr<SimFile> found;
        if (name == nullptr) {
            found = std::make_shared<SimFile>();
        } else {
            if (disk == nullptr) return SQLITE_CANTOPEN;
            const auto entry = disk->files_.find(name);
            if (entry != disk->files_.end()) {
                found = entry->second;
            } else if ((flags & SQLITE_OPEN_CREATE) == 0 || disk->detached) {
                return SQLITE_CANTOPEN;
            } else {
                found = disk->files_[name] = std::make_shared<SimFile>();
            }
        }
        auto* const opened = std::construct_at(reinterpret_cast<Open*>(file),
                                               Open{{&methods()}, disk, std::move(found), {}});
        opened->file->handles.push_back(&opened->handle);
        if (out_flags != nullptr) *out_flags = flags;
        return SQLITE_OK;
    }
    static int close(sqlite3_file* file) {
        Open& opened = of(file);
        unmap(file, 0);
        std::erase(opened.file->handles, &opened.handle);
        opened.~Open();
        return SQLITE_OK;
    }
    static int remove(sqlite3_vfs*, const char* name, int) {
        SimDisk* const disk = disk_of(name);
        if (disk == nullptr || disk->detached) return SQLITE_IOERR_DELETE;
        return disk->files_.erase(name) > 0 ? SQLITE_OK : SQLITE_IOERR_DELETE_NOENT;
    }
    static int access(sqlite3_vfs*, const char* name, int flags, int* result) {
        SimDisk* const disk = disk_of(name);
        const auto found =
            disk == nullptr ? decltype(disk->files_.end())() : disk->files_.find(name);
        *result = disk != nullptr && found != disk->files_.end() &&
                  (flags != SQLITE_ACCESS_EXISTS || !found->second->bytes.empty());
        return SQLITE_OK;
    }
    static int full_path(sqlite3_vfs*, const char* name, int size, char* out) {
        const std::string_view path = name;
        if (path.size() >= static_cast<std::size_t>(size)) return SQLITE_CANTOPEN;
        out[path.copy(out, path.size())] = '\0';
        return SQLITE_OK;
    }

    static int read(sqlite3_file* file, void* out, int amount, sqlite3_int64 offset) {
        const std::string& bytes = of(file).file->bytes;
        const auto begin = static_cast<std::size_t>(offset);
        const auto wanted = static_cast<std::size_t>(amount);
        const std::size_t there = begin < bytes.size() ? std::min(wanted, bytes.size() - begin) : 0;
        std::memcpy(out, bytes.data() + std::min(begin, bytes.size()), there);
        if (there == wanted) return SQLITE_OK;
        std::memset(static_cast<char*>(out) + there, 0, wanted - there);
        return SQLITE_IOERR_SHORT_READ;
    }
    static int write(sqlite3_file* file, const void* in, int amount, sqlite3_int64 offset) {
        Open& opened = of(file);
        const auto begin = static_cast<std::size_t>(offset);
        const auto size = static_cast<std::size_t>(amount);
        if (opened.disk != nullptr) {
            if (opened.disk->detached) return SQLITE_IOERR_WRITE;
            if (opened.disk->full && begin + size > opened.file->bytes.size()) return SQLITE_FULL;
        }
        opened.file->write(begin, {static_cast<const char*>(in), size});
        return SQLITE_OK;
    }
    static int truncate(sqlite3_file* file, sqlite3_int64 size) {
        Open& opened = of(file);
        if (opened.disk != nullptr && opened.disk->detached) return SQLITE_IOERR_TRUNCATE;
        opened.file->resize(static_cast<std::size_t>(size));
        return SQLITE_OK;
    }
    static int sync(sqlite3_file* file, int) {
        Open& opened = of(file);
        if (opened.disk == nullptr) return SQLITE_OK;
        if (opened.disk->detached) return SQLITE_IOERR_FSYNC;
        opened.disk->queue_.spend_us(opened.disk->sync_us);
        if (opened.disk->sync_fails) return SQLITE_IOERR_FSYNC;
        if (!opened.disk->ignores_syncs) opened.file->unsynced.clear();
        return SQLITE_OK;
    }
    static int file_size(sqlite3_file* file, sqlite3_int64* size) {
        *size = static_cast<sqlite3_int64>(of(file).file->bytes.size());
        return SQLITE_OK;
    }

    static int lock(sqlite3_file* file, int level) {
        Open& opened = of(file);
        int& own = opened.handle.lock;
        if (own >= level) return SQLITE_OK;
        int others = SQLITE_LOCK_NONE;
        for (const auto* handle : opened.file->handles) {
            if (handle != &opened.handle) others = std::max(others, handle->lock);
        }
        if (level == SQLITE_LOCK_SHARED && others >= SQLITE_LOCK_PENDING) return SQLITE_BUSY;
        if (level >= SQLITE_LOCK_RESERVED && others >= SQLITE_LOCK_RESERVED) return SQLITE_BUSY;
        if (level == SQLITE_LOCK_EXCLUSIVE && others >= SQLITE_LOCK_SHARED) {
            own = SQLITE_LOCK_PENDING;
            return SQLITE_BUSY;
        }
        own = level;
        return SQLITE_OK;
    }
    static int unlock(sqlite3_file* file, int level) {
        int& own = of(file).handle.lock;
        own = std::min(own, level);
        return SQLITE_OK;
    }
    static int is_reserved(sqlite3_file* file, int* result) {
        const auto& handles = of(file).file->handles;
        *result = std::any_of(handles.begin(), handles.end(), [](const auto* handle) {
            return handle->lock >= SQLITE_LOCK_RESERVED;
        });
        return SQLITE_OK;
    }
    static int control(sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; }
    static int sector_size(sqlite3_file*) { return 4'096; }
    static int characteristics(sqlite3_file*) { return SQLITE_IOCAP_POWERSAFE_OVERWRITE; }

    static int map(sqlite3_file* file, int region, int size, int extend, void volatile** out) {
        Open& opened = of(file);
        auto& memory = opened.file->memory;
        opened.handle.maps_memory = true;
        *out = nullptr;
        while (memory.size() <= static_cast<std::size_t>(region)) {
            if (extend == 0) return SQLITE_OK;
            memory.push_back(std::make_unique<char[]>(static_cast<std::size_t>(size)));
        }
        *out = memory[static_cast<std::size_t>(region)].get();
        return SQLITE_OK;
    }
    static int lock_memory(sqlite3_file* file, int offset, int count, int flags) {
        Open& opened = of(file);
        const std::uint32_t slots = ((1U << count) - 1) << offset;
        if ((flags & SQLITE_SHM_UNLOCK) != 0) {
            opened.handle.shared_slots &= ~slots;
            opened.handle.exclusive_slots &= ~slots;
            return SQLITE_OK;
        }
        const bool exclusive = (flags & SQLITE_SHM_EXCLUSIVE) != 0;
        for (const auto* other : opened.file->handles) {
            if (other == &opened.handle) continue;
            const auto taken = other->exclusive_slots | (exclusive ? other->shared_slots : 0);
            if ((taken & slots) != 0) return SQLITE_BUSY;
        }
        (exclusive ? opened.handle.exclusive_slots : opened.handle.shared_slots) |= slots;
        return SQLITE_OK;
    }
    static void barrier(sqlite3_file*) {}
    static int unmap(sqlite3_file* file, int) {
        Open& opened = of(file);
        opened.handle.maps_memory = false;
        opened.handle.shared_slots = opened.handle.exclusive_slots = 0;
        const auto& handles = opened.file->handles;
        const bool is_mapped = std::any_of(handles.begin(), handles.end(),
                                           [](const auto* handle) { return handle->maps_memory; });
        if (!is_mapped) opened.file->memory.clear();
        return SQLITE_OK;
    }

    static EventQueue* queue() { return disks.empty() ? nullptr : &disks.begin()->second->queue_; }
    static int randomness(sqlite3_vfs*, int size, char* out) {
        for (int i = 0; i < size; ++i) {
            out[i] = queue() == nullptr ? '\0' : static_cast<char>(queue()->random());
        }
        return size;
    }
    static int wait(sqlite3_vfs*, int us) {
        if (queue() != nullptr) queue()->spend_us(us);
        return us;
    }
    static int last_error(sqlite3_vfs*, int, char*) { return 0; }
    static int julian_ms(sqlite3_vfs*, sqlite3_int64* time) {
        *time = 210'866'760'000'000;  // 1970
        return SQLITE_OK;
    }

    static const sqlite3_io_methods& methods() {
        static const sqlite3_io_methods all{
            2,      close,       read,    write,       truncate,        sync, file_size,   lock,
            unlock, is_reserved, control, sector_size, characteristics, map,  lock_memory, barrier,
            unmap,  nullptr,     nullptr};
        return all;
    }
};

void register_sim_disks() {
    // The names that the servers use: the VFS for a single process, and SQLite's default.
    static sqlite3_vfs all[2];
    for (const char* name : {"unix-excl", "simulation"}) {
        sqlite3_vfs& vfs = all[name[0] == 's' ? 1 : 0];
        vfs.iVersion = 2;
        vfs.szOsFile = sizeof(SimVFS::Open);
        vfs.mxPathname = 512;
        vfs.zName = name;
        vfs.xOpen = SimVFS::open;
        vfs.xDelete = SimVFS::remove;
        vfs.xAccess = SimVFS::access;
        vfs.xFullPathname = SimVFS::full_path;
        vfs.xRandomness = SimVFS::randomness;
        vfs.xSleep = SimVFS::wait;
        vfs.xGetLastError = SimVFS::last_error;
        vfs.xCurrentTimeInt64 = SimVFS::julian_ms;
        if (sqlite3_vfs* const real = sqlite3_vfs_find(name)) sqlite3_vfs_unregister(real);
        sqlite3_vfs_register(&vfs, 1);
    }
}

SimDisk::SimDisk(EventQueue& queue, std::string machine)
    : queue_(queue), machine_(std::move(machine)) {
    disks[machine_] = this;
}

SimDisk::~SimDisk() {
    disks.erase(machine_);
}

SimDisk::Copy SimDisk::copy() const {
    Copy now;
    for (const auto& [path, file] : files_) now[path] = file->bytes;
    return now;
}

bool SimDisk::is_empty() const {
    return std::all_of(files_.begin(), files_.end(),
                       [](const auto& file) { return file.second->bytes.empty(); });
}

bool SimDisk::contains(std::string_view text) const {
    return std::any_of(files_.begin(), files_.end(), [text](const auto& file) {
        return file.second->bytes.find(text) != std::string::npos;
    });
}

void SimDisk::restore(const Copy& before) {
    files_.clear();
    for (const auto& [path, bytes] : before) {
        files_[path] = std::make_shared<SimFile>();
        files_[path]->bytes = bytes;
    }
}

void SimDisk::lose_power() {
    // Sorted, because the order of a hash table is not the same in every run.
    const std::map<std::string, std::shared_ptr<SimFile>> sorted(files_.begin(), files_.end());
    for (const auto& [path, file] : sorted) {
        const auto changes = std::exchange(file->unsynced, {});
        for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
            file->bytes.resize(std::max(change->size_before, change->offset));
            file->bytes.replace(change->offset, change->before.size(), change->before);
            file->bytes.resize(change->size_before);
        }
        // Each unsynced sector reaches the disk or not, independently of the others.
        for (const auto& change : changes) {
            if (change.after.empty()) {
                if (queue_.happens(0.5)) file->bytes.resize(change.size_after);
                continue;
            }
            const std::size_t end = change.offset + change.after.size();
            for (std::size_t at = change.offset; at < end;) {
                const std::size_t next = std::min(end, (at / sector_bytes + 1) * sector_bytes);
                if (queue_.happens(0.5)) {
                    if (file->bytes.size() < next) file->bytes.resize(next);
                    file->bytes.replace(at, next - at, change.after, at - change.offset, next - at);
                }
                at = next;
            }
        }
        file->unsynced.clear();
    }
}

}  // namespace gavel::server_simulation
