#include "services/auction/api/settings/house_profile.h"

#include <nlohmann/json.hpp>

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

// A text that must pass a check that the API's description cannot express.
struct FormattedField {
    const char* name;
    bool (*is_valid)(const std::string& text);
    const char* form;
};
const FormattedField formatted_fields[] = {
    {"currency", [](const std::string& text) { return find_currency(text).has_value(); },
     "a code of ISO 4217, like EUR"},
    {"time_zone", [](const std::string& text) { return !text.empty(); },
     "a time zone, like Europe/Berlin"},
    {"language",
     [](const std::string& text) {
         return mail_texts().language_for(text) == text && !text.empty();
     },
     "an installed language, like en or de"},
    {"bic", is_bic, "a BIC of 8 or 11 capitals and digits"},
    {"iban", is_iban, "an IBAN with its length and check digits, in capitals and without blanks"}};

}  // namespace

std::string read_profile_changes(const nlohmann::json& object) {
    for (const FormattedField& known : formatted_fields) {
        const auto field = Fields(object).find(known.name);
        if (field && !known.is_valid(field->text()))
            throw field->refusal(field->name + " must be null, or " + known.form);
    }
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
    // A response has the other fields only if they are set.
    for (const char* name : {"name", "terms", "payment", "opening_hours"}) profile[name] = "";
    for (const char* name : {"currency", "logo", "accent"}) profile[name] = nullptr;
    const nlohmann::json stored = stored_profile(settings);
    for (const auto& [name, value] : stored.items()) profile[name] = value;
    return json_text(profile);
}

std::string profile_field(const SettingsTable& settings, const char* name) {
    return text_member(stored_profile(settings), name);
}

}  // namespace gavel::auction
