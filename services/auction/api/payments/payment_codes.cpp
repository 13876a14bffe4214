#include "services/auction/api/payments/payment_codes.h"

#include <array>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/auction/api/payments/bank_account.h"
#include "services/auction/book/sums/delivery.h"
#include "services/auction/book/sums/positions.h"
#include "services/auction/lot_json/fees_json.h"

namespace gavel::auction {
namespace {

constexpr std::array link_placeholders = {"{amount}", "{cents}", "{currency}", "{reference}"};

// The limits of the EPC standard for QR codes of SEPA transfers.
constexpr std::size_t epc_name_characters = 70;
constexpr std::size_t epc_reference_characters = 140;
constexpr std::size_t epc_bytes = 331;
constexpr Units epc_end_units = Units{1'000'000'000} * Money::units_per_whole;

// Appends whole UTF-8 characters of `text`: at most `characters` of them, and only while the code
// stays within `epc_bytes`.
void append_to_epc(std::string& code, const std::string& text, std::size_t characters) {
    if (code.size() >= epc_bytes) return;
    code += utf8_prefix(first_characters(text, characters), epc_bytes - code.size());
}

void fill_in(std::string& link, std::string_view name, const std::string& value) {
    const std::string encoded = percent_encode(value);
    for (auto at = link.find(name); at != std::string::npos;
         at = link.find(name, at + encoded.size())) {
        link.replace(at, name.size(), encoded);
    }
}

}  // namespace

void check_placeholders(std::string link) {
    std::string known;
    for (const char* name : link_placeholders) {
        fill_in(link, name, "");
        known.append(known.empty() ? "" : ", ").append(name);
    }
    const std::size_t brace = link.find('{');
    if (brace == std::string::npos) return;
    const std::string unknown = link.substr(brace + 1, link.find('}', brace) - brace - 1);
    throw invalid_field("payment_link", "payment_link has the unknown placeholder {" + unknown +
                                            "}: use " + known + ", or write a brace as %7B");
}

nlohmann::json payment_codes(const Sale& sale, const Party& buyer, const std::string& reference,
                             const nlohmann::json& profile) {
    auto codes = nlohmann::json::array();
    const Units balance = balance_of(sale, buyer);
    if (balance <= 0 || sale.details.is_rehearsal) return codes;
    if (delivery_state(sale, buyer) == DeliveryState::needs_postage) return codes;
    const Currency& currency = sale.details.currency;
    std::string amount;
    append_units(amount, balance, currency);
    if (std::string link = text_member(profile, "payment_link"); !link.empty()) {
        std::string cents = amount;
        std::erase(cents, '.');
        const std::array<std::string, link_placeholders.size()> values{
            amount, cents.substr(cents.find_first_not_of('0')), currency.code, reference};
        for (std::size_t i = 0; i < values.size(); ++i)
            fill_in(link, link_placeholders.at(i), values.at(i));
        codes.push_back({{"kind", "link"}, {"text", std::move(link)}});
    }
    const std::string iban = text_member(profile, "iban");
    const std::string bic = text_member(profile, "bic");
    const std::string payee = account_holder_in(profile);
    if (currency.code == "EUR" && takes_sepa_transfers(iban, bic) && !payee.empty() &&
        balance < epc_end_units) {
        std::string code = "BCD\n002\n1\nSCT\n" + bic + '\n';
        append_to_epc(code, payee, epc_name_characters);
        // The empty lines are the purpose and the structured reference.
        code += '\n' + iban + "\nEUR" + amount + "\n\n\n";
        append_to_epc(code, reference, epc_reference_characters);
        codes.push_back({{"kind", "epc"}, {"text", std::move(code)}});
    }
    return codes;
}

}  // namespace gavel::auction
