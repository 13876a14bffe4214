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

void Attachments::remove_rows(std::vector<Digest> hashes) {
    if (!others_.has_table() || hashes.empty()) return;
    others_.use_table(
        [hashes = std::move(hashes)](AttachmentTable& table) { table.remove(hashes); },
        [this](bool is_removed) {
            if (!is_removed) comparisons_until_table_ = 0;
        });
}

// Compares the table with the book and the disk. Removes the unused rows that a process left behind
// when it ended, and adds the pictures that release 0.2 stored only on the nodes' disks.
// REQUIRES: a comparison of pictures has just ended
void Attachments::compare_table() {
    const bool owns_log = house_.is_caught_up_owner();
    const bool takes_over = !std::exchange(owned_log_, owns_log) && owns_log;
    if (!takes_over && --comparisons_until_table_ > 0) return;
    comparisons_until_table_ = comparisons_for_table;
    const auto rows = std::make_shared<std::vector<AttachmentTable::Summary>>();
    const auto compare = [this, rows](bool is_listed) {
        if (!is_listed) {
            comparisons_until_table_ = 0;
            return;
        }
        constexpr std::int64_t lifetime_us =
            limits::unused_image_us + limits::unused_image_grace_us;
        std::set<Digest> absent;
        for (const auto& [sha256, image] : disk_.images()) absent.insert(absent.end(), sha256);
        std::vector<Digest> expired;
        for (const auto& row : *rows) {
            if (row.version != 0) {
                if (!is_named(row.sha256)) unnamed_.emplace(row.sha256, row.version);
                continue;
            }
            const bool is_used = absent.erase(row.sha256) > 0 || is_missing(row.sha256);
            const bool is_old =
                !is_used && row.age_us >= lifetime_us && house_.is_caught_up_owner();
            if (is_old || is_removed(row.sha256)) expired.push_back(row.sha256);
        }
        erase_unnamed_records();
        remove_rows(std::move(expired));
        complete_table({absent.begin(), absent.end()});
    };
    others_.use_table([rows](AttachmentTable& table) { *rows = table.list(); }, compare);
}

// Copies these pictures from the disk into the table, one at a time.
void Attachments::complete_table(std::vector<Digest> absent) {
    if (absent.empty()) return;
    const Digest next = absent.back();
    absent.pop_back();
    const auto go_on = [this, absent = std::move(absent)](bool is_added) {
        if (!is_added) comparisons_until_table_ = 0;
        if (is_added) loop().post(lifetime_.guard([this, absent] { complete_table(absent); }));
    };
    find_image_here(next, [this, next, go_on](const ImageBytes& bytes, std::int64_t, bool) {
        if (bytes == nullptr) return go_on(true);
        others_.use_table(
            [next, bytes](AttachmentTable& table) {
                table.add({{next, 0, *bytes}});
            },
            go_on);
    });
}

}  // namespace gavel::auction
