#include "services/auction/attachments/attachments.h"

#include <utility>

#include "services/auction/attachments/named_images.h"
#include "services/contract/limits.h"

namespace gavel::auction {

Attachments::Attachments(AuctionHouse& house, const Options& options)
    : house_(house),
      disk_(house.host(), options.images_path, options.people_path, options.on_fatal),
      others_(house.host(), options.other_nodes, options.table),
      is_durable_(!options.people_path.empty()),
      on_setup_(options.on_setup) {
    house_.on_change([this] { book_changed(); });
    loop().post(lifetime_.guard([this] { book_changed(); }));
}

Attachments::~Attachments() {
    house_.on_change(nullptr);
    loop().cancel(next_comparison_);
}

// Does nothing until the book is current, because an outdated book refers to attachments that later
// entries have replaced.
void Attachments::book_changed() {
    if (!house_.is_current()) return;
    if (has_compared_ && people_version_ == book().accounts().people_version()) return;
    const bool is_first = !has_compared_;
    compare_records();
    if (is_first) compare_images();
}

void Attachments::add(const std::vector<Attachment>& attachments, Done done) {
    if (attachments.empty()) return done(true);
    auto finish = [this, attachments, done = std::move(done)](bool is_stored) {
        // The table may have stored records that this disk failed to store. They must be erased
        // too.
        if (!is_stored && others_.has_table() && attachments.front().is_record()) {
            for (const Attachment& record : attachments) {
                unnamed_.emplace(record.sha256, version_of_record(*record.bytes));
            }
            erase_unnamed_records();
        }
        done(is_stored);
    };
    add_copy(attachments, others_.send(attachments, std::move(finish)));
}

void Attachments::add_copy(const std::vector<Attachment>& attachments, Done done) {
    disk_.store(attachments, [this, attachments, done = std::move(done)](bool is_stored) {
        if (is_stored && !attachments.empty()) {
            if (attachments.front().is_record()) take_records(attachments);
            missing_images_.erase(attachments.front().sha256);
            lost_images_.erase(attachments.front().sha256);
        }
        done(is_stored);
    });
}

void Attachments::copy_all(Done done) {
    if (!has_compared_ || waiting_for_next_.size() >= limits::max_image_fetches) return done(false);
    waiting_for_next_.push_back(std::move(done));
    if (!is_comparing_) compare_images_after_ms(0);
}

std::string Attachments::not_ready_because() const {
    const bool has_tried = has_all_records() || has_asked_for_records_;
    return is_ready_ && has_tried ? "" : "pictures and people are being copied from other nodes";
}

void Attachments::append_to(MetricsPage& page) const {
    const auto gauge = [&page](const char* name, const char* help, std::uint64_t value) {
        page.gauge(name, help, {}, static_cast<double>(value));
    };
    gauge("gavel_images", "Pictures on the disk of this node.", disk_.images().size());
    gauge("gavel_image_bytes", "Size of these pictures.", disk_.image_bytes());
    gauge("gavel_images_missing",
          "Pictures that auctions name, but that this node has not copied yet.",
          missing_images_.size());
    page.counter("gavel_images_fetched_total", "Pictures copied from other nodes.", {},
                 fetched_images_);
    gauge("gavel_people", "Records of people on the disk of this node.",
          disk_.records().size() - (record_of(house_account).empty() ? 0 : 1));
    gauge("gavel_people_missing", "Records that the log names, but that this node does not have.",
          missing_people());
}

// ---- Reading pictures --------------------------------------------------------------------------

bool Attachments::is_removed(const Digest& sha256) const {
    return book().removed_images().contains(sha256);
}

void Attachments::find_image_here(const Digest& sha256, Found found) {
    const auto known = disk_.images().find(sha256);
    if (known == disk_.images().end() || is_removed(sha256)) return found(nullptr, 0, true);
    disk_.read_image(sha256,
                     [found = std::move(found), age_us = loop().now_us() - known->second.used_us](
                         const ImageBytes& bytes) { found(bytes, age_us, true); });
}

void Attachments::find_image(const Digest& sha256, Found found) {
    find_image_here(sha256, [this, sha256, found = std::move(found)](const ImageBytes& bytes,
                                                                     std::int64_t age_us, bool) {
        if (bytes != nullptr || is_removed(sha256)) return found(bytes, age_us, true);
        fetch_image(sha256, found);
    });
}

// The hashes of records appear in the log, so somebody could request one as a picture. A record
// that is fetched here is therefore treated as absent.
void Attachments::fetch_image(const Digest& sha256, Found found) {
    const bool is_new = !fetches_.contains(sha256);
    if (is_new && fetches_.size() >= limits::max_image_fetches) return found(nullptr, 0, false);
    fetches_[sha256].push_back(std::move(found));
    if (!is_new) return;
    const auto finish = [this, sha256](const Attachment& image, bool is_final) {
        const auto waiting = fetches_.extract(sha256);
        for (const Found& one : waiting.mapped()) one(image.bytes, image.age_us, is_final);
    };
    others_.fetch(
        OtherCopies::Kind::image, {sha256}, [=, this](const OtherCopies::Fetched& fetched) {
            const bool is_absent = fetched.found.empty() || fetched.found.front().is_record();
            lost_images_.erase(sha256);
            if (is_absent && fetched.is_final && is_missing(sha256)) lost_images_.insert(sha256);
            if (is_absent) return finish({}, fetched.is_final || fetched.majority_lacks);
            add_copy(fetched.found, [this, finish, image = fetched.found.front()](bool is_stored) {
                fetched_images_ += is_stored ? 1 : 0;
                has_failed_copy_ |= !is_stored;
                finish(image, is_stored);
            });
        });
}

// ---- Comparing pictures with the book ----------------------------------------------------------

void Attachments::compare_images_after_ms(std::int64_t delay_ms) {
    loop().cancel(next_comparison_);
    next_comparison_ = loop().call_after_ms(delay_ms, [this] { compare_images(); });
}

// Examines only a limited number of auctions in each turn of the event loop.
void Attachments::compare_images() {
    if (!std::exchange(is_comparing_, true)) {
        waiting_for_this_ = std::exchange(waiting_for_next_, {});
        has_failed_copy_ = false;
    }
    const NamedImages named =
        named_images(book(), next_compared_, limits::auctions_compared_at_once);
    for (const Digest& sha256 : named.hashes) {
        if (!disk_.touch(sha256) && !is_removed(sha256)) newly_missing_.insert(sha256);
    }
    next_compared_ = named.next;
    if (next_compared_ != 0) return loop().post(lifetime_.guard([this] { compare_images(); }));
    missing_images_ = std::exchange(newly_missing_, {});
    delete_expired_images();
    to_fetch_.assign(missing_images_.begin(), missing_images_.end());
    fetch_missing_images();
}

// Nodes delete an unused picture an hour after the leader stops accepting it for new auctions
// (ImageLibrary::has()). That gives every node time to apply the entry of an auction that uses it.
void Attachments::delete_expired_images() {
    constexpr std::int64_t lifetime_us = limits::unused_image_us + limits::unused_image_grace_us;
    std::vector<Digest> expired;
    std::vector<Digest> removed;
    for (const auto& [sha256, image] : disk_.images()) {
        if (is_removed(sha256)) removed.push_back(sha256);
        if (is_removed(sha256) || loop().now_us() - image.used_us >= lifetime_us) {
            expired.push_back(sha256);
        }
    }
    disk_.erase_images(expired);
    remove_rows(std::move(removed));
}

// Fetches one picture at a time, so that the requests of clients take priority.
void Attachments::fetch_missing_images() {
    if (to_fetch_.empty()) return finish_comparison();
    const Digest next = to_fetch_.back();
    to_fetch_.pop_back();
    find_image(next, [this](const ImageBytes&, std::int64_t, bool) {
        loop().post(lifetime_.guard([this] { fetch_missing_images(); }));
    });
}

void Attachments::finish_comparison() {
    is_comparing_ = false;
    is_ready_ = true;
    const bool is_whole = !has_failed_copy_ && (has_all_records() || has_asked_for_records_);
    for (const Done& done : std::exchange(waiting_for_this_, {})) done(is_whole);
    if (!lost_.empty()) fetch_records_after_ms(0);  // a node or a restored file may have come back
    if (others_.has_table()) compare_table();
    compare_images_after_ms(waiting_for_next_.empty() ? limits::image_comparison_ms : 0);
}

}  // namespace gavel::auction
