#include "services/contract/api/schema.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <utility>

#include "common/base/json.h"
#include "common/base/utf8.h"
#include "common/http/invalid_field.h"
#include "services/contract/names.h"

namespace gavel::api {
namespace {

// The path grows while the recursion returns, so a usable value needs no texts.
struct Fault {
    std::string problem;    // follows the path in the message
    std::string path = {};  // within the checked value
};
using Verdict = std::optional<Fault>;

Fault must_be(std::string_view what) {
    return {"must be " + std::string(what)};
}

Fault within(std::string_view outer, Fault fault) {
    if (!outer.empty() && !fault.path.empty() && !fault.path.starts_with('[')) {
        fault.path.insert(0, 1, '.');
    }
    fault.path.insert(0, outer);
    return fault;
}

unsigned types_of(const nlohmann::json& value) {
    if (value.is_number_integer()) return Schema::integer | Schema::number;
    if (value.is_number()) return Schema::number;
    if (value.is_string()) return Schema::string;
    if (value.is_boolean()) return Schema::boolean;
    if (value.is_array()) return Schema::array;
    return value.is_object() ? Schema::object : Schema::null;
}

Verdict fault_of_number(const Schema& schema, double number) {
    if (schema.is_positive && number <= 0) return must_be("positive");
    if (number < schema.minimum || number > schema.maximum) return must_be(schema.range);
    return std::nullopt;
}

bool is_too_long(const Schema& schema, const std::string& text) {
    // Normalisation can add bytes, and what is stored must keep a limit in bytes.
    if (schema.counts_bytes) {
        return (schema.is_line ? normalize_input(text).size() : text.size()) > schema.max_length;
    }
    const auto has_more = [most = schema.max_length](std::string_view of) {
        return of.size() > most && first_characters(of, most).size() < of.size();
    };
    return has_more(text) && (!schema.is_line || has_more(normalize_input(text)));
}

Verdict fault_of_text(const Schema& schema, const std::string& text) {
    if (schema.needs_text && text.empty()) return Fault{"is required"};
    if (is_too_long(schema, text)) {
        return Fault{"is longer than " + std::to_string(schema.max_length) +
                     (schema.counts_bytes ? " bytes" : " characters")};
    }
    const bool is_choice = schema.choices.empty() || std::ranges::contains(schema.choices, text);
    if (is_choice && (schema.pattern == nullptr || schema.pattern->matches(text))) {
        return std::nullopt;
    }
    return must_be(schema.expected);
}

// The depth of the recursion is that of the schema.
Verdict fault_of(const Schema& schema, const nlohmann::json& value);

Verdict fault_of_list(const Schema& schema, const nlohmann::json& list) {
    if (list.size() < schema.min_entries || list.size() > schema.max_entries) {
        return must_be(schema.expected);
    }
    for (std::size_t i = 0; i < list.size() && !schema.entry->is_checked_by_handler; ++i) {
        if (auto fault = fault_of(*schema.entry, list[i])) {
            return within(entry_path("", i), *std::move(fault));
        }
    }
    return std::nullopt;
}

Verdict fault_of_object(const Schema& schema, const nlohmann::json& object) {
    for (const auto [name, of_member] : std::views::zip(schema.names, schema.values)) {
        const auto member = object.find(name);
        if (member == object.end() || member->is_null() || of_member->is_checked_by_handler) {
            continue;
        }
        if (auto fault = fault_of(*of_member, *member)) return within(name, *std::move(fault));
    }
    for (const std::string_view name : schema.required) {
        const auto member = object.find(name);
        const bool takes_null = (schema.find(name)->types & Schema::null) != 0;
        if (member == object.end() || (member->is_null() && !takes_null)) {
            return Fault{"is required", std::string(name)};
        }
    }
    if (schema.needs_member && object.empty()) return Fault{"must have at least one field"};
    return std::nullopt;
}

Verdict fault_of(const Schema& schema, const nlohmann::json& value) {
    if ((types_of(value) & schema.types) == 0) return must_be(schema.expected);
    if (value.is_number()) return fault_of_number(schema, value.get<double>());
    if (value.is_string()) return fault_of_text(schema, value.get_ref<const std::string&>());
    if (value.is_array()) return fault_of_list(schema, value);
    return value.is_object() ? fault_of_object(schema, value) : std::nullopt;
}

// A query has only texts, so the schema decides what one stands for.
nlohmann::json value_of_parameter(const Schema& schema, std::string_view text) {
    if (schema.entry != nullptr) {
        auto list = nlohmann::json::array();
        for (const auto entry : std::views::split(text, ',')) {
            list.push_back(value_of_parameter(*schema.entry, std::string_view(entry)));
        }
        return list;
    }
    const bool may_be_number = (schema.types & (Schema::integer | Schema::number)) != 0 &&
                               text.find_first_not_of("-.0123456789") == std::string_view::npos;
    nlohmann::json number = may_be_number ? try_parse_json(text) : nlohmann::json();
    return number.is_number() ? std::move(number) : nlohmann::json(text);
}

}  // namespace

const Schema* Schema::find(std::string_view name) const {
    const auto found = std::ranges::find(names, name);
    return found == names.end() ? nullptr : values[found - names.begin()];
}

void check_value(const Schema& schema, const nlohmann::json& value, std::string_view path) {
    auto fault = fault_of(schema, value);
    if (!fault) return;
    const auto [problem, whole_path] = within(path, *std::move(fault));
    throw invalid_field(whole_path, (whole_path.empty() ? "the body" : whole_path) + ' ' + problem);
}

void check_parameter(const Schema& schema, std::string_view text, std::string_view name) {
    if (auto fault = fault_of(schema, value_of_parameter(schema, text))) {
        const auto [problem, whole_path] = within(name, *std::move(fault));
        throw invalid_field(name, whole_path + ' ' + problem);
    }
}

}  // namespace gavel::api
