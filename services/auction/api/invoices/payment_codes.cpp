#include "services/auction/api/invoices/payment_codes.h"

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "common/base/json.h"
#include "common/http/url.h"
#include "services/auction/api/invoices/invoice_json.h"
#include "services/auction/book/ledger/positions.h"
#include "services/auction/json/fees_json.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

// The limits of the standard. It counts characters, so bytes are on the safe side.
constexpr std::size_t epc_name_bytes = 70;
constexpr std::size_t epc_reference_bytes = 140;
constexpr Units epc_end_units = Units{1'000'000'000} * Money::units_per_whole;

// One line of at most these bytes.
std::string epc_line(const std::string& text, std::size_t most) {
    std::string line = normalize_name(text);
    if (line.size() <= most) return line;
    while (most > 0 && (line[most] & 0xc0) == 0x80) --most;  // within a character of UTF-8
    return line.substr(0, most);
}

void fill_in(std::string& link, std::string_view name, const std::string& value) {
    const std::string encoded = percent_encode(value);
    for (auto at = link.find(name); at != std::string::npos;
         at = link.find(name, at + encoded.size())) {
        link.replace(at, name.size(), encoded);
    }
}

}  // namespace

nlohmann::json payment_codes(const Sale& sale, const Party& buyer, const nlohmann::json& profile) {
    auto codes = nlohmann::json::array();
    const Units balance = balance_of(sale, buyer);
    if (balance <= 0 || sale.details.is_rehearsal) return codes;
    const Currency& currency = sale.details.currency;
    std::string amount;
    append_units(amount, balance, currency);
    const std::string reference = payment_reference(sale, buyer);
    if (std::string link = text_member(profile, "payment_link"); !link.empty()) {
        std::string cents = amount;
        std::erase(cents, '.');
        fill_in(link, "{amount}", amount);
        fill_in(link, "{cents}", cents.substr(cents.find_first_not_of('0')));
        fill_in(link, "{currency}", currency.code);
        fill_in(link, "{reference}", reference);
        codes.push_back({{"kind", "link"}, {"text", std::move(link)}});
    }
    const std::string iban = text_member(profile, "iban");
    const std::string payee = epc_line(text_member(profile, "name"), epc_name_bytes);
    if (currency.code == "EUR" && !iban.empty() && !payee.empty() && balance < epc_end_units) {
        // The empty lines are the BIC, the purpose and the structured reference.
        codes.push_back({{"kind", "epc"},
                         {"text", "BCD\n002\n1\nSCT\n\n" + payee + '\n' + iban + "\nEUR" + amount +
                                      "\n\n\n" + epc_line(reference, epc_reference_bytes)}});
    }
    return codes;
}

}  // namespace gavel::auction
