#pragma once

#include <bit>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"

namespace gavel {

// An append-only sequence. It stores its elements in arrays of 1, 2, 4, 8 … elements and never
// moves them, so appending takes constant time. A std::vector moves all elements when it grows,
// which would block the event loop. A std::deque takes 576 bytes even when it is empty, which is
// too much for each of a million auctions. Thread safety: like std::vector.
template <class T>
class AppendList {
  public:
    std::size_t size() const { return size_; }
    bool empty() const { return size_ == 0; }

    void push_back(T value) {
        if (std::has_single_bit(size_ + 1)) pieces_.emplace_back().reserve(size_ + 1);
        pieces_.back().push_back(std::move(value));
        ++size_;
    }

    // Frees the space for further elements. The next one may move some.
    void shrink_to_fit() {
        pieces_.shrink_to_fit();
        if (!pieces_.empty()) pieces_.back().shrink_to_fit();
    }

    // REQUIRES: index < size()
    const T& operator[](std::size_t index) const {
        assert(index < size_);
        const auto piece = static_cast<std::size_t>(std::bit_width(index + 1)) - 1;
        return pieces_[piece][index + 1 - (std::size_t{1} << piece)];
    }
    // REQUIRES: !empty()
    const T& back() const { return pieces_.back().back(); }

    bool operator==(const AppendList& other) const = default;

  private:
    std::vector<std::vector<T>> pieces_;  // only the last has free space
    std::size_t size_ = 0;
};

// Append-only text, stored in pieces of 2 to 32 KiB. It copies at most one piece when it grows; a
// std::string would copy everything and block the event loop. It consists of records, each of which
// lies in one piece, so a std::string_view can refer to it. All pieces but the last are immutable,
// and copies of the text and snapshots share them. Thread safety: like std::string.
class AppendText {
  public:
    // A position between two bytes. It stays valid when text is appended.
    struct Place {
        std::uint32_t piece = 0;
        std::uint32_t offset = 0;  // in the piece
        bool operator==(const Place&) const = default;
    };

    AppendText() = default;
    // All of `text` in one piece.
    explicit AppendText(std::string text);

    // The string to which the caller appends the next record. It may contain earlier records.
    std::string& next_record();
    // Frees the space for further records.
    void shrink_to_fit();

    std::size_t size() const { return full_bytes() + last_.size(); }
    bool empty() const { return size() == 0; }
    Place end() const;
    std::size_t size_before(Place place) const;
    // The place after so many bytes. If it is between two pieces, it is in the second one.
    // REQUIRES: bytes <= size()
    Place place_after(std::size_t bytes) const;

    // REQUIRES: both places are in the same piece.
    std::string_view between(Place begin, Place end) const;
    // The text from `begin` to the end of its piece.
    std::string_view rest(Place begin) const;
    // Skips bytes. At the end of a piece the result is the start of the next piece, if there is
    // one: after new text was appended, advance(old_end, 0) is its start. REQUIRES: bytes <=
    // rest(place).size()
    Place advance(Place place, std::size_t bytes) const;

    void append_to(std::string& out, Place end) const;
    // Calls `take` with the Payload of each piece but the last.
    template <class Take>
    void each_full_piece(Take take) const {
        for (const auto& piece : full_) take(piece.text);
    }
    std::string_view last_piece() const { return last_; }

    // Compares the text; the pieces may differ.
    bool operator==(const AppendText& other) const;

  private:
    struct Piece {
        std::size_t start = 0;  // the number of bytes before this piece
        Payload text;
    };

    std::size_t full_bytes() const {
        return full_.empty() ? 0 : full_.back().start + full_.back().text.size();
    }

    std::vector<Piece> full_;
    std::string last_;
};

}  // namespace gavel
