#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/http/response.h"
#include "services/gateway/stream/gzip_copies.h"

namespace gavel::gateway {

// One state of a lot or a sale, rendered as stream events. All its viewers share the text.
class SharedState {
  public:
    // `change` numbers the changes of all lots and sales, from 1.
    SharedState(std::string text, std::uint64_t change, bool is_urgent)
        : text_(std::move(text)), change_(change), is_urgent_(is_urgent) {}

    const std::string& text() const { return text_; }
    std::uint64_t change() const { return change_; }
    // An urgent state is sent at once, not with the next second's round.
    bool is_urgent() const { return is_urgent_; }
    // The runs that this state shares with `earlier`. The result is cached, so one search serves
    // all viewers. Valid until the next call.
    const std::vector<SharedRun>& runs_from(const SharedState& earlier) const;

  private:
    std::string text_;
    std::uint64_t change_;
    bool is_urgent_;
    mutable std::vector<std::pair<std::uint64_t, std::vector<SharedRun>>> runs_;  // by change()
};

// A lot or a sale that has viewers.
struct ViewedTopic {
    std::shared_ptr<const SharedState> newest;  // null until it changes
    std::uint64_t change = 0;                   // its last one, which may not be rendered yet
    bool is_called = false;  // a live lot, from its opening until it is parked or final
};

// One stream with `lots`: tracks which states it was sent, and compresses its output. States are
// not queued, so a slow reader receives only the newest ones when it reads again. Loop thread only.
class LotViewer {
  public:
    using Text = std::shared_ptr<const std::string>;

    explicit LotViewer(bool is_gzip) : is_gzip_(is_gzip) {}

    // The viewer gets the states after this change. Does nothing if it follows the topic already.
    // A topic that is not `named` is followed until it is no longer called.
    void follow(std::shared_ptr<const ViewedTopic> topic, std::uint64_t after, bool is_named);
    void follow_nothing() { followed_.clear(); }
    // For events that must not be skipped.
    void queue(Text event) { queued_.push_back(std::move(event)); }
    // The topics and the queued events, which grow while the reader is stuck.
    std::size_t backlog() const { return followed_.size() + queued_.size(); }

    // Both return the next bytes of the stream.
    std::string take_text(std::string_view text);
    struct Batch {
        std::string bytes;
        std::uint64_t events = 0;
    };
    // The queued events and the urgent states; with `all`, the other new states too.
    Batch take_batch(bool all);

  private:
    struct SentState {
        std::shared_ptr<const SharedState> state;
        std::uint64_t offset = 0;  // in the text of the stream
    };
    struct Followed {
        std::shared_ptr<const ViewedTopic> topic;
        std::uint64_t change = 0;  // the last change that the viewer was sent
        bool is_named = true;
        SentState sent = {};
    };

    bool is_in_reach(const SentState& sent) const;

    const bool is_gzip_;
    std::vector<Followed> followed_;
    std::vector<Text> queued_;
    SentState last_sent_;
    std::uint64_t text_bytes_ = 0;  // sent so far, before compression
};

}  // namespace gavel::gateway
