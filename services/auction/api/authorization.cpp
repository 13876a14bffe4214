#include "services/auction/api/authorization.h"

#include <algorithm>
#include <iterator>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/utf8.h"
#include "common/http/invalid_field.h"
#include "services/auction/book/guests/in_sale.h"
#include "services/auction/house/live_book.h"
#include "services/contract/bidder_tokens.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

HTTPError refusal_of(Access access, Right right, const CallingAccount& caller) {
    Headers headers = account_headers(caller);
    switch (access) {
        case Access::no_credential: return unauthorized(account_needed_message);
        case Access::reserved_name:
            return {
                {403, "reserved_name"},
                "you need an account to sell, or to use a name that begins with #: sign in first",
                headers};
        case Access::no_token: return token_refusal({});
        case Access::suspended: return {{403, "suspended"}, suspended_message, headers};
        case Access::other_account:
            if (right == Right::bid && caller.role && works_at_desk(*caller.role)) {
                headers.set(param_header, "bidder");
                return {400, "the bidder must be an account, as in #42", headers};
            }
            return {{403, "other_account"},
                    right == Right::bid ? "the bidder must be your own account: leave it out"
                                        : "you can do this only for your own account",
                    headers};
        case Access::not_owner:
            return {{403, "not_owner"}, "this auction belongs to another account", headers};
        case Access::allowed:
        case Access::forbidden: break;
    }
    return {403, "your account does not have this right", headers};
}

// Characters such as a wide # would make a free name look like an account.
// REQUIRES: the name is normalised and not empty, so its first character is visible
bool is_reserved(const std::string& name) {
    const bool is_ascii = static_cast<signed char>(name.front()) >= 0;
    if (is_ascii) return name.front() == '#';
    return comparable_name(first_characters(name, 1)).starts_with('#');
}

class Authorization {
  public:
    Authorization(const Caller& sender, const CallingAccount& caller, AccessMode mode,
                  const AuctionBook& book, const Auction* auction)
        : sender_(sender),
          caller_(caller),
          mode_(mode),
          accounts_(book.accounts()),
          sales_(book.sales()),
          auction_(auction) {}

