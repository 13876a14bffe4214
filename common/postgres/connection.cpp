#include "common/postgres/connection.h"

#include <libpq-fe.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "common/base/text.h"
#include "common/http/headers.h"
#include "common/http/network_address.h"
#include "common/postgres/connection_string.h"

namespace gavel {
namespace {

constexpr int binary = 1;
constexpr int wait_ms = 100;
constexpr int longest_wait_ms = 10'000;  // for the next part of an answer
constexpr std::uint32_t bytea_oid = 17;
constexpr std::size_t max_known_characters = 65'536;  // then they are looked up again

// Begins each transaction, in the same round trip. A pooler passes on neither the settings of a
// session nor the options of its start.
//
// synchronous_commit: `off` and `local` wait for no standby, and `remote_write` not for its disk.
//     Only `remote_apply` waits for more than `on`.
// client_min_messages: a commit whose wait for the standby is cancelled succeeds with a warning.
// lock_timeout: below longest_wait_ms. A session that waits for a lock does not notice that its
//     client has left, and a commit keeps its locks while the standby is away.
constexpr const char* settings_sql = R"(
SELECT set_config('synchronous_commit',
        CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply'
        ELSE 'on' END, true),
    set_config('client_min_messages', 'warning', true),
    set_config('lock_timeout', '9s', true))";
constexpr const char* read_only_sql = "SELECT set_config('transaction_read_only', 'on', true)";

constexpr std::uint64_t max_abandoned_commits = 4;
constexpr const char* abandoned_commits_sql = R"(
SELECT count(*) FROM pg_stat_activity
WHERE wait_event = 'SyncRep' AND usename = session_user AND datname = current_database()
    AND application_name = current_setting('application_name')
    AND query_start < now() - interval '9 seconds')";

// PostgreSQL sends numbers in network byte order.
template <class Number>
void append_number(std::string& out, Number value) {
    for (int shift = 8 * static_cast<int>(sizeof value) - 8; shift >= 0; shift -= 8) {
        out += static_cast<char>((value >> shift) & 0xff);
    }
}

// With several hosts there is a line for each.
std::string in_one_line(std::string_view message) {
    std::string line;
    for (const char c : without_outer_blanks(message)) {
        if (c == '\n') line += ';';
        line += c == '\n' || c == '\t' ? ' ' : c;
    }
    return line;
}

}  // namespace

PostgresValue PostgresValue::number(std::uint64_t value) {
    std::string bytes;
    append_number(bytes, value);
    return PostgresValue(std::move(bytes));
}

PostgresValue PostgresValue::flag(bool value) {
    return PostgresValue(std::string(1, value ? '\1' : '\0'));
}

PostgresValue PostgresValue::list(const std::vector<std::string_view>& values) {
    std::size_t size = 20;
    for (const auto value : values) size += 4 + value.size();
    std::string bytes;
    bytes.reserve(size);
    append_number(bytes, std::uint32_t{1});  // dimensions
    append_number(bytes, std::uint32_t{0});  // no NULL
    append_number(bytes, bytea_oid);
    append_number(bytes, static_cast<std::uint32_t>(values.size()));
    append_number(bytes, std::uint32_t{1});  // the first subscript
    for (const auto value : values) {
        append_number(bytes, static_cast<std::uint32_t>(value.size()));
        bytes += value;
    }
    return PostgresValue(std::move(bytes));
}

// ---- Results -----------------------------------------------------------------------------------

void PostgresRows::Free::operator()(pg_result* result) const {
    ::PQclear(result);
}

PostgresRows::PostgresRows(pg_result* result) : result_(result) {}

bool PostgresRows::is_sync() const {
    return ::PQresultStatus(result_.get()) == PGRES_PIPELINE_SYNC;
}

std::optional<PostgresError> PostgresRows::error() const {
    const auto status = ::PQresultStatus(result_.get());
    if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) return std::nullopt;
    const char* const state = ::PQresultErrorField(result_.get(), PG_DIAG_SQLSTATE);
    const char* const primary = ::PQresultErrorField(result_.get(), PG_DIAG_MESSAGE_PRIMARY);
    std::string why = primary ? primary : in_one_line(::PQresultErrorMessage(result_.get()));
    if (why.empty()) why = "the database has refused a statement";
    return PostgresError(why, state ? state : "");
}

std::size_t PostgresRows::size() const {
    return static_cast<std::size_t>(::PQntuples(result_.get()));
}

std::uint64_t PostgresRows::affected() const {
    return parse_number<std::uint64_t>(::PQcmdTuples(result_.get())).value_or(0);
}

