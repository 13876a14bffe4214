#include "common/host/linux_host.h"

#include <cstring>

#include "common/base/clock.h"
#include "common/base/crypto.h"
#include "common/http/client/http_service_client.h"
#include "common/http/server/http_server.h"
#include "common/runtime/quick_worker.h"

namespace gavel {

std::int64_t LinuxHost::wall_clock_us() {
    return gavel::wall_clock_us();
}

std::uint64_t LinuxHost::random() {
    std::uint64_t number = 0;
    std::memcpy(&number, gavel::random_bytes(sizeof number).data(), sizeof number);
    return number;
}

std::unique_ptr<Executor> LinuxHost::make_thread(const std::string& name,
                                                 const ThreadOptions& options) {
    if (options.has_quick_tasks) return std::make_unique<QuickWorker>(loop_, name, options);
    return std::make_unique<Worker>(name, options);
}

std::unique_ptr<ServiceClient> LinuxHost::connect(const ServiceURL& url) {
    return std::make_unique<HTTPServiceClient>(loop_, names_, url, tls_);
}

std::unique_ptr<Listener> LinuxHost::listen(const ListenOptions& options,
                                            const JSONRequestHandler& handler) {
    return std::make_unique<HTTPServer>(loop_, handler, options, tls_);
}

}  // namespace gavel
