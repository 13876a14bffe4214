#include "tests/simulation/server/sim_database.h"

#include <algorithm>
#include <utility>

#include "tests/simulation/planted_mutant.h"

namespace gavel::table_log {
namespace {

using Outcome = Result::Outcome;

constexpr std::size_t page_entries = 1'000;
constexpr std::int64_t connect_timeout_us = 2'000'000;

}  // namespace

class SimDatabase::Connection : public LogDatabase, private AttachmentTable {
  public:
    Connection(SimDatabase& server, std::string machine, Reaches reaches)
        : server_(server), machine_(std::move(machine)), reaches_(std::move(reaches)) {}

    Contents open(const std::string& new_log_id) override {
        require_server();
        if (server_.log_id_.empty()) server_.log_id_ = new_log_id;
        Contents contents;
        contents.log_id = server_.log_id_;
        contents.own_address = machine_;
        const auto& entries = server_.contents_.entries;
        if (!entries.empty()) contents.last = {entries.back().index, entries.back().epoch};
        contents.snapshot = read_snapshot();
        if (contents.snapshot) contents.start = server_.contents_.snapshots.rbegin()->second.first;
        return contents;
    }

    Result run(const Transaction& transaction, const Process& self) override {
        if (reaches_() && !server_.is_down) return server_.run(transaction, self);
        server_.queue_.spend_us(server_.queue_.random(connect_timeout_us));
        return {};
    }

    std::vector<Member> recent_members() override {
        constexpr std::int64_t recent_us = 2'000'000;
        require_server();
        std::vector<Member> recent;
        for (const auto& [url, member] : server_.members_) {
            if (server_.queue_.now_us() - server_.seen_us_[url] < recent_us)
                recent.push_back(member);
        }
        return recent;
    }

    void read(Index first, Index last, const CommandLog::Visit& visit) override {
        require_server();
        for (; first <= last; ++first) {
            if (first > server_.contents_.entries.size())
                throw std::runtime_error("an entry is missing");
            const Entry entry = server_.contents_.entries[first - 1];
            visit({entry.index, entry.epoch, entry.record});
        }
    }

    std::optional<CommandLog::Snapshot> read_snapshot() override {
        require_server();
        if (server_.contents_.snapshots.empty()) return std::nullopt;
        const auto& [index, snapshot] = *server_.contents_.snapshots.rbegin();
        return CommandLog::Snapshot{index, snapshot.second};
    }

    AttachmentTable& attachments() override { return *this; }
    void add(const std::vector<Row>& rows) override {
        require_server();
        if (server_.is_isolated) throw std::runtime_error("the commit is not replicated");
        for (const Row& row : rows)
            server_.attachments[row.sha256] = {row, server_.queue_.now_us()};
        server_.queue_.spend_us(server_.commit_us);
    }
    std::vector<std::string> read(const std::vector<Digest>& hashes) override {
        require_server();
        std::vector<std::string> found;
        for (const Digest& sha256 : hashes) {
            const auto row = server_.attachments.find(sha256);
            if (row != server_.attachments.end()) found.push_back(row->second.first.bytes);
        }
        return found;
    }
    void remove(const std::vector<Digest>& hashes) override {
        require_server();
        if (server_.is_isolated) throw std::runtime_error("the commit is not replicated");
        for (const Digest& sha256 : hashes) server_.attachments.erase(sha256);
    }
    std::vector<Summary> list() override {
        require_server();
        std::vector<Summary> all;
        for (const auto& [sha256, row] : server_.attachments) {
            all.push_back({sha256, row.first.version, server_.queue_.now_us() - row.second});
        }
        return all;
    }

    void store_snapshot(Position position, const std::string& state) override {
        require_server();
        auto& snapshots = server_.contents_.snapshots;
        snapshots.emplace(position.index, std::pair(position, state));
        snapshots.erase(snapshots.begin(), snapshots.find(position.index));
        server_.commit(true);
    }

    Index store_events(Index, Index through, const std::string&) override { return through; }
    void store_ledgers(Index, const std::string&) override {}
    void interrupt() override {}

  private:
    void require_server() const {
        if (!reaches_() || server_.is_down) throw std::runtime_error("the database is down");
    }

