#pragma once

#include "common/host/host.h"
#include "common/http/routing/request_tasks.h"
#include "common/runtime/task.h"
#include "services/accounts/accounts_service.h"

namespace gavel::release_0_2 {

// Release 0.2 stored its mailed links in accounts.db, whereas a link now carries its own data. This
// class decorates the routes of the accounts service, so that a stored link works until it expires,
// and is erased with its account. Loop thread only; borrows the host and the service.
class StoredLinks {
  public:
    StoredLinks(Host& host, accounts::AccountsService& service);

  private:
    // Replaces a stored link in the request by one that carries the same data.
    Task<Response> sign_in(JSONRequest request, const Router::Route* next);
    Task<Response> erase_account(JSONRequest request, const Router::Route* next);
    Task<> delete_expired_until_empty();

    Host& host_;
    accounts::AccountsService& service_;
    bool may_have_links_ = true;
    RequestTasks requests_;
    Tasks tasks_;
};

// Removes all traces of deleted data: database pages can contain old copies of rows, and the
// write-ahead log contains old pages. On the thread of the file.
void remove_deleted_rows(ViewFile& file);

}  // namespace gavel::release_0_2
