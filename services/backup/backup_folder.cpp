#include "services/backup/backup_folder.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <filesystem>
#include <memory>
#include <set>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "common/base/json.h"
#include "common/storage/compression.h"
#include "common/storage/exclusive_database.h"
#include "common/storage/files.h"
#include "common/zones/time_zone.h"
#include "services/auction/attachments/image_store.h"
#include "services/auction/proofs/hash_chain.h"
#include "services/backup/backup_refusal.h"
#include "services/contract/limits.h"

// A file of the log is a sequence of Zstandard frames (RFC 8878) with entries, as in write_entry().

namespace gavel {
namespace {

using nlohmann::json;

constexpr const char* list_name = "backup.json";
// Earlier releases delete files with this prefix, too, when they continue the folder.
constexpr std::string_view numbered_list_prefix = "state-";
constexpr std::size_t max_numbered_lists = 1'000;  // those with lower numbers are ignored
// Release 0.2 knows only the first one. It would drop the people and subfolders of the second.
constexpr int first_layout = 1;
constexpr int layout_with_people = 2;
constexpr std::size_t frame_bytes = 1024 * 1024;           // before the compression
constexpr std::size_t max_frame_bytes = 64 * 1024 * 1024;  // a larger one is damaged
constexpr std::size_t small_log_file_bytes = 128 * 1024;   // always joins the next file
constexpr int compression_level = 3;
const std::set<std::string> copy_roles{"accounts", "history", "people", "state", "events"};
constexpr int index_digits = 12;  // so that names are in the order of the entries

void to_json(json& out, const BackupFile& file) {
    out = {{"name", file.name}, {"bytes", file.bytes}, {"sha256", file.sha256}};
}

void from_json(const json& object, BackupFile& file) {
    object.at("name").get_to(file.name);
    object.at("bytes").get_to(file.bytes);
    object.at("sha256").get_to(file.sha256);
}

void to_json(json& out, const LogPoint& point) {
    out = {{"index", point.index}, {"hash", to_hex(point.hash)}};
}

void from_json(const json& object, LogPoint& point) {
    object.at("index").get_to(point.index);
    point.hash = from_hex(object.at("hash").get<std::string>()).value_or("");
}

std::set<std::string> names_in(const Backup& backup) {
    std::set<std::string> names;
    for (const auto& file : backup.log) names.insert(file.name);
    for (const auto& [role, file] : backup.copies) names.insert(file.name);
    return names;
}

// True for "log-000000000123.zst" and the like: not for other files in the folder.
bool is_of_a_backup(const std::string& name) {
    const auto number = name.find('-') + 1;
    const auto end = name.find_first_not_of("0123456789", number);
    if (number == 0 || end == number || end == std::string::npos || name[end] != '.') return false;
    const std::string role = name.substr(0, number - 1);
    return role == "log" || copy_roles.count(role) > 0;
}

std::string numbered_list_name(std::uint64_t number) {
    return std::string(numbered_list_prefix) + std::to_string(number) + ".json";
}

std::string padded_index(std::uint64_t index) {
    std::string number = std::to_string(index);
    number.insert(0, index_digits - std::min<std::size_t>(index_digits, number.size()), '0');
    return number;
}

void copy_within_room(const std::string& from, const std::string& to) {
    require_room_for_backup(std::filesystem::path(from).parent_path(),
                            std::filesystem::file_size(from));
    copy_durably(from, to);
}

// Skips a missing file: a check of the backup names it.
void link_or_copy(const std::string& from, const std::string& to) {
    if (!std::filesystem::exists(from)) return;
    remove_file(to);  // of an interrupted backup
    std::error_code error;
    std::filesystem::create_hard_link(from, to, error);
    if (error) copy_within_room(from, to);
}

}  // namespace

bool is_part_of_backup(const std::string& name) {
    return name == list_name || name == "images" || name.starts_with("until-") ||
           is_of_a_backup(name);
}

std::int64_t Backup::unix_seconds() const {
    return parse_utc_time(time, "%E4Y-%m-%dT%H:%M:%SZ").value_or(0);
}

std::set<std::string> entries_of(const Backup& backup) {
    std::set<std::string> names = names_in(backup);
    names.insert({list_name, numbered_list_name(backup.number), "images"});
    names.insert(backup.earlier.begin(), backup.earlier.end());
    return names;
}

bool is_plain_file_name(std::string_view name) {
    constexpr std::size_t longest_bytes = 100;
    const auto is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '.' || c == '-' || c == '_';
    };
    return !name.empty() && name.size() <= longest_bytes && name != "." && name != ".." &&
           std::all_of(name.begin(), name.end(), is_plain);
}

