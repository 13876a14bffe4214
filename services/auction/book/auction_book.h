#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "services/auction/book/auction.h"
#include "services/auction/book/billing/billing.h"
#include "services/auction/book/command.h"
#include "services/auction/book/heads.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/book/keys/first_outcomes.h"
#include "services/auction/book/public_clock.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/auction_table.h"
#include "services/auction/book/tables/last_outage.h"
#include "services/auction/book/tables/last_restore.h"
#include "services/auction/book/tables/message_table.h"
#include "services/auction/book/tables/receipt_key.h"
#include "services/auction/book/tables/sale_table.h"
#include "services/auction/book/tables/settings_table.h"
#include "services/auction/book/tables/transaction_table.h"
#include "services/contract/event.h"

namespace gavel::auction {

struct BillingContext;

// An auction that has left the book, for the archive. The heads of a past day, batches of
// idempotency keys and settled ledgers leave it in the same form, under ids that no auction has.
struct LeftAuction {
    AuctionId id = 0;
    std::uint64_t left_at = 0;  // the entry of the log
    std::string state;          // see read_auction(), read_heads(), read_ledger() and KeyTable

    static AuctionId id_of_heads(std::int64_t day) { return ~static_cast<AuctionId>(day); }
    static AuctionId id_of_keys(std::uint64_t batch) { return first_of_keys + batch; }
    static AuctionId id_of_ledger(std::uint64_t entry) { return first_of_ledgers + entry; }
    bool is_auction() const { return id < first_of_ledgers; }
    bool is_keys() const { return id >= first_of_keys && id < first_of_heads; }
    bool is_heads() const { return id >= first_of_heads; }

    static constexpr AuctionId first_of_ledgers = AuctionId{1} << 62;
    static constexpr AuctionId first_of_keys = AuctionId{2} << 62;
    static constexpr AuctionId first_of_heads = AuctionId{3} << 62;
};

// The auction in the state of a LeftAuction. Throws MalformedBytes. See snapshot/snapshot.cpp.
Auction read_auction(std::string_view state);
// Likewise for the heads of a day, and for a ledger.
HeadsOfDay read_heads(std::string_view state);
Ledger read_ledger(std::string_view state);

// The part of an Event that the book decides; LiveBook adds the rest. It is small, because one
// command can change all lots of a sale.
struct BookEvent {
    AuctionId auction_id = 0;
    const Auction* auction = nullptr;  // in the book; valid until the next command
    std::int64_t time_us = 0;
    std::uint32_t n = 0;
    std::uint32_t bid_number = 0;
    Event::Type type = Event::Type::created;
    AuctionStatus status = AuctionStatus::open;
    bool has_new_winner = false;
    bool names_former_winner = false;  // settled
    // live: the act that the clerk has done, or undone. corrected: an undo has discarded the lot.
    LiveAct act = LiveAct::bid;
    bool is_undone = false;
    bool was_sold = false;     // corrected: the lot that the undo has discarded
    bool is_removed = false;   // corrected: the lot was removed from its sale
    bool is_relisted = false;  // settled: a new lot sells the object again
};

struct Applied {
    Outcome outcome;
    std::vector<BookEvent> events;
    std::optional<Receipt> receipt = std::nullopt;  // when the journal of an auction got an act
    std::vector<LeftAuction> left = {};
};

// The state that follows from the log: the auctions that are open or ended in the last days, and
// all sales, accounts, keys, transactions and settings. It is a deterministic state machine
// (Schneider 1990): it reads no clock, file, socket or random number, so the same commands in the
// same order give the same book, byte for byte, on every node and in every replay.
//
// Not thread-safe: the thread that applies the log owns it.
class AuctionBook {
  public:
    // Applies the entry of the log with this index. time_us() becomes the time of the command, but
    // never goes back. A command takes effect at most once, and only if its condition holds; the
    // decide() functions have the rules for each action. After that, auctions leave the book that
    // have been over, and unchanged, for SettingsTable::archive_after_us(), or for a day while they
    // have limits::ended_bids_in_book. REQUIRES: index == last_index() + 1
    Applied apply(const Command& command, std::uint64_t index);

