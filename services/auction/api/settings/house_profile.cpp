#include "services/auction/api/settings/house_profile.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/crypto.h"
#include "common/base/currency.h"
#include "common/base/json.h"
#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/auction/api/payments/bank_account.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/mail_texts.h"

namespace gavel::auction {
namespace {

bool is_colour(const std::string& text) {
    return text.size() == 7 && text.front() == '#' &&
           text.find_first_not_of("0123456789abcdefABCDEF", 1) == std::string::npos;
}

bool is_payment_link(const std::string& text) {
    const auto is_visible = [](char c) { return c > ' ' && c < 127; };
    return text.starts_with("https://") && text.size() <= limits::max_address_bytes &&
           std::all_of(text.begin(), text.end(), is_visible);
}

bool is_invoice_text(const std::string& text) {
    return text.size() <= limits::max_invoice_text_bytes;
}

bool is_house_text(const std::string& text) {
    return text.size() <= limits::max_house_text_bytes;
}

struct TextField {
    const char* name;
    std::size_t max_bytes;
};
constexpr TextField text_fields[] = {{"name", limits::max_house_name_bytes},
                                     {"terms", limits::max_house_text_bytes},
                                     {"payment", limits::max_house_text_bytes},
                                     {"opening_hours", limits::max_house_text_bytes}};

// A field that is null or a text with a certain form.
struct FormattedField {
    const char* name;
    bool (*is_valid)(const std::string& text);
    const char* form;
};
const FormattedField formatted_fields[] = {
    {"currency", [](const std::string& text) { return find_currency(text).has_value(); },
     "a code of ISO 4217, like EUR"},
    {"logo", [](const std::string& text) { return digest_from_hex(text).has_value(); },
     "the hash of an image"},
    {"accent", is_colour, "a colour, like #1a2b3c"}};
// Responses have these only if they are set.
const FormattedField optional_fields[] = {
    {"time_zone", [](const std::string& text) { return !text.empty(); },
     "a time zone, like Europe/Berlin"},
    {"language",
     [](const std::string& text) {
         return mail_texts().language_for(text) == text && !text.empty();
     },
     "an installed language, like en or de"},
    {"bidder_names", [](const std::string& text) { return text == "shown" || text == "hidden"; },
     "shown or hidden"},
    {"staff_sign_in", [](const std::string& text) { return text == "any" || text == "passkey"; },
     "any or passkey"},
    {"address", [](const std::string& text) { return text.size() <= limits::max_address_bytes; },
     "a text of at most 500 bytes"},
    {"tax_number",
     [](const std::string& text) { return text.size() <= limits::max_house_name_bytes; },
     "a text of at most 200 bytes"},
    {"gift_receipt_text",
     [](const std::string& text) { return text.size() <= limits::max_receipt_text_bytes; },
     "a text of at most 2000 bytes"},
    {"contact", is_house_text, "a text of at most 8000 bytes"},
    {"legal_notice", is_house_text, "a text of at most 8000 bytes"},
    {"privacy_notice",
     [](const std::string& text) { return text.size() <= limits::max_privacy_notice_bytes; },
     "a text of at most 50000 bytes"},
    {"payment_link", is_payment_link, "an https:// URL of at most 500 bytes without blanks"},
    {"tax_exemption", is_invoice_text, "a text of at most 200 bytes"},
    {"account_holder", is_invoice_text, "a text of at most 200 bytes"},
    {"bic", is_bic, "a BIC of 8 or 11 capitals and digits"},
    {"iban", is_iban, "an IBAN with its length and check digits, in capitals and without blanks"}};

void check_form(const nlohmann::json& object, const FormattedField& known) {
    const auto field = Fields(object).find(known.name);
    if (field && !(field->value.is_string() && known.is_valid(field->value.get<std::string>()))) {
        throw field->refusal(field->name + " must be null, or " + known.form);
    }
}

}  // namespace

std::string read_profile_changes(const nlohmann::json& object) {
    for (const auto& [name, max_bytes] : text_fields) {
        if (const auto field = Fields(object).find(name)) field->text(max_bytes);
    }
    for (const FormattedField& field : formatted_fields) check_form(object, field);
    for (const FormattedField& field : optional_fields) check_form(object, field);
    std::string text = json_text(object);
    if (text.size() > limits::max_profile_bytes) throw profile_too_long();
    return text;
}

HTTPError profile_too_long() {
    return bad_request("the texts of the house must not exceed " +
                       std::to_string(limits::max_profile_bytes) + " bytes together");
}

std::string profile_in(const SettingsTable& settings) {
    nlohmann::ordered_json profile;
    for (const TextField& field : text_fields) profile[field.name] = "";
    for (const FormattedField& field : formatted_fields) profile[field.name] = nullptr;
    const nlohmann::json stored = stored_profile(settings);
    for (const auto& [name, value] : stored.items()) profile[name] = value;
    return json_text(profile);
}

std::string profile_field(const SettingsTable& settings, const char* name) {
    return text_member(stored_profile(settings), name);
}

}  // namespace gavel::auction