void write_entry(ByteWriter& out, const BackupEntry& entry) {
    out.u64(entry.index);
    out.text(entry.record);
}

void read_entries(std::string_view bytes, const std::function<void(const BackupEntry&)>& visit) {
    ByteReader in(bytes);
    while (!in.at_end()) {
        const auto index = in.u64();
        visit({index, in.text_view()});
    }
}

void LogPoint::pass(const BackupEntry& entry) {
    if (entry.index != index + 1) {
        throw std::runtime_error("entry " + std::to_string(index + 1) + " of the log is missing");
    }
    hash = auction::HashChain::next(hash, entry.index, entry.record);
    index = entry.index;
}

std::optional<Backup> BackupFolder::read() const {
    return read_list(list_name);
}

bool BackupFolder::has_truncated_list() const {
    const auto text = read_file(path_of(list_name));
    return text && !text->ends_with("\n}\n") && !try_parse_json(*text).is_object();
}

std::vector<Backup> BackupFolder::read_numbered_lists() const {
    std::set<std::uint64_t> numbers;
    if (!std::filesystem::is_directory(path_)) return {};
    for (const auto& file : std::filesystem::directory_iterator(path_)) {
        const std::string name = file.path().filename().string();
        if (!name.starts_with(numbered_list_prefix)) continue;
        std::uint64_t number = 0;
        std::from_chars(name.data() + numbered_list_prefix.size(), name.data() + name.size(),
                        number);
        if (name == numbered_list_name(number)) numbers.insert(number);
        if (numbers.size() > max_numbered_lists) numbers.erase(numbers.begin());
    }
    std::vector<Backup> backups;
    for (const std::uint64_t number : numbers) {
        try {
            if (auto backup = read_list(numbered_list_name(number))) {
                backups.push_back(std::move(*backup));
            }
        } catch (const BackupDamaged&) {
            // A copy may have been interrupted in this file.
        }
    }
    return backups;
}

void BackupFolder::check_numbered_list(const Backup& backup) const {
    static_cast<void>(read_list(numbered_list_name(backup.number)));
}

std::optional<Backup> BackupFolder::read_list(const std::string& name) const {
    const auto text = read_file(path_of(name));
    if (!text) return std::nullopt;
    try {
        json object = parse_json(*text);
        const std::string hash = object.at("sha256");
        object.erase("sha256");
        if (hash != sha256_text(json_text(object))) throw_damaged(name);
        if (object.at("layout") != first_layout && object.at("layout") != layout_with_people) {
            throw std::runtime_error(path_of(name) +
                                     ": a later version of gavel wrote this backup; use that one");
        }
        Backup backup;
        object.at("number").get_to(backup.number);
        object.at("time").get_to(backup.time);
        backup.written_by = object.value("written_by", "");
        object.at("log_id").get_to(backup.log_id);
        from_json(object.at("end"), backup.end);
        from_json(object.at("before_last_command"), backup.before_last_command);
        object.at("state_index").get_to(backup.state_index);
        for (const auto& file : object.at("log")) from_json(file, backup.log.emplace_back());
        for (const auto& [role, file] : object.at("copies").items()) {
            from_json(file, backup.copies[role]);
        }
        backup.earlier = object.value("earlier", std::vector<std::string>());
        backup.setting_names = object.value("settings", std::vector<std::string>());
        // A backup may come from a stranger, who can compute the hash above.
        std::set<std::string> names = names_in(backup);
        names.insert(backup.earlier.begin(), backup.earlier.end());
        if (!std::all_of(names.begin(), names.end(), is_plain_file_name)) throw_damaged(name);
        return backup;
    } catch (const json::exception&) {
        throw_damaged(name);
    }
}

Backup BackupFolder::read_existing() const {
    auto backup = read();
    if (!backup) throw BackupDamaged(path_ + " has no complete backup");
    return std::move(*backup);
}

