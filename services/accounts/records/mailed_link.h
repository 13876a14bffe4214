#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/crypto.h"
#include "common/host/host.h"
#include "services/contract/account.h"

namespace gavel::accounts {

// Encrypts data that leaves this service and comes back later. The keys derive from the cluster's
// secret, so any machine can decrypt the data. Loop thread only; borrows the host.
class Sealer {
  public:
    // Encrypts with the first secret, and decrypts with any. Each purpose has its own keys.
    Sealer(Host& host, const std::vector<std::string>& secrets, std::string_view purpose);

    // The encrypted text is in base64url.
    std::string encrypt(std::string_view text) const;
    std::optional<std::string> decrypt(std::string_view sealed) const;

  private:
    Host& host_;
    std::vector<Digest> keys_;
};

// A link that is sent by e-mail. The link itself carries these fields, encrypted, so nothing is
// stored before it is used. The log records the use (UseMailedLink), and knows whether the link was
// revoked.
struct MailedLink {
    enum class Use : std::uint8_t {
        sign_up,      // creates an account for `email`
        sign_in,      // signs in to `account`
        new_address,  // sets the address of `account` to `email`
        message,      // signs in to `account`, with at most a bidder's rights
    };

    Use use = Use::sign_up;
    std::int64_t expires_us = 0;  // Unix time
    AccountNumber account = house_account;
    std::uint32_t revocations = 0;  // of the account
    // Needed because, after a restore, the account number may belong to another person.
    std::string generation = {};
    std::string email = {};
    std::string language = {};  // of the person who asked for it; "": unknown
    std::string region = {};    // likewise
    // With `new_address`: the origin (contract/person.h) of the session that asked for the link.
    std::uint64_t origin = 0;
    bool confirms = false;  // the account's owner has typed the address that the desk had entered

    // Begins with mailed_link_prefix.
    std::string secret(const Sealer& sealer) const;
    // Nothing for a text that secret() has not made.
    static std::optional<MailedLink> read(std::string_view secret, const Sealer& sealer);
};

}  // namespace gavel::accounts