    void operator()(PlaceBid& bid) const { check_bidder(Right::bid, bid.bidder); }
    void operator()(PlaceBids& bids) const {
        for (auto& offer : bids.offers) check_bidder(Right::bid, offer.bidder);
        // All offers were malformed, but the list may still be stored under a key.
        if (bids.offers.empty()) {
            check(Right::bid, caller_.role  ? Relation::self
                              : has_token() ? Relation::proved
                                            : Relation::nobody);
        }
    }
    void operator()(BuyNow& purchase) const { check_bidder(Right::bid, purchase.bidder); }
    void operator()(RetractBids& retraction) const {
        check_bidder(Right::retract, retraction.bidder);
    }
    void operator()(CreateAuction& create) const {
        // Without a consignor, the lot of a sale is the house's own.
        if (create.sale_id != 0 && caller_.role != Role::seller) {
            check(Right::operate, Relation::nobody);
            if (create.rules->seller.empty()) return;
        }
        const bool names_seller = create.rules && !create.rules->seller.empty();
        if (names_seller) {
            const Relation relation = relation_to(create.rules->seller, "seller");
            check(Right::create, relation == Relation::nobody ? Relation::other : relation);
            return;
        }
        const bool owns = caller_.role == Role::seller || caller_.role == Role::manager;
        if (!has_token()) check(Right::create, owns ? Relation::self : Relation::nobody);
        if (!owns && !has_token()) return;
        if (!create.rules) create.rules = AuctionRules();
        create.rules->seller = owns ? caller_.name() : sender_.name;
    }
    void operator()(const CloseAuction&) const {
        if (is_in_sale()) check(Right::operate, Relation::nobody);
        check_owner();
    }
    void operator()(EditAuction& edit) const {
        check_owner();
        if (edit.seller) check(Right::operate, Relation::nobody);
        if (edit.seller && !edit.seller->empty()) relation_to(*edit.seller, "seller");
    }
    // The book decides what a clerk can undo.
    void operator()(CorrectAuction& correct) const {
        check(correct.kind == CorrectionKind::amend ? Right::operate : Right::desk,
              Relation::nobody);
        if (correct.bidder.empty()) return;
        const Relation relation = relation_to(correct.bidder, "bidder");
        if (correct.kind == CorrectionKind::award) check_buyer(correct.bidder, relation);
    }
    void operator()(ActLive& act) const {
        check(Right::desk, Relation::nobody);
        std::string& bidder = act.move.bidder;
        if (act.move.act == LiveAct::name && bidder == room_bidder) return;
        if (!bidder.empty()) check_buyer(bidder, relation_to(bidder, "bidder"));
    }
    void operator()(CopyLot& copy) const {
        check(Right::desk, Relation::nobody);
        check_buyer(copy.bidder, relation_to(copy.bidder, "bidder"));
    }
    void operator()(const ChangeGuests& guests) const {
        check(Right::desk, Relation::nobody);
        for (const auto& change : guests.changes) check_desk(change.account);
    }
    // The handler checks that a guest's seats are her own, since their ledger may be archived.
    void operator()(const ChangeSeats& seats) const {
        check(Right::bid, Relation::self);
        for (const auto& [id, change] : seats.changes) {
            if (change.needs_desk()) check(Right::desk, Relation::nobody);
        }
    }
    // A clerk also admits the staff, whose limits no arrival changes.
    void operator()(const RecordArrival&) const { check(Right::desk, Relation::nobody); }
    void operator()(const CreateSale&) const { check(Right::operate, Relation::nobody); }
    void operator()(const EditSale& edit) const {
        const bool is_of_screen =
            edit.screen && edit == EditSale{.sale_id = edit.sale_id, .screen = edit.screen};
        check(is_of_screen ? Right::desk : Right::operate, Relation::nobody);
    }
    void operator()(const SendAnnouncement&) const { check(Right::operate, Relation::nobody); }
    void operator()(const SteerSale&) const { check(Right::operate, Relation::nobody); }
    void operator()(AcceptTerms& accept) const { check_bidder(Right::bid, accept.bidder); }
    void operator()(const SetItem&) const { check(Right::operate, Relation::nobody); }
    void operator()(PlaceOrder& order) const {
        if (!order.paddle.empty() || order.replaces != 0 || order.exceeds_capacity) {
            check(Right::desk, Relation::nobody);
        }
        if (!order.paddle.empty()) return;
        const bool needs_account = mode_ == AccessMode::accounts || order.is_prepaid();
        if (needs_account && !caller_.role) throw unauthorized(account_needed_message);
        check_bidder(Right::bid, order.party);
        if (order.is_prepaid() && relation_to(account_named(order.party)) != Relation::self) {
            throw invalid_field("bidder", "pay_now is only for your own order: leave out bidder");
        }
        if (order.keep_card) check(Right::credentials, Relation::self);
    }
    void operator()(const ReleaseTickets&) const { check(Right::desk, Relation::nobody); }
    // A guest releases only her own held order. An order never gets another buyer.
    void operator()(const VoidOrder& voided) const {
        const Sale* const sale = sales_.find(voided.sale_id);
        const bool is_known =
            sale != nullptr && voided.order != 0 && voided.order <= sale->ledger.orders.size();
        if (voided.only_if_held && is_known) {
            const Order& order = sale->ledger.order(voided.order);
            if (relation_to(account_named(order.bidder)) == Relation::self && !order.bidder.empty())
                return;
        }
        check(Right::desk, Relation::nobody);
    }
    // Approved guests add their own donations. The book keeps clerks from their own invoices.
    void operator()(const AddInvoiceLine& add) const {
        if (add.side == Side::consignor) return check(Right::operate, Relation::nobody);
        const bool is_own = relation_to(account_named(add.party)) == Relation::self &&
                            add.kind == LineKind::donation && add.tax == 0 && add.text.empty();
        check(is_own ? Right::bid : Right::desk, is_own ? Relation::self : Relation::other);
        if (!is_own || caller_.role == Role::manager) return;
        if (limit_in(sales_.find(add.sale_id), accounts_, caller_.number) != 0) return;
        throw HTTPError({403, "not_approved"}, "the house must approve your account first",
                        account_headers(caller_));
    }
    void operator()(const RemoveInvoiceLine& removal) const {
        check(removal.side == Side::buyer ? Right::desk : Right::operate, Relation::nobody);
    }
    void operator()(const IssueInvoices&) const { check(Right::desk, Relation::nobody); }
    void operator()(const RecordPayment& payment) const {
        check(payment.is_payout ? Right::operate : Right::desk, Relation::nobody);
    }
    void operator()(const UndoPayment& undo) const {
        check(undo.side == Side::buyer ? Right::desk : Right::operate, Relation::nobody);
    }
    // Every account may pay its debts, also a suspended one.
    void operator()(const StartCheckout& start) const {
        const AccountNumber buyer = accounts_.holder_of(account_named(start.party));
        if (relation_to(buyer) != Relation::self) check(Right::desk, Relation::nobody);
    }
    void operator()(const ChangeDelivery& change) const {
        const bool is_own = relation_to(account_named(change.party)) == Relation::self;
        if (!is_own || !change.is_choice()) check(Right::desk, Relation::nobody);
    }
    void operator()(const DecideRefunds&) const { check(Right::desk, Relation::nobody); }
    void operator()(const RefundCard&) const { check(Right::desk, Relation::nobody); }
    void operator()(AssignPayment& assignment) const {
        check(Right::desk, Relation::nobody);
        relation_to(assignment.party, "bidder");
    }
    void operator()(const GiveUpRefund&) const { check(Right::operate, Relation::nobody); }
    // The handler has filled in the caller's own account. A suspended one may still remove its
    // card.
    void operator()(const SaveCard&) const { check(Right::credentials, Relation::self); }
    void operator()(const RemoveCard&) const {}
    void operator()(const ConsentToCharges& consent) const {
        if (consent.units != 0) check(Right::credentials, Relation::self);
    }
    void operator()(const ChargeCards& wanted) const {
        check(wanted.charges.size() > 1 ? Right::operate : Right::desk, Relation::nobody);
    }
    void operator()(const GiveUpCharges&) const { check(Right::operate, Relation::nobody); }
    void operator()(const ConfirmRestore&) const { check(Right::operate, Relation::nobody); }
    void operator()(const FinishRestore&) const { check(Right::operate, Relation::nobody); }
    void operator()(const AddReceiptKey&) const { check(Right::operate, Relation::nobody); }
    void operator()(const SetPartyTerms& terms) const {
        check(terms.commission ? Right::operate : Right::desk, Relation::nobody);
    }
    void operator()(const SkipInvoiceNumbers&) const { check(Right::operate, Relation::nobody); }
    void operator()(const CancelAuction&) const { check(Right::operate, Relation::nobody); }
    void operator()(const ExtendAuctions&) const { check(Right::operate, Relation::nobody); }
    void operator()(const RemoveImage&) const { check(Right::operate, Relation::nobody); }
    void operator()(const MarkSettlement&) const { check(Right::desk, Relation::nobody); }
    void operator()(OfferLot& offer) const {
        check(Right::operate, Relation::nobody);
        relation_to(offer.bidder, "bidder");
    }
    void operator()(AnswerLotOffer& answer) const { check_bidder(Right::bid, answer.bidder); }
    // Only other services send all other settings.
    void operator()(const SetSetting& change) const {
        if (change.name == profile_setting) check(Right::operate, Relation::nobody);
    }

