#include "services/backup/backup_check.h"

#include <algorithm>
#include <stdexcept>

#include "common/storage/files.h"
#include "services/auction/attachments/image_library.h"
#include "services/auction/house/live_book.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/backup/backup.h"
#include "services/backup/backup_choice.h"
#include "services/contract/limits.h"

namespace gavel {
namespace {

constexpr std::size_t most_listed = 20;  // items listed in one message

template <class Items, class Name>
std::string listed(const Items& items, Name name_of_item) {
    std::string text;
    std::size_t count = 0;
    for (const auto& item : items) {
        if (count == most_listed) {
            return text + " and " + std::to_string(items.size() - count) + " more";
        }
        text += (count++ == 0 ? "" : ", ") + name_of_item(item);
    }
    return text;
}

}  // namespace

auction::AuctionBook replay_backup(const BackupFolder& folder, const Backup& backup) {
    auction::AuctionBook book;
    LogPoint point{0, auction::HashChain::start(backup.log_id)};
    try {
        if (backup.state_index > 0) {
            const std::string state = folder.read_checked(backup.copies.at("state"));
            point = {backup.state_index,
                     auction::HashChain::next(point.hash, backup.state_index, state)};
            book = auction::read_snapshot(state);
        }
        folder.read_log(backup, [&](const BackupEntry& entry) {
            point.pass(entry);
            auction::replay(book, {entry.index, 0, Payload(std::string(entry.record))});
        });
    } catch (const MalformedBytes& error) {
        throw std::runtime_error(folder.path() + ": entry " + std::to_string(point.index) +
                                 " cannot be read (" + error.what() +
                                 "); use the version of gavel that the server had");
    }
    if (point.index != backup.end.index || point.hash != backup.end.hash) {
        throw std::runtime_error(folder.path() +
                                 ": the log does not match its hash, so it was altered; use "
                                 "another copy of the backup");
    }
    return book;
}

PeopleRecords people_in(const BackupFolder& folder, const Backup& backup) {
    const auto file = backup.copies.find("people");
    if (file == backup.copies.end()) return {};
    return records_in_lines(folder.read_checked(file->second));
}

std::vector<AccountNumber> accounts_without(const auction::AuctionBook& book,
                                            const PeopleRecords& records) {
    std::vector<AccountNumber> accounts;
    for (AccountNumber number = 1; number <= book.accounts().last(); ++number) {
        const auction::Account& account = *book.accounts().find(number);
        if (account.has_record() && !records.contains(account.record)) accounts.push_back(number);
    }
    return accounts;
}

PeopleRecords records_named_by(const auction::AuctionBook& book, PeopleRecords records) {
    PeopleRecords named;
    for (AccountNumber number = 1; number <= book.accounts().last(); ++number) {
        named.insert(records.extract(book.accounts().find(number)->record));
    }
    return named;
}

std::set<Digest> pictures_without(const auction::AuctionBook& book, const std::set<Digest>& files) {
    std::set<Digest> missing;
    auction::NamedImages page;
    do {
        page = auction::named_images(book, page.next, limits::auctions_compared_at_once);
        for (const Digest& sha256 : page.hashes) {
            if (files.contains(sha256) || book.removed_images().contains(sha256)) continue;
            missing.insert(sha256);
        }
    } while (page.next != 0);
    return missing;
}

CheckedBackup check_backup(const BackupFolder& folder, const Backup& backup,
                           DamagedPictures damaged) {
    for (const auto& file : backup.log) folder.check(file);
    for (const auto& [role, file] : backup.copies) folder.check(file);
    const BackupImages images(folder.path());
    std::set<Digest> files = images.list();
    if (damaged == DamagedPictures::refuse) {
        for (const Digest& sha256 : files) images.read(sha256);
    } else {
        std::erase_if(files, [&images](const Digest& sha256) { return !images.is_intact(sha256); });
    }

    const auction::AuctionBook book = replay_backup(folder, backup);
    const auto pictures = pictures_without(book, files);
    const auto accounts = accounts_without(book, people_in(folder, backup));
    std::string missing = pictures.empty() ? "" : pictures_in_words(pictures);
    if (!accounts.empty())
        missing += (missing.empty() ? "" : ", and ") + records_in_words(accounts);
    const auction::Billing& billing = book.billing();
    return {missing, billing.last_issued_number(), billing.last_statement_number(),
            billing.last_receipt_number(), files};
}

std::string pictures_in_words(const std::set<Digest>& pictures) {
    return (pictures.size() == 1 ? "the picture " : "the pictures ") +
           listed(pictures, [](const Digest& sha256) { return to_hex(bytes_of(sha256)); });
}

std::string records_in_words(const std::vector<AccountNumber>& accounts) {
    return (accounts.size() == 1 ? "the record of the account " : "the records of the accounts ") +
           listed(accounts, name_of_account);
}

std::string damaged_files_in_words(const std::vector<std::string>& names) {
    return listed(names, [](const std::string& name) { return name; }) +
           (names.size() == 1 ? " is" : " are") + " missing or damaged";
}

std::string backup_in_words(const Backup& backup) {
    return "the backup of " + backup.time + " with " + std::to_string(backup.end.index) +
           " log entries";
}

std::string verify_backup(const std::string& folder_path) {
    const BackupFolder folder(folder_path);
    const BackupChoice choice = choose_backup(folder);
    choice.require_all_files(folder);
    const Backup& backup = choice.backup;
    if (!choice.defects.empty()) {
        throw std::runtime_error(folder_path + " is an incomplete copy: " + choice.defects +
                                 ". Copy the folder again; until then, gavel restore tries " +
                                 backup_in_words(backup));
    }
    folder.check_numbered_list(backup);
    for (const auto& name : backup.earlier) {
        const BackupFolder earlier(folder.path_of(name));
        replay_backup(earlier, earlier.read_existing());
    }
    folder.check_earlier(backup);
    const std::string missing = check_backup(folder, backup, DamagedPictures::refuse).missing;
    if (!missing.empty()) {
        throw std::runtime_error(folder_path + " lacks " + missing +
                                 "; all else can be restored. Run gavel backup again");
    }
    return backup_in_words(backup) + " is complete";
}

}  // namespace gavel
