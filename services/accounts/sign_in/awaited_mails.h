#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/mail/mailer.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "services/accounts/records/accounts_store.h"
#include "services/accounts/records/mailed_link.h"

namespace gavel::accounts {

// Mails to addresses that belong to no account: sign-in links, and the notice to a former address.
// Anybody can trigger such mails, so they are kept out of the replicated log. They wait, encrypted,
// in this machine's database file until the mail server accepts or refuses them, or they expire.
// Loop thread only; borrows all arguments.
class AwaitedMails {
  public:
    // `stored` are the mails that waited at the end of the last process.
    AwaitedMails(Host& host, AccountsDisk& disk, Mailer& mailer,
                 const std::vector<std::string>& secrets,
                 const std::vector<MailStore::Waiting>& stored);

    bool is_full() const { return mailer_.awaited() >= limits::max_waiting_mails; }
    // Sets the id. REQUIRES: mail.awaited_until_us is set
    void send(Mail mail);
    bool has_server() const { return mailer_.has_server(); }
    void append_to(MetricsPage& page) const;

  private:
    Task<> deliver(Mail mail);
    void forget(const std::string& id);

    Host& host_;
    AccountsDisk& disk_;
    Mailer& mailer_;
    const Sealer sealer_;
    std::uint64_t given_up_ = 0;
    Tasks tasks_;
};

}  // namespace gavel::accounts
