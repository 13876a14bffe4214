#include "consensus/table_log/driver/postgres_attachments.h"

#include <algorithm>

namespace gavel::table_log {
namespace {

// An existing row is updated rather than skipped. That way the transaction always writes something,
// and its commit always waits for the standby.
constexpr const char* add_attachment_sql = R"(
INSERT INTO gavel.attachments (sha256, version, bytes) VALUES ($1::bytea, $2::bigint, $3::bytea)
ON CONFLICT (sha256) DO UPDATE SET added_at = now())";
constexpr const char* read_attachments_sql =
    "SELECT bytes FROM gavel.attachments WHERE sha256 = ANY ($1::bytea[])";
constexpr const char* remove_attachments_sql =
    "DELETE FROM gavel.attachments WHERE sha256 = ANY ($1::bytea[])";
constexpr const char* list_attachments_sql = R"(
SELECT sha256, version, greatest(0, extract(epoch FROM now() - added_at) * 1000000)::bigint
FROM gavel.attachments)";

PostgresValue list_of_hashes(const std::vector<Digest>& hashes) {
    std::vector<std::string_view> views(hashes.size());
    std::transform(hashes.begin(), hashes.end(), views.begin(),
                   [](const Digest& sha256) { return bytes_of(sha256); });
    return PostgresValue::list(views);
}

}  // namespace

// Retries once on a new connection, because an idle connection may have been closed unnoticed. All
// statements are safe to repeat.
std::vector<PostgresRows> PostgresAttachments::run(
    const std::vector<PostgresStatement>& statements) {
    for (;;) {
        const bool is_new = connection_ == nullptr;
        try {
            if (is_new) connection_ = std::make_unique<PostgresConnection>(url_, interrupted_);
            return connection_->run(statements);
        } catch (const PostgresError&) {
            connection_.reset();
            if (is_new) throw;
        }
    }
}

void PostgresAttachments::add(const std::vector<Row>& rows) {
    std::vector<PostgresStatement> statements;
    for (const Row& row : rows) {
        statements.push_back(
            {add_attachment_sql,
             {PostgresValue::text(bytes_of(row.sha256)), PostgresValue::number(row.version),
              PostgresValue::text(row.bytes)}});
    }
    if (!statements.empty()) run(statements);
}

std::vector<std::string> PostgresAttachments::read(const std::vector<Digest>& hashes) {
    const auto answers = run({{read_attachments_sql, {list_of_hashes(hashes)}}});
    std::vector<std::string> found;
    for (std::size_t row = 0; row < answers.front().size(); ++row) {
        found.emplace_back(answers.front().text(row, 0));
    }
    return found;
}

void PostgresAttachments::remove(const std::vector<Digest>& hashes) {
    run({{remove_attachments_sql, {list_of_hashes(hashes)}}});
}

std::vector<AttachmentTable::Summary> PostgresAttachments::list() {
    const auto answers = run({{list_attachments_sql}});
    const PostgresRows& rows = answers.front();
    std::vector<Summary> all(rows.size());
    for (std::size_t row = 0; row < rows.size(); ++row) {
        const std::string_view hash = rows.text(row, 0).substr(0, sizeof(Digest));
        std::copy(hash.begin(), hash.end(), all[row].sha256.begin());
        all[row].version = rows.number(row, 1);
        all[row].age_us = static_cast<std::int64_t>(rows.number(row, 2));
    }
    return all;
}

}  // namespace gavel::table_log
