#include "services/gateway/stream/lot_viewer.h"

#include <algorithm>

#include "common/http/compression.h"
#include "common/limits.h"

namespace gavel::gateway {
namespace {

// How many results runs_from() caches. Most viewers were last sent the previous state of the same
// lot, and the others a state of one of a few neighbouring lots.
constexpr std::size_t kept_searches = 4;

}  // namespace

const std::vector<SharedRun>& SharedState::runs_from(const SharedState& earlier) const {
    for (const auto& [change, runs] : runs_) {
        if (change == earlier.change()) return runs;
    }
    if (runs_.size() == kept_searches) runs_.pop_back();
    return runs_.emplace_back(earlier.change(), copies_from(earlier.text(), text_)).second;
}

void LotViewer::follow(std::shared_ptr<const ViewedTopic> topic, std::uint64_t after,
                       bool is_named) {
    for (Followed& one : followed_) {
        if (one.topic != topic) continue;
        one.is_named = one.is_named || is_named;
        return;
    }
    followed_.push_back({std::move(topic), after, is_named});
}

std::string LotViewer::take_text(std::string_view text) {
    const bool is_first = std::exchange(text_bytes_, text_bytes_ + text.size()) == 0;
    if (!is_gzip_) return std::string(text);
    return std::string(is_first ? gzip_head : "") +
           gzip_part(text, text.size() < limits::min_gzip_bytes ? Effort::none : Effort::fast);
}

bool LotViewer::is_in_reach(const SentState& sent) const {
    return sent.state != nullptr && text_bytes_ - sent.offset <= gzip_window_bytes;
}

LotViewer::Batch LotViewer::take_batch(bool all) {
    Batch batch;
    CopyingPart part;
    // `like` is null, or an earlier state within the gzip window to compress against.
    const auto add = [&](const std::string& text, const SharedState* state, const SentState* like) {
        if (!is_gzip_) {
            batch.bytes += text;
        } else if (like == nullptr) {
            part.add(text);
        } else {
            part.add(text, state->runs_from(*like->state), text_bytes_ - like->offset);
        }
        text_bytes_ += text.size();
        ++batch.events;
    };
    for (const Text& event : std::exchange(queued_, {})) add(*event, nullptr, nullptr);
    for (Followed& one : followed_) {
        const auto& state = one.topic->newest;
        if (state == nullptr || state->change() <= one.change) continue;
        if (!all && !state->is_urgent()) continue;
        // If this lot's last state is outside the gzip window, compress against the last state of
        // any lot, which at least contains the same JSON member names.
        const SentState& like = is_in_reach(one.sent) ? one.sent : last_sent_;
        const std::uint64_t offset = text_bytes_;
        add(state->text(), state.get(), is_in_reach(like) ? &like : nullptr);
        one.change = state->change();
        one.sent = {state, offset};
        last_sent_ = one.sent;
    }
    if (batch.events == 0) return batch;
    std::erase_if(followed_, [](const Followed& one) {
        return !one.is_named && !one.topic->is_called && one.change >= one.topic->change;
    });
    if (is_gzip_) batch.bytes = part.finish();
    return batch;
}

}  // namespace gavel::gateway
