#include "services/auction/proofs/bid_receipt.h"

#include <algorithm>
#include <utility>

#include "common/base/json.h"
#include "common/base/json_writer.h"
#include "common/http/json_request.h"
#include "services/auction/proofs/proof_chain.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel::auction {
namespace {

using nlohmann::json;

void require_in_receipt(bool holds, const std::string& otherwise) {
    if (!holds) throw BadReceipt(otherwise);
}

// The list with this name; an empty one if the object has no such member.
const json& list_in(const json& object, const std::string& name) {
    static const json none = json::array();
    const auto found = object.find(name);
    if (found == object.end()) return none;
    require_in_receipt(found->is_array(), "`" + name + "` in the receipt must be a list");
    return *found;
}

Money amount_in(const json& object, const std::string& name) {
    require_in_receipt(object.contains(name), "`" + name + "` is missing in the receipt");
    try {
        return read_money(object.at(name), name);
    } catch (const HTTPError& refusal) {
        throw BadReceipt(std::string("in the receipt, ") + refusal.what());
    }
}

std::string hash_in(const json& object, const std::string& name) {
    std::string digits = text_member(object, name.c_str());
    require_in_receipt(digest_from_hex(digits).has_value(),
                       "`" + name + "` in the receipt must be 64 hex digits");
    return digits;
}

std::int64_t time_in(const json& object) {
    const std::uint64_t time_us = number_in(object, "time_us");
    require_in_receipt(time_us <= limits::max_opens_at_us, "a time in the receipt is out of range");
    return static_cast<std::int64_t>(time_us);
}

BidReceipt::End read_end(const json& end) {
    using Kind = AuctionResult::Kind;
    BidReceipt::End read{number_in(end, "acts"), hash_in(end, "head"), {}};
    for (const Kind kind : {Kind::sold, Kind::unsold, Kind::cancelled}) {
        if (text_member(end, "outcome") == to_string(kind)) read.result.kind = kind;
    }
    require_in_receipt(read.acts > 0 && read.result.kind != Kind::undecided,
                       "`end` in the receipt needs `acts` and `outcome`");
    if (read.result.kind != Kind::sold) return read;
    read.result.winner = text_member(end, "winner");
    read.result.price = amount_in(end, "price");
    return read;
}

std::vector<BidReceipt::Opening> read_openings(const json& file) {
    const json& list = list_in(file, "openings");
    require_in_receipt(
        list.size() <= limits::max_receipt_openings,
        "the receipt has more than " + std::to_string(limits::max_receipt_openings) + " openings");
    std::vector<BidReceipt::Opening> openings;
    for (const json& opening : list) {
        auto salt = from_hex(text_member(opening, "salt"));
        require_in_receipt(
            salt && salt->size() == limits::salt_bytes,
            "each opening needs `salt`, the 32 lower-case hex digits of the header Gavel-Salt");
        openings.push_back({std::move(*salt), amount_in(opening, "value")});
    }
    return openings;
}

BidReceipt read_statement(std::string_view statement) {
    const std::vector<std::string_view> lines = lines_of(statement);
    const json header = lines.empty() ? json() : try_parse_json(lines.front());
    require_in_receipt(
        text_member(header, "gavel") == receipt_mark && number_in(header, "version") == 1,
        "the signed text is not a bid receipt of version 1");
    BidReceipt receipt;
    receipt.log_id = text_member(header, "log_id");
    receipt.generation = text_member(header, "generation");
    receipt.auction_id = text_member(header, "auction_id");
    for (const json& bidder : list_in(header, "bidders")) {
        require_in_receipt(bidder.is_string(), "`bidders` in the receipt must be names");
        receipt.bidders.push_back(bidder.get<std::string>());
    }
    const json& hashes = list_in(header, "hashes");
    require_in_receipt(hashes.size() == lines.size() - 1,
                       "the receipt does not have one hash for each of its lines");
    for (std::size_t i = 1; i < lines.size(); ++i) {
        const json line = try_parse_json(lines[i]);
        BidReceipt::Line read{number_in(line, "n"), number_in(line, "index"), time_in(line),
                              sha256_text(lines[i])};
        require_in_receipt(read.n > 0 && hashes[i - 1] == read.hash,
                           "a line of the receipt has no number, or does not match its hash");
        receipt.lines.push_back(std::move(read));
    }
    for (const json& bid : list_in(header, "sealed_bids")) {
        receipt.sealed_bids.push_back(
            {text_member(bid, "bidder"), time_in(bid), hash_in(bid, "commitment")});
    }
    if (!receipt.sealed_bids.empty()) receipt.terms = hash_in(header, "terms");
    require_in_receipt(!receipt.lines.empty() || !receipt.sealed_bids.empty(),
                       "the receipt has no bid");
    if (header.contains("end")) receipt.end = read_end(header.at("end"));
    return receipt;
}

}  // namespace

std::string signed_receipt(std::string_view statement, const SigningKey& key) {
    return written_object([&](JSONObject& members) {
        members.text("signed", statement);
        members.text("public_key", key.public_key());
        members.text("signature", base64(key.sign(statement)));
    });
}

bool is_among(const std::string& bidder, const std::vector<std::string>& names) {
    return std::any_of(names.begin(), names.end(), [&bidder](const std::string& name) {
        return name.starts_with('#') ? name == bidder : is_same_name(name, bidder);
    });
}

BidReceipt read_receipt(std::string_view file) {
    require_in_receipt(file.size() <= limits::max_receipt_file_bytes,
                       "the file is too large for a bid receipt");
    const json object = try_parse_json(file);
    const std::string statement = text_member(object, "signed");
    require_in_receipt(
        !file.starts_with(R"({"gavel":"proof")"),
        "the receipt's file is a proof: give the proof first, and the receipt after --receipt");
    require_in_receipt(
        !statement.empty(),
        "the receipt's file is not a signed bid receipt: it must be a JSON object with "
        "`signed`, `public_key` and `signature`");
    const std::string key = text_member(object, "public_key");
    auto fingerprint = fingerprint_of_key(key);
    require_in_receipt(fingerprint.has_value(), "the receipt has no public key for Ed25519");
    const auto signature = from_base64(text_member(object, "signature"));
    require_in_receipt(signature && is_signed_by(key, statement, *signature),
                       "the signature of the receipt is wrong: the file was changed after signing");
    BidReceipt receipt = read_statement(statement);
    receipt.fingerprint = std::move(*fingerprint);
    receipt.openings = read_openings(object);
    return receipt;
}

}  // namespace gavel::auction
