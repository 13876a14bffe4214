#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/log/command_log.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"

namespace gavel {

class ServiceClient;

// A process that has the log.
struct LogMember {
    std::uint64_t id = 0;
    std::string url;  // "" when unknown
    bool is_voter = true;
};

// This process among all that use the same log: the log itself, and the way to the others. Loop
// thread only.
class LogNode {
  public:
    using Id = std::uint64_t;  // 0: no node

    struct Opening {
        std::string log_id;
        std::uint64_t last_index = 0;
        bool is_alone = false;                         // no other node has the log
        std::optional<CommandLog::Snapshot> snapshot;  // the newest one that is stored
    };
    // Creates the reader of the log when the node opens. The caller owns the reader.
    using MakeReader = std::function<StateMachine&(const Opening&)>;

    virtual ~LogNode() = default;

    // Called when the node must end: its log failed, or the other nodes refuse it.
    void on_fatal(std::function<void(const std::string&)> callback) {
        on_fatal_ = std::move(callback);
    }
    // Called when the node was removed from its cluster and must end.
    void on_removed(std::function<void(const std::string&)> callback) {
        on_removed_ = std::move(callback);
    }
    // Called when the node has a log.
    void on_open(std::function<void()> callback) { on_open_ = std::move(callback); }
    // Called when the owner of the log, its epoch or the members may have changed.
    void on_change(std::function<void()> callback) { on_change_ = std::move(callback); }

    virtual void start() = 0;
    // Null until on_open.
    virtual CommandLog* log() = 0;
    bool leads() { return log() != nullptr && log()->is_owner(); }
    // No other node has the log.
    bool is_alone() { return log() != nullptr && log()->is_only_copy(); }
    // CommandLog::confirm() as a task. REQUIRES: the node has a log.
    Task<bool> confirm() {
        return task_from<bool>([this](const Completion<bool>& done) { log()->confirm(done); });
    }
    // Why the node has no log yet; "" when it has one.
    virtual std::string waits_for() const = 0;

    virtual Id id() const = 0;
    // The owner of the log; 0 when none is known.
    virtual Id owner() const = 0;
    virtual std::vector<LogMember> members() const = 0;
    // Null for this node and for unknown ones.
    virtual ServiceClient* client(Id node) const = 0;
    // "" for an unknown node.
    virtual std::string url(Id node) const = 0;

    // The last entry that this node has applied, and the last one that CommandLog::read() finds.
    virtual std::uint64_t applied_index() const = 0;
    virtual std::uint64_t stored_index() const = 0;

    // Gives the log to another node. False if there is nothing to wait for.
    virtual bool hand_over() = 0;
    virtual void append_to(MetricsPage& page) const = 0;

  protected:
    std::function<void(const std::string&)> on_fatal_;
    std::function<void(const std::string&)> on_removed_;
    std::function<void()> on_open_;
    std::function<void()> on_change_;
};

}  // namespace gavel
