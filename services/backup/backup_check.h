#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/book/auction_book.h"
#include "services/backup/backup_folder.h"
#include "services/backup/stored_people.h"

namespace gavel {

// Checks a backup against the book that results from replaying its log. All functions throw
// std::runtime_error with a sentence that says what to do.

// Checks the hashes of the state and of all entries, and applies them.
auction::AuctionBook replay_backup(const BackupFolder& folder, const Backup& backup);

// Throws if the file is damaged.
PeopleRecords people_in(const BackupFolder& folder, const Backup& backup);
// The accounts whose records are not among these.
std::vector<AccountNumber> accounts_without(const auction::AuctionBook& book,
                                            const PeopleRecords& records);
PeopleRecords records_named_by(const auction::AuctionBook& book, PeopleRecords records);
// The pictures that the book refers to but that are not in `files`, except removed ones.
std::set<Digest> pictures_without(const auction::AuctionBook& book, const std::set<Digest>& files);

struct CheckedBackup {
    // The pictures and records that the book refers to but the backup lacks, in words; "" if none.
    std::string missing;
    // 0: none was issued
    std::uint64_t last_invoice_number = 0;
    std::uint64_t last_statement_number = 0;
    std::uint64_t last_receipt_number = 0;
    std::set<Digest> pictures = {};  // the intact ones
};
enum class DamagedPictures { refuse, count_as_missing };
// Checks and replays everything in a backup.
CheckedBackup check_backup(const BackupFolder& folder, const Backup& backup,
                           DamagedPictures damaged);

// For messages: "the pictures A, B and 7 more", "the records of the accounts #1, #2".
std::string pictures_in_words(const std::set<Digest>& pictures);
std::string records_in_words(const std::vector<AccountNumber>& accounts);
// "A, B are missing or damaged", "the backup of TIME with 7 log entries".
std::string damaged_files_in_words(const std::vector<std::string>& names);
std::string backup_in_words(const Backup& backup);

}  // namespace gavel
