#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/book/command.h"
#include "services/auction/book/format/codec.h"
#include "services/auction/book/tables/commitments.h"
#include "services/auction/book/tables/paddle_table.h"
#include "services/auction/book/tables/person.h"
#include "services/auction/book/tables/saved_cards.h"
#include "services/contract/account.h"

namespace gavel::auction {

CredentialId id_of(const Digest& sha256);

// An account as the log knows it. Its name is in its record, which can be erased.
struct Account {
    AccountRights rights;
    std::vector<CredentialId> credentials;  // of house_account: the links that create accounts
    Digest record{};                        // all zeros: it has none
    // How often its mailed links were revoked. A link is valid while this number stays.
    std::uint32_t revocations = 0;
    AccountState state = AccountState::active;
    bool is_public = false;  // everybody has seen its number, as a bidder or a seller
    // Of a lot in a sale. It and the other guests do not see each other's names.
    bool is_consignor = false;
    // AccountTable::people_version() of its last invoice; 0: it has none. With one, a deletion
    // leaves the record to People, which reduces it to the names and addresses of the invoices.
    std::uint64_t invoiced_version = 0;
    // It has given at once and wants to be named. Strangers can do that, so the name is public
    // only while the house has approved the account.
    bool is_public_if_approved = false;
    bool record_lacks_name = false;  // see ChangePeople::Change::lacks_name
    bool was_staff = false;          // its role was taken, so its limit of 0 is no request

    bool has_record() const { return record != Digest(); }
    bool has_name() const {
        return state != AccountState::deleted && has_record() && !record_lacks_name;
    }
    bool is_active_operator() const {
        return rights.role == Role::manager && state == AccountState::active;
    }
};

struct Credential {
    Digest sha256{};
    CredentialKind kind = CredentialKind::link;
    AccountNumber account = house_account;  // house_account: a link that creates accounts
    AccountRights rights;                   // of those accounts
    std::uint32_t uses = 1;                 // that are left of a link
    std::int64_t created_us = 0;            // log time
    std::int64_t expires_us = 0;            // likewise
    AccountNumber maker = house_account;    // of a cookie: that of its link
    // It gives a bidder's rights only, although the account is one of the staff.
    bool is_for_bidding = false;
    // It follows from the person's mailbox, passkey or provider, and not from a link of the desk.
    bool is_proved = false;
    // It follows from a mailed code, which is short enough to be guessed. It is never proved.
    bool is_from_code = false;
    // The e-mail address, typed by the desk, from which it follows (contract/person.h); 0: none.
    std::uint64_t origin = 0;

    // True if it gives only a bidder's rights while its account has this role.
    bool is_limited(Role role) const {
        return is_for_bidding || ((is_from_code || origin != 0) && is_staff(role));
    }
};

// The price that an account may have to pay for an auction. Account 0: nobody's.
struct Cost {
    AccountNumber account = 0;
    std::int64_t units = 0;
    LimitScope scope = unknown_currency;
};

// The accounts, their credentials, and the sum that each has committed to pay. Part of the book.
// Not thread-safe.
class AccountTable {
  public:
    // Null when there is no such account. house_account is an operator without a limit. Valid until
    // the next change of the table.
    const Account* find(AccountNumber number) const {
        return number < accounts_.size() ? &accounts_[number] : nullptr;
    }
    // The name of an operator's or a clerk's account, like "#7"; "#0" is the house.
    bool bids_for_others(std::string_view name) const;
    // The highest number in use; 0 without accounts.
    AccountNumber last() const { return accounts_.size() - 1; }

    // "": it has none, or is no account.
    std::string paddle_of(AccountNumber number) const;
    bool has_chosen_paddle(AccountNumber number) const {
        return paddles_.chosen_for(paddle_of(number)) == number;
    }
    // 0: no account has it.
    AccountNumber with_paddle(std::string_view paddle) const;

