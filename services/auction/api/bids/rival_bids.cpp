#include "services/auction/api/bids/rival_bids.h"

#include "services/contract/limits.h"

namespace gavel::auction {

bool RivalBids::can_wait(const Ask& ask) const {
    return count_ < limits::max_waiting_rivals && waiting_.contains(ask);
}

void RivalBids::wait(const Ask& ask, std::function<void()> resume) {
    waiting_.at(ask).push_back(std::move(resume));
    ++count_;
}

void RivalBids::decided(const Ask& ask) {
    const auto rivals = std::move(waiting_.extract(ask).mapped());
    count_ -= rivals.size();
    for (const auto& resume : rivals) resume();
}

}  // namespace gavel::auction
