#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "services/contract/stored_view.h"

namespace gavel::notifier {

// The most failed deliveries that are shared through the log, for each webhook and for the mails,
// so that the list fits into a setting. Further failures are known only to the machine that
// attempted them.
inline constexpr std::size_t max_shared_failures = 300;

// Identifies a notice on every machine: its log index, and a hash of its message id.
using NoticeKey = std::pair<std::uint64_t, std::uint32_t>;
// The number of attempts of each failed delivery. The answer of the server stays out of the log,
// since it may contain an address, which must be erasable.
using Failures = std::map<NoticeKey, int>;

// Translates between the failed deliveries in the notifier's file and their list in the log, so
// that every later leader can show them and send them again. Used by the disk's thread only.
// Borrows the file. All functions must be called within ViewFile::write().
class FailedDeliveries {
  public:
    // Part of the schema of the notifier's file.
    static constexpr const char* schema = R"(
        CREATE TABLE shared_failures(webhook_id INTEGER PRIMARY KEY, list TEXT NOT NULL);
        CREATE INDEX failed_deliveries ON deliveries(webhook_id, notice_id) WHERE state = 2;
    )";

    explicit FailedDeliveries(ViewFile& file) : file_(file) {}

    // Returns the list for the log: the newest failures. Those of notices about bidding (outbid,
    // extended, prolonged) are included only if there is room.
    Failures share(std::int64_t webhook);
    // Adopts the log's list, and returns whether it has changed. Deliveries that are no longer in
    // the list become pending again; the webhook's progress then tells which of them are done.
    bool adopt(std::int64_t webhook, const Failures& failures);
    // Applies all lists to the notice with this id and to later ones.
    void mark_new(std::int64_t first_new_notice);
    void forget(std::int64_t webhook) { store(webhook, {}); }

  private:
    Failures stored(std::int64_t webhook);
    void store(std::int64_t webhook, const Failures& failures);
    void mark(std::int64_t webhook, const Failures& failures, std::int64_t first_notice);
    // Returns `failures` keyed by the notices' ids in this file, for ids from `first_notice` on.
    std::map<std::int64_t, int> by_id(const Failures& failures, std::int64_t first_notice);

    ViewFile& file_;
};

}  // namespace gavel::notifier
