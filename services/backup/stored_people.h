#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/base/crypto.h"
#include "common/log/attachment_table.h"

namespace gavel {

// The records of people (services/auction/attachments/record_store.h) on their way into and out of
// backups and exports. All functions throw std::runtime_error.

// By their SHA-256.
using PeopleRecords = std::map<Digest, std::string>;

// Ignores the record with the secrets of the page Setup.
void add_record(PeopleRecords& records, std::string_view record);

// In a backup, as in the response to `GET /people/records`, a line feed follows each record.
PeopleRecords records_in_lines(std::string_view text);
std::string lines_of(const PeopleRecords& records);

// The file people.db of a server, which may be running. A missing file has no records.
PeopleRecords read_people(const std::string& path);
PeopleRecords read_people(AttachmentTable& table);

// Adds the records that the file lacks. If `records` is empty, the file is not created.
void store_people(const std::string& path, PeopleRecords records);
void store_people(AttachmentTable& table, const PeopleRecords& records);

}  // namespace gavel
