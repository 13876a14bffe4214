#include "services/auction/book/sale/sale.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/text.h"
#include "services/auction/rules/catalogue.h"

namespace gavel::auction {

const char* to_string(SaleState state) {
    constexpr std::array names = {"PREVIEW", "OPEN", "PAUSED", "CLOSED"};
    return names.at(static_cast<std::size_t>(state));
}

const char* to_string(SaleStep step) {
    constexpr std::array names = {"open", "pause", "resume", "close", "discard", "move_end"};
    return names.at(static_cast<std::size_t>(step));
}

std::size_t Sale::position_of(std::string_view lot_number) const {
    const auto found = std::partition_point(lots.begin(), lots.end(), [&](const Lot& lot) {
        return std::is_lt(compare_lot_numbers(lot.number, lot_number));
    });
    return static_cast<std::size_t>(found - lots.begin());
}

bool Sale::has_lot(std::string_view lot_number) const {
    const std::size_t position = position_of(lot_number);
    return position < lots.size() &&
           std::is_eq(compare_lot_numbers(lots[position].number, lot_number));
}

void Sale::add_lot(Lot lot) {
    const auto position = static_cast<std::ptrdiff_t>(position_of(lot.number));
    lots.insert(lots.begin() + position, std::move(lot));
}

bool Sale::has_party(AccountNumber account) const {
    return ledger.parties.contains({account}) ||
           std::binary_search(archived_ledger.accounts.begin(), archived_ledger.accounts.end(),
                              account);
}

std::string Sale::next_lot_number() const {
    for (auto lot = lots.rbegin(); lot != lots.rend(); ++lot) {
        const auto number = parse_number<std::uint32_t>(leading_digits(lot->number));
        if (number) return std::to_string(std::uint64_t{*number} + 1);
    }
    return "1";
}

std::size_t Sale::ends_before(std::size_t position) const {
    const auto end = lots.begin() + static_cast<std::ptrdiff_t>(position);
    return static_cast<std::size_t>(
        std::count_if(lots.begin(), end, [](const Lot& lot) { return !lot.is_skipped; }));
}

}  // namespace gavel::auction
