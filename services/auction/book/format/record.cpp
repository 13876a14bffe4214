#include <cassert>
#include <span>
#include <tuple>

#include "common/base/bytes.h"
#include "services/auction/book/action_traits.h"
#include "services/auction/book/command.h"
#include "services/auction/book/format/clock_offset.h"
#include "services/auction/book/format/encoding.h"
#include "services/auction/book/format/guest_fields.h"
#include "services/auction/book/format/setup_fields.h"

namespace gavel::auction {
namespace {

// A record of the log (codec.h) has
//
//     layout (1 byte), version (1), log time (8), Parts (1), the optional parts,
//     kind of the action (1), its fields
//
// Commands of today can be read and written in the form of each earlier version of the rules.
constexpr std::uint8_t record_layout = 1;
constexpr std::size_t usual_record_bytes = 96;

// Which optional parts a record has. At most one of the two keys.
struct Parts {
    enum : std::uint8_t {
        idempotency = 1,
        session = 2,
        ballot = 4,
        credential = 8,
        key_secret = 0x10,
        search = 0x20,
        condition = 0x40,
        caller = 0x80
    };
};

constexpr std::uint8_t version_with_callers = 3;

// The longest command of a client, a list of bids under a key, fits into an entry of the log.
constexpr std::size_t longest_offer_bytes = 4 + limits::max_bidder_bytes + 9 + 1;
constexpr std::size_t longest_head_bytes = 2 * 1024;
static_assert(longest_head_bytes + limits::max_bulk_bids * longest_offer_bytes <=
              limits::max_record_bytes);

bool has_maximums(const PlaceBids& bids) {
    return std::any_of(bids.offers.begin(), bids.offers.end(),
                       [](const auto& offer) { return offer.is_maximum; });
}

// It has an exact end, or details.
bool is_lot(const CreateAuction& create) {
    return create.closes_at_us != 0 || !create.details.is_empty();
}

struct Kind {
    std::uint8_t first_version;  // of the rules with this kind
    // Decoding starts from this action: fields() reads only the optional parts that it has.
    Action prototype;
};

template <class T>
struct KindOf {
    std::uint8_t first_version;
    T prototype;
};

template <class T>
KindOf<T> kind(std::uint8_t first_version, T prototype) {
    return {first_version, std::move(prototype)};
}

template <class T, class... Listed>
constexpr bool is_among = (std::same_as<T, Listed> || ...);

template <class... All, class... Listed>
std::vector<Kind> list_kinds(std::type_identity<std::variant<All...>>, KindOf<Listed>... listed) {
    static_assert((is_among<All, Listed...> && ...), "each action needs a kind in make_kinds()");
    return {Kind{listed.first_version, std::move(listed.prototype)}...};
}

// The kinds of actions. Records number them from 1 in this order, so a new action goes to the end.
// Creates and bids have several kinds, from before there were numbered fields; a new field needs
// none. Not inlined, because each call of kinds() would then pay for its large stack frame.
[[gnu::noinline]] std::vector<Kind> make_kinds() {
    return list_kinds(
        std::type_identity<ActionVariant>(),  //
        kind(1, CreateAuction{}), kind(1, PlaceBid{}), kind(1, PlaceBids{}),
        kind(1, CloseAuction{}), kind(1, ExpireAuction{}), kind(2, PrepareTransaction{}),
        kind(2, CommitTransaction{}), kind(2, AbortTransaction{}),
        kind(3, CreateAuction{"", {}, {}, 0, AuctionRules()}), kind(3, PlaceBid{0, "", {}, true}),
        kind(3, PlaceBids{0, {{"", {}, true}}}), kind(3, BuyNow{}), kind(3, RetractBids{}),
        kind(3, CancelAuction{}), kind(4, CreateAuction{"", {}, {}, 0, AuctionRules(), "a seed"}),
        kind(5, SetClockOffset{}), kind(6, FinishTransaction{}), kind(7, SetSetting{}),
        kind(8, CreateAccounts{}), kind(8, SetAccount{}), kind(8, AddCredential{}),
        kind(8, RevokeCredentials{}), kind(8, RedeemLink{}), kind(9, ExtendAuctions{}),
        kind(10, CreateAuction{"", {}, {}, 0, {}, "", 1}),  // is_lot()
        kind(10, EditAuction{}), kind(10, RemoveImage{}), kind(11, MarkSettlement{}),
        kind(11, OfferLot{}), kind(11, AnswerLotOffer{}), kind(12, RecallAuction{}),
        kind(18, UseMailedLink{}), kind(18, RequireAccounts{}), kind(18, ChangePeople{}),
        kind(18, QueueMessages{}), kind(18, BeginGeneration{}), kind(19, CorrectAuction{}),
        kind(19, CreateSale{}), kind(19, EditSale{}), kind(19, SteerSale{}), kind(19, SteerLot{}),
        kind(19, AcceptTerms{}), kind(19, AddInvoiceLine{}), kind(19, RemoveInvoiceLine{}),
        kind(19, IssueInvoices{}), kind(19, RecordPayment{}), kind(19, SetPartyTerms{}),
        kind(20, SkipInvoiceNumbers{}), kind(21, RecallLedger{}), kind(21, ActLive{}),
        kind(21, SetItem{}), kind(21, PlaceOrder{}), kind(21, VoidOrder{}),
        kind(21, MergeAccounts{}), kind(21, StartCheckout{}), kind(21, RefundCard{}),
        kind(21, CardFact{}), kind(22, GiveUpRefund{}), kind(23, ChangeGuests{}),
        kind(23, CopyLot{}), kind(25, SaveCard{}), kind(25, RemoveCard{}),
        kind(25, ConsentToCharges{}), kind(25, ChargeCards{}), kind(25, GiveUpCharges{}),
        kind(25, ConfirmRestore{}), kind(26, AddReceiptKey{}), kind(27, ChangeSetup{}),
        kind(29, FinishRestore{}), kind(29, AssignPayment{}), kind(30, NoteRequest{}),
        kind(31, ChangeDelivery{}), kind(33, SendAnnouncement{}), kind(33, ReleaseTickets{}),
        kind(33, ChangeSeats{}), kind(33, RecordArrival{}), kind(35, UndoPayment{}),
        kind(36, GiveTimeBack{}), kind(36, MoveLot{}), kind(36, DecideRefunds{}),
        kind(36, BeginTransaction{}));
}

const std::vector<Kind>& kinds() {
    static const std::vector<Kind> all = make_kinds();
    return all;
}

// Two actions of one type are of the same kind if these parts are equal.
auto parts_of(const CreateAuction& create) {
    const bool has_rules = create.rules && !is_lot(create);
    return std::tuple(is_lot(create), has_rules, has_rules && !create.seed.empty());
}
bool parts_of(const PlaceBid& bid) {
    return bid.is_maximum;
}
bool parts_of(const PlaceBids& bids) {
    return has_maximums(bids);
}
bool parts_of(const auto&) {
    return true;
}

// The position in kinds() of the first kind with this type.
template <class T>
std::size_t first_kind_of() {
    std::size_t position = 0;
    while (!std::holds_alternative<T>(kinds()[position].prototype)) ++position;
    return position;
}

template <class T>
std::uint8_t kind_of(const T& action) {
    static const std::size_t first = first_kind_of<T>();
    std::size_t number = first + 1;
    for (const Kind& kind : std::span(kinds()).subspan(first)) {
        const T* const prototype = std::get_if<T>(&kind.prototype);
        if (prototype != nullptr && parts_of(*prototype) == parts_of(action)) break;
        ++number;
    }
    assert(number <= kinds().size());
    return static_cast<std::uint8_t>(number);
}

template <class T>
void write_known(Encoder& out, const T& action) {
    const std::uint8_t number = kind_of(action);
    out.need(kinds()[number - 1].first_version);
    out(number, action);
}

// An Action, or the action of a PrepareTransaction.
void write_action(Encoder& out, const auto& action) {
    std::visit([&out](const auto& known) { write_known(out, known); }, action);
}

void start_from(const Action& prototype, Action& action) {
    action = prototype;
}

template <class... Preparable>
void start_from(const Action& prototype, std::variant<Preparable...>& action) {
    const auto take = [&action](const auto* known) {
        if (known != nullptr) action = *known;
        return known != nullptr;
    };
    if (!(take(std::get_if<Preparable>(&prototype)) || ...)) {
        throw MalformedBytes("a transaction has an action that cannot be prepared");
    }
}

void read_action(Decoder& in, auto& action) {
    const std::size_t number = in.u8();
    in.require(number > 0 && number <= kinds().size(), "a record has an unknown kind of action");
    const Kind& kind = kinds()[number - 1];
    start_from(kind.prototype, action);
    in.require(in.version >= kind.first_version,
               "a record has an action that its rules do not know");
    std::visit([&](auto& known) { in(known); }, action);
    in.require(std::visit([](const auto& known) { return kind_of(known); }, action) == number,
               "an action does not have the parts of its kind");
}

void require_length(const std::string& text, std::size_t longest, const auto& codec) {
    codec.require(!text.empty() && text.size() <= longest, "a name is empty or too long");
}

// The beginning of a record that has only an action.
void write_bare_head(Encoder& out) {
    out.reserve(usual_record_bytes);
    out(record_layout, out.version, std::int64_t{0}, std::uint8_t{0});
}

// The bytes are those of the first version that has all fields of the action, so a request that is
// repeated after an upgrade has the same fingerprint. All versions before numbered fields count as
// the one that introduced these fingerprints.
template <class T>
std::uint64_t fingerprint_of_known(const T& action) {
    Encoder trial(format_version);
    // A bid has no numbered fields. If it gets one, Encoder::numbered() fails its assertion below.
    if constexpr (!std::same_as<T, PlaceBid>) trial(action);
    Encoder out(std::max(trial.needed_version(), Command::rules_with_conditions));
    out.ignores_notation = true;
    write_bare_head(out);
    write_known(out, action);
    return fnv1a(out.bytes());
}

}  // namespace

// ---- The fields of each action -----------------------------------------------------------------

void fields(Is<CreateAuction> auto& create, auto& codec) {
    codec(create.name, create.description, create.starting_bid, create.duration_seconds);
    if (is_lot(create)) {
        codec(create.rules, create.seed, create.closes_at_us, create.details);
        require_time(create.closes_at_us, codec);
    } else {
        if (create.rules) codec(*create.rules);
        if (!create.seed.empty()) codec(create.seed);
    }
    codec.numbered(field<1, 18>(create.needs_account),  //
                   field<2, 19>(create.sale_id),        //
                   field<3, 19>(create.lot_number),     //
                   field<4, 36>(create.relists),        //
                   field<5, 36>(create.sells_twice));
    codec.require(!create.rules || *create.rules != AuctionRules(),
                  "an auction has rules that are all off");
    codec.require(create.sale_id == 0 || (create.rules && create.rules->opens_at_us == 0),
                  "a lot of a sale has no rules, or an opening of its own");
    codec.require(create.seed.empty() || create.seed.size() == limits::seed_bytes,
                  "a seed has the wrong size");
    codec.require(
        !create.rules || !create.rules->dutch || create.rules->dutch->floor <= create.starting_bid,
        "a falling price begins below its floor");
}

void fields(Is<PlaceBid> auto& bid, auto& codec) {
    codec(bid.auction_id, bid.bidder, bid.amount);
}

void fields(Is<PlaceBids> auto& bids, auto& codec) {
    const bool with_maximums = has_maximums(bids);
    codec(bids.auction_id);
    codec.list(bids.offers, [&](auto& offer) {
        codec(offer.bidder, offer.amount);
        if (with_maximums) codec(offer.is_maximum);
    });
}

void fields(Is<CorrectAuction> auto& correct, auto& codec) {
    codec(correct.auction_id, correct.kind, correct.reason, correct.bidder);
    codec.numbered(field<1, 19>(correct.all),          //
                   field<2, 19>(correct.price),        //
                   field<3, 19>(correct.force),        //
                   field<4, 19>(correct.amendment),    //
                   field<5, 21>(correct.competes),     //
                   field<6, 21>(correct.holds_price),  //
                   field<7, 36>(correct.sells_twice));
    require_correction(correct.kind, correct.reason, correct.price.has_value(), codec);
    codec.require(static_cast<bool>(correct.amendment) == (correct.kind == CorrectionKind::amend),
                  "a correction does not have the parts of its kind");
    const bool names_bidder =
        correct.kind == CorrectionKind::void_bid || correct.kind == CorrectionKind::award;
    if (names_bidder) require_length(correct.bidder, limits::max_bidder_bytes, codec);
}

void fields(Is<CreateSale> auto& create, auto& codec) {
    codec(create.details);
}

void fields(Is<EditSale> auto& edit, auto& codec) {
    codec(edit.sale_id);
    StoredSaleFields::code(edit, codec);
    require_units(edit.card_limit_units.value_or(0), 0, codec);
    require_time(edit.starts_at_us.value_or(0), codec);
    require_time(edit.ends_at_us.value_or(0), codec);
    require_units(edit.goal_units.value_or(0), 0, codec);
    require_limit(edit.guest_limit_units.value_or(0), codec);
    require_time(edit.opens_at_us.value_or(0), codec);
    require_time(edit.closes_at_us.value_or(0), codec);
    require_interval(edit.interval_seconds.value_or(0), codec);
}

void fields(Is<SteerSale> auto& steer, auto& codec) {
    codec(steer.sale_id, steer.step);
    codec.numbered(field<1, 31>(steer.is_of_timed_lots),  //
                   field<2, 35>(steer.removed_lot));
    codec.require(steer.step <= SaleStep::discard &&
                      (!steer.is_of_timed_lots || steer.step == SaleStep::close) &&
                      (steer.removed_lot == 0 || steer.step == SaleStep::discard),
                  "a sale has an unknown step");
}

template <class Codec>
void fields(Is<ActLive> auto& act, Codec& codec) {
    codec(act.auction_id, act.sequence, act.move);
    if (act.move.act == LiveAct::name) {
        if constexpr (!Codec::reads) codec.need(Command::rules_with_guests);
        codec.require(codec.version >= Command::rules_with_guests, "a live act is too new");
    }
    codec.require(act.move.act != LiveAct::bid && !act.move.is_maximum &&
                      (!needs_bidder(act.move.act) || !act.move.bidder.empty()),
                  "a live act is not one of the clerk");
}

void fields(Is<CopyLot> auto& copy, auto& codec) {
    codec(copy.auction_id, copy.bidder);
    codec.numbered(field<1, 23>(copy.price),          //
                   field<2, 23>(copy.offer_seconds),  //
                   field<3, 23>(copy.force));
    require_length(copy.bidder, limits::max_bidder_bytes, codec);
    codec.require(!copy.bidder.empty() && copy.offer_seconds >= 0 &&
                      copy.offer_seconds <= limits::max_lot_offer_seconds,
                  "a copy has no buyer, or its offer is too long");
}

void fields(Is<SteerLot> auto& steer, auto& codec) {
    codec(steer.auction_id, steer.step, steer.end_us);
    codec.numbered(field<1, 21>(steer.holds_price));
    codec.require(steer.step <= SaleStep::move_end && steer.step != SaleStep::close,
                  "a lot has an unknown step");
    require_time(steer.end_us, codec);
}

void fields(Is<AcceptTerms> auto& accept, auto& codec) {
    codec(accept.sale_id, accept.bidder, accept.terms);
    require_length(accept.bidder, limits::max_bidder_bytes, codec);
}

void fields(Is<AddInvoiceLine> auto& add, auto& codec) {
    codec(add.sale_id, add.party, add.kind, add.amount);
    codec.numbered(field<1, 19>(add.tax),          //
                   field<2, 21>(add.text),         //
                   field<3, 21>(add.side),         //
                   field<4, 22>(add.reduces),      //
                   field<5, 22>(add.is_in_full),   //
                   field<6, 22>(add.has_no_rate),  //
                   field<7, 35>(add.address_key),  //
                   field<8, 35>(add.notifies));
    codec.require(add.address_key.size() <= limits::max_invoice_text_bytes, "a key is too long");
    codec.require(add.reduces.names_line() ? !add.has_no_rate : !add.is_in_full,
                  "a discount has options that exclude each other");
    codec.require(add.text.size() <= limits::max_invoice_text_bytes, "a text is too long");
    codec.require(
        add.side == Side::buyer || (add.side == Side::consignor && add.kind == LineKind::charge),
        "a statement has a line that is no charge");
    require_length(add.party, limits::max_bidder_bytes, codec);
    codec.require(add.kind >= LineKind::donation && add.kind <= LineKind::discount,
                  "a free line has an unknown kind");
    require_percent(add.tax, codec);
}

void fields(Is<RemoveInvoiceLine> auto& removal, auto& codec) {
    codec(removal.sale_id, removal.party, removal.line);
    codec.numbered(field<1, 21>(removal.side), field<2, 35>(removal.notifies));
    codec.require(removal.side <= Side::consignor, "a line is on an unknown side");
    require_length(removal.party, limits::max_bidder_bytes, codec);
}

void fields(Is<IssueInvoices> auto& issue, auto& codec) {
    codec(issue.sale_id);
    codec.numbered(field<1, 19>(issue.party),     //
                   field<2, 21>(issue.side),      //
                   field<3, 21>(issue.replaces),  //
                   field<4, 22>(issue.of_receipts));
    codec.require(issue.side <= Side::consignor, "a document is on an unknown side");
}

void fields(Is<RecordPayment::OtherInvoice> auto& other, auto& codec) {
    codec(other.party, other.units);
    codec.numbered(field<1, 28>(other.balance_units));
    require_length(other.party, limits::max_bidder_bytes, codec);
    require_units(other.units, 1, codec);
}

void fields(Is<RecordPayment> auto& payment, auto& codec) {
    codec(payment.sale_id, payment.party, payment.units, payment.method);
    codec.numbered(field<1, 19>(payment.is_payout),       //
                   field<2, 21>(payment.is_advance),      //
                   field<3, 21>(payment.reduces_price),   //
                   field<4, 21>(payment.is_credit),       //
                   field<5, 21>(payment.provider_id),     //
                   field<6, 22>(payment.reduces),         //
                   field<7, 28>(payment.received_on),     //
                   field<8, 28>(payment.received_us),     //
                   field<9, 28>(payment.donation_units),  //
                   field<10, 28>(payment.others),         //
                   field<11, 32>(payment.is_undo),        //
                   field<12, 35>(payment.collected),      //
                   field<13, 36>(payment.is_undecided),   //
                   field<14, 36>(payment.is_live));
    codec.require(payment.collected.size() <= (payment.is_payout ? 0 : limits::max_marked_auctions),
                  "a payment hands over too many lots");
    require_time(payment.received_us, codec);
    require_units(payment.donation_units, 0, codec);
    codec.require(payment.others.size() <= limits::max_other_invoices,
                  "a payment is for too many invoices");
    codec.require((payment.units > 0 && !payment.is_payout) ||
                      (payment.donation_units == 0 && payment.others.empty()),
                  "a refund or payout has a donation or other invoices");
    codec.require(!payment.reduces.names_line() || (payment.reduces_price && payment.units < 0),
                  "a payment that is no refund names a line");
    codec.require(payment.provider_id.size() <= limits::max_provider_id_bytes, "an id is too long");
    require_length(payment.party, limits::max_bidder_bytes, codec);
    require_units(payment.units, -limits::max_money_units, codec);
    codec.require(payment.units != 0 && payment.method <= PaymentMethod::other,
                  "a payment has no amount, or an unknown method");
}

void fields(Is<SkipInvoiceNumbers> auto& skip, auto& codec) {
    codec(skip.last);
    codec.require(skip.last <= limits::max_skipped_invoice_number, "an invoice number is too high");
}

void fields(Is<DecideRefunds> auto& decision, auto& codec) {
    codec(decision.sale_id, decision.party);
    codec.numbered(field<1, 36>(decision.reduces_price));
    require_length(decision.party, limits::max_bidder_bytes, codec);
}

void fields(Is<UndoPayment> auto& undo, auto& codec) {
    codec(undo.sale_id, undo.payment);
    codec.numbered(field<1, 35>(undo.side));
    codec.require(undo.side <= Side::consignor, "an undo has an unknown side");
}

void fields(Is<ChangeDelivery> auto& change, auto& codec) {
    codec(change.sale_id, change.party, change.step);
    codec.numbered(field<1, 31>(change.postage_units),  //
                   field<2, 31>(change.tax),            //
                   field<3, 31>(change.tracking),       //
                   field<4, 35>(change.address_key));
    codec.require(change.address_key.size() <= limits::max_invoice_text_bytes, "a key is too long");
    codec.require(change.step <= ChangeDelivery::Step::send, "a delivery has an unknown step");
    codec.require(change.tracking.size() <= limits::max_invoice_text_bytes, "a text is too long");
    require_length(change.party, limits::max_bidder_bytes, codec);
    require_units(change.postage_units, 0, codec);
    require_percent(change.tax, codec);
}

void fields(Is<SetPartyTerms> auto& terms, auto& codec) {
    codec(terms.sale_id, terms.party);
    codec.numbered(field<1, 19>(terms.is_exempt),   //
                   field<2, 19>(terms.commission),  //
                   field<3, 21>(terms.exemption));
    codec.require(terms.exemption.value_or("").size() <= limits::max_invoice_text_bytes,
                  "a text is too long");
    require_length(terms.party, limits::max_bidder_bytes, codec);
}

template <class T>
concept NamesOnlyAuction = Is<T, CloseAuction> || Is<T, ExpireAuction> || Is<T, CancelAuction>;
void fields(NamesOnlyAuction auto& action, auto& codec) {
    codec(action.auction_id);
}

void fields(Is<BuyNow> auto& purchase, auto& codec) {
    codec(purchase.auction_id, purchase.bidder);
    codec.numbered(field<1, 36>(purchase.ceiling));
    require_length(purchase.bidder, limits::max_bidder_bytes, codec);
}

void fields(Is<RetractBids> auto& retraction, auto& codec) {
    codec(retraction.auction_id, retraction.bidder);
    require_length(retraction.bidder, limits::max_bidder_bytes, codec);
}

void require_participants(const std::vector<std::string>& names, const auto& codec) {
    codec.require(names.size() <= limits::max_participants,
                  "a transaction has too many participants");
}

void fields(Is<Ballot> auto& ballot, auto& codec) {
    codec(ballot.transaction, ballot.kind, ballot.lot, ballot.name, ballot.participants,
          ballot.began_us, ballot.deadline_us);
    codec.numbered(field<1, 36>(ballot.edits), field<2, 36>(ballot.key_hash));
    require_length(ballot.transaction, limits::max_transaction_id_bytes, codec);
    codec.require(ballot.kind <= Ballot::Kind::close, "a transaction has an unknown kind");
    require_participants(ballot.participants, codec);
    require_time(ballot.began_us, codec);
    require_time(ballot.deadline_us, codec);
}

void fields(Is<BeginTransaction> auto& begin, auto& codec) {
    codec(begin.ballot);
}

void fields(Is<PrepareTransaction> auto& prepare, auto& codec) {
    codec(prepare.transaction);
    require_length(prepare.transaction, limits::max_transaction_id_bytes, codec);
    if (codec.version >= Command::rules_with_records) {
        codec(prepare.vote_time_us, prepare.participants);
        require_participants(prepare.participants, codec);
    } else {
        std::string unused;
        codec(prepare.began_us, unused);
        codec.require(prepare.began_us > 0, "a transaction has no time at which it began");
    }
    if constexpr (std::remove_reference_t<decltype(codec)>::reads) {
        read_action(codec, prepare.action);
    } else {
        write_action(codec, prepare.action);
    }
}

void fields(Is<CommitTransaction> auto& commit, auto& codec) {
    codec(commit.transaction);
    require_length(commit.transaction, limits::max_transaction_id_bytes, codec);
}

void fields(Is<AbortTransaction> auto& abort, auto& codec) {
    codec(abort.transaction);
    require_length(abort.transaction, limits::max_transaction_id_bytes, codec);
    if (codec.version < Command::rules_with_records) return;
    codec(abort.reason, abort.refused_by, abort.agreed);
    codec.numbered(field<1, 36>(abort.ballot));
    require_participants(abort.agreed, codec);
}

void fields(Is<FinishTransaction> auto& finish, auto& codec) {
    codec(finish.transaction, finish.acknowledged);
    require_length(finish.transaction, limits::max_transaction_id_bytes, codec);
    require_participants(finish.acknowledged, codec);
}

template <class Codec>
void fields(Is<SetSetting> auto& change, Codec& codec) {
    codec(change.name, change.value, change.when);
    require_length(change.name, limits::max_setting_name_bytes, codec);
    if constexpr (!Codec::reads) {
        if (change.value.size() > limits::max_setting_value_bytes) {
            codec.need(Command::rules_with_long_profiles);
        }
        if (change.when == SetSetting::When::merged) codec.need(Command::rules_of_0_8);
    }
    const std::size_t max_bytes = codec.version >= Command::rules_with_long_profiles
                                      ? limits::max_profile_bytes
                                      : limits::max_setting_value_bytes;
    const auto last_condition = codec.version >= Command::rules_of_0_8 ? SetSetting::When::merged
                                                                       : SetSetting::When::exists;
    codec.require(change.value.size() <= max_bytes && change.when <= last_condition,
                  "a setting is too long or has an unknown condition");
}

void fields(Is<SetClockOffset> auto& change, auto& codec) {
    codec(change.offset_us, change.started_us);
    codec.numbered(field<1, 36>(change.is_outage));
    require_clock_offset(change.offset_us, codec);
}

void fields(Is<GiveTimeBack> auto& outage, auto& codec) {
    codec(outage.direct_since_us, outage.gateway_since_us);
    require_time(outage.direct_since_us, codec);
    require_time(outage.gateway_since_us, codec);
}

void fields(Is<MoveLot> auto& move, auto& codec) {
    codec(move.auction_id, move.by_us);
    require_clock_offset(move.by_us, codec);
}

void fields(Is<ExtendAuctions> auto& extension, auto& codec) {
    codec(extension.seconds);
    codec.require(extension.seconds > 0 && extension.seconds <= limits::max_extension_seconds,
                  "an extension is too short or too long");
}

void fields(Is<MarkSettlement> auto& mark, auto& codec) {
    codec(mark.auctions, mark.paid, mark.collected);
    codec.numbered(field<1, 19>(mark.bidder));
    codec.require(mark.auctions.size() <= limits::max_marked_auctions,
                  "too many auctions are marked at once");
}

void fields(Is<OfferLot> auto& offer, auto& codec) {
    codec(offer.auction_id, offer.bidder, offer.seconds);
    codec.numbered(field<1, 19>(offer.price), field<2, 28>(offer.passed_over),
                   field<3, 36>(offer.force), field<4, 36>(offer.sells_twice));
    require_length(offer.bidder, limits::max_bidder_bytes, codec);
    require_lot_offer_time(offer.seconds, codec);
}

void fields(Is<AnswerLotOffer> auto& answer, auto& codec) {
    codec(answer.auction_id, answer.bidder, answer.accepts);
    codec.numbered(field<1, 36>(answer.ceiling));
    require_length(answer.bidder, limits::max_bidder_bytes, codec);
}

void fields(Is<RecallAuction> auto& recall, auto& codec) {
    codec(recall.state);
}

void fields(Is<RecallLedger> auto& recall, auto& codec) {
    codec(recall.sale_id, recall.left_at, recall.offset, recall.piece);
}

void fields(Is<RemoveImage> auto& removal, auto& codec) {
    codec(removal.sha256);
}

void require_lifetime(std::int64_t lifetime_us, const auto& codec) {
    codec.require(lifetime_us > 0 && lifetime_us <= limits::max_token_seconds * 1'000'000,
                  "the lifetime of a credential is out of range");
}

void fields(Is<CreateAccounts> auto& create, auto& codec) {
    codec(create.count, create.rights, create.links, create.lifetime_us);
    codec.numbered(field<1, 21>(create.paddles));
    codec.require(create.paddles.empty() || create.paddles.size() == create.count,
                  "accounts and paddles differ in number");
    codec.require(create.count > 0 && create.count <= limits::max_new_accounts,
                  "too many accounts are created at once");
    if (create.links.empty()) return;
    codec.require(create.links.size() == create.count, "accounts and links differ in number");
    require_lifetime(create.lifetime_us, codec);
}

void fields(Is<SetAccount> auto& change, auto& codec) {
    codec(change.account, change.role, change.state, change.limit_units);
    codec.numbered(field<1, 21>(change.paddle));
    require_role(change.role.value_or(Role::bidder), codec);
    codec.require(change.state.value_or(AccountState::active) <= AccountState::deleted,
                  "an account has an unknown state");
    require_limit(change.limit_units.value_or(0), codec);
}

void fields(Is<MergeAccounts> auto& merge, auto& codec) {
    codec(merge.account, merge.into);
}

void fields(Is<AddCredential> auto& add, auto& codec) {
    codec(add.sha256, add.kind, add.account, add.rights, add.uses, add.lifetime_us);
    codec.numbered(field<1, 18>(add.replaces_links),  //
                   field<2, 18>(add.is_for_bidding),  //
                   field<3, 25>(add.is_proved),       //
                   field<4, 32>(add.if_revocations),  //
                   field<5, 32>(add.is_from_code),    //
                   field<6, 36>(add.origin));
    codec.require(add.kind == CredentialKind::link ||
                      (add.kind == CredentialKind::token && add.account != house_account),
                  "a credential has a kind that cannot be added");
    codec.require(add.uses > 0 && add.uses <= limits::max_link_uses, "a link has too many uses");
    require_lifetime(add.lifetime_us, codec);
}

void fields(Is<RevokeCredentials> auto& revoke, auto& codec) {
    codec(revoke.account, revoke.id);
}

void fields(Is<RedeemLink> auto& redeem, auto& codec) {
    codec(redeem.link, redeem.cookie);
}

void fields(Is<UseMailedLink> auto& use, auto& codec) {
    codec(use.account, use.revocations, use.link, use.cookie, use.lifetime_us);
    require_lifetime(use.lifetime_us, codec);
}

void fields(Is<RequireAccounts> auto&, auto&) {}

void fields(Is<ChangeSetup> auto& change, auto& codec) {
    codec(change.version, change.setup, change.secrets, change.sessions);
}

void fields(Is<ChangePeople> auto& people, auto& codec) {
    codec(people.version, people.ends_upgrade);
    codec.list(people.changes, [&](auto& change) {
        codec(change.account, change.record, change.has_new_address);
        codec.numbered(field<1, 28>(change.lacks_name), field<2, 31>(change.ends_access),
                       field<3, 35>(change.has_new_postal_address));
    });
    codec.require(people.changes.size() <= limits::max_changed_people,
                  "too many people are changed at once");
}

void fields(Is<SendAnnouncement> auto& mail, auto& codec) {
    codec(mail.sale_id, mail.to);
    codec.numbered(field<1, 33>(mail.subject),  //
                   field<2, 33>(mail.text));
    codec.require(mail.to <= SendAnnouncement::To::guests, "an announcement has unknown readers");
    codec.require(mail.subject.size() <= limits::max_announcement_subject_bytes &&
                      mail.text.size() <= limits::max_announcement_text_bytes,
                  "a text is too long");
}

void fields(Is<QueueMessages> auto& messages, auto& codec) {
    codec(messages.kind, messages.accounts);
    codec.require(messages.kind == Notice::Kind::unpaid &&
                      messages.accounts.size() <= limits::max_queued_recipients,
                  "messages have an unknown kind or too many recipients");
}

void fields(Is<BeginGeneration> auto& generation, auto& codec) {
    codec(generation.id);
    codec.numbered(field<1, 29>(generation.waits),  //
                   field<2, 29>(generation.backup_us));
    require_time(generation.backup_us, codec);
    codec.require(generation.id.size() == limits::generation_digits && from_hex(generation.id),
                  "the id of a generation is malformed");
}

void fields(Is<FinishRestore> auto& finish, auto& codec) {
    codec(finish.last_number, finish.extend_seconds, finish.sends_mails, finish.has_desk_payments);
    const std::int64_t seconds = finish.extend_seconds.value_or(0);
    codec.require(finish.last_number.value_or(0) <= limits::max_skipped_invoice_number &&
                      seconds >= 0 && seconds <= limits::max_extension_seconds,
                  "the number or the extension after a restore is out of range");
}

void fields(Is<AddReceiptKey> auto& key, auto& codec) {
    codec(key.replaces);
}

void fields(Is<NoteRequest> auto& request, auto& codec) {
    codec(request.note, request.credential);
}

// ---- The record --------------------------------------------------------------------------------

void fields(Is<IdempotencyKey> auto& key, auto& codec) {
    codec(key.scope, key.key, key.fingerprint);
}

void fields(Is<SessionKey> auto& key, auto& codec) {
    codec(key.session, key.serial, key.low, key.fingerprint);
}

namespace {

void optional_parts(auto& command, auto& codec) {
    if (command.idempotency) codec(*command.idempotency);
    if (command.session) codec(*command.session);
    if (command.caller) codec(*command.caller);
    if (command.unchanged_since) codec(*command.unchanged_since);
    if (command.searched_batches != 0) codec(command.searched_batches);
    if (!command.key_secret.empty()) codec(command.key_secret);
    if (command.if_credential != 0) codec(command.if_credential);
    if (command.ballot) codec(*command.ballot);
}

}  // namespace

std::string encode(const Command& command) {
    assert(!command.idempotency || !command.session);
    Encoder out(command.rules_version);
    const auto& key = command.idempotency;
    out.reserve(usual_record_bytes + (key ? key->scope.size() + key->key.size() : 0));
    const int parts =
        (command.idempotency ? Parts::idempotency : 0) | (command.session ? Parts::session : 0) |
        (command.unchanged_since ? Parts::condition : 0) | (command.caller ? Parts::caller : 0) |
        (command.searched_batches != 0 ? Parts::search : 0) |
        (command.key_secret.empty() ? 0 : Parts::key_secret) |
        (command.if_credential != 0 ? Parts::credential : 0) | (command.ballot ? Parts::ballot : 0);
    out(record_layout, out.version, command.time_us, static_cast<std::uint8_t>(parts));
    optional_parts(command, out);
    write_action(out, command.action);
    return out.take();
}

std::string encode(const Action& action, std::uint8_t rules_version) {
    Encoder out(rules_version);
    write_bare_head(out);
    write_action(out, action);
    return out.take();
}

Command decode(std::string_view record) {
    Decoder in(record);
    in.require(in.u8() == record_layout, "a record has an unknown layout");
    Command command;
    in(command.rules_version, command.time_us);
    in.version = command.rules_version;
    in.require(is_known_to_records(in.version),
               "a record was made under rules that this version does not know");
    const auto parts = in.u8();
    constexpr int all_parts = Parts::idempotency | Parts::session | Parts::condition |
                              Parts::caller | Parts::search | Parts::key_secret |
                              Parts::credential | Parts::ballot;
    constexpr int both_keys = Parts::idempotency | Parts::session;
    in.require((parts & ~all_parts) == 0 && (parts & both_keys) != both_keys,
               "a record has an unknown kind of key");
    if ((parts & Parts::idempotency) != 0) command.idempotency.emplace();
    if ((parts & Parts::session) != 0) command.session.emplace();
    if ((parts & Parts::caller) != 0) command.caller.emplace();
    if ((parts & Parts::condition) != 0) command.unchanged_since.emplace();
    const bool has_search = (parts & Parts::search) != 0;
    command.searched_batches = has_search ? 1 : 0;
    const bool has_secret = (parts & Parts::key_secret) != 0;
    command.key_secret.resize(has_secret ? 1 : 0);
    const bool has_credential = (parts & Parts::credential) != 0;
    command.if_credential = has_credential ? 1 : 0;
    if ((parts & Parts::ballot) != 0) command.ballot = Ballot();
    in.require(!command.ballot || in.version >= Command::rules_of_0_8,
               "a record has a ballot, which its rules do not know");
    optional_parts(command, in);
    in.require(!has_credential || (command.if_credential != 0 &&
                                   in.version >= Command::rules_with_ordered_revocations),
               "a record depends on a credential, which it cannot do");
    in.require(!has_secret || (command.key_secret.size() == limits::seed_bytes &&
                               in.version >= Command::rules_with_signed_receipts),
               "a record has a secret for a key, which it cannot have");
    in.require(!has_search || (command.searched_batches != 0 && command.idempotency &&
                               in.version >= Command::rules_with_packing),
               "a record names a search for a key, which it cannot have");
    if (command.caller) require_length(*command.caller, limits::max_bidder_bytes, in);
    in.require(!command.caller || in.version >= version_with_callers,
               "a record names its caller, which its rules do not know");
    in.require(!command.unchanged_since || in.version >= Command::rules_with_conditions,
               "a record has a condition, which its rules do not know");

    read_action(in, command.action);
    const bool is_decision = std::holds_alternative<CommitTransaction>(command.action) ||
                             std::holds_alternative<AbortTransaction>(command.action);
    const bool is_old_prepare = std::holds_alternative<PrepareTransaction>(command.action) &&
                                in.version < Command::rules_with_records;
    in.require(!(command.idempotency && is_decision) &&
                   !(command.session && (is_decision || is_old_prepare)),
               "a record has a key with a transaction that can have none");
    in.require(!command.ballot || (voted_kind(command.action) == command.ballot->kind &&
                                   !std::holds_alternative<PrepareTransaction>(command.action)),
               "a record has a ballot for another kind of action");
    in.expect_end();
    return command;
}

std::uint8_t first_rules_version(const Action& action) {
    Encoder out(format_version);
    out.reserve(usual_record_bytes);
    write_action(out, action);
    return out.needed_version();
}

std::uint64_t fingerprint_of(const Action& action) {
    return visit_requested(action, []<class T>(const T& known) {
        if constexpr (std::same_as<T, CreateAuction>) {
            CreateAuction as_sent = known;
            as_sent.seed.clear();
            as_sent.needs_account = false;
            if (as_sent.rules) as_sent.rules->new_leaders_extend = false;
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, EditAuction>) {
            EditAuction as_sent = known;
            as_sent.seed.clear();
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, CorrectAuction>) {
            CorrectAuction as_sent = known;
            if (as_sent.amendment) as_sent.amendment->seed.clear();
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, AddInvoiceLine>) {
            AddInvoiceLine as_sent = known;
            as_sent.has_no_rate = false;
            as_sent.address_key.clear();
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, ChangeDelivery>) {
            ChangeDelivery as_sent = known;
            as_sent.address_key.clear();
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, RecordPayment>) {
            RecordPayment as_sent = known;
            as_sent.received_us = 0;
            as_sent.is_undecided = false;
            as_sent.is_live = false;
            as_sent.reduces.reaches_premium = false;
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, RefundCard>) {
            RefundCard as_sent = known;
            as_sent.reduces.reaches_premium = false;
            as_sent.is_undecided = false;
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, StartCheckout>) {
            StartCheckout as_sent = known;
            as_sent.balance_units = 0;
            as_sent.is_live = false;
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, CreateAccounts> || std::same_as<T, AddCredential>) {
            T as_sent = known;
            as_sent.lifetime_us = 1;  // the gateway counts it from the time of each attempt
            as_sent.rights = {known.rights.role, known.rights.limit_units};
            return fingerprint_of_known(as_sent);
        } else if constexpr (std::same_as<T, NoteRequest>) {
            return fingerprint_of_known(NoteRequest{.credential = known.credential});
        } else {
            return fingerprint_of_known(known);
        }
    });
}

}  // namespace gavel::auction
