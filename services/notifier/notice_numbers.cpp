#include "services/notifier/notice_numbers.h"

#include <algorithm>

namespace gavel::notifier {

NoticeNumbers::NoticeNumbers(ViewFile& file, const FeedPage& page,
                             std::optional<std::uint64_t> setting_index)
    : file_(file),
      log_id_(page.log_id),
      page_index_(page.index),
      timed_after_(setting_index.value_or(max_position)) {
    if (!page.generations.empty()) {
        timed_after_ = std::min(timed_after_, page.generations.begin()->first);
    }
    Statement row =
        file.statement("SELECT last_number, iif(log_id = ?1, idx, 0) FROM numbering", log_id_);
    row.step();
    last_ = row.column_int(0);
    passed_through_ = static_cast<std::uint64_t>(row.column_int(1));
    if (const auto lost = file.first_lost_entry(page)) {
        passed_through_ = std::min(passed_through_, *lost - 1);
    }
}

bool NoticeNumbers::is_timed(const Notice& notice) const {
    return notice.index > std::max(timed_after_, passed_through_);
}

void NoticeNumbers::pass(const Notice& notice) {
    if (is_timed(notice)) last_ = std::max(last_ + 1, notice.time_us);
}

void NoticeNumbers::save() {
    file_.run("UPDATE numbering SET last_number = ?1, log_id = ?2, idx = ?3", last_, log_id_,
              std::max(passed_through_, page_index_));
}

}  // namespace gavel::notifier