    void operator()(const CreateAccounts& create) const {
        check(Right::desk, Relation::other);
        check_grant(create.rights.role);
    }
    void operator()(const SetAccount& change) const {
        const bool deletes = change.state == AccountState::deleted;
        if (!deletes && !change.role) return check_desk(change.account);
        const bool only_deletes = deletes && !change.role && !change.limit_units && !change.paddle;
        check(only_deletes ? Right::credentials : Right::operate, relation_to(change.account));
        check_grant(change.role.value_or(Role::bidder));
    }
    // The cards of one account get the other's role, and its lots go to the other's cards.
    void operator()(const MergeAccounts& both) const {
        check(Right::desk, Relation::other);
        for (const AccountNumber number : {both.account, both.into}) {
            if (const Account* const account = accounts_.find(number))
                check_grant(account->rights.role);
        }
    }
    void operator()(const AddCredential& add) const {
        if (add.kind == CredentialKind::token) {
            check(Right::credentials, relation_to(add.account));
            if (!caller_.has_token) return;
            throw HTTPError(403, "a token cannot create tokens", account_headers(caller_));
        }
        // A browser adds a device to its own account.
        const bool is_own =
            relation_to(add.account) == Relation::self && add.account != house_account;
        if (is_own && !add.replaces_links && !caller_.has_token)
            return check(Right::credentials, Relation::self);
        check(Right::desk, relation_to(add.account));
        if (add.account == house_account) return check_grant(add.rights.role);
        const Account* const account = accounts_.find(add.account);
        if (account != nullptr) check_grant(account->rights.role);
    }
    // Everybody can sign out, also from a suspended account.
    void operator()(const RevokeCredentials& revoke) const {
        if (relation_to(revoke.account) == Relation::self) return;
        if (caller_.role != Role::clerk) return check(Right::credentials, Relation::other);
        const Credential* const link = accounts_.find_credential(revoke.id);
        if (revoke.account != house_account || link == nullptr) return check_desk(revoke.account);
        check(Right::desk, Relation::other);
        check_grant(link->rights.role);
    }
    // The gateway has already checked the rights of an account. A caller without an account may
    // withdraw a write if she would be allowed to bid.
    void operator()(const NoteRequest&) const {
        if (!caller_.role) check(Right::bid, has_token() ? Relation::proved : Relation::nobody);
    }
    // The link is the credential.
    void operator()(const RedeemLink&) const {}

