#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "services/contract/stored_view.h"

namespace gavel::auction {

// The record of a person is one line without its line end: "VERSION SALT JSON" (people.h). Its
// SHA-256 is in the log. Returns the version, which is above 0; 0 for other bytes, such as
// pictures.
std::uint64_t version_of_record(std::string_view bytes);

// The record of house_account is "VERSION sealed TEXT", with the encrypted secrets of the page
// Setup. It must stay out of backups and exports.
std::string record_of_secrets(std::uint64_t version, std::string_view sealed);
// The TEXT of such a record; empty for any other record.
std::string_view sealed_secrets_in(std::string_view record);

// The file people.db, beside images.db: the records of people on one node. Threads and failures:
// see ExclusiveDatabase.
//
// SQLite leaves old copies of rows in a page when it moves rows between pages. So no row is ever
// deleted or resized: a record has a slot, which is filled with zeros when the record is erased,
// and used again for another record.
class RecordStore {
  public:
    using Slot = std::int64_t;
    using Visit = std::function<void(Slot slot, std::string_view record)>;

    // See ViewFile.
    explicit RecordStore(const std::string& path);

    void each(const Visit& visit);
    // Reads the file of a server that may be running. A missing file has no records.
    static void each_in(const std::string& path, const Visit& visit);

    // The records are on disk when this returns: one sync for all of them.
    std::vector<Slot> add(const std::vector<std::string_view>& records);
    // When this returns, no byte of the records is in the database or its write-ahead log. Throws
    // StorageError while another process reads the file; the call can be repeated.
    void erase(const std::vector<Slot>& slots);

  private:
    ViewFile file_;
};

}  // namespace gavel::auction
