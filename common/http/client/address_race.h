#pragma once

#include <cstdint>
#include <functional>
#include <list>

#include "common/http/client/name_cache.h"
#include "common/runtime/event_loop.h"
#include "common/runtime/file_descriptor.h"

namespace gavel {

// Opens a TCP connection to the first address that accepts it (RFC 8305, section 5). The attempts
// begin in the order of the addresses, each after a short delay or as soon as another one has
// failed. Earlier attempts keep running, so a distant server is reached at its first address.
//
// Loop thread only. Borrows the loop. The destructor closes all attempts without calling `done`.
class AddressRace {
  public:
    // The socket does not block. It is invalid if no address has accepted.
    using Done = std::function<void(FileDescriptor socket, const ResolvedAddress& address)>;

    // `attempt_ms` limits each attempt. `done` is called once, after the constructor has returned,
    // and may destroy the race.
    AddressRace(EventLoop& loop, NameCache::Addresses addresses, std::uint16_t port,
                std::int64_t attempt_ms, Done done);
    ~AddressRace();
    AddressRace(const AddressRace&) = delete;
    AddressRace& operator=(const AddressRace&) = delete;

  private:
    struct Attempt : IOHandler {
        Attempt(AddressRace& owner, const ResolvedAddress& to, FileDescriptor opened);
        ~Attempt() override;
        Attempt(const Attempt&) = delete;
        Attempt& operator=(const Attempt&) = delete;

        void on_io(std::uint32_t events) override;

        AddressRace& race;
        ResolvedAddress address;
        FileDescriptor socket;
        IOWatch watch;
        TimerId time_limit;
    };

    void begin_next();
    void drop(const Attempt& failed);
    void finish(FileDescriptor socket, ResolvedAddress address);

    EventLoop& loop_;
    NameCache::Addresses untried_;
    const std::uint16_t port_;
    const std::int64_t attempt_ms_;
    Done done_;
    std::list<Attempt> attempts_;
    TimerId next_step_;
};

}  // namespace gavel
