#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "services/contract/stored_view.h"

namespace gavel::accounts {

// The tables of accounts.db (AccountsStore) for mails requested from this machine: the requests
// that count against the quotas, and the mails not yet sent. No address is stored in plain text.
// Threads and failures: see ExclusiveDatabase.
class MailStore {
  public:
    static const char* const schema;

    // Borrows the file.
    explicit MailStore(ViewFile& file) : file_(file) {}

    enum class Quota : std::uint8_t { granted, mailbox_used_up, client_used_up, full };
    // Counts a request for a link, unless a quota forbids it. `mailbox` stands for the address.
    Quota take_quota(const std::string& mailbox, const std::string& client, std::int64_t now_us);

    struct Waiting {
        std::string id;
        std::string sealed;
    };
    void add(const Waiting& mail);
    void remove(const std::string& id);
    std::vector<Waiting> waiting();

    void delete_expired(std::int64_t now_us);

  private:
    ViewFile& file_;
};

}  // namespace gavel::accounts