    // Merged accounts (merging/README.md). The holder of any other number is that number.
    AccountNumber holder_of(AccountNumber number) const {
        const auto found = merged_into_.find(number);
        return found == merged_into_.end() ? number : found->second;
    }
    bool is_merged(AccountNumber number) const { return merged_into_.contains(number); }
    const std::map<AccountNumber, AccountNumber>& merged_into() const { return merged_into_; }
    // "#2" for "#5" if that was merged into #2. All other names stay.
    std::string holder_named(const std::string& name) const;
    // Pass a command's version if the check compared only names before format 28.
    Person person(std::string_view name,
                  std::uint8_t rules_version = Command::current_rules_version) const {
        return {rules_version >= Command::rules_with_persons ? this : nullptr, name};
    }
    Person person(AccountNumber number) const { return person(name_of_account(number)); }
    bool is_one_person(const std::string& name, const std::string& other) const {
        return person(name).is(other);
    }
    // The accounts that were merged into this one, ascending.
    std::vector<AccountNumber> merged_of(AccountNumber holder) const;
    // All numbers with the same holder as this one, ascending.
    std::vector<AccountNumber> numbers_of(AccountNumber number) const;
    std::optional<OutcomeCode> refusal_to_merge(const MergeAccounts& both) const;
    // REQUIRES: there is no refusal
    void merge(const MergeAccounts& both);

    // Null when there is no such credential, or it has expired at this log time.
    const Credential* find(const Digest& sha256, std::int64_t now_us) const;
    const Credential* find_credential(CredentialId id) const;

    // Of a command.
    struct Context {
        std::int64_t now_us = 0;
        AccountNumber caller = house_account;
        std::uint8_t rules_version = Command::current_rules_version;

        bool knows_people() const { return rules_version >= Command::rules_with_people; }
        AccountNumber maker() const { return knows_people() ? caller : house_account; }
    };
    Outcome apply(const CreateAccounts& create, const Context& context);
    Outcome apply(const SetAccount& change, const Context& context);
    Outcome apply(const AddCredential& add, const Context& context);
    Outcome apply(const RevokeCredentials& revoke, const Context& context);
    Outcome apply(const RedeemLink& redeem, const Context& context);
    Outcome apply(const UseMailedLink& use, const Context& context);
    Outcome apply(const ChangePeople& people, const Context& context);
    Outcome apply(const ChangeSetup& change, const Context& context);
    // The outcome if the link cannot be used, or was used for this cookie: then the command changes
    // nothing.
    std::optional<Outcome> known_outcome(const RedeemLink& redeem, std::int64_t now_us) const;
    std::optional<Outcome> known_outcome(const UseMailedLink& use) const;
    // Removes expired credentials.
    void evict(std::int64_t now_us);
    // Calls `visit` with each credential, those that expire first at the beginning.
    void each_credential(const auto& visit) const {
        for (const auto& entry : by_expiry_) visit(credentials_.at(entry.second));
    }

    // Rises with each change of a record, each deletion of an account, and each invoice.
    std::uint64_t people_version() const { return people_version_; }
    // The accounts up to this number are from before there were records. Release 0.2 has their
    // people in the file of one accounts service.
    AccountNumber older_accounts() const { return older_accounts_; }
    // The log does not have the people of that file yet.
    bool awaits_people() const { return awaits_people_; }
    // From now on there are records.
    void begin_people();
    // Ignores names that are no account's.
    void make_public(std::string_view name, bool needs_approval = false);
    void make_consignor(std::string_view name);
    // The account gets an invoice. Returns the new people_version(), so a change of its name that
    // did not know of the invoice is decided again. Ignores numbers that are no account's.
    std::uint64_t note_invoice(AccountNumber number);

    // See ChangeSetup.
    const HouseSetup& setup() const { return setup_; }
    const std::vector<Digest>& setup_sessions() const { return setup_sessions_; }
    void end_setup_sessions() { setup_sessions_.clear(); }

    const SavedCards& cards() const { return cards_; }
    SavedCards& cards() { return cards_; }

