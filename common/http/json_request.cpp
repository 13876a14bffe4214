#include "common/http/json_request.h"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/base/text.h"
#include "common/http/invalid_field.h"
#include "common/http/url.h"
#include "common/limits.h"

namespace gavel {

// All copies of a request with a long body share one from the start, and the first reader fills it.
struct ParsedBody {
    mutable std::mutex mutex;
    mutable std::optional<nlohmann::json> value;
    mutable std::string text;  // of the value; "" if it is shorter than long_body_bytes
};

namespace {

constexpr std::size_t long_body_bytes = 16 * 1024;
constexpr std::size_t request_id_digits = 15;  // fits a std::string without an allocation
// An odd step visits every 64-bit number once, so ids do not repeat.
constexpr std::uint64_t request_id_step = 0x9e3779b97f4a7c15ULL;
std::atomic<std::uint64_t> next_request_id = 0;

struct Extent {
    std::size_t values = SIZE_MAX;  // members and list items, at all levels
    std::size_t members = SIZE_MAX;
};

// A SAX handler that builds the document, and throws HTTPError at the first value above a limit.
// A callback of json::parse() could check the limits too, but then the parser searches a whole list
// after each object in it. The depth has a limit because code that walks a document is recursive.
class LimitedDocument {
  public:
    using json = nlohmann::json;

    LimitedDocument(json& root, Extent most) : root_(root), most_(most) {}

    bool null() { return add(nullptr); }
    bool boolean(bool value) { return add(value); }
    bool number_integer(std::int64_t value) { return add(value); }
    bool number_unsigned(std::uint64_t value) { return add(value); }
    bool number_float(double value, const std::string&) { return add(value); }
    bool string(const std::string& value) { return add(value); }
    bool start_array(std::size_t) { return open(json::value_t::array); }
    bool start_object(std::size_t) { return open(json::value_t::object); }
    bool end_array() { return close(); }
    bool end_object() { return close(); }
    bool key(const std::string& name) {
        if (++open_.back().members > most_.members) {
            throw bad_request("a JSON object has more than " + std::to_string(most_.members) +
                              " members");
        }
        member_ = &(*open_.back().value)[name];
        return true;
    }
    static bool binary(const json::binary_t&) { return false; }
    static bool parse_error(std::size_t, const std::string&, const json::exception&) {
        return false;
    }

  private:
    struct Structure {
        json* value = nullptr;
        std::size_t members = 0;
    };

    json& next_place() {
        if (open_.empty()) return root_;
        if (++values_ > most_.values) {
            throw bad_request("JSON has more than " + std::to_string(most_.values) + " values");
        }
        return open_.back().value->is_array() ? open_.back().value->emplace_back() : *member_;
    }
    bool add(json value) {
        next_place().swap(value);
        return true;
    }
    bool open(json::value_t type) {
        if (open_.size() == limits::max_json_depth) throw bad_request("JSON is nested too deeply");
        open_.push_back({&(next_place() = type)});
        return true;
    }
    bool close() {
        open_.pop_back();
        return true;
    }

