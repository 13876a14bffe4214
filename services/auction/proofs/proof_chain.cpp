#include "services/auction/proofs/proof_chain.h"

#include <algorithm>
#include <utility>

#include "common/base/crypto.h"
#include "common/base/json.h"
#include "common/base/json_text.h"
#include "common/http/json_request.h"
#include "services/auction/book/journal/journal.h"
#include "services/auction/proofs/proof.h"
#include "services/auction/proofs/proof_check.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

// True if both acts belong to the creation of a copy of a lot. A single log entry creates the copy
// and either awards it, or closes and offers it, so these acts share one index.
bool makes_copy(const ProofAct& before, const ProofAct& act) {
    const std::string name = text_member(act.object, "act");
    if (act.n == 3) return name == "offer_lot" && text_member(before.object, "act") == "close";
    return act.n == 2 && before.object.contains("lot_number") &&
           (name == "close" || text_member(act.object, "kind") == "award");
}

// Returns the bytes from which the commitment to this value is computed.
std::string canonical(const json& value) {
    std::string out;
    if (value.is_string()) {
        append_json_string(out, value.get_ref<const std::string&>());
    } else {
        append_json_money(out, read_money(value, "value"));
    }
    return out;
}

// Gives a helpful error for a bid receipt or an error response, which are easily mistaken for a
// proof. Each of them is a single JSON object, whereas a proof has several lines of JSON.
void refuse_other_files(std::string_view text) {
    const json whole = text.starts_with(R"({"gavel":)") ? json() : try_parse_json(text);
    if (whole.contains("signed")) {
        fail_proof("the file is a bid receipt, not a proof: give it after --receipt");
    }
    if (const std::string error = text_member(whole, "error"); !error.empty()) {
        fail_proof("the file is not a proof, but this error of the server: " + in_quotes(error));
    }
}

}  // namespace

void fail_proof(std::uint64_t n, std::uint64_t index, std::string what) {
    throw ProofReport::Fault{n, index, std::move(what)};
}

void fail_proof(const ProofAct& act, std::string what) {
    fail_proof(act.n, act.index, std::move(what));
}

void fail_proof(std::string what) {
    fail_proof(0, 0, std::move(what));
}

std::string act_name(std::uint64_t n) {
    return "act " + std::to_string(n);
}

std::string in_quotes(const std::string& text) {
    std::string out;
    append_json_string(out, text);
    return out;
}

std::uint64_t number_in(const json& object, const char* name) {
    const auto found = object.find(name);
    return found != object.end() && found->is_number_unsigned() ? found->get<std::uint64_t>() : 0;
}

std::vector<std::string_view> lines_of(std::string_view text) {
    std::vector<std::string_view> lines;
    while (!text.empty()) {
        const auto end = text.find('\n');
        lines.push_back(text.substr(0, end));
        if (end == std::string_view::npos) break;
        text.remove_prefix(end + 1);
    }
    return lines;
}

json object_in(std::string_view text, std::size_t line_number) {
    auto object = try_parse_json(text);
    if (!object.is_object()) {
        fail_proof("line " + std::to_string(line_number) + " of the file is not a JSON object");
    }
    return object;
}

ProofChain::ProofChain(std::string_view text) {
    const auto lines = lines_of(text);
    if (lines.empty()) fail_proof("the file is empty");
    refuse_other_files(text);
    header_ = object_in(lines[0], 1);
    if (text_member(header_, "gavel") != "proof" || number_in(header_, "version") != 1) {
        fail_proof("the file is not a proof of version 1");
    }
    const std::string as_written =
        proof_header(text_member(header_, "log_id"), auction_id(), length(), head());
    if (lines[0] != as_written) fail_proof("its first line was altered");
    for (std::size_t i = 1; i < lines.size(); ++i) read(lines[i], i + 1);
    check_acts();
    for (const auto& [place, opening] : openings_) check_opening(place, opening);
}

std::string ProofChain::log_id() const {
    return text_member(header_, "log_id");
}

std::string ProofChain::auction_id() const {
    return text_member(header_, "auction_id");
}

std::string ProofChain::head() const {
    return text_member(header_, "head");
}

const ProofAct& ProofChain::end() const {
    return *std::find_if(acts_.begin(), acts_.end(),
                         [](const ProofAct& act) { return act.object.contains("status"); });
}

const json* ProofChain::opened(std::uint64_t n, const std::string& field,
                               std::uint64_t offer) const {
    const auto found = openings_.find({n, field, offer});
    return found == openings_.end() ? nullptr : &found->second.at("value");
}

