#include "services/contract/api/request_check.h"

#include <algorithm>
#include <cstddef>
#include <nlohmann/json.hpp>
#include <ranges>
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

// The depth of the recursion is that of the operation's schema.
bool has_deciding_field(const nlohmann::json& value, const Schema& known) {
    if (value.is_array() && known.entry != nullptr) {
        return std::ranges::any_of(value, [&known](const nlohmann::json& entry) {
            return has_deciding_field(entry, *known.entry);
        });
    }
    for (std::size_t i = 0; value.is_object() && i < known.names.size(); ++i) {
        const auto member = value.find(known.names[i]);
        if (member == value.end() || member->is_null() || *member == false) continue;
        if (std::ranges::count(deciding_fields(), known.names[i]) > 0) return true;
        if (has_deciding_field(*member, *known.values[i])) return true;
    }
    return false;
}

// Null for an empty body. The earlier platforms did not read a body that they did not need, so it
// may be anything.
const nlohmann::json* body_of(const Operation& operation, const JSONRequest& request) {
    if (operation.body == nullptr || request.body().empty()) return nullptr;
    try {
        return &request.object();
    } catch (const HTTPError&) {
        if (!is_lenient(operation, request, nullptr)) throw;
        return nullptr;
    }
}

class NameCheck {
  public:
    NameCheck(const Operation& operation, const JSONRequest& request)
        : operation_(operation), request_(request) {}

    void check_query(std::string_view query) {
        while (!query.empty()) {
            const std::string_view pair = query.substr(0, query.find('&'));
            query.remove_prefix(std::min(query.size(), pair.size() + 1));
            const std::string name = percent_decode(pair.substr(0, pair.find('=')), true);
            const auto known = operation_.query;
            if (name.empty() || std::ranges::find(known, name) != known.end()) continue;
            if (is_strict()) {
                const std::string subject = as_token(shown_name(name));
                throw invalid_field(name, refusal_of_name(subject, "query parameter", name, known));
            }
            ignore("", name, "query parameter", known);
        }
    }

    // The depth of the recursion is that of the operation's schema.
    void check_object(const nlohmann::json& object, const Schema& known, const std::string& path) {
        for (auto member = object.begin(); member != object.end(); ++member) {
            if (const Schema* const inner = known.find(member.key())) {
                if (member->is_structured())
                    check_inner(*member, *inner, member_path(path, member.key()));
            } else if (is_strict()) {
                refuse(member.key(), path, known.names);
            } else {
                ignore(path, member.key(), "field", known.names);
            }
        }
    }

    std::vector<Ignored> take_ignored() { return std::move(ignored_); }

  private:
    // Most requests have no unknown name, and a bid's body is then not parsed for this.
    bool is_strict() const {
        return ignored_.empty() && !is_lenient(operation_, request_, body_of(operation_, request_));
    }

    [[noreturn]] static void refuse(std::string_view name, const std::string& path,
                                    std::span<const std::string_view> known) {
        if (!path.ends_with(']')) {
            throw unknown_field(name, path, path.empty() ? "" : " of " + path, known);
        }
        throw invalid_field(member_path(path, name),
                            path + ": " + refusal_of_name(shown_name(name), "field", name, known));
    }

    void check_inner(const nlohmann::json& value, const Schema& known, const std::string& path) {
        if (value.is_object() && known.is_closed) check_object(value, known, path);
        for (std::size_t i = 0; value.is_array() && known.entry != nullptr && i < value.size();
             ++i) {
            if (value[i].is_structured()) check_inner(value[i], *known.entry, entry_path(path, i));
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
    const JSONRequest& request_;
    std::vector<Ignored> ignored_;
};

}  // namespace

std::span<const std::string_view> deciding_fields() {
    static constexpr std::string_view names[] = {
        "format",         "increments", "proxy",        "reserve", "buy_now_price",
        "buy_now_policy", "soft_close", "opens_at",     "dutch",   "retractions",
        "sale_id",        "max_amount", "bids_on_steps"};
    return names;
}

bool is_lenient(const Operation& operation, const JSONRequest& request,
                const nlohmann::json* body) {
    return operation.ignores_unknown_fields && request.caller().is_anonymous() &&
           !prefers(request.headers(), "handling", "strict") &&
           (body == nullptr || !has_deciding_field(*body, *operation.body));
}

std::vector<Ignored> check_request(const Operation& operation, const JSONRequest& request,
                                   Checked checked) {
    const auto mark = checked == Checked::body ? std::string::npos : request.target().find('?');
    const bool checks_body = checked != Checked::query && operation.body != nullptr;
    const bool checks_query = checked != Checked::body && operation.parameters != nullptr;
    if (operation.is_foreign || (mark == std::string::npos && !checks_body && !checks_query))
        return {};
    NameCheck check(operation, request);
    if (const auto* const object = checks_body ? body_of(operation, request) : nullptr) {
        check.check_object(*object, *operation.body, "");
    }
    if (mark != std::string::npos) {
        check.check_query(std::string_view(request.target()).substr(mark + 1));
    }
    if (checks_body && !operation.ignores_unknown_fields)
        check_value(*operation.body, request.object());
    if (checks_query) check_query_values(operation, request);
    return check.take_ignored();
}

void check_query_values(const Operation& operation, const JSONRequest& request) {
    const Schema* const query = operation.parameters;
    if (query == nullptr || operation.is_foreign) return;
    for (const auto [name, schema] : std::views::zip(query->names, query->values)) {
        if (const auto text = request.query(name)) {
            check_parameter(*schema, *text, name);
        } else if (std::ranges::contains(query->required, name)) {
            throw invalid_field(name, std::string(name) + " is required");
        }
    }
}

HTTPError unknown_field(std::string_view name, std::string_view object_path,
                        std::string_view of_object, std::span<const std::string_view> known) {
    return invalid_field(member_path(object_path, name),
                         refusal_of_name(shown_name(name).append(of_object), "field", name, known));
}

void add_warnings(Headers& headers, std::span<const Ignored> ignored) {
    // Each entry follows a separator.
    std::string entries(headers.find(warning_header).value_or(""));
    if (!entries.empty()) entries.insert(0, warning_separator);
    for (const Ignored& one : ignored) {
        const std::string entry =
            std::string(warning_separator) + as_token(one.path) + " is ignored: " + one.advice;
        const bool is_new = entries.find(entry) == std::string::npos;
        if (is_new && entries.size() + entry.size() <= max_warning_bytes) entries += entry;
    }
    if (!entries.empty()) headers.set(warning_header, entries.substr(warning_separator.size()));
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