    // Only other services send these, and the owner of the log.
    void operator()(const PrepareTransaction&) const {}
    void operator()(const BeginTransaction&) const {}
    void operator()(const CommitTransaction&) const {}
    void operator()(const AbortTransaction&) const {}
    void operator()(const FinishTransaction&) const {}
    void operator()(const ExpireAuction&) const {}
    void operator()(const SteerLot&) const {}
    void operator()(const SetClockOffset&) const {}
    void operator()(const GiveTimeBack&) const {}
    void operator()(const MoveLot&) const {}
    void operator()(const RecallAuction&) const {}
    void operator()(const RecallLedger&) const {}
    void operator()(const CardFact&) const {}
    void operator()(const UseMailedLink&) const {}
    void operator()(const RequireAccounts&) const {}
    void operator()(const ChangePeople&) const {}
    void operator()(const ChangeSetup&) const {}
    void operator()(const QueueMessages&) const {}
    void operator()(const BeginGeneration&) const {}

  private:
    void check(Right right, Relation relation) const {
        const Access result = access(mode_, right, caller_.role, relation, caller_.state);
        if (result == Access::allowed) return;
        if (result == Access::no_token) throw token_refusal(sender_);
        if (result == Access::no_credential && has_token())
            throw HTTPError(403, "a bidder's token does not have this right");
        throw refusal_of(result, right, caller_);
    }

    bool has_token() const { return mode_ == AccessMode::tokens && !sender_.name.empty(); }

    bool is_in_sale() const { return auction_ != nullptr && auction_->place; }

    // Clerks do not reach the accounts of the staff.
    void check_desk(AccountNumber number) const {
        check(Right::desk, relation_to(number));
        const Account* const account = accounts_.find(accounts_.holder_of(number));
        if (account == nullptr || !is_staff(account->rights.role)) return;
        check(Right::operate, Relation::other);
    }