    // The sums of the account's costs. The book adds and subtracts them with each change of an
    // auction, so snapshots have only those of auctions that have left it.
    const Commitments& commitments(AccountNumber number) const { return ledger(number).sums; }
    std::int64_t committed_units(AccountNumber number) const {
        return commitments(number).without_sales();
    }
    void add_cost(const Cost& cost, int sign = 1);
    void replace_cost(const Cost& before, const Cost& after);
    // The cost of an auction that leaves the book, and that was won at this log time. Snapshots
    // contain it.
    void add_archived_cost(const Cost& cost, std::int64_t won_us);
    // The auction comes back to the book.
    void remove_archived_cost(const Cost& cost);
    // The latest win among the archived costs of the account; 0: there is none.
    std::int64_t last_archived_win_us(AccountNumber number) const;
    // The number of auctions that the account owns and that are not over.
    std::uint32_t open_auctions(AccountNumber owner) const { return ledger(owner).open_auctions; }
    void add_open_auction(AccountNumber owner, int sign);

    void write(Encoder& out) const;
    // Reads what write() has written. REQUIRES: the table is new
    void read(Decoder& in);

  private:
    // Also for numbers without an account: before version 8 of the rules, anybody could bid as #1.
    struct Ledger {
        Commitments sums;
        std::uint32_t open_auctions = 0;
    };
    const Ledger& ledger(AccountNumber number) const;
    template <class Change>
    void change_ledger(AccountNumber number, Change change);

    // Adds the sums that a merged account had to those of its holder.
    void move_sums(AccountNumber merged);
    // Gives the accounts that were merged into this one its state and its limit.
    void update_merged(AccountNumber holder);
    bool are_free(const std::vector<std::string>& paddles) const;
    // Of a deleted account.
    void forget_person(AccountNumber number);

    AccountNumber add_account(const AccountRights& rights);
    // Does nothing when there is a credential with this id.
    void add(const Credential& credential);
    // Revokes one credential if the account has limits::max_account_credentials.
    void make_room(AccountNumber number, const Context& context);
    bool has_room_for_lasting(AccountNumber number) const;
    void remove_kind(AccountNumber number, CredentialKind kind);
    // Revokes the links that give staff rights, unless an active operator has made them.
    void remove_unbacked_links();
    void remove(CredentialId id);
    void remove_all(AccountNumber number);
    bool has_room(std::size_t accounts, std::size_t credentials) const;

    std::vector<Account> accounts_{{{Role::manager, any_amount}, {}}};
    PaddleTable paddles_;
    SavedCards cards_;
    HouseSetup setup_;
    std::vector<Digest> setup_sessions_;
    std::map<AccountNumber, AccountNumber> merged_into_;  // no holder is merged itself
    std::set<std::pair<AccountNumber, AccountNumber>> merged_by_holder_;
    std::unordered_map<CredentialId, Credential> credentials_;
    std::set<std::pair<std::int64_t, CredentialId>> by_expiry_;
    std::unordered_map<AccountNumber, Ledger> ledgers_;  // by holder
    struct ArchivedCosts {
        std::int64_t units = 0;  // also in the ledger; never 0
        std::int64_t last_win_us = 0;
        friend void fields(Is<ArchivedCosts> auto& costs, auto& codec) {
            codec(costs.units, costs.last_win_us);
        }
    };
    std::map<AccountNumber, ArchivedCosts> archived_costs_;  // of the scope unknown_currency
    struct ScopedCosts {
        std::map<LimitScope, std::int64_t> units;  // also in the ledger; never empty
        std::int64_t last_win_us = 0;
        bool operator==(const ScopedCosts&) const = default;
        friend void fields(Is<ScopedCosts> auto& costs, auto& codec) {
            codec(costs.units, costs.last_win_us);
        }
    };
    std::map<AccountNumber, ScopedCosts> scoped_costs_;  // the other archived ones

    static void numbered_fields(auto& table, auto& codec);
    std::uint64_t people_version_ = 0;
    AccountNumber older_accounts_ = 0;
    bool awaits_people_ = false;
    struct UsedLink {
        CredentialId cookie = 0;
        std::int64_t expires_us = 0;
        bool operator==(const UsedLink&) const = default;
        friend void fields(Is<UsedLink> auto& used, auto& codec) {
            codec(used.cookie, used.expires_us);
        }
    };
    std::map<CredentialId, UsedLink> used_links_;  // mailed ones
    std::set<std::pair<std::int64_t, CredentialId>> used_links_by_expiry_;
};

// `name` is like "#7".
bool is_clerk(const AccountTable& accounts, std::string_view name);

}  // namespace gavel::auction