void BackupFolder::set_log_aside(Backup& backup) const {
    const std::string name = "until-" + padded_index(backup.end.index);
    const BackupFolder aside(path_of(name));
    Backup part = backup;
    part.earlier.clear();
    std::erase_if(part.copies,
                  [](const auto& copy) { return copy.first != "state" && copy.first != "events"; });
    for (const auto& file : names_in(part)) copy_within_room(path_of(file), aside.path_of(file));
    aside.complete(part);
    backup.earlier.push_back(name);
    backup.log.clear();
}

void BackupFolder::clone_to(const BackupFolder& other) const {
    const Backup backup = read_existing();
    make_folder(other.path());
    for (const auto& name : backup.earlier) {
        BackupFolder(path_of(name)).clone_to(BackupFolder(other.path_of(name)));
    }
    for (const auto& name : names_in(backup)) link_or_copy(path_of(name), other.path_of(name));
    BackupImages(path_).clone_to(BackupImages(other.path()));
    copy_durably(path_of(list_name), other.path_of(list_name));  // also syncs the links beside it
}

void BackupFolder::check_earlier(const Backup& backup) const {
    for (const auto& name : backup.earlier) {
        const BackupFolder aside(path_of(name));
        const auto part = aside.read();
        if (!part) aside.throw_damaged(list_name);
        for (const auto& file : part->log) aside.check(file);
        for (const auto& [role, file] : part->copies) aside.check(file);
    }
}

void BackupFolder::complete(const Backup& backup) const {
    const bool is_first = backup.earlier.empty() && !backup.copies.contains("people");
    json object{{"layout", is_first ? first_layout : layout_with_people},
                {"number", backup.number},
                {"time", backup.time},
                {"written_by", backup.written_by},
                {"log_id", backup.log_id},
                {"state_index", backup.state_index},
                {"log", json::array()},
                {"copies", json::object()}};
    to_json(object["end"], backup.end);
    to_json(object["before_last_command"], backup.before_last_command);
    for (const auto& file : backup.log) to_json(object["log"].emplace_back(), file);
    for (const auto& [role, file] : backup.copies) to_json(object["copies"][role], file);
    if (!backup.earlier.empty()) object["earlier"] = backup.earlier;
    if (!backup.setting_names.empty()) object["settings"] = backup.setting_names;
    object["sha256"] = sha256_text(json_text(object));
    const std::string text = indented_json_text(object) + "\n";
    // The numbered list is written first, so that a full disk leaves the last backup in force. It
    // appears second, because until backup.json is replaced, the next backup reuses its number.
    FileWriter numbered_list(path_of(numbered_list_name(backup.number)));
    numbered_list.write(text);
    write_private_file(path_of(list_name), text);
    numbered_list.commit();
    const auto needed = entries_of(backup);
    for (const auto& file : std::filesystem::directory_iterator(path_)) {
        const std::string name = file.path().filename().string();
        if (is_of_a_backup(name) && needed.count(name) == 0) remove_file(file.path());
    }
}

BackupFile BackupFolder::describe(const std::string& name) const {
    FileReader file(path_of(name));
    Hasher hasher;
    std::uint64_t bytes = 0;
    for (;;) {
        const std::string part = file.read(frame_bytes);
        if (part.empty()) break;
        hasher.add(part);
        bytes += part.size();
    }
    return {name, bytes, to_hex(bytes_of(hasher.digest()))};
}

bool BackupFolder::is_intact(const BackupFile& file) const {
    return std::filesystem::exists(path_of(file.name)) && describe(file.name).sha256 == file.sha256;
}

void BackupFolder::check(const BackupFile& file) const {
    if (!is_intact(file)) throw_damaged(file.name);
}

std::string BackupFolder::read_checked(const BackupFile& file) const {
    auto bytes = read_file(path_of(file.name));
    if (!bytes || sha256_text(*bytes) != file.sha256) throw_damaged(file.name);
    return std::move(*bytes);
}

void BackupFolder::throw_damaged(const std::string& name) const {
    throw BackupDamaged(path_of(name) +
                        " is missing or damaged; take it from another copy of the backup, or "
                        "use another folder");
}

void BackupFolder::read_log(const Backup& backup,
                            const std::function<void(const BackupEntry&)>& visit) const {
    for (const auto& file : backup.log) read_log(file, visit);
}

void BackupFolder::read_log(const BackupFile& file,
                            const std::function<void(const BackupEntry&)>& visit) const {
    const std::string bytes = read_checked(file);
    std::string_view rest = bytes;
    while (!rest.empty()) read_entries(decompress_next(rest, max_frame_bytes), visit);
}