    // Skips an entry that is no command, such as a new leader's no-op or a change of the members:
    // only last_index() advances. REQUIRES: index == last_index() + 1
    void skip(std::uint64_t index);

    // The first outcome of this key; nothing when the book does not have it. `session_expired` when
    // the gateway already has the answer. It is in its stored form: see restored_outcome().
    std::optional<Outcome> first_outcome(const IdempotencyKey& key) const {
        return outcomes_.find(key, time_us_);
    }
    std::optional<Outcome> first_outcome(const SessionKey& key) const {
        return outcomes_.sessions.find(key);
    }
    // The first outcome of a repeated command, by its transaction or its key.
    std::optional<Outcome> first_outcome(const Command& command) const;
    // The batches on disk that must be searched for the command's key before the book can decide
    // it. None if first_outcome() has it.
    std::vector<std::uint64_t> batches_to_search(const Command& command) const;
    const KeyTable& keys() const { return outcomes_.keys; }
    // There are keys of commands before Command::rules_with_packing.
    bool has_older_keys() const { return outcomes_.older_keys.size() > 0; }

    // The outcome `changed`, if the command names an entry of the log and its auction or party has
    // changed after that entry. The outcome `signed_out`, if Command::if_credential has ended.
    std::optional<Outcome> failed_condition(const Command& command) const;

    // Null when there is no such auction, or it has left the book. Valid until the next change of
    // the book.
    const Auction* find(AuctionId id) const { return auctions_.find(id); }
    // There is no such auction yet, but a later entry may create it.
    bool may_create(AuctionId id) const;
    // At least one auction has left the book.
    bool some_have_left() const { return auctions().size() < created_count(); }
    // An auction with this id may have left the book.
    bool may_have_left(AuctionId id) const {
        return some_have_left() && id <= last_id_ && find(id) == nullptr;
    }
    // The status of the auction, but `ended` as soon as its time is over: its expire command comes
    // a little later.
    AuctionStatus effective_status(const Auction& auction) const;
    // In order of creation. Ids need not rise, since a prepared transaction reserves its id.
    const std::vector<std::unique_ptr<const Auction>>& auctions() const { return auctions_.all(); }
    // The number of all auctions, including those that have left the book.
    std::uint64_t created_count() const { return auctions_.created_count(); }
    // Auctions that have left the book do not count.
    bool has_lots_without_sale() const { return auctions_.count_without_sale() > 0; }
    // The images of auctions that have left the book.
    const std::set<Digest>& archived_images() const { return auctions_.archived_images(); }

    const TransactionTable& transactions() const { return transactions_; }
    bool is_locked(AuctionId id) const { return transactions_.locks(id) != nullptr; }

    const AccountTable& accounts() const { return accounts_; }
    // What each of these accounts has committed to pay, as far as everybody can know it: maximums
    // and sealed bids are left out. Takes time in proportion to the number of auctions.
    // REQUIRES: the numbers ascend, and none is house_account
    std::vector<Commitments> public_commitments(const std::vector<AccountNumber>& accounts) const;
    // The operator or clerk who sent the command; null for all other callers.
    const std::string* operator_of(const Command& command) const;
    // The caller of a bid or purchase, who must not be the seller; null if there is none, and for
    // operators, who enter the bids of others.
    const std::string* bidding_caller(const Command& command) const;

    // What the caller can still pay for the auction, if the caller's own bid exceeds it.
    std::optional<std::int64_t> exceeded_limit(const Auction& auction, const Offer& offer,
                                               const Command& command) const;

