#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "services/contract/account.h"

namespace gavel::auction {

// Finds the account that owns an identity, such as an e-mail address. It stores only eight bytes
// per identity, a hash and the account, so a search must read the identities of each candidate.
class IdentityIndex {
  public:
    void add(const std::string& identity, AccountNumber account) {
        const Entry entry{hash_of(identity), static_cast<std::uint32_t>(account)};
        auto& entries = bucket_of(entry.hash);
        if (std::find(entries.begin(), entries.end(), entry) == entries.end())
            entries.push_back(entry);
    }

    // `identities_of` returns an account's current identities. Outdated entries are dropped here.
    template <class IdentitiesOf>
    std::optional<AccountNumber> find(const std::string& identity,
                                      const IdentitiesOf& identities_of) {
        const std::uint32_t hash = hash_of(identity);
        std::optional<AccountNumber> owner;
        std::erase_if(bucket_of(hash), [&](const Entry& entry) {
            if (entry.hash != hash) return false;
            bool is_outdated = true;
            for (const std::string& one : identities_of(entry.account)) {
                if (one == identity) owner = entry.account;
                if (hash_of(one) == hash) is_outdated = false;
            }
            return is_outdated;
        });
        return owner;
    }

  private:
    struct Entry {
        std::uint32_t hash = 0;
        std::uint32_t account = 0;
        bool operator==(const Entry&) const = default;
    };
    static constexpr std::size_t bucket_count = 4'096;

    static std::uint32_t hash_of(const std::string& identity) {
        const std::uint64_t hash = fnv1a(identity);
        return static_cast<std::uint32_t>(hash ^ (hash >> 32));
    }
    std::vector<Entry>& bucket_of(std::uint32_t hash) { return buckets_[hash % bucket_count]; }

    std::vector<std::vector<Entry>> buckets_{bucket_count};
};

}  // namespace gavel::auction
