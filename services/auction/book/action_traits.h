#pragma once

#include <cstdint>

#include "services/auction/book/command.h"

// Each action's part in admission, idempotency, journals and the archive. An action without a row
// here does not compile, nor does one without its record (format/record.cpp), its rights
// (api/authorization.cpp) or its effect (AuctionBook::decide()).
namespace gavel::auction {

// Which refusals the log's owner returns at once, without appending an entry (house/admission.h).
enum class Admission : std::uint8_t {
    always,              // none: the book decides
    needs_auction,       // the auction does not exist
    needs_open_auction,  // also: it is over, or the action's refusal_of() in admission.cpp says so
    needs_limit,         // refusals of accounts with the limit 0, which any stranger can create
};

// The sender to whom an idempotency key belongs if the caller has no account (api/idempotency.h).
enum class KeyOwner : std::uint8_t { client, bidder };

// The action's line in the journal of its auction (journal/journal_line.cpp).
enum class Line : std::uint8_t {
    none,
    first,      // written from the new auction
    own,        // with the state of the auction after it
    after_end,  // likewise, but without the result of the bids, which it does not change
};

// The ledger that must be recalled from the archive before the action is decided
// (decisions/ledger_archive.cpp).
enum class NeededLedger : std::uint8_t {
    none,     // also for an action on a lot, since a ledger stays in the book as long as its lots
    of_sale,  // that of the action's `sale_id`
    of_lot,   // that of the lot in the action's `state`
};

class ActionTraits {
  public:
    constexpr ActionTraits(const char* of_name, Admission of_admission, const char* of_key_path,
                           KeyOwner of_key_owner, Line of_line, NeededLedger of_ledger)
        : name(of_name),
          admission(of_admission),
          key_path(of_key_path),
          key_owner(of_key_owner),
          line(of_line),
          ledger(of_ledger) {}

    const char* name;  // of the type, for the page Status
    Admission admission;
    // The path in the scope of an idempotency key. Scopes are stored, so these paths must never
    // change. "" means /auctions, any other text is appended to /auctions/ID, and null means the
    // path of the request.
    const char* key_path;
    KeyOwner key_owner;
    Line line;
    NeededLedger ledger;

