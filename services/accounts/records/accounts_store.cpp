#include "services/accounts/records/accounts_store.h"

#include <algorithm>
#include <limits>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/json_request.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::accounts {
namespace {

constexpr std::int64_t us_per_minute = 60LL * 1'000'000;
constexpr std::int64_t no_account = -1;  // NULLs would all be different

constexpr const char* names_and_audit_schema = R"(
    CREATE TABLE names(account INTEGER PRIMARY KEY, name TEXT NOT NULL);
    CREATE TABLE audit(
        seq INTEGER PRIMARY KEY,
        time_us INTEGER NOT NULL,
        minute INTEGER NOT NULL,
        account INTEGER NOT NULL,
        address TEXT NOT NULL,
        action TEXT NOT NULL,
        target TEXT NOT NULL,
        status INTEGER NOT NULL,
        count INTEGER NOT NULL,
        UNIQUE(minute, account, address, action, target, status)
    );
    CREATE INDEX audit_by_account ON audit(account, seq);
)";

constexpr const char* sign_in_tables = R"(
    CREATE TABLE emails(
        account INTEGER PRIMARY KEY,
        email TEXT NOT NULL UNIQUE COLLATE NOCASE,
        gets_messages INTEGER NOT NULL DEFAULT 1,
        unsubscribe_key TEXT NOT NULL UNIQUE DEFAULT (lower(hex(randomblob(16))))
    );
    CREATE TABLE messages(
        account INTEGER NOT NULL,
        auction_id INTEGER NOT NULL,
        kind TEXT NOT NULL,
        time_us INTEGER NOT NULL,
        PRIMARY KEY(account, auction_id, kind)
    ) WITHOUT ROWID;
    CREATE TABLE subjects(subject TEXT PRIMARY KEY, account INTEGER NOT NULL);
    CREATE INDEX subjects_by_account ON subjects(account);
    CREATE TABLE mailed_links(
        sha256 TEXT PRIMARY KEY,
        email TEXT NOT NULL COLLATE NOCASE,
        account INTEGER NOT NULL,
        client TEXT,  -- NULL: the link is in a message, which nobody has requested
        created_us INTEGER NOT NULL,
        expires_us INTEGER NOT NULL,
        cookie TEXT NOT NULL
    );
    CREATE INDEX mailed_links_by_time ON mailed_links(created_us);
    CREATE INDEX mailed_links_by_email ON mailed_links(email);
    CREATE INDEX mailed_links_by_client ON mailed_links(client);
    CREATE TABLE passkeys(
        id TEXT PRIMARY KEY,
        account INTEGER NOT NULL,
        public_key BLOB NOT NULL,
        created_us INTEGER NOT NULL,
        challenge_us INTEGER NOT NULL
    );
    CREATE INDEX passkeys_by_account ON passkeys(account);
)";

// services/importers/release_0_2 empties `older_people` and `mailed_links`.
// json_patch() leaves out members that are null.
constexpr const char* joined_people = R"(
    CREATE TABLE older_people(account INTEGER PRIMARY KEY, person TEXT NOT NULL);
    INSERT INTO older_people
    SELECT account, json_patch('{}', json_object(
        'name', name, 'email', email, 'key', unsubscribe_key,
        'quiet', iif(gets_messages = 0, json('true'), NULL),
        'subjects', json(nullif((SELECT json_group_object(subject, json('true')) FROM subjects
                                 WHERE account = known.account), '{}')),
        'passkeys', json(nullif((SELECT json_group_object(id, json_object(
                                     'key', lower(hex(public_key)), 'created_us', created_us,
                                     'challenge_us', challenge_us))
                                 FROM passkeys WHERE account = known.account), '{}'))))
    FROM (SELECT account FROM names UNION SELECT account FROM emails
          UNION SELECT account FROM subjects UNION SELECT account FROM passkeys) AS known
    LEFT JOIN names USING (account) LEFT JOIN emails USING (account);
    DROP TABLE names;
    DROP TABLE emails;
    DROP TABLE subjects;
    DROP TABLE passkeys;
    DROP TABLE messages;
)";

