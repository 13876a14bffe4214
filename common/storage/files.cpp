#include "common/storage/files.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>

#include "common/base/crypto.h"
#include "common/runtime/file_descriptor.h"

namespace gavel {
namespace {

[[noreturn]] void throw_errno(const std::string& message) {
    throw std::runtime_error(message + ": " + std::strerror(errno));
}

std::string read_secret(const std::string& path) {
    std::ifstream file(path);
    std::string secret;
    if (!std::getline(file, secret) || secret.empty()) {
        throw std::runtime_error("cannot read a secret from " + path +
                                 "; give this user access to it, or delete it to get a new one");
    }
    return secret;
}

}  // namespace

void sync_folder(const std::string& path) {
    const FileDescriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    // EINVAL: this file system cannot sync folders.
    if (!folder.valid() || (::fsync(folder.get()) != 0 && errno != EINVAL)) {
        throw_errno("cannot sync the folder " + path);
    }
}

void make_folder(const std::string& path) {
    auto folder = std::filesystem::absolute(path).lexically_normal();
    if (!folder.has_filename()) folder = folder.parent_path();  // the path ends with a slash
    if (std::filesystem::exists(folder)) {
        if (::access(folder.c_str(), W_OK | X_OK) == 0) return;
        throw std::runtime_error("no permission to write to " + folder.string());
    }
    make_folder(folder.parent_path().string());
    std::filesystem::create_directory(folder);
    sync_folder(folder.parent_path().string());
}

std::optional<std::string> read_file(const std::string& path) {
    if (!std::filesystem::exists(path)) return std::nullopt;
    std::ifstream file(path, std::ios::binary);
    if (!file) throw std::runtime_error("cannot read " + path);
    return std::string(std::istreambuf_iterator<char>(file), {});
}

FileReader::FileReader(std::string path)
    : path_(std::move(path)), file_(::open(path_.c_str(), O_RDONLY | O_CLOEXEC)) {
    if (!file_.valid()) throw_errno("cannot read " + path_);
}

std::string FileReader::read(std::size_t max_bytes) {
    std::string bytes(max_bytes, '\0');
    std::size_t size = 0;
    while (size < max_bytes) {
        const ssize_t count = ::read(file_.get(), bytes.data() + size, max_bytes - size);
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) throw_errno("cannot read " + path_);
        if (count == 0) break;
        size += static_cast<std::size_t>(count);
    }
    bytes.resize(size);
    return bytes;
}

FileWriter::FileWriter(std::string path) : path_(std::move(path)) {
    remove_file(part());  // of an earlier process; it may be readable for others
    file_ = FileDescriptor(::open(part().c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
    if (!file_.valid()) throw_errno("cannot write " + path_);
}

FileWriter::~FileWriter() {
    if (file_.valid()) ::unlink(part().c_str());
}

void FileWriter::write(std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t count = ::write(file_.get(), bytes.data(), bytes.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) throw_errno("cannot write " + path_);
        bytes.remove_prefix(static_cast<std::size_t>(count));
    }
}

void FileWriter::commit() {
    if (::fsync(file_.get()) != 0) throw_errno("cannot write " + path_);
    rename_file(part(), path_);
    file_.reset();
}

void write_private_file(const std::string& path, const std::string& text) {
    FileWriter file(path);
    file.write(text);
    file.commit();
}

void rename_file(const std::string& from, const std::string& to) {
    if (::rename(from.c_str(), to.c_str()) != 0) throw_errno("cannot rename " + from);
    sync_folder(std::filesystem::absolute(to).parent_path().string());
}

void remove_file(const std::string& path) {
    std::filesystem::remove(path);
}

std::string set_database_aside(const std::string& path) {
    std::error_code ignored;
    std::string aside;
    for (int number = 1; aside.empty() || std::filesystem::exists(aside, ignored); ++number) {
        aside = path + ".set-aside-" + std::to_string(number);
    }
    for (const char* suffix : {"-wal", ""}) {
        std::filesystem::rename(path + suffix, aside + suffix, ignored);
    }
    return aside;
}

bool has_flock(const std::string& path) {
    const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    return file.valid() && ::flock(file.get(), LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

std::string read_or_create_secret(const std::string& path) {
    if (std::filesystem::exists(path)) return read_secret(path);
    const auto folder = std::filesystem::absolute(path).parent_path().string();
    make_folder(folder);
    // link() creates the complete file or fails, and never replaces the file of another process.
    // The draft has a random name, because processes in different containers may have the same id.
    const std::string draft = path + '.' + base64url(random_bytes(9));
    write_private_file(draft, base64url(random_bytes(secret_bytes)) + '\n');
    const bool linked = ::link(draft.c_str(), path.c_str()) == 0 || errno == EEXIST;
    const std::string reason = std::strerror(errno);
    ::unlink(draft.c_str());
    if (!linked) throw std::runtime_error("cannot create " + path + ": " + reason);
    sync_folder(folder);
    return read_secret(path);
}

}  // namespace gavel
