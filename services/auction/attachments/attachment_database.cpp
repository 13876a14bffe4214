#include <memory>
#include <utility>

#include "services/auction/attachments/attachments.h"
#include "services/contract/limits.h"

// The part of Attachments that keeps the table in the log's database in step with the book: it
// holds exactly the attachments that the book refers to.
namespace gavel::auction {
namespace {

constexpr int comparisons_for_table = 60;  // ten minutes

}  // namespace

Task<> Attachments::remove_rows(std::vector<Digest> hashes) {
    if (!others_.has_table() || hashes.empty()) co_return;
    auto remove = [hashes = std::move(hashes)](AttachmentTable& table) { table.remove(hashes); };
    const bool is_done = co_await others_.use_table(std::move(remove));
    if (!is_done) comparisons_until_table_ = 0;
}

// Compares the table with the book and the disk. Removes the unused rows that a process left behind
// when it ended, and adds the pictures that release 0.2 stored only on the nodes' disks.
// REQUIRES: a comparison of pictures has just ended
Task<> Attachments::compare_table() {
    const bool owns_log = house_.is_caught_up_owner();
    const bool takes_over = !std::exchange(owned_log_, owns_log) && owns_log;
    if (!takes_over && --comparisons_until_table_ > 0) co_return;
    comparisons_until_table_ = comparisons_for_table;
    const auto rows = std::make_shared<std::vector<AttachmentTable::Summary>>();
    const auto list = [rows](AttachmentTable& table) { *rows = table.list(); };
    const bool is_listed = co_await others_.use_table(list);
    if (!is_listed) {
        comparisons_until_table_ = 0;
        co_return;
    }
    const std::set<Digest> absent = remove_unused_rows(std::exchange(*rows, {}));
    for (auto next = absent.rbegin(); next != absent.rend(); ++next) {
        const FoundImage image = co_await find_image_here(*next);
        if (image.bytes != nullptr) {
            const auto add_row = [sha256 = *next, bytes = image.bytes](AttachmentTable& table) {
                table.add({{sha256, 0, *bytes}});
            };
            const bool is_added = co_await others_.use_table(add_row);
            if (!is_added) {
                comparisons_until_table_ = 0;
                co_return;
            }
        }
        co_await next_turn(loop());
    }
}

// Returns the pictures on this node's disk that have no row.
std::set<Digest> Attachments::remove_unused_rows(
    const std::vector<AttachmentTable::Summary>& rows) {
    constexpr std::int64_t lifetime_us = limits::unused_image_us + limits::unused_image_grace_us;
    std::set<Digest> absent;
    for (const auto& [sha256, image] : disk_.images()) absent.insert(absent.end(), sha256);
    std::vector<Digest> expired;
    for (const auto& row : rows) {
        if (row.version != 0) {
            if (!is_named(row.sha256)) unnamed_.emplace(row.sha256, row.version);
            continue;
        }
        const bool is_used = absent.erase(row.sha256) > 0 || is_missing(row.sha256);
        const bool is_old = !is_used && row.age_us >= lifetime_us && house_.is_caught_up_owner();
        if (is_old || is_removed(row.sha256)) expired.push_back(row.sha256);
    }
    erase_unnamed_records();
    tasks_.add(remove_rows(std::move(expired)));
    return absent;
}

}  // namespace gavel::auction