// Requests that set different values are different rows.
constexpr const char* audit_with_changes = R"(
    ALTER TABLE audit RENAME TO older_audit;
    DROP INDEX audit_by_account;
    CREATE TABLE audit(
        seq INTEGER PRIMARY KEY,
        time_us INTEGER NOT NULL,
        minute INTEGER NOT NULL,
        account INTEGER NOT NULL,
        address TEXT NOT NULL,
        action TEXT NOT NULL,
        target TEXT NOT NULL,
        status INTEGER NOT NULL,
        count INTEGER NOT NULL,
        change TEXT NOT NULL,
        UNIQUE(minute, account, address, action, target, status, change)
    );
    INSERT INTO audit SELECT *, '' FROM older_audit;
    DROP TABLE older_audit;
    CREATE INDEX audit_by_account ON audit(account, seq);
)";

// A new file takes the same steps as an old one.
ViewFile::Format format() {
    const std::string to_version_3 =
        std::string(joined_people) + MailStore::schema + audit_with_changes;
    return {
        .schema = {.application_id = 0x47564c41,  // "GVLA"
                   .migrations = {.oldest_version = 1, .steps = {sign_in_tables, to_version_3}}},
        .tables = std::string(names_and_audit_schema) + sign_in_tables + to_version_3,
        .check = "SELECT max(seq) FROM audit",
        .name = "accounts",
        .when_lost =
            "the audit log is copied from the other machines, or else lost; the names, addresses "
            "and passkeys of release 0.2 are lost only if no later version has run with the file",
    };
}

void add_audit_row(JSONList& list, const Statement& row) {
    JSONObject entry = list.object();
    entry.time("time", row.column_int(1));
    const std::int64_t account = row.column_int(2);
    account == no_account ? entry.null("account") : entry.number("account", account);
    entry.text("address", row.column_bytes(3));
    entry.text("action", row.column_bytes(4));
    entry.text("target", row.column_bytes(5));
    entry.number("status", row.column_int(6));
    entry.number("count", row.column_int(7));
    if (!row.column_bytes(8).empty()) entry.begin("change") += row.column_bytes(8);
}

}  // namespace

AccountsStore::AccountsStore(const std::string& path, std::uint64_t max_audit_rows)
    : file_(path, format()), max_audit_rows_(max_audit_rows) {
    file_.database().execute("PRAGMA secure_delete = ON");  // overwrites deleted rows with zeros
}

void AccountsStore::add_to_audit_log(const std::vector<AuditRow>& rows, std::int64_t time_us,
                                     std::int64_t ahead_s) {
    file_.write(ViewFile::Durability::not_synced, [&] {
        Statement insert(
            file_.database(),
            "INSERT INTO audit(time_us, minute, account, address, action, target,"
            " status, count, change) SELECT ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9"
            // Each gateway reports an address after each start.
            " WHERE ?5 <> 'new_address' OR NOT EXISTS"
            " (SELECT 1 FROM audit WHERE account = ?3 AND address = ?4 AND action = ?5)"
            " ON CONFLICT(minute, account, address, action, target, status, change)"
            " DO UPDATE SET count = count + excluded.count");
        for (const auto& row : rows) {
            insert.bind(1, time_us).bind(2, time_us / us_per_minute);
            insert.bind(3, row.account ? static_cast<std::int64_t>(*row.account) : no_account);
            insert.bind_text(4, row.address).bind_text(5, row.action).bind_text(6, row.target);
            insert.bind(7, std::int64_t{row.status})
                .bind(8, row.count)
                .bind_text(9, row.change)
                .run();
        }
        expire(time_us - ahead_s * 1'000'000);
    });
}

void AccountsStore::expire(std::int64_t time_us) {
    constexpr auto at_once = std::uint64_t{limits::max_expired_rows_at_once};
    file_.run("DELETE FROM audit WHERE seq IN (SELECT seq FROM audit WHERE minute < ?1 LIMIT ?2)",
              (time_us - limits::audit_keep_us) / us_per_minute, at_once);
    const std::uint64_t surplus = count_surplus();
    if (surplus == 0) return;
    file_.run(
        "DELETE FROM audit WHERE seq IN (SELECT seq FROM audit WHERE account ="
        " (SELECT account FROM audit GROUP BY account ORDER BY count(*) DESC LIMIT 1)"
        " ORDER BY seq LIMIT ?1)",
        std::min(surplus, at_once));
}

