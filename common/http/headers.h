#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace gavel {

// The characters of a token: methods, header names (RFC 9110, section 5.6.2).
inline constexpr auto token_characters = [] {
    std::array<bool, 256> table{};
    for (char c = 'a'; c <= 'z'; ++c) table[static_cast<unsigned char>(c)] = true;
    for (char c = 'A'; c <= 'Z'; ++c) table[static_cast<unsigned char>(c)] = true;
    for (char c = '0'; c <= '9'; ++c) table[static_cast<unsigned char>(c)] = true;
    for (const char c : std::string_view("!#$%&'*+-.^_`|~")) {
        table[static_cast<unsigned char>(c)] = true;
    }
    return table;
}();

// The empty line behind a message's head, with the end of the line before it.
inline constexpr std::string_view head_end = "\r\n\r\n";

constexpr bool is_token_character(char c) {
    return token_characters[static_cast<unsigned char>(c)];
}

constexpr bool is_token(std::string_view text) {
    bool are_all = !text.empty();
    for (const char c : text) are_all &= is_token_character(c);
    return are_all;
}

// A header's value has no control character except the tab, so it cannot end its line.
bool is_field_value(std::string_view text);

// A request's target in origin form: a path, and perhaps a query (RFC 9112, section 3.2.1).
constexpr bool is_origin_form(std::string_view target) {
    for (const char c : target) {
        if (static_cast<unsigned char>(c) <= 0x20 || c == 0x7f) return false;
    }
    return target.starts_with('/');
}

// True for GET and HEAD, which change nothing.
constexpr bool is_read(std::string_view method) {
    return method == "GET" || method == "HEAD";
}

constexpr std::string_view without_outer_blanks(std::string_view text) {
    while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
    while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
    return text;
}

// Splits "Name: value"; false when the line is malformed.
inline bool split_field(std::string_view line, std::string_view& name, std::string_view& value) {
    std::size_t colon = 0;
    while (colon < line.size() && is_token_character(line[colon])) ++colon;
    if (colon == 0 || colon == line.size() || line[colon] != ':') return false;
    name = line.substr(0, colon);
    value = without_outer_blanks(line.substr(colon + 1));
    return is_field_value(value);
}

