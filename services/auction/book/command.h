#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/base/crypto.h"
#include "services/auction/book/actions/announcement_action.h"
#include "services/auction/book/actions/card_actions.h"
#include "services/auction/book/actions/item_actions.h"
#include "services/auction/book/actions/ledger_actions.h"
#include "services/auction/book/actions/seat_actions.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/format/version.h"
#include "services/auction/book/outcome.h"
#include "services/auction/book/sale/sale.h"
#include "services/contract/account.h"
#include "services/contract/house_setup.h"
#include "services/contract/limits.h"
#include "services/contract/notice.h"

namespace gavel::auction {

struct CreateAuction {
    std::string name;
    std::optional<std::string> description;
    Money starting_bid;
    std::int64_t duration_seconds = 0;
    // No value for a plain auction. Otherwise at least one rule is not its default.
    Boxed<AuctionRules> rules = {};
    // With rules: limits::seed_bytes random bytes, from which the journal derives the salts of its
    // commitments (journal.h). "" in entries from before there were receipts.
    std::string seed = {};
    std::int64_t closes_at_us = 0;  // Unix time; then the duration is 0. 0: see the duration
    LotDetails details = {};
    bool needs_account = false;  // set by the log's owner, see Auction::needs_account
    // 0: none. With a sale it has rules, which have the sale's currency and no opening time.
    SaleId sale_id = 0;
    std::string lot_number = {};  // in the sale; "": the next one
    AuctionId relists = 0;        // the ended lot whose object this one sells again; 0: none
    bool sells_twice = false;     // also if may_sell_twice()
    bool operator==(const CreateAuction&) const = default;
};

// The house corrects a slip in public (rules/correction.h).
struct CorrectAuction {
    AuctionId auction_id = 0;
    CorrectionKind kind = CorrectionKind::amend;
    CorrectionReason reason = CorrectionReason::other;
    std::string bidder = {};          // void_bid, award
    bool all = false;                 // void_bid: all offers of the bidder, not only the latest
    std::optional<Money> price = {};  // award
    // award: also below the public price, while the reserve is not met, or above the bidder's
    // limit.
    bool force = false;
    // amend: has at most name, description, category, images, closes_at_us, reserve and seed.
    Boxed<EditAuction> amendment = {};
    // award: the price is a bid against the leader of an open lot, and the better bid wins. A
    // journal has it only if there was such a leader.
    bool competes = false;
    bool holds_price = false;  // amend, only in journals: as in SteerLot
    bool sells_twice = false;  // award, not in journals: as in CreateAuction
    bool operator==(const CorrectAuction&) const = default;
};

struct PlaceBid {
    AuctionId auction_id = 0;
    std::string bidder;
    Money amount;
    bool is_maximum = false;  // the amount is the bidder's maximum, and secret
    bool operator==(const PlaceBid&) const = default;
};

// Several bids on one auction, decided in this order.
struct PlaceBids {
    AuctionId auction_id = 0;
    std::vector<Offer> offers;  // without times
    bool operator==(const PlaceBids&) const = default;
};

struct CloseAuction {
    AuctionId auction_id = 0;
    bool operator==(const CloseAuction&) const = default;
};

// Buys the auction at its buy_now_price, or at the current price of a Dutch auction.
struct BuyNow {
    AuctionId auction_id = 0;
    std::string bidder;
    // The highest price that the bidder accepts. No value: any price that was not raised.
    std::optional<Money> ceiling = {};
    bool operator==(const BuyNow&) const = default;
};

// Retracts the bids of this bidder, as many as the rules allow.
struct RetractBids {
    AuctionId auction_id = 0;
    std::string bidder;
    bool operator==(const RetractBids&) const = default;
};

// An operator ends the auction without a winner.
struct CancelAuction {
    AuctionId auction_id = 0;
    bool operator==(const CancelAuction&) const = default;
};

// An operator moves the end of all open auctions that have one, and takes falling prices back. An
// auction whose end has passed, but which has not ended yet, gets this time from now on.
struct ExtendAuctions {
    std::int64_t seconds = 0;  // 1 to limits::max_extension_seconds
    bool operator==(const ExtendAuctions&) const = default;
};

// The owner of the log appends this when an outage is over (decisions/outages.h). Both members are
// the log time at which it began; 0 leaves those lots out.
struct GiveTimeBack {
    std::int64_t direct_since_us = 0;   // for the lots that need no gateway
    std::int64_t gateway_since_us = 0;  // for all other lots, and for sales
    bool operator==(const GiveTimeBack&) const = default;
};

// Moves all times of one lot by the same amount. It is an act of journals, which other commands
// add.
struct MoveLot {
    AuctionId auction_id = 0;
    std::int64_t by_us = 0;  // negative: earlier
    bool operator==(const MoveLot&) const = default;
};

// The house marks the lots of auctions as paid and collected, or takes the marks back. Marks that
// are absent stay. Those of a sale's lots are private, in its ledger.
struct MarkSettlement {
    std::vector<AuctionId> auctions;  // at most limits::max_marked_auctions; none in journals
    std::optional<bool> paid = {};
    std::optional<bool> collected = {};
    std::string bidder = {};  // who must have won all of them; "": anybody
    bool operator==(const MarkSettlement&) const = default;
};

// The house offers the lot of an auction that is over to the next bidder (LotOffer).
struct OfferLot {
    AuctionId auction_id = 0;
    std::string bidder;
    std::int64_t seconds = limits::lot_offer_seconds;  // at most limits::max_lot_offer_seconds
    std::optional<Money> price = {};                   // no value: the bidder's own highest bid
    // Only in journals: bidders_to_pass_over(), since a proof is checked without the accounts.
    std::vector<std::string> passed_over = {};
    // These two are not in journals.
    bool force = false;        // also below the reserve
    bool sells_twice = false;  // as in CreateAuction
    bool operator==(const OfferLot&) const = default;
};

// The bidder accepts or declines an offer of the lot.
struct AnswerLotOffer {
    AuctionId auction_id = 0;
    std::string bidder;
    bool accepts = false;
    std::optional<Money> ceiling = {};  // as in BuyNow
    bool operator==(const AnswerLotOffer&) const = default;
};

// The owner of the log appends this before a command of the house about an auction that has left
// the book: it brings the auction back, as the archive has it. Ignored if the book has the auction.
struct RecallAuction {
    std::string state;  // LeftAuction::state
    bool operator==(const RecallAuction&) const = default;
};

// Brings a piece of a ledger back from the archive, since the whole may not fit into a record. A
// piece is ignored unless it continues those before it.
struct RecallLedger {
    SaleId sale_id = 0;
    std::uint64_t left_at = 0;  // of the LeftAuction
    std::uint64_t offset = 0;   // in its state
    std::string piece;
    bool operator==(const RecallLedger&) const = default;
};

// The owner of the log appends this when an auction or a sale opens or ends by itself.
struct ExpireAuction {
    AuctionId auction_id = 0;
    bool operator==(const ExpireAuction&) const = default;
};

// The owner of the log appends this when the offset between log time and Unix time has changed
// (common/log/log_clock.h).
struct SetClockOffset {
    std::int64_t offset_us = 0;   // Unix time minus log time, from now on
    std::int64_t started_us = 0;  // log time at which the owner's process started
    bool is_outage = false;       // bidders get back the time that the clock has skipped
    bool operator==(const SetClockOffset&) const = default;
};

// What the auction service knew of a transaction when it voted to commit. The coordinator returns
// it with the decision, so that any later owner of the log can carry that out.
struct Ballot {
    enum class Kind : std::uint8_t { create, edit, close };
    std::string transaction;  // the coordinator's id; 1 to limits::max_transaction_id_bytes
    Kind kind = Kind::create;
    AuctionId lot = 0;                           // 0 for a create
    std::string name = {};                       // of the lot
    std::vector<std::string> participants = {};  // that vote; at most limits::max_participants
    std::int64_t began_us = 0;                   // log time
    std::int64_t deadline_us = 0;                // log time; a later commit is refused
    std::uint32_t edits = 0;                     // edit_count() of the lot
    std::uint64_t key_hash = 0;                  // TransactionTable::key_hash() of the command
    bool operator==(const Ballot&) const = default;
};

// Records a transaction as pending before an added participant is asked for its vote, so that this
// participant learns the decision even if the coordinator fails. It locks nothing. The commit is a
// command with Command::ballot.
struct BeginTransaction {
    Ballot ballot;
    bool operator==(const BeginTransaction&) const = default;
};

// The vote of the auction service in the logs of releases up to 0.7: the action is
// checked and stored, its lot is locked, and it takes effect with CommitTransaction.
struct PrepareTransaction {
    std::string transaction;  // the coordinator's id; 1 to limits::max_transaction_id_bytes
    std::variant<CreateAuction, CloseAuction> action;
    // The log's owner aborts the transaction if there is no decision this long after the prepare.
    std::int64_t vote_time_us = 0;
    std::vector<std::string> participants = {};  // that vote; at most limits::max_participants
    // Before version 6 of the rules: the coordinator's Unix time. Otherwise 0.
    std::int64_t began_us = 0;
    bool operator==(const PrepareTransaction&) const = default;
};

struct CommitTransaction {
    std::string transaction;
    bool operator==(const CommitTransaction&) const = default;
};

struct AbortTransaction {
    std::string transaction;
    // For operators.
    std::string reason = {};
    std::string refused_by = {};           // the participant that voted against it; "": none
    std::vector<std::string> agreed = {};  // the participants that had voted for it
    Boxed<Ballot> ballot = {};             // describes a transaction that is not in the log yet
    bool operator==(const AbortTransaction&) const = default;
};

// All participants of a committed transaction have acknowledged the decision, so coordinators need
// not repeat it.
struct FinishTransaction {
    std::string transaction;
    std::vector<std::string> acknowledged = {};
    bool operator==(const FinishTransaction&) const = default;
};

// Stores a text under a name for other services (SettingsTable).
struct SetSetting {
    // With `merged`, the setting is a JSON object, and the value a patch of it (RFC 7396).
    enum class When : std::uint8_t { always = 0, is_new = 1, exists = 2, merged = 3 };
    std::string name;          // 1 to limits::max_setting_name_bytes
    std::string value;         // at most limits::max_profile_bytes; "" deletes the setting
    When when = When::always;  // otherwise the command is ignored
    bool operator==(const SetSetting&) const = default;
};

// Removes an image for ever: no node serves it, and it cannot be uploaded again. It need not
// exist.
struct RemoveImage {
    Digest sha256{};
    bool operator==(const RemoveImage&) const = default;
};

// ---- Sales -------------------------------------------------------------------------------------

struct CreateSale {
    SaleDetails details;
    bool operator==(const CreateSale&) const = default;
};

// Changes the state of a sale and of all its lots.
struct SteerSale {
    SaleId sale_id = 0;
    SaleStep step = SaleStep::open;  // not move_end
    // With close: only the lots that are not live end, and the sale keeps its state.
    bool is_of_timed_lots = false;
    // With discard: only this lot is discarded, and its number becomes free.
    AuctionId removed_lot = 0;
    bool operator==(const SteerSale&) const = default;
};

// The part of a change of a sale that concerns one lot. No client sends it: it is the act in the
// lot's journal, and the check of a proof applies it.
struct SteerLot {
    AuctionId auction_id = 0;
    SaleStep step = SaleStep::open;  // not close, whose act is CloseAuction
    std::int64_t end_us = 0;         // open, move_end: log time; 0: none
    // move_end: a paused falling price stays. Before format 21 it fell by the time of the pause.
    bool holds_price = false;
    bool operator==(const SteerLot&) const = default;
};

// An act of the clerk on a live lot.
struct ActLive {
    AuctionId auction_id = 0;
    std::uint64_t sequence = 0;  // the lot's, as the clerk has seen it; 0 for `open`
    LiveMove move = {.act = LiveAct::open};
    bool operator==(const ActLive&) const = default;
};

// Adds a copy of a sold lot to its sale, and sells or offers it to another bidder.
struct CopyLot {
    AuctionId auction_id = 0;
    std::string bidder;
    std::optional<Money> price = {};  // no value: the bidder's own highest bid
    std::int64_t offer_seconds = 0;   // 0: it is sold at once
    bool force = false;               // also above the bidder's limit, or below the reserve
    bool operator==(const CopyLot&) const = default;
};

// Adds or changes entries of the guest list, all or none.
struct ChangeGuests {
    SaleId sale_id = 0;
    // At most limits::max_changed_guests, one for each account.
    std::vector<GuestChange> changes = {};
    bool operator==(const ChangeGuests&) const = default;
};

struct AcceptTerms {
    SaleId sale_id = 0;
    std::string bidder;
    // The SHA-256 of the text. With any other than the sale's, the outcome is `changed`.
    Digest terms{};
    bool operator==(const AcceptTerms&) const = default;
};

// ---- Accounts ----------------------------------------------------------------------------------

// The limit of an account that may spend any amount.
inline constexpr std::int64_t any_amount = limits::max_committed_units;

// What an account may do.
struct AccountRights {
    Role role = Role::bidder;
    // The most that it may spend in total, in units of Money: at most limits::max_money_units, or
    // any_amount.
    std::int64_t limit_units = 0;
    // Nobody has chosen the limit. It is any_amount, but a sale's `guest_limit` takes its place.
    bool follows_sale = false;
    SaleId sale_id = 0;  // the limit counts only in this sale and in rehearsals; 0: everywhere

