#include "common/http/server/client_limits.h"

#include <algorithm>
#include <utility>

#include "common/base/json_text.h"

namespace gavel {

TokenBucket::Result TokenBucket::take(const RateLimit& limit, std::int64_t now_us,
                                      std::uint64_t count) {
    // The highest limit is a million a second.
    const std::int64_t token_us =
        std::max<std::int64_t>(1, 1'000'000 / static_cast<std::int64_t>(limit.per_second));
    const std::int64_t whole_us = token_us * static_cast<std::int64_t>(limit.burst);
    const std::int64_t taken_us = token_us * static_cast<std::int64_t>(count);
    const std::int64_t missing_us = std::max<std::int64_t>(0, full_at_us_ - now_us);
    Result result;
    result.allowed = missing_us + taken_us <= whole_us;
    const std::int64_t left_us = whole_us - missing_us - (result.allowed ? taken_us : 0);
    if (result.allowed) full_at_us_ = now_us + missing_us + taken_us;
    result.remaining = static_cast<std::uint64_t>(std::max<std::int64_t>(0, left_us) / token_us);
    result.retry_after_us = result.allowed ? 0 : missing_us + taken_us - whole_us;
    result.full_after_us = std::max<std::int64_t>(0, full_at_us_ - now_us);
    return result;
}

namespace {

std::int64_t whole_seconds(std::int64_t time_us) {
    return (time_us + 999'999) / 1'000'000;
}

// 120 bits fit a std::string without an allocation.
std::string name_of_credential(const Digest& credential) {
    return std::string(bytes_of(credential).substr(0, 15));
}

std::string policy_text(const RateLimit& limit) {
    const std::uint64_t window_s = limit.burst / std::max<std::uint64_t>(1, limit.per_second);
    return R"("default";q=)" + std::to_string(limit.burst) +
           ";w=" + std::to_string(std::max<std::uint64_t>(1, window_s));
}

}  // namespace

RateLimiter::RateLimiter(const Options& options)
    : options_(options),
      account_policy_(policy_text(options.account)),
      address_policy_(policy_text(options.address)) {}

// A move in the order writes to list nodes that are seldom in the CPU's cache. A client in the
// first half is far from being forgotten, so it stays where it is.
void RateLimiter::note_use(Client& used) {
    if (moves_ - used.moved_at < options_.max_clients / 2) return;
    order_.splice(order_.begin(), order_, used.place);
    used.moved_at = ++moves_;
}

RateLimiter::Client& RateLimiter::client(const std::string& name) {
    const auto [entry, is_new] = by_name_.try_emplace(name);
    Client& found = entry->second;
    if (!is_new) {
        note_use(found);
        return found;
    }
    found.place = order_.insert(order_.begin(), &entry->first);
    found.moved_at = ++moves_;
    if (by_name_.size() > options_.max_clients) {
        by_name_.erase(by_name_.find(*order_.back()));
        order_.pop_back();
        ++forgotten_;
    }
    return found;
}

RateLimiter::Client* RateLimiter::known_credential(const Caller& caller, std::int64_t now_us) {
    if (!caller.credential) return nullptr;
    const auto known = by_name_.find(name_of_credential(*caller.credential));
    const bool is_recent = known != by_name_.end() && now_us < known->second.known_until_us;
    return is_recent ? &known->second : nullptr;
}

RateLimiter::Client& RateLimiter::account_of(Client& credential) {
    if (credential.account_entry != nullptr && credential.linked_at == forgotten_) {
        note_use(*credential.account_entry);
        return *credential.account_entry;
    }
    const std::uint64_t forgotten_before = forgotten_;
    Client& account = client('#' + credential.account);
    if (forgotten_ == forgotten_before) {
        credential.account_entry = &account;
        credential.linked_at = forgotten_;
    }
    return account;
}

std::optional<RateLimiter::Result> RateLimiter::take(const std::string& address,
                                                     const Caller& caller, std::int64_t now_us) {
    Client* const credential = known_credential(caller, now_us);
    if (caller.is_house || (credential != nullptr && credential->is_unlimited)) return std::nullopt;
    const bool is_of_account = credential != nullptr || !caller.name.empty();
    const RateLimit& limit = is_of_account ? options_.account : options_.address;
    Client& counted = credential != nullptr ? account_of(*credential)
                      : is_of_account       ? client('@' + caller.name)
                                            : client(address);
    const Result result{counted.bucket.take(limit, now_us), is_of_account};
    refused_ += result.allowed ? 0 : 1;
    return result;
}

void RateLimiter::learn(const Digest& credential, const Headers& answer, std::int64_t now_us) {
    const auto account = answer.find(account_header);
    if (!account) return;
    Client& known = client(name_of_credential(credential));
    if (known.account != *account) {
        known.account = *account;
        known.account_entry = nullptr;
    }
    known.is_unlimited = answer.find(unlimited_header).has_value();
    known.known_until_us = now_us + limits::known_account_us;
}

void RateLimiter::check(const Result& result) {
    if (result.allowed) return;
    const auto wait_s = std::max<std::int64_t>(1, whole_seconds(result.retry_after_us));
    throw HTTPError(429, "too many requests, try again later",
                    {{"Retry-After", std::to_string(wait_s)}});
}

void RateLimiter::append_to(MetricsPage& page) const {
    page.counter("gavel_rate_limited_total", "Requests refused with 429.", {}, refused_);
    page.gauge("gavel_rate_limit_clients", "Clients whose requests are counted.", {},
               static_cast<double>(by_name_.size()));
}

void RateLimiter::describe(const Result& result, Response& response) {
    response.headers.set("RateLimit-Policy",
                         result.is_of_account ? account_policy_ : address_policy_);
    header_value_.clear();
    append_number(header_value_ += R"("default";a=)", result.remaining);
    append_number(header_value_ += ";w=", whole_seconds(result.full_after_us));
    response.headers.set("RateLimit", header_value_);
}

void UnreadResponses::change(const std::string& client, std::size_t from_bytes,
                             std::size_t to_bytes) {
    const auto found = clients_.try_emplace(client).first;
    Client& changed = found->second;
    const bool was_full = changed.is_full();
    changed.unread_bytes += to_bytes - from_bytes;
    if (!was_full && changed.is_full()) ++full_clients_;
    if (was_full && !changed.is_full()) --full_clients_;
    if (changed.is_full()) return;
    if (!changed.waiting.empty()) {
        scheduler_.post(lifetime_.guard([this, client] { release(client); }));
    } else if (changed.unread_bytes == 0) {
        clients_.erase(found);
    }
}

bool UnreadResponses::is_full(const std::string& client) const {
    const auto found = clients_.find(client);
    return found != clients_.end() && found->second.is_full();
}

bool UnreadResponses::has_waiting(const std::string& client) const {
    const auto found = clients_.find(client);
    return found != clients_.end() && !found->second.waiting.empty();
}

std::uint64_t UnreadResponses::wait(const std::string& client, std::function<void()> resume) {
    clients_[client].waiting.emplace(++last_number_, std::move(resume));
    return last_number_;
}

void UnreadResponses::stop_waiting(const std::string& client, std::uint64_t number) {
    const auto found = clients_.find(client);
    if (found == clients_.end()) return;
    found->second.waiting.erase(number);
    if (found->second.waiting.empty() && found->second.unread_bytes == 0) clients_.erase(found);
}

// Each resumed request adds to the unread bytes, so the condition is checked before the next one.
void UnreadResponses::release(const std::string& client) {
    for (;;) {
        const auto found = clients_.find(client);
        if (found == clients_.end() || found->second.is_full() || found->second.waiting.empty()) {
            return;
        }
        const auto next = found->second.waiting.extract(found->second.waiting.begin());
        next.mapped()();
    }
}

}  // namespace gavel
