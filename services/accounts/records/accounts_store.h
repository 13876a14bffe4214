#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "common/runtime/task.h"
#include "services/accounts/records/mail_store.h"
#include "services/contract/account.h"
#include "services/contract/limits.h"
#include "services/contract/stored_view.h"

namespace gavel::accounts {

// A request for the audit log.
struct AuditRow {
    std::optional<AccountNumber> account;  // nothing: the caller had no valid credential
    std::string address;
    std::string action;
    std::string target;
    int status = 0;
    std::uint64_t count = 1;  // equal requests
    std::string change = {};  // a JSON object with the values that the request set; "": none
};

// The query of `GET /audit`: the rows before `before`, the newest first.
struct AuditQuery {
    std::optional<AccountNumber> account;
    std::optional<std::uint64_t> before;
    std::uint64_t limit = 0;
};

// The file accounts.db: the audit log, and the mails that this machine was asked for. People are
// attachments of the log. Threads and failures: see ExclusiveDatabase.
class AccountsStore {
  public:
    // See ViewFile.
    explicit AccountsStore(const std::string& path,
                           std::uint64_t max_audit_rows = limits::max_audit_rows);

    // Adds the rows at this Unix time. Equal rows of one minute become one. Expired rows are
    // deleted, but not more than limits::max_expired_rows_at_once. Rows with the
    // action `new_address` are stored once for each account and address.
    // The clock may be ahead by `ahead_s`, so rows expire that much later.
    void add_to_audit_log(const std::vector<AuditRow>& rows, std::int64_t time_us,
                          std::int64_t ahead_s = 0);
    // {"rows": […], "next": the `before` of the next page, or null}
    std::string audit_page(const AuditQuery& query);

    // For another machine: {"rows": […], "last": the `after` of the next page}
    nlohmann::json rows_to_copy(std::uint64_t after);
    // Adds those of them that are new. Returns the number of all.
    std::size_t add_copied_rows(const nlohmann::json& page);

    MailStore& mails() { return mails_; }
    ViewFile& file() { return file_; }

    const std::string& path() { return file_.database().path(); }

  private:
    void expire(std::int64_t time_us);
    // The number of rows beyond max_audit_rows_.
    std::uint64_t count_surplus();

    ViewFile file_;
    MailStore mails_{file_};
    const std::uint64_t max_audit_rows_;
};

inline constexpr std::uint64_t max_number = std::numeric_limits<std::int64_t>::max();  // of SQLite
// The `<account>` in the path of a request. Throws HTTPError 404.
AccountNumber account_of(const JSONRequest& request);

using AccountsDisk = StoreThread<AccountsStore>;

// The error text of the 503 when the queue of the disk thread is full.
inline constexpr const char* disk_overloaded = "the accounts service is overloaded, try again";

// Runs `work` on the disk thread. The task has its response, which is an error response if the
// disk has failed or `work` has thrown HTTPError.
Task<Response> answer_from(AccountsDisk& disk, std::function<Response(AccountsStore&)> work);

}  // namespace gavel::accounts
