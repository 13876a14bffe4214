#include "services/auction/api/invoices/party_key.h"

#include "common/base/text.h"
#include "services/auction/book/auction_book.h"
#include "services/contract/input.h"

namespace gavel::auction {
namespace {

constexpr std::string_view free_name_prefix = "name:";

std::string key_of_party(const Sale& sale, const Party& party, const InvoiceContext& context) {
    if (const AccountNumber account = account_named(party.bidder)) return std::to_string(account);
    const AccountNumber number = parse_id(party.bidder).value_or(house_account);
    const bool is_taken = number != house_account &&
                          (context.is_known() ? context.book().accounts().find(number) != nullptr
                                              : sale.ledger.parties.contains({number}));
    const bool needs_prefix = is_taken || name_behind_prefix(party.bidder).has_value();
    return needs_prefix ? std::string(free_name_prefix) + party.bidder : party.bidder;
}

}  // namespace

std::optional<std::string> name_behind_prefix(std::string_view key) {
    std::string_view rest = key;
    while (equal_ignoring_case(rest.substr(0, free_name_prefix.size()), free_name_prefix)) {
        rest.remove_prefix(free_name_prefix.size());
    }
    const bool is_number =
        !rest.empty() && rest.find_first_not_of("0123456789") == std::string_view::npos;
    if (rest.size() == key.size() || !is_number) return std::nullopt;
    return std::string(key.substr(free_name_prefix.size()));
}

std::string payment_reference(const Sale& sale, const Party& buyer, const InvoiceContext& context) {
    return std::to_string(sale.id) + '-' + key_of_party(sale, buyer, context);
}

}  // namespace gavel::auction
