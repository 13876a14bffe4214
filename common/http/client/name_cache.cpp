#include "common/http/client/name_cache.h"

#include <netdb.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/http/network_address.h"
#include "common/logging/logging.h"

namespace gavel {
namespace {

constexpr std::int64_t address_lifetime_us = 5'000'000;
// A caller waits this long for a lookup before it uses the last good addresses.
constexpr std::int64_t lookup_patience_ms = 50;
constexpr std::int64_t first_address_retry_ms = 60'000;
constexpr std::size_t max_addresses_of_name = 8;  // further ones are not tried

bool has_address(const NameCache::Addresses& all, const ResolvedAddress& address) {
    return std::find(all.begin(), all.end(), address) != all.end();
}

}  // namespace

bool ResolvedAddress::operator==(const ResolvedAddress& other) const {
    return size == other.size && std::memcmp(&storage, &other.storage, size) == 0;
}

NameLookup look_up_name(const std::string& host) {
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (const int error = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); error != 0) {
        return {.error = ::gai_strerror(error), .is_unknown_name = error == EAI_NONAME};
    }
    const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> owned(found, &::freeaddrinfo);
    NameLookup lookup;
    for (const int family : {AF_INET, AF_INET6}) {
        for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
            if (one->ai_family != family || lookup.addresses.size() == max_addresses_of_name) {
                continue;
            }
            ResolvedAddress address{.size = one->ai_addrlen};
            std::memcpy(&address.storage, one->ai_addr, one->ai_addrlen);
            if (!has_address(lookup.addresses, address)) lookup.addresses.push_back(address);
        }
    }
    return lookup;
}

NameCache::NameCache(Scheduler& scheduler, MakeThread make_thread, LookUp look_up)
    : scheduler_(scheduler), make_thread_(std::move(make_thread)), look_up_(std::move(look_up)) {}

NameCache::Name& NameCache::name_of(const std::string& host) {
    Name& name = names_[host];
    if (name.thread == nullptr) name.thread = make_thread_();
    return name;
}

void NameCache::add(const std::string& host) {
    if (!names_.contains(host)) find_first_address(host);
}

void NameCache::find_first_address(const std::string& host) {
    if (!name_of(host).addresses.empty()) return;
    find(host, [this, host](const Addresses& found) {
        if (!found.empty()) return;
        scheduler_.call_after_ms(first_address_retry_ms,
                                 lifetime_.guard([this, host] { find_first_address(host); }));
    });
}

NameCache::Addresses NameCache::usable(const Name& name) const {
    if (!name.is_failing) return name.addresses;
    if (name.is_unknown && name.is_unreachable) return {};
    Addresses left = name.addresses;
    for (const auto& entry : names_) {
        const Name& other = entry.second;
        if (other.moved_us <= name.found_us) continue;
        std::erase_if(left,
                      [&other](const auto& one) { return has_address(other.addresses, one); });
    }
    return left;
}

NameCache::Addresses NameCache::current(const std::string& host) {
    const Name& name = name_of(host);
    const bool is_overdue = name.is_looking_up && name.waiting.empty();
    return is_overdue || scheduler_.now_us() < name.expires_us ? usable(name) : Addresses();
}

void NameCache::find(const std::string& host, Found found) {
    Name& name = name_of(host);
    name.waiting.push_back(std::move(found));
    if (std::exchange(name.is_looking_up, true)) return;
    if (!usable(name).empty()) {
        name.patience = scheduler_.call_after_ms(
            lookup_patience_ms, lifetime_.guard([this, &name] { answer_waiting(name); }));
    }
    // The guard is checked on the loop's thread.
    auto finish = lifetime_.guard([this, host](const NameLookup& done) { looked_up(host, done); });
    const bool is_queued =
        name.thread->submit([finish, host, look_up = look_up_, &scheduler = scheduler_] {
            scheduler.post([finish, done = look_up(host)]() mutable { finish(done); });
        });
    if (!is_queued) scheduler_.post([finish]() mutable { finish(NameLookup()); });
}

void NameCache::looked_up(const std::string& host, NameLookup lookup) {
    Name& name = name_of(host);
    const std::int64_t now_us = scheduler_.now_us();
    const bool was_failing = std::exchange(name.is_failing, lookup.addresses.empty());
    const bool is_first = !std::exchange(name.was_looked_up, true);
    name.is_looking_up = false;
    name.is_unknown = lookup.is_unknown_name;
    name.expires_us = now_us + address_lifetime_us;
    if (name.is_failing != was_failing && !name.addresses.empty()) {
        if (was_failing) {
            service_logger("gavel")->info("the name {} can be resolved again", host);
        } else {
            service_logger("gavel")->warn("cannot resolve the name {}: {}; its last address is {}",
                                          host, lookup.error,
                                          address_text(name.addresses.front().storage));
        }
    }
    if (!name.is_failing) {
        name.found_us = now_us;
        // Equal addresses keep their order, in which the one that works is first.
        if (!std::ranges::is_permutation(lookup.addresses, name.addresses)) {
            name.addresses = std::move(lookup.addresses);
            if (!is_first) name.moved_us = now_us;
        }
    }
    answer_waiting(name);
}

void NameCache::answer_waiting(Name& name) {
    scheduler_.cancel(name.patience);
    const Addresses addresses = usable(name);
    for (const Found& found : std::exchange(name.waiting, {})) found(addresses);
}

void NameCache::note_reached(const std::string& host, const ResolvedAddress& address) {
    Name& name = name_of(host);
    name.is_unreachable = false;
    const auto found = std::find(name.addresses.begin(), name.addresses.end(), address);
    if (found != name.addresses.end()) std::rotate(name.addresses.begin(), found, found + 1);
}

void NameCache::note_unreachable(const std::string& host) {
    Name& name = name_of(host);
    name.is_unreachable = true;
    name.expires_us = 0;
}

}  // namespace gavel