constexpr char to_lower(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

// Compares header names, and tokens in header values, without regard to ASCII case.
constexpr bool has_same_letters(std::string_view a, std::string_view b) {
    const auto is_same = [](char x, char y) { return to_lower(x) == to_lower(y); };
    return a == b || std::equal(a.begin(), a.end(), b.begin(), b.end(), is_same);
}
// Most comparisons end with the sizes, and should not cost a call.
[[gnu::always_inline]] constexpr bool equal_ignoring_case(std::string_view a, std::string_view b) {
    return a.size() == b.size() && has_same_letters(a, b);
}

// Header fields in the order of their arrival. Names are case-insensitive (RFC 9110, section 5.1).
// All fields share one buffer, so a name or value that was read is valid until the next change. It
// may be an argument of add() or set().
class Headers {
  public:
    using Field = std::pair<std::string_view, std::string_view>;
    class Iterator;

    Headers() = default;
    Headers(std::initializer_list<Field> fields);
    Headers(const Headers& other);
    Headers(Headers&& other) noexcept
        : bytes_(std::move(other.bytes_)), extent_(std::exchange(other.extent_, {})) {}
    Headers& operator=(Headers other) noexcept {
        bytes_ = std::move(other.bytes_);
        extent_ = other.extent_;
        return *this;
    }
    ~Headers() = default;

    void add(std::string_view name, std::string_view value);
    // Replaces every field of that name by one.
    void set(std::string_view name, std::string_view value);
    void remove(std::string_view name);
    void keep_only(std::span<const std::string_view> names);

    // The first value of that name.
    [[gnu::always_inline]] std::optional<std::string_view> find(std::string_view name) const {
        return may_have(name) ? search(name) : std::nullopt;
    }
    // True when a comma-separated list under that name holds the token ("Connection: close").
    bool has_token(std::string_view name, std::string_view token) const;

    std::size_t size() const { return extent_.fields; }
    Iterator begin() const;
    Iterator end() const;

  private:
    struct Sizes {
        std::uint32_t name = 0;
        std::uint32_t value = 0;
    };

    struct Extent {
        // A bit for each name. Most names that are looked up are absent, and this spares their
        // search.
        std::uint64_t name_bits = 0;
        std::uint32_t used = 0;  // bytes
        std::uint32_t capacity = 0;
        std::uint32_t fields = 0;
    };

    // The compiler computes it for a constant name.
    [[gnu::always_inline]] static constexpr std::uint64_t bit_of(std::string_view name) {
        const unsigned last = name.empty() ? 0 : static_cast<unsigned char>(to_lower(name.back()));
        return std::uint64_t{1} << (name.size() * 7 + last) % 64;
    }
    [[gnu::always_inline]] bool may_have(std::string_view name) const {
        return (extent_.name_bits & bit_of(name)) != 0;
    }
    std::optional<std::string_view> search(std::string_view name) const;
    std::unique_ptr<char[]> grow(std::size_t capacity);
    // Returns the place of the next field.
    Iterator erase(const Field& field);

    // For each field its Sizes, its name and its value. A vector would fill them with zeros first.
    std::unique_ptr<char[]> bytes_;
    Extent extent_;
};

class Headers::Iterator {
  public:
    using iterator_category = std::input_iterator_tag;
    using value_type = Field;
    using difference_type = std::ptrdiff_t;
    using pointer = void;
    using reference = Field;

    explicit Iterator(const char* place) : place_(place) {}

    Field operator*() const {
        Sizes sizes;
        std::memcpy(&sizes, place_, sizeof sizes);
        const char* const name = place_ + sizeof sizes;
        return {{name, sizes.name}, {name + sizes.name, sizes.value}};
    }
    Iterator& operator++() {
        const std::string_view value = (**this).second;
        place_ = value.data() + value.size();
        return *this;
    }
    bool operator==(const Iterator&) const = default;

  private:
    const char* place_;
};

inline Headers::Iterator Headers::begin() const {
    return Iterator(bytes_.get());
}
inline Headers::Iterator Headers::end() const {
    return Iterator(bytes_.get() + extent_.used);
}

// Appends a header to the head of an HTTP/1.1 message. Each line but the first begins with the end
// of the line before, so a head ends with `head_end`. REQUIRES: is_token(name),
// is_field_value(value).
void append_field(std::string& out, std::string_view name, std::string_view value);

// Between services: see common/http/caller.h.
inline constexpr const char* caller_header = "Gavel-Caller";

// Appends all headers except invalid ones and those that the sender derives from the message itself
// (Content-Length, X-Request-Id, Gavel-Caller, …). So a client cannot forge them by sending them to
// a service that copies headers.
void append_fields(std::string& out, const Headers& headers);

// The server's time in Unix seconds, in every response.
inline constexpr const char* time_header = "Gavel-Time";

// The token of `Authorization: Bearer TOKEN` (RFC 6750, section 2.1). Borrows the headers.
inline std::optional<std::string_view> bearer_token(const Headers& headers) {
    constexpr std::string_view scheme = "Bearer ";
    const auto given = headers.find("Authorization");
    if (!given || given->size() <= scheme.size()) return std::nullopt;
    if (!equal_ignoring_case(given->substr(0, scheme.size()), scheme)) return std::nullopt;
    return given->substr(scheme.size());
}

// The value of a cookie (RFC 6265, section 4.2.1); "" when the request has none of that name.
// Borrows the headers.
std::string_view cookie_of(const Headers& headers, std::string_view name);
// The same for the value of the header `Cookie`.
std::string_view cookie_in(std::string_view cookies, std::string_view name);

// Marks a call of one of Gavel's processes or commands, which may use any name in `Host`. It grants
// no right. A web page cannot send it, because the Fetch standard forbids the prefix "Sec-".
inline constexpr const char* process_header = "Sec-Gavel-Process";

// The secret that all processes of an installation share (CLUSTER_TOKEN). Requests between them
// that change the cluster, or need an operator's rights, contain it.
inline constexpr const char* cluster_token_header = "Gavel-Cluster-Token";
// The error text of a 401 for a request without it.
inline constexpr const char* wrong_cluster_token =
    "the cluster's token is missing or wrong; all processes need the same CLUSTER_TOKEN, or the "
    "same file cluster.token in SECRETS_DIR";

// Compares in constant time, so that the duration does not reveal how many characters are right.
inline bool same_secret(std::string_view a, std::string_view b) {
    if (a.size() != b.size()) return false;
    int difference = 0;
    for (std::size_t i = 0; i < a.size(); ++i) {
        difference |= static_cast<unsigned char>(a[i]) ^ static_cast<unsigned char>(b[i]);
    }
    return difference == 0;
}

// True when the request has the token. False when `token` is "".
inline bool has_cluster_token(const Headers& headers, const std::string& token) {
    const auto given = headers.find(cluster_token_header);
    return given && !token.empty() && same_secret(*given, token);
}

}  // namespace gavel
