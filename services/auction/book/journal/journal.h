#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/crypto.h"
#include "common/base/money.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/command.h"
#include "services/contract/limits.h"

namespace gavel::auction {

// The client's evidence of a change: its place in the log, its time, and the hash of its line in
// the journal. That hash covers the whole journal up to there.
struct Receipt {
    std::uint64_t index = 0;   // of the log
    std::int64_t time_us = 0;  // log time
    Digest hash{};             // of its line
};

// The journal of an auction has an act for each command that changed it, and each act has a line of
// JSON:
//
//     {"n":2,"before":HASH,"index":12,"time_us":…,"act":"bid","bidder":"ann","amount":60.0,…}
//
// `n` counts the acts of the auction from 1, `index` is the place in the log, and `before` is
// the SHA-256 of the previous line without its line feed (64 zeros in the first line). So the hash
// of a line, which is in its receipt, covers all lines before it, and a line that is altered,
// dropped or moved does not fit the next one.
//
// A secret value has a commitment in its line: {"commitment": SHA-256(salt + value)}, with the
// value as JSON. The salt is the first 16 bytes of SHA-256(seed + "INDEX/OFFER/FIELD@TIME_US").
// The seed comes with the create command and never leaves the log, and one salt reveals nothing
// about another. So the journal is always public, and each secret can be opened later, or never.
//
// A bidder gets the salt of her own amount. After a restore or an import, another bid can have the
// same index, but not the same time, so her salt does not open that bid. Acts before
// Journal::timed_from have salts without "@TIME_US", which no bidder gets.
struct JournalAct {
    std::uint64_t index = 0;   // of the log
    std::int64_t time_us = 0;  // log time
    // The state of the auction after the command.
    std::uint32_t bid_count = 0;
    AuctionStatus status = AuctionStatus::open;
    // The part of the command that was accepted; nothing for the create. ExpireAuction when the
    // auction opened or ended by itself. The offset of a SetClockOffset is the change of
    // Auction::ahead_us. The end of an amendment is log time.
    std::optional<Action> action = std::nullopt;
    // The account of the operator who made a correction, changed the sale, or entered the action
    // for another bidder, like "#7"; else "".
    std::string entered_by = {};
};

// The action for the act of a command that is no create. Nothing when the command did not change
// its auction. `has_events`: the command had events.
std::optional<Action> action_of(const Command& command, const Outcome& outcome, bool has_events);

// A bid, purchase, retraction or answer of another bidder than this one.
bool is_for_another(const Action& action, const std::string& account);

// One of this bidder, or a correction for the bidder.
bool names_bidder(const Action& action, const std::string& bidder);

// The act's line. `before` is the hash of the line before it. REQUIRES: the auction was not edited
// after the act.
std::string act_line(const Auction& auction, const JournalAct& act, std::uint32_t n,
                     const Digest& before);
// The same, replacing the text in `line`.
void write_act_line(std::string& line, const Auction& auction, const JournalAct& act,
                    std::uint32_t n, const Digest& before);

// Appends the act to the auction's journal. Its line is rendered in `line`, so that a caller can
// use the same memory for all acts.
Receipt append_act(Auction& auction, const JournalAct& act, std::uint8_t rules_version,
                   std::string& line);

// The part of append_act() that stores the act in Journal::records, in a form that nodes with these
// rules can read.
void add_record(Auction& auction, const JournalAct& act, std::uint8_t rules_version);

// The place in a journal where the act after the nth begins. Journals only grow, so it stays
// valid.
struct JournalPlace {
    std::uint32_t n = 0;
    std::uint32_t bid_count = 0;  // after the nth act
    std::size_t bytes = 0;        // of the records before it
};
// Reads the act at the place and advances the place. Throws MalformedBytes when the journal is
// damaged. An edit has no values: they are in its line. REQUIRES: place.n < journal.acts.
JournalAct read_act(const Auction& auction, JournalPlace& place);
// The line of the act at the place, which advances. `before` is the hash of the line before it.
std::string read_line(const Auction& auction, JournalPlace& place, const Digest& before);

// Keeps the first lines of the journal, which follow from the present values of the auction. Call
// it before a change of these values. Only the first line has the texts, the reserve and the first
// end.
void keep_lines(Auction& auction, std::uint32_t count = UINT32_MAX);

// The offers that were neither retracted nor voided, in their order. Takes time in proportion to
// the journal. REQUIRES: the auction has a journal, and rising prices.
std::vector<Offer> standing_offers(const Auction& auction);
// The lot is open, and a public bid of this bidder leads or can lead again.
bool has_standing_offer(const Auction& auction, const std::string& bidder);

// Checks the journal of an auction from a snapshot, and sets what it has of the last act. Throws
// MalformedBytes when it is damaged.
void check_journal(Auction& auction);

// Snapshots of earlier versions have whole acts, also of bids that are in the list of bids. The
// second function makes a journal from them, and throws like check_journal().
std::string whole_records(const Auction& auction);
void take_whole_records(Auction& auction, std::string_view records);

inline constexpr std::string_view amount_field = "amount";
inline constexpr std::string_view maximum_field = "max_amount";

// A secret value of an act.
struct Secret {
    std::string_view field;
    std::size_t offer = 0;              // the index in the offers of PlaceBids, otherwise 0
    std::string value;                  // JSON
    std::optional<Money> reserve = {};  // the same value, if it is a reserve
};
// The offer's line has a commitment instead of its amount, which reveals more than the list of
// bids.
bool hides_amount(const AuctionRules& rules, const Offer& offer);
// REQUIRES: the auction has a rule state.
std::vector<Secret> secrets_of(const Auction& auction, const JournalAct& act);
using Salt = std::array<std::uint8_t, limits::salt_bytes>;
// `index` and `time_us` are those of the secret's act. The salt does not depend on its value.
Salt salt_of(const Journal& journal, std::uint64_t index, std::int64_t time_us,
             const Secret& secret);
Digest commitment_to(std::string_view value, std::string_view salt);

}  // namespace gavel::auction
