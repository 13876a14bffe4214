#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/http/json_request.h"
#include "services/auction/api/accounts/code_table.h"
#include "services/auction/api/answers.h"
#include "services/auction/api/subject_handler.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/notice.h"

namespace gavel::auction {
namespace {

// The codes in sign-in mails (accounts/code_table.h), for the accounts services. The owner of the
// log answers from its memory, and appends nothing.
//
//     POST /codes          {mailbox, account, link} gives {challenge, code}, or {} if only the link
//                          works. `code` is "" for the staff, and if `link` is ""
//     POST /codes/check    {challenge, code} gives {link}; 401 wrong_code, 410 link_only
class CodesHandler : public SubjectHandler {
  public:
    explicit CodesHandler(const Parts& parts) : SubjectHandler(parts) {
        route("POST", "/codes", internal(AnsweredBy::confirmed_leader), &CodesHandler::add);
        route("POST", "/codes/check", internal(AnsweredBy::confirmed_leader), &CodesHandler::check);
        router().decorate_all([this](const JSONRequest& request, const Responder& respond,
                                     const Router::Route& next) {
            require_from_service(request);
            const SubmitError missing = house_.not_caught_up();
            if (missing != SubmitError::none) return respond(answer_for(missing));
            next.answer(request, respond);
        });
    }

  private:
    // Each epoch has a new table, because another owner may have counted guesses in between. That
    // is impossible only if the house has had no mail server before this epoch.
    CodeTable& codes() {
        const AuctionHouse::EpochStart& start = house_.epoch_start();
        if (epoch_index_ == start.index) return codes_;
        epoch_index_ = start.index;
        const auto& settings = book().settings().all();
        const auto outbox = settings.find(mail_outbox_setting);
        const bool has_lost_counts = outbox != settings.end() && outbox->second.since < start.index;
        codes_ = has_lost_counts ? CodeTable(start.applied_us) : CodeTable();
        return codes_;
    }

    // The last digits of 64 random bits, whose bias is below one in 10^11.
    std::string random_digits() const {
        const std::string bytes = house_.host().random_bytes(sizeof(std::uint64_t));
        const std::string digits =
            std::string(limits::code_digits, '0') + std::to_string(ByteReader(bytes).u64());
        return digits.substr(digits.size() - limits::code_digits);
    }

    bool is_of_staff(const nlohmann::json& object) const {
        const AccountNumber number =
            account_in_json(object.value("account", nlohmann::json())).value_or(house_account);
        const AccountTable& accounts = book().accounts();
        const Account* const account = accounts.find(accounts.holder_of(number));
        return number != house_account && account != nullptr && is_staff(account->rights.role);
    }

    Response add(const JSONRequest& request) {
        const nlohmann::json& object = request.object();
        const std::string link = text_member(object, "link");
        const std::string digits = link.empty() || is_of_staff(object) ? "" : random_digits();
        const std::string challenge = base64url(house_.host().random_bytes(secret_bytes));
        const bool is_added = codes().add(challenge, {text_member(object, "mailbox"), digits, link},
                                          house_.scheduler().now_us());
        if (!is_added) return JSONResponse(200, nlohmann::json::object());
        return JSONResponse(200, {{"challenge", challenge}, {"code", digits}});
    }

    Response check(const JSONRequest& request) {
        const nlohmann::json& object = request.object();
        const CodeTable::Verdict verdict =
            codes().check(text_member(object, "challenge"), text_member(object, "code"),
                          house_.scheduler().now_us());
        switch (verdict.result) {
            case CodeTable::Result::right: return JSONResponse(200, {{"link", verdict.link}});
            case CodeTable::Result::wrong:
                throw unauthorized("this is not the code in the mail", {401, "wrong_code"});
            case CodeTable::Result::link_only: break;
        }
        throw HTTPError({410, "link_only"}, link_only_message);
    }

    std::optional<std::uint64_t> epoch_index_;  // EpochStart::index of the table's epoch
    CodeTable codes_;
};

}  // namespace

std::unique_ptr<SubjectHandler> codes_handler(const SubjectHandler::Parts& parts) {
    return std::make_unique<CodesHandler>(parts);
}

}  // namespace gavel::auction
