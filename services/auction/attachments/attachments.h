#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/crypto.h"
#include "common/metrics/metrics_page.h"
#include "common/runtime/task.h"
#include "services/auction/attachments/attachment_disk.h"
#include "services/auction/attachments/other_copies.h"
#include "services/auction/house/auction_house.h"

namespace gavel::auction {

// Data that the log refers to only by its SHA-256: pictures, which are too large for the log, and
// the records of people, which must be erasable. Each node finds out from its own book which
// attachments it needs.
//
// - An attachment is stored on a majority of the voters, or in the log's database, before the
//   command that refers to it is appended.
// - A node fetches the attachments that its book refers to and its disk lacks: records at once,
//   pictures on request and in a comparison of book and disk every few seconds. The node is not
//   ready until the first comparison has ended.
// - A record contains the version of the only ChangePeople that can refer to it. If the book has
//   reached this version and does not refer to the record, it never will, so each node erases the
//   record. No clock is involved.
// - The record of house_account holds the sealed secrets of the page Setup. No backup has it, so
//   nothing but those settings waits for it, and its loss is no damage.
// - A picture that no auction uses expires a day after its upload, or a day after a restart of the
//   node. A picture that an operator has removed (RemoveImage) is not served from that entry on,
//   and is soon deleted.
//
// Loop thread only. Borrows the house and the table.
class Attachments {
  public:
    struct Options {
        std::string images_path = {};  // "": in memory
        std::string people_path = {};
        OtherCopies::Nodes other_nodes = [] { return std::vector<OtherCopies::Node>(); };
        AttachmentTable* table = nullptr;  // null unless the log is in a database
        // Called after a failed sync: the process must end.
        std::function<void(const std::string&)> on_fatal = {};
        // Called when setup_state() may have changed, before the next request is answered. It must
        // append no command.
        std::function<void()> on_setup = {};
    };
    using Done = std::function<void(bool is_done)>;

    // Opens the files. Throws an error that says what to do when that is impossible.
    Attachments(AuctionHouse& house, const Options& options);
    ~Attachments();
    Attachments(const Attachments&) = delete;
    Attachments& operator=(const Attachments&) = delete;

    AuctionHouse& house() const { return house_; }
    AttachmentDisk& disk() { return disk_; }
    const AttachmentDisk& disk() const { return disk_; }

    // Stores one picture, or records, here and on a majority of the voters or in the log's
    // database. After that, a command may refer to them. False if that has failed.
    Task<bool> add(std::vector<Attachment> attachments);
    // Stores them on this node only. REQUIRES: the hashes are right
    Task<bool> add_copy(std::vector<Attachment> attachments);
    // Calls back after a comparison that began after this call: with false if another node may have
    // something that this one still lacks.
    void copy_all(Done done);
    // "" once the node has tried to fetch all that it lacked at its start.
    std::string not_ready_because() const;
    void append_to(MetricsPage& page) const;

    // ---- Pictures ----
    bool is_removed(const Digest& sha256) const;
    // An auction names the picture, but this node does not have it yet.
    bool is_missing(const Digest& sha256) const { return missing_images_.contains(sha256); }
    // It is missing, and a node that may have it has not answered yet.
    bool may_come(const Digest& sha256) const {
        return is_missing(sha256) && !lost_images_.contains(sha256);
    }
    struct FoundImage {
        ImageBytes bytes = {};    // null if neither this node nor any other that answers has it
        std::int64_t age_us = 0;  // since its upload
        // False if too few places have answered, or if this node could not store the picture.
        bool is_final = true;
    };
    Task<FoundImage> find_image(Digest sha256);
    // Does not ask the other nodes.
    Task<FoundImage> find_image_here(Digest sha256);

    // ---- Records ----
    // The record that the book names for the account; empty without one, or while it is missing.
    std::string_view record_of(AccountNumber account) const;
    bool lacks_record_of(AccountNumber account) const;
    // This node has the records of all people, except those that no node has.
    bool has_all_records() const { return has_compared_ && missing_people() == lost_records(); }
    std::size_t lost_records() const { return lost_.size() - lost_.count(secrets_record()); }
    // `arrived` is called for each account whose record has become readable. `settled` is called
    // after those calls, and whenever has_all_records() may have changed.
    void on_records(std::function<void(AccountNumber)> arrived, std::function<void()> settled);

    // The settings of the house with their sealed secrets; nothing until the book is current.
    std::optional<SetupState> setup_state() const;

  private:
    const AuctionBook& book() const { return house_.live().book(); }
    Scheduler& loop() const { return house_.scheduler(); }
    Task<> start();
    void book_changed();

    // In attachment_records.cpp.
    const Digest& secrets_record() const { return book().accounts().find(house_account)->record; }
    std::size_t missing_people() const {
        return missing_records_.size() - missing_records_.count(secrets_record());
    }
    bool awaits_records() const { return missing_records_.size() > lost_.size(); }
    void settle();
    void compare_records();
    void give_up_record(ShortHash replaced);
    bool is_named(const Digest& record) const;
    void take_records(const std::vector<Attachment>& records);
    void erase_unnamed_records();
    void fetch_records_after_ms(std::int64_t delay_ms);
    Task<> fetch_records(std::int64_t delay_ms);
    std::vector<Digest> missing_records_after(const Digest& after) const;
    void note_lost(const std::vector<Digest>& asked_for);

    void compare_images_after_ms(std::int64_t delay_ms);
    Task<> compare_images();
    Task<std::set<Digest>> find_missing_images();
    void delete_expired_images();
    Task<> fetch_image(Digest sha256);

    // In attachment_database.cpp.
    Task<> compare_table();
    std::set<Digest> remove_unused_rows(const std::vector<AttachmentTable::Summary>& rows);
    Task<> remove_rows(std::vector<Digest> hashes);

    AuctionHouse& house_;
    AttachmentDisk disk_;
    OtherCopies others_;
    const bool is_durable_;
    const std::function<void()> on_setup_;
    std::uint64_t fetched_images_ = 0;
    bool has_compared_ = false;  // compare_records() has run at least once
    bool is_ready_ = false;

    std::uint64_t people_version_ = 0;  // the version that named_ reflects
    std::deque<ShortHash> named_;       // the record of each account
    // Records on this disk or in the table that the book does not name, with their versions.
    std::map<Digest, std::uint64_t> unnamed_;
    std::map<Digest, AccountNumber> missing_records_;
    std::set<Digest> lost_;             // missing, and no other place has them
    bool is_fetching_records_ = false;  // or will do so soon
    bool has_asked_for_records_ = false;
    std::function<void(AccountNumber)> on_arrival_ = [](AccountNumber) {};
    std::function<void()> on_settled_ = [] {};

    // The fetches that are under way, with those that wait for them.
    std::map<Digest, std::vector<Completion<FoundImage>>> fetches_;
    std::set<Digest> missing_images_;  // named by the book, as of the last comparison
    std::set<Digest> lost_images_;     // missing, and no other place had them
    bool is_comparing_ = false;
    bool has_failed_copy_ = false;  // in this comparison
    std::vector<Done> waiting_for_next_;
    TimerId next_comparison_;
    int comparisons_until_table_ = 0;
    bool owned_log_ = false;  // at the last comparison
    Tasks tasks_;
};

}  // namespace gavel::auction