    const SaleTable& sales() const { return sales_; }
    // The people at the door. The sale may be a copy from the archive.
    HeadCount head_count(const Sale& with_ledger) const;
    const Billing& billing() const { return billing_; }
    const SettingsTable& settings() const { return settings_; }
    // Images that an operator has removed, with the entry of the log that did so.
    const std::map<Digest, std::uint64_t>& removed_images() const { return removed_images_; }
    const MessageTable& messages() const { return messages_; }
    // The id of each restore of the log, by its entry (BeginGeneration).
    const std::map<std::uint64_t, std::string>& generations() const { return generations_; }
    const LastRestore& last_restore() const { return restore_; }
    const LastOutage& last_outage() const { return outage_; }
    // The oldest first; the last one signs. Empty until the first command of version 26.
    const std::vector<ReceiptKey>& receipt_keys() const { return receipt_keys_; }
    const DailyHeads& daily_heads() const { return daily_heads_; }
    // Converts the times of the book, which are log time, to Unix time.
    const PublicClock& public_clock() const { return clock_; }

    std::uint64_t last_index() const { return last_index_; }
    // The highest version of the rules of any command. Every node of the cluster knows it.
    std::uint8_t rules_version() const { return rules_version_; }
    // Log time of the last command.
    std::int64_t time_us() const { return time_us_; }
    // True for an auction or sale that must wait, although it is due at that log time.
    using IsHeld = std::function<bool(AuctionId id, std::int64_t due_us)>;
    // Log time at which the next auction or sale opens or ends by itself. Locked auctions do
    // neither. Leaves out those that are held, and all ends while the house waits after a restore.
    std::optional<std::int64_t> next_due_us(const IsHeld& is_held = {}) const;
    // The auctions and sales that open or end by themselves until that time, the earliest first.
    // Leaves out the same ones.
    std::vector<AuctionId> due_auctions(std::int64_t now_us, std::size_t max_count,
                                        const IsHeld& is_held = {}) const;

    // The whole book as bytes; equal books give equal bytes. Defined in snapshot/snapshot.cpp.
    std::string serialize() const;
    // The same bytes in short steps, between which commands may be applied: the snapshot has the
    // book as it is at begin_snapshot(). Each step writes about `step_bytes`; the last one returns
    // the snapshot. It shares the pieces that never change with the book, and so with the next one.
    void begin_snapshot();
    std::optional<Pieces> continue_snapshot(std::size_t step_bytes) {
        return auctions_.continue_snapshot(step_bytes);
    }
    bool has_begun_snapshot() const { return auctions_.has_begun_snapshot(); }
    // Throws MalformedBytes when the bytes are not a book.
    static AuctionBook deserialize(std::string_view bytes);

  private:
    // Takes an auction out of the due times and of the sums of accounts and sales, and puts it back
    // at the end of the scope. Each change of its status, times, owner or result needs one. Only
    // bids do without: they replace the one cost and the end that they change.
    // REQUIRES: the auction has no other Change at the same time
    class Change {
      public:
        [[nodiscard]] Change(AuctionBook& book, const Auction& auction);
        Change(const Change&) = delete;
        Change& operator=(const Change&) = delete;
        ~Change();

      private:
        AuctionBook& book_;
        const Auction& auction_;
    };

    Applied take_effect(const Command& command);
    // Auction::changed_index is valid.
    bool tracks_changes() const { return rules_version_ >= Command::rules_with_conditions; }
    // Auctions can leave the book.
    bool has_archive() const { return rules_version_ >= Command::rules_with_archive; }
    void begin_rest(Auction& auction);
    void archive_old_auctions(std::vector<LeftAuction>& left);
    void archive_old_heads(std::vector<LeftAuction>& left);
    void archive_old_ledger(std::vector<LeftAuction>& left);
    // Keeps the ledger that the command needs in the book, or returns `ledger_on_disk`.
    std::optional<Outcome> use_ledger(const Command& command);
    std::string write_ledger(const Ledger& ledger) const;
    std::string write_auction(const Auction& auction) const;
    void write_before_auctions(Encoder& out) const;
    void write_after_auctions(Encoder& out) const;
    // How long auctions stay in the book after their last change.
    std::int64_t rest_us() const;
    std::optional<Receipt> write_journal(const Command& command, const Applied& applied);

