#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "common/http/client/service_client.h"
#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/contract/account.h"
#include "services/gateway/requests/service_names.h"

namespace gavel::gateway {

// Paths at the accounts service.
std::string sign_in_path(AccountNumber account);
std::string name_path(AccountNumber account);

// For a request that waits for the log, or for the mail server.
ServiceRequest patient(ServiceRequest request);

// What a reader may know of people.
enum class Sight : std::uint8_t {
    public_names,  // of those who have bid or sold, unless the house hides names
    names,
    contacts,  // names and addresses
};

// Asks the two services that know a person. The auction service has the account, with its rights
// and credentials; the accounts service has the name and the addresses. While the accounts service
// is down, accounts have no names. Loop thread only; borrows the clients.
class People {
  public:
    // Without `accounts`, accounts never have names.
    People(ServiceClient& auctions, ServiceClient* accounts)
        : auctions_(auctions), accounts_(accounts) {}

    bool has_service() const { return accounts_ != nullptr; }
    // The accounts service. This and ask() throw HTTPError 404 if there is none.
    ServiceClient& service() const;
    Task<Response> ask(ServiceRequest request) const;
    // Sends a GET on which no response depends. Null unless it returns a JSON object in time.
    Task<nlohmann::json> try_to_read(JSONRequest request, std::string target) const;

    // `names` and `emails`, both by the numbers of the accounts; they are empty if that is
    // impossible.
    Task<nlohmann::json> find(JSONRequest request, std::vector<AccountNumber> accounts,
                              Sight sight) const;
    // Adds their names, and perhaps addresses, to a list of objects that have a `number`.
    Task<nlohmann::json> with_names(JSONRequest request, nlohmann::json accounts,
                                    Sight sight) const;
    // The same for one object.
    Task<nlohmann::json> with_name(JSONRequest request, nlohmann::json account, Sight sight) const;
    // Stores a name that was read by read_account_name(); with `keeps_name` only as the first one.
    Task<Response> set_name(const JSONRequest& request, AccountNumber account,
                            const std::string& name, bool keeps_name) const;

    // `with_business` adds `has_open_business`: the house must be able to reach this person.
    Task<nlohmann::json> read_account(JSONRequest request, AccountNumber account,
                                      bool with_business) const;

  private:
    ServiceClient& auctions_;
    ServiceClient* const accounts_;
};

}  // namespace gavel::gateway