    // Of a bidder to whom the desk sells a lot.
    void check_buyer(const std::string& bidder, Relation relation) const {
        if (mode_ == AccessMode::accounts) check(Right::bid, relation);
        if (caller_.role == Role::clerk && relation != Relation::nobody) {
            check_desk(account_named(bidder));
        }
    }

    // Of an auction that the caller wants to close or edit.
    void check_owner() const {
        const bool has_rules = auction_ != nullptr && auction_->rule_state != nullptr;
        const std::string owner = has_rules ? auction_->rule_state->rules.seller : "";
        if (has_token() && !is_in_sale()) {
            if (owner == sender_.name) return;
            throw HTTPError(403, "only the seller of this lot or an operator can do this");
        }
        const bool is_own = caller_.role && accounts_.person(owner).is(caller_.name());
        check(Right::close, owner.empty() && !is_in_sale() ? Relation::nobody
                            : is_own                       ? Relation::self
                                                           : Relation::other);
    }

    // A token may leak more easily than a person's cookie, so it creates no powerful accounts.
    void check_grant(Role role) const {
        if (role == Role::bidder) return;
        check(Right::operate, Relation::other);
        if (caller_.has_token) {
            throw HTTPError(403,
                            "a request with a token can grant only the role bidder: sign in with a "
                            "browser to grant other roles",
                            account_headers(caller_));
        }
    }

    void check_bidder(Right right, std::string& bidder) const {
        if (bidder.empty() && caller_.number == house_account) {
            if (!has_token()) throw invalid_field("bidder", "bidder is required");
            bidder = sender_.name;
        }
        const Relation relation = bidder.empty() ? Relation::self : relation_to(bidder, "bidder");
        if (bidder.empty()) bidder = caller_.name();
        check(right, relation);
        if (relation == Relation::other && caller_.role == Role::clerk) {
            check_desk(account_named(bidder));
        } else if (relation == Relation::self && caller_.is_for_bidding) {
            // Such a credential takes rights away, and adds none.
            CallingAccount holder = caller_;
            holder.role = accounts_.find(caller_.number)->rights.role;
            require(mode_, right, holder, relation);
        }
    }

    Relation relation_to(AccountNumber number) const {
        return caller_.role && accounts_.holder_of(number) == caller_.number ? Relation::self
                                                                             : Relation::other;
    }
    // Normalises the name. `field` is for error texts.
    Relation relation_to(std::string& name, const char* field) const {
        name = normalize_input(std::move(name));
        if (name.empty()) throw invalid_field(field, std::string(field) + " is required");
        if (name.size() > limits::max_bidder_bytes) {
            throw invalid_field(field, std::string(field) + " is longer than " +
                                           std::to_string(limits::max_bidder_bytes) + " bytes");
        }
        if (has_token() && name == sender_.name) return Relation::proved;
        if (!is_reserved(name)) return Relation::nobody;
        const AccountNumber number = account_named(name);
        const bool exists = number != 0 && accounts_.find(number) != nullptr;
        if (!exists && caller_.role && works_at_desk(*caller_.role)) {
            throw invalid_field(field, std::string(field) + " is not an account: " + name);
        }
        return exists ? relation_to(number) : Relation::other;
    }

    const Caller& sender_;
    const CallingAccount& caller_;
    const AccessMode mode_;
    const AccountTable& accounts_;
    const SaleTable& sales_;
    const Auction* const auction_;
};

// The spellings of an auction's leader, seller and latest bidders, during one request. It keeps a
// hash of each, so that a list of bids does not normalise all of them again for each bid.
class LatestSpellings {
  public:
    explicit LatestSpellings(const Auction& auction) : auction_(auction) {}

