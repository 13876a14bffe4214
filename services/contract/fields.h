#pragma once

#include <cstdint>
#include <initializer_list>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/invalid_field.h"
#include "common/http/json_request.h"
#include "services/contract/input.h"
#include "services/contract/limits.h"

// Typed access to the members of a request, for every service. All errors are HTTPError 400, and
// name the field. A request of the API has passed its schema (api/README.md), so its reader checks
// no type or limit of a single field.
namespace gavel {

// A field that is present and not null.
struct Field {
    const nlohmann::json& value;
    std::string name;         // in error texts, like "percent of a tier of premium of fees"
    std::string path = name;  // for programs, like "fees.premium[0].percent"

    // The error to throw if the value cannot be used.
    HTTPError refusal(const std::string& message) const;
    // An entry of this list. `entry_name` is for error texts.
    Field entry(std::size_t position, std::string entry_name) const;

    bool flag() const;
    const std::string& text(std::size_t max_bytes = std::string::npos) const;
    // Line breaks and repeated blanks become one blank. The result may be empty. For `x-line`.
    std::string line() const;
    // Looks the text up with `find`. Throws with the message `error` if it is unknown.
    template <class Value>
    Value named(std::optional<Value> (*find)(std::string_view), const char* error) const {
        if (auto known = find(text())) return *std::move(known);
        throw refusal(error);
    }
    // A free name, or an account as "#5".
    std::string person() const;
    AccountNumber account() const;
    // Decimal digits, as a text or as a number.
    std::uint64_t id() const;
    Money money() const;
    std::int64_t whole_number() const;
    // The entries of a list. In error texts each has this name, by default its path.
    std::vector<Field> entries(const std::string& entry_name = "") const;
    // A list of `least` to `most_entries` entries. Throws with the message `error` for anything
    // else.
    const nlohmann::json& list(std::size_t least, std::size_t most_entries,
                               const std::string& error) const;
    // Converts Unix seconds to microseconds. The rules check other limits.
    std::int64_t time_us() const;

    // Larger numbers are read as this one, which every rule refuses.
    static constexpr std::uint64_t most = 1'000'000'000'000;
};

// Converts the field's text to an enum value. `names` lists the names of all values in order; those
// before index `first` are refused.
template <class Value>
Value read_code(const Field& field, const auto& names, std::size_t first = 0) {
    std::string all;
    for (std::size_t i = first; i < names.size(); ++i) {
        if (field.value == names[i]) return static_cast<Value>(i);
        (all += all.empty() ? "" : ", ") += names[i];
    }
    throw field.refusal(field.name + " must be one of " + all);
}

// The fields of the request, or of an object in it.
class Fields {
  public:
    explicit Fields(const nlohmann::json& object) : object_(object) {}
    explicit Fields(const Field& field)
        : object_(field.value), suffix_(" of " + field.name), path_(field.path) {
        if (!object_.is_object()) throw field.refusal(field.name + " must be an object");
    }

    std::optional<Field> find(const char* name) const;
    Field at(const char* name) const;
    // True if the flag is present and true.
    bool is_set(const char* name) const;

    // The error about a member, which may be absent.
    HTTPError refusal(std::string_view name, const std::string& message) const;

    // Reads a field of an edit. If it is absent, `wanted` stays unchanged. If it is null, `wanted`
    // is set to the default of its type.
    template <class Value>
    void take(const char* name, std::optional<Value>& wanted, const auto& read) const {
        if (!object_.contains(name)) return;
        Value& value = wanted.emplace();
        if (const auto field = find(name)) value = read(*field);
    }

    // Refuses all other fields. The OpenAPI document decides which fields an object has, so this is
    // only for an object whose fields depend on one of its values.
    void allow_only(std::initializer_list<std::string_view> known) const {
        allow_only(std::span(known.begin(), known.size()));
    }
    void allow_only(std::span<const std::string_view> known) const;

  private:
    const nlohmann::json& object_;
    std::string suffix_;
    std::string path_;
};

}  // namespace gavel
