// Any bytes as a membership: Membership::decode() refuses them, or encode() writes the same bytes
// again. A joint membership has old and new voters, and leads to the new ones.

#include <cstdint>
#include <string_view>

#include "common/base/bytes.h"
#include "consensus/raft/membership.h"
#include "tests/fuzz/require.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using gavel::fuzz::require;
    using gavel::raft::Membership;
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    Membership membership;
    try {
        membership = Membership::decode(bytes);
    } catch (const gavel::MalformedBytes&) {
        return 0;
    }
    require(membership.encode() == bytes, "a membership has one encoding");
    if (!membership.is_joint()) return 0;
    const auto groups = membership.quorum().groups();
    require(groups.size() == 2 && !groups[0].empty() && !groups[1].empty(),
            "a joint membership has old and new voters");
    const Membership next = Membership::decode(membership.after_joint().encode());
    require(!next.is_joint() && next.voters() == groups[1], "the new voters follow");
    return 0;
}
