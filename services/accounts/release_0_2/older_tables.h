#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/http/json_request.h"
#include "services/accounts/records/mailed_link.h"
#include "services/contract/account.h"
#include "services/contract/stored_view.h"

namespace gavel::accounts {

// Release 0.2 kept people and mailed links in the accounts.db of one machine. These tables have
// them until they have moved into the log (OlderPeopleMove), or have expired. Threads and failures:
// see ExclusiveDatabase.
class OlderTables {
  public:
    // The tables of release 0.2 for signing in, and the step from all of its tables to these.
    static const char* const tables_of_release;
    static const char* const conversion;

    // Borrows the file.
    explicit OlderTables(ViewFile& file);

    // True if the file holds people, or may still hold remains of them after an interrupted
    // erasure.
    bool has_people();
    const std::map<AccountNumber, nlohmann::json>& people() const { return people_; }
    // Answers a request under /people as the auction service does, except that it creates no
    // account. Throws HTTPError.
    Response answer(const JSONRequest& request);
    // Call this once the people are in the log. When it returns, no byte of them is left in the
    // file.
    void erase_people();

    // `sha256`: of the link's secret, as hex digits.
    void add_link(const std::string& sha256, const MailedLink& link, std::int64_t now_us);
    // Nothing if it is unknown, has expired, or was used for another cookie.
    std::optional<MailedLink> use_link(const std::string& sha256, const std::string& cookie,
                                       std::int64_t now_us);
    void erase_links_of(AccountNumber account);
    void delete_expired(std::int64_t now_us);

  private:
    Response describe(std::optional<AccountNumber> account) const;
    std::optional<AccountNumber> owner_of(const std::string& identity) const;
    void change(AccountNumber account, const nlohmann::json& change);
    void put(AccountNumber account, const nlohmann::json& person);
    void rewrite_file();

    ViewFile& file_;
    std::map<AccountNumber, nlohmann::json> people_;
    std::map<std::string, AccountNumber> owners_;  // by identity
};

}  // namespace gavel::accounts
