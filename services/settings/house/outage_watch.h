#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/host/host.h"
#include "common/runtime/task.h"
#include "services/gateway/health/status.h"

namespace gavel {

class AuctionNode;
class HouseSettings;

// Detects that no node has served for a while although lots were running, and writes this outage to
// the log (HouseSetup).
//
// A quiet house writes no entries, so the log does not show when an outage began. Instead, each
// node regularly sets the time of its empty file `alive` while it knows a leader. A leader that
// finds its own time old asks the others for theirs, because they may have served without it. They
// keep an old time for some seconds, so that the leader can read it.
//
// Loop thread only; borrows all parts.
class OutageWatch {
  public:
    OutageWatch(Host& host, std::string data_dir, AuctionNode& node, HouseSettings& settings);

    // The Unix time at which this node last knew a leader; 0: never.
    std::int64_t alive_s() const { return alive_s_; }
    // For a restored folder: the outage has begun with its backup. Throws std::runtime_error.
    static void begin_outage(const std::string& data_dir, std::int64_t unix_s);

  private:
    Task<> watch();
    void check();
    // `known_s`: the last time at which this node knows that the house has served.
    Task<> decide(std::int64_t known_s);
    void mark();
    std::int64_t now_s() const { return host_.wall_clock_us() / 1'000'000; }

    Host& host_;
    const std::string data_dir_;
    AuctionNode& node_;
    HouseSettings& settings_;
    gateway::SharedProbe others_;
    std::int64_t alive_s_ = 0;
    std::int64_t next_mark_us_ = 0;  // time of the loop
    std::int64_t waited_ms_ = 0;     // for the leader's decision
    bool is_deciding_ = false;
    const std::unique_ptr<Executor> disk_;
    Tasks tasks_;
};

}  // namespace gavel
