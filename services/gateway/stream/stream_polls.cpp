#include "services/gateway/stream/stream_polls.h"

#include <cstddef>
#include <utility>

#include "common/http/compression.h"
#include "services/contract/limits.h"

namespace gavel::gateway {
namespace {

constexpr std::int64_t mark_interval_us = 250'000;
constexpr std::size_t kept_polls = 32;
constexpr std::size_t min_gzip_poll_bytes = 512;

}  // namespace

PollText StreamPolls::from(std::uint64_t from, const Request& request, std::int64_t now_us) {
    if (!marked_us_ || now_us - *marked_us_ >= mark_interval_us) {
        marked_us_ = now_us;
        if (std::exchange(mark_, window_.end()) != window_.end()) kept_.clear();
    }
    if (from >= mark_) return {*ping_text(request.is_paused)};
    for (const Kept& kept : kept_) {
        if (kept.from == from && kept.request == request) return kept.text;
    }
    if (kept_.size() == kept_polls) kept_.pop_back();
    kept_.push_front({from, request, render(from, request)});
    return kept_.front().text;
}

PollText StreamPolls::render(std::uint64_t from, const Request& request) const {
    const StreamChunks::Chunk chunk = chunks_.render(from, mark_, request.shape, false);
    std::string text = chunk.text == nullptr ? "" : *chunk.text;
    text += "id: " + window_.id_at(chunk.to - 1) + "\nevent: ping\ndata: {";
    if (request.is_paused) text += R"("paused":true)";
    if (chunk.full) (text += request.is_paused ? "," : "") += R"("more":true)";
    text += "}\n\n";
    if (!request.accepts_gzip || text.size() < min_gzip_poll_bytes) return {std::move(text)};
    return {GzipWriter(Effort::fast).finish(text), true};
}

bool StreamPolls::has_clients(std::int64_t now_us) const {
    return marked_us_ && now_us - *marked_us_ < limits::stream_ping_ms * 1000;
}

void StreamPolls::clear() {
    mark_ = window_.end();
    kept_.clear();
}

}  // namespace gavel::gateway
