#include "services/importers/release_0_1/decisions.h"

#include <algorithm>
#include <array>
#include <map>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/json.h"
#include "common/base/text.h"
#include "common/storage/sqlite.h"
#include "consensus/raft/driver/sqlite_raft_storage.h"
#include "services/auction/book/command.h"

namespace gavel::release_0_1 {
namespace {

using nlohmann::json;

// How many finished transactions are listed. Release 0.1 showed clients the newest 50.
constexpr std::size_t listed_finished = 1'000;
// Release 0.1 began no new transaction while this many were unfinished.
constexpr std::size_t max_unfinished = 10'000;
constexpr std::uint64_t entries_at_once = 10'000;

// Reads fields of the form "5:hello". Numbers are decimal. Borrows the bytes.
class Fields {
  public:
    explicit Fields(std::string_view bytes) : rest_(bytes) {}

    std::string_view text() {
        const auto colon = rest_.find(':');
        const auto size = parse_number<std::size_t>(rest_.substr(0, colon));
        if (colon == std::string_view::npos || !size || *size >= rest_.size() - colon) {
            throw MalformedBytes("a record of a transaction is cut off");
        }
        const auto field = rest_.substr(colon + 1, *size);
        rest_.remove_prefix(colon + 1 + *size);
        return field;
    }
    std::int64_t number() {
        const auto value = parse_number<std::int64_t>(text());
        if (!value) throw MalformedBytes("a record of a transaction has a wrong number");
        return *value;
    }
    void skip(std::int64_t count) {
        for (; count > 0; --count) text();
    }

  private:
    std::string_view rest_;
};

json text_or_null(std::string_view text) {
    return text.empty() ? json() : json(text);
}

json seconds(std::int64_t time_us) {
    return time_us == 0 ? json() : json(static_cast<double>(time_us) / 1e6);
}

// Reads a transaction into a record without a decision.
json read_transaction(Fields& in) {
    constexpr std::string_view lock_prefix = "auction ";
    json record{{"state", "PENDING"}, {"acknowledged", json::array()},
                {"reason", nullptr},  {"refused_by", nullptr},
                {"decided", nullptr}, {"finished", nullptr}};
    record["id"] = in.text();
    record["kind"] = in.text();
    in.skip(1);  // the request
    record["name"] = in.text();
    const auto lock = in.text();
    record["auction_id"] = text_or_null(lock.substr(std::min(lock.size(), lock_prefix.size())));
    for (auto left = in.number(); left > 0; --left) {
        const std::string participant(in.text());
        record["participants"].push_back(participant);
        record["votes"][participant] = nullptr;
    }
    const std::int64_t began_us = in.number();
    record["position"] = began_us;
    record["started"] = seconds(began_us);
    record["deadline"] = seconds(in.number());
    return record;
}

void read_decision(Fields& in, json& record) {
    constexpr std::array states = {"PENDING", "COMMIT", "ABORT"};
    record["state"] = states.at(static_cast<std::size_t>(in.number()));
    for (auto left = in.number(); left > 0; --left) {
        const std::string participant(in.text());
        record["votes"][participant] = in.number() == 1 ? "commit" : "abort";
    }
    in.skip(2 * in.number() + 1);  // facts of the participants, status for the client
    record["reason"] = text_or_null(in.text());
    in.skip(1);  // response for the client
    record["refused_by"] = text_or_null(in.text());
}

void finish(json& record, std::int64_t time_us) {
    record["finished"] = seconds(time_us);
    if (time_us == 0 || record["state"] != "COMMIT") return;
    record["acknowledged"] = record["participants"];
}

// The transaction table of release 0.1: a state machine whose commands are in the log.
class Table {
  public:
    void add_record(std::string_view bytes) {
        Fields in(bytes);
        in.skip(1);  // layout
        json record = read_transaction(in);
        const std::string key(in.text());
        in.skip(1);  // fingerprint
        read_decision(in, record);
        record["decided"] = seconds(in.number());
        finish(record, in.number());
        add(key, std::move(record));
    }

    void read_snapshot(std::string_view bytes) {
        Fields in(bytes);
        in.skip(1);  // layout
        time_us_ = in.number();
        last_began_us_ = in.number();
        in.skip(1);  // the newest transaction that was forgotten
        for (auto left = in.number(); left > 0; --left) add_record(in.text());
    }

