#include "services/auction/attachments/record_store.h"

#include "common/base/text.h"

namespace gavel::auction {
namespace {

constexpr std::size_t slot_step_bytes = 64;
constexpr std::string_view sealed_mark = " sealed ";

// The table `free` lists the unused slots with their sizes.
const ViewFile::Format people_format{
    .schema = {.application_id = 0x47564c50,  // "GVLP"
               .migrations = {.oldest_version = 1, .steps = {}}},
    .tables =
        "CREATE TABLE slots(slot INTEGER PRIMARY KEY, record BLOB NOT NULL);"
        "CREATE TABLE free(bytes INTEGER, slot INTEGER, PRIMARY KEY(bytes, slot)) WITHOUT ROWID;",
    .check = "SELECT sum(length(record)) FROM slots",
    .name = "people",
    .when_lost =
        "a node of a cluster copies the people from the other nodes or from PostgreSQL; a single "
        "machine has lost all names, addresses and passkeys, unless you restore a backup",
};

void read_slots(Database& database, const RecordStore::Visit& visit) {
    Statement rows(database, "SELECT slot, record FROM slots");
    while (rows.step()) {
        const std::string_view padded = rows.column_bytes(1);
        const std::string_view record = padded.substr(0, padded.find_last_not_of('\0') + 1);
        if (!record.empty()) visit(rows.column_int(0), record);
    }
}

}  // namespace

std::uint64_t version_of_record(std::string_view bytes) {
    constexpr std::size_t longest_number = 20;
    const std::string_view head = bytes.substr(0, longest_number);
    return parse_number<std::uint64_t>(head.substr(0, head.find(' '))).value_or(0);
}

std::string record_of_secrets(std::uint64_t version, std::string_view sealed) {
    return std::to_string(version).append(sealed_mark).append(sealed);
}

std::string_view sealed_secrets_in(std::string_view record) {
    record.remove_prefix(record.substr(0, record.find(' ')).size());
    return record.starts_with(sealed_mark) ? record.substr(sealed_mark.size()) : "";
}

RecordStore::RecordStore(const std::string& path) : file_(path, people_format) {
    file_.database().execute("PRAGMA secure_delete = ON");  // for the first page, when it splits
    file_.database().execute(
        "PRAGMA cache_size = -256");  // KiB; records are read at the start only
}

void RecordStore::each(const Visit& visit) {
    read_slots(file_.database(), visit);
}

void RecordStore::each_in(const std::string& path, const Visit& visit) {
    if (!database_exists(path)) return;
    Database database(path, Database::Mode::read_only);
    if (people_format.schema.check(database) != Schema::no_tables) read_slots(database, visit);
}

std::vector<RecordStore::Slot> RecordStore::add(const std::vector<std::string_view>& records) {
    std::vector<Slot> slots;
    file_.write(ViewFile::Durability::synced, [&] {
        for (const std::string_view record : records) {
            std::string padded(record);
            padded.resize((record.size() / slot_step_bytes + 1) * slot_step_bytes);
            const auto free = file_.number("SELECT slot FROM free WHERE bytes = ?1", padded.size());
            if (free) {
                file_.run("DELETE FROM free WHERE bytes = ?1 AND slot = ?2", padded.size(), *free);
                Statement(file_.database(), "UPDATE slots SET record = ?1 WHERE slot = ?2")
                    .bind_blob(1, padded)
                    .bind(2, *free)
                    .run();
            } else {
                Statement(file_.database(), "INSERT INTO slots(record) VALUES(?1)")
                    .bind_blob(1, padded)
                    .run();
            }
            slots.push_back(
                static_cast<Slot>(free ? *free : *file_.number("SELECT last_insert_rowid()")));
        }
    });
    return slots;
}

void RecordStore::erase(const std::vector<Slot>& slots) {
    file_.write(ViewFile::Durability::synced, [&] {
        for (const Slot slot : slots) {
            file_.run("UPDATE slots SET record = zeroblob(length(record)) WHERE slot = ?1", slot);
        }
    });
    file_.drop_old_pages("record");
    // The slots are freed last. Otherwise a retry after a failure could erase a new record that has
    // already reused one of them.
    file_.write(ViewFile::Durability::not_synced, [&] {
        for (const Slot slot : slots) {
            file_.run(
                "INSERT OR IGNORE INTO free SELECT length(record), slot FROM slots WHERE slot = ?1",
                slot);
        }
    });
}

}  // namespace gavel::auction