    std::int64_t units_outside_sales() const { return sale_id == 0 ? limit_units : 0; }
    bool operator==(const AccountRights&) const = default;
};

// A secret that identifies the caller of a request as an account. The log has only its SHA-256.
enum class CredentialKind : std::uint8_t {
    link,    // is redeemed for a cookie
    cookie,  // of a browser
    token,   // of a program
};

// The first eight bytes of a credential's SHA-256, which identify it for people.
using CredentialId = std::uint64_t;

// Creates accounts, which get the next free numbers.
struct CreateAccounts {
    std::uint32_t count = 1;  // 1 to limits::max_new_accounts
    AccountRights rights;
    std::vector<Digest> links = {};         // none, or a link for each account, which works once
    std::int64_t lifetime_us = 0;           // of the links
    std::vector<std::string> paddles = {};  // none, or one for each account; "": the default
    bool operator==(const CreateAccounts&) const = default;
};

// Changes the given properties of an account. A deleted account has no credentials and no record,
// and stays deleted. A suspension ends the account's sessions. Links that give staff rights end
// when their maker is no longer an active operator.
struct SetAccount {
    AccountNumber account = 0;
    std::optional<Role> role = std::nullopt;
    std::optional<AccountState> state = std::nullopt;
    std::optional<std::int64_t> limit_units = std::nullopt;
    std::optional<std::string> paddle = std::nullopt;  // "": the default
    bool operator==(const SetAccount&) const = default;
};

// Two guests' accounts belong to one person, who keeps `into` (merging/README.md).
struct MergeAccounts {
    AccountNumber account = 0;
    AccountNumber into = 0;
    bool operator==(const MergeAccounts&) const = default;
};

struct AddCredential {
    Digest sha256{};
    CredentialKind kind = CredentialKind::link;  // no cookie: only RedeemLink adds those
    // house_account: the link creates an account with these rights at each use.
    AccountNumber account = house_account;
    AccountRights rights = {};
    std::uint32_t uses = 1;  // of a link; 1 to limits::max_link_uses
    std::int64_t lifetime_us = 0;
    bool replaces_links = false;  // the account's unused links end, also the mailed ones
    bool is_for_bidding = false;  // see Credential
    bool is_proved = false;       // likewise
    // Account::revocations when the person proved her identity. If it has changed since, the
    // outcome is `link_used`.
    std::optional<std::uint32_t> if_revocations = {};
    bool is_from_code = false;  // see Credential
    std::uint64_t origin = 0;   // likewise
    bool operator==(const AddCredential&) const = default;
};

struct RevokeCredentials {
    AccountNumber account = house_account;
    CredentialId id = 0;  // 0: all of the account, and its mailed links
    bool operator==(const RevokeCredentials&) const = default;
};

// Counts a use of the link and adds the cookie to its account, so a link that works once signs in
// one person.
struct RedeemLink {
    Digest link{};
    Digest cookie{};
    bool operator==(const RedeemLink&) const = default;
};

// Notes the use of a link that was sent by e-mail, so that it works once. The accounts service has
// checked its seal. The log does not know unused ones, so strangers who ask for mails cannot fill
// it.
struct UseMailedLink {
    AccountNumber account = house_account;
    std::uint32_t revocations = 0;  // of the account when the link was made
    Digest link{};
    Digest cookie{};               // the link can be used again for this one
    std::int64_t lifetime_us = 0;  // that the link has left
    bool operator==(const UseMailedLink&) const = default;
};

// The owner of the log appends this when it requires accounts, and an auction that is not over does
// not: all of them get Auction::needs_account.
struct RequireAccounts {
    bool operator==(const RequireAccounts&) const = default;
};

// Gives accounts new records (attachments/people.h), all or none.
struct ChangePeople {
    struct Change {
        AccountNumber account = house_account;  // house_account: a new bidder with the limit 0
        Digest record{};
        bool has_new_address = false;  // the account's mailed links end
        bool lacks_name = false;       // the record contains no name; from format 28 on
        // The former address was a stranger's, so the credentials and consents of the account end,
        // and the mailed links of all its numbers. From format 31 on. From format 32 on, it also
        // no longer counts as invited to any sale.
        bool ends_access = false;
        bool has_new_postal_address = false;  // from format 35 on
        bool operator==(const Change&) const = default;
    };
    // AccountTable::people_version() of the records that the sender has compared the new ones with.
    // With any other version the outcome is `changed`. So the log needs no hash of an address to
    // keep addresses unique.
    std::uint64_t version = 0;
    std::vector<Change> changes = {};  // at most limits::max_changed_people
    bool ends_upgrade = false;         // the log has the people of release 0.2 now
    bool operator==(const ChangePeople&) const = default;
};

// Replaces all that the page Setup keeps in the log.
struct ChangeSetup {
    // As in ChangePeople, since the secrets are a record too: that of house_account.
    std::uint64_t version = 0;
    HouseSetup setup = {};
    Digest secrets{};                   // all zeros: there are none
    std::vector<Digest> sessions = {};  // the cookies that came from setup links, the oldest first
    bool operator==(const ChangeSetup&) const = default;
};

// Queues a message that follows from no event, for each of the accounts (MessageTable).
struct QueueMessages {
    Notice::Kind kind = Notice::Kind::unpaid;
    std::vector<AccountNumber> accounts = {};  // at most limits::max_queued_recipients
    bool operator==(const QueueMessages&) const = default;
};

// `gavel restore` appends this. The entries from here on differ from those that the backed-up log
// got after the backup, so their events and states must have other ids.
struct BeginGeneration {
    std::string id;              // limits::generation_digits random hex digits
    bool waits = false;          // the house waits until FinishRestore
    std::int64_t backup_us = 0;  // Unix time; 0: that of the last command
    bool operator==(const BeginGeneration&) const = default;
};

// An operator confirms the last restore, which ends the wait. The book fills in absent values with
// its proposals. A repetition changes nothing, except that it can confirm the desk's payments.
struct FinishRestore {
    std::optional<std::uint64_t> last_number = {};    // as in SkipInvoiceNumbers
    std::optional<std::int64_t> extend_seconds = {};  // as in ExtendAuctions, or 0
    bool sends_mails = false;                         // those that have waited
    bool has_desk_payments = false;                   // as ConfirmRestore states it
    bool operator==(const FinishRestore&) const = default;
};

// Makes Command::key_secret the key that signs bid receipts.
struct AddReceiptKey {
    bool replaces = false;  // false: only if the house has no key yet
    bool operator==(const AddReceiptKey&) const = default;
};

// Has no effect but to store a number under its idempotency key. A gateway notes in this way that
// a request of several steps has begun, and that it has succeeded.
struct NoteRequest {
    std::int64_t note = 0;  // not part of the fingerprint, so a repetition reads the first one
    std::uint64_t credential = 0;  // the id of the only one that may repeat the request; 0: any
    bool operator==(const NoteRequest&) const = default;
};

// ---- The command -------------------------------------------------------------------------------

using KeyHash = std::array<std::uint64_t, 2>;

// A client's key for a write (IETF draft-ietf-httpapi-idempotency-key-header). It is part of the
// command, so every node with the log has the first outcome.
struct IdempotencyKey {
    std::string scope;  // method, path and caller; the same key in another scope is a different key
    std::string key;
    std::uint64_t fingerprint = 0;  // fingerprint_of() the command
    // KeyTable::hash() of the scope and the key, if it is known. It is not stored.
    std::optional<KeyHash> hash = {};

