#include "services/contract/list_page.h"

#include <algorithm>
#include <bit>

#include "common/base/bytes.h"
#include "common/base/crypto.h"
#include "common/base/json_writer.h"
#include "common/base/text.h"
#include "common/http/client/forwarding.h"
#include "common/http/invalid_field.h"

namespace gavel {
namespace {

constexpr std::size_t cursor_check_bytes = 4;

std::uint64_t read_list_limit(const JSONRequest& request) {
    const auto text = request.query("limit");
    if (!text) return UINT64_MAX;
    const std::uint64_t limit = parse_number<std::uint64_t>(*text).value_or(0);
    if (limit == 0) throw invalid_field("limit", "limit must be a whole number of at least 1");
    return limit;
}

// REQUIRES: `object` ends with the closing brace of a JSON object that has a member
void add_next_member(std::string& object, const std::string& cursor) {
    object.pop_back();
    JSONMembers(object, false).text_or_null("next", cursor);
    object += '}';
}

}  // namespace

// The number of bytes comes first, so that a shorter number is the smaller one.
void append_key_part(std::string& key, std::uint64_t number) {
    const int bytes = (64 - std::countl_zero(number) + 7) / 8;
    key += static_cast<char>(bytes);
    for (int i = bytes - 1; i >= 0; --i) key += static_cast<char>(number >> (8 * i));
}

void append_key_part(std::string& key, std::string_view text) {
    key += text;
    key += '\0';
}

ListPage::ListPage(const JSONRequest& request) : ListPage(request, read_list_limit(request)) {}

ListPage::ListPage(const JSONRequest& request, std::uint64_t limit)
    : is_requested_(request.query("limit") || request.query("after")),
      path_(request.path()),
      limit_(limit) {
    const auto cursor = request.query("after");
    if (!cursor) return;
    const std::string bytes = from_base64url(*cursor).value_or("");
    after_ = bytes.substr(std::min(bytes.size(), cursor_check_bytes));
    if (cursor_of(after_) != *cursor) {
        throw invalid_field("after", "after must be the `next` of a page of this list");
    }
}

// A cursor begins with a checksum, so that an id, or the cursor of another list, is refused instead
// of selecting an arbitrary page. It is not a secret, since it grants no access.
std::string ListPage::cursor_of(const std::string& key) const {
    const std::uint64_t hash = fnv1a(key + path_);
    std::string bytes;
    for (std::size_t i = 0; i < cursor_check_bytes; ++i) {
        bytes += static_cast<char>(hash >> (8 * i));
    }
    return base64url(bytes + key);
}

void ListPage::offer(std::string key) {
    if (!is_requested_ || key <= after_ || limit_ == 0) return;
    if (key > greatest_) greatest_ = key;
    if (smallest_.size() == limit_) {
        if (key >= smallest_.top()) return;
        smallest_.pop();
    }
    smallest_.push(std::move(key));
}

bool ListPage::contains(const std::string& key) const {
    if (!is_requested_) return true;
    return limit_ != 0 && key > after_ && (!has_next() || key <= smallest_.top());
}

std::vector<std::size_t> ListPage::select_positions(const std::vector<std::string>& keys) {
    for (const std::string& key : keys) offer(key);
    std::vector<std::size_t> positions;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (contains(keys[i])) positions.push_back(i);
    }
    std::stable_sort(positions.begin(), positions.end(),
                     [&keys](std::size_t a, std::size_t b) { return keys[a] < keys[b]; });
    return positions;
}

Response ListPage::answer(std::string object) const {
    const std::string cursor = next_cursor();
    if (is_requested_) add_next_member(object, cursor);
    Response response = JSONResponse::rendered(200, std::move(object));
    if (!cursor.empty()) response.headers.set(next_header, cursor);
    return response;
}

Response ListPage::answer_in_pieces(Scheduler& scheduler,
                                    std::function<Piece(std::string&)> next) const {
    const std::string cursor = next_cursor();
    if (is_requested_) {
        next = [cursor, render = std::move(next)](std::string& out) {
            const Piece piece = render(out);
            if (piece == Piece::last) add_next_member(out, cursor);
            return piece;
        };
    }
    Response response = response_in_pieces(scheduler, "application/json", std::move(next));
    if (response.status == 200 && !cursor.empty()) response.headers.set(next_header, cursor);
    return response;
}

}  // namespace gavel
