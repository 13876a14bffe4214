#include "common/http/client/address_race.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <cerrno>
#include <utility>

namespace gavel {
namespace {

constexpr std::int64_t next_address_ms = 200;

sockaddr_storage with_port(sockaddr_storage address, std::uint16_t port) {
    if (address.ss_family == AF_INET6) {
        reinterpret_cast<sockaddr_in6&>(address).sin6_port = htons(port);
    } else {
        reinterpret_cast<sockaddr_in&>(address).sin_port = htons(port);
    }
    return address;
}

// The socket is invalid if the attempt fails at once.
FileDescriptor begin_to_connect(const ResolvedAddress& address, std::uint16_t port) {
    FileDescriptor socket(
        ::socket(address.storage.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (!socket.valid()) return socket;
    const int on = 1;
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    const sockaddr_storage peer = with_port(address.storage, port);
    const int result =
        ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&peer), address.size);
    if (result != 0 && errno != EINPROGRESS) socket.reset();
    return socket;
}

}  // namespace

AddressRace::Attempt::Attempt(AddressRace& owner, const ResolvedAddress& to, FileDescriptor opened)
    : race(owner),
      address(to),
      socket(std::move(opened)),
      watch(owner.loop_, *this),
      time_limit(owner.loop_.call_after_ms(owner.attempt_ms_, [this] { race.drop(*this); })) {
    watch.want(socket.get(), EPOLLOUT);
}

AddressRace::Attempt::~Attempt() {
    race.loop_.cancel(time_limit);
}

void AddressRace::Attempt::on_io(std::uint32_t) {
    int error = 0;
    socklen_t size = sizeof error;
    ::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size);
    if (error != 0) return race.drop(*this);
    race.finish(std::move(socket), address);
}

AddressRace::AddressRace(EventLoop& loop, NameCache::Addresses addresses, std::uint16_t port,
                         std::int64_t attempt_ms, Done done)
    : loop_(loop),
      untried_(std::move(addresses)),
      port_(port),
      attempt_ms_(attempt_ms),
      done_(std::move(done)) {
    begin_next();
}

AddressRace::~AddressRace() {
    loop_.cancel(next_step_);
}

void AddressRace::begin_next() {
    loop_.cancel(next_step_);
    while (!untried_.empty()) {
        const ResolvedAddress address = untried_.front();
        untried_.erase(untried_.begin());
        FileDescriptor socket = begin_to_connect(address, port_);
        if (!socket.valid()) continue;
        attempts_.emplace_back(*this, address, std::move(socket));
        if (!untried_.empty()) {
            next_step_ = loop_.call_after_ms(next_address_ms, [this] { begin_next(); });
        }
        return;
    }
    if (attempts_.empty()) next_step_ = loop_.call_after_ms(0, [this] { finish({}, {}); });
}

void AddressRace::drop(const Attempt& failed) {
    attempts_.remove_if([dropped = &failed](const Attempt& one) { return &one == dropped; });
    begin_next();
}

void AddressRace::finish(FileDescriptor socket, ResolvedAddress address) {
    loop_.cancel(next_step_);
    attempts_.clear();
    std::exchange(done_, nullptr)(std::move(socket), address);
}

}  // namespace gavel
