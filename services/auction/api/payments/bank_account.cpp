#include "services/auction/api/payments/bank_account.h"

#include <algorithm>
#include <string_view>

#include "common/base/json.h"
#include "services/contract/input.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

struct SepaCountry {
    std::string_view code;
    std::size_t iban_length;
    bool is_in_eea;
};
constexpr SepaCountry sepa_countries[] = {
    {"AD", 24, false}, {"AL", 28, false}, {"AT", 20, true},  {"BE", 16, true},  {"BG", 22, true},
    {"CH", 21, false}, {"CY", 28, true},  {"CZ", 24, true},  {"DE", 22, true},  {"DK", 18, true},
    {"EE", 20, true},  {"ES", 24, true},  {"FI", 18, true},  {"FR", 27, true},  {"GB", 22, false},
    {"GI", 23, false}, {"GR", 27, true},  {"HR", 21, true},  {"HU", 28, true},  {"IE", 22, true},
    {"IS", 26, true},  {"IT", 27, true},  {"LI", 21, true},  {"LT", 20, true},  {"LU", 20, true},
    {"LV", 21, true},  {"MC", 27, false}, {"MD", 24, false}, {"ME", 22, false}, {"MK", 19, false},
    {"MT", 31, true},  {"NL", 18, true},  {"NO", 15, true},  {"PL", 28, true},  {"PT", 25, true},
    {"RO", 24, true},  {"RS", 22, false}, {"SE", 24, true},  {"SI", 19, true},  {"SK", 24, true},
    {"SM", 27, false}, {"VA", 22, false}};

const SepaCountry* sepa_country_of(const std::string& iban) {
    for (const SepaCountry& country : sepa_countries) {
        if (iban.starts_with(country.code)) return &country;
    }
    return nullptr;
}

}  // namespace

// The check of ISO 13616: move the first four characters to the end, and replace each letter with a
// number from 10 to 35. The resulting number must be 1 modulo 97.
bool is_iban(const std::string& text) {
    constexpr std::string_view signs = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    if (text.size() < 15 || text.size() > 34 || text.front() < 'A') return false;
    const SepaCountry* const country = sepa_country_of(text);
    if (country != nullptr && text.size() != country->iban_length) return false;
    std::size_t rest = 0;
    for (const char c : text.substr(4) + text.substr(0, 4)) {
        const std::size_t value = signs.find(c);
        if (value == std::string_view::npos) return false;
        rest = (rest * (value < 10 ? 10 : 100) + value) % 97;
    }
    return rest == 1;
}

bool is_bic(const std::string& text) {
    const auto is_letter = [](char c) { return c >= 'A' && c <= 'Z'; };
    const auto is_sign = [&](char c) { return is_letter(c) || (c >= '0' && c <= '9'); };
    return (text.size() == 8 || text.size() == 11) && is_letter(text[4]) && is_letter(text[5]) &&
           std::all_of(text.begin(), text.end(), is_sign);
}

bool takes_sepa_transfers(const std::string& iban, const std::string& bic) {
    const SepaCountry* const country = sepa_country_of(iban);
    return country != nullptr && is_iban(iban) && (country->is_in_eea || !bic.empty());
}

std::string account_holder_in(const nlohmann::json& profile) {
    if (text_member(profile, "iban").empty()) return "";
    const std::string holder = normalize_name(text_member(profile, "account_holder"));
    return holder.empty() ? normalize_name(text_member(profile, "name")) : holder;
}

}  // namespace gavel::auction