    SimDatabase& server_;
    const std::string machine_;
    const Reaches reaches_;
};

std::shared_ptr<LogDatabase> SimDatabase::connect(const std::string& machine, Reaches reaches) {
    return std::make_shared<Connection>(*this, machine, std::move(reaches));
}

Result SimDatabase::run(const Transaction& transaction, const Process& process) {
    queue_.spend_us(queue_.between(commit_us / 2, 2 * commit_us));
    run_late(std::holds_alternative<Insert>(transaction));
    if (is_isolated) {
        const std::size_t writes = writes_;
        const Result result = execute(transaction, process, false);
        return writes == writes_ ? result : Result{};
    }
    if (!queue_.happens(loss)) return execute(transaction, process, true);
    switch (queue_.random(5)) {
        case 0: break;  // it has not arrived
        case 1: late_.push_back({transaction, process, false}); break;
        case 2: late_.push_back({transaction, process, true}); break;
        case 3: execute(transaction, process, true); break;
        default: execute(transaction, process, false); break;
    }
    return {};
}

// An insert waits for others that have inserted rows with the same keys.
void SimDatabase::run_late(bool is_awaited) {
    for (auto& late : std::exchange(late_, {})) {
        const bool ends = (late.has_rows && is_awaited) || queue_.happens(0.2);
        if (!ends) {
            late_.push_back(std::move(late));
        } else if (!late.has_rows || queue_.happens(0.7)) {
            execute(late.transaction, late.process, queue_.happens(0.7));
        }
    }
}

Result SimDatabase::execute(const Transaction& transaction, const Process& process,
                            bool is_replicated) {
    Result result{Outcome::committed, {}};
    bool writes = true;
    if (const auto* const batch = std::get_if<Insert>(&transaction)) {
        result.outcome = insert(*batch, process);
    } else if (const auto* const reading = std::get_if<Read>(&transaction)) {
        const Position after = reading->after;
        const bool is_there =
            after.index == 0 || (after.index <= contents_.entries.size() &&
                                 contents_.entries[after.index - 1].epoch == after.epoch);
        if (!is_there) return {Outcome::gone, {}};
        result.page = read(*reading, process);
        writes = reading->writes || (!result.page.entries.empty() && !mutated("trusts_reads"));
    } else {
        const auto found = members_.find(process.url);
        if (found != members_.end() && found->second.process == process) members_.erase(found);
    }
    if (writes && result.outcome == Outcome::committed) commit(is_replicated);
    return result;
}

void SimDatabase::commit(bool is_replicated) {
    ++writes_;
    if (is_replicated) replicated_entries_ = contents_.entries.size();
}

Result::Outcome SimDatabase::insert(const Insert& batch, const Process& process) {
    auto& entries = contents_.entries;
    const Index after = batch.after.index;
    if (after > 0 && (after > entries.size() || entries[after - 1].epoch != batch.after.epoch)) {
        return Outcome::gone;
    }
    if (after < entries.size()) return Outcome::conflict;
    for (const auto& record : batch.records) {
        entries.push_back({entries.size() + 1, batch.epoch, record});
    }
    if (batch.begins_epoch) contents_.owners.push_back({batch.epoch, process});
    return Outcome::committed;
}

Page SimDatabase::read(const Read& read, const Process& process) {
    Page page;
    const auto& entries = contents_.entries;
    const std::size_t end = std::min(entries.size(), read.after.index + page_entries);
    for (std::size_t i = read.after.index; i < end; ++i) page.entries.push_back(entries[i]);
    page.is_last = end == entries.size();
    if (!contents_.owners.empty()) page.owner = contents_.owners.back();
    for (const auto& [url, member] : members_) page.members.push_back(member);
    if (!read.writes && page.entries.empty()) return page;
    Member& member = members_[process.url];
    if (member.id == 0) member.id = ++last_member_;
    if (member.process.name.empty() || member.process == process || read.joins) {
        member.process = process;
        member.seen = std::to_string(++beats_);
        seen_us_[process.url] = queue_.now_us();
    }
    return page;
}

// A standby continues with what was replicated.
void SimDatabase::fail_over() {
    is_down = is_isolated = false;
    late_.clear();
    contents_.entries.resize(replicated_entries_);
    const Epoch last = contents_.entries.empty() ? 0 : contents_.entries.back().epoch;
    std::erase_if(contents_.owners, [last](const Owner& owner) { return owner.epoch > last; });
}

}  // namespace gavel::table_log
