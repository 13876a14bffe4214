#include "services/backup/stored_people.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "services/auction/attachments/record_store.h"

namespace gavel {
namespace {

constexpr std::size_t records_at_once = 1'000;  // in one request to a database server

}  // namespace

void add_record(PeopleRecords& records, std::string_view record) {
    if (auction::sealed_secrets_in(record).empty()) records.emplace(sha256_of({record}), record);
}

PeopleRecords records_in_lines(std::string_view text) {
    PeopleRecords records;
    while (!text.empty()) {
        const std::string_view line = text.substr(0, text.find('\n'));
        add_record(records, line);
        text.remove_prefix(std::min(text.size(), line.size() + 1));
    }
    return records;
}

std::string lines_of(const PeopleRecords& records) {
    std::string text;
    for (const auto& [sha256, record] : records) (text += record) += '\n';
    return text;
}

PeopleRecords read_people(const std::string& path) {
    PeopleRecords records;
    auction::RecordStore::each_in(
        path, [&records](auto, std::string_view record) { add_record(records, record); });
    return records;
}

PeopleRecords read_people(AttachmentTable& table) {
    PeopleRecords records;
    std::vector<Digest> hashes;
    const auto read = [&] {
        for (const auto& record : table.read(std::exchange(hashes, {}))) {
            add_record(records, record);
        }
    };
    for (const auto& row : table.list()) {
        if (row.version > 0) hashes.push_back(row.sha256);
        if (hashes.size() == records_at_once) read();
    }
    if (!hashes.empty()) read();
    return records;
}

void store_people(const std::string& path, PeopleRecords records) {
    if (records.empty()) return;
    auction::RecordStore store(path);
    store.each([&records](auto, std::string_view record) { records.erase(sha256_of({record})); });
    std::vector<std::string_view> added;
    added.reserve(records.size());
    for (const auto& [sha256, record] : records) added.emplace_back(record);
    store.add(added);
}

void store_people(AttachmentTable& table, const PeopleRecords& records) {
    std::vector<AttachmentTable::Row> rows;
    for (const auto& [sha256, record] : records) {
        rows.push_back({sha256, auction::version_of_record(record), record});
        if (rows.size() == records_at_once) table.add(std::exchange(rows, {}));
    }
    table.add(rows);
}

}  // namespace gavel
