#include "services/gateway/backend/stream_position.h"

#include "common/base/text.h"

namespace gavel::gateway {

std::optional<StreamEventId> StreamEventId::parse(std::string_view text) {
    const auto dash = text.find('-');
    if (dash == std::string_view::npos || dash == 0) return std::nullopt;
    const auto dot = text.find('.', dash);
    if (dot == std::string_view::npos) return std::nullopt;
    const auto index = parse_number<std::uint64_t>(text.substr(dash + 1, dot - dash - 1));
    const auto n = parse_number<std::uint32_t>(text.substr(dot + 1));
    if (!index || !n) return std::nullopt;
    return StreamEventId{std::string(text.substr(0, dash)), {*index, *n}};
}

}  // namespace gavel::gateway
