#include "services/auction/attachments/attachment_disk.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/mutant.h"
#include "common/logging/logging.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t erase_again_ms = 1'000;

}  // namespace

Attachment Attachment::of(std::string bytes, std::int64_t age_us) {
    const Digest sha256 = sha256_of({bytes});
    return {sha256, std::make_shared<const std::string>(std::move(bytes)), age_us};
}

AttachmentDisk::AttachmentDisk(Host& host, const std::string& images_path,
                               const std::string& people_path,
                               const std::function<void(const std::string&)>& on_fatal)
    : loop_(host.loop()),
      image_trouble_("auction_service", "pictures", on_fatal),
      record_trouble_("auction_service", "people", on_fatal),
      image_store_(images_path),
      record_store_(people_path),
      image_thread_(host.make_thread(
          "images", {.max_queued = limits::max_queued_image_tasks, .background = true})),
      record_thread_(host.make_thread("people", {.max_queued = limits::max_queued_image_tasks})),
      image_disk_(loop_, *image_thread_, image_store_, image_trouble_),
      record_disk_(loop_, *record_thread_, record_store_, record_trouble_) {
    for (const auto& [sha256, bytes] : image_store_.list()) {
        images_.emplace(sha256, Image{bytes, loop_.now_us()});
        image_bytes_ += bytes;
    }
    // Records are indexed by the hash of their bytes, so a damaged record counts as missing.
    record_store_.each([this](RecordStore::Slot slot, std::string_view bytes) {
        if (!records_.add(sha256_of({bytes}), bytes, slot)) to_erase_.push_back(slot);
    });
    // The previous process may have ended in the middle of an erasure, so finish it.
    if (!people_path.empty()) erase_soon();
}

bool AttachmentDisk::run(std::function<void()> work, std::function<void()> then) {
    return image_disk_.run(
        [work = std::move(work)](ImageStore&) {
            work();
            return true;
        },
        [then = std::move(then)](const auto&, bool) { then(); });
}

void AttachmentDisk::store(std::vector<Attachment> attachments, Done done) {
    if (attachments.empty()) return done(true);
    if (attachments.front().is_record()) {
        return store_records(std::move(attachments), std::move(done));
    }
    Attachment& image = attachments.front();
    if (const auto known = images_.find(image.sha256); known != images_.end()) {
        known->second.used_us = std::max(known->second.used_us, loop_.now_us() - image.age_us);
        return done(true);
    }
    waiting_images_.push_back({std::move(image), std::move(done)});
    if (!is_storing_images_) store_images();
}

// ---- Pictures ----------------------------------------------------------------------------------

void AttachmentDisk::store_images() {
    // `writes` is not const, so that the disk's thread moves it on and keeps no copy. Its callbacks
    // must be destroyed on the loop's thread.
    auto writes = std::make_shared<std::vector<Write>>(std::exchange(waiting_images_, {}));
    std::vector<std::pair<Digest, ImageBytes>> files;
    for (const Write& write : *writes) files.emplace_back(write.image.sha256, write.image.bytes);
    const auto finish = [this, writes](const std::optional<StorageError>& error, bool) {
        is_storing_images_ = false;
        for (const Write& write : *writes) {
            const Image image{write.image.bytes->size(), loop_.now_us() - write.image.age_us};
            if (!error && images_.emplace(write.image.sha256, image).second) {
                image_bytes_ += image.bytes;
            }
        }
        for (const Write& write : *writes) write.done(!error);
        if (!waiting_images_.empty() && !is_storing_images_) store_images();
    };
    is_storing_images_ = image_disk_.run(
        [files = std::move(files)](ImageStore& store) {
            store.add(files);
            return true;
        },
        finish);
    if (is_storing_images_) return;
    for (const Write& write : *writes) write.done(false);
}

bool AttachmentDisk::touch(const Digest& sha256) {
    const auto known = images_.find(sha256);
    if (known != images_.end()) known->second.used_us = loop_.now_us();
    return known != images_.end();
}

