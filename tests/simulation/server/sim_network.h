#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "tests/simulation/server/event_queue.h"

namespace gavel::server_simulation {

class SimListener;
class SimStream;

// Carries requests, answers and streams between machines, as whole messages. A caller sees the
// failures that an HTTP client reports: a lost request or answer, an unreachable service, a
// timeout. A request that may be repeated can arrive twice.
class SimNetwork {
  public:
    explicit SimNetwork(EventQueue& queue) : queue_(queue), wire_(queue) {}
    ~SimNetwork();
    SimNetwork(const SimNetwork&) = delete;
    SimNetwork& operator=(const SimNetwork&) = delete;

    // ---- faults
    double loss = 0;        // the probability that a request is lost; the same for its answer
    double repetition = 0;  // the probability that an idempotent request arrives twice
    std::int64_t max_delay_us = 2'000;
    bool loses_answers_of_gateways = false;  // one in fifty; a planted bug
    // Drops all messages from one machine to the other. Streams between them break soon.
    void cut(const std::string& from, const std::string& to);
    // Drops only the requests, like a firewall in front of the ports of `to`. That machine can
    // still call `from`, and gets the answers.
    void block_calls(const std::string& from, const std::string& to) { blocks_.insert({from, to}); }
    void heal() {
        cuts_.clear();
        blocks_.clear();
    }
    bool is_cut(const std::string& from, const std::string& to) const {
        return cuts_.count({from, to}) > 0;
    }

    std::unique_ptr<ServiceClient> connect(const std::string& from, SimThread& loop,
                                           const ServiceURL& url);
    std::unique_ptr<Listener> listen(const std::string& machine, SimThread& loop,
                                     const ListenOptions& options,
                                     const JSONRequestHandler& handler);

    // Called for each answer, with the time that the service took.
    using Watch = std::function<void(const std::string& machine, const JSONRequestHandler&,
                                     const ServiceRequest&, int status, std::int64_t us)>;
    void watch_answers(Watch watch) { watch_ = std::move(watch); }
    void on_message(std::function<void(const std::string&)> trace) { trace_ = std::move(trace); }

  private:
    friend class SimListener;
    friend class SimStream;
    struct Call;
    class Client;

    void send(const std::shared_ptr<Call>& call, bool repeated);
    void deliver(const std::shared_ptr<Call>& call, bool repeated, bool answer_is_lost);
    void answer(const std::shared_ptr<Call>& call, Response response, bool is_lost);
    static void finish(const std::shared_ptr<Call>& call, ServiceResult result);
    // Reports the failure to the caller after this time, on the caller's loop.
    void fail_later(const std::shared_ptr<Call>& call, ServiceFailure failure, std::int64_t us);
    std::int64_t delay_us() { return queue_.between(100, max_delay_us); }

    EventQueue& queue_;
    SimThread wire_;
    std::set<std::pair<std::string, std::string>> cuts_;
    std::set<std::pair<std::string, std::string>> blocks_;
    std::map<std::string, SimListener*> listeners_;  // by host:port
    std::vector<std::weak_ptr<SimStream>> streams_;
    Watch watch_;
    std::function<void(const std::string&)> trace_;
};

}  // namespace gavel::server_simulation
