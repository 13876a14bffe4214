#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/mail/mail.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"

namespace gavel::accounts {

// An account with its person (services/contract/person.h).
struct Holder {
    AccountNumber account = house_account;  // house_account: nobody was found
    nlohmann::json person = nlohmann::json::object();
    std::string record = {};  // changes with the person
    std::uint32_t revocations = 0;
    std::string generation = {};
    bool is_lost = false;  // no node has the record at present, so `person` is empty
    std::vector<AccountNumber> merged = {};  // into the account

    // A lot's name for a bidder, like "#7", is one of this person's numbers.
    bool is(const std::string& bidder) const;
    std::string text(const char* member) const;
    // The address for mails about lots; "" if the person has none, or wants none.
    std::string address_for_messages() const;
};

// The sender of mails.
struct House {
    nlohmann::json profile = nlohmann::json::object();
    std::shared_ptr<const MailPicture> logo = nullptr;  // null also if it cannot be read now
};

// Asks the auction service, which has the people and the lots. If a request fails, or `then` throws
// HTTPError, `respond` gets the answer. Loop thread only; borrows the clients.
class Directory {
  public:
    using UseObject = std::function<void(const nlohmann::json&)>;
    using UseHolder = std::function<void(const Holder&)>;

    // `people` answers the routes under /people (OlderPeopleMove).
    Directory(ServiceClient& auctions, ServiceClient& people)
        : auctions_(auctions), people_(people) {}

    void read(AccountNumber account, const Responder& respond, UseHolder then);
    // Of a merged account, the one that stays.
    void read_recipient(AccountNumber account, const Responder& respond, UseHolder then);
    void find(const std::string& identity, const Responder& respond, UseHolder then);
    // Finds the owner of the identity, or gives the person a new account. With the hashes `link`
    // and `cookie` of a mailed link, it refuses one that was used.
    void sign_up(const std::string& identity, const nlohmann::json& person,
                 const Responder& respond, UseHolder then, const nlohmann::json& link = nullptr);
    // `change` has `patch`, and perhaps conditions.
    void change(AccountNumber account, const nlohmann::json& change, const Responder& respond,
                UseHolder then);
    // Passes {NUMBER: summary_of_person()}.
    void summarize(const std::vector<AccountNumber>& accounts, bool only_public,
                   const Responder& respond, UseObject then);

    void read_house(const Responder& respond, std::function<void(const House&)> then);

    // Any request that may be repeated. A null body is none.
    void ask(const char* method, const std::string& target, const nlohmann::json& body,
             const Responder& respond, UseObject then);

  private:
    void keep_logo(const std::string& hash, const ServiceResult& result);

    ServiceClient& auctions_;
    ServiceClient& people_;
    std::string logo_hash_;
    std::shared_ptr<const MailPicture> logo_;  // of that hash; null: it is gone or too large
    Lifetime lifetime_;
};

// Answers with `instead` in the place of the statuses 404, 409 and 412, and passes other
// responses on.
Responder refusing_with(const HTTPError& instead, const Responder& respond);

}  // namespace gavel::accounts
