#pragma once

#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "services/contract/limits.h"
#include "tests/auction/commands.h"
#include "tests/auction/rules/amounts.h"
#include "tests/auction/signed_receipts.h"

namespace gavel::auction {

// Short ways to write commands on auctions with rules.

inline Command create(AuctionRules rules, std::int64_t starting_bid,
                      std::int64_t duration_seconds = 3'600) {
    Command command = create("Lamp", starting_bid, duration_seconds);
    std::get<CreateAuction>(command.action).rules = std::move(rules);
    return command;
}
inline Command maximum(AuctionId id, std::string bidder, std::int64_t amount) {
    return {.action = PlaceBid{id, std::move(bidder), money(amount), true}};
}
inline Command buy_now(AuctionId id, std::string bidder, std::optional<Money> ceiling = {}) {
    return {.action = BuyNow{id, std::move(bidder), ceiling}};
}
inline Command retract(AuctionId id, std::string bidder) {
    return {.action = RetractBids{id, std::move(bidder)}};
}
inline Command cancel(AuctionId id) {
    return {.action = CancelAuction{id}};
}

inline Command prepare(std::string transaction, const Command& whole) {
    return {.action = PrepareTransaction{std::move(transaction),
                                         std::get<CreateAuction>(whole.action), vote_time_us}};
}

// Adds a seed to a create, or to the prepare of one.
inline Command with_seed(Command command) {
    auto* create = std::get_if<CreateAuction>(&command.action);
    if (auto* prepare = std::get_if<PrepareTransaction>(&command.action)) {
        create = &std::get<CreateAuction>(prepare->action);
    }
    create->seed = std::string(limits::seed_bytes, 's');
    return command;
}

// Maximum bids with steps of 5.
inline AuctionRules proxy_rules() {
    AuctionRules rules;
    rules.proxy = true;
    rules.increments = Increments::fixed(money(5));
    return rules;
}

inline AuctionRules format_rules(Format format) {
    AuctionRules rules;
    rules.format = format;
    if (format == Format::dutch) rules.dutch = DutchFall{money(20), money(10), 60};
    return rules;
}

// "ann 50, bob 60 automatic, - 50 retracted by ann": the public list of bids.
inline std::string public_bids(const Auction& auction) {
    std::string text;
    for (std::uint32_t number = 0; number < auction.bids.size(); ++number) {
        const Bid& bid = auction.bids[number];
        if (!text.empty()) text += ", ";
        text += (bid.bidder.empty() ? "-" : bid.bidder) + " " +
                std::to_string(bid.amount.units / Money::units_per_whole);
        if (bid.automatic) text += " automatic";
        if (!bid.retracted_by.empty()) text += " retracted by " + bid.retracted_by;
    }
    return text;
}

// "bid bid extended": the events of a command.
inline std::string event_names(const Applied& applied) {
    std::string text;
    for (const auto& event : applied.events) {
        if (!text.empty()) text += ' ';
        text += gavel::to_string(event.type);
    }
    return text;
}

inline OutcomeCode code_of(const Applied& applied) {
    return applied.outcome.code;
}

inline void check_holds(const std::string& proof) {
    const auto report = check_proof(proof);
    CHECK(report.holds());
    if (!report.holds()) MESSAGE(report.faults[0].what << "\n" << proof);
}

inline void check_every_proof(const AuctionBook& book) {
    for (const auto& auction : book.auctions()) {
        const std::string proof = proof_of(*auction, "log");
        check_holds(proof);
        if (auction->journal.is_kept()) check_true_amounts(*auction, proof);
    }
}

// A snapshot must have the whole state.
inline void check_snapshot(const AuctionBook& book) {
    CHECK(AuctionBook::deserialize(book.serialize()).serialize() == book.serialize());
}

// Lets the auction end and returns its proof, which must hold.
inline std::string end_with_proof(TimedBook& b, AuctionId id) {
    b.now_us = *b.book.next_due_us();
    CHECK(event_names(b.apply(expire(id))) == "ended");
    std::string proof = proof_of(b.at(id), "log");
    check_holds(proof);
    check_snapshot(b.book);
    return proof;
}

}  // namespace gavel::auction
