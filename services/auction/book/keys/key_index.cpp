#include "services/auction/book/keys/key_index.h"

#include <algorithm>
#include <cstring>
#include <string>
#include <utility>

// The lowest 16 bits of a mark select its bucket. In the bucket, the mark occupies a 32-bit slot,
// which holds the next 19 bits of the mark and the lowest 13 bits of its batch's number. Slots are
// ordered by batch. With 100 million keys a bucket takes 6 KB, and a search scans all of it.
namespace gavel::auction {
namespace {

constexpr std::size_t bucket_count = std::size_t{1} << 16;
constexpr int batch_bits = 13;
constexpr std::uint32_t batch_mask = (1U << batch_bits) - 1;
static_assert(limits::max_key_batches <= batch_mask + 1);

std::uint64_t mark_of(const KeyHash& hash) {
    return hash[1] & 0xff'ffff'ffffULL;
}

std::uint32_t slot_of(std::uint64_t mark, std::uint64_t batch) {
    return static_cast<std::uint32_t>(mark / bucket_count << batch_bits | (batch & batch_mask));
}

}  // namespace

template <class Visit>
void KeyIndex::each_mark(const Batch& batch, Visit visit) {
    const std::string_view marks = batch.marks.view();
    for (std::size_t at = 0; at < marks.size(); at += mark_bytes) {
        std::uint32_t low = 0;
        std::memcpy(&low, marks.data() + at, sizeof low);
        visit(std::uint64_t{static_cast<unsigned char>(marks[at + sizeof low])} << 32 | low);
    }
}

// Returns the position of the slot's batch in `batches_`. If the batch was evicted, the result is
// arbitrary, and may be past the end.
std::size_t KeyIndex::place_of(std::uint32_t slot) const {
    return (slot - first_) & batch_mask;
}

void KeyIndex::add(const std::vector<KeyHash>& hashes, std::int64_t last_us) {
    const std::uint64_t number = end();
    std::string marks(hashes.size() * mark_bytes, '\0');
    for (std::size_t i = 0; i < hashes.size(); ++i) {
        const std::uint64_t mark = mark_of(hashes[i]);
        std::memcpy(marks.data() + i * mark_bytes, &mark, mark_bytes);
    }
    batches_.push_back({last_us, Payload(std::move(marks))});
    buckets_.resize(bucket_count);
    each_mark(batches_.back(), [&](std::uint64_t mark) {
        Bucket& bucket = buckets_[mark % bucket_count];
        if (bucket.size() == bucket.capacity()) make_room(bucket);
        bucket.push_back(slot_of(mark, number));
    });
}

// Removes the slots of evicted batches, and reserves space for new ones. These slots are at the
// front of the bucket, so it is scanned backwards until the positions are no longer in order.
void KeyIndex::make_room(Bucket& bucket) const {
    auto kept = bucket.end();
    for (std::size_t later = batches_.size() - 1;
         kept != bucket.begin() && place_of(*(kept - 1)) <= later; --kept) {
        later = place_of(*(kept - 1));
    }
    const auto size = static_cast<std::size_t>(bucket.end() - kept);
    Bucket larger;
    larger.reserve(size + size / 4 + 4);
    larger.assign(kept, bucket.end());
    bucket = std::move(larger);
}

void KeyIndex::evict(std::int64_t until_us) {
    if (batches_.empty() || batches_.front().last_us > until_us) return;
    const auto kept = std::find_if(batches_.begin(), batches_.end(),
                                   [until_us](const Batch& one) { return one.last_us > until_us; });
    first_ += static_cast<std::uint64_t>(kept - batches_.begin());
    batches_.erase(batches_.begin(), kept);
    if (batches_.empty()) buckets_ = std::vector<Bucket>();
}

std::vector<std::uint64_t> KeyIndex::batches_with(const KeyHash& hash, std::uint64_t least) const {
    std::vector<std::uint64_t> found;
    if (batches_.empty()) return found;
    const std::uint64_t wanted = mark_of(hash);
    const std::uint32_t tag = slot_of(wanted, 0);
    const Bucket& bucket = buckets_[wanted % bucket_count];
    // Nearly every key is new, so first only count the matches. The compiler can vectorize this
    // loop.
    std::uint32_t candidates = 0;
    for (const std::uint32_t slot : bucket) candidates += (slot & ~batch_mask) == tag ? 1 : 0;
    if (candidates == 0) return found;
    for (const std::uint32_t slot : bucket) {
        if ((slot & ~batch_mask) != tag) continue;
        const std::size_t place = place_of(slot);
        if (place >= batches_.size() || first_ + place < least) continue;
        bool has_mark = false;
        each_mark(batches_[place], [&](std::uint64_t mark) { has_mark |= mark == wanted; });
        if (has_mark) found.push_back(first_ + place);
    }
    std::sort(found.begin(), found.end());
    found.erase(std::unique(found.begin(), found.end()), found.end());
    return found;
}

void KeyIndex::fill_buckets() {
    if (batches_.empty()) return;
    std::vector<std::uint32_t> sizes(bucket_count);
    for (const Batch& batch : batches_) {
        each_mark(batch, [&sizes](std::uint64_t mark) { ++sizes[mark % bucket_count]; });
    }
    buckets_.resize(bucket_count);
    for (std::size_t i = 0; i < bucket_count; ++i) buckets_[i].reserve(sizes[i] + sizes[i] / 8);
    // Inserting the slots in the order of the marks would cause a CPU cache miss for each one. So
    // they are first collected in groups of neighbouring buckets, and inserted group by group.
    constexpr std::size_t group_buckets = 256;
    constexpr std::size_t group_slots = 8'192;
    std::vector<std::vector<std::pair<std::uint32_t, std::uint32_t>>> groups(bucket_count /
                                                                             group_buckets);
    const auto distribute = [this](auto& group) {
        for (const auto& [bucket, slot] : group) buckets_[bucket].push_back(slot);
        group.clear();
    };
    for (std::size_t place = 0; place < batches_.size(); ++place) {
        each_mark(batches_[place], [&](std::uint64_t mark) {
            const auto bucket = static_cast<std::uint32_t>(mark % bucket_count);
            auto& group = groups[bucket / group_buckets];
            group.emplace_back(bucket, slot_of(mark, first_ + place));
            if (group.size() == group_slots) distribute(group);
        });
    }
    for (auto& group : groups) distribute(group);
}

}  // namespace gavel::auction