    bool operator==(const IdempotencyKey& other) const {
        return scope == other.scope && key == other.key && fingerprint == other.fingerprint;
    }
};

// A key that a gateway adds, so that it can repeat a request whose answer was lost (Ongaro's
// thesis, section 6.3).
struct SessionKey {
    std::uint64_t session = 0;  // random, one for each start of a gateway
    std::uint64_t serial = 0;   // rises with each request of the session
    // The lowest serial without an answer, `serial` at most. Outcomes below it can be forgotten.
    std::uint64_t low = 0;
    std::uint64_t fingerprint = 0;  // of the request
    bool operator==(const SessionKey&) const = default;
};

using ActionVariant = std::variant<
    CreateAuction, PlaceBid, PlaceBids, CloseAuction, ExpireAuction, PrepareTransaction,
    CommitTransaction, AbortTransaction, BuyNow, RetractBids, CancelAuction, SetClockOffset,
    FinishTransaction, SetSetting, CreateAccounts, SetAccount, AddCredential, RevokeCredentials,
    RedeemLink, ExtendAuctions, EditAuction, RemoveImage, MarkSettlement, OfferLot, AnswerLotOffer,
    RecallAuction, UseMailedLink, RequireAccounts, ChangePeople, QueueMessages, BeginGeneration,
    CorrectAuction, CreateSale, EditSale, SteerSale, SteerLot, AcceptTerms, AddInvoiceLine,
    RemoveInvoiceLine, IssueInvoices, RecordPayment, SetPartyTerms, SkipInvoiceNumbers,
    RecallLedger, ActLive, SetItem, PlaceOrder, VoidOrder, MergeAccounts, StartCheckout, RefundCard,
    CardFact, GiveUpRefund, ChangeGuests, CopyLot, SaveCard, RemoveCard, ConsentToCharges,
    ChargeCards, GiveUpCharges, AssignPayment, ConfirmRestore, AddReceiptKey, ChangeSetup,
    FinishRestore, NoteRequest, ChangeDelivery, SendAnnouncement, ReleaseTickets, ChangeSeats,
    RecordArrival, UndoPayment, GiveTimeBack, MoveLot, DecideRefunds, BeginTransaction>;

// Only command.cpp compiles these members, which have a branch for each alternative.
struct Action : ActionVariant {
    using ActionVariant::ActionVariant;
    Action();
    Action(const Action& other);
    Action(Action&& other) noexcept;
    Action& operator=(const Action& other);
    Action& operator=(Action&& other) noexcept;
    ~Action();
    bool operator==(const Action& other) const;
};

// A request to change the book, with everything that its effect depends on, including the time.
struct Command {
    // The version of the rules that apply to the command: an old entry of the log keeps its effect.
    // 2: transactions
    // 3: AuctionRules
    // 4: journals and receipts
    // 5: conditions (`unchanged_since`), corrections of the clock
    // 6: details of transactions; the log's owner aborts transactions without a decision
    // 7: settings
    // 8: accounts
    // 9: extension of all auctions
    // 10: images, categories, exact ends, edits
    // 11: settlements
    // 12: the archive
    // 13: shorter journals in snapshots
    // From 17 on it is the version of the format (format/version.h).
    static constexpr std::uint8_t current_rules_version = format_version;
    // Those of the previous release. Older nodes are refused, so no new command has older rules.
    static constexpr std::uint8_t oldest_rules_in_cluster = 36;
    static constexpr std::uint8_t rules_with_receipts = 4;
    static constexpr std::uint8_t rules_with_conditions = 5;
    static constexpr std::uint8_t rules_with_records = 6;
    static constexpr std::uint8_t rules_with_accounts = 8;
    static constexpr std::uint8_t rules_with_edits = 10;
    static constexpr std::uint8_t rules_with_settlements = 11;
    static constexpr std::uint8_t rules_with_archive = 12;
    static constexpr std::uint8_t rules_with_short_journals = 13;
    static constexpr std::uint8_t rules_with_people = 18;
    static constexpr std::uint8_t rules_with_sales = 19;
    static constexpr std::uint8_t rules_with_packing = 19;  // of keys, bids and acts
    static constexpr std::uint8_t rules_with_large_sales = 20;
    static constexpr std::uint8_t rules_with_complete_documents = 21;
    static constexpr std::uint8_t rules_with_strict_corrections = 21;
    static constexpr std::uint8_t rules_with_stored_ledgers = 21;
    static constexpr std::uint8_t rules_with_gift_receipts = 22;
    static constexpr std::uint8_t rules_with_strict_live_acts = 22;
    static constexpr std::uint8_t rules_with_dated_cards = 22;
    static constexpr std::uint8_t rules_with_guests = 23;
    static constexpr std::uint8_t rules_with_copies = 23;
    static constexpr std::uint8_t rules_with_long_profiles = 24;
    static constexpr std::uint8_t rules_with_saved_cards = 25;
    static constexpr std::uint8_t rules_with_signed_receipts = 26;
    static constexpr std::uint8_t rules_with_allocated_payments = 28;
    static constexpr std::uint8_t rules_with_card_states = 28;
    static constexpr std::uint8_t rules_with_absorbed_discounts = 28;
    static constexpr std::uint8_t rules_with_separate_receipts = 28;
    static constexpr std::uint8_t rules_with_persons = 28;  // see tables/person.h
    static constexpr std::uint8_t rules_with_marked_copies = 28;
    static constexpr std::uint8_t rules_with_bill_marks = 29;
    static constexpr std::uint8_t rules_with_restore_wait = 29;
    static constexpr std::uint8_t rules_with_refund_messages = 30;  // and those about disputes
    static constexpr std::uint8_t rules_with_ordered_revocations = 32;
    static constexpr std::uint8_t rules_with_seats = 33;  // and purchases, and tickets' mails
    static constexpr std::uint8_t rules_with_invoiced_charges = 31;
    static constexpr std::uint8_t rules_with_undone_payments = 32;
    static constexpr std::uint8_t rules_with_awaited_postage = 32;  // by a merge or a charge
    static constexpr std::uint8_t rules_with_kept_refund_marks = 31;
    static constexpr std::uint8_t rules_with_kept_deadlines = 34;  // of decided transactions
    static constexpr std::uint8_t rules_with_one_allocation = 35;
    static constexpr std::uint8_t rules_with_acts = 35;  // of the desk; see invoices/undoing.h
    static constexpr std::uint8_t rules_with_offset_gifts = 35;
    static constexpr std::uint8_t rules_with_archived_raised = 35;
    static constexpr std::uint8_t rules_with_event_ends = 35;  // and guests who are coming
    static constexpr std::uint8_t rules_of_0_8 = 36;           // all that version.h lists for it
    static constexpr std::uint8_t rules_of_0_9 = 37;           // likewise

