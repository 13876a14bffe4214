#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "common/postgres/connection.h"
#include "common/storage/migrations.h"
#include "consensus/table_log/driver/log_database.h"
#include "consensus/table_log/driver/postgres_attachments.h"

namespace gavel::table_log {

// The log's tables in PostgreSQL (docs/operators/postgresql.md). It has two connections: one for
// the transactions of the log, and one for everything else. Both are opened again after a failure.
class PostgresDatabase : public LogDatabase {
  public:
    // `url`: a connection string of libpq. If the tables were restored with the tools of
    // PostgreSQL, the first run() appends the record that `mark_of_restore` returns. Its argument
    // is false if the administrator has inserted the row 'restored' into gavel.origin.
    explicit PostgresDatabase(std::string url,
                              std::function<std::string(bool)> mark_of_restore = {})
        : url_(std::move(url)), mark_of_restore_(std::move(mark_of_restore)) {}

    Contents open(const std::string& new_log_id) override;
    Result run(const Transaction& transaction, const Process& self) override;
    std::vector<Member> recent_members() override;
    void read(Index first, Index last, const CommandLog::Visit& visit) override;
    std::optional<CommandLog::Snapshot> read_snapshot() override;
    void store_snapshot(Position position, const std::string& state) override;
    Index store_events(Index after, Index through, const std::string& events) override;
    void store_ledgers(Index index, const std::string& parties) override;
    AttachmentTable& attachments() override { return attachments_; }
    void interrupt() override { interrupted_ = true; }

    // Creates the tables and a log with these records, or nothing. `next` returns nothing after the
    // last one. Throws if there are tables already.
    using NextRecord = std::function<std::optional<std::string>()>;
    void import(const std::string& log_id, const NextRecord& next);

  private:
    // Returns the id of the log, which may be that of another service.
    std::string create_log(const std::string& log_id);
    void mark_if_restored();
    static Result insert(PostgresConnection& connection, const Insert& batch, const Process& self);
    static Result read_page(PostgresConnection& connection, const Read& read, const Process& self);
    // Runs `use` with the second connection.
    template <class Use>
    auto with_archive(Use use);

    const std::string url_;
    std::function<std::string(bool)> mark_of_restore_;  // null after the check
    std::atomic<bool> interrupted_ = false;
    std::unique_ptr<PostgresConnection> log_;  // null after a failure
    std::string reported_;                     // the last error that was logged
    std::mutex mutex_;                         // protects archive_
    std::unique_ptr<PostgresConnection> archive_;
    PostgresAttachments attachments_{url_, interrupted_};
};

// Brings the tables to the current version of the chain, in one transaction. Throws UnknownSchema
// or PostgresError; then nothing was changed, and the connection must be destroyed.
void upgrade_tables(PostgresConnection& connection, const Migrations& chain);

}  // namespace gavel::table_log
