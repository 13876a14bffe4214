#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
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
    // Sets the id. A page accepts only the code that it has asked for last, so a mail with a code
    // replaces the one that still waits for the same address.
    // REQUIRES: mail.awaited_until_us is set
    void send(Mail mail, bool has_code = false);
    bool has_server() const { return mailer_.has_server(); }
    void append_to(MetricsPage& page) const;

  private:
    void begin(Mail mail, bool has_code);
    Task<> deliver(Mail mail);
    void forget(const std::string& id);

    Host& host_;
    AccountsDisk& disk_;
    Mailer& mailer_;
    const Sealer sealer_;
    std::map<std::string, std::string> codes_;  // the id of the waiting mail, by email_identity()
    std::set<std::string> replaced_;            // ids whose deliver() has not ended yet
    std::uint64_t given_up_ = 0;
    Tasks tasks_;
};

}  // namespace gavel::accounts
