#pragma once

#include <cstdint>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/caller.h"
#include "common/http/client/service_client.h"
#include "common/mail/mail.h"
#include "common/runtime/task.h"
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

// A client of the auction service, which stores the people and the lots. A task throws HTTPError if
// its request fails or is refused, and an exception of the JSON library if the answer cannot be
// read. Loop thread only; borrows the client, and must outlive its tasks.
class Directory {
  public:
    explicit Directory(ServiceClient& auctions) : auctions_(auctions) {}

    Task<Holder> read(AccountNumber account);
    // Like read(), but fails with 401 if the caller's credential has ended. A change on the
    // condition of the holder's `revocations` therefore cannot follow the end of all sessions.
    Task<Holder> read_for(const Caller& caller, AccountNumber account);
    // Like read(), but for an account that was merged into another one, reads that other account.
    Task<Holder> read_recipient(AccountNumber account);
    Task<Holder> find(const std::string& identity);
    // Finds the owner of the identity, or creates an account for the person. Unless `link` is null,
    // it holds the hashes `link` and `cookie` of a mailed link, and a link that was already used is
    // refused.
    Task<Holder> sign_up(const std::string& identity, const nlohmann::json& person,
                         const nlohmann::json& link);
    // `change` has `patch`, and perhaps conditions.
    Task<Holder> change(AccountNumber account, const nlohmann::json& change);
    // A change without conditions.
    Task<Holder> patch(AccountNumber account, const nlohmann::json& members);
    // {NUMBER: summary_of_person()}
    Task<nlohmann::json> summarize(std::vector<AccountNumber> accounts, bool only_public);

    Task<House> read_house();
    // The list of the log's settings.
    Task<nlohmann::json> read_settings();
    // Does nothing if the setting exists. Fails with 409 if somebody else creates it meanwhile.
    Task<> create_setting(std::string name, std::string value);

    Task<nlohmann::json> get(const std::string& target);
    // Sends any request that is safe to repeat. If `body` is null, no body is sent. `key` is its
    // Idempotency-Key, if it has one.
    Task<nlohmann::json> ask(const char* method, const std::string& target,
                             const nlohmann::json& body, std::string_view key = "");

  private:
    Task<nlohmann::json> send(ServiceRequest request);
    Task<Holder> send_for_holder(ServiceRequest request);
    void keep_logo(const std::string& hash, const ServiceResult& result);

    ServiceClient& auctions_;
    std::string logo_hash_;
    std::shared_ptr<const MailFile> logo_;  // of that hash; null: it is gone or too large
};

// For RequestTasks::answer_unreadable_json_with(), in each handler that uses a Directory.
inline constexpr const char* unreadable_answer = "the auction service's answer cannot be read";

// True for the statuses 404, 409 and 412: a request was refused because of what is stored.
bool contradicts_records(const HTTPError& error);

}  // namespace gavel::accounts
