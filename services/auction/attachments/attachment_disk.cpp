#include "services/auction/attachments/attachment_disk.h"

#include <algorithm>
#include <optional>
#include <type_traits>
#include <utility>

#include "common/logging/logging.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

constexpr std::int64_t erase_again_ms = 1'000;

template <class Value>
struct DiskResult {
    DiskResult() = default;  // the thread's queue was full
    DiskResult(const std::optional<StorageError>& error, Value result)
        : is_queued(true), is_done(!error), value(std::move(result)) {}

    bool is_queued = false;
    bool is_done = false;
    Value value{};  // the default unless it is done
};

template <class Store, class Work, class Value = std::invoke_result_t<Work&, Store&>>
Task<DiskResult<Value>> run_on_disk(StoreThread<Store>& disk, Work work) {
    return task_from<DiskResult<Value>>([&](const auto& done) {
        if (!disk.run(std::move(work), done)) done();
    });
}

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

Task<bool> AttachmentDisk::run(std::function<void()> work) {
    auto without_store = [work = std::move(work)](ImageStore&) {
        work();
        return true;
    };
    const auto result = co_await run_on_disk(image_disk_, std::move(without_store));
    co_return result.is_queued;
}

Task<bool> AttachmentDisk::store(std::vector<Attachment> attachments) {
    if (attachments.empty()) return ready(true);
    if (attachments.front().is_record()) return store_records(std::move(attachments));
    Attachment& image = attachments.front();
    if (const auto known = images_.find(image.sha256); known != images_.end()) {
        known->second.used_us = std::max(known->second.used_us, loop_.now_us() - image.age_us);
        return ready(true);
    }
    return task_from<bool>([&](const auto& done) {
        waiting_images_.push_back({std::move(image), done});
        if (!is_storing_images_) tasks_.add(store_images());
    });
}

// ---- Pictures ----------------------------------------------------------------------------------

Task<> AttachmentDisk::store_images() {
    // A writer that hears of its result may store another picture, which starts a new task.
    while (!waiting_images_.empty() && !std::exchange(is_storing_images_, true)) {
        const std::vector<Write> writes = std::exchange(waiting_images_, {});
        std::vector<std::pair<Digest, ImageBytes>> files;
        for (const Write& write : writes) files.emplace_back(write.image.sha256, write.image.bytes);
        auto add_files = [files = std::move(files)](ImageStore& store) {
            store.add(files);
            return true;
        };
        const auto added = co_await run_on_disk(image_disk_, std::move(add_files));
        is_storing_images_ = false;
        for (const Write& write : writes) {
            const Image image{write.image.bytes->size(), loop_.now_us() - write.image.age_us};
            if (added.is_done && images_.emplace(write.image.sha256, image).second) {
                image_bytes_ += image.bytes;
            }
        }
        for (const Write& write : writes) write.done(added.is_done);
    }
}

bool AttachmentDisk::touch(const Digest& sha256) {
    const auto known = images_.find(sha256);
    if (known != images_.end()) known->second.used_us = loop_.now_us();
    return known != images_.end();
}

Task<ImageBytes> AttachmentDisk::read_image(Digest sha256) {
    if (!images_.contains(sha256)) co_return nullptr;
    const auto read_checked = [sha256](ImageStore& store) -> ImageBytes {
        auto bytes = store.read(sha256);
        if (!bytes || sha256_of({*bytes}) != sha256) return nullptr;
        return std::make_shared<const std::string>(std::move(*bytes));
    };
    const auto read = co_await run_on_disk(image_disk_, read_checked);
    if (read.is_done && read.value == nullptr && images_.contains(sha256)) {
        service_logger("auction_service")
            ->error(
                "{}: the picture {} is damaged. It is copied again if another node or the "
                "database has it; else upload its file from the folder images of a backup",
                image_store_.path(), to_hex(bytes_of(sha256)));
        erase_images({sha256});
    }
    co_return read.value;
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

Task<bool> AttachmentDisk::store_records(std::vector<Attachment> attachments) {
    std::erase_if(attachments, [this](const auto& one) { return records_.contains(one.sha256); });
    if (attachments.empty()) co_return true;
    auto add_records = [attachments](RecordStore& store) {
        std::vector<std::string_view> texts;
        for (const Attachment& one : attachments) texts.emplace_back(*one.bytes);
        return store.add(texts);
    };
    const auto slots = co_await run_on_disk(record_disk_, std::move(add_records));
    for (std::size_t i = 0; i < slots.value.size(); ++i) {
        const Attachment& one = attachments[i];
        if (records_.add(one.sha256, *one.bytes, slots.value[i])) continue;
        to_erase_.push_back(slots.value[i]);  // a concurrent write has stored the same record
        erase_soon();
    }
    co_return slots.is_done;
}

void AttachmentDisk::erase_record(const Digest& sha256) {
    const auto slot = records_.erase(sha256);
    if (!slot) return;
    to_erase_.push_back(*slot);
    erase_soon();
}

Task<bool> AttachmentDisk::when_erased() {
    if (!is_erasing_) return ready(true);
    return task_from<bool>([this](const auto& done) { waiting_for_erasure_.push_back(done); });
}

void AttachmentDisk::erase_soon() {
    if (!std::exchange(is_erasing_, true)) tasks_.add(erase_slots());
}

Task<> AttachmentDisk::erase_slots() {
    co_await next_turn(loop_);
    while (is_erasing_) {
        const std::ptrdiff_t count = std::ssize(to_erase_);
        auto erase = [slots = to_erase_](RecordStore& store) {
            store.erase(slots);
            return true;
        };
        const auto erased = co_await run_on_disk(record_disk_, std::move(erase));
        if (erased.is_done) {
            to_erase_.erase(to_erase_.begin(), to_erase_.begin() + count);
            is_erasing_ = !to_erase_.empty();
        } else {
            for (const auto& done : std::exchange(waiting_for_erasure_, {})) done(false);
            co_await pause_ms(loop_, erase_again_ms);
        }
    }
    for (const auto& done : std::exchange(waiting_for_erasure_, {})) done(true);
}

}  // namespace gavel::auction
