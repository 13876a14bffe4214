#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "common/runtime/file_descriptor.h"

namespace gavel {

// Folders and small files; for databases see sqlite.h. Any thread. Every failure is a
// std::runtime_error that names the file.

// Creates the folder and its missing parents, durably. Fails when this process may not write there.
void make_folder(const std::string& path);
// Makes the names of new files in the folder durable; the fsync of a file does not.
void sync_folder(const std::string& path);

// The content of the file, or nothing when it does not exist.
std::optional<std::string> read_file(const std::string& path);

// Reads a file part by part.
class FileReader {
  public:
    explicit FileReader(std::string path);
    // At most this many bytes; fewer at the end of the file.
    std::string read(std::size_t max_bytes);

  private:
    const std::string path_;
    FileDescriptor file_;
};

// Writes a file that only this user can read. The file appears, or replaces an earlier one, with
// commit(), complete and durable. Until then its content is in PATH.part.
class FileWriter {
  public:
    explicit FileWriter(std::string path);
    ~FileWriter();
    FileWriter(const FileWriter&) = delete;
    FileWriter& operator=(const FileWriter&) = delete;

    void write(std::string_view bytes);
    void commit();

  private:
    std::string part() const { return path_ + ".part"; }

    const std::string path_;
    FileDescriptor file_;
};

// Creates or replaces a file that only this user can read.
void write_private_file(const std::string& path, const std::string& text);
// Replaces the file `to`. Durable on return.
void rename_file(const std::string& from, const std::string& to);
// Does nothing when the file does not exist.
void remove_file(const std::string& path);

// Renames a database and its write-ahead log to PATH.set-aside-N with the first free number, as far
// as that is possible. Returns the new name.
std::string set_database_aside(const std::string& path);

// True if a process holds flock() on the file. Ends the POSIX locks of this process on it.
bool has_flock(const std::string& path);

// The secret in this file. When the file does not exist, creates it with a random secret that only
// this user can read. If several processes do so at the same time, all of them get the same secret.
std::string read_or_create_secret(const std::string& path);

}  // namespace gavel