    constexpr bool is_act() const { return line == Line::own || line == Line::after_end; }
};

template <class T>
constexpr ActionTraits traits_row(const T*) = delete;

// clang-format off
#define GAVEL_ACTION(Type, admission, key_path, key_owner, line, ledger)                \
    constexpr ActionTraits traits_row(const Type*) {                                    \
        return {#Type, Admission::admission, key_path, KeyOwner::key_owner, Line::line, \
                NeededLedger::ledger};                                                  \
    }

//           action              admission           key's path    key's owner  line       ledger
GAVEL_ACTION(CreateAuction,      always,             "",           client,      first,     none)
GAVEL_ACTION(EditAuction,        needs_open_auction, "/edit",      client,      own,       none)
GAVEL_ACTION(PlaceBid,           needs_open_auction, "/bid",       bidder,      own,       none)
GAVEL_ACTION(PlaceBids,          needs_open_auction, "/bids/bulk", client,      own,       none)
GAVEL_ACTION(BuyNow,             needs_open_auction, "/buy_now",   bidder,      own,       none)
GAVEL_ACTION(RetractBids,        needs_open_auction, "/retract",   bidder,      own,       none)
GAVEL_ACTION(CloseAuction,       needs_auction,      "/close",     client,      own,       none)
GAVEL_ACTION(CancelAuction,      needs_auction,      "/cancel",    client,      own,       none)
GAVEL_ACTION(ActLive,            needs_auction,      nullptr,      client,      own,       none)
GAVEL_ACTION(ExpireAuction,      always,             nullptr,      client,      own,       none)
GAVEL_ACTION(ExtendAuctions,     always,             nullptr,      client,      own,       none)
GAVEL_ACTION(SetClockOffset,     always,             nullptr,      client,      own,       none)
GAVEL_ACTION(GiveTimeBack,       always,             nullptr,      client,      none,      none)
GAVEL_ACTION(MoveLot,            always,             nullptr,      client,      own,       none)
GAVEL_ACTION(MarkSettlement,     always,             nullptr,      client,      after_end, none)
GAVEL_ACTION(OfferLot,           always,             nullptr,      client,      after_end, none)
GAVEL_ACTION(AnswerLotOffer,     needs_limit,        nullptr,      bidder,      after_end, none)
GAVEL_ACTION(CorrectAuction,     always,             nullptr,      client,      after_end, none)
GAVEL_ACTION(SteerLot,           always,             nullptr,      client,      after_end, none)
GAVEL_ACTION(CreateSale,         always,             nullptr,      client,      none,      none)
GAVEL_ACTION(EditSale,           always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(SteerSale,          always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(AcceptTerms,        always,             nullptr,      bidder,      none,      none)
GAVEL_ACTION(ChangeGuests,       always,             nullptr,      client,      none,      none)
GAVEL_ACTION(ChangeSeats,        always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(RecordArrival,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(CopyLot,            always,             nullptr,      client,      none,      none)
GAVEL_ACTION(AddInvoiceLine,     always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(RemoveInvoiceLine,  always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(SetItem,            always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(PlaceOrder,         needs_limit,        nullptr,      client,      none,      of_sale)
GAVEL_ACTION(ReleaseTickets,     always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(VoidOrder,          always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(IssueInvoices,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(RecordPayment,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(UndoPayment,        always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(DecideRefunds,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(StartCheckout,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(RefundCard,         always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(GiveUpRefund,       always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(CardFact,           always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(AssignPayment,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(SaveCard,           always,             nullptr,      client,      none,      none)
GAVEL_ACTION(RemoveCard,         always,             nullptr,      client,      none,      none)
GAVEL_ACTION(ConsentToCharges,   always,             nullptr,      client,      none,      none)
GAVEL_ACTION(ChargeCards,        always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(GiveUpCharges,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(ConfirmRestore,     always,             nullptr,      client,      none,      none)
GAVEL_ACTION(SetPartyTerms,      always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(ChangeDelivery,     always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(SkipInvoiceNumbers, always,             nullptr,      client,      none,      none)
GAVEL_ACTION(RecallAuction,      always,             nullptr,      client,      none,      of_lot)
GAVEL_ACTION(RecallLedger,       always,             nullptr,      client,      none,      none)
// A prepare uses the admission and the key of the action that it prepares. action_of() in journal.h
// determines which act a transaction adds to the journal.
GAVEL_ACTION(PrepareTransaction, always,             nullptr,      client,      none,      none)
GAVEL_ACTION(BeginTransaction,   always,             nullptr,      client,      none,      none)
GAVEL_ACTION(CommitTransaction,  always,             nullptr,      client,      none,      none)
GAVEL_ACTION(AbortTransaction,   always,             nullptr,      client,      none,      none)
GAVEL_ACTION(FinishTransaction,  always,             nullptr,      client,      none,      none)
GAVEL_ACTION(SetSetting,         always,             nullptr,      client,      none,      none)
GAVEL_ACTION(RemoveImage,        always,             nullptr,      client,      none,      none)
GAVEL_ACTION(CreateAccounts,     always,             nullptr,      client,      none,      none)
GAVEL_ACTION(SetAccount,         always,             nullptr,      client,      none,      none)
GAVEL_ACTION(MergeAccounts,      always,             nullptr,      client,      none,      none)
GAVEL_ACTION(AddCredential,      always,             nullptr,      client,      none,      none)
GAVEL_ACTION(RevokeCredentials,  always,             nullptr,      client,      none,      none)
GAVEL_ACTION(RedeemLink,         always,             nullptr,      client,      none,      none)
GAVEL_ACTION(UseMailedLink,      always,             nullptr,      client,      none,      none)
GAVEL_ACTION(RequireAccounts,    always,             nullptr,      client,      none,      none)
GAVEL_ACTION(ChangeSetup,        always,             nullptr,      client,      none,      none)
GAVEL_ACTION(ChangePeople,       always,             nullptr,      client,      none,      none)
GAVEL_ACTION(QueueMessages,      always,             nullptr,      client,      none,      none)
GAVEL_ACTION(SendAnnouncement,   always,             nullptr,      client,      none,      of_sale)
GAVEL_ACTION(BeginGeneration,    always,             nullptr,      client,      none,      none)
GAVEL_ACTION(FinishRestore,      always,             nullptr,      client,      none,      none)
GAVEL_ACTION(AddReceiptKey,      always,             nullptr,      client,      none,      none)
GAVEL_ACTION(NoteRequest,        always,             nullptr,      client,      none,      none)
// clang-format on
#undef GAVEL_ACTION

template <class T>
inline constexpr ActionTraits traits = traits_row(static_cast<const T*>(nullptr));

ActionTraits traits_of(const Action& action);

// The command can have a condition (Command::unchanged_since).
bool takes_condition(const Action& action);

}  // namespace gavel::auction
