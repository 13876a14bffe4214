#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/http/json_request.h"
#include "services/auction/attachments/people.h"
#include "services/auction/book/tables/account_table.h"
#include "services/contract/search.h"

namespace gavel::auction {

// What the desk has typed to find a guest.
class GuestQuery {
  public:
    explicit GuestQuery(const std::string& typed);

    // The account of "#42"; 0 for any other text.
    AccountNumber account() const { return account_; }
    // False for a query of digits alone: it is compared with paddles, not with names or addresses.
    bool asks_for_person() const { return words_.has_value(); }
    const std::string& paddle() const { return paddle_; }
    bool begins_paddle(std::string_view paddle) const;
    // The text is a search_index().
    bool is_in(std::string_view text) const { return words_ && words_->are_in(text); }
    // The same for the name of a buyer without an account.
    bool is_in_name(const std::string& name) const;

  private:
    AccountNumber account_;
    std::string paddle_;  // paddle_key()
    std::optional<SearchWords> words_;
};

// Reads `?q=`; nothing if it is missing or blank. Throws HTTPError 400.
std::optional<GuestQuery> read_guest_query(const JSONRequest& request);

// Caches the names and e-mail addresses of accounts in the form that a search compares, because
// reading a record takes a hundred times as long as comparing its text. An account is added when a
// search first reaches it. Loop thread only. Borrows the people.
class PeopleSearch {
  public:
    explicit PeopleSearch(const People& people) : people_(people) {}

    // Compares the account's number, name, address and paddles. `reads` counts the records that had
    // to be read. REQUIRES: this node knows all people
    bool matches(const GuestQuery& query, const Sale& sale, const AccountTable& accounts,
                 AccountNumber number, std::size_t& reads);
    // Likewise for the names on the seats that the account has bought.
    bool matches_companion(const GuestQuery& query, SaleId sale, const AccountTable& accounts,
                           AccountNumber number, std::size_t& reads);
    // Erases the texts of deleted accounts, if anybody's record has changed since the last call.
    void forget_deleted(const AccountTable& accounts);

  private:
    struct Text {
        Digest record{};
        std::string searchable;
        std::vector<std::pair<SaleId, std::string>> companions = {};
    };

    const Text& text_of(AccountNumber number, const Account& account, std::size_t& reads);

    const People& people_;
    std::unordered_map<AccountNumber, Text> texts_;
    std::uint64_t people_version_ = 0;
};

}  // namespace gavel::auction
