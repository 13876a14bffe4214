#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request_handler.h"
#include "common/log/log_node.h"
#include "common/runtime/task.h"
#include "consensus/table_log/driver/table_log.h"

namespace gavel::table_log {

// One process of those that use a log in a database. It opens the log as soon as the database
// answers. Loop thread only. Borrows the host.
class TableLogNode : public LogNode {
  public:
    struct Settings {
        std::shared_ptr<LogDatabase> database;
        // The URL of this process for the others. "": its address in the network of the database,
        // and `port`.
        std::string advertised_url;
        std::uint16_t port = 0;
        std::string token;  // the secret of the installation
        std::uint64_t snapshot_interval_entries = 200'000;
        bool listens_on_ipv4_only = false;
    };

    TableLogNode(Host& host, Settings settings, MakeReader make_reader);

    void start() override { tasks_.add(open_when_reachable()); }
    CommandLog* log() override { return log_.get(); }
    std::string waits_for() const override {
        return log_ ? "" : "the database of the log does not answer yet";
    }
    Id id() const override;
    Id owner() const override;
    std::vector<LogMember> members() const override;
    ServiceClient* client(Id node) const override;
    std::string url(Id node) const override;
    std::uint64_t applied_index() const override { return log_->core().last().index; }
    std::uint64_t stored_index() const override { return applied_index(); }
    bool hand_over() override;
    void append_to(MetricsPage& page) const override {
        if (log_) log_->append_to(page);
    }

    const std::string& log_id() const { return log_id_; }
    // After hand_over(): this process is no member any more.
    bool has_left() const { return log_->core().has_left(); }
    // The processes that have neither written for a minute nor left. Empty until the log is open.
    std::vector<LogMember> lost_members() const;
    // REQUIRES: one of lost_members()
    void forget(Id member) { log_->forget(member); }

  private:
    Task<> open_when_reachable();
    std::string own_url(const LogDatabase::Contents& contents) const;
    // The URL of a running process that rules out this one's `url`; "" if there is none.
    Task<std::string> find_rival(std::string url);
    void open(const LogDatabase::Contents& contents, const std::string& url);
    void connect_members();
    const Member* member(Id node) const;

    Host& host_;
    const Settings settings_;
    const MakeReader make_reader_;
    std::string log_id_;
    // By URL. None is deleted, since requests may be under way.
    std::map<std::string, std::unique_ptr<ServiceClient>> clients_;
    std::unique_ptr<TableLog> log_;
    std::unique_ptr<Executor> opener_;
    Tasks tasks_;
};

// The state of the log, in the form in which Raft nodes report theirs:
//
//     GET    /raft/status         role, epoch (`term`), owner (`leader_id`), indexes, lost members
//     GET    /raft/members
//     DELETE /raft/members/<id>   removes a lost member
//
// Loop thread only. Borrows the node.
class TableLogHandler : public JSONRequestHandler {
  public:
    TableLogHandler(Scheduler& scheduler, TableLogNode& node);

  private:
    Response status(const JSONRequest& request);
    Response members(const JSONRequest& request);
    Task<Response> remove_member(JSONRequest request);
    bool is_lost(LogNode::Id id) const;

    Scheduler& scheduler_;
    TableLogNode& node_;
};

}  // namespace gavel::table_log
