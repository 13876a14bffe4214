#include "common/base/append_only.h"

#include <algorithm>

namespace gavel {
namespace {

constexpr std::size_t least_piece_bytes = 2 * 1024;
constexpr std::size_t most_piece_bytes = 32 * 1024;
constexpr std::size_t usual_record_bytes = 128;

// Each snapshot copies the last piece, so it is a small part of the text.
std::size_t piece_bytes_after(std::size_t bytes) {
    return std::clamp(bytes / 8, least_piece_bytes, most_piece_bytes);
}

}  // namespace

AppendText::AppendText(std::string text) {
    if (text.size() < least_piece_bytes) {
        last_ = std::move(text);
    } else {
        full_.push_back({0, Payload(std::move(text))});
    }
}

// Most texts are short, so the first piece reserves nothing.
std::string& AppendText::next_record() {
    // The usual case does not look at the full pieces, which are not in the CPU's cache.
    const bool is_reserved = !full_.empty() && last_.capacity() <= most_piece_bytes;
    if (is_reserved && last_.size() + usual_record_bytes <= last_.capacity()) return last_;
    const std::size_t start = full_bytes();
    if (last_.size() + usual_record_bytes <= piece_bytes_after(start)) return last_;
    if (last_.capacity() > last_.size() + usual_record_bytes) last_.shrink_to_fit();
    full_.push_back({start, Payload(std::exchange(last_, {}))});
    last_.reserve(piece_bytes_after(full_bytes()));
    return last_;
}

void AppendText::shrink_to_fit() {
    full_.shrink_to_fit();
    last_.shrink_to_fit();
}

AppendText::Place AppendText::end() const {
    return {static_cast<std::uint32_t>(full_.size()), static_cast<std::uint32_t>(last_.size())};
}

std::size_t AppendText::size_before(Place place) const {
    return (place.piece < full_.size() ? full_[place.piece].start : full_bytes()) + place.offset;
}

AppendText::Place AppendText::place_after(std::size_t bytes) const {
    if (bytes >= full_bytes()) {
        return {static_cast<std::uint32_t>(full_.size()),
                static_cast<std::uint32_t>(bytes - full_bytes())};
    }
    const auto next =
        std::upper_bound(full_.begin() + 1, full_.end(), bytes,
                         [](std::size_t b, const Piece& piece) { return b < piece.start; });
    return {static_cast<std::uint32_t>(next - full_.begin() - 1),
            static_cast<std::uint32_t>(bytes - std::prev(next)->start)};
}

std::string_view AppendText::between(Place begin, Place end) const {
    assert(begin.piece == end.piece && begin.offset <= end.offset);
    return rest(begin).substr(0, end.offset - begin.offset);
}

std::string_view AppendText::rest(Place begin) const {
    const bool is_full = begin.piece < full_.size();
    return (is_full ? full_[begin.piece].text.view() : last_piece()).substr(begin.offset);
}

AppendText::Place AppendText::advance(Place place, std::size_t bytes) const {
    place.offset += static_cast<std::uint32_t>(bytes);
    const bool at_its_end = rest(place).empty();
    return at_its_end && place.piece < full_.size() ? Place{place.piece + 1, 0} : place;
}

void AppendText::append_to(std::string& out, Place end) const {
    for (std::uint32_t i = 0; i < end.piece; ++i) out += full_[i].text.view();
    out += between({end.piece, 0}, end);
}

bool AppendText::operator==(const AppendText& other) const {
    if (size() != other.size()) return false;
    for (Place ours, theirs; !rest(ours).empty();) {
        const std::size_t common = std::min(rest(ours).size(), other.rest(theirs).size());
        if (rest(ours).substr(0, common) != other.rest(theirs).substr(0, common)) return false;
        ours = advance(ours, common);
        theirs = other.advance(theirs, common);
    }
    return true;
}

}  // namespace gavel