void ProofChain::read(std::string_view text, std::size_t line_number) {
    json object = object_in(text, line_number);
    if (object.contains("gavel")) {
        fail_proof("line " + std::to_string(line_number) +
                   " begins another proof: put each proof into a file of its own");
    }
    if (const auto n = number_in(object, "opens"); n != 0) {
        const std::string field = text_member(object, "field");
        const std::uint64_t offer = number_in(object, "offer");
        if (!object.contains("value") || openings_.contains({n, field, offer})) {
            fail_proof(n, 0, "a secret of this act is revealed twice, or without its value");
        }
        const std::string as_written = opening_line(n, field, offer, text_member(object, "salt"),
                                                    canonical(object.at("value")));
        if (text != as_written)
            fail_proof(n, 0, "a line that reveals a secret of this act was altered");
        openings_.emplace(SecretPlace{n, field, offer}, std::move(object));
        return;
    }
    ProofAct& line = acts_.emplace_back();
    line.text = text;
    line.hash = sha256_text(text);
    line.n = number_in(object, "n");
    line.index = number_in(object, "index");
    line.time_us = static_cast<std::int64_t>(number_in(object, "time_us"));
    line.object = std::move(object);
}

void ProofChain::check_acts() const {
    ProofAct none;
    none.hash = std::string(64, '0');
    const ProofAct* before = &none;
    for (const auto& act : acts_) {
        check_place(act, *before);
        if (text_member(act.object, "before") != before->hash) {
            // Either line may have been altered; only a receipt shows which.
            if (act.n == 1)
                fail_proof(act,
                           "act 1 was altered: it refers to an earlier act, but it is the first");
            fail_proof(*before, act_name(before->n) + " was altered, or the hash that " +
                                    act_name(act.n) + " records for it was altered");
        }
        const bool is_same_entry = makes_copy(*before, act);
        if (act.index < before->index + (is_same_entry ? 0 : 1) || act.time_us < before->time_us) {
            fail_proof(act, "its index or time is not above the one before it");
        }
        if (act.time_us > limits::max_opens_at_us) {
            fail_proof(act, "its time is out of range");
        }
        before = &act;
    }
    if (acts_.empty()) fail_proof("it has no acts");
    if (before->n != length()) {
        fail_proof(before->n + 1, 0,
                   act_name(before->n + 1) +
                       " and all later acts were dropped: the number of acts should be " +
                       std::to_string(length()));
    }
    if (before->hash != head()) {
        fail_proof(*before, act_name(before->n) +
                                " was altered: its hash does not match the head of the proof");
    }
    if (text_member(acts_.front().object, "auction_id") != auction_id()) {
        fail_proof(acts_.front(), "it is the proof of another auction");
    }
}

// Acts are numbered, so a missing or moved act can be distinguished from an altered one.
void ProofChain::check_place(const ProofAct& act, const ProofAct& before) const {
    const std::uint64_t wanted = before.n + 1;
    if (act.n == wanted) return;
    const bool comes_later = std::any_of(acts_.begin(), acts_.end(),
                                         [&](const ProofAct& other) { return other.n == wanted; });
    if (comes_later) {
        fail_proof(wanted, act.index,
                   act_name(wanted) + " was moved: " + act_name(act.n) + ", of index " +
                       std::to_string(act.index) + ", stands in its place");
    }
    fail_proof(wanted, 0,
               act_name(wanted) + " was dropped, after index " + std::to_string(before.index));
}

void ProofChain::check_opening(const SecretPlace& place, const json& opening) const {
    const auto& [n, field, offer] = place;
    if (n > acts_.size()) fail_proof(n, 0, "it opens an act that does not exist");
    const ProofAct& act = acts_[n - 1];
    const json* object = &act.object;
    if (const auto offers = object->find("offers"); offers != object->end()) {
        object = offers->is_array() && offer < offers->size() ? &(*offers)[offer] : nullptr;
    }
    const auto salt = from_hex(text_member(opening, "salt"));
    const bool fits = object != nullptr && salt && object->contains(field) &&
                      object->at(field).is_object() &&
                      text_member(object->at(field), "commitment") ==
                          to_hex(bytes_of(commitment_to(canonical(opening.at("value")), *salt)));
    if (!fits) {
        fail_proof(act, "the opened " + field + " does not match the commitment in the act");
    }
}

}  // namespace gavel::auction
