#pragma once

#include <cassert>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "common/base/append_only.h"
#include "common/base/bytes.h"

namespace gavel {

// Append-only records, each encoded as the difference from the previous one. The encoding restarts
// every 16 records (a run), so a read decodes at most 16. Thread safety: like std::string.
class DeltaRecords {
  public:
    static constexpr std::size_t run_length = 16;
    // True for the first record of a run, which must not depend on an earlier record.
    static bool begins_run(std::size_t number) { return number % run_length == 0; }

    DeltaRecords() = default;
    // Restores the records from a saved text(). Calls `read` with a ByteReader and the number of
    // each record; `read` must consume that record.
    template <class Read>
    DeltaRecords(std::string text, Read read) {
        for (ByteReader in(text); !in.at_end(); ++size_) {
            note_run({0, static_cast<std::uint32_t>(text.size() - in.bytes_left())});
            read(in, size_);
        }
        text_ = AppendText(std::move(text));
    }

    std::size_t size() const { return size_; }
    const AppendText& text() const { return text_; }
    void shrink_to_fit() {
        text_.shrink_to_fit();
        runs_.shrink_to_fit();
    }

    // Calls `write` with a ByteWriter, to which it appends the next record: at least one byte.
    template <class Write>
    void append(Write write) {
        std::string& text = text_.next_record();
        note_run(text_.end());
        ByteWriter out(std::move(text));
        write(out);
        text = out.take();
        ++size_;
    }

    // Calls `read` with a ByteReader for each record from the start of this one's run up to it.
    // REQUIRES: number < size()
    template <class Read>
    void read_up_to(std::size_t number, Read read) const {
        assert(number < size_);
        const std::size_t run = number / run_length;
        AppendText::Place place = run == 0 ? AppendText::Place() : runs_[run - 1];
        ByteReader in(text_.rest(place));
        for (std::size_t left = number % run_length + 1; left > 0; --left) {
            if (in.at_end()) in = ByteReader(text_.rest({++place.piece, 0}));
            read(in);
        }
    }

  private:
    void note_run(AppendText::Place place) {
        if (size_ > 0 && begins_run(size_)) runs_.push_back(place);
    }

    AppendText text_;
    std::vector<AppendText::Place> runs_;  // where each run but the first begins
    std::size_t size_ = 0;
};

}  // namespace gavel