std::string_view PostgresRows::text(std::size_t row, int column) const {
    const int number = static_cast<int>(row);
    return {::PQgetvalue(result_.get(), number, column),
            static_cast<std::size_t>(::PQgetlength(result_.get(), number, column))};
}

std::uint64_t PostgresRows::number(std::size_t row, int column) const {
    std::uint64_t value = 0;
    for (const char byte : text(row, column)) {
        value = (value << 8) | static_cast<unsigned char>(byte);
    }
    return value;
}

// ---- The connection ----------------------------------------------------------------------------

void PostgresConnection::Close::operator()(pg_conn* connection) const {
    ::PQfinish(connection);
}

PostgresConnection::PostgresConnection(const std::string& url, const std::atomic<bool>& interrupted)
    : interrupted_(interrupted) {
    if (const std::string why = syntax_error_in(url); !why.empty()) throw PostgresError(why, "");
    // The URL can have other values for those before it.
    const std::array names{"target_session_attrs",
                           "connect_timeout",
                           "tcp_user_timeout",
                           "application_name",
                           "dbname",
                           "client_encoding",
                           static_cast<const char*>(nullptr)};
    const std::array values{
        "read-write", "2", "5000", "gavel", url.c_str(), "UTF8", static_cast<const char*>(nullptr)};
    connection_.reset(::PQconnectdbParams(names.data(), values.data(), 1));
    if (::PQstatus(connection_.get()) != CONNECTION_OK) {
        if (!has_misplaced_password(url)) fail();
        throw PostgresError(std::string("cannot connect, and the reason is not shown because it "
                                        "may contain the password; ") +
                                url_advice,
                            "");
    }
    ::PQsetNoticeReceiver(
        connection_.get(),
        [](void* warned, const pg_result* notice) {
            const char* const severity =
                ::PQresultErrorField(notice, PG_DIAG_SEVERITY_NONLOCALIZED);
            if (severity != nullptr && std::strcmp(severity, "WARNING") == 0) {
                *static_cast<bool*>(warned) = true;
            }
        },
        &warned_);
    if (::PQsetnonblocking(connection_.get(), 1) != 0 ||
        ::PQenterPipelineMode(connection_.get()) != 1) {
        fail();
    }
}

PostgresConnection::~PostgresConnection() = default;

std::vector<PostgresRows> PostgresConnection::run(
    const std::vector<PostgresStatement>& statements) {
    return exchange(preamble(), statements);
}

std::vector<const char*> PostgresConnection::preamble() {
    const auto status = ::PQtransactionStatus(connection_.get());
    if (status == PQTRANS_INTRANS || status == PQTRANS_INERROR) return {};
    if (!may_write_) may_write_ = !has_abandoned_commits();
    if (may_write_) return {settings_sql};
    return {settings_sql, read_only_sql};
}

// A commit waits for the standby even after its client has left. Each further attempt would keep
// another session, until the server has none for other applications. So a new connection only reads
// until these commits have ended.
bool PostgresConnection::has_abandoned_commits() {
    return exchange({}, {{abandoned_commits_sql}}).front().number(0, 0) >= max_abandoned_commits;
}

// Returns the answers to `statements` only.
std::vector<PostgresRows> PostgresConnection::exchange(
    const std::vector<const char*>& first, const std::vector<PostgresStatement>& statements) {
    warned_ = false;
    for (const char* const sql : first) send({sql});
    for (const auto& statement : statements) send(statement);
    sync();
    auto answers = receive(first.size() + statements.size());
    refuse_warning();
    answers.erase(answers.begin(), answers.begin() + static_cast<std::ptrdiff_t>(first.size()));
    return answers;
}

// With synchronous replication: the commit was not replicated, because somebody cancelled it.
void PostgresConnection::refuse_warning() const {
    if (warned_) throw PostgresError("the database has only warned about a failure", "");
}

void PostgresConnection::run_script(const char* sql) {
    std::string script;
    for (const char* const first : preamble()) (script += first) += ';';
    script += sql;
    warned_ = false;
    if (::PQexitPipelineMode(connection_.get()) != 1 ||
        ::PQsendQuery(connection_.get(), script.c_str()) != 1) {
        fail();
    }
    std::optional<PostgresError> error;
    for (;;) {
        wait();
        const PostgresRows answer(::PQgetResult(connection_.get()));
        if (!answer) break;
        if (auto its_error = answer.error()) error = std::move(its_error);
    }
    if (error) throw *error;
    refuse_warning();
    if (::PQenterPipelineMode(connection_.get()) != 1) fail();
}