    void apply(std::string_view command) {
        enum Type : std::uint8_t { begins, decides, finishes };
        Fields in(command);
        in.skip(1);  // layout
        const auto type = in.number();
        time_us_ = std::max(time_us_, in.number());
        if (type == begins) return begin(in);
        const auto found = unfinished_.find(std::string(in.text()));
        if (found == unfinished_.end()) return;
        json& record = found->second;
        const bool is_pending = record["state"] == "PENDING";
        if (type == decides && is_pending) {
            read_decision(in, record);
            record["decided"] = seconds(time_us_);
        } else if (type == finishes && !is_pending) {
            finish(record, time_us_);
            add_finished(std::move(record));
            unfinished_.erase(found);
        }
    }

    json list() const {
        auto all = finished_;
        for (const auto& [id, record] : unfinished_) all.emplace(record["position"], record);
        json list = json::array();
        for (auto next = all.rbegin(); next != all.rend(); ++next) {
            next->second.erase("participants");
            list.push_back(std::move(next->second));
        }
        return list;
    }

  private:
    void begin(Fields& in) {
        json record = read_transaction(in);
        const std::string key(in.text());
        in.skip(1);  // fingerprint
        const std::int64_t vote_time_us = in.number();
        const auto replaces = in.text();
        const auto newest = newest_of_key_.find(key);
        const bool is_repeated = newest != newest_of_key_.end() && newest->second.id != replaces &&
                                 time_us_ - newest->second.began_us < limits::transaction_keep_us;
        if (is_repeated || unfinished_.size() >= max_unfinished) return;
        last_began_us_ = std::max(time_us_, last_began_us_ + 1);
        record["id"] = key + "." + std::to_string(last_began_us_);
        record["position"] = last_began_us_;
        record["started"] = seconds(last_began_us_);
        record["deadline"] = seconds(last_began_us_ + vote_time_us);
        add(key, std::move(record));
    }

    // REQUIRES: no transaction with this key began later
    void add(const std::string& key, json record) {
        const std::string id = record["id"];
        newest_of_key_[key] = {id, record["position"]};
        if (!record["finished"].is_null()) return add_finished(std::move(record));
        unfinished_.emplace(id, std::move(record));
    }

    void add_finished(json record) {
        const std::int64_t began_us = record["position"];
        finished_.emplace(began_us, std::move(record));
        if (finished_.size() > listed_finished) finished_.erase(finished_.begin());
    }

    struct Newest {
        std::string id;
        std::int64_t began_us = 0;
    };
    std::int64_t time_us_ = 0;
    std::int64_t last_began_us_ = 0;
    std::map<std::string, Newest> newest_of_key_;
    std::map<std::string, json> unfinished_;  // by id
    std::map<std::int64_t, json> finished_;   // by the time at which they began
};

}  // namespace

json decisions_in_folder(const std::string& data_dir) {
    const std::string path = data_dir + "/decisions.db";
    Table table;
    if (!database_exists(path)) return table.list();
    Database database(path, Database::Mode::read_only);
    Statement rows(database,
                   "SELECT record FROM records WHERE finished_us = 0 OR id IN"
                   " (SELECT id FROM records ORDER BY began_us DESC LIMIT ?) ORDER BY began_us");
    rows.bind(1, std::uint64_t{listed_finished});
    while (rows.step()) table.add_record(rows.column_bytes(0));
    return table.list();
}

json decisions_in_log(const std::string& log_path, std::uint64_t last_index,
                      const std::atomic<bool>& stopping) {
    using raft::SqliteRaftStorage;
    Table table;
    auto [next, last] = SqliteRaftStorage::stored_entries(log_path);
    last = std::min(last, last_index);
    // A snapshot of release 0.1 consists of the letter 'S', the book and the transaction table.
    const auto snapshot = SqliteRaftStorage::read_newest_snapshot(log_path);
    if (snapshot && snapshot->second.starts_with('S')) {
        ByteReader in(std::string_view(snapshot->second).substr(1));
        in.text_view();
        table.read_snapshot(in.text_view());
        next = snapshot->first.last.index + 1;
    }
    bool is_of_release = true;
    const auto visit = [&](const raft::Entry& entry) {
        if (entry.kind != raft::EntryKind::command) return;
        const std::string_view record = entry.payload.view();
        if (record.starts_with('D')) return table.apply(record.substr(1));
        is_of_release =
            auction::decode(record).rules_version <= auction::Command::rules_with_receipts;
    };
    for (; is_of_release && next <= last; next += entries_at_once) {
        if (stopping) throw StorageError(StorageError::Kind::other, "the process is stopping");
        SqliteRaftStorage::read_entries(log_path, next, std::min(last, next + entries_at_once - 1),
                                        visit);
    }
    return table.list();
}

}  // namespace gavel::release_0_1
