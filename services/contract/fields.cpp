#include "services/contract/fields.h"

#include <algorithm>
#include <cmath>

#include "services/contract/api/request_check.h"
#include "services/contract/names.h"

namespace gavel {

HTTPError Field::refusal(const std::string& message) const {
    return invalid_field(path, message);
}

Field Field::entry(std::size_t position, std::string entry_name) const {
    return {value.at(position), std::move(entry_name), entry_path(path, position)};
}

bool Field::flag() const {
    if (!value.is_boolean()) throw refusal(name + " must be true or false");
    return value.get<bool>();
}

const std::string& Field::text(std::size_t max_bytes) const {
    if (!value.is_string()) throw refusal(name + " must be text");
    const auto& text = value.get_ref<const std::string&>();
    if (text.size() <= max_bytes) return text;
    throw refusal(name + " is longer than " + std::to_string(max_bytes) + " bytes");
}

std::string Field::line() const {
    return normalize_input(text());
}

std::string Field::person() const {
    if (value.is_string()) return text(limits::max_bidder_bytes);
    if (auto account = person_in_json(value)) return *std::move(account);
    throw refusal(name + " must be text");
}

AccountNumber Field::account() const {
    if (const auto number = account_in_json(value)) return *number;
    throw refusal(name + " must be the number of an account");
}

std::uint64_t Field::id() const {
    if (value.is_number_unsigned()) return value.get<std::uint64_t>();
    if (const auto number = parse_id(text())) return *number;
    throw refusal(name + " must be an id");
}

Money Field::money() const {
    return read_money(value, name, path);
}

std::int64_t Field::whole_number() const {
    if (!value.is_number_integer()) throw refusal(name + " must be a whole number");
    if (value.is_number_unsigned()) {
        const auto number = value.get<std::uint64_t>();
        return number > most ? static_cast<std::int64_t>(most) : static_cast<std::int64_t>(number);
    }
    return value.get<std::int64_t>();
}

std::vector<Field> Field::entries(const std::string& entry_name) const {
    if (!value.is_array()) throw refusal(name + " must be a list");
    std::vector<Field> all;
    all.reserve(value.size());
    for (std::size_t i = 0; i < value.size(); ++i) {
        all.push_back(entry(i, entry_name.empty() ? entry_path(path, i) : entry_name));
    }
    return all;
}

const nlohmann::json& Field::list(std::size_t least, std::size_t most_entries,
                                  const std::string& error) const {
    if (!value.is_array() || value.size() < least || value.size() > most_entries)
        throw refusal(error);
    return value;
}

std::int64_t Field::time_us() const {
    if (!value.is_number()) throw refusal(name + " must be a time in Unix seconds");
    constexpr double too_late = static_cast<double>(limits::max_opens_at_us) + 1e6;
    const double wanted_us = std::round(value.get<double>() * 1e6);
    if (!(wanted_us > 0) || wanted_us >= too_late) {
        throw refusal(name + " must be a time in Unix seconds, at most " +
                      std::to_string(limits::max_opens_at_us / 1'000'000));
    }
    return static_cast<std::int64_t>(wanted_us);
}

std::optional<Field> Fields::find(const char* name) const {
    const auto found = object_.find(name);
    if (found == object_.end() || found->is_null()) return std::nullopt;
    return Field{*found, name + suffix_, member_path(path_, name)};
}

Field Fields::at(const char* name) const {
    const auto field = find(name);
    if (!field) throw refusal(name, name + suffix_ + " is required");
    return *field;
}

bool Fields::is_set(const char* name) const {
    const auto field = find(name);
    return field && field->flag();
}

HTTPError Fields::refusal(std::string_view name, const std::string& message) const {
    return invalid_field(member_path(path_, name), message);
}

void Fields::allow_only(std::span<const std::string_view> known) const {
    for (const auto& [name, value] : object_.items()) {
        if (std::find(known.begin(), known.end(), name) != known.end()) continue;
        throw api::unknown_field(name, path_, suffix_, known);
    }
}

}  // namespace gavel
