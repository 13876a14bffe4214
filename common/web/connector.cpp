#include "common/web/connector.h"

#include <fcntl.h>

#include <future>
#include <memory>
#include <thread>
#include <utility>

#include "common/http/client/address_race.h"
#include "common/http/client/name_cache.h"
#include "common/runtime/event_loop.h"
#include "common/runtime/worker.h"

namespace gavel {
namespace {

using Connected = std::expected<FileDescriptor, WebResponse::Failure>;

class Connector {
  public:
    Connector() = default;
    ~Connector() { loop_.stop(); }
    Connector(const Connector&) = delete;
    Connector& operator=(const Connector&) = delete;

    Connected connect(const std::string& host, std::uint16_t port, std::int64_t attempt_ms,
                      const std::stop_token& stopped) {
        const auto call = std::make_shared<Call>(host, port, attempt_ms);
        std::future<Connected> result = call->result.get_future();
        loop_.post([this, call] { look_up(call); });
        const std::stop_callback on_stop(
            stopped, [this, &call] { loop_.post([this, call] { finish(*call, {}); }); });
        return result.get();
    }

  private:
    // Only the loop's thread uses it after its start.
    struct Call {
        std::string host;
        std::uint16_t port = 0;
        std::int64_t attempt_ms = 0;
        std::promise<Connected> result = {};
        std::unique_ptr<AddressRace> race = {};  // null during the lookup
        bool is_finished = false;
    };

    void look_up(const std::shared_ptr<Call>& call) {
        const NameCache::Addresses known = names_.current(call->host);
        if (!known.empty()) return begin_race(call, known);
        names_.find(call->host, [this, call](const auto& found) { begin_race(call, found); });
    }

    void begin_race(const std::shared_ptr<Call>& call, const NameCache::Addresses& addresses) {
        if (call->is_finished || addresses.empty()) return finish(*call, {});
        call->race = std::make_unique<AddressRace>(
            loop_, addresses, call->port, call->attempt_ms,
            [this, call](FileDescriptor socket, const ResolvedAddress& address) {
                if (socket.valid()) names_.note_reached(call->host, address);
                finish(*call, std::move(socket));
            });
    }

    void finish(Call& call, FileDescriptor socket) {
        if (std::exchange(call.is_finished, true)) return;
        const bool had_addresses = std::exchange(call.race, nullptr) != nullptr;
        if (socket.valid()) {
            ::fcntl(socket.get(), F_SETFL, 0);
            return call.result.set_value(std::move(socket));
        }
        if (had_addresses) names_.note_unreachable(call.host);
        call.result.set_value(std::unexpected(had_addresses ? WebResponse::Failure::unreachable
                                                            : WebResponse::Failure::not_found));
    }

    EventLoop loop_;
    NameCache names_{loop_, [] { return std::make_unique<Worker>("resolver"); }};
    std::jthread thread_{[this] { loop_.run(); }};  // last, because it uses the members above
};

}  // namespace

Connected connect_to_host(const std::string& host, std::uint16_t port, std::int64_t attempt_ms,
                          const std::stop_token& stopped) {
    // One for the process, since a name's addresses must outlast the clients that call it.
    static Connector connector;
    return connector.connect(host, port, attempt_ms, stopped);
}

}  // namespace gavel
