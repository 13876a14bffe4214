#include "common/http/headers.h"

namespace gavel {
namespace {

constexpr std::size_t usual_bytes = 500;

// True if one of the eight bytes is below 0x20, or is 0x7f.
bool has_control_character(const char* bytes) {
    constexpr std::uint64_t ones = 0x0101010101010101;
    std::uint64_t word = 0;
    std::memcpy(&word, bytes, sizeof word);
    const std::uint64_t borrows = (word - 0x20 * ones) | ((word ^ 0x7f * ones) - ones);
    return (borrows & ~word & 0x80 * ones) != 0;
}

bool is_derived(std::string_view name) {
    return equal_ignoring_case(name, "Content-Length") ||
           equal_ignoring_case(name, "Transfer-Encoding") ||
           equal_ignoring_case(name, "Connection") || equal_ignoring_case(name, "Date") ||
           equal_ignoring_case(name, "Host") || equal_ignoring_case(name, "X-Request-Id") ||
           equal_ignoring_case(name, caller_header);
}

}  // namespace

bool is_field_value(std::string_view text) {
    constexpr std::size_t step = sizeof(std::uint64_t);
    if (text.size() >= step && !has_control_character(text.data() + text.size() - step)) {
        while (text.size() > step && !has_control_character(text.data())) text.remove_prefix(step);
        if (text.size() <= step) return true;
    }
    return std::none_of(text.begin(), text.end(), [](char c) {
        return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
    });
}

Headers::Headers(std::initializer_list<Field> fields) {
    for (const auto& [name, value] : fields) add(name, value);
}

Headers::Headers(const Headers& other) {
    if (other.extent_.used == 0) return;
    const std::size_t capacity = std::max<std::size_t>(usual_bytes, other.extent_.used);
    bytes_ = std::make_unique_for_overwrite<char[]>(capacity);
    std::copy_n(other.bytes_.get(), other.extent_.used, bytes_.get());
    extent_ = other.extent_;
    extent_.capacity = static_cast<std::uint32_t>(capacity);
}

// Returns the former buffer.
std::unique_ptr<char[]> Headers::grow(std::size_t capacity) {
    auto former = std::exchange(bytes_, std::make_unique_for_overwrite<char[]>(capacity));
    std::copy_n(former.get(), extent_.used, bytes_.get());
    extent_.capacity = static_cast<std::uint32_t>(capacity);
    return former;
}

void Headers::add(std::string_view name, std::string_view value) {
    const Sizes sizes{static_cast<std::uint32_t>(name.size()),
                      static_cast<std::uint32_t>(value.size())};
    const std::size_t needed = extent_.used + sizeof sizes + name.size() + value.size();
    std::unique_ptr<char[]> former;  // the arguments may be in it
    if (needed > extent_.capacity) former = grow(std::max(usual_bytes, 2 * needed));
    char* const place = bytes_.get() + extent_.used;
    std::memcpy(place, &sizes, sizeof sizes);
    std::copy(value.begin(), value.end(),
              std::copy(name.begin(), name.end(), place + sizeof sizes));
    extent_.name_bits |= bit_of(name);
    extent_.used = static_cast<std::uint32_t>(needed);
    ++extent_.fields;
}

Headers::Iterator Headers::erase(const Field& field) {
    char* const place = bytes_.get() + (field.first.data() - sizeof(Sizes) - bytes_.get());
    const char* const next = field.second.data() + field.second.size();
    const char* const last = bytes_.get() + extent_.used;
    std::copy(next, last, place);
    extent_.used -= static_cast<std::uint32_t>(next - place);
    --extent_.fields;
    return Iterator(place);
}

void Headers::set(std::string_view name, std::string_view value) {
    if (!find(name)) return add(name, value);
    Headers changed = *this;  // the arguments may be in this buffer
    changed.remove(name);
    changed.add(name, value);
    *this = std::move(changed);
}

void Headers::remove(std::string_view name) {
    if (!may_have(name)) return;
    for (Iterator field = begin(); field != end();) {
        field = equal_ignoring_case((*field).first, name) ? erase(*field) : ++field;
    }
}

void Headers::keep_only(std::span<const std::string_view> names) {
    for (Iterator field = begin(); field != end();) {
        const auto is_its_name = [own = (*field).first](std::string_view name) {
            return equal_ignoring_case(own, name);
        };
        field = std::any_of(names.begin(), names.end(), is_its_name) ? ++field : erase(*field);
    }
}

std::optional<std::string_view> Headers::search(std::string_view name) const {
    for (const Field field : *this) {
        if (equal_ignoring_case(field.first, name)) return field.second;
    }
    return std::nullopt;
}

bool Headers::has_token(std::string_view name, std::string_view token) const {
    if (!may_have(name)) return false;
    for (const Field field : *this) {
        if (!equal_ignoring_case(field.first, name)) continue;
        if (field.second == token && !token.empty()) return true;
        std::string_view rest = field.second;
        while (!rest.empty()) {
            const auto comma = rest.find(',');
            if (equal_ignoring_case(without_outer_blanks(rest.substr(0, comma)), token))
                return true;
            if (comma == std::string_view::npos) break;
            rest.remove_prefix(comma + 1);
        }
    }
    return false;
}

std::string_view cookie_of(const Headers& headers, std::string_view name) {
    return cookie_in(headers.find("Cookie").value_or(""), name);
}

std::string_view cookie_in(std::string_view cookies, std::string_view name) {
    while (!cookies.empty()) {
        const auto end = cookies.find(';');
        const auto pair = without_outer_blanks(cookies.substr(0, end));
        cookies.remove_prefix(std::min(end, cookies.size() - 1) + 1);
        if (pair.size() > name.size() && pair[name.size()] == '=' && pair.starts_with(name)) {
            return pair.substr(name.size() + 1);
        }
    }
    return {};
}

void append_field(std::string& out, std::string_view name, std::string_view value) {
    const std::size_t begin = out.size();
    out.resize(begin + name.size() + value.size() + 4);
    char* place = std::copy_n("\r\n", 2, out.data() + begin);
    place = std::copy_n(": ", 2, std::copy(name.begin(), name.end(), place));
    std::copy(value.begin(), value.end(), place);
}

void append_fields(std::string& out, const Headers& headers) {
    for (const auto& [name, value] : headers) {
        if (is_token(name) && is_field_value(value) && !is_derived(name)) {
            append_field(out, name, value);
        }
    }
}

}  // namespace gavel