    // Replaces the name if the auction has another spelling of it.
    // REQUIRES: comparable == comparable_name(name)
    void respell(std::string& name, const std::string& comparable) {
        const std::size_t hash = std::hash<std::string>()(comparable);
        std::size_t position = 0;
        const auto use = [&](const std::string& known) {
            if (position == hashes_.size()) hashes_.push_back(spelling_hash(known));
            if (hashes_[position++] != hash || comparable_name(known) != comparable) return false;
            name = known;
            return true;
        };
        if (!auction_.bids.empty() && use(auction_.bids.back().bidder)) return;
        const bool has_offers = auction_.settlement && !auction_.settlement->offers.empty();
        if (has_offers && use(auction_.settlement->offers.back().bidder)) return;
        if (auction_.rule_state == nullptr || use(auction_.rule_state->rules.seller)) return;
        if (auction_.rule_state->sealed_of.contains(name)) return;
        const auto search = [&use](const auto& bids) {
            const auto count = std::min(bids.size(), limits::max_compared_names);
            return std::any_of(bids.rbegin(),
                               std::next(bids.rbegin(), static_cast<std::ptrdiff_t>(count)),
                               [&use](const auto& bid) { return use(bid.bidder); });
        };
        if (!search(auction_.rule_state->sealed)) search(auction_.rule_state->offers);
    }

  private:
    const Auction& auction_;
    std::vector<std::size_t> hashes_;  // in the order in which respell() visits the names
};

// A correction can name any earlier bidder.
void respell_earlier(std::string& name, const Auction& auction) {
    if (name.empty() || name.starts_with('#')) return;
    const std::string comparable = comparable_name(name);
    const std::size_t hash = spelling_hash(name);
    for (std::size_t number = auction.bids.size(); number > 0; --number) {
        const Bid bid = auction.bids[number - 1];
        if (spelling_hash(bid.bidder) != hash || comparable_name(bid.bidder) != comparable)
            continue;
        name = bid.bidder;
        return;
    }
    LatestSpellings(auction).respell(name, comparable);
}

// True if the action changes the account's saved card, or may add to a bill that it pays.
bool reaches_card(const Action& action, AccountNumber account, const AuctionBook& book,
                  const Auction* auction) {
    return visit_requested(action, [&]<class T>(const T& known) {
        if (std::is_same_v<T, RemoveCard> || std::is_same_v<T, ConsentToCharges>) return true;
        if (std::is_same_v<T, StartCheckout> || std::is_same_v<T, ChangeSeats> ||
            std::is_same_v<T, VoidOrder>) {
            return false;
        }
        if constexpr (std::is_same_v<T, PlaceOrder>) {
            if (!known.return_url.empty()) return false;  // it is paid at once
        }
        const Sale* sale = book.sales().find(auction == nullptr ? 0 : auction->sale_id());
        if constexpr (requires { SaleId{known.sale_id}; }) sale = book.sales().find(known.sale_id);
        return sale != nullptr && agreed_units(*sale, book.accounts(), account) > 0;
    });
}

void require_own_card(const Action& action, const CallingAccount& caller, const AuctionBook& book,
                      const Auction* auction) {
    if (caller.origin == 0) return;
    const SavedCard* const card = book.accounts().cards().find(caller.number);
    if (card == nullptr || !card->is_hidden_from(caller.origin)) return;
    if (!reaches_card(action, caller.number, book, auction)) return;
    throw HTTPError({403, "unconfirmed_email"},
                    "only the desk has entered the e-mail address with which you signed in, so you "
                    "cannot use the account's saved card: save a card here, or use the device on "
                    "which it was saved",
                    account_headers(caller));
}

}  // namespace

CallingAccount find_account(const Caller& caller, const AccountTable& accounts,
                            std::int64_t now_us) {
    if (caller.is_house) return {Role::manager};
    if (!caller.credential) return {};
    const Credential* const credential = accounts.find(*caller.credential, now_us);
    if (credential == nullptr || credential->kind == CredentialKind::link) {
        throw unauthorized(signed_out_message, {401, "unknown_credential"});
    }
    const Account& account = *accounts.find(credential->account);
    const bool is_limited = credential->is_limited(account.rights.role);
    // An address that the desk has typed proves nothing but the cards that its reader has saved.
    const SavedCard* const card = accounts.cards().find(credential->account);
    const bool is_proved =
        credential->is_proved &&
        (credential->origin == 0 || (card != nullptr && card->origin == credential->origin));
    return {is_limited ? Role::bidder : account.rights.role,
            credential->account,
            account.state,
            credential->kind == CredentialKind::token,
            is_limited,
            is_proved,
            id_of(credential->sha256),
            credential->is_from_code,
            credential->origin};
}