std::uint64_t AccountsStore::count_surplus() {
    // Counting reads a whole index, so look first whether there can be so many rows.
    return file_
        .number(
            "SELECT CASE WHEN max(seq) - min(seq) < ?1 THEN 0"
            " ELSE max(0, (SELECT count(*) FROM audit) - ?1) END FROM audit",
            max_audit_rows_)
        .value_or(0);
}

std::string AccountsStore::audit_page(const AuditQuery& query) {
    Statement rows(file_.database(),
                   std::string("SELECT seq, time_us, account, address, action, target, status,"
                               " count, change FROM audit WHERE seq < ?1") +
                       (query.account ? " AND account = ?3" : "") + " ORDER BY seq DESC LIMIT ?2");
    // One more than the limit shows whether there is another page.
    rows.bind(1, query.before.value_or(std::numeric_limits<std::int64_t>::max()));
    rows.bind(2, query.limit + 1);
    if (query.account) rows.bind(3, *query.account);
    std::string text;
    {
        JSONObject page(text);
        std::int64_t last = 0;
        bool has_next = false;
        {
            JSONList list = page.list("rows");
            for (std::uint64_t count = 0; rows.step(); ++count) {
                has_next = count == query.limit || text.size() >= limits::audit_page_bytes;
                if (has_next) break;
                add_audit_row(list, rows);
                last = rows.column_int(0);
            }
        }
        has_next ? page.number("next", last) : page.null("next");
    }
    return text;
}

// A machine whose file was replaced has lower numbers than the asker knows.
nlohmann::json AccountsStore::rows_to_copy(std::uint64_t after) {
    if (after > file_.number("SELECT coalesce(max(seq), 0) FROM audit").value_or(0)) after = 0;
    Statement rows = file_.statement(
        "SELECT seq, json_array(time_us, minute, account, address, action, target, status, count,"
        " change) FROM audit WHERE seq > ?1 ORDER BY seq LIMIT ?2",
        after, limits::copied_audit_rows);
    nlohmann::json page{{"rows", nlohmann::json::array()}, {"last", after}};
    std::size_t bytes = 0;
    while (bytes < limits::audit_page_bytes && rows.step()) {
        bytes += rows.column_bytes(1).size();
        page["last"] = rows.column_int(0);
        page["rows"].push_back(try_parse_json(rows.column_bytes(1)));
    }
    return page;
}

std::size_t AccountsStore::add_copied_rows(const nlohmann::json& page) {
    const nlohmann::json rows = page.value("rows", nlohmann::json::array());
    if (rows.empty()) return 0;
    file_.write(ViewFile::Durability::not_synced, [&] {
        file_.run(
            "INSERT INTO audit(time_us, minute, account, address, action, target, status, count,"
            " change) SELECT value->>0, value->>1, value->>2, value->>3, value->>4, value->>5,"
            " value->>6, value->>7, value->>8 FROM json_each(?1) WHERE type = 'array'"
            " ON CONFLICT DO UPDATE SET count = max(count, excluded.count)",
            json_text(rows));
    });
    return rows.size();
}

AccountNumber account_of(const JSONRequest& request) {
    const auto number = parse_id(request.path_parameter("account"));
    if (!number || *number > max_number) throw HTTPError(404, "account not found");
    return *number;
}

Task<Response> answer_from(AccountsDisk& disk, std::function<Response(AccountsStore&)> work) {
    auto answer = [work = std::move(work)](AccountsStore& store) {
        try {
            return work(store);
        } catch (const HTTPError& error) {
            return Response(JSONResponse::error(error));
        }
    };
    return task_from<Response>([&](const Completion<Response>& done) {
        auto finish = [end = done](const std::optional<StorageError>& error, Response response) {
            end(error ? response_to(*error) : std::move(response));
        };
        if (!disk.run(std::move(answer), std::move(finish))) {
            done(JSONResponse::unavailable(disk_overloaded));
        }
    });
}

}  // namespace gavel::accounts
