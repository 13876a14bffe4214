#include "services/accounts/release_0_2/older_tables.h"

#include "common/base/json.h"
#include "services/contract/input.h"
#include "services/contract/person.h"

namespace gavel::accounts {

using nlohmann::json;

const char* const OlderTables::tables_of_release = R"(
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

// json_patch() leaves out members that are null.
const char* const OlderTables::conversion = R"(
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

OlderTables::OlderTables(ViewFile& file) : file_(file) {
    Statement rows(file_.database(),
                   "SELECT account, person FROM older_people WHERE person <> '{}'");
    while (rows.step()) {
        const auto account = static_cast<AccountNumber>(rows.column_int(0));
        const json& person = people_[account] = parse_json(rows.column_bytes(1));
        for (std::string& identity : identities_of(person)) owners_[std::move(identity)] = account;
    }
}

// ---- People ------------------------------------------------------------------------------------

bool OlderTables::has_people() {
    return file_.number("SELECT 1 FROM older_people LIMIT 1").has_value();
}

std::optional<AccountNumber> OlderTables::owner_of(const std::string& identity) const {
    const auto found = owners_.find(identity);
    if (found == owners_.end()) return std::nullopt;
    return found->second;
}

Response OlderTables::describe(std::optional<AccountNumber> account) const {
    if (!account) return JSONResponse(200, {{"account", nullptr}});
    const auto found = people_.find(*account);
    const json person = found == people_.end() ? json::object() : found->second;
    return JSONResponse(
        200,
        {{"account", *account}, {"person", person}, {"record", sha256_text(json_text(person))}});
}

Response OlderTables::answer(const JSONRequest& request) {
    const std::string_view path = request.path();
    const std::string& method = request.method();
    if (path.ends_with("/links")) return no_content();  // use_link() has checked it
    if (method == "POST") return describe(owner_of(text_member(request.object(), "identity")));
    if (const auto numbers = request.query("numbers")) {
        auto found = json::object();
        for (const AccountNumber number : read_account_numbers(*numbers, "")) {
            const auto person = people_.find(number);
            if (person == people_.end()) continue;
            found[std::to_string(number)] = summary_of_person(person->second);
        }
        return JSONResponse(200, {{"people", std::move(found)}});
    }
    const auto account = parse_id(path.substr(path.rfind('/') + 1));
    if (!account) throw HTTPError(404, "account not found");
    if (method == "PATCH") change(*account, request.object());
    if (method != "DELETE") return describe(account);
    put(*account, json::object());
    rewrite_file();
    return no_content();
}

void OlderTables::change(AccountNumber account, const json& change) {
    const auto found = people_.find(account);
    const json before = found == people_.end() ? json::object() : found->second;
    const std::string record = text_member(change, "if_record");
    if (!record.empty() && record != sha256_text(json_text(before))) {
        throw HTTPError(412, "the account has changed since");
    }
    const json after = patched_person(before, change.at("patch"));
    for (const std::string& identity : identities_of(after)) {
        if (owner_of(identity).value_or(account) == account) continue;
        throw HTTPError({409, "identity_taken"}, identity_taken_message);
    }
    put(account, after);
}

void OlderTables::put(AccountNumber account, const json& person) {
    json& known = people_.try_emplace(account, json::object()).first->second;
    file_.write(ViewFile::Durability::synced, [&] {
        file_.run("INSERT OR REPLACE INTO older_people VALUES(?1, ?2)", account, json_text(person));
        const std::string former = text_member(known, "email");
        if (former == text_member(person, "email")) return;
        // Otherwise a reader of the former mailbox could sign in.
        file_.run(
            "DELETE FROM mailed_links WHERE email = ?2 AND ?2 <> '' OR account = ?1 AND cookie = "
            "''",
            account, former);
    });
    for (const std::string& identity : identities_of(known)) owners_.erase(identity);
    for (std::string& identity : identities_of(person)) owners_[std::move(identity)] = account;
    known = person;
}

// The rows are first emptied, and deleted only at the end. If the process crashes in between, the
// next start finds them and repeats the erasure.
void OlderTables::erase_people() {
    people_.clear();
    owners_.clear();
    file_.write(ViewFile::Durability::synced, [&] {
        file_.run("UPDATE older_people SET person = '{}'");
        file_.run("UPDATE mailed_links SET email = '' WHERE client IS NULL");
        file_.run("DELETE FROM mailed_links WHERE cookie <> ''");
    });
    rewrite_file();
    file_.write(ViewFile::Durability::synced, [&] { file_.run("DELETE FROM older_people"); });
}

// Removes all traces of deleted data: database pages can contain old copies of rows, and the
// write-ahead log contains old pages.
void OlderTables::rewrite_file() {
    if (file_.in_memory()) return;
    file_.database().execute("VACUUM");
    file_.drop_old_pages("name");
}

// ---- Links -------------------------------------------------------------------------------------

void OlderTables::add_link(const std::string& sha256, const MailedLink& link, std::int64_t now_us) {
    const bool adopts = link.use == MailedLink::Use::new_address;
    file_.write(ViewFile::Durability::synced, [&] {
        file_.run("INSERT INTO mailed_links VALUES(?1, ?2, ?3, '', ?4, ?5, '')", sha256, link.email,
                  adopts ? link.account : house_account, now_us, link.expires_us);
    });
}

std::optional<MailedLink> OlderTables::use_link(const std::string& sha256,
                                                const std::string& cookie, std::int64_t now_us) {
    if (!file_.number("SELECT 1 FROM mailed_links WHERE sha256 = ?1", sha256)) return std::nullopt;
    std::optional<MailedLink> link;
    file_.write(ViewFile::Durability::synced, [&] {
        Statement row = file_.statement(
            "UPDATE mailed_links SET cookie = ?1 WHERE sha256 = ?2 AND expires_us > ?3"
            " AND cookie IN ('', ?1) RETURNING email, account, expires_us, client IS NULL",
            cookie, sha256, now_us);
        if (!row.step()) return;
        const auto account = static_cast<AccountNumber>(row.column_int(1));
        using Use = MailedLink::Use;
        const Use use = row.column_int(3) == 1     ? Use::message
                        : account == house_account ? Use::sign_up
                                                   : Use::new_address;
        link = {use, row.column_int(2), account, 0, "", std::string(row.column_bytes(0))};
        row.reset();
    });
    return link;
}

void OlderTables::erase_links_of(AccountNumber account) {
    if (!file_.number("SELECT 1 FROM mailed_links WHERE email <> '' LIMIT 1")) return;
    // A link that was sent to a new address stores no account number, so it cannot be matched to
    // this account. Therefore all used links are deleted as well.
    file_.write(ViewFile::Durability::synced, [&] {
        file_.run("DELETE FROM mailed_links WHERE account = ?1 OR cookie <> ''", account);
    });
    rewrite_file();
}

void OlderTables::delete_expired(std::int64_t now_us) {
    const bool has_addresses =
        file_.number("SELECT 1 FROM mailed_links WHERE expires_us <= ?1 AND email <> ''", now_us)
            .has_value();
    file_.write(ViewFile::Durability::not_synced,
                [&] { file_.run("DELETE FROM mailed_links WHERE expires_us <= ?1", now_us); });
    if (has_addresses) rewrite_file();
}

}  // namespace gavel::accounts
