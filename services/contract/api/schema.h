#pragma once

#include <regex.h>

#include <cstddef>
#include <cstdint>
#include <limits>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

// The part of JSON Schema that the requests of the API use (README.md in this folder).

namespace gavel::api {

// A regular expression of POSIX, which lives as long as the process. std::regex would overflow the
// stack on a long text.
class Pattern {
  public:
    explicit Pattern(const char* expression) {
        if (regcomp(&compiled_, expression, REG_EXTENDED | REG_NOSUB) != 0) {
            throw std::invalid_argument(expression);
        }
    }

    bool matches(const std::string& text) const {
        return !text.contains('\0') && regexec(&compiled_, text.c_str(), 0, nullptr, 0) == 0;
    }

  private:
    regex_t compiled_{};
};

// What a value must be. As in JSON Schema, each rule concerns only the values of its own type, so
// one Schema also stands for the variants of an `anyOf`.
struct Schema {
    // The bits of `types`.
    static constexpr unsigned null = 1, boolean = 2, integer = 4, number = 8, string = 16,
                              array = 32, object = 64;

    unsigned types = 0;
    std::string_view expected = {};  // completes "name must be ", like "a whole number"

    double minimum = std::numeric_limits<double>::lowest();
    double maximum = std::numeric_limits<double>::max();
    std::string_view range = {};  // likewise, like "from 1 to 500"
    bool is_positive = false;

    std::span<const std::string_view> choices = {};  // empty for any text
    const Pattern* pattern = nullptr;
    std::size_t max_length = SIZE_MAX;
    bool counts_bytes = false;  // instead of characters
    bool is_line = false;       // max_length applies to the result of normalize_input()
    bool needs_text = false;

    const Schema* entry = nullptr;
    std::size_t min_entries = 0;
    std::size_t max_entries = SIZE_MAX;

    std::span<const std::string_view> names = {};
    std::span<const Schema* const> values = {};  // one for each name
    std::span<const std::string_view> required = {};
    bool needs_member = false;
    bool is_closed = false;  // other names are unknown

    // The check of the enclosing value skips this one. The names in it are still checked.
    bool is_checked_by_handler = false;

    // Null if there is no such member.
    const Schema* find(std::string_view name) const;
};

// Throws HTTPError 400, which names the first unusable part of the value. `path` is that of the
// value, as invalid_field() takes it. It ignores unknown names, and an optional member can always
// be null.
void check_value(const Schema& schema, const nlohmann::json& value, std::string_view path = {});

// The same for the decoded text of a query parameter. A list has commas between its entries.
void check_parameter(const Schema& schema, std::string_view text, std::string_view name);

}  // namespace gavel::api