    // Creating, bidding and ending are in auction_book.cpp, the other members in decisions/ and
    // merging/. The actions of billing/ need no member.
    Outcome decide(const Command& command);
    Outcome decide(Auction& auction, const PlaceBid& bid, const Command& command);
    Outcome decide(Auction& auction, const PlaceBids& bids, const Command& command);
    Outcome decide(Auction& auction, const BuyNow& purchase, const Command& command);
    Outcome decide(Auction& auction, const RetractBids& retraction, const Command&);
    Outcome decide(Auction& auction, const EditAuction& edit, const Command&);
    Outcome decide(Auction& auction, const CancelAuction&, const Command&);
    Outcome decide(Auction& auction, const CloseAuction&, const Command&);
    Outcome decide(Auction& auction, const ExpireAuction&, const Command&);
    Outcome decide(Auction& auction, const OfferLot& offer, const Command& command);
    Outcome decide(Auction& auction, const AnswerLotOffer& answer, const Command& command);
    Outcome decide(Auction& auction, const CorrectAuction& correct, const Command& command);
    Outcome decide(Auction& auction, const SteerLot& act, const Command&);
    Outcome decide(Auction& auction, const MoveLot& move, const Command&);
    Outcome decide(Auction& auction, const ActLive& act, const Command& command);
    Outcome decide(Auction& auction, const CopyLot& copy, const Command& command);
    Outcome decide(const CreateAuction& create, const Command&);
    Outcome decide(const CreateSale& create, const Command&);
    Outcome decide(const EditSale& edit, const Command& command);
    Outcome decide(const SteerSale& change, const Command& command);
    Outcome decide(const SetItem& change, const Command&);
    Outcome decide(const ChangeGuests& wanted, const Command&);
    Outcome decide(const ChangeSeats& wanted, const Command&);
    Outcome decide(const RecordArrival& arrival, const Command&);
    Outcome decide(const AcceptTerms& accept, const Command&);
    Outcome decide(const PrepareTransaction& prepare, const Command& command);
    Outcome decide(const BeginTransaction& begin, const Command&);
    Outcome decide(const CommitTransaction& commit, const Command&);
    Outcome decide(const AbortTransaction& abort, const Command&);
    Outcome decide(const FinishTransaction& finish, const Command&);
    Outcome decide(const SetSetting& change, const Command&);
    Outcome decide(const SetClockOffset& change, const Command& command);
    Outcome decide(const ExtendAuctions& extension, const Command& command);
    Outcome decide(const GiveTimeBack& outage, const Command&);
    Outcome decide(const RemoveImage& removal, const Command&);
    Outcome decide(const MarkSettlement& mark, const Command& command);
    Outcome decide(const RecallAuction& recall, const Command&);
    Outcome decide(const RecallLedger& recall, const Command&);
    Outcome decide(const SetAccount& change, const Command& command);
    Outcome decide(const ChangePeople& people, const Command& command);
    Outcome decide(const MergeAccounts& both, const Command& command);
    Outcome decide(const RequireAccounts&, const Command&);
    Outcome decide(const SendAnnouncement& wanted, const Command&);
    Outcome decide(const QueueMessages& queued, const Command&);
    Outcome decide(const BeginGeneration& generation, const Command&);
    Outcome decide(const FinishRestore& finish, const Command& command);
    Outcome decide(const AddReceiptKey& key, const Command& command);
    static Outcome decide(const NoteRequest& request, const Command& command);
    Outcome decide(const AssignPayment& assignment, const Command& command);
    Outcome decide(const RemoveCard& removal, const Command&);
    Outcome decide(const ConsentToCharges& consent, const Command&);
    void end_consents(AccountNumber account);
    BillingContext billing_context(const Command& command);
    template <class OnAccounts>
    requires requires(AccountTable& accounts, OnAccounts action) {
        accounts.apply(action, AccountTable::Context());
    }
    Outcome decide(const OnAccounts& action, const Command& command) {
        return accounts_.apply(
            action, {time_us_, account_named(command.caller.value_or("")), command.rules_version});
    }
    // From format 22 on (decisions/settlements.cpp). The first gives the ledgers in the book the
    // rules of the book's format. For the second, see billing/gift_receipts/.
    void upgrade_ledgers(const Command& command);
    void follow_ledgers(const Command& command);
    // A merged account keeps its paid documents of past sales, until a command changes their sums.
    void move_reopened_debts(const Command& command, const Applied& applied);
    // These void the bids of an account that can no longer buy (decisions/accounts.cpp).
    void void_bids_of_deleted(AccountNumber account, const Command& command);
    void void_bids_on_block(AccountNumber account, const Command& command);
    void void_all_bids(const Auction& lot, const std::string& bidder, const Command& command);
    // The guest lists follow a merge, before the accounts do, a corrected address and a deletion
    // (decisions/guests.cpp).
    void join_guests(const MergeAccounts& both);
    void forget_head_counts(const Action& action);
    void forget_invitations(AccountNumber account);
    void remove_guest(AccountNumber deleted);
    // The first command of Command::rules_with_people has come.
    void begin_people();
    // The event shows an account to everybody, as a bidder or a seller.
    void note_public_account(const Auction& auction, const BookEvent& event);
    // REQUIRES: the auction has rules
    void note_seller(const Auction& auction);