void BackupLogWriter::add(const BackupEntry& entry) {
    if (!entry.record.empty()) backup_.before_last_command = backup_.end;
    backup_.end.pass(entry);
    write_entry(entries_, entry);
    if (entries_.bytes().size() >= frame_bytes) pack();
}

void BackupLogWriter::pack() {
    file_ += compress(std::exchange(entries_, {}).bytes(), compression_level);
    if (file_.size() >= limits::backup_file_bytes) save();
}

void BackupLogWriter::save() {
    while (!backup_.log.empty() && backup_.log.back().bytes < limits::backup_file_bytes &&
           backup_.log.back().bytes <= std::max(small_log_file_bytes, 2 * file_.size())) {
        file_.insert(0, folder_.read_checked(backup_.log.back()));
        backup_.log.pop_back();
    }
    const std::string name = "log-" + padded_index(backup_.end.index) + ".zst";
    require_room_for_backup(folder_.path(), file_.size());
    write_private_file(folder_.path_of(name), file_);
    backup_.log.push_back({name, file_.size(), sha256_text(file_)});
    file_.clear();
}

void BackupLogWriter::finish() {
    if (!entries_.bytes().empty()) pack();
    if (!file_.empty()) save();
}

void copy_durably(const std::string& from, const std::string& to) {
    make_folder(std::filesystem::absolute(to).parent_path().string());
    FileReader in(from);
    FileWriter out(to);
    for (;;) {
        const std::string part = in.read(frame_bytes);
        if (part.empty()) break;
        out.write(part);
    }
    out.commit();
}

DraftDatabase::~DraftDatabase() {
    static_cast<void>(error_of([this] { remove(); }));
}

void DraftDatabase::remove() const {
    remove_database(path_);
    remove_file(path_ + ".lock");
}

// ---- Images ------------------------------------------------------------------------------------

namespace {

constexpr std::size_t restored_at_once = 100;  // images in a transaction

}  // namespace

std::set<Digest> BackupImages::list() const {
    std::set<Digest> images;
    if (!std::filesystem::exists(folder_)) return images;
    for (const auto& file : std::filesystem::directory_iterator(folder_)) {
        const auto sha256 = digest_from_hex(file.path().filename().string());
        if (sha256) images.insert(*sha256);
    }
    return images;
}

void BackupImages::add(const Digest& sha256, const std::string& bytes) const {
    make_folder(folder_);
    require_room_for_backup(folder_, bytes.size());
    write_private_file(path_of(sha256), bytes);
}

void BackupImages::remove(const Digest& sha256) const {
    remove_file(path_of(sha256));
}

bool BackupImages::is_intact(const Digest& sha256) const {
    const auto bytes = read_file(path_of(sha256));
    return bytes && sha256_of({*bytes}) == sha256;
}

std::string BackupImages::read(const Digest& sha256) const {
    const auto bytes = read_file(path_of(sha256));
    if (!bytes || sha256_of({*bytes}) != sha256) {
        throw BackupDamaged(path_of(sha256) +
                            " is damaged; use another copy of the backup, or move this file away "
                            "to restore everything but this picture");
    }
    return *bytes;
}

void BackupImages::clone_to(const BackupImages& other) const {
    const std::set<Digest> all = list();
    if (all.empty()) return;
    make_folder(other.folder_);
    for (const Digest& sha256 : all) link_or_copy(path_of(sha256), other.path_of(sha256));
    sync_folder(other.folder_);
}

void BackupImages::restore_to(const std::string& database, const std::set<Digest>& all) const {
    if (all.empty()) return;
    const DraftDatabase draft(database + ".new");
    write_all(all, draft.path());
    copy_database(draft.path(), database);  // the copy is complete without a write-ahead log
}

void BackupImages::write_all(const std::set<Digest>& all, const std::string& database) const {
    auction::ImageStore store(database);
    std::vector<std::pair<Digest, auction::ImageBytes>> images;
    for (const Digest& sha256 : all) {
        images.emplace_back(sha256, std::make_shared<const std::string>(read(sha256)));
        if (images.size() < restored_at_once) continue;
        store.add(images);
        images.clear();
    }
    store.add(images);
}

std::string BackupImages::path_of(const Digest& sha256) const {
    return folder_ + "/" + to_hex(bytes_of(sha256));
}

}  // namespace gavel
