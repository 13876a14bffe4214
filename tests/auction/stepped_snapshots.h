#pragma once

#include <doctest/doctest.h>

#include <string>

#include "services/auction/house/live_book.h"

namespace gavel::auction {

// Makes one snapshot after the other, with one auction between two commands. Each must have the
// book as it was at its beginning.
class SteppedSnapshots {
  public:
    void step(LiveBook& live) {
        if (!live.book().has_begun_snapshot()) {
            expected_ = live.book().serialize();
            return live.begin_snapshot();
        }
        const auto pieces = live.continue_snapshot(1);
        if (!pieces) return;
        const bool is_equal = joined(*pieces) == expected_;
        REQUIRE(is_equal);
        ++completed_;
    }
    int completed() const { return completed_; }

  private:
    std::string expected_;
    int completed_ = 0;
};

}  // namespace gavel::auction
