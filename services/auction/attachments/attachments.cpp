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
    tasks_.add(start());
}

Attachments::~Attachments() {
    house_.on_change(nullptr);
    loop().cancel(next_comparison_);
}

Task<> Attachments::start() {
    co_await next_turn(loop());
    book_changed();
}

// Does nothing until the book is current, because an outdated book refers to attachments that later
// entries have replaced.
void Attachments::book_changed() {
    if (!house_.is_current()) return;
    if (has_compared_ && people_version_ == book().accounts().people_version()) return;
    const bool is_first = !has_compared_;
    compare_records();
    if (is_first) tasks_.add(compare_images());
}

Task<bool> Attachments::add(std::vector<Attachment> attachments) {
    if (attachments.empty()) co_return true;
    Task<bool> sent = others_.send(attachments, [&] { return add_copy(attachments); });
    const bool is_stored = co_await sent;
    // The table may have stored records that this disk failed to store. They must be erased too.
    if (!is_stored && others_.has_table() && attachments.front().is_record()) {
        for (const Attachment& record : attachments) {
            unnamed_.emplace(record.sha256, version_of_record(*record.bytes));
        }
        erase_unnamed_records();
    }
    co_return is_stored;
}

Task<bool> Attachments::add_copy(std::vector<Attachment> attachments) {
    const bool is_stored = co_await disk_.store(attachments);
    if (is_stored && !attachments.empty()) {
        if (attachments.front().is_record()) take_records(attachments);
        missing_images_.erase(attachments.front().sha256);
        lost_images_.erase(attachments.front().sha256);
    }
    co_return is_stored;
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

Task<Attachments::FoundImage> Attachments::find_image_here(Digest sha256) {
    FoundImage found;
    const auto known = disk_.images().find(sha256);
    if (known == disk_.images().end() || is_removed(sha256)) co_return found;
    found.age_us = loop().now_us() - known->second.used_us;
    found.bytes = co_await disk_.read_image(sha256);
    co_return found;
}

Task<Attachments::FoundImage> Attachments::find_image(Digest sha256) {
    const FoundImage here = co_await find_image_here(sha256);
    if (here.bytes != nullptr || is_removed(sha256)) co_return here;
    const bool is_new = !fetches_.contains(sha256);
    if (is_new && fetches_.size() >= limits::max_image_fetches) {
        co_return FoundImage{.is_final = false};
    }
    Task<FoundImage> fetched =
        task_from<FoundImage>([&](const auto& done) { fetches_[sha256].push_back(done); });
    if (is_new) tasks_.add(fetch_image(sha256));
    co_return co_await fetched;
}

// The hashes of records appear in the log, so somebody could request one as a picture. A record
// that is fetched here is therefore treated as absent.
Task<> Attachments::fetch_image(Digest sha256) {
    const std::vector<Digest> hashes{sha256};
    const OtherCopies::Fetched fetched = co_await others_.fetch(OtherCopies::Kind::image, hashes);
    lost_images_.erase(sha256);
    FoundImage image{.is_final = fetched.is_final || fetched.majority_lacks};
    if (fetched.found.empty() || fetched.found.front().is_record()) {
        if (fetched.is_final && is_missing(sha256)) lost_images_.insert(sha256);
    } else {
        const bool is_stored = co_await add_copy(fetched.found);
        fetched_images_ += is_stored ? 1 : 0;
        has_failed_copy_ |= !is_stored;
        image = {fetched.found.front().bytes, fetched.found.front().age_us, is_stored};
    }
    const auto waiting = fetches_.extract(sha256);
    for (const auto& done : waiting.mapped()) done(image);
}

// ---- Comparing pictures with the book ----------------------------------------------------------

void Attachments::compare_images_after_ms(std::int64_t delay_ms) {
    loop().cancel(next_comparison_);
    next_comparison_ = loop().call_after_ms(delay_ms, [this] { tasks_.add(compare_images()); });
}

Task<> Attachments::compare_images() {
    is_comparing_ = true;
    has_failed_copy_ = false;
    const std::vector<Done> waiting = std::exchange(waiting_for_next_, {});
    const std::set<Digest> missing = co_await find_missing_images();
    missing_images_ = missing;
    delete_expired_images();
    // Fetches one picture at a time, so that the requests of clients take priority.
    for (auto next = missing.rbegin(); next != missing.rend(); ++next) {
        co_await find_image(*next);
        co_await next_turn(loop());
    }
    is_comparing_ = false;
    is_ready_ = true;
    const bool is_whole = !has_failed_copy_ && (has_all_records() || has_asked_for_records_);
    for (const Done& done : waiting) done(is_whole);
    if (!lost_.empty()) fetch_records_after_ms(0);  // a node or a restored file may have come back
    if (others_.has_table()) tasks_.add(compare_table());
    compare_images_after_ms(waiting_for_next_.empty() ? limits::image_comparison_ms : 0);
}

// Examines only a limited number of auctions in each turn of the event loop.
Task<std::set<Digest>> Attachments::find_missing_images() {
    std::set<Digest> missing;
    NamedImages named;
    while (true) {
        named = named_images(book(), named.next, limits::auctions_compared_at_once);
        for (const Digest& sha256 : named.hashes) {
            if (!disk_.touch(sha256) && !is_removed(sha256)) missing.insert(sha256);
        }
        if (named.next == 0) co_return missing;
        co_await next_turn(loop());
    }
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
    tasks_.add(remove_rows(std::move(removed)));
}

}  // namespace gavel::auction