    // The log's owner sets it to a version that all nodes know (AuctionHouse::rules_version()).
    std::uint8_t rules_version = current_rules_version;
    std::int64_t time_us = 0;  // log time; the log's owner sets it when it appends the command
    // At most one of the two keys. The key of a prepare gets the outcome of the commit.
    std::optional<IdempotencyKey> idempotency = std::nullopt;
    std::optional<SessionKey> session = std::nullopt;
    // The account whose credential the request had, like "#42"; "#0" is the house. Before version
    // 8: a bidder with a token. The bidder in an action can be another one.
    std::optional<std::string> caller = std::nullopt;
    // The command has no effect if its auction or party has changed after this entry of the log.
    std::optional<std::uint64_t> unchanged_since = std::nullopt;
    // The log's owner has searched the batches of keys below this number (KeyTable), and none of
    // them has `idempotency`.
    std::uint64_t searched_batches = 0;
    // limits::seed_bytes random bytes for a new ReceiptKey, or "". The log's owner adds them to an
    // AddReceiptKey, and to every command while the book has no key. So the first key needs no
    // entry of its own, and every backup with a lot has it.
    std::string key_secret = {};
    // The command has no effect if this credential of its caller has ended; 0: no condition.
    CredentialId if_credential = 0;
    // The command is the commit of this transaction. If the book refuses it, the transaction is
    // aborted.
    Boxed<Ballot> ballot = {};
    Action action;
    bool operator==(const Command&) const = default;
};

// Calls `visit` with the action; for a prepare, with the action that it prepares.
template <class Visit>
auto visit_requested(const Action& action, Visit visit) {
    const auto* const prepare = std::get_if<PrepareTransaction>(&action);
    return prepare != nullptr ? std::visit(visit, prepare->action) : std::visit(visit, action);
}

// The auction that the action names, or 0, which is no id.
AuctionId auction_of(const Action& action);

// Nothing for an action on which no participant votes.
std::optional<Ballot::Kind> voted_kind(const Action& action);

// The outcome that the action had, from one that was stored under its key. Stored outcomes have
// `sale_id` and `affected` in the places of `auction_id` and `bid_count` (format/encoding.h).
Outcome restored_outcome(Outcome stored, const Action& action);

// These five functions are in format/record.cpp.

// The first version that has this action, with all fields that it uses.
std::uint8_t first_rules_version(const Action& action);

// A hash by which a repeated request is recognised. Ignores the notation of amounts, and what the
// log's owner adds to it. The fingerprint of a prepare is that of its action.
std::uint64_t fingerprint_of(const Action& action);

// The record of a command in the log. Equal commands have equal records.
// REQUIRES: command.rules_version >= first_rules_version(command.action)
std::string encode(const Command& command);
// The record of a command that has only an action.
std::string encode(const Action& action, std::uint8_t rules_version);
// Throws MalformedBytes for a record that encode() cannot have written.
Command decode(std::string_view record);

}  // namespace gavel::auction