    // Edits (decisions/edits.cpp).
    // The bid or purchase may have been sent before its bidder saw an edit of the auction.
    std::optional<BidOutcome> refusal_after_edit(Auction& auction, const Command& command);
    // Changes all that the edit has but the end and the lot number. REQUIRES: keep_lines()
    void change_lot(Auction& auction, const EditAuction& edit);
    void set_end(Auction& auction, std::int64_t end_us);
    void move_end(Auction& auction, std::int64_t log_us, bool holds_price = false);

    // Corrections (decisions/corrections.cpp). Each adds what it has changed to `made`.
    Outcome void_bid(Auction& auction, Correction& made);
    Outcome award(Auction& auction, Correction& made, const CorrectAuction& correct,
                  const Command& command);
    void compete(Auction& auction, Correction& made);
    Outcome void_result(Auction& auction, Correction& made);
    Outcome amend(Auction& auction, Correction& made, const EditAuction& amendment,
                  bool holds_price);
    void replace_result(Auction& auction, Correction& made);

    // Sales (decisions/sales.cpp).
    Outcome create_lot(const CreateAuction& create, const Command& command);
    Outcome relist(const CreateAuction& create, const Command& command);
    Outcome add_to_sale(CreateAuction create, const Command& command);
    Outcome expire(Sale& sale);
    void steer(Sale& sale, SaleStep step, const Command& command);
    OutcomeCode end_timed_lots(const Sale& sale, const Command& command);
    OutcomeCode remove_lot(Sale& sale, AuctionId id, const Command& command);
    void steer(Auction& auction, const SteerLot& act);
    // Gives the lots from the position `first` to the one before `end` their ends in the sale.
    // `before` is the schedule that an edit has replaced.
    void schedule(const Sale& sale, std::size_t first, std::size_t end, const Command& command,
                  const SaleDetails* before = nullptr);
    void move_own_ends(const Sale& sale, std::int64_t by_us, const Command& command);
    // The lots of a preview from this position on may have other places among the ends.
    void displace(Sale& sale, std::size_t first);
    void end_burst(Sale& sale);
    // The lot has left its place in the catalogue: it has a new number or end, or is over.
    void reorder(Auction& auction, const std::string& lot_number);

    // Outages and the clock (decisions/outages.cpp, decisions/clock.cpp).
    // These two move sales and note the outage. They return how far each lot must move.
    using LotMoves = std::map<AuctionId, std::int64_t>;
    LotMoves give_time_back(const GiveTimeBack& outage);
    // The clock has been set back by this time, to before the end of the last outage.
    LotMoves take_time_back(std::int64_t step_us);
    // Also adds the act to the lot's journal.
    void move_lot(Auction& auction, std::int64_t by_us, std::string entered_by = {});
    // Changes the offset of the auction's own clock.
    void shift_clock(Auction& auction, std::int64_t change_us);