const SavedCard* card_of(const CallingAccount& caller, const AccountTable& accounts) {
    const SavedCard* const card = accounts.cards().find(caller.number);
    return card != nullptr && card->is_hidden_from(caller.origin) ? nullptr : card;
}

CallingAccount find_reader(const Caller& caller, const AccountTable& accounts,
                           std::int64_t now_us) {
    try {
        return find_account(caller, accounts, now_us);
    } catch (const HTTPError&) {
        return {};
    }
}

bool is_active_operator(const CallingAccount& caller) {
    return caller.role == Role::manager && caller.state == AccountState::active;
}

bool is_active_staff(const CallingAccount& caller) {
    return caller.role && is_staff(*caller.role) && caller.state == AccountState::active;
}

void name_account(const CallingAccount& caller, Headers& headers) {
    if (caller.number == house_account) return;
    headers.set(account_header, std::to_string(caller.number));
    const bool is_unlimited = caller.has_token && caller.role == Role::manager;
    if (is_unlimited) headers.set(unlimited_header, "1");
}

Headers account_headers(const CallingAccount& caller) {
    Headers headers;
    name_account(caller, headers);
    return headers;
}

void name_account(const CallingAccount& caller, const JSONRequest& request) {
    for (const auto& [name, value] : account_headers(caller)) {
        request.set_response_header(name, value);
    }
}

void require(AccessMode mode, Right right, const CallingAccount& caller, Relation relation) {
    const Access result = access(mode, right, caller.role, relation, caller.state);
    if (result != Access::allowed) throw refusal_of(result, right, caller);
}

void authorize(Action& action, const Caller& sender, const CallingAccount& caller, AccessMode mode,
               const AuctionBook& book, const Auction* auction) {
    require_own_card(action, caller, book, auction);
    std::visit(Authorization(sender, caller, mode, book, auction), action);
}

bool is_seller_or_operator(const Caller& sender, const CallingAccount& caller, const Auction& lot,
                           const AccountTable& accounts) {
    const std::string& seller = lot.rules_or_plain().seller;
    if (!caller.role) return !seller.empty() && seller == sender.name;
    return is_active_operator(caller) ||
           (caller.state == AccountState::active && accounts.is_one_person(seller, caller.name()));
}

std::string reference_for(const Caller& sender, const CallingAccount& caller, const Auction& lot,
                          const AccountTable& accounts) {
    const bool is_shown = lot.details && is_seller_or_operator(sender, caller, lot, accounts);
    return is_shown ? lot.details->reference : "";
}

void use_known_spelling(Action& action, const Auction& auction, const LiveBook& live) {
    LatestSpellings latest(auction);
    const auto respell_bidder = [&](std::string& name, const std::string& comparable) {
        if (name.starts_with('#')) return;
        if (auto first = live.first_spelling(comparable, auction)) name = std::move(*first);
        latest.respell(name, comparable);
    };
    const auto replace = [&]<class T>(T& known) {
        if constexpr (std::is_same_v<T, PlaceBids>) {
            std::unordered_map<std::string, std::string> in_list;
            for (auto& offer : known.offers) {
                const auto [entry, is_new] =
                    in_list.try_emplace(comparable_name(offer.bidder), offer.bidder);
                if (is_new) respell_bidder(entry->second, entry->first);
                offer.bidder = entry->second;
            }
        } else if constexpr (std::is_same_v<T, CorrectAuction> || std::is_same_v<T, CopyLot>) {
            respell_earlier(known.bidder, auction);
        } else if constexpr (std::is_same_v<T, ActLive>) {
            respell_earlier(known.move.bidder, auction);
        } else if constexpr (requires { known.bidder; }) {
            respell_bidder(known.bidder, comparable_name(known.bidder));
        }
    };
    std::visit(replace, action);
}

}  // namespace gavel::auction
