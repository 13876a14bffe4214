#include "services/auction/book/format/encoding.h"
#include "services/auction/book/format/setup_fields.h"
#include "services/auction/book/snapshot/card_table_fields.h"
#include "services/auction/book/tables/account_table.h"
#include "services/auction/book/tables/transaction_table.h"

// How the tables of the book are written to snapshots and read from them (see snapshot.cpp).
namespace gavel::auction {

// ---- Accounts ----------------------------------------------------------------------------------

void fields(Is<Account> auto& account, auto& codec) {
    codec(account.rights, account.state);
    codec.numbered(field<1, 18>(account.record),                 //
                   field<2, 18>(account.revocations),            //
                   field<3, 18>(account.is_public),              //
                   field<4, 19>(account.is_consignor),           //
                   field<5, 19>(account.invoiced_version),       //
                   field<6, 25>(account.is_public_if_approved),  //
                   field<7, 28>(account.record_lacks_name),      //
                   field<8, 36>(account.was_staff));
    codec.require(account.state <= AccountState::deleted, "an account has an unknown state");
}

void fields(Is<Credential> auto& credential, auto& codec) {
    codec(credential.sha256, credential.kind, credential.account, credential.rights,
          credential.uses, credential.created_us, credential.expires_us);
    codec.numbered(field<1, 18>(credential.maker),           //
                   field<2, 18>(credential.is_for_bidding),  //
                   field<3, 25>(credential.is_proved),       //
                   field<4, 32>(credential.is_from_code),    //
                   field<5, 36>(credential.origin));
    codec.require(credential.kind <= CredentialKind::token && credential.uses > 0,
                  "a credential has an unknown kind or no uses");
    require_time(credential.expires_us, codec);
}

void AccountTable::numbered_fields(auto& table, auto& codec) {
    codec.numbered(field<1, 18>(table.people_version_),  //
                   field<2, 18>(table.older_accounts_),  //
                   field<3, 18>(table.awaits_people_),   //
                   field<4, 18>(table.used_links_),      //
                   field<5, 19>(table.scoped_costs_),    //
                   field<6, 21>(table.paddles_),         //
                   field<7, 21>(table.merged_into_),     //
                   field<8, 25>(table.cards_),           //
                   field<9, 27>(table.setup_),           //
                   field<10, 27>(table.setup_sessions_));
}

void AccountTable::write(Encoder& out) const {
    out(accounts_);
    out.list(by_expiry_, [&](const auto& entry) { out(credentials_.at(entry.second)); });
    if (out.version >= Layout::with_archive) out(archived_costs_);
    numbered_fields(*this, out);
}

void AccountTable::read(Decoder& in) {
    in(accounts_);
    in.require(!accounts_.empty(), "the house has no account");
    for (const auto& credential : in.next<std::vector<Credential>>()) {
        const bool is_valid =
            find(credential.account) != nullptr && !credentials_.contains(id_of(credential.sha256));
        in.require(is_valid, "a credential occurs twice or has no account");
        add(credential);
    }
    if (in.version < Layout::with_archive) return;
    in(archived_costs_);
    for (const auto& [number, costs] : archived_costs_) add_cost({number, costs.units});
    numbered_fields(*this, in);
    for (const auto& [number, holder] : merged_into_) {
        in.require(find(number) != nullptr && find(holder) != nullptr && !is_merged(holder),
                   "an account is merged into one that does not stay");
        merged_by_holder_.emplace(holder, number);
        move_sums(number);
    }
    for (const auto& [number, costs] : scoped_costs_) {
        for (const auto& [scope, units] : costs.units) add_cost({number, units, scope});
    }
    for (const auto& [id, used] : used_links_) used_links_by_expiry_.emplace(used.expires_us, id);
}

// ---- Transactions ------------------------------------------------------------------------------

void fields(Is<TransactionTable::Details> auto& details, auto& codec) {
    codec(details.creates, details.name, details.participants, details.agreed, details.refused_by,
          details.reason, details.acknowledged, details.finished_us);
}

// The fields of a transaction that is begun, committed or aborted.
void fields(Is<TransactionTable::Entry> auto& entry, auto& codec) {
    codec(entry.decided_us, entry.began_us, entry.fingerprint, entry.vote, entry.decided);
    if (codec.version >= Layout::with_transaction_details) codec(entry.details);
    codec.numbered(field<1, 34>(entry.kept_deadline_us),        //
                   field<2, 36>(entry.details.edits),           //
                   field<3, 36>(entry.has_added_participants),  //
                   field<4, 36>(entry.key_hash));
}

void TransactionTable::write(Encoder& out) const {
    out(forgotten_us_);
    out.list(prepared_, [&](const auto& transaction) {
        const Entry& entry = entries_.at(transaction);
        out(encode(*entry.prepare), entry.vote, entry.began_us, entry.details.name);
    });
    for (const auto* decided : {&committed_, &aborted_}) {
        out.list(*decided, [&](const auto& name) { out(name, entries_.at(name)); });
    }
    if (out.version < Command::rules_of_0_8) return;
    out.list(begun_, [&](const auto& name) { out(name, entries_.at(name)); });
}

void TransactionTable::read(Decoder& in, std::int64_t now_us) {
    in(forgotten_us_);
    for (auto items_left = in.count(1); items_left > 0; --items_left) read_prepared(in, now_us);
    for (const State state : {State::committed, State::aborted}) {
        in.list(state == State::committed ? committed_ : aborted_, [&](auto& transaction) {
            in(transaction);
            in.require(find(transaction) == nullptr, "a transaction occurs twice");
            Entry entry;
            entry.state = state;
            in(entry);
            entry.deadline_us = entry.kept_deadline_us;
            insert(transaction, std::move(entry));
        });
    }
    if (in.version < Command::rules_of_0_8) return;
    for (auto items_left = in.count(1); items_left > 0; --items_left) {
        const auto transaction = in.next<std::string>();
        in.require(
            find(transaction) == nullptr && (begun_.empty() || transaction > *begun_.rbegin()),
            "a transaction occurs twice, or out of order");
        Entry entry;
        in(entry);
        entry.deadline_us = entry.kept_deadline_us;
        insert_begun(transaction, std::move(entry));
    }
}

void TransactionTable::read_prepared(Decoder& in, std::int64_t now_us) {
    const Command command = decode(in.text_view());
    in.require(std::holds_alternative<PrepareTransaction>(command.action),
               "a prepared transaction has the wrong command");
    const auto& prepare = std::get<PrepareTransaction>(command.action);
    in.require(prepared_.empty() || prepare.transaction > *prepared_.rbegin(),
               "the ids of prepared transactions do not rise");
    const auto vote = in.next<Outcome>();
    in.require(vote.code == OutcomeCode::prepared, "a prepared transaction has the wrong vote");
    const auto* close = std::get_if<CloseAuction>(&prepare.action);
    in.require(close == nullptr || locks(close->auction_id) == nullptr,
               "an auction is locked twice");
    std::string name;
    if (in.version >= Layout::with_transaction_details) in(now_us, name);
    take(command, vote, now_us, std::move(name));
}

}  // namespace gavel::auction
