#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "common/host/host.h"
#include "common/runtime/task.h"
#include "common/storage/exclusive_database.h"
#include "services/auction/attachments/held_records.h"
#include "services/auction/attachments/image_store.h"
#include "services/auction/attachments/record_store.h"
#include "services/contract/stored_view.h"

namespace gavel::auction {

// A picture or the record of a person, on its way between nodes and disks.
struct Attachment {
    Digest sha256{};
    ImageBytes bytes;
    std::int64_t age_us = 0;  // of a picture: since its upload

    static Attachment of(std::string bytes, std::int64_t age_us = 0);
    bool is_record() const { return version_of_record(*bytes) != 0; }
};

// The attachments that one node stores. Records are small, and stay in memory as well. Loop thread
// only. Pictures and records have a file and a thread each, so that no sign-in waits for a picture.
// Borrows the host.
class AttachmentDisk {
  public:
    struct Image {
        std::uint64_t bytes = 0;
        // When it was uploaded, or last found in use by an auction, on the loop's clock.
        std::int64_t used_us = 0;
    };

    // Opens the files; "": in memory. Throws an error that says what to do when that is impossible.
    // `on_fatal` is called after a failed sync.
    AttachmentDisk(Host& host, const std::string& images_path, const std::string& people_path,
                   const std::function<void(const std::string&)>& on_fatal);

    const std::map<Digest, Image>& images() const { return images_; }
    std::uint64_t image_bytes() const { return image_bytes_; }
    const HeldRecords& records() const { return records_; }

    // Stores one picture, or records. False if that has failed. REQUIRES: the hashes are right
    Task<bool> store(std::vector<Attachment> attachments);
    // Notes that an auction uses the picture, which delays its expiry. False if it is not here.
    bool touch(const Digest& sha256);
    // Null if this node does not have the picture. A damaged one is dropped.
    Task<ImageBytes> read_image(Digest sha256);
    // The attachments count as absent at once. A failed deletion is repeated later.
    void erase_images(const std::vector<Digest>& hashes);
    void erase_record(const Digest& sha256);
    // Ends with true once no byte of an erased record is in a file, or with false after a failed
    // attempt.
    Task<bool> when_erased();

    // Runs work on the thread of pictures. False if too much work waits.
    Task<bool> run(std::function<void()> work);

  private:
    struct Write {
        Attachment image;
        Completion<bool> done;
    };

    Task<> store_images();
    Task<bool> store_records(std::vector<Attachment> attachments);
    void erase_soon();
    Task<> erase_slots();

    Scheduler& loop_;
    WriteErrorReporter image_trouble_;
    WriteErrorReporter record_trouble_;
    ImageStore image_store_;
    RecordStore record_store_;
    std::map<Digest, Image> images_;
    std::uint64_t image_bytes_ = 0;
    HeldRecords records_;
    std::vector<Write> waiting_images_;  // those that arrive during a sync share the next one
    bool is_storing_images_ = false;
    std::vector<RecordStore::Slot> to_erase_;
    std::vector<Completion<bool>> waiting_for_erasure_;
    bool is_erasing_ = false;  // or will do so soon
    // Declared after everything that their tasks use, since their destructors run all tasks.
    std::unique_ptr<Executor> image_thread_;
    std::unique_ptr<Executor> record_thread_;
    StoreThread<ImageStore> image_disk_;
    StoreThread<RecordStore> record_disk_;
    Tasks tasks_;
};

}  // namespace gavel::auction
