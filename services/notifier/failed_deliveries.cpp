#include "services/notifier/failed_deliveries.h"

#include <nlohmann/json.hpp>
#include <string>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "services/notifier/notice_store.h"

namespace gavel::notifier {
namespace {

NoticeKey notice_key(const NoticeRow& row) {
    return {row.notice.index, static_cast<std::uint32_t>(fnv1a(row.message_id()))};
}

Failures without(Failures failures, const Failures& others) {
    for (const auto& [key, attempts] : others) failures.erase(key);
    return failures;
}

}  // namespace

Failures FailedDeliveries::share(std::int64_t webhook) {
    // A new leader may still be reading the feed. Keep the listed failures of the log entries that
    // it has not reached yet.
    Failures failures = stored(webhook);
    failures.erase(failures.begin(), failures.lower_bound({file_.reached().index + 1, 0}));
    Statement rows = file_.statement(
        std::string("SELECT attempts, ") + notice_columns +
            " FROM deliveries INDEXED BY failed_deliveries JOIN notices ON notices.id = notice_id"
            " WHERE webhook_id = ?1 AND state = 2"
            " ORDER BY kind IN (?2, ?3, ?4, ?5), notice_id DESC LIMIT ?6",
        webhook, static_cast<int>(Notice::Kind::outbid), static_cast<int>(Notice::Kind::extended),
        static_cast<int>(Notice::Kind::prolonged), static_cast<int>(Notice::Kind::bid),
        max_shared_failures);
    while (rows.step()) {
        if (failures.size() >= max_shared_failures) continue;
        failures[notice_key(NoticeRow(rows, 1))] = static_cast<int>(rows.column_int(0));
    }
    store(webhook, failures);
    return failures;
}

bool FailedDeliveries::adopt(std::int64_t webhook, const Failures& failures) {
    const Failures before = stored(webhook);
    if (before == failures) return false;
    for (const auto& [notice, attempts] : by_id(without(before, failures), 0)) {
        file_.run(
            "UPDATE deliveries SET state = 0, attempts = 0, due_us = 0, answer = ''"
            " WHERE webhook_id = ?1 AND notice_id = ?2 AND state = 2",
            webhook, notice);
    }
    mark(webhook, without(failures, before), 0);
    store(webhook, failures);
    return true;
}

void FailedDeliveries::mark_new(std::int64_t first_new_notice) {
    Statement rows = file_.statement("SELECT webhook_id FROM shared_failures");
    while (rows.step()) mark(rows.column_int(0), stored(rows.column_int(0)), first_new_notice);
}

void FailedDeliveries::mark(std::int64_t webhook, const Failures& failures,
                            std::int64_t first_notice) {
    for (const auto& [notice, attempts] : by_id(failures, first_notice)) {
        file_.run(
            "INSERT INTO deliveries(webhook_id, notice_id, state, attempts, answer, recipient)"
            " SELECT ?1, id, 2, ?3, ?4, iif(?1 < 0, recipient, '') FROM notices WHERE id = ?2"
            " ON CONFLICT DO UPDATE SET state = 2, attempts = ?3, answer = ?4 WHERE state <> 2",
            webhook, notice, attempts, "it failed on another machine, or before a restore");
    }
}

std::map<std::int64_t, int> FailedDeliveries::by_id(const Failures& failures,
                                                    std::int64_t first_notice) {
    std::map<std::int64_t, int> found;
    if (failures.empty()) return found;
    auto entries = nlohmann::json::array();
    for (const auto& [key, attempts] : failures) entries.push_back(key.first);
    const std::string list = json_text(entries);
    Statement rows = file_.statement(
        std::string("SELECT ") + notice_columns +
            " FROM notices WHERE id >= ?1 AND idx IN (SELECT value FROM json_each(?2))",
        first_notice, list);
    while (rows.step()) {
        const NoticeRow row(rows, 0);
        const auto failure = failures.find(notice_key(row));
        if (failure != failures.end()) found.emplace(row.id, failure->second);
    }
    return found;
}

Failures FailedDeliveries::stored(std::int64_t webhook) {
    Statement row =
        file_.statement("SELECT list FROM shared_failures WHERE webhook_id = ?1", webhook);
    return row.step() ? parse_json(row.column_bytes(0)).get<Failures>() : Failures();
}

void FailedDeliveries::store(std::int64_t webhook, const Failures& failures) {
    file_.run("DELETE FROM shared_failures WHERE webhook_id = ?1", webhook);
    if (failures.empty()) return;
    file_.run("INSERT INTO shared_failures VALUES(?1, ?2)", webhook,
              json_text(nlohmann::json(failures)));
}

}  // namespace gavel::notifier
