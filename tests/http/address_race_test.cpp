#include "common/http/client/address_race.h"

#include <doctest/doctest.h>
#include <netinet/in.h>

#include <string>
#include <vector>

#include "common/http/network_address.h"

namespace gavel {
namespace {

// Listens on an address of the loopback network, with a queue for one connection.
struct RacedPort {
    FileDescriptor listener{::socket(AF_INET, SOCK_STREAM, 0)};
    FileDescriptor filler{::socket(AF_INET, SOCK_STREAM, 0)};
    sockaddr_in address{};

    RacedPort(const std::string& host, std::uint16_t wanted_port) {
        address = reinterpret_cast<const sockaddr_in&>(look_up_name(host).addresses.at(0).storage);
        address.sin_port = htons(wanted_port);
        socklen_t size = sizeof address;
        REQUIRE(::bind(listener.get(), any(), size) == 0);
        REQUIRE(::listen(listener.get(), 0) == 0);
        REQUIRE(::getsockname(listener.get(), any(), &size) == 0);
    }
    sockaddr* any() { return reinterpret_cast<sockaddr*>(&address); }
    std::uint16_t port() const { return ntohs(address.sin_port); }
    // The kernel ignores further connections while the queue is full.
    void fall_silent() { REQUIRE(::connect(filler.get(), any(), sizeof address) == 0); }
    void answer_again() const { const FileDescriptor taken(::accept(listener.get(), {}, {})); }
};

// The address that has won, or "none".
std::string winner_of(EventLoop& loop, const std::vector<std::string>& hosts, std::uint16_t port,
                      std::int64_t attempt_ms) {
    NameCache::Addresses addresses;
    for (const auto& host : hosts) addresses.push_back(look_up_name(host).addresses.at(0));
    std::string winner;
    const AddressRace race(loop, addresses, port, attempt_ms,
                           [&](const FileDescriptor& socket, const ResolvedAddress& address) {
                               winner = socket.valid() ? address_text(address.storage) : "none";
                               loop.stop();
                           });
    CHECK(winner.empty());
    loop.run();
    return winner;
}

TEST_CASE("a race passes over addresses that refuse or stay silent") {
    EventLoop loop;
    RacedPort silent("127.0.0.2", 0);
    const RacedPort open("127.0.0.3", silent.port());
    silent.fall_silent();
    CHECK(winner_of(loop, {"127.0.0.4", "127.0.0.2", "127.0.0.3"}, silent.port(), 600'000) ==
          "127.0.0.3");
}

TEST_CASE("an attempt keeps running after the next one has begun") {
    EventLoop loop;
    RacedPort slow("127.0.0.2", 0);
    RacedPort silent("127.0.0.3", slow.port());
    slow.fall_silent();
    silent.fall_silent();
    // The kernel repeats the first attempt's SYN after a second.
    loop.call_after_ms(400, [&slow] { slow.answer_again(); });
    CHECK(winner_of(loop, {"127.0.0.2", "127.0.0.3"}, slow.port(), 20'000) == "127.0.0.2");
}

TEST_CASE("a race fails when its last attempt has failed") {
    RacedPort silent("127.0.0.2", 0);
    silent.fall_silent();
    for (const auto& hosts :
         {std::vector<std::string>(), {"127.0.0.2", "127.0.0.4", "127.0.0.2"}}) {
        EventLoop loop;
        CHECK(winner_of(loop, hosts, silent.port(), 50) == "none");
    }
}

}  // namespace
}  // namespace gavel
