#include "services/contract/api/unknown_names.h"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "services/contract/api/nearest_name.h"

namespace gavel::api {
namespace {

// Proxies refuse long headers, and a request can have thousands of unknown names.
constexpr std::size_t max_warnings = 20;
constexpr std::size_t max_warning_bytes = 1'000;
constexpr std::size_t max_shown_name_bytes = 200;
constexpr std::string_view warning_separator = "; ";

std::string shown_name(std::string_view name) {
    return std::string(name.size() > max_shown_name_bytes ? "a long name" : name);
}

// `kind` is "field" or "query parameter".
std::string refusal_of_name(const std::string& subject, const std::string& kind,
                            std::string_view name, std::span<const std::string_view> known) {
    std::string text = subject + " is not a known " + kind + ": ";
    if (known.empty()) return text + "there are none";
    const std::string_view nearest = nearest_name(name, known);
    if (!nearest.empty()) text += "did you mean " + std::string(nearest) + "? ";
    text += "The " + kind + "s are ";
    for (std::size_t i = 0; i < known.size(); ++i) (text += i == 0 ? "" : ", ") += known[i];
    return text;
}

// A name from a client, in characters that are safe in a header.
std::string as_token(std::string path) {
    const auto is_unsafe = [](char c) { return !is_token_character(c) && c != '[' && c != ']'; };
    std::ranges::replace_if(path, is_unsafe, '?');
    return path;
}

class NameCheck {
  public:
    NameCheck(const Operation& operation, const JSONRequest& request)
        : operation_(operation), is_strict_(prefers_strict(request)) {}

    void check_query(std::string_view query) {
        while (!query.empty()) {
            const std::string_view pair = query.substr(0, query.find('&'));
            query.remove_prefix(std::min(query.size(), pair.size() + 1));
            const std::string name = percent_decode(pair.substr(0, pair.find('=')), true);
            const auto known = operation_.query;
            if (name.empty() || std::ranges::find(known, name) != known.end()) continue;
            if (is_strict_) {
                const std::string subject = as_token(shown_name(name));
                throw invalid_field(name, refusal_of_name(subject, "query parameter", name, known));
            }
            ignore("", name, "query parameter", known);
        }
    }

    // The depth of the recursion is that of the operation's schema.
    void check_object(const nlohmann::json& object, const ObjectNames& known,
                      const std::string& path) {
        for (auto member = object.begin(); member != object.end(); ++member) {
            const auto found = std::ranges::find(known.names, member.key());
            if (found != known.names.end()) {
                const auto* const inner = known.values[found - known.names.begin()];
                if (inner != nullptr) check_value(*member, *inner, member_path(path, member.key()));
            } else if (is_strict_ || known.is_closed || !operation_.ignores_unknown_fields) {
                refuse(member.key(), path, known.names);
            } else {
                ignore(path, member.key(), "field", known.names);
            }
        }
    }

    std::vector<Ignored> take_ignored() { return std::move(ignored_); }

  private:
    [[noreturn]] static void refuse(std::string_view name, const std::string& path,
                                    std::span<const std::string_view> known) {
        if (!path.ends_with(']')) {
            throw unknown_field(name, path, path.empty() ? "" : " of " + path, known);
        }
        throw invalid_field(member_path(path, name),
                            path + ": " + refusal_of_name(shown_name(name), "field", name, known));
    }

    void check_value(const nlohmann::json& value, const ObjectNames& known,
                     const std::string& path) {
        if (value.is_object()) check_object(value, known, path);
        for (std::size_t i = 0; value.is_array() && i < value.size(); ++i) {
            if (value[i].is_object()) check_object(value[i], known, entry_path(path, i));
        }
    }

    void ignore(std::string_view object_path, std::string_view name, const std::string& kind,
                std::span<const std::string_view> known) {
        if (ignored_.size() == max_warnings) return;
        const std::string nearest(nearest_name(name, known));
        ignored_.push_back({member_path(object_path, name.substr(0, max_shown_name_bytes)),
                            nearest.empty() ? "it is not a known " + kind : "use " + nearest});
    }

    const Operation& operation_;
    const bool is_strict_;
    std::vector<Ignored> ignored_;
};

// Some operations that ignore unknown fields also ignore a body that is not a JSON object.
const nlohmann::json* object_to_check(const Operation& operation, const JSONRequest& request) {
    try {
        return request.body().empty() ? nullptr : &request.object();
    } catch (const HTTPError&) {
        if (!operation.ignores_unknown_fields) throw;
        return nullptr;
    }
}

// Also removes the same warning about a member of an inner object, in which the Go dialect has a
// lot. Each entry ends with the separator.
void remove_entry(std::string& entries, const std::string& entry) {
    const auto found = entries.find(entry);
    if (found == std::string::npos) return;
    const auto begin = found == 0 ? 0 : entries.rfind(' ', found - 1) + 1;  // npos + 1 is 0
    if (begin == found || entries[found - 1] == '.') {
        entries.erase(begin, found - begin + entry.size());
    }
}

bool has_closed_object(const ObjectNames* object) {
    return object != nullptr &&
           (object->is_closed || std::ranges::any_of(object->values, has_closed_object));
}

}  // namespace

std::vector<Ignored> check_names(const Operation& operation, const JSONRequest& request,
                                 Checked checked) {
    const auto mark = checked == Checked::body ? std::string::npos : request.target().find('?');
    const bool checks_body = checked != Checked::query && operation.body != nullptr;
    if (operation.is_foreign || (mark == std::string::npos && !checks_body)) return {};
    NameCheck check(operation, request);
    if (const auto* const object = checks_body ? object_to_check(operation, request) : nullptr) {
        check.check_object(*object, *operation.body, "");
    }
    if (mark != std::string::npos) {
        check.check_query(std::string_view(request.target()).substr(mark + 1));
    }
    return check.take_ignored();
}

bool refuses_fields(const Operation& operation) {
    if (operation.is_foreign || operation.body == nullptr) return false;
    return !operation.ignores_unknown_fields || has_closed_object(operation.body);
}

bool prefers_strict(const JSONRequest& request) {
    return prefers(request.headers(), "handling", "strict");
}

HTTPError unknown_field(std::string_view name, std::string_view object_path,
                        std::string_view of_object, std::span<const std::string_view> known) {
    return invalid_field(member_path(object_path, name),
                         refusal_of_name(shown_name(name).append(of_object), "field", name, known));
}

void add_warnings(Headers& headers, std::span<const Ignored> ignored) {
    const std::string earlier(headers.find(warning_header).value_or(""));
    std::string rest = earlier.empty() ? "" : earlier + std::string(warning_separator);
    std::string added;
    for (const Ignored& one : ignored) {
        const std::string entry =
            as_token(one.path) + " is ignored: " + one.advice + std::string(warning_separator);
        remove_entry(rest, entry);
        // The route's own warning, such as that about a reserve, must not be crowded out.
        if (added.size() + entry.size() + rest.size() <= max_warning_bytes) added += entry;
    }
    if (added.empty()) return;
    added += rest;
    added.resize(added.size() - warning_separator.size());
    headers.set(warning_header, added);
}

void with_warnings(std::vector<Ignored> ignored, const Responder& respond,
                   const std::function<void(const Responder&)>& work) {
    if (ignored.empty()) return work(respond);
    const Responder warning([ignored = std::move(ignored), respond](Response response) {
        add_warnings(response.headers, ignored);
        respond(std::move(response));
    });
    try {
        work(warning);
    } catch (const HTTPError& error) {
        warning(JSONResponse::error(error));
    }
}

}  // namespace gavel::api
