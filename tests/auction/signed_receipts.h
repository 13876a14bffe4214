#pragma once

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <variant>
#include <vector>

#include "services/auction/book/journal/journal.h"
#include "services/auction/proofs/bid_receipt.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "services/auction/proofs/receipt_writer.h"

// Signed receipts as a bidder keeps them.
namespace gavel::auction {

// The JSON of an opening for each secret amount of the lot, by bidder.
inline std::map<std::string, std::vector<std::string>> openings_of(const Auction& lot) {
    std::map<std::string, std::vector<std::string>> openings;
    for (JournalPlace place; lot.rule_state && place.n < lot.journal.acts;) {
        const JournalAct act = read_act(lot, place);
        for (const Secret& secret : secrets_of(lot, act)) {
            if (secret.field != amount_field && secret.field != maximum_field) continue;
            const auto* const one = std::get_if<PlaceBid>(&*act.action);
            const std::string& bidder =
                one != nullptr ? one->bidder
                               : std::get<PlaceBids>(*act.action).offers[secret.offer].bidder;
            const Salt salt = salt_of(lot.journal, act.index, act.time_us, secret);
            openings[bidder].push_back(R"({"salt":")" + to_hex(bytes_of(salt)) + R"(","value":)" +
                                       secret.value + "}");
        }
    }
    return openings;
}

// "" if the bidder has no line.
inline std::string statement_for(const Auction& lot, const std::string& bidder,
                                 const std::string& generation = "") {
    ReceiptWriter writer(lot, {bidder}, "log", generation);
    while (!writer.finished()) writer.read_piece(lot);
    return writer.has_bids() ? writer.statement() : "";
}

inline std::string with_openings(std::string file, const std::vector<std::string>& openings) {
    file.back() = ',';
    file += R"("openings":[)";
    for (const std::string& opening : openings) file += (file.back() == '[' ? "" : ",") + opening;
    return file + "]}";
}

inline const SigningKey& house_key() {
    static const SigningKey key(std::string(limits::seed_bytes, 'k'));
    return key;
}

// With all of the bidder's openings.
inline std::string receipt_for(const Auction& lot, const std::string& bidder) {
    return with_openings(signed_receipt(statement_for(lot, bidder), house_key()),
                         openings_of(lot)[bidder]);
}

// The proof must hold with each bidder's true amounts, also if she has kept only every other one.
// The amounts that the proof opens itself cannot change its replay, so their bidders are left out.
inline void check_true_amounts(const Auction& lot, const std::string& proof) {
    if (!is_over(lot.status)) return;
    for (const auto& [bidder, all] : openings_of(lot)) {
        std::vector<std::string> closed;
        for (const std::string& opening : all) {
            if (proof.find(opening.substr(1)) == std::string::npos) closed.push_back(opening);
        }
        if (closed.empty()) continue;
        std::vector<std::vector<std::string>> kept(closed.size() > 1 ? 3 : 1);
        kept[0] = all;
        for (std::size_t i = 0; i < closed.size() && kept.size() > 1; ++i) {
            kept[1 + (i % 2)].push_back(closed[i]);
        }
        const std::string file = signed_receipt(statement_for(lot, bidder), house_key());
        for (const auto& openings : kept) {
            const std::string receipt = with_openings(file, openings);
            const ProofReport report = check_proof(proof, std::nullopt, {receipt});
            CHECK(report.holds());
            if (!report.holds()) MESSAGE(report.faults[0].what << "\n" << proof << receipt);
        }
    }
}

}  // namespace gavel::auction