    json& root_;
    const Extent most_;
    std::vector<Structure> open_;  // the innermost one is last
    json* member_ = nullptr;       // the value of the last key
    std::size_t values_ = 0;
};

// The result is discarded if the body is not JSON.
nlohmann::json parse_body(const std::string& body, Extent most) {
    if (body.find_first_not_of(" \t\r\n") == std::string::npos) return nlohmann::json::object();
    // The parser would take a NUL for the end of the text.
    if (body.find('\0') != std::string::npos) return nlohmann::json::value_t::discarded;
    nlohmann::json value;
    LimitedDocument handler(value, most);
    if (!nlohmann::json::sax_parse(body, &handler)) return nlohmann::json::value_t::discarded;
    return value;
}

}  // namespace

void begin_request_ids(std::uint64_t first) {
    next_request_id = first;
}

std::string make_request_id() {
    static constexpr char digits[] = "0123456789abcdef";
    std::uint64_t value = next_request_id.fetch_add(request_id_step, std::memory_order_relaxed);
    std::string id(request_id_digits, '0');
    for (std::size_t i = id.size(); i-- > 0; value >>= 4) id[i] = digits[value & 15];
    return id;
}

bool is_request_id(std::string_view id) {
    return !id.empty() && id.size() <= limits::max_request_id_bytes &&
           std::all_of(id.begin(), id.end(), [](char c) { return c > ' ' && c < 127 && c != '"'; });
}

std::string valid_request_id(std::string_view id) {
    return is_request_id(id) ? std::string(id) : make_request_id();
}

JSONRequest::JSONRequest(const JSONRequest& other) = default;
JSONRequest::JSONRequest(JSONRequest&& other) noexcept = default;
JSONRequest& JSONRequest::operator=(const JSONRequest& other) = default;
JSONRequest& JSONRequest::operator=(JSONRequest&& other) noexcept = default;
JSONRequest::~JSONRequest() = default;

JSONRequest::JSONRequest(std::string method, std::string target, std::string body, Headers headers)
    : method_(std::move(method)),
      target_(std::move(target)),
      body_(std::move(body)),
      headers_(std::move(headers)) {
    if (body_.size() >= long_body_bytes) parsed_ = std::make_shared<const ParsedBody>();
}

std::string_view JSONRequest::path() const {
    return std::string_view(target_).substr(0, target_.find('?'));
}

std::string_view JSONRequest::path_parameter(std::string_view name) const {
    if (first_parameter_ && first_parameter_->first == name) return first_parameter_->second;
    for (const auto& [key, value] : further_parameters_) {
        if (key == name) return value;
    }
    return {};
}

void JSONRequest::add_path_parameter(std::string_view name, std::string&& value) {
    if (first_parameter_) {
        further_parameters_.emplace_back(name, std::move(value));
    } else {
        first_parameter_.emplace(name, std::move(value));
    }
}

void JSONRequest::clear_path_parameters() {
    first_parameter_.reset();
    further_parameters_.clear();
}

void JSONRequest::set_response_header(std::string_view name, std::string_view value) const {
    if (response_headers_) response_headers_->set(name, value);
}

std::shared_ptr<const Headers> JSONRequest::collect_response_headers() {
    return response_headers_ = std::make_shared<Headers>();
}

std::optional<std::string> JSONRequest::query(std::string_view name) const {
    const auto mark = target_.find('?');
    if (mark == std::string::npos) return std::nullopt;
    std::string_view rest = std::string_view(target_).substr(mark + 1);
    while (!rest.empty()) {
        const auto pair = rest.substr(0, rest.find('&'));
        const auto equals = pair.find('=');
        if (percent_decode(pair.substr(0, equals), true) == name) {
            if (equals == std::string_view::npos) return std::string();
            return percent_decode(pair.substr(equals + 1), true);
        }
        if (pair.size() == rest.size()) break;
        rest.remove_prefix(pair.size() + 1);
    }
    return std::nullopt;
}

std::optional<std::uint64_t> JSONRequest::query_number(std::string_view name,
                                                       std::uint64_t max) const {
    const auto text = query(name);
    if (!text) return std::nullopt;
    const auto value = parse_number<std::uint64_t>(*text);
    if (!value || *value > max) {
        throw invalid_field(
            name, std::string(name) + " must be a number from 0 to " + std::to_string(max));
    }
    return value;
}

const nlohmann::json& JSONRequest::value() const {
    if (!parsed_) parsed_ = std::make_shared<const ParsedBody>();
    const std::lock_guard lock(parsed_->mutex);
    if (!parsed_->value) {
        const Extent most =
            is_from_service_ ? Extent() : Extent{limits::max_json_values, limits::max_json_members};
        parsed_->value.emplace(parse_body(body_, most));
        if (body_.size() >= long_body_bytes) parsed_->text = body_;
    }
    // A refused body is kept too, or each handler that the request passes would parse it again.
    return *parsed_->value;
}

const nlohmann::json& JSONRequest::object() const {
    const nlohmann::json& body = value();
    if (body.is_discarded()) throw bad_request("request body is not valid JSON");
    if (!body.is_object()) throw bad_request("request body must be a JSON object");
    return body;
}

std::shared_ptr<const ParsedBody> JSONRequest::long_body() const {
    return body_.size() >= long_body_bytes ? parsed_ : nullptr;
}

void JSONRequest::reuse(const std::shared_ptr<const ParsedBody>& parsed) {
    if (parsed == nullptr || body_.size() < long_body_bytes) return;
    const std::lock_guard lock(parsed->mutex);
    if (parsed->text == body_) parsed_ = parsed;
}

void limit_json_values(const JSONRequest& request) {
    const std::string& body = request.body();
    if (body.size() <= limits::max_json_members) return;
    auto value = parse_body(body, {limits::max_usual_json_values, limits::max_json_members});
    const auto parsed = request.long_body();
    if (parsed == nullptr) return;
    const std::lock_guard lock(parsed->mutex);
    if (parsed->value) return;
    parsed->value.emplace(std::move(value));
    parsed->text = body;
}

void require_from_service(const JSONRequest& request) {
    if (!request.is_from_service()) throw HTTPError(401, wrong_cluster_token);
}

std::optional<std::uint64_t> read_unchanged_since(const JSONRequest& request) {
    const auto text = request.header(unchanged_since_header);
    if (!text) return std::nullopt;
    const auto index = parse_number<std::uint64_t>(*text);
    if (!index) {
        throw bad_request(std::string(unchanged_since_header) + " must be an index of the log");
    }
    return index;
}

}  // namespace gavel
