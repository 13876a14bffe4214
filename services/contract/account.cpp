#include "services/contract/account.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "common/base/json_text.h"
#include "common/http/invalid_field.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"
#include "services/contract/names.h"

namespace gavel {
namespace {

constexpr std::array roles = {"bidder", "seller", "auditor", "operator", "clerk"};
constexpr std::array states = {"active", "suspended", "deleted"};

template <class T>
std::optional<T> parse(const auto& names, std::string_view name) {
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i] == name) return static_cast<T>(i);
    }
    return std::nullopt;
}

}  // namespace

const char* to_string(AccessMode mode) {
    if (mode == AccessMode::open) return "open";
    return mode == AccessMode::tokens ? "tokens" : "accounts";
}

bool is_same_user(std::string_view a, std::string_view b, AccessMode mode) {
    return a == b || (mode != AccessMode::tokens && is_same_name(a, b));
}

const char* to_string(Role role) {
    return roles.at(static_cast<std::size_t>(role));
}

const char* to_string(AccountState state) {
    return states.at(static_cast<std::size_t>(state));
}

std::optional<Role> parse_role(std::string_view name) {
    return parse<Role>(roles, name);
}

std::optional<AccountState> parse_account_state(std::string_view name) {
    return parse<AccountState>(states, name);
}

std::int64_t cookie_seconds_of(Role role) {
    return is_staff(role) ? limits::privileged_cookie_seconds : limits::cookie_seconds;
}

std::string name_of_account(AccountNumber number) {
    std::string name = "#";
    append_number(name, number);
    return name;
}

std::optional<AccountNumber> parse_account_name(std::string_view name) {
    if (!name.starts_with('#')) return std::nullopt;
    return parse_id(name.substr(1));
}

std::vector<AccountNumber> read_account_numbers(std::string_view text, const char* malformed) {
    std::vector<AccountNumber> accounts;
    while (!text.empty()) {
        const auto item = text.substr(0, text.find(','));
        const auto number = parse_account(item);
        if (!number) throw bad_request(malformed);
        accounts.push_back(*number);
        text.remove_prefix(std::min(text.size(), item.size() + 1));
    }
    if (accounts.size() > limits::max_names) {
        throw bad_request("numbers must be at most " + std::to_string(limits::max_names));
    }
    return accounts;
}

std::string account_numbers_text(const std::vector<AccountNumber>& accounts) {
    std::string text;
    for (const AccountNumber account : accounts) {
        text += (text.empty() ? "" : ",") + std::to_string(account);
    }
    return text;
}

std::string read_account_name(const nlohmann::json& object) {
    std::string name = normalize_input(text_member(object, "name"));
    if (name.empty()) throw invalid_field("name", "name is required");
    if (name.size() > limits::max_bidder_bytes) {
        throw invalid_field(
            "name", "name is longer than " + std::to_string(limits::max_bidder_bytes) + " bytes");
    }
    // Pages show the number after the name, and "Olga #1" would look like another account.
    if (comparable_name(name).find('#') != std::string::npos) {
        throw invalid_field("name", "name must not contain #");
    }
    return name;
}

}  // namespace gavel
