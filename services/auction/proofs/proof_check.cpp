#include "services/auction/proofs/proof_check.h"

#include <algorithm>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/http/json_request.h"
#include "services/auction/book/auction.h"
#include "services/auction/book/heads.h"
#include "services/auction/proofs/proof_chain.h"
#include "services/auction/proofs/proof_replay.h"
#include "services/auction/proofs/receipt_check.h"

namespace gavel::auction {
namespace {

using nlohmann::json;
using Fault = ProofReport::Fault;

// The heads of one day, or of all auctions at one moment.
class Heads {
  public:
    Heads(std::string_view text, const ProofChain& chain) : chain_(chain) {
        const auto lines = lines_of(text);
        if (lines.empty()) fail_proof("the file of heads is empty");
        const json header = object_in(lines[0], 1);
        if (text_member(header, "gavel") != "heads") fail_proof("the file of heads has no heads");
        const std::uint64_t version = number_in(header, "version");
        if (version == 2) day_ = parse_utc_day(text_member(header, "day"));
        if (version != 1 && !day_) fail_proof("the heads have an unknown version");
        index_ = number_in(header, "index");
        for (std::size_t i = 1; i < lines.size(); ++i) {
            json head = object_in(lines[i], i + 1);
            if (text_member(head, "auction_id") == chain.auction_id()) head_ = std::move(head);
        }
        if (lines.size() - 1 != number_in(header, "auctions")) {
            fail_proof(
                "the number of heads does not match the count in the first line of their file");
        }
        // The heads of a day are the same in every copy of a log, whatever its id.
        if (!day_ && text_member(header, "log_id") != chain.log_id()) {
            fail_proof("the heads are those of another log");
        }
    }

    // Throws a Fault unless the proof has the head of its auction. Returns a note.
    std::string check() const { return head_ ? check_head() : check_missing(); }

  private:
    // Entries up to then are covered by the heads.
    bool cover(const ProofAct& act) const {
        return act.index <= index_ || (day_ && utc_day_of(act.time_us) <= *day_);
    }

    std::string check_head() const {
        const auto& acts = chain_.acts();
        const std::uint64_t count = number_in(*head_, "acts");
        if (count == 0 || count > acts.size()) {
            fail_proof(
                count, 0,
                "the published heads include " + act_name(count) + ", which is missing here");
        }
        if (acts[count - 1].hash != text_member(*head_, "head")) {
            fail_proof(acts[count - 1],
                       act_name(count) + ", or an earlier act, does not match the published heads");
        }
        if (count < acts.size() && cover(acts[count])) {
            fail_proof(acts[count], act_name(count + 1) + " is not in the published heads");
        }
        return "the heads cover its acts up to " + std::to_string(count);
    }

    // The heads of a day include each auction whose journal got an act on it, but no sealed
    // auction before its end.
    std::string check_missing() const {
        if (!day_) fail_proof("the heads do not contain this auction");
        const std::string day = utc_day_text(*day_);
        const auto& acts = chain_.acts();
        const auto found = std::find_if(acts.begin(), acts.end(), [&](const ProofAct& act) {
            return utc_day_of(act.time_us) == *day_;
        });
        if (found == acts.end()) {
            return "it did not change on " + day + ", so these heads do not contain it";
        }
        const auto format = find_format(text_member(acts.front().object, "format"));
        const bool is_sealed = format == Format::sealed_first_price || format == Format::vickrey;
        if (!is_sealed || (chain_.is_over() && cover(chain_.end()))) {
            fail_proof(*found, act_name(found->n) + " is dated " + day +
                                   ", but the published heads of that day do not include it");
        }
        return "its bids were sealed on " + day + ": check the heads of the day on which it ended";
    }

