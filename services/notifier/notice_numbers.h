#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/contract/notice.h"
#include "services/contract/stored_view.h"

namespace gavel::notifier {

// The setting in the log after whose entry notices have timed numbers.
inline constexpr const char* timed_numbers_setting = "timed-notice-numbers";

// Gives notices the rising numbers that clients see as `id`, and use for `?after=`.
//
// A log begins with counted numbers, 1, 2, 3, …, for the stored notices. Releases up to 0.3 have
// only these, so their logs keep the numbers that clients know. Counting has two faults. Machines
// arrive at the same numbers only while they store the same notices, which ends with the first
// webhook, mail or invoice. And a restore would reuse the numbers of lost notices.
//
// So after timed_numbers_setting, or the first restore, numbers are timed: the time of the notice
// in microseconds, or the previous number plus one if that is higher. Every public notice consumes
// a number, whether or not it is stored, and no private notice does. So the numbers depend only on
// the feed.
//
// Used by the disk's thread only, within ViewFile::write(). One object numbers one page.
class NoticeNumbers {
  public:
    // Extends the schema of the notifier's file.
    static constexpr const char* schema = R"(
        ALTER TABLE notices ADD COLUMN number INTEGER NOT NULL DEFAULT 0;
        UPDATE notices SET number = id;
        CREATE INDEX notices_by_number ON notices(number);
        CREATE TABLE numbering(last_number INTEGER, log_id TEXT, idx INTEGER);
        INSERT INTO numbering SELECT coalesce(max(id), 0), '', 0 FROM notices;
    )";

    // `setting_index`: the entry of timed_numbers_setting. Borrows the file.
    NoticeNumbers(ViewFile& file, const FeedPage& page, std::optional<std::uint64_t> setting_index);

    // True if pass() needs all public notices of the page, also those that are not stored.
    bool has_timed() const { return timed_after_ < page_index_; }
    // Call with each public notice, in the order of the feed, before it is stored.
    void pass(const Notice& notice);
    // The number with which to store the notice. Call stored() unless the file had it already.
    std::int64_t of(const Notice& notice) const { return is_timed(notice) ? last_ : last_ + 1; }
    void stored(const Notice& notice) { last_ = of(notice); }
    // Call at the end of the page.
    void save();

  private:
    bool is_timed(const Notice& notice) const;

    ViewFile& file_;
    std::string log_id_;
    std::uint64_t page_index_;
    std::uint64_t timed_after_;
    std::uint64_t passed_through_ = 0;  // entries that are read again take no further numbers
    std::int64_t last_ = 0;
};

}  // namespace gavel::notifier
