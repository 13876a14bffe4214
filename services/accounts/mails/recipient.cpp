#include "services/accounts/mails/recipient.h"

#include "common/http/headers.h"
#include "common/http/invalid_field.h"
#include "common/mail/mail.h"
#include "common/texts/catalogue.h"
#include "services/contract/fields.h"
#include "services/contract/input.h"
#include "services/contract/mail_texts.h"

namespace gavel::accounts {

std::string read_email(const nlohmann::json& object) {
    std::string email(without_outer_blanks(text_member(object, "email")));
    if (!is_mail_address(email))
        throw invalid_field("email", "email must be an address like ann@example.org");
    return email;
}

std::string read_language(const nlohmann::json& object) {
    const auto field = Fields(object).find("language");
    return mail_texts().language_for(field ? field->text() : "");
}

std::string read_region(const nlohmann::json& object) {
    return region_of("und-" + text_member(object, "region"));
}

}  // namespace gavel::accounts
