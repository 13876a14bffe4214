#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/runtime/lifetime.h"
#include "common/runtime/scheduler.h"
#include "common/runtime/worker.h"

namespace gavel {

// An address without a port.
struct ResolvedAddress {
    sockaddr_storage storage{};
    socklen_t size = 0;

    bool operator==(const ResolvedAddress& other) const;
};

struct NameLookup {
    std::vector<ResolvedAddress> addresses = {};  // none: the lookup has failed
    std::string error = {};
    bool is_unknown_name = false;  // the name server works, and denies that the name exists
};

// Asks the system's resolver, and blocks meanwhile. IPv4 addresses come first: other nodes call a
// node at the address that its calls come from, and BIND_ADDRESS=0.0.0.0 listens on IPv4 only.
NameLookup look_up_name(const std::string& host);

// The addresses of the hosts that a process calls. All its clients share the cache.
//
// Containers may get a new address, so a name is looked up again after some seconds, and after a
// connection has failed. While the lookup fails or hangs, the last good addresses stay in use. Such
// an address is given up in two cases: the name no longer exists and its address does not answer
// either, or another name has moved to the address.
//
// Loop thread only. Borrows the scheduler.
class NameCache {
  public:
    using Addresses = std::vector<ResolvedAddress>;
    using Found = std::function<void(const Addresses&)>;
    using MakeThread = std::function<std::unique_ptr<Executor>()>;
    using LookUp = std::function<NameLookup(const std::string& host)>;

    // Each name gets a thread, on which `look_up` runs. The lookup of a stopped container's name
    // can block for seconds, and must not delay connections to the others.
    NameCache(Scheduler& scheduler, MakeThread make_thread, LookUp look_up = look_up_name);

    // Looks the name up until it has an address. A follower may first call another one in an
    // election, and the name server may fail by then.
    void add(const std::string& host);
    // The addresses in the order in which to try them; none if the name must be looked up first.
    Addresses current(const std::string& host);
    // Looks the name up, and calls `found` later: with no address if none is known.
    void find(const std::string& host, Found found);

    // A new connection to this address has worked, so it is tried first from now on.
    void note_reached(const std::string& host, const ResolvedAddress& address);
    // No address has accepted a connection.
    void note_unreachable(const std::string& host);

  private:
    struct Name {
        std::unique_ptr<Executor> thread;
        Addresses addresses;          // of the last lookup that has succeeded
        std::int64_t found_us = 0;    // when that was
        std::int64_t moved_us = 0;    // when a lookup last differed from the one before it
        std::int64_t expires_us = 0;  // of the last lookup's result
        bool was_looked_up = false;
        bool is_looking_up = false;
        bool is_failing = false;
        bool is_unknown = false;  // see NameLookup
        bool is_unreachable = false;
        std::vector<Found> waiting;  // at most one for each client
        TimerId patience;
    };

    Name& name_of(const std::string& host);
    void find_first_address(const std::string& host);
    Addresses usable(const Name& name) const;
    void looked_up(const std::string& host, NameLookup lookup);
    void answer_waiting(Name& name);

    Scheduler& scheduler_;
    const MakeThread make_thread_;
    const LookUp look_up_;
    std::map<std::string, Name> names_;  // of settings and members
    Lifetime lifetime_;
};

}  // namespace gavel
