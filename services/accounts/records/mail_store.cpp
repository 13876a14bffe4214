#include "services/accounts/records/mail_store.h"

#include "services/contract/limits.h"

namespace gavel::accounts {

const char* const MailStore::schema = R"(
    CREATE TABLE mail_requests(
        mailbox TEXT NOT NULL, client TEXT NOT NULL, time_us INTEGER NOT NULL);
    CREATE INDEX mail_requests_by_time ON mail_requests(time_us);
    CREATE INDEX mail_requests_by_mailbox ON mail_requests(mailbox, time_us);
    CREATE INDEX mail_requests_by_client ON mail_requests(client, time_us);
    CREATE TABLE waiting_mails(id TEXT NOT NULL UNIQUE, sealed TEXT NOT NULL);
)";

MailStore::Quota MailStore::take_quota(const std::string& mailbox, const std::string& client,
                                       std::int64_t now_us) {
    const std::int64_t since_us = now_us - limits::mailed_links_period_us;
    const std::string count = "SELECT count(*) FROM mail_requests WHERE time_us > ?1";
    if (file_.number(count + " AND client = ?2", since_us, client) >=
        limits::max_mailed_links_of_client) {
        return Quota::client_used_up;
    }
    if (file_.number(count + " AND mailbox = ?2", since_us, mailbox) >=
        limits::max_mailed_links_to_address) {
        return Quota::mailbox_used_up;
    }
    if (file_.number(count, since_us) >= limits::max_mailed_links) return Quota::full;
    file_.write(ViewFile::Durability::not_synced, [&] {
        file_.run("INSERT INTO mail_requests VALUES(?1, ?2, ?3)", mailbox, client, now_us);
    });
    return Quota::granted;
}

void MailStore::add(const Waiting& mail) {
    file_.write(ViewFile::Durability::not_synced, [&] {
        file_.run("INSERT INTO waiting_mails VALUES(?1, ?2)", mail.id, mail.sealed);
    });
}

void MailStore::remove(const std::string& id) {
    file_.write(ViewFile::Durability::not_synced,
                [&] { file_.run("DELETE FROM waiting_mails WHERE id = ?1", id); });
}

std::vector<MailStore::Waiting> MailStore::waiting() {
    std::vector<Waiting> all;
    Statement rows(file_.database(), "SELECT id, sealed FROM waiting_mails ORDER BY rowid");
    while (rows.step()) {
        all.push_back({std::string(rows.column_bytes(0)), std::string(rows.column_bytes(1))});
    }
    return all;
}

void MailStore::delete_expired(std::int64_t now_us) {
    file_.write(ViewFile::Durability::not_synced, [&] {
        file_.run("DELETE FROM mail_requests WHERE time_us <= ?1",
                  now_us - limits::mailed_links_period_us);
    });
}

}  // namespace gavel::accounts
