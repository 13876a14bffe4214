#include "evaluation/real_bids/bid_requests.h"

#include <algorithm>
#include <fstream>
#include <random>
#include <stdexcept>

namespace gavel::evaluation {
namespace {

constexpr std::uint64_t first_amount = 10;
constexpr std::uint64_t amount_step = 4;
constexpr std::uint64_t maximum_headroom = 6;
constexpr std::uint64_t bids_for_each_maximum = 5;

// The output function of SplitMix64. Different numbers give different results.
std::uint64_t splitmix64(std::uint64_t number) {
    number = (number ^ (number >> 30)) * 0xbf58476d1ce4e5b9ULL;
    number = (number ^ (number >> 27)) * 0x94d049bb133111ebULL;
    return number ^ (number >> 31);
}

std::uint64_t random_seed() {
    std::random_device device;
    return std::uniform_int_distribution<std::uint64_t>()(device);
}

}  // namespace

nlohmann::json read_house(const std::string& path) {
    std::ifstream file(path);
    if (!file) throw std::runtime_error("cannot read " + path);
    return nlohmann::json::parse(file);
}

BidRequests::BidRequests(const std::string& authority, const nlohmann::json& house)
    : fields_("/bid HTTP/1.1\r\nHost: " + authority +
              "\r\nPrefer: return=minimal\r\nContent-Type: application/json\r\nCookie: "),
      cookies_(house.at("cookies").get<std::vector<std::string>>()),
      lots_(house.at("lots").get<std::vector<std::string>>()),
      key_seed_(random_seed()),
      turns_(lots_.size(), house.value("first_turn", std::uint64_t{0})) {
    if (cookies_.empty() || lots_.empty()) throw std::runtime_error("no cookies, or no lots");
}

// Picks a pseudo-random account. With round robin, each account would bid on only a few lots
// whenever the number of accounts and the number of lots have a common factor.
std::size_t BidRequests::account_of(std::uint64_t number) const {
    return splitmix64(number) % cookies_.size();
}

std::string_view BidRequests::next() {
    if (first_lot_ >= lots_.size()) return {};
    last_lot_ = std::max(first_lot_, (last_lot_ + 1) % lots_.size());
    const std::uint64_t turn = turns_[last_lot_]++;
    const std::uint64_t amount = first_amount + turn * amount_step;
    // Offset by the lot's index, so that every pass over the lots contains the same share of
    // maximum bids.
    const bool is_maximum = (turn + last_lot_) % bids_for_each_maximum == 0;
    const std::string body =
        is_maximum ? R"({"max_amount":)" + std::to_string(amount + maximum_headroom) + "}"
                   : R"({"amount":)" + std::to_string(amount) + "}";
    request_ = "POST /api/auctions/";
    request_ += lots_[last_lot_];
    request_ += fields_;
    request_ += cookies_[account_of(number_)];
    request_ += "\r\nIdempotency-Key: ";
    append_key();
    request_ += "\r\nContent-Length: ";
    request_ += std::to_string(body.size());
    request_ += "\r\n\r\n";
    request_ += body;
    ++number_;
    return request_;
}

// A random UUID (RFC 9562, version 4), like those of a browser's crypto.randomUUID().
void BidRequests::append_key() {
    constexpr std::string_view digits = "0123456789abcdef";
    std::uint64_t bits = splitmix64(key_seed_ + 2 * number_);
    const auto append = [&](std::string_view pattern) {
        for (const char mark : pattern) {
            if (mark == '-' || mark == '4') {
                request_ += mark;
                continue;
            }
            request_ += digits[mark == 'v' ? 8 + bits % 4 : bits % 16];
            bits >>= 4;
        }
    };
    append("xxxxxxxx-xxxx-4xxx-");
    bits = splitmix64(key_seed_ + 2 * number_ + 1);
    append("vxxx-xxxxxxxxxxxx");
}

}  // namespace gavel::evaluation
