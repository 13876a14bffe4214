#include "services/contract/api/nearest_name.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <numeric>
#include <string>
#include <utility>

#include "common/http/headers.h"

namespace gavel::api {
namespace {

constexpr std::size_t max_compared_bytes = 40;  // no known name is longer

// For each field, the names that a client may have used for it by mistake, as plain_name().
constexpr std::pair<std::string_view, std::string_view> other_names[] = {
    {"duration_seconds",
     " duration durationseconds durationsecs durationminutes durationhours durationms "},
    {"closes_at",
     " closingtime closesat closeat closetime end endat enddate ends endsat endtime expiresat "},
    {"reserve", " reserve reserveprice reservebid minprice minimumprice "},
    {"opens_at", " opensat openat openingtime startsat startat startdate starttime "},
    {"buy_now_price", " buynow buynowprice buyitnow buyitnowprice buyout buyoutprice "},
    {"buy_now_policy", " buynowpolicy "},
    {"increments", " increment increments bidincrement minincrement minimumincrement "},
    {"soft_close", " softclose antisniping "},
    {"format", " auctionformat auctiontype "},
};

// In lower case, without separators, and with at most max_compared_bytes.
std::string plain_name(std::string_view name) {
    std::string plain;
    for (const char c : name.substr(0, max_compared_bytes)) {
        if (c != '_' && c != '-' && c != ' ') plain += to_lower(c);
    }
    return plain;
}

// The fewest insertions, deletions, replacements and swaps of neighbours that turn one text into
// the other. REQUIRES: both are a plain_name()
std::size_t typing_errors(std::string_view a, std::string_view b) {
    using Row = std::array<std::size_t, max_compared_bytes + 1>;
    Row before_last{};
    Row last{};
    std::iota(last.begin(), last.end(), 0);
    for (std::size_t i = 1; i <= a.size(); ++i) {
        Row row{i};
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const std::size_t replaced = last[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
            row[j] = std::min({replaced, last[j] + 1, row[j - 1] + 1});
            const bool are_swapped = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
            if (are_swapped) row[j] = std::min(row[j], before_last[j - 2] + 1);
        }
        before_last = std::exchange(last, row);
    }
    return last[b.size()];
}

std::string_view with_fewest_errors(std::string_view name,
                                    std::span<const std::string_view> known) {
    constexpr std::size_t bytes_for_an_error = 4;
    const std::string plain = plain_name(name);
    std::size_t too_many = 1 + (plain.size() + 1) / bytes_for_an_error;
    std::string_view best;
    for (const std::string_view candidate : known) {
        const std::size_t errors = typing_errors(plain, plain_name(candidate));
        if (errors >= too_many) continue;
        too_many = errors;
        best = candidate;
    }
    return best;
}

std::string_view with_longest_beginning(std::string_view name,
                                        std::span<const std::string_view> known) {
    std::ptrdiff_t too_short = 3;
    std::string_view best;
    for (const std::string_view candidate : known) {
        const auto common = std::ranges::mismatch(candidate, name).in1 - candidate.begin();
        if (common <= too_short) continue;
        too_short = common;
        best = candidate;
    }
    return best;
}

// The field of a lot that other platforms call by this name, such as `reserve` for `minPrice`; ""
// if there is none.
std::string_view lot_field_called(std::string_view name) {
    const std::string word = ' ' + plain_name(name) + ' ';
    for (const auto& [field, names] : other_names) {
        if (names.find(word) != std::string_view::npos) return field;
    }
    return "";
}

}  // namespace

std::string_view nearest_name(std::string_view name, std::span<const std::string_view> known) {
    const auto usual = std::ranges::find(known, lot_field_called(name));
    if (usual != known.end()) return *usual;
    const std::string_view similar = with_fewest_errors(name, known);
    return similar.empty() ? with_longest_beginning(name, known) : similar;
}

}  // namespace gavel::api
