#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

// The bank account in the profile of the house.
namespace gavel::auction {

// It has valid check digits and, within SEPA, the length of its country.
bool is_iban(const std::string& text);
// It has the form of ISO 9362.
bool is_bic(const std::string& text);
// A SEPA transfer reaches the account with these details. Outside the EEA it needs the BIC.
bool takes_sepa_transfers(const std::string& iban, const std::string& bic);
// `account_holder`, or else the name of the house. "" without an IBAN.
std::string account_holder_in(const nlohmann::json& profile);

}  // namespace gavel::auction