void AttachmentDisk::read_image(const Digest& sha256,
                                std::function<void(const ImageBytes&)> found) {
    if (!images_.contains(sha256)) return found(nullptr);
    const auto finish = [this, sha256, found](const std::optional<StorageError>& error,
                                              const ImageBytes& bytes) {
        if (!error && bytes == nullptr && images_.contains(sha256)) {
            service_logger("auction_service")
                ->error(
                    "{}: the picture {} is damaged. It is copied again if another node or the "
                    "database has it; else upload its file from the folder images of a backup",
                    image_store_.path(), to_hex(bytes_of(sha256)));
            erase_images({sha256});
        }
        found(bytes);
    };
    const bool is_queued = image_disk_.run(
        [sha256](ImageStore& store) -> ImageBytes {
            auto bytes = store.read(sha256);
            if (!bytes || sha256_of({*bytes}) != sha256) return nullptr;
            return std::make_shared<const std::string>(std::move(*bytes));
        },
        finish);
    if (!is_queued) found(nullptr);
}

// If the same picture is uploaded again meanwhile, it is written after this deletion.
void AttachmentDisk::erase_images(const std::vector<Digest>& hashes) {
    std::map<Digest, Image> erased;
    for (const Digest& sha256 : hashes) erased.insert(images_.extract(sha256));
    if (erased.empty()) return;
    for (const auto& [sha256, image] : erased) image_bytes_ -= image.bytes;
    const auto keep = [this, erased = std::move(erased)] {  // the next comparison tries again
        for (const auto& [sha256, image] : erased) {
            if (images_.emplace(sha256, image).second) image_bytes_ += image.bytes;
        }
    };
    const bool is_queued = image_disk_.run(
        [hashes](ImageStore& store) {
            store.remove(hashes);
            return true;
        },
        [keep](const std::optional<StorageError>& error, bool) {
            if (error) keep();
        });
    if (!is_queued) keep();
}

// ---- Records -----------------------------------------------------------------------------------

void AttachmentDisk::store_records(std::vector<Attachment> attachments, Done done) {
    std::erase_if(attachments, [this](const auto& one) { return records_.contains(one.sha256); });
    if (attachments.empty()) return done(true);
    const auto finish = [this, attachments, done](const std::optional<StorageError>& error,
                                                  const std::vector<RecordStore::Slot>& slots) {
        for (std::size_t i = 0; i < slots.size(); ++i) {
            const Attachment& one = attachments[i];
            if (records_.add(one.sha256, *one.bytes, slots[i])) continue;
            to_erase_.push_back(slots[i]);  // a concurrent write has stored the same record
            erase_soon();
        }
        done(!error);
    };
    const bool is_queued = record_disk_.run(
        [attachments](RecordStore& store) {
            std::vector<std::string_view> texts;
            for (const Attachment& one : attachments) texts.emplace_back(*one.bytes);
            if (mutated("records_stay_in_memory"))
                return std::vector<RecordStore::Slot>(texts.size());
            return store.add(texts);
        },
        finish);
    if (!is_queued) done(false);
}

void AttachmentDisk::erase_record(const Digest& sha256) {
    const auto slot = records_.erase(sha256);
    if (!slot) return;
    to_erase_.push_back(*slot);
    erase_soon();
}

void AttachmentDisk::when_erased(Done done) {
    if (!is_erasing_) return done(true);
    waiting_for_erasure_.push_back(std::move(done));
}

void AttachmentDisk::erase_soon() {
    if (!std::exchange(is_erasing_, true)) loop_.post(lifetime_.guard([this] { erase_slots(); }));
}

void AttachmentDisk::erase_slots() {
    const auto finish = [this, count = to_erase_.size()](bool has_failed) {
        if (has_failed) {
            loop_.call_after_ms(erase_again_ms, lifetime_.guard([this] { erase_slots(); }));
        } else {
            to_erase_.erase(to_erase_.begin(),
                            to_erase_.begin() + static_cast<std::ptrdiff_t>(count));
            if (!to_erase_.empty()) return erase_slots();
            is_erasing_ = false;
        }
        for (const Done& done : std::exchange(waiting_for_erasure_, {})) done(!has_failed);
    };
    const bool is_queued = record_disk_.run(
        [slots = to_erase_](RecordStore& store) {
            store.erase(slots);
            return true;
        },
        [finish](const std::optional<StorageError>& error, bool) { finish(error.has_value()); });
    if (!is_queued) finish(true);
}

}  // namespace gavel::auction