void PostgresConnection::send(const PostgresStatement& statement) {
    std::vector<const char*> values;
    std::vector<int> sizes;
    for (const auto& value : statement.values) {
        values.push_back(value.bytes().data());
        sizes.push_back(static_cast<int>(value.bytes().size()));
    }
    const std::vector<int> formats(values.size(), binary);
    // Not prepared under a name, which only one session of a pool would know.
    if (::PQsendQueryParams(connection_.get(), statement.sql, static_cast<int>(values.size()),
                            nullptr, values.data(), sizes.data(), formats.data(), binary) != 1) {
        fail();
    }
}

void PostgresConnection::sync() {
    if (::PQpipelineSync(connection_.get()) != 1) fail();
}

// The answers to the statements before the last sync(). They count only when that is answered, too:
// then the transaction is committed.
std::vector<PostgresRows> PostgresConnection::receive(std::size_t statements) {
    std::vector<PostgresRows> answers;
    std::optional<PostgresError> error;
    for (;;) {
        wait();
        PostgresRows answer(::PQgetResult(connection_.get()));
        if (!answer) {  // after each statement, and without an end on a lost connection
            if (::PQstatus(connection_.get()) != CONNECTION_OK) fail();
            continue;
        }
        if (answer.is_sync()) break;
        auto its_error = answer.error();
        if (!its_error) {
            answers.push_back(std::move(answer));
        } else if (!error) {
            error = std::move(its_error);
        }
    }
    if (error && error->is_read_only() && !may_write_) {
        throw PostgresError("earlier commits still wait for the synchronous standby", "");
    }
    if (error) throw *error;
    if (answers.size() != statements) throw PostgresError("an answer is missing", "");
    return answers;
}

// Waits until PQgetResult() does not block.
void PostgresConnection::wait() {
    int waited_ms = 0;
    for (;;) {
        const int unsent = ::PQflush(connection_.get());
        if (unsent < 0) fail();
        if (unsent == 0 && ::PQisBusy(connection_.get()) == 0) return;
        pollfd socket{::PQsocket(connection_.get()),
                      static_cast<short>(POLLIN | (unsent > 0 ? POLLOUT : 0)), 0};
        if (interrupted_) throw PostgresError("the process ends", "");
        if (::poll(&socket, 1, wait_ms) == 0) waited_ms += wait_ms;
        if (waited_ms >= longest_wait_ms) {
            throw PostgresError("the database has not answered for " +
                                    std::to_string(longest_wait_ms / 1000) + " seconds",
                                "");
        }
        if (::PQconsumeInput(connection_.get()) != 1) fail();
    }
}

void PostgresConnection::fail() const {
    throw PostgresError(in_one_line(::PQerrorMessage(connection_.get())), "");
}

std::string PostgresConnection::encoding() const {
    const char* const name = ::PQparameterStatus(connection_.get(), "server_encoding");
    return name == nullptr ? "UTF8" : name;
}

bool PostgresConnection::stores_any_text() const {
    return encoding() == "UTF8" || encoding() == "SQL_ASCII";  // the latter converts nothing
}

std::string PostgresConnection::storable(std::string text) {
    if (stores_any_text()) return text;
    std::string stored;
    for (std::size_t at = 0; at < text.size();) {
        const int ones = std::countl_one(static_cast<unsigned char>(text[at]));
        const std::string character = text.substr(at, static_cast<std::size_t>(std::max(ones, 1)));
        stored += ones == 0 || can_store(character) ? character : "?";
        at += character.size();
    }
    return stored;
}

// Only the server knows the characters of all its encodings.
bool PostgresConnection::can_store(const std::string& character) {
    if (const auto known = storable_.find(character); known != storable_.end()) {
        return known->second;
    }
    bool is_storable = true;
    try {
        exchange({}, {{"SELECT $1::text", {PostgresValue::text(character)}}});
    } catch (const PostgresError& error) {
        if (!error.is_untranslatable()) throw;
        is_storable = false;
    }
    if (storable_.size() >= max_known_characters) storable_.clear();
    storable_.emplace(character, is_storable);
    return is_storable;
}

std::string PostgresConnection::own_address() const {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    if (::getsockname(::PQsocket(connection_.get()), reinterpret_cast<sockaddr*>(&address),
                      &size) != 0) {
        return {};
    }
    const bool is_network = address.ss_family == AF_INET || address.ss_family == AF_INET6;
    return is_network ? address_text(address) : "";
}

}  // namespace gavel
