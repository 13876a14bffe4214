#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/http/caller.h"
#include "common/http/client/service_client.h"
#include "common/mail/mail.h"
#include "common/runtime/lifetime.h"
#include "services/contract/account.h"

namespace gavel::accounts {

// An account with its person (services/contract/person.h).
struct Holder {
    AccountNumber account = house_account;  // house_account: nobody was found
    nlohmann::json person = nlohmann::json::object();
    std::string record = {};  // changes whenever `person` changes
    std::uint32_t revocations = 0;
    std::string generation = {};
    bool is_lost = false;  // no node has the record at present, so `person` is empty
    std::vector<AccountNumber> merged = {};  // the accounts that were merged into this one

    // True if `bidder`, a name like "#7" in a lot, is this account or one that was merged into it.
    bool is(const std::string& bidder) const;
    std::string text(const char* member) const;
    // The address for mails about lots; "" if the person has none, or wants none.
    std::string address_for_messages() const;
};

// The auction house, as the sender of mails.
struct House {
    nlohmann::json profile = nlohmann::json::object();
    std::shared_ptr<const MailFile> logo = nullptr;  // null also if it cannot be read now
};

// A client of the auction service, which stores the people and the lots. If a request fails, or
// `then` throws HTTPError, the error is sent to `respond`. Loop thread only; borrows the clients.
class Directory {
  public:
    using UseObject = std::function<void(const nlohmann::json&)>;
    using UseHolder = std::function<void(const Holder&)>;

    // `people` answers the routes under /people (OlderPeopleMove).
    Directory(ServiceClient& auctions, ServiceClient& people)
        : auctions_(auctions), people_(people) {}

    void read(AccountNumber account, const Responder& respond, UseHolder then);
    // Like read(), but fails with 401 if the caller's credential has ended. A change on the
    // condition of the holder's `revocations` therefore cannot follow the end of all sessions.
    void read_for(const Caller& caller, AccountNumber account, const Responder& respond,
                  UseHolder then);
    // Like read(), but for an account that was merged into another one, reads that other account.
    void read_recipient(AccountNumber account, const Responder& respond, UseHolder then);
    void find(const std::string& identity, const Responder& respond, UseHolder then);
    // Finds the owner of the identity, or creates an account for the person. If `link` is given, it
    // holds the hashes `link` and `cookie` of a mailed link, and a link that was already used is
    // refused.
    void sign_up(const std::string& identity, const nlohmann::json& person,
                 const Responder& respond, UseHolder then, const nlohmann::json& link = nullptr);
    // `change` has `patch`, and perhaps conditions.
    void change(AccountNumber account, const nlohmann::json& change, const Responder& respond,
                UseHolder then);
    // Passes {NUMBER: summary_of_person()}.
    void summarize(const std::vector<AccountNumber>& accounts, bool only_public,
                   const Responder& respond, UseObject then);

    void read_house(const Responder& respond, std::function<void(const House&)> then);

    // Sends any request that is safe to repeat. If `body` is null, no body is sent. `key` is its
    // Idempotency-Key, if it has one.
    void ask(const char* method, const std::string& target, const nlohmann::json& body,
             const Responder& respond, UseObject then, std::string_view key = "");

  private:
    void send(ServiceRequest request, const Responder& respond, UseObject then);
    void keep_logo(const std::string& hash, const ServiceResult& result);

    ServiceClient& auctions_;
    ServiceClient& people_;
    std::string logo_hash_;
    std::shared_ptr<const MailFile> logo_;  // of that hash; null: it is gone or too large
    Lifetime lifetime_;
};

// Answers with `instead` in the place of the statuses 404, 409 and 412, and passes other
// responses on.
Responder refusing_with(const HTTPError& instead, const Responder& respond);

}  // namespace gavel::accounts
