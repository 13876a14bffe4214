#pragma once

#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_map>

struct sqlite3;
struct sqlite3_stmt;

namespace gavel {

// An error of a database. The kind says how the caller can react.
class StorageError : public std::runtime_error {
  public:
    enum class Kind {
        full,         // the disk is full: nothing was changed, and the caller can try again later
        sync_failed,  // fsync failed: the content of the disk is unknown, and the process must end
        corrupt,      // the file is damaged or not a database
        other,
    };
    StorageError(Kind kind, const std::string& message)
        : std::runtime_error(message), kind_(kind) {}
    Kind kind() const { return kind_; }

  private:
    Kind kind_;
};

// Turns off SQLite's statistics of memory, for which each allocation of any thread takes the same
// lock. Call it before any other use of SQLite, and before other threads start.
void configure_sqlite();

// All files are those of SQLite's default VFS, which the simulator and tests replace.
// True when the file exists and is not empty.
bool database_exists(const std::string& path);
// Removes the database and its write-ahead log. Throws StorageError.
void remove_database(const std::string& path);

// `off` is for a copy that is read once and deleted. Every fsync delays those of the log on the
// same disk.
enum class CopySync : std::uint8_t { on, off };

// Writes a consistent copy of the database to a new file, also while another process changes it.
// The copy has no deleted content. Throws StorageError.
void copy_database(const std::string& path, const std::string& copy, CopySync sync = CopySync::on);

// Removes the permissions of other users on the files of a database: older versions let them read
// the files. Ignores files that are missing or belong to another user.
void make_private(const std::string& path);

// A connection to an SQLite database. Used by one thread at a time. Every failure is a StorageError
// that names the file.
class Database {
  public:
    enum class Mode {
        read_write_create,
        read_only,
        file_alone,  // read only, and without the write-ahead log
    };

    explicit Database(const std::string& path, Mode mode = Mode::read_write_create);

    // Runs one or more statements without results.
    void execute(const std::string& sql);
    // The first column of the first row, as text; "" when there is none.
    std::string query_text(const std::string& sql);
    // Like copy_database(). After CopySync::off, this connection no longer syncs its own writes.
    void copy_to(const std::string& copy, CopySync sync);

    const std::string& path() const { return path_; }
    sqlite3* handle() const { return handle_.get(); }

    // Throws the StorageError for an SQLite result code other than success.
    void check(int result, const char* what) const;

  private:
    friend class Statement;
    struct Close {
        void operator()(sqlite3* handle) const;
    };
    struct Finalize {
        void operator()(sqlite3_stmt* statement) const;
    };
    using StatementsByText =
        std::unordered_map<std::string_view, std::unique_ptr<sqlite3_stmt, Finalize>>;
    // A statement that is in use keeps its node of the map, so its return allocates nothing.
    using PreparedStatement = StatementsByText::node_type;
    PreparedStatement prepare(std::string_view sql);
    void keep(PreparedStatement statement);
    // SQLite will neither copy the write-ahead log into the file nor delete it when the connection
    // is closed.
    void keep_log_on_close() const;

    std::string path_;
    std::unique_ptr<sqlite3, Close> handle_;
    // Prepared statements for reuse, by their text. Most statements take less time than their
    // preparation.
    StatementsByText unused_;
};

// A prepared statement. Like in SQLite, the first parameter is 1 and the first column is 0. Borrows
// the database.
class Statement {
  public:
    Statement(Database& database, std::string_view sql);
    ~Statement();
    Statement(Statement&&) = default;
    Statement& operator=(Statement&&) = delete;

    Statement& bind(int parameter, std::int64_t value);
    Statement& bind(int parameter, std::uint64_t value) {
        return bind(parameter, static_cast<std::int64_t>(value));
    }
    // Borrows the bytes for each later step(), until the parameter is bound again.
    Statement& bind_text(int parameter, std::string_view value);
    Statement& bind_blob(int parameter, std::string_view value);
    Statement& bind_null(int parameter);

    // True when there is a row.
    bool step();
    // Runs a statement without results, then resets it.
    void run();
    void reset();

    std::int64_t column_int(int column) const;
    // Valid until the next step() or reset().
    std::string_view column_bytes(int column) const;
    bool column_is_null(int column) const;

  private:
    sqlite3_stmt* handle() const { return statement_.mapped().get(); }

    Database* database_;
    Database::PreparedStatement statement_;
};

// Resets a statement at the end of a scope. A statement that is not reset keeps its read
// transaction open.
class Resetting {
  public:
    explicit Resetting(Statement& statement) : statement_(statement) {}
    ~Resetting() { statement_.reset(); }
    Resetting(const Resetting&) = delete;
    Resetting& operator=(const Resetting&) = delete;

  private:
    Statement& statement_;
};

// A write transaction. The destructor rolls it back unless it was committed.
class Transaction {
  public:
    explicit Transaction(Database& database);
    ~Transaction();
    Transaction(const Transaction&) = delete;
    Transaction& operator=(const Transaction&) = delete;

    // Durable on return, depending on the `synchronous` setting of the connection.
    void commit();

  private:
    Database& database_;
    bool open_ = true;
};

}  // namespace gavel
