#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/http/response.h"
#include "common/runtime/task.h"
#include "services/auction/attachments/attachments.h"
#include "services/auction/attachments/identity_index.h"
#include "services/contract/account.h"
#include "services/contract/person.h"

namespace gavel::auction {

// The people behind the accounts (services/contract/person.h). Each has a record among the
// attachments, "VERSION SALT JSON". The salt is random, so the hash in the log reveals nothing.
//
// The owner of the log decides all changes, one batch at a time. It compares a batch with the
// records of one version, stores the new records, and appends ChangePeople, which the book accepts
// only at that version. So an identity belongs to one account, also across a change of the leader,
// and a new account has its identity from its first moment.
//
// Loop thread only. Borrows the attachments.
class People {
  public:
    struct Change {
        // house_account: finds the owner of `identity`, or else creates an account.
        AccountNumber account = house_account;
        nlohmann::json patch;
        std::string identity = {};
        // If set, the change is refused with 412 unless the account's values are equal to these.
        std::optional<Digest> if_record = {};
        std::optional<std::uint32_t> if_revocations = {};
        // A person from the file of release 0.2. Ignored unless the account is from that time and
        // has no record.
        bool is_older = false;
        bool ends_upgrade = false;  // see ChangePeople; the other members do not count
        // Of a deleted account, only the names and addresses of its invoices stay.
        bool is_erasure = false;
        // The account takes over the people of those that were merged into it.
        bool is_merge = false;
        // Takes the place of `patch`. See ChangePeople::Change::ends_access.
        std::optional<EmailCorrection> correction = {};
        // Changes these accounts' people, all or none; the other members do not count. A function
        // may run several times and throw HTTPError. It must change no identity and no addressee.
        std::map<AccountNumber, std::function<nlohmann::json(nlohmann::json)>> edits = {};
    };
    using Done =
        std::function<void(const std::optional<HTTPError>& refusal, AccountNumber account)>;

    explicit People(Attachments& attachments);
    ~People();
    People(const People&) = delete;
    People& operator=(const People&) = delete;

    // This node knows all people.
    bool is_complete() const;
    // Ends when this node knows all people. Throws HTTPError 503 after limits::people_wait_ms.
    Task<> require_complete();
    // An empty object for an account without a record. Of a deleted one only what invoices need.
    nlohmann::json of(AccountNumber account) const;
    // Like of(), but combined with the people of the merged accounts, as Change::is_merge will
    // store it. That change may still be under way.
    nlohmann::json joined(AccountNumber holder) const;
    // REQUIRES: is_complete()
    std::optional<AccountNumber> owner_of(const std::string& identity);

    // The result is the changed or new account, whose record this node can then read. Throws
    // HTTPError. The change goes on if the task is destroyed.
    Task<AccountNumber> change(Change change);

  private:
    struct Waiting {
        Change change;
        Done done;
    };
    struct Batch {
        ChangePeople command;
        std::vector<Attachment> records = {};
        std::vector<Waiting> callers = {};   // in the order of the command's changes
        std::vector<Waiting> others = {};    // callers with Change::ends_upgrade or edits
        std::set<std::string> touched = {};  // accounts ("#42") and identities
        std::size_t bytes = 0;
    };

    nlohmann::json stored(AccountNumber account) const;
    // False after limits::people_wait_ms.
    Task<bool> when_complete();
    void index_some();
    Task<> continue_indexing();
    // Entries before format 28 did not say whether a record has a name. Once the log has that
    // format, its owner tells the book which of these records have none.
    void report_nameless();
    Task<> keep_reporting_nameless();
    void write_next();
    Task<> write_batch();
    Batch decide_waiting();
    // False if the change must wait for the next batch. Throws HTTPError.
    bool add_to(Batch& batch, Waiting& waiting);
    bool add_merge(Batch& batch, Waiting& waiting);
    bool add_edits(Batch& batch, Waiting& waiting);
    void add_record(Batch& batch, AccountNumber account, const nlohmann::json& person,
                    bool has_new_address);
    nlohmann::json changed_person(const Change& change);
    Task<> append(Batch batch);
    static void answer(const Batch& batch, const std::optional<HTTPError>& refusal,
                       AccountNumber first_new = 0);

    Attachments& attachments_;
    AuctionHouse& house_;
    IdentityIndex owners_;
    std::deque<AccountNumber> unindexed_;
    bool is_indexing_ = false;            // a step of indexing is scheduled
    std::set<AccountNumber> unreported_;  // the book may wrongly assume that they have names
    bool will_report_ = false;
    WaitingReads incomplete_;
    std::deque<Waiting> waiting_;
    bool is_writing_ = false;
    Tasks tasks_;
};

}  // namespace gavel::auction
