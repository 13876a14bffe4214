#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

// Reads the text of a proof, for the checks in this folder.
namespace gavel::auction {

// The line of an act.
struct ProofAct {
    std::string_view text;
    nlohmann::json object;
    std::string hash;
    std::uint64_t n = 0;
    std::uint64_t index = 0;
    std::int64_t time_us = 0;
};

// A secret that a line commits to: the act, the field, and the offer within the act.
using SecretPlace = std::tuple<std::uint64_t, std::string, std::uint64_t>;

// These throw a ProofReport::Fault. It ends the check, since nothing after it can be trusted.
[[noreturn]] void fail_proof(std::uint64_t n, std::uint64_t index, std::string what);
[[noreturn]] void fail_proof(const ProofAct& act, std::string what);
[[noreturn]] void fail_proof(std::string what);

// "act 3"
std::string act_name(std::uint64_t n);
// As JSON, so that no text of a file can pass for a line of the report.
std::string in_quotes(const std::string& text);
// The member, if it is a whole number that is not negative; otherwise 0.
std::uint64_t number_in(const nlohmann::json& object, const char* name);
// Without their line feeds.
std::vector<std::string_view> lines_of(std::string_view text);
// Fails unless the line is a JSON object.
nlohmann::json object_in(std::string_view text, std::size_t line_number);

// The lines of a proof. Borrows its text.
class ProofChain {
  public:
    // Fails unless each act fits the one before it, and each opened secret fits its commitment.
    explicit ProofChain(std::string_view text);

    std::string log_id() const;
    std::string auction_id() const;
    std::string head() const;
    // At least one.
    const std::vector<ProofAct>& acts() const { return acts_; }
    bool is_over() const { return acts_.back().object.contains("status"); }
    // The act that ended the auction; payments and offers of its lot can follow.
    // REQUIRES: is_over()
    const ProofAct& end() const;

    // The opened secret; null when the proof does not open it.
    const nlohmann::json* opened(std::uint64_t n, const std::string& field,
                                 std::uint64_t offer) const;

  private:
    std::uint64_t length() const { return number_in(header_, "acts"); }
    void read(std::string_view text, std::size_t line_number);
    void check_acts() const;
    void check_place(const ProofAct& act, const ProofAct& before) const;
    void check_opening(const SecretPlace& place, const nlohmann::json& opening) const;

    nlohmann::json header_;
    std::vector<ProofAct> acts_;
    std::map<SecretPlace, nlohmann::json> openings_;
};

}  // namespace gavel::auction