    const ProofChain& chain_;
    std::optional<std::int64_t> day_;  // nothing: they are of all auctions at one moment
    std::uint64_t index_ = 0;          // of the log
    std::optional<json> head_;         // of the auction
};

// A sentence for each correction and restore, and for each bid that a clerk has overruled or
// undone.
void list_corrections(const ProofChain& chain, std::vector<std::string>& notes) {
    for (const ProofAct& act : chain.acts()) {
        const json& line = act.object;
        // As JSON, so that no text of the file can pass for a line of the report.
        const auto shown = [&line](const char* name) {
            return json_text(line.value(name, json()));
        };
        const std::string kind = text_member(line, "kind");
        if (text_member(line, "act") == "live" && (kind == "overrule" || kind == "undo")) {
            notes.push_back(act_name(act.n) + ": " + kind + " by " + shown("entered_by") +
                            ", then the leader is " + shown("leader") + " at " + shown("price"));
        }
        if (text_member(line, "act") == "live" && line.contains("voids")) {
            notes.push_back(act_name(act.n) + ": " + shown("kind") + " by " + shown("entered_by") +
                            " voids the bids of " + shown("voids") + ", who can no longer buy");
        }
        if (line.contains("passed_over")) {
            notes.push_back(act_name(act.n) + ": the offer to " + shown("bidder") +
                            " passes over " + shown("passed_over"));
        }
        if (line.contains("generation")) {
            notes.push_back(act_name(act.n) +
                            " is the first after the house was restored from a backup");
        }
        if (text_member(line, "act") != "correct") continue;
        std::string note = act_name(act.n) + ": corrected by " + shown("entered_by") + ", " +
                           shown("kind") + " for the reason " + shown("reason");
        if (line.contains("bidder")) note += ", bidder " + shown("bidder");
        if (kind == "award") note += ", price " + shown("price");
        if (line.contains("compete")) {
            note += " as a bid, won by " + shown("leader") + " at " + shown("winning_bid");
        }
        for (const char* field :
             {"name", "description", "category", "images", "closes_at", "reserve"}) {
            if (line.contains(field)) (note += ", new ") += field;
        }
        notes.push_back(std::move(note));
    }
}

bool has_commitment(const json& value) {
    return value.is_structured() && (value.contains("commitment") ||
                                     std::any_of(value.begin(), value.end(), has_commitment));
}

bool has_secrets(const ProofChain& chain) {
    return std::any_of(chain.acts().begin(), chain.acts().end(),
                       [](const ProofAct& act) { return has_commitment(act.object); });
}

}  // namespace

ProofReport check_proof(std::string_view proof, const std::optional<std::string_view>& heads,
                        const std::vector<std::string>& receipt_files) {
    ProofReport report;
    auto& notes = report.notes;
    try {
        std::vector<BidReceipt> receipts;
        for (const std::string& file : receipt_files) {
            receipts.push_back(read_receipt(file));
            std::string note = "the receipt is signed by the key " + receipts.back().fingerprint +
                               "; compare it with the key on the house's pages or invoices";
            if (std::find(notes.begin(), notes.end(), note) == notes.end())
                notes.push_back(std::move(note));
        }
        const ProofChain chain(proof);
        report.auction_id = chain.auction_id();
        report.head = chain.head();
        notes.push_back("the chain holds: " + std::to_string(chain.acts().size()) +
                        " acts, none altered, dropped or moved");
        list_corrections(chain, notes);
        if (heads) {
            const Heads published(*heads, chain);
            notes.push_back("the heads are those whose SHA-256 is " + sha256_text(*heads));
            notes.push_back(published.check());
        }
        const ReceiptCheck own(chain, std::move(receipts), notes);
        if (text_member(chain.acts().back().object, "status") == "CANCELLED") {
            notes.emplace_back("it was cancelled, so it has no winner and its secrets stay closed");
        } else if (!chain.is_over() && has_secrets(chain)) {
            notes.emplace_back(
                "it is not over, and keeps secrets until then: its prices cannot be computed yet");
        } else {
            const Replayed replayed = replay_proof(chain);
            if (const std::size_t count = replayed.assumed; count > 0) {
                notes.push_back(
                    std::to_string(count) + (count == 1 ? " amount stays" : " amounts stay") +
                    " secret, since no price has reached it; the highest possible amount "
                    "leads to the same prices");
            }
            if (replayed.has_closed_reserve) {
                notes.emplace_back(
                    "the reserve stays secret; the proof cannot show that the price was below it");
            }
            own.check_result(replayed, notes);
            if (!replayed.results.empty()) {
                notes.push_back("the lot was " + in_words(replayed.results.rbegin()->second));
            }
            notes.emplace_back(chain.is_over() ? "the rules give this winner and this price"
                                               : "the rules give these prices; it is not over");
        }
        own.list_unopened_bids(notes);
    } catch (const Fault& fault) {
        report.faults.push_back(fault);
    } catch (const BadReceipt& refusal) {
        report.faults.push_back({0, 0, refusal.what()});
    } catch (const HTTPError& refusal) {
        report.faults.push_back({0, 0, refusal.what()});
    }
    return report;
}

}  // namespace gavel::auction
