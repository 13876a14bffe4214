#pragma once

#include <memory>
#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/http/client/name_cache.h"
#include "common/runtime/event_loop.h"
#include "common/runtime/worker.h"
#include "common/storage/files.h"

namespace gavel {

class ClusterTLS;

// The Linux machine that the process runs on.
class LinuxHost : public Host {
  public:
    // All connections are plain.
    LinuxHost() = default;
    // Borrows `tls`, which applies to connect() and listen().
    explicit LinuxHost(ClusterTLS& tls) : tls_(&tls) {}

    EventLoop& event_loop() { return loop_; }
    Scheduler& loop() override { return loop_; }
    std::int64_t wall_clock_us() override;
    std::uint64_t random() override;
    std::unique_ptr<Executor> make_thread(const std::string& name,
                                          const ThreadOptions& options) override;
    void make_folder(const std::string& path) override { gavel::make_folder(path); }
    std::optional<std::string> read_file(const std::string& path) override {
        return gavel::read_file(path);
    }
    void write_private_file(const std::string& path, const std::string& text) override {
        gavel::write_private_file(path, text);
    }
    void remove_file(const std::string& path) override { gavel::remove_file(path); }
    std::unique_ptr<ServiceClient> connect(const ServiceURL& url) override;
    std::unique_ptr<Listener> listen(const ListenOptions& options,
                                     const JSONRequestHandler& handler) override;

  private:
    ClusterTLS* const tls_ = nullptr;
    EventLoop loop_;
    // Its threads begin with the clients: a thread that is older than the object Signals does not
    // block SIGTERM, and would end the process.
    NameCache names_{loop_, [] { return std::make_unique<Worker>("resolver"); }};
};

}  // namespace gavel
