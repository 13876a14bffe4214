#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "common/storage/sqlite.h"
#include "services/contract/notice.h"
#include "services/contract/stored_view.h"
#include "services/notifier/mail_outbox.h"
#include "services/notifier/notice_numbers.h"
#include "services/notifier/webhook_store.h"

namespace gavel::notifier {

// The columns that NoticeRow reads, in this order.
inline constexpr const char* notice_columns =
    "notices.id, notices.log_id, notices.idx, notices.n, notices.kind, notices.auction_id,"
    " notices.recipient, notices.amount_units, notices.time_us, notices.reason,"
    " notices.closing_time_us, notices.number, notices.lot";

// A notice in the file.
struct NoticeRow {
    // Reads the statement's current row; `first` is the position of the first of notice_columns.
    NoticeRow(const Statement& row, int first);

    std::int64_t id = 0;      // in this file
    std::int64_t number = 0;  // the id for clients (NoticeNumbers)
    std::string log_id;
    Notice notice;

    // An item of the list of notices.
    std::string json() const;
    // The same for requests without `kinds`, which return winners only.
    std::string winner_json() const;
    // The id and the body of the message to webhooks, the same on every machine.
    std::string message_id() const;
    std::string message() const;
};

// The leader and the bidders of each open auction, in the notifier's file. Used by the disk's
// thread only.
class AuctionStandings {
  public:
    // Part of the schema of the notifier's file.
    static const char* schema;

    explicit AuctionStandings(Database& database);

    // Stores the changes that follow from a page and passes its notices to `emit`; those of the
    // kinds outbid, created and bid only if `wanted` has them. REQUIRES: within a transaction
    void apply(const FeedPage& page, NoticeKinds wanted,
               const std::function<void(const Notice&)>& emit);
    // Within `emit`: the bidders of an open auction who do not lead.
    std::vector<std::string> trailing(std::uint64_t auction);
    // Call after the transaction of apply() was committed.
    void commit() { is_committed_ = true; }
    // The next page begins with the first event of this log. REQUIRES: within a transaction
    void restart(const std::string& log_id);

  private:
    using Auction = std::uint64_t;

    struct Standing {
        std::string leader;
        std::string stored_leader;
        // Bidders who need not be written again. The file may have others.
        std::unordered_set<std::string> known_bidders;
        std::string new_bidders;  // of the current page, in the format of the file
        bool is_touched = false;  // by the current page
    };

    void apply_entry(std::span<const Event> events, const std::function<void(const Notice&)>& emit);
    // Returns the present standing, and notes that write() must store its changes.
    Standing& touch(Auction auction);
    std::vector<std::string> bidders(Auction auction);
    void add_bidder(Standing& standing, const std::string& bidder);
    void forget(Auction auction);
    void write(std::uint64_t page_index);

    Database& database_;
    Statement read_leader_;
    Statement write_leader_;
    Statement add_bidders_;
    Statement read_bidders_;

    // A cache of the file, with the changes of the current page.
    std::unordered_map<Auction, Standing> standings_;
    std::vector<Auction> touched_;
    std::size_t known_count_ = 0;  // the sum of all known_bidders
    NoticeKinds wanted_ = 0;
    std::string log_id_;  // of the last page
    bool is_committed_ = true;
};

struct NoticeQuery {
    std::optional<std::uint64_t> auction_id = {};
    // Notices with higher ids, from the oldest on. Without it: the newest ones.
    std::optional<std::uint64_t> after = {};
    std::size_t limit = 0;
    // Without it: winners, in the format of winner_json().
    std::optional<NoticeKinds> kinds = {};
    std::optional<std::string> recipient = {};
};

// The notifier's file: notices, webhooks, and the index that the feed has reached. A transaction
// stores a page with its index, so a page that arrives again adds no notice. Notices of winners
// stay forever; of the others the newest limits::max_other_notices stay. Notices of the kind outbid
// are stored only for webhooks that request them, and for mails; those of the kinds created and bid
// only for such webhooks. Fails as ViewFile does.
class NoticeStore : public FeedStore {
  public:
    // See ViewFile.
    explicit NoticeStore(const std::string& path);

    void append(const FeedPage& page) override;
    FeedPosition reached() override { return file_.reached(); }

    // {"notifications": […], "next": …}: `next` is the `after` of the next page, null at the end.
    std::string read(const NoticeQuery& query);

    // Used by the same thread.
    WebhookStore& webhooks() { return webhooks_; }
    MailOutbox& mails() { return mails_; }
    MailOutbox& pushes() { return pushes_; }

    Database& database() { return file_.database(); }

  private:
    // Deletes what follows from the entries that a restore has lost.
    void forget_from(const std::string& log_id, std::uint64_t index);
    void add_notices(const FeedPage& page);
    bool is_stored(const std::string& log_id, const Notice& notice, bool is_mailed);
    void add_prolonged(const FeedPage& page, Notice extension, NoticeNumbers& numbers);
    void insert(const FeedPage& page, const Notice& notice, NoticeNumbers& numbers);
    std::int64_t newest_id();
    void delete_old(std::int64_t newest);

    ViewFile file_;
    Statement insert_;
    Statement count_changes_;
    AuctionStandings standings_;
    WebhookStore webhooks_;
    MailOutbox mails_{file_, webhooks_};
    MailOutbox pushes_{file_, webhooks_, push_transport};
    std::int64_t deleted_through_ = 0;
    // The last log entry whose notices of the kind outbid were handled.
    std::string outbid_log_id_;
    std::uint64_t outbid_index_ = 0;
};

}  // namespace gavel::notifier