    // Live lots (decisions/live.cpp). The acts have been checked.
    void apply_live(Auction& auction, const LiveMove& move);
    void finish_called_lots(const Sale& sale, const std::string& clerk);

    // Copies of sold lots (decisions/copies.cpp).
    Auction& make_copy(Sale& sale, const Auction& original, Money price);
    void pass_out(Sale& sale, Auction& original, const LiveMove& move, const std::string& clerk);
    void void_last_copy(Sale& sale, Auction& original, const Command& command);
    void correct_copy(Auction& copy, const CorrectAuction& correct, const std::string& clerk);

    BidOutcome decide_bid(Auction& auction, const Offer& offer, const Command& command);
    template <class ApplyRules>
    BidOutcome decide_by_rules(Auction& auction, const std::string& bidder,
                               std::optional<std::int64_t> affordable_units,
                               OutcomeCode without_rules, ApplyRules action);
    Outcome vote_to_close(AuctionId id);
    // The command lacks the vote of a participant, or its votes do not hold any more.
    std::optional<Outcome> refusal_by_votes(const Command& command) const;
    // Records the decision that follows from the outcome. REQUIRES: the command has a ballot
    void record_decision(const Command& command, const Applied& applied);
    void add_act(Auction& auction, Action action, std::string entered_by = {});
    Receipt append_to_journal(Auction& auction, const JournalAct& act);
    void add_receipt_key(const Command& command);

    AuctionId next_id();
    CreateAuction in_log_time(CreateAuction create) const;
    // `sale` is null, or has a place for the lot.
    Outcome make_auction(AuctionId id, const CreateAuction& create, const Sale* sale = nullptr,
                         bool has_own_end = false);
    void open_if_due(Auction& auction);
    void end_auction(Auction& auction, AuctionStatus status);

    // Adds an event for the caller of apply().
    void add_event(Event::Type type, const Auction& auction, std::size_t bid_number = 0);
    // The end has moved, and no bid has caused that.
    void add_end_event(const Auction& auction);
    // Adds an event for each bid from the number `first` on.
    void add_bid_events(const Auction& auction, std::size_t first);

    // Adds the auction to the sums of the accounts and its sale (sign 1), or subtracts it (-1).
    void count(const Auction& auction, int sign);

    // The auction opens and ends by itself, unless it is locked.
    void watch(const Auction& auction);
    void insert(std::unique_ptr<Auction> auction);
    void lock_prepared(const Decoder& in);
    // The end of a snapshot: members of the book that are numbered fields (format/codec.h).
    static void numbered_fields(auto& book, auto& codec);

    AuctionTable auctions_;
    std::int64_t ended_bids_ = 0;  // of the auctions that are over
    FirstOutcomes outcomes_;
    TransactionTable transactions_;
    AuctionId last_id_ = 0;  // the highest one in use
    std::uint64_t last_index_ = 0;
    std::int64_t time_us_ = 0;
    PublicClock clock_;
    std::uint8_t rules_version_ = 0;
    DailyHeads daily_heads_;
    SettingsTable settings_;
    std::map<Digest, std::uint64_t> removed_images_;
    AccountTable accounts_;
    SaleTable sales_;
    Billing billing_;
    MessageTable messages_;
    std::map<std::uint64_t, std::string> generations_;
    LastRestore restore_;
    LastOutage outage_;
    std::vector<ReceiptKey> receipt_keys_;
    // These two are of the command that apply() is applying.
    std::vector<BookEvent> events_;
    // For the journal: LiveMove::voids, or OfferLot::passed_over.
    std::vector<std::string> excluded_bidders_;
    std::string line_buffer_;  // for append_act(); not part of the state
};

}  // namespace gavel::auction
